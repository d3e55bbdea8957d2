//! Suggested plans for a one-hour class and a one-day class.

use dojo_lab::course::{Entry, Exercise};
use yew::prelude::*;

use super::page_hash;
use crate::web::{addresses, elements::link, ui::Card};

/// Each session's title and lesson IDs. The lessons' titles and minutes come from the catalog.
const SESSIONS: [(&str, &[&str]); 5] = [
    (
        "Morning: build a cluster",
        &[
            "plan-cluster",
            "create-cluster",
            "create-and-initialize",
            "install-and-configure",
            "activate-cloudhsm-cli-linux",
            "second-admin-and-hsm",
            "review-cluster",
        ],
    ),
    (
        "Before lunch: manage users",
        &["users-cloudhsm-cli", "quorum-cloudhsm-cli"],
    ),
    (
        "After lunch: work with keys",
        &[
            "first-key",
            "who-may-use-a-key",
            "import-key",
            "sign-a-release",
            "connect-an-application",
        ],
    ),
    (
        "Afternoon: run a cluster in production",
        &[
            "hsm-failure",
            "read-logs",
            "mutual-tls",
            "upgrade-client",
            "recover-in-another-region",
        ],
    ),
    (
        "End of the day: give an exam",
        &["users-cloudhsm-cli-unaided"],
    ),
];

const GRADING: &str = "Allow twice the estimated time for the exam. Then collect each learner's \
    result for all four courses. A course's score counts the lessons that you skipped as 0%, so \
    grade by lesson or assign the rest as homework.";

pub(crate) fn one_hour() -> Html {
    let lesson = |id: &str, title: &str| link(&addresses::lesson_hash(id), title);
    html! {
        <Card tag="section" heading="h2" title="A plan for a one-hour class">
            <div class="prose">
                <ol>
                    <li>
                        <strong>{ "Learn (30 minutes). " }</strong>
                        { "Have everyone " }
                        { lesson("activate-cloudhsm-cli-linux", "activate a cluster") }
                        { ", and then " }
                        { lesson("users-cloudhsm-cli", "manage users with CloudHSM CLI") }
                        { "." }
                    </li>
                    <li>
                        <strong>{ "Give an exam (20 minutes). " }</strong>
                        { "Share the link to either lesson's unaided version, or to a task that \
                           you created before class. When they finish, learners download a result \
                           file and send it to you." }
                    </li>
                    <li>
                        <strong>{ "Review (10 minutes). " }</strong>
                        { "Open the files in " }
                        { link(&page_hash("results"), "class results") }
                        { ", go over the most missed goal together, and export the grades." }
                    </li>
                </ol>
            </div>
        </Card>
    }
}

pub(crate) fn one_day() -> Html {
    let total: u32 = SESSIONS.iter().map(|(_, ids)| minutes(ids)).sum();
    let lead = format!(
        "The exercises take about {total} minutes, which leaves the rest of an eight-hour day for \
         discussion, breaks, and lunch."
    );
    html! {
        <Card tag="section" heading="h2" title="A plan for a one-day class on CloudHSM CLI">
            <div class="prose day-plan">
                <p>{ lead }</p>
                <ol>{ for SESSIONS.iter().map(|(title, ids)| session(title, ids)) }</ol>
                <p>{ GRADING }</p>
            </div>
        </Card>
    }
}

fn session(title: &str, ids: &[&str]) -> Html {
    let lessons = entries(ids).map(|entry| {
        html! {
            <li>
                { link(&addresses::lesson_hash(entry.id), entry.title) }
                { format!(" ({} min)", entry.minutes) }
            </li>
        }
    });
    html! {
        <li>
            <strong>{ format!("{title} ({} minutes)", minutes(ids)) }</strong>
            <ul>{ for lessons }</ul>
        </li>
    }
}

fn entries(ids: &[&str]) -> impl Iterator<Item = &'static Entry> {
    ids.iter().filter_map(|id| Some(Exercise::find(id)?.entry))
}

fn minutes(ids: &[&str]) -> u32 {
    entries(ids).map(|entry| entry.minutes).sum()
}
