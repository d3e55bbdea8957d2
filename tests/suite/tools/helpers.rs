//! Helpers shared by the tool tests.

use dojo_cluster::cloud::Fault;
use dojo_lab::Input;
use dojo_world::{NodeChange, World};

use crate::support::{StandaloneTool, Terminal};

/// Types `line` and returns its output, without the echo or the next prompt.
pub(crate) fn output_of(terminal: &mut Terminal, line: &str) -> String {
    terminal.screen.clear();
    terminal.play(&[line]);
    let (_echo, output) = terminal.screen.split_once('\n').unwrap();
    output.strip_suffix(&terminal.prompt()).unwrap().to_owned()
}

/// Applies `fault` to the HSM at `address`, as a learner would from the Faults tab.
pub(crate) fn set_fault(terminal: &mut Terminal, address: &str, fault: Fault) {
    terminal.apply(Input::Fault {
        address: address.to_owned(),
        change: NodeChange::Faults(vec![fault]),
    });
}

pub(crate) fn enter_lines(tool: &mut StandaloneTool, world: &mut World, lines: &[&str]) {
    for line in lines {
        tool.enter(world, line);
    }
}

/// Returns the reason ID, such as `max-users`, of each rejection that `tool` has reported.
pub(crate) fn rejection_reasons(tool: &StandaloneTool) -> Vec<&str> {
    tool.rejections()
        .map(|rejection| rejection.reason.id())
        .collect()
}

/// Formats an error response exactly as CloudHSM CLI prints it.
pub(crate) fn cli_error(message: &str) -> String {
    format!("{{\n  \"error_code\": 1,\n  \"data\": \"{message}\"\n}}\n")
}
