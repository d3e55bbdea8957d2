//! Worlds with a long audit log: the file to which each save appends, with several commands and processes.

use std::fs;

use hsm_dojo::lab::SAVE_FORMAT;

use crate::support::native::{CONFIG, Native, Run, Talk, run};

/// Worlds that were saved as journals of the formats 2 and 3. The second has pages of users, too.
const RECORDS: [&str; 2] = [
    include_str!("../../samples/long_log.txt"),
    include_str!("../../samples/long_log_3.txt"),
];
const HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":4}\n";
const OPENED: &str = "E2E enabled on server 0(10.0.2.9)";

fn dojo(native: &Native, words: &[&str]) -> Run {
    run(native.dojo(words), "")
}

/// The sequence numbers of the records of the only HSM.
fn sequences(native: &Native) -> Vec<u64> {
    let listed = dojo(native, &["audit", "world", "--json"]);
    assert_eq!(listed.status, Some(0), "{}", listed.words);
    let record = |line: &str| {
        serde_json::from_str::<serde_json::Value>(line).unwrap()["sequence"]
            .as_u64()
            .unwrap()
    };
    listed.out.lines().map(record).collect()
}

fn is_journal(native: &Native) -> bool {
    fs::read_to_string(native.path("world"))
        .unwrap()
        .starts_with(HEADER)
}

/// A world whose log has this many logins and logouts.
fn after_logins(count: usize) -> Native {
    let native = Native::new();
    let mut command = native.shared();
    command.env("HSM_DOJO_PRESET", "single");
    let lines = "loginHSM CO admin co12345\nlogoutHSM\n".repeat(count);
    assert_eq!(run(command, lines + "quit\n").status, Some(0));
    native
}

#[test]
fn every_command_works_on_a_world_with_a_long_log() {
    let native = after_logins(100);
    assert!(is_journal(&native));
    let count = sequences(&native).len() as u64;
    assert_eq!(sequences(&native), (0..count).collect::<Vec<_>>());
    assert!(count > 200);
    assert_eq!(
        dojo(
            &native,
            &[
                "fault",
                "world",
                "10.0.2.9",
                "fails",
                "listUsers",
                "1",
                "163"
            ]
        )
        .status,
        Some(0)
    );
    assert!(dojo(&native, &["fault", "world"]).out.contains("listUsers"));
    assert_eq!(dojo(&native, &["users", "world"]).out.lines().count(), 2);
    let used = run(
        native.shared(),
        "listUsers\nloginHSM CO admin co12345\ncreateUser CU bob password1\ny\nquit\n",
    );
    assert!(
        used.out.contains("listUsers failed") && used.out.contains("createUser success"),
        "{}",
        used.out
    );
    let now = sequences(&native).len() as u64;
    assert_eq!(
        (now, sequences(&native)),
        (count + 4, (0..count + 4).collect())
    );
    let shell = run(
        native.dojo(&["--state", "world"]),
        ":audit bob\n:audit LOGIN\n",
    );
    assert_eq!(shell.words.matches("bob").count(), 1, "{}", shell.words);
    assert_eq!(
        shell.words.matches("CN_LOGIN ").count(),
        101,
        "the shell has all records"
    );
}

#[test]
fn undo_takes_back_what_is_in_a_long_log() {
    let native = after_logins(31);
    let before = sequences(&native).len();
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}\n");
    let lines = start
        + &"loginHSM CO admin co12345\nlogoutHSM\n".repeat(40)
        + &":undo\n".repeat(70)
        + "quit\nexit\n";
    let shell = run(native.dojo(&["--state", "world"]), lines);
    assert_eq!(shell.status, Some(0), "{}", shell.words);
    assert!(
        shell.out.contains(OPENED) && shell.words.contains("Undone"),
        "{}",
        shell.words
    );
    let after = sequences(&native);
    assert!(
        after.len() > before && after.len() < before + 80,
        "{before} {}",
        after.len()
    );
    assert_eq!(after, (0..after.len() as u64).collect::<Vec<_>>());
}

