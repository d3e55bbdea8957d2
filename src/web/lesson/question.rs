//! The form for answering one question.

use dojo_lesson::{Question, QuestionKind, plain_sentence};
use dojo_view::quiz::{self, Feedback};
use web_sys::HtmlElement;
use yew::prelude::*;

use super::prose::{inline_html, paragraph};
use crate::web::{
    browser,
    effects::after_render,
    elements::{button, quiet_button},
    state::{Action, LabHandle},
    ui::{Button, Callout, Tone, Variant},
};

/// The ID of the heading above the form.
pub(super) const HEADING_ID: &str = "quiz-heading";
const SUBMIT_ID: &str = "quiz-submit";

#[derive(PartialEq, Properties)]
pub(super) struct QuestionFormProps {
    pub handle: LabHandle,
    pub question: Question,
    /// Receives the learner's first answer and whether it was right.
    #[prop_or_default]
    pub on_first_try: Callback<(String, bool)>,
    #[prop_or_default]
    pub on_right: Callback<()>,
    /// What a right answer shows instead of the question's explanation, if that's only a clue.
    #[prop_or_default]
    pub conclusion: Option<Html>,
    /// Receives whether the answer was right.
    pub on_next: Callback<bool>,
    pub skip_label: &'static str,
    pub on_skip: Callback<()>,
}

/// The learner's work on one question.
#[derive(Clone, Default, PartialEq)]
struct Response {
    answer: String,
    is_submitted: bool,
}

/// An answer isn't checked until it's submitted, because the arrow keys select each option in turn.
#[function_component]
pub(super) fn QuestionForm(props: &QuestionFormProps) -> Html {
    let question = &props.question;
    let response = use_state_eq(Response::default);
    let has_tried = use_mut_ref(|| false);
    use_typed_answers(&props.handle, question, response.setter());
    let mut feedback = quiz::check(question, &response.answer);
    let has_clue = props.conclusion.is_some();
    if let Some(feedback) = feedback.as_mut().filter(|it| it.correct && has_clue) {
        feedback.explanation.clear();
    }
    let is_right = feedback.as_ref().map(|feedback| feedback.correct);
    let is_done = response.is_submitted && is_right == Some(true);

    let set_response = response.setter();
    let on_answer = Callback::from(move |answer| {
        set_response.set(Response {
            answer,
            is_submitted: false,
        });
    });
    let submit = if is_done {
        props.on_next.reform(|()| true)
    } else {
        let on_first_try = props.on_first_try.clone();
        let on_right = props.on_right.clone();
        let spoken = feedback.as_ref().map_or(ask_again(question), |it| {
            format!("{}. {}", it.verdict(), plain_sentence(&it.explanation))
        });
        let response = response.clone();
        Callback::from(move |()| {
            if let Some(correct) = is_right
                && !has_tried.replace(true)
            {
                on_first_try.emit((response.answer.clone(), correct));
            }
            if is_right == Some(true) {
                on_right.emit(());
            }
            browser::announce(&spoken);
            response.set(Response {
                is_submitted: true,
                ..(*response).clone()
            });
            after_render(|| browser::reveal(".question > .row"));
        })
    };
    // A learning platform's sandboxed frame can block forms, so handle Enter directly.
    let onkeydown = |event: KeyboardEvent| {
        if event.key() == "Enter" && !event.is_composing() {
            submit_answer();
        }
    };
    let label = if is_done { "Continue" } else { "Check answer" };

    html! {
        <div class="question">
            <div {onkeydown}>{ answer_field(question, &response.answer, &on_answer) }</div>
            <div class="quiz-feedback">
                if response.is_submitted {
                    { explanation(question, feedback.as_ref(), props.conclusion.as_ref()) }
                }
            </div>
            <p class="row">
                <Button id={SUBMIT_ID} {label} variant={Variant::Primary} onclick={submit.reform(|_| ())} />
                if response.is_submitted && is_right == Some(false) {
                    { button("Continue", props.on_next.reform(|_| false)) }
                } else if !is_done {
                    { quiet_button(props.skip_label, None, props.on_skip.reform(|_| ())) }
                }
            </p>
        </div>
    }
}

/// Fills in and submits each answer that the learner types at a command prompt.
#[hook]
fn use_typed_answers(handle: &LabHandle, question: &Question, set: UseStateSetter<Response>) {
    let question = use_memo((), |()| question.clone());
    let typed = handle.model().typed_answer(&question);
    let handle = handle.clone();
    use_effect_with((), move |()| {
        handle.dispatch(Action::OpenQuestion(question.clone()));
        move || handle.dispatch(Action::CloseQuestion(question))
    });
    use_effect_with(typed, move |typed| {
        if let Some((_, answer)) = typed.clone() {
            set.set(Response {
                answer,
                is_submitted: false,
            });
            after_render(submit_answer);
        }
    });
}

fn submit_answer() {
    if let Some(button) = browser::element_as::<HtmlElement>(SUBMIT_ID) {
        button.click();
    }
}

fn answer_field(question: &Question, answer: &str, on_answer: &Callback<String>) -> Html {
    let text = inline_html(&question.text);
    let QuestionKind::MultipleChoice(options) = &question.kind else {
        let oninput = on_answer.reform(|event: InputEvent| browser::event_value(&event));
        let kind = if quiz::asks_for_number(question) {
            "number"
        } else {
            "text"
        };
        return html! {
            <label class="field">
                <span class="question-text spoken">{ text }</span>
                <input type={kind} value={answer.to_owned()} autocomplete="off" spellcheck="false" {oninput} />
            </label>
        };
    };
    let options = (1_usize..).zip(options).map(|(number, option)| {
        let checked = answer == number.to_string();
        let onchange = on_answer.reform(move |_| number.to_string());
        html! {
            <label class={classes!("question-option", checked.then_some("selected"))}>
                <input type="radio" name="question" {checked} {onchange} />
                <span>{ inline_html(&option.text) }</span>
            </label>
        }
    });
    html! { <fieldset><legend class="question-text spoken">{ text }</legend>{ for options }</fieldset> }
}

fn ask_again(question: &Question) -> String {
    match question.kind {
        QuestionKind::MultipleChoice(_) => "Choose an answer first, or skip the question.".into(),
        QuestionKind::ShortAnswer { .. } => format!("Enter {}.", quiz::expected_form(question)),
    }
}

fn explanation(
    question: &Question,
    feedback: Option<&Feedback>,
    conclusion: Option<&Html>,
) -> Html {
    let Some(feedback) = feedback else {
        return html! { <p class="help">{ ask_again(question) }</p> };
    };
    let tone = if feedback.correct {
        Tone::Success
    } else {
        Tone::Danger
    };
    let text = match conclusion.filter(|_| feedback.correct) {
        Some(conclusion) => conclusion.clone(),
        None => paragraph(&feedback.explanation),
    };
    html! { <Callout {tone} title={feedback.verdict()}>{ text }</Callout> }
}
