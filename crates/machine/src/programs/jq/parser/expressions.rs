//! Operators, and the constructs that start with a keyword.

use jaq_core::{
    load::parse::{BinaryOp, Def, Pattern},
    ops::{Cmp, Math},
};

use super::{Kind, ParseResult, Parser, Term, Unwind, Version, unsupported};

/// How tightly an operator binds, from loosest to tightest.
#[derive(Clone, Copy, PartialEq, PartialOrd)]
enum Precedence {
    Lowest,
    Pipe,
    Comma,
    Alternative,
    Assignment,
    Or,
    And,
    Comparison,
    Sum,
    Product,
    Try,
}

impl<'t> Parser<'t> {
    pub(super) fn expression(&mut self) -> ParseResult<Term<'t>> {
        self.expression_above(Precedence::Lowest)
    }

    /// Reads an expression, followed by `close`.
    pub(super) fn expression_until(&mut self, close: &str) -> ParseResult<Term<'t>> {
        let term = self.expression()?;
        self.expect(close)?;
        Ok(term)
    }

    /// Reads an expression, stopping at any operator that doesn't bind more tightly than `outer`.
    fn expression_above(&mut self, outer: Precedence) -> ParseResult<Term<'t>> {
        let mut left = self.nested(Self::operand)?;
        while outer < Precedence::Try && self.eat("?") {
            left = Term::TryCatch(Box::new(left), None);
        }
        while let Some((precedence, operator)) = binary_operator(self.token.text)
            && precedence > outer
        {
            self.advance();
            let right = self.expression_above(match precedence {
                // These two group from right to left.
                Precedence::Pipe => Precedence::Lowest,
                Precedence::Alternative => Precedence::Comma,
                other => other,
            })?;
            left = Term::BinOp(Box::new(left), operator, Box::new(right));
            if self.version == Version::V1_5 {
                check_constant_division(&left)?;
            }

            let is_chained =
                binary_operator(self.token.text).is_some_and(|(next, _)| next == precedence);
            if is_chained && matches!(precedence, Precedence::Assignment | Precedence::Comparison) {
                return self.unexpected();
            }
        }
        Ok(left)
    }

    fn operand(&mut self) -> ParseResult<Term<'t>> {
        match self.token.text {
            "def" => Ok(Term::Def(self.definitions()?, Box::new(self.expression()?))),
            "if" => self.conditional(),
            "try" => self.try_catch(),
            "reduce" | "foreach" => self.fold(),
            "label" => self.label(),
            "-" => {
                self.advance();
                Ok(Term::Neg(Box::new(self.expression_above(Precedence::Sum)?)))
            }
            _ => self.term_or_binding(),
        }
    }

    fn term_or_binding(&mut self) -> ParseResult<Term<'t>> {
        let term = self.term()?;
        if self.token.text != "as" {
            return Ok(term);
        }
        let operator = BinaryOp::Pipe(Some(self.binding()?));
        self.expect("|")?;
        Ok(Term::BinOp(
            Box::new(term),
            operator,
            Box::new(self.expression()?),
        ))
    }

    fn binding(&mut self) -> ParseResult<Pattern<&'t str>> {
        self.expect("as")?;
        let pattern = self.pattern()?;
        if self.token.text == "?//" {
            return unsupported("the ?// operator in jq");
        }
        Ok(pattern)
    }

    pub(super) fn definitions(&mut self) -> ParseResult<Vec<Def<&'t str>>> {
        let mut functions = Vec::new();
        while self.eat("def") {
            let name = self.expect_kind(Kind::Identifier)?;
            let args = if self.eat("(") {
                self.list(";", ")", Self::parameter)?
            } else {
                Vec::new()
            };
            self.expect(":")?;
            let body = self.expression_until(";")?;
            functions.push(Def { name, args, body });
        }
        Ok(functions)
    }

    fn parameter(&mut self) -> ParseResult<&'t str> {
        match self.token.kind {
            Kind::Identifier => Ok(self.advance()),
            _ => self.variable(),
        }
    }

    fn conditional(&mut self) -> ParseResult<Term<'t>> {
        let mut branches = Vec::new();
        while branches.is_empty() || self.token.text == "elif" {
            self.advance();
            branches.push((self.expression_until("then")?, self.expression()?));
        }
        if self.version == Version::V1_7 && self.eat("end") {
            return Ok(Term::IfThenElse(branches, None));
        }
        self.expect("else")?;
        let otherwise = self.expression_until("end")?;
        Ok(Term::IfThenElse(branches, Some(Box::new(otherwise))))
    }

    fn try_catch(&mut self) -> ParseResult<Term<'t>> {
        self.advance();
        let body = self.expression_above(Precedence::Try)?;
        let handler = if self.eat("catch") {
            Some(Box::new(self.expression_above(Precedence::Try)?))
        } else {
            None
        };
        Ok(Term::TryCatch(Box::new(body), handler))
    }

    fn fold(&mut self) -> ParseResult<Term<'t>> {
        let keyword = self.advance();
        let source = self.term()?;
        let pattern = self.binding()?;
        self.expect("(")?;
        let mut arguments = vec![self.expression_until(";")?, self.expression()?];
        if keyword == "foreach" && self.eat(";") {
            arguments.push(self.expression()?);
        }
        self.expect(")")?;
        Ok(Term::Fold(keyword, Box::new(source), pattern, arguments))
    }

    fn label(&mut self) -> ParseResult<Term<'t>> {
        self.advance();
        let name = self.variable()?;
        self.expect("|")?;
        Ok(Term::Label(name, Box::new(self.expression()?)))
    }
}

