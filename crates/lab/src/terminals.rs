//! Opening and closing a lab's terminals, and passing input to the programs that run in them.

use dojo_base::{
    console::{Console, EditRequest, Effect, Prompt, PromptKind},
    event::ToolEvent,
    program::{InputKind, Waiting},
    text::{self, Meaning, Text},
};
use dojo_cluster::{cloudhsm_cli::Environment, hsm::Client};
use dojo_machine::MachineId;
use dojo_world::{Session, Tool, World};

use super::{
    FIRST_TERMINAL, Input, Lab, RecordedInput, TerminalId, copy_mistakes::copy_mistake,
    state::State, typing_mistakes::typing_mistakes,
};
use crate::course::InputSource;

/// The maximum length of an undo label, in characters.
const LABEL_MAX: usize = 80;

pub(super) const CONNECT_LABEL: &str = "Connect to the client instance";

impl Lab {
    /// Returns the processes running in a terminal, or `None` if the terminal isn't open.
    pub fn session(&self, terminal: TerminalId) -> Option<&Session> {
        self.state.sessions.get(&terminal)
    }

    /// Returns the IDs of the open terminals in ascending order.
    pub fn terminals(&self) -> impl Iterator<Item = TerminalId> {
        self.state.sessions.keys().copied()
    }

    /// Returns a terminal's current prompt, or `None` while a program is busy.
    pub fn prompt(&self, terminal: TerminalId) -> Option<Prompt> {
        self.session(terminal)?.prompt(&self.state.world)
    }

    /// Returns the file being edited in this terminal, or `None` if no editor is open.
    pub fn editing(&self, terminal: TerminalId) -> Option<EditRequest> {
        self.session(terminal)?.edit_request(&self.state.world)
    }

    /// Returns `true` if a program in `terminal` has the file at `path` open in the editor.
    pub(super) fn is_editing(&self, terminal: TerminalId, machine: MachineId, path: &str) -> bool {
        self.machine_of(terminal) == machine
            && self.editing(terminal).is_some_and(|open| open.path == path)
    }

    /// Returns the machine that `terminal` is logged in to.
    pub fn machine_of(&self, terminal: TerminalId) -> MachineId {
        if self
            .session(terminal)
            .is_some_and(|session| session.is_connected())
        {
            MachineId::Instance
        } else {
            MachineId::Laptop
        }
    }

    /// Returns the text that would be echoed if `line` were entered in `terminal`, with any
    /// passwords tagged. It's empty if the terminal has no prompt or hides its input.
    pub fn echo(&self, terminal: TerminalId, line: &str) -> Text {
        match self.session(terminal) {
            Some(session) if self.prompt(terminal).is_some() => {
                let typed = session.typed_passwords(line, self.world());
                let echo = session.echo(line, self.world());
                if typed.is_empty() || echo.is_empty() {
                    visible(echo)
                } else {
                    visible(Text::typed(line, typed.into_iter().map(|it| it.range)))
                }
            }
            _ => Text::default(),
        }
    }

    /// Stores the editor's unsaved text in the lab. Shorthand for [`Input::Draft`].
    pub fn store_draft(&mut self, terminal: TerminalId, text: String) {
        self.apply(self.world().clock, terminal, Input::Draft(text));
    }

    /// Returns the tab completions for a partially typed line.
    pub fn complete(&self, terminal: TerminalId, line: &str) -> Vec<String> {
        self.session(terminal).map_or_else(Vec::new, |session| {
            session.complete(line, &self.state.world)
        })
    }

    /// Opens a terminal that runs CMU without a shell. Shorthand for [`Lab::open_tool`] with no
    /// environment variables.
    pub fn open_cmu(
        &mut self,
        terminal: TerminalId,
        client: Client,
        args: &[String],
    ) -> Vec<Effect> {
        self.open_tool(terminal, client, Tool::Cmu, args, Environment::default())
    }

