//! `_match(regex; flags; purpose)`, which the prelude uses to define jq's regex functions. The
//! purpose is `test`, `capture`, `split`, or `sub`.

use std::iter;

use serde_json::{Map, Value, json};

use super::{
    oniguruma::{Match, Matcher, RegexError},
    operations::describe,
    version::Version,
};

/// Checks that real `jq` would return the same result for this call to `_match`.
///
/// # Errors
///
/// Returns the user-facing name of the feature that isn't simulated.
pub(super) fn check(input: &Value, arguments: &[Value], version: Version) -> Result<(), String> {
    let Ok((text, pattern, flags)) = read_arguments(input, arguments) else {
        return Ok(());
    };
    let matcher = match Matcher::new(pattern, flags, text) {
        Ok(matcher) => matcher,
        Err(RegexError::Invalid(_)) => return Ok(()),
        Err(RegexError::Unsupported(feature)) => return Err(feature),
    };
    let purpose = &arguments[2];
    if purpose == "test" {
        return Ok(());
    }
    if matcher.repeats_empty_group() {
        return Err("a repeated group that can be empty".to_owned());
    }

    // After an empty match, jq advances by a byte instead of a character. In 1.5, it can also repeat
    // the match or loop forever.
    let allows_empty = !flags.contains('g') || (version != Version::V1_5 && text.is_ascii());
    // jq 1.5 miscounts offsets after a character of three or more bytes.
    let reliable_end = text
        .find(|it: char| it.len_utf8() > 2)
        .filter(|_| version == Version::V1_5)
        .unwrap_or(text.len());
    let skipped = skipped_offsets(text, reliable_end);
    for Match { range, groups } in find_all(&matcher, text, flags, restarts(purpose, version)) {
        let is_miscounted = if purpose == "capture" {
            let mut ends = groups
                .iter()
                .filter_map(|group| group.end)
                .chain(range.is_empty().then_some(range.end));
            ends.any(|end| skipped.binary_search(&end).is_ok())
        } else {
            range.end > reliable_end
        };
        if is_miscounted {
            return Err("how version 1.5 miscounts non-ASCII text".to_owned());
        }
        if range.is_empty() && !allows_empty {
            return Err("continuing after an empty match".to_owned());
        }
    }
    Ok(())
}

/// Returns the offsets after `start` that jq 1.5 steps over, because it misreads the length of
/// longer characters. It crashes if a group ends at one of these offsets.
fn skipped_offsets(text: &str, start: usize) -> Vec<usize> {
    let mut skipped = Vec::new();
    let mut offset = start;
    while let Some(byte) = text.as_bytes().get(offset) {
        let step = match byte {
            ..0x80 => 1,
            0x80..0xc0 => 4,
            _ => 2,
        };
        skipped.extend(offset + 1..offset + step);
        offset += step;
    }
    skipped
}

/// Returns an object with two fields. `found` lists each match, along with its groups and the text
/// before it. `rest` is the text after the last match.
pub(super) fn matches(
    input: &Value,
    arguments: &[Value],
    version: Version,
) -> Result<Value, String> {
    let (text, pattern, flags) = read_arguments(input, arguments)?;
    let matcher = Matcher::new(pattern, flags, text).map_err(|error| match error {
        RegexError::Invalid(message) => format!("Regex failure: {message}"),
        RegexError::Unsupported(feature) => feature,
    })?;

    let restarts = restarts(&arguments[2], version);
    let mut found = Vec::new();
    let mut last_end = 0;
    for Match { range, mut groups } in find_all(&matcher, text, flags, restarts) {
        // An empty match has no groups in jq 1.5. In 1.7.1, even its unused groups are strings.
        if range.is_empty() && version == Version::V1_5 {
            groups.clear();
        }
        let unused = range.is_empty().then_some("");
        let texts: Vec<Value> = groups
            .iter()
            .map(|group| group.text.or(unused).into())
            .collect();
        let names: Map<String, Value> = groups
            .iter()
            .zip(&texts)
            .filter_map(|(group, text)| Some((group.name?.to_owned(), text.clone())))
            .collect();

        found.push(json!({
            "before": text[last_end..range.start],
            "string": text[range.clone()],
            "groups": texts,
            "names": names,
        }));
        last_end = range.end;
    }
    Ok(json!({ "found": found, "rest": text[last_end..] }))
}

/// Returns the text, the pattern, and the flags.
fn read_arguments<'a>(
    input: &'a Value,
    arguments: &'a [Value],
) -> Result<(&'a str, &'a str, &'a str), String> {
    let string = |value: &'a Value| {
        value.as_str().ok_or_else(|| {
            format!(
                "{} cannot be matched, as it is not a string",
                describe(value)
            )
        })
    };
    let flags = match &arguments[1] {
        Value::Null => "",
        flags => string(flags)?,
    };
    Ok((string(input)?, string(&arguments[0])?, flags))
}

/// In jq 1.5, `gsub` searches the text after each match on its own, so `^` can match again.
fn restarts(purpose: &Value, version: Version) -> bool {
    purpose == "sub" && version == Version::V1_5
}

fn find_all<'a>(
    matcher: &'a Matcher,
    text: &'a str,
    flags: &str,
    restarts: bool,
) -> impl Iterator<Item = Match<'a>> {
    let mut offset = Some(0);
    iter::from_fn(move || {
        let skipped = if restarts { offset? } else { 0 };
        let mut found = matcher.find_at(&text[skipped..], offset? - skipped)?;
        let end = found.range.end + skipped;
        found.range = found.range.start + skipped..end;
        offset = if found.range.is_empty() {
            text[end..].chars().next().map(|next| end + next.len_utf8())
        } else {
            Some(end)
        };
        Some(found)
    })
    .take(if flags.contains('g') { usize::MAX } else { 1 })
}
