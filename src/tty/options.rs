//! Parses and checks the command line before anything runs.
//!
//! [`FLAGS`] has every option. The parser refuses any other, and the help, the man page and the completions show these.
//!
//! The options that say which world a command is for ([`Given`]) may stand before or after the name of a subcommand.
//! What follows them at the name of a tool, such as `cmu`, belongs to that tool.

use std::{
    ffi::{OsStr, OsString},
    path::PathBuf,
};

use clap_complete::Shell;
use dojo_cluster::{cloudhsm_cli, cmu};
use lexopt::{Arg, Parser, ValueExt};

use super::{environment, failure::Failure, lookup};
use crate::{
    course::{Exercise, drill::Level},
    host::{Flavour, Preset, Tool},
};

/// What the program is to do.
#[derive(Debug)]
pub(super) enum Task {
    /// Print the usage text.
    Help,
    /// Print the version.
    Version,
    /// Print the lessons and presets, as JSON if true.
    List(bool),
    /// Print the completions for a shell, or else the man page.
    Generate(Option<Shell>),
    /// Run a tool of the real machine with these arguments.
    Tool(Tool, Given, Vec<OsString>),
    /// Run a subcommand on a state file.
    Command(Command, Request),
    /// Open the host shell.
    Shell(Options),
}

/// The tools of the real machine that this program stands in for: each with its subcommand and with its real name.
pub(super) const TOOLS: [(Tool, &str, &str); 4] = [
    (Tool::Cmu, "cmu", cmu::PROGRAM),
    (Tool::Configure, "configure", "configure"),
    (Tool::Cli, "cli", cloudhsm_cli::PROGRAM),
    (Tool::ConfigureCli, "configure-cli", "configure-cli"),
];

/// What `--generate` prints: the man page, or the completions for a shell.
pub(super) const TEXTS: [(&str, Option<Shell>); 5] = [
    ("man", None),
    ("bash", Some(Shell::Bash)),
    ("zsh", Some(Shell::Zsh)),
    ("fish", Some(Shell::Fish)),
    ("powershell", Some(Shell::PowerShell)),
];

/// An option.
pub(super) struct Flag {
    /// What follows `--`.
    pub name: &'static str,
    /// What it means.
    pub what: &'static str,
    pub value: Value,
    takers: Takers,
}

/// The value of an option.
pub(super) enum Value {
    None,
    Number,
    File,
    /// One of these words, which the help calls by this name.
    Word(&'static str, fn() -> Vec<&'static str>),
    /// The same, or nothing. The word follows `=`.
    OptionalWord(&'static str, fn() -> Vec<&'static str>),
}

/// The subcommands that take an option.
enum Takers {
    /// All of them, the tools too.
    Every,
    /// These; `None` is the program without a subcommand.
    Only(&'static [Option<Command>]),
}

const fn flag(name: &'static str, value: Value, takers: Takers, what: &'static str) -> Flag {
    Flag { name, what, value, takers }
}

const SHELL: Takers = Takers::Only(&[None]);
const NO_TOOL: Takers = Takers::Only(&[
    None,
    Some(Command::Init),
    Some(Command::Install),
    Some(Command::Audit),
    Some(Command::Users),
    Some(Command::Fault),
]);
const LISTS: Takers = Takers::Only(&[None, Some(Command::Audit), Some(Command::Users), Some(Command::Fault)]);

/// Every option.
pub(super) const FLAGS: [Flag; 15] = [
    flag("lesson", Value::Word("ID", lookup::lessons), SHELL, "take a lesson; it begins at your own computer"),
    flag(
        "drill",
        Value::OptionalWord("LEVEL", lookup::levels),
        SHELL,
        "repair a broken cluster: easy, medium, hard, coverage or quorum, another one each time; --lesson drill-LEVEL-NUMBER \
         plays one again",
    ),
    flag("preset", Value::Word("PRESET", lookup::presets), Takers::Every, "begin in the world of a preset"),
    flag("sandbox", Value::Word("PRESET", lookup::presets), SHELL, "the same"),
    flag(
        "host",
        Value::Word("HOST", lookup::flavours),
        Takers::Every,
        "machines of a new world: linux (usual) or windows",
    ),
    flag(
        "seed",
        Value::Number,
        Takers::Every,
        "the same number gives the same random values in a new world, and no time passes between commands",
    ),
    flag("state", Value::File, Takers::Every, "keep the world in FILE after every command, and continue from there"),
    flag(
        "real-time",
        Value::None,
        Takers::Every,
        "wait for slow and unreachable HSMs as long as in the lab (usual: waiting is skipped)",
    ),
    flag("strict", Value::None, Takers::Every, "end the run with status 69 at the first command that is not simulated"),
    flag(
        "force",
        Value::None,
        Takers::Only(&[Some(Command::Init)]),
        "replace the world that the file of 'init' has already",
    ),
    flag("list", Value::None, SHELL, "list lessons and presets"),
    flag("json", Value::None, LISTS, "print one JSON object a line"),
    flag(
        "generate",
        Value::Word("TEXT", texts),
        SHELL,
        "print the man page (man), or the completions for a shell: bash, zsh, fish or powershell",
    ),
    flag("help", Value::None, NO_TOOL, "show this"),
    flag("version", Value::None, SHELL, "show the version"),
];

/// A subcommand on a state file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Command {
    /// Print audit logs.
    Audit,
    /// List or change the conditions of HSMs.
    Fault,
    /// Print the users of the HSMs.
    Users,
    /// Begin a world.
    Init,
    /// Make links in a folder.
    Install,
}

