//! How a lesson ends: its questions, one at a time, and then its summary.

use std::{collections::BTreeMap, sync::OnceLock};

use dojo_lesson::Question;
use dojo_view::quiz;
use yew::prelude::*;

use super::{
    question::{HEADING_ID, QuestionForm},
    summary::summary,
};
use crate::web::{
    effects::{focus_after_render, reveal_current_step},
    elements::quiet_button,
    state::LabHandle,
    storage,
};

/// Whether the first try at each question was right, by the question's ID.
type Answers = BTreeMap<String, bool>;

type AnswerObserver = fn(&LabHandle, &Question, &str);

static OBSERVER: OnceLock<AnswerObserver> = OnceLock::new();

/// Registers a function that receives the first answer each time a closing question is asked. Only
/// the first call has any effect.
pub(crate) fn set_answer_observer(observer: AnswerObserver) {
    _ = OBSERVER.set(observer);
}

/// Renders everything below a completed lesson's heading. Call this only through
/// [`deferred`](crate::web::deferred), to keep it out of the first download.
pub(crate) fn ending(handle: &LabHandle) -> Html {
    html! { <Ending handle={handle.clone()} /> }
}

#[derive(PartialEq, Properties)]
struct EndingProps {
    handle: LabHandle,
}

/// One pass through some of the questions. It's over when `position` is past the last one.
#[derive(Clone)]
struct Round {
    questions: Vec<Question>,
    position: usize,
}

#[function_component]
fn Ending(EndingProps { handle }: &EndingProps) -> Html {
    let lab = handle.model().lab();
    let lesson_id = lab.lesson().map_or("", |lesson| &lesson.id).to_owned();
    let all = quiz::questions(lab);
    let answers = use_mut_ref(|| storage::read_progress().0.lesson(&lesson_id).answers);
    let round = use_state(|| Round {
        questions: not_yet_right(&all, &answers.borrow()),
        position: 0,
    });
    let go_to = |questions: &[Question], position| {
        let set_round = round.setter();
        let questions = questions.to_vec();
        Callback::from(move |()| {
            let questions = questions.clone();
            set_round.set(Round {
                questions,
                position,
            });
            focus_after_render([HEADING_ID, "lesson-result-title"]);
            reveal_current_step();
        })
    };

    let Some(question) = round.questions.get(round.position) else {
        let answers = answers.borrow();
        let right = all.len() - not_yet_right(&all, &answers).len();
        let has_answered = all.iter().any(|it| answers.contains_key(&it.id));
        let score = has_answered.then(|| format!("{right} of {} correct", all.len()));
        let on_again = go_to(&all, 0).reform(|_| ());
        let again = (!all.is_empty()).then(|| quiet_button("Answer the questions", None, on_again));
        return summary(handle, score, again);
    };

    let on_first_try = {
        let handle = handle.clone();
        let id = question.id.clone();
        let question = question.clone();
        move |(answer, correct): (String, bool)| {
            if let Some(observer) = OBSERVER.get() {
                observer(&handle, &question, &answer);
            }
            answers.borrow_mut().insert(id.clone(), correct);
            storage::save_answer(&lesson_id, &id, correct);
        }
    };
    let position = format!("{} of {}", round.position + 1, round.questions.len());
    // After the first question, the heading is read because it takes the focus.
    let class = (round.position == 0).then_some("spoken");
    html! {
        <div class="quiz">
            <h3 id={HEADING_ID} {class} tabindex="-1">
                { quiz::HEADING }<span class="visually-hidden">{ ", " }</span>
                <span class="help">{ position }</span>
            </h3>
            <div>
                <QuestionForm
                    key={&*question.id}
                    handle={handle.clone()}
                    question={question.clone()}
                    {on_first_try}
                    on_next={go_to(&round.questions, round.position + 1).reform(|_| ())}
                    skip_label="Skip the questions"
                    on_skip={go_to(&[], 0)}
                />
            </div>
        </div>
    }
}

fn not_yet_right(questions: &[Question], answers: &Answers) -> Vec<Question> {
    let is_open = |question: &&Question| answers.get(&question.id) != Some(&true);
    questions.iter().filter(is_open).cloned().collect()
}
