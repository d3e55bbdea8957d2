//! The shells: Bash on Linux, and cmd and PowerShell on Windows.
//!
//! A [`Shell`] is one shell process. It has the state that every shell needs, such as the working
//! directory and the last exit status, along with the state of both interpreters, [`bash`] and
//! [`cmd`]. The machine's operating system determines which one handles events. PowerShell is a
//! mode of the cmd interpreter.
//!
//! Neither interpreter keeps its position on the Rust call stack, so a shell can be saved in the
//! middle of a command. That means the serialized names of the types in this module, including
//! parsed commands, are part of the save format.

mod arithmetic;
mod bash;
mod cmd;
mod completion;
mod longest_match;
mod pattern;
mod redirection;
pub(crate) mod text;

use dojo_base::{
    console::Console,
    program::{InputKind, Waiting},
    reason::Reason,
    saved::Value,
};
use serde::{Deserialize, Serialize};

pub(crate) use self::bash::{Version as BashVersion, quoting};
pub use self::bash::{last_word, statement_lines};
pub(crate) use self::pattern::Pattern;
use self::{bash::Bash, cmd::Cmd};
use crate::{
    LineUse, ProgramCode, Syntax, World,
    files::{FileError, Path},
    kernel::{
        context::{ProgramContext, Variables},
        installed::is_unsupported,
        run::{Interactive, View},
        streams::{PipeId, Source, Streams},
    },
    system::{
        flavour::Flavour,
        machine::{Machine, MachineId},
    },
};

/// The state of a shell process.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct Shell {
    #[serde(rename = "place")]
    machine: MachineId,
    flavour: Flavour,
    #[serde(rename = "folder")]
    directory: Path,
    /// The previous working directory, in saves from before `cd` stored it in `OLDPWD`.
    #[serde(rename = "last_folder")]
    last_directory: Option<Path>,
    /// The last command's exit status.
    status: i32,
    /// The account that the shell's child process runs as. Only older saves have this field,
    /// because the account is now saved with the child process.
    #[serde(default, skip_serializing)]
    program_user: Option<String>,
    /// Whether cmd still has to print the blank line that separates a command's output from the
    /// next prompt (`docs/reference/host.md` §16).
    #[serde(rename = "owes_line")]
    newline_pending: bool,
    /// Data that the embedding simulator computes from this shell's environment variables.
    /// [`World::variable_set`] updates it, and child processes inherit it.
    #[serde(
        rename = "environment",
        default,
        skip_serializing_if = "Value::is_null"
    )]
    derived: Value,
    #[serde(default, skip_serializing_if = "Bash::is_new")]
    bash: Box<Bash>,
    #[serde(default, skip_serializing_if = "Cmd::is_new")]
    cmd: Box<Cmd>,
}

/// The entry point of the Bash interpreter.
pub(crate) const BASH: ProgramCode = ProgramCode::shell(Flavour::Linux, bash::handle);

/// The entry point of the cmd interpreter, which also runs PowerShell.
pub(crate) const CMD: ProgramCode = ProgramCode::shell(Flavour::Windows, cmd::handle);

impl Interactive for Shell {
    fn has_side_effects(&self) -> bool {
        !self.only_prints()
    }

    fn waiting(&self, view: View) -> Waiting {
        let machine = view.world.machine(self.machine);
        match self.flavour {
            Flavour::Windows => self
                .cmd
                .waiting(&machine.files.style().display(&self.directory)),
            Flavour::Linux => self.bash.waiting(&self.directory, view.user, machine),
        }
    }

    fn deadline(&self) -> Option<dojo_base::clock::LabTime> {
        self.bash.pending_read.as_ref()?.deadline()
    }

    fn input_kind(&self) -> Option<InputKind> {
        if self.bash.has_pending_input() {
            Some(InputKind::Continuation)
        } else {
            Some(InputKind::Command)
        }
    }

    fn complete(&self, line: &str, view: View) -> Vec<String> {
        completion::complete(line, &self.directory, self.machine, view.world)
    }
}

impl Shell {
    /// The value of `$0` in a login shell.
    pub(crate) const LOGIN_NAME: &str = "-bash";

    /// Creates the shell that the machine's default user gets after logging in.
    pub(crate) fn new(machine: &Machine) -> Self {
        Self {
            machine: machine.id,
            flavour: machine.flavour,
            directory: machine.initial_directory.clone(),
            last_directory: None,
            status: 0,
            program_user: None,
            newline_pending: false,
            derived: Value::Null,
            bash: Box::default(),
            cmd: Box::default(),
        }
    }

