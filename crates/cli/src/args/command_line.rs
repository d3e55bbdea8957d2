//! Parses the command line and generates shell completions. Both use a clap definition built from
//! [`FLAGS`].

use std::{
    collections::BTreeMap,
    ffi::{OsStr, OsString},
    iter,
};

use clap::{
    Arg, ArgAction, ArgMatches, ValueHint,
    builder::PossibleValuesParser,
    error::{ContextKind, ErrorKind},
    parser::ValueSource,
    value_parser,
};
use clap_complete::Shell;
use dojo_store::{environment::parse_seed, settings::WorldOptions};

use super::options::{
    Action, CommandArgs, CommandLine, FLAGS, Flag, GENERATE_FORMATS, InitOptions, RehearseOptions,
    ServeOptions, ShellOptions, Subcommand, TOOLS, TOPICS, Topic, Value, generate_format_names,
    tool_summary,
};
use crate::{args::lookup, failure::Failure, serve::ec2};

const PROGRAM: &str = "hsm-dojo";

const HELP: &str = "help";

/// The clap ID of the positional arguments.
const OPERANDS: &str = "files";

/// Builds the clap command for `hsm-dojo` and its subcommands, converting options with `to_arg`.
fn definition(to_arg: fn(&Flag) -> Arg) -> clap::Command {
    let command = |name: &'static str, accepts: &dyn Fn(&Flag) -> bool| {
        clap::Command::new(name)
            .args(FLAGS.iter().filter(|flag| accepts(flag)).map(to_arg))
            .args_override_self(true)
            .disable_help_flag(true)
            .disable_help_subcommand(true)
            .disable_version_flag(true)
    };
    let operands = || {
        Arg::new(OPERANDS)
            .num_args(0..)
            .action(ArgAction::Append)
            .value_parser(value_parser!(OsString))
            .value_hint(ValueHint::AnyPath)
    };

    let subcommands = Subcommand::ALL.map(|subcommand| {
        command(subcommand.name(), &|flag| flag.applies_to(Some(subcommand)))
            .about(subcommand.summary())
            // Requiring `--` keeps the command's options from being taken for ours.
            .arg(operands().last(subcommand == Subcommand::Run))
    });
    // The first argument that isn't an `hsm-dojo` option goes to the tool, as do all later ones.
    let tools = TOOLS.map(|entry| {
        command(entry.subcommand, &Flag::applies_to_tools)
            .about(tool_summary(entry.tool))
            .arg(operands().trailing_var_arg(true).allow_hyphen_values(true))
    });
    let help = command(HELP, &|flag| flag.name == HELP)
        .about("Show help for a command or topic")
        .arg(operands());

    command(PROGRAM, &|flag| flag.applies_to(None))
        .version(env!("CARGO_PKG_VERSION"))
        .subcommands(subcommands)
        .subcommands(tools)
        .subcommand(help)
}

/// Converts a flag to a clap argument that accepts any value. [`lookup`] validates the value later,
/// because some lists of allowed values, such as the drill IDs, are too long to give to clap.
///
/// Every value is kept, so that [`reject_conflicting_values`] can compare them.
fn clap_arg(flag: &Flag) -> Arg {
    let arg = Arg::new(flag.name)
        .long(flag.name)
        .short(flag.short())
        .help(flag.summary());
    let with_value = |arg: Arg, name| {
        arg.action(ArgAction::Append)
            .value_name(name)
            .value_parser(value_parser!(OsString))
            .allow_hyphen_values(true)
    };
    match flag.value {
        Value::None if flag.name == "help" => arg.action(ArgAction::Help),
        Value::None if flag.name == "version" => arg.action(ArgAction::Version),
        Value::None => arg.action(ArgAction::SetTrue),
        Value::Number => with_value(arg, "NUMBER"),
        Value::File => with_value(arg, "FILE").value_hint(ValueHint::FilePath),
        Value::Path => with_value(arg, "PATH").value_hint(ValueHint::AnyPath),
        Value::Choice(name, _) | Value::Text(name) => with_value(arg, name),
        Value::OptionalChoice(name, choices) => with_value(arg, name)
            .num_args(0..=1)
            .require_equals(true)
            .default_missing_value(choices()[0]),
    }
}

