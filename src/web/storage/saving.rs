//! Connects the [saver](super::saver) to the browser. Saves the open lab after every input and when the page is hidden
//! or closed, and watches for changes from other tabs.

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
    BrowserStorage, OpenedRecord,
    attempts::save_attempts,
    is_stored,
    keys::lab_key,
    save_lab, save_progress, save_screens,
    saver::Saver,
    shelf,
    unsaved::{UnsavedLab, all_unsaved, drop_unsaved_lab, has_unsaved, keep_unsaved},
};
use crate::{
    lab::ChunkWriter,
    web::{
        addresses::{LabAddress, Route},
        browser, deferred,
        state::{Action, LabHandle, ScreenHistory},
    },
};

/// Milliseconds for which late writes are collected.
const DELAY: u32 = 300;

/// A saver with its timer, shared by the hook and the listeners.
#[derive(Clone)]
struct OpenLab {
    saver: Rc<RefCell<Saver>>,
    timer: Rc<RefCell<Option<Timeout>>>,
    /// The timer runs.
    is_armed: Rc<Cell<bool>>,
}

thread_local! {
    /// The lab that is open, for what is saved from outside of its page.
    static OPEN: RefCell<Option<OpenLab>> = const { RefCell::new(None) };
}

/// Takes note of a lab each time that it is saved, and when it is opened.
type Follower = fn(&LabHandle);

static FOLLOWER: OnceLock<Follower> = OnceLock::new();

/// Has a function take note of each lab when it is opened, and each time that it is saved.
pub fn follow_saves(follower: Follower) {
    _ = FOLLOWER.set(follower);
}

/// The properties of what saves a lab.
#[derive(Clone, PartialEq, Properties)]
pub struct SavingProps {
    /// The lab.
    pub handle: LabHandle,
    /// How the lab was opened.
    pub record: OpenedRecord,
}

/// Returns an element that shows nothing, and saves the lab for as long as it is there.
pub fn saving(handle: &LabHandle, record: &OpenedRecord) -> Html {
    html! { <Saving handle={handle.clone()} record={record.clone()} /> }
}

#[function_component]
fn Saving(SavingProps { handle, record }: &SavingProps) -> Html {
    let open = use_mut_ref(|| OpenLab::new(handle, record)).borrow().clone();
    let (handle, lab) = (handle.clone(), open.clone());
    use_effect_with((handle.model().inputs(), handle.model().takeovers()), move |_| {
        let news = lab.saver.borrow_mut().save(&handle);
        news.into_iter().for_each(|action| handle.act(action));
        lab.start_timer();
        FOLLOWER.get().into_iter().for_each(|follow| follow(&handle));
    });
    use_effect_with((), move |()| {
        OPEN.set(Some(open.clone()));
        let listeners = open.listen();
        move || {
            drop(listeners);
            open.close();
        }
    });
    Html::default()
}

/// Keeps a lab in memory while the part that saves it has not come. So it outlasts a change of the page, and the
/// browser asks before it is lost.
#[hook]
pub fn use_memory_until_saved(handle: &LabHandle) {
    let handle = handle.clone();
    use_effect_with(handle.model().inputs(), move |inputs| {
        if *inputs > 0 && deferred::tools().is_none() {
            let (lab, screens) = (handle.model().lab().clone(), handle.model().screens());
            keep_unsaved(UnsavedLab { address: handle.address(), lab, screens, known: None });
        }
    });
}

/// Stores the labs that were left before the part that saves had come, as soon as it is there.
#[hook]
pub fn use_labs_from_memory(route: &Route) {
    let open = if let Route::Lab(address) = route { Some(*address) } else { None };
    use_effect_with(deferred::tools().is_some(), move |_| {
        deferred::tools().into_iter().for_each(|tools| (tools.store_left)(open))
    });
}

/// Stores the labs in memory that have no record, but for the `open` one, which its [`Saver`] stores. One that the
/// browser refuses stays in memory.
pub fn store_left(open: Option<LabAddress>) {
    for UnsavedLab { address, lab, screens, .. } in all_unsaved() {
        if Some(address) == open || !address.is_stored() || is_stored(address) {
            continue;
        }
        _ = save_attempts(address, &lab, &[]);
        if save_progress(address, &lab).is_ok() && save_lab(address, &lab, &mut ChunkWriter::default()).is_ok() {
            _ = BrowserStorage::open()
                .and_then(|storage| save_screens(&storage, address, &screens, ScreenHistory::default()));
            drop_unsaved_lab(address);
        }
    }
}

