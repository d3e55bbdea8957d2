//! Runs a filter of `jq`. The crate `jaq-core` reads it; it would run it, too, but without a bound for time and memory,
//! and with other messages.

mod calls;
#[cfg(test)]
mod prelude_tests;

use std::{
    cell::{Cell, OnceCell},
    rc::Rc,
};

use jaq_core::{
    load::{
        Lexer, Parser,
        lex::{StrPart, Tok, Token},
        parse::{self, BinaryOp, Def, Expect, Pattern},
    },
    ops::{Cmp, Math},
    path::{Opt, Part},
};
use serde_json::{Map, Value};

use super::{
    functions::{self, calculate, compare, index, is_true, shown},
    json::{self, number},
};
use crate::kernel::context::Variables;

/// Longest filter.
const LENGTH_MAX: usize = 1000;

/// Brackets, words and signs that can be within each other. That bounds how deep the parser goes.
const OPEN_MAX: usize = 60;

/// Values that a filter may copy or make for one input.
const STEPS_MAX: usize = 1_000_000;

/// Filters that may wait for each other.
const DEPTH_MAX: usize = 150;

/// The functions that are written in the language itself.
const PRELUDE: &str = include_str!("../prelude.jq");

type Term<'t> = parse::Term<&'t str>;
type Flow = Result<(), Stop>;
type Out<'o> = &'o mut dyn FnMut(Item) -> Flow;

/// Why a filter has ended early.
#[derive(Clone, Debug, PartialEq)]
pub enum Stop {
    /// With an error, which is a value.
    Error(Value),
    /// It has used a function or variable that does not exist.
    Undefined(String),
    /// A real `jq` has this.
    Unsupported(String),
    /// It needs too much memory or time.
    Memory,
    /// `break` to the label with this number.
    Break(usize),
    /// Something that is kept elsewhere.
    Passed,
}

impl From<String> for Stop {
    fn from(words: String) -> Self {
        Self::Error(words.into())
    }
}

/// A value on its way through a filter.
#[derive(Clone, Debug, Default)]
struct Item {
    value: Value,
    path: Path,
}

/// Where a value comes from.
#[derive(Clone, Debug, Default)]
enum Path {
    /// Nobody asks.
    #[default]
    Unasked,
    /// The keys from the beginning.
    Keys(Vec<Value>),
    /// It was made, so it has none.
    Made,
}

impl Item {
    fn plain(value: Value) -> Self {
        Self {
            value,
            path: Path::Unasked,
        }
    }

    /// Returns the item that was made from this one.
    fn made(&self, value: Value) -> Self {
        let path = if matches!(self.path, Path::Unasked) {
            Path::Unasked
        } else {
            Path::Made
        };
        Self { value, path }
    }

    /// Returns the item that is under a key of this one.
    fn child(path: &Path, key: &Value, value: Value) -> Result<Self, Stop> {
        let path = match path {
            Path::Unasked => Path::Unasked,
            Path::Keys(keys) => Path::Keys(keys.iter().chain([key]).cloned().collect()),
            Path::Made => {
                return Err(format!(
                    "Invalid path expression with result {}",
                    functions::text(&value)
                )
                .into());
            }
        };
        Ok(Self { value, path })
    }
}

/// What a filter may name, the newest first.
type Scope<'t> = Option<Rc<Named<'t>>>;

struct Named<'t> {
    name: &'t str,
    means: Meaning<'t>,
    outer: Scope<'t>,
}

enum Meaning<'t> {
    /// A variable, or the number of a label.
    Value(Value),
    /// An argument of a function, with what it may name.
    Argument(&'t Term<'t>, Scope<'t>),
    /// A function. It may name itself.
    Function(&'t Def<&'t str>),
}

fn with<'t>(name: &'t str, means: Meaning<'t>, outer: &Scope<'t>) -> Scope<'t> {
    Some(Rc::new(Named {
        name,
        means,
        outer: outer.clone(),
    }))
}

