//! Mutual TLS: `cluster mtls`, and the certificate of the client (`docs/reference/cloudhsm-cli-keys.md` 6).

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::Bytes,
    crypto::{
        Form, Job, JobOutput, KeyKind,
        x509::{Answer, Certificate, Flaw, Kind, Task},
    },
    diagnosis::{self, Expected},
    replay::Need,
    saved::{self, Value},
};
use serde_json::json;

use super::{
    Action, CloudhsmCli, Context,
    given::{self, Replay, Stop},
    keys::attributes::number,
    reply::{INCONSISTENT, Refusal, coverage, message, success},
    request::Request,
};
use crate::{
    client::{finished, succeeded},
    hsm::{DeviceKind, HsmError, MtlsOperation, MutualTls, Operation, TrustAnchor},
    inferred,
};

/// Bytes of the file of a trust anchor at most.
const ANCHOR_MAX: usize = 6_980;

impl CloudhsmCli {
    /// Carries out a command of `cluster mtls`.
    pub(super) fn mtls(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        given::once(replay, || {
            Ok(self.client(context).read("").map(|_| String::new())?)
        })?;
        if self.connections.device_kind(context.network.cluster) == DeviceKind::Hsm1 {
            return Err(Refusal::new("older-hsm", inferred::CLI_OLDER_HSM).into());
        }
        match request.action {
            Action::RegisterAnchor => self.register_anchor(request, replay, context),
            Action::DeregisterAnchor => {
                let reference = request
                    .option("certificate-reference")
                    .and_then(|text| number(text).ok());
                let reference = reference
                    .and_then(|number| number.try_into().ok())
                    .unwrap_or(0);
                self.approve(request, replay, context)?;
                let answers = self.perform(
                    &Operation::Mtls(MtlsOperation::Deregister(reference)),
                    context,
                );
                finished(&answers, HsmError::NoCertificate)?;
                Ok(message(&format!(
                    "Trust anchor with reference {reference:#04x} deregistered successfully"
                )))
            }
            Action::SetEnforcement => self.set_enforcement(request, replay, context),
            Action::GetEnforcement => {
                self.connections
                    .require_user(true, context.network.cluster)?;
                let all = self.known(context);
                let level = match all.iter().filter(|known| known.is_enforced).count() {
                    0 => "none",
                    count if count == all.len() => "cluster",
                    _ => INCONSISTENT,
                };
                Ok(success(&json!({ "mtls-enforcement-level": level })))
            }
            _ => {
                let anchors: Value = self
                    .anchors(context)
                    .iter()
                    .map(|anchor| self.anchor_object(anchor, context))
                    .collect();
                Ok(success(&json!({ "trust_anchors": anchors })))
            }
        }
    }

    fn register_anchor(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.require_officer(context)?;
        let path = request.option("path").unwrap_or_default();
        let file = given::read(replay, path)?;
        let explain = || diagnosis::explain(path, file, Expected::Certificate);
        if file.len() > ANCHOR_MAX {
            let too_long = || {
                format!(
                    "{path} is {} bytes, but a trust anchor can't be larger than {ANCHOR_MAX} bytes.",
                    file.len()
                )
            };
            let refusal = Refusal::new(
                "long-anchor",
                "Oversized Certificate: Certificate is too long",
            );
            return Err(refusal.explained(explain().unwrap_or_else(too_long)).into());
        }
        let chain = certificates(file, replay)?;
        let is_taken = |one: &Certificate| {
            matches!(
                one.kind,
                Some(KeyKind::Rsa(2_048 | 3_072 | 4_096) | KeyKind::P256 | KeyKind::P384)
            )
        };
        if chain.iter().any(|one| one.kind.is_none()) {
            context
                .console
                .not_simulated("HSM Dojo supports only RSA, P-256 and P-384 certificates.");
        }
        if chain.is_empty() || !chain.iter().all(is_taken) {
            return Err(Refusal::new("bad-anchor", inferred::CLI_BAD_ANCHOR)
                .explained(explain())
                .into());
        }
        self.approve(request, replay, context)?;
        let (pem, all) = (
            chain.iter().map(in_pem).collect::<String>(),
            self.known(context),
        );
        let there = all
            .iter()
            .find_map(|known| known.anchor(&pem))
            .map(|anchor| anchor.reference);
        let reference = there
            .or_else(|| all.first()?.free().next())
            .unwrap_or_default();
        let anchor = TrustAnchor { reference, pem };
        let answers = self.perform(&Operation::Mtls(MtlsOperation::Register(&anchor)), context);
        let exists = |words| Err(Refusal::new("anchor-exists", words).into());
        match finished(&answers, HsmError::ObjectExists) {
            Err(HsmError::ObjectExists) => {
                exists("Invalid Certificate: Trust anchor already exists.")
            }
            Err(HsmError::InvalidInput) => Err(Refusal::new(
                "max-anchors",
                "Maximum number of certificates registered.",
            )
            .into()),
            Err(error) => Err(error.into()),
            // It is repaired, and the answer is an error all the same.
            Ok(()) if there.is_some() => exists(
                "Certificate error received from Hsm. Trust anchor is already installed in Hsm.",
            ),
            Ok(()) => Ok(success(
                &json!({ "trust_anchor": self.anchor_object(&anchor, context) }),
            )),
        }
    }

