//! Command lines in the form of clap: clap itself, built from the same tables, is the oracle for values, help and
//! errors.

use hsm_dojo::{
    arguments::{CommandSpec, Matches, Name, Opt, Value, parse},
    cloudhsm_cli::{line, table},
};
use proptest::{
    prelude::*,
    test_runner::{RngAlgorithm, TestRng, TestRunner},
};

use crate::effort;

/// What stands for a help that follows a published page, and not clap.
const PUBLISHED: &str = "as published";

/// A tool with what the tables of the program do not have: options of its own, and one with several values.
static SAMPLE: CommandSpec = CommandSpec {
    commands: &[CommandSpec { name: "add-cluster", about: "Add a cluster", ..CommandSpec::PLAIN }],
    ..SIMPLE
};

/// The same without subcommands.
const SIMPLE: CommandSpec = CommandSpec {
    name: "configure-sample",
    version: "1.2.3",
    options: &[
        Opt { name: "a", value: Value::Several("ENI IP address"), help: "Addresses of the HSMs", ..Opt::PLAIN },
        Opt { name: "ca", value: Value::One("certificate/file"), help: "Name of the file", ..Opt::PLAIN },
        Opt {
            name: "log-level",
            value: Value::One("error | warn | info"),
            possible: &["error", "warn", "info"],
            help: "What is written to the log",
            ..Opt::PLAIN
        },
        Opt { name: "check", help: "Check whether keys are available", ..Opt::PLAIN },
    ],
    ..CommandSpec::PLAIN
};

const TOOLS: [(&CommandSpec, Name); 4] =
    [(&table::ROOT, Name::Hidden), (&table::PROGRAM, Name::Shown), (&SAMPLE, Name::Shown), (&SIMPLE, Name::Hidden)];

/// Builds the command of clap for a tool.
fn tool(root: &'static CommandSpec, name: Name) -> clap::Command {
    let tool = command(root).display_name(root.name).version(root.version);
    let tool = tool.subcommand_required(false).no_binary_name(true).propagate_version(true);
    match name {
        Name::Hidden => tool.name(""),
        Name::Shown => tool.bin_name(root.name),
    }
}

fn command(command: &'static CommandSpec) -> clap::Command {
    let needs_command = !command.commands.is_empty() && command.options.is_empty();
    let mut built = clap::Command::new(command.name)
        .subcommands(command.commands.iter().map(self::command))
        .subcommand_required(needs_command)
        .arg_required_else_help(needs_command)
        .args(command.options.iter().map(option));
    if !command.about.is_empty() {
        built = built.about(command.about);
    }
    if let Some(help) = command.help {
        built = built.override_help(help);
    }
    // The tests of the reference compare these with what is published.
    if command.page.is_some() {
        built = built.override_help(PUBLISHED);
    }
    let mut names: Vec<&str> = command.options.iter().filter_map(|option| option.either).collect();
    names.dedup();
    for name in names {
        let either = command.options.iter().filter(|option| option.either == Some(name)).map(|option| option.name);
        built = built.group(clap::ArgGroup::new(format!("either {name}").leak() as &str).args(either).required(true));
    }
    built
}

fn option(option: &'static Opt) -> clap::Arg {
    let mut arg = clap::Arg::new(option.name).required(option.required).help(option.help);
    arg = match option.name.len() {
        1 => arg.short(option.name.chars().next()),
        _ => arg.long(option.name).short(option.short),
    };
    if let Some(check) = option.check {
        arg = arg.value_parser(move |text: &str| check(text).map(|()| text.to_owned()));
    }
    if let Some(other) = option.needs {
        arg = arg.requires(other);
    }
    if !option.possible.is_empty() {
        arg = arg.value_parser(clap::builder::PossibleValuesParser::new(option.possible));
    }
    match option.value {
        Value::None => arg.action(clap::ArgAction::SetTrue),
        Value::One(name) => arg.value_name(name),
        Value::Several(name) => arg.value_name(name).num_args(1..),
        Value::Any(name) => arg.value_name(name).num_args(0..).action(clap::ArgAction::Append),
    }
}

