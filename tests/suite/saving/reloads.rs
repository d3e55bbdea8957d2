//! Tests that text written on an emulated machine survives a save and reload. Earlier releases
//! masked some of that text as passwords, so the app shows a notice when it loads a lab they saved.

use std::fs;

use dojo_lab::{FIRST_TERMINAL, Input, course::StepState};
use dojo_machine::files::QUOTA;
use dojo_world::Preset;

use crate::support::{
    CMU_START_COMMANDS, Terminal, load_lab,
    native::{NativeEnv, PipedProcess, run},
    samples::named_sample,
    solution::solution,
};

/// Enters `lines`, saving and reloading the lab before each one. Returns the screen since the last
/// reload.
fn play_with_reloads(lines: &[&str]) -> String {
    let mut terminal = Terminal::sandbox(Preset::Single);
    for line in lines {
        terminal = Terminal::from_lab(load_lab(&terminal.lab.save()).unwrap());
        terminal.play(&[line]);
    }
    terminal.screen
}

#[test]
fn files_and_shell_state_survive_a_reload() {
    let script = format!("{} <<EOF", CMU_START_COMMANDS[0]);
    for (lines, expected) in [
        (
            &["printf 'Number of Approvals = 2;\\n' > a", "cat a"][..],
            "Number of Approvals = 2;",
        ),
        (
            &["export TEAM=Harbour-Lamp9", "echo $TEAM"],
            "Harbour-Lamp9",
        ),
        (
            &["export CLOUDHSM_PIN=nobody:Kiyomizu7", "echo $CLOUDHSM_PIN"],
            "nobody:********",
        ),
        (
            &[
                "greet() { echo Captain $1; }",
                "alias hi='greet Nemo-1870'",
                "hi",
            ],
            "Captain Nemo-1870",
        ),
        (
            &["true --password Kiyomizu7", "history"],
            "    1  true --password ********",
        ),
        (
            &["read -s word", "Kiyomizu7", "echo ${#word} $word"],
            "9 ********",
        ),
        (
            &["cat <<EOF", "******** Kiyomizu7", "EOF"],
            "******** Kiyomizu7",
        ),
        (
            &["cat | sort > a", "Zanzibar-1", "Antigua-2", "^D", "cat a"],
            "Antigua-2\nZanzibar-1",
        ),
        (
            &[&script, "loginHSM CO admin co12345", "EOF"],
            "loginHSM success on server 0(10.0.2.9)",
        ),
    ] {
        let screen = play_with_reloads(lines);
        assert!(
            screen.contains(&format!("\n{expected}\n")),
            "{lines:?}: {screen}"
        );
    }
}

#[test]
fn editor_draft_survives_a_reload_without_changing_the_file() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&["echo old > notes", "vi notes"]);
    terminal
        .lab
        .store_draft(FIRST_TERMINAL, "Captain Nemo".to_owned());
    terminal
        .lab
        .store_draft(FIRST_TERMINAL, "x".repeat(QUOTA + 1));

    let editing = load_lab(&terminal.lab.save())
        .unwrap()
        .editing(FIRST_TERMINAL)
        .unwrap();
    assert_eq!(&*editing.text, "old\n");
    assert_eq!(editing.draft.as_deref(), Some("Captain Nemo"));

    terminal.play(&["^C", "cat > other"]);
    let before = terminal.lab.save();
    terminal
        .lab
        .store_draft(FIRST_TERMINAL, "late\n".to_owned());
    assert_eq!(
        terminal.lab.save(),
        before,
        "a draft should be ignored when no editor is open"
    );
}

#[test]
fn older_lab_reports_its_masked_files_once() {
    let mut terminal = Terminal::from_lab(load_lab(named_sample("lab", "masked-files")).unwrap());
    terminal.play(&["pwd"]);
    let notice = terminal.lab.take_mask_notice().unwrap();
    // `session.log` also contains asterisks, but they're part of CMU's CAUTION box and not a masked
    // password, so the notice doesn't list that file.
    assert!(
        notice.contains(": /home/ec2-user/approval.txt, /home/ec2-user/hello.txt. "),
        "{notice}"
    );

    terminal.apply(Input::Undo);
    assert_eq!(
        load_lab(&terminal.lab.save()).unwrap().take_mask_notice(),
        None
    );
}

#[test]
fn older_lab_reports_masks_in_shell_state() {
    let mut terminal = Terminal::from_lab(load_lab(named_sample("lab", "masked-files")).unwrap());
    terminal.play(&["rm approval.txt hello.txt"]);
    let notice = terminal.lab.take_mask_notice().unwrap();
    assert!(
        notice.contains("********. Check your shell variables"),
        "{notice}"
    );
}

#[test]
fn unmasked_labs_have_no_mask_notice() {
    assert_eq!(
        load_lab(named_sample("lab", "files-edited"))
            .unwrap()
            .take_mask_notice(),
        None
    );

    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&["echo '********' > stars"]);
    assert_eq!(
        load_lab(&terminal.lab.save()).unwrap().take_mask_notice(),
        None
    );
}

#[test]
fn native_shell_reports_masked_files_once() {
    for kind in ["lab", "world"] {
        let native = NativeEnv::new();
        native.write_file("state", named_sample(kind, "masked-files"));
        let first = run(native.dojo(&["--state", "state"]), "").stderr;
        let second = run(native.dojo(&["--state", "state"]), "").stderr;
        assert!(first.contains("hello.txt"), "{kind}: {first}\n{second}");
        assert!(!second.contains("hello.txt"), "{kind}: {first}\n{second}");
    }
}

/// Plays a lesson with the `hsm-dojo` command, killing and restarting the process after each line.
///
/// Give each test that calls this a name ending in `outlives_its_processes`. These tests are too
/// slow for mutation testing, and `.cargo/mutants.toml` skips them by that suffix.
fn play_restarting_after_each_line(id: &str) {
    let native = NativeEnv::new();
    let mut first_terminal_prompt: Option<String> = None;
    for typing in solution(id) {
        let mut command = native.dojo(&["--lesson", id, "--state", "lab"]);
        command.stderr(std::process::Stdio::null());
        let mut process = PipedProcess::start_with_prompt(
            command,
            first_terminal_prompt
                .as_ref()
                .unwrap_or(&typing.prompt_before),
        );
        if typing.terminal == FIRST_TERMINAL {
            first_terminal_prompt = Some(typing.prompt_after.clone());
        } else {
            process.send(":terminal", &typing.prompt_before);
        }
        process.send(&typing.line, &typing.prompt_after);
        process.kill();
    }

    let lab = load_lab(&fs::read_to_string(native.path("lab")).unwrap()).unwrap();
    for (step, state) in lab.steps() {
        assert_eq!(state, StepState::Done, "{}", step.id);
    }
}

#[test]
fn quorum_first_time_outlives_its_processes() {
    play_restarting_after_each_line("quorum-first-time");
}

#[test]
fn quorum_in_use_outlives_its_processes() {
    play_restarting_after_each_line("quorum-in-use");
}

#[test]
fn heavy_quorum_cloudhsm_cli_outlives_its_processes() {
    play_restarting_after_each_line("quorum-cloudhsm-cli");
}

#[test]
fn two_factor_outlives_its_processes() {
    play_restarting_after_each_line("two-factor");
}

#[test]
fn shell_basics_outlives_its_processes() {
    play_restarting_after_each_line("shell-basics");
}

#[test]
fn automation_outlives_its_processes() {
    play_restarting_after_each_line("automation");
}
