//! The trust anchor of a world: `hsm-dojo certificate`, the file of `--trust-anchor`, and what is said of a wrong one.

use std::path::Path;

use dojo_base::diagnosis::{Expected, diagnose};
use dojo_cluster::{
    cloud::Cluster,
    hsm::{Verdict, first_certificate},
};
use x509_cert::{Certificate, der::Decode};

use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    interactive::local_file::LocalFile,
    terminal::screen::Screen,
    world::target::Target,
};

const NO_CERTIFICATE: &str = "doesn't contain a complete PEM certificate";

/// Runs `hsm-dojo certificate` and returns the exit status.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let target = Target::new(Subcommand::Certificate, command_args)?;
    if let Some(word) = target.operands.first() {
        return Err(Subcommand::Certificate.usage_error(&format!("unexpected argument {word:?}")));
    }
    let cluster = target.world()?.cluster;
    if !cluster.state().is_claimed() {
        return Err(Failure::Usage(
            "There's no trust anchor to print because this environment doesn't have an initialized cluster.".to_owned(),
        ));
    }
    Screen::new().print(cluster.trust_anchor()).map(|()| 0)
}

/// Removes the private keys from PEM text, so that a key kept next to a certificate doesn't end up in the state file.
/// A file with nothing else keeps an empty key block, so that a notice can still say what it is.
pub(crate) fn without_private_keys(bytes: &[u8]) -> Vec<u8> {
    let is_marker = |line: &[u8], start: &[u8]| {
        line.trim_ascii_end().ends_with(b"PRIVATE KEY-----")
            && line.windows(start.len()).any(|part| part == start)
    };
    let mut kept = Vec::new();
    let mut has_key = false;
    let mut is_in_key = false;
    for line in bytes.split_inclusive(|byte| *byte == b'\n') {
        is_in_key |= is_marker(line, b"-----BEGIN ");
        has_key |= is_in_key;
        if !is_in_key {
            kept.extend(line);
        }
        is_in_key &= !is_marker(line, b"-----END ");
    }
    if has_key && kept.trim_ascii().is_empty() {
        return pem::encode(&pem::Pem::new("PRIVATE KEY", [])).into_bytes();
    }
    kept
}

/// Returns the certificates in a file, in PEM. Anything else in it, such as a private key, is left out.
pub(crate) fn read(path: &Path) -> Result<String, Failure> {
    let wrong = |why: &str| Failure::Usage(format!("--trust-anchor: {} {why}.", path.display()));
    let bytes = match LocalFile::read(Some(path)) {
        LocalFile::Bytes(bytes) => bytes,
        LocalFile::Missing => return Err(wrong("doesn't exist")),
        LocalFile::Unreadable(error) => return Err(wrong(&format!("can't be read: {error}"))),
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
        None => wrong(NO_CERTIFICATE),
    })
}

/// Says what is wrong with the file that a tool takes for the trust anchor, and which certificate the lab has.
pub(crate) fn explain(path: &Path, file: Option<&[u8]>, cluster: &Cluster) -> Option<String> {
    let (path, hsm) = (path.display(), cluster.nodes().first()?.hsm());
    let own = subject(cluster.trust_anchor()).unwrap_or_default();
    let advice = format!(
        "The simulated cluster trusts only its own CA certificate (subject: {own}). Run 'hsm-dojo certificate' to \
         print that certificate, or 'hsm-dojo init --trust-anchor' to create a cluster that trusts your own CA."
    );
    let cause = match file.map(|bytes| (bytes, hsm.verify_trust_anchor(bytes))) {
        None => format!("{path} is missing or can't be read"),
        Some((_, Verdict::Right)) => return None,
        // The tool has already explained what's wrong with the format.
        Some((bytes, Verdict::NotACertificate))
            if diagnose(bytes, Expected::Certificate).is_some() =>
        {
            return Some(advice);
        }
        Some((bytes, _)) => match subject(&String::from_utf8_lossy(bytes)) {
            Some(subject) if pem::parse_many(bytes).is_ok_and(|blocks| blocks.len() > 1) => {
                format!(
                    "{path} contains several certificates, but only the first one (subject: {subject}) is used"
                )
            }
            Some(subject) if subject == own => format!(
                "The certificate in {path} has the same subject as the cluster's CA certificate, but it's a different \
                 certificate"
            ),
            Some(subject) => format!("{path} contains a certificate for {subject}"),
            None => format!("{path} {NO_CERTIFICATE}"),
        },
    };
    Some(format!("{cause}. {advice}"))
}

/// Returns the subject of the first certificate in a text.
fn subject(text: &str) -> Option<String> {
    Some(
        Certificate::from_der(&first_certificate(text)?)
            .ok()?
            .tbs_certificate()
            .subject()
            .to_string(),
    )
}
