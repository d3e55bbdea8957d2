//! The result page, where a learner can review, print, or download their result for an exercise.

use std::rc::Rc;

use dojo_classroom::results::{
    self, AttemptEntry, CheckedResult, DatedAttempt, NAME_MAX, ParsedResult, ResultFile,
    VERIFICATION_DISCLAIMER,
};
use dojo_lesson::Lesson;
use dojo_view::Earned;
use yew::{platform::spawn_local, prelude::*};

use super::{
    exam::{pending_exam, redirect_during_exam},
    result_details, verdict_badge,
};
use crate::web::{
    addresses::{self, LabAddress},
    browser,
    elements::{
        bullet_list, button, group, link_button, page, primary_button, safe_text, status,
        text_element, text_field,
    },
    lesson::earned_badge,
    storage::{self, ExamSession},
    teaching::BrowserRunner,
    ui::{Callout, Card, EmptyState, Feedback, Icon, Tone, Variant},
};

const PRIVACY_NOTICE: &str = "The result file includes all your attempts at this exercise in this \
    browser, attempts at its other versions, and everything you typed. What you entered as a \
    password is stored as a hash, but anyone with the file can read everything else.";

const TIME_IS_UP: &str = "Time's up. Your exam was submitted automatically.";

const HOW_TO_SEND: &str = "Your instructor doesn't have your result yet. Enter your name, download \
    the file, and send it the way they asked, such as by email. Don't edit the file.";

const NOT_CONFIRMED: &str = "Your work meets every requirement and earns full points. To complete \
    the lesson, go back to it and choose \"I'm done.\"";

const NOT_GRADED: &str = "HSM Dojo couldn't replay this attempt, so it can't grade each \
    requirement. You can still download the result.";

#[derive(Clone, PartialEq, Properties)]
pub(crate) struct ResultPageProps {
    /// The lesson, drill, or task whose result is shown.
    pub lesson: Rc<Lesson>,
}

#[function_component]
pub(crate) fn ResultPage(ResultPageProps { lesson }: &ResultPageProps) -> Html {
    // The versions of a lesson share their answers, so an exam in one closes every result.
    let page = html! { <Report lesson={Rc::clone(lesson)} /> };
    results::other_versions(&lesson.id)
        .into_iter()
        .filter_map(|version| LabAddress::lesson(version.id))
        .fold(page, |page, address| redirect_during_exam(address, page))
}

/// Returns `true` if the result can name damage without giving away a problem that the learner is
/// still practicing.
fn names_damage(lesson: &Lesson, attempts: &[AttemptEntry]) -> bool {
    lesson.unaided
        || attempts.iter().any(|attempt| attempt.start.exam.is_some())
        || lesson.findings.is_empty()
        || storage::read_progress().0.lesson(&lesson.id).has_damage
}

/// Returns the best verified achievement, with any damage that the course page shows for it.
fn best_earned(result: &ResultFile) -> Option<Earned> {
    let achievement = result.best_achievement()?;
    let (progress, _) = storage::read_progress();
    let others = results::other_versions(&result.exercise).into_iter();
    let saved = (others.map(|version| version.id))
        .chain([result.exercise.as_str()])
        .filter_map(|id| progress.lesson(id).earned())
        .filter(|earned| earned.achievement == achievement);
    saved.max().or(Some(Earned {
        achievement,
        is_clean: true,
    }))
}

/// Verifies the result as the instructor will, which grades a ticket's requirements and finds the
/// best achievement. Returns `None` until that's done.
#[hook]
fn use_checked(lesson: Rc<Lesson>, attempts: Vec<AttemptEntry>) -> Option<Rc<CheckedResult>> {
    let checked = use_state(|| None);
    let set_checked = checked.setter();
    use_effect_with(attempts, move |_| {
        set_checked.set(None);
        spawn_local(async move {
            let parsed = ParsedResult {
                result: standalone_result(&lesson, ""),
                first_edit: None,
            };
            let mut runner = BrowserRunner::new().await;
            let checked = results::check(String::new(), parsed, Some(lesson), &mut runner).await;
            set_checked.set(Some(Rc::new(checked)));
        });
    });
    (*checked).clone()
}

