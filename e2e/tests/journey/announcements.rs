//! Screen reader announcements. Each line of output and each step must be announced exactly once.

use crate::{
    lesson::{CONNECT_BUTTON, LINUX, Lesson, WINDOWS},
    page::{Page, accessibility::STATIC_TEXT_ROLE},
};

// The accessible names of the live regions.
const OUTPUT_REGION: &str = "Terminal output";
const PROGRESS_REGION: &str = "Lesson progress";
const CLUSTER_REGION: &str = "Cluster state";

/// A screen reader announcement, as `(live region name, announced text)`.
type Announcement = (String, String);

#[test]
fn linux_activation_is_announced_once() {
    assert_lesson_announced_once(&LINUX);
}

#[test]
#[ignore = "slow, so it runs in `make test-long`"]
fn windows_activation_is_announced_once() {
    assert_lesson_announced_once(&WINDOWS);
}

/// A phone shows one pane at a time, but changes in the hidden panes must still be announced.
#[test]
#[ignore = "slow, so it runs in `make test-long`"]
fn steps_are_announced_on_a_phone() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    let titles = step_titles(&page);
    page.emulate_phone(360);
    page.await_button(CONNECT_BUTTON);

    let announcements = record_announcements(&page, |page| complete_lesson(page, &LINUX));
    assert_progress(&announcements, &titles);

    assert!(
        page.eval::<bool>("shown(document.querySelector('.lesson-summary h2'))"),
        "completion should also be shown next to the terminal"
    );
}

/// The terminal collapses old output into plain text blocks. That changes the DOM, but it must not
/// make a screen reader announce the output again.
#[test]
fn long_session_is_announced_once() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    let announcements = record_announcements(&page, |page| {
        for _ in 0..8 {
            page.paste(&"pwd\n".repeat(100));
            page.await_prompt(LINUX.instance_prompt);
        }
        page.wait_for("old output to collapse", || {
            page.eval::<bool>(
                "document.querySelector('[role=log] > .block[aria-live=off]') !== null",
            )
            .then_some(())
        });
    });

    let announced = announced_in(&announcements, OUTPUT_REGION).concat();
    assert_eq!(announced.matches("/home/").count(), 800);
    assert_eq!(page.output().matches("/home/").count(), 800);
}

#[test]
fn accessibility_tree_contains_each_output_line_once() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    complete_lesson(&page, &LINUX);

    let (text_nodes, containers): (Vec<_>, Vec<_>) = page
        .accessible_descendants("log", OUTPUT_REGION)
        .into_iter()
        .partition(|(role, _)| role == STATIC_TEXT_ROLE);
    let tree_text: String = text_nodes.into_iter().map(|(_, text)| text).collect();
    let output = page.output();

    // The accessibility tree omits some whitespace, so ignore whitespace in the comparison.
    let strip_whitespace = |text: &str| text.split_whitespace().collect::<String>();
    assert_eq!(
        strip_whitespace(&tree_text),
        strip_whitespace(&output),
        "each line should appear once, in order"
    );

    let duplicates: Vec<_> = containers
        .iter()
        .filter(|(_, name)| !name.is_empty() && output.contains(name))
        .collect();
    assert!(
        duplicates.is_empty(),
        "some containers repeat the output in their names: {duplicates:?}"
    );
    page.assert_no_errors();
}

fn assert_lesson_announced_once(lesson: &Lesson) {
    let page = Page::open(lesson.route);
    page.await_prompt(lesson.laptop_prompt);
    let titles = step_titles(&page);
    let announcements = record_announcements(&page, |page| complete_lesson(page, lesson));

    let announced_lines: Vec<_> = announced_in(&announcements, OUTPUT_REGION)
        .into_iter()
        .flat_map(nonblank_lines)
        .collect();
    assert_eq!(
        announced_lines,
        nonblank_lines(&page.output()),
        "each line should be announced once, in order"
    );
    assert_progress(&announcements, &titles);
    assert_eq!(announced_in(&announcements, CLUSTER_REGION), ["ACTIVE"]);

    let stray_steps: Vec<_> = announcements
        .iter()
        .filter(|(region, text)| region != PROGRESS_REGION && text.contains("Step "))
        .collect();
    assert!(
        stray_steps.is_empty(),
        "only the progress region should announce steps: {stray_steps:?}"
    );
    page.assert_no_errors();
}

fn nonblank_lines(text: &str) -> Vec<&str> {
    text.lines()
        .filter(|line| !line.trim().is_empty())
        .collect()
}

fn complete_lesson(page: &Page, lesson: &Lesson) {
    page.click(CONNECT_BUTTON);
    page.await_prompt(lesson.instance_prompt);
    for (line, prompt) in lesson.all_lines() {
        page.run_with_keystrokes(&line, prompt);
    }
    page.await_all_steps_done();
}

/// Returns what a screen reader would announce while `action` runs, as modeled by `announced.js`.
fn record_announcements(page: &Page, action: impl FnOnce(&Page)) -> Vec<Announcement> {
    page.execute(include_str!("announced.js"), Vec::new());
    action(page);
    page.eval("window.announced")
}

fn announced_in<'a>(announcements: &'a [Announcement], region: &str) -> Vec<&'a str> {
    announcements
        .iter()
        .filter(|(name, _)| name == region)
        .map(|(_, text)| text.as_str())
        .collect()
}

fn step_titles(page: &Page) -> Vec<String> {
    let first_text = "document.createTreeWalker(step, NodeFilter.SHOW_TEXT).nextNode().data.trim()";
    page.eval(&format!(
        "[...named('Steps').querySelectorAll('[data-step]')].map(step => {first_text})"
    ))
}

/// Asserts that each step after the first was announced once, when it became current.
///
/// The learner quits during the optional password test, which completes the lesson.
fn assert_progress(announcements: &[Announcement], titles: &[String]) {
    let total = titles.len();
    let mut expected = Vec::new();
    for (number, title) in (1..).zip(titles).take(total - 1).skip(1) {
        expected.push(format!("Step {number} of {total}: {title}"));
    }
    expected.push(format!("Lesson complete. {}", expected.last().unwrap()));
    expected.push("No steps remaining.".to_owned());
    assert_eq!(
        announced_in(announcements, PROGRESS_REGION),
        expected,
        "each step should be announced once"
    );

    let completions = announcements
        .iter()
        .filter(|(_, text)| text.contains("Lesson complete"))
        .count();
    assert_eq!(completions, 1, "{announcements:?}");
}
