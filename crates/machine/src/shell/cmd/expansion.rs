//! Variable expansion in cmd: `%NAME%`, `!NAME!`, batch file arguments, and `for` variables
//! (`docs/reference/host.md` §14).
//!
//! Each kind of expansion stops substituting once its result is longer than [`LINE_MAX`], which
//! limits how much memory a line can use.

use std::collections::BTreeMap;

use super::{parser::LINE_MAX, words::split_leading_letters};
use crate::files::PathStyle;

/// The current value of each active `for` variable, keyed by its single-character name.
pub(super) type ForVariables = BTreeMap<char, String>;

/// Expands `%NAME%`, `%NAME:old=new%`, and `%NAME:~start,length%`.
///
/// `batch` is the running batch file's name and arguments, or `None` at the prompt. In a batch
/// file, `%0` through `%9` and `%*` are also expanded, and `%%` becomes a literal percent sign.
pub(crate) fn expand_percent(
    line: &str,
    batch: Option<(&str, &[String])>,
    lookup: impl Fn(&str) -> Option<String>,
) -> String {
    let mut expanded = String::new();
    let mut rest = line;
    while expanded.len() <= LINE_MAX
        && let Some((before, after)) = rest.split_once('%')
    {
        expanded.push_str(before);
        if let Some((name, arguments)) = batch
            && let Some((value, tail)) = batch_parameter(after, name, arguments)
        {
            expanded.push_str(&value);
            rest = tail;
            continue;
        }

        let reference = after.split_once('%').filter(|(name, _)| !name.is_empty());
        if let Some((name, tail)) = reference
            && let Some(value) = resolve_reference(name, &lookup)
        {
            expanded.push_str(&value);
            rest = tail;
        } else if batch.is_some() {
            // In a batch file, an undefined variable or a stray percent sign expands to nothing.
            rest = reference.map_or(after, |(_, tail)| tail);
        } else {
            expanded.push('%');
            rest = after;
        }
    }
    expanded + rest
}

/// Expands `!NAME!`, which supports the same forms as `%NAME%`. Undefined variables and unpaired
/// exclamation marks are dropped.
pub(crate) fn expand_delayed(text: &str, lookup: impl Fn(&str) -> Option<String>) -> String {
    let mut parts = text.split('!');
    let mut expanded = parts.next().unwrap_or_default().to_owned();
    while expanded.len() <= LINE_MAX
        && let Some(name) = parts.next()
    {
        if let Some(after) = parts.next() {
            expanded += &resolve_reference(name, &lookup).unwrap_or_default();
            expanded += after;
        } else {
            expanded += name;
        }
    }
    expanded
}

/// Expands `for` variables, such as `%i`, including those with path modifiers, such as `%~nxi`.
pub(crate) fn expand_for_variables(text: &str, variables: &ForVariables) -> String {
    if variables.is_empty() {
        return text.to_owned();
    }

    let mut expanded = String::new();
    let mut rest = text;
    while expanded.len() <= LINE_MAX
        && let Some((before, after)) = rest.split_once('%')
    {
        expanded.push_str(before);
        if let Some((value, tail)) = for_variable(after, variables) {
            expanded.push_str(&value);
            rest = tail;
        } else {
            expanded.push('%');
            rest = after;
        }
    }
    expanded + rest
}

/// Expands a batch parameter such as `%1`, `%*`, or `%~dp0`, or the `%%` escape. `text` starts
/// after the first `%`. Returns the value and the remaining text, or `None` if nothing matches.
fn batch_parameter<'a>(
    text: &'a str,
    name: &str,
    arguments: &[String],
) -> Option<(String, &'a str)> {
    if let Some(rest) = text.strip_prefix('%') {
        return Some(("%".to_owned(), rest));
    }
    if let Some(rest) = text.strip_prefix('*') {
        return Some((arguments.get(1..).unwrap_or_default().join(" "), rest));
    }

    let (modifiers, rest) = match text.strip_prefix('~').map(split_leading_letters) {
        Some((modifiers, rest)) => (Some(modifiers), rest),
        None => (None, text),
    };
    let index = rest.chars().next()?.to_digit(10)? as usize;
    let argument = arguments.get(index).map_or("", String::as_str);
    let value = match modifiers {
        Some(modifiers) => apply_path_modifiers(argument, modifiers),
        None if index == 0 => name.to_owned(),
        None => argument.to_owned(),
    };
    Some((value, &rest[1..]))
}

/// Expands a `for` variable such as `%i` or `%~nxi`. `text` starts after the `%`. Returns the value
/// and the remaining text, or `None` if `text` doesn't start with an active loop variable.
fn for_variable<'a>(text: &'a str, variables: &ForVariables) -> Option<(String, &'a str)> {
    let mut chars = text.chars();
    if let Some(value) = variables.get(&chars.next()?) {
        return Some((value.clone(), chars.as_str()));
    }

    // In a reference such as `%~nxi`, find the last letter that names an active loop variable
    // (`i`). The letters before it (`nx`) are modifiers.
    let after_tilde = text.strip_prefix('~')?;
    let (letters, _) = split_leading_letters(after_tilde);
    let (index, value) = letters
        .char_indices()
        .rev()
        .find_map(|(index, letter)| Some((index, variables.get(&letter)?)))?;
    Some((
        apply_path_modifiers(value, &letters[..index]),
        &after_tilde[index + 1..],
    ))
}

