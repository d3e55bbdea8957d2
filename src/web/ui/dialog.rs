//! Modal dialogs. They use the native `<dialog>` element, so the browser traps focus, closes them
//! on Escape, and restores focus afterward.

use yew::prelude::*;

use super::{Button, Variant};
use crate::web::{browser, elements::safe_text};

/// The ID of the confirmation dialog. Only one is in the document at a time.
const CONFIRM_ID: &str = "confirm";

/// Opens the [`Dialog`] with this ID and focuses its title.
///
/// The browser would otherwise focus the scrolling body and draw a focus ring around all of it.
pub(crate) fn open_dialog(id: &str) {
    browser::open_dialog(id);
    browser::focus(&title_id(id));
}

fn title_id(dialog_id: &str) -> String {
    format!("{dialog_id}-title")
}

/// Properties for [`Dialog`].
#[derive(PartialEq, Properties)]
pub(crate) struct DialogProps {
    /// The element ID to pass to [`open_dialog`] and [`browser::close_dialog`].
    pub id: &'static str,
    /// The heading, which is also the dialog's accessible name.
    pub title: AttrValue,
    /// The buttons at the bottom of the dialog.
    pub actions: Html,
    /// Called after the dialog closes for any reason.
    #[prop_or_default]
    pub on_close: Callback<Event>,
    /// Extra classes for sizing.
    #[prop_or_default]
    pub class: Classes,
    /// The body, which scrolls if it doesn't fit.
    pub children: Html,
}

/// A modal dialog, which stays hidden until it's opened by its ID.
#[function_component]
pub(crate) fn Dialog(props: &DialogProps) -> Html {
    let title_id = title_id(props.id);
    html! {
        <dialog
            id={props.id}
            class={props.class.clone()}
            aria-labelledby={title_id.clone()}
            onclose={&props.on_close}
        >
            <h2 id={title_id} tabindex="-1">{ safe_text(&props.title) }</h2>
            <div class="dialog-body">{ props.children.clone() }</div>
            <div class="dialog-actions">{ props.actions.clone() }</div>
        </dialog>
    }
}

/// Properties for [`ConfirmButton`].
#[derive(PartialEq, Properties)]
pub(crate) struct ConfirmButtonProps {
    /// The text of the button that opens the dialog.
    pub label: AttrValue,
    /// That button's accessible name, if the label isn't specific enough.
    #[prop_or_default]
    pub name: Option<AttrValue>,
    /// How prominent that button is.
    #[prop_or_default]
    pub variant: Variant,
    /// The dialog's title, phrased as a question.
    pub question: AttrValue,
    /// What will happen if the learner confirms.
    pub consequence: AttrValue,
    /// The text of the dialog's confirmation button, such as "Delete copy."
    pub confirm_label: AttrValue,
    /// How prominent the confirmation button is.
    #[prop_or(Variant::Danger)]
    pub confirm_variant: Variant,
    /// Called after the learner confirms and the dialog closes.
    pub on_confirm: Callback<()>,
}

/// A button that asks for confirmation in a [`Dialog`] before it acts.
#[function_component]
pub(crate) fn ConfirmButton(props: &ConfirmButtonProps) -> Html {
    let is_open = use_state_eq(|| false);
    use_effect_with(*is_open, |is_open| {
        if *is_open {
            browser::open_dialog(CONFIRM_ID);
        }
    });

    let set_open = is_open.setter();
    let open = Callback::from(move |_| set_open.set(true));
    let set_open = is_open.setter();
    let close = Callback::from(move |()| {
        // Close the dialog before removing it, so that the browser restores focus.
        browser::close_dialog(CONFIRM_ID);
        set_open.set(false);
    });
    let confirm = {
        let close = close.clone();
        props.on_confirm.reform(move |_| close.emit(()))
    };

    // Cancel comes first so that it has focus when the dialog opens.
    let actions = html! {
        <>
            <Button label="Cancel" onclick={close.reform(|_| ())} />
            <Button
                label={&props.confirm_label}
                variant={props.confirm_variant}
                onclick={confirm}
            />
        </>
    };
    html! {
        <>
            <Button
                label={&props.label}
                name={props.name.clone()}
                variant={props.variant}
                onclick={open}
            />
            if *is_open {
                <Dialog
                    id={CONFIRM_ID}
                    class="confirm"
                    title={&props.question}
                    {actions}
                    on_close={close.reform(|_| ())}
                >
                    <p>{ safe_text(&props.consequence) }</p>
                </Dialog>
            }
        </>
    }
}
