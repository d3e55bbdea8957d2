//! The form that corrects one step.

use dojo_rehearsal::{Correction, Kind, Place};
use yew::prelude::*;

use super::NEXT_ACTION;
use crate::web::{
    browser,
    elements::select,
    ui::{Button, Variant},
};

const KINDS: [(Kind, &str); 3] = [
    (Kind::Commands, "Commands"),
    (Kind::Output, "Sample output"),
    (Kind::Manual, "Manual step"),
];
pub(super) const PLACES: [(Place, &str); 3] = [
    (Place::First, "First terminal"),
    (Place::Second, "Second terminal"),
    (Place::Local, "Local computer"),
];

#[derive(PartialEq, Properties)]
pub(super) struct EditorProps {
    pub initial: Correction,
    pub save_label: &'static str,
    pub on_save: Callback<Correction>,
    pub on_cancel: Callback<MouseEvent>,
}

#[function_component]
pub(super) fn Editor(props: &EditorProps) -> Html {
    let code = use_state(|| props.initial.code.clone());
    let kind = use_state(|| props.initial.kind);
    let place = use_state(|| props.initial.place);
    let correction = Correction {
        code: (*code).clone(),
        kind: *kind,
        place: *place,
    };
    let set_code = code.setter();
    html! {
        <div class="form">
            <textarea
                id={NEXT_ACTION}
                class="rehearse-code"
                aria-label="Code block"
                rows={(code.lines().count() + 2).min(16).to_string()}
                autocapitalize="off"
                spellcheck="false"
                value={(*code).clone()}
                oninput={move |event: InputEvent| set_code.set(browser::event_value(&event))}
            />
            <div class="rehearse-choices">
                { choice("Read as", KINDS, kind) }
                { choice("Run in", PLACES, place) }
            </div>
            <p class="row">
                <Button
                    label={props.save_label}
                    variant={Variant::Primary}
                    onclick={props.on_save.reform(move |_| correction.clone())}
                />
                <Button label="Cancel" onclick={&props.on_cancel} />
            </p>
        </div>
    }
}

fn choice<T: Copy + PartialEq + 'static>(
    name: &'static str,
    choices: [(T, &'static str); 3],
    state: UseStateHandle<T>,
) -> Html {
    let options =
        choices.map(|(value, label)| (label.to_owned(), label.to_owned(), value == *state));
    let onchange = Callback::from(move |event: Event| {
        if let Some((value, _)) = choices
            .iter()
            .find(|(_, label)| *label == browser::event_value(&event))
        {
            state.set(*value);
        }
    });
    html! {
        <label class="field"><span>{ name }</span>{ select(name, options.into(), onchange) }</label>
    }
}
