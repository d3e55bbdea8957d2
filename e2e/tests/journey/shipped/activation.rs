//! The activation lessons on the release build, including a reload in the middle of a password
//! change.

use crate::{
    activation::{
        activate, assert_finished, assert_no_stored_passwords, assert_transcript,
        log_in_with_new_password, open_lesson_with_service_worker, reload_and_check,
    },
    lesson::{
        CMU_PROMPT, CONFIRM_PROMPT, CONNECT_BUTTON, LINUX, Lesson, PASSWORD, RETRY_PROMPT, WINDOWS,
    },
    shipped::offline::await_offline_ready,
};

#[test]
fn linux_activation_completes_without_network_requests() {
    activate_without_reloads(&LINUX);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn windows_activation_completes_without_network_requests() {
    activate_without_reloads(&WINDOWS);
}

/// Covers the retry and password confirmation prompts, which no other activation test reaches.
#[test]
fn reload_resumes_at_retry_and_password_confirmation_prompts() {
    let page = open_lesson_with_service_worker(&LINUX);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);

    page.run(
        &format!("changePswd PRECO admin {PASSWORD}"),
        CONFIRM_PROMPT,
    );
    page.run("y", RETRY_PROMPT);
    reload_and_check(&page);
    page.run("A", CMU_PROMPT);

    page.run("loginHSM PRECO admin password", CMU_PROMPT);
    page.run("changePswd PRECO admin -hpswd", "Enter new password: ");
    page.run(PASSWORD, "Re-enter new password: ");
    reload_and_check(&page);
    page.run(PASSWORD, CONFIRM_PROMPT);
    page.run("y", CMU_PROMPT);
    page.await_cluster_state("ACTIVE");

    page.run("logoutHSM", CMU_PROMPT);
    page.run(&format!("loginHSM CO admin {PASSWORD}"), CMU_PROMPT);
    page.await_in_users_tab("admin logged in");
    assert_no_stored_passwords(&page);
    page.assert_no_errors();
}

/// Completes the lesson using the connect button. Also checks that the app makes no more requests
/// after it reports that it's ready to work offline.
fn activate_without_reloads(lesson: &Lesson) {
    let page = open_lesson_with_service_worker(lesson);
    await_offline_ready(&page);
    let initial_requests = page.requests();

    page.click(CONNECT_BUTTON);
    page.await_prompt(lesson.instance_prompt);
    activate(&page, lesson, |_| {});
    log_in_with_new_password(&page, lesson, |_| {});

    assert_eq!(
        page.requests(),
        initial_requests,
        "the lesson shouldn't need the server"
    );
    assert_transcript(&page, lesson, PASSWORD, "password");
    assert_finished(&page);
}
