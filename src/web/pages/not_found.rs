//! The page for an unrecognized URL.

use dojo_classroom::authoring::EXAM_MINUTES;
use yew::prelude::*;

use crate::web::{
    addresses,
    elements::{page, safe_text},
    ui::{Button, EmptyState, Icon, Variant},
};

/// Renders a "Page not found" message that quotes `address` and links to the home page.
pub(crate) fn not_found(address: &str) -> Html {
    let has_time_limit = address.contains("?exam") || address.contains("&exam");
    let contents = html! {
        <EmptyState icon={Icon::Search} heading="h1" title="Page not found">
            <p>
                { "HSM Dojo doesn't have a page at " }
                <code translate="no">{ safe_text(address) }</code>
                { ". The link may have a typo, or it may be for a different version of HSM Dojo. \
                   Your saved work isn't affected." }
            </p>
            if has_time_limit {
                <p>{ format!(
                    "An exam's time limit must be a whole number of minutes from {} to {}, as in \
                     ?exam=30.",
                    EXAM_MINUTES.start(),
                    EXAM_MINUTES.end()
                ) }</p>
            }
            <Button label="All lessons" variant={Variant::Primary} href={addresses::HOME} />
        </EmptyState>
    };
    page("", vec![contents])
}
