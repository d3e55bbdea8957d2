//! The table of CMU commands, which drives parsing, help, and completion.
//!
//! # Adding a command
//!
//! First, make sure `docs/reference/cmu.md` and `docs/reference/errors.md` describe the command's
//! behavior. Cite a public source, or tag the behavior `[INF]` (inferred) if you can't find one.
//!
//! 1. Define a [`CmuCommand`] in `commands/`, using `..CmuCommand::DEFAULT` for the default field
//!    values. Then write a function for each stage of the command (see `task.rs`). Use
//!    `Run::Servers` to run on every server, and `task.replay()` to request files, input lines, and
//!    jobs. For a complete example, see `COLLECT` in the tests in `commands/mod.rs`.
//! 2. Add the command to [`COMMANDS`], in the order that `help` lists it.
//! 3. Give each parameter a `ParamKind`. `Word` accepts anything, so the command's `prepare` stage
//!    can check it. Handle a new kind in `is_optional` and `is_word` here, in `line.rs`, and in
//!    `tests/suite/tools/bad_input.rs` (`valid_argument` and `invalid_arguments`).
//! 4. For a new kind of prompt, add a `WaitsFor` variant in `task.rs`, handle it in `run.rs` and
//!    `saved_form.rs`, and map it to an `InputKind` in `mod.rs`.
//! 5. If a public source confirms a message's wording, put the message in `wording.rs`. Otherwise,
//!    put it in the crate's `inferred.rs`, with a doc comment whose last line cites the reference.
//! 6. Add a transcript to `tests/transcripts/recorded/`, and run
//!    `RENEW=1 cargo test -p dojo-transcripts`. Add a row to `tests/suite/tools/errors.rs` for each
//!    error. If the command changes users, update `tests/suite/models/users/`.
//! 7. Add the command's name to `fuzz/lines.dict`. To let faults target it, add it to `COMMANDS` in
//!    the crate's `cloud/fault.rs`.
//! 8. In `static/commands/cmu.toml`, give it an entry with `replaced_by`, or with a `note` that
//!    says why CloudHSM CLI has no equivalent.
//! 9. Run `cargo test -- tools:: lookup::` and `make check-repository`.

use super::{
    Cmu, Context, Request,
    commands::{self, certificates, encryption, help, keys, listings, login, quorum, sync, users},
    task::{Next, Stop, Target, Task},
    wording,
};

/// The definition of a CMU command: its syntax, help text, prompts, and behavior.
#[derive(Debug)]
pub struct CmuCommand {
    /// The full name, such as `loginHSM`. Users can type any unambiguous prefix.
    pub name: &'static str,
    /// The parameters, in command-line order.
    pub params: &'static [Param],
    /// The one-sentence description that `help` prints.
    pub description: &'static str,
    /// The password prompts to show when the user passes `-hpswd` instead of a password. If there
    /// are two, the user must enter the same password at both.
    pub hidden_prompts: &'static [&'static str],
    /// Checks arguments or reads input files before CMU shows its CAUTION warning box.
    pub(super) prepare: StageFn,
    /// The text to print before the CAUTION box, either a blank line or nothing
    /// (`docs/reference/cmu.md` §6.2). `None` if the command doesn't show the box.
    pub caution_prefix: Option<&'static str>,
    /// Whether the command works without end-to-end encryption, in limited commands mode
    /// (`docs/reference/cmu.md` §3.4).
    pub(super) works_unencrypted: bool,
    pub(super) availability: Availability,
    pub(super) run: Run,
}

/// Commands are compared by name, which is unique.
impl PartialEq for CmuCommand {
    fn eq(&self, other: &Self) -> bool {
        self.name == other.name
    }
}

impl Eq for CmuCommand {}

/// The CMU modes that a command is available in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Availability {
    /// Available in both global mode (all servers) and server mode (one selected server).
    Everywhere,
    /// The command works only in server mode. In global mode, it prints an error saying so.
    RejectedInGlobalMode,
    /// The command works only in server mode. In global mode, CMU treats it as an unknown command
    /// (`docs/reference/cmu.md` §9.4).
    UnknownInGlobalMode,
}

/// One parameter of a [`CmuCommand`].
#[derive(Debug)]
pub struct Param {
    /// The parameter as it appears in the command's syntax line, such as `<user-name>`.
    pub syntax: &'static str,
    /// The line that `help` prints for this parameter, if any.
    pub help: Option<&'static str>,
    /// The kind of value that the parser accepts for this parameter.
    pub kind: ParamKind,
}

