//! Tells the style sheet how wide a terminal is.
//!
//! Container units (`cqi`) could do this without code. But Chromium then restyles the whole
//! scrollback whenever the terminal's height changes, which makes a long session slow.

use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement};
use yew::prelude::*;

use crate::web::browser::WidthWatcher;

/// Returns an empty element that keeps its parent's `--terminal-width` up to date, and emits
/// `on_change` after each update. The parent itself can't be watched, because an update can resize
/// it by adding a scroll bar.
#[hook]
pub(super) fn use_ruler(on_change: Callback<()>) -> Html {
    let ruler = use_node_ref();
    use_effect_with(ruler.clone(), move |ruler| {
        let watcher = ruler.cast::<Element>().and_then(|ruler| {
            let parent: HtmlElement = ruler.parent_element()?.unchecked_into();
            WidthWatcher::new(&ruler, move |width| {
                // Integers take much less code to format.
                let pixels = format!("{}px", width as u32);
                _ = parent.style().set_property("--terminal-width", &pixels);
                on_change.emit(());
            })
        });
        move || drop(watcher)
    });
    html! { <div ref={ruler}></div> }
}
