//! End-to-end tests of the activation lessons, and helpers shared with the release-build tests.

use crate::{
    lesson::{
        CMU_PROMPT, CONFIRM_PROMPT, CONNECT_BUTTON, LINUX, Lesson, PASSWORD, PASSWORD_PROMPT,
        WINDOWS,
    },
    page::Page,
    transcript::{
        EXIT_MESSAGE, STARTUP_BANNER, appears_in_order, assert_same_lines, documented_transcript,
        full_transcript,
    },
    walk_through,
};

/// The placeholder that replaces a password in saved data.
const MASK: &str = "********";

#[test]
fn linux_activation_survives_reload_at_every_prompt() {
    activate_with_reloads(&LINUX);
}

#[test]
fn windows_activation_survives_reload_at_every_prompt() {
    activate_with_reloads(&WINDOWS);
}

#[test]
fn optional_step_stays_skipped_until_it_is_done() {
    let page = open_lesson(&LINUX);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    assert!(
        !page.has_button("Skip"),
        "a required step shouldn't be skippable"
    );

    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.click("Skip");
    let skipped = ("list-users".to_owned(), "skipped".to_owned());
    page.wait_until("the next step", || page.current_steps() == ["log-in"]);

    page.reload();
    page.await_prompt(CMU_PROMPT);
    assert!(page.steps().contains(&skipped), "{:?}", page.steps());

    page.run("listUsers", CMU_PROMPT);
    page.wait_until("the skipped step to be completed", || {
        !page.steps().contains(&skipped)
    });
    page.assert_no_errors();
}

#[test]
fn a_pasted_mask_can_be_corrected_without_logging_in_again() {
    let page = open_lesson(&LINUX);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM PRECO admin password", CMU_PROMPT);
    let change = format!("changePswd PRECO admin {PASSWORD}");
    page.run(&change, CONFIRM_PROMPT);
    page.run("n", CMU_PROMPT);
    page.reload();

    let masked = change.replace(PASSWORD, MASK);
    page.await_text(&masked);
    page.paste(&masked);
    page.run("", CMU_PROMPT);
    page.await_text("only hides a password");
    assert!(!page.output().contains("^C"), "{}", page.output());

    page.run(&change, CONFIRM_PROMPT);
    page.run("y", CMU_PROMPT);
    page.await_cluster_state("ACTIVE");
    page.run("listUsers", CMU_PROMPT);
    page.run("quit", LINUX.instance_prompt);
    page.await_text("Lesson complete");
    page.assert_no_errors();
}

/// Enters every command in the activation lesson, reloading the page at each prompt.
fn activate_with_reloads(lesson: &Lesson) {
    let page = open_lesson_with_service_worker(lesson);
    reload_and_check(&page);
    for (line, prompt) in lesson.connect_lines {
        page.run(line, prompt);
        reload_and_check(&page);
    }

    activate(&page, lesson, reload_and_check);
    log_in_with_new_password(&page, lesson, reload_and_check);
    assert_transcript(&page, lesson, MASK, MASK);
    assert_finished(&page);
}

/// Opens the lesson and checks that it's in its starting state.
pub(crate) fn open_lesson(lesson: &Lesson) -> Page {
    await_start(Page::open(lesson.route), lesson)
}

/// Like [`open_lesson`], but lets the app prepare to work offline.
pub(crate) fn open_lesson_with_service_worker(lesson: &Lesson) -> Page {
    await_start(Page::open_with_service_worker(lesson.route), lesson)
}

fn await_start(page: Page, lesson: &Lesson) -> Page {
    page.await_prompt(lesson.laptop_prompt);
    page.await_cluster_state("INITIALIZED");
    assert_eq!(page.current_steps(), ["connect"]);

    let steps = page.steps();
    assert!(
        steps.iter().skip(1).all(|(_, state)| state == "todo"),
        "{steps:?}"
    );
    page
}

/// Activates the cluster from the client instance's shell, calling `at_prompt` after each line.
pub(crate) fn activate(page: &Page, lesson: &Lesson, at_prompt: fn(&Page)) {
    for (line, prompt) in lesson.activation_lines() {
        page.run(&line, prompt);
        at_prompt(page);
    }
    page.await_cluster_state("ACTIVE");
}

