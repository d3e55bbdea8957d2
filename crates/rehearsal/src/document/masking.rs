//! Hides from the Markdown parser what it would misread, keeping every offset the same.

use std::ops::Range;

/// Turns `range` into one word of ordinary text.
pub(super) fn hide(text: &mut String, range: Range<usize>) {
    text.replace_range(range.clone(), &"%".repeat(range.len()));
}

/// Hides tags such as `<details>`, and fences around Markdown. Both swallow the fences inside them.
pub(crate) fn without_wrappers(source: &str) -> String {
    let mut masked = source.to_owned();
    // The open fence's line and marker, and whether it could contain Markdown.
    let mut open: Option<(Range<usize>, &str, bool)> = None;
    let mut wrapper = None;
    let mut offset = 0;
    for line in source.split('\n') {
        let text = line.trim_start_matches(' ');
        let range = offset + line.len() - text.len()..offset + line.len();
        offset = range.end + 1;
        if regex!(r"^</?[A-Za-z]").is_match(text) && !regex!(r"^</?pre\b").is_match(text) {
            hide(&mut masked, range.start..range.start + 1);
        }
        let (marker, info) = text.split_at(text.len() - text.trim_start_matches(['`', '~']).len());
        if marker.len() < 3 || info.contains('`') {
            if let Some((_, _, may_wrap)) = &mut open {
                *may_wrap &= !text.contains("<<");
            }
            continue;
        }
        let info = info.trim();
        let fence = (
            range.clone(),
            marker,
            ["", "markdown", "md", "text"].contains(&info),
        );
        open = match open {
            Some((_, outer, _)) if info.is_empty() && marker.starts_with(outer) => None,
            Some((line, outer, true)) if is_opening(source, &line) => {
                hide(&mut masked, line);
                wrapper = Some(outer);
                Some(fence)
            }
            None if info.is_empty() && marker != "```" && wrapper == Some(marker) => {
                hide(&mut masked, range);
                wrapper = None;
                None
            }
            None => Some(fence),
            outer => outer,
        };
    }
    if let (Some((line, _, true)), Some(_)) = (open, wrapper) {
        hide(&mut masked, line);
    }
    masked
}

/// An indented fence may instead close one that was opened right after a list marker.
fn is_opening(source: &str, fence: &Range<usize>) -> bool {
    !source[..fence.start].ends_with(' ') || !source[fence.clone()].trim_end().ends_with('`')
}
