//! Small HTML elements shared by all pages.
//!
//! Pass untrusted text through these functions instead of putting it directly in `html!`. They
//! escape bidirectional formatting characters, which could otherwise reorder the surrounding text.

use std::rc::Rc;

use dojo_base::text::escape_bidi;
use yew::{prelude::*, virtual_dom::VNode};

use super::browser;

/// Escapes bidirectional formatting characters so that `text` is safe in an attribute or text node.
pub fn safe_text(text: &str) -> AttrValue {
    escape_bidi(text).into_owned().into()
}

/// Wraps `children` in a `tag` element. Pass an empty `class` for no class.
pub fn group(tag: &'static str, class: &str, children: Vec<Html>) -> Html {
    html! { <@{tag} class={classes!(class.to_owned())}>{ for children }</@> }
}

/// Sets the Yew key that identifies `element` among its siblings. If the node isn't an HTML
/// element, it's returned unchanged.
pub fn keyed(key: &str, element: Html) -> Html {
    match element {
        VNode::VTag(tag) => {
            let mut tag = Rc::unwrap_or_clone(tag);
            tag.key = Some(key.into());
            tag.into()
        }
        other => other,
    }
}

/// Renders a text node, escaped with [`safe_text`].
pub fn text_node(text: &str) -> Html {
    safe_text(text).into()
}

/// Renders a `tag` element that contains only text.
pub fn text_element(tag: &'static str, class: &str, text: &str) -> Html {
    group(tag, class, vec![text_node(text)])
}

/// Renders a table. Each row is a list of complete cell elements, such as `<td>`.
pub fn table(headers: &[&str], rows: Vec<Vec<Html>>) -> Html {
    let rows = rows
        .into_iter()
        .map(|cells| group("tr", "", cells))
        .collect();
    let header_cells = headers
        .iter()
        .map(|header| html! { <th scope="col"><span>{ safe_text(header) }</span></th> })
        .collect();

    let head = group("thead", "", vec![group("tr", "", header_cells)]);
    let body = group("tbody", "", rows);
    group("table", "", vec![head, body])
}

/// Renders a button in the default style.
pub fn button(label: &str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" {onclick}>{ safe_text(label) }</button> }
}

/// Renders a highlighted button for the action that the learner most likely wants.
pub fn primary_button(label: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" class="primary" {onclick}>{ label }</button> }
}

/// Renders a small, understated button. If `name` is set, screen readers use it instead of `label`.
pub fn quiet_button(label: &str, name: Option<String>, onclick: Callback<MouseEvent>) -> Html {
    let name = name.as_deref().map(safe_text);
    html! {
        <button type="button" class="quiet" aria-label={name} {onclick}>
            { safe_text(label) }
        </button>
    }
}

/// Renders a link to a URL or a `#` route.
pub fn link(class: &str, url: &str, label: &str) -> Html {
    html! { <a class={classes!(class.to_owned())} href={safe_text(url)}>{ safe_text(label) }</a> }
}

/// Renders a list without bullets. `name` is its accessible name.
pub fn list(tag: &'static str, class: &str, name: &str, items: Vec<Html>) -> Html {
    html! {
        <@{tag} role="list" class={classes!(class.to_owned())} aria-label={safe_text(name)}>
            { for items }
        </@>
    }
}

/// Renders a dropdown from `(value, label, selected)` tuples. `name` is the dropdown's ARIA label.
pub fn select(name: &str, options: Vec<(String, String, bool)>, onchange: Callback<Event>) -> Html {
    // Set `selected` on the option, because a `value` on the `<select>` is lost when the options
    // change.
    let options = options
        .into_iter()
        .map(|(value, label, selected)| html! { <option {value} {selected}>{ label }</option> });
    html! { <select aria-label={name.to_owned()} {onchange}>{ for options }</select> }
}

/// Renders a toggle button, which reports its state with `aria-pressed`.
pub fn toggle(label: &str, pressed: bool, onclick: Callback<MouseEvent>) -> Html {
    html! {
        <button type="button" aria-pressed={bool_attribute(pressed)} {onclick}>
            { safe_text(label) }
        </button>
    }
}

/// Formats a `bool` as the value of an ARIA attribute.
pub const fn bool_attribute(value: bool) -> &'static str {
    if value { "true" } else { "false" }
}

/// Renders the `<main>` element for any page other than the lab page. The "Skip to main content"
/// button focuses this element.
pub fn page(class: &str, children: Vec<Html>) -> Html {
    html! {
        <main id="main" tabindex="-1" class={classes!("page", class.to_owned())}>
            { for children }
        </main>
    }
}

/// Renders a short status message, such as a copy confirmation, in an ARIA live region.
///
/// Render it even when `text` is empty, so that screen readers announce the next message.
pub fn status(text: &str) -> Html {
    html! { <p role="status" class="status-message">{ text_node(text) }</p> }
}

/// Renders a labeled, single-line text input. The input keeps its own value and passes each edit to
/// `on_change`.
pub fn text_field(label: &str, initial_value: &str, on_change: Callback<String>) -> Html {
    let oninput = move |event: InputEvent| on_change.emit(browser::event_value(&event));
    let input = html! {
        <input
            type="text"
            ~defaultValue={initial_value}
            autocomplete="off"
            spellcheck="false"
            {oninput}
        />
    };
    group(
        "label",
        "field",
        vec![text_element("span", "", label), input],
    )
}

/// Renders a button that opens a file picker. `accept` lists the allowed file extensions.
pub fn file_button(
    label: &str,
    accept: &'static str,
    multiple: bool,
    on_files: Callback<Vec<web_sys::File>>,
) -> Html {
    let onchange = move |event: Event| on_files.emit(browser::take_selected_files(&event));
    let input =
        html! { <input type="file" class="visually-hidden" {accept} {multiple} {onchange} /> };
    group("label", "button", vec![input, text_node(label)])
}

/// Renders a bulleted list of plain text items.
pub fn bullet_list(items: impl IntoIterator<Item = String>) -> Html {
    let items = items
        .into_iter()
        .map(|item| text_element("li", "", &item))
        .collect();
    group("ul", "bullet-list", items)
}

/// Renders `(name, value)` pairs as a description list, skipping pairs with an empty value.
pub fn description_list(entries: &[(&str, String)]) -> Html {
    let rows = entries
        .iter()
        .filter(|(_, value)| !value.is_empty())
        .map(|(name, value)| {
            let children = vec![text_element("dt", "", name), text_element("dd", "", value)];
            group("div", "", children)
        })
        .collect();
    group("dl", "detail-list", rows)
}
