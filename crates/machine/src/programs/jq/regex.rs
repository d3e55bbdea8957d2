//! Regular expression matching for `jq`.

use regex_lite::{Captures, Regex, RegexBuilder};
use serde_json::{Map, Value, json};

use super::{operations::describe, version::Version};

/// Returns `false` if the pattern or flags passed to `_match` need a feature that `regex-lite`
/// lacks, such as lookahead.
pub fn is_simulated(arguments: &[Value]) -> bool {
    let text = |position: usize| {
        arguments
            .get(position)
            .and_then(Value::as_str)
            .unwrap_or("")
    };
    text(1).chars().all(|flag| "gix".contains(flag))
        && RegexBuilder::new(text(0))
            .ignore_whitespace(text(1).contains('x'))
            .build()
            .is_ok()
}

/// Implements `_match`, which the prelude uses to define `test`, `sub`, and other regex functions.
///
/// Returns an object with two fields. `found` lists each match, along with its groups and the text
/// before it. `rest` is the text after the last match.
pub fn matches(
    input: &Value,
    expression: &Value,
    flags: &Value,
    version: Version,
) -> Result<Value, String> {
    let text = input.as_str().ok_or_else(|| {
        format!(
            "{} cannot be matched, as it is not a string",
            describe(input)
        )
    })?;
    let Some((pattern, flags)) = expression
        .as_str()
        .zip(flags.as_str().or(flags.is_null().then_some("")))
    else {
        return Err(format!(
            "{} cannot be matched, as it is not a string",
            describe(expression)
        ));
    };

    let regex = RegexBuilder::new(pattern)
        .case_insensitive(flags.contains('i'))
        .ignore_whitespace(flags.contains('x'))
        .build()
        .map_err(|_| format!("{pattern} (at offset 0) is not a valid regex"))?;

    let max_matches = if flags.contains('g') { usize::MAX } else { 1 };
    let mut matches = Vec::new();
    let mut last_end = 0;
    for captures in all_captures(&regex, text, version).take(max_matches) {
        let range = captures.get(0).map_or(0..0, |found| found.range());
        let groups: Vec<Value> = captures
            .iter()
            .skip(1)
            .map(|group| group.map_or(Value::Null, |group| group.as_str().into()))
            .collect();
        let named_groups: Map<String, Value> = regex
            .capture_names()
            .skip(1)
            .zip(&groups)
            .filter_map(|(name, group)| Some((name?.to_owned(), group.clone())))
            .collect();

        matches.push(json!({
            "before": text[last_end..range.start],
            "string": text[range.clone()],
            "groups": groups,
            "names": named_groups,
        }));
        last_end = range.end;
    }
    Ok(json!({ "found": matches, "rest": text[last_end..] }))
}

/// Finds each match in `text`. In jq 1.7.1, an empty match can directly follow another match.
fn all_captures<'t>(
    regex: &Regex,
    text: &'t str,
    version: Version,
) -> impl Iterator<Item = Captures<'t>> {
    let mut start = Some(0);
    let mut last_end = None;
    let found = std::iter::from_fn(move || {
        let captures = regex.captures_at(text, start?)?;
        let range = captures.get(0)?.range();
        start = if range.is_empty() {
            let next = text[range.end..].chars().next();
            next.map(|character| range.end + character.len_utf8())
        } else {
            Some(range.end)
        };
        Some((range, captures))
    });
    found.filter_map(move |(range, captures)| {
        let is_adjacent_and_empty = last_end.replace(range.end) == Some(range.end);
        (version == Version::V1_7 || !is_adjacent_and_empty).then_some(captures)
    })
}
