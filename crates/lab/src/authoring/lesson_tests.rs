//! Runs the tests embedded in a lesson file: step solutions, alternative solutions, near misses
//! (incorrect attempts), examples, and routes (scripted paths through the lesson).

use std::{cell::Cell, fmt, net::Ipv4Addr, rc::Rc};

use dojo_base::{
    clock::LabTime,
    crypto::{Job, JobOutput},
    saved,
    text::escape_control,
};
use dojo_cluster::assets::Certificates;
use dojo_lesson::loader::Route;

use super::{
    LessonFile,
    script::{self, ScriptDriver},
    validate,
};
use crate::{
    course::{self, Change, Goal, Lesson, Situation, Step},
    lab::{Effect, FIRST_TERMINAL, Input, Lab, TerminalId},
    view,
};

/// A function that runs a cryptographic job to completion.
pub type RunJob = fn(&Job) -> JobOutput;

/// How many times a program can yield without waiting for a delay or a job before the test assumes
/// that it's stuck in a loop and sends Ctrl-C.
const BUSY_TURNS_BEFORE_INTERRUPT: usize = 20;

/// The maximum number of times that a test runs or resumes a program for one input.
const MAX_TURNS: usize = 1_000;

/// How many lines of terminal output to include in a [`TestFailure`].
const SCREEN_LINES: usize = 8;

/// How many bytes of recent terminal output to keep for failure reports.
const SCREEN_BYTES: usize = 4_000;

/// A failed lesson test, with the details that an author needs to fix it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct TestFailure {
    /// The line in the lesson file where the tested item starts, or 0 for a shared coach note or
    /// situation.
    pub line: usize,
    /// The name of the field that was tested, followed by what went wrong.
    pub message: String,
    /// The last few lines of terminal output, with simulator notices in parentheses.
    pub screen: Vec<String>,
}

impl fmt::Display for TestFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.line, self.message)?;
        for line in &self.screen {
            write!(f, "\n    | {line}")?;
        }
        Ok(())
    }
}

/// Runs the tests for one lesson and collects the failures.
///
/// [`LessonTests::new`] runs the solutions first, because the other tests start from the resulting
/// lab states. Call [`LessonTests::run_all`] to run the rest.
pub struct LessonTests<'a> {
    loaded: &'a LessonFile,
    /// A snapshot of the lab at the start of each step. The list ends at the first step whose
    /// solution fails.
    checkpoints: Vec<TestLab>,
    /// The failures so far, in the order they occurred.
    pub failures: Vec<TestFailure>,
    /// The number of tests run so far, including failures.
    pub test_count: usize,
    /// Whether to also test the lesson's coach notes and situations that come from `shared.toml`.
    /// Defaults to `false`, because their examples are written for the built-in lessons.
    pub include_shared: bool,
}

impl<'a> LessonTests<'a> {
    /// Starts a test run by checking each step's solution. Call `run_all` for the remaining tests.
    ///
    /// If `run_job` is `None`, programs can't generate keys or sign anything. Use
    /// [`LessonTests::skipped_job`] to find out whether that affected the results.
    pub fn new(
        loaded: &'a LessonFile,
        certificates: Option<Rc<Certificates>>,
        run_job: Option<RunJob>,
    ) -> Self {
        let mut lab = Lab::from_custom_lesson(
            loaded.custom_lesson.start(1),
            Rc::clone(&loaded.custom_lesson),
        );
        if let Some(certificates) = certificates {
            lab.set_certificates(certificates);
        }
        lab.run_jobs_with(run_job);

        let start = TestLab {
            lab,
            screen: String::new(),
            notes: Vec::new(),
            skipped_job: Rc::default(),
        };
        let mut tests = Self {
            loaded,
            checkpoints: vec![start],
            failures: Vec::new(),
            test_count: 0,
            include_shared: false,
        };
        tests.solutions();
        tests
    }

    /// Runs the tests that `new` didn't run. Does nothing if a test has already failed, because a
    /// broken solution would make most other tests fail for the same reason.
    #[must_use]
    pub fn run_all(mut self) -> Self {
        if self.failures.is_empty() {
            self.run_alternatives();
            self.run_near_misses();
            self.run_notes();
            self.run_situations();
            self.run_routes();
        }
        self
    }