/// Makes the browser ask, on every page, before what no record has is lost.
#[hook]
pub fn use_unload_question() {
    use_effect_with((), |()| {
        let listener = web_sys::window().map(|window| {
            let options = EventListenerOptions::enable_prevent_default();
            EventListener::new_with_options(&window, "beforeunload", options, |event| {
                if deferred::tools().map_or_else(has_unsaved, |tools| !(tools.leave)()) {
                    // The browser asks in its own words.
                    event.prevent_default();
                }
            })
        });
        move || drop(listener)
    });
}

/// Writes what is late of the open lab, and returns its handle.
pub fn save_now() -> Option<LabHandle> {
    let open = OPEN.with_borrow(Clone::clone)?;
    open.flush();
    let handle = open.saver.borrow().handle().clone();
    Some(handle)
}

/// Writes what is late of the open lab, and hands what cannot be written to an import.
pub fn hand_over() {
    _ = save_now();
    if let Some(open) = OPEN.with_borrow(Clone::clone) {
        open.saver.borrow_mut().hand_over();
    }
}

/// Writes what is late. Returns true when nothing would be lost now.
pub fn leave() -> bool {
    let is_saved = OPEN.with_borrow(Clone::clone).is_none_or(|open| open.saver.borrow_mut().leave());
    is_saved && !has_unsaved() && shelf::in_memory().is_empty() && !browser::has_draft()
}

impl OpenLab {
    fn new(handle: &LabHandle, record: &OpenedRecord) -> Self {
        let saver = Rc::new(RefCell::new(Saver::new(handle, record)));
        Self { saver, timer: Rc::default(), is_armed: Rc::default() }
    }

    /// Starts the timer for late writes. More input does not delay a running timer.
    fn start_timer(&self) {
        if self.saver.borrow().has_late_writes() && !self.is_armed.replace(true) {
            let open = self.clone();
            // The earlier timer has ended, and is dropped here.
            *self.timer.borrow_mut() = Some(Timeout::new(DELAY, move || open.flush()));
        }
    }

    fn flush(&self) {
        self.is_armed.set(false);
        let news = self.saver.borrow_mut().flush();
        self.tell(news);
    }

    fn tell(&self, news: Option<Action>) {
        let handle = self.saver.borrow().handle().clone();
        news.into_iter().for_each(|action| handle.act(action));
    }

    fn close(&self) {
        _ = self.timer.take();
        self.saver.borrow_mut().close();
        OPEN.with_borrow_mut(|open| {
            if open.as_ref().is_some_and(|open| Rc::ptr_eq(&open.saver, &self.saver)) {
                *open = None;
            }
        });
    }

    /// Listens for the page being hidden or left, and for what other tabs write.
    fn listen(&self) -> Vec<EventListener> {
        let Some(window) = web_sys::window() else { return Vec::new() };
        let on = |target: &EventTarget, name: &'static str, act: fn(&Self, &Event)| {
            let open = self.clone();
            EventListener::new(target, name, move |event| act(&open, event))
        };
        let mut listeners = vec![
            on(&window, "pagehide", |open, _| _ = open.saver.borrow_mut().leave()),
            on(&window, "storage", Self::on_storage_event),
        ];
        // A page on a telephone may be hidden and never come back.
        listeners.extend(window.document().map(|document| on(&document, "visibilitychange", |open, _| open.flush())));
        listeners
    }

    /// Checks whether another tab has written or erased this lab. The browser reports only what other tabs do, and
    /// names no key when everything was erased.
    fn on_storage_event(&self, event: &Event) {
        let changed = event.dyn_ref::<StorageEvent>().and_then(StorageEvent::key);
        let own = lab_key(self.saver.borrow().handle().address());
        if changed.is_none_or(|key| key == own) {
            let news = self.saver.borrow_mut().check_other_tab();
            self.tell(news);
        }
    }
}
