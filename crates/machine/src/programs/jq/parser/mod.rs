//! Parses a filter into `jaq-core`'s syntax tree, using the grammar of the simulated jq release.
//!
//! `jaq-core` has a parser too, but it groups `.a // .b = 1` and `.a + .b as $x | …` differently, and
//! it accepts filters that these releases reject, such as `{total: .a + 1}`.

mod expressions;
mod lexer;
mod literals;
mod terms;

use jaq_core::load::parse::Def;

use self::lexer::{Kind, Token, is_keyword, split_token};
use super::{
    filter::{Term, Unwind},
    version::Version,
};

/// The maximum length of a filter, in bytes.
const MAX_FILTER_LEN: usize = 1000;

/// The maximum nesting depth of a filter, which keeps the parser from overflowing the stack.
pub(crate) const MAX_NESTING: usize = 60;

const TOO_COMPLEX: &str = "jq filters this long or complex";

type ParseResult<T> = Result<T, Unwind>;

/// Parses a whole filter.
///
/// # Errors
/// Returns [`Unwind::Error`] for a syntax error, [`Unwind::Compile`] for an invalid literal, or
/// [`Unwind::Unsupported`] if the filter exceeds a limit or uses syntax that isn't simulated.
pub(crate) fn parse_filter(source: &str, version: Version) -> ParseResult<Term<'_>> {
    if source.len() > MAX_FILTER_LEN {
        return unsupported(TOO_COMPLEX);
    }
    let mut parser = Parser::new(source, version);
    if matches!(parser.token.text, "import" | "include" | "module") {
        return unsupported("modules in jq");
    }
    let functions = parser.definitions()?;
    let term = match (parser.token.kind, version) {
        (Kind::End, Version::V1_5) => Term::Id,
        (Kind::End, Version::V1_7) => {
            return Err(Unwind::Compile(
                r#"Top-level program not given (try ".")"#.to_owned(),
            ));
        }
        _ => parser.expression()?,
    };
    parser.expect_end()?;
    Ok(if functions.is_empty() {
        term
    } else {
        Term::Def(functions, Box::new(term))
    })
}

/// Parses a prelude, which has only `def` statements.
///
/// # Errors
/// Fails if there's a syntax error.
pub(crate) fn parse_definitions(source: &str) -> ParseResult<Vec<Def<&str>>> {
    let mut parser = Parser::new(source, Version::V1_7);
    let functions = parser.definitions()?;
    parser.expect_end()?;
    Ok(functions)
}

struct Parser<'t> {
    /// The next token to consume.
    token: Token<'t>,
    /// The text after `token`.
    rest: &'t str,
    version: Version,
    depth: usize,
}

impl<'t> Parser<'t> {
    fn new(source: &'t str, version: Version) -> Self {
        let (token, rest) = split_token(source, version);
        Self {
            token,
            rest,
            version,
            depth: 0,
        }
    }

    /// Consumes a token and returns its text.
    fn advance(&mut self) -> &'t str {
        let text = self.token.text;
        (self.token, self.rest) = split_token(self.rest, self.version);
        text
    }

    fn eat(&mut self, text: &str) -> bool {
        let is_next = self.token.text == text;
        if is_next {
            self.advance();
        }
        is_next
    }

    fn expect(&mut self, text: &str) -> ParseResult<()> {
        if self.eat(text) {
            Ok(())
        } else {
            self.unexpected()
        }
    }

    fn expect_kind(&mut self, kind: Kind) -> ParseResult<&'t str> {
        if self.token.kind == kind {
            Ok(self.advance())
        } else {
            self.unexpected()
        }
    }

    fn expect_end(&self) -> ParseResult<()> {
        if self.token.kind == Kind::End {
            Ok(())
        } else {
            self.expected("$end")
        }
    }

    /// Reads a variable's name, including the `$`. In jq 1.5, it can't be a keyword such as `label`.
    fn variable(&mut self) -> ParseResult<&'t str> {
        let name = self.expect_kind(Kind::Variable)?;
        if name == "$__loc__" {
            return unsupported("$__loc__ in jq");
        }
        if self.version == Version::V1_5 && is_keyword(&name[1..]) {
            return syntax_error(&format!("{}, expecting IDENT or __loc__", &name[1..]));
        }
        Ok(name)
    }

    /// Reads one or more items, followed by `close`.
    fn list<T>(
        &mut self,
        separator: &str,
        close: &str,
        item: fn(&mut Self) -> ParseResult<T>,
    ) -> ParseResult<Vec<T>> {
        let mut items = vec![item(self)?];
        while self.eat(separator) {
            items.push(item(self)?);
        }
        self.expect(close)?;
        Ok(items)
    }

    fn nested<T>(&mut self, parse: fn(&mut Self) -> ParseResult<T>) -> ParseResult<T> {
        if self.depth > MAX_NESTING {
            return unsupported(TOO_COMPLEX);
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    fn unexpected<T>(&self) -> ParseResult<T> {
        if self.token.text == "$" && self.rest.starts_with(char::is_whitespace) {
            return unsupported("a space after $ in jq");
        }
        syntax_error(&self.token.name())
    }

    fn expected<T>(&self, name: &str) -> ParseResult<T> {
        syntax_error(&format!("{}, expecting {name}", self.token.name()))
    }
}

fn syntax_error<T>(found: &str) -> ParseResult<T> {
    Err(format!("syntax error, unexpected {found}").into())
}

fn unsupported<T>(feature: &str) -> ParseResult<T> {
    Err(Unwind::Unsupported(feature.to_owned()))
}
