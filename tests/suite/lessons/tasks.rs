//! Tasks of one's own: made in a sandbox, handed out, solved, and handed in.

use std::rc::Rc;

use hsm_dojo::{
    authoring::{AIMS, Aim, Draft, Handout, aims_between},
    cloud::Fault,
    course::Block,
    host::{NodeChange, Preset},
    lab::{ChunkReader, ChunkWriter, FIRST_TERMINAL, Input, Lab, Own, SavedLab, Start},
    results::{Checked, Class, Dated, Opened, ResultFile, Verdict},
    saved, view,
};
use serde_json::json;

use crate::support::{
    Terminal,
    learner::{Learner, verdict},
    samples::record,
};

const REPAIR: [&str; 5] = [
    "^start",
    "loginHSM CO admin co12345",
    "changePswd CU bob password2",
    "y",
    "deleteUser CU intern",
];

/// A sandbox in which `bob` is locked and `intern` is left over. The instructor is still logged in.
fn prepared() -> Terminal {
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
    let (start, mut solved) = (prepared(), prepared());
    solved.play(&REPAIR[2..]);
    let aims = aims_between(start.lab.world(), solved.lab.world());
    Draft {
        title: "Monday".to_owned(),
        text: "Unlock `bob`.\nRemove the intern.\n\n    listUsers".to_owned(),
        aims,
        ..Draft::default()
    }
}

fn task() -> Rc<Own> {
    Rc::new(
        draft()
            .task(&prepared().lab, Some(json!("screens")))
            .unwrap(),
    )
}

fn learner(own: &Rc<Own>) -> Learner {
    Learner::of(Lab::of_own(own.start(7), Rc::clone(own)))
}

#[test]
fn a_solved_copy_gives_the_goal() {
    let sentences: Vec<_> = draft().aims.iter().map(Aim::sentence).collect();
    assert_eq!(
        sentences,
        [
            "`bob` exists on every HSM and isn't locked out on any of them.",
            "No HSM has a user named `intern`.",
            "Every HSM has these users: `admin, bob`.",
            "No HSM has any users other than `admin, bob`."
        ]
    );
    assert_eq!(
        aims_between(prepared().lab.world(), prepared().lab.world()),
        []
    );
}

#[test]
fn a_task_is_solved_by_its_goal_and_its_result_is_replayed() {
    let own = task();
    let mut cheap = learner(&own);
    cheap
        .play(&REPAIR[..2])
        .play(&["deleteUser CU bob", "deleteUser CU intern", "^done"]);
    assert!(
        !cheap.lab.is_complete(),
        "to delete a user does not unlock it"
    );
    let Verdict::Follows(missing) = verdict(&cheap.result("Bob").write()) else {
        panic!("it follows")
    };
    assert_eq!(
        missing[0],
        "Goal not met: bob exists on every HSM and isn't locked out on any of them."
    );
    let checked = Checked {
        file: String::new(),
        result: cheap.result("Bob"),
        verdict: Verdict::Follows(missing),
    };
    assert_eq!(
        Class::of(&[checked]).mistakes[0]
            .text
            .matches("Goal not met")
            .count(),
        1
    );
    cheap.press(Input::Reset).play(&REPAIR);
    assert!(!cheap.lab.is_complete(), "the learner says when it is done");
    assert!(cheap.press(Input::Check).lab.is_complete());
    assert_eq!(
        verdict(&cheap.result("Bob").write()),
        Verdict::Follows(Vec::new())
    );
    assert!(
        matches!(&own.lesson().steps[0].text.0[..], [Block::Paragraph(said), Block::Listing(code)]
        if view::plain_sentence(said) == "Unlock bob. Remove the intern." && code == "listUsers")
    );
}

#[test]
fn an_examination_ends_with_the_goal_as_it_stands() {
    let own = task();
    let mut learner = Learner::of(Lab::of_own(
        Start {
            exam: Some(30),
            ..own.start(7)
        },
        own,
    ));
    for (lines, is_complete) in [
        (&REPAIR[..4], false),
        (&REPAIR[4..], true),
        (&["deleteUser CU bob"][..], false),
    ] {
        let result = learner.play(lines).result("Ann");
        assert_eq!(
            (result.attempts[0].claim.complete, learner.lab.is_complete()),
            (is_complete, false),
            "{lines:?}"
        );
        assert!(
            matches!(verdict(&result.write()), Verdict::Follows(missing) if missing.is_empty() == is_complete)
        );
    }
}

#[test]
fn what_is_hidden_is_not_in_the_task() {
    let hidden = learner(&task()).lab;
    assert!(
        !hidden.save().contains("riddle")
            && hidden.own().unwrap().screens().is_none()
            && !hidden.offers_faults()
    );
    assert!(hidden.world().cluster.clients().is_empty() && hidden.undo_labels().next().is_none());
    let open = Draft {
        hidden: vec!["users".to_owned()],
        ..draft()
    }
    .task(&prepared().lab, Some(json!("screens")))
    .unwrap();
    let mut open = learner(&Rc::new(open));
    assert!(
        open.lab.save().contains("riddle")
            && open.lab.own().unwrap().screens().is_some()
            && open.lab.conceals("users")
    );
    assert_eq!(
        open.lab.prompt(FIRST_TERMINAL).unwrap().text,
        "aws-cloudhsm>"
    );
    open.press(Input::Fault {
        address: "10.0.2.9".into(),
        change: NodeChange::Faults(vec![Fault::Slow]),
    })
    .play(&REPAIR[2..]);
    assert!(
        matches!(verdict(&open.result("Ann").write()), Verdict::Follows(_)),
        "the tab Faults is offered"
    );
}

