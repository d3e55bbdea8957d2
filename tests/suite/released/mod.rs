//! Checks that what the latest release offered still works. `docs/stable-names.md` has the rules.

mod output_fields;
mod record_results;
mod results;
mod routes;
