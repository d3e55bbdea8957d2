//! Saves a lab's [`Unfinished`] input.
//!
//! All of it stays in memory while the learner visits another page. Storage gets the part that
//! can't include a password, along with the number of lines that were waiting, so that the terminal
//! can say how many a reload discarded.

use std::cell::RefCell;

use dojo_base::{
    clock::LabTime,
    saved::{self, Value},
};
use dojo_lab::TerminalId;
use serde::{Deserialize, Serialize};

use super::{BrowserStorage, fallback_store, half_typed, keys::input_key};
use crate::web::{
    addresses::LabAddress,
    deferred,
    state::{LabHandle, Model, Terminal, Unfinished},
};

/// The stored record. `T` is an [`Unfinished`], which is already JSON when it's written.
#[derive(Serialize, Deserialize)]
struct InputRecord<T> {
    /// The lab's clock. Lines that waited in any other version of the lab may have run since.
    clock: LabTime,
    /// How many lines hadn't run in each terminal, including the ones that aren't in `kept`.
    waiting: Vec<(TerminalId, usize)>,
    kept: Option<T>,
}

thread_local! {
    static IN_MEMORY: RefCell<Vec<(LabAddress, LabTime, Unfinished)>> =
        const { RefCell::new(Vec::new()) };
}

/// The functions that load with the code that reads saved labs. Until then, lines are only counted.
pub(crate) struct InputCode {
    pub to_store: fn(&Model) -> Option<Value>,
    pub keep_in_memory: fn(&LabHandle),
    pub restore: fn(LabAddress, &mut Model),
}

pub(crate) const INPUT_CODE: InputCode = InputCode {
    to_store,
    keep_in_memory,
    restore,
};

/// Returns the JSON for the lab's record, or `None` if there's no unfinished input.
pub(super) fn serialize(handle: &LabHandle) -> Option<String> {
    let model = handle.model();
    let waiting: Vec<_> = (model.terminals().iter())
        .map(|terminal| (terminal.id, count_lines(handle.address(), model, terminal)))
        .filter(|(_, count)| *count > 0)
        .collect();
    let kept = deferred::saved_labs().and_then(|code| (code.input.to_store)(model));
    if waiting.is_empty() && kept.is_none() {
        return None;
    }
    Some(fallback_store::serialize(&InputRecord {
        clock: model.lab().world().clock,
        waiting,
        kept,
    }))
}

/// Stores the result of [`serialize`].
pub(super) fn write(address: LabAddress, record: Option<String>) {
    match record {
        Some(text) => fallback_store::write_text(&input_key(address), text),
        None => fallback_store::remove(&input_key(address)),
    }
}

fn count_lines(address: LabAddress, model: &Model, terminal: &Terminal) -> usize {
    let inserted = terminal.inserted_line();
    let typed = half_typed::get((address, terminal.id))
        .filter(|text| Some(text.as_str()) != inserted && model.demonstration().is_none());
    model.queued_lines(terminal.id)
        + terminal.lines_to_insert()
        + usize::from(inserted.is_some())
        + typed.map_or(0, |text| text.lines().count())
}

fn to_store(model: &Model) -> Option<Value> {
    let safe = model.unfinished().without_passwords(model.lab())?;
    Some(saved::to_value(&safe))
}

fn keep_in_memory(handle: &LabHandle) {
    let model = handle.model();
    let entry = (
        handle.address(),
        model.lab().world().clock,
        model.unfinished(),
    );
    take_from_memory(handle.address());
    IN_MEMORY.with_borrow_mut(|entries| entries.push(entry));
}

fn take_from_memory(address: LabAddress) -> Option<(LabAddress, LabTime, Unfinished)> {
    IN_MEMORY.with_borrow_mut(|entries| {
        let index = entries.iter().position(|entry| entry.0 == address)?;
        Some(entries.swap_remove(index))
    })
}

fn restore(address: LabAddress, model: &mut Model) {
    let clock = model.lab().world().clock;
    let in_memory = take_from_memory(address).filter(|entry| entry.1 == clock);
    let record = read(address).filter(|record| record.clock == clock);
    if let Some((.., unfinished)) = in_memory {
        return model.restore_unfinished(unfinished);
    }
    let Some(record) = record else { return };

    model.restore_unfinished(record.kept.unwrap_or_default());
    for (id, count) in record.waiting {
        let terminal = model.terminals().iter().find(|terminal| terminal.id == id);
        let restored = terminal.map_or(count, |terminal| count_lines(address, model, terminal));
        if count > restored {
            model.report_discarded(id, count - restored);
        }
    }
}

/// Reads the lab's record. An unreadable one is moved to a recovery copy.
fn read(address: LabAddress) -> Option<InputRecord<Unfinished>> {
    let key = input_key(address);
    let record = fallback_store::parse(&fallback_store::read_text(&key)?);
    if record.is_none() {
        _ = BrowserStorage::open().and_then(|storage| storage.move_to_recovery(&key));
    }
    record
}

/// Discards the input of a lab that's being removed or replaced.
pub(super) fn remove(address: LabAddress) {
    take_from_memory(address);
    half_typed::retain(|(lab, _)| lab != address);
    write(address, None);
}

pub(super) fn clear_memory() {
    IN_MEMORY.take();
    half_typed::retain(|_| false);
}
