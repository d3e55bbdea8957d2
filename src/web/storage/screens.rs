//! Stores a lab's terminal output, with passwords masked.
//!
//! A finished command's output never changes, so it's written only once, in a "piece" (a storage
//! entry for 16 commands). A main entry lists the pieces and holds the most recent output.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::saved::{self, Value};
use dojo_lab::{FIRST_TERMINAL, TerminalId, save::chunks::ChunkKey};
use dojo_view::{Block, SAVED_LINES, Screen};
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, StorageError,
    chunks::ChunkStore,
    format::{check_format, corrupted_message},
    keys::screens_key,
};
use crate::web::{addresses::LabAddress, state::ScreenHistory};

const FORMAT: u32 = 3;

const COMMANDS_PER_PIECE: u64 = 16;

/// The main storage entry for a lab's terminal output. Older output is stored separately.
#[derive(Serialize, Deserialize)]
struct SavedScreens {
    format: u32,
    /// The first terminal's screen. Any additional terminals are in `other_screens`.
    screen: Screen,
    #[serde(rename = "further", default)]
    other_screens: Vec<(TerminalId, Screen)>,
    /// The keys of each terminal's pieces (stored batches of earlier output), oldest first.
    #[serde(rename = "sealed", default, skip_serializing_if = "BTreeMap::is_empty")]
    pieces: BTreeMap<TerminalId, Vec<ChunkKey>>,
    #[serde(
        rename = "left",
        default,
        skip_serializing_if = "ScreenHistory::is_empty"
    )]
    history: ScreenHistory,
}

impl SavedScreens {
    fn new(
        mut screens: Vec<(TerminalId, Screen)>,
        pieces: BTreeMap<TerminalId, Vec<ChunkKey>>,
        history: ScreenHistory,
    ) -> Self {
        let first = screens
            .iter()
            .position(|(id, _)| *id == FIRST_TERMINAL)
            .map(|index| screens.remove(index).1);
        Self {
            format: FORMAT,
            screen: first.unwrap_or_default(),
            other_screens: screens,
            pieces,
            history: masked_history(history),
        }
    }
}

/// Serializes the most recent lines of each screen as a single JSON document, for use in an
/// exported file. Passwords are masked.
pub fn serialize_screens(screens: &[(TerminalId, Screen)], history: ScreenHistory) -> String {
    saved::write(&SavedScreens::new(
        masked_tails(screens),
        BTreeMap::new(),
        history,
    ))
}

fn masked_history(history: ScreenHistory) -> ScreenHistory {
    ScreenHistory {
        undone: masked_tails(&history.undone),
        cleared: (history.cleared.iter())
            .map(|(step, screens)| (*step, masked_tails(screens)))
            .collect(),
        ..history
    }
}

fn masked_tails(screens: &[(TerminalId, Screen)]) -> Vec<(TerminalId, Screen)> {
    screens
        .iter()
        .map(|(id, screen)| (*id, screen.masked_tail(SAVED_LINES)))
        .collect()
}

/// Saves the last lines of each screen, with passwords masked.
///
/// Older output is stored in separate records, called pieces. This writes any new pieces first,
/// then the main record, and then removes the pieces that are no longer used.
///
/// # Errors
///
/// Fails if storage is full, in which case the previously saved output can still be read.
pub fn save_screens(
    storage: &BrowserStorage,
    address: LabAddress,
    screens: &[(TerminalId, Screen)],
    history: ScreenHistory,
) -> Result<(), StorageError> {
    let mut tails = masked_tails(screens);
    let mut keys_by_terminal = BTreeMap::new();
    let mut pieces = Vec::new();
    for (id, screen) in &mut tails {
        let finished = take_finished_pieces(screen);
        if !finished.is_empty() {
            keys_by_terminal.insert(*id, finished.iter().map(|(key, _)| key.clone()).collect());
        }
        pieces.extend(finished);
    }

    let record = SavedScreens::new(tails, keys_by_terminal, history);

    let chunk_store = ChunkStore::for_output(storage, &address.name());
    let keys: Vec<ChunkKey> = pieces.iter().map(|(key, _)| key.clone()).collect();
    chunk_store.write_missing(&keys, |key| {
        pieces
            .iter()
            .find(|(piece_key, _)| piece_key == key)
            .map(|(_, text)| text.clone())
    })?;
    storage.write(&screens_key(address), &saved::write(&record))?;
    chunk_store.retain(&keys);
    Ok(())
}

