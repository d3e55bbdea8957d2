//! Checks how long the certificates last and where the CA's private key is kept.

use dojo_base::clock::LabTime;
use dojo_cluster::cloud::Cluster;
use dojo_machine::MachineId;

use super::{Finding, list_names};
use crate::{
    World,
    trust::{self, CertificateInfo},
};

/// A certificate that expires within this many days must be replaced.
const MUST_FIX_DAYS: u64 = 366;

/// A certificate that expires within this many days, about five years, gets a warning.
const WARNING_DAYS: u64 = 1_825;

pub(super) fn ca_lifetime(world: &World, cluster: &Cluster) -> Finding {
    let mut chain = trust::ca_chain(world, cluster);
    let fix = if chain.len() > 1 {
        "Create that certificate again with `-days 3652`, keeping its key and name, and then \
         rebuild the chain file. You can't change it after you initialize the cluster."
    } else {
        "Create the CA certificate again with `-days 3652`, and use the new one to sign the CSR. \
         You can't change it after you initialize the cluster."
    };
    chain.sort_by_key(|certificate| {
        certificate
            .as_ref()
            .map(|certificate| certificate.days_left(now(world, cluster)))
    });
    let findings = chain.iter().map(|certificate| match certificate {
        Some(certificate) if chain.len() > 1 => lifetime(
            world,
            cluster,
            &format!("CA certificate for {}", certificate.name),
            certificate,
            fix,
        ),
        Some(certificate) => lifetime(world, cluster, "CA certificate", certificate, fix),
        None => unreadable("CA certificate"),
    });
    match findings.min_by_key(|finding| finding.status) {
        Some(finding) => finding,
        None if cluster.state().is_claimed() => unreadable("CA certificate"),
        None => Finding::not_applicable("There's no CA certificate to check"),
    }
}

pub(super) fn certificate_lifetime(world: &World, cluster: &Cluster) -> Finding {
    let fix = "Sign the CSR again with `-days 3652`. You can't change the certificate after you \
        initialize the cluster.";
    match trust::cluster_certificate(world, cluster) {
        Some(certificate) => lifetime(world, cluster, "cluster certificate", &certificate, fix),
        None if cluster.certificate().is_some() => unreadable("cluster certificate"),
        None => Finding::not_applicable("You haven't signed a cluster certificate in this lab"),
    }
}

/// Returns the time to judge certificates by. A user's own certificates may be dated by the real
/// clock or by the lab's, so this uses whichever is later.
fn now(world: &World, cluster: &Cluster) -> LabTime {
    match world.real_time {
        Some(seconds) if cluster.custom_trust_anchor().is_some() => {
            world.clock.max(LabTime::from_unix_seconds(seconds))
        }
        _ => world.clock,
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

fn unreadable(name: &str) -> Finding {
    Finding::warning(format!("The review couldn't read the {name}"))
        .risk("The certificate might expire soon, and a cluster's certificates can't be renewed.")
        .fix("Check its expiration date with `openssl x509 -noout -enddate`.")
}

/// Checks when a certificate expires. `early_fix` applies until the cluster is initialized.
fn lifetime(
    world: &World,
    cluster: &Cluster,
    name: &str,
    certificate: &CertificateInfo,
    early_fix: &str,
) -> Finding {
    let now = now(world, cluster);
    let days = certificate.days_left(now);
    let name = match &certificate.path {
        Some(path) => format!("The {name} in `{path}`"),
        None => format!("The {name}"),
    };
    let title = format!("{name} {}", certificate.expiration(now));
    let finding = match days {
        ..MUST_FIX_DAYS => Finding::must_fix(title),
        MUST_FIX_DAYS..WARNING_DAYS => Finding::warning(title),
        WARNING_DAYS.. => return Finding::passed(title),
    };

    let finding = finding.kind(&expiration_kind(&name, days)).risk(
        "A cluster keeps its certificates for life. No AWS CloudHSM operation renews them, and any \
         software that checks expiration dates will stop trusting the cluster.",
    );
    if cluster.state().is_claimed() {
        finding.fix_with_new_cluster(
            "Create a new cluster, and use `-days 3652` for both certificates. Restoring a backup \
             won't help, because a backup contains the same certificates. Non-extractable keys \
             can't move to the new cluster, so keep this one until nothing depends on them.",
        )
    } else {
        finding.fix(early_fix)
    }
}

pub(super) fn ca_key(world: &World, cluster: &Cluster) -> Finding {
    trust::ca_chain(world, cluster)
        .iter()
        .flatten()
        .map(|certificate| key_of(world, cluster, certificate))
        .min_by_key(|finding| finding.status)
        .unwrap_or_else(|| Finding::not_applicable("There's no CA key to check"))
}

fn key_of(world: &World, cluster: &Cluster, certificate: &CertificateInfo) -> Finding {
    const RISK: &str = "The CA's private key is your proof that you own the cluster, and you \
        can't change it after initialization. Anyone who copies it can issue certificates that \
        your clients trust.";
    let fix = if cluster.state().is_claimed() {
        "Store an encrypted copy offline, and then delete the key from the instance. Clients need \
         only the CA certificate."
    } else {
        "Keep the key encrypted with a passphrase. After you initialize the cluster, store the key \
         offline and delete it from the instance."
    };

    let on_instance = trust::private_keys(world.machine(MachineId::Instance), certificate);
    if !on_instance.unencrypted.is_empty() {
        let files = list_names(&on_instance.unencrypted);
        return Finding::must_fix("Your CA's private key is on the client instance, unencrypted")
            .risk(format!("The key is in {files}, with no passphrase. {RISK}"))
            .fix(fix);
    }

    let on_laptop = trust::private_keys(world.machine(MachineId::Laptop), certificate);
    if !on_laptop.unencrypted.is_empty() {
        let files = list_names(&on_laptop.unencrypted);
        return Finding::warning("Your CA's private key is on your local computer, unencrypted")
            .risk(format!("The key is in {files}, with no passphrase. {RISK}"))
            .fix(
                "Encrypt the key with a passphrase, and store it offline. Once you've opened that \
                 copy, delete the unencrypted one.",
            );
    }

    // A preset's built-in CA has no private key, so any encrypted key is for something else.
    if !on_instance.encrypted.is_empty() && cluster.custom_trust_anchor().is_some() {
        let files = list_names(&on_instance.encrypted);
        if trust::has_identified_key(&world.instance, certificate) {
            return Finding::warning("Your CA's private key is still on the client instance")
                .risk(format!("There's an encrypted copy in {files}. {RISK}"))
                .fix(fix);
        }
        return Finding::warning("Your CA's private key may still be on the client instance")
            .risk(format!(
                "There's an encrypted private key in {files}. The review can't open it to see \
                 which key it is. {RISK}"
            ))
            .fix(fix);
    }
    if cluster.state().is_claimed() {
        Finding::passed("Your CA's private key wasn't found on the client instance")
    } else {
        Finding::not_applicable("You need the CA key until the cluster is initialized")
    }
}
