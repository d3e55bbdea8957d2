//! What a learner writes on a machine comes back unchanged from a saved lab, and a lab of an earlier version says where
//! it does not.

use std::fs;

use hsm_dojo::{
    course::StepState,
    files::QUOTA,
    host::Preset,
    lab::{FIRST_TERMINAL, Input},
};

use crate::support::{
    START_COMMANDS, Terminal, load,
    native::{Native, Talk, run},
    samples::record,
    solution::{Typing, solution},
};

/// Types lines, and saves and opens the lab after each. Returns what the last one has printed.
fn with_reloads(lines: &[&str]) -> String {
    let mut terminal = Terminal::sandbox(Preset::Single);
    for line in lines {
        terminal = Terminal::of(load(&terminal.lab.save()).unwrap());
        terminal.play(&[line]);
    }
    terminal.screen
}

#[test]
fn what_was_written_on_a_machine_is_there_after_a_reload() {
    let script = format!("{} <<EOF", START_COMMANDS[0]);
    for (lines, printed) in [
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
            "nobody:Kiyomizu7",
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
            "    1  true --password Kiyomizu7",
        ),
        (&["read -s word", "Kiyomizu7", "echo $word"], "Kiyomizu7"),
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
        let screen = with_reloads(lines);
        assert!(
            screen.contains(&format!("\n{printed}\n")),
            "{lines:?}: {screen}"
        );
    }
}

#[test]
fn the_text_in_an_editor_is_there_after_a_reload_and_the_file_is_as_it_was() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&["echo old > notes", "vi notes"]);
    terminal
        .lab
        .keep_draft(FIRST_TERMINAL, "Captain Nemo".to_owned());
    terminal
        .lab
        .keep_draft(FIRST_TERMINAL, "x".repeat(QUOTA + 1));
    let editing = load(&terminal.lab.save())
        .unwrap()
        .editing(FIRST_TERMINAL)
        .unwrap();
    assert_eq!(
        (&*editing.text, editing.draft.as_deref()),
        ("old\n", Some("Captain Nemo"))
    );
    terminal.play(&["^C", "cat > other"]);
    let before = terminal.lab.save();
    terminal.lab.keep_draft(FIRST_TERMINAL, "late\n".to_owned());
    assert_eq!(terminal.lab.save(), before, "only an editor takes it");
}

#[test]
fn a_lab_of_an_earlier_version_names_its_masked_files_once() {
    let mut terminal = Terminal::of(load(record("lab", "masked-files")).unwrap());
    terminal.play(&["pwd"]);
    let notice = terminal.lab.take_mask_notice().unwrap();
    // The stars of the CAUTION box in `session.log` are no mask.
    assert!(
        notice.contains(": /home/ec2-user/approval.txt, /home/ec2-user/hello.txt. "),
        "{notice}"
    );
    terminal.apply(Input::Undo);
    assert_eq!(load(&terminal.lab.save()).unwrap().take_mask_notice(), None);
}

#[test]
fn a_lab_of_an_earlier_version_says_so_where_only_its_shell_has_masks() {
    let mut terminal = Terminal::of(load(record("lab", "masked-files")).unwrap());
    terminal.play(&["rm approval.txt hello.txt"]);
    let notice = terminal.lab.take_mask_notice().unwrap();
    assert!(
        notice.contains("********. Check your shell variables"),
        "{notice}"
    );
}

#[test]
fn other_labs_say_nothing_of_masks() {
    assert_eq!(
        load(record("lab", "files-edited"))
            .unwrap()
            .take_mask_notice(),
        None
    );
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&["echo '********' > stars"]);
    assert_eq!(load(&terminal.lab.save()).unwrap().take_mask_notice(), None);
}

#[test]
fn the_native_shell_names_masked_files_once() {
    for kind in ["lab", "world"] {
        let native = Native::new();
        native.put("state", record(kind, "masked-files"));
        let [first, second] = [(); 2].map(|()| run(native.dojo(&["--state", "state"]), "").words);
        assert!(
            first.contains("hello.txt") && !second.contains("hello.txt"),
            "{kind}: {first}\n{second}"
        );
    }
}

/// Plays a lesson in the native program, which is killed after each line.
fn play_with_a_process_for_each_line(id: &str) {
    let native = Native::new();
    let mut first_prompt: Option<String> = None;
    for Typing {
        terminal,
        before,
        line,
        after,
    } in solution(id)
    {
        let mut command = native.dojo(&["--lesson", id, "--state", "lab"]);
        command.stderr(std::process::Stdio::null());
        let mut talk = Talk::start_at(command, first_prompt.as_ref().unwrap_or(&before));
        if terminal == FIRST_TERMINAL {
            first_prompt = Some(after.clone());
        } else {
            talk.ask(":terminal", &before);
        }
        talk.ask(&line, &after);
        talk.kill();
    }
    let lab = load(&fs::read_to_string(native.path("lab")).unwrap()).unwrap();
    for (step, state) in lab.steps() {
        assert_eq!(state, StepState::Done, "{}", step.id);
    }
}

#[test]
fn quorum_first_time_outlives_its_processes() {
    play_with_a_process_for_each_line("quorum-first-time");
}

#[test]
fn quorum_in_use_outlives_its_processes() {
    play_with_a_process_for_each_line("quorum-in-use");
}

#[test]
fn quorum_cloudhsm_cli_outlives_its_processes() {
    play_with_a_process_for_each_line("quorum-cloudhsm-cli");
}

#[test]
fn two_factor_outlives_its_processes() {
    play_with_a_process_for_each_line("two-factor");
}

#[test]
fn shell_basics_outlives_its_processes() {
    play_with_a_process_for_each_line("shell-basics");
}

#[test]
fn automation_outlives_its_processes() {
    play_with_a_process_for_each_line("automation");
}
