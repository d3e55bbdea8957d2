//! The glossary page.

use dojo_view::GLOSSARY;
use yew::prelude::*;

use crate::web::elements::{marked_up, page, page_header};

pub(super) fn glossary() -> Html {
    let entries = GLOSSARY.iter().map(|term| {
        html! { <div><dt>{ term.name }</dt><dd>{ marked_up(term.definition) }</dd></div> }
    });
    let header = page_header(
        "Glossary",
        "The terms you'll meet in AWS CloudHSM. In a lesson, choose any word with a dotted \
         underline to see its definition.",
    );
    page(
        "",
        vec![header, html! { <dl class="glossary">{ for entries }</dl> }],
    )
}
