//! Shortens commands and their output for a report.

const LINES_MAX: usize = 8;
const COLUMNS_MAX: usize = 400;

/// Returns the part of a command's output that's most likely to show its error.
pub(super) fn of_error(output: &str) -> String {
    let lines: Vec<_> = output
        .lines()
        .filter(|line| !line.trim().is_empty())
        .collect();
    let is_error = |line: &&str| regex!("error|Error:| : |failed:").is_match(line);
    let error = lines.iter().position(is_error);
    let start = error.unwrap_or(lines.len().saturating_sub(LINES_MAX));
    let opens_object = start > 0 && lines[start - 1].trim_end().ends_with('{');
    abridge(lines[start - usize::from(opens_object)..].iter().copied())
}

/// Returns the last few lines, where a script says why it's about to exit.
pub(super) fn ending(output: &str) -> String {
    let lines: Vec<_> = output.lines().collect();
    lines[lines.len().saturating_sub(3)..].join("\n")
}

/// Joins the first few `lines`, with an ellipsis wherever something is left out.
pub(super) fn abridge<'a>(mut lines: impl Iterator<Item = &'a str>) -> String {
    let shorten = |line: &str| match line.char_indices().nth(COLUMNS_MAX) {
        Some((end, _)) => format!("{}…", &line[..end]),
        None => line.to_owned(),
    };
    let mut kept: Vec<_> = lines.by_ref().take(LINES_MAX).map(shorten).collect();
    kept.extend(lines.next().map(|_| "…".to_owned()));
    kept.join("\n")
}
