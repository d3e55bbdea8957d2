//! Tests downloading a result file from the learner's browser, then verifying it on the
//! instructor's page and with `hsm-dojo verify`.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use dojo_test_support::executable;
use serde_json::json;
use tempfile::TempDir;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
    site::Fault,
};

/// Enters the learner's name on the result page, downloads the result file, and returns its path.
fn download_result(page: &Page, directory: &TempDir, name: &str) -> PathBuf {
    page.await_text("Your name");
    page.with_element("document.querySelector('main input')", async |field| {
        field.send_keys(name).await
    });
    page.download_to(directory.path());
    page.click("Download result");

    let path = directory
        .path()
        .join(format!("hsm-dojo-result-{name}-activate-linux.json"));
    page.wait_until("the download to finish", || {
        fs::read_to_string(&path).is_ok_and(|text| text.ends_with("}\n"))
    });
    path
}

fn verify(path: &Path) -> String {
    let output = Command::new(executable())
        .arg("verify")
        .arg(path)
        .output()
        .expect("failed to run hsm-dojo");
    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{stdout}");
    stdout
}

#[test]
fn exam_with_key_generation_verifies_natively_and_in_another_browser() {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let page = Page::open(&format!("{}?exam=30", LINUX.route));
    page.click("Start exam");
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run("openssl genrsa -out a.key 1024", LINUX.instance_prompt);
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    for (line, prompt) in LINUX.activation_lines() {
        page.run(&line, prompt);
    }

    page.await_text("Choose \"Submit\"");
    page.click("Submit");
    page.click("Submit exam");
    let path = download_result(&page, &directory, "Ann");
    page.assert_no_errors();

    let has_teaching_chunk = "performance.getEntriesByType('resource')
        .some(({ name }) => name.includes('-later-teaching-'))";
    assert!(
        !page.eval::<bool>(has_teaching_chunk),
        "the teaching chunk should load only on demand"
    );
    drop(page);

    assert!(verify(&path).contains("attempt 1, 30-minute exam: Complete;"));

    let page = Page::open("#/instructors/results");
    page.await_text("Open result files");
    assert!(page.eval::<bool>(has_teaching_chunk));

    let path = path.to_str().expect("the path should be UTF-8").to_owned();
    page.with_element(
        "document.querySelector('main input[type=file]')",
        async |input| input.send_keys(path).await,
    );
    page.await_text("1 of 1 file verified.");
    assert_eq!(
        page.execute("return Object.keys(localStorage)", Vec::new()),
        json!([])
    );
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn input_queued_before_chunk_loads_is_replayed() {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let page = Page::start_nonblocking();
    page.site().set_fault("-later-tools-", Fault::Hangs);
    page.goto_nonblocking(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);

    // The command is queued until CMU's code downloads. Canceling the command with Ctrl-C must not
    // leave a gap in the recorded attempt.
    page.type_text(format!("{}\n", LINUX.cmu_command));
    page.await_text("1 line queued");
    page.press_with(thirtyfour::Key::Control, "c");
    page.type_text(format!("{}\n", LINUX.cmu_command));
    page.await_text("Loading…");

    page.site().clear_fault();
    page.await_prompt(CMU_PROMPT);
    page.run("loginHSM PRECO admin wrong-one", CMU_PROMPT);
    page.click("Save result");
    let path = download_result(&page, &directory, "Bob");
    assert!(verify(&path).contains("attempt 1: 2 of 5 steps;"));
}

/// Returns the text of each cell in the class table, row by row.
fn class_table(page: &Page) -> Vec<Vec<String>> {
    page.eval(
        "[...document.querySelectorAll('.class-table tbody tr')]
            .map(row => [...row.cells].slice(0, -1).map(cell => cell.textContent))",
    )
}

#[test]
#[ignore = "runs in `make test-long`"]
fn sample_class_has_the_same_grades_as_the_command_line() {
    let page = Page::open("#/instructors/results");
    page.click("Explore a sample class");
    page.await_text("7 of 8 files verified.");

    let rows: Vec<_> = class_table(&page).iter().map(|row| row.join("|")).collect();
    assert_eq!(
        rows,
        [
            "Learner A|Complete|3 of 3|8:12|Verified|",
            "Learner B|Incomplete|1 of 3|3:05|Verified|",
            "Learner C|Timed out|2 of 3|20:00|Verified|",
            "Learner D|Incomplete|2 of 3|6:40|Verified|Deleted key payroll",
            "Learner E|Complete|3 of 3|4:31|Verified|Practiced before the exam",
            "Learner F|On hold|–|–|Verified|Possible copy",
            "Learner G|On hold|–|–|Verified|Possible copy",
            "Learner H|Not accepted|–|–|Edited|",
        ]
    );
    page.await_text("2 of 5");
    page.await_text("2 results are on hold");

    page.click("Time");
    page.click("Time");
    page.wait_until("the slowest learner to be first", || {
        class_table(&page)[0][0] == "Learner C"
    });
    page.assert_no_errors();
}
