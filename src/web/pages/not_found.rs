//! The page for an unknown address.

use yew::prelude::*;

use crate::web::{
    addresses,
    elements::{group, link, page, text_element, text_node},
};

/// Returns the page, with the unknown address and a link to the first page.
pub fn not_found(address: &str) -> Html {
    let why = vec![
        text_node("HSM Dojo has no page at the address "),
        text_element("code", "", address),
        text_node(". The link may contain a mistake, or it may be for another version. Your work is not lost."),
    ];
    let ways = vec![link("button primary", addresses::HOME, "All lessons")];
    let parts = vec![text_element("h1", "", "There is nothing here"), group("p", "", why), group("p", "row", ways)];
    page("", parts)
}