    /// Summarizes the results, as in "3 steps, 12 tests passed."
    pub fn summary(&self) -> String {
        let steps = view::pluralize(self.loaded.authored.lesson.steps.len(), "step");
        let tests = view::pluralize(self.test_count, "test");
        match self.failures.len() {
            0 => format!("{steps}, {tests} passed."),
            failed => format!("{steps}, {failed} of {tests} failed."),
        }
    }

    /// Returns `true` if a test needed a cryptographic job that couldn't be run. In that case, a
    /// failure doesn't necessarily mean that the lesson is wrong.
    pub fn skipped_job(&self) -> bool {
        self.checkpoints[0].skipped_job.get()
    }

    /// Tests that every alternative solution completes its step.
    pub fn run_alternatives(&mut self) {
        self.step_scripts(true);
    }

    /// Tests that no step is completed by its near misses (the incorrect attempts listed in
    /// `near_misses`).
    pub fn run_near_misses(&mut self) {
        self.step_scripts(false);
    }

    /// Tests that each coach note appears after its `example` script, but not after any of its
    /// `never` scripts.
    pub fn run_notes(&mut self) {
        let authored = &self.loaded.authored;
        for (index, note) in authored.lesson.coach.iter().enumerate() {
            let Some(line) = self.line_to_report(authored.lines.notes[index]) else {
                continue;
            };
            let name = format!("the note \"{}\"", note.id);

            let example = &authored.note_examples[index];
            let (lab, lines) = self.starting_point(example);
            self.test(lab, line, "coach.example:", |lab| {
                let (setup, last) = split_last_line(lines);
                script::run(lab, setup)?;
                if lab.notes.contains(&note.id) {
                    return Err(format!(
                        "{name} appears too early, before the last line of its example."
                    ));
                }

                lab.capture_notes(last)?;
                if !lab.notes.contains(&note.id) {
                    return Err(format!(
                        "{name} doesn't appear after the input {example:?}."
                    ));
                }
                lab.check_claims(&authored.note_assumptions, &note.id, &name)
            });

            for counterexample in &authored.note_counterexamples[index] {
                let (lab, lines) = self.starting_point(counterexample);
                self.test(lab, line, "coach.never:", |lab| {
                    let (setup, last) = split_last_line(lines);
                    script::run(lab, setup)?;
                    lab.capture_notes(last)?;
                    if lab.notes.contains(&note.id) {
                        return Err(format!(
                            "{name} appears after the input {counterexample:?}, but it shouldn't."
                        ));
                    }
                    Ok(())
                });
            }
        }
    }

    /// Tests each situation (a lab state that the learner needs help to recover from). Its
    /// `example` script must trigger it, and its recovery script (the `way` field) must resolve it.
    pub fn run_situations(&mut self) {
        let authored = &self.loaded.authored;
        for (index, situation) in authored.lesson.situations.iter().enumerate() {
            let Some(line) = self.line_to_report(authored.lines.situations[index]) else {
                continue;
            };
            let (lab, lines) = self.starting_point(&authored.situation_examples[index]);
            self.test(lab, line, "situations:", |lab| {
                lab.check_situation(situation, lines, &authored.situation_assumptions)
            });
        }
    }

    /// Tests that each route (a scripted path through the lesson) completes the expected steps and
    /// triggers the expected coach notes.
    pub fn run_routes(&mut self) {
        let authored = &self.loaded.authored;
        for (route, line) in authored.routes.iter().zip(&authored.lines.routes) {
            let (lab, lines) = self.starting_point(&route.lines);
            self.test(lab, *line, "routes:", |lab| {
                lab.check_route(&authored.lesson, route, lines)
            });
        }
    }

