//! Learning platforms: a package of the app says in its page for which standard it was made (`scripts/scorm`). Then the
//! lesson that the platform has launched is opened as the platform keeps it, and the platform is told about it.
//!
//! All of this comes later, but for [`connect_first`]. The words and limits of the standards are in `crate::platform`.

mod cmi5;
mod connection;
mod records;
mod reporter;
mod scorm;

pub(super) use reporter::connect;

use crate::web::{browser, deferred, deferred::Part, loading::Fetch};

/// Connects with the platform, if the page is that of a package. Then it calls `then`, which draws the app.
pub fn connect_first(fetch: Fetch, then: fn()) {
    let Some(standard) = browser::root_mark("platform") else {
        return then();
    };
    let connect = move || match deferred::learner_pages() {
        Some(pages) => (pages.connect_platform)(&standard, then),
        // The app says itself that a part of it is missing.
        None => then(),
    };
    fetch(Part::Rest, Box::new(connect));
}
