//! The interpreter for `jq` filters.
//!
//! The syntax tree's types come from `jaq-core`, which could run the filter too. However, it has no
//! limits on time or memory, and its error messages differ from jq's.
//!
//! A filter can produce any number of results, so each evaluation function passes its results to an
//! [`Emit`] callback, which runs the rest of the pipeline. Every stage of a pipeline is therefore
//! on the stack at once. [`MAX_DEPTH`] bounds the recursion, and the stack frames have to stay
//! small enough for that depth to fit in a debug build.

mod calls;
mod check;
mod control;
mod item;
mod literals;
mod operators;
mod paths;
mod prelude;
#[cfg(test)]
mod prelude_tests;
mod slices;

use std::{
    cell::{Cell, OnceCell, RefCell},
    cmp::Ordering,
    rc::Rc,
};

use jaq_core::{
    load::{
        lex::StrPart,
        parse::{self, BinaryOp, Def, Pattern},
    },
    ops::{Cmp, Math},
    path::{Opt, Part},
};
use serde_json::{Map, Value};

use self::{item::Item, prelude::prelude, slices::Slices};
use super::{
    functions,
    json::{self, number},
    operations::{calculate, compare, describe, index, is_true, resolve_index, to_text},
    parser::parse_filter,
    unsupported,
    version::Version,
    warnings,
};
use crate::kernel::context::Variables;

/// The maximum number of steps that a filter can take for one input value. Evaluating a term costs
/// one step, and copying a value costs as many steps as its [`weight`].
const MAX_STEPS: usize = 1_000_000;

/// Reading a variable copies it, but at a discount, so that lookups such as `$table[.id]` stay usable.
const VARIABLE_UNITS_PER_STEP: usize = 16;

/// The maximum number of evaluations that can be in progress at once, which bounds stack use.
const MAX_DEPTH: usize = 150;

pub(super) type Term<'t> = parse::Term<&'t str>;
type EvalResult = Result<(), Unwind>;

/// A callback that receives each result of a filter as it's produced.
type Emit<'e> = &'e mut dyn FnMut(Item) -> EvalResult;

/// An error or control flow jump that ends a filter early.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Unwind {
    /// A jq error that `try` can catch. Its payload can be any JSON value.
    Error(Value),
    /// The filter used an undefined function or variable. Holds its name, such as `foo/1` or `$x`.
    Undefined(String),
    /// The filter has a mistake that jq finds while folding constants. Holds the message.
    Compile(String),
    /// The filter used a feature that isn't simulated. Holds a description to show the learner.
    Unsupported(String),
    /// The filter exceeded a limit on size, steps, or depth.
    OutOfMemory,
    /// A `break` out of an enclosing `label`. Holds the number assigned to that label.
    Break(usize),
    /// An [`Emit`] callback stopped the filter early, as `|=` does after the first result. This is
    /// only a signal: the callback saves the real result or error in a captured variable.
    Aborted,
}

impl From<String> for Unwind {
    fn from(message: String) -> Self {
        Self::Error(message.into())
    }
}

/// The variables, labels, and functions in scope, as a linked list from innermost to outermost.
type Scope<'t> = Option<Rc<Binding<'t>>>;

struct Binding<'t> {
    name: &'t str,
    kind: BindingKind<'t>,
    outer: Scope<'t>,
}

enum BindingKind<'t> {
    /// The value bound to a variable, or the number that identifies a `label`.
    Value(Value),
    /// A filter passed as a function argument, along with the caller's scope for evaluating it.
    Argument(&'t Term<'t>, Scope<'t>),
    /// A function defined with `def`. Its body can see this binding, so it can call itself.
    Function(&'t Def<&'t str>),
}

fn extend_scope<'t>(name: &'t str, kind: BindingKind<'t>, outer: &Scope<'t>) -> Scope<'t> {
    Some(Rc::new(Binding {
        name,
        kind,
        outer: outer.clone(),
    }))
}

