//! Lighthouse audits of the release build.

use crate::{driver, lesson::LINUX, lighthouse, site::Site};

#[test]
#[ignore = "runs in `make test-long`"]
fn home_and_lesson_pages_get_perfect_lighthouse_scores() {
    let _lock = driver::lock_machine();
    let site = Site::start();
    for route in ["#/", LINUX.route] {
        let url = format!("{}{route}", site.app_url());
        // The performance score depends on the machine's speed, so only `make bench` reports it.
        let report = lighthouse::audit(
            &url,
            &["accessibility", "best-practices", "seo"],
            lighthouse::DEFAULT_SLOWDOWN,
        );
        assert!(
            report.scores.iter().all(|(_, score)| *score == 100.0),
            "{route}: {:#?}\n{:#?}",
            report.scores,
            report.failed_audits
        );
    }
}
