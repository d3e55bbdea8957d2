//! The command line as clap knows it, from the table of options: its parser, and its completions for shells.

use std::ffi::{OsStr, OsString};

use clap::{
    Arg, ArgAction, ArgMatches, ValueHint,
    builder::PossibleValuesParser,
    error::{ContextKind, ErrorKind},
    value_parser,
};
use clap_complete::Shell;

use super::{
    environment,
    options::{
        Action, CommandArgs, FLAGS, Flag, InitOptions, ShellOptions, Subcommand, TEXTS, TOOLS,
        TOPICS, Topic, Value, WorldOptions, tool_summary,
    },
};
use crate::{failure::Failure, world::lookup};

const PROGRAM: &str = "hsm-dojo";

/// The subcommand that prints the help of another one.
const HELP: &str = "help";

/// Id of the arguments that are no options.
const WORDS: &str = "files";

/// Returns the whole command line, with what `argument` makes of each option.
fn program(argument: fn(&Flag) -> Arg) -> clap::Command {
    let command = |name: &'static str, has: &dyn Fn(&Flag) -> bool| {
        let command =
            clap::Command::new(name).args(FLAGS.iter().filter(|flag| has(flag)).map(argument));
        command
            .args_override_self(true)
            .disable_help_flag(true)
            .disable_help_subcommand(true)
            .disable_version_flag(true)
    };
    let words = || {
        Arg::new(WORDS)
            .num_args(0..)
            .action(ArgAction::Append)
            .value_parser(value_parser!(OsString))
            .value_hint(ValueHint::AnyPath)
    };
    let own = Subcommand::ALL.map(|own| {
        command(own.name(), &|flag| flag.is_for(Some(own)))
            .about(own.summary())
            .arg(words())
    });
    // From the first word that is no option of the simulator, everything is for the tool.
    let for_tool = || words().trailing_var_arg(true).allow_hyphen_values(true);
    let tools = TOOLS.map(|(tool, word, _)| {
        command(word, &Flag::is_for_tools)
            .about(tool_summary(tool))
            .arg(for_tool())
    });
    let help = command(HELP, &|flag| flag.name == HELP)
        .about("Show help for a command or topic")
        .arg(words());
    let program = command(PROGRAM, &|flag| flag.is_for(None)).version(env!("CARGO_PKG_VERSION"));
    program.subcommands(own).subcommands(tools).subcommand(help)
}

/// Returns an option that takes any value. `lookup` checks it, because the ids of drills are in no list.
fn argument(flag: &Flag) -> Arg {
    let arg = Arg::new(flag.name)
        .long(flag.name)
        .short(flag.letter())
        .help(flag.summary());
    let with_value = |arg: Arg, name| {
        arg.value_name(name)
            .value_parser(value_parser!(OsString))
            .allow_hyphen_values(true)
    };
    match flag.value {
        Value::None if flag.name == "help" => arg.action(ArgAction::Help),
        Value::None if flag.name == "version" => arg.action(ArgAction::Version),
        Value::None => arg.action(ArgAction::SetTrue),
        Value::Number => with_value(arg, "NUMBER"),
        Value::File => with_value(arg, "FILE").value_hint(ValueHint::FilePath),
        Value::Word(name, _) if flag.name == "sandbox" => {
            with_value(arg, name).overrides_with("preset")
        }
        Value::Word(name, _) | Value::Text(name) => with_value(arg, name),
        Value::OptionalWord(name, words) => with_value(arg, name)
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value(words()[0]),
    }
}