pub(super) struct Filter<'t> {
    term: Term<'t>,
    version: Version,
    warning: OnceCell<String>,
}

impl<'t> Filter<'t> {
    /// Parses `source`. See [`parse_filter`] for the errors.
    pub(super) fn parse(source: &'t str, version: Version) -> Result<Self, Unwind> {
        let term = parse_filter(source, version)?;
        Ok(Self {
            term,
            version,
            warning: OnceCell::new(),
        })
    }

    /// Returns the first behavior that [`Self::run`] only approximated.
    pub(crate) fn into_warning(self) -> Option<String> {
        self.warning.into_inner()
    }

    /// Runs the filter on `input` and passes each result to `emit` as soon as it's produced.
    ///
    /// `arguments` holds the variables from `--arg` and `--argjson`, and each name includes its
    /// leading `$`. `environment` supplies `$ENV`.
    pub(super) fn run(
        &self,
        input: Value,
        arguments: &[(String, Value)],
        environment: &Variables,
        emit: &mut dyn FnMut(Value),
    ) -> Result<(), Unwind> {
        let interpreter = Interpreter {
            environment,
            version: self.version,
            steps: Cell::default(),
            depth: Cell::default(),
            label_count: Cell::default(),
            open_tries: Cell::default(),
            has_followed_path: Cell::default(),
            slices: RefCell::default(),
            warning: &self.warning,
        };

        let mut scope = None;
        for function in prelude(self.version) {
            scope = extend_scope(function.name, BindingKind::Function(function), &scope);
        }
        // If a name is repeated, the first value wins.
        for (name, value) in arguments.iter().rev() {
            if name != "$ENV" || self.version == Version::V1_5 {
                scope = extend_scope(name, BindingKind::Value(value.clone()), &scope);
            }
        }

        interpreter.eval(&self.term, Item::untracked(input), &scope, &mut |item| {
            emit(item.value);
            Ok(())
        })
    }
}

/// The state for running a filter on one input. The counters are `Cell`s because nested [`Emit`]
/// callbacks all borrow the interpreter at once.
struct Interpreter<'r> {
    environment: &'r Variables,
    version: Version,
    steps: Cell<usize>,
    depth: Cell<usize>,
    label_count: Cell<usize>,
    /// In jq 1.5, the number of `try` expressions whose results are still being processed.
    open_tries: Cell<usize>,
    /// Whether a tracked path has been extended since `check_path_leak` last cleared this.
    has_followed_path: Cell<bool>,
    slices: RefCell<Slices>,
    warning: &'r OnceCell<String>,
}

