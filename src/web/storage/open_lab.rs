//! Restores a lab from browser storage. Unusable records are set aside as recovery copies.
//!
//! If the stored undo history is older than the lab, it's ignored, because a single undo would
//! revert several commands.

use std::{cell::RefCell, rc::Rc};

use dojo_base::passwords::PasswordMemory;
use dojo_lab::{
    Lab, Start, TerminalId,
    save::{SavedLab, chunks::ChunkReader},
};
use dojo_lesson::Lesson;
use dojo_view::Screen;

use super::{
    BrowserStorage,
    attempts::attempts_in,
    chunks::ChunkStore,
    custom_lessons::custom_lesson,
    keys::{lab_key, screens_key, undo_key},
    lab_record::stored_head,
    progress::read_progress,
    recovery::set_aside_unreadable,
    screens::{read_screens, screens_from_tree},
    unsaved::unsaved_lab,
};
use crate::web::{addresses::LabAddress, browser, deferred, state::ScreenHistory};

/// A restored or newly created lab, with everything that the lab page needs to show and save it.
pub struct OpenedLab {
    /// The restored or newly created lab. It's already recording the learner's attempt.
    pub lab: Lab,
    /// Each terminal's restored output. A terminal that isn't listed starts out empty.
    pub screens: Vec<(TerminalId, Screen)>,
    /// The saved screen positions that let undo and redo restore each terminal's output.
    pub screen_history: ScreenHistory,
    /// Problems to report to the learner, such as a record that couldn't be read.
    pub warnings: Vec<String>,
    /// The state of the lab's stored record, to pass to [`saving()`](super::saving()).
    pub record: OpenedRecord,
}

/// The state of a lab's entry in browser storage at the time the lab was opened.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct OpenedRecord {
    /// Whether the lab may be saved. This is `false` if the lab is too large to store, or if saving
    /// would overwrite data that has no recovery copy.
    pub may_save: bool,
    /// The lab's main record as it was read from storage, for detecting later writes by other tabs.
    /// This is `None` if there was no readable record.
    pub last_seen_head: Option<Rc<str>>,
    /// Whether the lab needs to be saved right away, without waiting for input. This is set for a
    /// new exam and for a lab that was migrated from an earlier release.
    pub is_outdated: bool,
}

thread_local! {
    /// The passwords entered in each lab since the page loaded, by its address and seed.
    static PASSWORDS: RefCell<Vec<((LabAddress, u64), PasswordMemory)>> =
        const { RefCell::new(Vec::new()) };

    /// A lab queued by [`open_next`], waiting for the next [`open_lab()`] call with its address.
    static NEXT: RefCell<Option<(LabAddress, SavedLab)>> = const { RefCell::new(None) };
}

/// Queues `lab` in memory so that the next [`open_lab()`] call for `address` opens it. This lets
/// the learner resume a lab from a learning platform even if it couldn't be written to storage.
pub(crate) fn open_next(address: LabAddress, lab: SavedLab) {
    NEXT.set(Some((address, lab)));
}

/// Returns `true` if the lab has earlier state to restore, either in storage or in memory.
pub(crate) fn has_saved_state(address: LabAddress) -> bool {
    is_stored(address) || unsaved_lab(address).is_some()
}

/// Returns `true` if storage has the lab's main record, screens, or undo history.
pub(crate) fn is_stored(address: LabAddress) -> bool {
    let keys = [lab_key(address), screens_key(address), undo_key(address)];
    BrowserStorage::open().is_ok_and(|storage| keys.iter().any(|key| storage.read(key) != Ok(None)))
}

/// Restores the lab at `address`, or creates a new one if there's no readable saved lab.
///
/// If the lab has saved state, call this only after all the emulated programs have been downloaded.
/// For a task or custom lesson, the lesson must already be stored in this browser.
pub fn open_lab(address: LabAddress, lesson: Option<Rc<Lesson>>) -> OpenedLab {
    if let Some(saved_labs) = deferred::saved_labs() {
        return (saved_labs.restore)(address, lesson);
    }

    // The emulated programs haven't loaded yet, so don't look in storage. If another tab has just
    // saved this lab, parsing it without those programs would wrongly report it as corrupted.
    let mut opened = OpenedLab::new(address, Lab::new(new_start(address), lesson));
    remember_passwords(address, &mut opened.lab);
    opened
}

/// Makes the lab's passwords outlast a visit to another page.
fn remember_passwords(address: LabAddress, lab: &mut Lab) {
    let key = (address, lab.start().seed);
    let memory = PASSWORDS.with_borrow_mut(|labs| match labs.iter().find(|it| it.0 == key) {
        Some((_, memory)) => memory.clone(),
        None => labs.push_mut((key, PasswordMemory::default())).1.clone(),
    });
    lab.set_password_memory(memory);
}

fn new_start(address: LabAddress) -> Start {
    address
        .start(browser::seed())
        .with_real_date(browser::now_millis() / 1_000)
}

