//! Sizes of files, as programs of Linux show them to people.

/// Returns a size as `ls -h` has it: rounded up, with a decimal below ten. Integers are enough for that; code that
/// formats floats is large.
pub fn human(size: u64) -> String {
    if size < 1024 {
        return size.to_string();
    }
    let (unit, letter) = if size.div_ceil(1024) < 1024 {
        (1024, 'K')
    } else {
        (1_048_576, 'M')
    };
    match size.saturating_mul(10).div_ceil(unit) {
        tenths @ ..100 => format!("{}.{}{letter}", tenths / 10, tenths % 10),
        _ => format!("{}{letter}", size.div_ceil(unit)),
    }
}

#[cfg(test)]
mod tests {
    use super::human;

    #[test]
    fn sizes_read_as_in_ls() {
        for (size, shown) in [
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
            assert_eq!(human(size), shown, "{size}");
        }
    }
}
