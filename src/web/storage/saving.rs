//! Connects the [saver](super::saver) to the browser. Saves the open lab after every input and when
//! the page is hidden or closed, and watches for changes from other tabs.

use std::{
    cell::{Cell, RefCell},
    rc::Rc,
    sync::OnceLock,
};

use gloo::{
    events::{EventListener, EventListenerOptions},
    timers::callback::Timeout,
};
use wasm_bindgen::JsCast;
use web_sys::{Event, EventTarget, StorageEvent};
use yew::prelude::*;

use super::{
    OpenedRecord, fallback_store,
    keys::lab_key,
    saver::Saver,
    status::{self, SaveProblem},
    unsaved::has_unsaved,
};
use crate::web::{
    browser,
    state::{Action, LabHandle},
};

/// How long to wait after an input before writing the screens, the undo history, or a large lab.
const FLUSH_DELAY_MILLIS: u32 = 300;

/// How much longer those writes can wait for the browser to be idle.
const IDLE_WAIT_MILLIS: u32 = 200;

/// A saver and its flush timer, shared by the component and the event listeners.
#[derive(Clone)]
struct SharedSaver {
    saver: Rc<RefCell<Saver>>,
    timer: Rc<RefCell<Option<Timeout>>>,
    is_flush_scheduled: Rc<Cell<bool>>,
    code: SaverCode,
}

/// The ways that other pages save the open lab. A direct call would move the code that saves a lab
/// into the first download.
#[derive(Clone, Copy)]
struct SaverCode {
    flush: fn(&SharedSaver),
    prepare_to_leave: fn(&mut Saver) -> bool,
}

thread_local! {
    /// The open lab's saver, so that code outside the lab page can trigger a save.
    static CURRENT: RefCell<Option<SharedSaver>> = const { RefCell::new(None) };
}

type SaveObserver = fn(&LabHandle);

static OBSERVER: OnceLock<SaveObserver> = OnceLock::new();

/// Registers a function to call whenever a lab is opened or saved. Only the first call has any
/// effect.
pub(crate) fn set_save_observer(observer: SaveObserver) {
    _ = OBSERVER.set(observer);
}

#[derive(Clone, PartialEq, Properties)]
struct SavingProps {
    handle: LabHandle,
    record: OpenedRecord,
}

/// Renders an invisible component that autosaves the lab for as long as the component is mounted.
pub fn saving(handle: &LabHandle, record: &OpenedRecord) -> Html {
    html! { <Saving handle={handle.clone()} record={record.clone()} /> }
}

#[function_component]
fn Saving(SavingProps { handle, record }: &SavingProps) -> Html {
    let shared = use_mut_ref(|| SharedSaver::new(handle, record))
        .borrow()
        .clone();

    use_effect_with(
        (
            handle.model().change_count(),
            handle.model().takeover_count(),
        ),
        {
            let handle = handle.clone();
            let shared = shared.clone();
            move |_| {
                let actions = shared.saver.borrow_mut().save(&handle);
                for action in actions {
                    handle.dispatch(action);
                }
                shared.report();
                shared.schedule_flush();
                if let Some(observer) = OBSERVER.get() {
                    observer(&handle);
                }
            }
        },
    );

    use_effect_with((), move |()| {
        CURRENT.set(Some(shared.clone()));
        let listeners = shared.listen();
        move || {
            drop(listeners);
            shared.close();
        }
    });
    Html::default()
}

/// Makes the browser ask for confirmation before closing or reloading a page with unsaved work.
#[hook]
pub(crate) fn use_unload_confirmation() {
    use_effect_with((), |()| {
        let listener = web_sys::window().map(|window| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&window, "beforeunload", options, |event| {
                if !prepare_to_leave() {
                    // This shows the browser's own confirmation dialog.
                    event.prevent_default();
                }
            })
        });
        move || drop(listener)
    });
}

/// Flushes the open lab's deferred writes. Returns its handle, or `None` if no lab is open.
pub(crate) fn save_now() -> Option<LabHandle> {
    let shared = CURRENT.with_borrow(Clone::clone)?;
    (shared.code.flush)(&shared);
    current_lab()
}

/// Tries again to write whatever didn't fit.
pub(crate) fn retry_saving() {
    _ = fallback_store::retry();
    _ = save_now();
}

/// Checks whether another tab has saved the open lab, and tells the learner if that's news.
pub(crate) fn is_stale() -> bool {
    let Some(shared) = CURRENT.with_borrow(Clone::clone) else {
        return false;
    };
    let action = shared.saver.borrow_mut().check_other_tab();
    shared.dispatch(action);
    shared.saver.borrow().problem() == Some(SaveProblem::OtherTab)
}