/// The options that say which world a command is for.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Given {
    /// State file.
    pub state: Option<PathBuf>,
    /// Preset of a new world.
    pub preset: Option<Preset>,
    /// Seed of a new world.
    pub seed: Option<u64>,
    /// Flavour of the machines of a new world.
    pub flavour: Option<Flavour>,
    /// End at the first command that is not simulated.
    pub strict: bool,
    /// Waiting takes as long as in the lab.
    pub real_time: bool,
}

/// The arguments of a subcommand.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Request {
    pub given: Given,
    /// The arguments that are not options.
    pub words: Vec<OsString>,
    pub json: bool,
    /// Replace a world that exists.
    pub force: bool,
}

/// How the host shell opens.
#[derive(Debug, Default)]
pub(super) struct Options {
    /// Lesson or drill.
    pub lesson: Option<Exercise>,
    /// A drill of this level, with a number that follows from the seed.
    pub drill: Option<Level>,
    /// Which world.
    pub given: Given,
}

impl Flag {
    /// Returns the letter that stands for it.
    pub fn letter(&self) -> Option<char> {
        match self.name {
            "help" => Some('h'),
            "version" => Some('V'),
            _ => None,
        }
    }

    /// Returns true if this subcommand takes it; `None` is the program without a subcommand.
    pub fn is_for(&self, command: Option<Command>) -> bool {
        match self.takers {
            Takers::Every => true,
            Takers::Only(commands) => commands.contains(&command),
        }
    }

    /// Returns true if it may stand before the arguments of a tool.
    pub fn is_for_tools(&self) -> bool {
        matches!(self.takers, Takers::Every)
    }
}

impl Command {
    /// Every subcommand.
    pub const ALL: [Self; 5] = [Self::Init, Self::Install, Self::Audit, Self::Users, Self::Fault];

    /// Returns the word that selects it.
    pub fn name(self) -> &'static str {
        match self {
            Self::Audit => "audit",
            Self::Fault => "fault",
            Self::Users => "users",
            Self::Init => "init",
            Self::Install => "install",
        }
    }

    /// Returns how it is called.
    pub fn form(self) -> &'static str {
        match self {
            Self::Audit => "hsm-dojo audit FILE [ADDRESS] [--json]",
            Self::Fault => "hsm-dojo fault FILE [ADDRESS CHANGE | add] [--json]",
            Self::Users => "hsm-dojo users FILE [ADDRESS] [--json]",
            Self::Init => "hsm-dojo init FILE [--preset PRESET] [--seed NUMBER] [--host HOST] [--force]",
            Self::Install => {
                "hsm-dojo install DIR --state FILE [--preset PRESET] [--seed NUMBER] [--host HOST] [--strict] [--real-time]"
            }
        }
    }

    /// Returns what it does.
    pub fn what(self) -> &'static str {
        match self {
            Self::Audit => "print the audit logs",
            Self::Fault => "list the HSMs with their faults, or change one",
            Self::Users => "print the users of each HSM",
            Self::Init => "begin a world in a file",
            Self::Install => "make links under the names of the real programs",
        }
    }

    /// Returns an error about the arguments, with the right form.
    pub fn usage(self, why: &str) -> Failure {
        Failure::Usage(format!("{why}; say: {}.", self.form()))
    }
}

