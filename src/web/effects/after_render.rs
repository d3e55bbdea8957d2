//! Defers work until after the next render.
//!
//! For example, a click that removes its own button has to move focus afterward. Otherwise, the
//! browser would reset focus to the top of the page.

use dojo_lab::TerminalId;
use gloo::timers::callback::Timeout;
use yew::{AppHandle, Renderer, platform::spawn_local, prelude::*};

use crate::web::{
    browser,
    state::{Action, LabHandle},
};

/// Runs `callback` once all pending state changes have been rendered.
pub(crate) fn after_render(callback: impl FnOnce() + 'static) {
    thread_local! {
        static QUEUE: Option<AppHandle<CallbackQueue>> =
            browser::create_element("div").map(|root| Renderer::with_root(root).render());
    }
    QUEUE.with(|queue| match queue {
        Some(queue) => queue.send_message(Box::new(callback) as QueuedCallback),
        None => callback(),
    });
}

type QueuedCallback = Box<dyn FnOnce()>;

/// An invisible component that holds callbacks until Yew has nothing left to render.
///
/// Yew pauses a slow update to let the browser work, so a microtask or timer can run before the
/// update is finished. It calls [`Component::rendered`] only after every component has rendered.
#[derive(Default)]
struct CallbackQueue(Vec<QueuedCallback>);

impl Component for CallbackQueue {
    type Message = QueuedCallback;
    type Properties = ();

    fn create(_: &Context<Self>) -> Self {
        Self::default()
    }

    fn update(&mut self, _: &Context<Self>, callback: QueuedCallback) -> bool {
        self.0.push(callback);
        true
    }

    fn view(&self, _: &Context<Self>) -> Html {
        Html::default()
    }

    fn rendered(&mut self, _: &Context<Self>, _first_render: bool) {
        for callback in self.0.drain(..) {
            // Let the other components' effects run first.
            spawn_local(async move { callback() });
        }
    }
}

/// Returns `false` for a component's first render, then `true` a moment later. Use it to keep
/// secondary content from delaying the rest of a page.
#[hook]
pub(crate) fn use_has_appeared() -> bool {
    let has_appeared = use_state_eq(|| false);
    let setter = has_appeared.setter();
    use_effect_with((), move |()| {
        let timer = Timeout::new(0, move || setter.set(true));
        move || drop(timer)
    });
    *has_appeared
}

/// After the next render, focuses the first element in `ids` that exists.
pub(crate) fn focus_after_render(ids: [&'static str; 2]) {
    after_render(move || {
        if let Some(id) = ids.into_iter().find(|id| browser::element(id).is_some()) {
            browser::focus(id);
            // Focusing a heading centers it, which can push the step's command out of view.
            if id == "current-step-title" {
                super::reveal_current_step();
            }
        }
    });
}

/// Wraps a click handler so that it also calls [`focus_after_render`] with `ids`.
pub(crate) fn then_focus(
    onclick: Callback<MouseEvent>,
    ids: [&'static str; 2],
) -> Callback<MouseEvent> {
    Callback::from(move |event| {
        onclick.emit(event);
        focus_after_render(ids);
    })
}

/// Wraps a click handler so that it also scrolls to the element that matches `selector`, as far
/// as it can without hiding the button.
pub(crate) fn then_reveal(
    onclick: Callback<MouseEvent>,
    selector: &'static str,
) -> Callback<MouseEvent> {
    Callback::from(move |event| {
        onclick.emit(event);
        after_render(move || {
            browser::reveal(selector);
            browser::reveal(".lesson-body button:focus");
        });
    })
}

/// Returns a click handler that dispatches `action` for `terminal` and focuses the visible
/// terminal. Focus has to move because the action might remove the clicked button.
pub(crate) fn act_and_focus(
    handle: &LabHandle,
    terminal: TerminalId,
    action: Action,
) -> Callback<MouseEvent> {
    let handle = handle.for_terminal(terminal);
    Callback::from(move |_| {
        handle.dispatch(action.clone());
        let handle = handle.clone();
        after_render(move || browser::focus_terminal(handle.model().active_terminal()));
    })
}