/// Reads a filter and gives it to a function.
///
/// # Errors
/// What a real `jq` says of a mistake in it, before the filter itself.
pub fn read<T>(written: &str, run: impl FnOnce(&Filter) -> T) -> Result<T, Stop> {
    let brackets = written.chars().scan(0usize, |depth, character| {
        match character {
            '(' | '[' | '{' => *depth += 1,
            ')' | ']' | '}' => *depth = depth.saturating_sub(1),
            _ => {}
        }
        Some(*depth)
    });
    let others = ["-", "as", "def", "if", "label", "reduce", "try"];
    let open = brackets.max().unwrap_or(0)
        + others
            .iter()
            .map(|opener| written.matches(opener).count())
            .sum::<usize>();
    if written.len() > LENGTH_MAX || open > OPEN_MAX {
        return Err(Stop::Unsupported(
            "jq filters this long or complex".to_owned(),
        ));
    }
    let prelude = jaq_core::load::parse(PRELUDE, |parser| parser.defs()).unwrap_or_default();
    if written.trim().is_empty() {
        return Ok(run(&Filter {
            term: &Term::Id,
            prelude: &prelude,
        }));
    }
    let wrong = |found: &str| Stop::Error(format!("syntax error, unexpected {found}").into());
    let tokens = Lexer::new(written).lex().map_err(|mistakes| {
        let rest = mistakes.first().map_or("", |(_, rest)| rest);
        wrong(if rest.is_empty() {
            "$end"
        } else {
            "INVALID_CHARACTER"
        })
    })?;
    let term =
        Parser::new(&tokens)
            .parse(|parser| parser.term())
            .map_err(|mistakes| match mistakes.first() {
                Some((Expect::Nothing, found)) => {
                    wrong(&format!("{}, expecting $end", name_of(*found)))
                }
                Some((_, found)) => wrong(&name_of(*found)),
                None => wrong("$end"),
            })?;
    Ok(run(&Filter {
        term: &term,
        prelude: &prelude,
    }))
}

/// Returns what messages call a token.
fn name_of(token: Option<&Token<&str>>) -> String {
    match token {
        None => "$end".to_owned(),
        Some(Token(
            "and" | "or" | "if" | "then" | "else" | "elif" | "end" | "as" | "def" | "reduce"
            | "try",
            Tok::Word,
        )) => token.map_or("", |token| token.0).to_owned(),
        Some(Token(_, Tok::Word)) => "IDENT".to_owned(),
        Some(Token(_, Tok::Num)) => "LITERAL".to_owned(),
        Some(Token(_, Tok::Str(_))) => "QQSTRING_START".to_owned(),
        Some(Token(_, Tok::Fmt)) => "FORMAT".to_owned(),
        Some(Token(written, Tok::Sym)) if written.len() > 1 && written.starts_with('.') => {
            "FIELD".to_owned()
        }
        Some(Token(written, _)) => format!("'{}'", written.chars().next().unwrap_or(' ')),
    }
}

/// A filter that was read.
pub struct Filter<'t> {
    term: &'t Term<'t>,
    prelude: &'t [Def<&'t str>],
}

impl Filter<'_> {
    /// Runs the filter on a value, and hands each result on as soon as it is there.
    ///
    /// # Errors
    /// [`Stop`].
    pub fn run(
        &self,
        input: Value,
        arguments: &[(String, Value)],
        variables: &Variables,
        out: &mut dyn FnMut(Value),
    ) -> Result<(), Stop> {
        let run = Run {
            variables,
            steps: Cell::default(),
            depth: Cell::default(),
            labels: Cell::default(),
        };
        let mut scope = None;
        for function in self.prelude {
            scope = with(function.name, Meaning::Function(function), &scope);
        }
        for (name, value) in arguments {
            scope = with(name, Meaning::Value(value.clone()), &scope);
        }
        run.run(self.term, Item::plain(input), &scope, &mut |item| {
            out(item.value);
            Ok(())
        })
    }
}

/// A run on one value.
struct Run<'r> {
    variables: &'r Variables,
    steps: Cell<usize>,
    depth: Cell<usize>,
    labels: Cell<usize>,
}

