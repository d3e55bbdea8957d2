//! Runs an HSM tool directly against a `World` (the simulated environment), with no lab or shell.

use dojo_base::{
    console::{Console, Effect},
    event::{Rejection, ToolEvent},
    program::{FileFailure, FileRequest, Waiting},
};
use dojo_cluster::{cloudhsm_cli::Environment, hsm::Client};
use dojo_world::{ClientFiles, Session, Tool, World};

use crate::{read_instance_file, run_job};

/// A running HSM tool. It borrows the `World` for each call, so several tools can share a cluster.
#[derive(Clone)]
pub struct StandaloneTool {
    session: Session,
    /// The output since the last call to [`Self::take_printed`], including prompts.
    pub printed: String,
    pub events: Vec<ToolEvent>,
    /// The tool's exit status, or `None` while it's still running.
    pub exit_status: Option<i32>,
}

impl StandaloneTool {
    /// Starts CMU with the client instance's configuration file.
    pub fn start_cmu(client: Client, world: &mut World) -> Self {
        let config = world.instance.cmu_config().to_owned();
        Self::launch(Tool::Cmu, client, &[config], world)
    }

    /// Starts CloudHSM CLI in interactive mode.
    pub fn start_cli(client: Client, world: &mut World) -> Self {
        Self::launch(Tool::Cli, client, &["interactive".to_owned()], world)
    }

    fn launch(tool: Tool, client: Client, arguments: &[String], world: &mut World) -> Self {
        let mut console = Console::default();
        let environment = Environment::default();
        let session =
            Session::standalone(tool, client, arguments, environment, world, &mut console);
        Self::from_session(session, world, console)
    }

    /// Wraps a newly started session and runs it to the first prompt. `console` holds the session's
    /// output so far.
    pub fn from_session(session: Session, world: &mut World, console: Console) -> Self {
        let mut tool = Self {
            session,
            printed: String::new(),
            events: Vec::new(),
            exit_status: None,
        };
        tool.run_to_prompt(world, console);
        tool
    }

    /// Types a line and runs the tool until its next prompt.
    pub fn enter(&mut self, world: &mut World, line: &str) {
        self.with_session(world, |session, world, console| {
            session.line(line, world, console);
        });
    }

    /// Calls `action` on the session, then runs the tool until its next prompt.
    pub fn with_session(
        &mut self,
        world: &mut World,
        action: impl FnOnce(&mut Session, &mut World, &mut Console),
    ) {
        let mut console = Console::default();
        action(&mut self.session, world, &mut console);
        self.run_to_prompt(world, console);
    }

    /// Handles timers, file requests, and jobs until the tool prompts for input or exits.
    fn run_to_prompt(&mut self, world: &mut World, mut console: Console) {
        loop {
            match self.session.waiting(world) {
                Some(Waiting::Time(due)) => {
                    world.clock = world.clock.max(due);
                    self.session.tick(world, &mut console);
                }
                Some(Waiting::File(FileRequest::Read { path })) => {
                    let contents = read_instance_file(world, &path);
                    self.session.deliver_file(contents, world, &mut console);
                }
                Some(Waiting::File(FileRequest::Digest { path, hash })) => {
                    let digest = read_instance_file(world, &path).map(|bytes| hash.digest(&bytes));
                    self.session.deliver_file(digest, world, &mut console);
                }
                Some(Waiting::File(FileRequest::Write { path, bytes })) => {
                    let result = if path.starts_with('/') {
                        Err(FileFailure)
                    } else {
                        let files = &mut world.instance.files;
                        let target = files.style().path(&path);
                        files
                            .write(&target, bytes, "root", world.clock)
                            .map(|_| Vec::new())
                            .map_err(|_| FileFailure)
                    };
                    self.session.deliver_file(result, world, &mut console);
                }
                Some(Waiting::Job(job)) => {
                    self.session
                        .deliver_job_output(&job, run_job(&job), world, &mut console);
                }
                _ => break,
            }
        }

        self.events.extend(console.take_events());
        for effect in console.into_effects() {
            match effect {
                Effect::Print(text) => self.printed += &text.plain(),
                Effect::Exit(status) => self.exit_status = Some(status),
                _ => {}
            }
        }
        self.printed += &self.prompt(world);
    }

    /// Returns the current prompt, or an empty string if the tool has exited.
    pub fn prompt(&self, world: &World) -> String {
        self.session
            .prompt(world)
            .map_or_else(String::new, |prompt| prompt.text)
    }

    pub fn take_printed(&mut self) -> String {
        std::mem::take(&mut self.printed)
    }

    pub fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.events.iter().filter_map(|event| match event {
            ToolEvent::CommandRejected(rejection) => Some(rejection),
            _ => None,
        })
    }

    pub fn session(&self) -> &Session {
        &self.session
    }
}
