//! The landing page for instructors, where they can create exam links or open the other tools.

use yew::prelude::*;

use super::page_hash;
use crate::{
    course::{self, drill},
    web::{
        addresses::{self, LabAddress},
        browser,
        elements::{group, link, page, select, status, text_element, text_field},
        lesson::{link_field, parse_time_limit},
    },
};

const LEAD: &str = "These tools run entirely in your browser and don't affect your own saved work.";

const LOCAL_LINK_HINT: &str = "This link points to a file on your computer. Ask learners to open \
    their own copy of HSM Dojo, then add the last part of this link (starting with the #) to the \
    end of the URL in their browser.";

/// The "For instructors" overview page, with a section for each teaching tool.
#[function_component]
pub fn Overview() -> Html {
    let children = vec![
        text_element("h1", "", "For instructors"),
        text_element("p", "lead", LEAD),
        section(
            "Give an exam",
            "Turn any lesson or drill into a timed exam with hints and other help turned off, then \
             share the link with your learners.",
            html! { <ExamLink /> },
        ),
        section(
            "Create a task",
            "Break a cluster in the sandbox, then choose \"Create task\" to turn the broken \
             cluster into an exercise.",
            link_button("#/sandbox?preset=three-hsms", "Open the sandbox"),
        ),
        section(
            "Write a custom lesson",
            "Turn your runbook into a lesson with steps, goals, and hints, all in one text file.",
            link_button(&page_hash("lesson"), "Write a lesson"),
        ),
        section(
            "Review class results",
            "Verify the result files that learners submit and compare them side by side.",
            link_button(&page_hash("results"), "Open results"),
        ),
        section(
            "Look up drill answers",
            "Enter a drill's number to see what's wrong with its cluster.",
            link_button(&page_hash("answers"), "View answer key"),
        ),
        group(
            "p",
            "row",
            vec![link("button quiet", addresses::HOME, "All lessons")],
        ),
    ];
    page("", children)
}

fn section(title: &str, description: &str, controls: Html) -> Html {
    group(
        "section",
        "section-card",
        vec![
            text_element("h2", "", title),
            text_element("p", "", description),
            controls,
        ],
    )
}

fn link_button(url: &str, label: &str) -> Html {
    group("p", "row", vec![link("button", url, label)])
}

/// Returns a `(value, label, is_selected)` option for each drill level, to pass to [`select`]. The
/// value is a drill ID without its number, such as `drill-easy-`.
pub(super) fn level_options(selected: &str) -> impl Iterator<Item = (String, String, bool)> {
    drill::Level::ALL.into_iter().map(move |level| {
        let value = format!("{}-{}-", drill::TEMPLATE, level.name());
        let label = format!("Drill: {}", level.name());
        let is_selected = value == selected;
        (value, label, is_selected)
    })
}

/// A form that generates a link for taking a lesson or drill as a timed exam.
#[function_component]
fn ExamLink() -> Html {
    let selected = use_state_eq(|| course::catalog()[0].id.to_owned());
    let drill_number = use_state_eq(|| (browser::seed() % 10_000).to_string());
    let minutes = use_state_eq(|| "30".to_owned());

    let options = course::catalog()
        .iter()
        .filter(|entry| !drill::is_template(entry.id))
        .map(|entry| {
            (
                entry.id.to_owned(),
                entry.title.to_owned(),
                entry.id == *selected,
            )
        })
        .chain(level_options(&selected))
        .collect();
    let on_select = setter_callback(&selected).reform(|event| browser::event_value(&event));

    let is_drill = selected.ends_with('-');
    let (id, drill_number_field) = if is_drill {
        (
            format!("{}{}", *selected, drill_number.trim()),
            text_field(
                "Drill number",
                &drill_number,
                setter_callback(&drill_number),
            ),
        )
    } else {
        ((*selected).clone(), Html::default())
    };

    let url = exam_url(&id, &minutes);
    let message = match &url {
        Ok(url) if url.starts_with("http") => "",
        Ok(_) => LOCAL_LINK_HINT,
        Err(error) => error.as_str(),
    };

    html! {
        <div class="form">
            { select("Exercise", options, on_select) }
            { drill_number_field }
            { text_field("Time limit in minutes", &minutes, setter_callback(&minutes)) }
            { status(message) }
            { url.as_deref().map(link_field).unwrap_or_default() }
        </div>
    }
}

fn setter_callback(state: &UseStateHandle<String>) -> Callback<String> {
    let setter = state.setter();
    Callback::from(move |text| setter.set(text))
}

/// Returns the full URL of an exam, or a message that explains which form field is invalid.
fn exam_url(id: &str, minutes: &str) -> Result<String, String> {
    let address = LabAddress::lesson(id).ok_or("Enter a valid drill number.")?;
    Ok(browser::base_url() + &address.with_exam(parse_time_limit(minutes)?).hash())
}
