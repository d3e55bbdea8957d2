//! Checks that a goal captured from a lab can't be met by replacing or deleting what was there.

use std::rc::Rc;

use dojo_classroom::{
    authoring::{Draft, TaskCriterion, suggest_criteria},
    results::{Claim, ResultFile, check_blocking, grades},
};
use dojo_lab::{Input, Lab, Start};
use dojo_world::Preset;

use crate::support::{Terminal, learner::Learner, run_job};

const AS_ADMIN: &str = "login --username admin --role admin --password co12345";
const AS_ALICE: &str = "login --username alice --role crypto-user --password password1";
const SHARE: &str = "key share --filter attr.label=card-data --username bob --role crypto-user";
const DELETE: &str = "key delete --filter attr.label=card-data";
const GENERATE: &str = "key generate-symmetric aes --label card-data --key-length-bytes 32";
const DELETE_OTHER: &str = "key delete --filter attr.label=transport";
const CREATE_DAN: &str = "user create --username dan --role crypto-user --password password1";
const DELETE_DAN: &str = "user delete --username dan --role crypto-user";

/// Starts an exam on a task that was set up with `setup` and captured after running `solution`.
fn exam(preset: Preset, setup: &[&str], solution: &[&str]) -> Learner {
    let mut instructor = Terminal::sandbox(preset);
    instructor.play(&["^start-cli"]);
    instructor.play(setup);
    instructor.play(&["quit", "^start-cli"]);
    let start = instructor.lab.clone();
    instructor.play(solution);

    let draft = Draft {
        title: "Title".to_owned(),
        text: "Text".to_owned(),
        criteria: suggest_criteria(start.world(), instructor.lab.world()).unwrap(),
        ..Draft::default()
    };
    let task = Rc::new(draft.build_task(&start, None).unwrap());
    let start = Start {
        exam: Some(30),
        ..task.start(7)
    };
    let mut learner = Learner::new(Lab::from_custom_lesson(start, task));
    learner.play(&["^start-cli"]);
    learner
}

fn claim(learner: &Learner) -> Claim {
    learner.result("Ann").attempts.remove(0).claim
}

#[test]
fn only_the_original_key_can_be_shared() {
    let relabel = "key set-attribute --filter attr.label=card-data --name label --value old";
    for (lines, score, deleted) in [
        (&[][..], (0, 1), &[][..]),
        (&[SHARE], (1, 1), &[]),
        (&[DELETE, GENERATE, SHARE], (0, 1), &["key card-data"]),
        (&[relabel, GENERATE, SHARE], (0, 1), &[]),
        (&[SHARE, DELETE_OTHER], (1, 1), &["key transport"]),
    ] {
        let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, SHARE]);
        learner.play(&[AS_ALICE]).play(lines);
        assert_eq!(claim(&learner).score(), score, "{lines:?}");
        assert_eq!(claim(&learner).complete, lines == [SHARE], "{lines:?}");
        assert_eq!(learner.lab.deleted_resources(), deleted, "{lines:?}");
    }
}

#[test]
fn new_key_must_have_the_captured_type_size_and_owner() {
    let generate = |options| format!("key generate-symmetric aes --label new {options}");
    let solution = generate("--key-length-bytes 32 --attributes extractable=false");
    let as_bob = AS_ALICE.replace("alice", "bob");
    for (login, line, is_complete) in [
        (AS_ALICE, solution.clone(), true),
        (&as_bob, solution.clone(), false),
        (AS_ALICE, solution.replace("32", "16"), false),
        (AS_ALICE, generate("--key-length-bytes 32"), false),
    ] {
        let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, &solution]);
        learner.play(&[login, &line]);
        assert_eq!(claim(&learner).score(), (is_complete.into(), 1), "{line}");
    }
}

#[test]
fn each_key_command_is_captured_as_one_goal() {
    for line in [
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label a --private-label b",
        "key set-attribute --filter attr.label=card-data --name encrypt --value false",
        DELETE,
    ] {
        let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, line]);
        assert_eq!(claim(learner.play(&[AS_ALICE])).score(), (0, 1), "{line}");
        assert!(claim(learner.play(&[line])).complete, "{line}");
    }
}

