//! Restores a saved lab, and quarantines any record that can't be used.
//!
//! An undo history that is older than its lab is ignored, because undoing would skip commands.

use std::{cell::RefCell, rc::Rc};

use super::{
    BrowserStorage,
    attempts::attempts_in,
    keys::{lab_key, screens_key, undo_key},
    lab_record::stored_head,
    own::own,
    parts::Parts,
    progress::read_progress,
    quarantine::quarantine_record,
    screens::{read_screens, screens_of},
    unsaved::unsaved_lab,
};
use crate::{
    course::Lesson,
    lab::{ChunkReader, Lab, SavedLab, Start, TerminalId},
    view::Screen,
    web::{addresses::LabAddress, browser, deferred, state::ScreenHistory},
};

/// A lab as it was left, or a new one.
pub struct OpenedLab {
    /// The lab.
    pub lab: Lab,
    /// The screens of its terminals.
    pub screens: Vec<(TerminalId, Screen)>,
    /// What was saved beside the screens.
    pub left: ScreenHistory,
    /// What to tell the learner.
    pub warnings: Vec<String>,
    /// Its record.
    pub record: OpenedRecord,
}

/// What this page knows of the record of a lab that it has opened.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OpenedRecord {
    /// It may be written.
    pub may_save: bool,
    /// Its head; `None` where there was none, or none that could be read.
    pub known: Option<Rc<str>>,
    /// It has to be written even without an input.
    pub is_outdated: bool,
}

thread_local! {
    /// A saved lab that is opened next at its address.
    static NEXT: RefCell<Option<(LabAddress, SavedLab)>> = const { RefCell::new(None) };
}

/// Has a lab opened next at its address although the browser does not store it.
pub fn open_next(address: LabAddress, lab: SavedLab) {
    NEXT.set(Some((address, lab)));
}

/// Returns true if something is left of a lab: stored, or in memory.
pub fn was_used(address: LabAddress) -> bool {
    is_stored(address) || unsaved_lab(address).is_some()
}

/// Returns true if something is stored of a lab.
pub fn is_stored(address: LabAddress) -> bool {
    let keys = [lab_key(address), screens_key(address), undo_key(address)];
    BrowserStorage::open().is_ok_and(|storage| keys.iter().any(|key| storage.read(key) != Ok(None)))
}

/// Opens the lab of an address as it was left, with its lesson. If there is none, or it cannot be read, the lab is new.
/// A lab that [`was_used`] must wait until all parts of the program have come. The browser must have the task of an
/// address that names one.
pub fn open_lab(address: LabAddress, lesson: Option<Rc<Lesson>>) -> OpenedLab {
    if let Some(saved_labs) = deferred::saved_labs() {
        return (saved_labs.restore)(address, lesson);
    }
    // Another tab may have just saved this lab. Reading it without its programs would report it as damaged.
    OpenedLab::new(address, Lab::new(start(address), lesson))
}

fn start(address: LabAddress) -> Start {
    address
        .start(browser::seed())
        .on(browser::now_millis() / 1_000)
}

/// Returns a new lab.
fn at_start(address: LabAddress, lesson: Option<Rc<Lesson>>) -> Lab {
    let start = start(address);
    match own(address) {
        Some(own) => Lab::of_own(
            Start {
                exam: start.exam,
                ..own.start(start.seed)
            }
            .on(browser::now_millis() / 1_000),
            own,
        ),
        None => Lab::new(start, lesson),
    }
}

/// Opens a saved lab, and goes on with the attempt that has led to it.
fn resumed(lab: SavedLab, lesson: Option<Rc<Lesson>>) -> Lab {
    let mut lab = lab.open(lesson);
    lab.record_after(
        attempts_in(&lab)
            .into_iter()
            .map(|dated| dated.attempt)
            .collect(),
    );
    lab
}

impl OpenedLab {
    fn new(address: LabAddress, mut lab: Lab) -> Self {
        lab.record_from_start();
        Self {
            lab,
            screens: Vec::new(),
            left: ScreenHistory::default(),
            warnings: read_progress().1.into_iter().collect(),
            record: OpenedRecord {
                may_save: address.is_stored(),
                ..OpenedRecord::default()
            },
        }
    }

