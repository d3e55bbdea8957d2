//! The page for an unrecognized URL.

use yew::prelude::*;

use crate::web::{
    addresses,
    elements::{group, link, page, text_element, text_node},
};

/// Renders a "Page not found" message that quotes `address` and links to the home page.
pub fn not_found(address: &str) -> Html {
    let explanation = vec![
        text_node("HSM Dojo doesn't have a page at "),
        text_element("code", "", address),
        text_node(
            ". The link may have a typo, or it may be for a different version of HSM Dojo. Your \
             saved work isn't affected.",
        ),
    ];
    let home_link = link("button primary", addresses::HOME, "All lessons");
    let children = vec![
        text_element("h1", "", "Page not found"),
        group("p", "", explanation),
        group("p", "row", vec![home_link]),
    ];
    page("", children)
}
