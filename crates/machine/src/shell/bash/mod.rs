//! Bash 4.2 on Amazon Linux 2, and Bash 5.2 on Amazon Linux 2023 (`docs/reference/host.md` §4).
//!
//! Errors use the real shell's wording, and features that aren't simulated produce a notice.
//!
//! The [`parser`] and [`compiler`] turn input into a [`Script`], a flat list of steps with jumps.
//! The [`interpreter`] runs those steps until it has to wait for a program or for the user. It
//! tracks its position with a stack of [`Frame`]s in [`Bash`], so a running script can be saved
//! with the rest of the shell's state.
//!
//! This file defines the shell's state, handles input, and prints the shell's own error messages.
//!
//! `brush-parser` handles arithmetic, patterns, and `test`. Its command grammar isn't used because
//! it can't represent words such as `file://<(...)`, doesn't parse the commands in `$(...)`, and
//! hangs or panics on some input.

mod aliases;
mod arithmetic;
mod array;
mod assignment;
mod built_ins;
mod call_stack;
mod command;
mod command_words;
mod compiler;
mod conditional;
mod error_trap;
mod exit;
mod expansion;
mod frame;
mod halt;
mod history;
mod interpreter;
mod interrupt;
mod locale;
mod loops;
mod parser;
mod predefined;
mod process;
mod prompt;
pub(crate) mod quoting;
mod recording;
mod recovery;
mod redirections;
mod regex;
mod script;
mod script_file;
mod side_effects;
mod startup;
mod subshells;
mod substitution;
mod suspension;
mod syntax_errors;
mod text;
mod trace;
mod traps;
mod variables;
mod version;

use std::{
    collections::{BTreeMap, BTreeSet, VecDeque},
    ops::Not,
};

use dojo_base::{
    SIMULATOR,
    clock::LabTime,
    console::{Console, Prompt},
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

pub(super) use self::history::join_continued_lines;
pub use self::history::last_word;
pub use self::parser::statement_lines;
pub(crate) use self::version::Version;
use self::{
    array::Key, built_ins::PendingRead, call_stack::Call, expansion::Expander, frame::Frame,
    halt::Halt, interpreter::FRAMES_MAX, process::ProcessState, script::Script,
    script_file::ScriptFile, subshells::SubshellKind, substitution::PendingReader,
    variables::Variable,
};
use super::Shell;
use crate::{
    files::Path,
    kernel::{
        context::ProgramContext,
        streams::{PipeId, Sink, Streams},
    },
    system::machine::{Machine, MachineId},
};

/// How a shell was started, which determines whether it's interactive and which name it uses in
/// error messages.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Mode {
    /// The login shell that starts when the user logs in to a machine.
    #[default]
    Login,
    /// An interactive shell that another program started.
    #[serde(rename = "lines")]
    Interactive,
    /// A login shell started by another program, such as `su -`.
    #[serde(rename = "user")]
    UserLogin,
    /// A non-interactive shell that runs one script and exits. Contains the script's name.
    Script(String),
    /// A copy of a shell that runs one part of a script, such as `(...)` or a pipeline stage, and
    /// then exits. Contains the original shell's mode.
    #[serde(rename = "part")]
    Subshell(Box<Mode>),
}

impl Mode {
    /// Returns the mode of a subshell's nearest non-subshell ancestor, or `self` in any other mode.
    fn original(&self) -> &Self {
        match self {
            Self::Subshell(parent) => parent.original(),
            _ => self,
        }
    }
}

