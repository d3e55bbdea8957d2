//! Checks the syntax of a command that the rehearsal couldn't get to its tool, by typing it in a
//! separate lab where the tool works.

use dojo_base::{clock::Era, event::Rejection, reason::Reason};
use dojo_cluster::cloudhsm_cli;
use dojo_lab::{Driver, FIRST_TERMINAL, Lab, ReplayRunner, Start, course::Scene};
use dojo_machine::Flavour;
use dojo_world::{Preset, Tool};

use super::{StepRun, blame::Diagnosis, coach, routing, site::Site};
use crate::{Status, invocation::Invocation, spelling::is_near};

/// The characters that mark a variable or a placeholder, or that can't be quoted simply.
const UNKNOWN: [char; 7] = ['$', '<', '%', '[', '{', '\'', '\n'];

/// How many commands of one statement are checked. Each one needs a new lab.
const CALLS_MAX: usize = 200;

/// The programs in `/opt/cloudhsm/bin` that runbooks use most.
const PROGRAMS: [&str; 5] = [
    "cloudhsm-cli",
    "cloudhsm_mgmt_util",
    "configure-cli",
    "configure-pkcs11",
    "key_mgmt_util",
];

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Says what's wrong with a CloudHSM command as it's written, if anything.
    pub(super) fn misspelling(&mut self, site: &Site) -> Option<Diagnosis> {
        if !site.is_cloudhsm || !site.is_certain || self.step.is_guess {
            return None;
        }
        let era = self.state.lab.world().era();
        let is_checked = |call: &&Invocation| site.tool.is_some() || is_meant_for_cloudhsm(call);
        let checked = &mut self.trace.proofread;
        site.calls.iter().filter(is_checked).find_map(|call| {
            if checked.len() == CALLS_MAX && !checked.contains_key(&call.words) {
                let text = "This statement has too many commands to check, so split it up.";
                return Some(Diagnosis {
                    status: Status::Inconclusive,
                    ..Diagnosis::certain(text)
                });
            }
            // A cleanup section can be newer than the commands that the era was guessed from.
            let mistake = checked.entry(call.words.clone()).or_insert_with(|| {
                mistake_in(call, site, era)
                    .filter(|_| era == Era::Y2026 || mistake_in(call, site, Era::Y2026).is_some())
            });
            mistake.clone().map(Diagnosis::certain)
        })
    }
}

fn intended_program(name: &str) -> Option<&'static str> {
    let is_typo = |known: &&str| !PROGRAMS.contains(&name) && is_near(known, name);
    PROGRAMS.into_iter().find(is_typo)
}

/// Returns `true` for a CloudHSM command, even if its program or service is misspelled.
pub(super) fn is_meant_for_cloudhsm(call: &Invocation) -> bool {
    let service = call.arguments().first().filter(|_| call.program() == "aws");
    call.is_cloudhsm()
        || service.is_some_and(|it| is_near(it, "cloudhsmv2"))
        || intended_program(call.program()).is_some()
}

/// Returns `true` if `word` is a variable, a placeholder, or a file that the separate lab lacks.
fn is_unknown(word: &str) -> bool {
    word.contains(UNKNOWN) || regex!(r"YOUR[_-]|\.\.\.|…|fileb?://").is_match(word)
}

