//! The line syntax of CMU: words, abbreviations, requests, and which words of a line are secret
//! (`docs/reference/cmu.md` 5).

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

/// A command with its arguments, ready to run. Its password exists only as a [`Secret`].
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request {
    /// The command. Its saved form is its name.
    #[serde(serialize_with = "write_command", deserialize_with = "read_command")]
    pub command: &'static CmuCommand,
    /// The words in the order of the parameters, without the password.
    pub words: Vec<String>,
    /// The password, once it is known.
    pub secret: Option<Secret>,
    /// `-hpswd` stood in place of the password.
    pub hpswd: bool,
}

#[allow(
    clippy::trivially_copy_pass_by_ref,
    reason = "the form that serde asks for"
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
    /// Returns a command without arguments.
    pub fn bare(command: &'static CmuCommand) -> Self {
        Self {
            command,
            words: Vec::new(),
            secret: None,
            hpswd: false,
        }
    }

    /// Returns true while the password is still to be entered without echo.
    pub fn hides_password(&self) -> bool {
        self.hpswd && self.secret.is_none()
    }

    /// Returns the word that must name a server, if the command has such a parameter.
    pub fn server_word(&self) -> Option<&str> {
        let param = self
            .command
            .params
            .iter()
            .position(|param| param.kind == ParamKind::Server)?;
        Some(self.word(param))
    }

    /// Returns the word of a required parameter other than a password. `param` is the index of the parameter in the
    /// command's list. Parsing and loading check that all words are there.
    pub fn word(&self, param: usize) -> &str {
        let earlier = self.command.params[..param]
            .iter()
            .filter(|param| param.kind.is_word());
        &self.words[earlier.count()]
    }

    /// Returns the path of `-2fa`, which is the last word.
    pub fn authdata(&self) -> Option<&str> {
        self.optional(ParamKind::TwoFactor)
    }

    /// Returns the word of the last parameter, if that is of this kind and was given.
    pub fn optional(&self, kind: ParamKind) -> Option<&str> {
        let param = self
            .command
            .params
            .iter()
            .position(|param| param.kind == kind)?;
        let earlier = self.command.params[..param]
            .iter()
            .filter(|param| param.kind.is_word());
        self.words.get(earlier.count()).map(String::as_str)
    }

    /// Returns true if the words fit the parameters of the command, as they do in a parsed line.
    pub fn is_complete(&self) -> bool {
        let all = self
            .command
            .params
            .iter()
            .filter(|param| param.kind.is_word())
            .count();
        let optional = self
            .command
            .params
            .iter()
            .filter(|param| param.kind.is_word() && param.kind.is_optional())
            .count();
        (all - optional..=all).contains(&self.words.len())
    }
}

/// What a line is.
#[derive(Debug)]
pub enum Parsed {
    /// It has no word.
    Empty,
    /// A command to run.
    Request(Request),
    /// An unknown command.
    Unknown { word: String },
    /// A first word that is the start of several names.
    Ambiguous {
        word: String,
        candidates: Vec<&'static str>,
    },
    /// Too few or too many arguments.
    Usage { command: &'static CmuCommand },
}

/// Parses a line. Some commands exist in server mode only.
pub fn parse(line: &str, salt: &Salt, server_mode: bool) -> Parsed {
    // There is no quoting. A tab is a character of its word.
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
        Some(bound) => Parsed::Request(request(command, arguments, &bound, salt)),
        None => Parsed::Usage { command },
    }
}

/// Returns the place of the password in a line, also behind a misspelt command. Where there are too many arguments, all
/// from that place on count. Where there are too few, the last one does, unless it names a user of the cluster.
pub fn passwords(line: &str, cluster: &Cluster) -> Vec<Range<usize>> {
    // The utility does not divide words at a tab, but who types one means that.
    let (starts, words): (Vec<usize>, Vec<&str>) = text::words(line).unzip();
    let Some((command, param)) = command_with_password(&words) else {
        return Vec::new();
    };
    let end = if matches!(words[..], [.., "-2fa", _]) {
        words.len() - 2
    } else {
        words.len()
    };
    let first = match command + 1 + param {
        own if own < end => own,
        _ if end > command + 1 && !cluster.has_user(words[end - 1]) => end - 1,
        _ => end,
    };
    let places = (first..end).filter(|index| words[*index] != "-hpswd");
    places
        .map(|index| starts[index]..starts[index] + words[index].len())
        .collect()
}