/// Converts a flag to a clap argument that tells a shell which values to offer, and how often.
fn completion_arg(flag: &Flag) -> Arg {
    let mut arg = clap_arg(flag);
    if !flag.is_repeatable && !matches!(flag.value, Value::None) {
        arg = arg.action(ArgAction::Set);
    }
    match flag.value {
        Value::Choice(_, choices) | Value::OptionalChoice(_, choices) => {
            arg.value_parser(PossibleValuesParser::new(choices()))
        }
        _ => arg,
    }
}

pub(crate) fn completions(shell: Shell) -> String {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut definition(completion_arg), PROGRAM, &mut script);
    String::from_utf8_lossy(&script).into_owned()
}

/// Parses and validates the arguments that follow the program name.
pub(crate) fn parse(args: impl Iterator<Item = OsString>) -> Result<CommandLine, Failure> {
    let mut args: Vec<_> = [PROGRAM.into()].into_iter().chain(args).collect();
    remove_separator_before_subcommand(&mut args);

    let (action, ignored) = match definition(clap_arg).try_get_matches_from(&args) {
        Ok(matches) => {
            reject_conflicting_values(&matches)?;
            let action = parse_action(&matches, args.len() > 1)?;
            let ignored = ignored_options(&matches, &action);
            (action, ignored)
        }
        Err(error) if error.kind() == ErrorKind::DisplayHelp => {
            (Action::Help(help_flag_topic(&args)), Vec::new())
        }
        Err(error) if error.kind() == ErrorKind::DisplayVersion => {
            // clap stops at `--version`, so it doesn't see a `--verbose` that comes later.
            let verbose = args.iter().any(|arg| arg == "--verbose");
            (Action::Version { verbose }, Vec::new())
        }
        Err(error) => return Err(translate_error(&error, &args)),
    };
    Ok(CommandLine { action, ignored })
}

/// Returns the options before the subcommand, and then those after it.
fn levels(matches: &ArgMatches) -> impl Iterator<Item = &ArgMatches> {
    iter::successors(Some(matches), |level| Some(level.subcommand()?.1))
}

/// Returns the name of the option that `flag` is an alias for, or else its own name.
fn canonical_name(flag: &Flag) -> &'static str {
    match flag.name {
        "sandbox" => "preset",
        name => name,
    }
}

/// Fails if an option that takes only one value has two different ones.
fn reject_conflicting_values(matches: &ArgMatches) -> Result<(), Failure> {
    let mut chosen = BTreeMap::new();
    for flag in FLAGS.iter().filter(|flag| !flag.is_repeatable) {
        for value in levels(matches).flat_map(|level| raw_values(level, flag.name)) {
            let name = canonical_name(flag);
            let first = *chosen.entry(name).or_insert(value);
            if first != value {
                return Err(Failure::Usage(format!(
                    "--{name} takes only one value, but you specified both {first:?} and {value:?}."
                )));
            }
        }
    }
    Ok(())
}

/// Lists the options on the command line that have no effect on `action`.
fn ignored_options(matches: &ArgMatches, action: &Action) -> Vec<&'static str> {
    let is_given = |flag: &Flag| {
        levels(matches).any(|level| {
            level.ids().any(|id| id == flag.name)
                && level.value_source(flag.name) == Some(ValueSource::CommandLine)
        })
    };
    let is_used = |flag: &Flag| match action {
        Action::List { .. } => matches!(flag.name, "list" | "json"),
        Action::Generate(_) => flag.name == "generate",
        Action::Command(command, _) => FLAGS
            .iter()
            .any(|it| it.name == canonical_name(flag) && it.affects(*command)),
        Action::Help(_) | Action::Version { .. } | Action::Tool(..) | Action::Shell(_) => true,
    };
    FLAGS
        .iter()
        .filter(|flag| is_given(flag) && !is_used(flag))
        .map(|flag| flag.name)
        .collect()
}

