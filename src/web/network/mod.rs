//! Downloads that happen after the web app starts: certificates, lessons, and updates.
//!
//! `use_lesson` fetches a lesson when it's opened. `fetch_certificates` fetches the HSM
//! certificates in the background, and `use_offline` starts the service worker that caches the
//! app. The certificates and the service worker wait for more urgent downloads to finish first. See
//! `docs/loading.md`.

mod assets;
mod lesson;
mod offline;

pub(crate) use assets::fetch_certificates;
pub(crate) use lesson::{fetch_lesson_text, include_lessons, use_lesson};
pub(crate) use offline::{notification_area, use_offline};
