//! Tracks the terminal output for each undo snapshot, so that undo and redo restore the screens.

use dojo_base::console::Effect;
use dojo_lab::{Lab, TerminalId};
use dojo_view::{SAVED_LINES, Screen, ScreenPosition};
use serde::{Deserialize, Serialize};

/// The maximum number of undo steps whose terminal output is saved across reloads. The same limit
/// applies to redo steps.
const SAVED_MAX: usize = 12;

/// The maximum number of cleared-screen backups to keep for undo.
const CLEARED_MAX: usize = 10;

/// The maximum number of those backups to save across reloads.
const SAVED_CLEARED_MAX: usize = 3;

/// The output of each terminal, as `(terminal ID, screen)` pairs.
pub(super) type Screens = Vec<(TerminalId, Screen)>;

/// The data that's saved with a lab's screens so that undo and redo work after a reload.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ScreenHistory {
    /// The terminal that was displayed when the lab was saved. Defaults to 0 for records saved
    /// without this field.
    #[serde(rename = "shown", default)]
    pub active_terminal: TerminalId,
    /// Where the screens ended at each undo snapshot, most recent first. Each entry is a flat list
    /// of `terminal, block, line` triples.
    #[serde(default)]
    pub undo: Vec<Vec<usize>>,
    /// Where the screens ended at each redo snapshot, in the same format as [`Self::undo`].
    #[serde(default)]
    pub redo: Vec<Vec<usize>>,
    /// The screens as they'd look after redoing every step in [`Self::redo`], or an empty list if
    /// there's nothing to redo. Truncating them gives the screens for the earlier redo steps.
    #[serde(default)]
    pub undone: Screens,
    /// The output that undoing a `clear` or a reset brings back, with the step's index in
    /// [`Self::undo`].
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub cleared: Vec<(usize, Screens)>,
}

impl ScreenHistory {
    /// Returns `true` if every field has its default value, so there's nothing to save.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// The terminal output for each of the lab's undo snapshots.
///
/// Output is normally only appended, so most snapshots just record where each screen ended, and
/// undo truncates the current screens. Lines that have left the scrollback aren't restored.
#[derive(Clone, Default)]
pub(crate) struct SnapshotScreens(Vec<Entry>);

#[derive(Clone)]
struct Entry {
    /// The number that the lab assigned to the undo snapshot.
    number: u64,
    /// Each screen's end position when the snapshot was taken, as returned by [`end_positions`].
    ends: Vec<usize>,
    /// A full copy of the screens, kept when an undo or a clear makes it impossible to rebuild them
    /// from the current output. Empty otherwise.
    screens: Screens,
}

impl SnapshotScreens {
    /// Records each screen's end position for snapshot `number`. Also removes the entries for
    /// snapshots that the lab has discarded.
    ///
    /// A snapshot that was just redone keeps its existing entry.
    pub(super) fn record(&mut self, lab: &Lab, number: u64, ends: Vec<usize>) {
        self.0.retain(|entry| lab.has_snapshot(entry.number));
        if self.find_mut(number).is_none() {
            self.0.push(Entry {
                number,
                ends,
                screens: Screens::new(),
            });
        }
    }

    /// Backs up the last lines of each screen before a screen is cleared, so that undoing to
    /// snapshot `number` can restore those lines.
    pub(crate) fn back_up(&mut self, number: u64, current: &Screens) {
        if let Some(entry) = self.find_mut(number)
            && entry.screens.is_empty()
        {
            entry.screens = truncate(current, &entry.ends)
                .iter()
                .map(|(id, screen)| (*id, screen.tail(SAVED_LINES)))
                .collect();
        }

        let backups = self
            .0
            .iter_mut()
            .filter(|entry| entry.number <= number && !entry.screens.is_empty());
        for entry in backups.rev().skip(CLEARED_MAX) {
            entry.screens = Screens::new();
        }
    }

    /// Returns the screens to show after undoing to snapshot `number`. Keeps `current` for redo.
    pub(super) fn undo(&mut self, number: u64, current: Screens) -> Screens {
        let Some(entry) = self.find_mut(number) else {
            return current;
        };

        let ends = std::mem::replace(&mut entry.ends, end_positions(&current));
        let backup = std::mem::replace(&mut entry.screens, current);
        let source = if backup.is_empty() {
            &entry.screens
        } else {
            &backup
        };
        let mut restored = truncate(source, &ends);
        // A terminal that was opened later stays open, without its output.
        for (id, screen) in entry.screens.iter().filter(|_| !ends.is_empty()) {
            if restored.iter().all(|(other, _)| other != id) {
                let mut blank = screen.clone();
                blank.apply(&Effect::Clear);
                restored.push((*id, blank));
            }
        }
        restored
    }