/// Splits a screen's output into pieces of 16 commands each. Removes the finished pieces and
/// returns them as `(key, JSON)` pairs. The newest piece can still change, so it stays in `screen`.
fn take_finished_pieces(screen: &mut Screen) -> Vec<(ChunkKey, String)> {
    let blocks = screen.take_blocks();
    let mut pieces = blocks.chunk_by(|a, b| a.id / COMMANDS_PER_PIECE == b.id / COMMANDS_PER_PIECE);
    screen.prepend_blocks(pieces.next_back().unwrap_or_default().to_vec());
    pieces
        .map(|piece| {
            let text = saved::write(&piece);
            (ChunkKey::of(&text), text)
        })
        .collect()
}

/// Loads the terminal output for the lab called `name`. `text` is the JSON for the output's main
/// record. On failure, returns a message for the learner.
pub(crate) fn read_screens(
    storage: &BrowserStorage,
    name: &str,
    text: &str,
) -> Result<(Vec<(TerminalId, Screen)>, ScreenHistory), String> {
    let chunk_store = ChunkStore::for_output(storage, name);
    let tree = saved::parse(text).map_err(corrupted_message)?;
    screens_from_tree(&tree, |key| chunk_store.read(key))
}

/// Combines the main record for a lab's terminal output with its separately stored pieces. Returns
/// a single JSON document, or `None` if any of the records is unreadable.
pub(crate) fn assemble_screens(storage: &BrowserStorage, name: &str, text: &str) -> Option<String> {
    let (screens, history) = read_screens(storage, name, text).ok()?;
    Some(serialize_screens(&screens, history))
}

/// Rebuilds a lab's screens from their parsed main record. Calls `read_piece` to get the JSON for
/// each separately stored piece of output.
///
/// # Errors
///
/// Returns a message for the learner if the record is corrupted, is in a newer format, or refers to
/// a piece that's missing or altered.
pub(crate) fn screens_from_tree(
    tree: &Value,
    read_piece: impl Fn(&ChunkKey) -> Option<String>,
) -> Result<(Vec<(TerminalId, Screen)>, ScreenHistory), String> {
    check_format(tree, FORMAT)?;
    let record: SavedScreens = saved::from_value(tree).map_err(corrupted_message)?;
    let mut screens = record.other_screens;
    screens.insert(0, (FIRST_TERMINAL, record.screen));

    // Reject duplicates. Otherwise, a small record could exhaust memory by listing the same piece
    // many times.
    let repeats_a_terminal = has_duplicates(screens.iter().map(|(id, _)| id.to_string()));
    let repeats_a_piece = record
        .pieces
        .values()
        .any(|keys| has_duplicates(keys.iter().map(|key| key.as_str().to_owned())));
    if repeats_a_terminal || repeats_a_piece {
        return Err("the data is corrupted (a section is listed twice)".to_owned());
    }

    for (id, screen) in &mut screens {
        for key in record.pieces.get(id).into_iter().flatten().rev() {
            let text = read_piece(key)
                .filter(|text| ChunkKey::of(text) == *key)
                .ok_or("the data is corrupted (a section is missing)")?;
            screen.prepend_blocks(saved::read::<Vec<Rc<Block>>>(&text).map_err(corrupted_message)?);
        }
    }

    let is_in_order = screens
        .iter()
        .chain(&record.history.undone)
        .chain(
            record
                .history
                .cleared
                .iter()
                .flat_map(|(_, screens)| screens),
        )
        .all(|(_, screen)| screen.is_valid());
    if !is_in_order {
        return Err("the data is corrupted (the output is out of order)".to_owned());
    }
    Ok((screens, record.history))
}

fn has_duplicates(names: impl IntoIterator<Item = String>) -> bool {
    let mut seen = BTreeSet::new();
    !names.into_iter().all(|name| seen.insert(name))
}
