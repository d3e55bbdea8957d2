//! Terms, which are the values and calls that a path such as `.a[0]` can follow.

use jaq_core::path::{Opt, Part, Path};

use super::{
    Kind, ParseResult, Parser, Term, Unwind, Version, literals::plain_string, split_token,
};

impl<'t> Parser<'t> {
    pub(super) fn term(&mut self) -> ParseResult<Term<'t>> {
        let head = if self.at_field() {
            Term::Id
        } else {
            self.primary()?
        };
        let mut parts = Vec::new();
        while let Some(part) = self.path_part()? {
            let optional = if self.eat("?") {
                Opt::Optional
            } else {
                Opt::Essential
            };
            parts.push((part, optional));
        }
        Ok(if parts.is_empty() {
            head
        } else {
            Term::Path(Box::new(head), Path(parts))
        })
    }

    /// Returns `true` if `.name` or `."name"` comes next.
    fn at_field(&self) -> bool {
        self.token.kind == Kind::Field
            || (self.token.text == "." && split_token(self.rest, self.version).0.starts_string())
    }

    fn primary(&mut self) -> ParseResult<Term<'t>> {
        match self.token.kind {
            Kind::Number if self.token.text.parse::<f64>().is_ok() => Ok(Term::Num(self.advance())),
            Kind::Number => Err(Unwind::Compile("Invalid numeric literal".to_owned())),
            Kind::Variable => self.variable().map(Term::Var),
            Kind::Identifier => self.call(),
            Kind::Format if split_token(self.rest, self.version).0.text != "\"" => {
                Ok(Term::Call(self.advance(), Vec::new()))
            }
            _ if self.token.starts_string() => self.string(),
            _ => self.punctuation_or_keyword_term(),
        }
    }

    fn punctuation_or_keyword_term(&mut self) -> ParseResult<Term<'t>> {
        let parse: fn(&mut Self) -> ParseResult<Term<'t>> = match self.token.text {
            "." => |_| Ok(Term::Id),
            ".." => |_| Ok(Term::Recurse),
            "(" => |parser| parser.expression_until(")"),
            "[" => |parser| Ok(Term::Arr(parser.optional_expression("]")?.map(Box::new))),
            "{" => Self::object,
            "break" => |parser| parser.variable().map(Term::Break),
            _ => return self.unexpected(),
        };
        self.advance();
        parse(self)
    }

    fn call(&mut self) -> ParseResult<Term<'t>> {
        let name = self.advance();
        let arguments = if self.eat("(") {
            self.list(";", ")", Self::expression)?
        } else {
            Vec::new()
        };
        Ok(Term::Call(name, arguments))
    }

    fn path_part(&mut self) -> ParseResult<Option<Part<Term<'t>>>> {
        if self.token.kind == Kind::Field {
            return Ok(Some(Part::Index(plain_string(&self.advance()[1..]))));
        }
        // jq 1.7.1 allows a period before a bracket, as in `.a.[0]`, except in a slice.
        let has_period = self.eat(".");
        if has_period && (self.version == Version::V1_5 || self.token.text != "[") {
            return Ok(Some(Part::Index(self.string()?)));
        }
        if !self.eat("[") {
            return Ok(None);
        }

        if self.eat("]") {
            return Ok(Some(Part::Range(None, None)));
        }
        if !has_period && self.eat(":") {
            return Ok(Some(Part::Range(None, Some(self.expression_until("]")?))));
        }
        let first = self.expression()?;
        if !has_period && self.eat(":") {
            return Ok(Some(Part::Range(
                Some(first),
                self.optional_expression("]")?,
            )));
        }
        self.expect("]")?;
        Ok(Some(Part::Index(first)))
    }

    fn optional_expression(&mut self, close: &str) -> ParseResult<Option<Term<'t>>> {
        if self.eat(close) {
            Ok(None)
        } else {
            self.expression_until(close).map(Some)
        }
    }
}
