//! Finds the way from a certificate to a trusted root, and checks it in the order of `openssl verify`.

use dojo_base::crypto::x509::{Certificate, Chain, Extension, Flaw};

use crate::{certificates::is_signed_by, signature_algorithm};

/// Returns the chain of a certificate. `now` is Unix time in seconds.
pub(super) fn check(
    certificate: &Certificate,
    trusted: &[Certificate],
    untrusted: &[Certificate],
    now: u64,
) -> Chain {
    let chain = build(certificate, trusted, untrusted);
    let (depth, top) = (chain.len() - 1, chain[chain.len() - 1]);
    let broken = match (names_as_issuer(top, top), trusted.contains(top)) {
        (true, true) => None,
        (true, false) if depth == 0 => Some(Flaw::SelfSigned),
        (true, false) => Some(Flaw::UntrustedRoot),
        (false, true) if depth > 0 => Some(Flaw::NoIssuer),
        (false, _) => Some(Flaw::NoLocalIssuer),
    };
    let flaws = broken.map_or_else(|| flaws(&chain, now), |flaw| vec![(depth, flaw)]);
    let unsupported = flaws
        .iter()
        .find(|(depth, flaw)| *flaw == Flaw::Signature && chain[*depth].digest.0.is_empty());
    let unsupported_algorithm =
        unsupported.map(|(depth, _)| signature_algorithm::unsupported(&chain[*depth].algorithm));
    Chain {
        subjects: chain.iter().map(|link| link.subject.clone()).collect(),
        flaws,
        unsupported_algorithm,
    }
}

fn build<'a>(
    first: &'a Certificate,
    trusted: &'a [Certificate],
    untrusted: &'a [Certificate],
) -> Vec<&'a Certificate> {
    let (mut chain, mut top) = (vec![first], first);
    // No certificate is used twice, so a circle ends.
    while !names_as_issuer(top, top)
        && let Some(next) = trusted
            .iter()
            .chain(untrusted)
            .find(|it| names_as_issuer(top, it) && !chain.contains(it))
    {
        chain.push(next);
        top = next;
    }
    chain
}

/// Returns true if a certificate says that this one has signed it: by name, and by key where both have an identifier.
fn names_as_issuer(certificate: &Certificate, issuer: &Certificate) -> bool {
    let is_other_key = |(_, extension): &(bool, Extension)| match (extension, issuer.subject_key())
    {
        (Extension::AuthorityKey(named), Some(own)) => !named.0.is_empty() && named != own,
        _ => false,
    };
    certificate
        .issuance
        .as_ref()
        .is_some_and(|issuance| issuance.issuer.parts == issuer.subject.parts)
        && !certificate.extensions.iter().any(is_other_key)
}

/// Returns what is wrong with a chain that ends in a trusted root.
fn flaws(chain: &[&Certificate], now: u64) -> Vec<(usize, Flaw)> {
    if let Some(depth) = (1..chain.len()).find(|depth| !chain[*depth].is_ca()) {
        return vec![(depth, Flaw::NoCa)];
    }
    let mut flaws = Vec::new();
    for (depth, link) in chain.iter().enumerate().rev() {
        if chain
            .get(depth + 1)
            .is_some_and(|issuer| !is_signed_by(link, issuer))
        {
            flaws.push((depth, Flaw::Signature));
            break;
        }
        match &link.issuance {
            Some(issuance) if now < issuance.not_before => flaws.push((depth, Flaw::NotYetValid)),
            Some(issuance) if now >= issuance.not_after => flaws.push((depth, Flaw::Expired)),
            _ => {}
        }
    }
    flaws
}