#[test]
fn renaming_a_key_does_not_delete_it() {
    let rename = "key set-attribute --filter attr.label=card-data --name label --value old";
    for (line, score) in [(DELETE, (1, 1)), (rename, (0, 1))] {
        let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, DELETE]);
        assert_eq!(claim(learner.play(&[AS_ALICE, line])).score(), score);
    }

    // Renaming is one change, even though the old label disappears too.
    let learner = exam(Preset::Keys, &[], &[AS_ALICE, rename]);
    assert_eq!(claim(&learner).score(), (0, 1));
}

#[test]
fn warnings_name_each_violation_but_not_a_required_deletion() {
    let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, DELETE]);
    let warnings = |learner: &Learner| {
        let parsed = ResultFile::read(&learner.result("Ann").write()).unwrap();
        let checked = check_blocking(String::new(), parsed, run_job);
        let grade = grades(&[checked]).remove(0);
        Vec::from_iter(grade.warnings.into_iter().map(|warning| warning.message))
    };
    assert!(warnings(learner.play(&[AS_ALICE, DELETE])).is_empty());

    learner.play(&[DELETE_OTHER, "logout", AS_ADMIN, CREATE_DAN]);
    assert_eq!(
        warnings(&learner),
        [
            "Deleted the original key transport.",
            "Safeguard broken: Don't add any users."
        ]
    );
}

#[test]
fn sharing_more_than_the_instructor_did_breaks_a_safeguard() {
    for extra in [
        SHARE.replace("bob", "dan"),
        SHARE.replace("card-data", "other"),
    ] {
        let setup = [
            AS_ADMIN,
            CREATE_DAN,
            "logout",
            AS_ALICE,
            &GENERATE.replace("card-data", "other"),
        ];
        let mut learner = exam(Preset::Keys, &setup, &[AS_ALICE, SHARE]);
        assert_eq!(claim(learner.play(&[AS_ALICE, SHARE])).points(), 1);

        let claim = claim(learner.play(&[&extra]));
        assert_eq!(
            (claim.points(), claim.broken_safeguards()),
            (0, 1),
            "{extra}"
        );
    }
}

#[test]
fn password_reset_is_a_goal_that_accepts_any_new_password() {
    let reset = "user change-password --username dan --role crypto-user --password password2";
    let other = reset.replace("password2", "password3");
    let recreate = CREATE_DAN.replace("password1", "password2");
    for (lines, points) in [(&[][..], 0), (&[&*other], 1), (&[DELETE_DAN, &recreate], 0)] {
        let mut learner = exam(Preset::Keys, &[AS_ADMIN, CREATE_DAN], &[AS_ADMIN, reset]);
        let claim = claim(learner.play(&[AS_ADMIN]).play(lines));
        assert_eq!(claim.score(), (points, 1), "{lines:?}");
    }

    let specific = TaskCriterion::new("password", &["dan", "password2"]);
    let mut draft = Draft::default();
    let mut start = Terminal::sandbox(Preset::Keys);
    start.play(&[AS_ADMIN, CREATE_DAN]);
    let any = TaskCriterion::new("new-password", &["dan"]);
    for (criterion, goals) in [(&any, 1), (&specific, 1), (&any, 0), (&specific, 0)] {
        let additions = draft.add_criteria(vec![criterion.clone()], start.lab.world());
        assert_eq!(additions.goals, goals, "{criterion:?}");
    }
    assert_eq!(draft.criteria, [specific]);
}

#[test]
fn labels_with_spaces_commas_and_quotes_are_captured() {
    for label in ["'my key'", "a,b", r#"'"a"'"#] {
        let generate = GENERATE.replace("card-data", label);
        let share = SHARE.replace("card-data", label);
        let delete = DELETE.replace("card-data", label);
        let existing = [AS_ALICE, &generate];
        for (setup, line) in [
            (&[][..], &generate),
            (&existing, &share),
            (&existing, &delete),
        ] {
            let mut learner = exam(Preset::Keys, setup, &[AS_ALICE, line]);
            assert_eq!(claim(learner.play(&[AS_ALICE])).score(), (0, 1), "{line}");
            assert!(claim(learner.play(&[line])).complete, "{line}");
        }
    }
}