impl Interpreter<'_> {
    /// Records that `behavior` is only approximated. The filter keeps running.
    fn warn(&self, behavior: &str) {
        self.warning.get_or_init(|| behavior.to_owned());
    }

    fn warn_if_infinite(&self, value: &Value) {
        if let Some(behavior) = warnings::for_infinity(value) {
            self.warn(&behavior);
        }
    }

    /// Adds `steps` to the filter's step count. Fails if the total exceeds [`MAX_STEPS`].
    fn charge(&self, steps: usize) -> EvalResult {
        self.steps.set(self.steps.get().saturating_add(steps));
        if self.steps.get() > MAX_STEPS {
            Err(Unwind::OutOfMemory)
        } else {
            Ok(())
        }
    }

    /// Charges for comparing every part of `left` with every part of `right`.
    fn charge_comparisons(&self, left: &Value, right: &Value) -> EvalResult {
        const COMPARISONS_PER_STEP: usize = 100;
        self.charge(weight(left).saturating_mul(weight(right)) / COMPARISONS_PER_STEP)
    }

    /// Clones `item` and counts its size toward [`MAX_STEPS`].
    fn copy(&self, item: &Item) -> Result<Item, Unwind> {
        self.charge(weight(&item.value))?;
        Ok(item.clone())
    }

    /// Clones `value` into an item with no path and counts its size toward [`MAX_STEPS`].
    fn copy_value(&self, value: &Value) -> Result<Item, Unwind> {
        self.charge(weight(value))?;
        Ok(Item::untracked(value.clone()))
    }

    /// Clones `item` without its path and counts its size toward [`MAX_STEPS`].
    fn copy_untracked(&self, item: &Item) -> Result<Item, Unwind> {
        self.copy_value(&item.value)
    }

    /// Copies `item`, without its path, to use as the input for `term`. If `term` ignores its
    /// input, this returns `null` to avoid the cost of the copy.
    fn input_for(&self, term: &Term, item: &Item) -> Result<Item, Unwind> {
        if is_constant(term) {
            Ok(Item::untracked(Value::Null))
        } else {
            self.copy_untracked(item)
        }
    }

    /// Like [`Self::input_for`], but keeps the path.
    fn tracked_input_for(&self, term: &Term, item: &Item) -> Result<Item, Unwind> {
        if item.is_tracked() {
            self.copy(item)
        } else {
            self.input_for(term, item)
        }
    }

    /// Allocates a unique number for a `label`, so that `break` can identify its target.
    fn new_label(&self) -> usize {
        self.label_count.set(self.label_count.get() + 1);
        self.label_count.get()
    }

    /// Calls `run` with the recursion depth increased by one. Fails if that would exceed
    /// [`MAX_DEPTH`], or if the filter has reached its step limit.
    fn nested(&self, run: impl FnOnce() -> EvalResult) -> EvalResult {
        self.charge(1)?;
        if self.depth.get() >= MAX_DEPTH {
            return Err(Unwind::OutOfMemory);
        }
        self.depth.set(self.depth.get() + 1);
        let result = run();
        self.depth.set(self.depth.get() - 1);
        result
    }

    fn eval<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.nested(|| self.eval_term(term, input, scope, emit))
    }

    /// Like [`Self::eval`], but finishes `term` before emitting its results and raising its error.
    /// That keeps `term` off the stack, so `emit` can recurse further.
    fn eval_buffered<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let outer_tries = self.open_tries.get();
        let mut items = Vec::new();
        let result = self.eval(term, input.clone(), scope, &mut |item| {
            if self.open_tries.get() > outer_tries {
                return Err(Unwind::Aborted);
            }
            items.push(item);
            self.charge(1)
        });
        // A `try` in jq 1.5 has to stay on the stack to catch errors from `emit`.
        if result == Err(Unwind::Aborted) {
            return self.eval(term, input, scope, emit);
        }
        for item in items {
            emit(item)?;
        }
        result
    }

    /// Evaluates `term` according to its kind. Complex cases are in separate methods to keep this
    /// function's stack frame small.
    fn eval_term<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        match term {
            Term::Id => emit(input),
            Term::Recurse => self.recurse(input, emit),
            Term::Num(digits) => emit(input.derive(number(digits.parse().unwrap_or_default()))),
            Term::Str(format, parts) => self.string(
                format.unwrap_or("@text"),
                parts,
                String::new(),
                &input.into_computed(),
                scope,
                emit,
            ),
            Term::Arr(term) => self.array(term.as_deref(), input, scope, emit),
            Term::Obj(entries) => {
                self.object(entries, Map::new(), &input.into_computed(), scope, emit)
            }
            Term::Neg(term) => self.negate(term, input, scope, emit),
            Term::BinOp(left, BinaryOp::Pipe(None), right) => {
                self.eval(left, input, scope, &mut |item| {
                    self.eval(right, item, scope, emit)
                })
            }
            Term::BinOp(left, BinaryOp::Comma, right) => {
                self.comma(left, right, input, scope, emit)
            }
            Term::BinOp(left, operator, right) => {
                self.operation(left, operator, right, input, scope, emit)
            }
            Term::Label(name, term) => self.label(name, term, input, scope, emit),
            Term::Break(name) => self.break_to(name, scope),
            Term::Fold("foreach", source, pattern, arguments) => {
                self.foreach(source, pattern, arguments, &input, scope, emit)
            }
            Term::Fold(_, source, pattern, arguments) => {
                self.reduce(source, pattern, arguments, &input, scope, emit)
            }
            Term::TryCatch(term, catch) => {
                self.try_catch(term, catch.as_deref(), input, scope, emit)
            }
            Term::IfThenElse(branches, otherwise) => {
                self.branch(branches, otherwise.as_deref(), input, scope, emit)
            }
            Term::Def(functions, term) => {
                let define = |scope, function: &'t Def<_>| {
                    extend_scope(function.name, BindingKind::Function(function), &scope)
                };
                self.eval(
                    term,
                    input,
                    &functions.iter().fold(scope.clone(), define),
                    emit,
                )
            }
            Term::Call(name, arguments) => self.call(name, arguments, input, scope, emit),
            Term::Var(name) => self
                .variable(name, scope)
                .and_then(|value| emit(input.derive(value))),
            Term::Path(term, path) => self.eval_path(term, &path.0, input, scope, emit),
        }
    }

    fn array<'t>(
        &self,
        term: Option<&'t Term<'t>>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let template = input.template();
        let values = match term {
            None => Vec::new(),
            Some(term) => self.collect_values(term, input, scope)?,
        };
        // jq reuses the storage of an array that's empty or constant.
        emit(
            if !values.is_empty() && term.is_some_and(starts_with_lookup) {
                template.derive_array(values)
            } else {
                template.derive(values.into())
            },
        )
    }

    fn negate<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.eval(term, input, scope, &mut |item| match item.value.as_f64() {
            Some(value) => emit(item.derive(number(-value))),
            None => Err(format!("{} cannot be negated", describe(&item.value)).into()),
        })
    }

    fn collect_values<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
    ) -> Result<Vec<Value>, Unwind> {
        let mut values = Vec::new();
        self.eval(term, input, scope, &mut |item| {
            values.push(item.value);
            self.charge(1)
        })?;
        Ok(values)
    }

    fn variable(&self, name: &str, scope: &Scope) -> Result<Value, Unwind> {
        let mut next = scope;
        while let Some(binding) = next {
            match &binding.kind {
                BindingKind::Value(value) if binding.name == name => {
                    self.charge(weight(value) / VARIABLE_UNITS_PER_STEP)?;
                    return Ok(value.clone());
                }
                _ => next = &binding.outer,
            }
        }
        match name {
            "$ENV" if self.version == Version::V1_7 => Ok(self.environment_object()),
            _ => Err(Unwind::Undefined(name.to_owned())),
        }
    }

    fn environment_object(&self) -> Value {
        self.environment
            .iter()
            .map(|(name, value)| (name.clone(), Value::from(&**value)))
            .collect()
    }
}