    /// Returns the screens to show after redoing snapshot `number`. Also records the end positions
    /// of the `current` screens so that the redo can be undone.
    pub(super) fn redo(&mut self, number: u64, current: Screens) -> Screens {
        let Some(entry) = self.find_mut(number) else {
            return current;
        };
        if entry.screens.is_empty() {
            return current;
        }

        entry.ends = end_positions(&current);
        let redone = std::mem::take(&mut entry.screens);
        let extends_current = current.iter().all(|(id, screen)| {
            redone
                .iter()
                .any(|(redone_id, later)| redone_id == id && later.continues(screen))
        });
        if !extends_current {
            self.back_up(number, &current);
        }
        redone
    }

    fn find(&self, number: u64) -> Option<&Entry> {
        self.0.iter().find(|entry| entry.number == number)
    }

    fn find_mut(&mut self, number: u64) -> Option<&mut Entry> {
        self.0.iter_mut().find(|entry| entry.number == number)
    }

    /// Converts the entries to a [`ScreenHistory`] for saving. Passwords in the result haven't been
    /// masked yet.
    pub(crate) fn to_history(&self, lab: &Lab, active_terminal: TerminalId) -> ScreenHistory {
        let [mut undo, mut redo] = lab.snapshot_numbers();
        undo.truncate(SAVED_MAX);
        redo.truncate(SAVED_MAX);

        let ends = |number: &u64| {
            self.find(*number)
                .map_or_else(Vec::new, |entry| entry.ends.clone())
        };
        let last_redo = redo.last().and_then(|number| self.find(*number));
        let cleared = undo.iter().enumerate().filter_map(|(index, number)| {
            let entry = self.find(*number)?;
            (!entry.screens.is_empty()).then(|| (index, entry.screens.clone()))
        });
        ScreenHistory {
            active_terminal,
            cleared: cleared.take(SAVED_CLEARED_MAX).collect(),
            undo: undo.iter().map(ends).collect(),
            redo: redo.iter().map(ends).collect(),
            undone: last_redo.map_or_else(Screens::new, |entry| entry.screens.clone()),
        }
    }

    /// Rebuilds the snapshots' screen data from the saved `history` when a lab is opened.
    pub(crate) fn from_history(lab: &Lab, history: &ScreenHistory) -> Self {
        let [undo, redo] = lab.snapshot_numbers();
        let undo_entries =
            undo.into_iter()
                .zip(&history.undo)
                .enumerate()
                .map(|(index, (number, ends))| {
                    let cleared = history.cleared.iter().find(|(step, _)| *step == index);
                    Entry {
                        number,
                        ends: ends.clone(),
                        screens: cleared.map_or_else(Screens::new, |(_, screens)| screens.clone()),
                    }
                });
        let redo_entries = redo
            .into_iter()
            .zip(&history.redo)
            .map(|(number, ends)| Entry {
                number,
                ends: ends.clone(),
                screens: truncate(&history.undone, ends),
            });
        Self(undo_entries.chain(redo_entries).collect())
    }
}

/// Returns where each screen ends, as a flat list with three values per screen: the terminal ID,
/// the next unused block ID, and the number of lines in the last block.
pub(crate) fn end_positions(screens: &Screens) -> Vec<usize> {
    screens
        .iter()
        .flat_map(|(id, screen)| {
            let end = screen.end();
            // `usize` has 32 bits on wasm32, but a screen never has enough output blocks for
            // `next_id` to exceed that.
            [*id as usize, end.next_id as usize, end.line_count]
        })
        .collect()
}

/// Truncates each screen to its position in `ends`. Terminals that aren't in `ends` are omitted.
fn truncate(screens: &Screens, ends: &[usize]) -> Screens {
    screens
        .iter()
        .filter_map(|(id, screen)| {
            let end = ends
                .as_chunks::<3>()
                .0
                .iter()
                .find(|end| end[0] == *id as usize)?;
            let position = ScreenPosition {
                next_id: end[1] as u64,
                line_count: end[2],
            };
            Some((*id, screen.up_to(position)))
        })
        .collect()
}
