//! What the learner needs before the first step: the situation, and the passwords that they're given.

use dojo_lab::Lab;
use dojo_lesson::Lesson;
use yew::prelude::*;

use super::{lesson_pane::course, prose::lesson_prose};
use crate::web::{
    addresses::lesson_hash,
    browser,
    elements::{bool_attribute, link, list, literal, text_element},
    state::LabHandle,
};

pub(super) fn overview(handle: &LabHandle, lesson: &Lesson) -> Html {
    let lab = handle.model().lab();
    // A course's page already says who its lessons are for.
    let shows_audience = !lesson.audience.is_empty() && course(handle).is_none();
    let is_unread = bool_attribute(lab.tally().has_no_activity());
    html! {
        <section id="overview" class="overview" aria-label="Overview" data-unread={is_unread}>
            { lesson_prose(handle, &lesson.text) }
            { current_tool_link(lab) }
            if shows_audience {
                { text_element("p", "help", &format!("Audience: {}", lesson.audience)) }
            }
        </section>
    }
}

/// Links from a CMU lesson to the version for new clusters, if it has one.
pub(super) fn current_tool_link(lab: &Lab) -> Option<Html> {
    let entry = dojo_view::current_tool_version(lab).filter(|_| !lab.is_exam())?;
    Some(html! {
        <p class="help current-tool">
            { "New clusters use CloudHSM CLI, not CMU. " }
            { link(&lesson_hash(entry.id), "Take the CLI version") }
        </p>
    })
}

/// Renders the lesson's usernames and passwords, which stay in view until there are no steps left.
pub(super) fn logins(lab: &Lab) -> Option<Html> {
    lab.current_step()?;
    let items: Vec<_> = dojo_view::lesson_credentials(lab)
        .iter()
        .map(|login| {
            html! {
                <li>
                    { literal("span", "", &format!("{} ({}) ", login.name, login.role)) }
                    { text_element("code", "", &login.password) }
                </li>
            }
        })
        .collect();
    (!items.is_empty()).then(|| {
        html! {
            <details class="logins" open={browser::is_wide()}>
                <summary>{ "Starting passwords" }</summary>
                { list("ul", "", "Starting passwords", items) }
            </details>
        }
    })
}