/// The kind of value that a parameter accepts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ParamKind {
    /// Any word, such as a filename.
    Word,
    /// A user type, such as `CO` or `CU`.
    UserType,
    /// The name of an existing user.
    User,
    /// The name of a user to create.
    NewUser,
    /// A keyword that must be typed exactly, such as `server` in `info server 0`.
    Literal(&'static str),
    /// A decimal number.
    Number,
    /// An on/off value, typed as `1` or `0`.
    Switch,
    /// The number of a configured server, starting at 0.
    Server,
    /// A number that identifies a certificate type for `getCert`.
    Certificate,
    /// A password, or the `-hpswd` flag, which prompts for the password without echoing it.
    Password,
    /// An optional command name, as in `help loginHSM`.
    OptionalCommandName,
    /// An optional `-2fa`, followed by the path of an authentication data file.
    TwoFactor,
    /// An optional output filename.
    OptionalFile,
    /// An optional flag that's accepted but has no effect, such as `-k`.
    OptionalLiteral(&'static str),
}

impl ParamKind {
    pub(super) fn is_optional(self) -> bool {
        matches!(
            self,
            Self::OptionalCommandName
                | Self::TwoFactor
                | Self::OptionalFile
                | Self::OptionalLiteral(_)
        )
    }

    /// Returns `true` if arguments of this kind are stored in [`Request::words`]. Passwords have
    /// their own field, and optional flags are ignored.
    pub(super) fn is_word(self) -> bool {
        !matches!(self, Self::Password | Self::OptionalLiteral(_))
    }
}

/// Whether a command runs once or once per server.
#[derive(Debug)]
pub(super) enum Run {
    /// The command calls this function once instead of looping over the servers. The function can
    /// still contact them, as `syncUser` does.
    Once(StageFn),
    /// The command runs these stages, visiting each target server in turn.
    Servers(ServerStages),
}

/// A function that implements one stage of a command. When it needs input, it returns early. Once
/// the input arrives, it's called again from the start with all the input so far.
pub(super) type StageFn = fn(&mut Cmu, &mut Task, &mut Context) -> Result<Next, Stop>;

/// The stages and output options of a command that runs on each server in turn.
#[derive(Debug)]
pub(super) struct ServerStages {
    /// Returns the text to print after the CAUTION box, before the command runs on any server. The
    /// arguments are the request, the number of target servers, and whether CMU is in server mode.
    pub header: fn(&Request, usize, bool) -> String,
    /// The stage that runs after the header is printed, before the per-server work starts.
    pub before: StageFn,
    /// The stage that runs once per server, after any simulated network delay. Like a [`StageFn`],
    /// it reruns from the start each time it receives the input it requested.
    pub each: fn(&mut Target, &mut Task, &mut Context) -> Result<Next, Stop>,
    /// The stage that runs once the command has finished with every server.
    pub after: StageFn,
    /// Whether to print `<command> success` for each server where the command succeeds.
    pub prints_success: bool,
    /// The template for the second line of a failure message, if the command prints one.
    pub second_line: Option<&'static str>,
    pub failure_prompt: FailurePrompt,
}

/// The prompt that a command shows after it fails on a server (`docs/reference/cmu.md` §6.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum FailurePrompt {
    /// CMU doesn't prompt after a failure. The command continues with the next server.
    None,
    /// A prompt that offers to retry, ignore the failure, or abort the command.
    RetryIgnoreAbort,
    /// A prompt that offers to retry, roll back changes on earlier servers, or ignore the failure.
    RetryRollBackIgnore,
}

impl ServerStages {
    /// Default field values, for use with struct update syntax.
    pub(super) const DEFAULT: Self = Self {
        header: commands::no_header,
        before: commands::nothing,
        each: |_, _, _| Ok(Next::Done),
        after: commands::nothing,
        prints_success: false,
        second_line: Some(wording::FAILED_ON_SERVER),
        failure_prompt: FailurePrompt::None,
    };
}

impl CmuCommand {
    /// Default field values, for use with struct update syntax.
    pub(super) const DEFAULT: Self = Self {
        name: "",
        params: &[],
        description: "",
        hidden_prompts: &[],
        prepare: commands::nothing,
        caution_prefix: None,
        works_unencrypted: false,
        availability: Availability::Everywhere,
        run: Run::Once(commands::nothing),
    };

    /// Returns the syntax line for help and usage errors, such as `server <server-number>`.
    pub fn syntax(&self) -> String {
        self.params
            .iter()
            .fold(self.name.to_owned(), |line, param| {
                line + " " + param.syntax
            })
    }

    /// Returns `true` if CMU recognizes this command in the given mode.
    pub(super) fn exists(&self, server_mode: bool) -> bool {
        server_mode || self.availability != Availability::UnknownInGlobalMode
    }
}

