//! Tests for tasks, which are exercises that an instructor builds in a sandbox for learners to
//! solve and submit.

use std::rc::Rc;

use dojo_base::saved;
use dojo_classroom::{
    authoring::{CRITERION_KINDS, Draft, Handout, TaskCriterion, new_passwords, suggest_criteria},
    results::{CheckedResult, ClassReport, DatedAttempt, ParsedResult, ResultFile, Verdict},
};
use dojo_cluster::cloud::Fault;
use dojo_lab::{
    CustomLesson, FIRST_TERMINAL, Input, Lab, Start,
    save::{
        SavedLab,
        chunks::{ChunkReader, ChunkWriter},
    },
};
use dojo_lesson::{Block, Inline};
use dojo_world::{NodeChange, Preset};
use serde_json::json;

use crate::support::{
    Terminal,
    learner::{Learner, verdict},
    samples::named_sample,
};

/// The solution to the sample task. The first two lines start CMU and log in.
const REPAIR: [&str; 5] = [
    "^start",
    "loginHSM CO admin co12345",
    "changePswd CU bob password2",
    "y",
    "deleteUser CU intern",
];

/// Returns the instructor's sandbox, where `bob` is locked out and `intern` shouldn't exist. The
/// instructor is still logged in, and the shell history contains the word `riddle`.
fn prepared_sandbox() -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&["echo riddle", "^start"]);
    terminal.play(&[
        "loginHSM CO admin co12345",
        "createUser CU bob password1",
        "y",
        "createUser CU intern password1",
        "y",
        "logoutHSM",
    ]);
    terminal.play(&["loginHSM CU bob wrong-one"; 6]);
    terminal.play(&["loginHSM CO admin co12345"]);
    terminal
}

fn draft() -> Draft {
    let start = prepared_sandbox();
    let mut solved = prepared_sandbox();
    solved.play(&REPAIR[2..]);
    let criteria = suggest_criteria(start.lab.world(), solved.lab.world()).unwrap();
    Draft {
        title: "Monday".to_owned(),
        text: "Unlock `bob`.\nRemove the intern.\n\n    listUsers".to_owned(),
        criteria,
        ..Draft::default()
    }
}

fn task() -> Rc<CustomLesson> {
    let task = draft().build_task(&prepared_sandbox().lab, Some(json!("screens")));
    Rc::new(task.unwrap())
}

fn start_task(task: &Rc<CustomLesson>) -> Learner {
    Learner::new(Lab::from_custom_lesson(task.start(7), Rc::clone(task)))
}

#[test]
fn criteria_are_suggested_from_a_solved_copy() {
    let sentences: Vec<_> = draft()
        .criteria
        .iter()
        .map(TaskCriterion::sentence)
        .collect();
    assert_eq!(
        sentences,
        [
            "The original `bob` user is unlocked on every HSM.",
            "No HSM has a user named `intern`.",
            "Don't add any users.",
            "Don't change any passwords, other than for `bob`.",
            "Don't delete any of the original users, keys, or clusters, other than `user intern`.",
            "Don't lock out any admins.",
            "Keep all of the original HSMs."
        ]
    );
    assert_eq!(
        suggest_criteria(
            prepared_sandbox().lab.world(),
            prepared_sandbox().lab.world()
        ),
        Ok(Vec::new())
    );
}

#[test]
fn each_captured_change_is_worth_one_point() {
    let start = prepared_sandbox();
    let start = start.lab.world();
    for change in [
        &["deleteUser CU intern"][..],
        &["createUser CU carol password1", "y"],
        &["changePswd CU bob password1", "y"],
    ] {
        let mut solved = prepared_sandbox();
        solved.play(change);
        let mut goals = suggest_criteria(start, solved.lab.world()).unwrap();
        goals.retain(|criterion| !criterion.is_met(start, start));
        assert_eq!(goals.len(), 1, "{goals:?}");
    }
}