/// Returns what clap makes of a line, in words.
fn expected(tool: &clap::Command, root: &'static CommandSpec, words: &[String]) -> String {
    match tool.clone().try_get_matches_from(words) {
        Err(error) => format!("{}\n{error}", error.exit_code()),
        Ok(matches) => {
            let (mut path, mut values, mut at, mut command) = (Vec::new(), Vec::new(), &matches, root);
            loop {
                for option in command.options {
                    if at.value_source(option.name) == Some(clap::parser::ValueSource::CommandLine) {
                        let raw = at.get_raw(option.name).unwrap().map(|value| value.to_str().unwrap().to_owned());
                        let raw = if option.value == Value::None { Vec::new() } else { raw.collect() };
                        values.push((option.name, raw));
                    }
                }
                let Some((name, below)) = at.subcommand() else { break };
                path.push(name);
                (at, command) = (below, command.find(name).unwrap());
            }
            values.sort();
            format!("{path:?} {values:?}")
        }
    }
}

/// Returns true for the help of a command with a page. It alone lists `--help` without `--version`.
fn is_paged(root: &'static CommandSpec, text: &str) -> bool {
    let is_whole = commands(root, &[]).iter().any(|(_, command)| command.help == Some(text.trim_end()));
    !is_whole && text.contains("  -h, --help") && !text.contains("  -V, --version")
}

fn found(root: &'static CommandSpec, name: Name, words: &[String]) -> String {
    match parse(root, words, name) {
        Err(answer) if is_paged(root, &answer.text) => format!("0\n{PUBLISHED}\n"),
        Err(answer) => format!("{}\n{}", answer.status, answer.text),
        Ok(matches) => described(&matches, root),
    }
}

fn described(matches: &Matches, root: &'static CommandSpec) -> String {
    let path: Vec<&str> = matches.path.iter().map(|command| command.name).collect();
    let options = [root].into_iter().chain(matches.path.iter().copied()).flat_map(|command| command.options);
    let given = options.filter(|option| matches.has(option.name));
    let mut values: Vec<_> = given.map(|option| (option.name, matches.all(option.name).to_vec())).collect();
    values.sort();
    format!("{path:?} {values:?}")
}

fn compare(line: &str) {
    let words = line::words(line).unwrap();
    for (root, name) in TOOLS {
        assert_eq!(found(root, name, &words), expected(&tool(root, name), root, &words), "{} {line}", root.name);
    }
}

/// Lines with each kind of slip.
const LINES: &str = "
foo
user
user foo
user lst
help
help user
help user create
help user foo
help help
help help foo
help --help
user help
user help create
user --help
-h
-V
--version
user list --version
user list -V
user list extra
user create
user create --username alice
user create --role crypto-user --username alice
user create --username alice --role crypto-user
user create --username=alice --role=crypto-user --password='two words'
user create --username= --role crypto-user
user create --username alice --role=
user create --username alice --role
user create --username --role admin
user create --username alice --username bob --role admin
user create --username alice --role cryptouser
user create --username alice --role CU
user create --usernme alice --role admin
user create --pasword x --username alice --role admin
user create --pasword=x --password y
user create --foo
user create --foo=bar
user create -x
user create -x=1
user create -- alice
user create --username -- alice
user create --username alice --role admin alice
user create --username alice -- --role admin
user create --help=yes
user -- create
-- user create
--role admin login
--username alice login --role admin
user create --username älice --role crypto-user
user create ünïcode
'' user
-
--
---
--=x
-é
login --username alice --role admin
login --username alice
login --username alice --role admin mfa-token-sign
login --username alice --role admin mfa-token-sign --token /tmp/x
login mfa-token-sign --token /tmp/x
login mfa-token-sign --tokn /tmp/x
login --role bogus mfa-token-sign --foo
login help mfa-token-sign
login --username alice --role bogus --foo
user change-mfa
user change-mfa token-sign --username a --role admin
user change-mfa token-sign --username a --role admin --deregister
user change-mfa token-sign --username a --role admin --deregister --token x
user change-mfa token-sign --username a --role admin --token x --deregister
user change-mfa token-sign --username a --role admin --token x --deregister=yes
user change-mfa token-sign --deregister --deregister
user change-mfa token-sign --change-quorum --approval x --username --change-quorum=x
quorum token-sign set-timeout
quorum token-sign set-timeout --generated 5
quorum token-sign set-timeout --generated 5 --approved 6
quorum token-sign delete --scope users
quorum token-sign set-quorum-value --value 2
key
key list --filter x
key --help
interactive
quit now
update
-a
-a 10.0.0.1
-a 10.0.0.1 10.0.0.2 --check
-a 10.0.0.1 -a 10.0.0.2
-a10.0.0.1
-a=10.0.0.1 update
-a 10.0.0.1 --log-level debug
-a 10.0.0.1 --log-level warning --check
--log-level=
--a 10.0.0.1
--check=yes --ca x
--check --check
--chek
-ah
-ha
";

