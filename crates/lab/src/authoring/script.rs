//! Plays the lines with which a lesson tests itself.
//!
//! A line is typed as it is, with what it leaves open filled in. `$ ` and `> ` mark lines for a shell
//! ([`Lab::place_line`]). One that begins with `^` stands for something else: `docs/lesson-format.md` lists these.

use crate::{
    course::{self, Fact, Scene},
    host::Flavour,
    lab::{FIRST_TERMINAL, Input, Lab, TerminalId},
};

/// The password that the learner of the scripts has chosen, where it is not that of the lesson.
pub const OWN_PASSWORD: &str = "Own-Passw0rd";

/// How CMU is started on Linux and on Windows (`docs/reference/cmu.md` 3.1).
pub const START_CMU: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
    r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
];

/// How CloudHSM CLI is started there (`docs/reference/cloudhsm-cli.md` 3.1).
const START_CLI: [&str; 2] = [
    "/opt/cloudhsm/bin/cloudhsm-cli interactive",
    r#""C:\Program Files\Amazon\CloudHSM\bin\cloudhsm-cli.exe" interactive"#,
];

/// Lines of one script, with those that others stand for; and how deep they may stand for each other.
const LINES_MAX: usize = 5_000;
const DEPTH_MAX: usize = 10;

const WORDS: &str = "^before, ^connect, ^start, ^start-cli, ^tool, ^as-admin, ^wrong-password, ^elsewhere, ^C, ^D, ^done";

/// Where lines are played.
pub trait Stage {
    /// Returns the lab.
    fn lab(&mut self) -> &mut Lab;

    /// Hands a terminal an input, and lets its program run to the next prompt.
    fn enter(&mut self, terminal: TerminalId, input: Input);

    /// Goes to the beginning of a step at once, if the stage knows the way. Returns false where it has to be played.
    fn jump_before(&mut self, _step: &str) -> bool {
        false
    }
}

/// Plays lines.
///
/// # Errors
/// Which line means nothing here.
pub fn play(stage: &mut impl Stage, lines: &[impl AsRef<str>]) -> Result<(), String> {
    Player {
        stage,
        played: 0,
        depth: 0,
    }
    .lines(lines)
}

/// Plays lines for a step, and says that it is done where the step waits for that.
///
/// # Errors
/// As [`play`].
pub fn attempt(stage: &mut impl Stage, lines: &[impl AsRef<str>]) -> Result<(), String> {
    Player {
        stage,
        played: 0,
        depth: 0,
    }
    .attempt(lines)
}

/// Returns a line of a lesson with everything filled in that it leaves open.
pub fn filled(lab: &Lab, line: &str) -> String {
    course::filled(line, &scene(lab)).replace(course::YOURS, OWN_PASSWORD)
}

/// Returns what a lesson sees at the first terminal.
pub fn scene(lab: &Lab) -> Scene<'_> {
    Scene {
        world: lab.world(),
        session: lab.session(FIRST_TERMINAL),
    }
}

struct Player<'a> {
    stage: &'a mut dyn Stage,
    played: usize,
    depth: usize,
}

