//! A course's page, which lists its lessons, and the card that links to it from the home page.

use dojo_lab::course::{Achievement, Course, CourseLesson, Entry};
use dojo_machine::Flavour;
use dojo_reference::guides::HelpTopic;
use yew::prelude::*;

use super::{
    footer::footer,
    learning::{self, version},
};
use crate::web::{
    addresses::{self, LabAddress, lesson_hash},
    elements::{back_link, page},
    lesson::{earned_badge, system_picker},
    storage::{self, ExamSession, SavedProgress},
    ui::{Badge, Button, Card, Icon, ProgressBar, Tone, Variant},
};

/// Properties for [`CoursePage`].
#[derive(PartialEq, Properties)]
pub(crate) struct CoursePageProps {
    /// The course to show.
    pub course: &'static Course,
}

/// A course's page. It reads the learner's progress once, when it's first rendered.
#[function_component]
pub(crate) fn CoursePage(CoursePageProps { course }: &CoursePageProps) -> Html {
    let progress = use_memo((), |()| storage::read_progress().0);
    let system = use_state_eq(|| learning::preferred_system(&progress));
    let lessons = course.lessons();
    let next = learning::next_in_course(course, &progress, *system);
    let minutes: u32 = lessons.iter().map(|lesson| lesson.linux.minutes).sum();

    let has_results = lessons
        .iter()
        .any(|lesson| learning::is_finished(*lesson, &progress));
    let (label, target) = match next {
        Some(lesson) => ("Continue course", lesson),
        None if has_results => ("Review course", version(lessons[0], *system)),
        None if has_taken_exam(&lessons) => ("Continue course", version(lessons[0], *system)),
        None => ("Start course", version(lessons[0], *system)),
    };
    let items = lessons
        .iter()
        .map(|lesson| lesson_item(*lesson, *system, &progress, next));

    let contents = html! {
        <>
            <header class="page-header">
                { back_link(addresses::HOME, "Learn") }
                <h1>{ course.title }</h1>
                <p class="lead">{ course.summary }{ " " }{ course.audience }</p>
                <p class="row">
                    <Badge label={course.tool} />
                    <Badge label={dojo_base::text::pluralize(lessons.len(), "lesson")} />
                    <Badge label={format!("{minutes} min")} icon={Icon::Clock} />
                </p>
            </header>
            <div class="course-start">
                if lessons.iter().any(|lesson| lesson.windows.is_some()) {
                    { system_picker("course-system", &system) }
                }
                <Button {label} variant={Variant::Primary} href={lesson_hash(target.id)} />
                if course.has_runbook() {
                    <Button label="Get the runbook" href={addresses::runbook_hash(course.id)} />
                }
                <Button label="Course summary" href={addresses::course_summary_hash(course)} />
                { course_progress(course, &progress) }
            </div>
            <Card class="flush">
                <ol class="lesson-list" role="list" aria-label="Lessons">{ for items }</ol>
            </Card>
        </>
    };
    page("", vec![contents, footer(HelpTopic::Course)])
}

/// Returns `true` if the learner has started an exam on any version of `lessons`, which may have
/// left no progress.
fn has_taken_exam(lessons: &[CourseLesson]) -> bool {
    (lessons.iter().flat_map(|lesson| lesson.versions()))
        .flat_map(Entry::with_unaided)
        .filter_map(|entry| LabAddress::lesson(entry.id))
        .any(|address| !ExamSession::started_exams(address).is_empty())
}

/// Renders a course's card for the home page.
pub(crate) fn course_card(course: &Course, progress: &SavedProgress) -> Html {
    let status = if learning::completed_count(course, progress) == course.lessons().len() {
        html! { <Badge label="Completed" tone={Tone::Success} /> }
    } else if learning::next_in_course(course, progress, Flavour::Linux).is_some() {
        html! { <Badge label="In progress" tone={Tone::Info} icon={Icon::Clock} /> }
    } else {
        Html::default()
    };
    let header = html! { <p class="row"><Badge label={course.tool} />{ status }</p> };
    html! {
        <Card
            tag="li"
            class="course-card"
            title={course.title}
            href={addresses::course_hash(course)}
            {header}
        >
            <p class="help">{ course.summary }</p>
            { course_progress(course, progress) }
        </Card>
    }
}

fn course_progress(course: &Course, progress: &SavedProgress) -> Html {
    let value = learning::completed_count(course, progress);
    let max = course.lessons().len();
    html! {
        <p class="progress-row">
            <ProgressBar name={format!("Lessons completed in {}", course.title)} {value} {max} />
            <span>{ format!("{value} of {max} lessons") }</span>
        </p>
    }
}

fn lesson_item(
    lesson: CourseLesson,
    system: Flavour,
    progress: &SavedProgress,
    next: Option<&Entry>,
) -> Html {
    let entry = version(lesson, system);
    let current = lesson.versions().find(|version| Some(*version) == next);
    let earned = learning::earned(lesson, progress);
    let unaided_label = if earned.is_some_and(|it| it.achievement == Achievement::Unaided) {
        "Repeat the ticket"
    } else {
        "Try it unaided"
    };
    let (state, status) = if let Some(earned) = earned {
        ("done", earned_badge(earned))
    } else if let Some(version) = current {
        let label = match progress.lesson(version.id).done.len().min(version.steps) {
            0 => "Up next".to_owned(),
            done => format!("{done} of {} steps", version.steps),
        };
        let badge = html! { <Badge {label} tone={Tone::Info} icon={Icon::ArrowRight} /> };
        ("current", badge)
    } else {
        let badge = html! { <Badge label={format!("{} min", entry.minutes)} /> };
        ("todo", badge)
    };
    html! {
        <li class="with-arrow" data-state={state}>
            <h2 class="card-title">
                <a class="card-link" href={lesson_hash(entry.id)}>{ entry.title }</a>
            </h2>
            { status }
            <p class="help">{ entry.summary }</p>
            if let Some(unaided) = entry.unaided {
                <p class="help">
                    <a class="second-link" href={lesson_hash(unaided.id)}>
                        { unaided_label }
                        <span class="visually-hidden">{ ": " }{ entry.title }</span>
                    </a>
                </p>
            }
            if let Some(drill) = entry.drill() {
                <p class="help">
                    { "After this lesson: " }
                    <a class="second-link" href={lesson_hash(&drill.id())}>{ drill.entry.title }</a>
                </p>
            }
            if system == Flavour::Windows && lesson.windows.is_none() {
                <p class="help">{ "This lesson uses Linux." }</p>
            }
        </li>
    }
}