/// Returns the value of `NAME`, `NAME:old=new`, or `NAME:~start,length`, or `None` if the variable
/// is undefined or the reference is malformed.
fn resolve_reference(reference: &str, lookup: impl Fn(&str) -> Option<String>) -> Option<String> {
    let Some((name, operation)) = reference.split_once(':') else {
        return lookup(reference);
    };
    let value = lookup(name)?;
    if let Some(range) = operation.strip_prefix('~') {
        return Some(substring(&value, range));
    }

    let (from, to) = operation.split_once('=')?;
    Some(if from.is_empty() {
        value
    } else {
        replace(&value, from, to)
    })
}

/// Replaces every occurrence of `from` with `to`, ignoring case. If `from` is `*text`, replaces
/// everything up to and including the first occurrence of `text` instead.
fn replace(value: &str, from: &str, to: &str) -> String {
    let haystack = value.to_ascii_lowercase();
    let needle = from.to_ascii_lowercase();
    if let Some(needle) = needle.strip_prefix('*') {
        return match haystack.find(needle) {
            Some(index) => to.to_owned() + &value[index + needle.len()..],
            None => value.to_owned(),
        };
    }

    let mut replaced = String::new();
    let mut end = 0;
    for (index, _) in haystack.match_indices(&needle) {
        replaced += &value[end..index];
        replaced += to;
        end = index + needle.len();
    }
    replaced + &value[end..]
}

/// Returns the characters selected by `range`, which is `start` or `start,length`. A negative
/// number counts back from the end of `value`.
fn substring(value: &str, range: &str) -> String {
    let characters: Vec<char> = value.chars().collect();
    let count = characters.len();
    let resolve = |number: &str, origin: usize| {
        let distance: i64 = number.trim().parse().unwrap_or(0);
        let base = if distance < 0 { count } else { origin };
        base.saturating_add_signed(isize::try_from(distance).unwrap_or(0))
            .min(count)
    };

    let (offset, length) = range.split_once(',').unwrap_or((range, ""));
    let start = resolve(offset, 0);
    let end = if length.is_empty() {
        count
    } else {
        resolve(length, start)
    };
    characters[start..end.max(start)].iter().collect()
}

/// Removes the quotes from `value`, then extracts the parts of the path that `modifiers` selects:
/// `d` (drive), `p` (directory), `n` (file name), and `x` (extension). With `f` or no modifiers,
/// returns the whole path.
fn apply_path_modifiers(value: &str, modifiers: &str) -> String {
    let value = value.replace('"', "");
    if modifiers.is_empty() || modifiers.contains('f') {
        return value;
    }

    let path = PathStyle::Windows.path(&value);
    let name = path.name().unwrap_or_default();
    let (stem, extension) = name.split_at(name.rfind('.').unwrap_or(name.len()));
    let mut result = String::new();
    for modifier in modifiers.chars() {
        match modifier {
            'd' => result += path.components().first().map_or("", |drive| drive),
            'p' => {
                result += "\\";
                for component in path.parent().components().iter().skip(1) {
                    result += component;
                    result += "\\";
                }
            }
            'n' => result += stem,
            'x' => result += extension,
            _ => {}
        }
    }
    result
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lookup(name: &str) -> Option<String> {
        [
            ("programdata", r"C:\ProgramData"),
            ("date", "Fri 05/12/2023"),
        ]
        .into_iter()
        .find(|(key, _)| key.eq_ignore_ascii_case(name))
        .map(|(_, value)| value.to_owned())
    }

    #[test]
    fn expands_variables_substrings_and_replacements() {
        for (text, expected) in [
            (r"%ProgramData%\x 100%", r"C:\ProgramData\x 100%"),
            (
                "%nope% %date:~4,2%-%date:~-4%-%date:~0,-11%",
                "%nope% 05-2023-Fri",
            ),
            ("%date:/=-%", "Fri 05-12-2023"),
            ("%date:FRI=Mon% %date:* =%", "Mon 05/12/2023 05/12/2023"),
            ("%date:~99,5%%", "%"),
        ] {
            assert_eq!(expand_percent(text, None, lookup), expected, "{text}");
        }
    }

    #[test]
    fn expands_delayed_variables() {
        let text = expand_delayed("!date:/=-! !nope!. Hello!", lookup);
        assert_eq!(text, "Fri 05-12-2023 . Hello");
    }

    #[test]
    fn expands_batch_file_arguments() {
        let arguments = [r"C:\a b\run.bat", "one", "\"t w\""].map(String::from);
        for (text, expected) in [
            ("%1 %2 %~2 %3.", "one \"t w\" t w ."),
            ("%* %~dp0x %~nx0", r#"one "t w" C:\a b\x run.bat"#),
            ("%%i %nope%%0 100%", "%i run 100"),
        ] {
            let expanded = expand_percent(text, Some(("run", &arguments)), lookup);
            assert_eq!(expanded, expected, "{text}");
        }
    }

    #[test]
    fn expands_for_variables_with_path_modifiers() {
        let variables = ForVariables::from([('i', r"C:\x\a.crt".into()), ('n', "2".into())]);
        assert_eq!(
            expand_for_variables("copy %i %~ni-%n %~nxi %j 5%", &variables),
            r"copy C:\x\a.crt a-2 a.crt %j 5%"
        );
    }
}
