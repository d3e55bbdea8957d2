//! The findings, and the files that would let the review check more.

use std::rc::Rc;

use yew::prelude::*;

use super::{markdown, model::Checked};
use crate::web::{
    browser,
    elements::{list, marked_up, text_element},
    panel::review_report,
    ui::{Button, Variant},
};

pub(super) const ID: &str = "check-report";

pub(super) fn render(checked: &Rc<Checked>) -> Html {
    let missing: Vec<_> = (checked.summary.missing.iter())
        .map(|(what, command)| {
            html! { <li><p>{ marked_up(what) }</p>{ text_element("pre", "command", command) }</li> }
        })
        .collect();
    let on_download = {
        let checked = Rc::clone(checked);
        move |_| browser::download(&markdown::file_name(&checked), &markdown::report(&checked))
    };
    html! {
        <section id={ID} class="section check-report" tabindex="-1" aria-labelledby="check-report-title">
            <div class="section-header">
                <h2 id="check-report-title">{ "Readiness review" }</h2>
                <p class="row">
                    <Button label="Print" variant={Variant::Primary} onclick={|_| browser::print()} />
                    <Button label="Download Markdown" onclick={on_download} />
                </p>
            </div>
            { review_report(&checked.review) }
            if !missing.is_empty() {
                <h3>{ "Missing files" }</h3>
                { list("ul", "form check-missing", "Missing files", missing) }
            }
        </section>
    }
}
