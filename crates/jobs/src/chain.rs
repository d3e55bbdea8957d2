//! Certificate chain building and validation, with checks in the same order as `openssl verify`.

use dojo_base::crypto::x509::{Certificate, Chain, ChainError, Extension};

use crate::{certificates::is_signed_by, signature_algorithm};

/// Builds a certificate chain from `certificate` toward a trusted root and reports any validation
/// errors. `now` is a Unix time in seconds.
pub(super) fn check(
    certificate: &Certificate,
    trusted: &[Certificate],
    untrusted: &[Certificate],
    now: u64,
) -> Chain {
    let chain = build(certificate, trusted, untrusted);
    let depth = chain.len() - 1;
    let top = chain[depth];

    let is_root = names_as_issuer(top, top);
    let trust_error = match (is_root, trusted.contains(top)) {
        (true, true) => None,
        (true, false) if depth == 0 => Some(ChainError::SelfSigned),
        (true, false) => Some(ChainError::UntrustedRoot),
        (false, true) if depth > 0 => Some(ChainError::NoIssuer),
        (false, _) => Some(ChainError::NoLocalIssuer),
    };
    let errors = match trust_error {
        Some(error) => vec![(depth, error)],
        None => validate(&chain, now),
    };

    // A certificate has an empty digest if its signature algorithm isn't simulated. In that case,
    // the signature may be valid even though the check failed.
    let unsupported_algorithm = errors
        .iter()
        .find(|(depth, error)| {
            *error == ChainError::BadSignature && chain[*depth].digest.0.is_empty()
        })
        .map(|(depth, _)| signature_algorithm::describe_unsupported(&chain[*depth].algorithm));
    Chain {
        subjects: chain.iter().map(|link| link.subject.clone()).collect(),
        errors,
        unsupported_algorithm,
    }
}

/// Builds a chain by following issuers from `leaf`, preferring trusted certificates. Stops at a
/// root, or when the next issuer can't be found.
fn build<'a>(
    leaf: &'a Certificate,
    trusted: &'a [Certificate],
    untrusted: &'a [Certificate],
) -> Vec<&'a Certificate> {
    let mut chain = vec![leaf];
    let mut top = leaf;
    // Use each certificate at most once, so that the loop ends even if the issuers form a cycle.
    while !names_as_issuer(top, top)
        && let Some(next) = trusted
            .iter()
            .chain(untrusted)
            .find(|candidate| names_as_issuer(top, candidate) && !chain.contains(candidate))
    {
        chain.push(next);
        top = next;
    }
    chain
}

/// Returns `true` if `certificate` claims to be issued by `issuer`. The names must match, and so
/// must the key identifiers if both are present. This doesn't check the signature.
fn names_as_issuer(certificate: &Certificate, issuer: &Certificate) -> bool {
    let names_match = certificate
        .issuance
        .as_ref()
        .is_some_and(|issuance| issuance.issuer.rdns == issuer.subject.rdns);
    if !names_match {
        return false;
    }

    let Some(issuer_id) = issuer.subject_key() else {
        return true;
    };
    certificate
        .extensions
        .iter()
        .all(|(_, extension)| match extension {
            Extension::AuthorityKey(id) => id.0.is_empty() || id == issuer_id,
            _ => true,
        })
}

/// Checks the CA constraints, signatures, and validity periods of a chain that ends in a trusted
/// root. Returns each problem with its depth in the chain, where the leaf is 0.
fn validate(chain: &[&Certificate], now: u64) -> Vec<(usize, ChainError)> {
    if let Some(depth) = (1..chain.len()).find(|depth| !chain[*depth].is_ca()) {
        return vec![(depth, ChainError::InvalidCa)];
    }

    let mut errors = Vec::new();
    for (depth, link) in chain.iter().enumerate().rev() {
        if chain
            .get(depth + 1)
            .is_some_and(|issuer| !is_signed_by(link, issuer))
        {
            errors.push((depth, ChainError::BadSignature));
            break;
        }
        match &link.issuance {
            Some(issuance) if now < issuance.not_before => {
                errors.push((depth, ChainError::NotYetValid));
            }
            Some(issuance) if now >= issuance.not_after => {
                errors.push((depth, ChainError::Expired));
            }
            _ => {}
        }
    }
    errors
}
