//! The shorthand for objects on a command line, such as `Name=vpc-id,Values=a,b` or `IpRanges=[{CidrIp=10.0.0.0/16}]`.

use serde_json::{Map, Value};

/// Levels to which brackets may be nested.
const DEPTH_MAX: usize = 8;

/// Reads an object. An error shows the place below the text.
pub(super) fn parse(text: &str) -> Result<Value, String> {
    let mut reader = Reader { rest: text };
    let object = reader.members(0).and_then(|object| if reader.rest.is_empty() { Ok(object) } else { Err(",") });
    object.map_err(|expected| {
        let received = reader.rest.chars().next().map_or("EOF".to_owned(), String::from);
        let blanks = " ".repeat(text[..text.len() - reader.rest.len()].chars().count());
        format!("Expected: '{expected}', received: '{received}' for input:\n {text}\n{blanks}^")
    })
}

struct Reader<'a> {
    rest: &'a str,
}

/// A value, or what was expected in its place.
type Read = Result<Value, &'static str>;

fn key_length(text: &str) -> usize {
    text.find(|letter: char| !letter.is_ascii_alphanumeric() && !"-_.#/:".contains(letter)).unwrap_or(text.len())
}

impl Reader<'_> {
    fn skips(&mut self, sign: &str) -> bool {
        self.rest.trim_start().strip_prefix(sign).map(|rest| self.rest = rest.trim_start()).is_some()
    }

    fn expect(&mut self, sign: &'static str) -> Result<(), &'static str> {
        if self.skips(sign) { Ok(()) } else { Err(sign) }
    }

    fn members(&mut self, depth: usize) -> Read {
        let mut object = Map::new();
        loop {
            let (key, rest) = self.rest.split_at(key_length(self.rest));
            self.rest = rest;
            self.expect("=")?;
            let mut values = vec![self.value(depth)?];
            // Without brackets a list goes on until the next name with its sign.
            while depth == 0 && self.is_before_value() && self.skips(",") {
                values.push(self.value(depth)?);
            }
            object.insert(key.to_owned(), if values.len() == 1 { values.remove(0) } else { values.into() });
            if !self.skips(",") {
                return Ok(object.into());
            }
        }
    }

    fn is_before_value(&self) -> bool {
        self.rest.strip_prefix(',').map(str::trim_start).is_some_and(|next| !next[key_length(next)..].starts_with('='))
    }

    fn value(&mut self, depth: usize) -> Read {
        if depth < DEPTH_MAX && self.skips("{") {
            let object = self.members(depth + 1)?;
            return self.expect("}").map(|()| object);
        }
        if depth < DEPTH_MAX && self.skips("[") {
            let mut list = Vec::new();
            while !self.skips("]") {
                if !list.is_empty() {
                    self.expect(",")?;
                }
                list.push(self.value(depth + 1)?);
            }
            return Ok(list.into());
        }
        let quoted = ["\"", "'"].into_iter().find_map(|quote| self.rest.strip_prefix(quote)?.split_once(quote));
        let ends: &[char] = if depth == 0 { &[','] } else { &[',', ']', '}'] };
        let (text, rest) =
            quoted.unwrap_or_else(|| self.rest.split_at(self.rest.find(ends).unwrap_or(self.rest.len())));
        self.rest = rest;
        Ok(text.trim_end().into())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::parse;

    #[test]
    fn lists_objects_and_quotes_are_read() {
        for (text, value) in [
            ("a=b", json!({ "a": "b" })),
            ("a=", json!({ "a": "" })),
            ("a=b,c,d=e f", json!({ "a": ["b", "c"], "d": "e f" })),
            ("a=[b, c],d=[]", json!({ "a": ["b", "c"], "d": [] })),
            ("a=[{b=1/2,c='x,y'}],d=é", json!({ "a": [{ "b": "1/2", "c": "x,y" }], "d": "é" })),
        ] {
            assert_eq!(parse(text), Ok(value), "{text}");
        }
    }

    #[test]
    fn an_error_shows_its_place() {
        assert_eq!(parse("ab").unwrap_err(), "Expected: '=', received: 'EOF' for input:\n ab\n  ^");
        for text in ["", "é", "a=[b", "a={b=c", "a=[b]c", &format!("a={}", "[".repeat(100_000))] {
            assert!(parse(text).is_err(), "{text}");
        }
    }
}
