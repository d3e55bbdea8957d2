//! Takes both CMU activation lessons, and compares the terminal with the reference transcripts.

use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{CMU_PROMPT, TestPage, wait_for_text};

const CONFIRM_PROMPT: &str = "Do you want to continue(y/n)?";

/// CMU prints this line, but AWS's page leaves it out (`docs/reference/cmu.md` §1.2).
const OMITTED_LINE: &str = "changePswd success on server 0(server1)\n";

async fn activate(route: &str, transcript: &str) {
    let transcript = transcript.replace("<NewPassword>", "Kiyomizu7");
    let (start, session) = transcript.split_at(transcript.find(CMU_PROMPT).unwrap());
    let start_line = start.lines().last().unwrap();
    let (_prompt, start_command) = start_line.split_once(['$', '>']).unwrap();

    let page = TestPage::fresh(route).await;
    page.click("Connect to the client instance").await;
    page.submit(start_command.trim()).await;
    assert_eq!(page.text("[aria-label='Cluster state']"), "INITIALIZED");
    for line in session.lines() {
        let input = line.strip_prefix(CMU_PROMPT);
        if let Some(input) = input.or_else(|| line.strip_prefix(CONFIRM_PROMPT)) {
            page.submit(input).await;
        }
    }

    let output = page.output().replacen(OMITTED_LINE, "", 1);
    assert!(output.contains(session.trim_end()), "{output}");
    assert_eq!(page.text("[aria-label='Cluster state']"), "ACTIVE");
    wait_for_text(&page, "Lesson complete").await;
}

#[wasm_bindgen_test]
async fn linux_lesson_matches_the_reference() {
    let transcript = include_str!("../../docs/reference/transcripts/activate-linux.txt");
    activate("#/lesson/activate-linux", transcript).await;
}

#[wasm_bindgen_test]
async fn windows_lesson_matches_the_reference() {
    let transcript = include_str!("../../docs/reference/transcripts/activate-windows.txt");
    activate("#/lesson/activate-windows", transcript).await;
}