impl Run<'_> {
    fn spend(&self, steps: usize) -> Flow {
        self.steps.set(self.steps.get().saturating_add(steps));
        if self.steps.get() > STEPS_MAX {
            Err(Stop::Memory)
        } else {
            Ok(())
        }
    }

    /// Returns a copy, and counts how large it is.
    fn copy(&self, item: &Item) -> Result<Item, Stop> {
        self.spend(size(&item.value))?;
        Ok(item.clone())
    }

    /// Returns an input for a filter that may not need one.
    fn input_of(&self, term: &Term, item: &Item) -> Result<Item, Stop> {
        match is_constant(term) {
            true => Ok(item.made(Value::Null)),
            false => self.copy(item),
        }
    }

    /// Goes one step deeper, if that is not too deep.
    fn deeper(&self, run: impl FnOnce() -> Flow) -> Flow {
        self.spend(1)?;
        if self.depth.get() >= DEPTH_MAX {
            return Err(Stop::Memory);
        }
        self.depth.set(self.depth.get() + 1);
        let flow = run();
        self.depth.set(self.depth.get() - 1);
        flow
    }

    fn run<'t>(&self, term: &'t Term<'t>, input: Item, scope: &Scope<'t>, out: Out) -> Flow {
        self.deeper(|| self.run_term(term, input, scope, out))
    }

    /// Each kind of term has a function of its own, so that filters that wait for each other need little of the stack.
    fn run_term<'t>(&self, term: &'t Term<'t>, input: Item, scope: &Scope<'t>, out: Out) -> Flow {
        match term {
            Term::Id => out(input),
            Term::Recurse => self.recurse(input, out),
            Term::Num(digits) => out(input.made(number(digits.parse().unwrap_or_default()))),
            Term::Str(format, parts) => self.string(
                format.unwrap_or("@text"),
                parts,
                String::new(),
                &input,
                scope,
                out,
            ),
            Term::Arr(term) => self.array(term.as_deref(), input, scope, out),
            Term::Obj(entries) => self.object(entries, Map::new(), &input, scope, out),
            Term::Neg(term) => self.negate(term, input, scope, out),
            Term::BinOp(left, BinaryOp::Pipe(None), right) => {
                self.run(left, input, scope, &mut |item| {
                    self.run(right, item, scope, out)
                })
            }
            Term::BinOp(left, BinaryOp::Comma, right) => {
                self.run(left, self.copy(&input)?, scope, out)?;
                self.run(right, input, scope, out)
            }
            Term::BinOp(left, operator, right) => {
                self.operation(left, operator, right, input, scope, out)
            }
            Term::Label(name, term) => self.label(name, term, input, scope, out),
            Term::Break(name) => match self.variable(name, scope)?.as_u64() {
                Some(label) => Err(Stop::Break(label as usize)),
                None => Err(Stop::Undefined(format!("$*label-{}", &name[1..]))),
            },
            Term::Fold("reduce", source, pattern, arguments) if arguments.len() == 2 => {
                self.reduce(source, pattern, arguments, input, scope, out)
            }
            Term::Fold(name, ..) => Err(Stop::Unsupported(format!("{name} in jq"))),
            Term::TryCatch(term, catch) => {
                self.try_catch(term, catch.as_deref(), input, scope, out)
            }
            Term::IfThenElse(branches, otherwise) => {
                self.branch(branches, otherwise.as_deref(), input, scope, out)
            }
            Term::Def(functions, term) => {
                let name = |scope, function: &'t Def<_>| {
                    with(function.name, Meaning::Function(function), &scope)
                };
                self.run(
                    term,
                    input,
                    &functions.iter().fold(scope.clone(), name),
                    out,
                )
            }
            Term::Call(name, arguments) => self.call(name, arguments, input, scope, out),
            Term::Var(name) => out(input.made(self.variable(name, scope)?)),
            Term::Path(term, path) => self.whole_path(term, &path.0, input, scope, out),
        }
    }

    fn array<'t>(
        &self,
        term: Option<&'t Term<'t>>,
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let made = input.made(Value::Null);
        let values = match term {
            None => Vec::new(),
            Some(term) => self.values(term, Item::plain(input.value), scope)?,
        };
        out(made.made(values.into()))
    }

    fn negate<'t>(&self, term: &'t Term<'t>, input: Item, scope: &Scope<'t>, out: Out) -> Flow {
        let made = input.made(Value::Null);
        self.run(term, input, scope, &mut |item| match item.value.as_f64() {
            Some(value) => out(made.made(number(-value))),
            None => Err(format!("{} cannot be negated", shown(&item.value)).into()),
        })
    }

    fn label<'t>(
        &self,
        name: &'t str,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        self.labels.set(self.labels.get() + 1);
        let label = self.labels.get();
        match self.run(
            term,
            input,
            &with(name, Meaning::Value(label.into()), scope),
            out,
        ) {
            Err(Stop::Break(to)) if to == label => Ok(()),
            other => other,
        }
    }

    fn reduce<'t>(
        &self,
        source: &'t Term<'t>,
        pattern: &'t Pattern<&'t str>,
        arguments: &'t [Term<'t>],
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let source = self.values(source, Item::plain(self.copy(&input)?.value), scope)?;
        let made = input.made(Value::Null);
        self.run(
            &arguments[0],
            Item::plain(input.value),
            scope,
            &mut |start| {
                let mut state = start.value;
                for value in &source {
                    let scope = self.bind(pattern, value, scope)?;
                    state = self
                        .values(&arguments[1], Item::plain(state), &scope)?
                        .pop()
                        .unwrap_or_default();
                    check_depth(&state)?;
                }
                out(made.made(state))
            },
        )
    }

    fn try_catch<'t>(
        &self,
        term: &'t Term<'t>,
        catch: Option<&'t Term<'t>>,
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let made = input.made(Value::Null);
        match (self.try_to(term, input, scope, out)?, catch) {
            (Some(error), Some(catch)) => self.run(catch, made.made(error), scope, out),
            _ => Ok(()),
        }
    }

    fn whole_path<'t>(
        &self,
        term: &'t Term<'t>,
        parts: &'t [(Part<Term<'t>>, Opt)],
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let is_plain = parts.iter().all(|(part, _)| match part {
            Part::Index(key) => is_constant(key),
            Part::Range(start, end) => start.iter().chain(end).all(is_constant),
        });
        let origin = if is_plain {
            Item::default()
        } else {
            Item::plain(self.copy(&input)?.value)
        };
        self.run(term, input, scope, &mut |item| {
            self.path(parts, item, &origin, scope, out)
        })
    }

    /// Returns all results of a filter.
    fn values<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
    ) -> Result<Vec<Value>, Stop> {
        let mut values = Vec::new();
        self.run(term, input, scope, &mut |item| {
            values.push(item.value);
            self.spend(1)
        })?;
        Ok(values)
    }

    /// Runs a filter up to its first error, which it returns. An error of what comes after it is none of its own.
    fn try_to<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Result<Option<Value>, Stop> {
        let later = OnceCell::new();
        let flow = self.run(term, input, scope, &mut |item| {
            out(item).map_err(|stop| {
                let _ = later.set(stop);
                Stop::Passed
            })
        });
        match (later.into_inner(), flow) {
            (Some(stop), _) => Err(stop),
            (None, Err(Stop::Error(error))) => Ok(Some(error)),
            (None, flow) => flow.map(|()| None),
        }
    }

    fn variable(&self, name: &str, scope: &Scope) -> Result<Value, Stop> {
        let mut next = scope;
        while let Some(named) = next {
            match &named.means {
                Meaning::Value(value) if named.name == name => return Ok(value.clone()),
                _ => next = &named.outer,
            }
        }
        match name {
            "$ENV" => Ok(self.environment()),
            _ => Err(Stop::Undefined(name.to_owned())),
        }
    }

    fn environment(&self) -> Value {
        self.variables
            .iter()
            .map(|(name, value)| (name.clone(), Value::from(&**value)))
            .collect()
    }

    fn recurse(&self, item: Item, out: Out) -> Flow {
        out(self.copy(&item)?)?;
        match item.value {
            Value::Array(_) | Value::Object(_) => each(item, &mut |child| self.recurse(child, out)),
            _ => Ok(()),
        }
    }

    fn string<'t>(
        &self,
        format: &str,
        parts: &'t [StrPart<&'t str, Term<'t>>],
        before: String,
        input: &Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        match parts.split_first() {
            None => out(input.made(before.into())),
            Some((StrPart::Str(text), rest)) => {
                self.deeper(|| self.string(format, rest, before + text, input, scope, out))
            }
            Some((StrPart::Char(character), rest)) => self.deeper(|| {
                self.string(
                    format,
                    rest,
                    format!("{before}{character}"),
                    input,
                    scope,
                    out,
                )
            }),
            Some((StrPart::Term(term), rest)) => self.run(
                term,
                Item::plain(self.copy(input)?.value),
                scope,
                &mut |item| {
                    let text = plain(format, item.value, &[])?;
                    self.string(
                        format,
                        rest,
                        before.clone() + &functions::text(&text),
                        input,
                        scope,
                        out,
                    )
                },
            ),
        }
    }

    fn object<'t>(
        &self,
        entries: &'t [(Term<'t>, Option<Term<'t>>)],
        before: Map<String, Value>,
        input: &Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let Some(((key, value), rest)) = entries.split_first() else {
            return out(input.made(before.into()));
        };
        let plain_input = |term| Ok::<_, Stop>(Item::plain(self.input_of(term, input)?.value));
        self.run(key, plain_input(key)?, scope, &mut |found| {
            let (name, of_variable) = match (key, value) {
                (Term::Var(name), None) => (name[1..].to_owned(), Some(found.value)),
                _ => match found.value {
                    Value::String(name) => (name, None),
                    other => {
                        let words = format!("Object keys must be strings, not {}", shown(&other));
                        return Err(words.into());
                    }
                },
            };
            let mut add = |value: Value| {
                let mut object = before.clone();
                object.insert(name.clone(), value);
                self.spend(object.len())?;
                self.deeper(|| self.object(rest, object, input, scope, out))
            };
            match (of_variable, value) {
                (Some(value), _) => add(value),
                (None, Some(term)) => {
                    self.run(term, plain_input(term)?, scope, &mut |item| add(item.value))
                }
                (None, None) => add(index(self.copy(input)?.value, &name.as_str().into())?),
            }
        })
    }

    fn operation<'t>(
        &self,
        left: &'t Term<'t>,
        operator: &'t BinaryOp<&'t str>,
        right: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let made = input.made(Value::Null);
        match operator {
            // Both have been carried out already.
            BinaryOp::Pipe(None) | BinaryOp::Comma => Ok(()),
            BinaryOp::Pipe(Some(pattern)) => {
                let source = Item::plain(self.input_of(left, &input)?.value);
                self.run(left, source, scope, &mut |item| {
                    let scope = self.bind(pattern, &item.value, scope)?;
                    self.run(right, self.copy(&input)?, &scope, out)
                })
            }
            BinaryOp::Alt => {
                let mut has_found = false;
                self.try_to(
                    left,
                    self.copy(&input)?,
                    scope,
                    &mut |item| match is_true(&item.value) {
                        true => {
                            has_found = true;
                            out(item)
                        }
                        false => Ok(()),
                    },
                )?;
                if has_found {
                    Ok(())
                } else {
                    self.run(right, input, scope, out)
                }
            }
            BinaryOp::Or | BinaryOp::And => {
                let decides = matches!(operator, BinaryOp::Or);
                self.run(
                    left,
                    Item::plain(self.copy(&input)?.value),
                    scope,
                    &mut |item| {
                        if is_true(&item.value) == decides {
                            return out(made.made(decides.into()));
                        }
                        let input = Item::plain(self.input_of(right, &input)?.value);
                        self.run(right, input, scope, &mut |item| {
                            out(made.made(is_true(&item.value).into()))
                        })
                    },
                )
            }
            BinaryOp::Math(operator) => {
                self.both(left, right, &input, scope, &mut |left, right| {
                    out(made.made(calculate(left, sign(*operator), right)?))
                })
            }
            BinaryOp::Cmp(operator) => self.both(left, right, &input, scope, &mut |left, right| {
                let order = compare(&left, &right);
                let is_so = match operator {
                    Cmp::Lt => order.is_lt(),
                    Cmp::Le => order.is_le(),
                    Cmp::Gt => order.is_gt(),
                    Cmp::Ge => order.is_ge(),
                    Cmp::Eq => order.is_eq(),
                    Cmp::Ne => order.is_ne(),
                };
                out(made.made(is_so.into()))
            }),
            BinaryOp::Update => {
                let change = |old: Value| {
                    let mut new = None;
                    let flow = self.run(right, Item::plain(old), scope, &mut |item| {
                        new = Some(item.value);
                        Err(Stop::Passed)
                    });
                    if new.is_none() {
                        flow.map(|()| None)
                    } else {
                        Ok(new)
                    }
                };
                out(made.made(self.update(left, &input, scope, &change)?))
            }
            BinaryOp::Assign | BinaryOp::UpdateMath(_) | BinaryOp::UpdateAlt => {
                let source = Item::plain(self.input_of(right, &input)?.value);
                self.run(right, source, scope, &mut |item| {
                    let change = |old: Value| match operator {
                        BinaryOp::UpdateMath(operator) => {
                            Ok(Some(calculate(old, sign(*operator), item.value.clone())?))
                        }
                        BinaryOp::UpdateAlt if is_true(&old) => Ok(Some(old)),
                        _ => Ok(Some(self.copy(&item)?.value)),
                    };
                    out(made.made(self.update(left, &input, scope, &change)?))
                })
            }
        }
    }

    /// Runs two filters and hands on every pair of results.
    fn both<'t>(
        &self,
        left: &'t Term<'t>,
        right: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        out: &mut dyn FnMut(Value, Value) -> Flow,
    ) -> Flow {
        self.run(
            right,
            Item::plain(self.input_of(right, input)?.value),
            scope,
            &mut |other| {
                let input = Item::plain(self.input_of(left, input)?.value);
                self.run(left, input, scope, &mut |item| {
                    out(item.value, self.copy(&other)?.value)
                })
            },
        )
    }

    /// Changes what a filter points to. What becomes nothing is deleted.
    fn update<'t>(
        &self,
        paths: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        change: &dyn Fn(Value) -> Result<Option<Value>, Stop>,
    ) -> Result<Value, Stop> {
        let mut value = self.copy(input)?.value;
        let mut deleted = Vec::new();
        for path in self.paths(paths, self.copy(input)?.value, scope)? {
            self.spend(size(&value))?;
            let old = plain("getpath", value.clone(), std::slice::from_ref(&path))?;
            match change(old)? {
                Some(new) => value = plain("setpath", value, &[path, new])?,
                None => deleted.push(path),
            }
        }
        plain("delpaths", value, &[deleted.into()])
    }

    /// Returns the paths of the results of a filter.
    fn paths<'t>(
        &self,
        term: &'t Term<'t>,
        input: Value,
        scope: &Scope<'t>,
    ) -> Result<Vec<Value>, Stop> {
        let mut paths = Vec::new();
        self.run(
            term,
            Item {
                value: input,
                path: Path::Keys(Vec::new()),
            },
            scope,
            &mut |item| match item.path {
                Path::Keys(keys) => {
                    paths.push(keys.into());
                    self.spend(1)
                }
                _ => Err(format!(
                    "Invalid path expression with result {}",
                    functions::text(&item.value)
                )
                .into()),
            },
        )?;
        Ok(paths)
    }

    fn branch<'t>(
        &self,
        branches: &'t [(Term<'t>, Term<'t>)],
        otherwise: Option<&'t Term<'t>>,
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let Some(((condition, then), rest)) = branches.split_first() else {
            return match otherwise {
                Some(term) => self.run(term, input, scope, out),
                None => out(input),
            };
        };
        self.run(
            condition,
            Item::plain(self.copy(&input)?.value),
            scope,
            &mut |item| match is_true(&item.value) {
                true => self.run(then, self.copy(&input)?, scope, out),
                false => self.branch(rest, otherwise, self.copy(&input)?, scope, out),
            },
        )
    }
}