impl Given {
    /// Parses an option and its value.
    fn take(&mut self, name: &str, parser: &mut Parser) -> Result<(), Failure> {
        match name {
            "state" => self.state = Some(parser.value().map_err(usage)?.into()),
            "preset" | "sandbox" => self.preset = Some(lookup::preset(&value(parser)?)?),
            "seed" => {
                let text = value(parser)?;
                self.seed = Some(environment::number(&text).map_err(|why| Failure::Usage(format!("--seed: {why}")))?);
            }
            "host" => self.flavour = Some(lookup::flavour(&value(parser)?)?),
            "strict" => self.strict = true,
            "real-time" => self.real_time = true,
            _ => return Err(usage(Arg::Long(name).unexpected())),
        }
        Ok(())
    }

    /// Returns true for an argument that this type parses, with or without a value behind `=`.
    fn knows(arg: &OsStr) -> bool {
        let text = arg.to_string_lossy();
        let name = text.split('=').next().and_then(|option| option.strip_prefix("--"));
        FLAGS.iter().any(|flag| flag.is_for_tools() && name == Some(flag.name))
    }
}

/// Parses the arguments after the name of the program.
pub(super) fn parse(args: impl Iterator<Item = OsString>) -> Result<Task, Failure> {
    let mut parser = Parser::from_args(args.collect::<Vec<_>>());
    let mut shell = ShellOptions::default();
    while let Some(arg) = parser.next().map_err(usage)? {
        match arg {
            Arg::Long(name) if !is_known(name, None) => return Err(usage(arg.unexpected())),
            Arg::Short('h') | Arg::Long("help") => return Ok(Task::Help),
            Arg::Short('V') | Arg::Long("version") => return Ok(Task::Version),
            Arg::Long("generate") => return text(&value(&mut parser)?),
            Arg::Long("list") => shell.list = true,
            Arg::Long("json") => shell.json = true,
            Arg::Long("lesson") => shell.lesson = Some(lookup::lesson(&value(&mut parser)?)?),
            Arg::Long("drill") => {
                let level = parser.optional_value().map(|word| lookup::level(&word.to_string_lossy())).transpose()?;
                shell.drill = Some(level.unwrap_or(Level::Easy));
            }
            Arg::Long(name) => {
                let name = name.to_owned();
                shell.sandbox |= matches!(&*name, "sandbox" | "preset");
                shell.given.take(&name, &mut parser)?;
            }
            Arg::Value(word) => return subcommand(&word, shell, parser),
            other => return Err(usage(other.unexpected())),
        }
    }
    shell.check()
}

/// Parses what follows the name of a subcommand.
fn subcommand(word: &OsStr, shell: ShellOptions, mut parser: Parser) -> Result<Task, Failure> {
    let unexpected = || usage(Arg::Value(word.to_owned()).unexpected());
    let tool = TOOLS.into_iter().find(|(_, subcommand, _)| word == *subcommand);
    let command = Command::ALL.into_iter().find(|command| word == command.name());
    if shell.is_for_shell() && (tool.is_some() || command.is_some()) {
        return Err(Failure::Usage(format!(
            "--lesson, --drill, --list and --json do not go before {}.",
            word.to_string_lossy()
        )));
    }
    match (tool, command) {
        (Some((tool, ..)), _) => {
            let mut given = shell.given;
            let rest = tool_arguments(&mut given, &mut parser)?;
            Ok(Task::Tool(tool, given, rest))
        }
        (_, Some(command)) => request(command, shell.given, parser),
        _ => Err(unexpected()),
    }
}

