//! Tests saving and loading labs: formats from earlier releases, chunked saves, damaged data, and
//! password masking.

mod chunks;
mod damaged;
mod passwords;
mod reloads;
mod samples;
mod secrets;
