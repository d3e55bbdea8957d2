//! Finds the passwords in a line that's entered outside the HSM tools, by their position.

pub(crate) mod command_line;
pub(crate) mod positions;
mod words;

use dojo_base::passwords::{TypedPassword, has_stand_in, stand_ins};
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

/// Any other variable holds a password if its name ends with one of these, in either case.
const PASSWORD_ENDINGS: [&str; 2] = ["password", "passphrase"];

/// A known password this long is concealed in any assignment. A shorter one could be a word that
/// the replay needs, such as `admin`, and the HSMs don't accept it anyway.
const ASSIGNED_BYTES_MIN: usize = 7;

/// Every option, variable, and command that takes a password has one of these in its name. A
/// here-document can also answer a prompt for one.
const CLUES: [&str; 9] = [
    "<<",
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
    /// hashes its own passwords, so those aren't included, and neither is a published password.
    pub fn typed_passwords(&self, line: &str, world: &World) -> Vec<TypedPassword> {
        let mut typed = self.passwords_by_position(line, world);
        let memory = world.salt.memory.as_ref();
        typed.retain(|password| !memory.is_some_and(|it| it.is_published(&password.text)));
        typed
    }

    fn passwords_by_position(&self, line: &str, world: &World) -> Vec<TypedPassword> {
        let whole_line = || Vec::from_iter(TypedPassword::at(line, 0..line.len()));
        match self.line_use(line, world) {
            LineUse::Password => whole_line(),
            LineUse::Command { start: None, .. }
                if is_stray_password(line, world) && !is_command(line) =>
            {
                whole_line()
            }
            LineUse::UnknownCommand if is_stray_password(line.trim(), world) => whole_line(),
            LineUse::Command { syntax, start } => {
                let start = start.map_or_else(String::new, |start| format!("{start}\n"));
                let mut passwords = in_command(&format!("{start}{line}"), syntax);
                passwords.retain(|password| password.range.start >= start.len());
                for TypedPassword { range, .. } in &mut passwords {
                    *range = range.start - start.len()..range.end - start.len();
                }
                with_known(passwords, line, world, &|at| is_assigned(&line[..at]))
            }
            LineUse::Variables {
                names,
                is_hidden,
                mut values,
            } if is_hidden || names.iter().any(|name| holds_password(name)) => {
                values.retain_mut(|value| remove_username(value, line, world));
                values
            }
            LineUse::Variables { .. } => with_known(Vec::new(), line, world, &|_| true),
            LineUse::UnknownCommand | LineUse::Other => Vec::new(),
        }
    }
}

impl World {
    /// Returns `true` if `aws configure` saved a secret that the lab no longer knows.
    pub fn has_forgotten_access_key(&self) -> bool {
        let memory = self.salt.memory.as_ref();
        (self.aws_credentials()).any(|text| memory.is_some_and(|it| has_stand_in(&it.recall(text))))
    }

    /// Returns `true` if `stand_in` is for a secret that `aws configure` saved.
    pub fn has_access_key(&self, stand_in: &str) -> bool {
        self.aws_credentials().any(|text| text.contains(stand_in))
    }

    fn aws_credentials(&self) -> impl Iterator<Item = &str> {
        [&self.laptop, &self.instance]
            .into_iter()
            .filter_map(|machine| {
                let path = machine.home.join(".aws").join("credentials");
                str::from_utf8(machine.files.read(&path, &machine.user).ok()?).ok()
            })
    }
}

/// Adds the known passwords in `line` that start where `is_wanted` says, keeping `found` in order.
fn with_known(
    mut found: Vec<TypedPassword>,
    line: &str,
    world: &World,
    is_wanted: &dyn Fn(usize) -> bool,
) -> Vec<TypedPassword> {
    for (range, _) in world
        .salt
        .memory
        .iter()
        .flat_map(|it| it.find_recorded(line))
    {
        let index = found.partition_point(|other| other.range.end <= range.start);
        let is_free = (found.get(index)).is_none_or(|other| range.end <= other.range.start);
        // A quote or an escape character in it could have a meaning here.
        let is_literal = !line[range.clone()].contains(['\\', '\'', '"']);
        if is_free && is_literal && range.len() >= ASSIGNED_BYTES_MIN && is_wanted(range.start) {
            found.splice(index..index, TypedPassword::at(line, range));
        }
    }
    found
}

