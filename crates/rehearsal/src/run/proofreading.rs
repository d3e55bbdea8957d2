//! Checks the syntax of a command that the rehearsal couldn't get to its tool, by typing it in a
//! separate lab where the tool works.

use dojo_base::{clock::Era, reason::Reason};
use dojo_lab::{Driver, FIRST_TERMINAL, Lab, ReplayRunner, Start, course::Scene};
use dojo_machine::Flavour;
use dojo_world::{Preset, Tool};

use super::{StepRun, coach, routing::start_command, site::Site};
use crate::{Status, invocation::Invocation};

/// The characters that mark a variable or a placeholder, or that can't be quoted simply.
const UNKNOWN: [char; 7] = ['$', '<', '%', '[', '{', '\'', '\n'];

/// How many commands of one statement are checked. Each one needs a new lab.
const CALLS_MAX: usize = 20;

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Reports a CloudHSM command that's wrong as written. Returns `false` if it isn't.
    pub(super) fn report_misspelling(&mut self, site: &Site) -> bool {
        if !site.is_cloudhsm || !site.is_certain {
            return false;
        }
        let era = self.state.lab.world().era();
        let mut calls = site
            .calls
            .iter()
            .filter(|call| site.tool.is_some() || call.is_cloudhsm());
        let mistake = calls.find_map(|call| {
            self.trace.proofread += 1;
            (self.trace.proofread <= CALLS_MAX).then(|| mistake_in(call, site, era))?
        });
        let Some(mistake) = mistake else {
            return false;
        };
        let output = String::new();
        self.report(
            &Site {
                output,
                ..site.clone()
            },
            Status::Failed,
            mistake,
        );
        true
    }
}

fn mistake_in(call: &Invocation, site: &Site, era: Era) -> Option<String> {
    let is_literal = site.is_literal && !call.words.iter().any(|word| word.contains(UNKNOWN));
    match (site.tool, call.program()) {
        (Some(Tool::Cli), _) => try_line(
            &known_part(&call.words, "--help", is_literal),
            site.tool,
            era,
            true,
        ),
        (Some(_), _) => try_line(&call.words.join(" "), site.tool, Era::Y2023, is_literal),
        (None, program @ ("aws" | "cloudhsm-cli")) => {
            let help = if program == "aws" { "help" } else { "--help" };
            let arguments = known_part(call.arguments(), help, is_literal);
            try_line(&format!("{program} {arguments}"), None, era, true)
        }
        _ => None,
    }
}

/// Quotes `words`. If some of the values aren't known, this instead asks for `help` with the
/// subcommand, which fails if that's misspelled.
fn known_part(words: &[String], help: &str, is_literal: bool) -> String {
    let is_known =
        |word: &&String| is_literal || !(word.starts_with('-') || word.contains(UNKNOWN));
    let quoted = words
        .iter()
        .take_while(is_known)
        .map(|word| format!("'{word}'"));
    let words: Vec<_> = quoted
        .chain((!is_literal).then(|| help.to_owned()))
        .collect();
    words.join(" ")
}

fn try_line(line: &str, tool: Option<Tool>, era: Era, has_real_values: bool) -> Option<String> {
    let preset = if era == Era::Y2023 {
        Preset::Keys
    } else {
        Preset::ActiveCluster
    };
    let mut setup = vec!["PATH=$PATH:/opt/cloudhsm/bin"];
    setup.extend((tool == Some(Tool::Kmu)).then_some("sudo service cloudhsm-client start"));
    setup.extend(tool.map(|tool| start_command(tool, Flavour::Linux)));

    let mut lab = Lab::new(Start::sandbox(preset, Flavour::Linux, 0), None);
    lab.run_jobs_with(None);
    for text in setup.into_iter().chain([line]) {
        lab.collect_events();
        Driver::line(&lab, FIRST_TERMINAL, text).finish(&mut lab);
    }
    let events = lab.collect_events();
    if coach::rejections(&events).any(|it| it.reason == Reason::NotSimulated) {
        return None;
    }
    let rejection = coach::rejections(&events).find(|it| {
        it.program != "shell"
            && (coach::is_misspelled(it) || (coach::is_always_wrong(it) && has_real_values))
    })?;
    coach::explain(
        rejection,
        &events,
        &Scene::new(lab.world(), lab.session(FIRST_TERMINAL)),
    )
}
