//! Runbook practice with a hidden problem.

use thirtyfour::Key;

use crate::{
    page::Page,
    steps_in_view::{LAPTOP, open_without_delays},
};

/// The plan names another AWS account.
pub(crate) const WRONG_ACCOUNT: &str = "#/lesson/practice-build-a-cluster-3";

fn choose(page: &Page, button: &str) {
    page.tab_to(button);
    page.press(Key::Enter);
}

pub(crate) fn open_advice(page: &Page) {
    page.await_button("Mark as failed");
    page.click("Mark as failed");
    page.await_button("Stop here");
}

pub(crate) fn open_debrief(page: &Page) {
    open_advice(page);
    page.click("Stop here");
    page.await_text("You stopped without checking");
}

#[test]
fn a_learner_can_stop_and_go_back_by_keyboard() {
    let page = open_without_delays(LAPTOP);
    page.goto(WRONG_ACCOUNT);
    page.await_button("Check off");
    choose(&page, "Mark as failed");
    page.wait_until_js("the advice", "document.activeElement.id === 'step-advice'");
    choose(&page, "Stop here");
    page.wait_until_js(
        "the debrief",
        "document.activeElement.textContent === 'You stopped without checking'",
    );
    choose(&page, "Go back to step 1");
    page.await_text("Step 1 of 11");
    choose(&page, "Check off");
    page.await_text("Step 2 of 11");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn every_steps_buttons_are_in_view_on_a_laptop() {
    for id in [
        "build-a-cluster",
        "activate-windows-13",
        "build-a-cluster-13",
    ] {
        let page = open_without_delays(LAPTOP);
        page.goto(&format!("#/lesson/practice-{id}"));
        page.await_button("Check off");
        while let Some(step) = page.current_steps().pop() {
            page.await_in_view(".step-decision");
            page.click("Check off");
            page.wait_until("the next step", || !page.current_steps().contains(&step));
        }
        page.await_text("The job isn't done");
        page.assert_no_errors();
    }
}