/// Fails if `value` is nested so deeply that processing it recursively could overflow the stack.
fn check_depth(value: &Value) -> EvalResult {
    fn is_deeper(value: &Value, levels: usize) -> bool {
        match value {
            Value::Array(array) => {
                levels == 0 || array.iter().any(|value| is_deeper(value, levels - 1))
            }
            Value::Object(object) => {
                levels == 0 || object.values().any(|value| is_deeper(value, levels - 1))
            }
            _ => false,
        }
    }

    if is_deeper(value, json::MAX_DEPTH) {
        Err(Unwind::OutOfMemory)
    } else {
        Ok(())
    }
}

/// Returns `true` if `term` clearly ignores its input and has one result, like `"a"` or
/// `$key.id + 1`.
fn is_constant(term: &Term) -> bool {
    match term {
        Term::Num(_) | Term::Var(_) => true,
        Term::Neg(term) => is_constant(term),
        Term::Path(term, path) => {
            is_constant(term)
                && path.0.iter().all(
                    |part| matches!(part, (Part::Index(key), Opt::Essential) if is_constant(key)),
                )
        }
        Term::BinOp(left, BinaryOp::Math(_), right) => is_constant(right) && is_constant(left),
        Term::Str(_, parts) => !parts.iter().any(|part| matches!(part, StrPart::Term(_))),
        _ => false,
    }
}

