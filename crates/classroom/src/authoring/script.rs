//! Runs the scripts that make up a lesson's solutions and test cases.
//!
//! A script is a list of input lines, which are entered after their placeholders are expanded. The
//! prefixes `$ ` and `> ` mark input for a shell (see [`Lab::route_line`]). A line that starts with
//! `^` is a shortcut, such as `^start`. `docs/lesson-reference.md` lists the shortcuts.

use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, TerminalId,
    course::{self, Scene},
};
use dojo_lesson::Fact;
use dojo_machine::Flavour;

/// The dummy password that scripts enter when a lesson asks the learner to choose one.
pub(crate) const LEARNER_PASSWORD: &str = "Own-Passw0rd";

/// The commands that start CMU on Linux and Windows, in that order (`docs/reference/cmu.md` §3.1).
pub const START_CMU: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
];

/// The commands that start CloudHSM CLI on Linux and Windows, in that order
/// (`docs/reference/cloudhsm-cli.md` §3.1).
const START_CLI: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    r#""C:\Program Files\Amazon\CloudHSM\bin\cloudhsm-cli.exe" interactive"#,
];

/// The maximum number of lines a script can run, including lines expanded from shortcuts such as
/// `^start`.
const MAX_LINES: usize = 5_000;

/// The maximum nesting depth for script shortcuts. A shortcut can run a step's solution, which can
/// contain more shortcuts, so a limit is needed to prevent infinite recursion.
const MAX_DEPTH: usize = 10;

const SHORTCUTS: &str = "^before, ^connect, ^start, ^start-cli, ^tool, ^as-admin, ^wrong-password, \
                         ^elsewhere, ^C, ^D, ^done";

/// Delivers a script's input to a lab and handles the resulting effects.
pub trait ScriptDriver {
    /// Returns the lab that the script runs in.
    fn lab(&mut self) -> &mut Lab;

    /// Sends `input` to a terminal and runs its program until the next prompt.
    fn enter(&mut self, terminal: TerminalId, input: Input);

    /// Jumps straight to the start of a step, for example by restoring a snapshot. Returns `false`
    /// if the driver can't, in which case the script runs the earlier steps' solutions instead.
    fn jump_before(&mut self, _step: &str) -> bool {
        false
    }
}

/// Runs a script, starting in the lab's first terminal.
///
/// # Errors
/// Fails if a shortcut or step ID is unknown, or if the script is too long or too deeply nested.
pub fn run(driver: &mut impl ScriptDriver, lines: &[impl AsRef<str>]) -> Result<(), String> {
    Interpreter::new(driver).run(lines)
}

/// Runs a script, then chooses **I'm done** if the current step's goal is met and the step still
/// needs the learner's confirmation.
///
/// # Errors
/// Fails for the same reasons as [`run`].
pub fn attempt(driver: &mut impl ScriptDriver, lines: &[impl AsRef<str>]) -> Result<(), String> {
    Interpreter::new(driver).attempt(lines)
}

/// Expands the placeholders in `line`, substituting `LEARNER_PASSWORD` wherever the learner would
/// type their own password.
pub fn expand_line(lab: &Lab, line: &str) -> String {
    course::expand_placeholders(line, &scene(lab))
        .replace(course::PASSWORD_PLACEHOLDER, LEARNER_PASSWORD)
}

/// Returns a view of the lab's world and first terminal, for evaluating facts and placeholders.
pub fn scene(lab: &Lab) -> Scene<'_> {
    Scene::new(lab.world(), lab.session(FIRST_TERMINAL))
}

/// Runs one script, expanding its shortcuts and enforcing the limits on length and nesting.
struct Interpreter<'a> {
    driver: &'a mut dyn ScriptDriver,
    line_count: usize,
    depth: usize,
}

impl<'a> Interpreter<'a> {
    fn new(driver: &'a mut dyn ScriptDriver) -> Self {
        Self {
            driver,
            line_count: 0,
            depth: 0,
        }
    }

    fn run(&mut self, lines: &[impl AsRef<str>]) -> Result<(), String> {
        self.line_count += lines.len();
        self.depth += 1;
        if self.depth > MAX_DEPTH || self.line_count > MAX_LINES {
            return Err(
                "this test can't finish. Either it has too many lines, or a solution uses a \
                 shortcut that runs that same solution again."
                    .to_owned(),
            );
        }

        for line in lines {
            self.run_line(line.as_ref())?;
        }
        self.depth -= 1;
        Ok(())
    }

    fn attempt(&mut self, lines: &[impl AsRef<str>]) -> Result<(), String> {
        self.run(lines)?;
        if self.driver.lab().awaits_confirmation(FIRST_TERMINAL) {
            self.driver.enter(FIRST_TERMINAL, Input::Check);
        }
        Ok(())
    }

    fn run_line(&mut self, line: &str) -> Result<(), String> {
        if let Some(shortcut) = line.strip_prefix('^') {
            return self.run_shortcut(shortcut);
        }

        let line = expand_line(self.driver.lab(), line);
        if let Some((terminal, line)) = self.driver.lab().route_line(FIRST_TERMINAL, &line) {
            self.driver.enter(terminal, Input::Line(line.to_owned()));
        }
        Ok(())
    }