/// The part of a [`Shell`]'s state that's specific to Bash.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Bash {
    #[serde(rename = "purpose")]
    mode: Mode,
    #[serde(skip_serializing_if = "is_default")]
    process: ProcessState,
    #[serde(skip_serializing_if = "Option::is_none")]
    watched_script: Option<ScriptFile>,
    pub variables: BTreeMap<String, Variable>,
    aliases: BTreeMap<String, String>,
    functions: BTreeMap<String, Script>,
    /// The file that defined each function, unless it's the shell's own script or input.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    function_files: BTreeMap<String, String>,
    /// The path of each program that has run since `PATH` last changed, by name.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    hashed: BTreeMap<String, String>,
    /// The shell that the learner asked for, such as `sh`, if it wasn't Bash.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub requested_shell: Option<String>,
    /// The calls that were in progress when this subshell started, outermost first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    parent_calls: Vec<Call>,
    /// Recent commands, oldest first. A multiline command is one entry.
    pub history: VecDeque<String>,
    /// The number of old entries dropped from `history`. It's added to each entry's number, so that
    /// dropping one doesn't renumber the rest.
    #[serde(rename = "dropped")]
    history_offset: usize,
    /// Input waiting to be run: either an incomplete command or a script that hasn't started yet.
    #[serde(rename = "unfinished")]
    pending_input: Option<String>,
    /// The delimiter of the here-document that the user is typing.
    #[serde(rename = "document_end")]
    here_delimiter: Option<String>,
    /// The state of the pseudo-random number generator for `$RANDOM`.
    random: u64,
    /// The letters of the enabled `set` options, such as `e` for `set -e`.
    pub options: String,
    /// Whether `set -e` applies to the most recent step, as it does to a command or pipeline.
    #[serde(rename = "may_end")]
    errexit_applies: bool,
    /// The variables set by the current step, as `(name, previous value)` pairs. If the step can't
    /// finish, they're restored so that rerunning it doesn't apply an assignment twice.
    #[serde(rename = "tentative", skip_serializing_if = "Vec::is_empty")]
    undo_log: Vec<(String, Option<Variable>)>,
    /// The call stack, with the innermost script last.
    frames: Vec<Frame>,
    /// The positional parameters of the current script or function, starting with `$1`.
    arguments: Vec<String>,
    /// The output of each command substitution that the current step has run so far.
    #[serde(rename = "outputs")]
    substitutions: Vec<String>,
    /// The value of `$?` before each of the current step's command substitutions ran.
    #[serde(rename = "statuses")]
    statuses_before_substitution: Vec<i32>,
    /// The time before each of the current step's substitutions ran.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    times_before_substitution: Vec<LabTime>,
    /// Standard error for the substitution that's about to start, if it's inside a redirection.
    #[serde(skip)]
    substitution_errors: Option<Sink>,
    /// The pipe that the running command substitution writes to.
    capture: Option<PipeId>,
    #[serde(rename = "reading")]
    pub(super) pending_read: Option<PendingRead>,
    /// The start time of each running `time` command, innermost last.
    timers: Vec<LabTime>,
    /// Whether the shell has paused a long-running script and is waiting to be resumed. Pausing
    /// gives Ctrl-C a chance to stop the script.
    #[serde(rename = "has_turn")]
    has_yielded: bool,
    /// The enabled options that have no letter, such as `pipefail` and `nullglob`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub named_options: BTreeSet<String>,
    /// The command for each trapped condition, such as `EXIT` or `SIGINT`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    traps: BTreeMap<String, String>,
    /// The traps of a subshell's parent. They don't run, but `trap` lists them until one changes.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    parent_traps: BTreeMap<String, String>,
    /// Whether real Bash might list other traps, as it does inside `<(...)` or a redirection.
    #[serde(skip_serializing_if = "Not::not")]
    is_trap_list_approximate: bool,
    /// The commands in `>(...)` substitutions that may still get input.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    readers: Vec<PendingReader>,
    #[serde(skip_serializing_if = "Not::not")]
    is_running_reader: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    subshell_kind: Option<SubshellKind>,
    /// In a subshell that a trap started, the value that `$?` had before the trap.
    #[serde(skip_serializing_if = "Option::is_none")]
    status_before_parent_trap: Option<i32>,
    /// Whether the learner has been told that `set -x` leaves out some commands.
    #[serde(skip_serializing_if = "Not::not")]
    has_reported_untraced: bool,
    /// Whether the script came from `bash -c`.
    #[serde(skip_serializing_if = "Not::not")]
    pub runs_command_string: bool,
    /// Whether this is a subshell that was started as part of a condition.
    #[serde(skip_serializing_if = "Not::not")]
    is_in_condition: bool,
    /// Whether this subshell is inside a substitution in the words of a condition.
    #[serde(skip_serializing_if = "Not::not")]
    is_in_tested_substitution: bool,
    /// Whether the current step is expanding the words of a simple command or `[[ ... ]]`.
    #[serde(skip)]
    is_expanding_words: bool,
    /// Whether Bash 5.2 is ignoring `set -e`. See [`suspension`].
    #[serde(
        rename = "is_parent_in_tested_script",
        skip_serializing_if = "Not::not"
    )]
    is_errexit_suspended: bool,
    /// Whether this is a subshell that exits on a `break` or `continue` for its parent's loop.
    #[serde(skip_serializing_if = "Not::not")]
    is_in_parent_loop: bool,
    /// Whether `capture` is for a process substitution instead of a command substitution.
    #[serde(skip_serializing_if = "Not::not")]
    captures_file: bool,
    /// The `(process ID, exit status)` of each finished stage of the running pipeline, other than
    /// the last stage.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stage_statuses: Vec<(u32, i32)>,
    /// The value of `PIPESTATUS`. If it's empty, it's set to `$?` before the next step.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pipe_statuses: Vec<i32>,
    /// Whether `PIPESTATUS` might differ from real Bash because of an error or a closed pipe.
    #[serde(skip_serializing_if = "Not::not")]
    is_pipe_status_approximate: bool,
    /// Whether this is a script that hasn't run a command yet, so `PIPESTATUS` is unset.
    #[serde(skip_serializing_if = "Not::not")]
    is_before_first_command: bool,
    /// How many letters of the current argument `getopts` has handled.
    #[serde(skip_serializing_if = "is_default")]
    option_offset: usize,
    /// Whether this is a script that gets its commands from the terminal. See [`recording`].
    #[serde(skip)]
    is_fed: bool,
    /// Like `is_fed`, and also true of that script's subshells.
    #[serde(skip)]
    is_from_terminal: bool,
    /// The reading of the lab's clock, in seconds, at which `SECONDS` was 0.
    #[serde(skip_serializing_if = "is_default")]
    seconds_origin: i64,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl Bash {
    /// Returns `true` if the shell is still in its default state and doesn't need to be saved.
    pub(super) fn is_new(&self) -> bool {
        *self == Self::default()
    }

    pub(super) fn is_login(&self) -> bool {
        self.mode == Mode::Login
    }

    pub(super) fn is_interactive(&self) -> bool {
        matches!(self.mode, Mode::Login | Mode::Interactive | Mode::UserLogin)
    }

    /// Returns `true` for an interactive shell and its subshells.
    fn started_interactively(&self) -> bool {
        !matches!(self.mode.original(), Mode::Script(_))
    }

    /// Returns `true` for `bash -c` itself, but not for its subshells.
    fn is_command_string_shell(&self) -> bool {
        self.runs_command_string && !matches!(self.mode, Mode::Subshell(_))
    }

    /// Returns `true` if the shell is waiting for the rest of a command.
    pub(crate) fn has_pending_input(&self) -> bool {
        self.pending_input.is_some()
    }

    pub(crate) fn unfinished_command(&self) -> Option<&str> {
        self.pending_input.as_deref()
    }

    pub(crate) fn become_user_login(&mut self) {
        self.mode = Mode::UserLogin;
    }

    pub(crate) fn become_interactive(&mut self) {
        self.mode = Mode::Interactive;
    }

    pub(crate) fn become_script(&mut self, name: &str, text: &str) {
        self.mode = Mode::Script(name.to_owned());
        self.is_before_first_command = true;
        self.pending_input = Some(text.into());
    }

    /// Turns this copy of the parent shell into a subshell that runs only `script`.
    fn become_subshell(&mut self, script: Script) {
        self.mode = match std::mem::take(&mut self.mode) {
            subshell @ Mode::Subshell(_) => subshell,
            parent => Mode::Subshell(Box::new(parent)),
        };
        let mut frame = Frame::new(script);
        // A substitution is parsed separately, so its line numbers start over.
        if self.capture.is_some() {
            frame.line_offset = self.frames.last().map(|outer| outer.line.saturating_sub(1));
        } else if let Some(outer) = self.frames.last() {
            frame.inherit_line_offset(outer);
        }
        // A subshell can use `local` and `return` wherever its parent can.
        if let Some(function) = self.function_frame() {
            frame.function = function.function.clone();
            frame.saved_arguments = Some(Vec::new());
        } else {
            frame.source = self.frames.iter().rev().find_map(|it| it.source.clone());
        }
        self.parent_calls = self.calls();
        self.frames = vec![frame];
        self.is_fed = false;
        self.parent_traps.extend(self.traps.clone());
        self.readers = Vec::new();
        self.watched_script = None;
        let inherits_error_trap = self.has_option('E');
        self.traps
            .retain(|name, _| name == "ERR" && inherits_error_trap);
        self.errexit_applies = false;
        self.is_expanding_words = false;
        self.undo_log = Vec::new();
        self.substitutions = Vec::new();
        self.capture = None;
        self.captures_file = false;
        self.pending_read = None;
        self.has_yielded = false;
    }

    /// Discards `PIPESTATUS`, so that the current command's exit status replaces it.
    fn reset_pipe_statuses(&mut self) {
        self.pipe_statuses.clear();
        self.is_pipe_status_approximate = false;
        // This undoes an assignment or `unset`, but Bash leaves a local scalar alone.
        let is_array = self
            .variables
            .get("PIPESTATUS")
            .is_some_and(|it| it.array.is_some());
        if is_array || !self.frames.iter().any(|frame| frame.shadows("PIPESTATUS")) {
            self.variables.remove("PIPESTATUS");
        }
        self.is_before_first_command = false;
    }

    /// Returns `true` if the `set` option `letter` is enabled, such as `'e'` for `set -e`.
    fn has_option(&self, letter: char) -> bool {
        self.options.contains(letter)
    }

    /// Returns the value of `$-`.
    fn option_letters(&self, version: Version) -> String {
        let is_on = |letter: &char| match letter {
            'h' | 'B' => true,
            'i' | 'm' => self.started_interactively(),
            'H' => self.expands_history(),
            'c' => self.runs_command_string,
            's' if version == Version::V5_2 && !self.runs_command_string => {
                self.script_file().is_none()
            }
            _ => self.has_option(*letter),
        };
        "aefhimuxBEHcs".chars().filter(is_on).collect()
    }

    fn set_option(&mut self, letter: char, enables: bool) {
        self.options.retain(|other| other != letter);
        self.options.extend(enables.then_some(letter));
    }

    /// Returns `true` if `set -e` is on and isn't suspended.
    fn exits_on_error(&self) -> bool {
        self.has_option('e') && !self.is_errexit_suspended
    }

    fn has_named_option(&self, name: &str) -> bool {
        self.named_options.contains(name)
    }

    /// Returns `true` if `pipe` holds the output of a command or process substitution.
    pub(super) fn captures(&self, pipe: PipeId) -> bool {
        self.capture == Some(pipe)
            || self
                .readers
                .iter()
                .any(|reader| reader.pipe == pipe && reader.script.is_some())
            || self
                .frames
                .iter()
                .any(|frame| frame.process_pipes.contains(&pipe))
    }

    /// Returns `true` if `pipe` is the input of a `>(...)` that may still get more.
    pub(crate) fn feeds(&self, pipe: PipeId) -> bool {
        self.readers.iter().any(|reader| reader.pipe == pipe)
    }

    /// Returns the streams that the shell will use later, such as when a frame ends.
    pub(crate) fn saved_streams(&self) -> impl Iterator<Item = &Streams> {
        self.frames
            .iter()
            .filter_map(|frame| frame.saved_streams.as_ref())
            .chain(self.readers.iter().map(|reader| &reader.streams))
    }

    pub(super) fn waiting(&self, directory: &Path, user: &str, machine: &Machine) -> Waiting {
        if let Some(read) = &self.pending_read {
            return read.waiting();
        }

        if self.has_yielded {
            Waiting::Turn
        } else if self.has_pending_input() {
            Waiting::Line(Prompt::command("> "))
        } else {
            Waiting::Line(Prompt::command(prompt::format(directory, user, machine)))
        }
    }
}

