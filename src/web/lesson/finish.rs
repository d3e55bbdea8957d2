//! The summary that appears when a lesson is complete.

use yew::prelude::*;

use super::{prose::item, steps::CURRENT_STEP};
use crate::{
    course::Exercise,
    lab::Input,
    view,
    view::Summary,
    web::{
        addresses,
        effects::then_focus,
        elements::{facts, group, link, quiet_button, text_element},
        state::LabHandle,
    },
};

/// Returns the result of a lesson, what it took, and where to go on; nothing before the lesson is complete. It is not
/// announced, because this pane may not be the one that is shown: the status of the steps announces the end.
pub fn finish(handle: &LabHandle) -> Html {
    html! { <div id="lesson-result" role="group" aria-label="Lesson result">{ result(handle) }</div> }
}

fn result(handle: &LabHandle) -> Option<Html> {
    let summary = view::summary(handle.model().lab())?;
    Some(group("section", "finish", end(handle, &summary)))
}

fn end(handle: &LabHandle, summary: &Summary) -> Vec<Html> {
    let lab = handle.model().lab();
    if lab.is_exam() {
        // What was wrong, and what the mistakes teach, would help those who are still at work.
        return vec![
            text_element("h2", "", "Lesson complete"),
            text_element("p", "", "Choose \"Submit\" to see your result."),
        ];
    }
    let findings = lab
        .lesson()
        .into_iter()
        .flat_map(|lesson| &lesson.findings)
        .map(|said| item(said));
    let lessons = summary
        .lessons()
        .map(|lesson| text_element("li", "", &lesson));
    let mut parts = vec![
        text_element("h2", "", "Lesson complete"),
        group("p", "row", ways_on(handle)),
    ];
    parts.extend(points(view::FINDINGS, findings.collect()));
    parts.push(facts(&summary.facts));
    parts.extend(points("Takeaways from your mistakes", lessons.collect()));
    parts
}

/// Returns a list with its heading; nothing for an empty one.
fn points(title: &str, items: Vec<Html>) -> Option<Html> {
    (!items.is_empty()).then(|| {
        group(
            "div",
            "",
            vec![text_element("h3", "", title), group("ul", "", items)],
        )
    })
}

fn ways_on(handle: &LabHandle) -> Vec<Html> {
    let next = handle
        .model()
        .lab()
        .lesson()
        .and_then(|lesson| Exercise::find(lesson.next.as_deref()?));
    let next = next.map(|next| {
        link(
            "button primary",
            &addresses::lesson_hash(&next.id()),
            &format!("Next: {}", next.title()),
        )
    });
    let id = handle.address().id().unwrap_or_default();
    let others = vec![
        link("button quiet", &addresses::result_hash(&id), "Save result"),
        quiet_button(
            "Try again",
            None,
            then_focus(handle.on_click_input(Input::Reset), CURRENT_STEP),
        ),
        link("button quiet", addresses::WORKSHEET, "Password worksheet"),
        link("button quiet", addresses::HOME, "All lessons"),
    ];
    next.into_iter()
        .chain([group("span", "row", others)])
        .collect()
}