/// Returns commands that create `count` users and `count` keys, named `n0`, `n1`, and so on.
fn create_many(count: usize) -> Vec<String> {
    let for_each_name = |line: &'static str, name| {
        (0..count).map(move |number| line.replace(name, &format!("n{number}")))
    };
    let mut lines = vec![AS_ADMIN.to_owned()];
    lines.extend(for_each_name(CREATE_DAN, "dan"));
    lines.extend(["logout", AS_ALICE].map(str::to_owned));
    lines.extend(for_each_name(GENERATE, "card-data"));
    lines
}

#[test]
fn changes_are_captured_on_a_cluster_with_many_users_and_keys() {
    let setup = create_many(60);
    let setup: Vec<_> = setup.iter().map(String::as_str).collect();
    let solution = [
        AS_ADMIN,
        CREATE_DAN,
        "logout",
        AS_ALICE,
        &SHARE.replace("card-data", "n59"),
    ];

    let mut learner = exam(Preset::Keys, &setup, &solution);
    assert_eq!(claim(&learner).score(), (0, 2));
    assert!(claim(learner.play(&solution)).complete);
}

#[test]
fn solution_with_too_many_changes_is_rejected() {
    let mut instructor = Terminal::sandbox(Preset::Keys);
    let start = instructor.lab.clone();
    instructor.play(&["^start-cli"]);
    for line in create_many(51) {
        instructor.play(&[&line]);
    }
    let error = suggest_criteria(start.world(), instructor.lab.world()).unwrap_err();
    assert!(error.contains("changes 102 users and keys"), "{error}");
}

#[test]
fn copying_a_key_to_another_hsm_is_captured() {
    let solved = Terminal::sandbox(Preset::Keys).lab.world().clone();
    let mut start = solved.clone();
    let hsm = start.cluster.current_mut().hsms_mut().last().unwrap();
    hsm.remove_keys(|key| key.label == "card-data");

    let expected = TaskCriterion::new("original-key", &["card-data", "label=card-data"]);
    assert_eq!(suggest_criteria(&start, &solved).unwrap()[0], expected);
}

#[test]
fn recreating_a_user_does_not_unlock_them() {
    let wrong = "login --username dan --role crypto-user --password wrong-one";
    let setup = [&[AS_ADMIN, CREATE_DAN, "logout"][..], &[wrong; 16]].concat();
    let unlock = "user change-password --username dan --role crypto-user --password password1";
    for (lines, score) in [(&[unlock][..], (1, 1)), (&[DELETE_DAN, CREATE_DAN], (0, 1))] {
        let mut learner = exam(Preset::Keys, &setup, &[AS_ADMIN, unlock]);
        learner.play(&[AS_ADMIN]).play(lines);
        assert_eq!(claim(&learner).score(), score, "{lines:?}");
        assert_eq!(claim(&learner).complete, lines == [unlock], "{lines:?}");
    }
}

#[test]
fn learners_can_replace_what_the_instructor_replaced() {
    let solution = [AS_ALICE, DELETE, GENERATE, SHARE];
    let mut learner = exam(Preset::Keys, &[], &solution);
    assert!(claim(learner.play(&solution)).complete);
    assert!(!claim(learner.play(&[DELETE_OTHER])).complete);
}

#[test]
fn exam_fails_if_the_work_is_undone_after_a_successful_check() {
    let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, SHARE]);
    learner.play(&[AS_ALICE, SHARE]).send(Input::Check);
    assert!(claim(&learner).complete);
    assert!(!claim(learner.play(&[DELETE])).complete);
}

#[test]
fn attempt_recorded_without_goals_can_be_resumed() {
    let mut learner = exam(Preset::Keys, &[], &[AS_ALICE, SHARE]);
    let mut stored = learner.lab.attempts().to_vec();
    Rc::make_mut(&mut stored[0]).outcome.goals.clear();
    learner.lab.resume_recording(stored);
    assert_eq!(learner.lab.attempts().len(), 1);
}

#[test]
fn conditions_that_name_something_missing_are_rejected() {
    let lab = Terminal::sandbox(Preset::Keys).lab;
    for (kind, values, message) in [
        (
            "original-key-shared",
            &["nope", "bob"][..],
            "no key labeled \"nope\"",
        ),
        (
            "nothing-else-deleted",
            &["user bob, carol"],
            "has no \"carol\"",
        ),
    ] {
        let error = TaskCriterion::new(kind, values).goal(lab.world());
        assert!(error.unwrap_err().contains(message), "{kind}");
    }
}
