//! What the learner needs before the first step: the situation, and the passwords that they're given.

use dojo_lab::Lab;
use dojo_lesson::Lesson;
use web_sys::Element;
use yew::prelude::*;

use super::{lesson_pane::course, prose::lesson_prose};
use crate::web::{
    browser,
    effects::show_whole_overview,
    elements::{bool_attribute, list, literal, text_element},
    state::LabHandle,
    ui::{Button, Icon, Variant},
};

pub(super) fn overview(handle: &LabHandle, lesson: &Lesson) -> Html {
    let lab = handle.model().lab();
    // A course's page already says who its lessons are for.
    let shows_audience = !lesson.audience.is_empty() && course(handle).is_none();
    let is_unread = bool_attribute(lab.tally().has_no_activity());
    // Nothing that has the focus may be cut off. The button's own click moves the focus here.
    let on_focus = |event: FocusEvent| {
        let target = event.target_dyn_into::<Element>();
        if target.is_some_and(|it| !it.class_list().contains("read-more")) {
            show_whole_overview();
        }
    };
    html! {
        <section
            id="overview"
            class="overview"
            tabindex="-1"
            aria-label="Overview"
            data-unread={is_unread}
            onfocusin={on_focus}
        >
            { lesson_prose(handle, &lesson.text) }
            if shows_audience {
                { text_element("p", "help", &format!("Audience: {}", lesson.audience)) }
            }
            <Button
                class="read-more"
                label="Read more"
                icon={Icon::ChevronDown}
                variant={Variant::Quiet}
                onclick={|_| browser::focus("overview")}
            />
        </section>
    }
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
