//! Asks what a diagnostic step showed before the lesson explains it. The answer isn't recorded.

use yew::prelude::*;

use super::question::{HEADING_ID, QuestionForm};
use crate::{
    view::{self, quiz},
    web::{browser, effects::after_render, state::LabHandle},
};

/// Shows the last completed step's question instead of `rest` until it's answered or skipped. `rest`
/// includes the next step, whose instructions often depend on the answer.
pub(crate) fn ask_before(handle: &LabHandle, rest: Html) -> Html {
    let lab = handle.model().lab();
    let Some(step) = view::last_completed_step(lab) else {
        return rest;
    };
    match quiz::step_question(lab, step) {
        Some(question) => html! { <StepQuestion key={&*step.id} {question} {rest} /> },
        None => rest,
    }
}

#[derive(PartialEq, Properties)]
struct StepQuestionProps {
    question: quiz::Question,
    rest: Html,
}

#[function_component]
fn StepQuestion(StepQuestionProps { question, rest }: &StepQuestionProps) -> Html {
    // The answer is in the step's output, so it mustn't follow later changes to the lab.
    let question = use_memo((), |()| question.clone());
    let is_open = use_state_eq(|| true);
    if !*is_open {
        return rest.clone();
    }
    let close = Callback::from(move |()| {
        is_open.set(false);
        // The explanation is the answer, so it comes first even if the next step doesn't fit.
        after_render(|| {
            browser::focus_first(".step-result summary, .lesson-now h2");
            browser::scroll_into_view("current-step");
        });
    });
    html! {
        <section class="quiz step-question" aria-labelledby={HEADING_ID}>
            <h2 id={HEADING_ID} class="spoken" tabindex="-1">{ "What did you find?" }</h2>
            <QuestionForm
                question={(*question).clone()}
                has_clue=true
                on_next={close.clone()}
                skip_label="Skip the question"
                on_skip={close}
            />
            <p class="help">{ "The answer is in the terminal's output. This isn't graded." }</p>
        </section>
    }
}
