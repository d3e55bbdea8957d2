//! The page for an unknown address.

use yew::prelude::*;

use crate::web::{
    addresses,
    elements::{group, link, page, text_element, text_node},
};

/// Returns the page, with the unknown address and a link to the first page.
pub fn not_found(address: &str) -> Html {
    let why = vec![
        text_node("HSM Dojo doesn't have a page at "),
        text_element("code", "", address),
        text_node(
            ". The link may have a typo, or it may be for a different version of HSM Dojo. Your saved work isn't \
             affected.",
        ),
    ];
    let ways = vec![link("button primary", addresses::HOME, "All lessons")];
    let parts = vec![
        text_element("h1", "", "Page not found"),
        group("p", "", why),
        group("p", "row", ways),
    ];
    page("", parts)
}