    /// Creates a shell that inherits the running program's working directory and environment.
    fn child_of(context: &ProgramContext) -> Self {
        let mut shell = Self {
            directory: context.directory.clone(),
            derived: context.derived.clone(),
            ..Self::new(context.machine())
        };
        shell.bash.inherit(context.variables.clone());
        shell
    }

    /// Creates a Bash shell that runs the script `text` and exits. `name` becomes `$0`.
    pub(crate) fn for_script(name: &str, text: &str, context: &ProgramContext) -> Self {
        let mut shell = Self::child_of(context);
        shell.bash.become_script(name, text);
        shell
    }

    /// Like [`Shell::for_script`], for the command string in `bash -c`.
    pub(crate) fn for_command_string(name: &str, text: &str, context: &ProgramContext) -> Self {
        let mut shell = Self::for_script(name, text, context);
        shell.bash.runs_command_string = true;
        shell
    }

    /// Replaces Bash's `set` options. Each letter enables one option, as in `"ex"` for `bash -ex`.
    pub(crate) fn set_options(&mut self, letters: String) {
        self.bash.options = letters;
    }

    pub(crate) fn has_pipefail(&self) -> bool {
        self.bash.named_options.contains("pipefail")
    }

    pub(crate) fn enable_pipefail(&mut self) {
        self.bash.named_options.insert("pipefail".to_owned());
    }

    /// Records that Bash is running instead of the shell `name`, so that it starts with a notice.
    pub(crate) fn substitute_for(&mut self, name: &str) {
        self.bash.requested_shell = Some(name.to_owned());
    }

    /// Creates an interactive Bash shell that isn't a login shell.
    pub(crate) fn interactive(context: &ProgramContext) -> Self {
        let mut shell = Self::child_of(context);
        shell.bash.become_interactive();
        shell
    }

    /// Creates a login shell for switching users on the same machine, as `su -` does.
    pub(crate) fn user_login(context: &ProgramContext) -> Self {
        let mut shell = Self::child_of(context);
        shell.bash.become_user_login();
        shell
    }

    /// Adds environment variables that the parent process set for this shell.
    pub(crate) fn inherit(&mut self, variables: Vec<(String, String)>, world: &dyn World) {
        for (name, value) in &variables {
            self.update_derived(name, value, world);
        }
        match self.flavour {
            Flavour::Linux => self.bash.inherit(variables),
            Flavour::Windows => self.cmd.inherit(variables),
        }
    }

    pub(crate) fn flavour(&self) -> Flavour {
        self.flavour
    }

    pub(crate) fn is_powershell(&self) -> bool {
        self.cmd.is_powershell()
    }

    pub(crate) fn machine(&self) -> MachineId {
        self.machine
    }

    /// Returns the lines in Bash's history, oldest first. Subshells report none, since their
    /// history is only a copy of their parent's.
    pub(crate) fn history(&self) -> impl Iterator<Item = &str> {
        self.remembered_commands().flat_map(str::lines)
    }

    /// Like [`Shell::history`], but a multiline command is one item.
    pub(crate) fn remembered_commands(&self) -> impl Iterator<Item = &str> {
        let history = self.bash.is_interactive().then_some(&self.bash.history);
        history.into_iter().flatten().map(String::as_str)
    }

    /// Returns the lines so far of a command that's still being entered.
    pub(crate) fn unfinished_command(&self) -> Option<&str> {
        match self.flavour {
            Flavour::Linux => self.bash.unfinished_command(),
            Flavour::Windows => self.cmd.pending_input.as_deref(),
        }
    }

