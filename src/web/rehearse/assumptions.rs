//! The dialog that lists and changes what the rehearsal takes for granted.

use dojo_rehearsal::{Assumption, Choices};
use dojo_world::Preset;
use yew::prelude::*;

use super::{Handle, Run, Session};
use crate::web::{
    browser,
    elements::{marked_up, select, status},
    ui::{Button, Dialog, open_dialog},
};

const DIALOG_ID: &str = "rehearse-assumptions";

pub(super) fn dialog(handle: &Handle, session: &Session) -> Html {
    let assumptions = session.rehearsal.assumptions();
    let chosen = session.choices().preset();
    let inferred = (
        String::new(),
        "Infer it from the commands".to_owned(),
        chosen.is_none(),
    );
    let presets = Preset::ALL.map(|it| {
        (
            it.id().to_owned(),
            it.title().to_owned(),
            Some(it) == chosen,
        )
    });
    let options = [inferred].into_iter().chain(presets).collect();
    // Another preset has different assumptions, so the earlier changes may not apply.
    let on_preset = on_change(handle, |choices, id| {
        let flavour = choices.flavour();
        *choices = Choices::default();
        choices.set_flavour(flavour);
        choices.set_preset(Preset::find(id));
    });
    let is_busy = handle.model().is_busy();
    let actions = html! { <Button label="Done" onclick={|_| browser::close_dialog(DIALOG_ID)} /> };
    html! {
        <>
            <Button label={format!("Assumptions ({})", assumptions.len())} onclick={|_| open_dialog(DIALOG_ID)} />
            <Dialog id={DIALOG_ID} title="Assumptions" {actions}>
                <fieldset class="form" disabled={is_busy}>
                    <p>{ "Changing one of these starts the rehearsal over. Your edits and values stay." }</p>
                    if is_busy {
                        <p class="help">{ "You can change them when the steps finish running." }</p>
                    }
                    { status(handle.model().feedback.clone()) }
                    <label class="field">
                        <span>{ "Starting preset" }</span>
                        { select("Starting preset", options, on_preset) }
                    </label>
                    <>{ for assumptions.iter().map(|assumption| field(handle, assumption)) }</>
                </fieldset>
            </Dialog>
        </>
    }
}

fn field(handle: &Handle, assumption: &Assumption) -> Html {
    let name = assumption.name.clone();
    let onchange = on_change(handle, move |choices, value| choices.set(&name, value));
    let options: Vec<_> = assumption
        .options
        .iter()
        .map(|option| (option.clone(), option.clone(), *option == assumption.value))
        .collect();
    html! {
        <label class="field" key={&*assumption.name}>
            <span>{ marked_up(&assumption.text) }{ " (" }<code>{ &assumption.name }</code>{ ")" }</span>
            if options.is_empty() {
                <input type="text" autocomplete="off" spellcheck="false" value={assumption.value.clone()} {onchange} />
            } else {
                { select(&assumption.text.replace('`', ""), options, onchange) }
            }
        </label>
    }
}

fn on_change(handle: &Handle, change: impl Fn(&mut Choices, &str) + 'static) -> Callback<Event> {
    let handle = handle.clone();
    Callback::from(move |event: Event| {
        handle.change(Run::Nothing, |session| {
            let mut choices = session.choices();
            change(&mut choices, browser::event_value(&event).trim());
            session.rehearsal.choose(choices)
        });
    })
}
