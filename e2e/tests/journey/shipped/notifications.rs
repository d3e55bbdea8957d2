//! Tests that notifications, such as a warning about offline mode, don't get in the learner's way.

use crate::{
    lesson::{CONNECT_BUTTON, LINUX},
    page::Page,
    site::Fault,
};

const WARNING: &str = "Offline mode isn't available";

fn open_with_notification(width: u32, height: u32) -> Page {
    let page = Page::start();
    page.site().set_fault("sw.js", Fault::WrongContentType);
    page.goto(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_text(WARNING);
    page.resize(width, height);
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn notification_leaves_the_step_and_the_terminal_uncovered() {
    for (width, height) in [(1440, 900), (360, 740)] {
        let page = open_with_notification(width, height);

        for selector in [".current-step .code-block", ".scroller"] {
            let overlaps = format!(
                "((a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom
                    && b.top < a.bottom)(
                    named('App notifications').getBoundingClientRect(),
                    document.querySelector('{selector}').getBoundingClientRect())"
            );
            assert!(!page.eval::<bool>(&overlaps), "{selector} at width {width}");
        }
        let page_width: u32 = page.eval("document.documentElement.scrollWidth");
        assert!(
            page_width <= width,
            "the page is {page_width} pixels wide at width {width}"
        );
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn notification_does_not_move_or_resize_the_lab_on_phone() {
    let page = open_with_notification(360, 740);
    let positions = "[...document.querySelectorAll('.pane-switcher, main')]
        .map(element => element.getBoundingClientRect().bottom)";
    let before: Vec<f64> = page.eval(positions);
    page.click("Dismiss");
    page.wait_until("the message to go", || !page.text().contains(WARNING));
    assert_eq!(page.eval::<Vec<f64>>(positions), before);
}
