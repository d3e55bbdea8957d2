//! Records the sample results that [`super::results`] verifies in every later release.

use std::rc::Rc;

use dojo_classroom::{
    authoring::{self, Draft, script, suggest_criteria},
    results::{ExamEnd, ResultFile},
};
use dojo_lab::{
    CustomLesson, Input, Lab, Start,
    course::{self, drill::Level},
};
use dojo_lesson::Lesson;
use dojo_world::Preset;
use serde_json::{Value, json};

use super::{
    results::{KIND, check, credit},
    samples,
};
use crate::support::{self, Terminal, learner::Learner};

const EXAM_MINUTES: u32 = 30;

/// Unlocks `bob` and deletes `intern` in [`task`]. The first two lines start CMU and log in.
const TASK_SOLUTION: [&str; 5] = [
    "^start",
    "loginHSM CO admin co12345",
    "changePswd CU bob password2",
    "y",
    "deleteUser CU intern",
];

#[derive(Default)]
struct Samples(Vec<Value>);

impl Samples {
    fn add(&mut self, case: &str, learner: &Learner) {
        self.add_result(case, &learner.result("Learner"));
    }

    fn add_solved(&mut self, case: &str, mut learner: Learner) {
        solve(&mut learner, ..);
        self.add_complete(case, &learner);
    }

    fn add_complete(&mut self, case: &str, learner: &Learner) {
        assert!(learner.lab.is_complete(), "{}: {case}", lesson(learner).id);
        self.add(case, learner);
    }

    /// Adds an attempt that follows the solution of lesson `id`, with `from` replaced by `to`.
    fn add_edited(&mut self, case: &str, id: &str, from: &str, to: &str) {
        let mut learner = Learner::start(id, 1, None);
        let mut is_edited = false;
        for step in lesson(&learner).steps {
            let solution = step.solution.join("\n") + "\n";
            is_edited |= solution.contains(from);
            let edited = solution.replacen(from, to, 1);
            script::attempt(&mut learner, &edited.lines().collect::<Vec<_>>()).unwrap();
        }
        assert!(is_edited, "the solution of {id} doesn't have {from}");
        if !learner.lab.is_complete() {
            learner.send(Input::Check);
        }
        self.add(case, &learner);
    }

    fn add_exam(&mut self, learner: &Learner, timed_out: bool) {
        let mut result = learner.result("Learner");
        let seconds = if timed_out { EXAM_MINUTES * 60 } else { 600 };
        result.attempts[0].exam_end = Some(ExamEnd { seconds, timed_out });
        self.add_result(if timed_out { "timed out" } else { "exam" }, &result);
    }

    fn add_result(&mut self, case: &str, result: &ResultFile) {
        let text = result.write();
        let checked = check(&text);
        assert!(checked.is_verified(), "{}: {case}", result.exercise);
        let file: Value = serde_json::from_str(&text).unwrap();
        let sample = json!({ "case": case, "credit": credit(checked), "result": file });
        self.0.push(sample);
    }
}

fn lesson(learner: &Learner) -> Lesson {
    learner.lab.lesson().unwrap().clone()
}

fn solve(learner: &mut Learner, steps: impl std::ops::RangeBounds<usize>) {
    for (index, step) in lesson(learner).steps.iter().enumerate() {
        if steps.contains(&index) {
            script::attempt(learner, &step.solution).unwrap();
        }
    }
}

fn start_custom(custom: &Rc<CustomLesson>, exam: Option<u32>) -> Learner {
    let start = Start {
        exam,
        ..custom.start(7)
    };
    Learner::new(Lab::from_custom_lesson(start, Rc::clone(custom)))
}

fn task() -> Rc<CustomLesson> {
    let sandbox = || {
        let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
        terminal.play(&TASK_SOLUTION[..2]);
        terminal.play(&["createUser CU bob password1", "y"]);
        terminal.play(&["createUser CU intern password1", "y", "logoutHSM"]);
        terminal.play(&["loginHSM CU bob wrong-one"; 6]);
        terminal.play(&["quit"]);
        terminal
    };
    let (start, mut solved) = (sandbox(), sandbox());
    solved.play(&TASK_SOLUTION);
    let draft = Draft {
        title: "Monday".to_owned(),
        text: "Unlock `bob`, and remove `intern`.".to_owned(),
        criteria: suggest_criteria(start.lab.world(), solved.lab.world()).unwrap(),
        ..Draft::default()
    };
    Rc::new(draft.build_task(&start.lab, None).unwrap())
}

fn add_built_in_lessons(samples: &mut Samples) {
    for entry in course::catalog() {
        for version in entry.with_unaided() {
            samples.add_solved("solved", Learner::start(version.id, 1, None));
        }

        // The learner gets past the first step, makes one of the lesson's known mistakes, and stops.
        let authored = support::load_authored(entry.id).unwrap();
        let mut steps = authored.step_tests.iter().enumerate().skip(1);
        let near_miss = steps.find_map(|(index, tests)| Some((index, tests.near_misses.first()?)));
        if let Some((index, lines)) = near_miss {
            let mut learner = Learner::start(entry.id, 2, None);
            solve(&mut learner, ..index);
            script::run(&mut learner, lines).unwrap();
            samples.add("gave up", learner.send(Input::Check).send(Input::Hint));
        }
    }
}

