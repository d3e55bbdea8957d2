//! The first page for instructors: the link to an examination, and the ways to the other pages.

use yew::prelude::*;

use super::hash;
use crate::{
    course::{self, drill},
    web::{
        addresses::{self, LabAddress},
        browser,
        elements::{field, group, link, page, select, status, text_element},
        lesson::{exam, link_field},
    },
};

/// The page.
#[function_component]
pub fn Overview() -> Html {
    let section = |title: &str, what: &str, ways: Html| {
        group(
            "section",
            "beside",
            vec![
                text_element("h2", "", title),
                text_element("p", "", what),
                ways,
            ],
        )
    };
    let way = |address: &str, label: &str| group("p", "row", vec![link("button", address, label)]);
    let sections = [
        section(
            "Give an exam",
            "Turn any lesson or drill into a timed exam with hints and other help turned off, then share the link with \
             your learners.",
            html! { <ExamLink /> },
        ),
        section(
            "Create a task",
            "Break a cluster in the sandbox, then choose \"Create task\" to turn the broken cluster into an exercise.",
            way("#/sandbox?preset=three-hsms", "Open the sandbox"),
        ),
        section(
            "Write a custom lesson",
            "Turn your runbook into a lesson with steps, goals, and hints, all in one text file.",
            way(&hash("lesson"), "Write a lesson"),
        ),
        section(
            "Review class results",
            "Verify the result files that learners submit and compare them side by side.",
            way(&hash("results"), "Open results"),
        ),
        section(
            "Look up drill answers",
            "Enter a drill's number to see what's wrong with its cluster.",
            way(&hash("answers"), "View answer key"),
        ),
    ];
    let lead = "These tools run entirely in your browser and don't affect your own saved work.";
    let back = group(
        "p",
        "row",
        vec![link("button quiet", addresses::HOME, "All lessons")],
    );
    page(
        "",
        [
            text_element("h1", "", "For instructors"),
            text_element("p", "lead", lead),
        ]
        .into_iter()
        .chain(sections)
        .chain([back])
        .collect(),
    )
}

/// Returns the options of a choice of levels. The value is the id of such a drill without its number.
pub(super) fn levels(chosen: &str) -> impl Iterator<Item = (String, String, bool)> {
    drill::Level::ALL.into_iter().map(move |level| {
        let value = format!("{}-{}-", drill::TEMPLATE, level.word());
        (
            value.clone(),
            format!("Drill: {}", level.word()),
            value == chosen,
        )
    })
}

#[function_component]
fn ExamLink() -> Html {
    let chosen = use_state_eq(|| course::catalogue()[0].id.to_owned());
    let (number, minutes) = (
        use_state_eq(|| (browser::seed() % 10_000).to_string()),
        use_state_eq(|| "30".to_owned()),
    );
    let lessons = course::catalogue()
        .iter()
        .filter(|entry| !drill::is_template(entry.id));
    let lessons = lessons.map(|entry| {
        (
            entry.id.to_owned(),
            entry.title.to_owned(),
            entry.id == *chosen,
        )
    });
    let set = |state: &UseStateHandle<String>| {
        let setter = state.setter();
        Callback::from(move |text| setter.set(text))
    };
    let choice = select(
        "Exercise",
        lessons.chain(levels(&chosen)).collect(),
        set(&chosen).reform(|event| browser::event_value(&event)),
    );
    let is_drill = chosen.ends_with('-');
    let id = if is_drill {
        format!("{}{}", *chosen, number.trim())
    } else {
        (*chosen).clone()
    };
    let address = LabAddress::lesson(&id).ok_or_else(|| "Enter a valid drill number.".to_owned());
    let link = address.and_then(|address| {
        Ok(browser::page_address() + &address.with_exam(exam(&minutes)?).hash())
    });
    let is_local = link.as_ref().is_ok_and(|link| !link.starts_with("http"));
    let local = "This link points to a file on your computer. Ask learners to open their own copy of HSM Dojo, then \
        add the last part of this link (starting with the #) to the end of the URL in their browser.";
    html! {
        <div class="form">
            { choice }
            { if is_drill { field("Drill number", &number, set(&number)) } else { Html::default() } }
            { field("Time limit in minutes", &minutes, set(&minutes)) }
            { status(if is_local { local } else { link.as_ref().err().map_or("", String::as_str) }) }
            { link.as_deref().map(link_field).unwrap_or_default() }
        </div>
    }
}
