//! Repairs the sessions that earlier releases saved.

use dojo_base::crypto::{
    Job, JobOutput,
    x509::{Extension, TaskOutput},
};
use serde::{Deserialize, Deserializer};

const ALT_NAMES_OID: &str = "2.5.29.17";

/// Loads a paused `openssl` command's finished jobs. If a certificate among them has only the OID
/// of its alternative names, they're all dropped, and the command runs them again when it resumes.
pub(crate) fn finished_jobs<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<Vec<(Job, JobOutput)>, D::Error> {
    let jobs = Vec::<(Job, JobOutput)>::deserialize(deserializer)?;
    let lacks_names = jobs
        .iter()
        .flat_map(|(_, output)| TaskOutput::certificates(output))
        .flat_map(|certificate| certificate.extensions)
        .any(|(_, extension)| matches!(extension, Extension::Other(oid) if oid == ALT_NAMES_OID));
    Ok(if lacks_names { Vec::new() } else { jobs })
}
