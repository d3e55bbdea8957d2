//! Keyboard handling in the terminal: focus, history, completion, and line editing.

use hsm_dojo::web::browser;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CMU, CMU_PROMPT, TestPage, assert_contains, document, wait_for_render};

#[wasm_bindgen_test]
async fn typing_a_character_moves_focus_to_terminal() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let button = page.button("Hint").unwrap();
    let focus_after_key = |key: &str| {
        button.focus().unwrap();
        let init = web_sys::KeyboardEventInit::new();
        init.set_key(key);
        init.set_bubbles(true);
        let event =
            web_sys::KeyboardEvent::new_with_keyboard_event_init_dict("keydown", &init).unwrap();
        button.dispatch_event(&event).unwrap();
        document().active_element()
    };
    assert!(focus_after_key("p").is_some_and(|active| active.is_same_node(Some(&page.input()))));
    for key in [" ", "Enter", "Tab", "Escape"] {
        assert!(
            focus_after_key(key).is_some_and(|active| active.is_same_node(Some(&button))),
            "{key:?} should leave the focus on the button"
        );
    }
    page.close().await;
}

#[wasm_bindgen_test]
async fn arrow_keys_recall_commands_but_not_answers() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[
        "pwd",
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin first-try",
        "n",
    ])
    .await;
    page.set_input("dra");
    let login = "loginHSM PRECO admin password";
    let change = "changePswd PRECO admin first-try";

    for expected in [change, login, login] {
        assert!(!page.press_key("ArrowUp"));
        wait_for_render().await;
        assert_eq!(
            page.input().value(),
            expected,
            "CMU's history shouldn't include shell commands"
        );
    }

    for expected in [change, "dra", "dra"] {
        page.press_key("ArrowDown");
        wait_for_render().await;
        assert_eq!(page.input().value(), expected);
    }

    page.submit("quit").await;
    for expected in [CMU, "pwd", "pwd"] {
        page.press_key("ArrowUp");
        wait_for_render().await;
        assert_eq!(
            page.input().value(),
            expected,
            "the shell's history shouldn't include CMU commands"
        );
    }
}

#[wasm_bindgen_test]
async fn tab_completes_unless_the_line_is_empty() {
    let page = TestPage::fresh("#/sandbox").await;
    assert!(
        page.press_key("Tab"),
        "Tab should move the focus when the line is empty"
    );

    page.set_input("ls /opt/cl");
    assert!(!page.press_key("Tab"));
    assert_eq!(page.input().value(), "ls /opt/cloudhsm/");
    assert!(
        page.press_key_with("Tab", |init| init.set_shift_key(true)),
        "Shift-Tab should always move the focus"
    );

    page.submit(CMU).await;
    page.set_input("log");
    assert!(!page.press_key("Tab"));
    wait_for_render().await;
    assert_eq!(page.input().value(), "log");
    assert_contains(
        &page.text("[aria-label='Completions']"),
        "loginHSM   logoutHSM",
    );

    page.set_input("logi");
    wait_for_render().await;
    assert_eq!(page.text("[aria-label='Completions']"), "");

    page.press_key("Tab");
    assert_eq!(page.input().value(), "loginHSM ");
    page.set_input("nothing-begins-so");
    assert!(
        !page.press_key("Tab"),
        "the focus should stay even without a match"
    );
}

#[wasm_bindgen_test]
async fn passwords_are_not_revealed_by_ctrl_c_or_ctrl_y() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, "loginHSM PRECO admin -hpswd"]).await;
    page.set_input("first-secret");
    page.press_ctrl("u");
    page.set_input("second-secret");
    page.press_ctrl("c");
    wait_for_render().await;
    page.press_ctrl("y");
    assert!(!page.html_and_input().contains("-secret"));

    page.submit(CMU).await;
    page.set_input("loginHSM PRECO admin third-secret");
    page.press_ctrl("c");
    wait_for_render().await;
    assert_contains(&page.output(), "third-secret^C");
    let output = page.reload().await.output();
    assert_contains(&output, "*^C");
    assert!(!output.contains("-secret"), "{output}");
}

#[wasm_bindgen_test]
async fn ctrl_c_and_ctrl_d_work_at_every_prompt() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input("half a line");
    assert!(!page.press_ctrl("d"));
    assert_eq!(
        page.input().value(),
        "half a line",
        "Ctrl-D at the end of a line should do nothing"
    );
    assert!(!page.press_ctrl("c"));
    wait_for_render().await;
    assert_eq!(page.input().value(), "");
    assert!(page.output().ends_with("$ half a line^C\n"));

    let shell_prompt = page.prompt();
    page.submit_all(&[
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin -hpswd",
    ])
    .await;
    assert_eq!(page.input().type_(), "password");

    page.press_ctrl("c");
    wait_for_render().await;
    assert!(page.is_ready(), "Ctrl-C should exit CMU: {}", page.output());
    assert_ne!(
        page.prompt(),
        CMU_PROMPT,
        "Ctrl-C should exit CMU: {}",
        page.output()
    );
    assert_eq!(page.prompt(), shell_prompt);

    page.submit(CMU).await;
    page.press_ctrl("d");
    wait_for_render().await;
    assert_eq!(page.prompt(), shell_prompt);
}

#[wasm_bindgen_test]
async fn supports_unix_line_editing_keys() {
    let page = TestPage::fresh("#/sandbox").await;
    let input = page.input();
    let caret = || input.selection_end().unwrap().unwrap();
    page.set_input("ls -l 😀 /tmp");
    page.press_ctrl("w");
    assert_eq!(input.value(), "ls -l 😀 ");

    page.press_ctrl("a");
    assert_eq!(caret(), 0);
    page.press_ctrl("e");
    assert_eq!(caret(), 9);

    input.set_selection_range(2, 2).unwrap();
    page.press_ctrl("k");
    assert_eq!(input.value(), "ls");

    page.press_ctrl("u");
    assert_eq!(input.value(), "");
}

#[wasm_bindgen_test]
async fn ctrl_l_clears_screen_and_keeps_input() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    page.set_input("ls");
    let prompt = page.prompt();
    page.press_ctrl("l");
    wait_for_render().await;
    assert_eq!(page.output(), "");
    assert_eq!(page.prompt(), prompt);
    assert_eq!(page.input().value(), "ls");
}

#[wasm_bindgen_test]
async fn ignores_keys_during_ime_composition() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input("pwd");
    assert!(page.press_key_with("Enter", |init| init.set_is_composing(true)));
    wait_for_render().await;
    assert_eq!(page.output(), "");
    assert_eq!(page.input().value(), "pwd");
}

#[wasm_bindgen_test]
async fn f6_cycles_through_panes_in_narrow_layout() {
    let document = document();
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    let narrow_layout = document.create_element("style").unwrap();
    let hidden_panes = ["lesson", "terminal", "cluster"]
        .map(|pane| format!("main:not(.show-{pane}) .pane-{pane}"));
    narrow_layout.set_text_content(Some(&format!(
        "{} {{ display: none }}",
        hidden_panes.join(", ")
    )));
    page.get("main").append_child(&narrow_layout).unwrap();
    browser::focus("pane-lesson");

    for pane in [
        "pane-terminal",
        "pane-cluster",
        "pane-lesson",
        "pane-terminal",
    ] {
        page.press_key("F6");
        wait_for_render().await;
        let focused = document.active_element().unwrap();
        assert!(
            page.get(&format!("#{pane}")).contains(Some(&focused)),
            "{pane}: {}",
            focused.outer_html()
        );
    }
}
