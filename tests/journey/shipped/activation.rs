//! The activation lessons by button, and a reload at prompts that hide what is typed, on the page as it ships.

use crate::{
    activation::{
        activate, arrive, assert_finished, assert_keeps_no_secret, assert_transcript, prove,
        reload_in_place,
    },
    lesson::{CMU, CONFIRM, CONNECT, LINUX, Lesson, PASSWORD, RETRY, WINDOWS},
    shipped::offline::KEPT,
};

#[test]
fn activate_linux_by_button() {
    straight_through(&LINUX);
}

#[test]
fn activate_windows_by_button() {
    straight_through(&WINDOWS);
}

/// Prompts that the solutions do not reach: between two hidden entries, and after a failure.
#[test]
fn a_reload_between_hidden_entries_or_after_a_failure_resumes_there() {
    let page = arrive(&LINUX);
    page.click(CONNECT);
    page.await_prompt(LINUX.instance);
    page.run(LINUX.start, CMU);
    page.run(&format!("changePswd PRECO admin {PASSWORD}"), CONFIRM);
    page.run("y", RETRY);
    reload_in_place(&page);
    page.run("A", CMU);
    page.run("loginHSM PRECO admin password", CMU);
    page.run("changePswd PRECO admin -hpswd", "Enter new password: ");
    page.run(PASSWORD, "Re-enter new password: ");
    reload_in_place(&page);
    page.run(PASSWORD, CONFIRM);
    page.run("y", CMU);
    page.await_cluster("ACTIVE");
    page.run(&format!("loginHSM CO admin {PASSWORD}"), CMU);
    page.wait_for("a login", || {
        page.output()
            .ends_with("loginHSM success on server 0(server1)")
            .then_some(())
    });
    assert_keeps_no_secret(&page);
    page.assert_quiet();
}

/// Presses the button and enters the commands. The page sends no request meanwhile.
fn straight_through(lesson: &Lesson) {
    let page = arrive(lesson);
    page.await_text(KEPT);
    let loaded = page.hits();
    page.click(CONNECT);
    page.await_prompt(lesson.instance);
    activate(&page, lesson, |_| {});
    prove(&page, lesson, |_| {});
    assert_eq!(page.hits(), loaded, "the app works without its host");
    assert_transcript(&page, lesson, PASSWORD, "password");
    assert_finished(&page);
}
