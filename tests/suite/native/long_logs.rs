//! Tests very long audit logs, which cause the state file to be saved as an append-only journal.

use std::fs;

use dojo_lab::save::WORLD_FORMAT;

use super::helpers::{assert_status, parse_json_lines, run_dojo};
use crate::support::{
    assert_contains, assert_occurrences,
    native::{CMU_CONFIG_PATH, NativeEnv, PipedProcess, run},
};

const FORMAT_2: &str = include_str!("../../samples/long_log.txt");
/// A state file saved as a format 3 journal. Unlike format 2, it stores users in separate chunks.
const FORMAT_3: &str = include_str!("../../samples/long_log_3.txt");
const JOURNAL_HEADER: &str = "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":5}\n";
const CONNECTED: &str = "E2E enabled on server 0(10.0.2.9)";

/// Returns the sequence numbers in the audit log of the world's only HSM.
fn sequence_numbers(native: &NativeEnv) -> Vec<u64> {
    let result = run_dojo(native, &["audit", "world", "--json"]);
    assert_status(&result, 0);
    parse_json_lines(&result.stdout)
        .iter()
        .map(|record| record["sequence"].as_u64().unwrap())
        .collect()
}

fn is_journal(native: &NativeEnv) -> bool {
    fs::read_to_string(native.path("world"))
        .unwrap()
        .starts_with(JOURNAL_HEADER)
}

fn world_after_logins(count: usize) -> NativeEnv {
    let native = NativeEnv::new();
    let mut command = native.cmu_with_state_file();
    command.env("HSM_DOJO_PRESET", "single");
    let lines = "loginHSM CO admin co12345\nlogoutHSM\n".repeat(count);
    assert_status(&run(command, lines + "quit\n"), 0);
    native
}

#[test]
fn every_command_works_with_a_long_log() {
    let native = world_after_logins(100);
    assert!(is_journal(&native));
    let count = sequence_numbers(&native).len() as u64;
    assert_eq!(sequence_numbers(&native), (0..count).collect::<Vec<_>>());
    assert!(count > 200);

    let result = run_dojo(
        &native,
        &[
            "fault",
            "world",
            "10.0.2.9",
            "fails",
            "listUsers",
            "1",
            "163",
        ],
    );
    assert_status(&result, 0);
    assert_contains(&run_dojo(&native, &["fault", "world"]).stdout, "listUsers");
    assert_eq!(
        run_dojo(&native, &["users", "world"])
            .stdout
            .lines()
            .count(),
        2
    );

    let cmu = run(
        native.cmu_with_state_file(),
        "listUsers\nloginHSM CO admin co12345\ncreateUser CU bob password1\ny\nquit\n",
    );
    assert_contains(&cmu.stdout, "listUsers failed");
    assert_contains(&cmu.stdout, "createUser success");
    assert_eq!(sequence_numbers(&native).len() as u64, count + 4);
    assert_eq!(
        sequence_numbers(&native),
        (0..count + 4).collect::<Vec<_>>()
    );

    let shell = run(
        native.dojo(&["--state", "world"]),
        ":audit bob\n:audit LOGIN\n",
    );
    assert_occurrences(&shell.stderr, "bob", 1);
    assert_eq!(
        shell.stderr.matches("CN_LOGIN ").count(),
        101,
        "the shell should see every record"
    );
}

#[test]
fn undo_removes_records_from_a_long_log() {
    let native = world_after_logins(31);
    let before = sequence_numbers(&native).len();
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\n");
    let lines = start
        + &"loginHSM CO admin co12345\nlogoutHSM\n".repeat(40)
        + &":undo\n".repeat(70)
        + "quit\nexit\n";
    let shell = run(native.dojo(&["--state", "world"]), lines);
    assert_status(&shell, 0);
    assert_contains(&shell.stdout, CONNECTED);
    assert_contains(&shell.stderr, "Undone");

    let after = sequence_numbers(&native);
    assert!(after.len() > before, "{before} {}", after.len());
    assert!(after.len() < before + 80, "{before} {}", after.len());
    assert_eq!(after, (0..after.len() as u64).collect::<Vec<_>>());
}

