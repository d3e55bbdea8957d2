//! What cmd does with a text: replaces variables and divides it into words (`docs/reference/host.md` 14).

use std::collections::BTreeMap;

use super::grammar::LINE_MAX;
use crate::files::PathStyle;

/// Values of the variables of `for`, which have one letter.
pub type Letters = BTreeMap<char, String>;

/// A command of cmd.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CmdLine {
    /// The first word without its quotes: the command.
    pub command: String,
    /// The command was quoted.
    pub quoted: bool,
    /// Everything after the command as written.
    pub tail: String,
}

impl CmdLine {
    /// Divides a command from what follows it.
    pub fn new(text: &str) -> Self {
        let text = text.trim_start_matches([' ', '\t']);
        let (command, tail) = text.split_at(command_end(text));
        Self {
            command: command.replace('"', ""),
            quoted: command.contains('"'),
            tail: tail.to_owned(),
        }
    }

    /// Returns the words after the command, without their quotes. A program also takes `\"` for a quote.
    pub fn arguments(&self, is_program: bool) -> Vec<String> {
        words(&self.tail, is_program)
    }
}

/// Returns where the command ends: at a blank, or at the `/` of a switch; after a command of cmd itself also at a dot
/// or backslash, as in `cd..`.
fn command_end(text: &str) -> usize {
    let name_end = text
        .find(|c: char| !c.is_ascii_alphabetic())
        .unwrap_or(text.len());
    let is_own = ["cd", "echo", "md", "rd"]
        .iter()
        .any(|own| text[..name_end].eq_ignore_ascii_case(own));
    if is_own && text[name_end..].starts_with(['.', '\\', ':', '(', ',', ';', '=']) {
        return name_end;
    }
    let mut is_quoted = false;
    for (index, character) in text.char_indices() {
        match character {
            '"' => is_quoted = !is_quoted,
            ' ' | '\t' | '/' | ',' | ';' | '=' if !is_quoted => return index,
            _ => {}
        }
    }
    text.len()
}

/// Divides a text at its blanks outside of quotes, and removes the quotes. `has_escapes` is true for a program; for a
/// command of cmd itself a comma divides, too.
pub fn words(text: &str, has_escapes: bool) -> Vec<String> {
    let (mut words, mut word, mut is_quoted) = (Vec::new(), None::<String>, false);
    let mut rest = text.chars().peekable();
    while let Some(character) = rest.next() {
        match character {
            '\\' if has_escapes && rest.peek() == Some(&'"') => {
                word.get_or_insert_default().extend(rest.next())
            }
            '"' => {
                is_quoted = !is_quoted;
                word.get_or_insert_default();
            }
            ' ' | '\t' if !is_quoted => words.extend(word.take()),
            ',' | ';' | '=' if !is_quoted && !has_escapes => words.extend(word.take()),
            other => word.get_or_insert_default().push(other),
        }
    }
    words.extend(word);
    words
}

/// Divides a text at its blanks outside of quotes, and keeps the quotes.
pub fn written(text: &str) -> Vec<String> {
    let mut is_quoted = false;
    let is_divider = |character: char| {
        is_quoted ^= character == '"';
        !is_quoted && character.is_whitespace()
    };
    text.split(is_divider)
        .filter(|word| !word.is_empty())
        .map(str::to_owned)
        .collect()
}

/// Replaces each variable of a line: `%NAME%`, with `%NAME:a=b%` and `%NAME:~0,3%`. In a batch file, which has
/// a name and `arguments`, also `%0`, `%1` and `%*`, and `%%` is a percent sign. It stops where a line is too long.
pub fn percent(
    line: &str,
    arguments: Option<(&str, &[String])>,
    variable: impl Fn(&str) -> Option<String>,
) -> String {
    let (mut expanded, mut rest) = (String::new(), line);
    while let Some((before, after)) = rest.split_once('%').filter(|_| expanded.len() <= LINE_MAX) {
        expanded.push_str(before);
        if let Some((value, tail)) =
            arguments.and_then(|(name, arguments)| argument(after, name, arguments))
        {
            expanded.push_str(&value);
            rest = tail;
            continue;
        }
        let named = after.split_once('%').filter(|(name, _)| !name.is_empty());
        match named.and_then(|(name, tail)| Some((value_of(name, &variable)?, tail))) {
            Some((value, tail)) => {
                expanded.push_str(&value);
                rest = tail;
            }
            // A batch file has nothing in its place; at the prompt it stays.
            None if arguments.is_some() => rest = named.map_or(after, |(_, tail)| tail),
            None => {
                expanded.push('%');
                rest = after;
            }
        }
    }
    expanded + rest
}