#[test]
fn new_passwords_are_reported() {
    let (start, mut solved) = (prepared_sandbox(), prepared_sandbox());
    solved.play(&REPAIR[2..]);
    solved.play(&["createUser CU carol password1", "y"]);
    let names = new_passwords(start.lab.world(), solved.lab.world());
    assert_eq!(Vec::from_iter(names), ["bob", "carol"]);
}

#[test]
fn changing_another_users_password_breaks_a_safeguard() {
    for (user, broken) in [("CU bob", 0), ("CO admin", 1)] {
        let mut learner = start_task(&task());
        learner.play(&REPAIR);
        learner.play(&[&format!("changePswd {user} something-else"), "y"]);
        let claim = learner.result("Ann").attempts.remove(0).claim;
        assert_eq!(claim.score(), (2, 2));
        assert_eq!(claim.broken_safeguards(), broken, "{user}");
    }
}

#[test]
fn recreating_a_user_does_not_count_as_changing_their_password() {
    let start = prepared_sandbox();
    let goal = TaskCriterion::new("password", &["intern", "password2"]);
    for (lines, is_met) in [
        (&["changePswd CU intern password2", "y"][..], true),
        (
            &[
                "deleteUser CU intern",
                "createUser CU intern password2",
                "y",
            ],
            false,
        ),
    ] {
        let mut solved = prepared_sandbox();
        solved.play(lines);
        assert_eq!(goal.is_met(start.lab.world(), solved.lab.world()), is_met);
    }
}

#[test]
fn task_completes_when_its_goal_is_met_and_the_result_is_verified() {
    let task = task();
    let mut learner = start_task(&task);
    learner
        .play(&REPAIR[..2])
        .play(&["deleteUser CU bob", "deleteUser CU intern", "^done"]);
    assert!(
        !learner.lab.is_complete(),
        "deleting a user isn't the same as unlocking it"
    );

    let Verdict::Verified(unmet) = verdict(&learner.result("Bob").write()) else {
        panic!("the result should be verified")
    };
    assert_eq!(
        unmet[0],
        "Goal not met: The original bob user is unlocked on every HSM."
    );
    let class = ClassReport::new(&[CheckedResult {
        file: String::new(),
        result: learner.result("Bob"),
        verdict: Verdict::Verified(unmet),
        deleted: Vec::new(),
        harm: Vec::new(),
        grade_override: None,
    }]);
    assert_eq!(class.mistakes[0].text.matches("Goal not met").count(), 1);

    learner.send(Input::Reset).play(&REPAIR);
    assert!(
        !learner.lab.is_complete(),
        "the learner has to request a check"
    );
    learner.send(Input::Check);
    assert!(learner.lab.is_complete());
    assert_eq!(
        verdict(&learner.result("Bob").write()),
        Verdict::Verified(Vec::new())
    );

    let lesson = task.lesson();
    let [Block::Paragraph(instructions), Block::Code(code)] = &lesson.steps[0].text.0[..] else {
        panic!("expected a paragraph and a code block")
    };
    assert_eq!(
        dojo_lesson::plain_sentence(instructions),
        "Unlock bob. Remove the intern."
    );
    assert_eq!(code, "listUsers");
}

#[test]
fn exam_is_graded_on_the_state_at_submission() {
    let task = task();
    let start = Start {
        exam: Some(30),
        ..task.start(7)
    };
    let mut learner = Learner::new(Lab::from_custom_lesson(start, task));

    for (lines, is_complete) in [
        (&REPAIR[..4], false),
        (&REPAIR[4..], true),
        (&["deleteUser CU bob"][..], false),
    ] {
        let result = learner.play(lines).result("Ann");
        assert_eq!(result.attempts[0].claim.complete, is_complete, "{lines:?}");
        assert!(!learner.lab.is_complete(), "{lines:?}");

        let Verdict::Verified(unmet) = verdict(&result.write()) else {
            panic!("the result should be verified")
        };
        assert_eq!(unmet.is_empty(), is_complete);
    }
}