impl Player<'_> {
    fn lines(&mut self, lines: &[impl AsRef<str>]) -> Result<(), String> {
        (self.played, self.depth) = (self.played + lines.len(), self.depth + 1);
        if self.depth > DEPTH_MAX || self.played > LINES_MAX {
            return Err(
                "this test can't finish. Either it has too many lines, or a solution uses a shortcut that runs \
                 that same solution again."
                    .to_owned(),
            );
        }
        lines.iter().try_for_each(|line| self.line(line.as_ref()))?;
        self.depth -= 1;
        Ok(())
    }

    fn attempt(&mut self, lines: &[impl AsRef<str>]) -> Result<(), String> {
        self.lines(lines)?;
        if self.stage.lab().waits_for_word(FIRST_TERMINAL) {
            self.stage.enter(FIRST_TERMINAL, Input::Check);
        }
        Ok(())
    }

    fn line(&mut self, line: &str) -> Result<(), String> {
        let input = match line
            .strip_prefix('^')
            .map(|words| words.split_once(' ').unwrap_or((words, "")))
        {
            Some(("C", "")) => Input::Interrupt,
            Some(("D", "")) => Input::EndOfInput,
            Some(("connect", "")) => Input::Connect,
            Some(("done", "")) => Input::Check,
            Some(("start", "")) => return self.start(START_CMU),
            Some(("start-cli", "")) => return self.start_cli(),
            Some(("tool", "")) => {
                return if self.has_cmu() {
                    self.start(START_CMU)
                } else {
                    self.start_cli()
                };
            }
            Some(("as-admin", "")) => return self.log_in("{password admin co12345}"),
            Some(("wrong-password", "")) => return self.log_in("wrong-1"),
            Some(("token-in-hand", "")) => return self.get_token(),
            Some(("activate", "")) => return self.lines(&["^log-in", "^change-password"]),
            Some(("before", step)) => return self.before(step),
            Some(("elsewhere", line)) => return self.elsewhere(line),
            Some(_) => {
                let solution = self.solution(&line[1..]).ok_or_else(|| {
                    format!(
                        "\"{line}\" isn't a step ID or a shortcut. The shortcuts include {WORDS}."
                    )
                })?;
                return self.attempt(&solution);
            }
            None => {
                let line = filled(self.stage.lab(), line);
                if let Some((terminal, line)) = self.stage.lab().place_line(FIRST_TERMINAL, &line) {
                    self.stage.enter(terminal, Input::Line(line.to_owned()));
                }
                return Ok(());
            }
        };
        self.stage.enter(FIRST_TERMINAL, input);
        Ok(())
    }

    fn solution(&mut self, step: &str) -> Option<Vec<String>> {
        Some(self.stage.lab().lesson()?.step(step)?.solution.clone())
    }

    /// Returns the ids and the solutions of all steps.
    fn solutions(&mut self) -> Vec<(String, Vec<String>)> {
        self.stage
            .lab()
            .steps()
            .into_iter()
            .map(|(step, _)| (step.id.clone(), step.solution.clone()))
            .collect()
    }

    fn has_cmu(&mut self) -> bool {
        self.stage
            .lab()
            .lesson()
            .is_none_or(|lesson| lesson.client != "sdk-5")
    }

    fn start_line(&mut self, lines: [&'static str; 2]) -> &'static str {
        lines[usize::from(self.stage.lab().start().flavour == Flavour::Windows)]
    }

    fn start(&mut self, lines: [&'static str; 2]) -> Result<(), String> {
        let line = self.start_line(lines);
        self.lines(&[line])
    }

    /// Starts CloudHSM CLI, and configures it first in a lesson that teaches this.
    fn start_cli(&mut self) -> Result<(), String> {
        for step in ["certificate", "configure"] {
            self.solution(step)
                .map_or(Ok(()), |solution| self.attempt(&solution))?;
        }
        self.start(START_CLI)
    }

    /// Tries to log in as `admin`, in the tool that runs. A new cluster is activated first.
    fn log_in(&mut self, password: &str) -> Result<(), String> {
        let lab = self.stage.lab();
        let is_cli = lab
            .session(FIRST_TERMINAL)
            .is_some_and(|session| session.program() == "cloudhsm-cli");
        match (lab.world().cluster.state().word(), is_cli) {
            ("ACTIVE", _) => {}
            (_, true) => self.lines(&["cluster activate", OWN_PASSWORD, OWN_PASSWORD])?,
            (_, false) => self.lines(&[
                "loginHSM PRECO admin password",
                "changePswd PRECO admin <YourPassword>",
                "y",
            ])?,
        }
        self.lines(&[
            if is_cli {
                "login --username admin --role admin"
            } else {
                "loginHSM CO admin -hpswd"
            },
            password,
        ])
    }

    fn get_token(&mut self) -> Result<(), String> {
        for (_, solution) in self.solutions() {
            if !(Fact::HasToken {
                service: 3,
                approvals: 0,
            })
            .holds(&scene(self.stage.lab()))
            {
                self.lines(&solution)?;
            }
        }
        Ok(())
    }

    fn before(&mut self, step: &str) -> Result<(), String> {
        let solutions = self.solutions();
        let index = solutions
            .iter()
            .position(|(id, _)| id == step)
            .ok_or_else(|| format!("\"^before {step}\" refers to a step that doesn't exist."))?;
        match self.stage.jump_before(step) {
            true => Ok(()),
            false => solutions[..index]
                .iter()
                .try_for_each(|(_, solution)| self.lines(solution)),
        }
    }

    /// Types a line into the tool in a second terminal, and opens that terminal first.
    fn elsewhere(&mut self, line: &str) -> Result<(), String> {
        let tool = if self.has_cmu() { START_CMU } else { START_CLI };
        let (start, lab) = (self.start_line(tool), self.stage.lab());
        let open = lab.terminals().find(|id| *id != FIRST_TERMINAL);
        let other = open.unwrap_or_else(|| lab.open_shell());
        let is_at_shell = lab
            .session(other)
            .is_some_and(|session| session.program() == "shell");
        for line in is_at_shell
            .then(|| start.to_owned())
            .into_iter()
            .chain([filled(lab, line)])
        {
            self.stage.enter(other, Input::Line(line));
        }
        Ok(())
    }
}
