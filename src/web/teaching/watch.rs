//! Watches the lesson file that an author has opened, and updates their lab when the file changes.
//!
//! Watching continues when the author goes to another page in the app. Reloading a changed file
//! requires the File System Access API, which only some browsers (such as Chrome and Edge) support.
//! In other browsers, the author is asked to open the file again.

use std::{cell::RefCell, rc::Rc, time::Duration};

use dojo_classroom::authoring::{self, CheckedFile, Handout, LessonFile};
use dojo_lab::save::chunks::ChunkWriter;
use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use yew::{
    platform::{spawn_local, time::sleep},
    prelude::*,
};

use crate::web::{
    addresses::LabAddress,
    browser,
    state::{Action, ScreenHistory},
    storage::{self, BrowserStorage},
};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// The File System Access API function that lets the user pick a file and returns a handle to it.
const FILE_PICKER: &str = "showOpenFilePicker";

/// A lesson file that the author has selected.
pub(super) enum Source {
    /// A file from an `<input>` element. It can't be reloaded after it changes on disk.
    File(web_sys::File),
    /// A `FileSystemFileHandle`, which always provides the file's current contents.
    Handle(JsValue),
}

/// The result of the most recent load of the lesson file.
#[derive(Clone)]
pub(crate) struct WatchedFile {
    pub name: String,
    /// The lesson and its problems, or the reason that the file couldn't be read.
    pub checked: Result<Rc<CheckedFile>, String>,
    /// Whether changes to the file are picked up automatically.
    pub auto_reloads: bool,
    /// Incremented each time a file is loaded or reloaded.
    pub revision: u64,
}

/// A lab that the author opened from the watched file.
struct AuthorLab {
    address: LabAddress,
    /// The lesson ID from the file. Every edit gives the lesson a new `address`, so this ID and
    /// `host` are used to recognize a new version of the same lesson.
    lesson_id: String,
    host: String,
}

#[derive(Default)]
struct State {
    watched: Option<WatchedFile>,
    /// Incremented whenever a file is opened, which stops the polling loop for the previous file.
    generation: u64,
    /// The most recently opened lab. Its progress carries over when the lesson is edited.
    lab: Option<AuthorLab>,
    /// A callback that rerenders the authoring page, or `None` if that page isn't mounted.
    rerender: Option<Callback<()>>,
}

thread_local! {
    static STATE: RefCell<State> = RefCell::default();
}

/// Returns the watched file and rerenders the calling component whenever the file changes.
#[hook]
pub(crate) fn use_watched_file() -> Option<WatchedFile> {
    let rerender = use_force_update();
    use_effect_with((), |()| {
        STATE.with_borrow_mut(|state| {
            state.rerender = Some(Callback::from(move |()| rerender.force_update()));
        });
        || STATE.with_borrow_mut(|state| state.rerender = None)
    });
    STATE.with_borrow(|state| state.watched.clone())
}

fn get_method(object: &JsValue, name: &str) -> Option<Function> {
    Reflect::get(object, &name.into()).ok()?.dyn_into().ok()
}

/// Calls the JavaScript method `name` on `object` and awaits the result. Returns `None` if the
/// method is missing or the call fails.
async fn call_method(object: &JsValue, name: &str) -> Option<JsValue> {
    let result = get_method(object, name)?.call0(object).ok()?;
    JsFuture::from(Promise::resolve(&result)).await.ok()
}

/// Returns `true` if the browser has the File System Access API, which [`pick_file`] requires.
pub(crate) fn supports_file_handles() -> bool {
    get_method(&js_sys::global(), FILE_PICKER).is_some()
}

/// Opens the browser's file picker and starts watching the selected file.
pub(crate) fn pick_file() {
    spawn_local(async {
        // The call fails if the author cancels the dialog.
        if let Some(handles) = call_method(&js_sys::global(), FILE_PICKER).await
            && let Ok(handle) = Reflect::get_u32(&handles, 0)
        {
            start(Source::Handle(handle));
        }
    });
}

impl Source {
    fn name(&self) -> String {
        let object: &JsValue = match self {
            Self::File(file) => file,
            Self::Handle(handle) => handle,
        };
        Reflect::get(object, &"name".into())
            .ok()
            .and_then(|name| name.as_string())
            .unwrap_or_default()
    }

    async fn read(&self) -> Result<String, String> {
        match self {
            Self::File(file) => browser::read_exchange_file(file).await,
            Self::Handle(handle) => {
                let file = call_method(handle, "getFile")
                    .await
                    .ok_or("the file is no longer available")?;
                browser::read_exchange_file(&file.unchecked_into()).await
            }
        }
    }
}

