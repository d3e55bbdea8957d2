//! Checks that only clients with a certificate can connect, and that they'll be able to keep doing so.

use std::collections::BTreeSet;

use super::{
    Otherwise, certificates::expiration_kind, list_names, listed_hsm_count, nothing_to_check, pass,
};
use crate::{
    review::{
        evidence::{Anchor, Certificate, Extent, Inquiry},
        issue::Issue,
    },
    trust::{days_left, expiration},
};

/// A certificate that expires within this many days gets a warning. Unlike the cluster's own
/// certificates, these can be replaced, so a one-year lifetime is fine.
const WARNING_DAYS: u64 = 90;

pub(super) fn check(inquiry: &Inquiry) -> Option<Otherwise> {
    let has_hsms = listed_hsm_count(inquiry)? > 0;
    let Some(settings) = (inquiry.description().one()?.settings.as_ref()).filter(|_| has_hsms)
    else {
        return nothing_to_check("You can set up mutual TLS after activation");
    };
    if settings.hsm_type == "hsm1.medium" {
        return nothing_to_check("`hsm1.medium` doesn't support mutual TLS");
    }
    let has_key_store = inquiry.key_stores().one().is_some();
    let enforcement = inquiry.enforcement().one().copied();
    if has_key_store && matches!(enforcement, None | Some(Extent::Nowhere)) {
        return nothing_to_check("A cluster with a custom key store can't use mutual TLS");
    }
    let anchors = inquiry.anchors().all();
    for anchor in anchors.iter().filter(|anchor| !anchor.is_everywhere) {
        inquiry.report(uneven_anchor(anchor));
    }
    let may_have_key_store = inquiry.key_stores().complete().is_none();
    match enforcement {
        Some(Extent::Nowhere) if !may_have_key_store => inquiry.report(
            Issue::warning("Mutual TLS isn't enforced")
                .risk("Anyone who can reach an HSM can connect to it and erase it without logging in.")
                .fix(
                    "Register a CA on every HSM with `cluster mtls register-trust-anchor`, and \
                     configure every client with a certificate from it. Then, as the user named \
                     `admin`, run `cluster mtls set-enforcement --level cluster`.",
                ),
        ),
        Some(Extent::Somewhere | Extent::Only(_)) => inquiry.report(
            Issue::warning("Mutual TLS isn't enforced on every HSM")
                .risk("Anyone who can reach an HSM can connect to it and erase it without logging in.")
                .fix(
                    "As the user named `admin`, run `cluster mtls set-enforcement` again while \
                     every HSM is reachable.",
                ),
        ),
        _ => {}
    }
    if enforcement != Some(Extent::Nowhere) {
        report_expiring(inquiry, anchors);
    }
    pass("Every HSM enforces mutual TLS")
}

fn uneven_anchor(anchor: &Anchor) -> Issue {
    Issue::warning(format!(
        "The mutual TLS trust anchor `{}` isn't on every HSM",
        anchor.certificate.name
    ))
    .risk(
        "AWS CloudHSM doesn't synchronize trust anchors. An HSM that lacks one rejects its clients \
         once mutual TLS is enforced.",
    )
    .fix(format!(
        "Run `cluster mtls register-trust-anchor` again with its certificate. If you were removing \
         it, run `cluster mtls deregister-trust-anchor --certificate-reference {:#04x}` instead.",
        anchor.reference
    ))
}

/// An anchor that's being retired doesn't count once the clients are known to have stopped using it.
fn report_expiring(inquiry: &Inquiry, anchors: &[Anchor]) {
    let anchors = anchors.iter().map(|anchor| &anchor.certificate);
    let needed: Vec<&Certificate> = match inquiry.client_certificates().complete() {
        Some(in_use) => (anchors
            .max_by_key(|it| it.expires)
            .into_iter()
            .chain(in_use))
        .collect(),
        None => anchors.collect(),
    };
    let expiring: BTreeSet<_> = (needed.iter())
        .filter_map(|it| {
            Some((
                days_left(it.expires?, inquiry.now(true)),
                &it.path,
                &it.name,
            ))
        })
        .filter(|(days, ..)| *days <= WARNING_DAYS)
        .collect();
    for (days, path, name) in expiring {
        let (name, fix) = match path {
            Some(path) => (
                format!("A mutual TLS certificate in `{path}`"),
                "Issue a new certificate with a longer `-days` value, install it, and test the \
                 client.",
            ),
            None => (
                format!("The mutual TLS trust anchor `{name}`"),
                "Register a new CA as the second trust anchor, unless you already have, and give \
                 every client a certificate from it. Deregister the old one last.",
            ),
        };
        inquiry.report(
            Issue::warning(format!("{name} {}", expiration(days)))
                .kind(&expiration_kind(&name, days))
                .risk(
                    "A client can't connect once a certificate in its chain has expired. If that \
                     includes CloudHSM CLI, an admin can't turn enforcement off without a new \
                     certificate.",
                )
                .fix(fix),
        );
    }
}

pub(super) fn private_keys(inquiry: &Inquiry) -> Option<Otherwise> {
    let keys = inquiry.client_keys().all();
    if keys.is_empty() {
        return nothing_to_check("There are no mutual TLS private keys to check");
    }
    let exposed: Vec<_> = keys.iter().filter(|key| key.is_world_readable).collect();
    if !exposed.is_empty() {
        inquiry.report(
            Issue::warning("A mutual TLS private key is world-readable")
                .risk(format!(
                    "Any account on the client instance can copy the key and connect to the HSMs \
                     as a trusted client. This affects {}.",
                    list_names(exposed.iter().map(|key| &key.path))
                ))
                .fix(
                    "Make the account that runs the client the file's owner, and then run `chmod \
                     600` on it. If a client runs as another account, give it a private copy first.",
                ),
        );
    }
    pass("No mutual TLS private key on this instance is world-readable")
}