fn parse_action(matches: &ArgMatches, has_arguments: bool) -> Result<Action, Failure> {
    if is_set(matches, "verbose") {
        return Err(Failure::Usage(
            "--verbose works only with --version.".to_owned(),
        ));
    }
    if let Some(shell) = parse_value(matches, "generate", parse_generate_format)? {
        return match matches.subcommand_name() {
            Some(name) => Err(Failure::Usage(format!(
                "--generate can't be used before '{name}'."
            ))),
            None => Ok(Action::Generate(shell)),
        };
    }

    let mut lesson = parse_value(matches, "lesson", lookup::lesson)?;
    if is_set(matches, "unaided") {
        lesson = Some(lookup::unaided(lesson)?);
    }
    let drill = parse_value(matches, "drill", lookup::level)?;
    let world_options = parse_world_options(matches, WorldOptions::default())?;
    let connect = is_set(matches, "connect");
    if connect && lesson.is_none() && drill.is_none() {
        return Err(Failure::Usage(
            "--connect works only with --lesson or --drill.".to_owned(),
        ));
    }
    let list = is_set(matches, "list");
    let json = is_set(matches, "json");

    match matches.subcommand() {
        Some((name, _)) if lesson.is_some() || drill.is_some() || list || json => {
            Err(Failure::Usage(format!(
                "--lesson, --drill, --list, and --json can't be used before '{name}'."
            )))
        }
        Some((HELP, matches)) => parse_topic(&operands(matches)).map(Action::Help),
        Some((name, matches)) => {
            parse_subcommand(name, matches, parse_world_options(matches, world_options)?)
        }
        None if list => Ok(Action::List { json }),
        None => {
            let options = ShellOptions {
                lesson,
                drill,
                connect,
                has_arguments,
                world_options,
            };
            check_shell_options(&options, json)?;
            Ok(Action::Shell(options))
        }
    }
}

/// Removes a `--` that comes before the subcommand, since clap doesn't recognize a subcommand after
/// `--`.
fn remove_separator_before_subcommand(args: &mut Vec<OsString>) {
    let Some(index) = args.iter().position(|arg| arg == "--") else {
        return;
    };
    let precedes_operand = args
        .get(index + 1)
        .is_some_and(|next| !next.to_string_lossy().starts_with('-'));
    if precedes_operand
        && let Ok(leading) = definition(clap_arg).try_get_matches_from(&args[..index])
        && leading.subcommand().is_none()
    {
        args.remove(index);
    }
}

fn operands(matches: &ArgMatches) -> Vec<OsString> {
    matches
        .get_many::<OsString>(OPERANDS)
        .into_iter()
        .flatten()
        .cloned()
        .collect()
}

fn parse_subcommand(
    name: &str,
    matches: &ArgMatches,
    world_options: WorldOptions,
) -> Result<Action, Failure> {
    let operands = operands(matches);
    if let Some(entry) = TOOLS.into_iter().find(|entry| entry.subcommand == name) {
        return Ok(Action::Tool(entry.tool, world_options, operands));
    }

    let command = Subcommand::from_name(name).expect("clap should only accept known subcommands");
    let init = InitOptions {
        force: is_set(matches, "force"),
        from: raw_values(matches, "from").map(Into::into).collect(),
        subnets: raw_values(matches, "subnets").map(Into::into).collect(),
        unconfigured: is_set(matches, "unconfigured"),
        kmu_wording: parse_value(matches, "kmu-wording", lookup::kmu_wording)?,
        trust_anchor: raw_value(matches, "trust-anchor").map(Into::into),
        cluster_id: parse_value(matches, "cluster-id", parse_cluster_id)?,
    };
    let command_args = CommandArgs {
        world_options,
        operands,
        json: is_set(matches, "json"),
        cluster_id: init.cluster_id.clone(),
        csv: is_set(matches, "csv"),
        markdown: is_set(matches, "markdown"),
        script: is_set(matches, "script"),
        gradebook: is_set(matches, "gradebook"),
        exams: raw_values(matches, "exam")
            .map(|id| lookup::exam(&id.to_string_lossy()))
            .collect::<Result<_, _>>()?,
        optional_exams: raw_values(matches, "no-exam")
            .map(|id| lookup::exam(&id.to_string_lossy()))
            .collect::<Result<_, _>>()?,
        fail_on: parse_value(matches, "fail-on", lookup::failing_status)?,
        aws: is_set(matches, "aws"),
        allow_unsimulated: is_set(matches, "allow-unsimulated"),
        conditions: raw_values(matches, "check").cloned().collect(),
        init,
        serve: parse_serve_options(matches)?,
        rehearse: RehearseOptions {
            values: raw_values(matches, "set")
                .map(|it| it.to_string_lossy().into_owned())
                .collect(),
            cleanup: is_set(matches, "cleanup"),
            assumptions: raw_values(matches, "assume")
                .map(|it| it.to_string_lossy().into_owned())
                .collect(),
            files: raw_values(matches, "file").map(Into::into).collect(),
            cloudhsm_only: is_set(matches, "cloudhsm-only"),
            accepted: raw_values(matches, "accept")
                .map(|it| lookup::review_check(&it.to_string_lossy()))
                .collect::<Result<_, _>>()?,
            root: is_set(matches, "root"),
            dry_run: is_set(matches, "dry-run"),
            save: is_set(matches, "save"),
        },
    };
    Ok(Action::Command(command, Box::new(command_args)))
}

