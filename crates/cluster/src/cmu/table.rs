//! What the record of a command says, and the list of all commands. Parsing, help and completion are derived from it.
//!
//! To add a command, write its record and its functions in a file of `commands`, and list it in [`COMMANDS`].

use super::{
    Cmu, Context, Request,
    commands::{self, certificates, encryption, help, keys, listings, login, quorum, sync, users},
    task::{Next, Stop, Target, Task},
    wording,
};

/// One command of the utility.
#[derive(Debug)]
pub struct CmuCommand {
    /// Full name.
    pub name: &'static str,
    /// Parameters in the order of the syntax line.
    pub params: &'static [Param],
    /// One sentence for `help`.
    pub description: &'static str,
    /// Prompts of the hidden entries that `-hpswd` asks for; two entries must be equal.
    pub hidden_prompts: &'static [&'static str],
    /// What it does before the CAUTION box and its question.
    pub(super) prepare: StageFn,
    /// What is printed before the CAUTION box: an empty line, or nothing (`docs/reference/cmu.md` 6.2). `None` for a
    /// command without the box.
    pub before_caution: Option<&'static str>,
    /// It also works on a server without E2E (`docs/reference/cmu.md` 3.4).
    pub(super) limited: bool,
    /// The modes in which it works.
    pub(super) availability: Availability,
    /// What it does.
    pub(super) run: Run,
}

/// Two records of one name are the same record.
impl PartialEq for CmuCommand {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for CmuCommand {}

/// The modes in which a command works.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Availability {
    /// Global mode and server mode.
    Everywhere,
    /// Server mode. In global mode the command says that it needs server mode.
    RefusedInGlobalMode,
    /// Server mode. In global mode there is no such command (`docs/reference/cmu.md` 9.4).
    UnknownInGlobalMode,
}

/// One parameter of a command.
#[derive(Debug)]
pub struct Param {
    /// As the syntax line writes it.
    pub syntax: &'static str,
    /// The line of `help` about it, where there is one.
    pub help: Option<&'static str>,
    /// What is typed for it.
    pub kind: ParamKind,
}

/// What is typed for a parameter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParamKind {
    /// A word, such as the name of a file.
    Word,
    /// The type of a user.
    UserType,
    /// The name of a user who exists.
    User,
    /// The name of a user who is created.
    NewUser,
    /// Exactly this word.
    Literal(&'static str),
    /// A decimal number.
    Number,
    /// 0 or 1.
    Switch,
    /// The number of a server.
    Server,
    /// The number of a kind of certificate.
    Certificate,
    /// A password, or `-hpswd`.
    Password,
    /// The name of a command; may be left out.
    OptionalCommandName,
    /// `-2fa` and a path; may be left out.
    TwoFactor,
    /// The name of a file; may be left out.
    OptionalFile,
    /// Exactly this word, which changes nothing; may be left out.
    OptionalLiteral(&'static str),
}

impl ParamKind {
    /// Returns true if it may be left out.
    pub(super) fn is_optional(self) -> bool {
        matches!(
            self,
            Self::OptionalCommandName
                | Self::TwoFactor
                | Self::OptionalFile
                | Self::OptionalLiteral(_)
        )
    }

    /// Returns true if a request keeps what was typed among its words.
    pub(super) fn is_word(self) -> bool {
        !matches!(self, Self::Password | Self::OptionalLiteral(_))
    }
}

/// What a command does.
#[derive(Debug)]
pub(super) enum Run {
    /// Something that runs once, without a loop over the servers. It may still reach some of them, as `syncUser` does.
    Once(StageFn),
    /// The same on one server after the other.
    Servers(Servers),
}

/// One stage of a command. It is called again after each answer to what it needs, with all answers so far.
pub(super) type StageFn = fn(&mut Cmu, &mut Task, &mut Context) -> Result<Next, Stop>;

/// A command that runs on servers.
#[derive(Debug)]
pub(super) struct Servers {
    /// Returns what is printed first, after the answer to the CAUTION box. It is given the number of servers, and
    /// whether that is server mode.
    pub opening: fn(&Request, usize, bool) -> String,
    /// What happens before the first server, after the opening.
    pub before: StageFn,
    /// The operation on one server, after its latency. It is called again after each answer, like a stage.
    pub each: fn(&mut Target, &mut Task, &mut Context) -> Result<Next, Stop>,
    /// What happens after the last server.
    pub after: StageFn,
    /// `<command> success` is printed after each server on which the command has succeeded.
    pub prints_success: bool,
    /// Second line of a failure; `None` for a command without one.
    pub second_line: Option<&'static str>,
    /// What a failure asks.
    pub failure: FailurePrompt,
}

/// What is asked after a failure on one server (`docs/reference/cmu.md` 6.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailurePrompt {
    /// Nothing; the command continues with the next server.
    None,
    /// `Retry/Ignore/Abort?(R/I/A):`
    RetryIgnoreAbort,
    /// `Retry/rollBack/Ignore?(R/B/I):`
    RetryRollBackIgnore,
}

