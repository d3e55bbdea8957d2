//! Asks each tool which words of a command line are passwords.

use dojo_cluster::{cloudhsm_cli, cmu, kmu};

use super::{is_password_variable, is_pin_variable};
use crate::tools::{aws, pkcs11_tool};

/// The options of OpenSSL's commands that take a source, such as `pass:TEXT` or `file:PATH`.
const OPENSSL_OPTIONS: [&str; 4] = ["pass", "passin", "passout", "password"];

const SWITCHES: [&str; 8] = ["0", "1", "false", "true", "no", "yes", "off", "on"];

/// Like [`password_arguments`], and adds the passwords for OpenSSL and in the environment. Each
/// password is the end of one of `words`.
pub(super) fn shell_passwords(words: &[String]) -> Vec<&str> {
    let sources = option_values(words, is_openssl_option);
    let mut passwords = password_arguments(words);
    passwords.extend(sources.filter_map(|source| source.strip_prefix("pass:")));
    // A variable such as `ASK_PASSWORD` is a switch.
    let is_switch = |value: &str| SWITCHES.iter().any(|it| it.eq_ignore_ascii_case(value));
    passwords.extend(variable_values(words, is_password_variable).filter(|it| !is_switch(it)));
    let pins = variable_values(words, is_pin_variable);
    passwords.extend(pins.map(|pin| pin.split_once(':').map_or(pin, |(_, password)| password)));
    passwords
}

/// Returns the values in `NAME=VALUE`, PowerShell's `$env:NAME = VALUE`, and commands such as
/// `setx NAME VALUE` and `aws configure set profile.dev.name VALUE`.
fn variable_values(words: &[String], is_wanted: fn(&str) -> bool) -> impl Iterator<Item = &str> {
    let is_listed = move |name: &str| {
        let name = name.to_ascii_lowercase();
        let name = name.strip_prefix("$env_").unwrap_or(&name);
        let name = name.rsplit([':', '.']).next().unwrap_or_default();
        is_wanted(name.trim_start_matches('$'))
    };
    let takes_separate_value = |word: &String| {
        let word = word.to_ascii_lowercase();
        ["set", "setx", "set-item"].contains(&word.as_str()) || word.ends_with("variable")
    };
    words.iter().enumerate().filter_map(move |(index, word)| {
        let (name, value) = match (word.split_once('='), &words[index + 1..]) {
            (Some((name, "")), [value, ..]) if name.starts_with('$') => (name, value.as_str()),
            (Some(assignment), _) => assignment,
            (None, [equals, value, ..]) if equals == "=" => (word.as_str(), value.as_str()),
            (None, [value, ..]) if value.starts_with('=') => (word.as_str(), &value[1..]),
            (None, [value, ..]) if words[..index].last().is_some_and(takes_separate_value) => {
                (word.as_str(), value.as_str())
            }
            (None, _) => return None,
        };
        is_listed(name).then_some(value)
    })
}

/// Returns the passwords that `words` would give to a CloudHSM tool or the AWS CLI.
///
/// The command can start at any word, and its program can be missing, as it is for a line that's
/// typed at a tool's prompt.
pub fn password_arguments(words: &[String]) -> Vec<&str> {
    let is_password_option =
        |name: &str| cloudhsm_cli::line::is_password_option(name) || name == aws::PASSWORD_OPTION;
    let mut passwords: Vec<_> = option_values(words, is_password_option).collect();
    passwords.extend((0..words.len()).filter_map(|start| cmu::password_argument(&words[start..])));
    passwords.extend(kmu::table::password_arguments(words));
    passwords.extend(pkcs11_tool::password_arguments(words));
    // An option that's missing its value is followed by the next option.
    passwords.retain(|password| !password.starts_with("--"));
    passwords
}

/// The lines of input that a command takes as passwords.
pub(super) struct Prompts {
    pub count: usize,
    /// Whether each one is `USER:PASSWORD`.
    pub is_pin: bool,
}

impl Prompts {
    /// Returns the prompts of a command that's entered at an HSM tool's prompt. KMU's only command
    /// with a prompt is also one of CMU's.
    pub(super) fn of_tool_command(words: &[String]) -> Self {
        let count = cloudhsm_cli::line::password_prompts(words).max(cmu::password_prompts(words));
        Self {
            count,
            is_pin: false,
        }
    }

    /// Returns the prompts of a shell command, which may have a tool's command in its arguments.
    pub(super) fn of_shell_command(words: &[String]) -> Self {
        let position = |name| words.iter().position(|word| word.contains(name));
        let is_pin = position(pkcs11_tool::PROGRAM).is_some();
        let cli = position(cloudhsm_cli::PROGRAM).or_else(|| position("$"));
        let sources = option_values(words, is_openssl_option);
        let count = sources.filter(|source| *source == "stdin").count()
            + usize::from(is_pin && pkcs11_tool::password_arguments(words).next().is_none())
            + cli.map_or(0, |at| {
                cloudhsm_cli::line::password_prompts(&words[at + 1..])
            });
        Self { count, is_pin }
    }
}

/// Returns `true` if any of the HSM tools would run `line`.
pub(super) fn is_tool_command(line: &str) -> bool {
    cloudhsm_cli::line::is_command(line) || cmu::is_command(line) || kmu::table::is_command(line)
}

fn is_openssl_option(name: &str) -> bool {
    name.starts_with('-') && OPENSSL_OPTIONS.contains(&name.trim_start_matches('-'))
}

/// Returns the value in each `NAME VALUE` or `NAME=VALUE` whose name passes `is_wanted`.
pub fn option_values(
    words: &[String],
    is_wanted: impl Fn(&str) -> bool,
) -> impl Iterator<Item = &str> {
    words.iter().enumerate().filter_map(move |(index, word)| {
        let (name, value) = match word.split_once('=') {
            Some(pair) => pair,
            None => (word.as_str(), words.get(index + 1)?.as_str()),
        };
        is_wanted(name).then_some(value)
    })
}
