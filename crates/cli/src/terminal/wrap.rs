//! Breaks lines that are too long for the terminal between words, and long paths at `/`.

/// Smallest room for text. A narrower terminal breaks the lines itself.
const ROOM_MIN: usize = 20;

/// Breaks a line into rows of at most `width` characters. Later rows are indented as the text of the first one: where a
/// line has columns, below the last one that fits.
pub(crate) fn rows(line: &str, width: usize) -> Vec<String> {
    let width = width.max(ROOM_MIN);
    let hang = " ".repeat(hang(line).min(width / 2));
    let mut rows = Vec::new();
    let text = line.trim_start_matches(' ');
    // Where the indentation leaves no room for the text, it is shorter.
    let mut rest = " ".repeat((line.len() - text.len()).min(width / 2)) + text;
    while let Some((end, _)) = rest.char_indices().nth(width) {
        let indent = rest.len() - rest.trim_start_matches(' ').len();
        let at = break_before(&rest, indent, end);
        let next = rest.split_off(at);
        rows.push(rest.trim_end_matches(' ').to_owned());
        rest = format!("{hang}{}", next.trim_start_matches(' '));
    }
    rows.push(rest);
    rows
}

/// Returns where a row ends that may not reach beyond `end`: at a blank, else behind a slash, else there.
fn break_before(row: &str, indent: usize, end: usize) -> usize {
    let blank = row[indent..]
        .bytes()
        .enumerate()
        .filter(|(_, byte)| *byte == b' ')
        .map(|(at, _)| indent + at);
    let slash = row[indent..end]
        .rfind('/')
        .filter(|at| *at > 0)
        .map(|at| indent + at + 1);
    blank
        .take_while(|at| *at <= end)
        .last()
        .or(slash)
        .unwrap_or(end)
}

/// Returns the indentation of later rows: that of the second column, or else a little more than that of the first row.
fn hang(line: &str) -> usize {
    let indent = line.len() - line.trim_start_matches(' ').len();
    let column = line[indent..].find("  ").map(|gap| indent + gap);
    match column {
        Some(gap) => line.len() - line[gap..].trim_start_matches(' ').len(),
        None if indent > 0 => indent + 2,
        None => 0,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_are_broken_between_words_and_paths_at_slashes() {
        for (line, expected) in [
            ("", &[""][..]),
            ("exactly twenty chars", &["exactly twenty chars"]),
            (
                "one two three four five six",
                &["one two three four", "five six"],
            ),
            (
                "twenty-characters-at once",
                &["twenty-characters-at", "once"],
            ),
            (
                "    /opt/cloudhsm/bin/x /opt/cfg",
                &["    /opt/cloudhsm/", "      bin/x /opt/cfg"],
            ),
            (
                "see /opt/cloudhsm/etc/customerCA.crt",
                &["see", "/opt/cloudhsm/etc/", "customerCA.crt"],
            ),
            (
                "a-name-without-any-place-to-break",
                &["a-name-without-any-p", "lace-to-break"],
            ),
            (
                "/no-other-slash-is-there",
                &["/no-other-slash-is-t", "here"],
            ),
            (
                ":audit   show the audit logs",
                &[":audit   show the", "         audit logs"],
            ),
            ("                       the rest", &["          the rest"]),
            (
                "                       the rest is below",
                &["          the rest", "          is below"],
            ),
            ("ééééé ééééé ééééé ééééé", &["ééééé ééééé ééééé", "ééééé"]),
        ] {
            assert_eq!(rows(line, 20), expected, "{line}");
        }
    }
}
