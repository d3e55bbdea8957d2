//! Stores a lab's terminal output, with passwords masked.
//!
//! The output of a finished command never changes, so it's written once, in pieces of 16 commands. The main record
//! lists those pieces and holds the remaining output.

use std::{
    collections::{BTreeMap, BTreeSet},
    rc::Rc,
};

use dojo_base::{saved, saved::Value};
use serde::{Deserialize, Serialize};

use super::{
    BrowserStorage, StorageError,
    format::{FORMAT, check_format, damaged},
    keys::screens_key,
    parts::Parts,
};
use crate::{
    lab::{ChunkKey, FIRST_TERMINAL, TerminalId},
    view::{Block, SAVED_LINES, Screen},
    web::{addresses::LabAddress, state::ScreenHistory},
};

/// Version of the form with sealed pieces.
const PIECES_FORMAT: u32 = FORMAT + 1;

/// Commands whose numbers, divided by this, are equal belong to one piece.
const PIECE_COMMANDS: u64 = 16;

/// The saved form of the screens.
#[derive(Serialize, Deserialize)]
struct SavedScreens {
    format: u32,
    /// The screen of the first terminal.
    screen: Screen,
    /// The screens of the other terminals.
    #[serde(default)]
    further: Vec<(TerminalId, Screen)>,
    /// The pieces in front of what the screens have themselves, by terminal.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    sealed: BTreeMap<TerminalId, Vec<ChunkKey>>,
    /// What else is saved.
    #[serde(default, skip_serializing_if = "ScreenHistory::is_nothing")]
    left: ScreenHistory,
}

impl SavedScreens {
    fn new(format: u32, mut screens: Vec<(TerminalId, Screen)>) -> Self {
        let first = screens
            .iter()
            .position(|(id, _)| *id == FIRST_TERMINAL)
            .map(|index| screens.remove(index).1);
        Self {
            format,
            screen: first.unwrap_or_default(),
            further: screens,
            sealed: BTreeMap::new(),
            left: ScreenHistory::default(),
        }
    }
}

/// Returns the last lines of the screens, and what else is saved, in one text, as files have it.
pub fn screens_text(screens: &[(TerminalId, Screen)], left: ScreenHistory) -> String {
    saved::write(&SavedScreens {
        left: masked(left),
        ..SavedScreens::new(FORMAT, masked_tails(screens))
    })
}

fn masked(left: ScreenHistory) -> ScreenHistory {
    ScreenHistory {
        undone: masked_tails(&left.undone),
        ..left
    }
}

fn masked_tails(screens: &[(TerminalId, Screen)]) -> Vec<(TerminalId, Screen)> {
    screens
        .iter()
        .map(|(id, screen)| (*id, screen.masked_tail(SAVED_LINES)))
        .collect()
}

/// Saves the last lines of the screens: first the pieces that are not stored yet, then the record. Pieces that it does
/// not name are removed.
///
/// # Errors
/// [`StorageError`] where there is no room.
pub fn save_screens(
    storage: &BrowserStorage,
    address: LabAddress,
    screens: &[(TerminalId, Screen)],
    left: ScreenHistory,
) -> Result<(), StorageError> {
    let output = Parts::of_output(storage, &address.name());
    let mut tails = masked_tails(screens);
    let (mut sealed, mut pieces) = (BTreeMap::new(), Vec::new());
    for (id, screen) in &mut tails {
        let own = seal(screen);
        if !own.is_empty() {
            sealed.insert(*id, own.iter().map(|(key, _)| key.clone()).collect());
        }
        pieces.extend(own);
    }
    let format = if sealed.is_empty() {
        FORMAT
    } else {
        PIECES_FORMAT
    };
    let record = SavedScreens {
        sealed,
        left: masked(left),
        ..SavedScreens::new(format, tails)
    };
    let keys: Vec<ChunkKey> = pieces.iter().map(|(key, _)| key.clone()).collect();
    output.write_missing(&keys, |key| {
        pieces
            .iter()
            .find(|(own, _)| own == key)
            .map(|(_, text)| text.clone())
    })?;
    storage.write(&screens_key(address), &saved::write(&record))?;
    output.keep_only(&keys);
    Ok(())
}

/// Takes the closed pieces off the front of a screen, and returns their texts with their keys.
fn seal(screen: &mut Screen) -> Vec<(ChunkKey, String)> {
    let blocks = screen.take_blocks();
    let mut groups =
        blocks.chunk_by(|one, other| one.id / PIECE_COMMANDS == other.id / PIECE_COMMANDS);
    screen.put_front(groups.next_back().unwrap_or_default().to_vec());
    let piece = |blocks| {
        let text = saved::write(&blocks);
        (ChunkKey::of(&text), text)
    };
    groups.map(piece).collect()
}

/// Reads a stored record with its pieces.
///
/// # Errors
/// Why it cannot be read.
pub fn read_screens(
    storage: &BrowserStorage,
    name: &str,
    text: &str,
) -> Result<(Vec<(TerminalId, Screen)>, ScreenHistory), String> {
    let output = Parts::of_output(storage, name);
    screens_of(&saved::parse(text).map_err(damaged)?, |key| {
        output.read(key)
    })
}

/// Returns a stored record in one text; `None` where it cannot be put together.
pub fn complete_screens(storage: &BrowserStorage, name: &str, text: &str) -> Option<String> {
    read_screens(storage, name, text)
        .ok()
        .map(|(screens, left)| screens_text(&screens, left))
}

/// Returns the screens of a record, and what else it has; `piece` returns the text of a piece.
///
/// # Errors
/// Why it cannot be read.
pub fn screens_of(
    tree: &Value,
    piece: impl Fn(&ChunkKey) -> Option<String>,
) -> Result<(Vec<(TerminalId, Screen)>, ScreenHistory), String> {
    check_format(tree, PIECES_FORMAT)?;
    let saved: SavedScreens = saved::read_tree(tree).map_err(damaged)?;
    let mut screens = saved.further;
    screens.insert(0, (FIRST_TERMINAL, saved.screen));
    // A small record must not grow large by naming the same piece again and again.
    let repeats_a_piece =
        |keys: &Vec<ChunkKey>| has_repeats(keys.iter().map(|key| key.as_str().to_owned()));
    if has_repeats(screens.iter().map(|(id, _)| id.to_string()))
        || saved.sealed.values().any(repeats_a_piece)
    {
        return Err("the data is corrupted (a section is listed twice)".to_owned());
    }
    for (id, screen) in &mut screens {
        for key in saved.sealed.get(id).into_iter().flatten().rev() {
            let missing = || "the data is corrupted (a section is missing)".to_owned();
            let text = piece(key)
                .filter(|text| ChunkKey::of(text) == *key)
                .ok_or_else(missing)?;
            screen.put_front(saved::read::<Vec<Rc<Block>>>(&text).map_err(damaged)?);
        }
    }
    match screens
        .iter()
        .chain(&saved.left.undone)
        .all(|(_, screen)| screen.is_sound())
    {
        true => Ok((screens, saved.left)),
        false => Err("the data is corrupted (the output is out of order)".to_owned()),
    }
}

fn has_repeats(names: impl IntoIterator<Item = String>) -> bool {
    let mut seen = BTreeSet::new();
    !names.into_iter().all(|name| seen.insert(name))
}