/// Parses the options in front of a tool's own arguments, and returns those. A `--` ends the options.
fn tool_arguments(given: &mut Given, parser: &mut Parser) -> Result<Vec<OsString>, Failure> {
    loop {
        let rest = parser.raw_args().map_err(usage)?;
        match rest.peek() {
            Some(arg) if Given::knows(arg) => {}
            Some(arg) if arg == "--" => return Ok(rest.skip(1).collect()),
            _ => return Ok(rest.collect()),
        }
        if let Some(Arg::Long(name)) = parser.next().map_err(usage)? {
            let name = name.to_owned();
            given.take(&name, parser)?;
        }
    }
}

/// Returns the name of every text of `--generate`.
fn texts() -> Vec<&'static str> {
    TEXTS.map(|(name, _)| name).to_vec()
}

/// Returns the task for the value of `--generate`.
fn text(word: &str) -> Result<Task, Failure> {
    let found = TEXTS.into_iter().find(|(name, _)| *name == word);
    let unknown = || lookup::unknown("text", word, texts());
    found.map(|(_, shell)| Task::Generate(shell)).ok_or_else(unknown)
}

/// Returns true if a subcommand takes the option of this name.
fn is_known(name: &str, command: Option<Command>) -> bool {
    FLAGS.iter().any(|flag| flag.name == name && flag.is_for(command))
}

/// Parses the arguments of a subcommand.
fn request(command: Command, given: Given, mut parser: Parser) -> Result<Task, Failure> {
    let wrong = |error: lexopt::Error| command.usage(&error.to_string());
    let mut request = Request { given, ..Request::default() };
    while let Some(arg) = parser.next().map_err(wrong)? {
        match arg {
            Arg::Long(name) if !is_known(name, Some(command)) => return Err(wrong(arg.unexpected())),
            Arg::Short('h') | Arg::Long("help") => return Ok(Task::Help),
            Arg::Long("json") => request.json = true,
            Arg::Long("force") => request.force = true,
            Arg::Long(name) => {
                let name = name.to_owned();
                request.given.take(&name, &mut parser)?;
            }
            Arg::Value(word) => request.words.push(word),
            other => return Err(wrong(other.unexpected())),
        }
    }
    Ok(Task::Command(command, request))
}

/// The options before it is known whether a subcommand follows.
#[derive(Default)]
struct ShellOptions {
    lesson: Option<Exercise>,
    drill: Option<Level>,
    sandbox: bool,
    list: bool,
    json: bool,
    given: Given,
}

impl ShellOptions {
    fn is_for_shell(&self) -> bool {
        self.lesson.is_some() || self.drill.is_some() || self.list || self.json
    }

    /// Checks the options of the shell, or of `--list`.
    fn check(self) -> Result<Task, Failure> {
        let wrong = |why: &str| Err(Failure::Usage(why.to_owned()));
        if self.list {
            return Ok(Task::List(self.json));
        }
        if self.json {
            return wrong("--json is for --list, audit, fault and users.");
        }
        let has_lesson = self.lesson.is_some() || self.drill.is_some();
        if self.lesson.is_some() && self.drill.is_some() {
            return wrong("--lesson and --drill exclude each other; give one.");
        }
        if has_lesson && self.sandbox {
            return wrong("--lesson and --sandbox exclude each other; give one.");
        }
        if has_lesson && self.given.flavour.is_some() {
            return wrong("--host is for the sandbox; a lesson brings its own machines.");
        }
        Ok(Task::Shell(Options { lesson: self.lesson, drill: self.drill, given: self.given }))
    }
}

fn value(parser: &mut Parser) -> Result<String, Failure> {
    parser.value().and_then(|value| value.string()).map_err(usage)
}