#[test]
fn task_omits_what_the_instructor_hides() {
    let lab = start_task(&task()).lab;
    assert!(!lab.save().contains("riddle"));
    assert!(lab.custom_lesson().unwrap().screens().is_none());
    assert!(!lab.allows_faults());
    assert!(lab.world().cluster.current().clients().is_empty());
    assert_eq!(lab.undo_labels().next(), None);

    let hides_only_users = Draft {
        hidden: vec!["users".to_owned()],
        ..draft()
    };
    let task = hides_only_users.build_task(&prepared_sandbox().lab, Some(json!("screens")));
    let mut learner = start_task(&Rc::new(task.unwrap()));
    assert!(learner.lab.save().contains("riddle"));
    assert!(learner.lab.custom_lesson().unwrap().screens().is_some());
    assert!(learner.lab.conceals("users"));
    assert_eq!(
        learner.lab.prompt(FIRST_TERMINAL).unwrap().text,
        "aws-cloudhsm>"
    );

    learner.send(Input::Fault {
        address: "10.0.2.9".into(),
        change: NodeChange::Faults(vec![Fault::Slow]),
    });
    learner.play(&REPAIR[2..]);
    assert!(
        matches!(
            verdict(&learner.result("Ann").write()),
            Verdict::Verified(_)
        ),
        "injecting a fault is allowed when the Faults tab is visible"
    );
}

#[test]
fn task_is_saved_with_the_lab_whole_or_in_chunks() {
    let mut learner = start_task(&task());
    learner
        .play(&REPAIR[..2])
        .play(&["logoutHSM", "loginHSM CO admin co12345"].repeat(40));

    let text = learner.lab.save();
    let mut writer = ChunkWriter::default();
    let chunked = learner.lab.save_chunked(&mut writer);
    assert!(!chunked.chunks.is_empty());

    let from_chunks =
        SavedLab::read_chunked(&chunked.head, &mut ChunkReader::new(|key| writer.text(key)));
    for saved in [SavedLab::read(&text), from_chunks] {
        assert_eq!(saved.unwrap().open(None).save(), text);
    }

    let error = SavedLab::read(&text.replace("Monday", "Friday")).unwrap_err();
    assert_eq!(
        error.to_string(),
        "this lab is corrupted (the embedded lesson doesn't match the lab)"
    );
}

#[test]
fn shared_file_and_link_round_trip_and_reject_corruption() {
    let handout = Handout {
        custom_lesson: task(),
        exam_minutes: Some(30),
    };
    let text = handout.write();
    let link = handout.link().unwrap();
    assert_eq!(Handout::read(&text), Ok(handout.clone()));
    assert_eq!(Handout::read_link(&link), Ok(handout));

    for index in (0..link.len()).step_by(13) {
        let error = Handout::read_link(&link[..index]).unwrap_err();
        assert!(error.contains("truncated or corrupted"), "{index}");

        // A link with one wrong character must never open as a different task.
        let replacement = if &link[index..=index] == "A" {
            "B"
        } else {
            "A"
        };
        let corrupted = format!("{}{replacement}{}", &link[..index], &link[index + 1..]);
        if let Ok(decoded) = Handout::read_link(&corrupted) {
            assert_eq!(decoded.custom_lesson, task(), "{index}");
        }
    }

    for (invalid, message) in [
        (text[..999].to_owned(), "truncated or corrupted"),
        (
            text.replace("Monday", "Friday"),
            "its contents don't match its ID",
        ),
        (
            text.replace("\"exam\":30", "\"exam\":0"),
            "exam time limit of 0 minutes",
        ),
        (
            text.replacen("\"format\":1", "\"format\":2", 1),
            "newer version",
        ),
        (
            text.replace("\"three-hsms\"", "\"big\""),
            "own: world: the value must be one of \"activation\"",
        ),
        (
            text.replace("\"optional\":false", "\"optional\":true"),
            "steps: a lesson needs at least one required step",
        ),
        (
            text.replace("Monday", &"x".repeat(1_100_000)),
            "KB, and the limit is 1000 KB",
        ),
        (prepared_sandbox().lab.save(), "saved work, not a task"),
    ] {
        let error = Handout::read(&invalid).unwrap_err();
        assert!(error.contains(message), "{message}: {error:?}");
    }
}

