//! Terminal features beyond the input line: multiple terminals, undo, search, long output, touch
//! keys, and the pager.

use hsm_dojo::web::browser;
use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{
    ClipboardEvent, ClipboardEventInit, DataTransfer, HtmlElement, HtmlInputElement,
    HtmlTextAreaElement,
};

use crate::support::{
    CLI, CMU, TestPage, assert_contains, enter_line, fire_event, focused_id, read_record,
    wait_for_render, wait_until, window,
};

fn labeled_input(page: &TestPage, name: &str) -> HtmlInputElement {
    page.get(&format!("[aria-label='{name}']"))
        .dyn_into()
        .unwrap()
}

async fn submit_in_second(page: &TestPage, line: &str) {
    let input = labeled_input(page, "Terminal 2 input");
    enter_line(&input, line);
    wait_for_render().await;
    wait_until(line, || {
        page.get("[aria-label='Terminal 2']")
            .get_attribute("data-busy")
            .as_deref()
            == Some("false")
    })
    .await;
}

#[wasm_bindgen_test]
async fn second_terminal_has_own_session_in_same_lab() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    page.submit_all(&[CMU, "loginHSM CO admin co12345"]).await;
    page.set_input("half a li");
    page.click_labeled("Open another terminal").await;
    assert!(page.get("[aria-label='Terminal']").has_attribute("hidden"));

    submit_in_second(&page, CMU).await;
    submit_in_second(&page, "changePswd CO admin other-one").await;
    submit_in_second(&page, "y").await;
    let second = page.text("[aria-label='Terminal 2 output']");
    assert!(
        second.contains("changePswd failed"),
        "the second session shouldn't be logged in: {second}"
    );

    submit_in_second(&page, "A").await;
    assert!(
        !page.output().contains("changePswd"),
        "each terminal should have its own screen"
    );

    page.click("Client instance").await;
    assert_eq!(
        page.input().value(),
        "half a li",
        "the draft should survive switching terminals"
    );

    page.submit("changePswd CO admin other-one").await;
    page.submit("y").await;
    assert_contains(&page.output(), "changePswd success on server 0(10.0.2.9)");

    let page = page.reload().await;
    assert_contains(
        &page.text("[aria-label='Terminal 2 output']"),
        "changePswd failed",
    );

    page.click_labeled("Close terminal 2").await;
    assert!(page.find("[aria-label='Terminal 2']").is_none());
    page.close().await;
    assert!(
        !read_record("hsm-dojo.1.lab.sandbox.single.linux")
            .unwrap()
            .contains("\"2\":"),
        "the closed terminal's session shouldn't be saved"
    );
}

#[wasm_bindgen_test]
async fn exit_closes_second_terminal() {
    let page = TestPage::fresh("#/sandbox").await;
    page.click_labeled("Open another terminal").await;
    enter_line(&labeled_input(&page, "Terminal 2 input"), "exit");
    wait_until("the second terminal to close", || {
        page.find("[aria-label='Terminal 2']").is_none()
    })
    .await;
    assert!(!page.get("[aria-label='Terminal']").has_attribute("hidden"));
}

#[wasm_bindgen_test]
async fn visible_terminal_has_focus() {
    let page = TestPage::fresh("#/sandbox").await;
    page.click_labeled("Open another terminal").await;
    assert_eq!(focused_id(), "terminal-2-input");

    page.click("Client instance").await;
    assert_eq!(focused_id(), "terminal-1-input");
    let close: HtmlElement = page.get("[aria-label='Close terminal 2']").unchecked_into();
    close.focus().unwrap();
    close.click();
    wait_for_render().await;
    assert_eq!(focused_id(), "terminal-1-input");
}

#[wasm_bindgen_test]
async fn search_applies_only_to_visible_terminal() {
    let page = TestPage::fresh("#/sandbox").await;
    page.click("Search").await;
    page.click_labeled("Open another terminal").await;
    assert!(page.find("[aria-label='Search for']").is_none());
    page.click_element(".terminal-tools > button").await;
    assert_eq!(focused_id(), "terminal-2-find");
}

#[wasm_bindgen_test]
async fn undo_and_redo_restore_screens() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    let before = page.output();
    page.submit("ls /opt").await;
    let after = page.output();
    page.click("Undo").await;
    assert_eq!(page.output(), before);

    page.click("Redo").await;
    assert_eq!(page.output(), after);
    let page = page.reload().await;
    page.click("Undo").await;
    page.click("Undo").await;
    assert!(
        page.notes().contains("Undone: pwd"),
        "undo should reach commands from before the reload: {}",
        page.notes()
    );
}

