//! Finds the passwords in a line that's entered outside the HSM tools, by their position.

pub(crate) mod command_line;
pub(crate) mod positions;
mod words;

use dojo_base::passwords::TypedPassword;
use dojo_cluster::hsm::UserType;
use dojo_machine::{LineUse, Syntax};

use crate::{Session, World, extension::EXTENSION, registry};

/// The environment variables that hold `USER:PASSWORD`.
const PIN_VARIABLES: [&str; 3] = [
    "CLOUDHSM_PIN",
    "DESTINATION_CLOUDHSM_PIN",
    "n3fips_password",
];

/// The environment variables that hold only a secret. They're also settings of the AWS CLI.
const PASSWORD_VARIABLES: [&str; 2] = ["AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"];

/// Every option, variable, and command that takes a password has one of these in its name.
const CLUES: [&str; 8] = [
    "createuser",
    "login",
    "pass",
    "pin",
    "pkcs11",
    "pswd",
    "secret",
    "token",
];

impl Session {
    /// Returns the passwords that `line` would have if it were entered now, in order. An HSM tool
    /// hashes its own passwords, so those aren't included.
    pub fn typed_passwords(&self, line: &str, world: &World) -> Vec<TypedPassword> {
        let whole_line = || Vec::from_iter(TypedPassword::at(line, 0..line.len()));
        match self.line_use(line, world) {
            LineUse::Password => whole_line(),
            LineUse::Command { start: None, .. } if is_stray_password(line, world) => whole_line(),
            LineUse::Command { syntax, start } => {
                let start = start.map_or_else(String::new, |start| format!("{start}\n"));
                let mut passwords = in_command(&format!("{start}{line}"), syntax);
                passwords.retain(|password| password.range.start >= start.len());
                for TypedPassword { range, .. } in &mut passwords {
                    *range = range.start - start.len()..range.end - start.len();
                }
                passwords
            }
            LineUse::Variables {
                names,
                is_hidden,
                mut values,
            } if is_hidden || names.iter().any(|name| holds_password(name)) => {
                values.retain_mut(|value| remove_username(value, line, world));
                values
            }
            LineUse::Variables { .. } | LineUse::Other => Vec::new(),
        }
    }
}

/// Returns `true` if `line` has a place for a password when it's read by any shell or HSM tool.
pub fn may_hold_password(line: &str) -> bool {
    let passwords = || registry::command_passwords(line, Syntax::PowerShell);
    has_clue(line)
        && (passwords().is_none_or(|found| !found.is_empty())
            || !in_command(line, Syntax::Bash).is_empty())
}

fn in_command(command: &str, syntax: Syntax) -> Vec<TypedPassword> {
    // Most commands have no clue, so they don't have to wait for the scanner's code to load.
    let found = has_clue(command).then(|| registry::command_passwords(command, syntax));
    found.flatten().unwrap_or_default()
}

fn has_clue(command: &str) -> bool {
    let command = command.to_ascii_lowercase();
    CLUES.iter().any(|clue| command.contains(clue))
}

fn holds_password(variable: &str) -> bool {
    let mut names = PIN_VARIABLES.iter().chain(&PASSWORD_VARIABLES);
    names.any(|name| name.eq_ignore_ascii_case(variable))
}

/// Returns `true` if `line` is an HSM user's password, typed at a prompt that didn't ask for it.
fn is_stray_password(line: &str, world: &World) -> bool {
    line.contains(|character: char| character.is_ascii_digit())
        && !line.contains([' ', '/'])
        && world.is_user_password(line)
        && !EXTENSION.simulates(line)
}

/// Leaves the `USER:` of a PIN out of `value`, because the tools need it as text. Returns `false`
/// if nothing is left.
fn remove_username(value: &mut TypedPassword, line: &str, world: &World) -> bool {
    let is_user = |name: &str| {
        let mut hsms = world
            .cluster
            .current()
            .nodes()
            .iter()
            .map(|node| node.hsm());
        hsms.any(|hsm| {
            UserType::ALL
                .iter()
                .any(|role| hsm.user(*role, name).is_some())
        })
    };
    if let Some((name, password)) = value.text.split_once(':')
        && line[value.range.clone()].starts_with(&value.text[..=name.len()])
        && is_user(name)
    {
        value.range.start += name.len() + 1;
        value.text = password.to_owned();
    }
    !value.text.is_empty()
}
