//! The lab that a lesson's tests run in, and the checks that they make on it.

use std::{cell::RefCell, net::Ipv4Addr, rc::Rc};

use dojo_base::{
    clock::LabTime,
    console::Effect,
    crypto::{Job, JobOutput},
    saved,
    text::escape_control,
};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab, TerminalId, course};
use dojo_lesson::{Change, Goal, Lesson, Situation, Step, did_you_mean, loader::Route};

use crate::authoring::{
    script::{self, ScriptDriver},
    validate,
};

/// How many times a program can yield without waiting for a delay or a job before the test assumes
/// that it's stuck in a loop and sends Ctrl-C.
const BUSY_TURNS_BEFORE_INTERRUPT: usize = 20;

/// The maximum number of times that a test runs or resumes a program for one input.
const MAX_TURNS: usize = 1_000;

/// How many lines of terminal output to include in a [`TestFailure`].
const SCREEN_LINES: usize = 8;

/// How many bytes of recent terminal output to keep for failure reports.
const SCREEN_BYTES: usize = 4_000;

pub(super) type TestResult = Result<(), String>;

/// A lab that records its output and coach notes so that a test can inspect them.
#[derive(Clone)]
pub(super) struct TestLab {
    lab: Lab,
    /// The most recent terminal output, as plain text.
    screen: String,
    /// The IDs of the coach notes that have appeared.
    notes: Vec<String>,
    /// All clones share this.
    jobs: Rc<RefCell<Jobs>>,
}

/// The cryptographic jobs of a test run in which the lab can't run jobs itself.
#[derive(Default)]
pub(super) struct Jobs {
    pub finished: Vec<(Job, JobOutput)>,
    /// The first job that a program requested and that isn't in `finished`.
    pub missing: Option<Job>,
}

impl Jobs {
    fn output(&mut self, job: &Job) -> Option<JobOutput> {
        let found = self.finished.iter().find(|(finished, _)| finished == job);
        if found.is_none() && self.missing.is_none() {
            self.missing = Some(job.clone());
        }
        found.map(|(_, output)| output.clone())
    }
}

impl ScriptDriver for TestLab {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, input: Input) {
        if let Some(prompt) = self.lab.prompt(terminal) {
            self.screen += &prompt.text;
        }

        let mut driver = Driver::new(LabTime::default(), terminal, input)
            .interrupt_after(BUSY_TURNS_BEFORE_INTERRUPT);
        for _ in 0..MAX_TURNS {
            let Some(effects) = driver.step(&mut self.lab) else {
                return;
            };
            for effect in &effects {
                self.record(effect);
            }
            if let Some(Effect::RunJob(job)) = effects.last()
                && let Some(output) = self.jobs.borrow_mut().output(job)
            {
                driver.send(self.lab.world().clock, Input::Job(job.clone(), output));
            }
        }
    }
}

impl TestLab {
    pub(super) fn new(lab: Lab, jobs: Rc<RefCell<Jobs>>) -> Self {
        Self {
            lab,
            screen: String::new(),
            notes: Vec::new(),
            jobs,
        }
    }

    /// Returns `true` if the coach note with this ID has appeared.
    pub(super) fn has_shown(&self, note: &str) -> bool {
        self.notes.iter().any(|id| id == note)
    }

    fn record(&mut self, effect: &Effect) {
        match effect {
            Effect::Typed { text, newline } => {
                self.screen += &text.plain();
                if *newline {
                    self.screen += "\n";
                }
            }
            Effect::Print(text) => self.screen += &text.plain(),
            Effect::Notice(message) | Effect::NotSimulated(message) => {
                self.screen += &format!("({message})\n");
            }
            Effect::Coach(note) => self.notes.push(note.clone()),
            _ => {}
        }

        let excess = self.screen.len().saturating_sub(SCREEN_BYTES);
        self.screen.drain(..self.screen.floor_char_boundary(excess));
    }

    pub(super) fn recent_output(&self) -> Vec<String> {
        let lines: Vec<_> = self
            .screen
            .lines()
            .filter(|line| !line.trim().is_empty())
            .collect();
        lines[lines.len().saturating_sub(SCREEN_LINES)..]
            .iter()
            .map(|line| escape_control(&line.replace('\t', " ")).into_owned())
            .collect()
    }

    /// Clears `self.notes` and runs a script, so that only the script's coach notes are recorded.
    pub(super) fn capture_notes(&mut self, lines: &[String]) -> TestResult {
        self.notes.clear();
        script::run(self, lines)
    }

    fn has_completed(&self, step: &str) -> bool {
        self.lab
            .progress()
            .is_some_and(|progress| progress.done().contains(step))
    }

    fn situation_id(&self) -> Option<&str> {
        self.lab
            .situation(FIRST_TERMINAL)
            .map(|situation| situation.id.as_str())
    }