fn add_activations(samples: &mut Samples) {
    for id in ["activate-linux", "activate-windows"] {
        let mut learner = Learner::start(id, 3, None);
        learner.play(&[
            "^connect",
            "listUsers",
            "^start",
            "loginHSM PRECO admin Wrong-one1",
        ]);
        learner.send(Input::Hint).play(&["help"]).send(Input::Undo);
        solve(&mut learner, 2..);
        samples.add_complete("mistakes", &learner);
    }

    let mut learner = Learner::start("activate-cloudhsm-cli-linux", 3, None);
    learner.play(&["^connect", "cloudhsm-cli interactive", "user list"]);
    solve(&mut learner, 1..);
    samples.add_complete("mistakes", &learner);

    let mut learner = Learner::start("activate-linux", 4, None);
    learner.play(&["^connect", "^start"]);
    learner.play(&["loginHSM PRECO admin wrong-one"; 6]);
    solve(learner.send(Input::Reset), ..3);
    learner.send(Input::Show("loginHSM PRECO admin password".into()));
    solve(&mut learner, 4..);
    samples.add_complete("started over and watched", &learner);

    let mut learner = Learner::start("activate-linux-unaided", 5, None);
    learner.play(&["^connect"]).send(Input::Check);
    samples.add("gave up", &learner);

    let mut learner = Learner::start("activate-linux-unaided", 6, None);
    learner.send(Input::Hint);
    samples.add_solved("hint", learner);
}

fn add_drills(samples: &mut Samples) {
    let ids = Level::ALL.map(|level| format!("drill-{}-4711", level.name()));
    for id in ids.iter().map(String::as_str).chain(["drill-4711"]) {
        samples.add_solved("solved", Learner::start(id, 1, None));
    }

    for id in ["drill-hard-7", "drill-cli-hard-7"] {
        let mut learner = Learner::start(id, 1, None);
        let steps = lesson(&learner).steps;
        let (last, earlier) = steps.split_last().unwrap();
        solve(&mut learner, ..earlier.len());
        script::run(&mut learner, &last.solution[..last.solution.len() * 2 / 3]).unwrap();
        samples.add("gave up", learner.send(Input::Check));
    }
}

fn add_exams(samples: &mut Samples) {
    for id in ["activate-linux", "drill-medium-7", "repair-zone"] {
        let mut learner = Learner::start(id, 1, Some(EXAM_MINUTES));
        solve(&mut learner, ..);
        samples.add_exam(&learner, false);
    }

    let mut learner = Learner::start("users", 1, Some(EXAM_MINUTES));
    learner.play(&["^connect", "^start", "^wrong-password", "^as-admin"]);
    samples.add_exam(&learner, true);

    samples.add_exam(
        start_custom(&task(), Some(EXAM_MINUTES)).play(&TASK_SOLUTION),
        false,
    );
}

fn add_custom_exercises(samples: &mut Samples) {
    let task = task();
    for (case, last_lines) in [
        ("solved", &TASK_SOLUTION[4..]),
        ("gave up", &[]),
        (
            "broke a safeguard",
            &["createUser CU carol password1", "y", TASK_SOLUTION[4]],
        ),
    ] {
        let mut learner = start_custom(&task, None);
        learner.play(&TASK_SOLUTION[..4]).play(last_lines);
        samples.add(case, learner.send(Input::Check));
    }

    let format_1 = include_str!("../../samples/lesson_1.toml");
    for text in [format_1, authoring::TEMPLATE, authoring::CLI_TEMPLATE] {
        let file = authoring::load("lesson.toml", text).unwrap();
        for version in file.with_unaided() {
            samples.add_solved("solved", start_custom(&version.custom_lesson, None));
        }
    }
}

/// Adds attempts that depart from the solution in ways that a later release might judge differently.
fn add_detours(samples: &mut Samples) {
    for (id, from, more) in [
        (
            "activate-linux",
            "\ny\n",
            "createUser CO deputy Maple2027y\ny",
        ),
        (
            "activate-linux-unaided",
            "\ny\n",
            "createUser CO deputy Maple2027y\ny",
        ),
        (
            "activate-cloudhsm-cli-linux-unaided",
            "--role admin\nOwn-Passw0rd\n",
            "user create --username deputy --role admin --password Maple2027y",
        ),
    ] {
        samples.add_edited("second officer", id, from, &format!("{from}{more}\n"));
    }

    let cli_typo = "user create --username depty --role admin --password deputy-77\n\
        user delete --username depty --role admin";
    let cmu_typo = "createUser CO depty deputy12\ny\ndeleteUser CO depty";
    for (id, typo, correct) in [
        (
            "second-admin-and-hsm",
            cli_typo,
            "user create --username deputy",
        ),
        (
            "users-cloudhsm-cli",
            cli_typo,
            "user create --username deputy",
        ),
        ("second-officer", cmu_typo, "createUser CO {@deputy}"),
    ] {
        samples.add_edited("corrected typo", id, correct, &format!("{typo}\n{correct}"));
    }

    for id in ["mutual-tls", "mutual-tls-unaided"] {
        samples.add_edited("30-day client certificate", id, "-req -days 1826", "-req");
    }
    let case = "30-day cluster certificate";
    samples.add_edited(case, "repair-stale-csr", "-req -days 3652", "-req");
}

#[test]
#[ignore = "`make save-release` runs it"]
fn record() {
    let mut samples = Samples::default();
    add_built_in_lessons(&mut samples);
    add_activations(&mut samples);
    add_drills(&mut samples);
    add_exams(&mut samples);
    add_custom_exercises(&mut samples);
    add_detours(&mut samples);
    samples::write(KIND, &samples.0);
}
