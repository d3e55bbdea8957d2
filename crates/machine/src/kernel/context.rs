//! What a program reaches while it handles an event: its streams, its user and folder, the files of its machine, the
//! clock, and the rest of the world where a program of that kind reaches it on a real machine.

use std::collections::BTreeMap;

use dojo_base::{
    SIMULATOR,
    clock::LabTime,
    console::{Console, Effect},
    event::ToolEvent,
    saved::Value,
};

use super::{
    installed::{self, Installed},
    launch,
    program::Program,
    streams::{PipeId, Pipes, Sink, Source, Streams},
};
use crate::{
    World,
    files::{FileError, Files, Path},
    programs::registry,
    shell::Shell,
    system::{
        flavour::Flavour,
        machine::{ACCOUNTS, Machine, MachineId},
    },
};

/// What a program asks to be started.
pub enum Launch {
    /// Programs that run together, and for which the running one waits.
    Programs(Vec<Stage>),
    /// A login shell on another machine in place of the running program.
    Login(MachineId),
}

/// A program that is to be started.
pub struct Stage {
    /// The program.
    pub program: Program,
    /// Arguments, without the program's name.
    pub arguments: Vec<String>,
    /// Who runs it, where that was asked for. It has none of the variables of the running program then.
    pub user: Option<String>,
    /// Where its streams lead.
    pub streams: Streams,
    /// Environment variables that only this program has.
    pub variables: Vec<(String, String)>,
}

/// Environment variables by name.
pub type Variables = BTreeMap<String, String>;

/// The context of a program.
pub struct ProgramContext<'a> {
    /// The world.
    pub world: &'a mut dyn World,
    /// Notices, events and the terminal. Output belongs to the streams.
    pub console: &'a mut Console,
    /// The number of the session in which the program runs.
    pub session: u32,
    /// The machine that the program runs on.
    pub machine: MachineId,
    /// Who runs the program.
    pub user: String,
    /// Working directory.
    pub folder: Path,
    /// What stands in front of the messages of the shell above the program.
    pub(crate) shell: String,
    /// Standard input, output and error.
    pub(crate) streams: Streams,
    /// The pipes of the terminal.
    pub(crate) pipes: Pipes,
    /// The pipes to which some program may still write.
    pub(crate) written: Vec<PipeId>,
    /// The environment variables that were set. [`ProgramContext::variable`] knows those of the system, too.
    pub(crate) variables: Variables,
    /// The program has none of the variables of the system, as after `env -i`.
    pub(crate) clear_env: bool,
    /// What the simulator has derived from the variables ([`World::variable_set`]).
    pub derived: Value,
    /// What the running program asks to be started.
    pub(crate) launch: Option<Launch>,
    /// The program has written to a pipe that nobody reads any more. That ends a program.
    pub(crate) broken_pipe: bool,
    /// The disk had no room for what the program has written to a file. That ends a program.
    pub(crate) disk_is_full: bool,
}