fn new_lab(address: LabAddress, lesson: Option<Rc<Lesson>>) -> Lab {
    let start = new_start(address);
    let Some(custom_lesson) = custom_lesson(address) else {
        return Lab::new(start, lesson);
    };

    let start = Start {
        exam: start.exam,
        ..custom_lesson.start(start.seed)
    };
    Lab::from_custom_lesson(
        start.with_real_date(browser::now_millis() / 1_000),
        custom_lesson,
    )
}

/// Opens a saved lab and resumes recording the learner's attempt where it left off.
fn resume(saved_lab: SavedLab, lesson: Option<Rc<Lesson>>) -> Lab {
    let mut lab = saved_lab.open(lesson);
    let attempts = attempts_in(&lab)
        .into_iter()
        .map(|dated| dated.attempt)
        .collect();
    lab.resume_recording(attempts);
    lab
}

impl OpenedLab {
    fn new(address: LabAddress, mut lab: Lab) -> Self {
        lab.start_recording();
        let (_, progress_warning) = read_progress();
        Self {
            lab,
            screens: Vec::new(),
            screen_history: ScreenHistory::default(),
            warnings: progress_warning.into_iter().collect(),
            record: OpenedRecord {
                may_save: address.is_storable(),
                ..OpenedRecord::default()
            },
        }
    }

    /// Opens the lab at `address`, trying an unsaved lab in memory first, then the lab passed to
    /// `open_next`, and then storage. Creates a new lab if none is found.
    pub fn restore(address: LabAddress, lesson: Option<Rc<Lesson>>) -> Self {
        let mut opened = Self::new(address, new_lab(address, lesson.clone()));
        // A task can start with output already on screen.
        if let Some(custom_lesson) = opened.lab.custom_lesson()
            && let Some(tree) = custom_lesson.screens()
            && let Ok((screens, _)) = screens_from_tree(tree, |_| None)
        {
            opened.screens = screens;
        }
        // Save a new exam right away, or reloading the page would start another attempt.
        opened.record.is_outdated = address.exam().is_some() && !is_stored(address);
        opened.read(address, lesson.clone());

        let next = NEXT.with_borrow_mut(|next| next.take_if(|(target, _)| *target == address));
        if let Some((_, saved_lab)) = next {
            opened.lab = resume(saved_lab, lesson);
            opened.screens = Vec::new();
            opened.screen_history = ScreenHistory::default();
            // `open_next` is used when an import fails, so any lab that's still stored here has no
            // recovery copy. Don't overwrite it.
            opened.record.may_save &= !is_stored(address);
        }

        let mut last_seen_head = stored_head(address).ok().flatten();
        if let Some(unsaved) = unsaved_lab(address) {
            opened.lab = unsaved.lab;
            opened.screens = unsaved.screens;
            opened.screen_history = ScreenHistory::default();
            last_seen_head = unsaved.last_seen_head;
        }

        remember_passwords(address, &mut opened.lab);
        if let Some(notice) = opened.lab.take_mask_notice() {
            opened.warnings.push(notice);
            opened.record.is_outdated = true;
        }
        if opened.record.may_save {
            opened.record.last_seen_head = last_seen_head.map(Into::into);
        }
        opened
    }

    fn read(&mut self, address: LabAddress, lesson: Option<Rc<Lesson>>) {
        let Ok(storage) = BrowserStorage::open() else {
            return;
        };
        let chunk_store = ChunkStore::for_lab(&storage, &address.name());
        let mut chunks = ChunkReader::new(|key| chunk_store.read(key));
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
        match SavedLab::read_chunked(&text, chunks) {
            Ok(lab) if address.matches_start(lab.start()) => {
                self.lab = resume(lab, lesson);
                self.screens = Vec::new();
            }
            Ok(_) => self.set_aside(
                storage,
                &key,
                "the saved lab",
                "it belongs to a different lesson or preset",
            ),
            Err(error) => self.set_aside(storage, &key, "the saved lab", &error.to_string()),
        }
    }

    /// Restores the terminal output. If there's saved output but no saved lab, the output is moved
    /// to a recovery copy, because it would show commands that never ran in the new lab.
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
            Ok((screens, history)) if has_lab() && self.record.may_save => {
                self.screens = screens;
                self.screen_history = history;
            }
            Ok(_) => self.set_aside(
                storage,
                &key,
                "the saved terminal output",
                "the lab it belongs to is missing",
            ),
            Err(cause) => self.set_aside(storage, &key, "the saved terminal output", &cause),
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
        if let Err(error) = self.lab.load_undo_chunked(&text, chunks) {
            self.set_aside(storage, &key, "this lab's undo history", &error.to_string());
        }
    }

    /// Moves an unusable record to a recovery copy and warns the learner. If the move fails, saving
    /// is disabled so that the record isn't overwritten.
    fn set_aside(&mut self, storage: &BrowserStorage, key: &str, description: &str, cause: &str) {
        let (warning, was_moved) = set_aside_unreadable(storage, key, description, cause);
        self.warnings.push(warning);
        self.record.may_save &= was_moved;
    }
}