/// Restarts CMU and logs in with the new password, calling `at_prompt` after each line. Also checks
/// that only the password prompt hides its input.
pub(crate) fn log_in_with_new_password(page: &Page, lesson: &Lesson, at_prompt: fn(&Page)) {
    for (line, prompt) in lesson.login_lines() {
        page.run(&line, prompt);
        at_prompt(page);

        let input_type = if prompt == PASSWORD_PROMPT {
            "password"
        } else {
            "text"
        };
        assert_eq!(page.input().r#type, input_type);
    }
}

/// Reloads the page and checks that the prompt, steps, and output are restored, with passwords
/// masked.
pub(crate) fn reload_and_check(page: &Page) {
    let prompt = page.prompt().expect("the terminal should be at a prompt");
    let input_type = page.input().r#type;
    let steps = page.steps();
    let masked_output = page
        .output()
        .replace(PASSWORD, MASK)
        .replace("PRECO admin password", &format!("PRECO admin {MASK}"));

    page.reload();
    page.await_prompt(&prompt);
    assert_eq!(page.input().r#type, input_type, "at {prompt:?}");
    page.await_output(&masked_output);
    assert_eq!(page.steps(), steps, "at {prompt:?}");
}

/// Asserts that the output exactly matches the full transcript and contains the lines from AWS's
/// documentation in order. Pass each password as it should appear on screen (`MASK` after a
/// reload).
pub(crate) fn assert_transcript(
    page: &Page,
    lesson: &Lesson,
    new_password: &str,
    old_password: &str,
) {
    let command_line = format!("{}{}", lesson.instance_prompt, lesson.cmu_command);
    let gap = lesson.prompt_gap;
    let old_credentials = format!("PRECO admin {old_password}");
    let activation =
        full_transcript(new_password).replace("PRECO admin password", &old_credentials);
    let login = format!(
        "aws-cloudhsm>loginHSM CO admin -hpswd\n{PASSWORD_PROMPT}\n\n\
         loginHSM success on server 0(server1)\naws-cloudhsm>quit\n{EXIT_MESSAGE}"
    );
    let expected = format!(
        "{command_line}\n{STARTUP_BANNER}\n{activation}\n{gap}\
         {command_line}\n{STARTUP_BANNER}\n{login}{}",
        gap.trim_end()
    );

    let output = page.output();
    let cmu_start = output
        .find(&command_line)
        .expect("the output should include the command that starts CMU");
    assert_same_lines(output[cmu_start..].trim_end_matches('\n'), &expected);

    let documented =
        documented_transcript(new_password).replace("PRECO admin password", &old_credentials);
    assert_eq!(appears_in_order(&documented, &output), Ok(()));
}

/// Asserts that the lesson is complete, with no errors and no stored passwords. This navigates away
/// from the app.
pub(crate) fn assert_finished(page: &Page) {
    let unfinished: Vec<_> = page
        .steps()
        .into_iter()
        .filter(|(_, state)| state != "done")
        .collect();
    assert_eq!(unfinished, [], "every step should be done");

    page.await_cluster_state("ACTIVE");
    assert_no_stored_passwords(page);
    page.assert_no_errors();
}

/// Asserts that browser storage has no passwords, both while the app is open and after leaving it.
pub(crate) fn assert_no_stored_passwords(page: &Page) {
    let while_open = page.dump_storage();
    page.leave();
    let after_leaving = page.dump_storage();

    assert!(
        after_leaving.contains("changePswd PRECO admin"),
        "the scrollback should be saved: {after_leaving}"
    );
    for secret in [PASSWORD, "admin password"] {
        assert!(
            !while_open.contains(secret),
            "{secret:?} was stored: {while_open}"
        );
        assert!(
            !after_leaving.contains(secret),
            "{secret:?} was stored: {after_leaving}"
        );
    }
}

#[test]
fn reference_walkthroughs_match_browser_output() {
    let mut page = Page::open("#/sandbox?preset=empty-account-2023");
    page.run("sudo yum remove -y cloudhsm-client", LINUX.instance_prompt);
    assert_eq!(
        walk_through::play(&walk_through::section(15), &mut page),
        walk_through::LINUX_CHECKED_COMMANDS
    );

    page.goto("#/sandbox?preset=activation&host=windows");
    page.run(r"cd C:\Users\Administrator", r"C:\Users\Administrator>");
    page.run(
        r"move C:\ProgramData\Amazon\CloudHSM\customerCA.crt Downloads",
        r"C:\Users\Administrator>",
    );
    assert_eq!(walk_through::play(&walk_through::section(16), &mut page), 3);
    page.await_prompt(CMU_PROMPT);
    page.assert_no_errors();
}
