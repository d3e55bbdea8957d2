//! The page that reviews a real cluster from the saved output of read-only commands. It loads on
//! demand with `Chunk::Teaching`.

mod files;
mod kept;
mod model;
mod next_steps;
mod report;
mod start;
mod table;

use yew::prelude::*;

use super::{
    addresses, browser,
    effects::after_render,
    elements::{self, back_link},
};

pub(super) fn page() -> Html {
    html! { <CheckPage /> }
}

#[function_component]
fn CheckPage() -> Html {
    let model = model::use_model();
    use_effect_with(model.finished_count, {
        let target = model.focus;
        move |_| after_render(move || target.into_iter().for_each(browser::focus))
    });

    let checked = model.outcome.checked();
    elements::page(
        "check page-wide",
        vec![
            back_link(addresses::RUNBOOKS, "Runbooks"),
            checked.map_or_else(start::render, report::render),
            files::render(&model),
            next_steps::render(checked),
            kept::render(&model),
        ],
    )
}
