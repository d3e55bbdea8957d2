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
    pub children: Html,
}

/// A dropdown that stays open while its buttons are used, so that one can be pressed repeatedly.
/// Escape closes it, as does clicking, typing, or moving the focus elsewhere.
#[function_component]
pub(crate) fn Menu(MenuProps { label, children }: &MenuProps) -> Html {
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

    let onkeydown = {
        let is_open = is_open.clone();
        let toggle = toggle.clone();
        move |event: KeyboardEvent| {
            if *is_open && event.key() == "Escape" {
                event.stop_propagation();
                is_open.set(false);
                if let Some(toggle) = toggle.cast::<HtmlElement>() {
                    _ = toggle.focus();
                }
            }
        }
    };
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
            <div class="menu-items" hidden={!*is_open}>{ children.clone() }</div>
        </div>
    }
}