#[test]
fn opens_tasks_results_and_attempts_from_earlier_releases() {
    let handout = Handout::read(named_sample("task", "monday")).unwrap();
    assert_eq!(
        Handout::read_link(named_sample("link", "monday")).unwrap(),
        handout
    );
    assert_eq!(handout.exam_minutes, Some(30));

    let mut learner = start_task(&handout.custom_lesson);
    learner.play(&REPAIR).send(Input::Check);
    assert!(learner.lab.is_complete());
    let goals = learner.lab.task_goals();
    assert!(goals[0].text.starts_with("bob "), "{goals:?}");

    let text = named_sample("result", "monday");
    let ParsedResult { result, first_edit } = ResultFile::read(text).unwrap();
    assert_eq!(result.name, "Ann");
    assert_eq!(first_edit, None);
    assert!(result.attempts[0].claim.complete);
    assert!(!verdict(text).is_invalid(), "{}", verdict(text));

    let dated: DatedAttempt = saved::read(named_sample("attempt", "monday")).unwrap();
    assert_eq!(dated.attempt.inputs, result.attempts[0].inputs);
}

#[test]
fn draft_from_the_first_release_can_be_shared_and_solved() {
    let draft: Draft = saved::read(named_sample("draft", "tuesday")).unwrap();
    let start = SavedLab::read(named_sample("draft-start", "tuesday")).unwrap();
    assert_eq!(draft.minutes, "20");
    assert_eq!(
        draft.instructions().document.0[1],
        Block::List(vec![vec![Inline::Text("Log in as <admin>.".to_owned())]])
    );

    let task = draft.build_task(&start.open(None), None).unwrap();
    let mut learner = start_task(&Rc::new(task));
    learner.play(&REPAIR[..2]).play(&["deleteUser CU intern"]);
    assert!(learner.send(Input::Check).lab.is_complete());
}

#[test]
fn large_task_fits_in_a_file_but_not_a_link() {
    let mut terminal = Terminal::sandbox(Preset::Keys);
    terminal.play(&["head -c 9000 /dev/urandom > noise"]);
    let draft = Draft {
        criteria: vec![TaskCriterion::new("no-user", &["alice"])],
        ..draft()
    };
    let handout = Handout {
        custom_lesson: Rc::new(draft.build_task(&terminal.lab, None).unwrap()),
        exam_minutes: None,
    };
    assert_eq!(handout.link(), None);
    assert!(Handout::read(&handout.write()).is_ok());
}

#[test]
fn invalid_draft_is_rejected_with_a_reason() {
    for (draft, message) in [
        (
            Draft {
                title: " ".into(),
                ..draft()
            },
            "Enter a title",
        ),
        (
            Draft {
                text: String::new(),
                ..draft()
            },
            "Enter instructions",
        ),
        (
            Draft {
                criteria: Vec::new(),
                ..draft()
            },
            "at least one goal condition",
        ),
        (
            Draft {
                criteria: vec![TaskCriterion::new("healthy", &[])],
                ..draft()
            },
            "nothing to do",
        ),
        (
            Draft {
                criteria: vec![TaskCriterion::new("no-user", &["b ob"])],
                ..draft()
            },
            "\"b ob\" isn't a valid username",
        ),
        (
            Draft {
                criteria: vec![TaskCriterion::new("password", &["bob", ""])],
                ..draft()
            },
            "the \"Password\" field is empty",
        ),
    ] {
        let error = draft.build_task(&prepared_sandbox().lab, None).unwrap_err();
        assert!(error.contains(message), "{message}");
    }
}

