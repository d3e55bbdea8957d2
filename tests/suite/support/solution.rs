//! The solution of a lesson as a person types it, for tests of front ends. The journeys use this file, too.

use std::rc::Rc;

use hsm_dojo::{
    course::{self, Exercise, Scene},
    lab::{Effect, FIRST_TERMINAL, Input, Lab, Start, TerminalId},
};

/// A line with its terminal and the prompts around it.
pub struct Typing {
    pub terminal: TerminalId,
    pub before: String,
    pub line: String,
    pub after: String,
}

/// Plays a lesson in a lab that is never saved, and returns what was typed.
pub fn solution(id: &str) -> Vec<Typing> {
    let lesson = Rc::new(course::built_in(id).unwrap());
    let mut lab = Lab::new(
        Start::lesson(Exercise::find(id).unwrap(), 1).unwrap(),
        Some(lesson.clone()),
    );
    let mut typed = Vec::new();
    for line in lesson.steps.iter().flat_map(|step| &step.solution) {
        let line = course::filled(
            line,
            &Scene {
                world: lab.world(),
                session: lab.session(FIRST_TERMINAL),
            },
        );
        let (terminal, line) = lab.place_line(FIRST_TERMINAL, &line).unwrap();
        let before = lab.prompt(terminal).unwrap().text;
        let mut effects = lab.apply(lab.world().clock, terminal, Input::Line(line.to_owned()));
        while let Some(Effect::WakeAt(at)) = effects.pop() {
            effects = lab.apply(at, terminal, Input::Tick);
        }
        typed.push(Typing {
            terminal,
            before,
            line: line.to_owned(),
            after: lab.prompt(terminal).unwrap().text,
        });
    }
    assert!(lab.is_complete(), "{id}");
    typed
}
