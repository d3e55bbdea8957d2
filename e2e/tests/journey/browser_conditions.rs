//! The app on a phone, in two tabs at once, and in a browser whose storage is full or blocked.

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
};

#[test]
fn phone_layout_accepts_input_and_fits_screen() {
    let page = Page::open(LINUX.route);
    page.emulate_phone(360);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("listUsers", CMU_PROMPT);

    for pane in ["Cluster", "Lesson", "Terminal"] {
        page.click(pane);
        let width: u32 = page.eval("document.documentElement.scrollWidth");
        assert!(width <= 360, "the {pane} pane is {width} pixels wide");
    }
    page.await_prompt(CMU_PROMPT);
    page.assert_no_errors();
}

#[test]
fn second_tab_takes_over_lab_and_first_tab_warns() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.in_new_tab(LINUX.route, |page| {
        page.await_prompt(LINUX.laptop_prompt);
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
    });

    page.await_text("another tab");
    page.run("pwd", LINUX.laptop_prompt);
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    page.assert_no_errors();
}

#[test]
fn lesson_continues_with_warning_when_storage_is_full() {
    assert_works_without_storage(
        "Storage.prototype.setItem = () => {
            throw new DOMException('full', 'QuotaExceededError')
        }",
        "storage for this site is full. To free up space, go to Settings",
    );
}

#[test]
fn lesson_continues_with_warning_when_storage_is_blocked() {
    assert_works_without_storage(
        "Object.defineProperty(window, 'localStorage', {
            get() { throw new DOMException('blocked', 'SecurityError') },
        })",
        "is blocking storage for this site. Allow",
    );
}

/// Runs the `break_storage` script before the app starts, then checks that the app shows `warning`
/// and remains usable.
fn assert_works_without_storage(break_storage: &str, warning: &str) {
    let page = Page::open("#/");
    page.add_init_script(break_storage);
    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.await_text(warning);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.assert_no_errors();
}

#[test]
fn persistent_storage_is_requested_once_after_first_save() {
    let page = Page::open("#/");
    page.add_init_script(
        "window.asked = 0; StorageManager.prototype.persist = () => Promise.reject(asked += 1)",
    );
    page.goto(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    assert_eq!(page.eval::<u32>("asked"), 0);

    page.run("pwd", LINUX.laptop_prompt);
    page.run("ls", LINUX.laptop_prompt);
    assert_eq!(page.eval::<u32>("asked"), 1);

    page.click("Settings");
    page.await_text("Safari deletes it if you don't visit the site for seven days");
    page.await_text("can read the files in your lab");

    // Browsers don't provide `navigator.storage` on sites without HTTPS.
    page.add_init_script("delete Navigator.prototype.storage");
    page.reload();
    page.await_prompt(LINUX.laptop_prompt);
    page.run("pwd", LINUX.laptop_prompt);
    page.assert_no_errors();
}
