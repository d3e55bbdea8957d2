//! Expands an arithmetic expression before it's evaluated. In Bash 4.2, what quotes mean depends on
//! where the expression appears.
//!
//! Subscripts are expanded again during evaluation, which is why `let 'counts[$name]++'` works. Bash
//! 5.2 escapes the result of the first expansion to protect it from the second. Bash 4.2 doesn't.

use super::{Expander, Halt, within_limit};
use crate::shell::bash::{
    Key, Version, arithmetic,
    parser::scanner::{split_at_close, units},
};

impl Expander<'_, '_> {
    /// Expands the expression in `((...))` or an index, where Bash 4.2 also honors single quotes and
    /// backslashes.
    pub(crate) fn expand_arithmetic_command(&mut self, expression: &str) -> Result<String, Halt> {
        match self.version() {
            Version::V4_2 => self.expand_as_unquoted(expression),
            Version::V5_2 => self.expand_arithmetic(expression),
        }
    }

    /// Expands an operand of `-v` or a numeric comparison in `[[...]]`.
    pub(crate) fn expand_test_operand(&mut self, word: &str) -> Result<String, Halt> {
        self.expand_around_subscripts(word, Self::expand_string)
    }

    /// Calls `expand` on a subscript while its expression is being evaluated. If the subscript is out
    /// of range, this prints an error and returns `None`, and evaluation continues.
    pub(crate) fn arithmetic_key(
        &mut self,
        name: &str,
        subscript: &str,
        expand: fn(&mut Self, &str, &str) -> Result<Key, Halt>,
    ) -> Result<Option<Key>, Halt> {
        if subscript.is_empty() && !self.is_associative(name) {
            return Err(Halt::unsupported("an empty subscript in arithmetic"));
        }
        let is_special = match subscript.trim() {
            "@" | "*" => self.version() == Version::V4_2 || !self.is_associative(name),
            "" if self.is_associative(name) => self.shell.bash.exits_on_error(),
            "" => self.version() == Version::V4_2,
            other => other.starts_with('~'),
        };
        if is_special {
            self.warn(&format!("the subscript [{subscript}] in arithmetic"));
        }
        // Part of the expression has already run, so the step can't restart for a substitution.
        let can_restart = std::mem::replace(&mut self.can_restart, false);
        let key = self.nested(|expander| expand(expander, name, subscript));
        self.can_restart = can_restart;
        self.report_bad_subscript(key)
    }

    /// Evaluates `$((...))` or a bound in `${name:offset:length}`, where Bash 4.2 allows double
    /// quotes only in a subscript.
    pub(super) fn arithmetic_in_word(&mut self, expression: &str) -> Result<i64, Halt> {
        if self.version() == Version::V5_2 || !expression.contains('"') {
            return arithmetic::evaluate(&self.expand_arithmetic(expression)?, self);
        }
        let text = self.expand_here_document(expression)?;
        match find_quote_outside_subscripts(&text) {
            Some(index) => Err(Halt::Error(format!(
                "{}: syntax error: operand expected (error token is \"{}\")",
                text.trim_start(),
                &text[index..]
            ))),
            None => arithmetic::evaluate(&text, self),
        }
    }

    fn expand_arithmetic(&mut self, expression: &str) -> Result<String, Halt> {
        reject_dollar_quotes(expression)?;
        // If there's nothing to expand, Bash only removes double quotes.
        if expression.contains(['$', '`', '~']) {
            self.expand_around_subscripts(expression, Self::expand_as_quoted)
        } else {
            self.expand_as_quoted(expression)
        }
    }

    /// Expands `expression` with `expand`, except for the subscripts that Bash 5.2 protects.
    fn expand_around_subscripts(
        &mut self,
        expression: &str,
        expand: fn(&mut Self, &str) -> Result<String, Halt>,
    ) -> Result<String, Halt> {
        let mut text = String::new();
        let mut rest = expression;
        while self.version() == Version::V5_2
            && let Some((start, unit)) =
                units(rest).find(|(_, unit)| unit.starts_with(['[', '"']) && unit.contains('['))
        {
            let (before, after) = (&rest[..start], &rest[start + unit.len()..]);
            if let Some(quoted) = unit.strip_prefix('"').and_then(|it| it.strip_suffix('"')) {
                text += &expand(self, before)?;
                text += &self.expand_around_subscripts(quoted, Self::expand_as_quoted)?;
                rest = after;
            } else if let Some((subscript, after)) = split_at_close(after, "[", "]") {
                text += &expand(self, before)?;
                text += &format!(
                    "[{}]",
                    escape_subscript(&self.expand_as_unquoted(subscript)?)
                );
                rest = after;
            } else {
                break;
            }
            text = within_limit(text)?;
        }
        within_limit(text + &expand(self, rest)?)
    }

    /// Like [`Self::expand_string`], but `~` and `<(` are left for the evaluator.
    fn expand_as_unquoted(&mut self, expression: &str) -> Result<String, Halt> {
        reject_dollar_quotes(expression)?;
        self.expand_with_quotes(expression, &['"', '\'', '\\'])
    }

    fn expand_as_quoted(&mut self, expression: &str) -> Result<String, Halt> {
        self.expand_with_quotes(expression, &['"'])
    }

    /// Expands `expression` as if it were in double quotes, except that `quotes` work as usual.
    fn expand_with_quotes(&mut self, expression: &str, quotes: &[char]) -> Result<String, Halt> {
        let mut word = String::from('"');
        for (_, unit) in units(expression) {
            if unit.starts_with(quotes) {
                word.extend(["\"", unit, "\""]);
            } else {
                word += unit;
            }
        }
        word.push('"');
        self.expand_string(&word)
    }
}

/// Fails if there's a `$'...'` or `$"..."` that isn't inside a command substitution.
fn reject_dollar_quotes(expression: &str) -> Result<(), Halt> {
    if units(expression)
        .any(|(index, _)| matches!(expression.as_bytes()[index..], [b'$', b'\'' | b'"', ..]))
    {
        return Err(Halt::unsupported("$'…' and $\"…\" in arithmetic"));
    }
    Ok(())
}

/// Bash 5.2.15 escapes brackets even in an index, so `$((a[b[$i]]))` is a syntax error.
pub(crate) fn escape_subscript(subscript: &str) -> String {
    let mut escaped = String::new();
    for character in subscript.chars() {
        if r#"$`\"'~[]"#.contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

fn find_quote_outside_subscripts(text: &str) -> Option<usize> {
    let mut rest = text;
    loop {
        rest = &rest[rest.find(['"', '['])?..];
        match rest.strip_prefix('[') {
            Some(subscript) => rest = split_at_close(subscript, "[", "]")?.1,
            None => return Some(text.len() - rest.len()),
        }
    }
}