#[function_component]
fn Report(ResultPageProps { lesson }: &ResultPageProps) -> Html {
    let name = use_state_eq(storage::learner_name);
    let message = use_state_eq(|| None);
    let (mut result, unreadable_count) = load_result(lesson, &name);
    use_effect_with(result.clone(), credit_progress);
    let checked = use_checked(Rc::clone(lesson), result.attempts.clone());
    let verified = checked.as_deref().filter(|checked| checked.is_verified());
    if let Some(verified) = verified {
        result.attempts.clone_from(&verified.result.attempts);
    }
    let Some(index) = result.graded_index() else {
        return no_result_page(lesson);
    };

    let graded = &result.attempts[index];
    let is_exam = graded.start.exam.is_some();
    let eyebrow = if is_exam {
        "Exam result"
    } else {
        "Your result"
    };
    let (met, total) = graded.claim.score();
    let mut summary = format!(
        "{met} of {} met in {}",
        dojo_base::text::pluralize(total, "goal"),
        dojo_view::format_duration(graded.elapsed_seconds())
    );
    if let broken @ 1.. = graded.claim.broken_safeguards() {
        summary += &format!(
            ", but {} broken",
            dojo_base::text::pluralize(broken, "safeguard")
        );
        summary += &format!(
            " ({})",
            dojo_base::text::pluralize(graded.claim.points(), "point")
        );
    }
    if checked.is_none() {
        "Checking your work…".clone_into(&mut summary);
    } else if lesson.unaided && verified.is_none() {
        NOT_GRADED.clone_into(&mut summary);
    }
    let harm: Vec<_> = (verified.filter(|_| names_damage(lesson, &result.attempts)))
        .into_iter()
        .flat_map(|verified| &verified.harm)
        .map(|warning| warning.message.clone())
        .collect();
    let is_unconfirmed =
        lesson.unaided && !is_exam && !graded.claim.complete && graded.claim.points() == total;
    let best = verified.and_then(|verified| best_earned(&verified.result));
    let header = html! {
        <header class="page-header">
            <p class="eyebrow">{ eyebrow }</p>
            <h1>{ safe_text(&lesson.title) }</h1>
            // The verdict waits for the replay, so that it never appears without the damage.
            if checked.is_some() {
                <p class="verdict">{ verdict_badge(graded) }</p>
            }
            <p class="muted" aria-live="polite">{ summary }</p>
            if !harm.is_empty() {
                <Callout tone={Tone::Warning}>{ bullet_list(harm) }</Callout>
            }
            if let Some(best) = best {
                <p>{ "Your best in this lesson: " }{ earned_badge(best) }</p>
            }
            if is_unconfirmed {
                <Callout tone={Tone::Info}><p>{ NOT_CONFIRMED }</p></Callout>
            }
            if graded.timed_out() {
                <div role="alert">
                    <Callout tone={Tone::Warning} icon={Icon::Clock}><p>{ TIME_IS_UP }</p></Callout>
                </div>
            }
        </header>
    };
    let mut children = vec![header, export_form(lesson, is_exam, &name, &message)];
    if unreadable_count > 0 {
        let warning = format!(
            "Couldn't read {}. The data may have been saved by a newer version of HSM Dojo. \
             Nothing was deleted from this browser.",
            dojo_base::text::pluralize(unreadable_count, "attempt")
        );
        children.push(html! { <Callout tone={Tone::Warning}><p>{ warning }</p></Callout> });
    }
    if checked.is_some() {
        children.push(result_details(&result));
    }
    children.push(text_element("p", "small-print", VERIFICATION_DISCLAIMER));
    page("exam", children)
}

fn no_result_page(lesson: &Lesson) -> Html {
    let explanation = format!(
        "You haven't attempted \"{}\" in this browser yet.",
        lesson.title
    );
    let contents = html! {
        <EmptyState icon={Icon::File} heading="h1" title="No result yet">
            <p>{ safe_text(&explanation) }</p>
            { practice_link(lesson, Variant::Primary) }
        </EmptyState>
    };
    page("", vec![contents])
}

fn practice_link(lesson: &Lesson, variant: Variant) -> Html {
    if let Some(exam) = LabAddress::lesson(&lesson.id).and_then(pending_exam) {
        return link_button(variant, &exam.hash(), "Go to the exam");
    }
    let href = addresses::lesson_hash(&lesson.id);
    link_button(variant, &href, "Practice this exercise")
}

