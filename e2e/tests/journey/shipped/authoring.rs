//! Tests running a custom lesson's tests in the browser, with cryptography in the web worker.

use std::fs;

use dojo_test_support::root;

use crate::page::Page;

#[test]
fn tests_that_generate_keys_run_in_the_page() {
    let source = root().join("static/courses/work-with-keys/first-key.toml");
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let broken = directory.path().join("broken.toml");
    let text = fs::read_to_string(&source).expect("failed to read the lesson");
    fs::write(
        &broken,
        text.replace("cli crypto sign ", "cli crypto sing "),
    )
    .expect("failed to write the lesson");

    let page = Page::open("#/instructors/lesson");
    for (file, name, outcome) in [
        (source, "first-key.toml", "tests passed."),
        (
            broken,
            "broken.toml",
            "the solution doesn't complete the step",
        ),
    ] {
        page.choose_file(&file);
        page.await_text(&format!("Loaded {name}"));
        page.await_text(outcome);
    }
    page.assert_no_errors();
}
