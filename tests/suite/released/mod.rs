//! Checks that what the latest release offered still works. `docs/stable-names.md` has the rules.

mod course_results;
mod output_fields;
mod partway_labs;
mod record_results;
mod results;
mod routes;

use crate::support::release_samples as samples;
