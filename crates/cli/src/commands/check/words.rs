//! Splits an `hsm-dojo check` condition into words. A quoted value can contain spaces, commas, and
//! other quotes.

const QUOTES: [char; 2] = ['"', '\''];

/// One whitespace-separated word of a condition.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Word {
    /// The word's text, split at unquoted commas.
    pub items: Vec<String>,
    pub is_quoted: bool,
}

impl Word {
    pub(super) fn text(&self) -> String {
        self.items.join(",")
    }
}

/// Splits a condition into words, treating quotes as ordinary characters.
pub(super) fn literal(condition: &str) -> Vec<Word> {
    let word = |text: &str| Word {
        items: text.split(',').map(str::to_owned).collect(),
        is_quoted: false,
    };
    condition.split_whitespace().map(word).collect()
}

/// Splits a condition into words and removes the quotes around values. A quote is special only at
/// the start of a word or after the `=` of `NAME=VALUE`, so `label=bob's` doesn't need escaping.
pub(super) fn unquoted(condition: &str) -> Result<Vec<Word>, String> {
    let is_separator = |c: char| c == ',' || c.is_whitespace();
    let mut words = Vec::new();
    let mut word = Word::default();
    let mut rest = condition.trim_start();
    while !rest.is_empty() || !word.items.is_empty() {
        let (plain, after_plain) = rest.split_at(rest.find(is_separator).unwrap_or(rest.len()));
        let value_start = if plain.starts_with(QUOTES) {
            0
        } else {
            plain.find('=').map_or(0, |index| index + 1)
        };
        let (name, value) = rest.split_at(value_start);

        if value.starts_with(QUOTES) {
            let (value, after_value) = parse_quoted(value)?;
            if after_value.starts_with(|c| !is_separator(c)) {
                return Err("a closing quote must be followed by a space or a comma.".to_owned());
            }
            word.items.push(format!("{name}{value}"));
            word.is_quoted = true;
            rest = after_value;
        } else {
            word.items.push(plain.to_owned());
            rest = after_plain;
        }

        if let Some(after_comma) = rest.strip_prefix(',') {
            rest = after_comma;
        } else {
            words.push(std::mem::take(&mut word));
            rest = rest.trim_start();
        }
    }
    Ok(words)
}

/// Parses the quoted value at the start of `text` and returns it along with the remaining text. As
/// in a shell, `\"` and `\\` are escapes inside double quotes, and single quotes have no escapes.
fn parse_quoted(text: &str) -> Result<(String, &str), String> {
    let mut characters = text.chars();
    let quote = characters.next();
    let mut value = String::new();
    while let Some(character) = characters.next() {
        if Some(character) == quote {
            return Ok((value, characters.as_str()));
        }
        if character == '\\' && quote == Some('"') && characters.as_str().starts_with(['"', '\\']) {
            value.extend(characters.next());
        } else {
            value.push(character);
        }
    }
    Err("a closing quote is missing.".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quotes_keep_a_value_together() {
        let words = unquoted(r#" key label="a, \"b\" \\ \c",id='\"'  'x=y z' "#).unwrap();
        let items: Vec<_> = words.iter().map(|word| word.items.clone()).collect();
        assert_eq!(
            items,
            [
                vec!["key"],
                vec![r#"label=a, "b" \ \c"#, r#"id=\""#],
                vec!["x=y z"]
            ]
        );
    }

    #[test]
    fn condition_without_quoted_values_splits_the_same_both_ways() {
        for condition in [
            "",
            " user  bob ",
            "key label=bob's,sign=true",
            "key label=a=\"b",
            "a, b,,c,",
            "key label=",
        ] {
            assert_eq!(unquoted(condition), Ok(literal(condition)), "{condition}");
        }
    }
}
