//! Takes the files, and says what became of each one.

use dojo_import::Summary;
use yew::prelude::*;

use super::model::{self, Model, Outcome};
use crate::web::{
    browser,
    elements::{list, literal, marked_up, select, text_element},
    ui::{Button, Callout, DropZone, ProgressBar, Tone, Variant},
};

pub(super) const ID: &str = "check-files";

const PRIVACY: &str = "The files are never uploaded or saved. Reloading or closing this tab removes \
    them and the report.";

pub(super) fn render(model: &Model) -> Html {
    let summary = model.outcome.checked().map(|it| &it.summary);
    let is_busy = model.progress.is_some();
    let items: Vec<_> = (model.files.iter())
        .map(|file| item(&file.name, summary, is_busy))
        .collect();
    let has_report = model
        .outcome
        .checked()
        .is_some_and(|it| !it.world.is_sample_copy());
    let is_empty = items.is_empty() && model.errors.is_empty() && !is_busy;
    // The section is always there, so that screen readers announce a message that's added to it.
    html! {
        <section
            id={ID}
            class={classes!("no-print", if is_empty { "visually-hidden" } else { "card" })}
            tabindex="-1"
            aria-labelledby="check-files-title"
        >
            <h2 id="check-files-title" class="card-title">{ "Your files" }</h2>
            if has_report {
                <DropZone label="Add the saved files" multiple=true on_files={model::add} />
            }
            <p class="help">{ PRIVACY }</p>
            <div role="status" class="status-message form">{ messages(model) }</div>
            if !model.clusters.is_empty() {
                { cluster_choice(model) }
            }
            if !items.is_empty() {
                { list("ul", "divided-list check-files", "Added files", items) }
            }
        </section>
    }
}

fn messages(model: &Model) -> Html {
    let errors = model.errors.iter();
    html! {
        <>
            if let Some(progress) = &model.progress {
                { text_element("p", "", &progress.label) }
                <ProgressBar name="Files checked" value={progress.done} max={progress.total} />
            }
            if !model.errors.is_empty() {
                <Callout tone={Tone::Danger} title="Some files weren't added">
                    { for errors.map(|error| html! { <p>{ marked_up(error) }</p> }) }
                </Callout>
            }
            if let Outcome::Failed(message) = &model.outcome {
                <Callout tone={Tone::Warning} title="There's no report yet">
                    <p>{ marked_up(message) }</p>
                </Callout>
            }
            if !model.replaced.is_empty() {
                <Callout tone={Tone::Info} class="no-print">
                    { text_element("p", "", &format!("Replaced the earlier {}.", model.replaced.join(", "))) }
                </Callout>
            }
        </>
    }
}

fn cluster_choice(model: &Model) -> Html {
    const LABEL: &str = "The files describe several clusters. Which one do you want to check?";
    let prompt = (model.chosen.is_none()).then(|| (String::new(), "Choose a cluster".into(), true));
    let ids = (model.clusters.iter())
        .map(|id| (id.clone(), id.clone(), model.chosen.as_ref() == Some(id)));
    let onchange = Callback::from(|event: Event| model::choose(browser::event_value(&event)));
    html! {
        <fieldset class="form no-print" disabled={model.progress.is_some()}>
            <label class="field">
                <span>{ LABEL }</span>
                { select(LABEL, prompt.into_iter().chain(ids).collect(), onchange) }
            </label>
        </fieldset>
    }
}

fn item(name: &str, summary: Option<&Summary>, is_busy: bool) -> Html {
    let notes = summary.into_iter().flat_map(|summary| {
        [("Read: ", &summary.read), ("Skipped: ", &summary.skipped)]
            .into_iter()
            .flat_map(|(label, files)| files.iter().map(move |file| (label, file)))
            .filter(|(_, (file, _))| file == name)
            .map(|(label, (_, note))| html! { <p class="muted">{ label }{ marked_up(note) }</p> })
    });
    let removed = name.to_owned();
    html! {
        <li key={name}>
            <div>{ literal("p", "", name) }<>{ for notes }</></div>
            <Button
                label="Remove"
                name={format!("Remove {name}")}
                variant={Variant::Quiet}
                disabled={is_busy}
                onclick={move |_| model::remove(&removed)}
            />
        </li>
    }
}
