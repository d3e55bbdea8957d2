//! Parses a JMESPath expression into a tree by operator precedence.
//!
//! Paths, pipes, and repeated operators (`a || b || c`) are stored as flat lists, so a long
//! expression doesn't produce a deep tree.

use serde_json::Value;

use super::{
    DEPTH_MAX, Error,
    lexer::{self, Comparison, Kind, Token},
    python,
};

/// A node in a JMESPath syntax tree. Evaluating it maps an input value to a result.
#[derive(Debug)]
pub(super) enum Node {
    Current,
    Literal(Value),
    Field(String),
    Index(i64),
    /// A list slice, `[start:stop:step]`. Each part is optional.
    Slice([Option<i64>; 3]),
    /// `[]`, which flattens one level of nested lists.
    Flatten,
    /// The `*` wildcard, which returns an object's values as a list.
    Values,
    /// A projection: applies `each` to every list item that meets `condition`, dropping nulls.
    Project {
        condition: Option<Box<Node>>,
        each: Box<Node>,
    },
    /// A path or pipe, such as `a.b` or `a | b`. Each step's result is the next step's input.
    Chain(Vec<Node>),
    List(Vec<Node>),
    Object(Vec<(String, Node)>),
    Or(Vec<Node>),
    And(Vec<Node>),
    Not(Box<Node>),
    /// A chain of comparisons. Holds the first operand, then `(operator, operand)` pairs. It's
    /// evaluated from left to right, so `a == b == c` means `(a == b) == c`.
    Compare(Box<Node>, Vec<(Comparison, Node)>),
    Call(String, Vec<Node>),
    /// An `&expression` argument, which is passed unevaluated to a function such as `sort_by`.
    Reference(Box<Node>),
}

impl Node {
    fn then(self, step: Self) -> Self {
        let mut steps = match self {
            Self::Chain(steps) => steps,
            first => vec![first],
        };
        steps.push(step);
        Self::Chain(steps)
    }

    fn ends_with_index(&self) -> bool {
        let Self::Chain(steps) = self else {
            return false;
        };
        matches!(steps.last(), Some(Self::Index(_) | Self::Slice(_)))
    }
}

/// Returns how tightly a token binds to the expression on its left.
fn precedence(kind: Kind) -> u8 {
    match kind {
        Kind::Pipe => 1,
        Kind::Or => 2,
        Kind::And => 3,
        Kind::Compare(_) => 4,
        Kind::Flatten => 5,
        Kind::Star => 6,
        Kind::Filter => 7,
        Kind::Dot => 8,
        Kind::Not => 9,
        Kind::OpenBrace => 10,
        Kind::OpenBracket => 11,
        Kind::OpenParen => 12,
        _ => 0,
    }
}

pub(super) fn parse(text: &str) -> Result<Node, Error> {
    if text.is_empty() {
        return Err(Error::Raised(
            "Invalid JMESPath expression: cannot be empty.".to_owned(),
        ));
    }
    let tokens = lexer::tokenize(text)?;
    let mut parser = Parser {
        text,
        tokens: &tokens,
        position: 0,
        depth: 0,
    };
    let root = parser.expression(0)?;
    let next = parser.peek();
    if next.kind != Kind::End {
        return Err(parser.error(
            next,
            &format!("Unexpected token: {}", python::str(&next.value)),
        ));
    }
    Ok(root)
}

struct Parser<'a> {
    text: &'a str,
    tokens: &'a [Token],
    position: usize,
    depth: usize,
}

impl<'a> Parser<'a> {
    /// Parses an expression, stopping at the first operator whose precedence is `floor` or lower.
    fn expression(&mut self, floor: u8) -> Result<Node, Error> {
        if self.depth == DEPTH_MAX {
            return Err(Error::too_deep());
        }
        self.depth += 1;
        let mut left = self.operand()?;
        while precedence(self.peek().kind) > floor {
            left = self.operator(left)?;
        }
        self.depth -= 1;
        Ok(left)
    }

