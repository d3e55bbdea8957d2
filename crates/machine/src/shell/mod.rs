//! The shells of the machines: bash and cmd. This module has what they share: the current folder, the status of the
//! last command, and how a line is completed.

mod arithmetic;
mod bash;
mod built_ins;
mod cmd;
mod completion;
mod expansion;
mod grammar;
mod pattern;
mod steps;

use dojo_base::{
    console::Console,
    program::{InputKind, Waiting},
    saved::Value,
};
use serde::{Deserialize, Serialize};

pub use self::pattern::Pattern;
use self::{bash::Bash, cmd::Cmd};
use crate::{
    Code, World,
    files::{Contents, FileError, Path},
    kernel::{
        context::{ProgramContext, Variables},
        installed::is_real,
        run::{Interactive, View},
        streams::{PipeId, Source, Streams},
    },
    system::{
        flavour::Flavour,
        machine::{Machine, MachineId},
    },
};

/// A shell on one machine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Shell {
    #[serde(rename = "place")]
    machine: MachineId,
    flavour: Flavour,
    folder: Path,
    last_folder: Option<Path>,
    /// Exit status of the last command.
    status: i32,
    /// Who runs the program that it has started, in records of earlier versions.
    #[serde(default, skip_serializing)]
    program_user: Option<String>,
    /// The empty line that cmd prints between the end of a command and its next prompt (`docs/reference/host.md` 16)
    /// was not printed yet.
    #[serde(rename = "owes_line")]
    newline_pending: bool,
    /// What the simulator derives from the environment variables ([`World::variable_set`]).
    #[serde(
        rename = "environment",
        default,
        skip_serializing_if = "Value::is_null"
    )]
    derived: Value,
    /// What only bash has.
    #[serde(default, skip_serializing_if = "Bash::is_new")]
    bash: Box<Bash>,
    /// What only cmd has.
    #[serde(default, skip_serializing_if = "Cmd::is_new")]
    cmd: Box<Cmd>,
}

/// The code of bash.
pub const BASH: Code = Code::shell(Flavour::Linux, bash::handle);

/// The code of cmd and PowerShell.
pub const CMD: Code = Code::shell(Flavour::Windows, cmd::handle);

impl Interactive for Shell {
    fn waiting(&self, view: View) -> Waiting {
        let machine = view.world.machine(self.machine);
        match self.flavour {
            Flavour::Windows => self
                .cmd
                .waiting(&machine.files.style().display(&self.folder)),
            Flavour::Linux => self.bash.waiting(&self.folder, view.user, machine),
        }
    }

    fn input_kind(&self) -> Option<InputKind> {
        Some(if self.bash.has_unfinished() {
            InputKind::Rest
        } else {
            InputKind::Command
        })
    }

    fn complete(&self, line: &str, view: View) -> Vec<String> {
        completion::complete(
            line,
            &self.folder,
            view.world.machine(self.machine),
            view.world.extension(),
        )
    }
}

impl Shell {
    /// Returns a shell of a machine's user, in which somebody has logged in.
    pub fn new(machine: &Machine) -> Self {
        Self {
            machine: machine.id,
            flavour: machine.flavour,
            folder: machine.start.clone(),
            last_folder: None,
            status: 0,
            program_user: None,
            newline_pending: false,
            derived: Value::Null,
            bash: Box::default(),
            cmd: Box::default(),
        }
    }

    /// Returns a shell that a running program starts in its own folder, with its variables.
    fn below(context: &ProgramContext) -> Self {
        let derived = context.derived.clone();
        let mut shell = Self {
            folder: context.folder.clone(),
            derived,
            ..Self::new(context.machine())
        };
        shell.bash.inherit(context.variables.clone());
        shell
    }

    /// Returns a shell that carries out a script of this name and ends.
    pub fn for_script(name: &str, text: &str, context: &ProgramContext) -> Self {
        let mut shell = Self::below(context);
        shell.bash.become_script(name, text);
        shell
    }

    /// Switches on options of bash, each of which has a letter.
    pub fn switch_on(&mut self, letters: String) {
        self.bash.options = letters;
    }

    /// Returns a shell that waits for lines, and is no login shell.
    pub fn for_lines(context: &ProgramContext) -> Self {
        let mut shell = Self::below(context);
        shell.bash.become_interactive();
        shell
    }

    /// Returns a login shell of another user of the machine, as `su -` starts it.
    pub fn for_user(context: &ProgramContext) -> Self {
        let mut shell = Self::below(context);
        shell.bash.become_login_of_user();
        shell
    }