    /// Opens the lab of an address as it was left.
    pub fn restore(address: LabAddress, lesson: Option<Rc<Lesson>>) -> Self {
        let mut opened = Self::new(address, at_start(address, lesson.clone()));
        let screens = opened
            .lab
            .own()
            .and_then(|own| screens_of(own.screens()?, |_| None).ok());
        opened.screens = screens.map(|(screens, _)| screens).unwrap_or_default();
        // Otherwise a reload would begin another attempt.
        opened.record.is_outdated = address.exam().is_some() && !is_stored(address);
        opened.read(address, lesson.clone());
        if let Some((_, lab)) =
            NEXT.with_borrow_mut(|next| next.take_if(|(next, _)| *next == address))
        {
            (opened.lab, opened.screens, opened.left) =
                (resumed(lab, lesson), Vec::new(), ScreenHistory::default());
            // There was no room for a copy of the stored lab.
            opened.record.may_save &= !is_stored(address);
        }
        let mut known = stored_head(address).ok().flatten();
        if let Some(unsaved) = unsaved_lab(address) {
            (opened.lab, opened.screens, opened.left) =
                (unsaved.lab, unsaved.screens, ScreenHistory::default());
            known = unsaved.known;
        }
        if let Some(notice) = opened.lab.take_mask_notice() {
            opened.warnings.push(notice);
            opened.record.is_outdated = true;
        }
        opened.record.known = known.filter(|_| opened.record.may_save).map(Into::into);
        opened
    }

    fn read(&mut self, address: LabAddress, lesson: Option<Rc<Lesson>>) {
        let Ok(storage) = BrowserStorage::open() else {
            return;
        };
        let log = Parts::of_log(&storage, &address.name());
        let mut chunks = ChunkReader::new(|key| log.read(key));
        self.read_lab(&storage, address, lesson, &mut chunks);
        self.read_screens(&storage, address);
        self.read_undo(&storage, address, &mut chunks);
    }

    fn read_lab(
        &mut self,
        storage: &BrowserStorage,
        address: LabAddress,
        lesson: Option<Rc<Lesson>>,
        chunks: &mut ChunkReader<'_>,
    ) {
        let key = lab_key(address);
        let Ok(Some(text)) = storage.read(&key) else {
            return;
        };
        match SavedLab::read_parts(&text, chunks) {
            Ok(lab) if address.owns(lab.start()) => {
                (self.lab, self.screens) = (resumed(lab, lesson), Vec::new())
            }
            Ok(_) => self.quarantine(
                storage,
                &key,
                "the saved lab",
                "it belongs to a different lesson or scenario",
            ),
            Err(error) => self.quarantine(storage, &key, "the saved lab", &error.to_string()),
        }
    }

    /// Output without its lab would show what never happened in the new lab, so it goes into quarantine, too.
    fn read_screens(&mut self, storage: &BrowserStorage, address: LabAddress) {
        let key = screens_key(address);
        let Ok(Some(text)) = storage.read(&key) else {
            return;
        };
        let has_lab = || {
            storage
                .read(&lab_key(address))
                .is_ok_and(|lab| lab.is_some())
        };
        match read_screens(storage, &address.name(), &text) {
            Ok((screens, left)) if has_lab() && self.record.may_save => {
                (self.screens, self.left) = (screens, left)
            }
            Ok(_) => self.quarantine(
                storage,
                &key,
                "the saved terminal output",
                "the lab it belongs to is missing",
            ),
            Err(why) => self.quarantine(storage, &key, "the saved terminal output", &why),
        }
    }

    fn read_undo(
        &mut self,
        storage: &BrowserStorage,
        address: LabAddress,
        chunks: &mut ChunkReader<'_>,
    ) {
        let key = undo_key(address);
        let Ok(Some(text)) = storage.read(&key) else {
            return;
        };
        if let Err(error) = self.lab.load_undo_parts(&text, chunks) {
            self.quarantine(storage, &key, "this lab's undo history", &error.to_string());
        }
    }

    fn quarantine(&mut self, storage: &BrowserStorage, key: &str, what: &str, why: &str) {
        let (warning, is_free) = quarantine_record(storage, key, what, why);
        self.warnings.push(warning);
        self.record.may_save &= is_free;
    }
}