/// Handles an event, then runs the shell until it has to wait again or exits.
pub(super) fn handle(shell: &mut Shell, event: Event, context: &mut ProgramContext) -> Outcome {
    let is_reading = shell.bash.pending_read.is_some();
    match event {
        Event::Started(arguments) => shell.start(arguments, context),
        Event::Line(line) if is_reading => shell.continue_read((line + "\n").as_bytes(), context),
        Event::Bytes(bytes) if is_reading => shell.continue_read(&bytes, context),
        Event::EndOfInput if is_reading => shell.finish_read(false, context),
        Event::Line(line) => return shell.handle_line(&line, context),
        // The last line of piped input might not end with a newline.
        Event::Bytes(bytes) => return shell.handle_line(&String::from_utf8_lossy(&bytes), context),
        Event::EndOfInput => return shell.handle_end_of_input(context),
        Event::ChildrenExited(status) => shell.handle_child_exit(status, context),
        Event::Interrupt => {
            if let Some(text) = shell.bash.pending_input.take() {
                shell.bash.add_to_history(&text);
            }
            shell.bash.here_delimiter = None;
            shell.interrupt(context);
        }
        Event::Time => {
            shell.bash.has_yielded = false;
            shell.expire_read(context);
        }
        Event::File(_) | Event::Job(_) => {}
    }
    let outcome = shell.resume(context);
    shell.report_changed_script(context);
    outcome
}