    /// Parses an expression's first term, such as an identifier, a literal, or a prefix operator
    /// with its operand.
    fn operand(&mut self) -> Result<Node, Error> {
        let token = self.advance();
        match token.kind {
            Kind::QuotedIdentifier if self.peek().kind == Kind::OpenParen => {
                let paren = Token {
                    start: 0,
                    ..self.peek().clone()
                };
                Err(self.error(&paren, "Quoted identifier not allowed for function names."))
            }
            Kind::Identifier | Kind::QuotedIdentifier => Ok(Node::Field(python::str(&token.value))),
            Kind::Literal => Ok(Node::Literal(token.value.clone())),
            Kind::Current => Ok(Node::Current),
            Kind::Star => self.projection(Node::Values, None, Kind::Star),
            Kind::Flatten => self.projection(Node::Flatten, None, Kind::Flatten),
            Kind::Filter => self.filter(Node::Current),
            Kind::OpenBrace => self.object(),
            Kind::OpenBracket => match (self.peek().kind, self.peek_at(1).kind) {
                (Kind::Number | Kind::Colon, _) | (Kind::Star, Kind::CloseBracket) => {
                    self.brackets(Node::Current)
                }
                _ => self.list(),
            },
            Kind::OpenParen => self.enclosed(Kind::CloseParen),
            Kind::Not => self
                .expression(precedence(Kind::Not))
                .map(Box::new)
                .map(Node::Not),
            Kind::Reference => self.expression(0).map(Box::new).map(Node::Reference),
            Kind::End => Err(self.incomplete()),
            _ => Err(self.error(token, "invalid token")),
        }
    }

    /// Parses the operator that follows `left`, along with its right side.
    fn operator(&mut self, left: Node) -> Result<Node, Error> {
        let token = self.advance();
        match token.kind {
            Kind::Dot if self.accept(Kind::Star) => {
                self.projection(left.then(Node::Values), None, Kind::Dot)
            }
            Kind::Dot => self.after_dot(Kind::Dot).map(|right| left.then(right)),
            Kind::Pipe => self
                .expression(precedence(Kind::Pipe))
                .map(|right| left.then(right)),
            Kind::Or | Kind::And => self.logical(left, token.kind),
            Kind::Compare(_) => self.comparisons(left, token.kind),
            Kind::Flatten => self.projection(left.then(Node::Flatten), None, Kind::Flatten),
            Kind::Filter => self.filter(left),
            Kind::OpenBracket => self.brackets(left),
            Kind::OpenParen => self.call(left),
            _ => Err(self.error(token, "invalid token")),
        }
    }

    fn logical(&mut self, left: Node, operator: Kind) -> Result<Node, Error> {
        let mut operands = vec![left, self.expression(precedence(operator))?];
        while self.accept(operator) {
            operands.push(self.expression(precedence(operator))?);
        }
        Ok(if operator == Kind::Or {
            Node::Or(operands)
        } else {
            Node::And(operands)
        })
    }

    fn comparisons(&mut self, left: Node, mut operator: Kind) -> Result<Node, Error> {
        let mut rest = Vec::new();
        while let Kind::Compare(comparison) = operator {
            rest.push((comparison, self.expression(precedence(operator))?));
            operator = self.peek().kind;
            if matches!(operator, Kind::Compare(_)) {
                self.advance();
            }
        }
        Ok(Node::Compare(Box::new(left), rest))
    }

    fn enclosed(&mut self, closing: Kind) -> Result<Node, Error> {
        let inner = self.expression(0)?;
        self.expect(closing)?;
        Ok(inner)
    }

    fn filter(&mut self, left: Node) -> Result<Node, Error> {
        let condition = self.enclosed(Kind::CloseBracket)?;
        self.projection(left, Some(Box::new(condition)), Kind::Filter)
    }

    /// Parses the right side of a projection over `list`, such as `.Name` in `Tags[*].Name`. The
    /// precedence of the `opener` token determines where the right side ends.
    fn projection(
        &mut self,
        list: Node,
        condition: Option<Box<Node>>,
        opener: Kind,
    ) -> Result<Node, Error> {
        let next = self.peek();
        let each = match next.kind {
            kind if precedence(kind) <= precedence(Kind::Flatten) => Node::Current,
            Kind::OpenBracket | Kind::Filter => self.expression(precedence(opener))?,
            Kind::Dot => {
                self.advance();
                self.after_dot(opener)?
            }
            _ => return Err(self.error(next, "syntax error")),
        };
        Ok(list.then(Node::Project {
            condition,
            each: Box::new(each),
        }))
    }

    fn after_dot(&mut self, opener: Kind) -> Result<Node, Error> {
        let next = self.peek();
        if matches!(
            next.kind,
            Kind::Identifier | Kind::QuotedIdentifier | Kind::Star
        ) {
            self.expression(precedence(opener))
        } else if self.accept(Kind::OpenBracket) {
            self.list()
        } else if self.accept(Kind::OpenBrace) {
            self.object()
        } else {
            let expected = "['quoted_identifier', 'unquoted_identifier', 'lbracket', 'lbrace']";
            Err(self.error(
                next,
                &format!("Expecting: {expected}, got: {}", next.kind.name()),
            ))
        }
    }