/// Returns which word is meant as a command with a password, and which of its parameters the password is.
fn command_with_password(words: &[&str]) -> Option<(usize, usize)> {
    let is_password = |param: &Param| param.kind == ParamKind::Password;
    let meant = table::meant(words.first()?);
    let param = meant
        .iter()
        .find_map(|name| table::find(name)?.params.iter().position(is_password));
    if param.is_none() && !meant.is_empty() {
        return None;
    }
    // Every such command begins with a type, a name and the password, whatever has become of its own name.
    let is_type = |word: &str| parse_user_type(&word.to_ascii_uppercase()).is_some();
    match words[1..]
        .windows(3)
        .position(|arguments| is_type(arguments[0]))
    {
        Some(command) => Some((command, 2)),
        None => Some((0, param?)),
    }
}

/// Parses a decimal number (`docs/reference/cmu.md` 5).
pub fn number(word: &str) -> Option<u32> {
    word.parse()
        .ok()
        .filter(|_| word.bytes().all(|byte| byte.is_ascii_digit()))
}

/// Returns the kind of each argument; `None` where they do not fit the parameters.
fn bind(command: &CmuCommand, arguments: &[&str]) -> Option<Vec<ParamKind>> {
    let mut bound = Vec::with_capacity(arguments.len());
    for param in command.params {
        match (param.kind, arguments.get(bound.len())) {
            (kind, None) if kind.is_optional() => {}
            (_, None) => return None,
            // A tab does not divide words, so a password may be behind it. A password itself is judged by the device.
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
            // Its path is one more argument. Where that is missing, the numbers differ at the end.
            (ParamKind::TwoFactor, Some(&"-2fa")) => bound.extend([ParamKind::TwoFactor; 2]),
            (ParamKind::TwoFactor, Some(_)) => return None,
            (kind, Some(_)) => bound.push(kind),
        }
    }
    (bound.len() == arguments.len()).then_some(bound)
}

fn request(
    command: &'static CmuCommand,
    arguments: &[&str],
    bound: &[ParamKind],
    salt: &Salt,
) -> Request {
    let mut request = Request {
        command,
        words: Vec::new(),
        secret: None,
        hpswd: false,
    };
    for (index, (argument, kind)) in arguments.iter().zip(bound).enumerate() {
        match kind {
            ParamKind::Password if *argument == "-hpswd" => request.hpswd = true,
            ParamKind::Password => request.secret = Some(Secret::new(salt, argument)),
            ParamKind::OptionalLiteral(_) => {}
            // The option itself. Its path follows.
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
    fn requests_bind_words_and_take_the_password_away() {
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
    fn a_word_is_found_by_its_parameter_also_behind_a_password() {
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
            ..CmuCommand::PLAIN
        };
        let Some(bound) = bind(&COPY, &["bob", "secret12", "1"]) else {
            panic!("it does not fit")
        };
        let request = request(
            &COPY,
            &["bob", "secret12", "1"],
            &bound,
            &Salt::from_seed(1),
        );
        assert_eq!(
            (request.word(0), request.word(2), request.server_word()),
            ("bob", "1", Some("1"))
        );
    }

    #[test]
    fn each_kind_of_line_is_recognized() {
        let salt = Salt::from_seed(1);
        assert!(matches!(parse("  \r", &salt, false), Parsed::Empty));
        assert!(
            matches!(parse("listUsers\t", &salt, false), Parsed::Unknown { word, .. } if word == "listUsers\t")
        );
        assert!(matches!(
            parse("foo bar", &salt, false),
            Parsed::Unknown { .. }
        ));
        assert!(matches!(
            parse("list", &salt, false),
            Parsed::Ambiguous { .. }
        ));
        assert!(
            matches!(parse("shareK 6 3 1", &salt, false), Parsed::Request(request) if request.command.name == "shareKey")
        );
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
