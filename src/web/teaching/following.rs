//! Follows the lesson file that an author has opened, on any page, and takes the author's lab to each new version.
//!
//! A browser reads a changed file again only if it has given a handle for it, as Chrome and Edge do. With any other
//! file the author is told to open it again.

use std::{cell::RefCell, rc::Rc, time::Duration};

use js_sys::{Function, Promise, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use yew::{
    platform::{spawn_local, time::sleep},
    prelude::*,
};

use crate::{
    authoring::{Handout, Written},
    lab::ChunkWriter,
    web::{
        addresses::LabAddress,
        browser,
        state::{Action, ScreenHistory},
        storage::{self, BrowserStorage},
    },
};

/// Time between two looks at the file.
const PAUSE: Duration = Duration::from_millis(500);

/// The function of a window that gives handles.
const PICKER: &str = "showOpenFilePicker";

/// Where a lesson comes from.
pub enum Source {
    /// A file as it was when it was chosen.
    File(web_sys::File),
    /// A handle that gives the file as it is.
    Handle(JsValue),
}

/// What is known of the file.
#[derive(Clone)]
pub struct Followed {
    /// Its name.
    pub name: String,
    /// One version of the lesson for each host in the file, or the first error.
    pub versions: Result<Rc<[Written]>, String>,
    /// A change is read by itself.
    pub is_live: bool,
    /// Rises each time that it is read.
    pub revision: u64,
}

#[derive(Default)]
struct State {
    followed: Option<Followed>,
    /// Rises with each file that is opened, which ends the following of the one before.
    opened: u64,
    /// The lab that the author opened last, with the ID and host that its file gave it.
    lab: Option<(LabAddress, (String, String))>,
    /// Draws the author's page.
    redraw: Option<Callback<()>>,
}

thread_local! {
    static STATE: RefCell<State> = RefCell::default();
}

/// Returns the file that is followed, and draws the component again when that changes.
#[hook]
pub fn use_followed() -> Option<Followed> {
    let redraw = use_force_update();
    use_effect_with((), |()| {
        STATE.with_borrow_mut(|state| {
            state.redraw = Some(Callback::from(move |()| redraw.force_update()))
        });
        || STATE.with_borrow_mut(|state| state.redraw = None)
    });
    STATE.with_borrow(|state| state.followed.clone())
}

fn function(object: &JsValue, name: &str) -> Option<Function> {
    Reflect::get(object, &name.into()).ok()?.dyn_into().ok()
}

async fn call(object: &JsValue, name: &str) -> Option<JsValue> {
    JsFuture::from(Promise::resolve(
        &function(object, name)?.call0(object).ok()?,
    ))
    .await
    .ok()
}

/// Returns true if this browser gives handles.
pub fn has_handles() -> bool {
    function(&js_sys::global(), PICKER).is_some()
}

/// Lets the author choose a file with a handle, and follows it.
pub fn pick() {
    spawn_local(async {
        // The author may have cancelled.
        if let Some(handle) = call(&js_sys::global(), PICKER)
            .await
            .and_then(|list| Reflect::get_u32(&list, 0).ok())
        {
            follow(Source::Handle(handle));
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

    async fn text(&self) -> Result<String, String> {
        match self {
            Self::File(file) => browser::read_handed(file).await,
            Self::Handle(handle) => {
                browser::read_handed(
                    &call(handle, "getFile")
                        .await
                        .ok_or("the file is no longer available")?
                        .unchecked_into(),
                )
                .await
            }
        }
    }
}

/// Reads a file, and again whenever it changes.
pub fn follow(source: Source) {
    let (name, is_live) = (source.name(), matches!(source, Source::Handle(_)));
    let own = STATE.with_borrow_mut(|state| {
        state.opened += 1;
        state.lab.take_if(|_| {
            state
                .followed
                .as_ref()
                .is_none_or(|before| before.name != name)
        });
        state.opened
    });
    spawn_local(async move {
        let mut last = None;
        loop {
            let text = source.text().await;
            match &last {
                _ if STATE.with_borrow(|state| state.opened) != own => return,
                Some(last) if *last == text => {}
                Some(_) if !is_live => {
                    return tell(
                        &name,
                        Err("the file has changed, so you need to open it again".to_owned()),
                        is_live,
                    );
                }
                _ => tell(
                    &name,
                    text.clone()
                        .and_then(|text| super::read(&name, &text))
                        .map(Rc::from),
                    is_live,
                ),
            }
            last = Some(text);
            sleep(PAUSE).await;
        }
    });
}

/// Tells the author's page, or the lab in which the author is, what the file has.
fn tell(name: &str, versions: Result<Rc<[Written]>, String>, is_live: bool) {
    let (redraw, lab) = STATE.with_borrow_mut(|state| {
        let revision = state
            .followed
            .as_ref()
            .map_or(0, |before| before.revision + 1);
        state.followed = Some(Followed {
            name: name.to_owned(),
            versions: versions.clone(),
            is_live,
            revision,
        });
        (
            state.redraw.clone(),
            state.lab.as_ref().map(|(address, _)| *address),
        )
    });
    redraw.iter().for_each(|redraw| redraw.emit(()));
    let Some(open) = storage::save_now().filter(|open| Some(open.address()) == lab) else {
        return;
    };
    match versions {
        Ok(versions) => {
            let host = lab
                .and_then(storage::own)
                .map(|own| own.lesson().host.clone());
            let same_host = versions
                .iter()
                .find(|version| Some(&version.own.lesson().host) == host.as_ref());
            browser::replace(&enter(same_host.unwrap_or(&versions[0])).hash());
        }
        Err(why) => open.act(Action::Tell(format!(
            "Couldn't reload {name}: {why}. You're still using the previous version."
        ))),
    }
}

/// Returns the address of the lab of a version. The author goes on there as in the version before, which is removed.
pub fn enter(Written { own, authored }: &Written) -> LabAddress {
    let address = storage::keep_handout(&Handout {
        own: Rc::clone(own),
        exam: None,
    });
    let identity = (authored.lesson.id.clone(), authored.lesson.host.clone());
    let before = STATE.with_borrow_mut(|state| state.lab.replace((address, identity.clone())));
    let before = before
        .filter(|(_, other)| *other == identity)
        .map(|(before, _)| before);
    let Some(before) =
        before.filter(|before| *before != address && storage::own(*before).is_some())
    else {
        return address;
    };
    let old = storage::open_lab(before, None);
    let lab = old
        .lab
        .with_version(Rc::clone(own))
        .filter(|_| storage::is_stored(before) && !storage::is_stored(address));
    if lab.is_some_and(|lab| storage::save_lab(address, &lab, &mut ChunkWriter::default()).is_ok())
    {
        _ = BrowserStorage::open().map(|records| {
            storage::save_screens(&records, address, &old.screens, ScreenHistory::default())
        });
    }
    storage::remove_own(before);
    address
}
