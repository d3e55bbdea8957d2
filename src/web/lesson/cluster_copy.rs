//! What the sandbox pane says about a copy of a real cluster. Call this only through
//! [`deferred`](crate::web::deferred).

use dojo_world::COPY_PASSWORD;
use yew::prelude::*;

use crate::web::{
    addresses,
    elements::{link, link_button, literal, marked_up, page},
    state::LabHandle,
    ui::{Callout, EmptyState, Icon, Tone, Variant},
};

/// Takes the place of the preset's description.
pub(crate) fn copy_section(handle: &LabHandle) -> Html {
    crate::web::check::follow_other_tabs();
    let world = handle.model().lab().world();
    html! {
        <section class="section preset">
            if world.is_sample_copy() {
                <h2>{ "Copy of the sample" }</h2>
                <p>{ "This is the sample report's cluster, not yours. Try a fix, and the Review tab updates." }</p>
            } else {
                <h2>{ "Copy of " }{ literal("span", "", world.cluster.current().id()) }</h2>
                <p>{ "Nothing that you do here affects your cluster. Try a fix, and the Review tab updates." }</p>
            }
            <p>{ marked_up(&format!("Every password is `{COPY_PASSWORD}`. Each approver's made-up key is `USER.key` in the home directory.")) }</p>
            if !handle.address().is_storable() {
                <Callout tone={Tone::Warning}>
                    <p>{ "This copy is too large to save, so it's lost when you reload or close this tab." }</p>
                </Callout>
            }
            <p>
                { "To start over or remove the copy, go back to " }
                { link(addresses::CHECK, "Check a cluster") }{ "." }
            </p>
        </section>
    }
}

/// Renders the page that takes the sandbox's place when there's no copy.
pub(crate) fn missing_copy() -> Html {
    let message = html! {
        <EmptyState icon={Icon::Server} heading="h1" title="There's no copy of your cluster">
            <p>{ "It was removed, or it was too large to save. To make another, add your files again." }</p>
            { link_button(Variant::Primary, addresses::CHECK, "Check a cluster") }
        </EmptyState>
    };
    page("", vec![message])
}
