//! A bar that shows how much of a lesson or course is complete.

use yew::prelude::*;

/// Properties for [`ProgressBar`].
#[derive(PartialEq, Properties)]
pub(crate) struct ProgressBarProps {
    /// What's being counted, such as "Steps completed." This is the bar's accessible name.
    pub name: AttrValue,
    /// The number of completed items.
    pub value: usize,
    /// The total number of items.
    pub max: usize,
}

/// A horizontal progress bar.
#[function_component]
pub(crate) fn ProgressBar(ProgressBarProps { name, value, max }: &ProgressBarProps) -> Html {
    html! {
        <progress
            class="progress-bar"
            aria-label={name}
            max={max.to_string()}
            value={value.to_string()}
        />
    }
}
