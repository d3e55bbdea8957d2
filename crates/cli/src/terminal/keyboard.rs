//! Input: lines from the terminal driver or a pipe, and signals.
//!
//! Bytes are read unchanged: nothing is redrawn, coloured or completed here. The terminal driver echoes and edits
//! lines, except while the line editor reads keys. Echo is off during hidden entries. Both are undone before the
//! program ends or stops for any reason, and done again when it continues.
//!
//! Nothing that is typed ahead is lost. The line editor reads no more than its line, and the terminal keeps delivering
//! keys until it is known who asks next: a program that this one simulates gets what waits, and after the end of this
//! program the shell that started it does.
//!
//! This is the only reader of standard input. A thread receives the signals, except for a SIGHUP that was ignored when
//! the program started.

use std::{
    collections::VecDeque,
    fs,
    io::{self, IsTerminal, Read, Write},
    os::{fd::AsRawFd, unix::net::UnixStream},
    panic, process,
    sync::{
        Arc, Mutex, MutexGuard, PoisonError,
        atomic::{AtomicBool, Ordering::SeqCst},
    },
    thread,
    time::{Duration, Instant},
};

use dojo_lab::lab::{LINE_MAX, LineError, Prompt};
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

use super::{screen, screen::Screen};
use crate::failure::Failure;

/// The most bytes of a line that are buffered. A line that reaches this is far over [`LINE_MAX`], so it's rejected.
const LINE_BYTES_MAX: usize = 4 << 20;

/// The most bytes of a line that Linux's terminal driver delivers. It silently drops the rest.
const DRIVER_BYTES_MAX: usize = 4095;

/// Number of bytes that are read at once where all of them are for this program.
const BYTES: usize = 1 << 16;

/// Keys that the terminal driver handles itself.
const CTRL_C: u8 = 0x03;
const CTRL_D: u8 = 0x04;
const CTRL_U: u8 = 0x15;
const BACKSPACE: u8 = 0x08;
const DELETE: u8 = 0x7f;

/// The signals that are handled, except for a SIGHUP that is ignored when the program starts.
const SIGNALS: [i32; 6] = [SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGCONT];

/// Input from outside.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum KeyboardInput {
    /// A line without its line ending.
    Line(String),
    /// Ctrl-D, or the end of a pipe.
    EndOfInput,
    /// Ctrl-C.
    Interrupt,
    /// A signal asks the program to end with this status.
    Terminated(i32),
}

/// State shared with the thread that receives signals.
#[derive(Debug, Default)]
struct Shared {
    /// A signal was received and not handled yet.
    pending: AtomicBool,
    /// Settings of the terminal driver while they are changed.
    settings: Mutex<Option<Settings>>,
}

/// Tells long-running work whether a signal is waiting for [`Keyboard::signal`].
#[derive(Debug, Default)]
pub(crate) struct SignalFlag(Arc<Shared>);

impl SignalFlag {
    pub fn is_set(&self) -> bool {
        self.0.pending.load(SeqCst)
    }
}

/// Settings of the terminal driver.
#[derive(Debug)]
struct Settings {
    /// Those that the program was started with.
    original: Termios,
    /// Those of the present prompt.
    changed: Termios,
}

impl Shared {
    fn settings(&self) -> MutexGuard<'_, Option<Settings>> {
        self.settings.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn restore(&self) {
        if let Some(settings) = self.settings().take() {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, &settings.original);
        }
    }

    /// Handles a signal, or passes it on. Ends the program at once if the previous signal was not handled, because
    /// output is blocked.
    fn receive(&self, signal: i32, outbox: &mut UnixStream) {
        match signal {
            SIGTSTP => return self.suspend(),
            SIGCONT => return self.resume(),
            _ => {}
        }
        if self.pending.swap(true, SeqCst) {
            self.restore();
            process::exit(128 + signal);
        }
        let _ = outbox.write_all(&[u8::try_from(signal).unwrap_or_default()]);
    }

    /// Stops the program, as Ctrl-Z does, with the original settings of the terminal driver.
    fn suspend(&self) {
        // Without a shell that started it as a job, nothing stops it. What is typed meanwhile must not be echoed.
        if getsid(None) == Ok(getpgrp()) {
            return;
        }
        if let Some(settings) = &*self.settings() {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, &settings.original);
        }
        // As Ctrl-Z, and other than SIGSTOP, this signal does not stop a program that no shell could continue.
        let _ = low_level::raise(SIGTTIN);
        self.resume();
    }

    /// Sets the terminal driver for the present prompt again. A shell has changed it since.
    fn resume(&self) {
        if let Some(settings) = &*self.settings() {
            let _ = tcsetattr(io::stdin(), OptionalActions::Now, &settings.changed);
        }
    }
}