#[wasm_bindgen_test]
async fn undo_and_redo_restore_screens_after_reload() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    let after_first = page.output();
    page.submit_all(&["ls /opt", CMU, "loginHSM PRECO admin pass-word"])
        .await;
    let page = page.reload().await;
    let after_last = page.output();
    assert_contains(&after_last, "loginHSM PRECO admin ********");

    for _ in 0..3 {
        page.click("Undo").await;
    }
    assert_eq!(
        page.output(),
        after_first,
        "undone output should be removed"
    );

    let page = page.reload().await;
    assert_eq!(page.output(), after_first);
    for _ in 0..3 {
        page.click("Redo").await;
    }
    assert_eq!(
        page.output(),
        after_last,
        "redo should restore the output after a reload"
    );

    page.close().await;
    assert!(
        read_record("hsm-dojo.1.screen.sandbox.activation.linux")
            .is_some_and(|text| !text.contains("pass-word"))
    );
}

#[wasm_bindgen_test]
async fn selected_terminal_survives_reload() {
    let page = TestPage::fresh("#/sandbox?preset=single").await;
    page.click_labeled("Open another terminal").await;
    submit_in_second(&page, CMU).await;
    submit_in_second(&page, "loginHSM CO admin -hpswd").await;
    let page = page.reload().await;
    assert!(
        !page
            .get("[aria-label='Terminal 2']")
            .has_attribute("hidden")
    );
    assert_eq!(labeled_input(&page, "Terminal 2 input").type_(), "password");

    page.click("Client instance").await;
    let page = page.reload().await;
    assert!(
        page.get("[aria-label='Terminal 2']")
            .has_attribute("hidden")
    );
}

#[wasm_bindgen_test]
async fn ctrl_r_searches_history() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&["ls /opt", "pwd", "ls /opt/cloudhsm"])
        .await;
    let output = page.output();
    let search_status = || page.text("[aria-label='History search']");
    assert!(!page.press_ctrl("r"));
    wait_for_render().await;
    page.set_input("ls");
    wait_for_render().await;
    assert_eq!(search_status(), "History match: ls /opt/cloudhsm");

    page.press_ctrl("r");
    wait_for_render().await;
    assert_eq!(search_status(), "History match: ls /opt");

    page.press_ctrl("r");
    wait_for_render().await;
    assert_eq!(
        search_status(),
        "History match: ls /opt",
        "the search should stop at the oldest match"
    );

    page.press_key("Escape");
    wait_for_render().await;
    assert_eq!(page.input().value(), "ls /opt");
    assert_eq!(search_status(), "");
    assert_eq!(
        page.output(),
        output,
        "the match should be inserted but not run"
    );

    page.press_ctrl("r");
    wait_for_render().await;
    page.set_input("nowhere");
    wait_for_render().await;
    assert_eq!(search_status(), "No matches in your command history.");

    page.press_key("Enter");
    wait_for_render().await;
    assert_eq!(search_status(), "");
    assert_eq!(page.output(), output, "nothing should run without a match");

    page.set_input("half");
    page.press_ctrl("r");
    wait_for_render().await;
    page.set_input("opt");
    wait_for_render().await;
    page.press_key("ArrowUp");
    wait_for_render().await;
    assert_eq!(page.input().value(), "ls /opt/cloudhsm");
    assert_eq!(search_status(), "");

    page.press_key("ArrowDown");
    wait_for_render().await;
    assert_eq!(
        page.input().value(),
        "half",
        "the draft from before the search should be restored"
    );

    page.set_input("");
    page.submit_all(&[CMU, "loginHSM PRECO admin -hpswd"]).await;
    page.press_ctrl("r");
    wait_for_render().await;
    assert_eq!(
        search_status(),
        "",
        "history search should be disabled at a password prompt"
    );
}

#[wasm_bindgen_test]
async fn search_steps_through_matches_and_wraps() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&["ls /opt/cloudhsm/etc", "ls /OPT/x"])
        .await;
    page.click("Search").await;
    let match_status = || page.text("[aria-label='Search results']");
    let search_for = |text: &str| {
        let input = labeled_input(&page, "Search for");
        input.set_value(text);
        fire_event(&input, "input");
    };
    search_for("opt");
    wait_for_render().await;
    assert_eq!(
        match_status(),
        "3 of 3",
        "two commands and one error should match, ignoring case"
    );

    page.click_labeled("Next match").await;
    assert_eq!(match_status(), "1 of 3");
    page.click_labeled("Previous match").await;
    page.click_labeled("Previous match").await;
    assert_eq!(match_status(), "2 of 3");

    page.submit("echo opt").await;
    page.click_labeled("Next match").await;
    assert!(
        match_status().starts_with("3 of "),
        "new output should be searched too: {}",
        match_status()
    );
    assert_ne!(
        match_status(),
        "3 of 3",
        "new output should be searched too: {}",
        match_status()
    );

    page.click("Search").await;
    assert_eq!(
        focused_id(),
        "terminal-1-find",
        "the Search button should refocus the search field"
    );

    search_for("not there");
    wait_for_render().await;
    assert_eq!(match_status(), "No matches");

    page.click_labeled("Close search").await;
    assert!(page.find("[aria-label='Search for']").is_none());
}