/// Renders the name field and the Download and Print buttons, both of which require a valid name.
fn export_form(
    lesson: &Rc<Lesson>,
    is_exam: bool,
    name: &UseStateHandle<String>,
    message: &UseStateHandle<Option<Feedback>>,
) -> Html {
    let on_export = |export: fn(&ResultFile) -> Option<Feedback>| {
        let lesson = Rc::clone(lesson);
        let name = name.clone();
        let message = message.setter();
        Callback::from(move |_| {
            let outcome = match accept_name(&name) {
                Ok(name) => export(&standalone_result(&lesson, &name)),
                Err(error) => Some(Feedback::error(error)),
            };
            message.set(outcome);
        })
    };
    let buttons = vec![
        primary_button("Download result", on_export(download)),
        button("Print", on_export(print)),
        practice_link(lesson, Variant::Quiet),
    ];

    let set_name = name.setter();
    let on_name_change = Callback::from(move |text| set_name.set(text));
    let controls = [
        text_field("Your name", &storage::learner_name(), on_name_change),
        group("p", "row", buttons),
        status((**message).clone()),
    ];
    let title = if is_exam {
        "Send your result to your instructor"
    } else {
        "Save your result"
    };
    html! {
        <Card class="no-print" heading="h2" {title}>
            if is_exam {
                <p>{ HOW_TO_SEND }</p>
            }
            { for controls }
            { text_element("p", "help", PRIVACY_NOTICE) }
        </Card>
    }
}

/// Like [`storage::attempts`], but leaves out a running exam, whose outcome is still secret.
fn load_attempts(id: &str) -> (Vec<DatedAttempt>, usize) {
    let (mut attempts, unreadable_count) = storage::attempts(id);
    if let Some(address) = LabAddress::lesson(id) {
        let running = ExamSession::in_progress();
        attempts.retain(|dated| !running.contains(&address.with_exam(dated.attempt.start.exam)));
    }
    (attempts, unreadable_count)
}

/// Builds a result that's submitted on its own, so it also covers the lesson's other versions.
fn standalone_result(lesson: &Lesson, name: &str) -> ResultFile {
    let (mut result, _) = load_result(lesson, name);
    let versions = results::other_versions(&lesson.id).into_iter();
    result.set_related(versions.flat_map(|it| load_attempts(it.id).0).collect());
    result
}

/// Builds the result from the saved attempts. Also returns how many attempts couldn't be read.
pub(super) fn load_result(lesson: &Lesson, name: &str) -> (ResultFile, usize) {
    let address = LabAddress::lesson(&lesson.id);
    let custom_lesson = address.and_then(storage::custom_lesson);
    let (attempts, unreadable_count) = load_attempts(&lesson.id);
    let was_submitted = |dated: &&DatedAttempt| {
        address
            .and_then(|address| ExamSession::of(address.with_exam(dated.attempt.start.exam)))
            .is_some_and(|session| session.submitted == Some(dated.attempt.outcome.clock))
    };
    let submitted: Vec<_> = attempts.iter().filter(was_submitted).cloned().collect();
    let mut result = ResultFile::new(name, &browser::now(), lesson, custom_lesson, attempts);
    for attempt in submitted {
        result.mark_submitted(attempt, lesson);
    }
    for attempt in &mut result.attempts {
        let exam = address.map(|address| address.with_exam(attempt.start.exam));
        attempt.exam_end = exam.and_then(ExamSession::ending);
    }
    (result, unreadable_count)
}

fn download(result: &ResultFile) -> Option<Feedback> {
    browser::download(&result.file_name(), &result.write());
    Some(downloaded(&result.file_name()))
}

/// Adds a result's best achievement to the learner's progress. An exam can pass when it ends,
/// without its lab ever being complete.
pub(super) fn credit_progress(result: &ResultFile) {
    if let Some(best) = result
        .attempts
        .iter()
        .filter_map(|it| it.claim.achievement)
        .max()
    {
        storage::save_achievement(&result.exercise, best);
    }
}

pub(super) fn downloaded(file_name: &str) -> Feedback {
    Feedback::success(format!(
        "Downloaded {file_name}. Send this file to your instructor without editing it."
    ))
}

/// Validates the name that the learner entered, and remembers it for their next result.
pub(super) fn accept_name(name: &str) -> Result<String, String> {
    let name = name.trim();
    match name.chars().count() {
        0 => Err("Enter your name first.".to_owned()),
        1..=NAME_MAX => {
            storage::save_learner_name(name);
            Ok(name.to_owned())
        }
        _ => Err(format!(
            "Your name can't be longer than {NAME_MAX} characters."
        )),
    }
}

/// Opens the browser's print dialog. The signature matches `download` so that `export_form` can
/// call either one.
fn print(_: &ResultFile) -> Option<Feedback> {
    browser::print();
    None
}