/// Restores the settings of the terminal driver on drop.
#[derive(Debug)]
pub(crate) struct Restore(Arc<Shared>);

impl Drop for Restore {
    fn drop(&mut self) {
        self.0.restore();
    }
}

/// Standard input.
#[derive(Debug)]
pub(crate) struct Keyboard {
    shared: Arc<Shared>,
    inbox: UnixStream,
    is_terminal: bool,
    lines: VecDeque<String>,
    /// Start of a line whose end was not read yet.
    partial: Vec<u8>,
    /// What was typed while the terminal delivered keys. The terminal driver has not echoed it.
    keys: VecDeque<u8>,
    /// While the terminal delivers keys.
    key_mode: Option<Restore>,
}

impl Keyboard {
    /// Opens standard input and starts receiving signals.
    pub fn open() -> Result<Self, Failure> {
        let shared = Arc::new(Shared::default());
        let (inbox, mut outbox) = UnixStream::pair().map_err(Failure::Terminal)?;
        let mut signals = Signals::new(handled_signals()).map_err(Failure::Terminal)?;
        let receiver = Arc::clone(&shared);
        thread::spawn(move || {
            signals
                .forever()
                .for_each(|signal| receiver.receive(signal, &mut outbox))
        });
        let (report, panicking) = (panic::take_hook(), Arc::clone(&shared));
        // The release build ends at once after this, and drops nothing.
        panic::set_hook(Box::new(move |panic| {
            panicking.restore();
            report(panic);
        }));
        let (lines, partial, keys) = (VecDeque::new(), Vec::new(), VecDeque::new());
        Ok(Self {
            shared,
            inbox,
            is_terminal: io::stdin().is_terminal(),
            lines,
            partial,
            keys,
            key_mode: None,
        })
    }

    /// True if standard input is a terminal, whose driver echoes what is typed.
    pub fn is_terminal(&self) -> bool {
        self.is_terminal
    }

    /// Switches echo off until the result is dropped. This must happen before the prompt is printed, so that no part of
    /// the answer is echoed.
    fn hide(&self) -> Restore {
        self.change(|settings| settings.local_modes -= LocalModes::ECHO | LocalModes::ECHONL)
    }

    /// Makes the terminal driver deliver keys instead of lines until something else is asked for.
    pub fn read_keys(&mut self) {
        if self.key_mode.is_some() {
            return self.adjust(|settings| deliver_control_keys(&mut settings.changed));
        }
        let partial = std::mem::take(&mut self.partial);
        partial
            .into_iter()
            .rev()
            .for_each(|byte| self.keys.push_front(byte));
        self.key_mode = Some(self.change(|settings| {
            settings.local_modes -= LocalModes::ECHO | LocalModes::ICANON | LocalModes::IEXTEN;
            settings.special_codes[SpecialCodeIndex::VMIN] = 1;
            settings.special_codes[SpecialCodeIndex::VTIME] = 0;
            deliver_control_keys(settings);
        }));
    }

    /// Lets Ctrl-C and Ctrl-S stop what the program prints, while the terminal still delivers the other keys.
    pub fn heed_control_keys(&self) {
        self.adjust(|Settings { original, changed }| {
            changed.local_modes |= original.local_modes & LocalModes::ISIG;
            changed.input_modes |= original.input_modes & InputModes::IXON;
        });
    }

    /// Makes the terminal driver deliver lines again. The keys that were typed ahead are read before.
    fn read_lines(&mut self) {
        if self.key_mode.is_some() {
            while self.keys.len() < LINE_BYTES_MAX && is_ready() && self.fill_keys(BYTES) {}
            self.key_mode = None;
        }
    }

    /// Changes the settings of the terminal driver until the result is dropped. What was typed ahead is kept.
    fn change(&self, change: impl FnOnce(&mut Termios)) -> Restore {
        if let Ok(original) = tcgetattr(io::stdin()) {
            let mut changed = original.clone();
            change(&mut changed);
            *self.shared.settings() = Some(Settings { original, changed });
            self.shared.resume();
        }
        Restore(Arc::clone(&self.shared))
    }

    /// Changes the settings of the present prompt, if the terminal driver has changed ones.
    fn adjust(&self, change: impl FnOnce(&mut Settings)) {
        if let Some(settings) = &mut *self.shared.settings() {
            change(settings);
        }
        self.shared.resume();
    }

    /// Stops the program, as Ctrl-Z does where the terminal driver handles it. Returns when it continues.
    pub fn suspend(&self) {
        self.shared.suspend();
    }