/// Replaces each `!NAME!` of a text, which has the same parts as `%NAME%`. An unknown one is left out.
pub fn delayed(text: &str, variable: impl Fn(&str) -> Option<String>) -> String {
    let mut parts = text.split('!');
    let mut expanded = parts.next().unwrap_or_default().to_owned();
    while let Some(name) = parts.next().filter(|_| expanded.len() <= LINE_MAX) {
        match parts.next() {
            Some(after) => expanded += &(value_of(name, &variable).unwrap_or_default() + after),
            None => expanded += name,
        }
    }
    expanded
}

/// Returns what a batch file has for the sign behind `%`, and the rest of the text.
fn argument<'a>(after: &'a str, name: &str, arguments: &[String]) -> Option<(String, &'a str)> {
    if let Some(rest) = after.strip_prefix('%') {
        return Some(("%".to_owned(), rest));
    }
    if let Some(rest) = after.strip_prefix('*') {
        let all: Vec<&str> = arguments
            .iter()
            .skip(1)
            .map(|argument| &**argument)
            .collect();
        return Some((all.join(" "), rest));
    }
    let letters = after.strip_prefix('~').map_or("", |rest| {
        &rest[..rest
            .find(|c: char| !c.is_ascii_alphabetic())
            .unwrap_or(rest.len())]
    });
    let rest = &after[letters.len() + usize::from(after.starts_with('~'))..];
    let digit = rest.chars().next()?.to_digit(10)?;
    let value = arguments
        .get(digit as usize)
        .map_or("", |argument| &**argument);
    let value = match after.starts_with('~') {
        true => part_of_path(value, letters),
        false if digit == 0 => name.to_owned(),
        false => value.to_owned(),
    };
    Some((value, &rest[1..]))
}

/// Returns the value of `NAME`, `NAME:a=b` or `NAME:~0,3`.
fn value_of(name: &str, variable: impl Fn(&str) -> Option<String>) -> Option<String> {
    let Some((name, change)) = name.split_once(':') else {
        return variable(name);
    };
    let value = variable(name)?;
    if let Some(part) = change.strip_prefix('~') {
        return Some(cut(&value, part));
    }
    let (from, to) = change.split_once('=')?;
    Some(if from.is_empty() {
        value
    } else {
        replace(&value, from, to)
    })
}

/// Replaces a text, in any capitals. Behind a `*` it also stands for everything before it.
fn replace(value: &str, from: &str, to: &str) -> String {
    let (lower, wanted) = (value.to_ascii_lowercase(), from.to_ascii_lowercase());
    if let Some(wanted) = wanted.strip_prefix('*') {
        return lower.find(wanted).map_or(value.to_owned(), |at| {
            to.to_owned() + &value[at + wanted.len()..]
        });
    }
    let (mut replaced, mut end) = (String::new(), 0);
    for (at, _) in lower.match_indices(&wanted) {
        replaced += &value[end..at];
        replaced += to;
        end = at + wanted.len();
    }
    replaced + &value[end..]
}

/// Returns a part of a text: a start and a length, each counted from the end where it is negative.
fn cut(value: &str, part: &str) -> String {
    let letters: Vec<char> = value.chars().collect();
    let (start, length) = part.split_once(',').unwrap_or((part, ""));
    let place = |number: &str, from: usize| {
        let number: i64 = number.trim().parse().unwrap_or(0);
        let base = if number < 0 { letters.len() } else { from };
        base.saturating_add_signed(isize::try_from(number).unwrap_or(0))
            .min(letters.len())
    };
    let start = place(start, 0);
    let end = if length.is_empty() {
        letters.len()
    } else {
        place(length, start)
    };
    letters[start..end.max(start)].iter().collect()
}

/// Replaces the variables of `for` in a text: `%i`, and `%~i` with letters for parts of a path.
pub fn letters(text: &str, letters: &Letters) -> String {
    if letters.is_empty() {
        return text.to_owned();
    }
    let (mut expanded, mut rest) = (String::new(), text);
    while let Some((before, after)) = rest.split_once('%').filter(|_| expanded.len() <= LINE_MAX) {
        expanded.push_str(before);
        let plain = after
            .chars()
            .next()
            .and_then(|letter| Some((letters.get(&letter)?, letter)));
        let parts = after.strip_prefix('~').and_then(|after| {
            // The last letter that is a variable is meant; those before it say what is taken of it.
            let run = after
                .find(|c: char| !c.is_ascii_alphabetic())
                .unwrap_or(after.len());
            let at = after[..run].rfind(|letter| letters.contains_key(&letter))?;
            let letter = after[at..].chars().next()?;
            Some((
                part_of_path(letters.get(&letter)?, &after[..at]),
                &after[at + letter.len_utf8()..],
            ))
        });
        match (plain, parts) {
            (Some((value, letter)), _) => {
                expanded.push_str(value);
                rest = &after[letter.len_utf8()..];
            }
            (None, Some((value, tail))) => {
                expanded.push_str(&value);
                rest = tail;
            }
            (None, None) => {
                expanded.push('%');
                rest = after;
            }
        }
    }
    expanded + rest
}

