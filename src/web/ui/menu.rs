//! A button that reveals a short list of other buttons.

use gloo::events::EventListener;
use wasm_bindgen::JsCast;
use web_sys::{Element, HtmlElement, Node};
use yew::prelude::*;

use super::Icon;

/// Properties for [`Menu`].
#[derive(PartialEq, Properties)]
pub(crate) struct MenuProps {
    pub label: AttrValue,
    /// Whether choosing a button closes the menu and returns the focus to its toggle.
    #[prop_or_default]
    pub closes_on_choice: bool,
    pub children: Html,
}

/// A dropdown. By default, it stays open so that one of its buttons can be pressed repeatedly.
/// Escape closes it, as does clicking, typing, or moving the focus elsewhere.
#[function_component]
pub(crate) fn Menu(
    MenuProps {
        label,
        closes_on_choice,
        children,
    }: &MenuProps,
) -> Html {
    let is_open = use_state_eq(|| false);
    let menu = use_node_ref();
    let toggle = use_node_ref();

    let setter = is_open.setter();
    use_effect_with((*is_open, menu.clone()), move |(is_open, menu)| {
        let listeners = ["pointerdown", "focusin", "keydown", "input"].map(|name| {
            let menu = menu.cast::<Element>().filter(|_| *is_open)?;
            let document = menu.owner_document()?;
            let setter = setter.clone();
            Some(EventListener::new(&document, name, move |event| {
                let target = event.target();
                if !menu.contains(target.as_ref().and_then(JsCast::dyn_ref::<Node>)) {
                    setter.set(false);
                }
            }))
        });
        move || drop(listeners)
    });

    let close = {
        let is_open = is_open.setter();
        let toggle = toggle.clone();
        Callback::from(move |()| {
            is_open.set(false);
            if let Some(toggle) = toggle.cast::<HtmlElement>() {
                _ = toggle.focus();
            }
        })
    };
    let onkeydown = {
        let is_open = *is_open;
        let close = close.clone();
        move |event: KeyboardEvent| {
            if is_open && event.key() == "Escape" {
                event.stop_propagation();
                close.emit(());
            }
        }
    };
    let on_choice = closes_on_choice.then_some(move |event: MouseEvent| {
        let target = event.target_dyn_into::<Element>();
        if target.is_some_and(|target| matches!(target.closest("button"), Ok(Some(_)))) {
            close.emit(());
        }
    });
    let onclick = {
        let is_open = is_open.clone();
        move |_| is_open.set(!*is_open)
    };
    html! {
        <div class="menu" ref={menu} {onkeydown}>
            <button
                type="button"
                class="button quiet"
                ref={toggle}
                aria-expanded={is_open.to_string()}
                {onclick}
            >
                { label }{ Icon::ChevronDown.render() }
            </button>
            <div class="menu-items" hidden={!*is_open} onclick={on_choice}>
                { children.clone() }
            </div>
        </div>
    }
}
