//! Runs the tests embedded in a lesson file: step solutions, alternative solutions, near misses
//! (incorrect attempts), examples, and routes (scripted paths through the lesson).

mod cases;
mod test_lab;

use std::{cell::RefCell, fmt, rc::Rc};

use dojo_base::{
    crypto::{Job, JobOutput},
    text::escape_control,
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{Lab, ReplayRunner};

use self::{
    cases::{Case, Cases},
    test_lab::{Jobs, TestLab, TestResult},
};
use super::LessonFile;

/// A function that runs a cryptographic job to completion.
pub type RunJob = fn(&Job) -> JobOutput;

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
/// lab states. Call [`LessonTests::run_all`] to run the rest. A front end that must stay responsive
/// uses [`LessonTests::run_with`] instead.
pub struct LessonTests<'a> {
    loaded: &'a LessonFile,
    /// A snapshot of the lab at the start of each step. The list ends at the first step whose
    /// solution fails.
    checkpoints: Vec<TestLab>,
    jobs: Rc<RefCell<Jobs>>,
    /// The failures so far, in the order they occurred.
    pub failures: Vec<TestFailure>,
    /// The number of tests run so far, including failures.
    pub test_count: usize,
    /// Whether to also test the shared coach notes and situations that the lesson includes.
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
        let mut tests = Self::prepare(loaded, certificates, run_job);
        tests.run(&tests.cases().solutions());
        tests
    }

    /// Runs the same tests as [`Self::new`] and [`Self::run_all`], using `runner` for cryptographic
    /// jobs. After each test, `on_progress` receives the number of tests run and the total.
    ///
    /// Returns `None` if the runner cancels or can't run a job.
    pub async fn run_with(
        loaded: &'a LessonFile,
        runner: &mut impl ReplayRunner,
        mut on_progress: impl FnMut(usize, usize),
    ) -> Option<Self> {
        let mut tests = Self::prepare(loaded, Some(Rc::clone(runner.certificates())), None);
        let groups = [tests.cases().solutions(), tests.cases().others()];
        let total = groups.iter().map(Vec::len).sum();
        for group in groups {
            for case in &group {
                // A script can't be suspended, so repeat it until all of its jobs have finished.
                while let Some(attempt) = tests.attempt(case) {
                    if !runner.pause().await {
                        return None;
                    }
                    let Some(job) = tests.jobs.borrow_mut().missing.take() else {
                        tests.record(case, attempt);
                        on_progress(tests.test_count, total);
                        break;
                    };
                    let output = runner.run(&job).await?;
                    tests.jobs.borrow_mut().finished.push((job, output));
                }
            }
            if !tests.failures.is_empty() {
                break;
            }
        }
        Some(tests)
    }

    /// Runs the tests that `new` didn't run. Does nothing if a test has already failed, because a
    /// broken solution would make most other tests fail for the same reason.
    #[must_use]
    pub fn run_all(mut self) -> Self {
        if self.failures.is_empty() {
            self.run(&self.cases().others());
        }
        self
    }

    /// Summarizes the results, as in "3 steps, 12 tests passed."
    pub fn summary(&self) -> String {
        let steps = dojo_base::text::pluralize(self.loaded.authored.lesson.steps.len(), "step");
        let tests = dojo_base::text::pluralize(self.test_count, "test");
        match self.failures.len() {
            0 => format!("{steps}, {tests} passed."),
            failed => format!("{steps}, {failed} of {tests} failed."),
        }
    }

    /// Returns `true` if a test needed a cryptographic job that couldn't be run. In that case, a
    /// failure doesn't necessarily mean that the lesson is wrong.
    pub fn skipped_job(&self) -> bool {
        self.jobs.borrow().missing.is_some()
    }

    fn prepare(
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

        let jobs = Rc::default();
        Self {
            loaded,
            checkpoints: vec![TestLab::new(lab, Rc::clone(&jobs))],
            jobs,
            failures: Vec::new(),
            test_count: 0,
            include_shared: false,
        }
    }

    fn cases(&self) -> Cases<'a> {
        Cases {
            authored: &self.loaded.authored,
            include_shared: self.include_shared,
        }
    }

    fn run(&mut self, cases: &[Case]) {
        for case in cases {
            if let Some(attempt) = self.attempt(case) {
                self.record(case, attempt);
            }
        }
    }

    /// Runs a test without recording it. Returns `None` if a failed solution makes the test's
    /// starting point unreachable.
    fn attempt(&self, case: &Case) -> Option<(TestLab, TestResult)> {
        let mut lab = self.checkpoints.get(case.checkpoint)?.clone();
        let result = (case.check)(&mut lab, &self.checkpoints);
        Some((lab, result))
    }

    fn record(&mut self, case: &Case, (lab, result): (TestLab, TestResult)) {
        self.test_count += 1;
        match result {
            Ok(()) if case.is_solution => self.checkpoints.push(lab),
            Ok(()) => {}
            Err(reason) => self.failures.push(TestFailure {
                line: case.line,
                message: escape_control(&format!("{}: {reason}", case.field)).into_owned(),
                screen: lab.recent_output(),
            }),
        }
    }
}
