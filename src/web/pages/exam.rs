//! The exam page. It shows the rules first, then the lab with a countdown. When the exam ends, it
//! redirects to the result page.

use std::rc::Rc;

use dojo_lab::course::Exercise;
use dojo_lesson::Lesson;
use gloo::timers::callback::Interval;
use yew::prelude::*;

use crate::web::{
    addresses::{self, LabAddress},
    browser,
    effects::after_render,
    elements::{description_list, page, primary_button, text_element},
    storage::{self, ExamSession},
    ui::{Badge, Callout, Card, ConfirmButton, Icon, Tone, Variant},
};

/// How often the countdown checks the time. Checking only once per second would occasionally make
/// the display skip a second.
pub(super) const TICK_MILLIS: u32 = 250;

/// The countdown's warnings, as `(seconds remaining, wording)`. Sorted in ascending order.
const WARNINGS: [(u64, &str); 3] = [(20, "20 seconds"), (60, "1 minute"), (300, "5 minutes")];

/// The rules that follow the time limit, as `(summary, details)` pairs.
const RULES: [(&str, &str); 3] = [
    (
        "One attempt",
        "Only your first attempt counts. Choose \"Submit\" when you're finished. If time runs out, \
         the exam is submitted automatically.",
    ),
    (
        "No hints or undo",
        "Hints, coaching tips, \"Show me,\" and \"Undo\" are turned off. As on a real HSM, you \
         can't take back a command.",
    ),
    (
        "Send your result",
        "After the exam, enter your name and download a result file to send to your instructor.",
    ),
];

const PASSWORD_WARNING: &str = "The result file includes everything you type, along with your \
    earlier attempts at this exercise, so use only made-up passwords.";

const RETAKE_WARNING: &str = "This exercise has already been taken as an exam in this browser. \
    Only the first exam attempt counts. If you take the exam again, your new attempt is listed in \
    the result but doesn't replace the first one.";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ExamPageProps {
    pub address: LabAddress,
    /// The exam's total time limit, in minutes.
    pub minutes: u32,
    pub lesson: Rc<Lesson>,
    /// The lab page to show while the exam is in progress.
    pub workspace: Html,
}

#[function_component]
pub(crate) fn ExamPage(props: &ExamPageProps) -> Html {
    let address = props.address;
    let minutes = props.minutes;
    let rerender = use_force_update();
    let seconds_left = ExamSession::seconds_left(address);

    let result_url = addresses::result_hash(&props.lesson.id);
    use_effect_with(seconds_left == Some(0), move |is_over| {
        if *is_over {
            // Record that the exam has ended so that setting the system clock back can't reopen it.
            ExamSession::end(address);
            browser::replace(&result_url);
        }
    });

    let on_change = Callback::from(move |()| rerender.force_update());
    match seconds_left {
        None => {
            let on_start = on_change.reform(move |()| ExamSession::start(address));
            introduction(address, &props.lesson, minutes, &on_start)
        }
        Some(0) => page("", Vec::new()),
        Some(_) => html! {
            <>
                <Countdown {address} on_end={on_change} />
                { props.workspace.clone() }
            </>
        },
    }
}

/// Redirects to an exam if one is in progress for the same lesson as `address`. Returns `page` if
/// there's no such exam, or if `address` is itself an exam in progress.
///
/// Practicing the lesson or reading an earlier result would give the learner an unfair advantage.
pub(crate) fn redirect_during_exam(address: LabAddress, page: Html) -> Html {
    let other_exam = ExamSession::started_exams(address)
        .into_iter()
        .find(|&exam| exam != address && is_in_progress(exam));
    match other_exam {
        Some(exam) if !is_in_progress(address) => html! { <RedirectToExam {exam} /> },
        _ => page,
    }
}

/// Returns the exam that has to be submitted before the learner can practice the task at `address`.
/// Returns `None` if the task wasn't shared as an exam, or if the learner has taken it.
pub(crate) fn pending_exam(address: LabAddress) -> Option<LabAddress> {
    let minutes = storage::shared_exam_minutes(address)?;
    ExamSession::started_exams(address)
        .is_empty()
        .then(|| address.with_exam(Some(minutes)))
}

/// Returns `page`, or redirects to the task's exam if the learner hasn't taken it yet. Until then,
/// they can't practice the task or choose another time limit.
pub(crate) fn redirect_to_pending_exam(address: LabAddress, page: Html) -> Html {
    match pending_exam(address) {
        Some(exam) if exam != address => html! { <RedirectToExam {exam} /> },
        _ => page,
    }
}

/// Returns a warning if the exam's time is running low. It changes only at a few thresholds, so
/// it's suitable for a live region.
pub(super) fn low_time_warning(exam: LabAddress, seconds_left: u64) -> Option<String> {
    let limit = u64::from(exam.exam()?) * 60;
    WARNINGS
        .into_iter()
        .find(|&(threshold, _)| seconds_left <= threshold && threshold < limit)
        .map(|(_, remaining)| format!("Less than {remaining} left."))
}