#[test]
fn processes_share_a_world_with_a_long_log() {
    let native = world_after_logins(40);
    let before = sequence_numbers(&native).len();
    let mut processes: Vec<_> = (0..3)
        .map(|_| PipedProcess::start(native.cmu_with_state_file()))
        .collect();
    for round in 0..30 {
        let process = &mut processes[round % 3];
        assert_contains(
            &process.send("loginHSM CO admin co12345", "aws-cloudhsm>"),
            "success",
        );
        assert_contains(&process.send("logoutHSM", "aws-cloudhsm>"), "success");

        let fault = if round % 2 == 0 { "slow" } else { "healthy" };
        let result = run_dojo(&native, &["fault", "world", "10.0.2.9", fault]);
        assert_status(&result, 0);
    }
    for process in processes {
        process.quit();
    }

    let after = sequence_numbers(&native);
    assert_eq!(after, (0..(before + 3 + 60) as u64).collect::<Vec<_>>());
}

#[test]
fn truncated_journal_resumes_from_the_last_complete_save() {
    let native = world_after_logins(60);
    let count = sequence_numbers(&native).len();
    let journal = fs::read(native.path("world")).unwrap();

    // Each save ends with a line that starts with the `devices` field.
    let mut save_ends = Vec::new();
    let mut offset = 0;
    for line in journal.split_inclusive(|byte| *byte == b'\n') {
        offset += line.len();
        if line.starts_with(b"{\"devices\":") {
            save_ends.push(offset);
        }
    }

    let last_save_start = save_ends[save_ends.len() - 2];
    for length in [
        last_save_start + 1,
        (last_save_start + journal.len()) / 2,
        journal.len() - 1,
    ] {
        fs::write(native.path("world"), &journal[..length]).unwrap();
        let remaining = sequence_numbers(&native).len();
        assert!(remaining <= count, "{remaining} of {count}");
        assert!(remaining + 2 >= count, "{remaining} of {count}");

        let cmu = run(
            native.cmu_with_state_file(),
            "loginHSM CO admin co12345\nquit\n",
        );
        assert_status(&cmu, 0);
        let after = sequence_numbers(&native);
        assert!(after.len() > remaining, "new records should be appended");
        assert_eq!(after, (0..after.len() as u64).collect::<Vec<_>>());
    }
}

#[test]
fn single_document_with_a_long_log_becomes_a_journal_when_saved() {
    let native = world_after_logins(0);
    let text = fs::read_to_string(native.path("world")).unwrap();
    let mut tree: serde_json::Value = serde_json::from_str(&text).unwrap();
    assert_eq!(tree["format"], WORLD_FORMAT);

    let log = tree["world"]["cluster"]["nodes"][0]["device"]["log"]
        .as_array_mut()
        .unwrap();
    let last = log.last().unwrap().clone();
    for sequence in log.len()..5_000 {
        let mut event = last.clone();
        event["sequence"] = sequence.into();
        log.push(event);
    }
    native.write_file("world", tree.to_string());

    assert_eq!(sequence_numbers(&native).len(), 5_000);
    assert!(!is_journal(&native), "reading shouldn't convert the file");

    let result = run(
        native.cmu_with_state_file(),
        "loginHSM CO admin co12345\nquit\n",
    );
    assert_status(&result, 0);
    assert!(is_journal(&native));
    assert_eq!(sequence_numbers(&native), (0..5_003).collect::<Vec<_>>());
}

#[test]
fn opens_journals_in_older_formats() {
    for (journal, record_count, user_count) in [(FORMAT_2, 75, 2), (FORMAT_3, 77, 72)] {
        let native = NativeEnv::new();
        native.write_file("world", journal);
        assert_eq!(
            sequence_numbers(&native),
            (0..record_count).collect::<Vec<_>>()
        );

        let cmu = run(
            native.cmu_with_state_file(),
            "loginHSM CO admin co12345\nquit\n",
        );
        assert_occurrences(&cmu.stdout, "loginHSM success", 1);
        assert!(is_journal(&native));
        assert_eq!(
            sequence_numbers(&native),
            (0..record_count + 3).collect::<Vec<_>>()
        );
        assert_eq!(
            run_dojo(&native, &["users", "world"])
                .stdout
                .lines()
                .count(),
            user_count
        );
    }
}