fn parse_serve_options(matches: &ArgMatches) -> Result<ServeOptions, Failure> {
    let invalid = |option: &str, text: &str, expected: &str| {
        Failure::Usage(format!("--{option}: {text:?} isn't {expected}."))
    };
    let port = parse_value(matches, "port", |text| {
        text.parse()
            .map_err(|_| invalid("port", text, "a number from 0 to 65535"))
    })?;
    let listen = parse_value(matches, "listen", |text| {
        text.parse()
            .map_err(|_| invalid("listen", text, "an IP address"))
    })?;
    let hosts = raw_values(matches, "allow-host").map(|name| name.to_string_lossy().into_owned());
    Ok(ServeOptions {
        port,
        listen,
        allowed_hosts: hosts.collect(),
        any_subnet: is_set(matches, "any-subnet"),
        ec2_endpoint: parse_value(matches, "ec2-endpoint", |text| {
            ec2::parse_url(text)
                .map(Box::new)
                .map_err(|problem| Failure::Usage(format!("--ec2-endpoint: {text:?} {problem}.")))
        })?,
    })
}

/// Validates the format of a cluster ID (`docs/reference/hsm-model.md` §1).
fn parse_cluster_id(id: &str) -> Result<String, Failure> {
    let is_valid = id.strip_prefix("cluster-").is_some_and(|suffix| {
        (11..=16).contains(&suffix.len()) && suffix.chars().all(|c| c.is_ascii_alphanumeric())
    });
    if !is_valid {
        return Err(Failure::Usage(format!(
            "--cluster-id: {id:?} isn't a valid cluster ID. Use 'cluster-' followed by 11 to 16 \
             letters or digits."
        )));
    }
    Ok(id.to_owned())
}

fn command_names() -> Vec<&'static str> {
    Subcommand::ALL
        .map(Subcommand::name)
        .into_iter()
        .chain(TOOLS.map(|entry| entry.subcommand))
        .chain([HELP])
        .collect()
}

/// Finds the topic for `hsm-dojo help [NAME]`. A tool can be specified by its subcommand (`cmu`) or
/// its real name (`cloudhsm_mgmt_util`).
fn parse_topic(operands: &[OsString]) -> Result<Topic, Failure> {
    let name = operands
        .first()
        .map_or(HELP.into(), |name| name.to_string_lossy());
    if name == HELP {
        return Ok(Topic::Overview);
    }
    if let Some(command) = Subcommand::from_name(&name) {
        return Ok(Topic::Command(command));
    }
    if let Some(entry) = TOOLS
        .into_iter()
        .find(|entry| entry.subcommand == name || entry.program == name)
    {
        return Ok(Topic::Tool(entry.tool));
    }
    if let Some((_, topic)) = TOPICS
        .into_iter()
        .find(|(topic_name, _)| *topic_name == name)
    {
        return Ok(topic);
    }

    let mut valid = command_names();
    valid.extend(TOPICS.map(|(name, _)| name));
    Err(lookup::unknown_error("help topic", &name, valid))
}

/// Returns the help topic for `-h` or `--help`: the preceding subcommand, or the overview if there
/// isn't one.
fn help_flag_topic(args: &[OsString]) -> Topic {
    let index = args
        .iter()
        .position(|arg| arg == "--help" || arg == "-h")
        .unwrap_or(args.len());
    find_subcommand(&args[..index]).map_or(Topic::Overview, Topic::Command)
}

/// Finds the subcommand in a command line, even if other arguments are invalid.
fn find_subcommand(args: &[OsString]) -> Option<Subcommand> {
    let matches = definition(clap_arg)
        .ignore_errors(true)
        .try_get_matches_from(args)
        .ok()?;
    Subcommand::from_name(matches.subcommand_name()?)
}

