//! Tests that each step opens with its heading and first command in view.

use dojo_lab::course;
use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX, PASSWORD},
    page::Page,
};

/// A 1366x768 screen, less the browser's toolbars.
pub(crate) const LAPTOP: (u32, u32) = (1366, 641);
const TABLET: (u32, u32) = (768, 1024);
const PHONE: (u32, u32) = (360, 740);

/// Lists the parts of the current step whose first line is clipped or covered, once the page has
/// been painted. It doesn't scroll.
const HIDDEN_PARTS: &str = "(async () => {
    for (let frame = 0; frame < 3; frame++) await new Promise(requestAnimationFrame);
    return ['h2', '.irreversible .callout-title', '.code-block .segment'].filter(part => {
        const element = document.querySelector('.current-step ' + part);
        if (!element) return part === 'h2';
        const { left, top, height } = element.getBoundingClientRect();
        return ![top + 2, top + Math.min(height, 18) - 2]
            .every(y => element.contains(document.elementFromPoint(left + 2, y)));
    });
})()";

pub(crate) fn open_without_delays((width, height): (u32, u32)) -> Page {
    let page = Page::open("#/");
    page.resize(width, height);
    page.put_record(
        "hsm-dojo.1.settings",
        r#"{"format":1,"chosen":[["waiting","none"]]}"#,
    );
    page.reload();
    page
}

