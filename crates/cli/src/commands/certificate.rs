//! Handles the cluster's trust anchor (its CA certificate): prints it for `hsm-dojo certificate`,
//! loads it for `--trust-anchor`, and explains why a certificate was rejected.

use std::path::Path;

use dojo_base::diagnosis::{Expected, diagnose};
use dojo_cluster::{
    cloud::Cluster,
    hsm::{TrustVerdict, first_certificate},
};
use dojo_store::local_file::LocalFile;
use x509_cert::{Certificate, der::Decode};

use crate::{
    args::options::{CommandArgs, Subcommand},
    commands::target::Target,
    failure::Failure,
    terminal::screen::Screen,
};

const NO_CERTIFICATE: &str = "doesn't contain a complete PEM certificate";

/// Runs `hsm-dojo certificate`, which prints the cluster's trust anchor in PEM format.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let target = Target::new(Subcommand::Certificate, command_args)?;
    if let Some(extra) = target.operands.first() {
        return Err(Subcommand::Certificate.usage_error(&format!("unexpected argument {extra:?}")));
    }

    let cluster = target.world()?.cluster;
    if !cluster.current().state().is_claimed() {
        let message = "There's no trust anchor to print because this environment doesn't have an \
            initialized cluster.";
        return Err(Failure::Usage(message.to_owned()));
    }
    Screen::new()
        .print(cluster.current().trust_anchor())
        .map(|()| 0)
}

/// Reads the `--trust-anchor` file and returns its certificates in PEM format. Anything else in the
/// file, such as a private key, is dropped.
pub(crate) fn read(path: &Path) -> Result<String, Failure> {
    let invalid =
        |reason: &str| Failure::Usage(format!("--trust-anchor: {} {reason}.", path.display()));
    let bytes = match LocalFile::read(Some(path)) {
        LocalFile::Bytes(bytes) => bytes,
        LocalFile::Missing => return Err(invalid("doesn't exist")),
        LocalFile::Unreadable(error) => return Err(invalid(&format!("can't be read: {error}"))),
    };

    let blocks = pem::parse_many(&bytes).unwrap_or_default();
    let certificates: Vec<_> = blocks
        .into_iter()
        .filter(|block| block.tag() == "CERTIFICATE")
        .collect();
    let text = pem::encode_many_config(
        &certificates,
        pem::EncodeConfig::new().set_line_ending(pem::LineEnding::LF),
    );
    if subject(&text).is_some() {
        return Ok(text);
    }

    Err(match diagnose(&bytes, Expected::Certificate) {
        Some(diagnosis) => {
            Failure::Usage(format!("--trust-anchor: {} {diagnosis}", path.display()))
        }
        None => invalid(NO_CERTIFICATE),
    })
}

/// Explains why the cluster doesn't trust the CA certificate at `path`, and how to fix that.
/// `contents` is `None` if the file can't be read.
///
/// Returns `None` if the certificate is correct or the cluster has no HSMs.
pub(crate) fn explain(path: &Path, contents: Option<&[u8]>, cluster: &Cluster) -> Option<String> {
    let path = path.display();
    let hsm = cluster.nodes().first()?.hsm();
    let trusted_subject = subject(cluster.trust_anchor()).unwrap_or_default();
    let advice = format!(
        "The simulated cluster trusts only its own CA certificate (subject: {trusted_subject}). \
         Run 'hsm-dojo certificate' to print that certificate, or 'hsm-dojo init --trust-anchor' \
         to create a cluster that trusts your own CA."
    );

    let cause = match contents.map(|bytes| (bytes, hsm.verify_trust_anchor(bytes))) {
        None => format!("{path} is missing or can't be read"),
        Some((_, TrustVerdict::Trusted)) => return None,
        // The tool has already explained the format problem, so add only the advice.
        Some((bytes, TrustVerdict::NotACertificate))
            if diagnose(bytes, Expected::Certificate).is_some() =>
        {
            return Some(advice);
        }
        Some((bytes, _)) => match subject(&String::from_utf8_lossy(bytes)) {
            Some(subject) if pem::parse_many(bytes).is_ok_and(|blocks| blocks.len() > 1) => {
                format!(
                    "{path} contains several certificates, but only the first one (subject: \
                     {subject}) is used"
                )
            }
            Some(subject) if subject == trusted_subject => format!(
                "The certificate in {path} has the same subject as the cluster's CA certificate, \
                 but it's a different certificate"
            ),
            Some(subject) => format!("{path} contains a certificate for {subject}"),
            None => format!("{path} {NO_CERTIFICATE}"),
        },
    };
    Some(format!("{cause}. {advice}"))
}

/// Returns the first certificate's subject from PEM text, or `None` if there's no certificate or
/// the first one is invalid.
fn subject(text: &str) -> Option<String> {
    let certificate = Certificate::from_der(&first_certificate(text)?).ok()?;
    Some(certificate.tbs_certificate().subject().to_string())
}
