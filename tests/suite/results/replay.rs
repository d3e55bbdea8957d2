//! Results: attempts are recorded as the page records them, replayed, and compared; edits are found at their place.

use std::{process::Command, rc::Rc};

use hsm_dojo::{
    assets::Certificates,
    authoring::script,
    course,
    course::{Counter, Exercise},
    lab::{Done, Effect, FIRST_TERMINAL, Input, Lab},
    results,
    results::{Checked, Class, Dated, ResultFile, VERSION, Verdict},
    saved,
    saved::Value,
};
use proptest::{
    strategy::{Strategy, ValueTree},
    test_runner::TestRunner,
};
use serde_json::json;

use crate::{
    support,
    support::{
        effort,
        learner::{DATE, Learner, verdict},
    },
};

/// The lines with passwords of every form, and every single line of the tests of a lesson.
fn plausible_lines(id: &str) -> Vec<String> {
    let authored = support::authored(Exercise::find(id).unwrap().entry.id).unwrap();
    let tried = authored
        .trials
        .iter()
        .flat_map(|trial| trial.alternatives.iter().chain(&trial.near_misses));
    let lines = tried
        .chain(&authored.examples)
        .chain(authored.silences.iter().flatten())
        .flatten()
        .cloned();
    lines
        .filter(|line| !line.starts_with("^before") && line != "^token-in-hand")
        .collect()
}