/// Rejects conflicting options when `hsm-dojo` runs without a subcommand. `json` is `true` if
/// `--json` was passed.
fn check_shell_options(options: &ShellOptions, json: bool) -> Result<(), Failure> {
    let ShellOptions {
        lesson,
        drill,
        world_options,
        ..
    } = options;
    let has_lesson = lesson.is_some() || drill.is_some();

    let message = if json {
        "--json works only with --list and the 'audit', 'explain', 'fault', 'rehearse', 'review', \
         'status', 'users', and 'verify' commands."
    } else if lesson.is_some() && drill.is_some() {
        "--lesson and --drill can't be used together."
    } else if has_lesson && world_options.preset.is_some() {
        "--preset and --sandbox can't be used with --lesson or --drill."
    } else if has_lesson && world_options.flavour.is_some() {
        "--host can't be used with --lesson or --drill. Each lesson or drill sets its own \
         operating system."
    } else {
        return Ok(());
    };
    Err(Failure::Usage(message.to_owned()))
}

/// Parses options such as `--state` and `--preset`. An option that's missing from `matches` falls
/// back to `defaults`, which holds the options that came before the subcommand.
fn parse_world_options(
    matches: &ArgMatches,
    defaults: WorldOptions,
) -> Result<WorldOptions, Failure> {
    let preset = parse_value(matches, "preset", lookup::preset)?;
    let sandbox = parse_value(matches, "sandbox", lookup::preset)?;
    let seed = parse_value(matches, "seed", |text| {
        parse_seed(text).map_err(|reason| Failure::Usage(format!("--seed: {reason}")))
    })?;
    let flavour = parse_value(matches, "host", lookup::flavour)?;

    Ok(WorldOptions {
        state: raw_value(matches, "state")
            .map(Into::into)
            .or(defaults.state),
        preset: preset.or(sandbox).or(defaults.preset),
        seed: seed.or(defaults.seed),
        flavour: flavour.or(defaults.flavour),
        strict: is_set(matches, "strict") || defaults.strict,
        real_time: is_set(matches, "real-time") || defaults.real_time,
    })
}

/// Returns an option's value, or `None` if it's absent or the subcommand doesn't accept it.
fn raw_value<'a>(matches: &'a ArgMatches, name: &str) -> Option<&'a OsStr> {
    matches
        .try_get_one::<OsString>(name)
        .ok()
        .flatten()
        .map(OsString::as_os_str)
}

/// Returns every value of an option, in order.
fn raw_values<'a>(matches: &'a ArgMatches, name: &str) -> impl Iterator<Item = &'a OsString> {
    matches.try_get_many(name).into_iter().flatten().flatten()
}

fn parse_value<T>(
    matches: &ArgMatches,
    name: &str,
    parse: impl Fn(&str) -> Result<T, Failure>,
) -> Result<Option<T>, Failure> {
    raw_value(matches, name)
        .map(|value| parse(&value.to_string_lossy()))
        .transpose()
}

fn is_set(matches: &ArgMatches, name: &str) -> bool {
    matches!(matches.try_get_one(name), Ok(Some(true)))
}

/// Parses the value of `--generate`. Returns the shell to generate completions for, or `None` if
/// the man page was requested.
fn parse_generate_format(format: &str) -> Result<Option<Shell>, Failure> {
    GENERATE_FORMATS
        .into_iter()
        .find(|(name, _)| *name == format)
        .map(|(_, shell)| shell)
        .ok_or_else(|| lookup::unknown_error("format", format, generate_format_names()))
}

/// Rewords a clap error. The simulated CloudHSM CLI also uses clap, so with the default wording,
/// users could mistake an `hsm-dojo` usage error for one from that tool.
fn translate_error(error: &clap::Error, args: &[OsString]) -> Failure {
    let argument = error
        .get(ContextKind::InvalidArg)
        .or(error.get(ContextKind::InvalidSubcommand))
        .map(ToString::to_string)
        .unwrap_or_default();
    let option = argument.split(' ').next().unwrap_or_default();
    let reason = match error.kind() {
        ErrorKind::InvalidValue => format!("option '{option}' requires a value"),
        ErrorKind::TooManyValues => format!("option '{option}' doesn't take a value"),
        _ if argument.starts_with('-') => format!("invalid option '{argument}'"),
        _ => format!("unexpected argument {argument:?}"),
    };

    let command = find_subcommand(args);
    let options: Vec<_> = FLAGS
        .iter()
        .filter(|flag| flag.applies_to(command))
        .map(|flag| flag.name)
        .collect();
    let suggestion = match option.strip_prefix("--") {
        Some(name) => lookup::suggestion(name, &options).replace("mean ", "mean --"),
        None => lookup::suggestion(option, &command_names()),
    };
    let usage = command
        .map(|command| format!("\nUsage: {}", command.synopsis()))
        .unwrap_or_default();
    Failure::Usage(format!("{reason}.{suggestion}{usage}"))
}

