//! Checks on the repository itself, such as links in the docs, citations in comments, and lock
//! files.

mod activation_page;
mod citations;
mod docs;
mod helpers;
mod inferred_messages;
// On macOS, the script would also find the browsers in /Applications.
#[cfg(target_os = "linux")]
mod system_packages;
mod tidy;
mod version_digest;
