//! Runs a scenario's scripts on a copy of the lab, to see whether they work now.

use dojo_base::{console::Console, event::ToolEvent, program::Waiting};
use dojo_world::World;

use crate::staging;

/// Returns `true` if the script `name` uses an HSM tool and gets no error.
pub(super) fn works(name: &str, world: &World) -> bool {
    let mut console = Console::default();
    let mut world = world.clone();
    let session = staging::run_script(&[format!("bash {name}")], &mut world, &mut console);
    let (_, events) = console.into_parts();
    // Cryptography can't finish here, but a tool asks for it only after its checks have passed.
    let mut has_worked = matches!(session.waiting(&world), Some(Waiting::Job(_)));
    for event in events {
        match event {
            ToolEvent::ScriptRanTool { status: 0, .. } => has_worked = true,
            ToolEvent::ScriptRanTool { .. } | ToolEvent::CommandRejected(_) => return false,
            _ => {}
        }
    }
    has_worked
}
