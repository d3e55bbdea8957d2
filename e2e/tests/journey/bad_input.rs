//! Unexpected input, such as corrupt saved data, Ctrl-D at every prompt, control characters, and
//! wrong passwords. The app must stay responsive and never lose data.

use std::collections::BTreeMap;

use thirtyfour::Key;

use crate::{
    lesson::{
        CMU_PROMPT, CONFIRM_PROMPT, CONNECT_BUTTON, HOST_KEY_PROMPT, LINUX, PASSWORD_PROMPT,
        RETRY_PROMPT,
    },
    page::Page,
};

/// Lines to enter, each paired with the prompt that follows it.
type Lines = &'static [(&'static str, &'static str)];

// The `(line, expected prompt)` pairs that lead from CMU's main prompt to each of its other
// prompts.
const TO_CONFIRM_PROMPT: Lines = &[("changePswd PRECO admin Kiyomizu7", CONFIRM_PROMPT)];
const TO_RETRY_PROMPT: Lines = &[
    ("changePswd PRECO admin Kiyomizu7", CONFIRM_PROMPT),
    ("y", RETRY_PROMPT),
];
const TO_PASSWORD_PROMPT: Lines = &[("loginHSM PRECO admin -hpswd", PASSWORD_PROMPT)];

#[test]
#[ignore = "runs in `make test-long`"]
fn garbage_records_get_recovery_copies() {
    assert_recovery_copies(|_| "[[[[[[[[\u{0}\u{fffd}\"".to_owned());
}

#[test]
#[ignore = "runs in `make test-long`"]
fn records_from_newer_version_get_recovery_copies() {
    assert_recovery_copies(|text| {
        let mut record: serde_json::Value =
            serde_json::from_str(text).expect("records should be JSON");
        assert!(
            record["format"].is_u64(),
            "every record should have a format version: {text}"
        );
        record["format"] = 999.into();
        record["of-the-future"] = "something".into();
        record.to_string()
    });
}

