//! Chooses the terminal for a command and gets it to the right prompt.

use std::rc::Rc;

use dojo_cluster::{cloudhsm_cli, cmu, hsm::Client, kmu, service::network::REGION};
use dojo_lab::{Driver, FIRST_TERMINAL, ReplayRunner, TerminalId};
use dojo_machine::{Flavour, MachineId};
use dojo_world::Tool;

use super::{State, StepRun};
use crate::{
    Place, Source, Stop,
    document::{Command, Target, resembles_tool_command},
};

const SECOND_TERMINAL: TerminalId = 2;
const LOCAL_TERMINAL: TerminalId = 3;

/// Takes shell commands while a tool occupies the step's own terminal.
const SPARE_TERMINAL: TerminalId = 4;

/// Keeps the rehearsal's HSM sessions apart from those of other processes that share a state file.
pub(super) const CLIENT_BASE: u32 = 1 << 30;

impl State {
    /// Replaces whatever is in the current terminal with a new shell.
    pub(super) fn open_shell(&mut self, machine: MachineId) {
        let client = Client(CLIENT_BASE + self.terminal);
        self.lab.drop_lost_clients(|other| other != client);
        self.lab.open_shell_on(machine, self.terminal, client);
        let flavour = self.lab.world().instance.flavour;
        let mut lines = Vec::new();
        if self.read_as == Source::BashScript {
            let sudo = if self.launch.is_root { "sudo " } else { "" };
            lines.push(format!("{sudo}bash"));
        } else if self.read_as != Source::Runbook && self.is_linux() {
            lines.push("set +H".to_owned());
        }
        if self.assumes_region
            || (!self.source.contains("aws configure")
                && self.lab.world().home_file(".aws/config").is_none())
        {
            lines.push(match flavour {
                Flavour::Linux => format!("export AWS_DEFAULT_REGION={REGION}"),
                Flavour::Windows => format!("set AWS_DEFAULT_REGION={REGION}"),
            });
        }
        if self.assumes_path {
            lines.push(path_command(flavour).to_owned());
        }
        let launch = Rc::clone(&self.launch);
        lines.extend(launch.exports(flavour).map(|line| self.translate(&line)));
        if let Some(options) = regex!(r"^#!\S+sh +(-[aeufxE]+)\b").captures(&self.source) {
            lines.push(format!("set {}", &options[1]));
        }
        for line in lines {
            Driver::line(&self.lab, self.terminal, &line).finish(&mut self.lab);
        }
        if self.read_as == Source::BashScript {
            let arguments: Vec<_> = launch
                .arguments
                .iter()
                .map(|it| self.translate(it))
                .collect();
            let name = Some(&*launch.name).filter(|it| !it.is_empty());
            self.lab
                .feed_script(self.terminal, name.unwrap_or("script.sh"), &arguments);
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

    /// Returns the HSM tool that's reading the current terminal.
    pub(super) fn open_tool(&self) -> Option<Tool> {
        match self.lab.session(self.terminal)?.program() {
            cloudhsm_cli::PROGRAM => Some(Tool::Cli),
            cmu::PROGRAM => Some(Tool::Cmu),
            kmu::PROGRAM => Some(Tool::Kmu),
            _ => None,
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
        let target = self.target_of(command);
        let state = &mut *self.state;
        let stays = state.place == place && state.runs_tool(state.terminal);
        state.switch_to(if stays { state.terminal } else { own });
        state.place = place;
        match target {
            Target::Tool(tool) if !state.runs_tool(state.terminal) => {
                return self.find_tool(tool).await;
            }
            // These would close the shell, or fail for the same reason that the tool isn't running.
            Target::Foreground
                if !state.runs_tool(state.terminal)
                    && ["quit", "exit", "logout"]
                        .contains(&command.words().next().unwrap_or_default())
                    && state.has_missed_tool =>
            {
                self.report_no_tool();
                return Ok(false);
            }
            Target::Tool(_) | Target::Foreground => {}
            _ => {
                if state.runs_tool(state.terminal) {
                    state.switch_to(SPARE_TERMINAL);
                    if state.runs_tool(SPARE_TERMINAL) {
                        state.open_shell(MachineId::Instance);
                    }
                    self.report_open_tool();
                }
                self.match_windows_prompt(command).await?;
            }
        }
        Ok(true)
    }

    /// A block that starts with an unfamiliar name is meant for the shell, even if an earlier block
    /// left a tool open, unless the name looks like a mistyped tool command.
    pub(super) fn target_of(&self, command: &Command) -> Target {
        let mut words = command.text.split_whitespace();
        let name = words.next().unwrap_or_default();
        let is_for_tool = resembles_tool_command(name)
            || name.contains(char::is_uppercase)
            || (["list", "create", "delete", "activate"].contains(&name)
                && words.next().is_none_or(resembles_tool_command));
        match command.target {
            _ if self.state.functions.contains_key(name) && self.state.open_tool().is_none() => {
                Target::Shell
            }
            Target::Foreground if !self.has_open_tool && !is_for_tool => Target::Shell,
            target => target,
        }
    }

    /// Between blocks, a reader can be expected to leave the tool. A block is often pasted whole.
    fn report_open_tool(&mut self) {
        if self.has_open_tool {
            let explanation = "An HSM tool is still open, so this shell command would be typed at \
                its prompt. Leave the tool first with `quit`, or `exit` for key_mgmt_util.";
            self.report_failure(&self.statement(), explanation);
        } else {
            let warning = "An HSM tool was still open, so this ran in another terminal.";
            self.warn(self.trace.line, warning);
        }
    }

    fn report_no_tool(&mut self) {
        let mut site = self.statement();
        site.is_cloudhsm = true;
        let explanation = "This command is for an HSM tool, but the tool isn't running.";
        self.report(&site, self.unless_gap(explanation.to_owned()));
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
            self.report_no_tool();
        }
        Ok(is_running)
    }

    async fn match_windows_prompt(&mut self, command: &Command) -> Result<(), Stop> {
        match (command.target, self.is_at_powershell()) {
            (Target::PowerShell, false) => self.enter("powershell", "powershell").await?,
            (Target::Cmd, true) => self.enter("exit", "exit").await?,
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

pub(super) const fn path_command(flavour: Flavour) -> &'static str {
    match flavour {
        Flavour::Linux => "PATH=$PATH:/opt/cloudhsm/bin",
        Flavour::Windows => concat!(
            r"set PATH=%PATH%;C:\Program Files\Amazon\CloudHSM;",
            r"C:\Program Files\Amazon\CloudHSM\bin"
        ),
    }
}

pub(super) const fn start_command(tool: Tool, flavour: Flavour) -> &'static str {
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