/// jq 1.5 divides constants while it parses, and rejects an infinite result.
fn check_constant_division(term: &Term) -> ParseResult<()> {
    if !matches!(term, Term::BinOp(_, BinaryOp::Math(Math::Div), _)) {
        return Ok(());
    }
    match fold_constant(term) {
        Some(value) if value.is_infinite() => Err(Unwind::Compile("Division by zero?".to_owned())),
        Some(value) if value.is_nan() => unsupported("NaN in jq"),
        _ => Ok(()),
    }
}

fn fold_constant(term: &Term) -> Option<f64> {
    match term {
        Term::Num(digits) => digits.parse().ok(),
        Term::BinOp(left, BinaryOp::Math(operator), right) if *operator != Math::Rem => {
            Some(operator.run(fold_constant(left)?, fold_constant(right)?))
        }
        _ => None,
    }
}

fn binary_operator(symbol: &str) -> Option<(Precedence, BinaryOp<&str>)> {
    Some(match symbol {
        "|" => (Precedence::Pipe, BinaryOp::Pipe(None)),
        "," => (Precedence::Comma, BinaryOp::Comma),
        "//" => (Precedence::Alternative, BinaryOp::Alt),
        "=" => (Precedence::Assignment, BinaryOp::Assign),
        "|=" => (Precedence::Assignment, BinaryOp::Update),
        "//=" => (Precedence::Assignment, BinaryOp::UpdateAlt),
        "+=" => (Precedence::Assignment, BinaryOp::UpdateMath(Math::Add)),
        "-=" => (Precedence::Assignment, BinaryOp::UpdateMath(Math::Sub)),
        "*=" => (Precedence::Assignment, BinaryOp::UpdateMath(Math::Mul)),
        "/=" => (Precedence::Assignment, BinaryOp::UpdateMath(Math::Div)),
        "%=" => (Precedence::Assignment, BinaryOp::UpdateMath(Math::Rem)),
        "or" => (Precedence::Or, BinaryOp::Or),
        "and" => (Precedence::And, BinaryOp::And),
        "==" => (Precedence::Comparison, BinaryOp::Cmp(Cmp::Eq)),
        "!=" => (Precedence::Comparison, BinaryOp::Cmp(Cmp::Ne)),
        "<" => (Precedence::Comparison, BinaryOp::Cmp(Cmp::Lt)),
        "<=" => (Precedence::Comparison, BinaryOp::Cmp(Cmp::Le)),
        ">" => (Precedence::Comparison, BinaryOp::Cmp(Cmp::Gt)),
        ">=" => (Precedence::Comparison, BinaryOp::Cmp(Cmp::Ge)),
        "+" => (Precedence::Sum, BinaryOp::Math(Math::Add)),
        "-" => (Precedence::Sum, BinaryOp::Math(Math::Sub)),
        "*" => (Precedence::Product, BinaryOp::Math(Math::Mul)),
        "/" => (Precedence::Product, BinaryOp::Math(Math::Div)),
        "%" => (Precedence::Product, BinaryOp::Math(Math::Rem)),
        _ => return None,
    })
}
