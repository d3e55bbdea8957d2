//! A row of mutually exclusive choices.

use yew::prelude::*;

/// Properties for [`Segmented`].
#[derive(PartialEq, Properties)]
pub(crate) struct SegmentedProps {
    /// The radio group's form name, which must be unique on the page.
    pub id: &'static str,
    /// The group's accessible name.
    pub name: AttrValue,
    /// The choices, as `(value, label)` pairs.
    pub options: Vec<(&'static str, &'static str)>,
    /// The value of the selected choice.
    pub value: &'static str,
    /// Receives the value of the choice that the learner selects.
    pub on_change: Callback<&'static str>,
}

/// A segmented control. It's a group of radio buttons, so the arrow keys move between choices.
#[function_component]
pub(crate) fn Segmented(props: &SegmentedProps) -> Html {
    let segments = props.options.iter().map(|&(value, label)| {
        let checked = value == props.value;
        let onchange = props.on_change.reform(move |_| value);
        html! {
            <label key={value} class={checked.then_some("selected")}>
                <input type="radio" name={props.id} {value} {checked} {onchange} />
                { label }
            </label>
        }
    });
    html! {
        <div class="segmented" role="radiogroup" aria-label={&props.name}>{ for segments }</div>
    }
}
