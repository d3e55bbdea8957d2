//! A sample class for instructors to explore. Its made-up learners really take an exam, so their
//! results are verified like any others and always match this version of the simulator.

use std::rc::Rc;

use dojo_base::console::Effect;
use dojo_lab::{CustomLesson, Driver, FIRST_TERMINAL, Input, Lab, ReplayRunner, Start};
use dojo_machine::Flavour;
use dojo_world::Preset;

use super::{DatedAttempt, ExamEnd, ResultFile, VERSION};
use crate::authoring::{Draft, suggest_criteria};

const EXAM_MINUTES: u32 = 20;

/// The simulated time that a learner takes to type each line, in microseconds.
const TYPING_MICROS: u64 = 25_000_000;

const INSTRUCTIONS: &str = "`bob` is locked out and needs the `payroll` key. Unlock `bob`, share \
    the key with that user, and delete the user `intern`. Every password is `password1`, except \
    that the password for `admin` is `co12345`.";

const START_CLI: &[&str] = &["/opt/cloudhsm/bin/cloudhsm-cli interactive"];
const AS_ADMIN: &[&str] = &["login --username admin --role admin", "co12345"];
const AS_ALICE: &[&str] = &["login --username alice --role crypto-user", "password1"];
const LOG_OUT: &[&str] = &["logout"];
const CREATE_INTERN: &[&str] =
    &["user create --username intern --role crypto-user --password password1"];
const LOCK_OUT_BOB: &[&str] = &["login --username bob --role crypto-user --password forgotten"; 16];
const UNLOCK_BOB: &[&str] = &[
    "user list",
    "user change-password --username bob --role crypto-user --password password1",
];
const DELETE_INTERN: &[&str] = &["user delete --username intern --role crypto-user"];
const GENERATE_KEY: &[&str] = &["key generate-symmetric aes --label payroll --key-length-bytes 32"];
const DELETE_KEY: &[&str] = &["key delete --filter attr.label=payroll"];
const SHARE_KEY: &[&str] =
    &["key share --filter attr.label=payroll --username bob --role crypto-user"];