#[wasm_bindgen_test]
async fn long_output_is_complete_announced_once_and_opens_as_plain_text() {
    let page = TestPage::fresh("#/sandbox?preset=big").await;
    page.submit_all(&[CMU, "listUsers"]).await;
    let output = page.output();
    let rows = output.lines().filter(|line| line.contains("user_")).count();
    assert_eq!(
        rows,
        28 * 1_022,
        "every user except admin and app_user should match"
    );

    let announcement = page.take_announcements("too long to announce").await;
    assert!(!announcement.contains("user_"));

    let muted_region = page
        .get("[aria-label='Terminal output'] .segment")
        .closest("[aria-live='off']")
        .unwrap();
    assert!(
        muted_region.is_some(),
        "screen readers shouldn't announce every line"
    );

    page.click_element(".open-plain-text").await;
    let plain: HtmlTextAreaElement = page.get("#plain-text-field").dyn_into().unwrap();
    assert!(plain.value().starts_with("aws-cloudhsm>listUsers\n"));
    assert!(output.ends_with(&plain.value()));

    page.click("Close").await;
    assert_eq!(plain.value(), "");
}

#[wasm_bindgen_test]
async fn copy_preserves_exact_text() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, "listUsers", "loginHSM PRECO admin password"])
        .await;
    let log = page.get("[aria-label='Terminal output']");
    window()
        .get_selection()
        .unwrap()
        .unwrap()
        .select_all_children(&log)
        .unwrap();
    let data = DataTransfer::new().unwrap();
    let init = ClipboardEventInit::new();
    init.set_bubbles(true);
    init.set_cancelable(true);
    init.set_clipboard_data(Some(&data));
    log.dispatch_event(&ClipboardEvent::new_with_event_init_dict("copy", &init).unwrap())
        .unwrap();
    assert_eq!(data.get_data("text/plain").unwrap(), page.output());

    window()
        .get_selection()
        .unwrap()
        .unwrap()
        .remove_all_ranges()
        .unwrap();
}

#[wasm_bindgen_test]
async fn stays_responsive_with_ten_thousand_pasted_lines() {
    let page = TestPage::fresh("#/sandbox").await;
    page.paste(&"pwd\n".repeat(10_000));
    wait_for_render().await;
    assert!(
        page.text("[aria-label='Queued lines']")
            .ends_with("lines queued. Press Ctrl-C to discard them.")
    );

    page.press_ctrl("c");
    wait_for_render().await;
    assert_eq!(page.text("[aria-label='Queued lines']"), "");

    let lines = page.output().lines().count();
    wait_for_render().await;
    assert_eq!(
        page.output().lines().count(),
        lines,
        "no commands should run after Ctrl-C"
    );
    assert!(lines < 20_000);
}

#[wasm_bindgen_test]
async fn touch_keys_act_like_keyboard_keys() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    page.click_labeled("Up: previous command").await;
    assert_eq!(page.input().value(), "pwd");

    page.click_labeled("Hyphen").await;
    page.click_labeled("Slash").await;
    assert_eq!(page.input().value(), "pwd-/");

    page.set_input("ls /opt/cl");
    page.click_labeled("Tab: autocomplete").await;
    assert_eq!(page.input().value(), "ls /opt/cloudhsm/");

    page.click_labeled("Control C: interrupt").await;
    assert_eq!(page.input().value(), "");
    assert!(page.output().ends_with("^C\n"));
}

#[wasm_bindgen_test]
async fn undo_keeps_newer_terminal_and_its_draft() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    page.click_labeled("Open another terminal").await;
    submit_in_second(&page, CMU).await;
    labeled_input(&page, "Terminal 2 input").set_value("half");
    page.click("Undo").await;
    page.click("Undo").await;
    let second = labeled_input(&page, "Terminal 2 input");
    assert_eq!(second.value(), "half");
    assert!(
        second
            .previous_sibling()
            .unwrap()
            .text_content()
            .unwrap()
            .ends_with("]$ "),
        "the second terminal should be back at a shell prompt"
    );

    enter_line(&second, "pwd");
    wait_for_render().await;
    assert!(
        page.text("[aria-label='Terminal 2 output']")
            .ends_with("/home/ec2-user\n")
    );
}