impl Shell {
    /// Parses `text` and pushes it onto the call stack. As in real Bash, the commands before a
    /// syntax error run before the error is reported.
    fn load_script(&mut self, text: &str, context: &mut ProgramContext) {
        if self.bash.frames.len() >= FRAMES_MAX {
            let message = format!("maximum source nesting level exceeded ({FRAMES_MAX})");
            self.print_error(&message, context);
            self.abort(1, context);
            return;
        }

        let program = parser::parse(text, Version::of(context));
        self.warn_about_open_document(&program, context);
        let script = compiler::compile(&program, text);
        self.bash.frames.push(Frame::new(script));
    }

    /// Like [`Self::load_script`], for text that has no line numbers of its own.
    fn load_script_at_current_line(&mut self, text: &str, context: &mut ProgramContext) {
        let depth = self.bash.frames.len();
        let line = self.bash.frames.last().map_or(1, |frame| frame.line);
        self.load_script(text, context);
        if self.bash.frames.len() > depth {
            self.current_frame().line_offset = Some(line.saturating_sub(1));
        }
    }

    /// Prints `logout` or `exit` to standard error, as an interactive shell does when it exits.
    fn print_exit_message(&self, context: &mut ProgramContext) {
        if self.bash.is_interactive() {
            context.print_error_line(if self.can_log_out() { "logout" } else { "exit" });
        }
    }

