//! Presses the keys that people bring from Bash, `vi`, and `nano`.
//!
//! These tests run in every supported browser.

use thirtyfour::Key;

use crate::{lesson::LINUX, page::Page};

const PROMPT: &str = LINUX.instance_prompt;

fn open_shell() -> Page {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(PROMPT);
    page.await_chunks();
    page.focus_terminal();
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn reverse_search_runs_its_match_on_enter() {
    let page = open_shell();
    for line in ["echo one", "echo two", "pwd"] {
        page.run_with_keystrokes(line, PROMPT);
    }

    page.press_with(Key::Control, "r");
    page.type_text("echo");
    page.await_text("History match: echo two");
    page.press_with(Key::Control, "r");
    page.await_text("History match: echo one");
    page.press(Key::Enter);
    page.wait_until("the match to run", || {
        page.output().ends_with("$ echo one\none")
    });

    page.press_with(Key::Control, "r");
    page.type_text("tw" + Key::Left + "_");
    page.await_input("echo tw_o");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn words_can_be_skipped_cut_and_yanked() {
    let page = open_shell();
    page.type_text("ls /opt/cloudhsm/etc");
    page.press_with(Key::Alt, Key::Backspace);
    page.await_input("ls /opt/cloudhsm/");

    page.press_with(Key::Alt, "b");
    page.press_with(Key::Alt, "b");
    page.press_with(Key::Alt, "f");
    page.press_with(Key::Alt, "d");
    page.await_input("ls /opt/");

    page.press_with(Key::Control, "y");
    page.await_input("ls /opt/cloudhsm/");

    page.press_with(Key::Control, "u");
    page.await_input("/");
    page.press_with(Key::Control, "d");
    page.await_input("");
    page.press_with(Key::Control, "y");
    page.await_input("ls /opt/cloudhsm");

    page.press_with(Key::Control, "a");
    page.press_with(Key::Alt, "f");
    page.press_with(Key::Control, "k");
    page.await_input("ls");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn alt_period_inserts_earlier_arguments() {
    let page = open_shell();
    page.run_with_keystrokes("touch 'my file'", PROMPT);
    page.run_with_keystrokes("ls /opt", PROMPT);

    page.type_text("cat ");
    page.press_with(Key::Alt, ".");
    page.await_input("cat /opt");
    page.press_with(Key::Alt, ".");
    page.await_input("cat 'my file'");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn ctrl_c_leaves_the_typed_text_on_screen() {
    let page = open_shell();
    page.type_text("rm -rf notes");
    page.press_with(Key::Control, "c");
    page.await_input("");
    page.wait_until("the canceled line", || {
        page.output().ends_with(&format!("{PROMPT}rm -rf notes^C"))
    });
}

#[test]
#[ignore = "runs in `make test-long`"]
fn tab_leaves_the_terminal_only_from_an_empty_line() {
    let page = open_shell();
    page.type_text("no-such-comm" + Key::Tab);
    assert!(page.input().focused);
    assert_eq!(page.input().value, "no-such-comm");

    page.press_with(Key::Shift, Key::Tab);
    assert!(!page.input().focused, "Shift-Tab should always leave");

    page.set_input("");
    page.press(Key::Tab);
    assert!(!page.input().focused);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn tab_completes_aws_operations_and_ids() {
    let page = open_shell();
    // Running the program waits for its chunk, which has the completion tables.
    page.run("aws --version", PROMPT);
    page.type_text("aws cloudhsmv" + Key::Tab + "delete-cl" + Key::Tab + "--cluster-i" + Key::Tab);
    page.await_input("aws cloudhsmv2 delete-cluster --cluster-id ");
    page.press(Key::Tab);
    page.wait_until("the cluster's ID", || {
        page.input().value.contains("--cluster-id cluster-")
    });
}

#[test]
#[ignore = "runs in `make test-long`"]
fn double_click_selects_a_whole_id_path_or_address() {
    let page = open_shell();
    for (word, part) in [
        ("cluster-igklspoyj5v", "igkl"),
        ("/opt/cloudhsm/etc/a.cfg", "etc"),
        ("10.0.2.119", "119"),
    ] {
        page.run(&format!("echo '({word}),'"), PROMPT);
        page.double_click_output(part);
        assert_eq!(page.eval::<String>("getSelection().toString()"), word);
    }
}

/// Runs `command` and waits for its editor to have focus.
fn open_editor(page: &Page, command: &str) {
    page.type_line(command);
    page.wait_until_js("the editor", "document.activeElement.id === 'file-text'");
}

/// Waits for the editor to close, and returns what `cat` prints for `file`.
fn saved_text(page: &Page, file: &str) -> String {
    page.wait_until("the terminal to have focus", || page.input().focused);
    let command = format!("cat {file}");
    page.run(&command, PROMPT);
    let output = page.output();
    let (_, text) = output.rsplit_once(&command).unwrap();
    text.trim_start().to_owned()
}

#[test]
#[ignore = "runs in `make test-long`"]
fn vi_has_modes_and_basic_commands() {
    let page = open_shell();
    open_editor(&page, "vi notes");
    page.send_keys("ihello" + Key::Enter + "drop" + Key::Enter + "world!");
    page.await_text("-- INSERT --");
    page.send_keys(Key::Escape + "x" + Key::Up + "dd:q" + Key::Enter);
    page.await_text("E37: No write since last change");
    page.send_keys(":w" + Key::Enter);
    page.await_text("2L, 12B written");
    page.send_keys("dd:q!" + Key::Enter);
    assert_eq!(saved_text(&page, "notes"), "hello\nworld");

    open_editor(&page, "vi notes");
    page.send_keys("lxA!" + Key::Escape + ":wq" + Key::Enter);
    assert_eq!(saved_text(&page, "notes"), "hllo!\nworld");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn focus_follows_the_editor_in_a_narrow_window_on_a_slow_device() {
    let page = Page::open_in_frame("#/sandbox?preset=single", 360, 640);
    page.await_prompt(PROMPT);
    page.await_chunks();
    // Yew pauses an update after 16 ms, so this clock makes it pause at every opportunity.
    page.execute(
        "let now = Date.now(); Date.now = () => now += 20",
        Vec::new(),
    );

    open_editor(&page, "vi notes");
    page.send_keys("ihello" + Key::Escape + ":wq" + Key::Enter);
    assert_eq!(saved_text(&page, "notes"), "hello");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn vi_writes_with_the_permissions_of_its_user() {
    let page = open_shell();
    page.run("echo a | sudo tee /etc/notes", PROMPT);
    for (command, message, text) in [
        ("vi /etc/notes", "E212: Can't open file for writing", "a"),
        ("sudo vi /etc/notes", "1L, 2B written", "b"),
    ] {
        open_editor(&page, command);
        page.send_keys("rb:w" + Key::Enter);
        page.await_text(message);
        page.send_keys(":q!" + Key::Enter);
        assert_eq!(saved_text(&page, "/etc/notes"), text);
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn nano_saves_with_ctrl_o_and_exits_with_ctrl_x() {
    let page = open_shell();
    open_editor(&page, "nano notes");
    page.send_keys("one");
    page.press_with(Key::Control, "o");
    page.await_text("File Name to Write: /home/ec2-user/notes");
    page.press(Key::Enter);
    page.await_text("[ Wrote 1 line ]");
    page.press_with(Key::Control, "x");
    assert_eq!(saved_text(&page, "notes"), "one");

    for (answer, text) in [("n".into(), "one"), ("y" + Key::Enter, "tone")] {
        open_editor(&page, "nano notes");
        page.send_keys("t");
        page.press_with(Key::Control, "x");
        page.await_text("Save modified buffer?");
        page.send_keys(answer);
        assert_eq!(saved_text(&page, "notes"), text);
    }
    page.assert_no_errors();
}
