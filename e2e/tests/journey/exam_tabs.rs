//! Takes an exam that's open in two browser tabs.

use crate::{
    lesson::{CONNECT_BUTTON, LINUX},
    page::Page,
};

/// Starts an exam, solves it in a second tab, and then types in the first.
fn solve_in_second_tab() -> Page {
    let route = format!("{}?exam=30", LINUX.route);
    let page = Page::open(&route);
    page.click("Start exam");
    page.run("pwd", LINUX.laptop_prompt);
    page.in_new_tab(&route, |page| {
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
        for (line, prompt) in LINUX.activation_lines() {
            page.run(&line, prompt);
        }
    });

    page.await_button("Load latest work");
    assert!(!page.has_button("Submit") && !page.has_button("Keep this version"));
    let before = page.output();
    page.focus_terminal();
    page.submit_at_focus("ls");
    page.await_text("Not saving");
    assert_eq!(page.output(), before);
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn submitting_after_loading_the_other_version_earns_full_marks() {
    let page = solve_in_second_tab();
    page.click("Load other version");
    page.await_prompt(LINUX.instance_prompt);

    page.click("Submit");
    page.click("Submit exam");
    page.await_text("5 of 5 goals met");
    assert!(!page.text().contains("Attempt 2"));
    page.assert_no_errors();
}
