//! The terminal's input line and output, including password masking, pasting, and reloading.

use wasm_bindgen::JsCast;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::HtmlElement;

use crate::support::{
    CMU, CMU_PROMPT, TestPage, all_records, assert_contains, focused_element, wait_for_render,
    wait_until, window,
};

#[wasm_bindgen_test]
async fn submitting_line_prints_output_and_clears_input() {
    let page = TestPage::fresh("#/sandbox").await;
    let prompt = page.prompt();
    assert!(prompt.ends_with("]$ "), "{prompt:?}");

    page.submit("ls /opt/cloudhsm").await;
    assert_eq!(
        page.output(),
        format!("{prompt}ls /opt/cloudhsm\nbin  daemon  data  etc  lib  run\n")
    );
    assert_eq!(page.input().value(), "");
    assert_eq!(page.prompt(), prompt);
}

#[wasm_bindgen_test]
async fn each_line_is_one_element_and_selects_as_exact_text() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&["pwd", CMU, "listUsers"]).await;
    let output = page.output();
    let lines = page
        .get("[aria-label='Terminal output']")
        .query_selector_all(".line")
        .unwrap();
    assert_eq!(lines.length() as usize, output.lines().count());
    assert_contains(&output, "    User Id             User Type       User Name");

    let selection = window().get_selection().unwrap().unwrap();
    selection
        .select_all_children(&page.get("[aria-label='Terminal output']"))
        .unwrap();
    let copied = String::from(selection.to_string());
    selection.remove_all_ranges().unwrap();
    assert_eq!(copied.trim_end_matches('\n'), output.trim_end_matches('\n'));
}

#[wasm_bindgen_test]
async fn overflowing_input_is_shown_in_full_unless_it_is_a_password() {
    let page = TestPage::fresh("#/sandbox").await;
    // `--space-2` normally comes from a style sheet that the tests don't load.
    let frame: HtmlElement = page.get(".terminal").unchecked_into();
    frame.style().set_property("--space-2", "8px").unwrap();
    let full_line = || page.text(".wrapped-line");
    page.set_input("ls /opt");
    assert_eq!(full_line(), "");
    assert!(page.get(".wrapped-line").has_attribute("hidden"));

    let long_line = format!("ls {}", "/opt/cloudhsm/bin ".repeat(40));
    page.set_input(&long_line);
    assert_eq!(full_line(), long_line);
    assert!(!page.get(".wrapped-line").has_attribute("hidden"));

    page.input().set_selection_range(3, 7).unwrap();
    wait_until("the selection to be mirrored in the full line", || {
        page.text(".wrapped-line > :nth-child(2)") == "/opt"
    })
    .await;
    page.submit(&long_line).await;
    assert_eq!(full_line(), "");

    page.submit_all(&[CMU, "loginHSM PRECO admin -hpswd"]).await;
    page.set_input(&"hidden-of-mine".repeat(40));
    assert_eq!(full_line(), "");
}

#[wasm_bindgen_test]
async fn reload_masks_only_what_is_in_a_password_position() {
    let page = TestPage::fresh("#/sandbox").await;
    let lines = [
        "y",
        "LISTUSERS",
        "loginhsm PRECO admin In-the-shell",
        CMU,
        "y",
        "listusers",
        "loginHSM PRECO admin",
        "loginHMS PRECO admin pass-word",
        "Another-word",
        "loginHSM PRECO admin password",
        "changePswd PRECO admin pass-word",
        "listUsers",
        "Another-word",
        "n",
    ];
    page.submit_all(&lines).await;
    let before = page.output();
    let page = page.reload().await;
    let masked = before
        .replace("In-the-shell", "********")
        .replace("pass-word", "********")
        .replace("admin password\n", "admin ********\n");
    assert_eq!(page.output(), masked);
}

#[wasm_bindgen_test]
async fn undo_discards_partly_typed_password() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, "loginHSM PRECO admin -hpswd"]).await;
    page.set_input("half-a-password");
    page.click("Undo").await;
    wait_for_render().await;
    assert_eq!(page.input().type_(), "text");
    assert_eq!(page.input().value(), "");
    page.close().await;
}

#[wasm_bindgen_test]
async fn password_prompt_masks_input_and_leaves_no_trace() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, "loginHSM PRECO admin -hpswd"]).await;
    let input = page.input();
    assert_eq!(input.type_(), "password");
    assert_eq!(
        page.prompt(),
        "Enter password:".to_owned() + &page.prompt()["Enter password:".len()..]
    );

    page.submit("password-of-mine").await;
    assert_eq!(page.input().type_(), "text");
    assert_eq!(input.type_(), "password", "it should be a separate element");
    assert!(!input.is_connected());

    page.press_key("ArrowUp");
    wait_for_render().await;
    assert!(!page.html_and_input().contains("password-of-mine"));

    page.close().await;
    assert!(
        all_records()
            .iter()
            .all(|(_, text)| !text.contains("password-of-mine"))
    );
}

