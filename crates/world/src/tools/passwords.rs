//! Asks each tool which words of a command line are passwords.

use dojo_cluster::{cloudhsm_cli, cmu, kmu};

use super::{aws, pkcs11_tool};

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
