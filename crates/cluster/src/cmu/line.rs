//! Parses CMU command lines, including abbreviated command names, and locates the passwords in them
//! (`docs/reference/cmu.md` §5).

use std::ops::Range;

use dojo_base::text;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error as _};

use super::table::{self, CmuCommand, Param, ParamKind};
use crate::{
    cloud::Cluster,
    hsm::CertificateKind,
    hsm_text::parse_user_type,
    secret::{Salt, Secret},
};

/// A parsed command line that's ready to run. A password is stored only as a [`Secret`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The command to run. Only its name is serialized.
    #[serde(serialize_with = "write_command", deserialize_with = "read_command")]
    pub command: &'static CmuCommand,
    /// The arguments in parameter order, excluding the password and optional flags such as `-k`.
    pub words: Vec<String>,
    /// The password. `None` if the command doesn't take one or the `-hpswd` prompt is still
    /// unanswered.
    pub secret: Option<Secret>,
    /// Whether `-hpswd` was given, in which case CMU reads the password at a hidden prompt.
    pub hpswd: bool,
}

#[allow(
    clippy::trivially_copy_pass_by_ref,
    reason = "serde's `serialize_with` passes the field by reference"
)]
fn write_command<S: Serializer>(
    command: &&'static CmuCommand,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(command.name)
}

fn read_command<'de, D: Deserializer<'de>>(
    deserializer: D,
) -> Result<&'static CmuCommand, D::Error> {
    let name = String::deserialize(deserializer)?;
    table::find(&name).ok_or_else(|| D::Error::custom(format!("unknown command {name:?}")))
}

impl Request {
    /// Creates a request with no arguments.
    pub fn bare(command: &'static CmuCommand) -> Self {
        Self {
            command,
            words: Vec::new(),
            secret: None,
            hpswd: false,
        }
    }

    /// Returns `true` if `-hpswd` was given and the password hasn't been entered yet.
    pub(crate) fn needs_password_prompt(&self) -> bool {
        self.hpswd && self.secret.is_none()
    }

    /// Returns the server number exactly as typed, without validating it, or `None` if the command
    /// doesn't take one.
    pub(crate) fn server_argument(&self) -> Option<&str> {
        let param = self
            .command
            .params
            .iter()
            .position(|param| param.kind == ParamKind::Server)?;
        Some(self.word(param))
    }

    /// Returns the argument for a required parameter other than a password. `param` is an index
    /// into [`CmuCommand::params`].
    ///
    /// # Panics
    /// Panics if the argument is missing. That can't happen for a parsed or loaded request, because
    /// its argument count has been checked.
    pub fn word(&self, param: usize) -> &str {
        &self.words[self.word_index(param)]
    }

    /// Returns the authentication data file path that follows `-2fa`, if that option was given.
    pub(crate) fn authdata_path(&self) -> Option<&str> {
        self.optional(ParamKind::TwoFactor)
    }

    /// Returns the argument for the optional parameter of type `kind`, or `None` if it was omitted.
    pub fn optional(&self, kind: ParamKind) -> Option<&str> {
        let param = self
            .command
            .params
            .iter()
            .position(|param| param.kind == kind)?;
        self.words.get(self.word_index(param)).map(String::as_str)
    }

    /// Converts a parameter's index to the index of its argument in `words`.
    fn word_index(&self, param: usize) -> usize {
        self.command.params[..param]
            .iter()
            .filter(|param| param.kind.is_word())
            .count()
    }

    /// Returns `true` if the number of arguments is valid for the command. This is always the case
    /// after parsing, but not necessarily after loading saved data.
    pub fn is_complete(&self) -> bool {
        let word_params = self
            .command
            .params
            .iter()
            .filter(|param| param.kind.is_word());
        let max = word_params.clone().count();
        let min = word_params
            .filter(|param| !param.kind.is_optional())
            .count();
        (min..=max).contains(&self.words.len())
    }
}

