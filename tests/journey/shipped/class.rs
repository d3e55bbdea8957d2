//! A result goes from a learner's browser to the instructor's page and to the native program, and all three agree.

use std::{
    fs,
    path::{Path, PathBuf},
    process::Command,
};

use serde_json::json;
use tempfile::TempDir;

use crate::{
    lesson::{CMU, CONNECT, LINUX},
    page::Page,
    site::Fault,
};

/// Enters a name at the result, and saves the file.
fn save(page: &Page, folder: &TempDir, name: &str) -> PathBuf {
    page.await_text("Your name");
    page.element("document.querySelector('main input')", async |field| {
        field.send_keys(name).await
    });
    page.download_to(folder.path());
    page.click("Download result");
    let path = folder
        .path()
        .join(format!("hsm-dojo-result-{name}-activate-linux.json"));
    page.wait_for("the file", || {
        fs::read_to_string(&path)
            .is_ok_and(|text| text.ends_with("}\n"))
            .then_some(())
    });
    path
}

fn verify(path: &Path) -> String {
    let output = Command::new(env!("CARGO_BIN_EXE_hsm-dojo"))
        .arg("verify")
        .arg(path)
        .output()
        .expect("the program runs");
    let printed = String::from_utf8_lossy(&output.stdout).into_owned();
    assert!(output.status.success(), "{printed}");
    printed
}

#[test]
fn an_examination_with_a_key_is_replayed_natively_and_in_another_browser() {
    let folder = tempfile::tempdir().expect("a folder for a while");
    let page = Page::open(&format!("{}?exam=30", LINUX.route));
    page.click("Start exam");
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run("openssl genrsa -out a.key 1024", LINUX.instance);
    page.reload();
    page.await_prompt(LINUX.instance);
    LINUX
        .activation()
        .iter()
        .for_each(|(line, prompt)| page.run(line, prompt));
    page.await_text("Choose \"Submit\"");
    page.execute("window.confirm = () => true", Vec::new());
    page.click("Submit");
    let path = save(&page, &folder, "Ann");
    page.assert_quiet();
    let has_loader = "performance.getEntriesByType('resource').some(({ name }) => name.includes('-later-teaching-'))";
    assert!(
        !page.ask::<bool>(has_loader),
        "the loader of lessons comes on demand"
    );
    drop(page);
    assert!(verify(&path).contains("attempt 1, 30-minute exam: Complete;"));

    let page = Page::open("#/instructors/results");
    page.await_text("Open result files");
    assert!(page.ask::<bool>(has_loader));
    let path = path.to_str().expect("a plain path").to_owned();
    page.element(
        "document.querySelector('main input[type=file]')",
        async |input| input.send_keys(path).await,
    );
    page.await_text("1 of 1 file verified.");
    assert_eq!(
        page.execute("return Object.keys(localStorage)", Vec::new()),
        json!([])
    );
    page.assert_quiet();
}

#[test]
fn what_was_typed_before_its_code_had_come_is_replayed() {
    let (folder, page) = (
        tempfile::tempdir().expect("a folder for a while"),
        Page::open_impatient(),
    );
    page.site().spoil(Some(("-later-tools-", Fault::Hangs)));
    page.visit(LINUX.route);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    // Interrupting a line that's still waiting for its program must not leave a gap in the recording.
    page.type_text(format!("{}\n", LINUX.start));
    page.await_text("1 line queued");
    page.press_with(thirtyfour::Key::Control, "c");
    page.type_text(format!("{}\n", LINUX.start));
    page.await_text("Loading…");
    page.site().spoil(None);
    page.await_prompt(CMU);
    page.run("loginHSM PRECO admin wrong-one", CMU);
    page.click("Save result");
    assert!(verify(&save(&page, &folder, "Bob")).contains("attempt 1: 2 of 5 steps;"));
}