fn mistake_in(call: &Invocation, site: &Site, era: Era) -> Option<String> {
    let is_literal = site.is_literal && !call.words.iter().any(|word| is_unknown(word));
    let (program, words) = match (site.tool, call.program()) {
        (Some(Tool::Cli), _) => ("", &call.words[..]),
        (Some(_), _) => {
            let mut lab = new_lab(site.tool, Era::Y2023);
            let is_wrong = if is_literal {
                coach::is_always_wrong
            } else {
                coach::is_misspelled
            };
            return try_line(&mut lab, &call.words.join(" "), is_wrong);
        }
        (None, program @ ("aws" | "cloudhsm-cli" | "configure-cli")) => (program, call.arguments()),
        (None, program) => {
            let meant = intended_program(program)?;
            return Some(format!(
                "There's no program named `{program}`. Did you mean `{meant}`?"
            ));
        }
    };
    let mut lab = new_lab(site.tool, era);
    if is_literal {
        // A configure tool's other errors depend on the cluster.
        let is_wrong: fn(&Rejection) -> bool = match program {
            "configure-cli" => |it| it.reason == Reason::Usage,
            _ => coach::is_always_wrong,
        };
        return try_line(&mut lab, &format!("{program} {}", quoted(words)), is_wrong);
    }

    // Without the values, only the names of the subcommand and its options can be checked.
    let words = without_global_options(words);
    let end = words
        .iter()
        .position(|word| word.starts_with('-') || is_unknown(word));
    let (subcommand, rest) = words.split_at(end.unwrap_or(words.len()));
    let start = format!("{program} {}", quoted(subcommand));
    let help = if program == "aws" { "help" } else { "--help" };
    let mistake = try_line(&mut lab, &format!("{start} {help}"), coach::is_always_wrong);
    if mistake.is_some() || !rest.first().is_some_and(|word| word.starts_with('-')) {
        return mistake;
    }
    let mut options = rest.iter().filter_map(|word| {
        let found = regex!(r"^--([a-z][a-z\d-]*)(=|$)").captures(word)?;
        Some(found.get(1)?.as_str())
    });
    match program {
        "aws" => {
            // The AWS CLI complains about a missing option before an unknown one.
            let options: String = options.map(|name| [" --", name, "=x"].concat()).collect();
            try_line(&mut lab, &(start + &options), |it| {
                it.reason == Reason::UnknownOption
            })
        }
        "configure-cli" => None,
        _ => {
            let mut spec = &cloudhsm_cli::table::ROOT;
            for name in subcommand {
                spec = spec.find(name)?;
            }
            // The lab doesn't list the options of what it doesn't simulate.
            if spec.options.is_empty() || call.mentions("ksp-key-reference") {
                return None;
            }
            let name = options.find(|name| {
                let line = format!("{start} --{name}=x --help");
                spec.options.iter().all(|it| it.name != *name)
                    && *name != "help"
                    && try_line(&mut lab, &line, coach::is_always_wrong).is_some()
            })?;
            Some(format!(
                "`{}` has no option named `--{name}`.",
                subcommand.join(" ")
            ))
        }
    }
}

/// Drops any options that come before the subcommand, along with their values.
fn without_global_options(words: &[String]) -> &[String] {
    let is_group = |word: &String| {
        ["cloudhsmv2", "kms"].contains(&word.as_str())
            || cloudhsm_cli::table::ROOT.find(word).is_some()
    };
    match words {
        [first, ..] if first.starts_with('-') => {
            &words[words.iter().position(is_group).unwrap_or(words.len())..]
        }
        _ => words,
    }
}

fn quoted(words: &[String]) -> String {
    let words: Vec<_> = words.iter().map(|word| format!("'{word}'")).collect();
    words.join(" ")
}

/// Creates a lab that's at the prompt of `tool`, or of the shell.
fn new_lab(tool: Option<Tool>, era: Era) -> Lab {
    let preset = if era == Era::Y2023 {
        Preset::Keys
    } else {
        Preset::ActiveCluster
    };
    let mut setup = vec![routing::path_command(Flavour::Linux)];
    setup.extend((tool == Some(Tool::Kmu)).then_some("sudo service cloudhsm-client start"));
    setup.extend(tool.map(|tool| routing::start_command(tool, Flavour::Linux)));

    let mut lab = Lab::new(Start::sandbox(preset, Flavour::Linux, 0), None);
    lab.run_jobs_with(None);
    for line in setup {
        Driver::line(&lab, FIRST_TERMINAL, line).finish(&mut lab);
    }
    lab
}

/// Enters `line`, and explains its error if that passes `is_wrong`.
fn try_line(lab: &mut Lab, line: &str, is_wrong: fn(&Rejection) -> bool) -> Option<String> {
    lab.collect_events();
    Driver::line(lab, FIRST_TERMINAL, line.trim_start()).finish(lab);
    let events = lab.collect_events();
    if coach::rejections(&events).any(|it| it.reason == Reason::NotSimulated) {
        return None;
    }
    // A configure tool's errors are reported as the shell's.
    let is_tools = |it: &Rejection| it.program != "shell" || it.command == "configure-cli";
    let rejection = coach::rejections(&events).find(|it| is_tools(it) && is_wrong(it))?;
    let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
    let explanation = coach::explain(rejection, &events, &scene);
    Some(explanation.unwrap_or_else(|| "The arguments don't match the command's syntax.".into()))
}
