//! A course's runbook, which needs several lessons to be downloaded first.

use yew::{platform::spawn_local, prelude::*};

use super::runbook::runbook_page;
use crate::{
    course::{Course, Exercise},
    runbook::Runbook,
    web::{
        addresses, browser,
        elements::{button, page},
        network,
        ui::{EmptyState, Icon},
    },
};

/// The lessons that have their own runbooks because they come after the cluster is in production.
const LATER_LESSONS: [&str; 2] = ["back-up-and-restore", "tear-down"];

/// Properties for [`CourseRunbook`].
#[derive(PartialEq, Properties)]
pub struct CourseRunbookProps {
    /// A course that has a runbook.
    pub course: &'static Course,
}

enum Download {
    InProgress,
    Failed,
    Done(Runbook),
}

/// Downloads a course's lessons and shows the runbook that they make up.
#[function_component]
pub fn CourseRunbook(CourseRunbookProps { course }: &CourseRunbookProps) -> Html {
    let download = use_state(|| Download::InProgress);
    let set_download = download.setter();
    use_effect_with(*course, |&course| {
        spawn_local(async move {
            let runbook = fetch_runbook(course).await;
            set_download.set(runbook.map_or(Download::Failed, Download::Done));
        });
    });

    match &*download {
        Download::InProgress => {
            let message =
                html! { <p class="loading delayed" role="status">{ "Loading runbook…" }</p> };
            page("", vec![message])
        }
        Download::Failed => error_page(),
        Download::Done(runbook) => {
            let practice = addresses::course_hash(course);
            runbook_page(runbook, course.id, &practice, related_runbooks())
        }
    }
}

async fn fetch_runbook(course: &Course) -> Option<Runbook> {
    let mut lessons = Vec::new();
    for entry in course.runbook_lessons() {
        let exercise = Exercise::find(entry.id)?;
        let text = network::fetch_lesson_text(exercise).await?;
        lessons.push(exercise.read(&text).ok()?);
    }
    Some(Runbook::of_course(course, &lessons))
}

fn related_runbooks() -> Html {
    let links = LATER_LESSONS.into_iter().filter_map(Exercise::find).map(|exercise| {
        html! { <li><a href={addresses::runbook_hash(&exercise.id())}>{ exercise.title() }</a></li> }
    });
    html! {
        <section class="no-print">
            <h2>{ "Related runbooks" }</h2>
            <ul>{ for links }</ul>
        </section>
    }
}

fn error_page() -> Html {
    let contents = html! {
        <EmptyState icon={Icon::Warning} heading="h1" title="This runbook hasn't loaded">
            <p role="alert">
                { "Couldn't download the course's lessons. Either you're offline or the server \
                   isn't responding." }
            </p>
            { button("Reload page", Callback::from(|_| browser::reload())) }
        </EmptyState>
    };
    page("", vec![contents])
}
