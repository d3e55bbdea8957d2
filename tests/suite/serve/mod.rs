//! `hsm-dojo serve`, tested with raw HTTP.

mod concurrency;
mod protocol;

use crate::support::{
    http,
    server::{Server, serve},
};
