//! Reads standard input and handles signals.
//!
//! The terminal is normally in *line mode*, where its driver echoes and edits each line. The line
//! editor switches it to *key mode* to get each key as it's pressed, and password prompts turn off
//! echo. The original settings are restored whenever the process exits or is suspended, and the
//! changes are reapplied when it resumes.
//!
//! Type-ahead is never lost. The line editor doesn't read past the end of its line, and the
//! terminal stays in key mode until the next prompt. Pending input then goes to the next simulated
//! program, or to the parent shell if `hsm-dojo` has exited.
//!
//! Nothing else in the program reads standard input. Signals are received on a background thread,
//! which forwards them over a socket so that one `poll` call can wait for both input and signals.

use std::{
    collections::VecDeque,
    fs,
    io::{self, IsTerminal, Read, Write},
    mem,
    os::{fd::AsRawFd, unix::net::UnixStream},
    panic, process,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering::SeqCst},
    },
    thread,
    time::{Duration, Instant},
};

use dojo_base::console::Prompt;
use dojo_lab::{LINE_MAX, LineError};
use filedescriptor::{POLLIN, poll, pollfd};
use rustix::{
    process::{getpgrp, getsid},
    termios::{
        InputModes, LocalModes, OptionalActions, SpecialCodeIndex, Termios, tcgetattr, tcsetattr,
    },
};
use signal_hook::{
    consts::{SIGCONT, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGTTIN},
    iterator::Signals,
    low_level,
};

use super::screen::{self, Screen};
use crate::failure::Failure;

/// The maximum number of bytes buffered for one line. A longer line is truncated, but what's left
/// still exceeds [`LINE_MAX`], so the line is always rejected.
const LINE_BYTES_MAX: usize = 4 << 20;

/// The maximum line length in Linux's terminal driver, in bytes. Any excess is silently dropped.
const DRIVER_BYTES_MAX: usize = 4095;

/// How many bytes to read at a time when it's safe to read ahead.
const READ_SIZE: usize = 1 << 16;

/// By shell convention, a process killed by signal N exits with this value plus N.
const SIGNAL_STATUS_BASE: i32 = 128;

// Control characters that the terminal driver handles in line mode.
const CTRL_C: u8 = 0x03;
const CTRL_D: u8 = 0x04;
const CTRL_U: u8 = 0x15;
const BACKSPACE: u8 = 0x08;
const DELETE: u8 = 0x7f;

/// The signals to handle. [`handled_signals`] leaves out `SIGHUP` if it's being ignored.
const SIGNALS: [i32; 6] = [SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGCONT];

/// The result of waiting for input.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum KeyboardInput {
    /// A line of input, without its line ending.
    Line(String),
    /// The user pressed Ctrl-D, or piped input ended.
    EndOfInput,
    /// The user pressed Ctrl-C, or `SIGINT` arrived from another source.
    Interrupt,
    /// A signal such as `SIGTERM` arrived, and the program should exit with this status.
    Terminated(i32),
}

/// State that's shared with the signal thread and the panic hook.
#[derive(Debug, Default)]
struct Shared {
    /// Whether a signal is waiting for the main thread to handle it.
    pending: AtomicBool,
    /// The temporary settings change that's in effect, or `None` if the terminal is unmodified.
    settings: Mutex<Option<TerminalSettings>>,
}

/// Lets a long-running task check for a pending signal without consuming it. The signal stays
/// queued for [`Keyboard::take_signal`].
#[derive(Debug, Default)]
pub(crate) struct SignalFlag(Arc<Shared>);

impl SignalFlag {
    pub(crate) fn is_set(&self) -> bool {
        self.0.pending.load(SeqCst)
    }
}

/// The terminal driver's settings before and after a temporary change.
#[derive(Debug)]
struct TerminalSettings {
    original: Termios,
    /// The settings that the current prompt needs.
    changed: Termios,
}

