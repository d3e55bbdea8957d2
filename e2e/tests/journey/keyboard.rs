//! The terminal's accessible names, its history at a hidden prompt, and copying its output.

use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX, PASSWORD_PROMPT, WINDOWS},
    page::Page,
};

#[test]
#[ignore = "runs in `make test-long`"]
fn stable_names_appear_in_accessibility_tree() {
    let page = open_lesson();
    let tree = page.accessible_nodes();
    for (role, name) in [
        ("textbox", "Terminal input"),
        ("log", "Terminal output"),
        ("list", "Steps"),
        ("button", CONNECT_BUTTON),
    ] {
        assert!(
            tree.iter()
                .any(|(node_role, node_name)| node_role == role && node_name == name),
            "{role} {name:?} in {tree:#?}"
        );
    }
    for name in ["Terminal", "Cluster state"] {
        assert!(
            tree.iter().any(|(_, node_name)| node_name == name),
            "{name:?} in {tree:#?}"
        );
    }
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn hidden_input_never_enters_history() {
    let page = open_cmu();
    page.run_with_keystrokes("loginHSM PRECO admin -hpswd", PASSWORD_PROMPT);
    page.type_text("not-the-password");
    page.press(Key::Up);
    page.press(Key::Down);
    assert_eq!(
        page.input().value,
        "not-the-password",
        "history should be disabled at a hidden prompt"
    );

    page.press(Key::Enter);
    page.await_prompt(CMU_PROMPT);
    for line in ["loginHSM PRECO admin -hpswd"; 2] {
        page.press(Key::Up);
        page.await_input(line);
    }
    assert!(!page.output().contains("not-the-password"));
    assert!(!page.dump_storage().contains("not-the-password"));
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn ctrl_c_copies_selection_instead_of_interrupting() {
    let page = open_cmu();
    page.run_with_keystrokes("listUsers", CMU_PROMPT);
    page.execute(
        "const [log] = document.querySelectorAll('[role=log]');
        getSelection().selectAllChildren(log);",
        Vec::new(),
    );
    page.press_with(Key::Control, "c");
    assert_eq!(
        page.prompt().as_deref(),
        Some(CMU_PROMPT),
        "Ctrl-C shouldn't interrupt CMU"
    );

    let copied: String = page.eval("getSelection().toString()");
    assert_eq!(
        copied.trim_end_matches('\n'),
        page.output(),
        "the selection should match the output"
    );

    page.execute("getSelection().removeAllRanges()", Vec::new());
    page.focus_terminal();
    let first_line = page.output().lines().next().unwrap_or_default().to_owned();
    page.press_with(Key::Control, "v");
    page.wait_until("the copied text to be pasted", || {
        page.output().matches(&first_line).count() > 1
    });
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn rendered_lines_match_terminal_output() {
    let page = Page::open(WINDOWS.route);
    page.await_prompt(WINDOWS.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(WINDOWS.instance_prompt);
    // The Windows command prompt prints a blank line after each command.
    for line in ["cd", "dir", "foo"] {
        page.run_with_keystrokes(line, WINDOWS.instance_prompt);
    }

    let log = "document.querySelector('[role=log]')";
    let rendered: String = page.eval(&format!("{log}.innerText"));
    let output = page.output();
    assert_eq!(
        rendered.trim_end_matches('\n'),
        output.trim_end_matches('\n')
    );

    let rows: f64 = page.eval(&format!(
        "{log}.getBoundingClientRect().height / parseFloat(getComputedStyle({log}).lineHeight)"
    ));
    assert_eq!(
        rows.round() as usize,
        output.split('\n').count(),
        "every line should take up one row, even if it's blank"
    );
    page.assert_no_errors();
}

fn open_lesson() -> Page {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page
}

fn open_cmu() -> Page {
    let page = open_lesson();
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run_with_keystrokes(LINUX.cmu_command, CMU_PROMPT);
    page
}

/// Yew can let the browser handle keys between changing the page and running effects, which it does
/// when rendering is slow. The observer runs at the first moment that a key could arrive.
#[test]
#[ignore = "runs in `make test-long`"]
fn the_focus_never_leaves_the_prompt_when_it_becomes_hidden() {
    let page = Page::open("#/sandbox?preset=activation");
    page.await_prompt(LINUX.instance_prompt);
    page.execute(
        "const now = performance.now.bind(performance);
        const date = Date.now;
        let skipped = 0;
        performance.now = () => now() + (skipped += 20);
        Date.now = () => date() + (skipped += 20);
        window.focused = [];
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = () => focused.push(document.activeElement.ariaLabel);
        new MutationObserver(() => port2.postMessage(0))
            .observe(document.querySelector('.prompt-line'), { childList: true });",
        Vec::new(),
    );
    page.type_text("read -sp 'A: ' A; read -sp 'B: ' B; echo \"[$A $B]\"" + Key::Enter);
    page.await_prompt("A: ");
    page.send_keys("Keyb-Pass123" + Key::Enter + "Second-Pass4" + Key::Enter);
    page.wait_until("both passwords", || {
        page.output().ends_with("[Keyb-Pass123 Second-Pass4]")
    });
    let focused: Vec<Option<String>> = page.eval("focused");
    assert!(!focused.is_empty());
    assert!(
        focused
            .iter()
            .all(|it| it.as_deref() == Some("Terminal input")),
        "{focused:?}"
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_focus_moves_to_redo_when_there_is_nothing_left_to_undo() {
    let page = Page::open("#/sandbox?preset=activation");
    page.run("pwd", LINUX.instance_prompt);
    page.click("Undo");
    page.wait_until("Redo to have the focus", || {
        page.focused_name().as_deref() == Some("Redo")
    });
}