/// Rewrites every saved record with `corrupt` while the app is closed. Then checks that the app
/// starts fresh and preserves the unreadable data.
fn assert_recovery_copies(corrupt: impl Fn(&str) -> String) {
    let page = open_lesson();
    page.run("pwd", LINUX.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.leave();

    let mut records = page.records();
    // Save dates aren't the learner's work, so the app starts them again if it can't read them.
    records.remove("hsm-dojo.1.dates");
    assert!(
        records.len() >= 2,
        "progress and the lab should be separate records: {records:?}"
    );
    let corrupted: BTreeMap<_, _> = records
        .iter()
        .map(|(key, text)| (key, corrupt(text)))
        .collect();
    for (key, text) in &corrupted {
        page.put_record(key, text);
    }

    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.await_text("An unmodified copy");
    page.run("ls", LINUX.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.leave();

    let final_records = page.records();
    for (&key, text) in &corrupted {
        // The app never writes to an old attempt's storage key, so a corrupt attempt can stay where
        // it is. Any other corrupt record would be overwritten, so it must move to a recovery copy.
        let keeps_key = key.starts_with("hsm-dojo.1.attempt.");
        let is_preserved = final_records
            .iter()
            .any(|(final_key, final_text)| (final_key == key) == keeps_key && final_text == text);
        assert!(
            is_preserved,
            "the contents of {key} were lost: {final_records:#?}"
        );
    }

    page.goto(LINUX.route);
    page.await_prompt(LINUX.instance_prompt);
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn ctrl_d_ends_input_at_every_prompt() {
    let page = open_lesson();
    page.type_text("half a line");
    page.press_with(Key::Control, "d");
    assert_eq!(
        page.input().value,
        "half a line",
        "Ctrl-D should end input only on an empty line"
    );
    page.press_with(Key::Control, "u");
    end_input(&page, LINUX.laptop_prompt);

    page.run(LINUX.connect_lines[0].0, HOST_KEY_PROMPT);
    end_input(&page, LINUX.laptop_prompt);

    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    for lines in [TO_CONFIRM_PROMPT, TO_RETRY_PROMPT, TO_PASSWORD_PROMPT] {
        for (line, prompt) in lines {
            page.run(line, prompt);
        }
        end_input(&page, CMU_PROMPT);
        assert_eq!(page.input().r#type, "text");
    }

    end_input(&page, LINUX.instance_prompt);
    end_input(&page, LINUX.laptop_prompt);
    page.await_cluster_state("INITIALIZED");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn control_characters_are_displayed_harmlessly() {
    let page = open_lesson();
    for (line, displayed) in [
        ("a\u{1b}[2Jb", "a^[[2Jb"),
        ("bell\u{7}rings", "bell^Grings"),
        ("c1\u{9b}31mred", "c1\u{fffd}31mred"),
        ("del\u{7f}ete", "del^?ete"),
        ("<b onclick=alert(1)>&amp;", "<b onclick=alert(1)>&amp;"),
        ("Grüße 漢字 🔐", "Grüße 漢字 🔐"),
    ] {
        page.set_input(line);
        page.press(Key::Enter);
        let echo = format!("{}{displayed}", LINUX.laptop_prompt);
        page.wait_until(&format!("{displayed:?}"), || {
            page.output().lines().any(|line| line == echo)
        });
        page.await_prompt(LINUX.laptop_prompt);
    }

    // A script can insert an unpaired surrogate. It isn't a valid character, but it must not crash
    // the app.
    page.execute(
        "document.querySelector('[role=log]').parentElement.querySelector('input').value =
            'x\\ud800y'",
        vec![],
    );
    page.press(Key::Enter);
    page.wait_until("the echo with a replacement character", || {
        page.output()
            .lines()
            .any(|line| line.contains("$ x\u{fffd}y"))
    });
    page.run("pwd", LINUX.laptop_prompt);
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn multiline_paste_runs_each_complete_line() {
    let page = open_lesson();
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.paste(&format!(
        "pwd\r\n{}\nlistUsers\nloginHSM PRECO admin -hpswd\npassword\nquit\necho re",
        LINUX.cmu_command
    ));
    page.await_prompt(LINUX.instance_prompt);
    page.await_input("echo re");

    let first_line = format!("{}pwd", LINUX.instance_prompt);
    let output = page.output();
    let paste_start = output
        .find(&first_line)
        .expect("the first pasted line should be echoed");
    let echoed_lines: Vec<_> = output[paste_start..]
        .lines()
        .filter(|line| {
            line.starts_with(CMU_PROMPT)
                || line.starts_with(LINUX.instance_prompt)
                || line.starts_with(PASSWORD_PROMPT)
        })
        .collect();
    let start_line = format!("{}{}", LINUX.instance_prompt, LINUX.cmu_command);
    assert_eq!(
        echoed_lines,
        [
            &first_line,
            &start_line,
            "aws-cloudhsm>listUsers",
            "aws-cloudhsm>loginHSM PRECO admin -hpswd",
            PASSWORD_PROMPT,
            "aws-cloudhsm>quit"
        ]
    );
    assert!(page.is_step_done("log-in"), "{output}");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn lockout_offers_undo_and_start_over() {
    const UNDO_BUTTON: &str = "Undo last command";
    const BACK_BUTTON: &str = "Go back to before this";

    let page = open_lesson();
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    for attempt in 1..=6 {
        assert!(
            !page.has_button(UNDO_BUTTON),
            "undo was offered before attempt {attempt}"
        );
        page.run(&format!("loginHSM PRECO admin wrong{attempt}"), CMU_PROMPT);
    }
    page.await_button(UNDO_BUTTON);
    page.run("loginHSM PRECO admin password", CMU_PROMPT);
    assert!(
        !page.is_step_done("log-in"),
        "the correct password should be rejected too"
    );

    // This undoes two logins: the one with the correct password, and the one that caused the lockout.
    page.click(BACK_BUTTON);
    page.await_prompt(CMU_PROMPT);
    page.run("loginHSM PRECO admin password", CMU_PROMPT);
    page.wait_until("a successful login", || page.is_step_done("log-in"));

    // A locked-out user who's still logged in can keep working, but is warned right away.
    for attempt in 1..=6 {
        page.run(&format!("loginHSM PRECO admin wrong{attempt}"), CMU_PROMPT);
    }
    page.await_text("Unless one is still logged in");
    page.run("logoutHSM", CMU_PROMPT);
    page.click("Start over");
    page.await_prompt(LINUX.laptop_prompt);
    page.await_output("");
    assert_eq!(page.current_steps(), ["connect"]);
    page.assert_no_errors();
}

fn open_lesson() -> Page {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page
}

#[track_caller]
fn end_input(page: &Page, prompt: &str) {
    let before = page.output();
    page.focus_terminal();
    page.press_with(Key::Control, "d");
    page.wait_until("a response to Ctrl-D", || page.output() != before);
    page.await_prompt(prompt);
}
