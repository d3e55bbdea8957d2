//! Both activation lessons in every browser, by keyboard without a mouse, and by touch. Also the input line, which
//! depends on events that browsers send differently.
//!
//! These tests also run in Firefox and WebKit, so they use only WebDriver. WebKitGTK's driver accepts a touch and hands
//! the page a click of a mouse: there these tests show only that the page can be used at that width.

use thirtyfour::Key;

use crate::{
    lesson::{CMU, CONNECT, LINUX, Lesson, WINDOWS},
    page::Page,
};

/// Width and height of a small phone.
const PHONE: (u32, u32) = (360, 740);

#[test]
fn activate_linux_by_keyboard() {
    by_keyboard(&LINUX);
}

#[test]
fn activate_windows_by_keyboard() {
    by_keyboard(&WINDOWS);
}

#[test]
fn activate_linux_by_touch_on_a_phone() {
    by_touch(&LINUX);
}

#[test]
fn activate_windows_by_touch_on_a_phone() {
    by_touch(&WINDOWS);
}

#[test]
fn a_long_line_breaks_and_shows_its_caret() {
    let (width, height) = PHONE;
    let page = Page::open_in_frame("#/sandbox?preset=single", width, height);
    page.await_prompt(LINUX.instance);
    page.type_text(LINUX.start);
    let whole = "(whole => whole.checkVisibility() && whole.scrollWidth <= innerWidth ? whole.textContent : '')(
        document.querySelector('.whole'))";
    page.wait_for("the whole line", || {
        (page.ask::<String>(whole) == LINUX.start).then_some(())
    });
    page.press(Key::Left);
    let behind = "document.querySelector('.whole > :last-child').textContent";
    page.wait_for("the caret before the last character", || {
        (page.ask::<String>(behind) == "g").then_some(())
    });
    page.press(Key::Enter);
    page.await_prompt(CMU);
    assert_eq!(page.ask::<String>(whole), "");
    page.assert_quiet();
}

/// Every key goes to the element with the focus. Nothing is clicked, and no script moves the focus.
fn by_keyboard(lesson: &Lesson) {
    let page = Page::open("#/");
    page.tab_to(lesson.title);
    page.press(Key::Enter);
    page.await_prompt(lesson.laptop);
    page.tab_to(CONNECT);
    page.press(Key::Enter);
    page.await_prompt(lesson.instance);
    page.tab_to("Terminal input");
    for (line, prompt) in lesson.activation().into_iter().chain(lesson.proof()) {
        assert!(
            page.entry().focused,
            "the keyboard stays at the prompt, also before {line:?}"
        );
        page.run_by_keys(&line, prompt);
    }
    page.await_cluster("ACTIVE");
    assert_done(&page);
    page.tab_to("All lessons");
    page.press(Key::Enter);
    page.await_text("Completed");
    page.assert_quiet();
}

/// Taps on buttons, tabs and the prompt, and enters text as an on-screen keyboard does.
fn by_touch(lesson: &Lesson) {
    let (width, height) = PHONE;
    let page = Page::open_in_frame("#/", width, height);
    page.tap(lesson.title);
    page.tap(CONNECT);
    page.await_prompt(lesson.instance);
    for (line, prompt) in lesson.activation().into_iter().chain(lesson.proof()) {
        page.enter_line(&line);
        page.await_prompt(prompt);
    }
    for pane in ["Cluster", "Terminal", "Lesson"] {
        page.tap(pane);
        let across: u32 = page.ask("document.documentElement.scrollWidth");
        assert!(across <= width, "{pane} is {across} wide");
    }
    page.await_cluster("ACTIVE");
    assert_done(&page);
    page.tap("All lessons");
    page.await_text("Completed");
    page.assert_quiet();
}

#[track_caller]
fn assert_done(page: &Page) {
    page.wait_for("the end of the lesson", || {
        page.steps()
            .iter()
            .all(|(_, state)| state == "done")
            .then_some(())
    });
}