impl Servers {
    /// What most commands have in common.
    pub const PLAIN: Self = Self {
        opening: commands::no_opening,
        before: commands::nothing,
        each: |_, _, _| Ok(Next::Done),
        after: commands::nothing,
        prints_success: false,
        second_line: Some(wording::FAILED_ON_SERVER),
        failure: FailurePrompt::None,
    };
}

impl CmuCommand {
    /// What most commands have in common.
    pub(super) const PLAIN: Self = Self {
        name: "",
        params: &[],
        description: "",
        hidden_prompts: &[],
        prepare: commands::nothing,
        before_caution: None,
        limited: false,
        availability: Availability::Everywhere,
        run: Run::Once(commands::nothing),
    };

    /// Returns the syntax line.
    pub fn syntax(&self) -> String {
        self.params
            .iter()
            .fold(self.name.to_owned(), |line, param| {
                line + " " + param.syntax
            })
    }

    /// Returns true if there is such a command in the present mode.
    pub(super) fn exists(&self, server_mode: bool) -> bool {
        server_mode || self.availability != Availability::UnknownInGlobalMode
    }
}

/// The commands, in the order of `help` (`docs/reference/cmu.md` 9.1).
pub static COMMANDS: &[&CmuCommand] = &[
    &help::HELP,
    &login::INFO,
    &login::SERVER,
    &login::EXIT,
    &login::QUIT,
    &login::LOGIN,
    &login::LOGOUT,
    &listings::LIST_USERS,
    &users::CREATE_USER,
    &users::DELETE_USER,
    &users::CHANGE_PASSWORD,
    &encryption::ENABLE_E2E,
    &listings::GET_HSM_INFO,
    &keys::FIND_ALL_KEYS,
    &keys::GET_KEY_INFO,
    &keys::GET_ATTRIBUTE,
    &keys::LIST_ATTRIBUTES,
    &keys::SET_ATTRIBUTE,
    &keys::SHARE_KEY,
    &keys::SYNC_KEY,
    &sync::SYNC_USER,
    &certificates::GET_CERT,
    &quorum::REGISTER,
    &quorum::GET_TOKEN,
    &quorum::APPROVE_TOKEN,
    &quorum::LIST_TOKENS,
    &quorum::DELETE_TOKEN,
    &quorum::GET_M_VALUE,
    &quorum::SET_M_VALUE,
];

/// Their names. Code that needs only these does not bring the commands into its part of the page.
pub static NAMES: [&str; COMMANDS.len()] = {
    let (mut names, mut index) = ([""; COMMANDS.len()], 0);
    while index < names.len() {
        names[index] = COMMANDS[index].name;
        index += 1;
    }
    names
};

fn names() -> impl Iterator<Item = &'static str> {
    NAMES.into_iter()
}

/// Returns the record of a command by its full name.
pub fn find(name: &str) -> Option<&'static CmuCommand> {
    let found = COMMANDS
        .iter()
        .copied()
        .find(|command| command.name == name);
    // Saved as any command, the one of the tests opens again.
    #[cfg(test)]
    let found = found.or_else(|| Some(&commands::COLLECT).filter(|command| command.name == name));
    found
}

/// Returns the names of the reference that a word may stand for: the one that it equals, or else all that start with
/// it.
pub fn candidates(word: &str) -> Vec<&'static str> {
    match names().find(|name| *name == word) {
        Some(name) => vec![name],
        None => names().filter(|name| name.starts_with(word)).collect(),
    }
}

/// Returns the name of the reference that a word would be if capitals did not count.
pub fn resembling(word: &str) -> Option<&'static str> {
    names().find(|name| name.eq_ignore_ascii_case(word))
}

