//! A row of tabs that follows the ARIA tabs pattern.

use yew::prelude::*;

use crate::web::{browser, elements::bool_attribute};

/// Properties for [`Tabs`].
#[derive(PartialEq, Properties)]
pub(crate) struct TabsProps {
    /// The tab list's accessible name.
    pub name: &'static str,
    /// The tabs, as `(ID, title)` pairs. A tab's button gets the element ID `tab-<ID>`, and the
    /// caller must give its panel the element ID `panel-<ID>`.
    pub tabs: Vec<(&'static str, &'static str)>,
    /// The index of the selected tab.
    pub selected: usize,
    /// Receives the index of the tab that the learner selects.
    pub on_select: Callback<usize>,
}

/// A row of tabs with a single tab stop. The arrow keys, Home, and End move between them.
#[function_component]
pub(crate) fn Tabs(props: &TabsProps) -> Html {
    let selected = props.selected;
    let buttons = props.tabs.iter().enumerate().map(|(index, &(id, title))| {
        html! {
            <button
                key={id}
                type="button"
                role="tab"
                id={format!("tab-{id}")}
                aria-controls={format!("panel-{id}")}
                aria-selected={bool_attribute(index == selected)}
                tabindex={if index == selected { "0" } else { "-1" }}
                onclick={props.on_select.reform(move |_| index)}
            >
                { title }
            </button>
        }
    });

    let tabs = props.tabs.clone();
    let on_select = props.on_select.clone();
    let onkeydown = move |event: KeyboardEvent| {
        if let Some(next) = index_after_key(&event.key(), selected, tabs.len()) {
            event.prevent_default();
            on_select.emit(next);
            browser::focus(&format!("tab-{}", tabs[next].0));
        }
    };
    html! {
        <div class="tabs" role="tablist" aria-label={props.name} {onkeydown}>{ for buttons }</div>
    }
}

/// Returns the index of the tab that `key` selects, or `None` if it isn't a navigation key.
fn index_after_key(key: &str, current: usize, count: usize) -> Option<usize> {
    let last = count.checked_sub(1)?;
    Some(match key {
        "ArrowLeft" => current.checked_sub(1).unwrap_or(last),
        "ArrowRight" => (current + 1) % count,
        "Home" => 0,
        "End" => last,
        _ => return None,
    })
}
