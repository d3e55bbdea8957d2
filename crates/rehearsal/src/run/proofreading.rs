//! Checks the syntax of a command that the rehearsal couldn't get to its tool, by typing it in a
//! separate lab where the tool works.

use dojo_base::{clock::Era, reason::Reason};
use dojo_lab::{
    course::Scene,
    lab::{Driver, FIRST_TERMINAL, Lab, Start},
};
use dojo_world::host::{Flavour, Preset, Tool};

use super::{State, coach, routing::start_command};
use crate::syntax::{self, Invocation};

/// The characters that mark a variable or a placeholder, or that can't be quoted simply.
const UNKNOWN: [char; 7] = ['$', '<', '%', '[', '{', '\'', '\n'];

/// How many commands of one loop or function are checked. Each one needs a new lab.
const CALLS_MAX: usize = 20;

/// Explains why `text` is wrong as written, if it is. `tool` is `None` for a shell command.
pub(super) fn mistake_in(text: &str, tool: Option<Tool>, state: &State) -> Option<String> {
    let era = state.lab.world().era();
    let calls = match tool {
        Some(Tool::Cli) => syntax::invocations(&format!("cloudhsm-cli {text}")),
        Some(_) => {
            return try_line(
                text.trim_end(),
                tool,
                Era::Y2023,
                !text.trim_end().contains(UNKNOWN),
            );
        }
        None => state.indirect.cloudhsm_calls(text),
    };
    calls.iter().take(CALLS_MAX).find_map(|call| {
        let line = known_part(call)?;
        match tool {
            Some(_) => try_line(line.strip_prefix("cloudhsm-cli ")?, tool, era, true),
            None => try_line(&line, None, era, true),
        }
    })
}

/// Returns the command, or if some of its values aren't known, a request for help with its
/// subcommand, which fails if that's misspelled.
fn known_part(call: &Invocation) -> Option<String> {
    let help = match call.program() {
        "aws" => "help",
        "cloudhsm-cli" => "--help",
        _ => return None,
    };
    let arguments = call.arguments().iter();
    let words: Vec<_> = if arguments.clone().any(|word| word.contains(UNKNOWN)) {
        let subcommands =
            arguments.take_while(|word| !word.starts_with('-') && !word.contains(UNKNOWN));
        subcommands
            .map(|word| format!("'{word}'"))
            .chain([help.to_owned()])
            .collect()
    } else {
        arguments.map(|word| format!("'{word}'")).collect()
    };
    Some(format!("{} {}", call.program(), words.join(" ")))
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
    if coach::rejections(&events).any(|it| it.reason == Reason::NotSimulated.id()) {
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
