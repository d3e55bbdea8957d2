//! A recursive descent parser that turns an `awk` program into [`Rule`]s.

use regex_lite::Regex;

use super::{
    ast::{Expression, LValue, Pattern, Rule, Statement},
    value::leading_number,
};
use crate::support::{
    escapes::{EscapeDialect, unescape},
    expression::{PatternError, Syntax, compile, translate},
};

pub(super) enum ParseError {
    /// A syntax error at this byte offset in the program.
    Syntax(usize),
    /// The program uses a feature that isn't simulated. The string describes that feature, for use
    /// in a notice to the learner.
    Unsupported(String),
}

type ParseResult<T> = Result<T, ParseError>;

/// Each built-in function's name, with its minimum and maximum number of arguments.
const FUNCTIONS: [(&str, usize, usize); 13] = [
    ("fflush", 0, 1),
    ("gsub", 2, 3),
    ("index", 2, 2),
    ("int", 1, 1),
    ("length", 0, 1),
    ("match", 2, 2),
    ("split", 2, 3),
    ("sprintf", 1, 99),
    ("sqrt", 1, 1),
    ("sub", 2, 3),
    ("substr", 2, 3),
    ("tolower", 1, 1),
    ("toupper", 1, 1),
];

/// gawk keywords, functions, and special variables that aren't implemented. The variables are
/// listed so that setting one shows a notice instead of silently having no effect.
const UNSUPPORTED_NAMES: &str = "\
    asort asorti atan2 case close cos default exp func function gensub getline log nextfile \
    rand return sin srand strftime strtonum switch system systime BEGINFILE CONVFMT ENDFILE \
    FIELDWIDTHS FPAT IGNORECASE OFMT PROCINFO RT";

const KEYWORDS: &str =
    "BEGIN END break continue delete do else exit for if in next print printf while";

/// Binary operators, from lowest to highest precedence. The empty string is concatenation.
const OPERATORS: [&[&str]; 8] = [
    &["||"],
    &["&&"],
    &["in"],
    &["~", "!~"],
    &["<=", "<", "!=", "==", ">=", ">"],
    &[""],
    &["+", "-"],
    &["*", "/", "%"],
];

/// The maximum length of a program, in bytes.
const MAX_PROGRAM_LEN: usize = 4000;

/// The maximum nesting of statements and expressions, which bounds the parser's stack use.
const MAX_DEPTH: usize = 40;

/// The maximum number of binary operators in one statement. This limit bounds the interpreter's
/// stack use, because each operator in a chain adds a level to the syntax tree.
const MAX_OPERATORS: usize = 300;

/// Returns `true` if `name` has a special meaning in gawk that the simulator doesn't implement.
pub(crate) fn is_unsupported(name: &str) -> bool {
    UNSUPPORTED_NAMES
        .split_whitespace()
        .any(|unsupported| unsupported == name)
}

pub(super) fn parse(source: &str) -> ParseResult<Vec<Rule>> {
    if source.len() > MAX_PROGRAM_LEN {
        return Err(ParseError::Unsupported("awk programs this long".to_owned()));
    }

    let mut parser = Parser {
        source,
        position: 0,
        depth: 0,
        loop_depth: 0,
        operator_count: 0,
        in_print_arguments: false,
    };
    let mut rules = Vec::new();
    parser.skip_terminators();
    while !parser.rest().is_empty() {
        rules.push(parser.rule()?);
        parser.skip_terminators();
    }
    Ok(rules)
}

struct Parser<'a> {
    source: &'a str,
    /// The byte offset of the next character to parse.
    position: usize,
    depth: usize,
    /// The number of enclosing loops. `break` and `continue` are syntax errors when it's zero.
    loop_depth: usize,
    /// The number of binary operators in the current statement so far.
    operator_count: usize,
    /// Whether the parser is in the arguments of `print` or `printf`, where `>` means redirection
    /// rather than comparison.
    in_print_arguments: bool,
}