/// Returns the completions for a shell.
pub(crate) fn completions(shell: Shell) -> String {
    let with_words = |flag: &Flag| match flag.value {
        Value::Word(_, words) | Value::OptionalWord(_, words) => {
            argument(flag).value_parser(PossibleValuesParser::new(words()))
        }
        _ => argument(flag),
    };
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut program(with_words), PROGRAM, &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

/// Parses and checks the arguments after the name of the program.
pub(crate) fn parse(args: impl Iterator<Item = OsString>) -> Result<Action, Failure> {
    let mut args: Vec<_> = [PROGRAM.into()].into_iter().chain(args).collect();
    // A subcommand may stand behind `--`, where clap looks for none.
    let is_before_subcommand = |end: &usize| {
        program(argument)
            .try_get_matches_from(&args[..*end])
            .is_ok_and(|before| before.subcommand().is_none())
    };
    let is_before_word = |end: &usize| {
        args.get(end + 1)
            .is_some_and(|next| !next.to_string_lossy().starts_with('-'))
    };
    if let Some(end) = args
        .iter()
        .position(|arg| arg == "--")
        .filter(is_before_word)
        .filter(is_before_subcommand)
    {
        args.remove(end);
    }
    let matches = match program(argument).try_get_matches_from(&args) {
        Ok(matches) => matches,
        Err(error) if error.kind() == ErrorKind::DisplayHelp => {
            return Ok(Action::Help(asked_topic(&args)));
        }
        Err(error) if error.kind() == ErrorKind::DisplayVersion => return Ok(Action::Version),
        Err(error) => return Err(refusal(&error, &args)),
    };
    if let Some(shell) = read(&matches, "generate", text)? {
        return Ok(Action::Generate(shell));
    }
    let (lesson, drill) = (
        read(&matches, "lesson", lookup::lesson)?,
        read(&matches, "drill", lookup::level)?,
    );
    let options = ShellOptions {
        lesson,
        drill,
        world_options: parse_world_options(&matches, WorldOptions::default())?,
    };
    let (list, json) = (has(&matches, "list"), has(&matches, "json"));
    match matches.subcommand() {
        Some((name, _)) if lesson.is_some() || drill.is_some() || list || json => {
            Err(Failure::Usage(format!(
                "--lesson, --drill, --list, and --json can't be used before '{name}'."
            )))
        }
        Some((HELP, matches)) => topic(&words(matches)).map(Action::Help),
        Some((name, matches)) => subcommand(
            name,
            matches,
            parse_world_options(matches, options.world_options)?,
        ),
        None if list => Ok(Action::List(json)),
        None => shell(options, json),
    }
}

fn words(matches: &ArgMatches) -> Vec<OsString> {
    matches
        .get_many::<OsString>(WORDS)
        .into_iter()
        .flatten()
        .cloned()
        .collect()
}

fn subcommand(
    name: &str,
    matches: &ArgMatches,
    world_options: WorldOptions,
) -> Result<Action, Failure> {
    let words = words(matches);
    if let Some((tool, ..)) = TOOLS.into_iter().find(|(_, word, _)| *word == name) {
        return Ok(Action::Tool(tool, world_options, words));
    }
    let own = Subcommand::find(name).expect("clap knows only the tools and these subcommands");
    let init = InitOptions {
        force: has(matches, "force"),
        unconfigured: has(matches, "unconfigured"),
        trust_anchor: value(matches, "trust-anchor").map(Into::into),
        cluster_id: read(matches, "cluster-id", cluster_id)?,
    };
    let [json, csv, aws] = ["json", "csv", "aws"].map(|name| has(matches, name));
    Ok(Action::Command(
        own,
        CommandArgs {
            world_options,
            operands: words,
            json,
            csv,
            aws,
            init,
        },
    ))
}

/// Checks the id of a cluster (`docs/reference/hsm-model.md` 1).
fn cluster_id(id: &str) -> Result<String, Failure> {
    let is_letter = |letter: char| letter.is_ascii_alphanumeric();
    match id
        .strip_prefix("cluster-")
        .is_some_and(|rest| (11..=16).contains(&rest.len()) && rest.chars().all(is_letter))
    {
        true => Ok(id.to_owned()),
        false => Err(Failure::Usage(format!(
            "--cluster-id: {id:?} isn't a valid cluster ID. Use 'cluster-' \
            followed by 11 to 16 letters or digits."
        ))),
    }
}

/// Returns the words that select a subcommand.
fn command_words() -> Vec<&'static str> {
    Subcommand::ALL
        .map(Subcommand::name)
        .into_iter()
        .chain(TOOLS.map(|(_, word, _)| word))
        .chain([HELP])
        .collect()
}

/// Finds the page that the arguments of `help` ask for.
fn topic(words: &[OsString]) -> Result<Topic, Failure> {
    let word = words
        .first()
        .map_or(HELP.into(), |word| word.to_string_lossy());
    let tool = TOOLS
        .into_iter()
        .find(|(_, own, real)| [*own, *real].contains(&&*word))
        .map(|(tool, ..)| Topic::Tool(tool));
    let named = TOPICS
        .into_iter()
        .chain([(HELP, Topic::Overview)])
        .find(|(name, _)| *name == word);
    let found = Subcommand::find(&word)
        .map(Topic::Command)
        .or(tool)
        .or(named.map(|(_, topic)| topic));
    let known = command_words()
        .into_iter()
        .chain(TOPICS.map(|(name, _)| name));
    found.ok_or_else(|| lookup::unknown_error("help topic", &word, known.collect()))
}

/// Returns what `-h` or `--help` asks for, by the arguments before it.
fn asked_topic(args: &[OsString]) -> Topic {
    let at = args
        .iter()
        .position(|arg| arg == "--help" || arg == "-h")
        .unwrap_or(args.len());
    named_subcommand(&args[..at]).map_or(Topic::Overview, Topic::Command)
}

