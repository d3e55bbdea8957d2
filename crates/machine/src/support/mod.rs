//! What several programs share: options, filters, formats, and the messages of both systems.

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
pub mod options;
pub mod pair;
pub mod permissions;
pub mod sizes;
pub mod target;
pub mod walk;
pub mod wildcards;
pub mod wording;
