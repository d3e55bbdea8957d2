//! Small HTML elements shared by all pages, and shorthands for the most common `ui`
//! components.
//!
//! Pass untrusted text through these functions instead of putting it directly in `html!`. They
//! escape bidirectional formatting characters, which could otherwise reorder the surrounding text.

use dojo_base::text::escape_bidi;
use yew::{prelude::*, virtual_dom::VList};

use super::{
    browser,
    ui::{Button, Feedback, Icon, Status, Variant},
};

/// Escapes bidirectional formatting characters so that `text` is safe in an attribute or text node.
pub(crate) fn safe_text(text: &str) -> AttrValue {
    escape_bidi(text).into_owned().into()
}

/// Wraps `children` in a `tag` element. Pass an empty `class` for no class. Code is marked so that
/// the browser doesn't translate it.
pub fn group(tag: &'static str, class: &str, children: Vec<Html>) -> Html {
    let translate = matches!(tag, "code" | "kbd" | "pre" | "samp").then_some("no");
    html! { <@{tag} class={classes!(class.to_owned())} {translate}>{ for children }</@> }
}

/// Like [`text_element`], for text that must not be translated, such as an ID or a username.
pub(crate) fn literal(tag: &'static str, class: &str, text: &str) -> Html {
    html! { <@{tag} class={classes!(class.to_owned())} translate="no">{ text_node(text) }</@> }
}

/// Gives `element` the Yew key that identifies it among its siblings.
pub(crate) fn keyed(key: &str, element: Html) -> Html {
    VList::with_children(vec![element], Some(key.into())).into()
}

/// Renders a text node, escaped with [`safe_text`].
pub(crate) fn text_node(text: &str) -> Html {
    safe_text(text).into()
}

/// Renders a `tag` element that contains only text.
pub(crate) fn text_element(tag: &'static str, class: &str, text: &str) -> Html {
    group(tag, class, vec![text_node(text)])
}

/// Renders text that marks code with backticks, such as a review finding.
pub(crate) fn marked_up(text: &str) -> Html {
    let is_code = [false, true].into_iter().cycle();
    text.split('`')
        .zip(is_code)
        .map(|(piece, is_code)| {
            if is_code {
                text_element("code", "", piece)
            } else {
                text_node(piece)
            }
        })
        .collect()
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
    html! { <Button label={label.to_owned()} {onclick} /> }
}

/// Renders a highlighted button for the action that the learner most likely wants.
pub(crate) fn primary_button(label: &'static str, onclick: Callback<MouseEvent>) -> Html {
    html! { <Button {label} variant={Variant::Primary} {onclick} /> }
}

/// Renders a small, understated button. If `name` is set, screen readers use it instead of `label`.
pub(crate) fn quiet_button(
    label: &str,
    name: Option<String>,
    onclick: Callback<MouseEvent>,
) -> Html {
    let name = name.map(AttrValue::from);
    html! { <Button label={label.to_owned()} {name} variant={Variant::Quiet} {onclick} /> }
}

/// Renders a link to a URL or a `#` route.
pub fn link(url: &str, label: &str) -> Html {
    html! { <a href={safe_text(url)}>{ safe_text(label) }</a> }
}

/// Renders a link that looks like a button.
pub(crate) fn link_button(variant: Variant, url: &str, label: &str) -> Html {
    html! { <Button label={label.to_owned()} {variant} href={url.to_owned()} /> }
}

/// Renders the link above a page's title that leads back to its parent page.
pub(crate) fn back_link(href: impl Into<AttrValue>, label: &'static str) -> Html {
    let href = href.into();
    html! { <a class="back-link no-print" {href}>{ Icon::ArrowLeft.render() }{ label }</a> }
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
pub(crate) fn toggle(label: &str, pressed: bool, onclick: Callback<MouseEvent>) -> Html {
    html! { <Button label={label.to_owned()} {pressed} {onclick} /> }
}

/// Formats a `bool` as the value of an ARIA attribute.
pub(crate) const fn bool_attribute(value: bool) -> &'static str {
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

/// Renders a page's title and the sentence or two that introduce it.
pub(crate) fn page_header(title: &str, lead: &str) -> Html {
    html! {
        <header class="page-header">
            <h1>{ safe_text(title) }</h1>
            <p class="lead">{ safe_text(lead) }</p>
        </header>
    }
}

/// Renders the outcome of an action in a live region. See `Status`.
pub fn status(feedback: Option<Feedback>) -> Html {
    html! { <Status {feedback} /> }
}

/// Renders a labeled, single-line text input. The input keeps its own value and passes each edit to
/// `on_change`.
pub(crate) fn text_field(label: &str, initial_value: &str, on_change: Callback<String>) -> Html {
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

/// Renders a bulleted list of plain text items.
pub(crate) fn bullet_list(items: impl IntoIterator<Item = String>) -> Html {
    let items = items
        .into_iter()
        .map(|item| text_element("li", "", &item))
        .collect();
    group("ul", "bullet-list", items)
}

/// Renders `(name, value)` pairs as a description list, skipping pairs with an empty value.
pub(crate) fn description_list(entries: &[(&str, String)]) -> Html {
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
