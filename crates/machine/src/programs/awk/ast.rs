//! The syntax tree of an `awk` program.

use regex_lite::Regex;

/// A `pattern { action }` pair. A program is a list of rules.
pub(super) struct Rule {
    pub pattern: Pattern,
    /// The statements to run when the rule's pattern matches, or `None` to print the input record.
    pub action: Option<Vec<Statement>>,
}

pub(super) enum Pattern {
    Begin,
    End,
    /// An omitted pattern, which matches every input record.
    Always,
    When(Expression),
    /// A `start, end` range pattern. It matches every record from a match of `start` through the
    /// next match of `end`.
    Range(Expression, Expression),
}

pub(super) enum Statement {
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
        /// Whether the condition is tested before the body runs. It's `false` for `do`-`while`.
        tests_first: bool,
    },
    /// A `for (key in array)` loop.
    ForIn {
        key: LValue,
        array: String,
        body: Vec<Statement>,
    },
    /// A `delete` statement. Holds `(array name, key)`. With no key, it clears the whole array.
    Delete(String, Option<Expression>),
    Break,
    Continue,
    Next,
    Exit(Option<Expression>),
}

pub(super) enum Expression {
    Number(f64),
    String(String),
    /// A `/pattern/` literal. When used as a value, it tests whether the current record matches.
    Regex(Regex),
    LValue(LValue),
    /// An assignment. Holds `(target, operator, value)`. The operator is set only for a compound
    /// assignment such as `+=`.
    Assign(LValue, Option<char>, Box<Expression>),
    /// An increment or decrement. `delta` is 1 for `++` and -1 for `--`.
    Increment {
        target: LValue,
        delta: f64,
        is_prefix: bool,
    },
    /// A binary operation. Holds `(operator, left, right)`, where the operator is a symbol such as
    /// `"<="`. Concatenation has no symbol in `awk`, so it uses `""`.
    Binary(&'static str, Box<Expression>, Box<Expression>),
    Not(Box<Expression>),
    Negate(Box<Expression>),
    /// A `condition ? a : b` expression. Holds the three operands in that order.
    Conditional(Box<[Expression; 3]>),
    Call(&'static str, Vec<Expression>),
    /// A `key in array` membership test. Holds `(key, array name)`.
    In(Box<Expression>, String),
    /// A comma-separated list, as in `array[i, j]`. Its value is the items joined by `SUBSEP`.
    List(Vec<Expression>),
}

/// An expression that can be assigned to.
pub(super) enum LValue {
    Variable(String),
    /// An array element, written `array[key]`. Holds `(array name, key)`.
    Element(String, Box<Expression>),
    /// A field of the current record, written `$index`. Holds the index expression.
    Field(Box<Expression>),
}
