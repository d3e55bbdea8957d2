//! Reads the journals that earlier releases wrote. The next save converts a file to the current
//! format.

pub(crate) mod format_2;
pub(crate) mod format_3;

/// The first line of a format 4 journal, which is like the current format without amendments.
pub(crate) const FORMAT_4_HEADER: &str =
    "{\"program\":\"hsm-dojo\",\"kind\":\"world\",\"format\":4}\n";