    pub(crate) fn line_use(&self, line: &str) -> LineUse<'_> {
        let syntax = match self.flavour {
            Flavour::Linux => Syntax::Bash,
            Flavour::Windows if self.is_powershell() => Syntax::PowerShell,
            Flavour::Windows => Syntax::Cmd,
        };
        match (&self.bash.pending_read, &self.cmd.pending_prompt) {
            (Some(read), _) => read.line_use(line),
            (_, Some(prompt)) => prompt.line_use(line),
            (None, None) => LineUse::Command {
                syntax,
                start: self.unfinished_command(),
            },
        }
    }

    /// Removes the line continuations from `command`, unless it has other line breaks too.
    pub(crate) fn join_lines(&self, command: &str) -> String {
        let joined = match self.flavour {
            Flavour::Linux => bash::join_continued_lines(command),
            // A caret also escapes the next line's first character, which a space doesn't need.
            Flavour::Windows => command.replace(" ^\n ", "  "),
        };
        if joined.contains('\n') {
            command.to_owned()
        } else {
            joined
        }
    }

    /// Returns `true` if the last command failed. On Windows, the exit status can be an older one's.
    pub(crate) fn has_failed(&self) -> bool {
        match self.flavour {
            Flavour::Linux => self.status != 0,
            Flavour::Windows => self.cmd.has_failed,
        }
    }

    /// Returns the shell's working directory, which is the base for relative paths.
    pub(crate) fn directory(&self) -> &Path {
        &self.directory
    }

    /// Returns `true` if this is the client instance's login shell. Exiting it ends the connection.
    pub(crate) fn is_login(&self) -> bool {
        self.machine == MachineId::Instance && self.bash.is_login() && self.cmd.is_login()
    }

    /// Returns the variables that the shell passes to the programs it starts.
    pub(crate) fn exported(&self) -> Variables {
        match self.flavour {
            Flavour::Linux => self.bash.exported(),
            Flavour::Windows => self.cmd.exported(),
        }
    }

    /// Returns the name of a variable whose value contains `text`.
    pub(crate) fn variable_with(&self, text: &str) -> Option<&str> {
        let bash = (self.bash.variables.iter()).map(|(name, variable)| (name, &variable.value));
        let powershell = self.cmd.powershell.iter().flat_map(|it| &it.variables);
        let mut variables = bash.chain(&self.cmd.variables).chain(powershell);
        // Bash keeps the previous command's last argument in `_`.
        let (name, _) = variables.find(|(name, value)| *name != "_" && value.contains(text))?;
        Some(name)
    }

    /// Returns the state that the simulator has derived from the shell's environment variables.
    pub(crate) fn derived(&self) -> &Value {
        &self.derived
    }

    /// Removes a Bash variable, returning `true` if it was set.
    pub(crate) fn remove_variable(&mut self, name: &str) -> bool {
        self.bash.variables.remove(name).is_some()
    }

    /// Takes the child process's user name so that the caller can move it to the child. Only older
    /// saves stored this name on the shell, so any other shell returns `None`.
    pub(crate) fn take_program_user(&mut self) -> Option<String> {
        self.program_user.take()
    }

    /// Returns `true` if the shell is capturing output through `pipe`, or will resume reading from
    /// `pipe` when an active redirection ends.
    pub(crate) fn reads_from(&self, pipe: PipeId) -> bool {
        self.bash.captures(pipe)
            || self.cmd.captures(pipe)
            || self
                .saved_streams()
                .any(|streams| streams.input == Source::Pipe(pipe))
    }

    /// Records how a pipeline stage other than the last one ended, for `pipefail` and `PIPESTATUS`.
    pub(crate) fn record_stage_status(&mut self, process: u32, status: i32) {
        self.bash.stage_statuses.push((process, status));
    }

    /// Returns `true` if the shell will resume writing to `pipe` when an active redirection ends.
    pub(crate) fn will_write_to(&self, pipe: PipeId) -> bool {
        self.bash.feeds(pipe) || self.saved_streams().any(|streams| streams.writes_to(pipe))
    }

    /// Returns the streams that the shell will restore as its active redirections end.
    pub(crate) fn saved_streams(&self) -> impl Iterator<Item = &Streams> {
        self.bash.saved_streams().chain(self.cmd.saved_streams())
    }

    fn update_derived(&mut self, name: &str, value: &str, world: &dyn World) {
        world.variable_set(name, value, &mut self.derived);
    }

    /// Prints the blank line before cmd's next prompt, if one is pending. The line is skipped if
    /// the screen was just cleared.
    pub(crate) fn print_pending_newline(&mut self, console: &mut Console) {
        if !self.cmd.is_idle() {
            return;
        }
        let was_pending = std::mem::take(&mut self.newline_pending);
        if was_pending && !console.is_cleared() {
            console.print("\n");
        }
    }

    fn change_directory(
        &mut self,
        directory: &Path,
        context: &ProgramContext,
    ) -> Result<(), FileError> {
        let files = context.files();
        files.check_can_enter(directory, &context.user)?;
        self.directory = files.with_stored_case(directory);
        self.last_directory = None;
        Ok(())
    }

    /// Sets the exit status and reports the failed `command` as an event that lessons can match.
    /// This doesn't print an error message.
    fn reject(&mut self, command: &str, reason: Reason, status: i32, context: &mut ProgramContext) {
        self.status = status;
        context.reject(command, reason);
    }

    /// Shows a notice that `name` isn't simulated, and sets the exit status.
    fn report_unsupported(&mut self, name: &str, context: &mut ProgramContext) {
        self.status = context.report_unsupported(name);
    }

    /// Shows a notice that `name` is only available on the laptop, and sets the exit status.
    fn report_other_machine(&mut self, name: &str, context: &mut ProgramContext) {
        self.status = context.report_other_machine(name);
    }

    /// Returns `true` if `name` is a real command that the simulator doesn't implement.
    fn is_unsimulated(&self, name: &str) -> bool {
        is_unsupported(self.flavour, name)
    }
}
