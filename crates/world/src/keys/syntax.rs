//! Reads and writes lists of key conditions, such as `label="card data" owner=alice`.
//!
//! Conditions are separated by spaces or commas. A value that contains either one is written as a
//! JSON string.

const SEPARATORS: [char; 2] = [' ', ','];

/// Formats a `NAME=VALUE` condition, quoting the value if necessary.
pub fn format_condition(name: &str, value: &str) -> String {
    let needs_quotes = |c: char| c == ',' || c == '"' || c.is_whitespace() || c.is_control();
    if value.contains(needs_quotes) {
        format!("{name}={}", serde_json::Value::from(value))
    } else {
        format!("{name}={value}")
    }
}

/// Splits a list into `NAME=VALUE` conditions, and removes the quotes around values.
pub fn split_conditions(list: &str) -> Vec<String> {
    let mut conditions = Vec::new();
    let mut remaining = Some(list);
    while let Some(text) = remaining {
        let (condition, rest) = split_quoted(text).unwrap_or_else(|| {
            let (condition, rest) = text.split_at(text.find(SEPARATORS).unwrap_or(text.len()));
            (condition.to_owned(), rest)
        });
        conditions.push(condition);
        remaining = rest.strip_prefix(SEPARATORS);
    }
    conditions
}

/// Splits off the first condition in `text` if its value is a complete quoted string.
fn split_quoted(text: &str) -> Option<(String, &str)> {
    let (name, quoted) = text.split_once('=')?;
    if name.contains(SEPARATORS) || !quoted.starts_with('"') {
        return None;
    }
    let mut strings = serde_json::Deserializer::from_str(quoted).into_iter::<String>();
    let value = strings.next()?.ok()?;
    let rest = &quoted[strings.byte_offset()..];
    (rest.is_empty() || rest.starts_with(SEPARATORS)).then(|| (format!("{name}={value}"), rest))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_value_survives_formatting_and_splitting() {
        for value in [
            "a", "", "a b", "a,b", " a", "\"a\"", "a\" b", "a\\", "é\t=\"",
        ] {
            let list = format!("{},sign=true", format_condition("label", value));
            assert_eq!(
                split_conditions(&list),
                [format!("label={value}"), "sign=true".to_owned()]
            );
        }
    }

    #[test]
    fn stray_quotes_are_part_of_the_value() {
        assert_eq!(split_conditions("label=\"a b"), ["label=\"a", "b"]);
        assert_eq!(split_conditions("label=\"a\"b"), ["label=\"a\"b"]);
    }
}