/// Returns the open lab's handle as of its last change, or `None` if no lab is open.
pub(crate) fn current_lab() -> Option<LabHandle> {
    let shared = CURRENT.with_borrow(Clone::clone)?;
    let handle = shared.saver.borrow().handle().clone();
    Some(handle)
}

/// Saves the open lab before an import. If saving fails, the lab is kept in memory so that the
/// import can make a recovery copy before replacing it.
pub(crate) fn prepare_for_import() {
    _ = save_now();
    if let Some(shared) = CURRENT.with_borrow(Clone::clone) {
        shared.saver.borrow_mut().prepare_for_import();
    }
}

/// Tries to save all pending work. Returns `true` if the page can close without losing any.
fn prepare_to_leave() -> bool {
    let is_saved = CURRENT
        .with_borrow(Clone::clone)
        .is_none_or(|shared| (shared.code.prepare_to_leave)(&mut shared.saver.borrow_mut()));
    is_saved && !has_unsaved() && fallback_store::retry().is_ok() && !browser::has_unsaved_edits()
}

impl SharedSaver {
    fn new(handle: &LabHandle, record: &OpenedRecord) -> Self {
        Self {
            saver: Rc::new(RefCell::new(Saver::new(handle, record))),
            timer: Rc::default(),
            is_flush_scheduled: Rc::default(),
            code: SaverCode {
                flush: Self::flush,
                prepare_to_leave: Saver::prepare_to_leave,
            },
        }
    }

    /// Starts the timer for deferred writes. Further input doesn't postpone a scheduled flush.
    fn schedule_flush(&self) {
        if !self.saver.borrow().has_deferred_writes() || self.is_flush_scheduled.get() {
            return;
        }

        self.is_flush_scheduled.set(true);
        let shared = self.clone();
        // This drops the previous timer, whose writes have already been flushed.
        *self.timer.borrow_mut() = Some(Timeout::new(FLUSH_DELAY_MILLIS, move || {
            // A flush takes about half a frame, so don't let it delay a command's output.
            browser::when_idle(IDLE_WAIT_MILLIS, move || {
                if shared.is_flush_scheduled.get() {
                    shared.flush();
                }
            });
        }));
    }

    fn flush(&self) {
        self.is_flush_scheduled.set(false);
        let action = self.saver.borrow_mut().flush();
        self.dispatch(action);
    }

    fn report(&self) {
        let problem = self.saver.borrow().problem();
        status::set_lab_problem(problem);
        let action = self.saver.borrow_mut().withdraw_warning();
        if let Some(action) = action {
            let handle = self.saver.borrow().handle().clone();
            handle.dispatch(action);
        }
    }

    fn dispatch(&self, action: Option<Action>) {
        self.report();
        let handle = self.saver.borrow().handle().clone();
        if let Some(action) = action {
            handle.dispatch(action);
        }
    }

    fn close(&self) {
        _ = self.timer.take();
        self.is_flush_scheduled.set(false);
        self.saver.borrow_mut().close();
        CURRENT.with_borrow_mut(|current| {
            if current
                .as_ref()
                .is_some_and(|shared| Rc::ptr_eq(&shared.saver, &self.saver))
            {
                *current = None;
            }
        });
        if CURRENT.with_borrow(Option::is_none) {
            status::set_lab_problem(None);
        }
    }

    /// Registers listeners that save when the page is hidden or closed, and that detect writes from
    /// other tabs.
    fn listen(&self) -> Vec<EventListener> {
        let Some(window) = web_sys::window() else {
            return Vec::new();
        };
        let on = |target: &EventTarget, event_type: &'static str, handler: fn(&Self, &Event)| {
            let shared = self.clone();
            EventListener::new(target, event_type, move |event| handler(&shared, event))
        };

        let mut listeners = vec![
            on(&window, "pagehide", |shared, _| {
                _ = shared.saver.borrow_mut().prepare_to_leave();
            }),
            on(&window, "storage", Self::on_storage_event),
        ];
        if let Some(document) = window.document() {
            // A mobile browser can kill a hidden page without warning, so save when it's hidden.
            listeners.push(on(&document, "visibilitychange", |shared, _| {
                shared.flush();
            }));
        }
        listeners
    }

    /// Checks whether another tab has written or erased this lab.
    ///
    /// The browser fires the `storage` event only for other tabs' changes. The event has no key if
    /// all of storage was cleared.
    fn on_storage_event(&self, event: &Event) {
        let changed_key = event.dyn_ref::<StorageEvent>().and_then(StorageEvent::key);
        let watched_key = lab_key(self.saver.borrow().handle().address());
        if changed_key.is_none_or(|key| key == watched_key) {
            let action = self.saver.borrow_mut().check_other_tab();
            self.dispatch(action);
        }
    }
}
