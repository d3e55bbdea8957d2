//! Tests the layouts in which the whole lab scrolls: a 1366x641 window at 200% and 400% zoom, and a
//! phone with 200% text.

use thirtyfour::Key;

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
};

const NOTHING_IS_CLIPPED: &str = "[...document.querySelectorAll('.lesson-body, .notes')]
    .every(part => part.scrollHeight <= part.clientHeight + 1)
    && document.documentElement.scrollWidth <= innerWidth";

#[test]
#[ignore = "runs in `make test-long`"]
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

#[test]
#[ignore = "runs in `make test-long`"]
fn a_mistake_is_readable_on_a_phone_with_large_text() {
    let page = Page::open("#/");
    page.put_record("hsm-dojo.1.settings", "text=200");
    page.emulate_touch_screen();
    page.emulate_phone(390);
    page.goto(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page.run("loginHSM CO admin password", CMU_PROMPT);
    page.await_in_view(".note .callout-title");
    page.await_in_view(".prompt-line");
    page.wait_until_js(
        "room for the error, and no overflow",
        "document.querySelector('.scroller').clientHeight > 300
            && document.documentElement.scrollWidth <= 390",
    );
    page.assert_no_errors();
}
