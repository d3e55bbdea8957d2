//! Tests the activation in a 1366x641 window at 200% and 400% zoom, where the whole page scrolls.

use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
};

const NOTHING_IS_CLIPPED: &str = "[...document.querySelectorAll('.lesson-body, .notes')]
    .every(part => part.scrollHeight <= part.clientHeight + 1)
    && document.documentElement.scrollWidth <= innerWidth";

#[test]
fn activation_can_be_finished_when_zoomed() {
    for zoom in [2, 4] {
        let page = Page::open("#/");
        page.resize(1366 / zoom, 641 / zoom);
        page.goto(LINUX.route);
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
        for (line, prompt) in LINUX.all_lines() {
            page.run_with_keystrokes(&line, prompt);
            if line == LINUX.cmu_command {
                page.run_with_keystrokes("loginHSM PRECO admin wrong-one", CMU_PROMPT);
                page.await_in_view(".note .callout-title");
            }
            page.await_in_view(".prompt-line:focus-within");
            page.wait_until_js("the whole step and note", NOTHING_IS_CLIPPED);
        }
        page.await_all_steps_done();

        page.press_with(Key::Shift, Key::F6);
        page.await_in_view("#quiz-heading:focus");
        page.click("Skip the questions");
        page.await_in_view("#lesson-result-title:focus");
        page.assert_no_errors();
    }
}