/// The lines that a learner types, in groups.
type Script = &'static [&'static [&'static str]];

const SETUP: Script = &[
    START_CLI,
    AS_ADMIN,
    CREATE_INTERN,
    LOG_OUT,
    LOCK_OUT_BOB,
    AS_ALICE,
    GENERATE_KEY,
    &["quit"],
];
const SOLVES: Script = &[
    START_CLI,
    AS_ADMIN,
    UNLOCK_BOB,
    DELETE_INTERN,
    LOG_OUT,
    AS_ALICE,
    SHARE_KEY,
];
const ONLY_UNLOCKS: Script = &[START_CLI, AS_ADMIN, UNLOCK_BOB];
const CANT_SHARE: Script = &[START_CLI, AS_ADMIN, UNLOCK_BOB, DELETE_INTERN, SHARE_KEY];
const REPLACES_KEY: Script = &[
    START_CLI,
    AS_ADMIN,
    UNLOCK_BOB,
    DELETE_INTERN,
    LOG_OUT,
    AS_ALICE,
    DELETE_KEY,
    GENERATE_KEY,
    SHARE_KEY,
];

struct SampleLearner {
    name: &'static str,
    /// Learners who have the same seed used the same browser.
    seed: u64,
    script: Script,
    /// How long the exam took. A learner who uses all of the time has timed out.
    seconds: u32,
    practices_first: bool,
    edits_file: bool,
}

const fn learner(name: &'static str, seed: u64, script: Script, seconds: u32) -> SampleLearner {
    SampleLearner {
        name,
        seed,
        script,
        seconds,
        practices_first: false,
        edits_file: false,
    }
}

const LEARNERS: [SampleLearner; 8] = [
    learner("Learner A", 1, SOLVES, 492),
    learner("Learner B", 2, ONLY_UNLOCKS, 185),
    learner("Learner C", 3, CANT_SHARE, EXAM_MINUTES * 60),
    learner("Learner D", 4, REPLACES_KEY, 400),
    SampleLearner {
        practices_first: true,
        ..learner("Learner E", 5, SOLVES, 271)
    },
    learner("Learner F", 6, SOLVES, 665),
    learner("Learner G", 6, SOLVES, 665),
    SampleLearner {
        edits_file: true,
        ..learner("Learner H", 7, ONLY_UNLOCKS, 318)
    },
];

/// Returns the sample class's result files as `(file name, contents)` pairs. `date` is the day of
/// the exam, such as `2026-12-27`. Returns `None` if the cryptography module isn't available.
pub async fn sample_class(
    date: &str,
    runner: &mut impl ReplayRunner,
) -> Option<Vec<(String, String)>> {
    let task = Rc::new(sample_task(runner).await?);
    let mut files = Vec::new();
    for learner in &LEARNERS {
        let result = take_exam(learner, &task, date, runner).await?;
        let mut text = result.write();
        if learner.edits_file {
            text = text.replace("\"complete\": false", "\"complete\": true");
        }
        files.push((result.file_name(), text));
    }
    Some(files)
}

/// Builds the task the way an instructor would: by setting it up, solving it, and capturing the
/// goal.
async fn sample_task(runner: &mut impl ReplayRunner) -> Option<CustomLesson> {
    let sandbox = Start::sandbox(Preset::ActiveCluster, Flavour::Linux, 1);
    let mut start = Lab::new(sandbox, None);
    play(&mut start, SETUP, runner).await?;
    let mut solved = start.clone();
    play(&mut solved, SOLVES, runner).await?;

    let draft = Draft {
        title: "Restore access to the payroll key".to_owned(),
        text: INSTRUCTIONS.to_owned(),
        criteria: suggest_criteria(start.world(), solved.world()).ok()?,
        ..Draft::default()
    };
    draft.build_task(&start, None).ok()
}

async fn take_exam(
    learner: &SampleLearner,
    task: &Rc<CustomLesson>,
    date: &str,
    runner: &mut impl ReplayRunner,
) -> Option<ResultFile> {
    let practice = learner.practices_first.then_some((None, 9));
    let mut attempts = Vec::new();
    for (exam, hour) in practice.into_iter().chain([(Some(EXAM_MINUTES), 10)]) {
        let start = Start {
            exam,
            ..task.start(learner.seed)
        };
        let mut lab = Lab::from_custom_lesson(start, Rc::clone(task));
        lab.start_recording();
        play(&mut lab, learner.script, runner).await?;
        let (minutes, seconds) = (learner.seconds / 60, learner.seconds % 60);
        attempts.push(DatedAttempt {
            began: format!("{date}T{hour:02}:00:00.000Z"),
            ended: format!("{date}T{hour:02}:{minutes:02}:{seconds:02}.000Z"),
            version: VERSION.to_owned(),
            attempt: Rc::clone(lab.attempts().last()?),
        });
    }

    // The second learner with a given seed saves their copy a few minutes later.
    let is_copy = LEARNERS
        .iter()
        .any(|other| other.seed == learner.seed && other.name < learner.name);
    let minute = if is_copy { 35 } else { 30 };
    let saved = format!("{date}T10:{minute}:00.000Z");
    let custom = Some(Rc::clone(task));
    let mut result = ResultFile::new(learner.name, &saved, task.lesson(), custom, attempts);
    result.attempts.last_mut()?.exam_end = Some(ExamEnd {
        seconds: learner.seconds,
        timed_out: learner.seconds == EXAM_MINUTES * 60,
    });
    Some(result)
}

/// Types each line and waits for its command to finish, as the web app does.
async fn play(lab: &mut Lab, script: Script, runner: &mut impl ReplayRunner) -> Option<()> {
    lab.set_certificates(Rc::clone(runner.certificates()));
    lab.run_jobs_with(None);
    for line in script.concat() {
        let at = lab.world().clock.plus_micros(TYPING_MICROS);
        let mut driver = Driver::new(at, FIRST_TERMINAL, Input::Line(line.to_owned()));
        while let Some(mut effects) = driver.step(lab) {
            if let Some(Effect::RunJob(job)) = effects.pop() {
                let output = runner.run(&job).await?;
                driver.send(lab.world().clock, Input::Job(job, output));
            }
        }
        runner.pause().await.then_some(())?;
    }
    Some(())
}
