//! Chooses the terminal for a command and gets it to the right prompt.

use std::rc::Rc;

use dojo_classroom::results::ReplayRunner;
use dojo_cluster::{hsm::Client, service::network::REGION};
use dojo_lab::lab::{Driver, FIRST_TERMINAL, Lab, Start, TerminalId};
use dojo_world::host::{Flavour, MachineId, Preset, Tool, World};

use super::{State, StepRun};
use crate::{
    Document, Place, Stop,
    document::{Command, Target},
    start::Setup,
};

const SECOND_TERMINAL: TerminalId = 2;
const LOCAL_TERMINAL: TerminalId = 3;

/// Takes shell commands while a tool occupies the step's own terminal.
const SPARE_TERMINAL: TerminalId = 4;

/// Keeps the rehearsal's HSM sessions apart from those of other processes that share a state file.
const CLIENT_BASE: u32 = 1 << 30;

impl State {
    pub fn new(setup: Setup, document: &Document) -> Self {
        let mut world = setup.world;
        // Runbooks take working AWS credentials for granted.
        world.cluster.grant_role();
        let mut lab = Lab::new(
            Start::sandbox(Preset::default(), world.instance.flavour, 0),
            None,
        );
        lab.set_world(world);
        lab.run_jobs_with(None);
        lab.collect_events();
        let mut state = Self {
            lab,
            offered: Rc::default(),
            unsimulated: None,
            undone: None,
            place: Place::First,
            terminal: FIRST_TERMINAL,
            source: Rc::clone(&document.source),
            assumes_path: setup.has_path,
            assumes_region: setup.has_region,
            aliases: setup.aliases,
            has_started_tool: false,
            timeouts: 0,
            passwords: Rc::new(setup.passwords),
            passphrase: None,
        };
        state.open_shell(if document.starts_locally() {
            MachineId::Laptop
        } else {
            MachineId::Instance
        });
        state
    }

    /// Replaces the runbook's own Region, IDs, and HSM IP addresses in `text` with the lab's.
    pub fn translate(&mut self, text: &str) -> String {
        self.aliases.translate(text, self.lab.world())
    }

    /// Returns the world as it would be after closing the rehearsal's terminals.
    pub fn closed_world(&self) -> World {
        let mut world = self.lab.world().clone();
        world.drop_lost_clients(|client| client.0 < CLIENT_BASE);
        world
    }

    /// Replaces whatever is in the current terminal with a new shell.
    pub(super) fn open_shell(&mut self, machine: MachineId) {
        let client = Client(CLIENT_BASE + self.terminal);
        self.lab.drop_lost_clients(|other| other != client);
        self.lab.open_shell_on(machine, self.terminal, client);
        if self.assumes_region
            || (!self.source.contains("aws configure")
                && self.lab.world().home_file(".aws/config").is_none())
        {
            let line = match self.lab.world().instance.flavour {
                Flavour::Linux => format!("export AWS_DEFAULT_REGION={REGION}"),
                Flavour::Windows => format!("set AWS_DEFAULT_REGION={REGION}"),
            };
            Driver::line(&self.lab, self.terminal, &line).finish(&mut self.lab);
        }
        if self.assumes_path {
            let line = match self.lab.world().instance.flavour {
                Flavour::Linux => "PATH=$PATH:/opt/cloudhsm/bin",
                Flavour::Windows => concat!(
                    r"set PATH=%PATH%;C:\Program Files\Amazon\CloudHSM;",
                    r"C:\Program Files\Amazon\CloudHSM\bin"
                ),
            };
            Driver::line(&self.lab, self.terminal, line).finish(&mut self.lab);
        }
    }

    fn switch_to(&mut self, terminal: TerminalId) {
        self.terminal = terminal;
        if self.lab.prompt(terminal).is_none() {
            self.open_shell(if terminal == LOCAL_TERMINAL {
                MachineId::Laptop
            } else {
                MachineId::Instance
            });
        }
    }

