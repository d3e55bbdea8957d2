//! What survives a reload or a visit to another page, and whether the screen and the lab agree.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CLI, CMU, TestPage, all_records, assert_contains, wait_for_render, wait_until,
};

/// Amazon Linux 2023, which has Bash 5.2.
const CURRENT: &str = "#/sandbox?preset=empty-account";

const STATUS: &str = "[aria-label='Queued lines']";
const SECRET: &str = "Unique-48-phrase";

/// When to reload after a line is entered.
#[derive(Clone, Copy, Debug)]
enum Moment {
    BeforeRender,
    AfterRender,
    AtNextPrompt,
}

const MOMENTS: [Moment; 3] = [
    Moment::BeforeRender,
    Moment::AfterRender,
    Moment::AtNextPrompt,
];

async fn settle(page: &TestPage) {
    wait_for_render().await;
    wait_until("a prompt", || page.is_ready()).await;
}

/// Presses Enter, reloads at `moment`, and waits for the next prompt.
async fn enter_and_reload(page: TestPage, moment: Moment) -> TestPage {
    page.press_key("Enter");
    match moment {
        Moment::BeforeRender => {}
        Moment::AfterRender => wait_for_render().await,
        Moment::AtNextPrompt => settle(&page).await,
    }
    let page = page.hard_reload().await;
    settle(&page).await;
    page
}

#[track_caller]
fn assert_not_stored(text: &str) {
    for (key, record) in all_records() {
        assert!(!record.contains(text), "{key}: {record}");
    }
}

#[wasm_bindgen_test]
async fn the_screen_and_the_lab_agree_at_each_point_of_an_activation() {
    let cmu = [
        CMU,
        "loginHSM PRECO admin password",
        "changePswd PRECO admin Kiyomizu7",
        "y",
    ];
    let cli = [CLI, "cluster activate", SECRET, SECRET];
    for (lines, success) in [(cmu, "changePswd success"), (cli, "activation successful")] {
        for moment in MOMENTS {
            let mut page = TestPage::fresh("#/sandbox").await;
            page.submit("pwd").await;
            for (index, line) in lines.iter().enumerate() {
                page.set_input(line);
                page = enter_and_reload(page, moment).await;
                let is_done = index + 1 == lines.len();
                let state = page.text("[aria-label='Cluster state']");
                assert_eq!(state == "ACTIVE", is_done, "{moment:?} {line}");
                assert_eq!(
                    page.output().contains(success),
                    is_done,
                    "{moment:?} {line}"
                );
            }
            page.click("Undo").await;
            assert_eq!(page.text("[aria-label='Cluster state']"), "INITIALIZED");
            assert!(!page.output().contains(success));
            page.close().await;
        }
    }
}

#[wasm_bindgen_test]
async fn each_pasted_line_runs_once_whenever_the_page_reloads() {
    for moment in MOMENTS {
        let mut page = TestPage::fresh(CURRENT).await;
        page.paste(
            "read -rsp 'First: '\necho a >> log\nsleep 0.2\nread -rsp 'Second: '\n\
             chmod 400 log\nls -l log\n",
        );
        for (prompt, status) in [("First: ", "5 lines"), ("Second: ", "2 lines")] {
            page = enter_and_reload(page, moment).await;
            assert_eq!(page.prompt(), prompt, "{moment:?}");
            assert_contains(&page.text(STATUS), status);
            page.set_input("answer");
        }
        let page = enter_and_reload(page, moment).await;
        assert_eq!(page.text(STATUS), "");
        for once in ["echo a >> log", "chmod 400", "-r--------", " 2 "] {
            assert_eq!(page.output().matches(once).count(), 1, "{}", page.output());
        }
        assert!(!page.output().contains("Discarded"));
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn lines_wait_behind_a_passphrase_prompt_across_a_reload() {
    let page = TestPage::fresh(CURRENT).await;
    page.paste("openssl genrsa -aes256 -out ca.key 2048\nchmod 400 ca.key\nls -l ca.key\n");
    page.press_key("Enter");
    wait_for_render().await;
    let page = page.hard_reload().await;
    assert_contains(&page.text(STATUS), "2 lines are waiting");
}

#[wasm_bindgen_test]
async fn lines_that_could_hold_a_password_stay_in_memory_and_are_reported_after_a_reload() {
    for (address, text) in [
        (
            CURRENT,
            format!("read\npwd\ncloudhsm-cli login --password {SECRET}"),
        ),
        (
            CURRENT,
            format!("read\ncloudhsm-cli login --password \\\n{SECRET}"),
        ),
        // Amazon Linux 2 types a paste ahead, so any line could answer a hidden prompt.
        ("#/sandbox", format!("sleep 600\nread -s\n{SECRET}\n")),
    ] {
        let page = TestPage::fresh(address).await;
        page.paste(&text);
        if address == CURRENT {
            page.press_key("Enter");
        }
        wait_for_render().await;

        let page = page.reload().await;
        assert_contains(&page.text(STATUS), "2 lines");
        assert_not_stored(SECRET);

        let page = page.hard_reload().await.hard_reload().await;
        assert_eq!(page.text(STATUS), "");
        let notices = page
            .output()
            .matches("[Simulator] Discarded 2 lines")
            .count();
        assert_eq!(notices, 1, "{}", page.output());
        assert_not_stored(SECRET);
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn a_half_typed_command_is_reported_but_never_stored() {
    let page = TestPage::fresh("#/sandbox").await;
    page.set_input(SECRET);
    let page = page.reload().await;
    assert_eq!(page.input().value(), SECRET);
    assert!(!page.output().contains("Discarded"));
    assert_not_stored(SECRET);

    let page = page.hard_reload().await;
    assert_eq!(page.input().value(), "");
    assert_contains(&page.output(), "[Simulator] Discarded 1 line ");
}

#[wasm_bindgen_test]
async fn windows_history_is_saved_without_lines_that_have_a_password() {
    let page = TestPage::fresh("#/sandbox?host=windows").await;
    let login = format!("cloudhsm-cli login --password {SECRET}");
    page.submit_all(&["echo one", &login, "dir"]).await;
    let page = page.hard_reload().await;
    for expected in ["dir", "echo one"] {
        page.press_key("ArrowUp");
        wait_for_render().await;
        assert_eq!(page.input().value(), expected);
    }
}

#[wasm_bindgen_test]
async fn undo_brings_back_cleared_output_after_a_reload() {
    let page = TestPage::fresh("#/sandbox").await;
    page.submit_all(&[CMU, &format!("loginHSM PRECO admin {SECRET}")])
        .await;
    let output = page.output().replace(SECRET, "********");
    page.click("Start over").await;
    page.submit("pwd").await;
    let page = page.hard_reload().await;
    assert_not_stored(SECRET);
    for _ in 0..2 {
        page.click("Undo").await;
    }
    assert_eq!(page.output(), output);
}