    /// Leaves the terminal to another program until that has ended.
    pub fn hand_over<T>(&mut self, run: impl FnOnce() -> T) -> T {
        self.read_lines();
        let result = run();
        // A key that has ended the other program was not meant for this one.
        while self.take_signal().is_some() {}
        result
    }

    /// Returns true if keys were typed ahead.
    pub fn has_keys(&self) -> bool {
        !self.keys.is_empty() || is_ready()
    }

    /// Waits for the next byte of a key; why there is none, if input has ended or a signal has come.
    pub fn key_byte(&mut self) -> Result<u8, KeyboardInput> {
        loop {
            if let Some(answer) = self.take_signal() {
                return Err(answer);
            }
            if let Some(byte) = self.keys.pop_front() {
                return Ok(byte);
            }
            // What follows the line may be for the shell that started this program.
            if self.wait() && !self.fill_keys(1) {
                return Err(KeyboardInput::EndOfInput);
            }
        }
    }

    /// Takes a byte back that [`Self::key_byte`] has returned.
    pub fn put_back(&mut self, byte: u8) {
        self.keys.push_front(byte);
    }

    fn fill_keys(&mut self, bytes_max: usize) -> bool {
        let Some(bytes) = read_available(bytes_max) else {
            return false;
        };
        self.keys.extend(bytes);
        true
    }

    /// Queues the remaining lines of a paste before the lines typed next.
    pub fn queue_pasted_lines(&mut self, lines: impl Iterator<Item = String>) {
        self.lines.extend(lines);
    }

    /// Returns the next pasted line. The terminal driver delivers typed lines one by one, so queued lines were pasted.
    pub fn next_pasted_line(&mut self) -> Option<String> {
        if self.is_terminal {
            self.lines.pop_front()
        } else {
            None
        }
    }

    pub fn signal_flag(&self) -> SignalFlag {
        SignalFlag(Arc::clone(&self.shared))
    }

    /// Returns the signal received since the last call.
    pub fn take_signal(&mut self) -> Option<KeyboardInput> {
        if !self.shared.pending.load(SeqCst) {
            return None;
        }
        let mut byte = [0];
        // The thread writes the byte right after it has set the flag. If the byte cannot be read, the thread is gone.
        let signal = self
            .inbox
            .read_exact(&mut byte)
            .map_or(SIGTERM, |()| i32::from(byte[0]));
        self.shared.pending.store(false, SeqCst);
        if signal != SIGINT {
            return Some(KeyboardInput::Terminated(128 + signal));
        }
        if self.is_terminal {
            // The terminal driver has discarded what was typed.
            self.partial.clear();
            self.lines.clear();
            self.keys.clear();
        }
        Some(KeyboardInput::Interrupt)
    }

