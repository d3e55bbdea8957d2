//! Starts the command, passes signals on to it, and waits for it to exit.

use std::{fs, io, process::Command};

use rustix::process::{Pid, Signal, WaitOptions, getppid, kill_process, wait};
use signal_hook::{
    consts::{SIGCHLD, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2},
    iterator::{SignalsInfo, exfiltrator::WithRawSiginfo},
};

use crate::{failure::Failure, terminal::screen};

const FORWARDED: [i32; 6] = [SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGUSR1, SIGUSR2];

/// Linux's `si_code` for a signal that no process sent.
const SI_KERNEL: i32 = 0x80;

pub(super) const EXIT_CANNOT_RUN: i32 = 126;
pub(super) const EXIT_NOT_FOUND: i32 = 127;

/// Holds signals from the moment it's created until there's a command to pass them to.
pub(super) struct Supervisor {
    signals: SignalsInfo<WithRawSiginfo>,
    /// The process that the command mustn't outlive.
    parent: Option<Pid>,
}

impl Supervisor {
    pub(super) fn new() -> Result<Self, Failure> {
        // A handler would stop the command from inheriting an ignored signal, as under `nohup`.
        let ignored = ignored_signals().unwrap_or(0);
        let handled = FORWARDED
            .into_iter()
            .filter(|signal| ignored & (1 << (signal - 1)) == 0);
        let signals = SignalsInfo::new(handled.chain([SIGCHLD])).map_err(Failure::Terminal)?;
        Ok(Self {
            signals,
            parent: None,
        })
    }

    /// Kills the command if this process's parent ends first.
    #[cfg(target_os = "linux")]
    pub(super) fn end_with_parent(&mut self) {
        self.parent = getppid();
        // The signal only has to wake `run`, and this one is never ignored or forwarded.
        let _ = rustix::process::set_parent_process_death_signal(Some(Signal::CHILD));
    }

    /// Runs `command` and returns its exit status the way a shell reports it.
    pub(super) fn run(&mut self, command: &mut Command) -> i32 {
        let child = match command.spawn() {
            Ok(child) => Pid::from_child(&child),
            Err(error) => return report_start_error(command, &error),
        };
        loop {
            // This also reaps any orphans that have exited.
            while let Ok(Some((pid, status))) = wait(WaitOptions::NOHANG) {
                if pid == child {
                    let signaled = status.terminating_signal().map(|signal| 128 + signal);
                    return status.exit_status().or(signaled).unwrap_or(1);
                }
            }
            if self.parent.is_some() && self.parent != getppid() {
                let _ = kill_process(child, Signal::KILL);
            }
            for info in self.signals.wait() {
                // The terminal sends Ctrl-C to the command too, and a second one would interrupt
                // its cleanup.
                let is_from_keyboard =
                    matches!(info.si_signo, SIGINT | SIGQUIT) && info.si_code == SI_KERNEL;
                if info.si_signo != SIGCHLD
                    && !is_from_keyboard
                    && let Some(signal) = Signal::from_named_raw(info.si_signo)
                {
                    let _ = kill_process(child, signal);
                }
            }
        }
    }
}

/// Explains why `command` didn't start, and returns the status that a shell would.
pub(super) fn report_start_error(command: &Command, error: &io::Error) -> i32 {
    let program = command.get_program().display();
    screen::print_notice(&format!("can't run {program}: {error}."));
    if error.kind() == io::ErrorKind::NotFound {
        EXIT_NOT_FOUND
    } else {
        EXIT_CANNOT_RUN
    }
}

/// Returns the signals that this process ignores, with signal 1 as the lowest bit. Only Linux
/// reports them.
fn ignored_signals() -> Option<u64> {
    let status = fs::read_to_string("/proc/self/status").ok()?;
    let mask = status
        .lines()
        .find_map(|line| line.strip_prefix("SigIgn:"))?;
    u64::from_str_radix(mask.trim(), 16).ok()
}
