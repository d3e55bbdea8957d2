//! Stops the background processes that a command leaves running, since their lab is about to be
//! deleted.

use std::{
    fs, thread,
    time::{Duration, Instant},
};

use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, set_child_subreaper, wait};

/// How long a process has to finish on its own, such as a `tee` that's copying the last output.
const TERMINATE_AFTER: Duration = Duration::from_millis(250);
const KILL_AFTER: Duration = Duration::from_secs(2);
const GIVE_UP_AFTER: Duration = Duration::from_secs(4);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Makes this process the parent of its orphaned descendants, and stops them when dropped.
pub(super) struct Orphans {
    /// The children that a shell started before it replaced itself with `hsm-dojo`.
    inherited: Vec<Pid>,
}

impl Orphans {
    pub(super) fn adopt() -> Self {
        let _ = set_child_subreaper(Some(getpid()));
        Self {
            inherited: running_children(),
        }
    }
}

impl Drop for Orphans {
    fn drop(&mut self) {
        let start = Instant::now();
        let mut terminated = Vec::new();
        while start.elapsed() < GIVE_UP_AFTER {
            let mut orphans = running_children();
            orphans.retain(|pid| !self.inherited.contains(pid));
            if orphans.is_empty() {
                return;
            }
            for pid in orphans {
                if start.elapsed() > KILL_AFTER {
                    let _ = kill_process(pid, Signal::KILL);
                } else if start.elapsed() > TERMINATE_AFTER && !terminated.contains(&pid) {
                    let _ = kill_process(pid, Signal::TERM);
                    terminated.push(pid);
                }
            }
            thread::sleep(POLL_INTERVAL);
        }
    }
}

/// Reaps the children that have exited, and returns the others.
fn running_children() -> Vec<Pid> {
    while let Ok(Some(_)) = wait(WaitOptions::NOHANG) {}
    fs::read_to_string("/proc/thread-self/children")
        .unwrap_or_default()
        .split_whitespace()
        .filter_map(|pid| Pid::from_raw(pid.parse().ok()?))
        .collect()
}