/// Calls a function on values.
fn plain(name: &str, input: Value, arguments: &[Value]) -> Result<Value, Stop> {
    match functions::find(name, arguments.len()) {
        Some(function) => {
            let value = function(input, arguments)?;
            check_depth(&value)?;
            Ok(value)
        }
        None => Err(format!("{} is not a valid format", name.trim_start_matches('@')).into()),
    }
}

/// Stops at a value with too many others within each other, which would need too much of the stack.
fn check_depth(value: &Value) -> Flow {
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
    if is_deeper(value, json::DEPTH_MAX) {
        Err(Stop::Memory)
    } else {
        Ok(())
    }
}

/// Hands on every element of an array or object.
fn each(item: Item, out: Out) -> Flow {
    let path = item.path;
    match item.value {
        Value::Array(array) => array
            .into_iter()
            .enumerate()
            .try_for_each(|(place, value)| out(Item::child(&path, &number(place as f64), value)?)),
        Value::Object(object) => object
            .into_iter()
            .try_for_each(|(key, value)| out(Item::child(&path, &key.into(), value)?)),
        other => Err(format!("Cannot iterate over {}", shown(&other)).into()),
    }
}

/// Returns true for a filter that does not look at its input.
fn is_constant(term: &Term) -> bool {
    match term {
        Term::Num(_) | Term::Var(_) => true,
        Term::Str(_, parts) => !parts.iter().any(|part| matches!(part, StrPart::Term(_))),
        _ => false,
    }
}