impl Shared {
    fn settings(&self) -> MutexGuard<'_, Option<TerminalSettings>> {
        self.settings.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn restore(&self) {
        if let Some(settings) = self.settings().take() {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, &settings.original);
        }
    }

    /// Handles job control signals and forwards all others to the main thread through `sender`.
    ///
    /// If the previous signal is still pending, the process exits immediately. The main thread is
    /// probably blocked on output and wouldn't see the new signal either.
    fn handle_signal(&self, signal: i32, sender: &mut UnixStream) {
        match signal {
            SIGTSTP => self.suspend(),
            SIGCONT => self.apply_settings(),
            _ => {
                let was_pending = self.pending.swap(true, SeqCst);
                if was_pending {
                    self.restore();
                    process::exit(SIGNAL_STATUS_BASE + signal);
                }
                let _ = sender.write_all(&[u8::try_from(signal).unwrap_or_default()]);
            }
        }
    }

    /// Suspends the process for Ctrl-Z, restoring the terminal's original settings until it
    /// resumes.
    fn suspend(&self) {
        // If this process is in the session leader's process group, no shell started it as a job,
        // so it can't be suspended. Return early so that echo isn't turned back on, even briefly.
        if getsid(None) == Ok(getpgrp()) {
            return;
        }

        if let Some(settings) = &*self.settings() {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, &settings.original);
        }
        // Use `SIGTTIN` rather than `SIGSTOP`. Like Ctrl-Z, `SIGTTIN` has no effect if there's no
        // shell left to resume the process.
        let _ = low_level::raise(SIGTTIN);
        self.apply_settings();
    }

    /// Applies the terminal settings that the current prompt needs. Call this again after the
    /// process resumes, because the parent shell resets the terminal.
    fn apply_settings(&self) {
        if let Some(settings) = &*self.settings() {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, &settings.changed);
        }
    }
}

/// Restores the terminal's original settings when dropped.
#[derive(Debug)]
pub(crate) struct RestoreGuard(Arc<Shared>);

impl Drop for RestoreGuard {
    fn drop(&mut self) {
        self.0.restore();
    }
}

/// Reads standard input (a terminal or a pipe) and receives the process's signals.
#[derive(Debug)]
pub(crate) struct Keyboard {
    shared: Arc<Shared>,
    /// The socket on which the signal thread sends signal numbers, one byte each.
    signal_receiver: UnixStream,
    is_terminal: bool,
    /// Complete lines that haven't been returned yet.
    lines: VecDeque<String>,
    /// The start of a line whose ending hasn't been read yet.
    partial: Vec<u8>,
    /// Buffered input that was typed in key mode. The terminal driver hasn't echoed it.
    keys: VecDeque<u8>,
    /// `Some` while the terminal is in key mode. Dropping the guard returns it to line mode.
    key_mode: Option<RestoreGuard>,
}

impl Keyboard {
    /// Starts the signal thread and installs a panic hook that restores the terminal's settings.
    pub(crate) fn open() -> Result<Self, Failure> {
        let shared = Arc::new(Shared::default());
        let (signal_receiver, mut sender) = UnixStream::pair().map_err(Failure::Terminal)?;
        let mut signals = Signals::new(handled_signals()).map_err(Failure::Terminal)?;
        let thread_shared = Arc::clone(&shared);
        thread::spawn(move || {
            for signal in signals.forever() {
                thread_shared.handle_signal(signal, &mut sender);
            }
        });

        // The command aborts on a panic without running destructors, so a guard isn't enough.
        let previous_hook = panic::take_hook();
        let hook_shared = Arc::clone(&shared);
        panic::set_hook(Box::new(move |info| {
            hook_shared.restore();
            previous_hook(info);
        }));

        Ok(Self {
            shared,
            signal_receiver,
            is_terminal: io::stdin().is_terminal(),
            lines: VecDeque::new(),
            partial: Vec::new(),
            keys: VecDeque::new(),
            key_mode: None,
        })
    }

