//! Mutual TLS: the `cluster mtls` commands and client certificate validation
//! (`docs/reference/cloudhsm-cli-keys.md` §6).

use dojo_base::{
    crypto::{KeyKind, x509::Certificate},
    diagnosis::{self, Expected},
    event::Clue,
    reason::Reason,
    saved::{self, Value},
};
use pem::{EncodeConfig, LineEnding, Pem};
use serde_json::json;

use super::{
    CloudhsmCli, Context,
    keys::attributes::parse_reference,
    replay::{self, Replay, Stop},
    reply::{CommandError, INCONSISTENT, coverage, message, success},
    request::Request,
};
use crate::{
    client::{
        all_succeeded, check_client_certificate, mutual_tls_anchors, parse_certificates,
        succeeded_or_already_applied,
    },
    hsm::{HsmError, HsmType, MtlsOperation, MutualTls, Operation, TrustAnchor},
    inferred,
};

const MAX_ANCHOR_BYTES: usize = 6_980;

impl CloudhsmCli {
    /// Fails unless the cluster is reachable and its HSM type has mutual TLS.
    fn require_mtls(&mut self, replay: &mut Replay, context: &mut Context) -> Result<(), Stop> {
        replay::once(replay, || {
            self.client(context).read("")?;
            Ok(String::new())
        })?;
        if self.connections.hsm_type(context.network.cluster()) == HsmType::Hsm1 {
            return Err(
                CommandError::new(Reason::OlderHsm, inferred::CLI_UNSUPPORTED_ON_HSM1).into(),
            );
        }
        Ok(())
    }

    pub(super) fn register_anchor(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.require_mtls(replay, context)?;
        self.require_admin(context)?;
        let path = request.option("path").unwrap_or_default();
        let chain = read_anchor_file(path, replay, context)?;
        self.approve(request, replay, context)?;

        // If some HSMs already have this trust anchor, use the same reference number on the others.
        let pem: String = chain.iter().map(to_pem).collect();
        let states = self.mtls_states(context);
        let existing = states.iter().find_map(|state| state.anchor(&pem));
        let existing_reference = existing.map(|anchor| anchor.reference);
        let reference = existing_reference
            .or_else(|| states.first()?.free_references().next())
            .unwrap_or_default();
        let anchor = TrustAnchor {
            reference,
            stand_in: existing.and_then(|anchor| anchor.stand_in.clone()),
            pem,
        };

        let results = self.perform(&Operation::Mtls(MtlsOperation::Register(&anchor)), context);
        succeeded_or_already_applied(&results, HsmError::ObjectExists).map_err(
            |error| match error {
                HsmError::ObjectExists => CommandError::new(
                    Reason::AnchorExists,
                    "Invalid Certificate: Trust anchor already exists.",
                ),
                HsmError::InvalidInput => CommandError::new(
                    Reason::MaxAnchors,
                    "Maximum number of certificates registered.",
                ),
                other => other.into(),
            },
        )?;
        if existing_reference.is_some() {
            // The trust anchor has now been added to the HSMs that lacked it, but the real tool
            // still reports an error.
            return Err(CommandError::new(
                Reason::AnchorExists,
                "Certificate error received from Hsm. Trust anchor is already installed in Hsm.",
            )
            .into());
        }

        let anchor = self.anchor_json(&anchor, context);
        Ok(success(&json!({ "trust_anchor": anchor })))
    }

    pub(super) fn deregister_anchor(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.require_mtls(replay, context)?;
        let reference = request
            .option("certificate-reference")
            .and_then(|text| parse_reference(text).ok())
            .and_then(|number| number.try_into().ok())
            .unwrap_or(0);
        self.approve(request, replay, context)?;

        let operation = Operation::Mtls(MtlsOperation::Deregister(reference));
        let results = self.perform(&operation, context);
        succeeded_or_already_applied(&results, HsmError::NoCertificate).map_err(|error| {
            let is_last = error == HsmError::PolicyViolation;
            CommandError::from(error)
                .with_clue(is_last.then_some(Clue::Underlying(Reason::LastAnchor)))
        })?;
        Ok(message(&format!(
            "Trust anchor with reference {reference:#04x} deregistered successfully"
        )))
    }

    pub(super) fn get_enforcement(
        &mut self,
        _: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.require_mtls(replay, context)?;
        self.connections
            .require_user(true, context.network.cluster())?;
        let states = self.mtls_states(context);
        let level = match states.iter().filter(|state| state.is_enforced).count() {
            0 => "none",
            count if count == states.len() => "cluster",
            _ => INCONSISTENT,
        };
        Ok(success(&json!({ "mtls-enforcement-level": level })))
    }

