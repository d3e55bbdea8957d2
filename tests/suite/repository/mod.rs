//! Checks on the repository itself, such as links in the docs, citations in comments, and lock
//! files.

mod activation_page;
mod citations;
mod docs;
mod helpers;
mod inferred_messages;
mod tidy;
mod version_digest;
