//! The connection to a learning platform that uses SCORM or cmi5.
//!
//! In a course package built by `scripts/scorm`, the page's HTML specifies which standard to use.
//! The web app then connects to the platform before it renders, resumes the launched lesson from
//! the platform's saved copy, and reports the learner's progress.
//!
//! `reporter` decides what to send and when, `records` reconciles the platform's data with the
//! browser's, and `scorm` and `cmi5` implement the `Connection` trait. The data formats and limits
//! of each standard are in [`dojo_classroom::platform`].
//!
//! Only [`connect_if_packaged`] is in the first download. The rest of this module loads in a later
//! chunk.

mod cmi5;
mod connection;
mod records;
mod reporter;
mod scorm;

pub(super) use reporter::connect;

use crate::web::{browser, deferred, deferred::Chunk, loading::Fetch};

/// Connects to the learning platform if the app is running from a SCORM or cmi5 package, and then
/// calls `render`. Outside of a package, `render` is called immediately.
pub fn connect_if_packaged(fetch: Fetch, render: fn()) {
    let Some(standard) = browser::root_data("platform") else {
        render();
        return;
    };
    let connect = move || match deferred::learner_pages() {
        Some(pages) => (pages.connect_platform)(&standard, render),
        // The chunk failed to load. The app reports the error once it renders.
        None => render(),
    };
    fetch(Chunk::Rest, Box::new(connect));
}
