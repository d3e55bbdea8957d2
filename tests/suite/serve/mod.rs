//! `hsm-dojo serve`, tested with raw HTTP.

mod concurrency;
mod ec2_endpoint;
mod protocol;
mod recorded;

use crate::support::{
    http,
    server::{Server, serve},
};