    /// Opens a terminal that runs a tool without a shell. The front end serves the tool's file
    /// requests, and `client` identifies the process that owns the tool's HSM sessions.
    ///
    /// If the tool needs no input, it has exited by the time this returns, and the last effect is
    /// its exit status.
    pub fn open_tool(
        &mut self,
        terminal: TerminalId,
        client: Client,
        tool: Tool,
        args: &[String],
        environment: Environment,
    ) -> Vec<Effect> {
        let mut console = Console::default();
        self.state.world.real_time = self.real_time;
        let session = Session::standalone(
            tool,
            client,
            args,
            environment,
            &mut self.state.world,
            &mut console,
        );
        self.state.world.real_time = None;
        self.state.sessions.insert(terminal, session);
        self.finish_input(terminal, console, InputSource::Other)
    }

    /// Opens a terminal with a shell on the client instance. `client` identifies the process that
    /// owns the terminal's HSM sessions.
    pub fn open_shell_as(&mut self, terminal: TerminalId, client: Client) {
        self.open_shell_on(MachineId::Instance, terminal, client);
    }

    /// Like [`Lab::open_shell_as`], on either machine.
    pub fn open_shell_on(&mut self, machine: MachineId, terminal: TerminalId, client: Client) {
        let session = Session::shell(client, machine, &self.state.world);
        self.state.sessions.insert(terminal, session);
    }

    /// Opens a new terminal with [`Input::OpenTerminal`] and returns its ID.
    pub fn open_shell(&mut self) -> TerminalId {
        let id = self.next_terminal();
        self.apply(self.world().clock, id, Input::OpenTerminal);
        id
    }

    /// Returns the ID that [`Lab::open_shell`] will use next.
    pub fn next_terminal(&self) -> TerminalId {
        // The addition never saturates, because `State::is_valid` limits the IDs in a saved lab.
        self.terminals()
            .last()
            .map_or(FIRST_TERMINAL, |last| last.saturating_add(1))
    }

    pub(super) fn open_terminal(&mut self, id: TerminalId) {
        if self.session(id).is_some() {
            return;
        }

        let connected = self
            .session(FIRST_TERMINAL)
            .is_some_and(|session| session.is_connected());
        let machine = if (connected && !self.is_runbook_practice()) || self.start.lesson.is_none() {
            MachineId::Instance
        } else {
            MachineId::Laptop
        };
        self.state
            .sessions
            .insert(id, Session::shell(Client(id), machine, &self.state.world));
        self.record(id, RecordedInput::Open(machine));
    }

