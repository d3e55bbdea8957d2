//! The single-file version of the app, opened from disk in each browser. It must not load any other
//! files.

use std::{fs, path::PathBuf};

use tempfile::TempDir;

use crate::{
    lesson::{CMU_PROMPT, LINUX, Lesson, WINDOWS},
    page::Page,
    quorum::complete_quorum_workflow,
    site::dist_dir,
};

/// A file name with spaces, reserved characters, and non-ASCII text, all of which must be encoded
/// in a URL.
const FILE_NAME: &str = "HSM Übung 100% #1? 訓練.html";

/// A copy of the single-file app, alone in a temporary directory.
struct AppFile {
    path: PathBuf,
    _directory: TempDir,
}

impl AppFile {
    /// Copies the packaged app, passing its HTML through `edit`.
    fn new(edit: impl FnOnce(String) -> String) -> Self {
        let package = dist_dir().with_file_name("packages").join("hsm-dojo.html");
        let html = fs::read_to_string(package)
            .expect("failed to read the single-file app; run `make single`");

        let directory = tempfile::tempdir().expect("failed to create a temporary directory");
        let path = directory.path().join(FILE_NAME);
        fs::write(&path, edit(html)).expect("failed to write the copy");
        Self {
            path,
            _directory: directory,
        }
    }

    fn open(&self, route: &str) -> Page {
        Page::open_file(&self.path, route)
    }
}

/// Asserts that the page has loaded only `data:` and `blob:` URLs, and has logged no errors.
fn assert_self_contained(page: &Page) {
    let urls: Vec<String> =
        page.eval("performance.getEntriesByType('resource').map(({ name }) => name)");
    let external_urls: Vec<_> = urls
        .iter()
        .filter(|url| !url.starts_with("data:") && !url.starts_with("blob:"))
        .collect();
    assert_eq!(external_urls, [""; 0]);
    page.assert_no_errors();
}

/// Activates the cluster, reloading the page at the `changePswd` confirmation prompt.
fn activate(lesson: &Lesson) {
    let file = AppFile::new(|html| html);
    let page = file.open(lesson.route);
    page.await_prompt(lesson.laptop_prompt);
    // The single file has its own copy of the script that makes this work.
    crate::translation::translate(&page);
    for (line, prompt) in lesson.connect_lines {
        page.run(line, prompt);
    }

    for (index, (line, prompt)) in lesson.activation_lines().into_iter().enumerate() {
        page.run(&line, prompt);
        if index == 3 {
            assert_self_contained(&page);
            page.reload();
            page.await_prompt(prompt);
        }
    }
    page.await_cluster_state("ACTIVE");
    assert_self_contained(&page);
}

#[test]
fn activates_cluster_from_linux() {
    activate(&LINUX);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn activates_cluster_from_windows() {
    activate(&WINDOWS);
}

#[test]
fn generates_keys_and_signatures() {
    let file = AppFile::new(|html| html);
    let page = file.open("#/sandbox?preset=quorum");
    complete_quorum_workflow(&page);
    assert_self_contained(&page);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn guides_explain_exams_and_saving() {
    let file = AppFile::new(|html| html);
    let page = file.open("#/instructors");
    page.click("Help");
    page.click("Give an exam");
    page.await_in_view("#reference-give-an-exam");
    page.await_text("?exam=");

    page.click("Reference");
    page.await_text("Common questions");
    page.click("Saving your work");
    page.await_text("Recover your work");

    page.click("Reference");
    page.await_text("Common questions");
    page.click("Learner guide");
    page.click("Find your way around");
    page.wait_until_js(
        "a screenshot to load",
        "document.querySelector('main img').naturalWidth > 0",
    );
    assert_self_contained(&page);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn reports_truncated_file() {
    let file = AppFile::new(|html| html[..html.len() / 2].to_owned());
    file.open("")
        .await_text("The file is incomplete. Copy or download it again.");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn works_when_storage_is_blocked() {
    // Some corporate browser policies deny storage to local files.
    let block_storage = "<script>Object.defineProperty(window, 'localStorage', \
                         { get() { throw new Error('blocked') } })</script>";
    let file = AppFile::new(|html| {
        html.replacen(
            "<meta http-equiv",
            &format!("{block_storage}<meta http-equiv"),
            1,
        )
    });

    let page = file.open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    page.await_text("is blocking storage for this site");
    page.run(LINUX.cmu_command, CMU_PROMPT);
    assert_self_contained(&page);
}
