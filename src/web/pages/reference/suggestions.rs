//! What the Reference page shows before a search.

use dojo_reference::{Article, common_errors, common_questions};
use yew::prelude::*;

use super::guide_list::guide_list;
use crate::web::{
    addresses::reference_hash,
    elements::{link, list},
};

pub(crate) fn suggestions() -> Html {
    html! {
        <div class="card">
            <div class="link-columns">
                { section("Common questions", common_questions()) }
                { section("Common errors", common_errors()) }
            </div>
            <h2 class="card-title">{ "Guides" }</h2>
            { guide_list() }
        </div>
    }
}

fn section(title: &'static str, articles: Vec<&'static Article>) -> Html {
    let items = articles.into_iter().map(|article| {
        html! { <li>{ link(&reference_hash(&article.path()), &article.title) }</li> }
    });
    html! {
        <div><h2 class="card-title">{ title }</h2>{ list("ul", "", title, items.collect()) }</div>
    }
}
