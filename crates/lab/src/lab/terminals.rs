//! The terminals of a lab: opening and closing them, and passing input to their programs.

use dojo_base::{
    console::{Console, Editing, Effect, Prompt, PromptKind},
    event::ToolEvent,
    program::{InputKind, Waiting},
    text,
    text::{Meaning, Text},
};
use dojo_cluster::{cloudhsm_cli::Environment, hsm::Client};

use super::{
    Done, FIRST_TERMINAL, Input, Lab, TerminalId, state::State, typing_mistakes::typing_mistakes,
};
use crate::{
    course::Cause,
    host::{MachineId, Session, Tool, World},
};

/// Characters of a label of a command.
const LABEL_MAX: usize = 80;

impl Lab {
    /// Returns the session of a terminal: its stack of programs.
    pub fn session(&self, terminal: TerminalId) -> Option<&Session> {
        self.state.sessions.get(&terminal)
    }

    /// Returns the numbers of the terminals, in rising order.
    pub fn terminals(&self) -> impl Iterator<Item = TerminalId> {
        self.state.sessions.keys().copied()
    }

    /// Returns the prompt of a terminal; `None` while a program is busy.
    pub fn prompt(&self, terminal: TerminalId) -> Option<Prompt> {
        self.session(terminal)?.prompt(&self.state.world)
    }

    /// Returns the file that a program of a terminal has opened in the editor of the front end.
    pub fn editing(&self, terminal: TerminalId) -> Option<Editing> {
        self.session(terminal)?.editing(&self.state.world)
    }

    /// Applies [`Input::Draft`].
    pub fn keep_draft(&mut self, terminal: TerminalId, text: String) {
        self.apply(self.world().clock, terminal, Input::Draft(text));
    }

    /// Returns the completions of a line that is being typed.
    pub fn complete(&self, terminal: TerminalId, line: &str) -> Vec<String> {
        self.session(terminal).map_or_else(Vec::new, |session| {
            session.complete(line, &self.state.world)
        })
    }

    /// Opens a terminal with the management utility and no shell, started with `args`. Its files are those of the front
    /// end. `client` names the process that holds its device sessions.
    pub fn open_cmu(
        &mut self,
        terminal: TerminalId,
        client: Client,
        args: &[String],
    ) -> Vec<Effect> {
        self.open_tool(terminal, client, Tool::Cmu, args, Environment::default())
    }

    /// Opens a terminal with a tool and no shell, started with `args` and environment variables. One that has nothing
    /// to ask has ended already; the last effect is its exit status then.
    pub fn open_tool(
        &mut self,
        terminal: TerminalId,
        client: Client,
        tool: Tool,
        args: &[String],
        environment: Environment,
    ) -> Vec<Effect> {
        let mut console = Console::default();
        let opened = Session::alone(
            tool,
            client,
            args,
            environment,
            &mut self.state.world,
            &mut console,
        );
        self.state.sessions.insert(terminal, opened);
        self.finish_input(terminal, console, Cause::Other)
    }

    /// Opens a terminal with a shell on the client instance. `client` names the process that holds its device sessions.
    pub fn open_shell_of(&mut self, terminal: TerminalId, client: Client) {
        let session = Session::shell(client, MachineId::Instance, &self.state.world);
        self.state.sessions.insert(terminal, session);
    }

    /// Applies [`Input::OpenTerminal`] to the next free terminal, and returns its number.
    pub fn open_shell(&mut self) -> TerminalId {
        // Saved numbers are far below the largest one (`State::is_sound`).
        let id = self
            .terminals()
            .last()
            .map_or(FIRST_TERMINAL, |last| last.saturating_add(1));
        self.apply(self.world().clock, id, Input::OpenTerminal);
        id
    }

    pub(super) fn open_terminal(&mut self, id: TerminalId) {
        if self.session(id).is_some() {
            return;
        }
        let connected = self
            .session(FIRST_TERMINAL)
            .is_some_and(|session| session.is_connected());
        let machine = if connected || self.start.lesson.is_none() {
            MachineId::Instance
        } else {
            MachineId::Laptop
        };
        self.state
            .sessions
            .insert(id, Session::shell(Client(id), machine, &self.state.world));
        self.record(id, Done::Open(machine));
    }

