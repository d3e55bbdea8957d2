//! The program of `awk`, read into rules.

use regex_lite::Regex;

use crate::support::{
    escapes::{Reader, unescape},
    expression::{Syntax, Wrong, compile, translate},
};

/// A rule: statements for some records.
pub struct Rule {
    pub pattern: Pattern,
    /// Without statements the record is printed.
    pub action: Option<Vec<Statement>>,
}

/// When a rule runs.
pub enum Pattern {
    Begin,
    End,
    Always,
    When(Expression),
    /// From one record up to another.
    Range(Expression, Expression),
}

pub enum Statement {
    Print(Vec<Expression>),
    Printf(Vec<Expression>),
    Do(Expression),
    If(Expression, Vec<Statement>, Vec<Statement>),
    /// `while` and `for`, whose last statement comes after each turn; `do` asks only after a turn.
    Loop {
        condition: Expression,
        after: Option<Box<Statement>>,
        body: Vec<Statement>,
        asks_first: bool,
    },
    /// `for (key in array)`.
    ForKeys {
        key: LValue,
        array: String,
        body: Vec<Statement>,
    },
    /// An element, or all of an array.
    Delete(String, Option<Expression>),
    Break,
    Continue,
    Next,
    Exit(Option<Expression>),
}

pub enum Expression {
    Number(f64),
    Text(String),
    /// An expression, which stands for the records that match.
    Regex(Regex),
    LValue(LValue),
    /// `place = value`, or with an operator: `place += value`.
    Assign(LValue, Option<char>, Box<Expression>),
    /// `++` and `--`. The value is the one before or after.
    Step {
        place: LValue,
        by: f64,
        is_before: bool,
    },
    /// An operator with two sides: a sign, or the first letter of a name for `and`, `or` and joined texts.
    Binary(&'static str, Box<Expression>, Box<Expression>),
    Not(Box<Expression>),
    Negative(Box<Expression>),
    /// `condition ? one : other`.
    Choice(Box<[Expression; 3]>),
    Call(&'static str, Vec<Expression>),
    /// `key in array`.
    In(Box<Expression>, String),
    /// Several values in parentheses.
    List(Vec<Expression>),
}

/// What can have a value.
pub enum LValue {
    Variable(String),
    Element(String, Box<Expression>),
    Field(Box<Expression>),
}

/// Why a program cannot run.
pub enum Mistake {
    /// It has a mistake at this character.
    At(usize),
    /// A real `awk` has this.
    Unsupported(String),
}

type Read<T> = Result<T, Mistake>;

/// Functions with the fewest and the most arguments.
const FUNCTIONS: [(&str, usize, usize); 12] = [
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

/// Words of a real `awk` that are not here, and variables that would have no effect.
const MISSING: &str = "asort asorti atan2 case close cos default exp fflush func function gensub getline log nextfile rand \
                       return sin srand strftime strtonum switch system systime BEGINFILE CONVFMT ENDFILE FIELDWIDTHS \
                       FPAT IGNORECASE OFMT PROCINFO RT";

/// Words that are no names of variables.
const RESERVED: &str =
    "BEGIN END break continue delete do else exit for if in next print printf while";

/// Operators from the loosest to the tightest. Texts that stand side by side are joined between `<` and `+`.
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

/// Longest program, and expressions within each other. Both bound how deep the parser goes.
const LENGTH_MAX: usize = 4000;
const DEPTH_MAX: usize = 40;

/// Operators of a statement. Each is within the next one.
const OPERATORS_MAX: usize = 300;

/// Returns true for a word that only a real `awk` knows.
pub fn is_missing(word: &str) -> bool {
    MISSING.split_whitespace().any(|missing| missing == word)
}

/// Reads a program.
///
/// # Errors
/// [`Mistake`].
pub fn read(written: &str) -> Read<Vec<Rule>> {
    if written.len() > LENGTH_MAX {
        return Err(Mistake::Unsupported("awk programs this long".to_owned()));
    }
    let mut reader = Program {
        written,
        at: 0,
        depth: 0,
        loops: 0,
        operators: 0,
        is_printing: false,
    };
    let mut rules = Vec::new();
    reader.skip_ends();
    while !reader.rest().is_empty() {
        rules.push(reader.rule()?);
        reader.skip_ends();
    }
    Ok(rules)
}

struct Program<'a> {
    written: &'a str,
    /// Where the rest begins.
    at: usize,
    depth: usize,
    /// Loops around the present statement.
    loops: usize,
    /// Operators of the present statement.
    operators: usize,
    /// It reads what `print` prints, where `>` names a file.
    is_printing: bool,
}

impl<'a> Program<'a> {
    fn rest(&self) -> &'a str {
        &self.written[self.at..]
    }

    fn wrong<T>(&self) -> Read<T> {
        if self.rest().starts_with('|') {
            return Err(Mistake::Unsupported(
                "reading from a command in awk".to_owned(),
            ));
        }
        Err(Mistake::At(self.at))
    }

    fn skip(&mut self, skipped: &[char]) {
        loop {
            let rest = self.rest().trim_start_matches(skipped);
            // A comment goes up to the end of the line, and a backslash joins two lines.
            let rest = match rest.strip_prefix('#') {
                Some(comment) => &comment[comment.find('\n').unwrap_or(comment.len())..],
                None => rest.strip_prefix("\\\n").unwrap_or(rest),
            };
            if rest.len() == self.rest().len() {
                return;
            }
            self.at = self.written.len() - rest.len();
        }
    }

    fn skip_blanks(&mut self) {
        self.skip(&[' ', '\t']);
    }

    /// Skips what divides statements and rules.
    fn skip_ends(&mut self) {
        self.skip(&[' ', '\t', '\n', ';']);
    }

    fn takes(&mut self, sign: &str) -> bool {
        self.skip_blanks();
        let is_there = self.rest().starts_with(sign);
        self.at += if is_there { sign.len() } else { 0 };
        is_there
    }

    fn needs(&mut self, sign: &str) -> Read<()> {
        if self.takes(sign) {
            Ok(())
        } else {
            self.wrong()
        }
    }

    fn peek_word(&mut self) -> &'a str {
        self.skip_blanks();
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

    fn takes_word(&mut self, word: &str) -> bool {
        let is_there = self.peek_word() == word;
        self.at += if is_there { word.len() } else { 0 };
        is_there
    }

    /// Takes the name of an array or a variable.
    fn takes_name(&mut self) -> String {
        let name = self.peek_word();
        self.at += name.len();
        name.to_owned()
    }

    fn rule(&mut self) -> Read<Rule> {
        self.operators = 0;
        let pattern = match () {
            () if self.takes_word("BEGIN") => Pattern::Begin,
            () if self.takes_word("END") => Pattern::End,
            () if self.rest().starts_with('{') => Pattern::Always,
            () => {
                let first = self.expression()?;
                if self.takes(",") {
                    Pattern::Range(first, self.expression()?)
                } else {
                    Pattern::When(first)
                }
            }
        };
        self.skip_blanks();
        let action = if self.rest().starts_with('{') {
            Some(self.block()?)
        } else {
            None
        };
        let needs_action = matches!(pattern, Pattern::Begin | Pattern::End);
        let is_at_end = self.rest().is_empty() || self.rest().starts_with(['\n', ';']);
        if action.is_none() && (needs_action || !is_at_end) {
            self.wrong()
        } else {
            Ok(Rule { pattern, action })
        }
    }

    fn block(&mut self) -> Read<Vec<Statement>> {
        self.needs("{")?;
        let mut statements = Vec::new();
        loop {
            self.skip_ends();
            if self.takes("}") {
                return Ok(statements);
            }
            statements.push(self.statement()?);
            self.skip_blanks();
            let before = self.written[..self.at].trim_end_matches([' ', '\t']);
            if !self.rest().starts_with(['}', ';', '\n']) && !before.ends_with(['}', ';']) {
                return self.wrong();
            }
        }
    }

    /// Reads a block or a single statement.
    fn body(&mut self) -> Read<Vec<Statement>> {
        self.skip(&[' ', '\t', '\n']);
        self.deeper(|program| match () {
            () if program.rest().starts_with('{') => program.block(),
            () if program.takes(";") => Ok(Vec::new()),
            () => Ok(vec![program.statement()?]),
        })
    }

    fn loop_body(&mut self) -> Read<Vec<Statement>> {
        self.loops += 1;
        let body = self.body();
        self.loops -= 1;
        body
    }

    fn condition(&mut self) -> Read<Expression> {
        self.needs("(")?;
        let condition = self.expression()?;
        self.needs(")")?;
        Ok(condition)
    }

    /// Reads what follows `for`.
    fn for_loop(&mut self) -> Read<Statement> {
        self.needs("(")?;
        let start = self.at;
        let key = self.takes_name();
        if !key.is_empty() && self.takes_word("in") {
            let array = self.takes_name();
            if self.takes(")") {
                return Ok(Statement::ForKeys {
                    key: LValue::Variable(key),
                    array,
                    body: self.loop_body()?,
                });
            }
        }
        self.at = start;
        let mut part = |end: &str| {
            if self.takes(end) {
                return Ok(None);
            }
            let part = self.statement()?;
            self.needs(end)?;
            Ok(Some(part))
        };
        let (first, condition, after) = (part(";")?, part(";")?, part(")")?);
        let condition = match condition {
            None => Expression::Number(1.0),
            Some(Statement::Do(condition)) => condition,
            Some(_) => return self.wrong(),
        };
        let body = self.loop_body()?;
        let turns = Statement::Loop {
            condition,
            after: after.map(Box::new),
            body,
            asks_first: true,
        };
        Ok(Statement::If(
            Expression::Number(1.0),
            first.into_iter().chain([turns]).collect(),
            Vec::new(),
        ))
    }

    fn statement(&mut self) -> Read<Statement> {
        self.operators = 0;
        Ok(match self.peek_word() {
            word @ ("print" | "printf") => {
                self.at += word.len();
                let values = self.printed()?;
                if word == "print" {
                    Statement::Print(values)
                } else {
                    Statement::Printf(values)
                }
            }
            "if" => {
                self.at += 2;
                let condition = self.condition()?;
                let then = self.body()?;
                let before = self.at;
                self.skip_ends();
                let otherwise = if self.takes_word("else") {
                    self.body()?
                } else {
                    self.at = before;
                    Vec::new()
                };
                Statement::If(condition, then, otherwise)
            }
            "while" => {
                self.at += 5;
                let condition = self.condition()?;
                Statement::Loop {
                    condition,
                    after: None,
                    body: self.loop_body()?,
                    asks_first: true,
                }
            }
            "do" => {
                self.at += 2;
                let body = self.loop_body()?;
                self.skip_ends();
                if !self.takes_word("while") {
                    return self.wrong();
                }
                Statement::Loop {
                    condition: self.condition()?,
                    after: None,
                    body,
                    asks_first: false,
                }
            }
            "for" => {
                self.at += 3;
                self.for_loop()?
            }
            "delete" => {
                self.at += 6;
                match self.value()? {
                    Expression::LValue(LValue::Element(array, key)) => {
                        Statement::Delete(array, Some(*key))
                    }
                    Expression::LValue(LValue::Variable(array)) => Statement::Delete(array, None),
                    _ => return self.wrong(),
                }
            }
            "break" if self.loops > 0 => {
                self.at += 5;
                Statement::Break
            }
            "continue" if self.loops > 0 => {
                self.at += 8;
                Statement::Continue
            }
            "next" => {
                self.at += 4;
                Statement::Next
            }
            "exit" => {
                self.at += 4;
                self.skip_blanks();
                let ends = self.rest().is_empty() || self.rest().starts_with(['}', ';', '\n']);
                Statement::Exit(if ends { None } else { Some(self.expression()?) })
            }
            _ => Statement::Do(self.expression()?),
        })
    }

    /// Reads what `print` prints.
    fn printed(&mut self) -> Read<Vec<Expression>> {
        self.skip_blanks();
        if self.rest().is_empty() || self.rest().starts_with(['}', ';', '\n']) {
            return Ok(Vec::new());
        }
        self.is_printing = true;
        let values = self.list();
        self.is_printing = false;
        let values = values?;
        self.skip_blanks();
        if self.rest().starts_with(['>', '|']) {
            return Err(Mistake::Unsupported(
                "printing to a file or command in awk".to_owned(),
            ));
        }
        Ok(match <[Expression; 1]>::try_from(values) {
            Ok([Expression::List(values)]) => values,
            Ok([value]) => vec![value],
            Err(values) => values,
        })
    }

    fn list(&mut self) -> Read<Vec<Expression>> {
        let mut values = vec![self.expression()?];
        while self.takes(",") {
            self.skip(&[' ', '\t', '\n']);
            values.push(self.expression()?);
        }
        Ok(values)
    }

    fn deeper<T>(&mut self, read: impl FnOnce(&mut Self) -> Read<T>) -> Read<T> {
        if self.depth >= DEPTH_MAX {
            return Err(Mistake::Unsupported(
                "awk programs nested this deeply".to_owned(),
            ));
        }
        self.depth += 1;
        let read = read(self);
        self.depth -= 1;
        read
    }

    fn expression(&mut self) -> Read<Expression> {
        self.deeper(Self::choice)
    }

    fn choice(&mut self) -> Read<Expression> {
        let condition = self.binary(0)?;
        if let Expression::LValue(place) = condition {
            for sign in ["+=", "-=", "*=", "/=", "%=", "^=", "**=", "="] {
                if !self.rest().starts_with("==") && self.takes(sign) {
                    let operator = if sign == "**=" {
                        "^"
                    } else {
                        &sign[..sign.len() - 1]
                    }
                    .chars()
                    .next();
                    return Ok(Expression::Assign(
                        place,
                        operator,
                        Box::new(self.expression()?),
                    ));
                }
            }
            return self.choice_after(Expression::LValue(place));
        }
        self.choice_after(condition)
    }

    fn choice_after(&mut self, condition: Expression) -> Read<Expression> {
        if !self.takes("?") {
            return Ok(condition);
        }
        let then = self.expression()?;
        self.needs(":")?;
        Ok(Expression::Choice(Box::new([
            condition,
            then,
            self.expression()?,
        ])))
    }

    /// Reads operators of a level and of all tighter ones.
    fn binary(&mut self, level: usize) -> Read<Expression> {
        let Some(operators) = OPERATORS.get(level) else {
            return self.unary();
        };
        let mut left = self.binary(level + 1)?;
        loop {
            self.skip_blanks();
            let rest = self.rest();
            let is_assigned = |operator: &str| {
                rest[operator.len()..].starts_with('=') && "+-*/%".contains(operator)
            };
            let found = operators.iter().find(|operator| match **operator {
                "" => self.begins_value(),
                ">" if self.is_printing => false,
                "in" => self.peek_word() == "in",
                "*" if rest.starts_with("**") => false,
                operator => rest.starts_with(operator) && !is_assigned(operator),
            });
            let Some(operator) = found else {
                return Ok(left);
            };
            self.at += operator.len();
            self.operators += 1;
            if self.operators > OPERATORS_MAX {
                return Err(Mistake::Unsupported("awk expressions this long".to_owned()));
            }
            self.skip(&[' ', '\t', '\n']);
            if *operator == "in" {
                left = Expression::In(Box::new(left), self.takes_name());
                continue;
            }
            let right = self.binary(level + 1)?;
            left = Expression::Binary(operator, Box::new(left), Box::new(right));
        }
    }

    /// Returns true where a value begins that is joined to the one before.
    fn begins_value(&mut self) -> bool {
        if self.peek_word() == "in" {
            return false;
        }
        let rest = self.rest();
        let begins = |first: char| first.is_ascii_alphanumeric() || "_\"$(.".contains(first);
        let is_step = rest.starts_with("++") || rest.starts_with("--");
        rest.starts_with(begins) || is_step
    }

    fn unary(&mut self) -> Read<Expression> {
        self.skip_blanks();
        for (sign, by) in [("++", 1.0), ("--", -1.0)] {
            if self.takes(sign) {
                let Expression::LValue(place) = self.value()? else {
                    return self.wrong();
                };
                return Ok(Expression::Step {
                    place,
                    by,
                    is_before: true,
                });
            }
        }
        match self.rest().chars().next() {
            Some(sign @ ('!' | '-' | '+')) => {
                self.at += 1;
                let value = Box::new(self.deeper(Self::unary)?);
                Ok(match sign {
                    '!' => Expression::Not(value),
                    '-' => Expression::Negative(value),
                    _ => Expression::Negative(Box::new(Expression::Negative(value))),
                })
            }
            _ => self.power(),
        }
    }

    fn power(&mut self) -> Read<Expression> {
        let value = self.value()?;
        if let Expression::LValue(place) = value {
            for (sign, by) in [("++", 1.0), ("--", -1.0)] {
                if self.takes(sign) {
                    return Ok(Expression::Step {
                        place,
                        by,
                        is_before: false,
                    });
                }
            }
            return self.power_of(Expression::LValue(place));
        }
        self.power_of(value)
    }

    fn power_of(&mut self, value: Expression) -> Read<Expression> {
        let is_power = ["^", "**"].iter().any(|sign| {
            let after = self.rest().strip_prefix(sign);
            after.is_some_and(|after| !after.starts_with('=')) && self.takes(sign)
        });
        if !is_power {
            return Ok(value);
        }
        Ok(Expression::Binary(
            "^",
            Box::new(value),
            Box::new(self.deeper(Self::unary)?),
        ))
    }

    fn value(&mut self) -> Read<Expression> {
        self.skip_blanks();
        let rest = self.rest();
        match rest.chars().next() {
            Some('(') => {
                self.at += 1;
                let was_printing = std::mem::take(&mut self.is_printing);
                let mut values = self.list()?;
                self.is_printing = was_printing;
                self.needs(")")?;
                match values.len() {
                    // What is in parentheses cannot be assigned to.
                    1 => Ok(Expression::Choice(Box::new([
                        Expression::Number(1.0),
                        values.remove(0),
                        Expression::Number(0.0),
                    ]))),
                    _ => Ok(Expression::List(values)),
                }
            }
            Some('"') => self.between('"').map(|text| {
                let (text, _) = unescape(&text, Reader::Code);
                Expression::Text(String::from_utf8_lossy(&text).into_owned())
            }),
            Some('/') => {
                let written = self.between('/')?;
                regex(&written.replace(r"\/", "/")).map(Expression::Regex)
            }
            Some('$') => {
                self.at += 1;
                let field =
                    self.deeper(|program| match program.rest().starts_with(['+', '-']) {
                        true => program.unary(),
                        false => program.value(),
                    })?;
                Ok(Expression::LValue(LValue::Field(Box::new(field))))
            }
            Some('0'..='9' | '.') => {
                let (number, length) = leading_number(rest);
                if length == 0 {
                    return self.wrong();
                }
                self.at += length;
                Ok(Expression::Number(number))
            }
            _ => self.name(),
        }
    }

    /// Reads a text up to the sign that also began it. Its escapes stay.
    fn between(&mut self, sign: char) -> Read<String> {
        let inside = &self.rest()[1..];
        let mut is_escaped = false;
        let end = inside.find(|character| {
            let is_end = character == sign && !is_escaped;
            is_escaped = character == '\\' && !is_escaped;
            is_end
        });
        let Some(end) = end else { return self.wrong() };
        self.at += end + 2;
        Ok(inside[..end].to_owned())
    }

    fn name(&mut self) -> Read<Expression> {
        let name = self.peek_word();
        if name.is_empty() {
            return self.wrong();
        }
        let start = self.at;
        self.at += name.len();
        if let Some((function, least, most)) = FUNCTIONS.iter().find(|(own, ..)| *own == name) {
            let mut arguments = Vec::new();
            if self.takes("(") && !self.takes(")") {
                let was_printing = std::mem::take(&mut self.is_printing);
                arguments = self.list()?;
                self.is_printing = was_printing;
                self.needs(")")?;
            }
            let fits = (*least..=*most).contains(&arguments.len());
            return if fits {
                Ok(Expression::Call(function, arguments))
            } else {
                self.wrong()
            };
        }
        if RESERVED.split_whitespace().any(|word| word == name) {
            self.at = start;
            return self.wrong();
        }
        if is_missing(name) || self.rest().starts_with('(') {
            return Err(Mistake::Unsupported(format!("{name} in awk")));
        }
        if self.takes("[") {
            let mut keys = self.list()?;
            self.needs("]")?;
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

/// Returns the expression for a text.
///
/// # Errors
/// [`Mistake::Unsupported`], also for one with a mistake.
pub fn regex(written: &str) -> Read<Regex> {
    let written = written
        .replace(r"\t", "\t")
        .replace(r"\n", "\n")
        .replace(r#"\""#, "\"");
    let regex =
        translate(&written, Syntax::Extended).and_then(|expression| compile(&expression, false));
    regex.map_err(|wrong| match wrong {
        Wrong::Invalid(words) => Mistake::Unsupported(format!(
            "how awk handles an invalid regular expression ({words})"
        )),
        Wrong::Unsupported => Mistake::Unsupported(r"awk backreferences such as \1".to_owned()),
    })
}

/// Returns the number at the beginning of a text, and how long it is.
pub fn leading_number(text: &str) -> (f64, usize) {
    let digits = |text: &str| {
        text.len()
            - text
                .trim_start_matches(|digit: char| digit.is_ascii_digit())
                .len()
    };
    let sign = usize::from(text.starts_with(['+', '-']));
    let whole = digits(&text[sign..]);
    let mut end = sign + whole;
    let part = if text[end..].starts_with('.') {
        digits(&text[end + 1..])
    } else {
        0
    };
    if whole + part == 0 {
        return (0.0, 0);
    }
    end += usize::from(text[end..].starts_with('.')) + part;
    if text[end..].starts_with(['e', 'E']) {
        let sign = usize::from(text[end + 1..].starts_with(['+', '-']));
        let exponent = digits(&text[end + 1 + sign..]);
        end += if exponent > 0 { 1 + sign + exponent } else { 0 };
    }
    (
        text[..end]
            .parse()
            .map_or(0.0, |number: f64| number.clamp(f64::MIN, f64::MAX)),
        end,
    )
}