#[test]
fn a_lab_carries_its_task_in_one_text_and_in_parts() {
    let mut learner = learner(&task());
    learner
        .play(&REPAIR[..2])
        .play(&["logoutHSM", "loginHSM CO admin co12345"].repeat(40));
    let (text, mut writer) = (learner.lab.save(), ChunkWriter::default());
    let parts = learner.lab.save_parts(&mut writer);
    assert!(!parts.chunks.is_empty());
    let from_parts =
        SavedLab::read_parts(&parts.head, &mut ChunkReader::new(|key| writer.text(key)));
    for saved in [SavedLab::read(&text), from_parts] {
        assert_eq!(saved.unwrap().open(None).save(), text);
    }
    let error = SavedLab::read(&text.replace("Monday", "Friday")).unwrap_err();
    assert_eq!(
        error.to_string(),
        "this lab is corrupted (the embedded lesson doesn't match the lab)"
    );
}

#[test]
fn a_file_and_a_link_give_the_same_task_and_a_damaged_one_is_refused() {
    let handout = Handout {
        own: task(),
        exam: Some(30),
    };
    let (text, link) = (handout.write(), handout.link().unwrap());
    assert_eq!(
        [Handout::read(&text), Handout::read_link(&link)],
        [Ok(handout.clone()), Ok(handout)]
    );
    for length in (0..link.len()).step_by(13) {
        assert!(
            Handout::read_link(&link[..length])
                .unwrap_err()
                .contains("truncated or corrupted"),
            "{length}"
        );
        let other = if &link[length..=length] == "A" {
            "B"
        } else {
            "A"
        };
        let changed = Handout::read_link(&format!(
            "{}{other}{}",
            &link[..length],
            &link[length + 1..]
        ));
        assert!(
            changed.is_err() || changed.is_ok_and(|changed| changed.own == task()),
            "{length}"
        );
    }
    for (other, why) in [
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
        (prepared().lab.save(), "saved work, not a task"),
    ] {
        assert!(
            Handout::read(&other).unwrap_err().contains(why),
            "{why}: {:?}",
            Handout::read(&other).err()
        );
    }
}

#[test]
fn tasks_results_and_attempts_of_earlier_versions_open() {
    let handout = Handout::read(record("task", "monday")).unwrap();
    assert_eq!(
        Handout::read_link(record("link", "monday")).unwrap(),
        handout
    );
    assert!(
        learner(&handout.own)
            .play(&REPAIR)
            .press(Input::Check)
            .lab
            .is_complete()
            && handout.exam == Some(30)
    );
    let text = record("result", "monday");
    let Opened { result, changed } = ResultFile::read(text).unwrap();
    assert_eq!(
        (
            result.name.as_str(),
            changed,
            result.attempts[0].claim.complete
        ),
        ("Ann", None, true)
    );
    assert!(!verdict(text).is_wrong(), "{}", verdict(text));
    let dated: Dated = saved::read(record("attempt", "monday")).unwrap();
    assert_eq!(dated.attempt.inputs, result.attempts[0].inputs);
}

#[test]
fn a_lab_with_many_keys_is_too_large_for_a_link() {
    let mut terminal = Terminal::sandbox(Preset::Keys);
    terminal.play(&["head -c 9000 /dev/urandom > noise"]);
    let draft = Draft {
        aims: vec![Aim::new("no-user", &["alice"])],
        ..draft()
    };
    let handout = Handout {
        own: Rc::new(draft.task(&terminal.lab, None).unwrap()),
        exam: None,
    };
    assert_eq!(
        (handout.link(), Handout::read(&handout.write()).is_ok()),
        (None, true)
    );
}

#[test]
fn a_draft_says_what_it_lacks() {
    for (draft, why) in [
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
                aims: Vec::new(),
                ..draft()
            },
            "at least one goal condition",
        ),
        (
            Draft {
                aims: vec![Aim::new("healthy", &[])],
                ..draft()
            },
            "nothing to do",
        ),
        (
            Draft {
                aims: vec![Aim::new("no-user", &["b ob"])],
                ..draft()
            },
            "\"b ob\" isn't a valid username",
        ),
        (
            Draft {
                aims: vec![Aim::new("password", &["bob", ""])],
                ..draft()
            },
            "the \"Password\" field is empty",
        ),
    ] {
        assert!(
            draft.task(&prepared().lab, None).unwrap_err().contains(why),
            "{why}"
        );
    }
}

#[test]
fn every_fact_of_the_list_can_be_chosen() {
    for kind in AIMS {
        let value = |(label, words): &(&str, &[&'static str])| match *label {
            "Number" | "Value" => "2",
            _ if label.starts_with("Attributes") => "label=a",
            _ => words.first().copied().unwrap_or("bob"),
        };
        let values: Vec<_> = kind.fields.iter().map(value).collect();
        let aim = Aim::new(kind.id, &values);
        assert!(
            aim.goal().is_ok() && values.iter().all(|value| aim.sentence().contains(value)),
            "{}",
            kind.id
        );
        assert!(!kind.label().contains('{') && saved::read::<Aim>(&saved::write(&aim)) == Ok(aim));
    }
}
