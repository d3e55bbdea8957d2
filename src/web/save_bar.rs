//! The bar that appears on every page for as long as any work isn't saved.

use yew::prelude::*;

use super::{
    elements::{button, link_button},
    storage::{self, SaveProblem},
    ui::{Badge, Tone, Variant},
};

#[function_component]
pub(super) fn SaveBar() -> Html {
    let Some(problem) = storage::use_save_problem() else {
        return Html::default();
    };
    let (message, action) = match problem {
        SaveProblem::Storage => (
            "Browser storage is full or blocked. Export your work from Settings.",
            Some(button(
                "Retry saving",
                Callback::from(|_| storage::retry_saving()),
            )),
        ),
        SaveProblem::OtherTab => ("Another tab has a newer version of this lab.", None),
        SaveProblem::Disabled => ("To keep this lab, export it from Settings.", None),
        SaveProblem::ClosedLab(address) => (
            "A lab has changes that exist only in this tab.",
            Some(link_button(
                Variant::Secondary,
                &address.hash(),
                "Open the lab",
            )),
        ),
    };
    html! {
        <section class="save-bar no-print" aria-label="Saving status">
            <p role="alert"><Badge label="Not saving" tone={Tone::Danger} />{ " " }{ message }</p>
            { action }
        </section>
    }
}
