//! Tests that notifications, such as the offline-ready message, don't get in the learner's way.

use crate::{
    lesson::{CONNECT_BUTTON, LINUX},
    page::Page,
    shipped::offline::OFFLINE_READY,
};

/// A lab on a phone doesn't get this particular message, so the window shrinks after it appears.
fn open_with_notification(width: u32, height: u32) -> Page {
    let page = Page::open_with_service_worker(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_text(OFFLINE_READY);
    page.resize(width, height);
    page
}

#[test]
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
        page.assert_no_errors();
    }
}

#[test]
fn notification_does_not_move_or_resize_the_lab_on_phone() {
    let page = open_with_notification(360, 740);
    let positions = "[...document.querySelectorAll('.pane-switcher, main')]
        .map(element => element.getBoundingClientRect().bottom)";
    let before: Vec<f64> = page.eval(positions);
    page.wait_until("the message to go", || !page.text().contains(OFFLINE_READY));
    assert_eq!(page.eval::<Vec<f64>>(positions), before);
}
