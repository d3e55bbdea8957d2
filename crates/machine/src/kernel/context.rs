//! [`ProgramContext`] gives a program access to its streams, its files, and shared simulator state
//! while it handles an event.

use std::collections::BTreeMap;

use dojo_base::{
    SIMULATOR,
    clock::LabTime,
    console::{Console, Effect},
    event::ToolEvent,
    program::{FileFailure, FileRequest},
    reason::Reason,
    saved::Value,
};

use super::{
    installed::{self, InstalledProgram},
    launch::STATUS_NOT_FOUND,
    output::PendingOutput,
    program::Program,
    streams::{PipeId, Pipes, Sink, Source, Streams},
};
use crate::{
    World,
    files::{FileError, Files, Path, WRITE},
    programs::registry,
    shell::Shell,
    system::{
        flavour::Flavour,
        machine::{ACCOUNTS, Machine, MachineId},
    },
};

/// The UID of the learner's account on Linux.
const LEARNER_UID: u32 = 1000;

/// A program's request to start other programs. The session carries it out after the program has
/// handled the current event.
pub(crate) enum Launch {
    /// Runs a pipeline of one or more child processes, which the requesting program waits for.
    Programs(Vec<PipelineStage>),
    /// Replaces the requesting program with a login shell on the given machine.
    Login(MachineId),
    /// Waits for the background processes that read these pipes.
    Join(Vec<PipeId>),
}

/// One command in a pipeline, with everything needed to start its process.
pub(crate) struct PipelineStage {
    pub program: Program,
    /// The arguments, not including the program name.
    pub arguments: Vec<String>,
    /// The user to run as, like `sudo`. If this is set, the process doesn't inherit its parent's
    /// environment variables.
    pub user: Option<String>,
    pub streams: Streams,
    /// Environment variables to set for this command only.
    pub variables: Vec<(String, String)>,
}

pub(crate) type Variables = BTreeMap<String, String>;

/// Gives a program access to its streams, environment, and machine while it handles an event.
pub struct ProgramContext<'a> {
    /// The state that all terminals share. A program from an extension can downcast it to the
    /// simulator's concrete `World` type.
    pub world: &'a mut dyn World,
    /// The destination for notices and events. Don't print regular output here, because that would
    /// bypass pipes and redirections.
    pub console: &'a mut Console,
    /// The ID of the terminal session the program is running in.
    pub session: u32,
    /// The program's name, or `shell`.
    pub(super) program: &'static str,
    /// The machine that the program runs on.
    pub machine: MachineId,
    /// The user whose permissions apply to file access.
    pub user: String,
    /// The working directory, used to resolve relative paths.
    pub directory: Path,
    /// The prefix of the enclosing shell's error messages, such as `-bash`.
    pub(crate) shell_prefix: String,
    /// The value of `$$` in each of the session's shells.
    pub(crate) shell_process_ids: Vec<u32>,
    pub(crate) streams: Streams,
    pub(crate) output: PendingOutput,
    /// The pipes that the program has written to during this event.
    pub(super) written_pipes: Vec<PipeId>,
    /// The streams of the processes that started this one.
    pub(crate) ancestor_streams: Vec<Streams>,
    /// All of the session's pipes, not only this program's.
    pub(crate) pipes: Pipes,
    /// The pipes that still have a writer, so more data might arrive.
    pub(crate) pipes_with_writers: Vec<PipeId>,
    /// The environment variables that were set explicitly. [`ProgramContext::variable`] also
    /// includes the operating system's defaults.
    pub(crate) variables: Variables,
    /// Whether the operating system's default variables are omitted, as with `env -i`.
    pub(crate) clear_env: bool,
    /// Whether [`Self::report_partial_environment`] has shown its notice in this session.
    pub(crate) has_listed_environment: bool,
    /// Simulator-specific state that [`World::variable_set`] derives from environment variables.
    /// This state is saved with the variables and inherited by child processes.
    pub derived: Value,
    /// The program's pending request to start other programs.
    pub(crate) launch: Option<Launch>,
    /// Programs to run alongside this one, each with the pipe that it reads.
    pub(crate) background: Vec<(PipeId, PipelineStage)>,
    /// Set when a write fails because the pipe is full or has no reader. The session then stops the
    /// program.
    pub(crate) broken_pipe: bool,
    /// Set when redirected output doesn't fit on the disk. The session then stops the program,
    /// unless it's a shell.
    pub(crate) disk_is_full: bool,
    /// Whether Ctrl-C was pressed while the program's children were running. Their exit status
    /// doesn't show this, because a child can also exit with 130 by itself.
    pub(crate) was_interrupted: bool,
}