    /// Takes variables that the program which starts it has set for it.
    pub fn inherit(&mut self, variables: Vec<(String, String)>, world: &dyn World) {
        for (name, value) in &variables {
            self.derive(name, value, world);
        }
        match self.flavour {
            Flavour::Linux => self.bash.inherit(variables),
            Flavour::Windows => self.cmd.inherit(variables),
        }
    }

    /// Returns the system whose shell it is.
    pub fn flavour(&self) -> Flavour {
        self.flavour
    }

    /// Returns true while it is PowerShell.
    pub fn is_powershell(&self) -> bool {
        self.cmd.is_powershell()
    }

    /// Returns the machine that the shell runs on.
    pub fn machine(&self) -> MachineId {
        self.machine
    }

    /// Returns the lines in the history of bash, oldest first. A subshell has only a copy, which does not count.
    pub fn history(&self) -> impl Iterator<Item = &str> {
        self.bash
            .history
            .iter()
            .filter(|_| self.bash.is_interactive())
            .flat_map(|command| command.lines())
    }

    /// Returns the current folder.
    pub fn folder(&self) -> &Path {
        &self.folder
    }

    /// Returns true for the shell that somebody got by logging in on the client instance.
    pub fn is_login(&self) -> bool {
        self.machine == MachineId::Instance && self.bash.is_login() && self.cmd.is_login()
    }

    /// Returns the environment variables of the programs that it starts.
    pub fn exported(&self) -> Variables {
        match self.flavour {
            Flavour::Linux => self.bash.exported(),
            Flavour::Windows => self.cmd.exported(),
        }
    }

    /// Returns what the simulator has derived from them.
    pub fn derived(&self) -> &Value {
        &self.derived
    }

    /// Removes a variable of bash. Returns true if it was there.
    pub fn remove_variable(&mut self, name: &str) -> bool {
        self.bash.variables.remove(name).is_some()
    }

    /// Takes who runs the program that it has started, which earlier versions have kept here.
    pub fn take_program_user(&mut self) -> Option<String> {
        self.program_user.take()
    }

    /// Returns true if the shell reads this pipe now, or will again.
    pub fn reads(&self, pipe: PipeId) -> bool {
        self.bash.captures(pipe)
            || self.cmd.captures(pipe)
            || self
                .kept_streams()
                .any(|streams| streams.input == Source::Pipe(pipe))
    }

    /// Returns true if the shell will write to this pipe again.
    pub fn will_write_to(&self, pipe: PipeId) -> bool {
        self.kept_streams().any(|streams| streams.write_to(pipe))
    }

    /// Returns the streams that the shell will have again.
    fn kept_streams(&self) -> impl Iterator<Item = &Streams> {
        self.bash.kept_streams().chain(self.cmd.kept_streams())
    }

    /// Tells the simulator of an environment variable.
    fn derive(&mut self, name: &str, value: &str, world: &dyn World) {
        world.variable_set(name, value, &mut self.derived);
    }

    /// Prints the empty line of cmd, if it was not printed yet. A screen that was just cleared needs none.
    pub fn print_pending_newline(&mut self, console: &mut Console) {
        if self.cmd.is_idle() && std::mem::take(&mut self.newline_pending) && !console.is_cleared()
        {
            console.print("\n");
        }
    }

    /// Moves to a folder.
    fn enter(&mut self, folder: &Path, context: &ProgramContext) -> Result<(), FileError> {
        let files = context.files();
        files.enter(folder, &context.user)?;
        self.last_folder = Some(std::mem::replace(&mut self.folder, files.spelled(folder)));
        Ok(())
    }

    /// Takes the status of a command that was refused, and reports it.
    fn refuse(
        &mut self,
        command: &str,
        reason: &'static str,
        status: i32,
        context: &mut ProgramContext,
    ) {
        self.status = status;
        context.refuse(command, reason);
    }

    /// Says that a real machine has this and the simulated one does not.
    fn report_unsupported(&mut self, name: &str, context: &mut ProgramContext) {
        self.status = context.report_unsupported(name);
    }

    /// Says that only the learner's own computer has this program.
    fn report_other_machine(&mut self, name: &str, context: &mut ProgramContext) {
        self.status = context.report_other_machine(name);
    }

    fn is_real(&self, name: &str) -> bool {
        is_real(self.flavour, name)
    }
}

/// Returns the name of the program that a file holds, where it holds one.
fn program_in(contents: &Contents) -> Option<&str> {
    match contents {
        Contents::Program { name, .. } => Some(name),
        _ => None,
    }
}
