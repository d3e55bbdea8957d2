//! Tests how the app handles server and network faults during a first visit.
//!
//! Whichever file fails, the app must either work or explain the problem. Once the server recovers,
//! the app must start with its saved data intact.

use crate::{
    effort,
    lesson::{LINUX, WINDOWS},
    page::Page,
    site::{FILE_FAULTS, Fault},
};

/// A JavaScript expression that evaluates to `works` if the app is usable, the error message if
/// loading failed, or `null` if it's still loading. Text counts as an error message only if it
/// names a file or says that something hasn't loaded.
const LOAD_OUTCOME: &str = "(() => {
    const styled = getComputedStyle(document.documentElement).getPropertyValue('--space-1') !== '';
    if (styled && page.prompt()) return 'works';
    const texts = [...document.querySelectorAll('main.page p')].map(text => text.textContent);
    return texts.find(text =>
        /_bg.wasm|hsm-dojo-|styles-|Couldn't load|hasn't loaded yet/.test(text)) ?? null;
})()";

/// The start of the file name of a lesson that the app has to fetch. The Linux version is built in.
const WINDOWS_LESSON_FILE: &str = "activate-windows-";

// A sample settings record, which stands in for data saved during an earlier visit.
const SETTINGS_KEY: &str = "hsm-dojo.1.settings";
const SETTINGS: &str = r#"{"format":1,"chosen":[["theme","dark"]]}"#;

#[test]
#[ignore = "runs in `make test-long`"]
fn reports_faults_in_wasm_module() {
    visit_with_each_fault("_bg.wasm", 0);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn reports_faults_in_script() {
    visit_with_each_fault("hsm-dojo-", 1);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn reports_faults_in_style_sheet() {
    visit_with_each_fault("styles-", 2);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn reports_faults_in_lesson_file() {
    visit_with_each_fault(WINDOWS_LESSON_FILE, 3);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn tolerates_faults_in_icon() {
    visit_with_each_fault("icon.svg", 0);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn tolerates_faults_in_manifest() {
    visit_with_each_fault("manifest", 1);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn tolerates_faults_in_certificates() {
    visit_with_each_fault("assets.pem", 2);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn tolerates_faults_in_service_worker() {
    visit_with_each_fault("sw.js", 3);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn corrupt_index_page_does_not_appear_to_load_forever() {
    let page = Page::start_nonblocking();
    for fault in [Fault::BitFlip, Fault::Truncated] {
        page.clear_app_cache();
        page.site().set_fault("index.html", fault);
        page.goto_nonblocking(LINUX.route);

        let has_started_or_shows_advice = "!document.querySelector('.reload-hint')
            || document.querySelector('.reload-hint')
                .checkVisibility({ visibilityProperty: true })";
        page.wait_until_js(
            "the app or troubleshooting advice",
            has_started_or_shows_advice,
        );
        page.site().clear_fault();
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn slow_app_replaces_loading_warning_when_it_starts() {
    let page = Page::start_nonblocking();
    for file in ["styles-", "_bg.wasm"] {
        page.clear_app_cache();
        page.site().set_fault(file, Fault::Hangs);
        page.goto_nonblocking(LINUX.route);
        page.await_text("Part of the app hasn't loaded yet");

        page.site().clear_fault();
        page.await_prompt(LINUX.laptop_prompt);
        let text = page.text();
        assert!(!text.contains("didn't finish loading"), "{text}");
    }
}

#[test]
fn home_page_is_readable_before_the_app_loads() {
    let hero = "['h1', '.lead', 'a.primary'].map(selector => {
        const element = document.querySelector('#app ' + selector);
        return shown(element) ? element.textContent + (element.hash ?? '') : '';
    })";
    let page = Page::start_nonblocking();
    page.site().set_fault("_bg.wasm", Fault::Hangs);
    page.goto_nonblocking("#/");
    page.await_button("Start lesson");
    let before: Vec<String> = page.eval(hero);

    page.site().clear_fault();
    page.await_text("Fix something broken");
    assert_eq!(before, page.eval::<Vec<String>>(hero));
    assert_eq!(before[2], format!("Start lesson{}", LINUX.route));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn default_lesson_overview_is_readable_before_the_app_loads() {
    let overview = "no one can recover the new password";
    let page = Page::start_nonblocking();
    page.site().set_fault("_bg.wasm", Fault::Hangs);
    page.goto_nonblocking(LINUX.route);
    page.await_text(overview);
    assert!(page.eval::<bool>("shown(document.getElementById('lesson-preview'))"));

    page.site().clear_fault();
    page.await_prompt(LINUX.laptop_prompt);
    assert!(page.eval::<bool>("!document.getElementById('lesson-preview')"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn default_lesson_opens_without_fetching_its_file() {
    let page = Page::start_nonblocking();
    page.site().set_fault("activate-linux-", Fault::Hangs);
    page.goto_nonblocking(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.await_text("no one can recover the new password");
}

/// Simulates one first visit per fault, applying the fault to files whose names contain `file`.
///
/// Only `make test-long` tries every fault. Otherwise, `shard` selects a quarter of them. Together,
/// the tests still try each fault on one required file and one optional file.
fn visit_with_each_fault(file: &str, shard: usize) {
    let page = Page::start_nonblocking();
    for fault in effort::shard(FILE_FAULTS, shard, 4) {
        visit_with_fault(&page, file, fault);
    }
}

/// Simulates a first visit with `fault` applied to `file`, then clears the fault and visits again.
fn visit_with_fault(page: &Page, file: &str, fault: Fault) {
    let case = format!("{file} with {fault:?}");
    page.clear_app_cache();
    page.put_record(SETTINGS_KEY, SETTINGS);

    page.site().set_fault(file, fault);
    page.goto_nonblocking(WINDOWS.route);
    let outcome = page.wait_for(&format!("the app or an error message ({case})"), || {
        page.eval::<Option<String>>(LOAD_OUTCOME)
    });
    let is_required = ["_bg.wasm", "hsm-dojo-", "styles-", WINDOWS_LESSON_FILE].contains(&file);
    // Browsers reject scripts and style sheets that have the wrong content type.
    let is_usable = fault == Fault::WrongContentType && !["hsm-dojo-", "styles-"].contains(&file);
    assert_eq!(
        outcome == "works",
        !is_required || is_usable,
        "{case}: {outcome}"
    );

    page.site().clear_fault();
    page.goto_nonblocking(WINDOWS.route);
    page.await_prompt(WINDOWS.laptop_prompt);
    let theme: String = page.eval("document.documentElement.dataset.theme");
    assert_eq!(theme, "dark", "the saved settings should survive {case}");
}