#[test]
fn processes_share_a_world_with_a_long_log() {
    let native = after_logins(40);
    let before = sequences(&native).len();
    let mut talks: Vec<_> = (0..3).map(|_| Talk::start(native.shared())).collect();
    for round in 0..30 {
        let talk = &mut talks[round % 3];
        assert!(
            talk.ask("loginHSM CO admin co12345", "aws-cloudhsm>")
                .contains("success")
        );
        assert!(talk.ask("logoutHSM", "aws-cloudhsm>").contains("success"));
        assert_eq!(
            dojo(
                &native,
                &["fault", "world", "10.0.2.9", ["slow", "healthy"][round % 2]]
            )
            .status,
            Some(0)
        );
    }
    talks.into_iter().for_each(Talk::quit);
    let after = sequences(&native);
    assert_eq!(after, (0..(before + 3 + 60) as u64).collect::<Vec<_>>());
}

#[test]
fn a_file_that_is_cut_off_is_continued_from_the_last_complete_save() {
    let native = after_logins(60);
    let count = sequences(&native).len();
    let whole = fs::read(native.path("world")).unwrap();
    let ends: Vec<usize> = whole
        .split_inclusive(|byte| *byte == b'\n')
        .scan(0, |at, line| {
            *at += line.len();
            Some((*at, line.starts_with(b"{\"devices\":")))
        })
        .filter_map(|(at, ends)| ends.then_some(at))
        .collect();
    let before_last = ends[ends.len() - 2];
    for cut in [
        before_last + 1,
        (before_last + whole.len()) / 2,
        whole.len() - 1,
    ] {
        fs::write(native.path("world"), &whole[..cut]).unwrap();
        let left = sequences(&native).len();
        assert!(left <= count && left + 2 >= count, "{left} of {count}");
        let next = run(native.shared(), "loginHSM CO admin co12345\nquit\n");
        assert_eq!(next.status, Some(0), "{}", next.words);
        let after = sequences(&native);
        assert!(after.len() > left, "it goes on");
        assert_eq!(after, (0..after.len() as u64).collect::<Vec<_>>());
    }
}

#[test]
fn a_long_log_in_one_text_is_opened_and_saved_in_the_new_form() {
    let native = after_logins(0);
    let text = fs::read_to_string(native.path("world")).unwrap();
    let mut tree: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(tree["format"], SAVE_FORMAT);
    let log = tree["world"]["cluster"]["nodes"][0]["device"]["log"]
        .as_array_mut()
        .unwrap();
    let last = log.last().unwrap().clone();
    for sequence in log.len()..5_000 {
        let mut event = last.clone();
        event["sequence"] = sequence.into();
        log.push(event);
    }
    native.put("world", tree.to_string());
    assert_eq!(sequences(&native).len(), 5_000);
    assert!(!is_journal(&native), "reading changes nothing");
    assert_eq!(
        run(native.shared(), "loginHSM CO admin co12345\nquit\n").status,
        Some(0)
    );
    assert!(is_journal(&native));
    assert_eq!(sequences(&native), (0..5_003).collect::<Vec<_>>());
}

#[test]
fn a_journal_of_every_format_opens() {
    for (record, records, users) in [(RECORDS[0], 75, 2), (RECORDS[1], 77, 72)] {
        let native = Native::new();
        native.put("world", record);
        assert_eq!(sequences(&native), (0..records).collect::<Vec<_>>());
        let used = run(native.shared(), "loginHSM CO admin co12345\nquit\n");
        assert_eq!(
            used.out.matches("loginHSM success").count(),
            1,
            "{}",
            used.words
        );
        assert!(is_journal(&native));
        assert_eq!(sequences(&native), (0..records + 3).collect::<Vec<_>>());
        assert_eq!(
            dojo(&native, &["users", "world"]).out.lines().count(),
            users
        );
    }
}
