//! The syntax tree of an `awk` program.

use regex_lite::Regex;

/// A `pattern { action }` pair. A program is a list of rules.
pub struct Rule {
    pub pattern: Pattern,
    /// The statements to run for each match. If this is `None`, the rule prints the record.
    pub action: Option<Vec<Statement>>,
}

pub enum Pattern {
    Begin,
    End,
    /// An omitted pattern, which matches every record.
    Always,
    When(Expression),
    /// A `start, end` range pattern. It matches every record from a match of `start` through the
    /// next match of `end`.
    Range(Expression, Expression),
}

pub enum Statement {
    Print(Vec<Expression>),
    Printf(Vec<Expression>),
    Expression(Expression),
    /// An `if` statement: its condition, its body, and its `else` branch, which may be empty.
    If(Expression, Vec<Statement>, Vec<Statement>),
    /// A `while`, `do`-`while`, or C-style `for` loop.
    Loop {
        condition: Expression,
        /// The third clause of a `for` loop, which runs after each iteration.
        update: Option<Box<Statement>>,
        body: Vec<Statement>,
        /// `false` for a `do`-`while` loop, which runs its body before it tests the condition.
        tests_first: bool,
    },
    /// `for (key in array)`.
    ForIn {
        key: LValue,
        array: String,
        body: Vec<Statement>,
    },
    /// `delete array[key]`, or `delete array` if there's no key.
    Delete(String, Option<Expression>),
    Break,
    Continue,
    Next,
    Exit(Option<Expression>),
}

pub enum Expression {
    Number(f64),
    String(String),
    /// A `/pattern/` literal. Used as a value, it evaluates to whether the current record matches.
    Regex(Regex),
    LValue(LValue),
    /// `target = value`, or a compound assignment such as `target += value` if there's an operator.
    Assign(LValue, Option<char>, Box<Expression>),
    /// `++` (with a `delta` of 1) or `--` (with a `delta` of -1).
    Increment {
        target: LValue,
        delta: f64,
        is_prefix: bool,
    },
    /// A binary operator such as `"<="`, with its operands. Concatenation has no symbol in `awk`,
    /// so its operator is `""`.
    Binary(&'static str, Box<Expression>, Box<Expression>),
    Not(Box<Expression>),
    Negate(Box<Expression>),
    /// `condition ? a : b`.
    Conditional(Box<[Expression; 3]>),
    Call(&'static str, Vec<Expression>),
    /// `key in array`.
    In(Box<Expression>, String),
    /// A comma-separated list, as in `array[i, j]`. Its value is the items joined by `SUBSEP`.
    List(Vec<Expression>),
}

/// An expression that can be assigned to.
pub enum LValue {
    Variable(String),
    /// An array element, `array[key]`.
    Element(String, Box<Expression>),
    /// A field of the current record, `$index`.
    Field(Box<Expression>),
}