    pub(super) fn set_enforcement(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.require_mtls(replay, context)?;
        self.approve(request, replay, context)?;

        let enforce = request.option("level") == Some("cluster");
        let results = self.perform(&Operation::Mtls(MtlsOperation::Enforce(enforce)), context);
        all_succeeded(&results).map_err(|error| match error {
            HsmError::NotLoggedIn | HsmError::NotPermitted => CommandError::new(
                error.reason(),
                "An Admin must be logged in to set policy on an HSM",
            ),
            HsmError::NoCertificate => CommandError::new(
                Reason::NotMutual,
                "Failed to set the mtls enforcement. Current connection must be mtls to set this \
                 enforcement.",
            ),
            other => other.into(),
        })?;

        let level = if enforce { "Cluster" } else { "None" };
        Ok(message(&format!(
            "Mtls enforcement level set to {level} successfully"
        )))
    }

    /// Lists every trust anchor that's on at least one connected HSM.
    pub(super) fn list_anchors(
        &mut self,
        _: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.require_mtls(replay, context)?;
        let mut anchors: Vec<_> = self
            .mtls_states(context)
            .into_iter()
            .flat_map(|state| &state.anchors)
            .collect();
        anchors.sort();
        anchors.dedup();

        let rows: Value = anchors
            .into_iter()
            .map(|anchor| self.anchor_json(anchor, context))
            .collect();
        Ok(success(&json!({ "trust_anchors": rows })))
    }

    fn mtls_states<'c>(&self, context: &'c Context) -> Vec<&'c MutualTls> {
        self.connections
            .connected()
            .into_iter()
            .filter_map(|index| Some(self.hsm(index, context)?.mutual_tls()))
            .collect()
    }

    fn anchor_json(&self, anchor: &TrustAnchor, context: &Context) -> Value {
        let is_everywhere = self
            .mtls_states(context)
            .iter()
            .all(|state| state.anchors.contains(anchor));
        json!({
            "certificate-reference": format!("{:#04x}", anchor.reference),
            "certificate": anchor.pem,
            "cluster-coverage": coverage(is_everywhere),
        })
    }
}

/// Reads the certificate chain to register as a trust anchor.
///
/// # Errors
///
/// Fails if the file is unreadable, is too large, contains no certificates, or contains a
/// certificate with an unsupported key.
fn read_anchor_file(
    path: &str,
    replay: &mut Replay,
    context: &mut Context,
) -> Result<Vec<Certificate>, Stop> {
    let file = replay::read_file(replay, path)?;
    let diagnose = || diagnosis::explain(path, file, Expected::Certificate);
    if file.len() > MAX_ANCHOR_BYTES {
        let notice = diagnose().unwrap_or_else(|| {
            format!(
                "{path} is {} bytes, but a trust anchor can't be larger than {MAX_ANCHOR_BYTES} \
                 bytes.",
                file.len()
            )
        });
        let error = CommandError::new(
            Reason::LongAnchor,
            "Oversized Certificate: Certificate is too long",
        );
        return Err(error.with_notice(notice).into());
    }

    let chain = parse_certificates(file, replay)?;
    if chain.iter().any(|certificate| certificate.kind.is_none()) {
        context
            .console
            .not_simulated("HSM Dojo supports only RSA, P-256 and P-384 certificates.");
    }
    if chain.is_empty() || !chain.iter().all(has_supported_key) {
        let error = CommandError::new(Reason::BadAnchor, inferred::CLI_BAD_ANCHOR);
        return Err(error.with_notice(diagnose()).into());
    }
    Ok(chain)
}

fn has_supported_key(certificate: &Certificate) -> bool {
    matches!(
        certificate.kind,
        Some(KeyKind::Rsa(2_048 | 3_072 | 4_096) | KeyKind::P256 | KeyKind::P384)
    )
}

/// Encodes a certificate as canonical PEM, so that certificates can be compared as strings.
fn to_pem(certificate: &Certificate) -> String {
    let block = Pem::new("CERTIFICATE", certificate.der.0.as_slice());
    pem::encode_config(&block, EncodeConfig::new().set_line_ending(LineEnding::LF))
}

/// Returns, in PEM format, each of the cluster's trust anchors that validates the client
/// `certificate` and its `key`, or the reason that none does.
pub(super) fn issuers(
    certificate: &[u8],
    key: &[u8],
    replay: &mut Replay,
    context: &Context,
) -> Result<Result<Vec<String>, Reason>, Stop> {
    let anchors = replay::once(replay, || {
        Ok(saved::write(&mutual_tls_anchors(context.network.cluster())))
    })?;
    let anchors: Vec<String> = saved::try_read(&anchors).unwrap_or_default();
    Ok(check_client_certificate(
        certificate,
        key,
        &anchors,
        context.network.certificate_time(),
        replay,
    )?)
}