    /// Routes a line from a lesson's solution. Returns the terminal that should receive it, and the
    /// line without its prefix.
    ///
    /// `$ ` marks a command for a shell on the client instance, and `> ` marks an answer to a
    /// program that's running there. If `terminal` can't take the line, for example because it's
    /// running an HSM tool, the line goes to another terminal. For a command, a new terminal is
    /// opened if necessary. `>> ` marks a line for an HSM tool in another terminal. A line without
    /// a prefix always goes to `terminal`.
    ///
    /// Returns `None` if the line is for a program that isn't running.
    pub fn route_line<'a>(
        &mut self,
        terminal: TerminalId,
        line: &'a str,
    ) -> Option<(TerminalId, &'a str)> {
        if let Some(rest) = line.strip_prefix(">> ") {
            let others = self
                .terminals()
                .filter(|&id| id != terminal && self.runs_tool(id));
            return Some((others.last()?, rest));
        }
        let (is_answer, rest) = match line.split_at_checked(2) {
            Some(("$ ", rest)) => (false, rest),
            Some(("> ", rest)) => (true, rest),
            _ => return Some((terminal, line)),
        };
        let accepts_line = |id: &TerminalId| {
            let Some(session) = self.session(*id) else {
                return false;
            };
            // On the local computer, only OpenSSL takes scripted answers.
            if !session.is_connected() && session.program() != "openssl" {
                return false;
            }
            let is_idle = session.is_at_shell() && session.input_kind() == Some(InputKind::Command);
            // A command needs an idle shell, and an answer needs a running program.
            !self.runs_tool(*id) && is_idle != is_answer
        };

        // Try `terminal` first and then the others from newest to oldest, because an answer is
        // most likely meant for the most recently started program.
        let open_terminals: Vec<_> = self.terminals().collect();
        let target = [terminal]
            .into_iter()
            .chain(open_terminals.into_iter().rev())
            .find(accepts_line);
        match target {
            Some(id) => Some((id, rest)),
            None if is_answer => None,
            None => Some((self.open_shell(), rest)),
        }
    }

    fn runs_tool(&self, terminal: TerminalId) -> bool {
        self.session(terminal)
            .is_some_and(|session| !session.logins(self.world().cluster.current()).is_empty())
    }

    /// Returns `true` if the current step starts with a shell command, but an HSM tool occupies the
    /// only terminal.
    pub fn needs_second_terminal(&self) -> bool {
        let first_line = self.current_step().and_then(|step| step.solution.first());
        first_line.is_some_and(|line| line.starts_with("$ "))
            && self.terminals().count() == 1
            && self.runs_tool(FIRST_TERMINAL)
            && self.situation(FIRST_TERMINAL).is_none()
    }

    /// Closes `terminal`, unless it's the first terminal. Shorthand for [`Input::CloseTerminal`].
    pub fn close_shell(&mut self, terminal: TerminalId) {
        self.apply(self.world().clock, terminal, Input::CloseTerminal);
    }

    pub(super) fn close_terminal(&mut self, terminal: TerminalId) {
        if terminal == FIRST_TERMINAL {
            return;
        }
        self.asking.cancel(terminal);
        if let Some(closed) = self.state.sessions.remove(&terminal) {
            self.drop_lost_clients(|client| client != closed.client());
            self.recheck_checkpoints();
            self.record(terminal, RecordedInput::Close);
        }
    }

    /// Ends the HSM sessions of every client for which `alive` returns `false`. Sessions that
    /// simulate a login from another machine ([`Client::ELSEWHERE`]) always stay open.
    pub fn drop_lost_clients(&mut self, alive: impl Fn(Client) -> bool) {
        self.state.world.drop_lost_clients(alive);
    }

    /// Mistakes are found in the `recorded` form of a line, so that a replay finds the same ones.
    pub(super) fn pass_to_program(
        &mut self,
        id: TerminalId,
        input: Input,
        echo: Option<Text>,
        recorded: &str,
        console: &mut Console,
    ) {
        self.snapshot_before_command(id, &input);
        self.count_line(id, &input);

        let job = self
            .awaited_job(id)
            .filter(|_| matches!(input, Input::Tick));
        let input = match (job, self.run_job) {
            (Some(job), Some(run)) => {
                let output = run(&job);
                Input::Job(job, output)
            }
            _ => input,
        };
        if let Input::Job(job, output) = &input {
            self.record_job_output(job, output);
        }

        let State {
            world, sessions, ..
        } = &mut self.state;
        let Some(session) = sessions.get_mut(&id) else {
            return;
        };
        let prompt = session.prompt(world);
        world.certificates.clone_from(&self.certificates);
        world.real_time = self.real_time;
        let had_token = has_token(session, world);
        session.pause_between_commands(self.lesson.is_some() || self.record.is_some());
        console.replace_record(self.record.take());
        console.reports_files = (self.lesson.as_ref()).is_some_and(|it| it.watches("file-named"));

        match input {
            Input::Line(_) | Input::Show(_) if prompt.is_none() => {
                console.notice("The program is still running, so your input was ignored.");
            }
            Input::Line(line) | Input::Show(line) => {
                let line = first_line(&line);
                let newline = prompt.is_some_and(|prompt| prompt.echoes());
                if let Some(text) = echo {
                    console.emit(Effect::Typed { text, newline });
                }
                if self.lesson.is_some() || self.events.is_some() {
                    for mistake in typing_mistakes(recorded, session, world) {
                        console.report(mistake);
                    }
                    if let Some(mistake) = copy_mistake(recorded, session, world) {
                        console.report(ToolEvent::Miscopied { mistake });
                    }
                }
                session.line(line, world, console);
            }
            Input::Interrupt => {
                console.emit(Effect::Typed {
                    text: Text::of(Meaning::Typed, "^C"),
                    newline: true,
                });
                session.interrupt(world, console);
            }
            Input::EndOfInput if prompt.is_some() => {
                console.emit(Effect::Typed {
                    text: Text::default(),
                    newline: false,
                });
                session.end_of_input(world, console);
            }
            Input::Tick => session.tick(world, console),
            Input::Job(job, output) => session.deliver_job_output(&job, output, world, console),
            Input::Connect => session.connect(world, console),
            Input::File(file)
                if matches!(
                    session.waiting(world),
                    Some(Waiting::File(_) | Waiting::Editor(_))
                ) =>
            {
                session.deliver_file(file, world, console);
            }
            _ => {}
        }

        self.run_remaining_commands(id, console);
        self.unlabel_look_alikes(console);
        self.record = console.replace_record(None);
        self.state.world.certificates = None;
        self.state.world.real_time = None;
        let lacks_token = |session| !has_token(session, self.world());
        if had_token && self.session(id).is_some_and(lacks_token) {
            console.report(ToolEvent::TokenGone);
        }
    }

    /// Returns the effect that tells the front end what a terminal is waiting for. If the lab runs
    /// cryptographic jobs itself, a pending job is deferred to the next tick, so that the front end
    /// can first display output and handle Ctrl-C.
    pub(super) fn waiting_effect(&self, id: TerminalId) -> Option<Effect> {
        match self.state.waiting_effect(id) {
            Some(Effect::RunJob(_)) if self.run_job.is_some() => {
                Some(Effect::WakeAt(self.state.world.clock))
            }
            effect => effect,
        }
    }

    /// Takes an undo snapshot if this input starts a command or interrupts a program. Answers to a
    /// command's prompts don't get their own snapshots, so the command is undone as a whole.
    fn snapshot_before_command(&mut self, id: TerminalId, input: &Input) {
        let Some(session) = self.session(id).filter(|session| !session.is_standalone()) else {
            return;
        };
        let in_shell = session.is_at_shell();
        let at_command = self
            .prompt(id)
            .is_some_and(|prompt| prompt.kind == PromptKind::Command);
        let label = match input {
            Input::Line(line) | Input::Show(line) if at_command && !line.trim().is_empty() => {
                self.undo_label(id, line)
            }
            Input::EndOfInput if at_command => "Ctrl-D".to_owned(),
            Input::Connect if at_command => CONNECT_LABEL.to_owned(),
            // Undoing the Ctrl-C for an unsaved program would only cause another.
            Input::Interrupt if !in_shell && !self.has_unsaved_program(id) => "Ctrl-C".to_owned(),
            _ => return,
        };
        self.push_undo(label, Some(id));
        self.failures.start_command();
    }

    fn undo_label(&self, id: TerminalId, line: &str) -> String {
        let label = self.echo(id, line).masked().plain();
        let label = self.passwords.mask(&label);
        if label.trim() == dojo_base::text::MASK {
            "(a password)".to_owned()
        } else if label.chars().count() > LABEL_MAX {
            label.chars().take(LABEL_MAX - 1).chain(['…']).collect()
        } else {
            label
        }
    }
}

/// Returns `true` if any HSM holds a quorum token for `session`'s client.
fn has_token(session: &Session, world: &World) -> bool {
    world
        .cluster
        .current()
        .nodes()
        .iter()
        .any(|node| node.hsm().tokens_of(session.client()).next().is_some())
}

/// Returns the text before the first line break. Anything that the front end submits after that is
/// ignored.
pub(super) fn first_line(line: &str) -> &str {
    line.split('\n').next().unwrap_or_default()
}

pub(super) fn visible(text: Text) -> Text {
    let mut escaped = Text::default();
    for span in text.0 {
        escaped = escaped.with(span.meaning, text::escape_control(&span.text));
    }
    escaped
}