    /// Returns where a line of a lesson is typed while the learner is at `terminal`, and the line without its mark.
    /// `$ ` marks a command for a shell of the client instance, and `> ` an answer to a program that runs there. While
    /// a tool has this terminal, both go to another one, which is opened if there is none. `None` for an answer that no
    /// program waits for.
    pub fn place_line<'a>(
        &mut self,
        terminal: TerminalId,
        line: &'a str,
    ) -> Option<(TerminalId, &'a str)> {
        let (is_answer, rest) = match line.split_at_checked(2) {
            Some(("$ ", rest)) => (false, rest),
            Some(("> ", rest)) => (true, rest),
            _ => return Some((terminal, line)),
        };
        let is_meant = |id: &TerminalId| {
            let Some(session) = self.session(*id).filter(|session| session.is_connected()) else {
                return false;
            };
            let is_tool = !session.logins(self.world()).is_empty();
            let is_free = session.is_at_shell() && session.input_kind() == Some(InputKind::Command);
            !is_tool && is_free != is_answer
        };
        // Of several programs that ask something, the one in the newest terminal was started last.
        let others: Vec<_> = self.terminals().collect();
        let found = [terminal]
            .into_iter()
            .chain(others.into_iter().rev())
            .find(is_meant);
        match found {
            None if is_answer => None,
            found => Some((found.unwrap_or_else(|| self.open_shell()), rest)),
        }
    }

    /// Applies [`Input::CloseTerminal`].
    pub fn close_shell(&mut self, terminal: TerminalId) {
        self.apply(self.world().clock, terminal, Input::CloseTerminal);
    }

    pub(super) fn close_terminal(&mut self, terminal: TerminalId) {
        if terminal == FIRST_TERMINAL {
            return;
        }
        if let Some(closed) = self.state.sessions.remove(&terminal) {
            self.drop_lost_clients(|client| client != closed.client());
            self.record(terminal, Done::Close);
        }
    }

    /// Ends the device sessions of clients that are not `alive`. Those from elsewhere stay.
    pub fn drop_lost_clients(&mut self, alive: impl Fn(Client) -> bool) {
        self.state.world.drop_lost_clients(alive);
    }

    /// Passes an input to the topmost program of a terminal.
    pub(super) fn pass_to_program(&mut self, id: TerminalId, input: Input, console: &mut Console) {
        self.snapshot_before_command(id, &input);
        self.count_line(id, &input);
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
        match input {
            Input::Line(_) | Input::Show(_) if prompt.is_none() => {
                console.notice("The program is still running, so your input was ignored.");
            }
            Input::Line(line) | Input::Show(line) => {
                let line = first_line(&line);
                let newline = prompt.is_some_and(|prompt| prompt.echoes());
                console.ask(Effect::Typed {
                    text: visible(session.echo(line, world)),
                    newline,
                });
                if self.lesson.is_some() {
                    typing_mistakes(line, session, world)
                        .into_iter()
                        .for_each(|slip| console.report(slip));
                }
                session.line(line, world, console);
            }
            Input::Interrupt => {
                console.ask(Effect::Typed {
                    text: Text::of(Meaning::Typed, "^C"),
                    newline: true,
                });
                session.interrupt(world, console);
            }
            Input::EndOfInput if prompt.is_some() => {
                console.ask(Effect::Typed {
                    text: Text::default(),
                    newline: false,
                });
                session.end_of_input(world, console);
            }
            Input::Tick => match (self.run_job, session.waiting(world)) {
                (Some(run), Some(Waiting::Job(job))) => {
                    session.job(&job, run(&job), world, console);
                }
                _ => session.tick(world, console),
            },
            Input::Job(job, answer) => session.job(&job, answer, world, console),
            Input::Connect => session.connect(world, console),
            Input::File(file)
                if matches!(
                    session.waiting(world),
                    Some(Waiting::File(_) | Waiting::Editor(_))
                ) =>
            {
                session.file(file, world, console);
            }
            _ => {}
        }
        world.certificates = None;
        world.real_time = None;
        if had_token && !has_token(session, world) {
            console.report(ToolEvent::TokenGone);
        }
    }

    /// Returns the effect for what a terminal waits for. A job that the lab itself runs is done in the next turn, so
    /// that the front end can show what was printed, and hears Ctrl-C.
    pub(super) fn waiting(&self, id: TerminalId) -> Option<Effect> {
        match self.state.waiting(id) {
            Some(Effect::RunJob(_)) if self.run_job.is_some() => {
                Some(Effect::WakeAt(self.state.world.clock))
            }
            waiting => waiting,
        }
    }

    /// Takes a snapshot before a command, so that the whole command can be undone.
    fn snapshot_before_command(&mut self, id: TerminalId, input: &Input) {
        let Some(session) = self.session(id).filter(|session| !session.has_no_shell()) else {
            return;
        };
        let in_shell = session.is_at_shell();
        let at_command = self
            .prompt(id)
            .is_some_and(|prompt| prompt.kind == PromptKind::Command);
        let label = match input {
            Input::Line(line) | Input::Show(line) if at_command && !line.trim().is_empty() => {
                self.label(id, line)
            }
            Input::EndOfInput if at_command => "Ctrl-D".to_owned(),
            Input::Connect if at_command => "Connect to the client instance".to_owned(),
            Input::Interrupt if !in_shell => "Ctrl-C".to_owned(),
            _ => return,
        };
        self.push_undo(label);
    }

    /// Returns the label of a command: the line with secrets masked, shortened.
    fn label(&self, id: TerminalId, line: &str) -> String {
        let echo = self
            .session(id)
            .map_or_else(Text::default, |session| session.echo(line, self.world()));
        let shown = visible(echo).masked().plain();
        match shown.chars().count() > LABEL_MAX {
            true => shown.chars().take(LABEL_MAX - 1).chain(['…']).collect(),
            false => shown,
        }
    }
}

/// Returns true if an HSM has a quorum token of this terminal.
fn has_token(session: &Session, world: &World) -> bool {
    world
        .cluster
        .nodes()
        .iter()
        .any(|node| node.hsm().tokens_of(session.client()).next().is_some())
}

/// Returns the text before the first line break. A submitted line ends there, even if a front end passes on more.
pub(super) fn first_line(line: &str) -> &str {
    line.split('\n').next().unwrap_or_default()
}

/// Makes the control characters of echoed text visible.
fn visible(text: Text) -> Text {
    let spans = text.0.into_iter();
    spans.fold(Text::default(), |shown, span| {
        shown.with(span.meaning, text::visible(&span.text))
    })
}
