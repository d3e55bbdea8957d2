//! Checks how long the cluster's certificates last.

use super::{Otherwise, nothing_to_check, pass};
use crate::{
    review::{
        evidence::{Certificate, Inquiry},
        issue::Issue,
    },
    trust::{days_left, expiration},
};

/// A certificate that expires within this many days must be replaced.
const MUST_FIX_DAYS: u64 = 366;

/// A certificate that expires within this many days, about five years, gets a warning.
const WARNING_DAYS: u64 = 1_825;

pub(super) fn ca_lifetime(inquiry: &Inquiry) -> Option<Otherwise> {
    let mut chain: Vec<_> = inquiry.ca_chain().all().iter().collect();
    chain.sort_by_key(|certificate| certificate.expires);
    let fix = if chain.len() > 1 {
        "Create that certificate again with `-days 3652`, keeping its key and name, and then \
         rebuild the chain file. You can't change it after you initialize the cluster."
    } else {
        "Create the CA certificate again with `-days 3652`, and use the new one to sign the CSR. \
         You can't change it after you initialize the cluster."
    };
    let mut result = None;
    for certificate in &chain {
        let name = match certificate.expires {
            Some(_) if chain.len() > 1 => format!("CA certificate for {}", certificate.name),
            _ => "CA certificate".to_owned(),
        };
        result = result.or(lifetime(inquiry, &name, certificate, fix));
    }
    result.or(nothing_to_check("There's no CA certificate to check"))
}

pub(super) fn certificate_lifetime(inquiry: &Inquiry) -> Option<Otherwise> {
    let fix = "Sign the CSR again with `-days 3652`. You can't change the certificate after you \
        initialize the cluster.";
    match inquiry.certificate().one() {
        Some(certificate) => lifetime(inquiry, "cluster certificate", certificate, fix),
        None => nothing_to_check("You haven't signed a cluster certificate in this lab"),
    }
}

/// Identifies the problem with the certificate `name`, which stays the same until it expires.
pub(super) fn expiration_kind(name: &str, days_left: u64) -> String {
    let state = if days_left == 0 {
        "expired"
    } else {
        "expiring"
    };
    format!("{name} {state}")
}

/// Checks when a certificate expires. `early_fix` applies until the cluster is initialized.
fn lifetime(
    inquiry: &Inquiry,
    name: &str,
    certificate: &Certificate,
    early_fix: &str,
) -> Option<Otherwise> {
    let Some(expires) = certificate.expires else {
        inquiry.report(
            Issue::warning(format!("The review couldn't read the {name}"))
                .risk(
                    "The certificate might expire soon, and a cluster's certificates can't be \
                     renewed.",
                )
                .fix("Check its expiration date with `openssl x509 -noout -enddate`."),
        );
        return None;
    };
    let days = days_left(expires, inquiry.now(false));
    let name = match &certificate.path {
        Some(path) => format!("The {name} in `{path}`"),
        None => format!("The {name}"),
    };
    let title = format!("{name} {}", expiration(days));
    let issue = match days {
        ..MUST_FIX_DAYS => Issue::must_fix(title),
        MUST_FIX_DAYS..WARNING_DAYS => Issue::warning(title),
        WARNING_DAYS.. => return pass(title),
    };

    let issue = issue.kind(&expiration_kind(&name, days)).risk(
        "A cluster keeps its certificates for life. No AWS CloudHSM operation renews them, and any \
         software that checks expiration dates will stop trusting the cluster.",
    );
    inquiry.report(if inquiry.description().one()?.state.is_claimed() {
        issue.fix_with_new_cluster(
            "Create a new cluster, and use `-days 3652` for both certificates. Restoring a backup \
             won't help, because a backup contains the same certificates. Non-extractable keys \
             can't move to the new cluster, so keep this one until nothing depends on them.",
        )
    } else {
        issue.fix(early_fix)
    });
    None
}