    /// Returns `true` if standard input is a terminal rather than a pipe or a file.
    pub(crate) fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    /// Turns off echo until the guard is dropped. Call this before printing the prompt, so that no
    /// part of the answer is echoed.
    fn disable_echo(&self) -> RestoreGuard {
        self.change_settings(|settings| {
            settings.local_modes -= LocalModes::ECHO | LocalModes::ECHONL;
        })
    }

    /// Switches to key mode, in which each key (even Ctrl-C) is delivered as it's pressed, without
    /// echo. The mode stays in effect until a method such as `read_line` or `sleep` ends it.
    pub(crate) fn enter_key_mode(&mut self) {
        if self.key_mode.is_some() {
            self.adjust_settings(|settings| deliver_control_keys(&mut settings.changed));
            return;
        }

        for byte in mem::take(&mut self.partial).into_iter().rev() {
            self.keys.push_front(byte);
        }
        self.key_mode = Some(self.change_settings(|settings| {
            settings.local_modes -= LocalModes::ECHO | LocalModes::ICANON | LocalModes::IEXTEN;
            settings.special_codes[SpecialCodeIndex::VMIN] = 1;
            settings.special_codes[SpecialCodeIndex::VTIME] = 0;
            deliver_control_keys(settings);
        }));
    }

    /// Lets the terminal driver handle Ctrl-C and Ctrl-S again without leaving key mode, so that
    /// the user can interrupt or pause a command's output.
    pub(crate) fn restore_control_keys(&self) {
        self.adjust_settings(|TerminalSettings { original, changed }| {
            changed.local_modes |= original.local_modes & LocalModes::ISIG;
            changed.input_modes |= original.input_modes & InputModes::IXON;
        });
    }

    /// Shows `^C` and starts a new line after Ctrl-C interrupts a running command. In line mode, the
    /// terminal driver has already echoed the `^C`.
    pub(crate) fn echo_interrupt(&self, screen: &mut Screen) -> Result<(), Failure> {
        if self.is_terminal && screen.is_terminal() {
            screen.print(if self.key_mode.is_some() {
                "^C\n"
            } else {
                "\n"
            })?;
        }
        Ok(())
    }

    /// Returns to line mode, after buffering any keys that were typed ahead.
    fn enter_line_mode(&mut self) {
        if self.key_mode.is_some() {
            while self.keys.len() < LINE_BYTES_MAX && stdin_is_ready() {
                if !self.fill_keys(READ_SIZE) {
                    break;
                }
            }
            self.key_mode = None;
        }
    }

    /// Changes the terminal's settings until the guard is dropped, without discarding type-ahead.
    fn change_settings(&self, change: impl FnOnce(&mut Termios)) -> RestoreGuard {
        if let Ok(original) = tcgetattr(io::stdin()) {
            let mut changed = original.clone();
            change(&mut changed);
            *self.shared.settings() = Some(TerminalSettings { original, changed });
            self.shared.apply_settings();
        }
        RestoreGuard(Arc::clone(&self.shared))
    }

    /// Applies `change` to the terminal's temporary settings. Does nothing if no temporary settings
    /// are in effect.
    fn adjust_settings(&self, change: impl FnOnce(&mut TerminalSettings)) {
        if let Some(settings) = &mut *self.shared.settings() {
            change(settings);
        }
        self.shared.apply_settings();
    }

    /// Suspends the process as Ctrl-Z would in line mode, and returns when it resumes.
    pub(crate) fn suspend(&self) {
        self.shared.suspend();
    }

    /// Lets another program, such as a text editor, use the terminal for the duration of `run`.
    pub(crate) fn hand_over<T>(&mut self, run: impl FnOnce() -> T) -> T {
        self.enter_line_mode();
        let result = run();
        // Discard signals such as Ctrl-C, which were meant for the other program.
        while self.take_signal().is_some() {}
        result
    }

