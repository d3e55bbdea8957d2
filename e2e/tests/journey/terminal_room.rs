//! Tests that nothing crowds or covers the terminal on a small laptop.

use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
    steps_in_view::{LAPTOP, open_without_delays},
};

const LINES_MIN: f64 = 12.0;

/// How many lines fit above the terminal's bottom padding.
const LINES: &str = "(({ lineHeight, paddingBottom }) =>
    (document.querySelector('.scroller').clientHeight - parseFloat(paddingBottom)) / parseFloat(lineHeight)
)(getComputedStyle(document.querySelector('.terminal-content')))";

#[track_caller]
fn assert_has_room(page: &Page) {
    let lines: f64 = page.eval(LINES);
    assert!(lines >= LINES_MIN, "{lines} lines");
    page.await_in_view(".cluster-header");
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_terminal_keeps_twelve_lines() {
    let page = open_without_delays(LAPTOP);
    page.goto(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO nobody password", CMU_PROMPT);
    page.run(":why", CMU_PROMPT);
    page.await_text("Why?");
    assert_has_room(&page);
    page.click("Users");
    assert_has_room(&page);
    page.click("Expand cluster panel");
    assert_has_room(&page);
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn skipped_time_takes_no_room_from_the_terminal() {
    let page = Page::open("#/sandbox?preset=active-cluster");
    page.resize(LAPTOP.0, LAPTOP.1);
    let prompt = LINUX.instance_prompt;
    page.await_prompt(prompt);
    let describe = "aws cloudhsmv2 describe-clusters --output text --query 'Clusters[0].ClusterId'";
    let create = "aws cloudhsmv2 create-hsm --availability-zone us-west-2c --cluster-id";
    page.run(&format!("{create} $({describe})"), prompt);
    page.run(describe, prompt);
    page.await_in_view(".terminal-footer > .skipped-time");
    assert!(page.eval::<bool>("!document.querySelector('.note')"));
    assert_has_room(&page);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_undo_history_opens_at_its_end_and_is_easy_to_close() {
    const IS_OPEN: &str = "document.querySelector('.undo-history').checkVisibility()";
    let page = Page::open("#/sandbox");
    page.resize(LAPTOP.0, LAPTOP.1);
    page.await_prompt(LINUX.instance_prompt);
    page.paste(&format!("{}echo last\n", "pwd\n".repeat(25)));
    page.wait_until("the last line", || page.output().ends_with("\nlast"));

    page.click("Go back to…");
    page.await_in_view(".undo-history [aria-current]");
    page.press(Key::Escape);
    page.wait_until_js("Escape to close it", &format!("!{IS_OPEN}"));
    assert_eq!(page.focused_name().as_deref(), Some("Go back to…"));

    page.click("Go back to…");
    page.wait_until_js("the history", IS_OPEN);
    page.with_element("document.querySelector('.terminal-footer')", async |it| {
        it.click().await
    });
    page.wait_until_js("a click to close it", &format!("!{IS_OPEN}"));
}
