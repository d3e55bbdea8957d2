//! Tests that notifications, such as the offline-ready message, don't cover or shift other content.

use crate::{
    lesson::{CONNECT_BUTTON, LINUX},
    page::Page,
    shipped::offline::OFFLINE_READY,
};

#[test]
fn notification_covers_nothing() {
    for (width, height) in [(1440, 900), (360, 740)] {
        let page = Page::open(LINUX.route);
        page.resize(width, height);
        page.await_text(OFFLINE_READY);

        let covers_nothing = "(({ top, bottom, left, right }) => {
            const within = element => named('App notifications').contains(element);
            return [
                [left, top], [right - 1, top], [left, bottom - 1], [right - 1, bottom - 1]
            ].every(([x, y]) => {
                const all = document.elementsFromPoint(x, y).filter(element => !within(element));
                return all.every(element => element.contains(named('App notifications')));
            });
        })(named('App notifications').getBoundingClientRect())";
        assert!(page.eval::<bool>(covers_nothing), "at width {width}");
        let page_width: u32 = page.eval("document.documentElement.scrollWidth");
        assert!(
            page_width <= width,
            "the page is {page_width} pixels wide at width {width}"
        );

        page.click("Dismiss");
        let header_rows = "new Set(['HSM Dojo', 'Lessons', 'Settings'].map(name =>
            (({ top, height }) => Math.round((top + height / 2) / 8))(
                page.button(name).getBoundingClientRect()))).size";
        page.wait_until("the header to fit on one row", || {
            page.eval::<u32>(header_rows) == 1
        });
        page.assert_no_errors();
    }
}

#[test]
fn notification_does_not_shift_lesson_on_phone() {
    let page = Page::open_in_frame(LINUX.route, 360, 740);
    page.await_button(CONNECT_BUTTON);

    let button_top = "page.button('Connect to the client instance').getBoundingClientRect().top";
    let before: f64 = page.eval(button_top);
    page.await_text(OFFLINE_READY);
    assert_eq!(page.eval::<f64>(button_top), before);
}
