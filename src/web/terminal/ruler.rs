//! Tells the style sheet how wide a terminal is.
//!
//! Container units (`cqi`) could do this without code. But Chromium then restyles the whole
//! scrollback whenever the terminal's height changes, which makes a long session slow.

use web_sys::Element;
use yew::prelude::*;

use crate::web::browser::{self, WidthWatcher};

/// Returns an empty element that keeps `--terminal-width` equal to its own width while it's
/// visible, and emits `on_change` after each update. The scrolling element itself can't be watched,
/// because an update can resize it by adding a scroll bar.
#[hook]
pub(super) fn use_ruler(on_change: Callback<()>) -> Html {
    let ruler = use_node_ref();
    use_effect_with(ruler.clone(), move |ruler| {
        let watcher = ruler.cast::<Element>().and_then(|ruler| {
            WidthWatcher::new(&ruler, move |width| {
                // Integers take much less code to format.
                browser::set_root_style("terminal-width", &format!("{}px", width as u32));
                on_change.emit(());
            })
        });
        move || drop(watcher)
    });
    html! { <div ref={ruler}></div> }
}