fn starts_with_lookup(term: &Term) -> bool {
    match term {
        Term::BinOp(first, ..) => starts_with_lookup(first),
        _ => matches!(term, Term::Path(..)),
    }
}

/// Estimates the memory footprint of `value`, in units that count toward the step limit. A number,
/// Boolean, or `null` counts as one unit.
fn weight(value: &Value) -> usize {
    const STRING_BYTES_PER_UNIT: usize = 32;

    match value {
        Value::String(text) => 1 + text.len() / STRING_BYTES_PER_UNIT,
        Value::Array(array) => 1 + array.iter().map(weight).sum::<usize>(),
        Value::Object(object) => {
            1 + object
                .values()
                .map(|value| 1 + weight(value))
                .sum::<usize>()
        }
        _ => 1,
    }
}

fn is_satisfied(operator: Cmp, order: Ordering) -> bool {
    match operator {
        Cmp::Lt => order.is_lt(),
        Cmp::Le => order.is_le(),
        Cmp::Gt => order.is_gt(),
        Cmp::Ge => order.is_ge(),
        Cmp::Eq => order.is_eq(),
        Cmp::Ne => order.is_ne(),
    }
}

fn operator_symbol(operator: Math) -> char {
    match operator {
        Math::Add => '+',
        Math::Sub => '-',
        Math::Mul => '*',
        Math::Div => '/',
        Math::Rem => '%',
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::programs::jq::parser::MAX_NESTING;

    fn run(source: &str) -> Result<(), Unwind> {
        Filter::parse(source, Version::V1_7)?.run(Value::Null, &[], &Variables::new(), &mut |_| {})
    }

    #[test]
    fn runaway_filters_run_out_of_memory() {
        for source in [
            "def f: f; f".to_owned(),
            "def f: [f]; f".to_owned(),
            "def f: ., f; f".to_owned(),
            "def f: .[:f]; f".to_owned(),
            "def f: . |= f; f".to_owned(),
            "(reduce range(250) as $i (1; [.])) as $a | def f: $a | .. | numbers | f; f".to_owned(),
            "[range(50000)] as $a | range(400) | $a[0]".to_owned(),
            "[range(1e12)]".to_owned(),
            "last(range(1e12))".to_owned(),
            format!("[1,2{}]", "|.,.".repeat(60)),
            format!("[1]{}", "|.+.".repeat(60)),
            format!("\"a\"{}", "|.+.".repeat(60)),
            "[recurse([.])]".to_owned(),
            "reduce range(1e12) as $x (0; . + 1)".to_owned(),
        ] {
            assert_eq!(run(&source), Err(Unwind::OutOfMemory), "{source}");
        }
    }

    #[test]
    fn deeply_nested_filters_do_not_overflow_the_stack() {
        let deep =
            |open: &str, close: &str| open.repeat(MAX_NESTING) + "1" + &close.repeat(MAX_NESTING);
        for source in [
            deep("(", ")"),
            deep("[", "]"),
            deep("{a:", "}"),
            deep("-", ""),
            deep("try ", ""),
            deep("1 as $x|", ""),
            deep("if 1 then ", " end"),
            deep("def f:1;", ""),
            format!("1{}", "+1".repeat(490)),
            format!("1{}", "|1".repeat(490)),
            format!("1{}", ",1".repeat(490)),
            format!("1{}", "?".repeat(990)),
            format!(".a{}", ".a".repeat(490)),
            format!("\"{}\"", r"\n".repeat(490)),
            format!("{{a{}}}", ",a".repeat(490)),
        ] {
            let result = run(&source);
            assert!(
                matches!(result, Ok(()) | Err(Unwind::OutOfMemory | Unwind::Error(_))),
                "{result:?} {source}"
            );
        }
    }
}