    /// Returns `true` if there's input that can be read without blocking.
    pub(crate) fn has_keys(&self) -> bool {
        !self.keys.is_empty() || stdin_is_ready()
    }

    /// Waits for the next byte in key mode. Returns `Err` if a signal arrives or the input ends
    /// first.
    pub(crate) fn key_byte(&mut self) -> Result<u8, KeyboardInput> {
        loop {
            if let Some(input) = self.take_signal() {
                return Err(input);
            }
            if let Some(byte) = self.keys.pop_front() {
                return Ok(byte);
            }
            // Read one byte at a time, since anything after this line may be for the parent shell.
            if self.wait() && !self.fill_keys(1) {
                return Err(KeyboardInput::EndOfInput);
            }
        }
    }

    /// Pushes `byte` back onto the input, so that [`Self::key_byte`] returns it next.
    pub(crate) fn put_back(&mut self, byte: u8) {
        self.keys.push_front(byte);
    }

    /// Reads up to `bytes_max` bytes into `self.keys`. Returns `false` at the end of input or on an
    /// error.
    fn fill_keys(&mut self, bytes_max: usize) -> bool {
        let Some(bytes) = read_available(bytes_max) else {
            return false;
        };
        self.keys.extend(bytes);
        true
    }

    /// Queues the remaining lines of a multiline paste, ahead of anything that's typed later.
    pub(crate) fn queue_pasted_lines(&mut self, lines: impl Iterator<Item = String>) {
        self.lines.extend(lines);
    }

    /// Returns the next queued line of a multiline paste, or `None` if there isn't one. Always
    /// returns `None` for a pipe, where queued lines come from reading ahead rather than pasting.
    pub(crate) fn next_pasted_line(&mut self) -> Option<String> {
        if self.is_terminal {
            self.lines.pop_front()
        } else {
            None
        }
    }

    pub(crate) fn signal_flag(&self) -> SignalFlag {
        SignalFlag(Arc::clone(&self.shared))
    }

    /// Takes the pending signal, if there is one. On a terminal, Ctrl-C also discards type-ahead.
    pub(crate) fn take_signal(&mut self) -> Option<KeyboardInput> {
        if !self.shared.pending.load(SeqCst) {
            return None;
        }

        // The signal thread sends the signal number right after it sets `pending`, so this read
        // fails only if that thread has died.
        let mut byte = [0];
        let signal = self
            .signal_receiver
            .read_exact(&mut byte)
            .map_or(SIGTERM, |()| i32::from(byte[0]));
        self.shared.pending.store(false, SeqCst);

        if signal != SIGINT {
            return Some(KeyboardInput::Terminated(SIGNAL_STATUS_BASE + signal));
        }
        if self.is_terminal {
            // The terminal driver has discarded its pending input, so clear these buffers too.
            self.partial.clear();
            self.lines.clear();
            self.keys.clear();
        }
        Some(KeyboardInput::Interrupt)
    }

    /// Prints a prompt and waits for a line or a signal. Echo is off if the prompt is for a secret.
    ///
    /// On a terminal, a line that may have been truncated is discarded and the prompt is repeated.
    /// With piped input, a line that's too long or contains NUL is an error, because skipping it
    /// would make the script's next line answer the wrong prompt.
    pub(crate) fn read_line(
        &mut self,
        screen: &mut Screen,
        prompt: &Prompt,
    ) -> Result<KeyboardInput, Failure> {
        loop {
            let input = self.read_line_once(screen, prompt)?;
            let KeyboardInput::Line(line) = &input else {
                return Ok(input);
            };

            if !self.is_terminal {
                let message = match LineError::check(line) {
                    None => return Ok(input),
                    Some(LineError::TooLong(_)) => {
                        format!("is longer than the limit of {LINE_MAX} characters")
                    }
                    Some(LineError::Nul) => {
                        "contains a NUL character (is the input in UTF-16?)".to_owned()
                    }
                };
                return Err(Failure::Input(format!(
                    "A line on standard input {message}, so it wasn't run."
                )));
            }

            if line.len() < DRIVER_BYTES_MAX {
                return Ok(input);
            }
            screen::print_notice(&format!(
                "That line reached the terminal's limit of {DRIVER_BYTES_MAX} bytes, so it wasn't \
                 run."
            ));
        }
    }

