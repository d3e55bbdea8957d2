//! Implements the **Show me** button, which completes a step by typing commands that suit the lab's
//! current state.

use dojo_base::program::InputKind;
use dojo_lesson::{Lesson, Step};

use super::{Scene, placeholders};

/// The maximum number of recovery scripts that a guide types before the solution. The limit
/// prevents an endless loop if recovering from one situation leads to another.
const MAX_RECOVERIES: usize = 8;

/// Produces the lines that **Show me** types to complete a step, one at a time.
#[derive(Clone, Debug)]
pub struct Guide {
    step_id: String,
    /// The script being typed: either the step's solution or a recovery script, which gets the lab
    /// back to a state where the solution works.
    lines: Vec<String>,
    /// The index in `lines` of the next line to type.
    position: usize,
    /// Whether `lines` holds the step's solution instead of a recovery script. Nothing is typed
    /// after the solution.
    solving: bool,
    recoveries: usize,
}

impl Guide {
    /// Creates a guide that demonstrates `step`. The lines to type aren't chosen until the first
    /// call to [`Guide::next_line`].
    pub fn new(step: &Step) -> Self {
        Self {
            step_id: step.id.clone(),
            lines: Vec::new(),
            position: 0,
            solving: false,
            recoveries: 0,
        }
    }

    /// Returns the ID of the step being demonstrated.
    pub fn step_id(&self) -> &str {
        &self.step_id
    }

    /// Returns the next line to type, with its placeholders expanded.
    ///
    /// If the learner is in a situation where the step's solution won't work, the guide types that
    /// situation's recovery script first. Returns `None` if there are no more lines or if `current`
    /// isn't the guide's step.
    pub fn next_line(
        &mut self,
        lesson: &Lesson,
        current: Option<&Step>,
        scene: &Scene,
    ) -> Option<String> {
        let step = current.filter(|step| step.id == self.step_id)?;
        if self.position == self.lines.len() && !self.solving {
            self.choose_lines(lesson, step, scene);
        }

        // Skip a scripted `yes` unless `ssh` is asking about the host key, which it does only on
        // the first connection. Otherwise, the shell would run the `yes` command, which never
        // exits.
        let at_host_key_prompt = scene
            .session
            .is_some_and(|session| session.input_kind() == Some(InputKind::HostKey));
        let is_scripted = self
            .lines
            .get(self.position)
            .is_some_and(|line| line == "yes");
        if at_host_key_prompt && !is_scripted {
            // The Connect button doesn't save the host key, so a later `scp` still asks about it.
            return Some("yes".to_owned());
        }
        if !at_host_key_prompt && is_scripted {
            self.position += 1;
        }

        let line =
            placeholders::expand_placeholders(self.lines.get(self.position)?, scene).into_owned();
        self.position += 1;
        Some(line)
    }

    fn choose_lines(&mut self, lesson: &Lesson, step: &Step, scene: &Scene) {
        self.position = 0;
        if let Some(situation) = lesson.situation(step, scene)
            && self.recoveries < MAX_RECOVERIES
        {
            self.lines.clone_from(&situation.recovery);
            self.recoveries += 1;
        } else {
            self.lines.clone_from(&step.solution);
            self.solving = true;
        }
    }
}