/// Exercises without a search for an RSA key, which takes a second for each seed. Another test has those.
const QUICK: [&str; 10] = [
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

/// Returns random results until they have this many attempts.
fn random_results(attempts: u32, mut each: impl FnMut(&Learner, ResultFile)) {
    let (mut made, mut random, lines) =
        (0, TestRunner::deterministic(), QUICK.map(plausible_lines));
    for seed in 0.. {
        let index = seed % QUICK.len();
        let mut learner = Learner {
            random,
            ..Learner::at(QUICK[index], seed as u64, (seed % 7 == 0).then_some(30))
        };
        for _ in 0..=learner.below(30) {
            learner.act(&lines[index]);
        }
        let result = learner.result("Learner");
        made += result.attempts.len();
        each(&learner, result);
        random = learner.random;
        if made >= attempts as usize {
            return;
        }
    }
}

#[test]
fn random_attempts_replay_to_the_same_state() {
    let certificates = Rc::new(Certificates::built_in());
    random_results(effort::long_cases(200, 1_000), |learner, result| {
        let text = result.write();
        assert!(
            matches!(verdict(&text), Verdict::Follows(_)),
            "{}\n{text}",
            verdict(&text)
        );
        // More than the claim is the same: the whole world.
        let present = learner.lab.attempts().last().unwrap();
        let mut lab = Lab::new(
            present.start.clone(),
            learner.lab.lesson().cloned().map(Rc::new),
        );
        for recorded in &present.inputs {
            for _ in 0..=recorded.again {
                let job = lab
                    .awaited_job(recorded.terminal)
                    .map(|job| (job.clone(), support::run_job(&job)));
                lab.replay(recorded, job, &certificates);
            }
        }
        assert!(
            lab.world() == learner.lab.world() && lab.outcome() == learner.lab.outcome(),
            "{text}"
        );
    });
}

/// Returns the paths of all values in a tree that have no parts.
fn leaves(tree: &Value, path: &str, found: &mut Vec<String>) {
    match tree {
        Value::Object(fields) => fields
            .iter()
            .for_each(|(name, value)| leaves(value, &format!("{path}/{name}"), found)),
        Value::Array(items) if !items.is_empty() => {
            items
                .iter()
                .enumerate()
                .for_each(|(index, item)| leaves(item, &format!("{path}/{index}"), found));
        }
        _ => found.push(path.to_owned()),
    }
}

fn change(value: &mut Value) {
    *value = match &*value {
        Value::Bool(truth) => json!(!truth),
        Value::Number(number) => json!(number.as_u64().unwrap() + 1),
        Value::String(text) => json!(format!("{text}x")),
        Value::Array(_) => json!(["x"]),
        _ => json!("x"),
    };
}

/// Returns the words for the place of a path.
fn place(path: &str) -> String {
    let from_one = |index: &str| index.parse::<usize>().unwrap() + 1;
    match path.split('/').skip(1).collect::<Vec<_>>()[..] {
        ["attempts", attempt, "inputs", input, ..] => {
            format!("attempt {}, input {}", from_one(attempt), from_one(input))
        }
        ["attempts", attempt, "inputs"] => format!("attempt {}, input 1", from_one(attempt)),
        ["attempts", attempt, "claim", field, ..] | ["attempts", attempt, field, ..] => {
            format!("attempt {}, {field}", from_one(attempt))
        }
        ["seal", ..] => "the checksum".to_owned(),
        ref other => other[0].to_owned(),
    }
}

#[test]
fn verification_locates_each_random_edit() {
    let (mut random, mut found) = (TestRunner::deterministic(), 0);
    random_results(effort::long_cases(125, 250), |_, result| {
        let (tree, mut paths) = (saved::parse(&result.write()).unwrap(), Vec::new());
        leaves(&tree, "", &mut paths);
        paths.retain(|path| {
            !["/program", "/kind", "/format", "/attempts"].contains(&path.as_str())
                && !path.ends_with("/version")
        });
        for _ in 0..result.attempts.len() * 8 {
            let (path, mut edited) = (
                &paths[(0..paths.len()).new_tree(&mut random).unwrap().current()],
                tree.clone(),
            );
            change(edited.pointer_mut(path).unwrap());
            match ResultFile::read(&saved::write(&edited)) {
                Ok(opened) => {
                    assert_eq!(
                        results::verify_now(&opened, support::run_job),
                        Verdict::Edited(place(path)),
                        "{path}"
                    );
                    found += 1;
                }
                Err(why) => assert!(
                    why.contains(
                        &path
                            .split('/')
                            .skip(1)
                            .take(3)
                            .collect::<Vec<_>>()
                            .join(".")
                    ),
                    "{path}: {why}"
                ),
            }
        }
    });
    assert!(found >= effort::long_cases(500, 1_000), "{found}");
}

/// A lesson with `Show me` in the first attempt, and a clean second one.
fn two_attempts() -> Learner {
    let mut learner = Learner::at("activate-linux", 1, None);
    learner
        .play(&["^connect", "^start"])
        .press(Input::Hint)
        .press(Input::Show("loginHSM PRECO admin password".into()));
    learner.press(Input::Reset).play(&[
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

fn tree_of(learner: &Learner) -> Value {
    saved::parse(&learner.result("Ann").write()).unwrap()
}

#[test]
fn nothing_removes_an_earlier_attempt_and_no_password_is_in_the_file() {
    let mut learner = two_attempts();
    let claims = |learner: &Learner| {
        learner
            .result("Ann")
            .attempts
            .into_iter()
            .map(|entry| entry.claim)
            .collect::<Vec<_>>()
    };
    let [first, second] = &claims(&learner)[..] else {
        panic!("two attempts")
    };
    assert_eq!(
        (first.words(), first.hints, first.shown.len()),
        ("3 of 5 steps".to_owned(), 1, 1)
    );
    assert_eq!(
        (second.words(), second.commands, second.mistake_count()),
        ("Complete".to_owned(), 5, 1)
    );
    let text = learner.result("Ann").write();
    assert!(
        !text.contains("Kiyomizu7")
            && !text.contains("Wrong-one1")
            && text.contains("loginHSM PRECO admin typed-digest:")
    );
    let typed = results::typed_lines(&learner.result("Ann").attempts[1]);
    assert_eq!(typed[2].1, "loginHSM PRECO admin ********");
    // Back into the first attempt, where all is undone, and on to a third one.
    for _ in 0..12 {
        learner.press(Input::Undo);
    }
    learner.reload();
    learner.press(Input::Reset).play(&["^connect"]);
    let after = claims(&learner);
    assert_eq!(
        (after.len(), &after[0].shown, &after[1]),
        (3, &first.shown, second)
    );
    assert_eq!(
        verdict(&learner.result("Ann").write()),
        Verdict::Follows(Vec::new())
    );
}

#[test]
fn what_is_removed_or_added_is_found() {
    let tree = tree_of(&two_attempts());
    let count = tree["attempts"][0]["inputs"].as_array().unwrap().len();
    for (list, index, place) in [
        ("/attempts", 0, "the number of attempts".to_owned()),
        ("/attempts/0/inputs", 2, "attempt 1, input 3".to_owned()),
        (
            "/attempts/0/inputs",
            count - 1,
            "attempt 1, the number of inputs".to_owned(),
        ),
        ("/attempts/0/claim/shown", 0, "attempt 1, shown".to_owned()),
    ] {
        let mut edited = tree.clone();
        edited
            .pointer_mut(list)
            .unwrap()
            .as_array_mut()
            .unwrap()
            .remove(index);
        assert_eq!(verdict(&saved::write(&edited)), Verdict::Edited(place));
    }
    let mut edited = tree.clone();
    edited.as_object_mut().unwrap().remove("seal");
    assert_eq!(
        verdict(&saved::write(&edited)),
        Verdict::Edited("the checksum".to_owned())
    );
    let mut sorted = tree;
    sorted.sort_all_objects();
    assert!(
        matches!(verdict(&saved::write(&sorted)), Verdict::Follows(_)),
        "blanks and order are no edit"
    );
}

#[test]
fn a_claim_with_a_new_seal_is_found_by_the_replay() {
    let tree = tree_of(&two_attempts());
    let mut paths = Vec::new();
    leaves(
        &tree["attempts"][0]["claim"],
        "/attempts/0/claim",
        &mut paths,
    );
    leaves(
        &tree["attempts"][1]["claim"],
        "/attempts/1/claim",
        &mut paths,
    );
    // Titles and sentences aren't compared. `reworded_results` tests what happens to them.
    let is_wording = |path: &str| {
        ["claim/stopped_at", "claim/shown/0", "/teaches"]
            .iter()
            .any(|end| path.ends_with(end))
    };
    for path in paths
        .iter()
        .filter(|path| !path.ends_with("mistakes") && !is_wording(path))
    {
        let mut edited = tree.clone();
        change(edited.pointer_mut(path).unwrap());
        let Verdict::DoesNotFollow(how) = verdict(&results::sealed(edited)) else {
            panic!("{path}")
        };
        assert!(
            how.starts_with(&format!("{}: the file says", place(path))),
            "{how}"
        );
    }
    for (path, value, how) in [
        (
            "/attempts/1/start/preset",
            json!("single"),
            "attempt 2, start",
        ),
        (
            "/attempts/1/inputs/0/input",
            json!("add-hsm"),
            "attempt 2, input 1",
        ),
        ("/exercise", json!("no-such-lesson"), "exercise"),
        ("/exercise", json!("users"), "attempt 1, start"),
    ] {
        let mut edited = tree.clone();
        *edited.pointer_mut(path).unwrap() = value;
        assert!(
            matches!(verdict(&results::sealed(edited)), Verdict::DoesNotFollow(said) if said.starts_with(how)),
            "{path}"
        );
    }
}

#[test]
fn another_version_is_named_and_never_called_edited() {
    let mut tree = tree_of(&two_attempts());
    tree["version"] = "0.0.9+1234abcd".into();
    let text = saved::write(&tree);
    assert!(
        matches!(verdict(&text), Verdict::Follows(_)),
        "it comes out the same here"
    );
    assert!(
        results::remarks(&ResultFile::read(&text).unwrap().result)[0]
            .contains("saved with HSM Dojo 0.0.9+1234abcd")
    );
    tree["attempts"][1]["claim"]["commands"] = 1.into();
    assert_eq!(
        verdict(&saved::write(&tree)),
        Verdict::Edited("attempt 2, commands".to_owned()),
        "a version hides no edit"
    );
    let other = Verdict::OtherVersion("0.0.9+1234abcd".to_owned());
    assert_eq!(verdict(&results::sealed(tree)), other);
    assert!(other.to_string().contains(VERSION) && !other.to_string().contains("edit"));
}

#[test]
fn the_solution_of_every_lesson_is_replayed_with_its_keys_and_terminals() {
    for lesson in course::lessons().iter().step_by(effort::stride(9, 3)) {
        let mut learner = Learner::at(&lesson.id, 1, None);
        lesson
            .steps
            .iter()
            .for_each(|step| script::attempt(&mut learner, &step.solution).unwrap());
        let result = learner.result("Ann");
        assert!(result.attempts[0].claim.complete, "{}", lesson.id);
        assert_eq!(
            verdict(&result.write()),
            Verdict::Follows(Vec::new()),
            "{}",
            lesson.id
        );
    }
}

#[test]
fn a_password_of_any_form_is_replayed_without_its_text() {
    let lines = include_str!("../saving/secrets.txt")
        .lines()
        .filter(|line| line.contains('«'));
    for (id, before) in [("users", "^start"), ("users-cloudhsm-cli", "^start-cli")] {
        for line in lines.clone() {
            let mut learner = Learner::at(id, 1, None);
            learner.play(&[
                "^connect",
                before,
                "^as-admin",
                &line.replace(['«', '»'], ""),
                "y",
            ]);
            let text = learner.result("Ann").write();
            let is_masked = learner
                .effects
                .iter()
                .any(|effect| matches!(effect, Effect::Typed { text, .. } if text.masked().plain().contains("hunter")));
            assert!(is_masked || !text.contains("hunter"), "{id}: {line}");
            assert!(
                matches!(verdict(&text), Verdict::Follows(_)),
                "{id}: {line}: {}",
                verdict(&text)
            );
        }
    }
}

#[test]
fn what_was_not_recorded_is_said_and_is_no_edit() {
    let mut learner = two_attempts();
    learner.lab.record_after(Vec::new());
    let Verdict::NotReplayed(why) = verdict(&learner.result("Ann").write()) else {
        panic!("a lab from elsewhere")
    };
    assert!(why.starts_with("attempt 1 was resumed from a lab"), "{why}");
    let mut learner = Learner::at("activate-linux", 1, None);
    for _ in 0..100 {
        learner.play(&[&format!("# {}", "x".repeat(4_000))]);
    }
    let attempt = &learner.lab.attempts()[0];
    assert_eq!(
        (
            attempt.inputs.last().unwrap().input.clone(),
            attempt.outcome.tally.of(Counter::Commands)
        ),
        (Done::Gap, 100)
    );
    assert!(saved::write(attempt).len() < 310_000);
    assert_eq!(
        verdict(&learner.result("Ann").write()),
        Verdict::NotReplayed("attempt 1 includes input that wasn't recorded".into())
    );
}

#[test]
fn an_examination_has_no_help_and_its_first_attempt_counts() {
    let mut exam = Learner::at("activate-linux", 1, Some(30));
    exam.play(&["^connect", "^start"])
        .play(&["loginHSM PRECO admin wrong-one"; 6]);
    let before = (
        exam.lab.world().cluster.clone(),
        exam.lab.tally().of(Counter::Commands),
    );
    for input in [
        Input::Undo,
        Input::Reset,
        Input::Hint,
        Input::Show("quit".into()),
    ] {
        exam.press(input);
    }
    assert!(
        (
            exam.lab.world().cluster.clone(),
            exam.lab.tally().of(Counter::Commands)
        ) == before
    );
    assert!(
        !exam
            .effects
            .iter()
            .chain(&exam.lab.resume(FIRST_TERMINAL))
            .any(|effect| matches!(effect, Effect::Coach(_)))
    );
    assert_eq!(
        (
            exam.lab.hints(FIRST_TERMINAL).total(),
            exam.lab.missing(FIRST_TERMINAL, false).len()
        ),
        (0, 0)
    );
    let mut again = Learner::at("activate-linux", 2, Some(60));
    again.play(&["^connect", "^start", "^activate", "quit"]);
    let mut later = again.dated();
    later[0].began = "2026-12-26T11:00:00.000Z".to_owned();
    let result = ResultFile::new(
        "Ann",
        DATE,
        exam.lab.lesson().unwrap(),
        None,
        [later, exam.dated()].concat(),
    );
    let claim = &result.attempts[result.counting().unwrap()].claim;
    assert_eq!(
        (claim.complete, claim.hints, claim.shown.len(), claim.undone),
        (false, 0, 0, 0)
    );
    assert!(
        claim.mistake_count() > 0,
        "mistakes are counted, although the coach is silent"
    );
}

#[test]
fn what_an_instructor_should_know_about_an_examination_is_remarked() {
    let at = |learner: &Learner, began: &str, ended: &str| {
        let [began, ended] = [began, ended].map(|time| format!("2026-12-26T{time}:00.000Z"));
        Dated {
            began,
            ended,
            ..learner.dated().pop().unwrap()
        }
    };
    let (mut exam, mut practice, mut moved) = (
        Learner::at("users", 1, Some(30)),
        Learner::at("users", 2, None),
        Learner::at("users", 3, None),
    );
    let shared = at(exam.play(&["pwd"]), "10:00", "10:01");
    let mut other_tab = Learner::at("users", 1, Some(30));
    other_tab.play(&["pwd", "ls"]);
    moved.play(&["pwd"]).lab.record_after(Vec::new());
    let all = vec![
        at(exam.play(&["^connect"]), "10:00", "10:31"),
        at(&other_tab, "10:00", "10:02"),
        shared,
        at(practice.play(&["pwd"]), "10:10", "10:11"),
        at(&moved, "09:00", "09:01"),
    ];
    let result = ResultFile::new("Ann", DATE, exam.lab.lesson().unwrap(), None, all);
    assert!(
        matches!(verdict(&result.write()), Verdict::Follows(_))
            && result.attempts[result.counting().unwrap()].claim.reached == 1
    );
    let remarks = results::remarks(&result);
    let starts = [
        "3 exceeded the 30-minute",
        "1 wasn't replayed",
        "2 is the same exam attempt",
        "4 is a practice attempt",
    ];
    assert!(
        remarks.len() == 4
            && remarks
                .iter()
                .zip(starts)
                .all(|(remark, start)| remark[8..].starts_with(start)),
        "{remarks:?}"
    );
}

#[test]
fn a_password_alone_is_a_digest_and_a_typed_digest_is_no_password() {
    let mut learner = Learner::at("users", 1, None);
    let digest = hsm_dojo::secret::stand_in(&learner.lab.world().salt, "co12345");
    learner.play(&[
        "^connect",
        "^start",
        "co12345",
        &format!("loginHSM CO admin {digest}"),
    ]);
    let text = learner.result("Ann").write();
    assert!(
        !text.contains("co12345") && !learner.lab.progress().unwrap().done().contains("log-in")
    );
    assert!(
        matches!(verdict(&text), Verdict::Follows(_)),
        "{}",
        verdict(&text)
    );
}

#[test]
fn an_undo_history_that_is_older_than_its_lab_is_left_out() {
    let mut learner = Learner::at("users", 1, None);
    let old = learner.play(&["^connect"]).lab.save_undo_history(12);
    let mut lab = support::load(&learner.play(&["pwd"]).lab.save()).unwrap();
    assert_eq!(
        (lab.load_undo_history(&old), lab.last_snapshot()),
        (Ok(()), None)
    );
}

#[test]
fn a_file_that_is_no_result_is_refused_with_the_reason() {
    let text = two_attempts().result("Ann").write();
    for length in (1..text.len() - 1).step_by(97) {
        assert!(
            ResultFile::read(&text[..length])
                .unwrap_err()
                .contains("truncated or corrupted"),
            "{length}"
        );
    }
    for (other, why) in [
        ("<html>".to_owned(), "invalid JSON"),
        ("{}".to_owned(), "isn't an HSM Dojo result"),
        ("[".repeat(100_000), "nested deeper"),
        (two_attempts().lab.save(), "saved work"),
        (
            text.replace("\"kind\": \"result\"", "\"kind\": \"task\""),
            "is a task, not a result",
        ),
        (
            text.replace("\"format\": 1", "\"format\": 2"),
            "newer version",
        ),
        (
            text.replace("\"hints\": 1", "\"hints\": -1"),
            "attempts.0.claim.hints",
        ),
    ] {
        assert!(ResultFile::read(&other).unwrap_err().contains(why), "{why}");
    }
}

fn checked(file: &str, result: ResultFile) -> Checked {
    Checked {
        file: file.to_owned(),
        verdict: verdict(&result.write()),
        result,
    }
}

#[test]
fn a_class_has_a_row_for_each_person_and_the_common_mistake_first() {
    let person = |seed, lines: &[&str]| {
        let mut learner = Learner::at("users", seed, None);
        learner.play(&["^connect", "^start"]).play(lines);
        learner
    };
    let (ann, bob) = (
        person(1, &["ls", "ls", "ls", "frobnicate"]),
        person(2, &["frobnicate"]),
    );
    let all = [
        checked("b", bob.result("Bob")),
        checked("a", ann.result("Ann")),
        checked("a2", ann.result("ann")),
        checked("a3", two_attempts().result("Ann")),
        checked("c", bob.result("Cem")),
        checked("b2", person(3, &[]).result("Bob")),
    ];
    let class = Class::of(&all);
    let rows: Vec<_> = class
        .rows
        .iter()
        .map(|row| (row.name.as_str(), row.results.clone()))
        .collect();
    let (ann, only) = (vec![Some(3), Some(1)], |index| vec![None, Some(index)]);
    assert_eq!(
        rows,
        [
            ("Ann", ann),
            ("Bob", only(0)),
            ("Bob", only(5)),
            ("Cem", only(4))
        ]
    );
    let first = class
        .mistakes
        .iter()
        .find(|common| !common.text.contains("Didn't finish"))
        .unwrap();
    assert_eq!(
        (first.text.as_str(), first.people.join(" ")),
        (
            "Run \"help\" to list CMU's commands.",
            "Ann Bob Cem".to_owned()
        )
    );
    assert!(
        class.remarks[0].starts_with("Skipped a2:") && class.remarks[1].starts_with("Bob and Cem"),
        "{:?}",
        class.remarks
    );
}

#[test]
fn what_learners_write_stays_text_in_a_spreadsheet() {
    for (name, cell) in [
        ("=1+1", "'=1+1"),
        ("@SUM(A1)", "'@SUM(A1)"),
        ("a;-2+3", "a;'-2+3"),
        ("\"+1\",x", "'\"\"+1\"\",x"),
        ("Zoë\r\n=2\u{202e}", "Zoë^M^J=2<U+202E>"),
    ] {
        let csv = results::csv(&[checked("f", two_attempts().result(name))]);
        let lines: Vec<_> = csv.split_terminator("\r\n").collect();
        assert!(
            lines.len() == 3 && lines[0].starts_with("\u{feff}\"name\",\"exercise\""),
            "{csv}"
        );
        assert!(
            lines[2].starts_with(&format!("\"{cell}\",\"activate-linux\""))
                && lines[2].contains("\"follows\",\"2\",\"yes\""),
            "{csv}"
        );
    }
}

#[test]
fn a_wrong_file_is_not_shown_as_complete() {
    let mut one = checked("f", two_attempts().result("Ann"));
    one.result
        .attempts
        .iter_mut()
        .for_each(|entry| entry.claim.complete = true);
    let complete = |one: &Checked| {
        results::csv(std::slice::from_ref(one))
            .matches("Z\",\"yes\"")
            .count()
    };
    assert_eq!(
        (one.words()[0].starts_with("Complete"), complete(&one)),
        (true, 2)
    );
    one.verdict = Verdict::Edited("name".to_owned());
    assert_eq!(
        (one.words()[0].as_str(), complete(&one)),
        ("Not accepted", 0)
    );
}

#[test]
fn verify_says_what_it_has_found_and_ends_with_its_status() {
    let (folder, text) = (
        tempfile::tempdir().unwrap(),
        two_attempts().result("Ann\u{1b}[2J").write(),
    );
    let wide: Vec<u8> = format!("\u{feff}{}", text.replace('\n', "\r\n"))
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let mut endless = tree_of(&two_attempts());
    endless["attempts"][0]["inputs"][0]["again"] = u32::MAX.into();
    let endless = results::sealed(endless);
    for (bytes, option, status, said) in [
        (
            text.clone().into(),
            "--",
            0,
            "a.json: Verified. Replaying the recorded commands produces this result.\n  Ann^[[2J: Activate a cluster",
        ),
        (wide, "--json", 0, r#""check":"follows""#),
        (text.clone().into(), "--csv", 0, r#""follows","1","no""#),
        (
            text.replace("\"hints\": 1", "\"hints\": 0").into(),
            "--",
            1,
            "(location of the first change: attempt 1, hints).",
        ),
        (
            text.replace(VERSION, "9.9.9").into(),
            "--",
            0,
            "This result was saved with HSM Dojo 9.9.9.",
        ),
        (
            endless.into(),
            "--",
            3,
            "the attempts in the file exceed the replay limit of 30000 inputs",
        ),
        (
            text[..500].into(),
            "--",
            1,
            "Couldn't verify a.json: the file is truncated or corrupted",
        ),
    ] {
        std::fs::write(folder.path().join("a.json"), bytes).unwrap();
        let mut command = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"));
        let output = command
            .current_dir(&folder)
            .args(["verify", option, "a.json"])
            .output()
            .unwrap();
        let printed = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(
            output.status.code() == Some(status) && printed.contains(said),
            "{printed}"
        );
    }
}