impl<'a> Parser<'a> {
    fn rest(&self) -> &'a str {
        &self.source[self.position..]
    }

    /// Returns a syntax error for the current position. An unexpected `|` is reported as an
    /// unsupported feature instead, because `command | getline` is valid awk.
    fn syntax_error<T>(&self) -> ParseResult<T> {
        if self.rest().starts_with('|') {
            return Err(ParseError::Unsupported(
                "reading from a command in awk".to_owned(),
            ));
        }
        Err(ParseError::Syntax(self.position))
    }

    /// Skips any run of `characters`, comments, and line continuations.
    fn skip(&mut self, characters: &[char]) {
        loop {
            let rest = self.rest().trim_start_matches(characters);
            let rest = match rest.strip_prefix('#') {
                Some(comment) => &comment[comment.find('\n').unwrap_or(comment.len())..],
                None => rest.strip_prefix("\\\n").unwrap_or(rest),
            };
            if rest.len() == self.rest().len() {
                return;
            }
            self.position = self.source.len() - rest.len();
        }
    }

    fn skip_spaces(&mut self) {
        self.skip(&[' ', '\t']);
    }

    fn skip_terminators(&mut self) {
        self.skip(&[' ', '\t', '\n', ';']);
    }

    /// Skips spaces, then consumes `token` if it comes next. Returns `true` if `token` was found.
    fn eat(&mut self, token: &str) -> bool {
        self.skip_spaces();
        let is_next = self.rest().starts_with(token);
        if is_next {
            self.position += token.len();
        }
        is_next
    }

    fn expect(&mut self, token: &str) -> ParseResult<()> {
        if self.eat(token) {
            Ok(())
        } else {
            self.syntax_error()
        }
    }

    /// Returns the identifier or keyword that comes next, or an empty string if there isn't one.
    fn peek_word(&mut self) -> &'a str {
        self.skip_spaces();
        let rest = self.rest();
        let is_word = |character: char| character.is_ascii_alphanumeric() || character == '_';
        let end = rest
            .find(|character| !is_word(character))
            .unwrap_or(rest.len());
        if rest.starts_with(|first: char| first.is_ascii_digit()) {
            ""
        } else {
            &rest[..end]
        }
    }

    fn skip_word(&mut self) {
        let word = self.peek_word();
        self.position += word.len();
    }

    fn eat_word(&mut self, word: &str) -> bool {
        let is_next = self.peek_word() == word;
        if is_next {
            self.position += word.len();
        }
        is_next
    }

    /// Consumes the name of an array or variable. Returns an empty string if there isn't one.
    fn eat_name(&mut self) -> String {
        let name = self.peek_word();
        self.position += name.len();
        name.to_owned()
    }

    fn at_statement_end(&self) -> bool {
        self.rest().is_empty() || self.rest().starts_with(['}', ';', '\n'])
    }

    fn rule(&mut self) -> ParseResult<Rule> {
        self.operator_count = 0;
        let pattern = if self.eat_word("BEGIN") {
            Pattern::Begin
        } else if self.eat_word("END") {
            Pattern::End
        } else if self.rest().starts_with('{') {
            Pattern::Always
        } else {
            let first = self.expression()?;
            if self.eat(",") {
                Pattern::Range(first, self.expression()?)
            } else {
                Pattern::When(first)
            }
        };

        self.skip_spaces();
        let action = if self.rest().starts_with('{') {
            Some(self.block()?)
        } else {
            None
        };

        let needs_action = matches!(pattern, Pattern::Begin | Pattern::End);
        let is_at_end = self.rest().is_empty() || self.rest().starts_with(['\n', ';']);
        if action.is_none() && (needs_action || !is_at_end) {
            self.syntax_error()
        } else {
            Ok(Rule { pattern, action })
        }
    }

    fn block(&mut self) -> ParseResult<Vec<Statement>> {
        self.expect("{")?;
        let mut statements = Vec::new();
        loop {
            self.skip_terminators();
            if self.eat("}") {
                return Ok(statements);
            }
            statements.push(self.statement()?);

            // Statements need a terminator, unless they already end with `}` or `;`.
            self.skip_spaces();
            let before = self.source[..self.position].trim_end_matches([' ', '\t']);
            if !self.rest().starts_with(['}', ';', '\n']) && !before.ends_with(['}', ';']) {
                return self.syntax_error();
            }
        }
    }

    /// Parses the body of an `if`, `else`, or loop: a block, a lone `;`, or a single statement.
    fn body(&mut self) -> ParseResult<Vec<Statement>> {
        self.skip(&[' ', '\t', '\n']);
        self.nested(|parser| {
            if parser.rest().starts_with('{') {
                parser.block()
            } else if parser.eat(";") {
                Ok(Vec::new())
            } else {
                Ok(vec![parser.statement()?])
            }
        })
    }

    fn loop_body(&mut self) -> ParseResult<Vec<Statement>> {
        self.loop_depth += 1;
        let body = self.body();
        self.loop_depth -= 1;
        body
    }

    fn condition(&mut self) -> ParseResult<Expression> {
        self.expect("(")?;
        let condition = self.expression()?;
        self.expect(")")?;
        Ok(condition)
    }

    /// Parses a `for (key in array)` or C-style `for` loop, starting after the `for` keyword.
    fn for_loop(&mut self) -> ParseResult<Statement> {
        self.expect("(")?;
        let start = self.position;
        let key = self.eat_name();
        if !key.is_empty() && self.eat_word("in") {
            let array = self.eat_name();
            if self.eat(")") {
                return Ok(Statement::ForIn {
                    key: LValue::Variable(key),
                    array,
                    body: self.loop_body()?,
                });
            }
        }

        // It isn't `for (key in array)`, so backtrack and parse a C-style loop.
        self.position = start;
        let init = self.for_clause(";")?;
        let condition = self.for_clause(";")?;
        let update = self.for_clause(")")?;
        let condition = match condition {
            None => Expression::Number(1.0),
            Some(Statement::Expression(condition)) => condition,
            Some(_) => return self.syntax_error(),
        };
        let body = self.loop_body()?;
        let main_loop = Statement::Loop {
            condition,
            update: update.map(Box::new),
            body,
            tests_first: true,
        };

        // The syntax tree has no node for a block, so wrap the initializer and the loop in `if (1)`
        // to return them as one statement.
        Ok(Statement::If(
            Expression::Number(1.0),
            init.into_iter().chain([main_loop]).collect(),
            Vec::new(),
        ))
    }

    /// Parses one clause of a C-style `for` loop and consumes its terminator. Returns `None` if the
    /// clause is empty.
    fn for_clause(&mut self, terminator: &str) -> ParseResult<Option<Statement>> {
        if self.eat(terminator) {
            return Ok(None);
        }
        let clause = self.statement()?;
        self.expect(terminator)?;
        Ok(Some(clause))
    }

    fn statement(&mut self) -> ParseResult<Statement> {
        self.operator_count = 0;
        let keyword = self.peek_word();
        Ok(match keyword {
            "print" | "printf" => {
                self.skip_word();
                let values = self.print_arguments()?;
                if keyword == "print" {
                    Statement::Print(values)
                } else {
                    Statement::Printf(values)
                }
            }
            "if" => {
                self.skip_word();
                let condition = self.condition()?;
                let then = self.body()?;
                let then_end = self.position;
                self.skip_terminators();
                let otherwise = if self.eat_word("else") {
                    self.body()?
                } else {
                    self.position = then_end;
                    Vec::new()
                };
                Statement::If(condition, then, otherwise)
            }
            "while" => {
                self.skip_word();
                let condition = self.condition()?;
                Statement::Loop {
                    condition,
                    update: None,
                    body: self.loop_body()?,
                    tests_first: true,
                }
            }
            "do" => {
                self.skip_word();
                let body = self.loop_body()?;
                self.skip_terminators();
                if !self.eat_word("while") {
                    return self.syntax_error();
                }
                Statement::Loop {
                    condition: self.condition()?,
                    update: None,
                    body,
                    tests_first: false,
                }
            }
            "for" => {
                self.skip_word();
                self.for_loop()?
            }
            "delete" => {
                self.skip_word();
                match self.primary()? {
                    Expression::LValue(LValue::Element(array, key)) => {
                        Statement::Delete(array, Some(*key))
                    }
                    Expression::LValue(LValue::Variable(array)) => Statement::Delete(array, None),
                    _ => return self.syntax_error(),
                }
            }
            "break" if self.loop_depth > 0 => {
                self.skip_word();
                Statement::Break
            }
            "continue" if self.loop_depth > 0 => {
                self.skip_word();
                Statement::Continue
            }
            "next" => {
                self.skip_word();
                Statement::Next
            }
            "exit" => {
                self.skip_word();
                self.skip_spaces();
                Statement::Exit(if self.at_statement_end() {
                    None
                } else {
                    Some(self.expression()?)
                })
            }
            _ => Statement::Expression(self.expression()?),
        })
    }

    fn print_arguments(&mut self) -> ParseResult<Vec<Expression>> {
        self.skip_spaces();
        if self.at_statement_end() {
            return Ok(Vec::new());
        }

        self.in_print_arguments = true;
        let values = if self.rest().starts_with(['>', '|']) {
            Ok(Vec::new())
        } else {
            self.expression_list()
        };
        self.in_print_arguments = false;
        let values = values?;

        self.skip_spaces();
        if self.rest().starts_with(['>', '|']) {
            return Err(ParseError::Unsupported(
                "printing to a file or command in awk".to_owned(),
            ));
        }

        // `print (a, b)` is the same as `print a, b`.
        Ok(match <[Expression; 1]>::try_from(values) {
            Ok([Expression::List(values)]) => values,
            Ok([value]) => vec![value],
            Err(values) => values,
        })
    }

    fn expression_list(&mut self) -> ParseResult<Vec<Expression>> {
        let mut values = vec![self.expression()?];
        while self.eat(",") {
            self.skip(&[' ', '\t', '\n']);
            values.push(self.expression()?);
        }
        Ok(values)
    }

    fn nested<T>(&mut self, parse: impl FnOnce(&mut Self) -> ParseResult<T>) -> ParseResult<T> {
        if self.depth >= MAX_DEPTH {
            return Err(ParseError::Unsupported(
                "awk programs nested this deeply".to_owned(),
            ));
        }
        self.depth += 1;
        let result = parse(self);
        self.depth -= 1;
        result
    }

    fn expression(&mut self) -> ParseResult<Expression> {
        self.nested(Self::assignment)
    }

    /// Parses an assignment, or any expression with higher precedence.
    fn assignment(&mut self) -> ParseResult<Expression> {
        let left = self.binary(0)?;
        if let Expression::LValue(target) = left {
            for token in ["+=", "-=", "*=", "/=", "%=", "^=", "**=", "="] {
                if !self.rest().starts_with("==") && self.eat(token) {
                    let operator = compound_operator(token);
                    return Ok(Expression::Assign(
                        target,
                        operator,
                        Box::new(self.expression()?),
                    ));
                }
            }
            return self.conditional(Expression::LValue(target));
        }
        self.conditional(left)
    }

    /// Parses the `? a : b` part of a conditional expression. Returns `condition` unchanged if no
    /// `?` follows.
    fn conditional(&mut self, condition: Expression) -> ParseResult<Expression> {
        if !self.eat("?") {
            return Ok(condition);
        }
        let then = self.expression()?;
        self.expect(":")?;
        Ok(Expression::Conditional(Box::new([
            condition,
            then,
            self.expression()?,
        ])))
    }

    /// Parses a binary expression whose operators have precedence `level` or higher. `level` is an
    /// index into [`OPERATORS`].
    fn binary(&mut self, level: usize) -> ParseResult<Expression> {
        let Some(operators) = OPERATORS.get(level) else {
            return self.unary();
        };
        let mut left = self.binary(level + 1)?;
        loop {
            self.skip_spaces();
            let rest = self.rest();
            let is_compound_assignment = |operator: &str| {
                rest[operator.len()..].starts_with('=') && "+-*/%".contains(operator)
            };
            let found = operators.iter().find(|operator| match **operator {
                "" => self.at_concatenated_operand(),
                ">" if self.in_print_arguments => false,
                "in" => self.peek_word() == "in",
                "*" if rest.starts_with("**") => false,
                operator => rest.starts_with(operator) && !is_compound_assignment(operator),
            });
            let Some(operator) = found else {
                return Ok(left);
            };

            self.position += operator.len();
            self.operator_count += 1;
            if self.operator_count > MAX_OPERATORS {
                return Err(ParseError::Unsupported(
                    "awk expressions this long".to_owned(),
                ));
            }

            self.skip(&[' ', '\t', '\n']);
            if *operator == "in" {
                left = Expression::In(Box::new(left), self.eat_name());
                continue;
            }
            let right = self.binary(level + 1)?;
            left = Expression::Binary(operator, Box::new(left), Box::new(right));
        }
    }

    /// Returns `true` if another operand comes next, which implies concatenation.
    fn at_concatenated_operand(&mut self) -> bool {
        if self.peek_word() == "in" {
            return false;
        }
        let rest = self.rest();
        let starts_operand = |c: char| c.is_ascii_alphanumeric() || "_\"$(.".contains(c);
        rest.starts_with(starts_operand) || rest.starts_with("++") || rest.starts_with("--")
    }

    fn unary(&mut self) -> ParseResult<Expression> {
        self.skip_spaces();
        for (operator, delta) in [("++", 1.0), ("--", -1.0)] {
            if self.eat(operator) {
                let Expression::LValue(target) = self.primary()? else {
                    return self.syntax_error();
                };
                return Ok(Expression::Increment {
                    target,
                    delta,
                    is_prefix: true,
                });
            }
        }

        match self.rest().chars().next() {
            Some(operator @ ('!' | '-' | '+')) => {
                self.position += 1;
                let value = Box::new(self.nested(Self::unary)?);
                Ok(match operator {
                    '!' => Expression::Not(value),
                    '-' => Expression::Negate(value),
                    // Unary `+` only converts its operand to a number, so treat `+x` as `-(-x)`.
                    _ => Expression::Negate(Box::new(Expression::Negate(value))),
                })
            }
            _ => self.postfix(),
        }
    }

    fn postfix(&mut self) -> ParseResult<Expression> {
        let value = self.primary()?;
        if let Expression::LValue(target) = value {
            for (operator, delta) in [("++", 1.0), ("--", -1.0)] {
                if self.eat(operator) {
                    return Ok(Expression::Increment {
                        target,
                        delta,
                        is_prefix: false,
                    });
                }
            }
            return self.exponentiation(Expression::LValue(target));
        }
        self.exponentiation(value)
    }

    /// Parses an optional `^ exponent` or `** exponent` after `base`. Returns `base` unchanged if
    /// there isn't one.
    fn exponentiation(&mut self, base: Expression) -> ParseResult<Expression> {
        let is_power = ["^", "**"].iter().any(|operator| {
            let after = self.rest().strip_prefix(operator);
            after.is_some_and(|after| !after.starts_with('=')) && self.eat(operator)
        });
        if !is_power {
            return Ok(base);
        }
        Ok(Expression::Binary(
            "^",
            Box::new(base),
            Box::new(self.nested(Self::unary)?),
        ))
    }

    fn primary(&mut self) -> ParseResult<Expression> {
        self.skip_spaces();
        let rest = self.rest();
        match rest.chars().next() {
            Some('(') => {
                self.position += 1;
                let was_in_print_arguments = std::mem::take(&mut self.in_print_arguments);
                let mut values = self.expression_list()?;
                self.in_print_arguments = was_in_print_arguments;
                self.expect(")")?;
                match values.len() {
                    // Represent `(x)` as `1 ? x : 0` so that it can't be assigned to.
                    1 => Ok(Expression::Conditional(Box::new([
                        Expression::Number(1.0),
                        values.remove(0),
                        Expression::Number(0.0),
                    ]))),
                    _ => Ok(Expression::List(values)),
                }
            }
            Some('"') => self.delimited('"').map(|text| {
                let (text, _) = unescape(&text, EscapeDialect::Format);
                Expression::String(String::from_utf8_lossy(&text).into_owned())
            }),
            Some('/') => {
                let pattern = self.delimited('/')?;
                compile_regex(&pattern.replace(r"\/", "/")).map(Expression::Regex)
            }
            Some('$') => {
                self.position += 1;
                let field = self.nested(|parser| {
                    if parser.rest().starts_with(['+', '-']) {
                        parser.unary()
                    } else {
                        parser.primary()
                    }
                })?;
                Ok(Expression::LValue(LValue::Field(Box::new(field))))
            }
            Some('0'..='9' | '.') => {
                let (number, length) = leading_number(rest);
                if length == 0 {
                    return self.syntax_error();
                }
                self.position += length;
                Ok(Expression::Number(number))
            }
            _ => self.call_or_variable(),
        }
    }

    /// Consumes a string or regex literal and returns its contents, without processing escapes.
    fn delimited(&mut self, delimiter: char) -> ParseResult<String> {
        let contents = &self.rest()[1..];
        let mut is_escaped = false;
        let end = contents.find(|character| {
            let is_end = character == delimiter && !is_escaped;
            is_escaped = character == '\\' && !is_escaped;
            is_end
        });
        let Some(end) = end else {
            return self.syntax_error();
        };
        self.position += end + 2;
        Ok(contents[..end].to_owned())
    }

    fn call_or_variable(&mut self) -> ParseResult<Expression> {
        let name = self.peek_word();
        if name.is_empty() {
            return self.syntax_error();
        }
        let start = self.position;
        self.position += name.len();

        if let Some((function, min, max)) =
            FUNCTIONS.iter().find(|(function, ..)| *function == name)
        {
            let mut arguments = Vec::new();
            if self.eat("(") && !self.eat(")") {
                let was_in_print_arguments = std::mem::take(&mut self.in_print_arguments);
                arguments = self.expression_list()?;
                self.in_print_arguments = was_in_print_arguments;
                self.expect(")")?;
            }
            return if (*min..=*max).contains(&arguments.len()) {
                Ok(Expression::Call(function, arguments))
            } else {
                self.syntax_error()
            };
        }

        if KEYWORDS.split_whitespace().any(|keyword| keyword == name) {
            self.position = start;
            return self.syntax_error();
        }
        if is_unsupported(name) || self.rest().starts_with('(') {
            return Err(ParseError::Unsupported(format!("{name} in awk")));
        }

        if self.eat("[") {
            let mut keys = self.expression_list()?;
            self.expect("]")?;
            let key = if keys.len() == 1 {
                keys.remove(0)
            } else {
                Expression::List(keys)
            };
            return Ok(Expression::LValue(LValue::Element(
                name.to_owned(),
                Box::new(key),
            )));
        }
        Ok(Expression::LValue(LValue::Variable(name.to_owned())))
    }
}

/// Returns the arithmetic operator of an assignment token, such as `+` for `+=`, or `None` for `=`.
fn compound_operator(token: &str) -> Option<char> {
    let operator = if token == "**=" {
        "^"
    } else {
        &token[..token.len() - 1]
    };
    operator.chars().next()
}

/// Compiles an extended regular expression, after expanding the escapes `\t`, `\n`, and `\"`.
///
/// # Errors
/// Returns [`ParseError::Unsupported`] if the pattern uses a backreference or is invalid. gawk's
/// handling of invalid patterns isn't simulated.
pub(crate) fn compile_regex(pattern: &str) -> ParseResult<Regex> {
    let unescaped = pattern
        .replace(r"\t", "\t")
        .replace(r"\n", "\n")
        .replace(r#"\""#, "\"");
    translate(&unescaped, Syntax::Extended)
        .and_then(|translated| compile(&translated, false))
        .map_err(|error| match error {
            PatternError::Invalid(message) => ParseError::Unsupported(format!(
                "how awk handles an invalid regular expression ({message})"
            )),
            PatternError::Unsupported(feature) => ParseError::Unsupported(format!("awk {feature}")),
        })
}
