//! `hsm-dojo rehearse`: runs a runbook on the emulated machines and reports what happened.

use std::{
    collections::BTreeMap,
    ffi::OsStr,
    fs,
    path::{Path, PathBuf},
};

use dojo_base::{
    saved,
    text::{escape_bidi, escape_control},
};
use dojo_lab::{Lab, run_blocking};
use dojo_machine::Flavour;
use dojo_rehearsal::{
    Action, Assumption, Choices, Launch, Plan, Rehearsal, Report, Section, Source, StepReport,
    Tally, Verdict,
};
use dojo_store::{
    handle::WorldHandle,
    settings::{Settings, WorldOptions},
};
use serde::Serialize;

use super::{input_file, review};
use crate::{
    args::options::{CommandArgs, RehearseOptions, Subcommand},
    failure::Failure,
    terminal::{
        prose,
        screen::{Screen, print_notice},
    },
};

const WIDTH_MAX: usize = 100;

/// One line of JSON output.
#[derive(Serialize)]
#[serde(tag = "kind", rename_all = "kebab-case")]
enum Row<'a> {
    MissingValue {
        name: &'a str,
        secret: bool,
    },
    Step(&'a StepReport<'a>),
    Review(review::Row<'a>),
    Assumption(&'a Assumption),
    Section(Section),
    Summary {
        result: Verdict,
        cluster_state: &'a str,
        values: BTreeMap<&'a str, String>,
        cloudhsm_commands: Tally,
    },
}

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let CommandArgs {
        world_options,
        operands,
        json,
        rehearse: options,
        ..
    } = command_args;
    let [path, arguments @ ..] = &operands[..] else {
        return Err(Subcommand::Rehearse.usage_error("specify one runbook"));
    };
    let unreadable = |reason| Failure::Usage(format!("{}: {reason}.", path.display()));
    let bytes = input_file::read_bytes(Path::new(path)).map_err(unreadable)?;
    let plan = Plan {
        source: dojo_rehearsal::decode(&bytes).map_err(unreadable)?,
        ..Plan::default()
    };
    let flavour = world_options.flavour;
    let settings = settings(world_options, &options)?;
    let assumptions = assumptions(&options.assumptions, flavour)?;
    let launch = Launch {
        name: Path::new(path)
            .file_name()
            .unwrap_or(path)
            .to_string_lossy()
            .into_owned(),
        arguments: (arguments.iter())
            .map(|it| it.to_string_lossy().into_owned())
            .collect(),
        is_root: options.root,
        files: read_files(&options.files)?,
        ..Launch::default()
    };
    let play = |rehearsal: Result<_, _>| {
        play(
            rehearsal.map_err(unreadable)?,
            launch.clone(),
            &options,
            json,
        )
    };
    let rehearsal = if settings.state.is_none() {
        let mut choices = Choices::default();
        choices.set_preset(settings.preset);
        choices.set_flavour(flavour);
        for (name, value) in &assumptions {
            choices.set(name, value);
        }
        play(Rehearsal::infer(plan, choices, settings.seed_or_random()))?
    } else if assumptions.is_empty() {
        let (handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
        let mut handle = handle.with_old_records().with_backup_contents();
        let change = |lab: &mut Lab| {
            let rehearsal = play(Rehearsal::new(plan, lab.world().clone()))?;
            let mut world = rehearsal.final_world();
            launch.remove_files(&mut world, lab.world());
            lab.set_world(world);
            Ok::<_, Failure>(rehearsal)
        };
        if !options.save {
            handle = handle.without_saving();
        }
        handle.try_update(&mut lab, change)?
    } else {
        return Err(Subcommand::Rehearse.usage_error("--assume can't be used with a state file"));
    };

    report_unused_assumptions(&rehearsal, &assumptions);
    let mut report = Report::of(&rehearsal).accepting(options.accepted.clone());
    if options.cloudhsm_only {
        report = report.cloudhsm_only();
    }
    let mut screen = Screen::new();
    let lines = if json {
        json_lines(&report, &rehearsal)
    } else {
        text_lines(&report, screen.columns().min(WIDTH_MAX))
    };
    screen.print(&escape_bidi(&(lines.join("\n") + "\n")))?;
    Ok(match report.verdict().0 {
        Verdict::Succeeded => 0,
        Verdict::Failed => 1,
        Verdict::Inconclusive => 3,
    })
}

/// Resolves the settings. Only `--state` selects a state file, because `HSM_DOJO_STATE` is often
/// exported for the tools or the PKCS #11 library.
fn settings(world_options: WorldOptions, options: &RehearseOptions) -> Result<Settings, Failure> {
    const IGNORED: &str = "A rehearsal ignores HSM_DOJO_STATE. To start from that file, add \
        --state \"$HSM_DOJO_STATE\"";

    let has_state_option = world_options.state.is_some();
    let mut settings = Settings::new(world_options, None)?;
    if options.save && (options.dry_run || !has_state_option) {
        return Err(Subcommand::Rehearse
            .usage_error("--save needs --state, and can't be used with --dry-run"));
    } else if let Some(path) = settings.state.as_ref().filter(|_| has_state_option) {
        if !fs::metadata(path).is_ok_and(|file| file.len() > 0) {
            let message = format!(
                "{}: this state file is missing or empty. To create one, use hsm-dojo init.",
                path.display()
            );
            return Err(Failure::Usage(escape_control(&message).into_owned()));
        }
    } else {
        match (settings.state.take(), options.dry_run) {
            // The user expects a verdict on that file, so one on an inferred start would mislead.
            (Some(_), true) => return Err(Subcommand::Rehearse.usage_error(IGNORED)),
            (Some(_), false) => print_notice(&format!("{IGNORED}.")),
            (None, true) => print_notice("Ignored --dry-run, which has no effect without --state."),
            (None, false) => {}
        }
    }
    Ok(settings)
}

/// Reads the files for `--file`, by their names in the lab's home directory.
fn read_files(paths: &[PathBuf]) -> Result<BTreeMap<String, Vec<u8>>, Failure> {
    let mut sources = BTreeMap::new();
    let mut files = BTreeMap::new();
    for path in paths {
        let invalid = |reason: &str| {
            let message = format!("--file {}: {reason}.", path.display());
            Failure::Usage(escape_control(&message).into_owned())
        };
        let bytes = input_file::read_regular(path).map_err(|reason| invalid(&reason))?;
        let name = (path.file_name().and_then(OsStr::to_str))
            .ok_or_else(|| invalid("the file's name isn't valid UTF-8"))?;
        if let Some(other) = sources.insert(name, path).filter(|&other| other != path) {
            return Err(invalid(&format!(
                "{} has the same name, and both would go in the home directory. Rename one of them",
                other.display()
            )));
        }
        files.insert(name.to_owned(), bytes);
    }
    Ok(files)
}

/// Parses the `NAME=VALUE` arguments of `option`. Errors don't quote a value, which could be a
/// password.
fn assignments<'a>(
    option: &str,
    arguments: &'a [String],
) -> Result<BTreeMap<&'a str, &'a str>, Failure> {
    let mut values = BTreeMap::new();
    for argument in arguments {
        let (name, value) = argument.split_once('=').ok_or_else(|| {
            Subcommand::Rehearse.usage_error(&format!("{option} takes NAME=VALUE"))
        })?;
        if values.insert(name, value).is_some_and(|old| old != value) {
            return Err(conflict(option, name));
        }
    }
    Ok(values)
}

