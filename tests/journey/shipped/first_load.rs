//! A bad host or network at the first visit: each file of the first load with each fault. The app works, or the page
//! says what is wrong. Afterwards, on a healthy host, the app starts and has what was saved.

use crate::{
    effort,
    lesson::LINUX,
    page::Page,
    site::{FAULTS, Fault},
};

/// What has happened: `works`, or the reason why it does not; `null` while neither is there. A message that names no
/// file is a reason only where a file has not come.
const END: &str = "(() => {
    const styled = getComputedStyle(document.documentElement).getPropertyValue('--space-1') !== '';
    if (styled && page.prompt()) return 'works';
    const texts = [...document.querySelectorAll('main.page p')].map(text => text.textContent);
    return texts.find(text => /_bg.wasm|hsm-dojo-|styles-|Couldn't load|hasn't loaded yet/.test(text)) ?? null;
})()";

/// What a browser keeps from an earlier visit.
const KEPT: &str = "hsm-dojo.1.settings";
const SETTINGS: &str = r#"{"format":1,"chosen":[["theme","dark"]]}"#;

#[test]
fn the_program_may_have_any_fault() {
    visit_with_each_fault("_bg.wasm", 0);
}

#[test]
fn the_script_may_have_any_fault() {
    visit_with_each_fault("hsm-dojo-", 1);
}

#[test]
fn the_styles_may_have_any_fault() {
    visit_with_each_fault("styles-", 2);
}

#[test]
fn the_lesson_may_have_any_fault() {
    visit_with_each_fault("activate-linux-", 3);
}

#[test]
fn the_icon_may_have_any_fault() {
    visit_with_each_fault("icon.svg", 0);
}

#[test]
fn the_manifest_may_have_any_fault() {
    visit_with_each_fault("manifest", 1);
}

#[test]
fn the_certificates_may_have_any_fault() {
    visit_with_each_fault("assets.pem", 2);
}

#[test]
fn the_service_worker_may_have_any_fault() {
    visit_with_each_fault("sw.js", 3);
}

#[test]
fn a_damaged_page_does_not_promise_to_load_for_ever() {
    let page = Page::open_impatient();
    for fault in [Fault::Flipped, Fault::Cut] {
        page.forget_app();
        page.site().spoil(Some(("index.html", fault)));
        page.visit(LINUX.route);
        let advice = "!document.querySelector('.stuck') || document.querySelector('.stuck').checkVisibility({ visibilityProperty: true })";
        page.wait_for("the app, or advice", || {
            page.ask::<bool>(advice).then_some(())
        });
        page.site().spoil(None);
    }
}

#[test]
fn an_app_that_is_only_late_takes_the_place_of_the_message() {
    let page = Page::open_impatient();
    for file in ["styles-", "_bg.wasm"] {
        page.forget_app();
        page.site().spoil(Some((file, Fault::Hangs)));
        page.visit(LINUX.route);
        page.await_text("Part of the app hasn't loaded yet");
        page.site().spoil(None);
        page.await_prompt(LINUX.laptop);
        let text = page.text();
        assert!(!text.contains("didn't finish loading"), "{text}");
    }
}

/// Has the file with this part of its name arrive with each fault: the app works, or the page says why it does not.
/// A usual run tries each fault with one of the four files that the app needs, and with one of the four others.
fn visit_with_each_fault(file: &str, part: usize) {
    let page = Page::open_impatient();
    effort::share(FAULTS, part, 4).for_each(|fault| visit_with(&page, file, fault));
}

/// Visits the lesson for the first time while a file has a fault, and then without one.
fn visit_with(page: &Page, file: &str, fault: Fault) {
    let with = format!("{file} with {fault:?}");
    page.forget_app();
    page.execute(
        "localStorage.setItem(arguments[0], arguments[1])",
        vec![KEPT.into(), SETTINGS.into()],
    );
    page.site().spoil(Some((file, fault)));
    page.visit(LINUX.route);
    let end = page.wait_for(&format!("the app or a reason, for {with}"), || {
        page.ask::<Option<String>>(END)
    });
    let is_needed = ["_bg.wasm", "hsm-dojo-", "styles-", "activate-linux-"].contains(&file);
    let is_usable = fault == Fault::WrongType && !["hsm-dojo-", "styles-"].contains(&file);
    assert_eq!(end == "works", !is_needed || is_usable, "{with}: {end}");
    page.site().spoil(None);
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    let theme: String = page.ask("document.documentElement.dataset.theme");
    assert_eq!(theme, "dark", "what was saved is there after {with}");
}
