//! Helpers shared by the shells and programs.
//!
//! Two modules provide the event loop for a whole class of programs: [`filter`] for those that read
//! files or standard input, and [`each_file`] for those that act on each file operand. [`options`]
//! parses GNU-style arguments, and [`wording`] has the operating systems' standard messages. The
//! rest are small parsers, formatters, and file helpers.

pub mod base64;
pub mod collation;
pub mod conversion;
pub mod decimal;
pub mod duration;
pub mod each_file;
pub mod encoding;
pub mod escapes;
pub mod expression;
pub mod filter;
pub mod head_tail;
pub mod integer;
pub mod options;
pub mod pair;
pub mod permissions;
pub mod regex_tokens;
pub mod sizes;
pub mod target;
pub mod unicode_classes;
pub mod walk;
pub mod wildcards;
pub mod wording;
