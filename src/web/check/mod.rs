//! The page that reviews a real cluster from the saved output of read-only commands. It loads on
//! demand with `Chunk::Teaching`.

mod files;
mod kept;
mod model;
mod next_steps;
mod report;
mod start;
mod summary;
mod table;

use yew::prelude::*;

pub(super) use self::kept::follow_other_tabs;
use self::next_steps::Earlier;
use super::{
    addresses, browser,
    effects::after_render,
    elements::{self, back_link},
    storage::ClusterCopy,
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

    use_effect_with((), |()| {
        follow_other_tabs();
        kept::finish_leaving();
    });
    let earlier = use_memo(ClusterCopy::existing(), |it| it.map(Earlier::read));

    let checked = model.outcome.checked();
    let remove = kept::render(&model);
    elements::page(
        "check page-wide",
        vec![
            back_link(addresses::RUNBOOKS, "Runbooks"),
            match checked {
                Some(checked) => report::render(checked, remove),
                None => start::render(remove),
            },
            files::render(&model),
            next_steps::render(checked, earlier.as_ref().as_ref()),
        ],
    )
}