    /// Runs each step's solution in turn and saves a checkpoint after it, stopping at the first one
    /// that fails.
    fn solutions(&mut self) {
        let authored = &self.loaded.authored;
        let lesson = &authored.lesson;

        let start = self.checkpoints[0].clone();
        self.test(start, authored.lines.steps[0], "goal:", |lab| {
            lab.check_initial_state(lesson)
        });

        for (index, (step, line)) in lesson.steps.iter().zip(&authored.lines.steps).enumerate() {
            let before = self.checkpoints[index].clone();
            self.test(before.clone(), *line, "text:", |lab| {
                lab.check_text(step, &authored.step_assumptions)
            });
            let solved = self.test(before.clone(), *line, "solution:", |lab| {
                lab.check_solution(lesson, index)
            });
            let Some(solved) = solved else { return };

            for (change, line) in lesson.changes.iter().zip(&authored.lines.changes) {
                if change.after.as_ref() != Some(&step.id) {
                    continue;
                }
                // The lab already applied the change when the step was completed, so applying it
                // again can fail. In that case, retry with the lab as it was before the step.
                self.test(solved.clone(), *line, "changes:", |lab| {
                    lab.check_change(change)
                        .or_else(|error| before.check_change(change).map_err(|_| error))
                });
            }
            self.checkpoints.push(solved);
        }
    }

    /// Tests each step's alternative solutions if `should_complete` is `true`. Otherwise, tests its
    /// near misses, the incorrect attempts that must not complete the step.
    fn step_scripts(&mut self, should_complete: bool) {
        let authored = &self.loaded.authored;
        let reachable_steps = authored.lesson.steps.iter().take(self.checkpoints.len());
        for (index, step) in reachable_steps.enumerate() {
            let tests = &authored.step_tests[index];
            let (field, scripts) = if should_complete {
                ("alternatives:", &tests.alternatives)
            } else {
                ("near_misses:", &tests.near_misses)
            };

            for lines in scripts {
                let subject = format!("the input {lines:?}");
                let start = self.checkpoints[index].clone();
                self.test(start, authored.lines.steps[index], field, |lab| {
                    script::attempt(lab, lines)?;
                    if should_complete {
                        lab.expect_complete(&subject, &step.id)
                    } else {
                        lab.expect_incomplete(&subject, &step.id)
                    }
                });
            }
        }
    }

    /// Runs `check` on `lab` and returns the resulting lab if it passes. Otherwise, records a
    /// failure against `line` and `field` in the lesson file.
    fn test(
        &mut self,
        mut lab: TestLab,
        line: usize,
        field: &str,
        check: impl FnOnce(&mut TestLab) -> TestResult,
    ) -> Option<TestLab> {
        self.test_count += 1;
        let Err(reason) = check(&mut lab) else {
            return Some(lab);
        };

        self.failures.push(TestFailure {
            line,
            message: escape_control(&format!("{field} {reason}")).into_owned(),
            screen: lab.recent_output(),
        });
        None
    }

    /// Picks the lab to run a script in, and returns it with the lines left to run. If the script
    /// starts with `^before STEP`, uses that step's checkpoint to avoid rerunning earlier
    /// solutions.
    fn starting_point<'b>(&self, lines: &'b [String]) -> (TestLab, &'b [String]) {
        let steps = &self.loaded.authored.lesson.steps;
        if let [first, rest @ ..] = lines
            && !rest.is_empty()
            && let Some(id) = first.strip_prefix("^before ")
            && let Some(index) = steps.iter().position(|step| step.id == id)
            && let Some(checkpoint) = self.checkpoints.get(index)
        {
            return (checkpoint.clone(), rest);
        }
        (self.checkpoints[0].clone(), lines)
    }

    /// Returns the line number to report if a coach note or situation fails its test, or `None` to
    /// skip the test. `line` is `None` for items defined in `shared.toml`.
    fn line_to_report(&self, line: Option<usize>) -> Option<usize> {
        line.or(self.include_shared.then_some(0))
    }
}

type TestResult = Result<(), String>;

/// A lab that records its output and coach notes so that a test can inspect them.
#[derive(Clone)]
struct TestLab {
    lab: Lab,
    /// The most recent terminal output, as plain text.
    screen: String,
    /// The IDs of the coach notes that have appeared.
    notes: Vec<String>,
    /// Set when a program requests a cryptographic job that can't be run. All clones share the
    /// flag.
    skipped_job: Rc<Cell<bool>>,
}

