//! The lines in the library's log (§12).
//!
//! A line imitates the real library only if a public source shows its wording. HSM Dojo's own
//! explanations are separate lines whose module is [`EXPLANATION_MODULE`].

use dojo_base::clock::LabTime;
use dojo_cluster::client::log::Entry as SdkEntry;
use dojo_cluster::client::log::{EXPLANATION_MODULE, Level};

use crate::{Code, Error};

/// A line of the log, without the time and the process that wrote it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Determines whether the line is written.
    pub level: Level,
    /// The path of the real library's module, or [`EXPLANATION_MODULE`].
    pub module: String,
    /// The message.
    pub text: String,
}

impl Entry {
    /// Returns the line that marks the start of a call to `function`, such as `C_Sign`.
    pub fn invoked(function: &str) -> Self {
        Self {
            level: Level::Debug,
            module: module_of(function),
            text: format!("{function} invoked"),
        }
    }

    /// Returns the lines for a failed call: the real library's, followed by an explanation.
    pub fn failure(function: &str, error: &Error) -> Vec<Self> {
        // Clients probe for optional features and recover, and those errors would bury real ones.
        let level = match (function, error.code) {
            _ if error.is_not_simulated => Level::Error,
            ("C_GetAttributeValue", Code::ATTRIBUTE_TYPE_INVALID | Code::ATTRIBUTE_SENSITIVE)
            | ("C_GetOperationState", Code::FUNCTION_NOT_SUPPORTED) => Level::Debug,
            // Only some clients have another source of random bytes.
            ("C_GenerateRandom", Code::USER_NOT_LOGGED_IN) => Level::Warn,
            _ => Level::Error,
        };
        let line = |module: String, text: String| Self {
            level,
            module,
            text,
        };
        let mut lines = Vec::new();
        if let Some(reason) = &error.reason {
            let module = reason
                .module
                .map_or_else(|| module_of(function), str::to_owned);
            lines.push(line(module, reason.text.clone()));
        }
        let Error {
            code, explanation, ..
        } = error;
        lines.push(line(
            module_of(function),
            format!("{function} failed, returning {:#010x}", code.0),
        ));
        lines.push(line(
            EXPLANATION_MODULE.to_owned(),
            format!("{function} returned {code}. {explanation}"),
        ));
        lines
    }

    pub(crate) fn warning(text: &str) -> Self {
        Self {
            level: Level::Warn,
            module: EXPLANATION_MODULE.to_owned(),
            text: text.to_owned(),
        }
    }

    pub(crate) fn connecting(address: &str, port: u16) -> [Self; 2] {
        SdkEntry::connecting(address, port).map(
            |SdkEntry {
                 level,
                 module,
                 text,
             }| Self {
                level,
                module,
                text,
            },
        )
    }

    /// Formats the complete line, including its newline.
    pub fn format(&self, at: LabTime, process: u32, thread: u64) -> String {
        let Self {
            level,
            module,
            text,
        } = self.clone();
        SdkEntry {
            level,
            module,
            text,
        }
        .format(at, process, thread)
    }
}

/// Returns the module that logs for `function`. Sources confirm `session` and `sign`, and the other
/// groups are inferred.
fn module_of(function: &str) -> String {
    const GROUPS: [(&str, &str); 14] = [
        ("Session", "session"),
        ("C_Log", "session"),
        ("C_Sign", "sign"),
        ("C_Verify", "verify"),
        ("C_Encrypt", "encryption"),
        ("C_Decrypt", "decryption"),
        ("C_Digest", "digest"),
        ("Key", "key_management"),
        ("Object", "object"),
        ("Attribute", "object"),
        ("Slot", "slots"),
        ("Token", "slots"),
        ("Mechanism", "slots"),
        ("Random", "random"),
    ];
    let group = GROUPS.iter().find(|(part, _)| function.contains(part));
    let group = group.map_or("general", |(_, group)| group);
    format!("cloudhsm_pkcs11::{group}::{function}")
}