fn conflict(option: &str, name: &str) -> Failure {
    Subcommand::Rehearse.usage_error(&format!(
        "{option} has two different values for {name:?}. Remove one of them"
    ))
}

/// Parses the arguments of `--assume`, which must agree with the `flavour` from `--host`.
fn assumptions(
    arguments: &[String],
    flavour: Option<Flavour>,
) -> Result<BTreeMap<&str, &str>, Failure> {
    let assumptions = assignments("--assume", arguments)?;
    if let Some((name, _)) = assumptions.iter().find(|(_, value)| value.is_empty()) {
        return Err(
            Subcommand::Rehearse.usage_error(&format!("--assume needs a value for {name:?}"))
        );
    }
    let hosts = assumptions.get("host").zip(flavour);
    if hosts.is_some_and(|(host, flavour)| Flavour::find(host) != Some(flavour)) {
        return Err(Subcommand::Rehearse
            .usage_error("--host and --assume host have different values. Remove one of them"));
    }
    Ok(assumptions)
}

fn report_unused_assumptions(rehearsal: &Rehearsal, requested: &BTreeMap<&str, &str>) {
    for (name, value) in requested {
        let is_in_effect =
            (rehearsal.assumptions().iter()).any(|it| it.name == *name && it.value == *value);
        if !is_in_effect {
            print_notice(&escape_control(&format!(
                "Ignored --assume {name}={value}, which doesn't apply to this runbook's starting \
                 point. The report lists the assumptions in effect."
            )));
        }
    }
}

fn play(
    mut rehearsal: Rehearsal,
    launch: Launch,
    options: &RehearseOptions,
    json: bool,
) -> Result<Rehearsal, Failure> {
    if rehearsal.source() != Source::BashScript && (launch.is_root || !launch.arguments.is_empty())
    {
        return Err(Subcommand::Rehearse
            .usage_error("specify one runbook. Only a Bash script can take arguments or --root"));
    }
    set_values(&mut rehearsal, launch, &options.values)?;
    rehearsal.fill_in_copy_password();
    require_values(&rehearsal, options, json)?;
    run_blocking(dojo_jobs::run, async |runner| {
        while let Some(action) = rehearsal.default_action() {
            let action = if options.cleanup { Action::Run } else { action };
            if rehearsal.advance(action, runner).await.is_err() {
                break;
            }
        }
    });
    Ok(rehearsal)
}