#[test]
fn chosen_lines_are_answered_as_clap_answers_them() {
    LINES.lines().for_each(compare);
}

#[test]
fn the_help_of_every_command_is_that_of_clap() {
    for (path, _) in TOOLS.iter().flat_map(|(root, _)| commands(root, &[])) {
        let path = path.join(" ");
        for line in [format!("help {path}"), format!("{path} -h"), format!("{path} --help"), path] {
            compare(&line);
        }
    }
}

/// A command with the words that lead to it, and below it all others.
fn commands(command: &'static CommandSpec, path: &[&'static str]) -> Vec<(Vec<&'static str>, &'static CommandSpec)> {
    let below = |sub: &'static CommandSpec| commands(sub, &[path, &[sub.name]].concat());
    [(path.to_vec(), command)].into_iter().chain(command.commands.iter().flat_map(below)).collect()
}

/// Words for a command: its options, their values and its subcommands, some with a slip, and words of any kind.
fn any_words(path: &[&'static str], command: &'static CommandSpec) -> impl Strategy<Value = Vec<String>> + use<> {
    let options = command.options.iter().flat_map(|option| {
        let name = if option.name.len() == 1 { format!("-{}", option.name) } else { format!("--{}", option.name) };
        let value = option.possible.first().unwrap_or(&"x");
        [vec![name.clone()], vec![name.clone(), (*value).to_owned()], vec![format!("{name}={value}")]]
    });
    let subcommands = command.all_commands().into_iter().map(|sub| vec![sub.name.to_owned()]);
    let others =
        ["--help", "-h", "-V", "help", "--", "-", "-a1", "", "x", "login", "--role"].map(|word| vec![word.to_owned()]);
    let known = prop::sample::select(options.chain(subcommands).chain([vec!["x".to_owned()]]).collect::<Vec<_>>());
    let slip = (known.clone(), any::<prop::sample::Index>(), "[a-zß=-]{0,2}").prop_map(|(mut words, at, letters)| {
        let at = at.index(words[0].len());
        words[0].replace_range(at..=at, &letters);
        words
    });
    let part = prop_oneof![12 => known, 2 => slip, 1 => prop::sample::select(others.to_vec())];
    let path: Vec<String> = path.iter().map(|word| (*word).to_owned()).collect();
    prop::collection::vec(part, 0..7).prop_map(move |parts| [path.clone(), parts.concat()].concat())
}

#[test]
fn random_lines_are_answered_as_clap_answers_them() {
    for (root, name) in TOOLS {
        let tool = tool(root, name);
        for (path, command) in commands(root, &[]) {
            let answers_as_clap = |words: Vec<String>| {
                prop_assert_eq!(found(root, name, &words), expected(&tool, root, &words));
                Ok(())
            };
            // The same lines in every run: a slip of the parser is found when it is written, not by chance later.
            let random = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
            let mut runner = TestRunner::new_with_rng(effort::property(100), random);
            runner.run(&any_words(&path, command), answers_as_clap).unwrap();
        }
    }
}
