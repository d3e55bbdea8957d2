//! Stops the background processes that a command leaves running, since their lab is about to be
//! deleted.

use std::{
    fs,
    os::unix::fs::MetadataExt,
    thread,
    time::{Duration, Instant},
};

use dojo_base::text::escape_control;
use dojo_store::run_log::{Entry, RunLog};
use rustix::process::{Pid, Signal, WaitOptions, getpid, kill_process, set_child_subreaper, wait};

use crate::terminal::screen;

/// How long a process has to finish on its own, such as a `tee` that's copying the last output.
const TERMINATE_AFTER: Duration = Duration::from_secs(2);
const KILL_AFTER: Duration = Duration::from_secs(4);
const GIVE_UP_AFTER: Duration = Duration::from_secs(6);
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// Makes this process the parent of its orphaned descendants.
pub(super) fn adopt() {
    let _ = set_child_subreaper(Some(getpid()));
}

/// Waits for the adopted processes to finish, and stops and names the ones that don't.
pub(super) fn stop() {
    let start = Instant::now();
    let mut stopped = Vec::new();
    while start.elapsed() < GIVE_UP_AFTER {
        let orphans = running_children();
        if orphans.is_empty() {
            return;
        }
        for pid in orphans {
            if start.elapsed() > TERMINATE_AFTER && !stopped.contains(&pid) {
                report(pid);
                if shares_output(pid)
                    && let Some(log) = RunLog::find(None)
                {
                    log.append(&Entry::OutputLost);
                }
                let _ = kill_process(pid, Signal::TERM);
                stopped.push(pid);
            } else if start.elapsed() > KILL_AFTER {
                let _ = kill_process(pid, Signal::KILL);
            }
        }
        thread::sleep(POLL_INTERVAL);
    }
}

/// Leaves out the process's arguments, which could include a password.
fn report(pid: Pid) {
    let name = fs::read_to_string(format!("/proc/{pid}/comm")).unwrap_or_default();
    screen::print_notice(&format!(
        "Stopped {} (process {pid}), which was still running {} seconds after the command ended. \
         To let it finish, end your script with 'wait'.",
        escape_control(name.trim_end()),
        TERMINATE_AFTER.as_secs()
    ));
}

/// Returns `true` if the process can still write to this one's standard output or error.
fn shares_output(pid: Pid) -> bool {
    let identify = |path: &str| fs::metadata(path).ok().map(|it| (it.dev(), it.ino()));
    let outputs = |pid: Pid| [1, 2].map(|number| identify(&format!("/proc/{pid}/fd/{number}")));
    let own = outputs(getpid());
    let null = identify("/dev/null");
    outputs(pid)
        .iter()
        .any(|file| file.is_some() && *file != null && own.contains(file))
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
