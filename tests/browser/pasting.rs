//! Pasting several lines, and recalling a command that has several.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CMU, TestPage, assert_contains, wait_for_render, wait_until};

/// Amazon Linux 2023, which has Bash 5.2.
const CURRENT: &str = "#/sandbox?preset=empty-account";

const STATUS: &str = "[aria-label='Queued lines']";

async fn settle(page: &TestPage) {
    wait_for_render().await;
    wait_until("a prompt", || page.is_ready()).await;
}

async fn press(page: &TestPage, key: &str) {
    page.press_key(key);
    settle(page).await;
}

async fn paste_and_enter(page: &TestPage, text: &str) {
    page.paste(text);
    press(page, "Enter").await;
}

#[wasm_bindgen_test]
async fn a_paste_is_shown_until_enter_and_never_answers_a_prompt() {
    let page = TestPage::fresh(CURRENT).await;
    let block = "read -rsp 'Secret: ' secret\necho got=$secret";
    page.paste(block);
    settle(&page).await;
    assert_eq!(page.text(".wrapped-line"), block);
    assert_eq!(page.output(), "");

    press(&page, "Enter").await;
    assert_eq!(page.input().type_(), "password");
    assert_eq!(page.input().value(), "");
    assert_contains(&page.text(STATUS), "1 line is waiting");
    page.submit("typed").await;
    assert_contains(&page.output(), "\ngot=typed\n");
    assert_eq!(page.text(STATUS), "");
}

#[wasm_bindgen_test]
async fn a_final_line_break_waits_for_enter_and_adds_no_line() {
    let page = TestPage::fresh(CURRENT).await;
    let prompt = page.prompt();
    page.paste("echo one\n");
    settle(&page).await;
    assert_eq!(page.output(), "");
    press(&page, "Enter").await;
    assert_eq!(page.output(), format!("{prompt}echo one\none\n"));
}

#[wasm_bindgen_test]
async fn the_rest_of_a_paste_runs_after_ctrl_c() {
    let page = TestPage::fresh(CURRENT).await;
    paste_and_enter(&page, "cat\necho still").await;
    page.press_ctrl("c");
    settle(&page).await;
    assert!(page.output().ends_with("\nstill\n"), "{}", page.output());
}

#[wasm_bindgen_test]
async fn a_line_after_ssh_runs_locally_once_the_connection_ends() {
    let page = TestPage::fresh("#/lesson/install-and-configure").await;
    paste_and_enter(
        &page,
        "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10\necho on $USER\n",
    )
    .await;
    page.submit("yes").await;
    paste_and_enter(&page, "echo one\necho two").await;
    assert_contains(&page.output(), "\ntwo\n");
    assert!(!page.output().contains("echo on $USER"));
    page.submit("exit").await;
    assert_contains(&page.output(), "\non learner\n");
}

#[wasm_bindgen_test]
async fn waiting_lines_are_discarded_with_a_notice() {
    let page = TestPage::fresh(CURRENT).await;
    paste_and_enter(&page, "cat\necho never").await;
    page.click("Discard waiting lines").await;
    assert_contains(&page.output(), "[Simulator] Discarded 1 pasted line");
    assert!(page.button("Discard waiting lines").is_none());
    page.press_ctrl("c");
    settle(&page).await;

    paste_and_enter(&page, "bash\necho never").await;
    page.click("Undo").await;
    assert_contains(
        &page.output(),
        "Discarded 1 pasted line that hadn't run yet.",
    );

    // The second `exit` ends the terminal's first shell, which is replaced.
    page.submit("bash").await;
    for _ in 0..2 {
        paste_and_enter(&page, "exit\necho never").await;
    }
    assert_eq!(page.output().matches("The shell exited").count(), 2);
    assert!(!page.output().contains("never"));
}

#[wasm_bindgen_test]
async fn the_guides_steps_can_be_pasted_into_cmu() {
    let windows =
        r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg";
    for (host, start) in [("linux", CMU), ("windows", windows)] {
        let page = TestPage::fresh(&format!("#/sandbox?preset=activation&host={host}")).await;
        page.paste(&format!(
            "{start}\r\nlistUsers\r\nloginHSM PRECO admin password\r\n\
             changePswd PRECO admin Kiyomizu7\r\ny\r\nlistUsers\r\nquit\r\n"
        ));
        wait_until("CMU to exit", || page.output().contains("disconnecting")).await;
        assert_contains(&page.text("[aria-label='Cluster state']"), "ACTIVE");
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn the_up_arrow_recalls_a_whole_command() {
    for (address, lines, output) in [
        (CURRENT, &["echo a \\", "  b"][..], "\na b\n"),
        (CURRENT, &["for i in 1 2", "do echo $i", "done"], "\n1\n2\n"),
        ("#/sandbox", &["tr a b <<END", "aa", "END"], "\nbb\n"),
        ("#/sandbox?host=windows", &["echo a ^", " b"], "\na  b\n"),
    ] {
        let page = TestPage::fresh(address).await;
        page.submit_all(lines).await;
        press(&page, "ArrowUp").await;
        press(&page, "Enter").await;
        page.paste(&(lines.join("\n") + "\n"));
        settle(&page).await;
        if address == CURRENT {
            press(&page, "Enter").await;
        }
        press(&page, "ArrowUp").await;
        press(&page, "Enter").await;
        assert_eq!(page.output().matches(output).count(), 4, "{lines:?}");
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn each_command_in_a_paste_is_recalled_by_itself() {
    let page = TestPage::fresh(CURRENT).await;
    paste_and_enter(&page, "echo a \\\n  b\necho c").await;
    let page = page.reload().await;
    for expected in ["echo c", "echo a   b"] {
        press(&page, "ArrowUp").await;
        assert_eq!(page.input().value(), expected);
    }
}