/// Returns the subcommand in arguments that may be wrong.
fn named_subcommand(args: &[OsString]) -> Option<Subcommand> {
    Subcommand::find(
        program(argument)
            .ignore_errors(true)
            .try_get_matches_from(args)
            .ok()?
            .subcommand_name()?,
    )
}

/// Checks the options of the shell.
fn shell(options: ShellOptions, json: bool) -> Result<Action, Failure> {
    let ShellOptions {
        lesson,
        drill,
        world_options,
    } = &options;
    let has_lesson = lesson.is_some() || drill.is_some();
    let conflicts = [
        (
            json,
            "--json works only with --list and the 'audit', 'fault', 'users', and 'verify' commands.",
        ),
        (
            lesson.is_some() && drill.is_some(),
            "--lesson and --drill can't be used together.",
        ),
        (
            has_lesson && world_options.preset.is_some(),
            "--preset and --sandbox can't be used with --lesson or --drill.",
        ),
        (
            has_lesson && world_options.flavour.is_some(),
            "--host can't be used with --lesson or --drill. Each lesson or drill sets its own operating system.",
        ),
    ];
    match conflicts.into_iter().find(|(holds, _)| *holds) {
        Some((_, why)) => Err(Failure::Usage(why.to_owned())),
        None => Ok(Action::Shell(options)),
    }
}

/// Returns the options that say which world is meant. They override those `before` the subcommand.
fn parse_world_options(
    matches: &ArgMatches,
    before: WorldOptions,
) -> Result<WorldOptions, Failure> {
    let seed = |text: &str| {
        environment::parse_seed(text).map_err(|why| Failure::Usage(format!("--seed: {why}")))
    };
    let preset =
        read(matches, "preset", lookup::preset)?.or(read(matches, "sandbox", lookup::preset)?);
    Ok(WorldOptions {
        state: value(matches, "state").map(Into::into).or(before.state),
        preset: preset.or(before.preset),
        seed: read(matches, "seed", seed)?.or(before.seed),
        flavour: read(matches, "host", lookup::flavour)?.or(before.flavour),
        strict: has(matches, "strict") || before.strict,
        real_time: has(matches, "real-time") || before.real_time,
    })
}

/// Returns the value of an option; `None` also for one that this subcommand does not have.
fn value<'a>(matches: &'a ArgMatches, name: &str) -> Option<&'a OsStr> {
    matches
        .try_get_one::<OsString>(name)
        .ok()
        .flatten()
        .map(OsString::as_os_str)
}

fn read<T>(
    matches: &ArgMatches,
    name: &str,
    find: impl Fn(&str) -> Result<T, Failure>,
) -> Result<Option<T>, Failure> {
    value(matches, name)
        .map(|value| find(&value.to_string_lossy()))
        .transpose()
}

fn has(matches: &ArgMatches, name: &str) -> bool {
    matches!(matches.try_get_one(name), Ok(Some(true)))
}

/// Finds what `--generate` is to print.
fn text(word: &str) -> Result<Option<Shell>, Failure> {
    let found = TEXTS
        .into_iter()
        .find(|(name, _)| *name == word)
        .map(|(_, shell)| shell);
    found.ok_or_else(|| lookup::unknown_error("format", word, TEXTS.map(|(name, _)| name).to_vec()))
}

/// Words an error of clap. Its own words are those of CloudHSM CLI, and the simulator must not sound like the tool.
fn refusal(error: &clap::Error, args: &[OsString]) -> Failure {
    let named = error
        .get(ContextKind::InvalidArg)
        .or(error.get(ContextKind::InvalidSubcommand));
    let word = named.map(ToString::to_string).unwrap_or_default();
    let option = word.split(' ').next().unwrap_or_default();
    let why = match error.kind() {
        ErrorKind::InvalidValue => format!("option '{option}' requires a value"),
        ErrorKind::TooManyValues => format!("option '{option}' doesn't take a value"),
        _ if word.starts_with('-') => format!("invalid option '{word}'"),
        _ => format!("unexpected argument {word:?}"),
    };
    let own = named_subcommand(args);
    let options: Vec<_> = FLAGS
        .iter()
        .filter(|flag| flag.is_for(own))
        .map(|flag| flag.name)
        .collect();
    let suggestion = match option.strip_prefix("--") {
        Some(name) => lookup::suggestion(name, &options).replace("mean ", "mean --"),
        None => lookup::suggestion(option, &command_words()),
    };
    let usage = own
        .map(|own| format!("\nUsage: {}", own.synopsis()))
        .unwrap_or_default();
    Failure::Usage(format!("{why}.{suggestion}{usage}"))
}

#[cfg(test)]
mod tests {
    use dojo_lab::host::{Flavour, Preset, Tool};

    use super::*;

    fn parsed(args: &[&str]) -> Result<Action, Failure> {
        parse(args.iter().map(OsString::from))
    }