#[wasm_bindgen_test]
async fn focus_and_type_ahead_move_to_the_password_field() {
    let page = TestPage::fresh("#/sandbox").await;
    let has_focus = || focused_element().is_same_node(Some(&page.input()));
    page.input().focus().unwrap();
    page.paste(&format!("{CMU}\nloginHSM PRECO admin -hpswd\npass"));
    wait_until("a password field", || page.input().type_() == "password").await;
    assert!(has_focus());
    assert_eq!(page.input().value(), "pass");

    page.submit("password").await;
    assert!(has_focus());
}

#[wasm_bindgen_test]
async fn cmu_passwords_are_never_stored() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    let lines = [
        CMU,
        "loginHMS PRECO admin slip-of-mine",
        "loginHSM PRECO admin password",
        "changePswd PRECO admin choice-of-mine",
        "y",
    ];
    page.submit_all(&lines).await;
    page.submit_all(&[
        "changePswd CO admin -hpswd",
        "hidden-of-mine",
        "hidden-of-mine",
        "y",
    ])
    .await;
    page.set_input("draft-of-mine");
    assert!(
        page.output().contains("choice-of-mine"),
        "the password should be visible, as in a real terminal"
    );

    let page = page.reload().await;
    assert_contains(&page.output(), "changePswd PRECO admin ********");
    page.close().await;
    let records = all_records();
    assert!(
        records.len() >= 3,
        "expected progress, lab, and screen records"
    );
    for secret in [
        "slip-of-mine",
        "choice-of-mine",
        "hidden-of-mine",
        "draft-of-mine",
    ] {
        assert!(
            records.iter().all(|(_, text)| !text.contains(secret)),
            "{secret}"
        );
    }
}

#[wasm_bindgen_test]
async fn bidi_characters_are_escaped() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input("cat \u{202e}txt.x");
    assert_eq!(
        page.text(".wrapped-line"),
        "cat <U+202E>txt.x",
        "the character should be escaped while it's being typed"
    );

    page.submit("cat \u{202e}txt.x").await;
    let expected = "cat: <U+202E>txt.x: No such file";
    assert_contains(&page.output(), expected);
}

#[wasm_bindgen_test]
async fn lines_are_queued_while_program_is_busy() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input(CMU);
    page.press_key("Enter");
    wait_for_render().await;
    assert!(!page.is_ready());

    page.set_input("listUsers");
    page.press_key("Enter");
    page.set_input("help");
    wait_until("CMU's output", || {
        page.output().contains("Number of users found:2")
    })
    .await;
    assert_eq!(page.prompt(), CMU_PROMPT);
    assert_eq!(page.input().value(), "help");
}

#[wasm_bindgen_test]
async fn paste_submits_complete_lines_and_keeps_remainder() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input("p");
    assert!(
        page.paste("one line"),
        "pasting a single line should be left to the browser"
    );
    assert!(!page.paste(&format!("wd\r\n{CMU}\nlistUsers\nlogin")));
    wait_until("the last line", || {
        page.output().contains("Number of users found:2")
    })
    .await;
    assert_contains(&page.output(), "$ pwd\n/home/ec2-user\n");
    assert_eq!(page.input().value(), "login");
}

#[wasm_bindgen_test]
async fn reload_resumes_at_any_prompt() {
    let mut page = TestPage::fresh("#/sandbox").await;
    let lines = [
        "pwd",
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin -hpswd",
        "first",
        "first",
        "maybe",
        "y",
    ];

    for line in lines {
        page.submit(line).await;
        let prompt = page.prompt();
        let input_type = page.input().type_();
        let output = page.output();
        page = page.reload().await;
        assert_eq!(page.prompt(), prompt, "{line}");
        assert_eq!(page.input().type_(), input_type, "{line}");
        assert_eq!(
            page.output(),
            output.replace("admin password", "admin ********"),
            "{line}"
        );
    }
}

#[wasm_bindgen_test]
async fn busy_program_finishes_after_reload() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input(CMU);
    page.press_key("Enter");
    wait_for_render().await;
    assert!(!page.is_ready());
    let page = page.reload().await;
    wait_until("CMU's prompt", || page.prompt() == CMU_PROMPT).await;
}

#[wasm_bindgen_test]
async fn handles_very_long_lines_and_control_characters() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit(&"x".repeat(1_000_000)).await;
    assert_contains(&page.notes(), "4095");
    page.submit("echo \u{1b}[31m\u{7} <b>bold</b>").await;
    assert_contains(&page.output(), "^[[31m^G <b>bold</b>");
    assert!(page.find("[aria-label='Terminal output'] b").is_none());
}

#[wasm_bindgen_test]
async fn shell_history_survives_reload() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("echo Harbour-Lamp9").await;
    let page = page.reload().await;
    page.press_key("ArrowUp");
    wait_for_render().await;
    assert_eq!(page.input().value(), "echo Harbour-Lamp9");
}
