//! Keys in all three tools, checked against the reference and a real OpenSSL.

mod client_api;
mod commands;
mod openssl;
mod reference;
mod restrictions;