    fn read_line_once(
        &mut self,
        screen: &mut Screen,
        prompt: &Prompt,
    ) -> Result<KeyboardInput, Failure> {
        self.enter_line_mode();
        let _echo_guard = (!prompt.echoes()).then(|| self.disable_echo());
        screen.print_program_prompt(prompt)?;
        match self.replay_type_ahead(screen, prompt.echoes())? {
            Some(input) => Ok(input),
            None => Ok(self.read()),
        }
    }

    /// Echoes the type-ahead keys and applies line editing to them, as the terminal driver would
    /// have done in line mode.
    ///
    /// Returns `None` if the keys don't form a complete line. In that case, they become the start
    /// of the next line.
    fn replay_type_ahead(
        &mut self,
        screen: &mut Screen,
        echoes: bool,
    ) -> Result<Option<KeyboardInput>, Failure> {
        if self.keys.is_empty() {
            return Ok(None);
        }

        let mut terminator = None;
        while terminator.is_none()
            && let Some(byte) = self.keys.pop_front()
        {
            match byte {
                b'\n' | b'\r' | CTRL_C | CTRL_D => terminator = Some(byte),
                CTRL_U => self.partial.clear(),
                BACKSPACE | DELETE => {
                    let mut line = decode(&self.partial);
                    line.pop();
                    self.partial = line.into_bytes();
                }
                byte => self.append(&[byte]),
            }
        }

        if echoes {
            screen.print_prompt(&decode(&self.partial))?;
            screen.print(match terminator {
                None | Some(CTRL_D) => "",
                Some(CTRL_C) => "^C",
                Some(_) => "\n",
            })?;
        }

        let Some(terminator) = terminator else {
            return Ok(None);
        };
        let line = decode(&mem::take(&mut self.partial));
        Ok(Some(match terminator {
            CTRL_C => KeyboardInput::Interrupt,
            CTRL_D if line.is_empty() => KeyboardInput::EndOfInput,
            _ => KeyboardInput::Line(line),
        }))
    }

    /// Sleeps for `duration`, waking early if a signal arrives. Returns the signal, if any.
    pub(crate) fn sleep(&mut self, duration: Duration) -> Option<KeyboardInput> {
        if duration.is_zero() {
            return None;
        }

        // The terminal driver turns Ctrl-C into `SIGINT` in line mode, which interrupts the sleep.
        self.enter_line_mode();
        let deadline = Instant::now().checked_add(duration);
        loop {
            let remaining = deadline.map_or(duration, |deadline| {
                deadline.saturating_duration_since(Instant::now())
            });
            if remaining.is_zero() {
                return None;
            }
            if let Some(input) = self.take_signal() {
                return Some(input);
            }
            // `poll` has a maximum timeout, so wait at most an hour at a time.
            let timeout = remaining.clamp(Duration::from_millis(1), Duration::from_secs(3_600));
            let _ = poll(&mut [readable(&self.signal_receiver)], Some(timeout));
        }
    }

    fn read(&mut self) -> KeyboardInput {
        loop {
            if let Some(input) = self.take_signal() {
                return input;
            }
            if let Some(line) = self.lines.pop_front() {
                return KeyboardInput::Line(line);
            }

            // Piped input might never contain a newline. Once the line is too long to be accepted,
            // stop waiting for the rest of it.
            let is_overlong = !self.is_terminal && self.partial.len() == LINE_BYTES_MAX;
            if is_overlong || (self.wait() && !self.fill_lines()) {
                let rest = mem::take(&mut self.partial);
                if rest.is_empty() {
                    return KeyboardInput::EndOfInput;
                }
                if self.is_terminal {
                    screen::print_notice(
                        "Ctrl-D after text works like Enter here, so it adds a newline. To end the \
                         input, press Ctrl-D on an empty line.",
                    );
                }
                return KeyboardInput::Line(decode(&rest));
            }
        }
    }