/// The result of parsing a line at the main prompt.
#[derive(Debug)]
pub(super) enum Parsed {
    /// A blank line.
    Empty,
    /// A command to run.
    Request(Request),
    /// The first word doesn't match any command.
    Unknown { word: String },
    /// The first word is a prefix of several command names.
    Ambiguous {
        word: String,
        candidates: Vec<&'static str>,
    },
    /// The arguments don't match the command's parameters.
    Usage { command: &'static CmuCommand },
}

/// Parses a line at the main prompt. Some commands are recognized only if `server_mode` is `true`.
pub(super) fn parse(line: &str, salt: &Salt, server_mode: bool) -> Parsed {
    // CMU has no quoting, and doesn't treat a tab as a separator.
    let words: Vec<&str> = line
        .split([' ', '\r'])
        .filter(|word| !word.is_empty())
        .collect();
    let Some((first, arguments)) = words.split_first() else {
        return Parsed::Empty;
    };

    let mut candidates = table::candidates(first);
    candidates.retain(|name| table::find(name).is_some_and(|command| command.exists(server_mode)));
    if candidates.len() > 1 {
        return Parsed::Ambiguous {
            word: (*first).to_owned(),
            candidates,
        };
    }
    let Some(command) = candidates.first().and_then(|name| table::find(name)) else {
        return Parsed::Unknown {
            word: (*first).to_owned(),
        };
    };

    match bind(command, arguments) {
        Some(bound) => Parsed::Request(build_request(command, arguments, &bound, salt)),
        None => Parsed::Usage { command },
    }
}

/// Returns `true` if the first word of `line` is a command or an abbreviation of one.
pub fn is_command(line: &str) -> bool {
    let first = line.split_whitespace().next();
    first.is_some_and(|word| !table::candidates(word).is_empty())
}

/// Counts the password prompts of the command that `words` starts with.
pub fn password_prompts(words: &[String]) -> usize {
    let names = words.first().map(|word| table::candidates(word));
    match names.as_deref() {
        Some([name]) if words.iter().any(|word| word == "-hpswd") => {
            table::find(name).map_or(0, |command| command.hidden_prompts.len())
        }
        _ => 0,
    }
}

/// Returns the byte ranges in `line` that may contain a password, even if the command is
/// misspelled.
///
/// If the line has too many arguments, everything from the password's position onward is included.
/// If it has too few, the last argument is included unless it's the name of a user in the cluster.
pub fn passwords(line: &str, cluster: &Cluster) -> Vec<Range<usize>> {
    // CMU doesn't treat tabs as separators, but split at them here so that a password typed after
    // a tab is still found.
    let (starts, words): (Vec<usize>, Vec<&str>) = text::words(line).unzip();
    let Some((command, param)) = command_with_password(&words) else {
        return Vec::new();
    };

    let end = if matches!(words[..], [.., "-2fa", _]) {
        words.len() - 2
    } else {
        words.len()
    };
    let expected = command + 1 + param;
    let first = if expected < end {
        expected
    } else if end > command + 1 && !cluster.has_user(words[end - 1]) {
        end - 1
    } else {
        end
    };

    (first..end)
        .filter(|index| words[*index] != "-hpswd")
        .map(|index| starts[index]..starts[index] + words[index].len())
        .collect()
}

/// Returns the password if `words` starts with a command that takes one. Unlike [`passwords`], this
/// doesn't guess, so it's safe to use on words that might not be meant for CMU.
pub fn password_argument(words: &[String]) -> Option<&str> {
    let (name, arguments) = words.split_first()?;
    let params = table::find(table::find_name_ignoring_case(name)?)?.params;
    let index = params
        .iter()
        .position(|param| param.kind == ParamKind::Password)?;
    let password = arguments.get(index)?;
    // KMU's `loginHSM` takes flags instead.
    (!arguments[0].starts_with('-') && password != "-hpswd").then_some(password)
}

/// Guesses whether `words` contains a (possibly misspelled) command that takes a password. Returns
/// the command's index in `words` and the password's index among the command's parameters.
fn command_with_password(words: &[&str]) -> Option<(usize, usize)> {
    const PASSWORD_PARAM: usize = 2;

    let is_password = |param: &Param| param.kind == ParamKind::Password;
    let intended = table::likely_commands(words.first()?);
    let param = intended
        .iter()
        .find_map(|name| table::find(name)?.params.iter().position(is_password));
    if param.is_none() && !intended.is_empty() {
        return None;
    }

    // Every command with a password starts with the same three arguments: user type, username, and
    // password. Finding a user type locates the password even if the command is badly misspelled.
    let is_type = |word: &str| parse_user_type(&word.to_ascii_uppercase()).is_some();
    match words[1..]
        .windows(PASSWORD_PARAM + 1)
        .position(|arguments| is_type(arguments[0]))
    {
        Some(command) => Some((command, PASSWORD_PARAM)),
        None => Some((0, param?)),
    }
}

/// Parses an unsigned decimal number (`docs/reference/cmu.md` §5).
pub(super) fn number(word: &str) -> Option<u32> {
    if !word.bytes().all(|byte| byte.is_ascii_digit()) {
        return None;
    }
    word.parse().ok()
}

/// Matches arguments to a command's parameters. Returns the kind of each argument, or `None` if
/// they don't match.
fn bind(command: &CmuCommand, arguments: &[&str]) -> Option<Vec<ParamKind>> {
    let mut bound = Vec::with_capacity(arguments.len());
    for param in command.params {
        match (param.kind, arguments.get(bound.len())) {
            (kind, None) if kind.is_optional() => {}
            (_, None) => return None,
            // Reject control characters, except in a password, which the HSM validates. CMU doesn't
            // split at tabs, so `name<Tab>password` would otherwise be saved as plain text.
            (kind, Some(argument))
                if kind != ParamKind::Password && argument.contains(char::is_control) =>
            {
                return None;
            }
            (ParamKind::Literal(word), Some(argument)) if word != *argument => return None,
            (ParamKind::OptionalLiteral(word), Some(argument)) if word != *argument => {}
            (ParamKind::Switch, Some(argument)) if !["0", "1"].contains(argument) => return None,
            (ParamKind::Number, Some(argument)) if number(argument).is_none() => return None,
            (ParamKind::Certificate, Some(argument))
                if number(argument)
                    .and_then(CertificateKind::from_number)
                    .is_none() =>
            {
                return None;
            }
            // `-2fa` consumes two arguments: the flag and a path. If the path is missing, the
            // length check at the end fails.
            (ParamKind::TwoFactor, Some(&"-2fa")) => bound.extend([ParamKind::TwoFactor; 2]),
            (ParamKind::TwoFactor, Some(_)) => return None,
            (kind, Some(_)) => bound.push(kind),
        }
    }
    (bound.len() == arguments.len()).then_some(bound)
}

fn build_request(
    command: &'static CmuCommand,
    arguments: &[&str],
    bound: &[ParamKind],
    salt: &Salt,
) -> Request {
    let mut request = Request::bare(command);
    for (index, (argument, kind)) in arguments.iter().zip(bound).enumerate() {
        match kind {
            ParamKind::Password if *argument == "-hpswd" => request.hpswd = true,
            ParamKind::Password => request.secret = Some(Secret::entered(salt, argument)),
            ParamKind::OptionalLiteral(_) => {}
            // Skip `-2fa` itself, and keep only the path that follows it.
            ParamKind::TwoFactor if bound[index - 1] != ParamKind::TwoFactor => {}
            _ => request.words.push((*argument).to_owned()),
        }
    }
    request
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parsing_binds_arguments_and_hashes_the_password() {
        let salt = Salt::from_seed(1);
        let Parsed::Request(request) = parse(" loginH CO  admin co12345 ", &salt, false) else {
            panic!("not a request")
        };
        assert_eq!(
            (request.command.name, request.word(0), request.word(1)),
            ("loginHSM", "CO", "admin")
        );
        assert_eq!(request.secret, Some(Secret::new(&salt, "co12345")));
        assert!(!format!("{request:?}").contains("co12345"));
    }

    #[test]
    fn finds_an_argument_that_follows_the_password() {
        const fn param(kind: ParamKind) -> Param {
            Param {
                syntax: "",
                help: None,
                kind,
            }
        }
        static COPY: CmuCommand = CmuCommand {
            params: &[
                param(ParamKind::Word),
                param(ParamKind::Password),
                param(ParamKind::Server),
            ],
            ..CmuCommand::DEFAULT
        };

        let Some(bound) = bind(&COPY, &["bob", "secret12", "1"]) else {
            panic!("the arguments should match the parameters")
        };
        let request = build_request(
            &COPY,
            &["bob", "secret12", "1"],
            &bound,
            &Salt::from_seed(1),
        );
        assert_eq!(
            (request.word(0), request.word(2), request.server_argument()),
            ("bob", "1", Some("1"))
        );
    }

    #[test]
    fn each_kind_of_line_is_recognized() {
        let salt = Salt::from_seed(1);
        assert!(matches!(parse("  \r", &salt, false), Parsed::Empty));
        assert!(matches!(
            parse("listUsers\t", &salt, false),
            Parsed::Unknown { word, .. } if word == "listUsers\t"
        ));
        assert!(matches!(
            parse("foo bar", &salt, false),
            Parsed::Unknown { .. }
        ));
        assert!(matches!(
            parse("list", &salt, false),
            Parsed::Ambiguous { .. }
        ));
        assert!(matches!(
            parse("shareK 6 3 1", &salt, false),
            Parsed::Request(request) if request.command.name == "shareKey"
        ));
        for line in [
            "listUsers 1",
            "loginHSM",
            "loginHSM CO admin a b",
            "help a b",
            "changePswd CO a b -2fa",
            "quit now",
        ] {
            assert!(
                matches!(parse(line, &salt, false), Parsed::Usage { .. }),
                "{line}"
            );
        }
    }
}