    /// Returns `true` if the `states` conditions hold for the step, note, or situation `id`. These
    /// conditions, or claims, are what the item's text assumes about the lab.
    fn claims_are_true(&self, claims: &[(String, Goal)], id: &str) -> bool {
        claims
            .iter()
            .filter(|(owner, _)| owner == id)
            .all(|(_, claim)| claim.is_met(&script::scene(&self.lab), &|_| false))
    }

    /// Checks the `states` conditions of a note or situation after its example has run. `name`
    /// identifies the note or situation in the error message.
    pub(super) fn check_claims(
        &self,
        claims: &[(String, Goal)],
        id: &str,
        name: &str,
    ) -> TestResult {
        if !self.claims_are_true(claims, id) {
            return Err(format!(
                "the `states` condition of {name} is false after its example runs."
            ));
        }
        Ok(())
    }

    /// Fails unless `step` is complete. `subject` names what should have completed it, such as "the
    /// solution". If `step` is the current step, the error also lists its unmet goals.
    pub(super) fn expect_complete(&self, subject: &str, step: &str) -> TestResult {
        if self.has_completed(step) {
            return Ok(());
        }

        let mut message = format!("{subject} doesn't complete the step \"{step}\".");
        if self
            .lab
            .current_step()
            .is_some_and(|current| current.id == step)
        {
            for sentence in self.lab.step_feedback(FIRST_TERMINAL, true) {
                message += " ";
                message += &dojo_lesson::plain_sentence(&sentence);
            }
        }
        Err(message)
    }

    pub(super) fn expect_incomplete(&self, subject: &str, step: &str) -> TestResult {
        if self.has_completed(step) {
            return Err(format!(
                "{subject} completes the step \"{step}\", but it shouldn't."
            ));
        }
        Ok(())
    }

    /// Checks that just pressing Enter doesn't complete any step.
    pub(super) fn check_initial_state(&mut self, lesson: &Lesson) -> TestResult {
        script::run(self, &[""])?;
        if lesson.unaided {
            script::run(self, &["^connect", "^done"])?;
        }
        if let Some(step) = lesson
            .steps
            .iter()
            .find(|step| self.has_completed(&step.id))
        {
            return Err(format!(
                "the step \"{}\" is already complete before the learner does anything.",
                step.id
            ));
        }
        Ok(())
    }

    /// Checks that the step's `states` conditions are met, and that every placeholder in its
    /// instructions and hints, such as `{server 10.0.3.11}`, can be expanded.
    pub(super) fn check_text(&self, step: &Step, claims: &[(String, Goal)]) -> TestResult {
        if !self.claims_are_true(claims, &step.id) {
            let subject = if self.lab.is_unaided() {
                "a safeguard"
            } else {
                "the `states` condition"
            };
            return Err(format!("{subject} is false when the step begins."));
        }

        let expanded: String = std::iter::once(&step.text)
            .chain(step.hints.iter().map(|hint| &hint.text))
            .map(|text| saved::write(&self.lab.fill_placeholders(text, FIRST_TERMINAL)))
            .collect();
        let unexpanded = expanded
            .split('{')
            .filter_map(|rest| Some(rest.split_once('}')?.0))
            .find(|placeholder| ends_with_ip_address(placeholder));
        if let Some(placeholder) = unexpanded {
            return Err(format!(
                "the placeholder \"{{{placeholder}}}\" couldn't be filled in. Check its name and \
                 IP address."
            ));
        }
        Ok(())
    }

    /// Runs the solution for the step at `index`. Fails if it doesn't complete that step, if it
    /// completes a later step, or if it triggers a coach note about a mistake.
    pub(super) fn check_solution(&mut self, lesson: &Lesson, index: usize) -> TestResult {
        let step = &lesson.steps[index];
        let is_test_only = |line: &&String| line.starts_with('^') && *line != "^D";
        if let Some(shortcut) = step.solution.iter().find(is_test_only)
            && !lesson.unaided
        {
            return Err(format!(
                "\"{shortcut}\" works only in tests, because \"Show me\" enters a solution exactly \
                 as written."
            ));
        }

        self.notes.clear();
        script::attempt(self, &step.solution)?;
        self.expect_complete("the solution", &step.id)?;

        let later_steps = &lesson.steps[index + 1..];
        if let Some(later) = later_steps
            .iter()
            .find(|later| self.has_completed(&later.id))
        {
            return Err(format!(
                "the solution also completes the later step \"{}\". Add an `after` field to an \
                 event in that step's goal.",
                later.id
            ));
        }

        for id in &self.notes {
            if lesson.note(id).is_some_and(|note| note.takeaway.is_some()) {
                return Err(format!(
                    "the solution triggers the coach note \"{id}\", which counts as a mistake."
                ));
            }
        }
        Ok(())
    }

