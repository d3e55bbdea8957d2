//! Human-readable file sizes.

const KIB: u64 = 1 << 10;
const MIB: u64 = 1 << 20;

/// Formats a byte count as `ls -h` does: rounded up, with one decimal place for values below 10.
///
/// This uses only integers because float formatting adds a lot to the binary's size.
pub(crate) fn human_readable(size: u64) -> String {
    if size < KIB {
        return size.to_string();
    }

    let (unit, suffix) = if size.div_ceil(KIB) < 1024 {
        (KIB, 'K')
    } else {
        (MIB, 'M')
    };
    let tenths = size.saturating_mul(10).div_ceil(unit);
    if tenths < 100 {
        format!("{}.{}{suffix}", tenths / 10, tenths % 10)
    } else {
        format!("{}{suffix}", size.div_ceil(unit))
    }
}

#[cfg(test)]
mod tests {
    use super::human_readable;

    #[test]
    fn formats_sizes_like_ls() {
        for (size, expected) in [
            (0, "0"),
            (1023, "1023"),
            (1024, "1.0K"),
            (1025, "1.1K"),
            (1704, "1.7K"),
            (10_137, "9.9K"),
            (10_138, "10K"),
            (10_241, "11K"),
            (1_047_553, "1.0M"),
            (12_000_000, "12M"),
        ] {
            assert_eq!(human_readable(size), expected, "{size}");
        }
    }
}
