//! The pages for instructors and authors. They come, with the loader of lessons, only when one of them is opened.

mod answers;
mod author;
mod class;
mod following;
mod overview;
mod runner;

use std::rc::Rc;

use dojo_cluster::assets::Certificates;
use yew::prelude::*;

use super::{
    addresses,
    elements::{self, group, link, text_element},
    pages::not_found,
};
use crate::{authoring, lab::Own};

/// Returns the page that follows `instructors/` in an address.
pub fn page(address: &str, certificates: Option<Rc<Certificates>>) -> Html {
    match address.split('?').next().unwrap_or_default() {
        "" => html! { <overview::Overview /> },
        "results" => html! { <class::Results {certificates} /> },
        "answers" => html! { <answers::Answers /> },
        "lesson" => html! { <author::Author {certificates} /> },
        other => not_found(&hash(other)),
    }
}

/// Reads a lesson from the text of its file. If the file describes two hosts, its `host` field picks the version.
///
/// # Errors
/// The first error, with its line and its field.
pub fn load_lesson(file: &str, text: &str) -> Result<Rc<Own>, String> {
    read(file, text).map(|mut versions| versions.remove(0).own)
}

fn read(file: &str, text: &str) -> Result<Vec<authoring::Written>, String> {
    authoring::load_all(file, text)
        .map_err(|error| format!("line {}: {}", error.line, error.message))
}

/// Returns the address of one of these pages.
fn hash(page: &str) -> String {
    format!("{}/{page}", addresses::INSTRUCTORS)
}

/// Returns one of them, below the way back.
fn titled(class: &str, title: &str, lead: &str, parts: Vec<Html>) -> Html {
    let back = group(
        "p",
        "help",
        vec![link("", addresses::INSTRUCTORS, "For instructors")],
    );
    elements::page(
        class,
        [
            back,
            text_element("h1", "", title),
            text_element("p", "lead unprinted", lead),
        ]
        .into_iter()
        .chain(parts)
        .collect(),
    )
}
