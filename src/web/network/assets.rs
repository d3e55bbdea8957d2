//! Fetches the simulated HSMs' certificates, which aren't needed for the first render.

use std::rc::Rc;

use dojo_cluster::assets::{Certificates, DIGEST};
use gloo::timers::callback::Timeout;

use crate::web::{
    browser,
    deferred::{self, Chunk},
};

/// How long to wait before fetching the certificates, to avoid delaying the first shell prompt.
const INITIAL_DELAY_MS: u32 = 1_000;

/// The longest delay between retries.
const MAX_DELAY_MS: u32 = 60_000;

/// Fetches the HSM certificates in the background and passes them to `on_loaded`. Retries until the
/// download succeeds.
pub(crate) fn fetch_certificates(on_loaded: impl FnOnce(Rc<Certificates>) + 'static) {
    fetch_after(INITIAL_DELAY_MS, on_loaded);
}

/// Fetches the certificates after `delay_ms`. Each retry doubles the delay, up to [`MAX_DELAY_MS`].
fn fetch_after(delay_ms: u32, on_loaded: impl FnOnce(Rc<Certificates>) + 'static) {
    let fetch = move || {
        // CMU starts without the certificates, so let it download first.
        if !deferred::is_loaded(Chunk::Tools) {
            fetch_after(delay_ms, on_loaded);
            return;
        }

        // Put the file's digest in the URL so that HTTP caches can't serve a different version. The
        // service worker ignores the query string, since it caches only one version.
        let [a, b, c, d, ..] = DIGEST;
        let url = format!("assets.pem?{a}.{b}.{c}.{d}");
        browser::fetch_text(&url, move |response| {
            match response.ok().and_then(|text| Certificates::new(text).ok()) {
                Some(certificates) => on_loaded(Rc::new(certificates)),
                None => fetch_after((delay_ms * 2).min(MAX_DELAY_MS), on_loaded),
            }
        });
    };
    Timeout::new(delay_ms, fetch).forget();
}
