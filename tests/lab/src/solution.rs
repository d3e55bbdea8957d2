//! Expands a lesson's solution into the exact lines to type, for front-end and end-to-end tests.

use std::rc::Rc;

use dojo_lab::{
    Driver, FIRST_TERMINAL, Lab, Start, TerminalId,
    course::{self, Exercise, Scene},
};

/// One line of a solution, with its placeholders filled in.
pub struct SolutionLine {
    pub terminal: TerminalId,
    /// The prompt shown before the line is typed.
    pub prompt_before: String,
    pub line: String,
    /// The prompt that appears once the line has been processed.
    pub prompt_after: String,
    /// Whether a reload after this line would cancel its command, which has a password.
    pub is_canceled_by_reload: bool,
}

/// Completes the built-in lesson `id` in a scratch lab and returns the lines that were typed.
pub fn solution(id: &str) -> Vec<SolutionLine> {
    let lesson = Rc::new(course::built_in(id).unwrap());
    let start = Start::lesson(Exercise::find(id).unwrap(), 1).unwrap();
    let mut lab = Lab::new(start, Some(lesson.clone()));

    let mut typed = Vec::new();
    for template in lesson.steps.iter().flat_map(|step| &step.solution) {
        let scene = Scene::new(lab.world(), lab.session(FIRST_TERMINAL));
        let expanded = course::expand_placeholders(template, &scene);
        let (terminal, line) = lab.route_line(FIRST_TERMINAL, &expanded).unwrap();
        let prompt_before = lab.prompt(terminal).unwrap().text;

        Driver::line(&lab, terminal, line).finish(&mut lab);

        let reopened = crate::load_lab(&lab.save()).unwrap();
        typed.push(SolutionLine {
            terminal,
            prompt_before,
            line: line.to_owned(),
            prompt_after: lab.prompt(terminal).unwrap().text,
            is_canceled_by_reload: (reopened.terminals()).any(|id| reopened.prompt(id).is_none()),
        });
    }
    assert!(lab.is_complete(), "{id}");
    typed
}
