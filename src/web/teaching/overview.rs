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
        group("section", "beside", vec![text_element("h2", "", title), text_element("p", "", what), ways])
    };
    let way = |address: &str, label: &str| group("p", "row", vec![link("button", address, label)]);
    let sections = [
        section(
            "An examination",
            "Any lesson or drill, with a clock and without help. Give your learners this link.",
            html! { <ExamLink /> },
        ),
        section(
            "A task of your own",
            "Break a cluster in the sandbox, and press Make a task.",
            way("#/sandbox?preset=three-hsms", "Open the sandbox"),
        ),
        section(
            "A lesson of your own",
            "Write your runbook as steps with goals and hints, in one text file.",
            way(&hash("lesson"), "Write a lesson"),
        ),
        section(
            "The results of a class",
            "Check the files that learners hand in, and see them side by side.",
            way(&hash("results"), "Open results"),
        ),
        section(
            "The answer key",
            "What is wrong in the drill of any number.",
            way(&hash("answers"), "Show the answer key"),
        ),
    ];
    let lead = "Everything happens in this browser, and your own work stays as it is.";
    let back = group("p", "row", vec![link("button quiet", addresses::HOME, "All lessons")]);
    page(
        "",
        [text_element("h1", "", "For instructors"), text_element("p", "lead", lead)]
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
        (value.clone(), format!("Drill: {}", level.word()), value == chosen)
    })
}

#[function_component]
fn ExamLink() -> Html {
    let chosen = use_state_eq(|| course::catalogue()[0].id.to_owned());
    let (number, minutes) = (use_state_eq(|| (browser::seed() % 10_000).to_string()), use_state_eq(|| "30".to_owned()));
    let lessons = course::catalogue().iter().filter(|entry| !drill::is_template(entry.id));
    let lessons = lessons.map(|entry| (entry.id.to_owned(), entry.title.to_owned(), entry.id == *chosen));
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
    let id = if is_drill { format!("{}{}", *chosen, number.trim()) } else { (*chosen).clone() };
    let address = LabAddress::lesson(&id).ok_or_else(|| "This is no number of a drill.".to_owned());
    let link = address.and_then(|address| Ok(browser::page_address() + &address.with_exam(exam(&minutes)?).hash()));
    let is_local = link.as_ref().is_ok_and(|link| !link.starts_with("http"));
    let local = "This link names a file on your computer. Learners open their own copy, and add the part from # on to its address.";
    html! {
        <div class="form">
            { choice }
            { if is_drill { field("Number of the drill", &number, set(&number)) } else { Html::default() } }
            { field("Minutes", &minutes, set(&minutes)) }
            { status(if is_local { local } else { link.as_ref().err().map_or("", String::as_str) }) }
            { link.as_deref().map(link_field).unwrap_or_default() }
        </div>
    }
}