impl ProgramContext<'_> {
    /// Returns the machine that the program runs on.
    pub fn machine(&self) -> &Machine {
        self.world.machine(self.machine)
    }

    /// Returns the machine's operating system.
    pub fn flavour(&self) -> Flavour {
        self.machine().flavour
    }

    /// Returns the machine's file system.
    pub fn files(&self) -> &Files {
        &self.machine().files
    }

    /// Returns a mutable reference to the machine's file system.
    pub fn files_mut(&mut self) -> &mut Files {
        &mut self.world.machine_mut(self.machine).files
    }

    /// Returns a user's UID, or `None` if there's no such user.
    pub(crate) fn uid_of(&self, user: &str) -> Option<u32> {
        let account = ACCOUNTS
            .iter()
            .chain(self.world.extension().accounts)
            .find(|(name, _)| *name == user);
        match account {
            Some((_, uid)) => Some(*uid),
            None => (user == self.machine().user).then_some(LEARNER_UID),
        }
    }

    /// Returns the current simulated time.
    pub fn now(&self) -> LabTime {
        self.world.now()
    }

    /// Resolves a relative or absolute path against the working directory.
    pub fn resolve(&self, path: &str) -> Path {
        self.files().style().resolve(&self.directory, path)
    }

    /// Reports each of a new program's `arguments` that names a file, if the console asks for that.
    pub(super) fn report_files(&mut self, arguments: &[String]) {
        if !self.console.reports_files {
            return;
        }
        for argument in arguments {
            let path = self.resolve(argument);
            if self.files().find(&path, &self.user).is_ok() {
                let path = self.files().style().display(&path);
                self.console.report(ToolEvent::FileNamed { path });
            }
        }
    }

    /// Reads a file as the program's user. The null device reads as an empty file.
    ///
    /// # Errors
    /// Fails for the same reasons as [`Files::read`].
    pub fn read(&self, path: &str) -> Result<&[u8], FileError> {
        if self.is_null_device(path) {
            return Ok(&[]);
        }
        if let Some(pipe) = self.pipes.find_path(path) {
            return Ok(self.pipes.unread(pipe));
        }
        self.check_path(path)?;
        self.files().read(&self.resolve(path), &self.user)
    }

    /// Like [`Self::read`], but drains a pipe such as `/dev/fd/63`, which can be read only once.
    pub(crate) fn consume(&mut self, path: &str) -> Result<Vec<u8>, FileError> {
        if self.is_unsupported_device(path) {
            self.console
                .not_simulated(format!("{SIMULATOR} doesn't simulate {path}."));
        } else if self.read(path) == Err(FileError::Missing) {
            self.report_missing_system_path(path);
        }
        let mut bytes = match self.pipes.find_path(path) {
            Some(pipe) => self.pipes.take(pipe),
            None => self.read(path)?.to_vec(),
        };
        self.receive(&mut bytes);
        Ok(bytes)
    }

    /// Carries out a tool's file request.
    pub(crate) fn serve(&mut self, request: FileRequest) -> Result<Vec<u8>, FileFailure> {
        let result = match request {
            FileRequest::Read { path } => self.consume(&path),
            FileRequest::Digest { path, hash } => {
                self.consume(&path).map(|bytes| hash.digest(&bytes))
            }
            FileRequest::Write { path, bytes } => self.replace(&path, bytes).map(|()| Vec::new()),
        };
        result.map_err(|_| FileFailure)
    }

    /// Replaces the contents of a file, or writes to a device or pipe.
    ///
    /// # Errors
    /// Fails for the same reasons as [`Files::write_as`].
    pub fn replace(&mut self, path: &str, bytes: Vec<u8>) -> Result<(), FileError> {
        if let Some(sink) = self.device(path) {
            self.write_to(&sink, &bytes);
            return Ok(());
        }
        let path = self.resolve(path);
        let now = self.now();
        let user = self.user.clone();
        self.files_mut().write_as(&path, bytes, &user, now)
    }

    /// Returns where writes to `path` go if it names a device or pipe instead of a file.
    pub(crate) fn device(&self, path: &str) -> Option<Sink> {
        match (self.flavour(), path) {
            _ if self.is_null_device(path) => Some(Sink::Null),
            (Flavour::Linux, "/dev/stdout") => Some(self.streams.output.clone()),
            (Flavour::Linux, "/dev/stderr") => Some(self.streams.errors.clone()),
            _ => self.pipes.find_path(path).map(Sink::Pipe),
        }
    }

    /// Opens a file for use as standard input by loading it into a new pipe.
    ///
    /// # Errors
    /// Fails for the same reasons as [`Files::read`].
    pub(crate) fn open_input(&mut self, path: &str) -> Result<Source, FileError> {
        if self.is_random_device(path) {
            return Ok(Source::Pipe(self.pipes.open_random()));
        }
        if let Some(pipe) = self.pipes.find_path(path) {
            return Ok(Source::Pipe(pipe));
        }
        let bytes = self.read(path)?.to_vec();
        let path = self.resolve(path);
        Ok(Source::Pipe(self.pipes.open_file(path, bytes)))
    }

    /// Returns `true` for `/dev/urandom` and `/dev/random`. They never reach end-of-file, so they
    /// must be streamed instead of read whole.
    pub(crate) fn is_random_device(&self, path: &str) -> bool {
        self.flavour() == Flavour::Linux && ["/dev/urandom", "/dev/random"].contains(&path)
    }

    /// Returns `true` for a special file that works on a real machine but doesn't exist here.
    pub(crate) fn is_unsupported_device(&self, path: &str) -> bool {
        let is_known = path.strip_prefix("/dev/").is_some_and(|name| {
            matches!(name, "zero" | "full" | "tty" | "fd/0" | "fd/1" | "fd/2")
                || matches!(name.split_once('/'), Some(("tcp" | "udp", _)))
        });
        is_known && self.flavour() == Flavour::Linux && self.read(path).is_err()
    }

    /// Returns `true` if a front end started the program directly instead of through a shell.
    pub fn is_standalone(&self) -> bool {
        self.streams.errors == Sink::Stderr
    }

    pub(crate) fn is_null_device(&self, path: &str) -> bool {
        match self.flavour() {
            Flavour::Linux => path == "/dev/null",
            Flavour::Windows => path.eq_ignore_ascii_case("nul"),
        }
    }

    /// Returns `true` if no more data will be written to `pipe`. The pipe may still have unread
    /// data.
    pub(crate) fn input_is_closed(&self, pipe: PipeId) -> bool {
        !self.pipes_with_writers.contains(&pipe) && !self.pipes.is_random(pipe)
    }

    /// Opens a file for output, creating it if needed. The file is truncated unless `append` is
    /// set.
    ///
    /// # Errors
    /// Fails for the same reasons as [`Files::write_as`].
    pub(crate) fn open_output(&mut self, path: &str, append: bool) -> Result<Sink, FileError> {
        if let Some(sink) = self.device(path) {
            if let Sink::File(file) = &sink {
                self.report_reopened_output(file, append);
            }
            return Ok(sink);
        }
        self.check_path(path)?;

        let path = self.resolve(path);
        let now = self.now();
        let user = self.user.clone();
        let files = self.files_mut();
        files.check_can_enter(&path.parent(), &user)?;

        let is_writable_file = files
            .find(&path, &user)
            .is_ok_and(|entry| !entry.is_directory() && entry.allows(&user, WRITE));
        if !append || !is_writable_file {
            files.write_as(&path, Vec::new(), &user, now)?;
        }
        if self.flavour() == Flavour::Linux {
            self.report_reopened_output(&path, append);
        }
        Ok(Sink::File(path))
    }

    pub(super) fn is_installed_on(&self, machine: MachineId, name: &str) -> bool {
        installed::find(self.world.extension(), name, self.flavour(), machine, false).is_some()
    }

    /// Returns `true` if `name` is a shell built-in on this machine, such as `cd`.
    pub fn is_built_in(&self, name: &str) -> bool {
        installed::is_built_in(self.flavour(), name)
    }

    /// Forwards the output that a tool wrote to its own `console`. Printed text goes to this
    /// program's standard output or standard error. Other effects and events pass through as is.
    pub fn forward_output(&mut self, console: Console) {
        let (effects, events) = console.into_parts();
        for effect in effects {
            match effect {
                Effect::Print(text) if self.streams.output != Sink::Terminal => {
                    self.print(&text.plain());
                }
                Effect::PrintError(text) if self.streams.errors == Sink::Terminal => {
                    self.console.emit(Effect::Print(text));
                }
                Effect::PrintError(text) => self.print_error(&text.plain()),
                other => self.console.emit(other),
            }
        }
        for event in events {
            self.console.report(event);
        }
    }

    /// Records a failure event for `command` that lessons can match. Nothing is printed.
    pub fn reject(&mut self, command: &str, reason: Reason) {
        self.console
            .report(ToolEvent::failed("shell", command, reason));
    }

    /// Returns `true` if the program `name` is installed on the other machine (the laptop or the
    /// instance) but not on this one.
    pub(crate) fn is_on_other_machine(&self, name: &str) -> bool {
        let other = match self.machine {
            MachineId::Instance => MachineId::Laptop,
            MachineId::Laptop => MachineId::Instance,
        };
        self.is_installed_on(other, name) && !self.is_installed_on(self.machine, name)
    }

    /// Shows a notice that the command or feature `name` isn't simulated. Returns 127, which the
    /// caller should use as its exit status.
    pub fn report_unsupported(&mut self, name: &str) -> i32 {
        // A name with spaces describes an option or feature, so other commands wouldn't help.
        let notice = if name.contains(' ') {
            format!("{SIMULATOR} doesn't simulate {name}. Nothing was run.")
        } else if name.eq_ignore_ascii_case("help") {
            let available = installed::available_names(self.world.extension(), self.flavour())
                .into_iter()
                .filter(|name| !self.is_on_other_machine(name))
                .collect::<Vec<_>>()
                .join(", ");
            format!("{SIMULATOR} doesn't simulate the help command. You can run: {available}.")
        } else {
            format!(
                "{SIMULATOR} doesn't simulate the {name} command. Nothing was run. Run help to \
                 list the available commands."
            )
        };
        self.console.not_simulated(notice);
        self.reject(name, Reason::NotSimulated);
        STATUS_NOT_FOUND
    }

    /// Like [`Self::report_unsupported`], for a program that might have produced some output
    /// already.
    pub(crate) fn report_unsupported_midway(&mut self, feature: &str) -> i32 {
        self.console.not_simulated(format!(
            "{SIMULATOR} doesn't simulate {feature}. The output might be incomplete."
        ));
        self.reject(feature, Reason::NotSimulated);
        STATUS_NOT_FOUND
    }

    /// If `bytes` isn't valid UTF-8, shows a notice and returns `true`.
    ///
    /// Call this before decoding input lossily, to warn the learner that the output may differ from
    /// the real program's. `reader` is the program name to use in the notice.
    pub(crate) fn report_invalid_utf_8(&mut self, reader: &str, bytes: &[u8]) -> bool {
        let is_invalid = str::from_utf8(bytes).is_err();
        if is_invalid {
            self.console.not_simulated(format!(
                "In {SIMULATOR}, {reader} only handles UTF-8 text, so invalid bytes in its input \
                 were replaced with U+FFFD. Encode binary data with base64 or xxd first."
            ));
        }
        is_invalid
    }

    /// Shows a notice that the program `name` is available only on the laptop. Returns 127, which
    /// the caller should use as its exit status.
    pub(crate) fn report_other_machine(&mut self, name: &str) -> i32 {
        self.console.not_simulated(format!(
            "In {SIMULATOR}, {name} is only available on your local computer, but you're \
             currently on the client instance. Nothing was run."
        ));
        self.reject(name, Reason::NotSimulated);
        STATUS_NOT_FOUND
    }

    /// Requests a child shell that inherits this program's streams. If `user` is given, the shell
    /// runs as that user.
    pub(crate) fn start_shell(
        &mut self,
        shell: Shell,
        arguments: Vec<String>,
        user: Option<String>,
    ) {
        self.launch = Some(Launch::Programs(vec![PipelineStage {
            program: Program::Shell(shell),
            arguments,
            user,
            streams: self.streams.clone(),
            variables: Vec::new(),
        }]));
    }

    /// Requests a child process that inherits this program's streams. If `input` is given, the
    /// child reads those bytes as its standard input instead.
    pub(crate) fn start_program(
        &mut self,
        program: &'static InstalledProgram,
        arguments: Vec<String>,
        input: Option<Vec<u8>>,
    ) {
        let mut streams = self.streams.clone();
        if let Some(bytes) = input {
            streams.input = Source::Pipe(self.pipes.open(bytes));
        }
        self.launch = Some(Launch::Programs(vec![PipelineStage {
            program: Program::new(program),
            arguments,
            user: None,
            streams,
            variables: Vec::new(),
        }]));
    }

    /// Displays `text` in the `less -FRX` pager if the program was started from a Linux shell and
    /// its standard output is the terminal. Otherwise, prints the text directly.
    ///
    /// The pager is an ordinary child process, so the program receives an event when it exits.
    pub fn page(&mut self, text: &str) {
        let use_pager = self.streams.output == Sink::Terminal
            && self.flavour() == Flavour::Linux
            && !self.is_standalone();
        if use_pager {
            self.start_program(
                registry::by_id("less"),
                vec!["-FRX".to_owned()],
                Some(text.into()),
            );
        } else {
            self.print(text);
        }
    }

    /// Asks the session to replace this program with a login shell on `machine`.
    pub fn log_in(&mut self, machine: MachineId) {
        self.launch = Some(Launch::Login(machine));
    }
}
