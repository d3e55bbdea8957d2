//! The versions of the program, and how each words a failure (`docs/reference/host.md` 6.1,
//! `docs/reference/road-from-an-empty-account.md` 4).

use dojo_base::{SIMULATOR, event::ToolEvent};

use super::{Context, End, PROGRAM, Version};
use crate::service::ApiError;

/// Returns what `aws --version` prints.
pub(super) fn version_text(version: Version) -> &'static str {
    match version {
        Version::V2_11 => {
            "aws-cli/2.11.21 Python/3.11.3 Linux/4.14.314-237.533.amzn2.x86_64 exe/x86_64.amzn.2 prompt/off"
        }
        Version::V2_33 => {
            "aws-cli/2.33.15 Python/3.9.25 Linux/6.1.163-186.299.amzn2023.x86_64 source/x86_64.amzn.2023"
        }
        Version::V2_36 => crate::inferred::AWS_VERSION_ON_WINDOWS,
    }
}

const USAGE: &str = "\
usage: aws [options] <command> <subcommand> [<subcommand> ...] [parameters]
To see help text, you can run:

  aws help
  aws <command> help
  aws <command> <subcommand> help
";

/// Why a command has not done its work.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// The command line is wrong, for this reason.
    Usage(String),
    /// An argument is none of the words that it can be.
    Choice {
        argument: String,
        given: String,
        valid: Vec<String>,
    },
    /// These words belong to no option.
    Unknown(Vec<String>),
    /// The value of an option is wrong.
    Value(String),
    NoRegion,
    NoCredentials,
    /// The service has refused this operation.
    Service(String, ApiError),
    /// Anything else.
    Other(String),
    /// The command needs something that isn't simulated. The text completes "HSM Dojo doesn't simulate ...".
    NotSimulated(String),
    /// Like `NotSimulated`, but found in `--query` after the operation has run.
    NotSimulatedInQuery(String),
}

impl Failure {
    pub fn other(text: impl Into<String>) -> Self {
        Self::Other(text.into())
    }

    pub fn choice(argument: &str, given: &str, valid: &[&str]) -> Self {
        let valid = valid.iter().map(|word| (*word).to_owned()).collect();
        Self::Choice {
            argument: argument.to_owned(),
            given: given.to_owned(),
            valid,
        }
    }

    /// Prints the failure of a command, and reports it.
    pub fn report(self, command: &str, context: &mut Context) -> End {
        let (status, reason) = match &self {
            Self::Usage(_) | Self::Choice { .. } => (252, "usage"),
            Self::Unknown(_) => (252, "unknown-option"),
            Self::Value(_) => (252, "value"),
            Self::NoRegion => (253, "no-region"),
            Self::NoCredentials => (253, "no-credentials"),
            Self::Service(_, error) => (254, error.reason),
            Self::Other(_) => (255, "other"),
            Self::NotSimulated(_) | Self::NotSimulatedInQuery(_) => (127, "not-yet"),
        };
        match self {
            Self::NotSimulated(what) => {
                context.console.not_simulated(format!("{SIMULATOR} doesn't simulate {what}. No request was sent."));
            }
            Self::NotSimulatedInQuery(what) => context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate {what}. The operation ran, but its response isn't shown."
            )),
            failure => {
                let notice = if let Self::Service(_, error) = &failure { error.notice.clone() } else { None };
                context.console.error(&format!("\n{}\n", failure.text(context.version)));
                context.console.explain(notice);
            }
        }
        context
            .console
            .report(ToolEvent::refused(PROGRAM, command, reason));
        End {
            status,
            ..End::default()
        }
    }

    /// Returns what is printed after an empty line, without the last line break.
    fn text(self, version: Version) -> String {
        let prefix = if version == Version::V2_36 {
            "aws: [ERROR]: "
        } else {
            ""
        };
        let classed = |class: &str, text: &str| match version {
            Version::V2_36 => format!("{prefix}An error occurred ({class}): {text}"),
            _ => text.to_owned(),
        };
        match (self, version) {
            (Self::Usage(reason), Version::V2_11) => format!("{USAGE}\naws: error: {reason}\n"),
            (Self::Usage(reason), Version::V2_33) => format!("aws: [ERROR]: {reason}\n\n{USAGE}"),
            (Self::Usage(reason), Version::V2_36) => {
                format!(
                    "{}\n\n{}",
                    classed("ParamValidation", &reason),
                    USAGE.trim_end()
                )
            }
            (
                Self::Choice {
                    argument,
                    given,
                    valid,
                },
                _,
            ) => {
                let valid: Vec<&str> = valid.iter().map(String::as_str).collect();
                Self::Usage(choice(&argument, &given, &valid, version)).text(version)
            }
            (Self::Unknown(words), Version::V2_36) => {
                format!("{USAGE}\n\n{prefix}Unknown options: {}", words.join(", "))
            }
            (Self::Unknown(words), _) => {
                format!("{USAGE}\nUnknown options: {}\n", words.join(", "))
            }
            (Self::Value(text), _) => classed("ParamValidation", &text),
            (Self::NoRegion, _) => classed(
                "NoRegion",
                "You must specify a region. You can also configure your region by running \"aws configure\".",
            ),
            (Self::NoCredentials, _) => {
                let command = if version == Version::V2_11 {
                    "configure"
                } else {
                    "login"
                };
                let text = format!(
                    "Unable to locate credentials. You can configure credentials by running \"aws {command}\"."
                );
                classed("NoCredentials", &text)
            }
            (Self::Service(operation, ApiError { class, message, .. }), _) => {
                format!(
                    "{prefix}An error occurred ({class}) when calling the {operation} operation: {message}"
                )
            }
            (Self::Other(text) | Self::NotSimulated(text) | Self::NotSimulatedInQuery(text), _) => {
                format!("{prefix}{text}")
            }
        }
    }
}

/// Returns the words that are near to one that was given, the nearest first.
pub(super) fn near<'a>(given: &str, valid: &[&'a str]) -> Vec<&'a str> {
    let likeness =
        |word: &str| (strsim::normalized_damerau_levenshtein(given, word) * 100.0) as u32;
    let mut near: Vec<_> = valid
        .iter()
        .copied()
        .filter(|word| likeness(word) >= 78)
        .collect();
    near.sort_by_key(|word| std::cmp::Reverse(likeness(word)));
    near
}

/// Returns the reason for an argument that is none of the valid words.
fn choice(argument: &str, given: &str, valid: &[&str], version: Version) -> String {
    let near: String = near(given, valid)
        .iter()
        .map(|word| format!("\n  * {word}"))
        .collect();
    if version != Version::V2_11 {
        let advice = if near.is_empty() {
            near
        } else {
            format!("\nMaybe you meant:\n{near}")
        };
        return format!("argument {argument}: Found invalid choice '{given}'\n{advice}");
    }
    let row = |pair: &[&str]| {
        pair.iter()
            .map(|word| format!("{word:<40}"))
            .collect::<Vec<_>>()
            .join(" | ")
    };
    let rows: Vec<_> = valid.chunks(2).map(row).collect();
    let advice = if near.is_empty() {
        near
    } else {
        format!("\n\n\nInvalid choice: '{given}', maybe you meant:\n{near}")
    };
    format!(
        "argument {argument}: Invalid choice, valid choices are:\n\n{}{advice}",
        rows.join("\n")
    )
}
