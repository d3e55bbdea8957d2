//! Tests that what's entered on a printable page appears in full on paper.

use crate::page::Page;

/// Returns the text of each printed value that fits inside its field and the page.
const UNCLIPPED_VALUES: &str = "[...document.querySelectorAll('.printed-value')]
    .filter(value => shown(value)
        && value.scrollWidth <= value.clientWidth
        && value.scrollHeight <= value.clientHeight
        && value.getBoundingClientRect().right <= innerWidth)
    .map(value => value.textContent)";

#[test]
#[ignore = "runs in `make test-long`"]
fn long_values_print_in_full() {
    for (route, fields) in [("#/worksheet", 8), ("#/summary/run-a-cluster", 1)] {
        let page = Page::open(route);
        page.await_button("Print");
        page.execute(
            "for (const input of document.querySelectorAll('main input')) {
                input.value = '<W>W'.repeat(50);
                input.dispatchEvent(new InputEvent('input', { bubbles: true }));
            }",
            Vec::new(),
        );
        page.emulate_paper();
        page.wait_until(route, || {
            page.eval::<Vec<String>>(UNCLIPPED_VALUES) == vec!["<W>W".repeat(50); fields]
        });
        for screen_only in ["#/runbook", "Open the lesson"] {
            assert!(!page.text().contains(screen_only), "{screen_only}");
        }
    }
}
