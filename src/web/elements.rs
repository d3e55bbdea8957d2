//! Small elements that the whole page uses. Text from outside goes through these functions, and not straight into
//! `html!`: they show the characters that would change its direction.

use std::rc::Rc;

use dojo_base::text::undirected;
use yew::{prelude::*, virtual_dom::VNode};

use super::browser;

/// Returns a text for an attribute or a node. Names from a file cannot change the direction of the text around them.
pub fn safe_text(text: &str) -> AttrValue {
    undirected(text).into_owned().into()
}

/// Returns an element with a class, if the class is not empty.
pub fn group(tag: &'static str, class: &str, children: Vec<Html>) -> Html {
    html! { <@{tag} class={classes!(class.to_owned())}>{ for children }</@> }
}

/// Returns the same element with a key, which identifies it among its siblings.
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

/// Returns a text node.
pub fn text_node(text: &str) -> Html {
    safe_text(text).into()
}

/// Returns an element with a class and nothing but text.
pub fn text_element(tag: &'static str, class: &str, text: &str) -> Html {
    group(tag, class, vec![text_node(text)])
}

/// Returns a table from the heads of its columns and the cells of each row.
pub fn table(heads: &[&str], rows: Vec<Vec<Html>>) -> Html {
    let head = |head: &&str| html! { <th scope="col"><span>{ safe_text(head) }</span></th> };
    let rows = rows
        .into_iter()
        .map(|cells| group("tr", "", cells))
        .collect();
    let heads = heads.iter().map(head).collect();
    group(
        "table",
        "",
        vec![
            group("thead", "", vec![group("tr", "", heads)]),
            group("tbody", "", rows),
        ],
    )
}

/// Returns a button.
pub fn button(label: &str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" {onclick}>{ safe_text(label) }</button> }
}

/// Returns the button that is most likely wanted.
pub fn primary_button(label: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" class="primary" {onclick}>{ label }</button> }
}

/// Returns a small button. `name` is its accessible name, if that is more than the label.
pub fn quiet_button(label: &str, name: Option<String>, onclick: Callback<MouseEvent>) -> Html {
    let name = name.as_deref().map(safe_text);
    html! { <button type="button" class="quiet" aria-label={name} {onclick}>{ safe_text(label) }</button> }
}

/// Returns a link.
pub fn link(class: &str, address: &str, label: &str) -> Html {
    html! { <a class={classes!(class.to_owned())} href={safe_text(address)}>{ safe_text(label) }</a> }
}

/// Returns a list without bullets, with its accessible name.
pub fn list(tag: &'static str, class: &str, name: &str, items: Vec<Html>) -> Html {
    html! { <@{tag} role="list" class={classes!(class.to_owned())} aria-label={safe_text(name)}>{ for items }</@> }
}

/// Returns a choice with its accessible name, from values, labels, and which one is selected. The selected option is
/// marked itself: a value on the `select` would be lost when its options change.
pub fn select(name: &str, options: Vec<(String, String, bool)>, onchange: Callback<Event>) -> Html {
    let option = |(value, label, selected): (String, String, bool)| html! { <option {value} {selected}>{ label }</option> };
    html! { <select aria-label={name.to_owned()} {onchange}>{ for options.into_iter().map(option) }</select> }
}

/// Returns a button that stays pressed.
pub fn toggle(label: &str, pressed: bool, onclick: Callback<MouseEvent>) -> Html {
    html! { <button type="button" aria-pressed={bool_attribute(pressed)} {onclick}>{ safe_text(label) }</button> }
}

/// Returns a truth value as attributes spell it.
pub const fn bool_attribute(value: bool) -> &'static str {
    if value { "true" } else { "false" }
}

/// Returns a page of text.
pub fn page(class: &str, children: Vec<Html>) -> Html {
    html! { <main id="main" tabindex="-1" class={classes!("page", class.to_owned())}>{ for children }</main> }
}

/// Returns what has become of something that was asked for. The element is always there, so that it is announced.
pub fn status(text: &str) -> Html {
    html! { <p role="status" class="outcome">{ text_node(text) }</p> }
}

/// Returns a field of one line with its label. It keeps its own text, and tells each change.
pub fn field(label: &str, first: &str, on_change: Callback<String>) -> Html {
    let oninput = move |event: InputEvent| on_change.emit(browser::event_value(&event));
    let input = html! { <input type="text" ~defaultValue={first} autocomplete="off" spellcheck="false" {oninput} /> };
    group(
        "label",
        "field",
        vec![text_element("span", "", label), input],
    )
}

/// Returns a button that chooses files with these endings.
pub fn file_button(
    label: &str,
    accept: &'static str,
    multiple: bool,
    on_files: Callback<Vec<web_sys::File>>,
) -> Html {
    let onchange = move |event: Event| on_files.emit(browser::chosen_files(&event));
    let input =
        html! { <input type="file" class="visually-hidden" {accept} {multiple} {onchange} /> };
    group("label", "button", vec![input, text_node(label)])
}

/// Returns a list of texts.
pub fn points(items: impl IntoIterator<Item = String>) -> Html {
    group(
        "ul",
        "points",
        items
            .into_iter()
            .map(|item| text_element("li", "", &item))
            .collect(),
    )
}

/// Returns names with their values. Empty values are left out.
pub fn facts(facts: &[(&str, String)]) -> Html {
    let fact = |(name, value): &(&str, String)| {
        group(
            "div",
            "",
            vec![text_element("dt", "", name), text_element("dd", "", value)],
        )
    };
    group(
        "dl",
        "result",
        facts
            .iter()
            .filter(|(_, value)| !value.is_empty())
            .map(fact)
            .collect(),
    )
}