    /// Runs a shortcut, given without its leading `^`. Any name that isn't a built-in shortcut is
    /// treated as a step ID, and that step's solution runs.
    fn run_shortcut(&mut self, shortcut: &str) -> Result<(), String> {
        match shortcut.split_once(' ').unwrap_or((shortcut, "")) {
            ("C", "") => self.driver.enter(FIRST_TERMINAL, Input::Interrupt),
            ("D", "") => self.driver.enter(FIRST_TERMINAL, Input::EndOfInput),
            ("connect", "") => self.driver.enter(FIRST_TERMINAL, Input::Connect),
            ("done", "") => self.driver.enter(FIRST_TERMINAL, Input::Check),
            ("start", "") => self.start(START_CMU)?,
            ("start-cli", "") => self.start_cli()?,
            ("tool", "") => {
                if self.has_cmu() {
                    self.start(START_CMU)?;
                } else {
                    self.start_cli()?;
                }
            }
            ("as-admin", "") => self.log_in("{password admin co12345 Kiyomizu7}")?,
            ("wrong-password", "") => self.log_in("wrong-1")?,
            ("token-in-hand", "") => self.solve_until_token()?,
            ("activate", "") => self.run(&["^log-in", "^change-password"])?,
            ("before", step) => self.solve_steps_before(step)?,
            ("elsewhere", line) => self.enter_in_second_terminal(line),
            _ => {
                let Some(solution) = self.solution(shortcut) else {
                    return Err(format!(
                        "\"^{shortcut}\" isn't a step ID or a shortcut. The shortcuts include \
                         {SHORTCUTS}."
                    ));
                };
                self.attempt(&solution)?;
            }
        }
        Ok(())
    }

    fn solution(&mut self, step: &str) -> Option<Vec<String>> {
        Some(self.driver.lab().lesson()?.step(step)?.solution.clone())
    }

    fn solutions(&mut self) -> Vec<(String, Vec<String>)> {
        self.driver
            .lab()
            .steps()
            .into_iter()
            .map(|(step, _)| (step.id.clone(), step.solution.clone()))
            .collect()
    }

    fn has_cmu(&mut self) -> bool {
        self.driver
            .lab()
            .lesson()
            .is_none_or(|lesson| lesson.client != "sdk-5")
    }

    fn host_command(&mut self, [linux, windows]: [&'static str; 2]) -> &'static str {
        if self.driver.lab().start().flavour == Flavour::Windows {
            windows
        } else {
            linux
        }
    }

    fn start(&mut self, commands: [&'static str; 2]) -> Result<(), String> {
        let command = self.host_command(commands);
        self.run(&[command])
    }

    /// Starts CloudHSM CLI, after running the solutions to any lesson steps that configure it.
    fn start_cli(&mut self) -> Result<(), String> {
        for step in ["certificate", "configure"] {
            if let Some(solution) = self.solution(step) {
                self.attempt(&solution)?;
            }
        }
        self.start(START_CLI)
    }

    /// Tries to log in to the running tool as `admin`, activating the cluster first if necessary.
    fn log_in(&mut self, password: &str) -> Result<(), String> {
        let lab = self.driver.lab();
        let is_active = lab.world().cluster.current().state().word() == "ACTIVE";
        let is_cli = lab
            .session(FIRST_TERMINAL)
            .is_some_and(|session| session.program() == "cloudhsm-cli");

        if is_cli {
            if !is_active {
                self.run(&["cluster activate", LEARNER_PASSWORD, LEARNER_PASSWORD])?;
            }
            self.run(&["login --username admin --role admin", password])
        } else {
            if !is_active {
                self.run(&[
                    "loginHSM PRECO admin password",
                    "changePswd PRECO admin <YourPassword>",
                    "y",
                ])?;
            }
            self.run(&["loginHSM CO admin -hpswd", password])
        }
    }

    /// Runs the steps' solutions in order until the tool in the first terminal has a quorum token
    /// for user management (service 3).
    fn solve_until_token(&mut self) -> Result<(), String> {
        let has_token = Fact::HasToken {
            service: 3,
            approvals: 0,
        };
        for (_, solution) in self.solutions() {
            if !has_token.is_true(&scene(self.driver.lab())) {
                self.run(&solution)?;
            }
        }
        Ok(())
    }

    fn solve_steps_before(&mut self, step: &str) -> Result<(), String> {
        let solutions = self.solutions();
        let index = solutions
            .iter()
            .position(|(id, _)| id == step)
            .ok_or_else(|| format!("\"^before {step}\" refers to a step that doesn't exist."))?;

        if !self.driver.jump_before(step) {
            for (_, solution) in &solutions[..index] {
                self.run(solution)?;
            }
        }
        Ok(())
    }

    /// Sends `line` to the lesson's tool in a second terminal. Opens the terminal and starts the
    /// tool first if necessary.
    fn enter_in_second_terminal(&mut self, line: &str) {
        let tool = if self.has_cmu() { START_CMU } else { START_CLI };
        let start_command = self.host_command(tool);

        let lab = self.driver.lab();
        let existing = lab.terminals().find(|id| *id != FIRST_TERMINAL);
        let terminal = existing.unwrap_or_else(|| lab.open_shell());
        let is_at_shell = lab
            .session(terminal)
            .is_some_and(|session| session.program() == "shell");
        let line = expand_line(lab, line);

        if is_at_shell {
            self.driver
                .enter(terminal, Input::Line(start_command.to_owned()));
        }
        self.driver.enter(terminal, Input::Line(line));
    }
}
