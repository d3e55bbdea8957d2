//! What the files have in common that people hand to each other: results, tasks and lessons.

use dojo_base::saved::{self, Error, Value};

/// Value of the field `program` in every file that HSM Dojo writes.
pub const PROGRAM: &str = "hsm-dojo";

/// Bytes of the largest such file that is read.
pub const BYTES_MAX: usize = 12_000_000;

/// Returns the text of a file, however an editor or a shell has saved it: in UTF-8 or UTF-16, with a byte-order mark,
/// or with the line ends of Windows.
///
/// # Errors
/// Why it is no text.
pub fn text(bytes: &[u8]) -> Result<String, String> {
    let utf_16 = |bytes: &[u8], unit: fn([u8; 2]) -> u16| {
        let (pairs, rest) = bytes.as_chunks();
        let text =
            char::decode_utf16(pairs.iter().copied().map(unit)).collect::<Result<String, _>>();
        text.ok()
            .filter(|_| rest.is_empty())
            .ok_or_else(|| "the file is truncated or corrupted (invalid UTF-16)".to_owned())
    };
    let text = match bytes {
        _ if bytes.len() > BYTES_MAX => Err(format!(
            "the file is larger than the {} MB limit",
            BYTES_MAX / 1_000_000
        )),
        [0xff, 0xfe, rest @ ..] => utf_16(rest, u16::from_le_bytes),
        [0xfe, 0xff, rest @ ..] => utf_16(rest, u16::from_be_bytes),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => {
            str::from_utf8(rest).map(str::to_owned).map_err(|error| {
                let line = rest[..error.valid_up_to()]
                    .split(|byte| *byte == b'\n')
                    .count();
                format!("line {line} isn't valid UTF-8 text")
            })
        }
    }?;
    if text.trim().is_empty() {
        Err("the file is empty".to_owned())
    } else {
        Ok(text.replace("\r\n", "\n"))
    }
}

/// Reads the JSON of a file of this kind, such as `result`, in a format up to `format`.
///
/// # Errors
/// What it is instead.
pub fn tree(text: &str, kind: &str, format: u32) -> Result<Value, String> {
    let tree = saved::parse(text).map_err(|error| match error {
        Error::NotJson(why) if text.trim_start().starts_with('{') => {
            format!("the file is truncated or corrupted ({why})")
        }
        Error::NotJson(why) => format!("the file isn't an HSM Dojo {kind} (invalid JSON: {why})"),
        other => other.to_string(),
    })?;
    match (
        tree["program"].as_str(),
        tree["kind"].as_str(),
        tree["format"].as_u64(),
    ) {
        (Some(PROGRAM), Some(other @ ("result" | "task")), _) if other != kind => {
            Err(format!("the file is a {other}, not a {kind}"))
        }
        (Some(PROGRAM), found, _) if found != Some(kind) => {
            Err(format!("the file contains saved work, not a {kind}"))
        }
        (Some(PROGRAM), _, Some(found)) if found > format.into() => Err(format!(
            "the file needs a newer version of HSM Dojo (it uses format {found}, and this version reads format \
             {format})"
        )),
        (Some(PROGRAM), ..) => Ok(tree),
        _ => Err(format!("the file isn't an HSM Dojo {kind}")),
    }
}

/// Returns a part of the name of a file from any text: its letters and digits, with hyphens between the words.
pub fn file_stem(text: &str) -> String {
    let words: Vec<_> = text
        .split(|c: char| !c.is_alphanumeric())
        .filter(|word| !word.is_empty())
        .collect();
    words.join("-").chars().take(40).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_read_however_it_was_saved() {
        let wide = |bytes: fn(u16) -> [u8; 2]| {
            "\u{feff}ä\r\nb"
                .encode_utf16()
                .flat_map(bytes)
                .collect::<Vec<_>>()
        };
        for bytes in [
            "ä\nb".into(),
            "\u{feff}ä\r\nb".into(),
            wide(u16::to_le_bytes),
            wide(u16::to_be_bytes),
        ] {
            assert_eq!(text(&bytes).as_deref(), Ok("ä\nb"));
        }
        assert_eq!(
            text(b"a\n\xe4").unwrap_err(),
            "line 2 isn't valid UTF-8 text"
        );
        assert!(text(b"\xff\xfea").unwrap_err().contains("truncated"));
        assert_eq!(text(b" \n").unwrap_err(), "the file is empty");
    }

    #[test]
    fn a_name_becomes_no_path() {
        assert_eq!(file_stem("../Zoë  O'Neil\n<b>"), "Zoë-O-Neil-b");
    }
}
