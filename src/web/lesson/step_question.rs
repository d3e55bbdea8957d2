//! Asks about a step's output before the lesson explains it. The answer isn't graded.

use dojo_lab::Input;
use dojo_view::quiz;
use yew::prelude::*;

use super::{
    question::{HEADING_ID, QuestionForm},
    steps::explanation,
};
use crate::web::{
    browser,
    effects::{after_render, reveal_current_step},
    state::LabHandle,
    terminal,
};

/// Shows the last completed step's question until it's answered or skipped, and then `result`, which
/// explains the answer.
pub(crate) fn ask_before(handle: &LabHandle, result: Html) -> Html {
    let lab = handle.model().lab();
    let Some(step) = dojo_view::last_completed_step(lab) else {
        return result;
    };
    let Some(question) = quiz::step_question(lab, step) else {
        return result;
    };
    let conclusion = explanation(handle, step).unwrap_or_default();
    let has_output = handle.terminal().screen.prompt().is_some();
    let is_answered = lab.progress().is_some_and(|it| it.has_answered(&step.id));
    let on_answered = {
        let (handle, id) = (handle.clone(), step.id.clone());
        Callback::from(move |()| handle.input(Input::Answered(id.clone())))
    };
    html! {
        <StepQuestion
            key={&*step.id}
            handle={handle.clone()}
            {question}
            {conclusion}
            {has_output}
            {is_answered}
            {on_answered}
            {result}
        />
    }
}

#[derive(PartialEq, Properties)]
struct StepQuestionProps {
    handle: LabHandle,
    question: dojo_lesson::Question,
    conclusion: Html,
    /// A step can be completed before its command has finished printing.
    has_output: bool,
    is_answered: bool,
    on_answered: Callback<()>,
    result: Html,
}

#[function_component]
fn StepQuestion(props: &StepQuestionProps) -> Html {
    // The answer is in the step's output, so it mustn't follow later changes to the lab.
    let question = use_memo((), |()| props.question.clone());
    // A right answer stays in view until the learner continues.
    let is_open = use_state_eq(|| !props.is_answered);
    use_effect_with(*is_open && props.has_output, |&shows_output| {
        if shows_output {
            after_render(terminal::show_latest_output);
        }
        move || {
            if shows_output {
                after_render(terminal::show_prompt);
            }
        }
    });
    if !*is_open {
        return props.result.clone();
    }
    let on_answered = props.on_answered.clone();
    let close = Callback::from(move |has_read_explanation| {
        on_answered.emit(());
        is_open.set(false);
        let first = if has_read_explanation {
            ".lesson-now h2"
        } else {
            ".step-result summary, .lesson-now h2"
        };
        after_render(move || _ = browser::focus_first(first));
        reveal_current_step();
    });
    html! {
        <section class="quiz step-question" aria-labelledby={HEADING_ID}>
            <h2 id={HEADING_ID} class="spoken" tabindex="-1">{ "Before you continue" }</h2>
            <QuestionForm
                handle={props.handle.clone()}
                question={(*question).clone()}
                conclusion={props.conclusion.clone()}
                on_right={props.on_answered.clone()}
                on_next={close.clone()}
                skip_label="Skip the question"
                on_skip={close.reform(|()| false)}
            />
            <p class="help">{ "Use the terminal and what you've learned. This isn't graded." }</p>
        </section>
    }
}