/// Every CMU command, in the order that `help` lists them (`docs/reference/cmu.md` §9.1).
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
    &listings::GET_CLUSTER_INFO,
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

/// The name of each command in [`COMMANDS`]. Prefer this list when you need only the names. The web
/// app is downloaded in chunks, and referring to `COMMANDS` would link every command's
/// implementation into the caller's chunk.
pub static NAMES: [&str; COMMANDS.len()] = {
    let mut names = [""; COMMANDS.len()];
    let mut index = 0;
    while index < names.len() {
        names[index] = COMMANDS[index].name;
        index += 1;
    }
    names
};

fn names() -> impl Iterator<Item = &'static str> {
    NAMES.into_iter()
}

/// Looks up a command by its full name.
pub(super) fn find(name: &str) -> Option<&'static CmuCommand> {
    let found = COMMANDS
        .iter()
        .copied()
        .find(|command| command.name == name);
    // `COLLECT` is a test-only command that isn't in `COMMANDS`, but restoring a saved session
    // looks it up by name.
    #[cfg(test)]
    let found = found.or_else(|| Some(&commands::COLLECT).filter(|command| command.name == name));
    found
}

/// Returns the command names that `word` could stand for: an exact match if there is one, and
/// otherwise every name that starts with `word`.
pub(super) fn candidates(word: &str) -> Vec<&'static str> {
    match names().find(|name| *name == word) {
        Some(name) => vec![name],
        None => names().filter(|name| name.starts_with(word)).collect(),
    }
}

/// Returns the correct spelling of a command name that may have been typed in the wrong case.
pub(crate) fn find_name_ignoring_case(word: &str) -> Option<&'static str> {
    names().find(|name| name.eq_ignore_ascii_case(word))
}

/// Returns the commands that the user probably meant by `word`. Unlike CMU's own matching, this
/// tolerates typos and incorrect capitalization.
pub(crate) fn likely_commands(word: &str) -> Vec<&'static str> {
    let matches = candidates(word);
    if !matches.is_empty() {
        return matches;
    }

    find_name_ignoring_case(word)
        .or_else(|| names().find(|name| is_typo_of(word, name)))
        .into_iter()
        .collect()
}

/// Returns `true` if `word` looks like a misspelling of `name`, such as `loginHMS` or
/// `changePassword`.
///
/// To count as a typo, `word` must be all letters and `name` must have at least 8 characters. Their
/// common prefix and suffix together must cover all but at most 2 characters of `name`.
fn is_typo_of(word: &str, name: &str) -> bool {
    const MIN_NAME_LENGTH: usize = 8;
    const MAX_UNMATCHED: usize = 2;

    let is_same = |(left, right): &(u8, u8)| left.eq_ignore_ascii_case(right);
    let prefix = word.bytes().zip(name.bytes()).take_while(is_same).count();
    let suffix = word
        .bytes()
        .rev()
        .zip(name.bytes().rev())
        .take_while(is_same)
        .count();

    name.len() >= MIN_NAME_LENGTH
        && word.bytes().all(|byte| byte.is_ascii_alphabetic())
        && prefix + suffix + MAX_UNMATCHED >= name.len()
}

/// Returns the tab completions for a partial command name, typed either alone or after `help`.
pub fn complete(line: &str) -> Vec<&'static str> {
    let line = line.trim_start();
    let word = line.strip_prefix("help ").unwrap_or(line);
    names().filter(|name| name.starts_with(word)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn recognizes_misspelled_commands_but_not_passwords() {
        let takes_password = |word| {
            matches!(
                likely_commands(word)[..],
                ["loginHSM" | "createUser" | "changePswd"]
            )
        };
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
        assert_eq!(likely_commands("listUser5"), [""; 0]);
    }

    #[test]
    fn names_are_unique() {
        for (position, name) in names().enumerate() {
            assert!(
                names().take(position).all(|other| other != name),
                "{name} is listed twice"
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
            // Optional parameters must come last, except for flags such as `-k`, which the parser
            // recognizes by their text.
            let must_be_last = |param: &Param| {
                optional(&param) && !matches!(param.kind, ParamKind::OptionalLiteral(_))
            };
            let first = command
                .params
                .iter()
                .position(must_be_last)
                .unwrap_or(command.params.len());
            assert!(
                command.params[first..].iter().all(|param| optional(&param)),
                "{}: optional parameters must come last",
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
    fn candidates_match_by_full_name_or_case_sensitive_prefix() {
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
    fn completes_command_names() {
        assert_eq!(complete("lo"), ["loginHSM", "logoutHSM"]);
        assert_eq!(complete("help ch"), ["changePswd"]);
        assert_eq!(complete("shareK"), ["shareKey"]);
    }
}
