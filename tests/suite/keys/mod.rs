//! Tests key management in CloudHSM CLI, CMU, and KMU. Some tests compare results with
//! `docs/reference`.

mod alt_names;
mod availability;
mod client_api;
mod commands;
mod common;
mod kms_user;
mod kmu_transfer;
mod openssl_modules;
mod reference;
mod restrictions;
mod scale;
mod sharing;