    /// Parses an index, a slice, or `[*]`, after the opening bracket.
    fn brackets(&mut self, left: Node) -> Result<Node, Error> {
        match (self.peek().kind, self.peek_at(1).kind) {
            (Kind::Colon, _) | (Kind::Number, Kind::Colon) => {
                let slice = self.slice()?;
                // In the Python library, a slice right after an index doesn't start a projection.
                if left.ends_with_index() {
                    return Ok(left.then(slice));
                }
                self.projection(left.then(slice), None, Kind::Star)
            }
            (Kind::Number, _) => {
                let index = self.advance().value.as_i64().unwrap_or_default();
                self.expect(Kind::CloseBracket)?;
                Ok(left.then(Node::Index(index)))
            }
            _ => {
                self.expect(Kind::Star)?;
                self.expect(Kind::CloseBracket)?;
                self.projection(left, None, Kind::Star)
            }
        }
    }

    fn slice(&mut self) -> Result<Node, Error> {
        let mut parts = [None; 3];
        let mut current = 0;
        loop {
            let token = self.advance();
            match token.kind {
                Kind::CloseBracket => return Ok(Node::Slice(parts)),
                Kind::Colon if current + 1 < parts.len() => current += 1,
                Kind::Number => parts[current] = token.value.as_i64(),
                _ => return Err(self.error(token, "syntax error")),
            }
        }
    }

    fn list(&mut self) -> Result<Node, Error> {
        let mut items = vec![self.expression(0)?];
        while !self.accept(Kind::CloseBracket) {
            self.expect(Kind::Comma)?;
            items.push(self.expression(0)?);
        }
        Ok(Node::List(items))
    }

    /// Parses `{name: expression, ...}` after the opening brace. Commas are optional, as in the
    /// Python library.
    fn object(&mut self) -> Result<Node, Error> {
        let mut members = Vec::new();
        loop {
            let name = self.advance();
            if !matches!(name.kind, Kind::Identifier | Kind::QuotedIdentifier) {
                return Err(self.unexpected(name, "['quoted_identifier', 'unquoted_identifier']"));
            }
            self.expect(Kind::Colon)?;
            members.push((python::str(&name.value), self.expression(0)?));
            if self.accept(Kind::CloseBrace) {
                return Ok(Node::Object(members));
            }
            self.accept(Kind::Comma);
        }
    }

    /// Parses a function's arguments after the opening parenthesis. Commas are optional, as in the
    /// Python library.
    fn call(&mut self, function: Node) -> Result<Node, Error> {
        let Node::Field(name) = function else {
            let before_paren = &self.tokens[self.position.saturating_sub(2)];
            let reason = format!(
                "Invalid function name '{}'",
                python::str(&before_paren.value)
            );
            return Err(self.error(before_paren, &reason));
        };
        let mut arguments = Vec::new();
        while !self.accept(Kind::CloseParen) {
            arguments.push(self.expression(0)?);
            self.accept(Kind::Comma);
        }
        Ok(Node::Call(name, arguments))
    }

    fn peek(&self) -> &'a Token {
        self.peek_at(0)
    }

    fn peek_at(&self, offset: usize) -> &'a Token {
        &self.tokens[(self.position + offset).min(self.tokens.len() - 1)]
    }

    fn advance(&mut self) -> &'a Token {
        let token = self.peek();
        self.position += 1;
        token
    }

    /// Consumes the next token if it matches `kind`. Returns `true` if it did.
    fn accept(&mut self, kind: Kind) -> bool {
        let is_next = self.peek().kind == kind;
        if is_next {
            self.position += 1;
        }
        is_next
    }

    fn expect(&mut self, kind: Kind) -> Result<(), Error> {
        if self.accept(kind) {
            Ok(())
        } else {
            Err(self.unexpected(self.peek(), kind.name()))
        }
    }

    fn unexpected(&self, token: &Token, expected: &str) -> Error {
        if token.kind == Kind::End {
            return self.incomplete();
        }
        self.error(
            token,
            &format!("Expecting: {expected}, got: {}", token.kind.name()),
        )
    }

    fn incomplete(&self) -> Error {
        let pointer = self.pointer(self.text.chars().count());
        Error::Raised(format!(
            "Invalid jmespath expression: Incomplete expression:\n{pointer}"
        ))
    }

    fn error(&self, token: &Token, reason: &str) -> Error {
        let column = self.text[..token.start].chars().count();
        Error::Raised(format!(
            "{reason}: Parse error at column {column}, token \"{}\" ({}), for expression:\n{}",
            python::str(&token.value),
            token.kind.name().to_uppercase(),
            self.pointer(column)
        ))
    }

    /// Returns the expression in quotes, followed by a line with a caret under `column`.
    fn pointer(&self, column: usize) -> String {
        format!("\"{}\"\n {}^", self.text, " ".repeat(column))
    }
}
