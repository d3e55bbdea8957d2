//! Saves the lab, or only its world, after each change.

use dojo_base::console::Effect;
use dojo_lab::Lab;
use dojo_store::{
    FileLock,
    handle::WorldHandle,
    lab_clock::{micros_elapsed, run_until_idle},
};

use super::Shell;
use crate::failure::Failure;

/// How the lab is saved after each input.
pub(super) enum Storage<'a> {
    /// The whole lab is saved, and its file stays locked until the shell exits. If `lock` is
    /// `None`, there's no state file and nothing is saved.
    Lab {
        lock: Option<FileLock<'a>>,
        fixed_clock: bool,
        strict: bool,
    },
    /// Only the world (the simulated environment) is saved, so other processes can share it. The
    /// shell session isn't saved.
    World(Box<WorldHandle>),
}

impl Shell<'_> {
    /// Calls `change` on the lab and saves the result. Simulated delays are skipped if the pace is
    /// `Pace::Skip`.
    pub(super) fn update_lab(
        &mut self,
        change: impl FnOnce(&mut Lab) -> Vec<Effect>,
    ) -> Result<Vec<Effect>, Failure> {
        let mut lab = self.lab.borrow_mut();
        let terminal = self.terminal;
        let now = self.clock.now();
        let pace = self.clock.pace();
        let run = |lab: &mut Lab| {
            let before = lab.world().clock.max(now);
            let effects = change(lab);
            let effects = run_until_idle(lab, terminal, effects, pace);
            (effects, micros_elapsed(lab, before))
        };

        let (effects, elapsed) = match &mut self.storage {
            Storage::World(handle) => handle.update(&mut lab, run)?,
            Storage::Lab { lock, .. } => {
                let outcome = run(&mut lab);
                if let Some(lock) = lock {
                    lock.save_lab(&lab.save())?;
                }
                outcome
            }
        };

        // Simulate the HSMs' response time by sleeping before the output is shown.
        self.pending_signal = self.keyboard.sleep(pace.real_duration(elapsed));
        self.clock.set(lab.world().clock);
        Ok(effects)
    }
}
