//! The screens that belong to the lab's undo snapshots, so that an undo restores what was visible.

use serde::{Deserialize, Serialize};

use crate::{
    lab::{Lab, TerminalId},
    view::{SAVED_LINES, Screen},
};

/// Snapshots whose screens are saved.
const SAVED_MAX: usize = 12;

/// The screens of all terminals, with their numbers.
pub type Screens = Vec<(TerminalId, Screen)>;

/// What is saved beside the screens.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ScreenHistory {
    /// The terminal that is shown; 0 in records of earlier versions.
    #[serde(default)]
    pub shown: TerminalId,
    /// Where the screens ended at the next snapshots for undo, each as a list of terminal, block and line.
    #[serde(default)]
    pub undo: Vec<Vec<usize>>,
    /// The same for redo.
    #[serde(default)]
    pub redo: Vec<Vec<usize>>,
    /// The screens before everything was undone that can be redone; empty where there is nothing to redo.
    #[serde(default)]
    pub undone: Screens,
}

impl ScreenHistory {
    /// Returns true if it says no more than no record would.
    pub fn is_nothing(&self) -> bool {
        *self == Self::default()
    }
}

/// Cleared screens that an undo can bring back.
const CLEARED_MAX: usize = 10;

/// Where the screens of the lab's snapshots ended.
///
/// The present screens have what the earlier ones had, so an end is enough for most snapshots. What was dropped since
/// is not kept for them.
#[derive(Clone, Default)]
pub struct SnapshotScreens(Vec<SnapshotScreen>);

/// The screens of one snapshot.
#[derive(Clone)]
struct SnapshotScreen {
    /// The number of the snapshot.
    number: u64,
    /// Where they ended: terminal, block and line of each.
    ends: Vec<usize>,
    /// The screens, where the present ones do not have them: those of a redo, and those before a clear. Otherwise
    /// empty.
    screens: Screens,
}

impl SnapshotScreens {
    /// Keeps where the screens ended when a snapshot was taken, and drops what belongs to snapshots that the lab has
    /// dropped.
    ///
    /// A snapshot that a redo has restored is known already.
    pub fn keep(&mut self, lab: &Lab, number: u64, ends: Vec<usize>) {
        self.0.retain(|kept| lab.has_snapshot(kept.number));
        if self.find(number).is_none() {
            self.0.push(SnapshotScreen {
                number,
                ends,
                screens: Screens::new(),
            });
        }
    }

    /// Keeps the last lines of screens that are about to be cleared, for the undo of the last snapshot.
    pub fn keep_cleared(&mut self, number: u64, present: &Screens) {
        if let Some(kept) = self.find(number).filter(|kept| kept.screens.is_empty()) {
            let seen = cut(present, &kept.ends);
            kept.screens = seen
                .iter()
                .map(|(id, screen)| (*id, screen.tail(SAVED_LINES)))
                .collect();
        }
        let cleared = self
            .0
            .iter_mut()
            .filter(|kept| kept.number <= number && !kept.screens.is_empty());
        cleared
            .rev()
            .skip(CLEARED_MAX)
            .for_each(|kept| kept.screens = Screens::new());
    }

    /// Returns the screens of a snapshot that is undone, and keeps the present ones for its redo.
    pub fn undo(&mut self, number: u64, present: Screens) -> Screens {
        let Some(kept) = self.find(number) else {
            return present;
        };
        let ends = std::mem::replace(&mut kept.ends, ends(&present));
        let cleared = std::mem::replace(&mut kept.screens, present);
        cut(
            if cleared.is_empty() {
                &kept.screens
            } else {
                &cleared
            },
            &ends,
        )
    }

    /// Returns the screens of a snapshot that is redone, and keeps where the present ones end for its undo.
    pub fn redo(&mut self, number: u64, present: Screens) -> Screens {
        let Some(kept) = self.find(number).filter(|kept| !kept.screens.is_empty()) else {
            return present;
        };
        kept.ends = ends(&present);
        let screens = std::mem::take(&mut kept.screens);
        let goes_on = |(id, screen): &(TerminalId, Screen)| {
            screens
                .iter()
                .any(|(of, later)| of == id && later.continues(screen))
        };
        if !present.iter().all(goes_on) {
            self.keep_cleared(number, &present);
        }
        screens
    }

    fn find(&mut self, number: u64) -> Option<&mut SnapshotScreen> {
        self.0.iter_mut().find(|kept| kept.number == number)
    }

    /// Returns what is saved of them, without masks.
    pub fn left(&self, lab: &Lab, shown: TerminalId) -> ScreenHistory {
        let [undo, redo] = lab.snapshot_numbers();
        let kept = |number: &u64| self.0.iter().find(|kept| kept.number == *number);
        let ends = |number: &u64| kept(number).map_or_else(Vec::new, |kept| kept.ends.clone());
        let undone = redo.iter().take(SAVED_MAX).next_back().and_then(kept);
        let undone = undone.map_or_else(Screens::new, |kept| kept.screens.clone());
        let [undo, redo] =
            [undo, redo].map(|numbers| numbers.iter().take(SAVED_MAX).map(ends).collect());
        ScreenHistory {
            shown,
            undo,
            redo,
            undone,
        }
    }

    /// Returns the screens of the snapshots of a lab that was just opened.
    pub fn restored(lab: &Lab, left: &ScreenHistory) -> Self {
        let [undo, redo] = lab.snapshot_numbers();
        let of = |(number, ends): (u64, &Vec<usize>), longest: &Screens| SnapshotScreen {
            number,
            ends: ends.clone(),
            screens: cut(longest, ends),
        };
        let undo = undo
            .into_iter()
            .zip(&left.undo)
            .map(|kept| of(kept, &Screens::new()));
        Self(
            undo.chain(
                redo.into_iter()
                    .zip(&left.redo)
                    .map(|kept| of(kept, &left.undone)),
            )
            .collect(),
        )
    }
}

/// Returns where screens end: terminal, block and line of each.
pub fn ends(screens: &Screens) -> Vec<usize> {
    let end = |(id, screen): &(TerminalId, Screen)| {
        let [block, line] = screen.end();
        [*id as usize, block, line]
    };
    screens.iter().flat_map(end).collect()
}

/// Returns the screens as they were when they ended there. A terminal that was not there then is left out.
fn cut(screens: &Screens, ends: &[usize]) -> Screens {
    let cut = |(id, screen): &(TerminalId, Screen)| {
        let end = ends.chunks_exact(3).find(|end| end[0] == *id as usize)?;
        Some((*id, screen.up_to([end[1], end[2]])))
    };
    screens.iter().filter_map(cut).collect()
}