    fn runs_tool(&self, terminal: TerminalId) -> bool {
        self.lab
            .session(terminal)
            .is_some_and(|session| session.program() != "shell" && !session.is_at_shell())
    }
}

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Returns `false`, after reporting why, if there's nowhere to type `command`.
    pub(super) async fn route(&mut self, command: &Command, place: Place) -> Result<bool, Stop> {
        let own = match place {
            Place::First => FIRST_TERMINAL,
            Place::Second => SECOND_TERMINAL,
            Place::Local => LOCAL_TERMINAL,
        };
        let state = &mut *self.state;
        let stays = state.place == place && state.runs_tool(state.terminal);
        state.switch_to(if stays { state.terminal } else { own });
        state.place = place;
        match command.target {
            Target::Tool(tool) if !state.runs_tool(state.terminal) => {
                return self.find_tool(tool).await;
            }
            Target::Tool(_) | Target::Foreground => {}
            _ => {
                if state.runs_tool(state.terminal) {
                    state.switch_to(SPARE_TERMINAL);
                    if state.runs_tool(SPARE_TERMINAL) {
                        state.open_shell(MachineId::Instance);
                    }
                    self.outcome.note(
                        "An HSM tool was still open, so shell commands ran in another terminal.",
                    );
                }
                self.match_windows_prompt(command).await?;
            }
        }
        Ok(true)
    }

    async fn find_tool(&mut self, tool: Tool) -> Result<bool, Stop> {
        let running = self
            .state
            .lab
            .terminals()
            .find(|id| self.state.runs_tool(*id));
        if let Some(terminal) = running {
            self.state.terminal = terminal;
        } else if !self.state.has_started_tool {
            let line = start_command(tool, self.state.lab.world().instance.flavour);
            self.outcome
                .note("The runbook doesn't start the HSM tool, so the rehearsal tried to.");
            self.enter(line, line).await?;
        }
        let is_running = self.state.runs_tool(self.state.terminal);
        if !is_running {
            self.report_failure(
                "This command is for an HSM tool, but the tool isn't running.".into(),
                false,
            );
        }
        Ok(is_running)
    }

    async fn match_windows_prompt(&mut self, command: &Command) -> Result<(), Stop> {
        match (
            command.target,
            self.session()
                .is_some_and(|session| session.is_at_powershell()),
        ) {
            (Target::PowerShell, false) => self.enter("powershell", "powershell").await?,
            (Target::Cmd, true) => {
                self.enter("exit", "exit").await?;
            }
            _ => {}
        }
        // Writers use `C:\>` to mean any directory.
        let current = self
            .session()
            .and_then(|session| session.directory(self.state.lab.world()));
        if let Some(directory) = &command.directory
            && !directory.ends_with(":\\")
            && command.directory != current
        {
            let line = format!("cd \"{directory}\"");
            self.enter(&line, &line).await?;
        }
        Ok(())
    }
}

const fn start_command(tool: Tool, flavour: Flavour) -> &'static str {
    match (flavour, tool) {
        (Flavour::Linux, Tool::Cmu) => {
            "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"
        }
        (Flavour::Linux, Tool::Kmu) => "/opt/cloudhsm/bin/key_mgmt_util",
        (Flavour::Linux, _) => "/opt/cloudhsm/bin/cloudhsm-cli interactive",
        (Flavour::Windows, Tool::Cmu) => concat!(
            r#""C:\Program Files\Amazon\CloudHSM\cloudhsm_mgmt_util.exe" "#,
            r"C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg"
        ),
        (Flavour::Windows, Tool::Kmu) => r#""C:\Program Files\Amazon\CloudHSM\key_mgmt_util.exe""#,
        (Flavour::Windows, _) => {
            r#""C:\Program Files\Amazon\CloudHSM\bin\cloudhsm-cli.exe" interactive"#
        }
    }
}
