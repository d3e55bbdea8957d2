//! A file picker that also accepts dropped files.

use yew::prelude::*;

use super::Icon;
use crate::web::browser;

/// Properties for [`DropZone`].
#[derive(PartialEq, Properties)]
pub(crate) struct DropZoneProps {
    /// What choosing a file does, such as "Open a task." It's also the input's accessible name.
    pub label: &'static str,
    /// The file extensions that the picker offers, separated by commas. A dropped file can be of
    /// any type, so `on_files` has to check its contents.
    #[prop_or_default]
    pub accept: Option<AttrValue>,
    /// Whether to accept several files at once.
    #[prop_or_default]
    pub multiple: bool,
    /// Whether to look like a button instead of a large target.
    #[prop_or_default]
    pub compact: bool,
    /// Receives the files. The list is never empty, and it has one file unless `multiple` is set.
    pub on_files: Callback<Vec<web_sys::File>>,
}

/// A target that opens the file picker when clicked and accepts dropped files.
#[function_component]
pub(crate) fn DropZone(props: &DropZoneProps) -> Html {
    let is_dragging = use_state_eq(|| false);
    let multiple = props.multiple;
    let on_files = props.on_files.filter_reform(move |mut files: Vec<_>| {
        if !multiple {
            files.truncate(1);
        }
        (!files.is_empty()).then_some(files)
    });

    let onchange = {
        let on_files = on_files.clone();
        move |event: Event| _ = on_files.emit(browser::take_selected_files(&event))
    };
    let set_dragging = is_dragging.setter();
    let ondragover = move |event: DragEvent| {
        // The browser allows a drop only if this event is canceled.
        event.prevent_default();
        set_dragging.set(true);
    };
    let set_dragging = is_dragging.setter();
    let ondragleave = move |_| set_dragging.set(false);
    let set_dragging = is_dragging.setter();
    let ondrop = move |event: DragEvent| {
        event.prevent_default();
        set_dragging.set(false);
        on_files.emit(browser::dropped_files(&event));
    };

    let class = classes!(
        if props.compact { "button" } else { "drop-zone" },
        is_dragging.then_some("is-dragging")
    );
    let hint = if multiple {
        "Choose files, or drop them here"
    } else {
        "Choose a file, or drop it here"
    };
    html! {
        <label {class} {ondragover} {ondragleave} {ondrop}>
            <input
                type="file"
                class="visually-hidden"
                aria-label={props.label}
                accept={props.accept.clone()}
                {multiple}
                {onchange}
            />
            { Icon::Upload.render() }
            <span class="button-label">{ props.label }</span>
            if !props.compact {
                <span class="help">{ hint }</span>
            }
        </label>
    }
}