    /// Prints a prompt and waits for a line or a signal. Echo is off during a hidden entry.
    ///
    /// If a line can't be passed on whole, a person is prompted again. A script fails instead, because its next line
    /// would otherwise answer the wrong prompt.
    pub fn read_line(
        &mut self,
        screen: &mut Screen,
        prompt: &Prompt,
    ) -> Result<KeyboardInput, Failure> {
        loop {
            let answer = self.ask_once(screen, prompt)?;
            let KeyboardInput::Line(line) = &answer else {
                return Ok(answer);
            };
            if !self.is_terminal {
                let message = match LineError::of(line) {
                    None => return Ok(answer),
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
                return Ok(answer);
            }
            screen::print_notice(&format!(
                "That line reached the terminal's limit of {DRIVER_BYTES_MAX} bytes, so it wasn't run."
            ));
        }
    }

    fn ask_once(&mut self, screen: &mut Screen, prompt: &Prompt) -> Result<KeyboardInput, Failure> {
        self.read_lines();
        let _hidden = (!prompt.echoes()).then(|| self.hide());
        screen.ask(prompt)?;
        match self.typed_ahead(screen, prompt.echoes())? {
            Some(answer) => Ok(answer),
            None => Ok(self.read()),
        }
    }

    /// Takes an answer from the keys that were typed ahead, as the terminal driver would have: it edits the line and
    /// echoes it. What is no whole line yet is the start of the answer.
    fn typed_ahead(
        &mut self,
        screen: &mut Screen,
        echoes: bool,
    ) -> Result<Option<KeyboardInput>, Failure> {
        if self.keys.is_empty() {
            return Ok(None);
        }
        let mut end = None;
        while end.is_none()
            && let Some(byte) = self.keys.pop_front()
        {
            match byte {
                b'\n' | b'\r' => end = Some("\n"),
                CTRL_C => end = Some("^C"),
                CTRL_D => end = Some(""),
                CTRL_U => self.partial.clear(),
                BACKSPACE | DELETE => {
                    let mut line = text(&self.partial);
                    line.pop();
                    self.partial = line.into_bytes();
                }
                byte => self.append(&[byte]),
            }
        }
        if echoes {
            screen.print_prompt(&text(&self.partial))?;
            screen.print(end.unwrap_or_default())?;
        }
        let Some(end) = end else { return Ok(None) };
        let line = text(&std::mem::take(&mut self.partial));
        Ok(Some(match end {
            "^C" => KeyboardInput::Interrupt,
            "" if line.is_empty() => KeyboardInput::EndOfInput,
            _ => KeyboardInput::Line(line),
        }))
    }

    /// Lets real time pass. Returns the signal that ends it.
    pub fn sleep(&mut self, time: Duration) -> Option<KeyboardInput> {
        if time.is_zero() {
            return None;
        }
        // Ctrl-C is a signal again.
        self.read_lines();
        let end = Instant::now().checked_add(time);
        loop {
            let left = end.map_or(time, |end| end.saturating_duration_since(Instant::now()));
            if left.is_zero() {
                return None;
            }
            if let Some(answer) = self.take_signal() {
                return Some(answer);
            }
            // A time that is too long for the system is waited for in parts.
            let part = left.clamp(Duration::from_millis(1), Duration::from_secs(3_600));
            let _ = poll(&mut [readable(&self.inbox)], Some(part));
        }
    }

    /// Waits for a line or a signal.
    fn read(&mut self) -> KeyboardInput {
        loop {
            if let Some(answer) = self.take_signal() {
                return answer;
            }
            if let Some(line) = self.lines.pop_front() {
                return KeyboardInput::Line(line);
            }
            // A stream without line breaks may never end, so don't wait for the rest of a line that's too long anyway.
            let is_overlong = !self.is_terminal && self.partial.len() == LINE_BYTES_MAX;
            if is_overlong || self.wait() && !self.fill() {
                return match std::mem::take(&mut self.partial) {
                    last if last.is_empty() => KeyboardInput::EndOfInput,
                    last => KeyboardInput::Line(text(&last)),
                };
            }
        }
    }

    /// Waits for input or a signal; true if standard input is ready.
    fn wait(&self) -> bool {
        let mut both = [readable(&io::stdin()), readable(&self.inbox)];
        match poll(&mut both, None) {
            Ok(_) => both[1].revents == 0,
            Err(filedescriptor::Error::Poll(error) | filedescriptor::Error::Io(error)) => {
                error.kind() != io::ErrorKind::Interrupted
            }
            Err(_) => true,
        }
    }

    /// Reads available input and splits it into lines; false at the end of input and on errors.
    fn fill(&mut self) -> bool {
        let Some(bytes) = read_available(BYTES) else {
            return false;
        };
        let mut parts = bytes.split(|byte| *byte == b'\n');
        let mut part = parts.next().unwrap_or_default();
        for next in parts {
            self.append(part);
            let line = std::mem::take(&mut self.partial);
            self.lines
                .push_back(text(line.strip_suffix(b"\r").unwrap_or(&line)));
            part = next;
        }
        self.append(part);
        true
    }

    fn append(&mut self, part: &[u8]) {
        let room = LINE_BYTES_MAX
            .saturating_sub(self.partial.len())
            .min(part.len());
        self.partial.extend_from_slice(&part[..room]);
    }
}

/// Makes the terminal driver deliver also the keys that it otherwise handles itself, such as Ctrl-C and Ctrl-S.
fn deliver_control_keys(settings: &mut Termios) {
    settings.local_modes -= LocalModes::ISIG;
    settings.input_modes -= InputModes::IXON;
}

/// Returns the signals to handle. SIGHUP stays ignored if it is, as `nohup` wants it. Only Linux tells that. Others are
/// handled in any case: a script that runs in the background ignores Ctrl-C, but the terminal that it opens does not.
fn handled_signals() -> Vec<i32> {
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    let ignored = ignored
        .and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok())
        .unwrap_or(0);
    let stays = |signal: i32| signal == SIGHUP && ignored >> (signal - 1) & 1 == 1;
    SIGNALS
        .into_iter()
        .filter(|signal| !stays(*signal))
        .collect()
}

/// Returns true if standard input can be read without waiting.
fn is_ready() -> bool {
    poll(&mut [readable(&io::stdin())], Some(Duration::ZERO)).is_ok_and(|count| count > 0)
}

/// Returns the request to wait until something can be read.
fn readable(stream: &impl AsRawFd) -> pollfd {
    pollfd {
        fd: stream.as_raw_fd(),
        events: POLLIN,
        revents: 0,
    }
}

/// Reads available input; `None` at its end and on errors.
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

fn text(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}
