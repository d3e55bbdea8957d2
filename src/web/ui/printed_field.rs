//! A text field for a page that's meant to be printed.

use yew::prelude::*;

use crate::web::{browser, elements::safe_text};

/// Properties for [`PrintedField`].
#[derive(PartialEq, Properties)]
pub(crate) struct PrintedFieldProps {
    pub id: &'static str,
    pub label: &'static str,
    pub initial: AttrValue,
}

/// An `<input>` can't wrap, so on paper it's replaced by a copy of its text.
#[function_component]
pub(crate) fn PrintedField(PrintedFieldProps { id, label, initial }: &PrintedFieldProps) -> Html {
    let edited = use_state_eq(|| None::<String>);
    let set_edited = edited.setter();
    let oninput = move |event: InputEvent| set_edited.set(Some(browser::event_value(&event)));
    html! {
        <label class="printed-field">
            <span>{ *label }</span>
            <input
                type="text"
                id={*id}
                class="no-print"
                ~defaultValue={&*safe_text(initial)}
                autocomplete="off"
                spellcheck="false"
                {oninput}
            />
            <span class="printed-value">{ safe_text(edited.as_deref().unwrap_or(initial)) }</span>
        </label>
    }
}
