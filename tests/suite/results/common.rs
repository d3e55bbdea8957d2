//! Sample attempts and results for the tests in this module.

use dojo_base::saved::{self, Value};
use dojo_classroom::{
    authoring::script,
    results::{self, CheckedResult, ResultFile},
};
use dojo_lab::{Input, course::Exercise};
use proptest::test_runner::TestRunner;

use crate::support::{self, learner::Learner};

/// Exercises that run quickly because they avoid RSA key generation (about a second per key).
const FAST_EXERCISES: [&str; 10] = [
    "activate-linux",
    "activate-windows",
    "activate-cloudhsm-cli-linux",
    "users",
    "lockout",
    "several-hsms",
    "users-cloudhsm-cli",
    "drill-medium-4711",
    "drill-coverage-7",
    "shell-basics",
];

/// The maximum number of random actions per simulated learner.
const MAX_ACTIONS: usize = 30;

/// Collects input lines from an exercise's test scripts for simulated learners to choose from.
/// Skips shortcuts that expand to many lines.
fn plausible_lines(id: &str) -> Vec<String> {
    let authored = support::load_authored(Exercise::find(id).unwrap().entry.id).unwrap();
    let step_scripts = authored
        .step_tests
        .iter()
        .flat_map(|tests| tests.alternatives.iter().chain(&tests.near_misses));
    step_scripts
        .chain(&authored.note_examples)
        .chain(authored.note_counterexamples.iter().flatten())
        .flatten()
        .filter(|line| !line.starts_with("^before") && *line != "^token-in-hand")
        .cloned()
        .collect()
}

/// Simulates learners who act at random and passes each learner's result to `check`. Stops once the
/// learners have made at least `min_attempts` attempts in total.
pub(super) fn for_random_results(min_attempts: u32, mut check: impl FnMut(&Learner, ResultFile)) {
    let lines = FAST_EXERCISES.map(plausible_lines);
    let mut random = TestRunner::deterministic();
    let mut attempts = 0;

    for seed in 0.. {
        let index = seed % FAST_EXERCISES.len();
        let exam_minutes = (seed % 7 == 0).then_some(30);
        let mut learner = Learner {
            random,
            ..Learner::start(FAST_EXERCISES[index], seed as u64, exam_minutes)
        };
        for _ in 0..=learner.random_below(MAX_ACTIONS) {
            learner.act_randomly(&lines[index]);
        }

        let result = learner.result("Learner");
        attempts += result.attempts.len();
        check(&learner, result);
        if attempts >= min_attempts as usize {
            return;
        }

        // The next learner continues the same random sequence.
        random = learner.random;
    }
}

/// Returns a learner who made two attempts at `activate-linux`. In the first, they use a hint and
/// **Show me**, then start over. In the second, they finish after entering one wrong password.
pub(super) fn two_attempts() -> Learner {
    let mut learner = Learner::start("activate-linux", 1, None);
    learner
        .play(&["^connect", "^start"])
        .send(Input::Hint)
        .send(Input::Show("loginHSM PRECO admin password".into()));
    learner.send(Input::Reset).play(&[
        "^connect",
        "^start",
        "loginHSM PRECO admin Wrong-one1",
        "^log-in",
    ]);
    learner.play(&[
        "changePswd PRECO admin -hpswd",
        "Kiyomizu7",
        "Kiyomizu7",
        "y",
        "quit",
    ]);
    learner
}

/// Returns the learner's result file as JSON, so that a test can edit it.
pub(super) fn result_json(learner: &Learner) -> Value {
    saved::parse(&learner.result("Ann").write()).unwrap()
}

/// Saves a result, and then opens and verifies it as an instructor would.
pub(super) fn submit(result: &ResultFile) -> CheckedResult {
    let parsed = ResultFile::read(&result.write()).unwrap();
    results::check_blocking(result.file_name(), parsed, support::run_job)
}

/// Enters every step's solution, without choosing **I'm done**.
pub(super) fn solve(learner: &mut Learner) -> &mut Learner {
    for step in learner.lab.lesson().unwrap().steps.clone() {
        script::run(learner, &step.solution).unwrap();
    }
    learner
}
