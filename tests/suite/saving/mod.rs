//! Tests saving and loading labs: formats from earlier releases, chunked saves, damaged data, and
//! password masking.

mod chunks;
mod damaged;
mod reloads;
mod samples;
mod secrets;