impl ProgramContext<'_> {
    /// Returns the machine.
    pub fn machine(&self) -> &Machine {
        self.world.machine(self.machine)
    }

    /// Returns the system of the machine.
    pub fn flavour(&self) -> Flavour {
        self.machine().flavour
    }

    /// Returns the files of the machine.
    pub fn files(&self) -> &Files {
        &self.machine().files
    }

    /// Returns the files of the machine, to be changed.
    pub fn files_mut(&mut self) -> &mut Files {
        &mut self.world.machine_mut(self.machine).files
    }

    /// Returns the number of an account; `None` where there is no such user.
    pub fn user_number(&self, user: &str) -> Option<u32> {
        let found = ACCOUNTS
            .iter()
            .chain(self.world.extension().accounts)
            .find(|(name, _)| *name == user);
        found
            .map(|(_, number)| *number)
            .or_else(|| (user == self.machine().user).then_some(1000))
    }

    /// Returns the present lab time.
    pub fn now(&self) -> LabTime {
        self.world.now()
    }

    /// Returns the value of an environment variable. Capitals do not matter in its name on Windows.
    pub fn variable(&self, name: &str) -> Option<String> {
        let is_windows = self.flavour() == Flavour::Windows;
        let is_meant =
            |known: &str| known == name || is_windows && known.eq_ignore_ascii_case(name);
        let own = self
            .variables
            .iter()
            .find(|(known, _)| is_meant(known))
            .map(|(_, value)| value.clone());
        own.or_else(|| {
            self.system_variables()
                .into_iter()
                .find(|(known, _)| is_meant(known))
                .map(|(_, value)| value)
        })
    }

    /// Returns the value of a variable that every program of the machine has.
    pub fn system_variable(&self, name: &str) -> Option<String> {
        self.system_variables()
            .into_iter()
            .find(|(known, _)| *known == name)
            .map(|(_, value)| value)
    }

    /// Returns the variables that every program of the machine has.
    fn system_variables(&self) -> Vec<(&'static str, String)> {
        match self.flavour() {
            _ if self.clear_env => Vec::new(),
            Flavour::Linux => self.linux_variables().into(),
            Flavour::Windows => self.windows_variables().into(),
        }
    }

    /// Returns the variables that every program of a Windows machine has (`docs/reference/host.md` 14).
    fn windows_variables(&self) -> [(&'static str, String); 20] {
        let machine = self.machine();
        let home = machine.files.style().display(&machine.home);
        let openssl = if machine.files.has_program("openssl") {
            r";C:\Program Files\OpenSSL-Win64\bin"
        } else {
            ""
        };
        [
            ("ALLUSERSPROFILE", r"C:\ProgramData".to_owned()),
            ("APPDATA", format!(r"{home}\AppData\Roaming")),
            ("COMPUTERNAME", machine.host_name.clone()),
            ("ComSpec", r"C:\Windows\system32\cmd.exe".to_owned()),
            ("HOMEDRIVE", "C:".to_owned()),
            ("HOMEPATH", home.trim_start_matches("C:").to_owned()),
            ("OS", "Windows_NT".to_owned()),
            (
                "Path",
                r"C:\Windows\system32;C:\Windows;C:\Windows\System32\Wbem".to_owned() + openssl,
            ),
            ("PATHEXT", ".COM;.EXE;.BAT;.CMD".to_owned()),
            ("ProgramData", r"C:\ProgramData".to_owned()),
            ("ProgramFiles", r"C:\Program Files".to_owned()),
            ("ProgramFiles(x86)", r"C:\Program Files (x86)".to_owned()),
            ("PROMPT", "$P$G".to_owned()),
            ("PUBLIC", r"C:\Users\Public".to_owned()),
            ("SystemDrive", "C:".to_owned()),
            ("SystemRoot", r"C:\Windows".to_owned()),
            ("USERDOMAIN", machine.host_name.clone()),
            ("USERNAME", machine.user.clone()),
            ("USERPROFILE", home),
            ("windir", r"C:\Windows".to_owned()),
        ]
    }

    /// Returns the variables that every program of a Linux machine has (`docs/reference/host.md` 2).
    fn linux_variables(&self) -> [(&'static str, String); 9] {
        let (machine, user) = (self.machine(), &self.user);
        let show = |path| machine.files.style().display(path);
        [
            ("AWS_DEFAULT_REGION", "us-west-2".to_owned()),
            ("HOME", show(&machine.home_of(user))),
            ("LANG", "en_US.UTF-8".to_owned()),
            ("LOGNAME", user.clone()),
            (
                "PATH",
                "/usr/local/bin:/usr/bin:/usr/local/sbin:/usr/sbin".to_owned(),
            ),
            ("PWD", show(&self.folder)),
            ("SHELL", "/bin/bash".to_owned()),
            ("TERM", "xterm-256color".to_owned()),
            ("USER", user.clone()),
        ]
    }

    /// Returns all environment variables.
    pub fn all_variables(&self) -> Variables {
        let own = self
            .system_variables()
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value));
        own.chain(self.variables.clone()).collect()
    }

    /// Resolves a path as typed against the working directory.
    pub fn resolve(&self, written: &str) -> Path {
        self.files().style().resolve(&self.folder, written)
    }

    /// Returns the bytes of a file at a path as typed.
    ///
    /// # Errors
    /// As [`Files::read`].
    pub fn read(&self, written: &str) -> Result<&[u8], FileError> {
        if self.is_nothing(written) {
            return Ok(&[]);
        }
        self.files().read(&self.resolve(written), &self.user)
    }

    /// Opens a file as standard input.
    ///
    /// # Errors
    /// As [`Files::read`].
    pub(crate) fn open_input(&mut self, written: &str) -> Result<Source, FileError> {
        if self.is_random(written) {
            return Ok(Source::Pipe(self.pipes.open_random()));
        }
        let bytes = self.read(written)?.to_vec();
        Ok(Source::Pipe(self.pipes.open(bytes)))
    }

    /// Returns true for a file that has random bytes without end. It can only be read as a stream.
    pub(crate) fn is_random(&self, written: &str) -> bool {
        self.flavour() == Flavour::Linux && ["/dev/urandom", "/dev/random"].contains(&written)
    }

    /// Returns true for a program that a front end has started without a shell.
    pub fn has_no_shell(&self) -> bool {
        self.streams.errors == Sink::Errors
    }

    /// Returns true for the file in which nothing is, and stays.
    fn is_nothing(&self, written: &str) -> bool {
        match self.flavour() {
            Flavour::Linux => written == "/dev/null",
            Flavour::Windows => written.eq_ignore_ascii_case("nul"),
        }
    }

    /// Returns true if nobody writes to a pipe any more.
    pub(crate) fn input_is_closed(&self, pipe: PipeId) -> bool {
        !self.written.contains(&pipe) && !self.pipes.is_random(pipe)
    }

    /// Opens a file for output: an empty one, unless it `appends`.
    ///
    /// # Errors
    /// As [`Files::write_as`].
    pub(crate) fn open(&mut self, written: &str, appends: bool) -> Result<Sink, FileError> {
        if self.is_nothing(written) {
            return Ok(Sink::Nothing);
        }
        let (path, now, user) = (self.resolve(written), self.now(), self.user.clone());
        let files = self.files_mut();
        files.enter(&path.parent(), &user)?;
        match files.find(&path, &user) {
            Ok(entry) if appends && !entry.is_folder() && entry.allows(&user, 2) => {}
            _ => files.write_as(&path, Vec::new(), &user, now)?,
        }
        Ok(Sink::File(path))
    }

    /// Returns the path of the program that a name starts on Linux.
    pub fn path_of(&self, name: &str) -> Option<String> {
        let is_real = || installed::is_real(self.flavour(), name) && !self.is_built_in(name);
        if installed::find(
            self.world.extension(),
            name,
            self.flavour(),
            self.machine,
            false,
        )
        .is_some()
            || is_real()
        {
            return Some(format!("/usr/bin/{name}"));
        }
        let path = self.variable("PATH").unwrap_or_default();
        let mut paths = path.split(':').map(|folder| format!("{folder}/{name}"));
        paths.find(|path| launch::find(path, &self.user, self).is_ok())
    }

    /// Returns true for a command that the shell itself carries out.
    pub fn is_built_in(&self, name: &str) -> bool {
        installed::is_built_in(self.flavour(), name)
    }

    /// Writes bytes to standard output.
    pub fn write(&mut self, bytes: &[u8]) {
        let sink = std::mem::take(&mut self.streams.output);
        self.write_to(&sink, bytes);
        self.streams.output = sink;
    }

    /// Writes text to standard output, as it is.
    pub fn print(&mut self, text: &str) {
        self.write(text.as_bytes());
    }

    /// Writes text and a line break to standard output.
    pub fn line(&mut self, text: &str) {
        self.print(&format!("{text}\n"));
    }

    /// Writes text to standard error, as it is.
    pub fn error(&mut self, text: &str) {
        let sink = std::mem::take(&mut self.streams.errors);
        self.write_to(&sink, text.as_bytes());
        self.streams.errors = sink;
    }

    /// Writes text and a line break to standard error.
    pub fn error_line(&mut self, text: &str) {
        self.error(&format!("{text}\n"));
    }

    /// Writes to standard error as the shell: a program that is a part of a real bash does so.
    pub fn complain(&mut self, words: &str) {
        self.error_line(&format!("{}: {words}", self.shell));
    }

    /// Writes bytes to one of the places to which output can lead.
    pub(crate) fn write_to(&mut self, sink: &Sink, bytes: &[u8]) {
        match sink {
            Sink::Terminal => self.console.print(&String::from_utf8_lossy(bytes)),
            Sink::Errors => self.console.error(&String::from_utf8_lossy(bytes)),
            Sink::Pipe(pipe) => {
                if self.pipes.is_full(*pipe) && !self.broken_pipe {
                    let limit = super::streams::PIPE_MAX >> 20;
                    self.console.notice(format!(
                        "{SIMULATOR} stopped a program because more than {limit} MiB of its output was waiting to be \
                         read from a pipe."
                    ));
                }
                self.broken_pipe |= !self.pipes.write(*pipe, bytes);
            }
            Sink::Nothing => {}
            Sink::File(path) => {
                let (now, user) = (self.now(), self.user.clone());
                // The rights were checked when the file was opened. If the file has become a folder since, the bytes
                // are lost.
                let written = self.files_mut().append(path, bytes, &user, now);
                self.disk_is_full |= written == Err(FileError::Full);
            }
        }
    }

    /// Passes on what a utility wrote to its own console. Its output goes to its streams; everything else is unchanged.
    pub fn pass_on(&mut self, console: Console) {
        let (effects, events) = console.into_parts();
        for effect in effects {
            match effect {
                Effect::Print(text) if self.streams.output != Sink::Terminal => {
                    self.print(&text.plain())
                }
                Effect::PrintError(text) if self.streams.errors == Sink::Terminal => {
                    self.console.ask(Effect::Print(text));
                }
                Effect::PrintError(text) => self.error(&text.plain()),
                other => self.console.ask(other),
            }
        }
        events
            .into_iter()
            .for_each(|event| self.console.report(event));
    }

    /// Reports a command of the shell that was refused.
    pub fn refuse(&mut self, command: &str, reason: &'static str) {
        self.console
            .report(ToolEvent::refused("shell", command, reason));
    }

    /// Returns true for a program that this machine does not have, and another one of its system does.
    pub fn is_on_other_machine(&self, name: &str) -> bool {
        let other = if self.machine == MachineId::Instance {
            MachineId::Laptop
        } else {
            MachineId::Instance
        };
        let is_on = |machine| {
            installed::find(self.world.extension(), name, self.flavour(), machine, false).is_some()
        };
        is_on(other) && !is_on(self.machine)
    }

    /// Says that a real machine has this and the simulated one does not. Returns the exit status.
    pub fn report_unsupported(&mut self, name: &str) -> i32 {
        let available = installed::available_names(self.world.extension(), self.flavour());
        let available = available
            .into_iter()
            .filter(|name| !self.is_on_other_machine(name))
            .collect::<Vec<_>>()
            .join(", ");
        // On its own, a name like `help` or `tree` would read as an ordinary word.
        let what = if name.contains(' ') {
            name.to_owned()
        } else {
            format!("the {name} command")
        };
        self.console.not_simulated(format!(
            "{SIMULATOR} doesn't simulate {what}. Nothing was run. Available commands: {available}. You can also run a \
             program by entering its path."
        ));
        self.refuse(name, "not-yet");
        127
    }

    /// Reports input that `reader` is about to decode as UTF-8 but that isn't valid, since the real program would keep
    /// the original bytes. Returns true if there was anything to report.
    pub fn report_invalid_utf_8(&mut self, reader: &str, bytes: &[u8]) -> bool {
        let is_invalid = str::from_utf8(bytes).is_err();
        if is_invalid {
            self.console.not_simulated(format!(
                "In {SIMULATOR}, {reader} only handles UTF-8 text, so invalid bytes in its input were replaced with \
                 U+FFFD. Encode binary data with base64 or xxd first."
            ));
        }
        is_invalid
    }

    /// Says that only the learner's own computer has this program. Returns the exit status.
    pub fn report_other_machine(&mut self, name: &str) -> i32 {
        self.console.not_simulated(format!(
            "In {SIMULATOR}, {name} is only available on your local computer, but you're currently on the client \
             instance. Nothing was run."
        ));
        self.refuse(name, "not-yet");
        127
    }

    /// Asks for a shell, with the streams of this program. `user` is who runs it, where that was asked for.
    pub(crate) fn start_shell(
        &mut self,
        shell: Shell,
        arguments: Vec<String>,
        user: Option<String>,
    ) {
        let (program, streams) = (Program::Shell(shell), self.streams.clone());
        self.launch = Some(Launch::Programs(vec![Stage {
            program,
            arguments,
            user,
            streams,
            variables: Vec::new(),
        }]));
    }

    /// Asks for a program, with the streams of this one, or with other input.
    pub(crate) fn start_program(
        &mut self,
        program: &'static Installed,
        arguments: Vec<String>,
        input: Option<Vec<u8>>,
    ) {
        let (program, mut streams) = (Program::new(program), self.streams.clone());
        if let Some(bytes) = input {
            streams.input = Source::Pipe(self.pipes.open(bytes));
        }
        self.launch = Some(Launch::Programs(vec![Stage {
            program,
            arguments,
            user: None,
            streams,
            variables: Vec::new(),
        }]));
    }

    /// Shows text through `less -FRX` on a terminal of Linux, and prints it anywhere else. The running program learns
    /// of the pager's end as of any program that it has started.
    pub fn page(&mut self, text: &str) {
        match self.streams.output == Sink::Terminal
            && self.flavour() == Flavour::Linux
            && !self.has_no_shell()
        {
            true => self.start_program(
                registry::by_id("less"),
                vec!["-FRX".to_owned()],
                Some(text.into()),
            ),
            false => self.print(text),
        }
    }

    /// Asks for a login shell on another machine in place of this program.
    pub fn log_in(&mut self, machine: MachineId) {
        self.launch = Some(Launch::Login(machine));
    }
}
