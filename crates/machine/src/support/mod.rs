//! Helpers shared by the shells and programs.
//!
//! Two modules provide the event loop for a whole class of programs: [`filter`] for those that read
//! files or standard input, and [`each_file`] for those that act on each file operand. [`options`]
//! parses GNU-style arguments, and [`wording`] has the operating systems' standard messages. The
//! rest are small parsers, formatters, and file helpers.

pub(crate) mod base64;
pub(crate) mod collation;
pub(crate) mod conversion;
pub(crate) mod decimal;
pub(crate) mod duration;
pub(crate) mod each_file;
pub(crate) mod encoding;
pub(crate) mod escapes;
pub(crate) mod expression;
pub(crate) mod filter;
pub(crate) mod head_tail;
pub(crate) mod integer;
pub mod options;
pub(crate) mod pair;
pub(crate) mod permissions;
pub(crate) mod real_options;
pub(crate) mod regex_tokens;
pub(crate) mod sizes;
pub(crate) mod target;
pub(crate) mod unicode_classes;
pub(crate) mod walk;
pub(crate) mod wildcards;
pub(crate) mod wording;