fn set_values(
    rehearsal: &mut Rehearsal,
    mut launch: Launch,
    arguments: &[String],
) -> Result<(), Failure> {
    let placeholders: Vec<_> = rehearsal
        .placeholders(rehearsal.indexes())
        .into_iter()
        .chain(rehearsal.misspelled_variables())
        .cloned()
        .collect();
    let mut filled = BTreeMap::new();
    for (name, value) in assignments("--set", arguments)? {
        let mut named = placeholders
            .iter()
            .filter(|it| it.is_named(name))
            .peekable();
        if Launch::is_variable_name(name) {
            launch.environment.insert(name.to_owned(), value.to_owned());
        }
        if let Some(notice) = rehearsal
            .why_unused(name)
            .filter(|_| named.peek().is_none() && !is_in_a_file(&launch, name))
        {
            print_notice(&notice);
        }
        for placeholder in named {
            // Names that differ in case or punctuation refer to the same placeholder.
            let old = filled.insert(placeholder.key(), value);
            if old.is_some_and(|old| old != value) {
                return Err(conflict("--set", &placeholder.name));
            }
            rehearsal
                .set_value(placeholder, value)
                .map_err(|reason| Subcommand::Rehearse.usage_error(&reason))?;
        }
    }
    rehearsal
        .set_launch(launch)
        .map_err(|reason| Subcommand::Rehearse.usage_error(&reason))
}

/// Returns `true` if one of the user's files mentions `variable`. A script that's sourced or an
/// OpenSSL configuration can read a variable that the runbook doesn't.
fn is_in_a_file(launch: &Launch, variable: &str) -> bool {
    launch.files.values().any(|bytes| {
        String::from_utf8_lossy(bytes)
            .split(|c: char| !c.is_alphanumeric() && c != '_')
            .any(|word| word == variable)
    })
}

fn require_values(
    rehearsal: &Rehearsal,
    options: &RehearseOptions,
    json: bool,
) -> Result<(), Failure> {
    let selected = rehearsal
        .indexes()
        .filter(|&index| options.cleanup || !rehearsal.steps()[index].is_on_request);
    let missing = rehearsal.missing_values(selected);
    if missing.is_empty() {
        return Ok(());
    }
    let mut lines = vec!["nothing was run because the runbook needs these values:".to_owned()];
    for placeholder in missing {
        let name = placeholder
            .variable
            .as_ref()
            .unwrap_or(&placeholder.name)
            .replace(['\'', '='], "");
        let secret = placeholder.is_secret;
        if json {
            Screen::new().print(
                &(saved::write(&Row::MissingValue {
                    name: &name,
                    secret,
                }) + "\n"),
            )?;
        }
        let value = if secret { "MADE-UP-PASSWORD" } else { "VALUE" };
        lines.push(format!("  --set '{}={value}'", escape_control(&name)));
    }
    Err(Failure::Usage(lines.join("\n")))
}

fn json_lines(report: &Report, rehearsal: &Rehearsal) -> Vec<String> {
    let review = report.review();
    let summary = Row::Summary {
        result: report.verdict().0,
        cluster_state: rehearsal.lab().world().cluster.current().state().word(),
        values: report.values(),
        cloudhsm_commands: report.tally(),
    };
    report
        .steps
        .iter()
        .map(Row::Step)
        .chain(review::rows(&review).map(Row::Review))
        .chain(rehearsal.assumptions().iter().map(Row::Assumption))
        .chain(report.sections().into_iter().map(Row::Section))
        .chain([summary])
        .map(|row| saved::write(&row))
        .collect()
}

fn text_lines(report: &Report, width: usize) -> Vec<String> {
    let mut lines = prose::wrap(&report.verdict().1, "", width);
    for section in report.sections() {
        lines.extend([String::new(), section.title.to_owned()]);
        let labels = section.items.iter().map(|item| item.label.len());
        let label_width = labels.max().unwrap_or_default();
        for item in &section.items {
            let mut label = item.label.as_str();
            let mut margin = || format!("  {:label_width$}  ", std::mem::take(&mut label));
            lines.extend(
                item.command
                    .lines()
                    .map(|line| margin() + &escape_control(line)),
            );
            lines.extend(
                item.output
                    .lines()
                    .map(|line| margin() + "| " + &escape_control(line)),
            );
            lines.extend(prose::wrap(&escape_control(&item.text), &margin(), width));
        }
    }
    lines
}
