//! Results, their verification, and what learning platforms are told.

mod packages;
mod platform;
mod replay;
mod rewording;
