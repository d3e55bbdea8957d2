//! Checks on the repository itself: links, citations, tables and lock files.

mod manual;
mod tidy;
mod version_digest;
mod wording;