#[cfg(test)]
mod tests {
    use dojo_machine::Flavour;
    use dojo_world::{Preset, Tool};

    use super::*;

    fn parsed(args: &[&str]) -> Result<Action, Failure> {
        parse(args.iter().map(OsString::from)).map(|line| line.action)
    }

    /// Returns two valid ways to write `flag`, which differ if it takes a value.
    fn two_uses(flag: &Flag) -> [String; 2] {
        let values = match (&flag.value, flag.name) {
            (Value::None, name) => return [(); 2].map(|()| format!("--{name}")),
            (Value::Choice(_, choices) | Value::OptionalChoice(_, choices), _) => {
                [choices()[0], choices()[1]]
            }
            (_, "cluster-id") => ["cluster-aaaaaaaaaaa", "cluster-bbbbbbbbbbb"],
            (_, "listen") => ["127.0.0.1", "127.0.0.2"],
            (_, "ec2-endpoint") => ["http://127.0.0.1:1", "http://127.0.0.1:2"],
            (_, "exam" | "no-exam") => ["activate-linux", "activate-windows"],
            _ => ["1", "2"],
        };
        values.map(|value| format!("--{}={value}", flag.name))
    }

    /// Returns the commands that accept `flag`. `None` is `hsm-dojo` without a subcommand.
    fn commands_with(flag: &Flag) -> Vec<Option<&'static str>> {
        let tools = TOOLS.iter().filter(|_| flag.applies_to_tools());
        iter::once(None)
            .chain(Subcommand::ALL.map(Some))
            .filter(|&command| flag.applies_to(command))
            .map(|command| command.map(Subcommand::name))
            .chain(tools.map(|entry| Some(entry.subcommand)))
            .collect()
    }

    /// Describes the result of parsing `before`, `command`, and `after`, in a comparable form.
    fn outcome(before: &[&str], command: Option<&str>, after: &[&str]) -> Result<String, String> {
        let args = [before, command.as_slice(), after].concat();
        parse(args.iter().map(OsString::from))
            .map(|line| format!("{line:?}"))
            .map_err(|failure| failure.message())
    }

    #[test]
    fn an_option_given_twice_takes_both_values_or_is_an_error() {
        for flag in &FLAGS {
            let uses = two_uses(flag);
            let [first, second] = [&*uses[0], &*uses[1]];
            for command in commands_with(flag) {
                let context = format!("{command:?} {first} {second}");
                let [only_first, only_second] =
                    [first, second].map(|it| outcome(&[], command, &[it]));
                let mut repeats = vec![outcome(&[], command, &[first, second])];
                if flag.applies_to_tools() {
                    repeats.push(outcome(&[first], command, &[second]));
                }

                for both in repeats {
                    if first == second {
                        assert_eq!(both, only_first, "{context}");
                    } else if flag.is_repeatable {
                        assert!(both.is_ok(), "{context}: {both:?}");
                        assert_ne!(both, only_first, "{context}");
                        assert_ne!(both, only_second, "{context}");
                    } else {
                        let error = both.expect_err(&context);
                        assert!(error.contains("only one value"), "{context}: {error}");
                    }
                }
            }
        }
    }

    #[test]
    fn repeating_the_same_value_changes_nothing() {
        for flag in FLAGS.iter().filter(|flag| !flag.is_repeatable) {
            let [option, _] = two_uses(flag);
            for command in commands_with(flag) {
                assert_eq!(
                    outcome(&[], command, &[&option, &option]),
                    outcome(&[], command, &[&option]),
                    "{command:?} {option}"
                );
            }
        }
    }

    #[test]
    fn sandbox_and_preset_are_one_option() {
        for command in [None, Some("init")] {
            let with = |preset| outcome(&["--sandbox=single"], command, &[preset]);
            assert_eq!(
                with("--preset=single"),
                outcome(&[], command, &["--preset=single"])
            );
            assert!(with("--preset=keys").is_err(), "{command:?}");
        }
    }

    #[test]
    fn options_without_an_effect_are_reported() {
        for (line, expected) in [
            ("init w --strict --seed 1", &["strict"][..]),
            ("--real-time rehearse r.md --json", &["real-time"]),
            ("--state w --sandbox single verify r", &["sandbox", "state"]),
            ("--list --json --preset single", &["preset"]),
            ("--generate man --list", &["list"]),
            ("--strict install bin --state w --real-time", &[]),
            ("--strict serve w", &[]),
            ("--strict run -- true", &[]),
            ("--strict cli user list", &[]),
            ("--strict --real-time", &[]),
        ] {
            let parsed = parse(line.split(' ').map(OsString::from)).unwrap();
            assert_eq!(parsed.ignored, expected, "{line}");
        }
    }

    #[test]
    fn accepts_options_in_any_order_and_passes_the_rest_to_the_tool() {
        let Ok(Action::Shell(options)) =
            parsed(&["--state=x", "--host", "windows", "--sandbox", "single"])
        else {
            panic!("expected the shell options to parse")
        };
        assert_eq!(options.world_options.preset, Some(Preset::Single));
        assert_eq!(options.world_options.flavour, Some(Flavour::Windows));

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
            let Ok(Action::Tool(parsed_tool, world_options, tool_args)) = parsed(args) else {
                panic!("{args:?}")
            };
            assert_eq!(parsed_tool, tool);
            assert_eq!(tool_args, rest);

            let is_strict = args[0] == "--strict";
            assert_eq!(world_options.strict, is_strict);
            assert_eq!(world_options.seed, is_strict.then_some(7));
        }
    }

    #[test]
    fn accepts_world_options_before_or_after_the_subcommand() {
        for args in [
            &["--state", "w", "fault", "10.0.2.9", "slow", "--json"][..],
            &["fault", "10.0.2.9", "slow", "--json", "--state=w"],
        ] {
            let Ok(Action::Command(Subcommand::Fault, command_args)) = parsed(args) else {
                panic!("{args:?}")
            };
            assert_eq!(command_args.world_options.state, Some("w".into()));
            assert!(command_args.json);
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
    fn subcommands_accept_exactly_their_own_options() {
        for flag in &FLAGS {
            let option = match flag.value {
                Value::None => format!("--{}", flag.name),
                Value::Number | Value::File | Value::Path | Value::Text(_) => {
                    format!("--{}=1", flag.name)
                }
                Value::Choice(_, choices) | Value::OptionalChoice(_, choices) => {
                    format!("--{}={}", flag.name, choices()[0])
                }
            };
            for command in [None].into_iter().chain(Subcommand::ALL.map(Some)) {
                let args: Vec<_> = command
                    .map(Subcommand::name)
                    .into_iter()
                    .chain([option.as_str()])
                    .collect();
                let is_rejected = parsed(&args)
                    .is_err_and(|failure| failure.to_string().contains("invalid option"));
                assert_eq!(is_rejected, !flag.applies_to(command), "{args:?}");
            }
        }
    }

    #[test]
    fn errors_name_the_invalid_argument_and_the_valid_values() {
        for (args, expected) in [
            (&["--sandbox", "x"][..], "activation, single, three-hsms"),
            (&["--preset", "x"], "activation, single, three-hsms"),
            (&["--lesson", "x"], "activate-linux, activate-windows"),
            (&["--host", "mac"], "linux, windows"),
            (&["--seed", "-1"], "\"-1\" isn't a whole number from 0 to"),
            (&["--state"], "--state"),
            (&["--nonsense"], "--nonsense"),
            (&["nonsense"], "nonsense"),
            (&["--verbose"], "only with --version"),
            (&["--verbose", "cli", "user", "list"], "only with --version"),
            (
                &["--json"],
                "--list and the 'audit', 'explain', 'fault', 'rehearse', 'review', 'status',",
            ),
            (&["init", "w", "--json"], "--json"),
            (&["--generate", "man", "init"], "before 'init'"),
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
            assert_eq!(failure.status(), 2, "{args:?}: {failure}");
            assert!(
                failure.to_string().contains(expected),
                "{args:?}: {failure}"
            );
        }
    }
}
