//! Errors from `aws` commands, and the message that each AWS CLI version prints for them
//! (`docs/reference/host.md` §6.1, `docs/reference/cluster-setup.md` §4).

use dojo_base::{
    SIMULATOR,
    clock::Era,
    event::{Clue, ToolEvent},
    reason::Reason,
};

use super::{Context, Exit, PROGRAM, Version};
use crate::service::ApiError;

// Exit statuses. These match the real AWS CLI, except for `STATUS_NOT_SIMULATED`.
const STATUS_USAGE: i32 = 252;
const STATUS_CONFIGURATION: i32 = 253;
const STATUS_SERVICE_ERROR: i32 = 254;
const STATUS_GENERAL_ERROR: i32 = 255;
const STATUS_NOT_SIMULATED: i32 = 127;

/// The minimum similarity, in percent, for suggesting a valid choice in place of a typo.
const SUGGESTION_THRESHOLD: u32 = 78;

/// How many times the AWS CLI retries after throttling or a server error, by default.
pub(super) const RETRIES_MAX: u32 = 2;

/// Returns what `aws --version` prints.
pub(super) fn version_text(version: Version) -> &'static str {
    match version {
        Version::V2_11 => {
            "aws-cli/2.11.21 Python/3.11.3 Linux/4.14.314-237.533.amzn2.x86_64 exe/x86_64.amzn.2 \
             prompt/off"
        }
        Version::V2_33 => {
            "aws-cli/2.33.15 Python/3.9.25 Linux/6.1.163-186.299.amzn2023.x86_64 \
             source/x86_64.amzn.2023"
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

const OUTDATED: &str = "The current AWS CLI accepts this command, but this preset simulates the \
    2023 version. For the current version, use the empty-account or active-cluster preset.";

/// Why an `aws` command failed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Failure {
    /// The command line is malformed. Holds the message to print with the usage text.
    Usage(String),
    /// An argument's value isn't one of the valid choices.
    Choice {
        argument: String,
        value: String,
        valid: Vec<String>,
    },
    /// The operation doesn't recognize these arguments as either options or option values.
    Unknown(Vec<String>),
    /// An option's value is invalid. Holds the message, which is printed without the usage text.
    Value(String),
    NoRegion,
    NoCredentials,
    /// The service returned an error. The string is the API operation name, such as `CreateHsm`.
    Service(String, ApiError),
    /// Every attempt at the named operation was throttled or got a server error.
    OutOfRetries(&'static str, ApiError),
    /// A general error, such as an unknown profile or an unreachable endpoint. Holds the message.
    Other(String),
    /// The command needs a feature that isn't simulated. The string names the feature as a noun
    /// phrase, for use in the notice.
    NotSimulated(String),
    /// The operation ran, but its `--query` expression needs a feature that isn't simulated. The
    /// string names the feature.
    NotSimulatedInQuery(String),
    /// The user asked for a help page. Holds the summary to print instead.
    Help(String),
    /// An error that a current AWS CLI wouldn't report.
    Outdated(Box<Self>),
}

impl Failure {
    pub(super) fn other(text: impl Into<String>) -> Self {
        Self::Other(text.into())
    }

    /// Marks an error from `version` as [outdated](Self::Outdated) if `succeeds_with` is true for a
    /// current version.
    pub(crate) fn or_outdated(
        self,
        version: Version,
        succeeds_with: impl FnOnce(Version) -> bool,
    ) -> Self {
        if version.era() < Era::Y2026 && succeeds_with(Era::Y2026.versions().linux_aws_cli) {
            Self::Outdated(Box::new(self))
        } else {
            self
        }
    }

    pub(super) fn choice(argument: &str, value: &str, valid: &[&str]) -> Self {
        let valid = valid.iter().map(|word| (*word).to_owned()).collect();
        Self::Choice {
            argument: argument.to_owned(),
            value: value.to_owned(),
            valid,
        }
    }

    /// Prints the error or notice, reports it as a tool event, and returns the exit status.
    /// `command` is the subcommand to name in the event, such as `create-hsm`.
    pub(super) fn report(self, command: &str, context: &mut Context) -> Exit {
        let (status, reason) = match &self {
            Self::Outdated(failure) => {
                let exit = failure.clone().report(command, context);
                context.console.not_simulated(OUTDATED);
                return exit;
            }
            Self::Usage(_) | Self::Choice { .. } => (STATUS_USAGE, Reason::Usage),
            Self::Unknown(_) => (STATUS_USAGE, Reason::UnknownOption),
            Self::Value(_) => (STATUS_USAGE, Reason::Value),
            Self::NoRegion => (STATUS_CONFIGURATION, Reason::NoRegion),
            Self::NoCredentials => (STATUS_CONFIGURATION, Reason::NoCredentials),
            Self::Service(_, error) | Self::OutOfRetries(_, error) => {
                (STATUS_SERVICE_ERROR, error.reason)
            }
            Self::Other(_) => (STATUS_GENERAL_ERROR, Reason::Other),
            Self::NotSimulated(_) | Self::NotSimulatedInQuery(_) | Self::Help(_) => {
                (STATUS_NOT_SIMULATED, Reason::NotSimulated)
            }
        };

        let mut output = String::new();
        match self {
            Self::Help(summary) => {
                context.console.not_simulated(format!(
                    "{SIMULATOR} doesn't include the AWS CLI help pages. This summary lists what's \
                     simulated."
                ));
                output = summary;
            }
            Self::NotSimulated(feature) => context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate {feature}. No request was sent."
            )),
            Self::NotSimulatedInQuery(feature) => context.console.not_simulated(format!(
                "{SIMULATOR} doesn't simulate {feature}. The operation ran, but its response isn't \
                 shown."
            )),
            failure => {
                let notice = match &failure {
                    Self::Service(_, error) | Self::OutOfRetries(_, error) => error.notice.clone(),
                    _ => None,
                };
                context
                    .console
                    .print_error(&format!("\n{}\n", failure.message(context.version)));
                context.console.explain(notice);
            }
        }

        context.console.report(match reason {
            // Lessons know this as one of the ways to pass a certificate for another key.
            Reason::SameCertificate => ToolEvent::failed(PROGRAM, command, Reason::OtherKey)
                .with_clues([Clue::Underlying(reason)]),
            _ => ToolEvent::failed(PROGRAM, command, reason),
        });
        Exit {
            status,
            output,
            ..Exit::default()
        }
    }

    /// Formats the error as `version` prints it, without the leading blank line or the final
    /// newline.
    fn message(self, version: Version) -> String {
        let prefix = if version == Version::V2_36 {
            "aws: [ERROR]: "
        } else {
            ""
        };
        let with_code = |code: &str, text: &str| match version {
            Version::V2_36 => format!("{prefix}An error occurred ({code}): {text}"),
            _ => text.to_owned(),
        };

        match (self, version) {
            (Self::Outdated(failure), _) => failure.message(version),
            (Self::Usage(reason), Version::V2_11) => format!("{USAGE}\naws: error: {reason}\n"),
            (Self::Usage(reason), Version::V2_33) => format!("aws: [ERROR]: {reason}\n\n{USAGE}"),
            (Self::Usage(reason), Version::V2_36) => {
                format!(
                    "{}\n\n{}",
                    with_code("ParamValidation", &reason),
                    USAGE.trim_end()
                )
            }
            (
                Self::Choice {
                    argument,
                    value,
                    valid,
                },
                _,
            ) => {
                let valid: Vec<&str> = valid.iter().map(String::as_str).collect();
                Self::Usage(invalid_choice(&argument, &value, &valid, version)).message(version)
            }
            (Self::Unknown(words), Version::V2_36) => {
                format!("{USAGE}\n\n{prefix}Unknown options: {}", words.join(", "))
            }
            (Self::Unknown(words), _) => {
                format!("{USAGE}\nUnknown options: {}\n", words.join(", "))
            }
            (Self::Value(text), _) => with_code("ParamValidation", &text),
            (Self::NoRegion, _) => with_code(
                "NoRegion",
                "You must specify a region. You can also configure your region by running \
                 \"aws configure\".",
            ),
            (Self::NoCredentials, _) => {
                let command = if version == Version::V2_11 {
                    "configure"
                } else {
                    "login"
                };
                let text = format!(
                    "Unable to locate credentials. You can configure credentials by running \
                     \"aws {command}\"."
                );
                with_code("NoCredentials", &text)
            }
            (Self::OutOfRetries(operation, error), _) => format!(
                "{prefix}An error occurred ({}) when calling the {operation} operation \
                 (reached max retries: {RETRIES_MAX}): {}",
                error.code, error.message
            ),
            (Self::Service(operation, error), _) => {
                format!(
                    "{prefix}An error occurred ({}) when calling the {operation} operation: {}",
                    error.code, error.message
                )
            }
            (
                Self::Other(text)
                | Self::NotSimulated(text)
                | Self::NotSimulatedInQuery(text)
                | Self::Help(text),
                _,
            ) => {
                format!("{prefix}{text}")
            }
        }
    }
}