fn usage(error: lexopt::Error) -> Failure {
    Failure::Usage(format!("{error}."))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(args: &[&str]) -> Result<Task, Failure> {
        parse(args.iter().map(OsString::from))
    }

    #[test]
    fn options_are_parsed_in_any_order_and_a_tool_gets_the_remaining_arguments() {
        let Ok(Task::Shell(options)) = parsed(&["--state=x", "--host", "windows", "--sandbox", "single"]) else {
            panic!("not understood")
        };
        assert_eq!((options.given.preset, options.given.flavour), (Some(Preset::Single), Some(Flavour::Windows)));
        for (args, tool, rest) in [
            (&["cmu", "--help", "x"][..], Tool::Cmu, &["--help", "x"][..]),
            (&["--strict", "cmu", "--state", "w", "--seed=7", "x", "--seed"], Tool::Cmu, &["x", "--seed"]),
            (&["configure", "-a", "10.0.0.1"], Tool::Configure, &["-a", "10.0.0.1"]),
            (&["configure", "--", "--state"], Tool::Configure, &["--state"]),
            (&["cli", "--state=w", "user", "list"], Tool::Cli, &["user", "list"]),
            (&["configure-cli", "-a", "10.0.0.1"], Tool::ConfigureCli, &["-a", "10.0.0.1"]),
        ] {
            let Ok(Task::Tool(found, given, arguments)) = parsed(args) else { panic!("{args:?}") };
            assert_eq!((found, arguments.as_slice()), (tool, &*rest.iter().map(OsString::from).collect::<Vec<_>>()));
            assert_eq!((given.strict, given.seed), (args[0] == "--strict", (args[0] == "--strict").then_some(7)));
        }
    }

    #[test]
    fn a_subcommand_takes_the_options_of_its_world_on_both_sides() {
        for args in [
            &["--state", "w", "fault", "10.0.2.9", "slow", "--json"][..],
            &["fault", "10.0.2.9", "slow", "--json", "--state=w"],
        ] {
            let Ok(Task::Command(Command::Fault, request)) = parsed(args) else { panic!("{args:?}") };
            assert_eq!((request.given.state, request.json), (Some("w".into()), true));
            assert_eq!(request.words, ["10.0.2.9", "slow"]);
        }
        for command in Command::ALL {
            let Err(failure) = parsed(&[command.name(), "w", "--xml"]) else { panic!("{command:?}") };
            assert!(failure.to_string().contains(command.form()), "{failure}");
        }
    }

    #[test]
    fn every_option_of_the_table_is_parsed_where_it_belongs() {
        for flag in &FLAGS {
            let option = match flag.value {
                Value::None => format!("--{}", flag.name),
                Value::Number | Value::File => format!("--{}=1", flag.name),
                Value::Word(_, words) | Value::OptionalWord(_, words) => format!("--{}={}", flag.name, words()[0]),
            };
            for command in [None].into_iter().chain(Command::ALL.map(Some)) {
                let args: Vec<_> = command.map(Command::name).into_iter().chain([option.as_str()]).collect();
                let unknown = parsed(&args).is_err_and(|failure| failure.to_string().contains("invalid option"));
                assert_eq!(unknown, !flag.is_for(command), "{args:?}");
            }
        }
    }

    #[test]
    fn an_error_names_the_wrong_argument_and_the_valid_ones() {
        for (args, words) in [
            (&["--sandbox", "x"][..], "activation, single, three-hsms"),
            (&["--preset", "x"], "activation, single, three-hsms"),
            (&["--lesson", "x"], "activate-linux, activate-windows"),
            (&["--host", "mac"], "linux, windows"),
            (&["--seed", "-1"], "\"-1\" is not a number of 0 to"),
            (&["--state"], "--state"),
            (&["--nonsense"], "--nonsense"),
            (&["nonsense"], "nonsense"),
            (&["--json"], "--list, audit, fault and users"),
            (&["init", "w", "--json"], "--json"),
            (&["audit", "w", "--force"], "--force"),
            (&["--lesson", "activate-linux", "audit", "w"], "before audit"),
            (&["--lesson", "activate-linux", "--sandbox", "single"], "exclude each other"),
            (&["--lesson", "activate-linux", "--drill"], "exclude each other"),
            (&["--drill", "--preset", "single"], "exclude each other"),
            (&["--lesson", "activate-linux", "--host", "linux"], "--host"),
        ] {
            let Err(failure) = parsed(args) else { panic!("{args:?} was accepted") };
            assert!(failure.status() == 2 && failure.to_string().contains(words), "{args:?}: {failure}");
        }
    }
}
