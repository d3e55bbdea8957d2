//! Strings, objects, and the destructuring patterns that resemble arrays and objects.

use jaq_core::load::{
    lex::StrPart,
    parse::{BinaryOp, Pattern},
};

use super::{Kind, ParseResult, Parser, Term, Unwind, Version, syntax_error, unsupported};

/// The possible lengths of an escape sequence: `\n`, `\u00e9`, or a surrogate pair.
const ESCAPE_LENGTHS: [usize; 3] = [2, 6, 12];

pub(crate) fn plain_string(text: &str) -> Term<'_> {
    Term::Str(None, vec![StrPart::Str(text)])
}

impl<'t> Parser<'t> {
    pub(super) fn string(&mut self) -> ParseResult<Term<'t>> {
        let format = (self.token.kind == Kind::Format).then(|| self.advance());
        if self.token.text != "\"" {
            return self.expected("FORMAT or QQSTRING_START");
        }
        let mut parts = Vec::new();
        while !self.rest.starts_with('"') {
            parts.push(self.string_part()?);
        }
        self.rest = &self.rest[1..];
        self.advance();
        Ok(Term::Str(format, parts))
    }

    /// Reads text, an escape sequence, or an interpolation from the start of `rest`.
    fn string_part(&mut self) -> ParseResult<StrPart<&'t str, Term<'t>>> {
        if let Some(expression) = self.rest.strip_prefix(r"\(") {
            self.rest = expression;
            self.advance();
            let term = self.expression()?;
            // Don't advance past the `)`, because what follows it isn't a token.
            return if self.token.text == ")" {
                Ok(StrPart::Term(term))
            } else {
                self.unexpected()
            };
        }
        match self.rest.find(['"', '\\']) {
            None => syntax_error("$end"),
            Some(0) => self.escape().map(StrPart::Char),
            Some(end) => {
                let (text, rest) = self.rest.split_at(end);
                self.rest = rest;
                Ok(StrPart::Str(text))
            }
        }
    }

    fn escape(&mut self) -> ParseResult<char> {
        for length in ESCAPE_LENGTHS {
            if let Some((escape, rest)) = self.rest.split_at_checked(length)
                && let Ok(character) = serde_json::from_str(&format!("\"{escape}\""))
            {
                self.rest = rest;
                return Ok(character);
            }
        }
        if self.rest.starts_with(r"\u") {
            return unsupported(r"a malformed \u escape in jq");
        }
        Err(Unwind::Compile("Invalid escape".to_owned()))
    }

    /// Reads an object, starting after the `{`.
    pub(super) fn object(&mut self) -> ParseResult<Term<'t>> {
        let mut entries = Vec::new();
        while !self.eat("}") {
            entries.push(self.entry()?);
            if !self.eat(",") && self.token.text != "}" {
                return self.expected("'}'");
            }
        }
        Ok(Term::Obj(entries))
    }

    fn entry(&mut self) -> ParseResult<(Term<'t>, Option<Term<'t>>)> {
        let is_1_5 = self.version == Version::V1_5;
        let needs_value = self.token.text == "(" || (is_1_5 && self.token.kind == Kind::Keyword);
        let allows_value = !is_1_5 || self.token.kind != Kind::Variable;
        let key = self.key()?;
        if allows_value && self.eat(":") {
            Ok((key, Some(self.nested(Self::entry_value)?)))
        } else if needs_value {
            self.expected("':'")
        } else {
            Ok((key, None))
        }
    }

    fn key(&mut self) -> ParseResult<Term<'t>> {
        match self.token.kind {
            Kind::Identifier | Kind::Keyword => Ok(plain_string(self.advance())),
            Kind::Variable => self.variable().map(Term::Var),
            _ if self.token.starts_string() => self.string(),
            _ => {
                self.expect("(")?;
                let key = self.expression_until(")")?;
                check_key(&key, self.version)?;
                Ok(key)
            }
        }
    }

    /// Reads a value in an object. Only `|` and negation can appear there without parentheses.
    fn entry_value(&mut self) -> ParseResult<Term<'t>> {
        let left = self.signed_term()?;
        if !self.eat("|") {
            return Ok(left);
        }
        let right = self.nested(Self::entry_value)?;
        Ok(Term::BinOp(
            Box::new(left),
            BinaryOp::Pipe(None),
            Box::new(right),
        ))
    }

    fn signed_term(&mut self) -> ParseResult<Term<'t>> {
        if self.eat("-") {
            Ok(Term::Neg(Box::new(self.nested(Self::signed_term)?)))
        } else {
            self.term()
        }
    }

    pub(super) fn pattern(&mut self) -> ParseResult<Pattern<&'t str>> {
        self.nested(|parser| {
            if parser.eat("[") {
                parser.list(",", "]", Self::pattern).map(Pattern::Arr)
            } else if parser.eat("{") {
                parser.list(",", "}", Self::pattern_entry).map(Pattern::Obj)
            } else {
                parser.variable().map(Pattern::Var)
            }
        })
    }

    fn pattern_entry(&mut self) -> ParseResult<(Term<'t>, Pattern<&'t str>)> {
        if self.token.kind != Kind::Variable {
            let key = self.key()?;
            self.expect(":")?;
            return Ok((key, self.pattern()?));
        }
        let name = self.variable()?;
        if self.version == Version::V1_7 && self.token.text == ":" {
            return unsupported("patterns such as {$name: PATTERN} in jq");
        }
        Ok((plain_string(&name[1..]), Pattern::Var(name)))
    }
}

/// Real jq evaluates some constant keys while parsing, and 1.5 crashes if one isn't a string.
fn check_key(key: &Term, version: Version) -> ParseResult<()> {
    if let Term::Num(digits) = key
        && version == Version::V1_7
    {
        return Err(Unwind::Compile(format!(
            "Cannot use number ({digits}) as object key"
        )));
    }
    if is_never_string(key) {
        return Err(Unwind::Unsupported(
            "an object key that isn't a string in jq".to_owned(),
        ));
    }
    Ok(())
}

fn is_never_string(term: &Term) -> bool {
    match term {
        Term::Num(_)
        | Term::Arr(_)
        | Term::Obj(_)
        | Term::Neg(_)
        | Term::Call("null" | "true" | "false", _)
        | Term::BinOp(_, BinaryOp::Cmp(_), _) => true,
        Term::BinOp(first, BinaryOp::Pipe(None), last) if matches!(**last, Term::Id) => {
            is_never_string(first)
        }
        Term::BinOp(_, BinaryOp::Pipe(_), last) | Term::Def(_, last) => is_never_string(last),
        Term::BinOp(left, BinaryOp::Math(_), right) => {
            is_never_string(left) && is_never_string(right)
        }
        _ => false,
    }
}
