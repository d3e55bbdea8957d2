//! The text area and other parts that the Files tab's editors share.

use yew::prelude::*;

use crate::web::{elements::text_node, ui::Button};

/// The element ID of the file editor's text area.
pub(crate) const EDITOR_ID: &str = "file-text";

/// The ID of the heading that shows the open file's path.
pub(crate) const TITLE_ID: &str = "file-title";

/// Renders the editor's text area with `text` as its initial contents. The learner's edits are kept
/// until `key` changes.
pub(crate) fn text_area(
    key: String,
    path: &str,
    text: &str,
    onkeydown: Option<Callback<KeyboardEvent>>,
    oninput: Option<Callback<InputEvent>>,
) -> Html {
    html! {
        <textarea
            {key}
            id={EDITOR_ID}
            aria-label={format!("Contents of {path}")}
            spellcheck="false"
            autocapitalize="off"
            autocomplete="off"
            defaultvalue={text.to_owned()}
            {onkeydown}
            {oninput}
        />
    }
}

/// Renders the open file's path as a heading that can receive focus.
pub(crate) fn file_title(path: &str) -> Html {
    html! { <h3 id={TITLE_ID} tabindex="-1" translate="no">{ text_node(path) }</h3> }
}

/// Renders a button for the toolbar above an open file.
///
/// The button is keyed so that Yew doesn't reuse its element for a different button. Otherwise, a
/// double-click could trigger two different actions.
pub(crate) fn file_button(
    id: Option<&'static str>,
    label: &'static str,
    onclick: Callback<MouseEvent>,
) -> Html {
    html! { <Button key={label} {id} {label} {onclick} /> }
}