/// Returns a path without quotes, or the parts of it that the letters name: drive, path, name and extension.
fn part_of_path(value: &str, letters: &str) -> String {
    let value = value.replace('"', "");
    if letters.is_empty() || letters.contains('f') {
        return value;
    }
    let path = PathStyle::Windows.path(&value);
    let name = path.name().unwrap_or_default();
    let dot = name.rfind('.').unwrap_or(name.len());
    let above = path.parent();
    let mut part = String::new();
    for letter in letters.chars() {
        match letter {
            'd' => part += path.parts().first().map_or("", |drive| drive),
            'p' => {
                part += &above
                    .parts()
                    .iter()
                    .skip(1)
                    .fold("\\".to_owned(), |path, name| path + name + "\\")
            }
            'n' => part += &name[..dot],
            'x' => part += &name[dot..],
            _ => {}
        }
    }
    part
}

#[cfg(test)]
mod tests {
    use super::*;

    fn variable(name: &str) -> Option<String> {
        [
            ("programdata", r"C:\ProgramData"),
            ("date", "Fri 05/12/2023"),
        ]
        .into_iter()
        .find(|(known, _)| known.eq_ignore_ascii_case(name))
        .map(|(_, value)| value.to_owned())
    }

    #[test]
    fn a_command_is_divided_from_the_rest() {
        for (text, command, arguments) in [
            (
                r#""C:\Program Files\a.exe" "c d" x"#,
                r"C:\Program Files\a.exe",
                &["c d", "x"][..],
            ),
            (
                r"C:\Program Files\a.exe x",
                r"C:\Program",
                &[r"Files\a.exe", "x"],
            ),
            ("cd..", "cd", &[".."]),
            (r"CD\Users", "CD", &[r"\Users"]),
            ("dir/b", "dir", &["/b"]),
            ("./x", ".", &["/x"]),
            ("é", "é", &[]),
        ] {
            let line = CmdLine::new(text);
            assert_eq!(
                (&*line.command, line.arguments(false)),
                (
                    command,
                    arguments.iter().map(|word| (*word).to_owned()).collect()
                )
            );
        }
        assert_eq!(
            words(r#"--query "a[?b==\"c d\"]""#, true),
            ["--query", r#"a[?b=="c d"]"#]
        );
    }

    #[test]
    fn variables_are_replaced_with_their_parts() {
        for (text, shown) in [
            (r"%ProgramData%\x 100%", r"C:\ProgramData\x 100%"),
            (
                "%nope% %date:~4,2%-%date:~-4%-%date:~0,-11%",
                "%nope% 05-2023-Fri",
            ),
            ("%date:/=-%", "Fri 05-12-2023"),
            ("%date:FRI=Mon% %date:* =%", "Mon 05/12/2023 05/12/2023"),
            ("%date:~99,5%%", "%"),
        ] {
            assert_eq!(percent(text, None, variable), shown, "{text}");
        }
    }

    #[test]
    fn variables_between_exclamation_marks_are_replaced() {
        let text = delayed("!date:/=-! !nope!. Hello!", variable);
        assert_eq!(text, "Fri 05-12-2023 . Hello");
    }

    #[test]
    fn a_batch_file_has_arguments() {
        let arguments = [r"C:\a b\run.bat", "one", "\"t w\""].map(String::from);
        for (text, shown) in [
            ("%1 %2 %~2 %3.", "one \"t w\" t w ."),
            ("%* %~dp0x %~nx0", r#"one "t w" C:\a b\x run.bat"#),
            ("%%i %nope%%0 100%", "%i run 100"),
        ] {
            assert_eq!(
                percent(text, Some(("run", &arguments)), variable),
                shown,
                "{text}"
            );
        }
    }

    #[test]
    fn variables_of_for_have_one_letter() {
        let values = Letters::from([('i', r"C:\x\a.crt".into()), ('n', "2".into())]);
        assert_eq!(
            letters("copy %i %~ni-%n %~nxi %j 5%", &values),
            r"copy C:\x\a.crt a-2 a.crt %j 5%"
        );
    }
}