/// Returns the `choices` that closely resemble `value`, most similar first.
pub(super) fn close_matches<'a>(value: &str, choices: &[&'a str]) -> Vec<&'a str> {
    let similarity =
        |choice: &str| (strsim::normalized_damerau_levenshtein(value, choice) * 100.0) as u32;
    let mut matches: Vec<_> = choices
        .iter()
        .copied()
        .filter(|choice| similarity(choice) >= SUGGESTION_THRESHOLD)
        .collect();
    matches.sort_by_key(|choice| std::cmp::Reverse(similarity(choice)));
    matches
}

/// Formats the usage error for a value that isn't a valid choice, with suggestions if any are
/// close. Version 2.11 also lists all of the choices in two columns.
fn invalid_choice(argument: &str, value: &str, valid: &[&str], version: Version) -> String {
    let suggestions: String = close_matches(value, valid)
        .iter()
        .map(|choice| format!("\n  * {choice}"))
        .collect();
    if version != Version::V2_11 {
        let advice = if suggestions.is_empty() {
            String::new()
        } else {
            format!("\nMaybe you meant:\n{suggestions}")
        };
        return format!("argument {argument}: Found invalid choice '{value}'\n{advice}");
    }

    let format_row = |pair: &[&str]| {
        pair.iter()
            .map(|choice| format!("{choice:<40}"))
            .collect::<Vec<_>>()
            .join(" | ")
    };
    let rows: Vec<_> = valid.chunks(2).map(format_row).collect();
    let advice = if suggestions.is_empty() {
        String::new()
    } else {
        format!("\n\n\nInvalid choice: '{value}', maybe you meant:\n{suggestions}")
    };
    format!(
        "argument {argument}: Invalid choice, valid choices are:\n\n{}{advice}",
        rows.join("\n")
    )
}
