//! Parses `[[ ... ]]`.

use super::{
    ParseResult, Parser, Version,
    lexer::WordKind,
    syntax::{Condition, Connective},
};

/// The letter of each unary operator, such as `-f`.
const UNARY_LETTERS: &[u8] = b"abcdefghknoprstuvwxzGLNORS";

const BINARY_OPERATORS: [&str; 15] = [
    "=", "==", "!=", "=~", "<", ">", "-eq", "-ne", "-lt", "-le", "-gt", "-ge", "-nt", "-ot", "-ef",
];

impl Parser<'_> {
    /// Parses everything after `[[`.
    pub(super) fn condition(&mut self) -> ParseResult<Condition> {
        self.condition_through("]]")
            .map_err(|error| error.inside("[[ … ]]"))
    }

    fn condition_through(&mut self, end: &str) -> ParseResult<Condition> {
        let mut alternatives = Vec::new();
        while alternatives.is_empty() || self.eat("||") {
            let mut terms = Vec::new();
            while terms.is_empty() || self.eat("&&") {
                terms.push(self.nested(Self::term)?);
                self.skip_newlines();
            }
            alternatives.push(Condition::Joined(Connective::And, terms));
        }
        self.expect(end)?;
        Ok(Condition::Joined(Connective::Or, alternatives))
    }

    fn term(&mut self) -> ParseResult<Condition> {
        self.skip_newlines();
        let mut is_negated = false;
        while self.eat("!") {
            // In Bash 4.2, a second `!` doesn't cancel the first.
            is_negated = !is_negated || self.version == Version::V4_2;
            self.skip_newlines();
        }
        if self.cursor.at("!(") {
            self.reject("!( without a space inside [[ … ]]");
        }
        let term = if self.eat("(") {
            self.condition_through(")")?
        } else {
            Condition::Test(self.test()?)
        };
        Ok(if is_negated {
            Condition::Not(Box::new(term))
        } else {
            term
        })
    }

    fn test(&mut self) -> ParseResult<Vec<String>> {
        let first = self.operand(WordKind::Plain)?;
        if self.is_unary_operator(&first) {
            return Ok(vec![first, self.operand(WordKind::Plain)?]);
        }
        if self.at_any(&["]]", "&&", "||", ")"]) {
            return Ok(vec!["-n".to_owned(), first]);
        }
        let Some(operator) = BINARY_OPERATORS.into_iter().find(|it| self.eat(it)) else {
            return Err(self.unexpected());
        };
        let kind = match operator {
            "=" | "==" | "!=" => WordKind::Pattern,
            "=~" => WordKind::Regex,
            _ => WordKind::Plain,
        };
        Ok(vec![first, operator.to_owned(), self.operand(kind)?])
    }

    fn is_unary_operator(&self, word: &str) -> bool {
        match word.as_bytes() {
            b"-R" => self.version == Version::V5_2,
            [b'-', letter] => UNARY_LETTERS.contains(letter),
            _ => false,
        }
    }

    fn operand(&mut self, kind: WordKind) -> ParseResult<String> {
        if self.at("]]") {
            return Err(self.unexpected());
        }
        self.expect_word(kind)
    }
}
