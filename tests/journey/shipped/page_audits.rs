//! Lighthouse on the page as it ships.

use crate::{driver, lesson::LINUX, lighthouse, site::Site};

#[test]
fn lighthouse_finds_nothing_on_the_first_page() {
    let _lock = driver::lock_browser();
    let site = Site::start();
    for route in ["#/", LINUX.route] {
        let address = format!("{}{route}", site.app());
        // The fourth category depends on time, so it is not tested. `make bench` shows it.
        let report = lighthouse::look_at(&address, &["accessibility", "best-practices", "seo"]);
        let whole = report.scores.iter().all(|(_, score)| *score == 100.0);
        assert!(
            whole,
            "{route}: {:#?}\n{:#?}",
            report.scores, report.complaints
        );
    }
}
