//! Tests key management in CloudHSM CLI, CMU, and KMU, including comparisons with the reference and
//! with a real OpenSSL.

mod availability;
mod client_api;
mod commands;
mod common;
mod kms_user;
mod openssl;
mod reference;
mod restrictions;
mod scale;
mod sharing;
mod views;