    fn set_enforcement(
        &mut self,
        request: &Request,
        replay: &mut Replay,
        context: &mut Context,
    ) -> Result<String, Stop> {
        self.approve(request, replay, context)?;
        let is_on = request.option("level") == Some("cluster");
        let answers = self.perform(&Operation::Mtls(MtlsOperation::Enforce(is_on)), context);
        succeeded(&answers).map_err(|error| match error {
            HsmError::NotLoggedIn | HsmError::NotPermitted => {
                Refusal::new(error.id(), "An Admin must be logged in to set policy on an HSM")
            }
            HsmError::NoCertificate => Refusal::new(
                "not-mutual",
                "Failed to set the mtls enforcement. Current connection must be mtls to set this enforcement.",
            ),
            other => other.into(),
        })?;
        Ok(message(&format!(
            "Mtls enforcement level set to {} successfully",
            if is_on { "Cluster" } else { "None" }
        )))
    }

    /// Returns what each connected HSM knows.
    fn known<'c>(&self, context: &'c Context) -> Vec<&'c MutualTls> {
        self.connections
            .connected()
            .into_iter()
            .filter_map(|index| Some(self.hsm(index, context)?.mutual_tls()))
            .collect()
    }

    /// Returns the trust anchors of all connected HSMs, each once.
    fn anchors(&self, context: &Context) -> Vec<TrustAnchor> {
        let mut anchors: Vec<_> = self
            .known(context)
            .into_iter()
            .flat_map(|known| known.anchors.clone())
            .collect();
        anchors.sort();
        anchors.dedup();
        anchors
    }

    fn anchor_object(&self, anchor: &TrustAnchor, context: &Context) -> Value {
        json!({
            "certificate-reference": format!("{:#04x}", anchor.reference),
            "certificate": anchor.pem,
            "cluster-coverage": coverage(self.known(context).iter().all(|known| known.anchors.contains(anchor))),
        })
    }
}

fn certificates(file: &[u8], replay: &mut Replay) -> Result<Vec<Certificate>, Need> {
    let task = Task::Read {
        file: Bytes(file.to_vec()),
        kind: Kind::Certificate,
        is_pem: true,
    };
    Ok(Answer::certificates(replay.job(task.job())?))
}

/// Returns a certificate in one form, so that equal ones have equal texts.
fn in_pem(certificate: &Certificate) -> String {
    let lines: String = certificate
        .der
        .0
        .chunks(48)
        .map(|line| BASE64_STANDARD.encode(line) + "\n")
        .collect();
    format!("-----BEGIN CERTIFICATE-----\n{lines}-----END CERTIFICATE-----\n")
}

/// Returns the trust anchors of the cluster that have issued the certificate of a client, if it has its key.
pub(super) fn issuers(
    certificate: &[u8],
    key: &[u8],
    replay: &mut Replay,
    context: &Context,
) -> Result<Vec<String>, Stop> {
    let anchors = given::once(replay, || {
        let nodes = context.network.cluster.nodes().iter();
        let mut all: Vec<_> = nodes
            .flat_map(|node| &node.hsm().mutual_tls().anchors)
            .map(|anchor| &anchor.pem)
            .collect();
        all.sort();
        all.dedup();
        Ok(saved::write(&all))
    })?;
    let mut untrusted = certificates(certificate, replay)?;
    let public = replay.job(Job::Write {
        key: Bytes(key.to_vec()),
        form: Form::Public { pem: false },
    })?;
    // That job also takes a public key, which anybody may have.
    let is_private = matches!(
        replay.job(Job::Read {
            key: Bytes(key.to_vec()),
            passphrase: None,
            is_public: false
        })?,
        JobOutput::Read { .. }
    );
    if !is_private
        || untrusted
            .first()
            .is_none_or(|own| *public != JobOutput::Made(own.public_key.clone()))
    {
        return Ok(Vec::new());
    }
    let (own, now, mut issuers) = (
        untrusted.remove(0),
        context.network.clock.unix_micros() / 1_000_000,
        Vec::new(),
    );
    for anchor in saved::read::<Vec<String>>(&anchors).unwrap_or_default() {
        let trusted = certificates(anchor.as_bytes(), replay)?;
        let task = Task::Check {
            certificate: Box::new(own.clone()),
            trusted,
            untrusted: untrusted.clone(),
            now,
        };
        // The certificates of a script have the time of a real machine, which may be ahead of the lab.
        if Answer::chain(replay.job(task.job())?)
            .flaws
            .iter()
            .all(|(_, flaw)| *flaw == Flaw::NotYetValid)
        {
            issuers.push(anchor);
        }
    }
    Ok(issuers)
}