/// Returns the candidates of a word, or else the name that it would be with other capitals or without a slip, which the
/// tool does not know.
pub fn meant(word: &str) -> Vec<&'static str> {
    let exact = candidates(word);
    let slip = || names().find(|name| is_slip(word, name));
    if exact.is_empty() {
        resembling(word).or_else(slip).into_iter().collect()
    } else {
        exact
    }
}

/// Returns true for letters that differ from a long name in one place, and lack two of its letters at most: `loginHMS`,
/// `changePassword`.
fn is_slip(word: &str, name: &str) -> bool {
    let (word, name) = (word.as_bytes(), name.as_bytes());
    let is_same = |(one, other): &(&u8, &u8)| one.eq_ignore_ascii_case(other);
    let start = word.iter().zip(name).take_while(is_same).count();
    let end = word
        .iter()
        .rev()
        .zip(name.iter().rev())
        .take_while(is_same)
        .count();
    name.len() >= 8 && word.iter().all(u8::is_ascii_alphabetic) && start + end + 2 >= name.len()
}

/// Returns the completions of the last word of a line, where it names a command.
pub fn complete(line: &str) -> Vec<&'static str> {
    let line = line.trim_start();
    let word = line.strip_prefix("help ").unwrap_or(line);
    names().filter(|name| name.starts_with(word)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_command_is_recognized_behind_a_slip_and_a_password_is_not_taken_for_one() {
        let takes_password =
            |word| matches!(meant(word)[..], ["loginHSM" | "createUser" | "changePswd"]);
        for word in [
            "loginHSM",
            "loginHMS",
            "lgoinHSM",
            "LOGINHSM",
            "login",
            "crea",
            "changePasswd",
            "createUsr",
        ] {
            assert!(takes_password(word), "{word}");
        }
        for word in [
            "log",
            "listUsers",
            "quit",
            "",
            "hunter2",
            "changeme",
            "changeme1",
            "login12345",
            "logan",
        ] {
            assert!(!takes_password(word), "{word}");
        }
        assert_eq!(meant("listUser5"), [""; 0]);
    }

    #[test]
    fn names_are_unique() {
        for (position, name) in names().enumerate() {
            assert!(
                names().take(position).all(|other| other != name),
                "{name} twice"
            );
            assert!(
                name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_'),
                "{name}"
            );
        }
    }

    #[test]
    fn parameters_are_well_formed() {
        for command in COMMANDS {
            let passwords = command
                .params
                .iter()
                .filter(|param| param.kind == ParamKind::Password)
                .count();
            assert_eq!(
                passwords > 0,
                !command.hidden_prompts.is_empty(),
                "{}: -hpswd needs its prompts",
                command.name
            );
            assert!(passwords <= 1, "{}", command.name);
            assert!(command.description.ends_with('.'), "{}", command.name);
            let optional = |param: &&Param| param.kind.is_optional();
            // A literal such as `-k` is known wherever it stands.
            let is_placed = |param: &Param| {
                optional(&param) && !matches!(param.kind, ParamKind::OptionalLiteral(_))
            };
            let first = command
                .params
                .iter()
                .position(is_placed)
                .unwrap_or(command.params.len());
            assert!(
                command.params[first..].iter().all(|param| optional(&param)),
                "{}: optional last",
                command.name
            );
            for param in command.params {
                let bracketed = param.syntax.starts_with('[') && param.syntax.ends_with(']');
                assert_eq!(
                    bracketed,
                    optional(&param),
                    "{}: {}",
                    command.name,
                    param.syntax
                );
            }
        }
    }

    #[test]
    fn a_full_name_wins_over_longer_ones_and_short_words_match_over_all_names() {
        assert_eq!(candidates("listU"), ["listUsers"]);
        assert_eq!(candidates("logout"), ["logoutHSM"]);
        assert_eq!(
            candidates("list"),
            ["listUsers", "listAttributes", "listTokens"]
        );
        assert_eq!(candidates("getAttribute"), ["getAttribute"]);
        assert!(candidates("LISTUSERS").is_empty());
    }

    #[test]
    fn completion_offers_the_commands() {
        assert_eq!(complete("lo"), ["loginHSM", "logoutHSM"]);
        assert_eq!(complete("help ch"), ["changePswd"]);
        assert_eq!(complete("shareK"), ["shareKey"]);
    }
}