/// Returns about how much memory a value has, in small values.
fn size(value: &Value) -> usize {
    match value {
        Value::String(text) => 1 + text.len() / 32,
        Value::Array(array) => 1 + array.iter().map(size).sum::<usize>(),
        Value::Object(object) => 1 + object.values().map(|value| 1 + size(value)).sum::<usize>(),
        _ => 1,
    }
}

fn sign(operator: Math) -> char {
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

    fn run(written: &str) -> Result<(), Stop> {
        read(written, |filter| {
            filter.run(Value::Null, &[], &Variables::new(), &mut |_| {})
        })?
    }

    #[test]
    fn the_functions_in_the_language_itself_can_be_read() {
        assert!(jaq_core::load::parse(PRELUDE, |parser| parser.defs()).is_some());
    }

    #[test]
    fn every_filter_ends() {
        for written in [
            "def f: f; f".to_owned(),
            "def f: [f]; f".to_owned(),
            "def f: ., f; f".to_owned(),
            "[range(1e12)]".to_owned(),
            "last(range(1e12))".to_owned(),
            format!("[1,2{}]", "|.,.".repeat(60)),
            format!("[1]{}", "|.+.".repeat(60)),
            format!("\"a\"{}", "|.+.".repeat(60)),
            "[recurse([.])]".to_owned(),
            "reduce range(1e12) as $x (0; . + 1)".to_owned(),
        ] {
            assert_eq!(run(&written), Err(Stop::Memory), "{written}");
        }
    }

    #[test]
    fn a_filter_may_be_deep() {
        let deep = |open: &str, close: &str| open.repeat(OPEN_MAX) + "1" + &close.repeat(OPEN_MAX);
        for written in [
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
            let ended = run(&written);
            assert!(
                matches!(ended, Ok(()) | Err(Stop::Memory | Stop::Error(_))),
                "{ended:?} {written}"
            );
        }
    }
}
