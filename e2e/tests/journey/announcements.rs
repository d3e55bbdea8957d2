//! Screen reader announcements. Each line of output and each step must be announced exactly once.

use crate::{
    lesson::{CONNECT_BUTTON, LINUX, PASSWORD},
    page::{Page, accessibility::STATIC_TEXT_ROLE},
};

/// A screen reader announcement, as `(live region name, announced text)`. The announcer has no name.
type Announcement = (Option<String>, String);

#[test]
#[ignore = "runs in `make test-long`"]
fn linux_activation_is_announced_once() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    let titles = step_titles(&page);
    let announcements = record_announcements(&page, complete_lesson);

    let text = announcer_text(&announcements);
    let output: String = page.eval(
        "[...document.querySelectorAll('[role=log] .line:not(:has(.prompt))')]
            .map(line => line.textContent).join('')",
    );
    let printed = nonblank_lines(&output);
    let announced: Vec<_> = text.lines().filter(|line| printed.contains(line)).collect();
    assert_eq!(
        announced, printed,
        "each line should be announced once, in order"
    );
    assert_progress(&announcements, &titles);
    assert_eq!(text.matches("Cluster state: ACTIVE.").count(), 1);
    assert!(!text.contains(PASSWORD));
    page.assert_no_errors();
}

/// A phone shows one pane at a time, but changes in the hidden panes must still be announced.
#[test]
#[ignore = "runs in `make test-long`"]
fn steps_are_announced_on_a_phone() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    let titles = step_titles(&page);
    page.emulate_phone(360);
    page.await_button(CONNECT_BUTTON);

    let announcements = record_announcements(&page, complete_lesson);
    assert_progress(&announcements, &titles);

    assert!(
        page.eval::<bool>("shown(document.querySelector('.lesson-summary h2'))"),
        "completion should also be shown next to the terminal"
    );
}

/// The terminal collapses old output into plain text blocks. That changes the DOM, but it must not
/// make a screen reader announce the output again.
#[test]
#[ignore = "runs in `make test-long`"]
fn long_session_is_announced_once() {
    let page = Page::open("#/sandbox?preset=single");
    page.await_prompt(LINUX.instance_prompt);
    let announcements = record_announcements(&page, |page| {
        for batch in 0..8 {
            page.paste(&format!("{}echo batch {batch}\n", "pwd\n".repeat(100)));
            await_announcement(page, &format!("batch {batch}"));
        }
        page.wait_for("old output to collapse", || {
            page.eval::<bool>("document.querySelector('[role=log] > .block > .segment') !== null")
                .then_some(())
        });
    });

    let announced = announcer_text(&announcements);
    assert_eq!(announced.matches("/home/").count(), 800);
    assert_eq!(page.output().matches("/home/").count(), 800);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn accessibility_tree_contains_each_output_line_once() {
    let page = Page::open(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    complete_lesson(&page);

    let (text_nodes, containers): (Vec<_>, Vec<_>) = page
        .accessible_descendants("log", "Terminal output")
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

fn nonblank_lines(text: &str) -> Vec<&str> {
    text.lines()
        .filter(|line| !line.trim().is_empty())
        .collect()
}

/// Listens to each response before typing the next line.
fn complete_lesson(page: &Page) {
    page.click(CONNECT_BUTTON);
    await_announcement(page, "Step 2");
    for (line, prompt) in LINUX.all_lines() {
        page.execute("announcer.replaceChildren()", Vec::new());
        page.run_with_keystrokes(&line, prompt);
        await_announcement(page, prompt.trim());
    }
    page.await_all_steps_done();
}

fn await_announcement(page: &Page, text: &str) {
    page.wait_until(text, || {
        page.eval::<String>("announcer.textContent").contains(text)
    });
}

/// Returns what a screen reader would announce while `action` runs, as modeled by `announced.js`.
fn record_announcements(page: &Page, action: impl FnOnce(&Page)) -> Vec<Announcement> {
    page.execute(include_str!("announced.js"), Vec::new());
    action(page);
    page.eval("window.announced")
}

/// Joins the announcements, and asserts that no other live region competed with the announcer.
fn announcer_text(announcements: &[Announcement]) -> String {
    let mut text = String::new();
    for (region, words) in announcements {
        assert!(
            region.is_none() || region.as_deref() == Some("Queued lines"),
            "{region:?}: {words}"
        );
        text += &format!("{words}\n");
    }
    text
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
    let expected: Vec<_> = (2..total)
        .map(|number| format!("Step {number} of {total}: {}.", titles[number - 1]))
        .collect();
    let text = announcer_text(announcements);
    let steps: Vec<_> = text
        .lines()
        .filter(|line| line.starts_with("Step ") && !line.starts_with("Step 1 "))
        .collect();
    assert_eq!(steps, expected, "each step should be announced once");
    for ending in ["try an optional step", "Check your understanding"] {
        assert_eq!(text.matches(ending).count(), 1, "{text}");
    }
}