    /// Returns `true` if this is a login shell, which is the only kind that accepts `logout`.
    fn can_log_out(&self) -> bool {
        self.is_login() || self.bash.mode == Mode::UserLogin
    }

    fn print_error(&self, message: &str, context: &mut ProgramContext) {
        let prefix = self.error_prefix(Version::of(context));
        context.print_error_line(&format!("{prefix}: {message}"));
        // Real Bash prints some errors from a child process, which would get the signal instead.
        if context.broken_pipe {
            warn("writing an error to a closed pipe", context.console);
        }
    }

    fn print_error_at(&self, line: usize, message: &str, context: &mut ProgramContext) {
        let prefix = self.error_prefix_at(line, Version::of(context));
        context.print_error_line(&format!("{prefix}: {message}"));
    }

    /// Returns the prefix for Bash's error messages, such as `-bash` or `setup.sh: line 3`.
    pub(crate) fn error_prefix(&self, version: Version) -> String {
        let line = self.bash.frames.last().map_or(0, |frame| frame.line);
        self.error_prefix_at(line, version)
    }

    fn error_prefix_at(&self, line: usize, version: Version) -> String {
        match self.bash.mode.original() {
            Mode::Script(name) => self.bash.error_location(name, line, version),
            Mode::Login if self.machine == MachineId::Instance => Self::LOGIN_NAME.to_owned(),
            Mode::UserLogin => Self::LOGIN_NAME.to_owned(),
            _ => "bash".to_owned(),
        }
    }

    /// Returns the value of `$0`.
    fn script_name(&self) -> &str {
        match self.bash.mode.original() {
            Mode::Script(name) => name,
            Mode::Login | Mode::UserLogin => Self::LOGIN_NAME,
            _ => "bash",
        }
    }
}

/// Returns the notice for a command that runs even though it might not match real Bash.
fn format_warning(reason: &str) -> String {
    format!("{reason} The result might differ on a real machine.")
}

/// Shows a notice about a `feature` that's only approximated.
fn warn(feature: &str, console: &mut Console) {
    console.notice_once(format_warning(&format!(
        "{SIMULATOR} doesn't fully simulate {feature}."
    )));
}
