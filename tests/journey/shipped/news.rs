//! The notes about offline use cover nothing and move nothing.

use crate::{
    lesson::{CONNECT, LINUX},
    page::Page,
    shipped::offline::KEPT,
};

#[test]
fn the_news_covers_nothing() {
    for (width, height) in [(1440, 900), (360, 740)] {
        let page = Page::open(LINUX.route);
        page.resize(width, height);
        page.await_text(KEPT);
        let free = "(({ top, bottom, left, right }) => {
            const within = element => named('App notifications').contains(element);
            return [[left, top], [right - 1, top], [left, bottom - 1], [right - 1, bottom - 1]].every(([x, y]) => {
                const all = document.elementsFromPoint(x, y).filter(element => !within(element));
                return all.every(element => element.contains(named('App notifications')));
            });
        })(named('App notifications').getBoundingClientRect())";
        assert!(page.ask::<bool>(free), "at {width}");
        let wide: u32 = page.ask("document.documentElement.scrollWidth");
        assert!(wide <= width, "{wide} at {width}");
        page.click("Dismiss");
        let tops = "new Set(['HSM Dojo', 'Lessons', 'Settings'].map(name =>
            (({ top, height }) => Math.round((top + height / 2) / 8))(page.button(name).getBoundingClientRect()))).size";
        page.wait_for("one line", || (page.ask::<u32>(tops) == 1).then_some(()));
        page.assert_quiet();
    }
}

#[test]
fn news_of_the_app_moves_nothing_in_a_lesson_on_a_phone() {
    let page = Page::open_in_frame(LINUX.route, 360, 740);
    page.await_button(CONNECT);
    let top = "page.button('Connect to the client instance').getBoundingClientRect().top";
    let before: f64 = page.ask(top);
    page.await_text(KEPT);
    assert_eq!(page.ask::<f64>(top), before);
}