#[wasm_bindgen_test]
async fn undo_discards_queued_lines() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("ls /opt").await;
    page.paste(&format!("{CMU}\nls /nowhere\nls /nowhere/else\n"));
    wait_for_render().await;
    assert!(!page.is_ready(), "CMU should still be connecting");

    page.click("Undo").await;
    wait_until("a prompt", || page.is_ready()).await;
    wait_for_render().await;
    assert!(!page.output().contains("nowhere"), "{}", page.output());
    assert!(
        page.button("Redo")
            .unwrap()
            .get_attribute("disabled")
            .is_none(),
        "redo should still be available"
    );
}

#[wasm_bindgen_test]
async fn pager_responds_to_single_keys() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("seq 100 > n; less n").await;
    assert_contains(&page.input().placeholder(), "q: quit");
    assert!(page.output().ends_with("23\n"), "{}", page.output());

    let type_text = async |text: &str| {
        page.set_input(text);
        wait_for_render().await;
    };
    type_text(" ").await;
    assert!(page.output().ends_with("46\n"), "{}", page.output());
    assert!(!page.press_key("ArrowDown"));
    wait_for_render().await;
    assert!(page.output().ends_with("46\n47\n"), "{}", page.output());
    type_text("/").await;
    assert_eq!(page.input().value(), "/", "a search should wait for Enter");

    page.submit("/^9").await;
    assert_contains(&page.output(), "47\n90\n");
    type_text("q").await;
    assert_eq!(page.input().value(), "");
    assert_eq!(page.input().placeholder(), "");

    type_text("l").await;
    assert_eq!(
        page.input().value(),
        "l",
        "the shell should read whole lines again"
    );
    assert!(
        !page.output().contains("\n:"),
        "the pager's prompts shouldn't stay in the output"
    );
}

#[wasm_bindgen_test]
async fn password_repeated_in_error_is_styled_as_output() {
    let page = TestPage::fresh("#/sandbox").await;
    browser::set_root_style("terminal-input", "red");
    page.submit_all(&[CLI, "cluster activate Harbor4821"]).await;
    let is_red = |selector: &str| {
        let style = window()
            .get_computed_style(&page.get(selector))
            .unwrap()
            .unwrap();
        style.get_property_value("color").unwrap() == "rgb(255, 0, 0)"
    };
    assert!(is_red(".line > .prompt ~ .secret"));
    assert!(!is_red(".line:not(:has(.prompt)) > .secret"));

    browser::set_root_style("terminal-input", "");
}

#[wasm_bindgen_test]
async fn going_back_closes_the_menu_and_names_every_command_in_one_note() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&["echo 1", "echo 2", "echo 3", "echo 4", "echo 5"])
        .await;
    page.click("Go back to…").await;
    page.click("Before echo 1").await;
    assert_eq!(page.notes().matches("Undone").count(), 1);
    assert_contains(&page.notes(), "echo 5 · echo 4 · echo 3 · echo 2 · echo 1");

    let toggle = page.button("Go back to…").unwrap();
    assert_eq!(toggle.get_attribute("aria-expanded").unwrap(), "false");
    assert!(crate::support::focused_element().is_same_node(Some(&toggle)));
}

#[wasm_bindgen_test]
async fn undoing_from_a_second_terminal_returns_to_where_the_command_was_typed() {
    let is_first_in_front =
        |page: &TestPage| !page.get("[aria-label='Terminal']").has_attribute("hidden");
    for way in [
        "Undo",
        "Before changePswd PRECO admin ********",
        "Start over",
    ] {
        let page = TestPage::fresh("#/lesson/activate-linux").await;
        page.click("Connect to the client instance").await;
        let change = "changePswd PRECO admin Own-Passw0rd";
        page.submit_all(&[
            CMU,
            "listUsers",
            "loginHSM PRECO admin password",
            change,
            "y",
        ])
        .await;
        page.click_labeled("Open another terminal").await;
        submit_in_second(&page, "echo later-output").await;
        let page = page.reload().await;

        if way == "Undo" {
            page.click(way).await;
            assert!(!is_first_in_front(&page));
        }
        page.click(way).await;
        assert!(is_first_in_front(&page), "{way}");
        assert!(!page.text(".terminals").contains("later-output"), "{way}");

        page.click_element(".current-step .code-block .row > :last-child")
            .await;
        let (prompt, command) = if way == "Start over" {
            ("laptop", "ssh ")
        } else {
            ("aws-cloudhsm>", "changePswd ")
        };
        wait_until("the command", || page.input().value().starts_with(command)).await;
        assert_contains(&page.prompt(), prompt);
        page.close().await;
    }
}