impl ScriptDriver for TestLab {
    fn lab(&mut self) -> &mut Lab {
        &mut self.lab
    }

    fn enter(&mut self, terminal: TerminalId, mut input: Input) {
        if let Some(prompt) = self.lab.prompt(terminal) {
            self.screen += &prompt.text;
        }

        let mut time = LabTime::default();
        let mut busy_turns = 0;
        for _ in 0..MAX_TURNS {
            let effects = self.lab.apply(time, terminal, input);
            for effect in &effects {
                self.record(effect);
            }
            let Some(Effect::WakeAt(wake_at)) = effects.last() else {
                return;
            };

            time = *wake_at;
            if time <= self.lab.world().clock && self.lab.awaited_job(terminal).is_none() {
                busy_turns += 1;
            }
            input = if busy_turns < BUSY_TURNS_BEFORE_INTERRUPT {
                Input::Tick
            } else {
                Input::Interrupt
            };
        }
    }
}

impl TestLab {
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
            Effect::RunJob(_) => self.skipped_job.set(true),
            _ => {}
        }

        let excess = self.screen.len().saturating_sub(SCREEN_BYTES);
        self.screen.drain(..self.screen.floor_char_boundary(excess));
    }

    fn recent_output(&self) -> Vec<String> {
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
    fn capture_notes(&mut self, lines: &[String]) -> TestResult {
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
    fn check_claims(&self, claims: &[(String, Goal)], id: &str, name: &str) -> TestResult {
        if !self.claims_are_true(claims, id) {
            return Err(format!(
                "the `states` condition of {name} is false after its example runs."
            ));
        }
        Ok(())
    }

    /// Fails unless `step` is complete. `subject` names what should have completed it, such as "the
    /// solution". If `step` is the current step, the error also lists its unmet goals.
    fn expect_complete(&self, subject: &str, step: &str) -> TestResult {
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
                message += &view::plain_sentence(&sentence);
            }
        }
        Err(message)
    }

    fn expect_incomplete(&self, subject: &str, step: &str) -> TestResult {
        if self.has_completed(step) {
            return Err(format!(
                "{subject} completes the step \"{step}\", but it shouldn't."
            ));
        }
        Ok(())
    }

    /// Checks that just pressing Enter doesn't complete any step.
    fn check_initial_state(&mut self, lesson: &Lesson) -> TestResult {
        script::run(self, &[""])?;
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
    fn check_text(&self, step: &Step, claims: &[(String, Goal)]) -> TestResult {
        if !self.claims_are_true(claims, &step.id) {
            return Err("the `states` condition is false when the step begins.".to_owned());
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
    fn check_solution(&mut self, lesson: &Lesson, index: usize) -> TestResult {
        let step = &lesson.steps[index];
        let is_test_only = |line: &&String| line.starts_with('^') && *line != "^D";
        if let Some(shortcut) = step.solution.iter().find(is_test_only) {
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

    /// Checks that `change` can be applied, without modifying the lab.
    fn check_change(&self, change: &Change) -> TestResult {
        validate::apply_change(change, &mut self.lab.world().clone())
    }

    fn check_situation(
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

        // Situations in the `change-password` step assume that the learner typed the placeholder's
        // angle brackets as part of the password, so the recovery has to type them too.
        let kept_brackets = self
            .lab
            .current_step()
            .is_some_and(|step| step.id == "change-password");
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
    fn check_route(&mut self, lesson: &Lesson, route: &Route, lines: &[String]) -> TestResult {
        for id in route.reaches.iter().chain(&route.misses) {
            if lesson.step(id).is_none() {
                return Err(format!("there's no step with the ID \"{id}\"."));
            }
        }
        for id in route.says.iter().flatten() {
            if lesson.note(id).is_none() {
                return Err(format!("there's no coach note with the ID \"{id}\"."));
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
        Ok(())
    }
}

fn split_last_line(lines: &[String]) -> (&[String], &[String]) {
    lines.split_at(lines.len().saturating_sub(1))
}

fn ends_with_ip_address(placeholder: &str) -> bool {
    placeholder
        .rsplit_once(' ')
        .is_some_and(|(_, last)| last.parse::<Ipv4Addr>().is_ok())
}