    pub(super) fn check_question(&self, id: &str) -> TestResult {
        let asked = dojo_view::quiz::questions(&self.lab);
        if asked.iter().any(|question| question.id == id) {
            return Ok(());
        }
        Err(format!(
            "the answer to \"{id}\" has a placeholder with no value at the end of the lesson."
        ))
    }

    pub(super) fn check_step_question(&self, step: &Step) -> TestResult {
        dojo_view::quiz::step_question(&self.lab, step)
            .map(drop)
            .ok_or_else(|| "the answer has a placeholder with no value after this step.".to_owned())
    }

    /// Checks that `change` can be applied, without modifying the lab.
    pub(super) fn check_change(&self, change: &Change) -> TestResult {
        validate::apply_change(change, &mut self.lab.world().clone())
    }

    pub(super) fn check_situation(
        &mut self,
        situation: &Situation,
        example: &[String],
        claims: &[(String, Goal)],
    ) -> TestResult {
        let name = format!("the situation \"{}\"", situation.id);
        script::run(self, example)?;

        // If the situation applies only to certain steps, skip optional steps to reach one of them.
        while let Some(step) = self.lab.current_step()
            && step.optional
            && !situation.steps.is_empty()
            && !situation.steps.contains(&step.id)
        {
            self.enter(FIRST_TERMINAL, Input::Skip(step.id.clone()));
        }

        let Some(actual) = self.situation_id() else {
            return Err(format!(
                "the example for {name} doesn't lead to that situation."
            ));
        };
        if actual != situation.id {
            return Err(format!(
                "the example for {name} leads to the situation \"{actual}\" instead."
            ));
        }
        self.check_claims(claims, &situation.id, &name)?;

        // If the example put the placeholder's angle brackets in a password, the recovery has to
        // type them too.
        let nodes = self.lab.world().cluster.current().nodes();
        let kept_brackets = nodes
            .iter()
            .flat_map(|node| node.hsm().users())
            .any(|user| user.has_placeholder_password());
        let password = if kept_brackets {
            format!("<{}>", script::LEARNER_PASSWORD)
        } else {
            script::LEARNER_PASSWORD.to_owned()
        };
        let recovery: Vec<_> = situation
            .recovery
            .iter()
            .map(|line| line.replace(course::PASSWORD_PLACEHOLDER, &password))
            .collect();

        script::run(self, &recovery)?;
        if !recovery.is_empty() && self.situation_id() == Some(&situation.id) {
            return Err(format!(
                "{name} still applies after the lines in its `way` field run."
            ));
        }
        Ok(())
    }

    /// Runs a route's script and checks the completed steps and coach notes. `lines` is the part of
    /// `route.lines` that's left to run, as returned by `starting_point`.
    pub(super) fn check_route(
        &mut self,
        lesson: &Lesson,
        route: &Route,
        lines: &[String],
    ) -> TestResult {
        for id in route.reaches.iter().chain(&route.misses) {
            if lesson.step(id).is_none() {
                let suggestion = did_you_mean(id, lesson.steps.iter().map(|step| &*step.id));
                return Err(format!("there's no step with the ID \"{id}\"{suggestion}."));
            }
        }
        for id in route.says.iter().flatten() {
            if lesson.note(id).is_none() {
                let suggestion = did_you_mean(id, lesson.coach.iter().map(|note| &*note.id));
                return Err(format!(
                    "there's no coach note with the ID \"{id}\"{suggestion}."
                ));
            }
        }

        let (setup, last) = split_last_line(lines);
        script::run(self, setup)?;
        self.notes.clear();
        script::attempt(self, last)?;

        if route
            .says
            .as_ref()
            .is_some_and(|expected| *expected != self.notes)
        {
            return Err(format!(
                "the route's last line triggers the notes {:?}, but `says` expects a different \
                 list.",
                self.notes
            ));
        }
        for id in &route.reaches {
            self.expect_complete("this route", id)?;
        }
        for id in &route.misses {
            self.expect_incomplete("this route", id)?;
        }
        if let Some(expected) = &route.feedback {
            let sentences = self.lab.step_feedback(FIRST_TERMINAL, true);
            let feedback: Vec<_> = sentences
                .iter()
                .map(|it| dojo_lesson::plain_sentence(it))
                .collect();
            if !feedback.iter().any(|sentence| sentence.contains(expected)) {
                return Err(format!(
                    "the feedback is {feedback:?}, which doesn't contain {expected:?}."
                ));
            }
        }
        Ok(())
    }
}

pub(super) fn split_last_line(lines: &[String]) -> (&[String], &[String]) {
    lines.split_at(lines.len().saturating_sub(1))
}

fn ends_with_ip_address(placeholder: &str) -> bool {
    placeholder
        .rsplit_once(' ')
        .is_some_and(|(_, last)| last.parse::<Ipv4Addr>().is_ok())
}
