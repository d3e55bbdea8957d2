//! Reads the journals that earlier releases wrote. The next save converts a file to the current
//! format.

pub(crate) mod format_2;
pub(crate) mod format_3;
