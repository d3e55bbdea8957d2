//! Runs a scenario's scripts on a copy of the lab, to see whether they work now.

use dojo_base::{
    console::{Console, Effect},
    event::ToolEvent,
};
use dojo_lesson::Lesson;
use dojo_world::World;

use crate::staging;

/// Returns `true` if the script `name` uses an HSM tool and gets no error.
pub(super) fn works(name: &str, world: &World) -> bool {
    let mut console = Console::default();
    staging::run_script(&[format!("bash {name}")], &mut world.clone(), &mut console);
    let (effects, events) = console.into_parts();
    // Cryptography can't finish here, but a tool asks for it only after its checks have passed.
    let mut has_worked = effects.iter().any(|it| matches!(it, Effect::RunJob(_)));
    for event in events {
        match event {
            ToolEvent::ScriptRanTool { status: 0, .. } => has_worked = true,
            ToolEvent::ScriptRanTool { .. } | ToolEvent::CommandRejected(_) => return false,
            _ => {}
        }
    }
    has_worked
}

/// Returns `true` if one of the lesson's goals asks for a run of the script `name`.
pub(super) fn is_goal(name: &str, lesson: &Lesson) -> bool {
    let goals = lesson.steps.iter().flat_map(|step| step.conditions());
    let mut fields = (goals.flat_map(|goal| goal.event_patterns())).flat_map(|event| &event.fields);
    fields.any(|(field, value)| field == "script" && value == name)
}