/// Plays the selected lessons with **Show me**, checking each step as it opens.
fn assert_steps_in_view(size: (u32, u32), is_selected: impl Fn(&str) -> bool) {
    let mut failures = Vec::new();
    for lesson in course::lessons()
        .iter()
        .filter(|lesson| is_selected(&lesson.id))
    {
        let page = open_without_delays(size);
        page.goto(&format!("#/lesson/{}", lesson.id));
        for step in &lesson.steps {
            let name = format!("{}/{}", lesson.id, step.id);
            await_step(&page, &step.id);
            // On a phone, the overview comes first and can push the first step out of view.
            if step.id == lesson.steps[0].id && size == PHONE {
                page.await_in_view(".overview .prose > :first-child");
                page.click("Show me");
                continue;
            }
            let mut hidden: Vec<String> = page.eval(HIDDEN_PARTS);
            if size == PHONE {
                for pane in ["Lesson", "Terminal"] {
                    page.click(pane);
                    hidden.extend(page.eval::<Vec<String>>(HIDDEN_PARTS));
                }
            }
            failures.extend(hidden.iter().map(|part| format!("{name}: {part}")));
            page.click("Show me");
        }
        page.await_all_steps_done();
        if size == LAPTOP && is_activation(&lesson.id) {
            assert_ending_in_view(&page, lesson.questions.len());
        }
        page.assert_no_errors();
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

fn await_step(page: &Page, id: &str) {
    page.wait_until(id, || {
        page.accept_optional_step();
        // A question can appear together with the step, so look for the step first.
        let is_current = page.current_steps() == [id] && page.has_button("Show me");
        let is_asking = page.has_button("Skip the question");
        if is_asking {
            page.click("Skip the question");
        }
        is_current && !is_asking
    });
}

fn assert_ending_in_view(page: &Page, questions: usize) {
    for number in 1..=questions {
        page.await_text(&format!("{number} of {questions}"));
        page.await_in_view(".lesson-summary");
        page.with_element("document.querySelector('.question input')", async |field| {
            field.click().await
        });
        page.send_keys("AU");
        page.click("Check answer");
        page.await_in_view(".quiz-feedback .callout, .question > .row");
        page.click("Continue");
    }
    page.await_text(&format!("of {questions} correct"));
    page.await_in_view(".lesson-summary, .milestones");
    page.click("More options");
    page.await_text("Practice with a surprise");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn both_regions_stay_in_view_and_a_question_comes_before_its_answer() {
    let page = open_without_delays(LAPTOP);
    let id = "recover-in-another-region";
    page.goto(&format!("#/lesson/{id}"));
    let lessons = course::lessons();
    for step in &lessons.iter().find(|lesson| lesson.id == id).unwrap().steps {
        await_step(&page, &step.id);
        page.await_in_view(".region[aria-label=us-west-2]");
        page.await_in_view(".region[aria-label=us-east-1]");
        page.await_in_view(".logins");
        page.click("Show me");
        if step.question.is_some() {
            page.await_in_view(".step-question");
            assert!(page.eval::<bool>("!document.querySelector('.step-result')"));
            page.click("Skip the question");
            page.await_text(&format!("Done: {}", step.title));
        }
    }
    page.await_all_steps_done();
    page.click("Users");
    page.await_text("in us-east-1, the cluster that you used last");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_hint_is_four_keystrokes_from_the_terminal_and_keeps_the_focus_in_view() {
    let page = activate(3);
    page.focus_terminal();
    page.press_with(Key::Shift, Key::F6);
    page.await_in_view("#current-step-title:focus");
    for key in [Key::Tab, Key::Enter, Key::Enter] {
        page.press(key);
    }
    page.await_in_view("#hints li");
    page.await_in_view(".step-buttons button:focus");
}

#[test]
fn the_closing_questions_follow_a_last_step_that_has_its_own() {
    let lesson = course::built_in("verify-identity").unwrap();
    assert!(lesson.steps.last().unwrap().question.is_some());
    let page = open_without_delays(LAPTOP);
    page.goto("#/lesson/verify-identity");
    for step in &lesson.steps {
        await_step(&page, &step.id);
        page.click("Show me");
    }
    page.click("Skip the question");
    page.click("Skip the questions");
    page.await_button("More options");
    page.assert_no_errors();
}

fn is_activation(id: &str) -> bool {
    id.starts_with("activate-")
}

#[test]
fn activation_steps_are_in_view_on_a_laptop() {
    assert_steps_in_view(LAPTOP, is_activation);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn activation_steps_are_in_view_on_a_tablet() {
    assert_steps_in_view(TABLET, is_activation);
}

#[test]
fn activation_steps_are_in_view_on_a_phone() {
    assert_steps_in_view(PHONE, is_activation);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn other_lessons_steps_are_in_view_on_a_laptop() {
    assert_steps_in_view(LAPTOP, |id| !is_activation(id));
}

/// In this lesson, one step opens a second terminal and the next one runs `exit` there.
#[test]
#[ignore = "runs in `make test-long`"]
fn show_me_is_available_again_after_it_closes_its_own_terminal() {
    assert_steps_in_view(LAPTOP, |id| id == "sign-a-release");
}

/// Types the first `count` of the reference's lines.
fn activate(count: usize) -> Page {
    let page = open_without_delays(LAPTOP);
    page.goto(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    for (line, prompt) in LINUX.activation_lines().into_iter().take(count) {
        page.run(&line, prompt);
    }
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn following_the_aws_page_ends_with_the_password_test_on_offer() {
    let page = activate(7);
    page.await_in_view(".lesson-summary > h2, .offered-step, .question-text");
    page.click("Test your new password");
    page.await_in_view(".current-step :is(h2, .code-block)");

    page.await_text("More below");
    page.click("All steps");
    page.wait_until("the bar to disappear", || {
        !page.text().contains("More below")
    });
}

#[test]
#[ignore = "runs in `make test-long`"]
fn closing_the_second_terminal_counts_as_leaving_cmu() {
    let page = activate(6);
    page.click("Open a second terminal");
    page.wait_until("the new terminal", || {
        page.focused_name().as_deref() == Some("Terminal 2 input")
    });
    page.submit_at_focus(LINUX.cmu_command);
    page.wait_until_js(
        "CMU",
        &format!("page.prompt('Terminal 2') === '{CMU_PROMPT}'"),
    );
    page.submit_at_focus(&format!("loginHSM CO admin {PASSWORD}"));
    page.await_text("Done: Test your new password");

    page.click("Client instance");
    page.run("quit", LINUX.instance_prompt);
    page.await_text("CMU is still logged in");
    page.click("Close terminal 2");
    page.await_all_steps_done();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn later_lessons_in_the_same_course_start_connected() {
    let page = activate(1);
    page.goto("#/lesson/users");
    page.await_prompt(LINUX.instance_prompt);
    page.click("Undo");
    page.await_prompt(LINUX.laptop_prompt);
    page.reload();
    page.await_prompt(LINUX.laptop_prompt);

    page.goto("#/lesson/key-quorum");
    page.await_text("Work with keys");
    page.run("pwd", LINUX.laptop_prompt);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn toolbar_menu_works_by_keyboard() {
    let page = activate(0);
    assert!(!page.has_button("Larger text"));
    page.tab_to("More");
    page.press(Key::Enter);
    page.await_button("Larger text");
    page.press(Key::Tab);
    page.press(Key::Escape);
    page.wait_until("the menu to close", || !page.has_button("Larger text"));
    assert_eq!(page.focused_name().as_deref(), Some("More"));
}
