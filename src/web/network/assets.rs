//! Fetches the certificates of the emulated devices. They are not needed before the page is drawn.

use std::rc::Rc;

use dojo_cluster::assets::{Certificates, DIGEST};
use gloo::timers::callback::Timeout;

use crate::{
    host::Flavour,
    web::{
        browser,
        deferred::{self, Part},
    },
};

/// Milliseconds until the first try. The first prompt is more important.
const DELAY: u32 = 1_000;

/// Maximum delay between two tries, in milliseconds.
const DELAY_MAX: u32 = 60_000;

/// Fetches them a moment after the page, and passes them to `then`.
pub fn fetch_later(then: impl FnOnce(Rc<Certificates>) + 'static) {
    fetch_after(DELAY, then);
}

/// Fetches them after `delay` milliseconds. After a failure it tries again, and doubles the delay each time, up to
/// [`DELAY_MAX`].
fn fetch_after(delay: u32, then: impl FnOnce(Rc<Certificates>) + 'static) {
    let fetch = move || {
        // Only a tool uses them, so they must not delay the shell.
        if !Flavour::ALL
            .into_iter()
            .any(|flavour| deferred::has(Part::Shell(flavour)))
        {
            return fetch_after(delay, then);
        }
        // Hosts and browsers cache files by address, so the digest in the address keeps out other versions. The service
        // worker ignores the query: it keeps one version only.
        let [a, b, c, d, ..] = DIGEST;
        browser::fetch_text(
            &format!("assets.pem?{a}.{b}.{c}.{d}"),
            move |answer| match answer.ok().and_then(|text| Certificates::new(text).ok()) {
                Some(certificates) => then(Rc::new(certificates)),
                None => fetch_after((delay * 2).min(DELAY_MAX), then),
            },
        );
    };
    Timeout::new(delay, fetch).forget();
}