/// Loads a lesson file and polls it for changes until another file is opened.
pub(super) fn start(source: Source) {
    let name = source.name();
    let auto_reloads = matches!(source, Source::Handle(_));
    let generation = STATE.with_borrow_mut(|state| {
        state.generation += 1;
        // Progress carries over only if the author reopens the same file.
        if state.watched.as_ref().is_none_or(|file| file.name != name) {
            state.lab = None;
        }
        state.generation
    });

    spawn_local(async move {
        let mut previous = None;
        loop {
            let contents = source.read().await;
            if STATE.with_borrow(|state| state.generation) != generation {
                return;
            }

            if previous.as_ref() != Some(&contents) {
                if previous.is_some() && !auto_reloads {
                    let message = "the file has changed, so you need to open it again";
                    publish(&name, Err(message.to_owned()), auto_reloads);
                    return;
                }
                let checked = contents
                    .clone()
                    .map(|text| Rc::new(authoring::check(&name, &text)));
                publish(&name, checked, auto_reloads);
            }

            previous = Some(contents);
            sleep(POLL_INTERVAL).await;
        }
    });
}

/// Updates the authoring page after a lesson file loads or fails to load. If the lesson's lab is
/// open, also switches the lab to the new version or shows the error there.
fn publish(name: &str, checked: Result<Rc<CheckedFile>, String>, auto_reloads: bool) {
    STATE.with_borrow_mut(|state| {
        let revision = state.watched.as_ref().map_or(0, |file| file.revision + 1);
        state.watched = Some(WatchedFile {
            name: name.to_owned(),
            checked: checked.clone(),
            auto_reloads,
            revision,
        });
    });
    let address = STATE.with_borrow(|state| state.lab.as_ref().map(|lab| lab.address));

    // Rendering reads `STATE`, so call the callback outside of the borrow.
    if let Some(rerender) = STATE.with_borrow(|state| state.rerender.clone()) {
        rerender.emit(());
    }

    let Some(open_lab) = storage::save_now().filter(|lab| Some(lab.address()) == address) else {
        return;
    };
    let loaded = checked.and_then(|checked| match checked.errors.first() {
        Some(error) => Err(format!("line {}: {}", error.line, error.message)),
        None => Ok(checked),
    });
    match loaded {
        Ok(checked) => {
            let open = address.and_then(storage::custom_lesson);
            let is_open = |version: &&LessonFile| {
                let lesson = version.custom_lesson.lesson();
                open.as_ref().is_some_and(|open| {
                    open.lesson().host == lesson.host && open.lesson().unaided == lesson.unaided
                })
            };
            let version = checked
                .all_versions()
                .find(is_open)
                .unwrap_or(&checked.versions[0]);
            browser::replace(&prepare_lab(version).hash());
        }
        Err(reason) => open_lab.dispatch(Action::NotifyOwned(format!(
            "Couldn't reload {name}: {reason}. You're still using the previous version."
        ))),
    }
}

/// Saves a version of the lesson and returns the address of its lab.
///
/// If the author last opened an earlier version of the same lesson, that version is deleted, and
/// their progress carries over if possible.
pub(crate) fn prepare_lab(version: &LessonFile) -> LabAddress {
    let address = storage::save_handout(&Handout {
        custom_lesson: Rc::clone(&version.custom_lesson),
        exam_minutes: None,
    });

    let lesson = &version.authored.lesson;
    let lab = AuthorLab {
        address,
        lesson_id: lesson.id.clone(),
        host: lesson.host.clone(),
    };
    let previous = STATE.with_borrow_mut(|state| state.lab.replace(lab));

    if let Some(previous) = previous
        && previous.lesson_id == lesson.id
        && previous.host == lesson.host
        && previous.address != address
        && storage::custom_lesson(previous.address).is_some()
    {
        copy_progress(previous.address, address, version);
        storage::remove_custom_lesson(previous.address);
    }
    address
}

/// Copies the saved lab from address `from` to address `to`. The copy uses `version` as its lesson.
///
/// Does nothing if `to` already has a saved lab or if `version` has a different starting preset.
fn copy_progress(from: LabAddress, to: LabAddress, version: &LessonFile) {
    let old = storage::open_lab(from, None);
    let Some(lab) = old
        .lab
        .with_edited_lesson(Rc::clone(&version.custom_lesson))
    else {
        return;
    };
    if !storage::is_stored(from) || storage::is_stored(to) {
        return;
    }

    if storage::save_lab(to, &lab, &mut ChunkWriter::default()).is_ok()
        && let Ok(records) = BrowserStorage::open()
    {
        _ = storage::save_screens(&records, to, &old.screens, ScreenHistory::default());
    }
}
