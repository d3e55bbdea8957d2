//! What comes after the first screen, in a file of its own. What is done before it has come waits for it. Where that
//! file does not arrive, the page says so, and another try brings it.

use thirtyfour::Key;

use crate::{
    lesson::{CONNECT, LINUX},
    page::Page,
    site::Fault,
};

/// Part of the name of the file.
const FILE: &str = "hsm-dojo-later-";
const MISSING: &str = "This part of HSM Dojo has not arrived";

/// Maximum size of the files that the first screen of a lesson needs, in KB. All but the second file is there for it.
const FIRST_LOAD_MAX: f64 = 310.0;

#[test]
fn what_is_done_before_it_has_come_is_carried_out_in_its_order() {
    let page = Page::open_impatient();
    page.site().spoil(Some((FILE, Fault::Hangs)));
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.type_text("dropped\n");
    page.await_text("1 line waits");
    page.press_with(Key::Control, "c");
    page.type_text("pwd\n");
    page.click(CONNECT);
    page.type_text("pwd\nls -");
    page.await_text("2 lines wait");
    page.await_text("Loading …");
    page.site().spoil(None);
    page.await_prompt(LINUX.instance);
    page.await_entry("ls -");
    let output = page.output();
    let shown: Vec<_> = output.lines().filter(|line| line.starts_with("/home/") || line.contains("dropped")).collect();
    assert_eq!(shown, ["/home/learner", "/home/ec2-user"], "{output}");
    assert!(!page.text().contains("Loading …"));
    assert_eq!(page.complaints(), Vec::<String>::new());
}

#[test]
fn the_first_screen_needs_little() {
    let page = Page::open_impatient();
    page.site().spoil(Some((FILE, Fault::Hangs)));
    page.visit(LINUX.route);
    page.await_prompt(LINUX.laptop);
    // The certificates are fetched after a second, which may be before the prompt is there.
    let kilobytes: f64 = page.ask(
        "[...performance.getEntriesByType('navigation'), ...performance.getEntriesByType('resource')]
            .filter(({ name }) => !name.includes('assets.pem'))
            .reduce((sum, { encodedBodySize }) => sum + encodedBodySize / 1000, 0)",
    );
    assert!((100.0..FIRST_LOAD_MAX).contains(&kilobytes), "{kilobytes} KB");
}

#[test]
fn a_part_that_does_not_arrive_can_be_fetched_again() {
    let page = Page::open_impatient();
    for fault in [Fault::Status(404), Fault::Portal, Fault::Dropped, Fault::Cut, Fault::Flipped] {
        page.forget_app();
        page.execute("localStorage.clear()", Vec::new());
        page.site().spoil(Some((FILE, fault)));
        page.visit("#/sandbox");
        page.await_prompt(LINUX.instance);
        page.element("document.getElementById('tab-files')", async |tab| tab.click().await);
        page.await_text(MISSING);
        page.type_text("pwd\n");
        page.await_text("1 line waits");
        page.await_text(MISSING);
        page.site().spoil(None);
        page.click("Try again");
        page.await_text("customerCA.crt");
        page.await_text("/home/ec2-user");
        assert!(!page.text().contains(MISSING), "after {fault:?}");
    }
}

#[test]
fn a_stored_lab_waits_for_what_opens_it_and_loses_nothing() {
    let page = Page::open_impatient();
    page.visit(LINUX.route);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.forget_app();
    let before = page.records();
    page.site().spoil(Some((FILE, Fault::Status(500))));
    page.visit(LINUX.route);
    page.await_text(MISSING);
    assert_eq!(page.records(), before);
    page.site().spoil(None);
    page.click("Try again");
    page.await_prompt(LINUX.instance);
}

#[test]
fn a_lesson_before_which_somebody_has_typed_waits_for_what_carries_that_out() {
    let page = Page::open_impatient();
    page.site().spoil(Some((FILE, Fault::Hangs)));
    page.visit("#/lesson/audit-log");
    page.await_text("Loading …");
    assert_eq!(page.prompt(), None);
    page.site().spoil(None);
    page.await_prompt(LINUX.laptop);
}