fn is_in_progress(exam: LabAddress) -> bool {
    ExamSession::seconds_left(exam).is_some_and(|seconds| seconds > 0)
}

#[derive(Clone, PartialEq, Properties)]
struct RedirectToExamProps {
    exam: LabAddress,
}

#[function_component]
fn RedirectToExam(RedirectToExamProps { exam }: &RedirectToExamProps) -> Html {
    use_effect_with(*exam, |exam| browser::replace(&exam.hash()));
    page("", Vec::new())
}

fn introduction(
    address: LabAddress,
    lesson: &Lesson,
    minutes: u32,
    on_start: &Callback<()>,
) -> Html {
    let time_limit = format!(
        "You have {} to complete this exam. The timer starts when you choose \"Start exam,\" and \
         it keeps running if you leave or reload the page.",
        dojo_base::text::pluralize(minutes as usize, "minute")
    );
    let is_scenario = Exercise::find(&lesson.id).is_some_and(|it| it.entry.is_repair_drill());
    let grading = if lesson.steps.len() == 1 || lesson.is_repair_drill() || is_scenario {
        "You're graded on the state of the lab when the exam ends, so use any commands you like. \
         Don't change or delete anything that you don't need to."
    } else {
        "You earn a point for each required step, so follow them in order through the last one."
    };
    let mut rules = vec![("Time limit", time_limit), ("Grading", grading.to_owned())];
    rules.extend(RULES.map(|(summary, details)| (summary, details.to_owned())));
    let is_retake = !ExamSession::started_exams(address).is_empty();

    let onclick = on_start.reform(|_| after_render(|| browser::focus("main")));
    let children = vec![html! {
        <>
            <header class="page-header">
                <p class="eyebrow">{ format!("{minutes}-minute exam") }</p>
                { text_element("h1", "", &lesson.title) }
            </header>
            <Card class="exam-rules" heading="h2" title="Before you start">
                { description_list(&rules) }
                <Callout tone={Tone::Info}><p>{ PASSWORD_WARNING }</p></Callout>
                if is_retake {
                    <Callout tone={Tone::Warning}><p>{ RETAKE_WARNING }</p></Callout>
                }
                <p class="row">{ primary_button("Start exam", onclick) }</p>
            </Card>
        </>
    }];
    page("exam", children)
}

#[derive(Clone, PartialEq, Properties)]
struct CountdownProps {
    address: LabAddress,
    on_end: Callback<()>,
}

fn submit_consequence(seconds_left: u64) -> String {
    let time = dojo_view::format_minutes(seconds_left as usize * 1000);
    let mut sentences = vec![format!("You still have {time}.")];
    if let Some(handle) = storage::current_lab() {
        sentences.extend(dojo_view::submission_notes(handle.model().lab()));
    }
    sentences.push("After you submit, you can't change your work.".to_owned());
    sentences.join(" ")
}

/// The bar with the remaining time and the Submit button.
///
/// Each tick reads the exam's record from storage, because another tab might have ended the exam.
#[function_component]
fn Countdown(props: &CountdownProps) -> Html {
    let address = props.address;
    let seconds_left = use_state_eq(|| ExamSession::seconds_left(address).unwrap_or(0));

    let set_seconds_left = seconds_left.setter();
    let on_end = props.on_end.clone();
    use_effect_with((), move |()| {
        let timer = Interval::new(TICK_MILLIS, move || {
            match ExamSession::seconds_left(address) {
                Some(seconds @ 1..) => set_seconds_left.set(seconds),
                _ => on_end.emit(()),
            }
        });
        move || drop(timer)
    });

    let on_confirm = props.on_end.reform(move |()| ExamSession::submit(address));

    let is_stale = storage::is_stale();
    let warning = low_time_warning(address, *seconds_left);
    let consequence = submit_consequence(*seconds_left);
    html! {
        <section
            class={classes!("exam-bar", warning.as_ref().map(|_| "time-low"))}
            aria-label="Exam"
        >
            if warning.is_some() {
                <Badge label="Time is almost up" tone={Tone::Warning} />
            } else {
                <Badge label="Exam" tone={Tone::Info} icon={Icon::Clock} />
            }
            <span role="timer" aria-label="Time remaining">
                { dojo_view::format_stopwatch(*seconds_left as usize) }{ " left" }
            </span>
            <span role="status">{ warning }</span>
            if is_stale {
                { primary_button("Load latest work", Callback::from(|_| browser::reload())) }
            } else {
                <ConfirmButton
                    label="Submit"
                    question="Submit the exam?"
                    {consequence}
                    confirm_label="Submit exam"
                    confirm_variant={Variant::Primary}
                    {on_confirm}
                />
            }
        </section>
    }
}
