//! Checks the syntax of a command that the rehearsal couldn't get to its tool, by typing it in a
//! separate lab where the tool works.

use dojo_lab::{
    course::Scene,
    lab::{Driver, FIRST_TERMINAL, Lab, Start},
};
use dojo_world::host::{Flavour, Preset, Tool};

use super::{coach, routing::start_command};
use crate::syntax;

/// The characters that mark a variable, a placeholder, or Windows syntax.
const UNKNOWN: [char; 6] = ['$', '<', '%', '[', '{', '^'];

/// If some of a command's values aren't known, returns a request for help with the part before
/// them, which fails if that part is misspelled.
fn outline(line: &str, tool: Option<Tool>) -> Option<String> {
    let calls = syntax::invocations(line);
    let call = calls
        .iter()
        .find(|call| tool.is_some() || call.is_cloudhsm())
        .filter(|_| line.contains(UNKNOWN))?;
    let help = match (tool, call.program()) {
        (None, "aws") => "help",
        (Some(Tool::Cli), _) | (None, "cloudhsm-cli") => "--help",
        _ => return None,
    };
    let is_subcommand = |word: &&str| {
        !word.starts_with('-') && word.chars().all(|c| c.is_alphanumeric() || c == '-')
    };
    let subcommands: Vec<_> = call
        .arguments()
        .iter()
        .map(String::as_str)
        .take_while(is_subcommand)
        .collect();
    Some(format!(
        "{} {} {help}",
        call.program(),
        subcommands.join(" ")
    ))
}

/// Explains why `line` is wrong as written, if it is. `tool` is `None` for a shell command.
pub(super) fn mistake_in(line: &str, tool: Option<Tool>) -> Option<String> {
    let outline = outline(line, tool);
    let has_unknown_values = outline.is_none() && line.contains(UNKNOWN);
    let line = outline.as_deref().unwrap_or(line);
    let mut setup = vec!["PATH=$PATH:/opt/cloudhsm/bin"];
    let preset = match tool {
        Some(Tool::Cmu | Tool::Kmu) => {
            setup.push("sudo service cloudhsm-client start");
            Preset::Keys
        }
        Some(_) => Preset::ActiveCluster,
        None => {
            // Anything more than one CloudHSM command might not finish.
            let calls = syntax::invocations(line);
            matches!(&calls[..], [call] if call.is_cloudhsm()).then_some(Preset::ActiveCluster)?
        }
    };
    setup.extend(tool.map(|tool| start_command(tool, Flavour::Linux)));

    let mut lab = Lab::new(Start::sandbox(preset, Flavour::Linux, 0), None);
    lab.run_jobs_with(None);
    let type_in = |lab: &mut Lab, text| _ = Driver::line(lab, FIRST_TERMINAL, text).finish(lab);
    for text in setup {
        type_in(&mut lab, text);
    }
    lab.collect_events();
    for text in line.lines() {
        type_in(&mut lab, text);
    }
    let events = lab.collect_events();
    let rejection = coach::rejections(&events).find(|it| {
        it.program != "shell"
            && (coach::is_misspelled(it) || (coach::is_always_wrong(it) && !has_unknown_values))
    })?;
    coach::explain(
        rejection,
        &events,
        &Scene::new(lab.world(), lab.session(FIRST_TERMINAL)),
    )
}
