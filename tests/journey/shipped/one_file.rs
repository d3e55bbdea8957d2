//! The app in one file, opened from the disk, in every browser. It asks for nothing else.

use std::{fs, path::PathBuf};

use tempfile::TempDir;

use crate::{
    lesson::{CMU, LINUX, Lesson, WINDOWS},
    page::Page,
    quorum::quorum_round,
    site::built,
};

/// A name that needs every kind of encoding in an address.
const NAME: &str = "HSM Übung 100% #1? 訓練.html";

/// The page in a folder of its own.
struct File {
    path: PathBuf,
    _folder: TempDir,
}

impl File {
    /// Copies the page, and changes its text.
    fn new(change: impl FnOnce(String) -> String) -> Self {
        let single = built().with_file_name("packages").join("hsm-dojo.html");
        let text = fs::read_to_string(single).expect("the app in one file; `make single` makes it");
        let folder = tempfile::tempdir().expect("a folder for a while");
        let path = folder.path().join(NAME);
        fs::write(&path, change(text)).expect("room for the page");
        Self {
            path,
            _folder: folder,
        }
    }

    fn open(&self, route: &str) -> Page {
        Page::open_file(&self.path, route)
    }
}

/// Checks that everything on the page came out of the page.
fn assert_alone(page: &Page) {
    let asked_for = "performance.getEntriesByType('resource').map(({ name }) => name)";
    let asked_for: Vec<String> = page.ask(asked_for);
    let others: Vec<_> = asked_for
        .iter()
        .filter(|name| !name.starts_with("data:") && !name.starts_with("blob:"))
        .collect();
    assert_eq!(others, [""; 0]);
    page.assert_quiet();
}

/// Activates the cluster, and loads the page again in the middle.
fn activate(lesson: &Lesson) {
    let file = File::new(|text| text);
    let page = file.open(lesson.route);
    page.await_prompt(lesson.laptop);
    lesson
        .way
        .iter()
        .for_each(|(line, prompt)| page.run(line, prompt));
    for (index, (line, prompt)) in lesson.activation().into_iter().enumerate() {
        page.run(&line, prompt);
        if index == 3 {
            assert_alone(&page);
            page.reload();
            page.await_prompt(prompt);
        }
    }
    page.await_cluster("ACTIVE");
    assert_alone(&page);
}

#[test]
fn activates_a_cluster_from_linux() {
    activate(&LINUX);
}

#[test]
fn activates_a_cluster_from_windows() {
    activate(&WINDOWS);
}

#[test]
fn makes_keys_and_signatures() {
    let file = File::new(|text| text);
    let page = file.open("#/sandbox?preset=quorum");
    quorum_round(&page);
    assert_alone(&page);
}

#[test]
fn says_that_it_is_cut_off() {
    let file = File::new(|text| text[..text.len() / 2].to_owned());
    file.open("")
        .await_text("The file is incomplete. Copy or download it again.");
}

#[test]
fn goes_on_where_the_browser_keeps_nothing() {
    // The rule that a browser follows for files in some companies: the page has no storage.
    let block = "<script>Object.defineProperty(window, 'localStorage', { get() { throw new Error('blocked') } })</script>";
    let file =
        File::new(|text| text.replacen("<meta http-equiv", &format!("{block}<meta http-equiv"), 1));
    let page = file.open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance);
    page.await_text("is blocking storage for this site");
    page.run(LINUX.start, CMU);
    assert_alone(&page);
}