    /// Blocks until there's input or a signal. Returns `true` if the caller should read standard
    /// input, or `false` if it should check for a signal first.
    fn wait(&self) -> bool {
        let mut fds = [readable(&io::stdin()), readable(&self.signal_receiver)];
        match poll(&mut fds, None) {
            Ok(_) => fds[1].revents == 0,
            Err(filedescriptor::Error::Poll(error) | filedescriptor::Error::Io(error)) => {
                error.kind() != io::ErrorKind::Interrupted
            }
            Err(_) => true,
        }
    }

    /// Reads the available input and splits it into `self.lines`. Returns `false` at the end of
    /// input or on an error.
    fn fill_lines(&mut self) -> bool {
        let Some(bytes) = read_available(READ_SIZE) else {
            return false;
        };

        let mut segments = bytes.split(|byte| *byte == b'\n');
        self.append(segments.next().unwrap_or_default());
        // Each remaining segment follows a newline, which completes the buffered line.
        for segment in segments {
            let line = mem::take(&mut self.partial);
            self.lines
                .push_back(decode(line.strip_suffix(b"\r").unwrap_or(&line)));
            self.append(segment);
        }
        true
    }

    /// Appends `bytes` to the incomplete line, truncating the line at [`LINE_BYTES_MAX`].
    fn append(&mut self, bytes: &[u8]) {
        let count = LINE_BYTES_MAX
            .saturating_sub(self.partial.len())
            .min(bytes.len());
        self.partial.extend_from_slice(&bytes[..count]);
    }
}

/// Makes the terminal driver pass keys such as Ctrl-C and Ctrl-S through instead of acting on them.
fn deliver_control_keys(settings: &mut Termios) {
    settings.local_modes -= LocalModes::ISIG;
    settings.input_modes -= InputModes::IXON;
}

/// Returns the signals to handle.
///
/// If `SIGHUP` was ignored at startup, as it is under `nohup`, it stays ignored. This can only be
/// detected on Linux. Other signals are handled even if they were ignored: a background script
/// ignores `SIGINT`, but Ctrl-C should still work in a terminal that the script opens.
fn handled_signals() -> Vec<i32> {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored_mask = status
        .lines()
        .find_map(|line| line.strip_prefix("SigIgn:"))
        .and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok())
        .unwrap_or(0);
    let ignores_hangup = ignored_mask & (1 << (SIGHUP - 1)) != 0;

    let mut signals = SIGNALS.to_vec();
    if ignores_hangup {
        signals.retain(|signal| *signal != SIGHUP);
    }
    signals
}

fn stdin_is_ready() -> bool {
    poll(&mut [readable(&io::stdin())], Some(Duration::ZERO)).is_ok_and(|count| count > 0)
}

fn readable(stream: &impl AsRawFd) -> pollfd {
    pollfd {
        fd: stream.as_raw_fd(),
        events: POLLIN,
        revents: 0,
    }
}

/// Reads from standard input once, without buffering. Returns `None` at the end of input or on an
/// error, and an empty vector if a signal interrupted the read.
fn read_available(bytes_max: usize) -> Option<Vec<u8>> {
    let mut bytes = vec![0; bytes_max];
    match rustix::io::read(io::stdin(), &mut bytes) {
        Err(rustix::io::Errno::INTR) => Some(Vec::new()),
        Err(_) | Ok(0) => None,
        Ok(count) => {
            bytes.truncate(count);
            Some(bytes)
        }
    }
}

fn decode(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