#[test]
fn every_kind_of_criterion_can_be_built_described_and_saved() {
    let mut instructor = Terminal::sandbox(Preset::Keys);
    instructor.play(&[
        "export AWS_ACCESS_KEY_ID=made-up AWS_SECRET_ACCESS_KEY=made-up AWS_REGION=us-west-2",
        &format!(
            "aws cloudhsmv2 create-hsm --cluster-id {} --availability-zone us-west-2a",
            instructor.cluster().id()
        ),
    ]);
    let start = instructor.lab;
    let account = start.world().account().unwrap();
    let record = &account.clusters[0];
    let sample_value = |(label, choices): &(&str, &[&'static str])| match *label {
        "Number" | "Value" | "Number, such as 3 or 3+" | "Ports, such as 2223-2225" => "2",
        "Admins" => "admin",
        "Cluster ID" => record.cluster.id(),
        "HSM ID" | "HSM IDs" => record.cluster.nodes()[0].hsm().id(),
        "Security group ID" | "Source, such as 0.0.0.0/0" => &record.security_group,
        "Backup ID" => &account.backups[0].id,
        label if label.starts_with("Changes") => "sign on card-data",
        "Label" => "card-data",
        label if label.starts_with("Exceptions") => "user bob",
        label if label.starts_with("Shares") => "a,b with bob, c with carol",
        label if label.starts_with("Attributes") => "label=a",
        _ => choices.first().copied().unwrap_or("bob"),
    };

    for kind in CRITERION_KINDS {
        let values: Vec<_> = kind.fields.iter().map(sample_value).collect();
        let criterion = TaskCriterion::new(kind.id, &values);
        assert!(criterion.goal(start.world()).is_ok(), "{}", kind.id);
        for value in &values {
            assert!(criterion.sentence().contains(value), "{}", kind.id);
        }
        assert!(!kind.label().contains('{'));
        assert_eq!(
            saved::read::<TaskCriterion>(&saved::write(&criterion)),
            Ok(criterion)
        );
    }
}

#[test]
fn instructions_are_markdown() {
    let start = prepared_sandbox().lab;
    let build = |text: &str| {
        let draft = Draft {
            text: text.to_owned(),
            ..draft()
        };
        draft.build_task(&start, None)
    };

    let task = build("1. **Unlock**\n\n| User |\n| --- |\n| bob |").unwrap();
    let [
        Block::NumberedList { start: 1, items },
        Block::Table { rows, .. },
    ] = &task.lesson().steps[0].text.0[..]
    else {
        panic!("expected a numbered list and a table")
    };
    assert_eq!(items[0], [Inline::Strong("Unlock".to_owned())]);
    assert_eq!(dojo_lesson::plain_sentence(&rows[0][0]), "bob");

    let error = build("Unlock bob.\n\nUse <password>.").unwrap_err();
    assert!(
        error.starts_with("Fix line 3 of the instructions: HTML"),
        "{error}"
    );
}

#[test]
fn plain_text_draft_keeps_its_meaning() {
    let saved = json!({
        "title": "Monday",
        "text": "# of *users* in <cluster>: `a_*b`\n  listUsers\n- old_app [x](y)\n  quit\nDone.",
        "hidden": ["history"],
        "aims": [],
        "minutes": "20",
    });
    let draft: Draft = serde_json::from_value(saved).unwrap();
    let text = |text: &str| Inline::Text(text.to_owned());
    let parsed = draft.instructions();
    assert_eq!(parsed.errors, []);
    assert_eq!(
        parsed.document.0,
        [
            Block::Paragraph(vec![
                text("# of *users* in <cluster>: "),
                Inline::Code("a_*b".to_owned())
            ]),
            Block::Code("listUsers".to_owned()),
            Block::List(vec![vec![text("old_app [x](y)")]]),
            Block::Code("quit".to_owned()),
            Block::Paragraph(vec![text("Done.")]),
        ]
    );

    // The text is converted only once.
    let reopened: Draft = serde_json::from_value(serde_json::to_value(&draft).unwrap()).unwrap();
    assert_eq!(reopened, draft);
}
