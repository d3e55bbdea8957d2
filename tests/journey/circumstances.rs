//! The page on a phone, in two tabs, and in a browser that stores nothing.

use crate::{
    lesson::{CMU, CONNECT, LINUX},
    page::Page,
};

#[test]
fn on_a_phone_the_button_leads_to_a_terminal_that_takes_input() {
    let page = Page::open(LINUX.route);
    page.shrink(360);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run("listUsers", CMU);
    for pane in ["Cluster", "Lesson", "Terminal"] {
        page.click(pane);
        let width: u32 = page.ask("document.documentElement.scrollWidth");
        assert!(width <= 360, "{pane} is {width} wide");
    }
    page.await_prompt(CMU);
    page.assert_quiet();
}

#[test]
fn a_second_tab_takes_the_lab_over_and_the_first_one_warns() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.in_second_tab(LINUX.route, |page| {
        page.await_prompt(LINUX.laptop);
        page.click(CONNECT);
        page.await_prompt(LINUX.instance);
    });
    page.await_text("another tab");
    page.run("pwd", LINUX.laptop);
    page.reload();
    page.await_prompt(LINUX.instance);
    page.assert_quiet();
}

#[test]
fn a_full_storage_is_reported_and_the_lesson_continues() {
    goes_on_without(
        "Storage.prototype.setItem = () => { throw new DOMException('full', 'QuotaExceededError') }",
        "storage for this site is full. To free up space, go to Settings",
    );
}

#[test]
fn a_blocked_storage_is_reported_and_the_lesson_continues() {
    goes_on_without(
        "Object.defineProperty(window, 'localStorage', {
            get() { throw new DOMException('blocked', 'SecurityError') },
        })",
        "is blocking storage for this site. Allow",
    );
}

fn goes_on_without(storage: &str, advice: &str) {
    let page = Page::open("#/");
    page.run_first(storage);
    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.await_text(advice);
    page.run(LINUX.start, CMU);
    page.assert_quiet();
}

#[test]
fn the_browser_is_asked_once_to_keep_the_storage_when_there_is_something_in_it() {
    let page = Page::open("#/");
    page.run_first(
        "window.asked = 0; StorageManager.prototype.persist = () => Promise.reject(asked += 1)",
    );
    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop);
    assert_eq!(page.ask::<u32>("asked"), 0);
    page.run("pwd", LINUX.laptop);
    page.run("ls", LINUX.laptop);
    assert_eq!(page.ask::<u32>("asked"), 1);
    page.click("Settings");
    page.await_text("Safari deletes it if you don't visit the site for seven days");
    page.await_text("can read the files in your lab");
    // As on a host without HTTPS.
    page.run_first("delete Navigator.prototype.storage");
    page.reload();
    page.await_prompt(LINUX.laptop);
    page.run("pwd", LINUX.laptop);
    page.assert_quiet();
}
