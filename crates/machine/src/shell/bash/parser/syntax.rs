//! The syntax tree. Words are unexpanded source text, without line continuations.

use std::{cell::OnceCell, rc::Rc};

use crate::shell::bash::script::CommandStep;

/// A top-level list of commands, which Bash reads in full before running any of it.
pub(crate) struct Statement {
    pub list: List,
    /// Whether it has a pattern such as `@(a|b)` that's valid only if `extglob` is already on.
    pub needs_extglob: bool,
    /// A notice about syntax that real Bash can misread.
    pub warning: Option<String>,
}

pub(crate) type List = Vec<Chain>;

/// Pipelines joined by `&&` and `||`.
pub(crate) struct Chain {
    pub first: Pipeline,
    pub rest: Vec<(Connective, Pipeline)>,
    pub is_background: bool,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Connective {
    And,
    Or,
}

#[derive(Default)]
pub(crate) struct Pipeline {
    pub timing: Option<TimeFormat>,
    pub is_negated: bool,
    /// Empty for a lone `!` or `time`.
    pub commands: Vec<Command>,
}

#[derive(Clone, Copy)]
pub(crate) enum TimeFormat {
    Default,
    Posix,
}

pub(crate) struct Command {
    /// The value of `LINENO`, which is the last line for `(...)`, `((...))`, and `[[...]]`.
    pub line: usize,
    pub kind: CommandKind,
    pub redirects: Vec<Redirect>,
}

pub(crate) enum CommandKind {
    /// The compiler fills in the step's redirections.
    Simple(Box<CommandStep>),
    Group(List),
    Subshell(List),
    If {
        /// The `(condition, body)` of the `if` and of each `elif`.
        branches: Vec<(List, List)>,
        /// Empty if there's no `else`.
        otherwise: List,
    },
    While {
        /// `false` for an `until` loop.
        needs_success: bool,
        condition: List,
        body: List,
    },
    For {
        variable: String,
        words: Option<Vec<String>>,
        body: List,
    },
    /// `for ((initializer; condition; update))`.
    CountedFor([String; 3], List),
    Case(String, Vec<CaseBranch>),
    Arithmetic(String),
    Condition(Condition),
    Function(String, Box<Command>),
}

pub(crate) struct CaseBranch {
    pub patterns: Vec<String>,
    pub body: List,
    /// `;;`, `;&`, or `;;&`.
    pub terminator: &'static str,
}

/// An expression in `[[ ... ]]`.
pub(crate) enum Condition {
    /// Either `[operator, operand]` or `[left, operator, right]`.
    Test(Vec<String>),
    Not(Box<Self>),
    /// Holds at least one term.
    Joined(Connective, Vec<Self>),
}

pub(crate) struct Redirect {
    /// The number or `{name}` before the operator.
    pub descriptor: Option<String>,
    pub operator: &'static str,
    pub target: Target,
}

pub(crate) enum Target {
    Word(String),
    Document(Rc<HereDocument>),
}

pub(crate) struct HereDocument {
    /// The delimiter, without its quotes.
    pub delimiter: String,
    pub line: usize,
    pub expands: bool,
    pub strips_tabs: bool,
    /// Set when the parser reaches the end of the line that has the operator.
    pub body: OnceCell<String>,
}
