//! Checks where the CAs' private keys are kept.

use super::{Otherwise, list_names, nothing_to_check, pass};
use crate::review::{evidence::Inquiry, issue::Issue};

const RISK: &str = "The CA's private key is your proof that you own the cluster, and you can't \
    change it after initialization. Anyone who copies it can issue certificates that your clients \
    trust.";

pub(super) fn check(inquiry: &Inquiry) -> Option<Otherwise> {
    let keys = inquiry.ca_keys().all();
    if keys.is_empty() {
        return nothing_to_check("There's no CA key to check");
    }
    let is_claimed = inquiry.description().one()?.state.is_claimed();
    let fix = if is_claimed {
        "Store an encrypted copy offline, and then delete the key from the instance. Clients need \
         only the CA certificate."
    } else {
        "Keep the key encrypted with a passphrase. After you initialize the cluster, store the key \
         offline and delete it from the instance."
    };
    let unencrypted = |files| {
        let files = list_names::<&String>(files);
        format!("The key is in {files}, with no passphrase. {RISK}")
    };

    for key in keys {
        if !key.unencrypted_on_instance.is_empty() {
            inquiry.report(
                Issue::must_fix("Your CA's private key is on the client instance, unencrypted")
                    .risk(unencrypted(&key.unencrypted_on_instance))
                    .fix(fix),
            );
        }
        if !key.unencrypted_on_laptop.is_empty() {
            inquiry.report(
                Issue::warning("Your CA's private key is on your local computer, unencrypted")
                    .risk(unencrypted(&key.unencrypted_on_laptop))
                    .fix(
                        "Encrypt the key with a passphrase, and store it offline. Once you've \
                         opened that copy, delete the unencrypted one.",
                    ),
            );
        }
        if !key.encrypted_on_instance.is_empty() {
            let files = list_names(&key.encrypted_on_instance);
            let issue = if key.is_identified {
                Issue::warning("Your CA's private key is still on the client instance")
                    .risk(format!("There's an encrypted copy in {files}. {RISK}"))
            } else {
                Issue::warning("Your CA's private key may still be on the client instance").risk(
                    format!(
                        "There's an encrypted private key in {files}. The review can't open it to \
                         see which key it is. {RISK}"
                    ),
                )
            };
            inquiry.report(issue.fix(fix));
        }
    }
    if is_claimed {
        pass("Your CA's private key wasn't found on the client instance")
    } else {
        nothing_to_check("You need the CA key until the cluster is initialized")
    }
}
