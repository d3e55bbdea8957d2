//! Expands an arithmetic expression before it's evaluated. In Bash 4.2, what quotes mean depends on
//! where the expression appears.

use super::{Expander, Halt};
use crate::shell::{
    arithmetic,
    bash::{Version, parser::scanner::units},
};

impl Expander<'_, '_> {
    /// Expands an arithmetic expression as if it were in double quotes, then evaluates it.
    pub fn expand_arithmetic(&mut self, expression: &str) -> Result<i64, Halt> {
        let text = self.arithmetic_text(expression)?;
        arithmetic::evaluate(&text, self)
    }

    /// Evaluates `((...))` or a subscript, where Bash 4.2 also removes single quotes.
    pub fn arithmetic_command(&mut self, expression: &str) -> Result<i64, Halt> {
        let mut text = self.arithmetic_text(expression)?;
        if text.contains("\\]") {
            self.version()
                .reject_if_4_2("a key that ends with a backslash")?;
        }
        if units(expression).any(|(_, unit)| unit.starts_with('\\')) {
            self.version().reject_if_4_2("a backslash in arithmetic")?;
        }
        if self.version() == Version::V4_2 && expression.contains('\'') {
            text.retain(|character| character != '\'');
        }
        arithmetic::evaluate(&text, self)
    }

    /// Evaluates `$((...))` or a bound in `${name:offset:length}`, where Bash 4.2 allows double
    /// quotes only in a subscript.
    pub(super) fn arithmetic_in_word(&mut self, expression: &str) -> Result<i64, Halt> {
        if self.version() == Version::V5_2 || !expression.contains('"') {
            return self.expand_arithmetic(expression);
        }
        let text = self.expand_here_document(expression)?;
        match find_quote_outside_subscripts(&text) {
            Some(index) => Err(Halt::Error(format!(
                "{}: syntax error: operand expected (error token is \"{}\")",
                text.trim_start(),
                &text[index..]
            ))),
            None => arithmetic::evaluate(&text.replace('"', ""), self),
        }
    }

    fn arithmetic_text(&mut self, expression: &str) -> Result<String, Halt> {
        if has_dollar_quotes(expression) {
            return Err(Halt::Unsupported(
                "$'…' and $\"…\" in arithmetic".to_owned(),
            ));
        }
        self.expand_string(&format!("\"{expression}\""))
    }
}

/// Returns `true` if there's a `$'...'` or `$"..."` that isn't inside a command substitution.
fn has_dollar_quotes(expression: &str) -> bool {
    units(expression)
        .any(|(index, _)| matches!(expression.as_bytes()[index..], [b'$', b'\'' | b'"', ..]))
}

fn find_quote_outside_subscripts(text: &str) -> Option<usize> {
    let mut depth = 0_usize;
    for (index, character) in text.char_indices() {
        match character {
            '[' => depth += 1,
            ']' => depth = depth.saturating_sub(1),
            '"' if depth == 0 => return Some(index),
            _ => {}
        }
    }
    None
}
