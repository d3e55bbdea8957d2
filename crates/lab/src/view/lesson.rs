//! Texts about a lesson that every front end shows.

use crate::{
    course::{Inline, StepState},
    lab::Lab,
};

/// Title of the hint that explains where the learner is.
pub const SITUATION: &str = "Where things stand";

/// What is said in place of what the current step asks the learner to find out.
pub const CONCEALED: &str =
    "This information is hidden for now so that you can work it out yourself.";

/// Title of what is missing of a step.
pub const MISSING: &str = "Still to do:";

/// Title of the text of a step that was reached before its turn.
pub const AHEAD: &str = "You completed this step early. Here are its instructions for reference:";

/// Title of the findings of a drill.
pub const FINDINGS: &str = "What was wrong";

/// Returns the position of the current step, such as "Step 2 of 6"; `None` if no step is left.
pub fn step_position(lab: &Lab) -> Option<String> {
    let steps = lab.steps();
    let index = steps
        .iter()
        .position(|(_, state)| *state == StepState::Current)?;
    Some(format!("Step {} of {}", index + 1, steps.len()))
}

/// Returns a sentence of a lesson without any marks.
pub fn plain_sentence(said: &[Inline]) -> String {
    let words = |inline: &Inline| match inline {
        Inline::Words(text)
        | Inline::Code(text)
        | Inline::Strong(text)
        | Inline::Emphasis(text) => text.clone(),
    };
    said.iter().map(words).collect()
}