/// Returns `true` if what follows `before` is part of the value in `NAME=value`.
fn is_assigned(before: &str) -> bool {
    before.match_indices('=').any(|(index, _)| {
        let name = before[..index]
            .rsplit([' ', ';'])
            .next()
            .unwrap_or_default();
        let value = &before[index + 1..];
        let is_in_quotes = |quote| value.starts_with(quote) && value.matches(quote).count() == 1;
        name.starts_with(|it: char| it.is_ascii_alphabetic() || it == '_' || it == '$')
            && (!value.contains([' ', ';']) || is_in_quotes('"') || is_in_quotes('\''))
    })
}

/// Returns `true` if every stand-in in `arguments` is where the command `name` takes a password.
pub(crate) fn takes_as_passwords(name: &str, arguments: &[String]) -> bool {
    // A word with a space could be a command, which another shell would parse.
    if (arguments.iter()).any(|word| has_stand_in(word) && word.contains(char::is_whitespace)) {
        return false;
    }
    let words = arguments.iter().map(|word| word.replace('\'', ""));
    let command = words.fold(name.to_owned(), |command, word| {
        format!("{command} '{word}'")
    });
    let found = in_command(&command, Syntax::Bash);
    stand_ins(&command).all(|(start, _)| found.iter().any(|it| it.range.contains(&start)))
}

/// Returns `true` if a shell would find something to run in `line`, so it isn't a password.
pub fn is_command(line: &str) -> bool {
    const KEYWORDS: [&str; 14] = [
        "case", "do", "done", "elif", "else", "esac", "fi", "for", "function", "if", "then",
        "until", "while", "[[",
    ];
    let mut words = line.split([' ', '\t', ';']).filter(|word| !word.is_empty());
    let Some(first) = words.next() else {
        return true;
    };
    let is_variable = |name: &str| name.chars().all(|it| it.is_ascii_uppercase() || it == '_');
    EXTENSION.simulates(first)
        || KEYWORDS.contains(&first)
        || ["/", "./", "~/", "$(", "\"$"]
            .iter()
            .any(|it| first.starts_with(it))
        || matches!(first, "#" | "{" | "}" | "(" | ")")
        || first.strip_prefix('$').is_some_and(is_variable)
        || (first.split_once('=')).is_some_and(|(name, value)| {
            is_variable(name) || value.starts_with(['$', '"', '\'', '('])
        })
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

/// Returns `true` if the variable's value, or the part after `USER:`, is a password.
pub(crate) fn holds_password(variable: &str) -> bool {
    is_pin_variable(variable) || is_password_variable(variable)
}

fn is_pin_variable(name: &str) -> bool {
    PIN_VARIABLES.iter().any(|it| it.eq_ignore_ascii_case(name))
}

fn is_password_variable(name: &str) -> bool {
    let name = name.to_ascii_lowercase();
    let is_identifier = name
        .chars()
        .all(|it| it.is_ascii_alphanumeric() || it == '_');
    let has_ending = PASSWORD_ENDINGS.iter().any(|it| name.ends_with(it));
    (is_identifier && has_ending && !is_pin_variable(&name))
        || PASSWORD_VARIABLES
            .iter()
            .any(|it| it.eq_ignore_ascii_case(&name))
}

/// Returns `true` if all of `line` is an earlier password, or a user's password that has a digit.
fn is_stray_password(line: &str, world: &World) -> bool {
    let is_known = (world.salt.memory.as_ref()).is_some_and(|it| it.is_password(line));
    let is_users = || {
        line.contains(|character: char| character.is_ascii_digit())
            && !line.contains([' ', '/'])
            && world.is_user_password(line)
    };
    is_known || is_users()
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
