//! The summary that appears when a lesson is complete.

use yew::prelude::*;

use super::{prose::list_item, steps::STEP_FOCUS_TARGETS};
use crate::{
    course::Exercise,
    lab::Input,
    view::{self, Summary},
    web::{
        addresses,
        effects::then_focus,
        elements::{description_list, group, link, quiet_button, text_element},
        state::LabHandle,
    },
};

/// Renders the learner's result and links for what to do next. Until the lesson is complete, this
/// renders an empty container.
///
/// This isn't a live region, because the lesson pane might be hidden.
/// [`step_status`](super::step_status) announces completion instead.
pub fn lesson_summary(handle: &LabHandle) -> Html {
    let section = view::summary(handle.model().lab()).map(|summary| {
        group(
            "section",
            "lesson-summary",
            summary_contents(handle, &summary),
        )
    });
    html! { <div id="lesson-result" role="group" aria-label="Lesson result">{ section }</div> }
}

fn summary_contents(handle: &LabHandle, summary: &Summary) -> Vec<Html> {
    let lab = handle.model().lab();
    if lab.is_exam() {
        // Omit the findings and takeaways, which could give away answers to other learners who are
        // still taking the exam.
        return vec![
            text_element("h2", "", "Lesson complete"),
            text_element("p", "", "Choose \"Submit\" to see your result."),
        ];
    }

    let findings = lab
        .lesson()
        .into_iter()
        .flat_map(|lesson| &lesson.findings)
        .map(|finding| list_item(finding));
    let takeaways = summary
        .takeaways()
        .map(|takeaway| text_element("li", "", &takeaway));

    let mut children = vec![
        text_element("h2", "", "Lesson complete"),
        group("p", "row", next_actions(handle)),
    ];
    children.extend(titled_list(view::FINDINGS_HEADING, findings.collect()));
    children.push(description_list(&summary.stats));
    children.extend(titled_list(
        "Takeaways from your mistakes",
        takeaways.collect(),
    ));
    children
}

fn titled_list(title: &str, items: Vec<Html>) -> Option<Html> {
    if items.is_empty() {
        return None;
    }
    let children = vec![text_element("h3", "", title), group("ul", "", items)];
    Some(group("div", "", children))
}

fn next_actions(handle: &LabHandle) -> Vec<Html> {
    let mut actions = Vec::new();
    if let Some(lesson) = handle.model().lab().lesson()
        && let Some(next) = lesson.next.as_deref().and_then(Exercise::find)
    {
        let href = addresses::lesson_hash(&next.id());
        let label = format!("Next: {}", next.title());
        actions.push(link("button primary", &href, &label));
    }

    let id = handle.address().id().unwrap_or_default();
    let on_retry = then_focus(handle.on_click_input(Input::Reset), STEP_FOCUS_TARGETS);
    let secondary = vec![
        link("button quiet", &addresses::result_hash(&id), "Save result"),
        quiet_button("Try again", None, on_retry),
        link("button quiet", addresses::WORKSHEET, "Password worksheet"),
        link("button quiet", addresses::HOME, "All lessons"),
    ];
    actions.push(group("span", "row", secondary));
    actions
}