    #[test]
    fn options_are_parsed_in_any_order_and_a_tool_gets_the_remaining_arguments() {
        let Ok(Action::Shell(options)) =
            parsed(&["--state=x", "--host", "windows", "--sandbox", "single"])
        else {
            panic!("not understood")
        };
        assert_eq!(
            (options.world_options.preset, options.world_options.flavour),
            (Some(Preset::Single), Some(Flavour::Windows))
        );
        for (args, tool, rest) in [
            (&["cmu", "--help", "x"][..], Tool::Cmu, &["--help", "x"][..]),
            (
                &["--strict", "cmu", "--state", "w", "--seed=7", "x", "--seed"],
                Tool::Cmu,
                &["x", "--seed"],
            ),
            (
                &["configure", "-a", "10.0.0.1"],
                Tool::Configure,
                &["-a", "10.0.0.1"],
            ),
            (
                &["--", "cli", "user", "--", "-h"],
                Tool::Cli,
                &["user", "--", "-h"],
            ),
            (
                &["cli", "--config=x", "--strict"],
                Tool::Cli,
                &["--config=x", "--strict"],
            ),
            (
                &["configure", "--", "--state"],
                Tool::Configure,
                &["--state"],
            ),
            (
                &["cli", "--state=w", "user", "list"],
                Tool::Cli,
                &["user", "list"],
            ),
            (
                &["configure-cli", "-a", "10.0.0.1"],
                Tool::ConfigureCli,
                &["-a", "10.0.0.1"],
            ),
        ] {
            let Ok(Action::Tool(found, world_options, arguments)) = parsed(args) else {
                panic!("{args:?}")
            };
            assert_eq!(
                (found, arguments.as_slice()),
                (tool, &*rest.iter().map(OsString::from).collect::<Vec<_>>())
            );
            assert_eq!(
                (world_options.strict, world_options.seed),
                (args[0] == "--strict", (args[0] == "--strict").then_some(7))
            );
        }
    }

    #[test]
    fn a_subcommand_takes_the_options_of_its_world_on_both_sides() {
        for args in [
            &["--state", "w", "fault", "10.0.2.9", "slow", "--json"][..],
            &["fault", "10.0.2.9", "slow", "--json", "--state=w"],
        ] {
            let Ok(Action::Command(Subcommand::Fault, command_args)) = parsed(args) else {
                panic!("{args:?}")
            };
            assert_eq!(
                (command_args.world_options.state, command_args.json),
                (Some("w".into()), true)
            );
            assert_eq!(command_args.operands, ["10.0.2.9", "slow"]);
        }
        for command in Subcommand::ALL {
            let Err(failure) = parsed(&[command.name(), "w", "--xml"]) else {
                panic!("{command:?}")
            };
            assert!(
                failure.to_string().contains(command.synopsis()),
                "{failure}"
            );
        }
    }

    #[test]
    fn every_option_of_the_table_is_parsed_where_it_belongs() {
        for flag in &FLAGS {
            let option = match flag.value {
                Value::None => format!("--{}", flag.name),
                Value::Number | Value::File | Value::Text(_) => format!("--{}=1", flag.name),
                Value::Word(_, words) | Value::OptionalWord(_, words) => {
                    format!("--{}={}", flag.name, words()[0])
                }
            };
            for command in [None].into_iter().chain(Subcommand::ALL.map(Some)) {
                let args: Vec<_> = command
                    .map(Subcommand::name)
                    .into_iter()
                    .chain([option.as_str()])
                    .collect();
                let unknown = parsed(&args)
                    .is_err_and(|failure| failure.to_string().contains("invalid option"));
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
            (&["--seed", "-1"], "\"-1\" isn't a whole number from 0 to"),
            (&["--state"], "--state"),
            (&["--nonsense"], "--nonsense"),
            (&["nonsense"], "nonsense"),
            (
                &["--json"],
                "--list and the 'audit', 'fault', 'users', and 'verify' commands",
            ),
            (&["init", "w", "--json"], "--json"),
            (&["audit", "w", "--force"], "--force"),
            (
                &["--lesson", "activate-linux", "audit", "w"],
                "before 'audit'",
            ),
            (
                &["--lesson", "activate-linux", "--sandbox", "single"],
                "can't be used with --lesson or --drill",
            ),
            (
                &["--lesson", "activate-linux", "--drill"],
                "can't be used together",
            ),
            (
                &["--drill", "--preset", "single"],
                "can't be used with --lesson or --drill",
            ),
            (&["--lesson", "activate-linux", "--host", "linux"], "--host"),
        ] {
            let Err(failure) = parsed(args) else {
                panic!("{args:?} was accepted")
            };
            assert!(
                failure.status() == 2 && failure.to_string().contains(words),
                "{args:?}: {failure}"
            );
        }
    }
}
