//! Offline mode and updates. The app must always run one complete version, never a mix of two.
//!
//! In the update tests, version A is the build being tested, and version B is a modified copy.

use std::fs;

use dojo_lab::course;
use tempfile::TempDir;

use crate::{
    certificates, effort,
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX, WINDOWS},
    page::Page,
    site::{self, Fault},
};

/// What Settings says once the service worker has cached the whole app.
pub(crate) const OFFLINE_READY: &str = "Ready to work offline.";

/// The notification that appears once a new version has been downloaded.
const UPDATE_AVAILABLE: &str = "An update is available.";

/// A JavaScript expression that reports the version (A or B) of three files: the page, a style
/// sheet whose name changes between versions, and an icon whose name doesn't. The three results
/// differ if the app is mixing versions.
const FILE_VERSIONS: &str = "Promise.all([
    document.querySelector('meta[name=build]')?.content ?? 'A',
    getComputedStyle(document.documentElement).getPropertyValue('--build') || 'A',
    fetch('icon.svg').then(icon => icon.text())
        .then(text => text.includes('<!--B-->') ? 'B' : 'A'),
])";

#[test]
fn app_works_offline_after_first_load() {
    let page = open_cached_lesson();
    page.site().go_offline();
    page.reload();
    page.await_prompt(LINUX.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.reload();
    page.await_prompt(CMU_PROMPT);

    page.execute("location.href = './?from=somewhere#/sandbox'", Vec::new());
    page.await_text("Experiment freely");
    page.await_prompt(LINUX.instance_prompt);
    await_offline_ready(&page);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn lessons_open_offline_without_earlier_visit() {
    let page = Page::open_with_service_worker("#/");
    await_offline_ready(&page);
    page.site().set_fault("", Fault::DroppedExceptWorker);

    for entry in course::catalog().iter().step_by(effort::stride(5, 5)) {
        page.execute(
            &format!("location.hash = '#/lesson/{}'", entry.id),
            Vec::new(),
        );
        page.await_text(entry.title);
        page.wait_for("a prompt", || page.prompt());
        page.reload();
        page.wait_for("a prompt after the reload", || page.prompt());
        page.execute("location.hash = '#/'", Vec::new());
        page.await_text("Fix something broken");
    }
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_repeated_controller_event_is_not_an_update() {
    let page = open_cached_lesson();
    page.execute(
        "navigator.serviceWorker.dispatchEvent(new Event('controllerchange'))",
        Vec::new(),
    );
    // The app fetches the worker's script to verify it before it reports either.
    page.wait_until_js(
        "the second check",
        "performance.getEntriesByType('resource').filter(it => it.name.includes('sw.js?')).length > 1",
    );
    await_offline_ready(&page);
    assert!(!page.text().contains(UPDATE_AVAILABLE));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn certificates_are_available_offline() {
    let page = Page::open_with_service_worker(certificates::SANDBOX_ROUTE);
    page.await_prompt(LINUX.instance_prompt);
    certificates::await_download(&page, 0);
    await_offline_ready(&page);

    page.site().go_offline();
    page.reload();
    certificates::enter_server_mode(&page);
    certificates::get_cert_with_retries(&page);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn failed_lesson_loads_once_server_is_back() {
    let page = Page::open_with_service_worker("#/");
    page.add_init_script("delete Navigator.prototype.serviceWorker");
    page.goto(WINDOWS.route);
    page.await_prompt(WINDOWS.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(WINDOWS.instance_prompt);
    page.leave();

    page.site().set_fault("activate-windows-", Fault::Dropped);
    page.goto(WINDOWS.route);
    page.await_text("Either you're offline");
    page.click("Try again");
    page.await_text("Either you're offline");

    page.execute("location.hash = '#/sandbox'", Vec::new());
    page.await_text("Experiment freely");
    page.execute("history.back()", Vec::new());
    page.await_text("Either you're offline");

    page.site().clear_fault();
    page.click("Try again");
    page.await_prompt(WINDOWS.instance_prompt);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn service_worker_does_not_intercept_other_pages() {
    let page = open_cached_lesson();
    page.reload();
    page.await_prompt(LINUX.laptop_prompt);
    page.leave();
    let title: String = page.eval("document.title");
    assert_eq!(
        title, "Empty",
        "other pages under the app's path should still load"
    );
}

#[test]
#[ignore = "runs in `make test-long`"]
fn icons_and_social_image_exist_but_are_not_loaded() {
    let page = Page::open_with_service_worker("#/");
    page.add_init_script("delete Navigator.prototype.serviceWorker");
    let before = page.requests().len();
    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);

    for request in &page.requests()[before..] {
        for suffix in [".png", "robots.txt", "sw.js"] {
            assert!(
                !request.path.ends_with(suffix),
                "unexpected request: {request:?}"
            );
        }
    }

    page.wait_until_js(
        "the manifest",
        "!!document.querySelector('link[rel=manifest]')",
    );
    let sizes: Vec<(String, u32, u32)> = page.eval(
        "fetch(document.querySelector('link[rel=manifest]').href)
        .then(text => text.json()).then(({ icons }) => Promise.all([
            ...icons.map(({ src, sizes }) => [src, sizes]),
            ['apple-touch-icon.png', '180x180'],
            ['social.png', '1200x630'],
        ].filter(([src]) => src.endsWith('.png')).map(async ([src, sizes]) => {
            const image = new Image();
            image.src = src;
            await image.decode();
            if (sizes !== `${image.width}x${image.height}`)
                throw new Error(`${src} is not ${sizes}`);
            return [src, image.width, image.height];
        })))",
    );
    assert_eq!(sizes.len(), 5, "{sizes:?}");
    page.assert_no_errors();
}

#[test]
fn update_waits_for_learner_then_replaces_every_file() {
    let page = open_cached_sandbox();
    page.run("pwd", LINUX.instance_prompt);

    let version_b = build_version_b();
    page.site().serve(version_b.path());
    page.reload();
    page.await_text(UPDATE_AVAILABLE);
    assert_version(&page, "A");

    page.click("Later");
    page.wait_until("the notification to close", || {
        !page.text().contains(UPDATE_AVAILABLE)
    });
    page.reload();
    page.await_text(UPDATE_AVAILABLE);
    assert_version(&page, "A");

    page.type_line("ls");
    let output = page.output();
    page.click("Update now");
    await_version_b(&page);
    page.await_prompt(LINUX.instance_prompt);
    page.await_output(&output);
    assert_version(&page, "B");
    await_single_cache(&page);

    page.site().go_offline();
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    assert_version(&page, "B");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn update_is_not_offered_during_lesson() {
    let page = open_cached_sandbox();
    let version_b = build_version_b();
    page.site().serve(version_b.path());
    page.reload();
    page.await_text(UPDATE_AVAILABLE);

    page.click("Learn");
    page.click("Start lesson");
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    for (line, prompt) in LINUX.activation_lines() {
        assert!(!page.text().contains(UPDATE_AVAILABLE), "before {line}");
        page.run(&line, prompt);
    }
    page.await_text(UPDATE_AVAILABLE);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn update_applied_in_one_tab_is_offered_in_other() {
    let page = open_cached_lesson();

    let version_b = build_version_b();
    page.site().serve(version_b.path());
    page.in_new_tab("#/", |page| {
        page.click("Update now");
        await_version_b(page);
    });

    page.await_prompt(LINUX.laptop_prompt);
    page.await_button("Update now");
    page.click("Update now");
    await_version_b(&page);
    page.await_prompt(LINUX.laptop_prompt);
    assert_version(&page, "B");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn failed_update_keeps_old_version_and_is_retried() {
    let page = open_cached_sandbox();
    let version_b = build_version_b();

    page.site().set_fault(".wasm", Fault::Dropped);
    page.site().serve(version_b.path());
    assert_update_fails(&page);

    // Simulate a partial deployment: the service worker is new, but one file is still old.
    let icon_path = version_b.path().join("icon.svg");
    let old_icon = fs::read(site::dist_dir().join("icon.svg")).expect("failed to read the icon");
    fs::write(&icon_path, old_icon).expect("failed to write the icon");
    page.site().clear_fault();
    assert_update_fails(&page);

    page.site().go_offline();
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    assert_version(&page, "A");

    page.site().clear_fault();
    fs::write(&icon_path, version_b_icon()).expect("failed to write the icon");
    page.reload();
    page.click("Update now");
    await_version_b(&page);
    page.await_prompt(LINUX.instance_prompt);
    assert_version(&page, "B");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn app_works_without_service_workers() {
    for disable_workers in [
        "delete Navigator.prototype.serviceWorker",
        "Object.defineProperty(Navigator.prototype, 'serviceWorker', {
            get() { throw new DOMException('no', 'SecurityError') }
        })",
        "ServiceWorkerContainer.prototype.register = () => {
            window.refused = true;
            return Promise.reject(new DOMException('no', 'SecurityError'));
        }",
    ] {
        let page = Page::open_with_service_worker("#/");
        page.add_init_script(disable_workers);
        page.goto(LINUX.route);
        page.await_prompt(LINUX.laptop_prompt);
        if disable_workers.contains("refused") {
            page.wait_until_js("the registration to be rejected", "'refused' in window");
        }
        page.run("pwd", LINUX.laptop_prompt);
        page.assert_no_errors();
    }
}

/// Waits for any of `texts` with Settings open, and then closes it.
#[track_caller]
pub(crate) fn await_in_settings(page: &Page, texts: &[&str]) {
    page.wait_until(&format!("one of {texts:?}"), || {
        page.eval::<bool>(
            "!document.querySelector('dialog[open]') && !page.button('Settings')?.click()",
        );
        texts.iter().any(|text| page.text().contains(text))
    });
    page.eval::<bool>("!page.button('Done')?.click()");
}

#[track_caller]
pub(crate) fn await_offline_ready(page: &Page) {
    await_in_settings(page, &[OFFLINE_READY]);
}

fn open_cached_lesson() -> Page {
    let page = Page::open_with_service_worker(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    await_offline_ready(&page);
    assert!(page.eval::<bool>("named('App notifications').textContent === ''"));
    page.assert_no_errors();
    page
}

/// Opens a lesson, waits until the app is cached, then switches to the sandbox. The sandbox offers
/// updates right away, whereas a lesson defers them until the learner finishes.
fn open_cached_sandbox() -> Page {
    let page = open_cached_lesson();
    page.click("Sandbox");
    page.await_prompt(LINUX.instance_prompt);
    page
}

/// Checks for an update and waits for it to fail, then asserts that a reload still shows version A.
#[track_caller]
fn assert_update_fails(page: &Page) {
    page.execute(
        "navigator.serviceWorker.getRegistration().then(registration =>
            registration.addEventListener('updatefound', () => {
                const worker = registration.installing;
                worker.addEventListener('statechange', () => { window.ended = worker.state; });
            }))",
        Vec::new(),
    );
    page.execute(
        "navigator.serviceWorker.getRegistration()
            .then(registration => registration.update())
            .catch(() => {})",
        Vec::new(),
    );
    page.wait_until_js(
        "the new service worker to be discarded",
        "window.ended === 'redundant'",
    );
    await_single_cache(page);

    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    assert!(!page.text().contains(UPDATE_AVAILABLE));
    assert_version(page, "A");
}

/// Waits until only one version is cached. There can briefly be two if the browser has started its
/// own update check.
#[track_caller]
fn await_single_cache(page: &Page) {
    page.wait_until("a single cache", || {
        page.eval::<Vec<String>>("caches.keys()").len() == 1
    });
}

/// Waits until the page is running the updated build, version B. This inspects only the document,
/// because any request would keep the old service worker busy and delay its replacement.
#[track_caller]
pub(crate) fn await_version_b(page: &Page) {
    let is_b = "document.querySelector('meta[name=build]')?.content === 'B'";
    page.wait_until_js("the new version", is_b);
}

#[track_caller]
fn assert_version(page: &Page, version: &str) {
    assert_eq!(page.eval::<Vec<String>>(FILE_VERSIONS), [version; 3]);
}

/// Creates an updated build, version B, in a temporary directory by copying the current build,
/// editing three files, and generating a matching service worker.
pub(crate) fn build_version_b() -> TempDir {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let write = |name: &str, contents: String| {
        fs::write(directory.path().join(name), contents).expect("failed to write a file");
    };

    let mut html =
        fs::read_to_string(site::dist_dir().join("index.html")).expect("failed to read index.html");
    for entry in fs::read_dir(site::dist_dir()).expect("failed to list the built app") {
        let entry = entry.expect("failed to list the built app");
        let name = entry
            .file_name()
            .into_string()
            .expect("file names should be UTF-8");
        if name.ends_with(".br") || name.ends_with(".gz") {
            continue;
        }
        if name.starts_with("styles-") {
            let css = fs::read_to_string(entry.path()).expect("failed to read the style sheet");
            write("tokens-b.css", css + ":root{--build:B}");
            html = replace_style_link(&html, &name);
        } else {
            fs::copy(entry.path(), directory.path().join(name)).expect("failed to copy a file");
        }
    }
    write(
        "index.html",
        html.replace("</title>", "</title><meta name=\"build\" content=\"B\">"),
    );
    write("icon.svg", version_b_icon());

    xtask::offline::run(directory.path()).expect("failed to generate the service worker");
    directory
}

/// Replaces the whole `<link>` tag for the style sheet `name`, including its integrity hash, with a
/// link to version B's style sheet.
fn replace_style_link(html: &str, name: &str) -> String {
    let (before_href, after_href) = html
        .split_once(&format!("./{name}"))
        .expect("the page should link to the style sheet");
    let (before_tag, _) = before_href
        .rsplit_once("<link")
        .expect("the tag should have a start");
    let (_, after_tag) = after_href
        .split_once('>')
        .expect("the tag should have an end");
    format!("{before_tag}<link rel=\"stylesheet\" href=\"./tokens-b.css\">{after_tag}")
}

fn version_b_icon() -> String {
    let icon =
        fs::read_to_string(site::dist_dir().join("icon.svg")).expect("failed to read the icon");
    icon + "<!--B-->"
}
