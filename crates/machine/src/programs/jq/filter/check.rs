//! Checks a filter before it runs, so that a missing feature is reported even if no input uses it.

use super::*;

/// The built-ins that the interpreter implements directly, in `calls.rs`.
const INTERPRETER_FUNCTIONS: [(&str, usize); 14] = [
    ("empty", 0),
    ("env", 0),
    ("error", 0),
    ("error", 1),
    ("false", 0),
    ("group_by", 1),
    ("limit", 2),
    ("null", 0),
    ("path", 1),
    ("range", 2),
    ("sort_by", 1),
    ("true", 0),
    ("until", 2),
    ("while", 2),
];

/// Something that a filter can define and then refer to.
#[derive(Clone, Copy, PartialEq)]
enum Name<'t> {
    /// A function or filter parameter, and its number of arguments.
    Function(&'t str, usize),
    Variable(&'t str),
    Label(&'t str),
}

type Scoped<'t> = (&'t Term<'t>, Vec<Name<'t>>);

const MAX_BUILTIN_ARITY: usize = 3;

impl Filter<'_> {
    /// Fails if the filter uses something that isn't defined or isn't simulated. `variables` holds the
    /// names from `--arg` and `--argjson`.
    pub fn check(&self, variables: &[&str]) -> EvalResult {
        let mut globals: Vec<_> = variables.iter().map(|name| Name::Variable(name)).collect();
        globals.extend((self.version == Version::V1_7).then_some(Name::Variable("$ENV")));
        let mut pending = vec![(&self.term, globals)];
        while let Some((term, scope)) = pending.pop() {
            self.check_term(term, &scope)?;
            for (child, names) in scoped_children(term).into_iter().rev() {
                pending.push((child, [scope.clone(), names].concat()));
            }
        }
        Ok(())
    }

    fn check_term(&self, term: &Term, scope: &[Name]) -> EvalResult {
        match term {
            Term::Call(name, arguments)
                if !scope.contains(&Name::Function(name, arguments.len())) =>
            {
                self.check_call(name, arguments.len())
            }
            Term::Str(Some(format), _) => self.check_call(format, 0),
            Term::BinOp(left, BinaryOp::Math(Math::Div), right)
                if self.version == Version::V1_5
                    && literal(left).is_some_and(|dividend| dividend != 0.0)
                    && literal(right) == Some(0.0) =>
            {
                Err(Unwind::Compile("Division by zero?".to_owned()))
            }
            Term::Var(name @ ("$__loc__" | "$ARGS")) => {
                Err(Unwind::Unsupported(format!("{name} in jq")))
            }
            Term::Break(name) if !scope.contains(&Name::Label(name)) => {
                Err(Unwind::Undefined(format!("$*label-{}", &name[1..])))
            }
            Term::Var(name) if !scope.contains(&Name::Variable(name)) => {
                Err(Unwind::Undefined((*name).to_owned()))
            }
            _ => Ok(()),
        }
    }

    fn check_call(&self, name: &str, arity: usize) -> EvalResult {
        if !self.version.has_builtin(name) {
            // jq doesn't reject an unknown format until it's applied.
            if name.starts_with('@') {
                return Ok(());
            }
            return Err(Unwind::Undefined(format!("{name}/{arity}")));
        }

        let is_simulated = |arity| {
            prelude(self.version)
                .iter()
                .any(|function| signature(function) == Name::Function(name, arity))
                || functions::find(name, arity, self.version).is_some()
                || INTERPRETER_FUNCTIONS.contains(&(name, arity))
        };
        if is_simulated(arity) {
            Ok(())
        } else if (0..=MAX_BUILTIN_ARITY).any(is_simulated) {
            // Every form of a simulated function is available, so real jq lacks this one too.
            Err(Unwind::Undefined(format!("{name}/{arity}")))
        } else {
            Err(Unwind::Unsupported(format!("the {name} function in jq")))
        }
    }
}

fn signature<'t>(function: &Def<&'t str>) -> Name<'t> {
    Name::Function(function.name, function.args.len())
}

/// Returns the terms to check inside `term`, each with the names that `term` defines for it.
fn scoped_children<'t>(term: &'t Term<'t>) -> Vec<Scoped<'t>> {
    let mut terms = Vec::new();
    let mut names = Vec::new();
    match term {
        Term::BinOp(source, BinaryOp::Pipe(Some(pattern)), body) => {
            terms.push((&**source, Vec::new()));
            visit_pattern(pattern, &mut terms, &mut names);
            terms.push((body, names));
        }
        Term::Fold(_, source, pattern, arguments) => {
            terms.extend([(&**source, Vec::new()), (&arguments[0], Vec::new())]);
            visit_pattern(pattern, &mut terms, &mut names);
            terms.extend(arguments[1..].iter().map(|body| (body, names.clone())));
        }
        Term::Label(name, body) => terms.push((body, vec![Name::Label(name)])),
        Term::Def(functions, body) => return reachable_bodies(functions, body),
        _ => terms.extend(children(term).into_iter().map(|child| (child, Vec::new()))),
    }
    terms
}

/// Returns `body` and the functions that it needs. jq discards the others, along with their errors.
fn reachable_bodies<'t>(functions: &'t [Def<&'t str>], body: &'t Term<'t>) -> Vec<Scoped<'t>> {
    let mut bodies: Vec<Scoped> = vec![(body, functions.iter().map(signature).collect())];
    for (index, function) in functions.iter().enumerate().rev() {
        let is_call = |term: &Term| match term {
            Term::Call(name, arguments) => {
                Name::Function(name, arguments.len()) == signature(function)
            }
            _ => false,
        };
        if bodies
            .iter()
            .any(|(body, _)| descendants(body).any(is_call))
        {
            let mut names: Vec<_> = functions[..=index].iter().map(signature).collect();
            // A `$x` parameter defines both `$x` and `x`.
            for name in &function.args {
                names.extend([
                    Name::Variable(name),
                    Name::Function(name.trim_start_matches('$'), 0),
                ]);
            }
            bodies.insert(0, (&function.body, names));
        }
    }
    bodies
}

/// Adds the pattern's key expressions to `keys`, and its variables to `names`.
fn visit_pattern<'t>(
    pattern: &'t Pattern<&'t str>,
    keys: &mut Vec<Scoped<'t>>,
    names: &mut Vec<Name<'t>>,
) {
    match pattern {
        Pattern::Var(name) => names.push(Name::Variable(name)),
        Pattern::Arr(items) => {
            for item in items {
                visit_pattern(item, keys, names);
            }
        }
        Pattern::Obj(entries) => {
            for (key, value) in entries {
                keys.push((key, Vec::new()));
                visit_pattern(value, keys, names);
            }
        }
    }
}

/// Returns `term` and all of the terms inside it.
fn descendants<'t>(term: &'t Term<'t>) -> impl Iterator<Item = &'t Term<'t>> {
    let mut pending = vec![term];
    std::iter::from_fn(move || {
        let term = pending.pop()?;
        pending.extend(children(term));
        Some(term)
    })
}

fn literal(term: &Term) -> Option<f64> {
    match term {
        Term::Num(digits) => digits.parse().ok(),
        _ => None,
    }
}

/// Returns the terms directly inside `term`, except for those in destructuring patterns.
fn children<'t>(term: &'t Term<'t>) -> Vec<&'t Term<'t>> {
    match term {
        Term::Id | Term::Recurse | Term::Num(_) | Term::Break(_) | Term::Var(_) => Vec::new(),
        Term::Str(_, parts) => parts
            .iter()
            .filter_map(|part| match part {
                StrPart::Term(term) => Some(term),
                _ => None,
            })
            .collect(),
        Term::Arr(term) => term.as_deref().into_iter().collect(),
        Term::Obj(entries) => entries
            .iter()
            .flat_map(|(key, value)| [key].into_iter().chain(value))
            .collect(),
        Term::Neg(term) | Term::Label(_, term) => vec![term],
        Term::BinOp(left, _, right) => vec![left, right],
        Term::Fold(_, source, _, arguments) => [&**source].into_iter().chain(arguments).collect(),
        Term::TryCatch(term, catch) => [&**term].into_iter().chain(catch.as_deref()).collect(),
        Term::IfThenElse(branches, otherwise) => branches
            .iter()
            .flat_map(|(condition, then)| [condition, then])
            .chain(otherwise.as_deref())
            .collect(),
        Term::Def(functions, term) => functions
            .iter()
            .map(|function| &function.body)
            .chain([&**term])
            .collect(),
        Term::Call(_, arguments) => arguments.iter().collect(),
        Term::Path(term, path) => {
            let keys = path.0.iter().flat_map(|(part, _)| match part {
                Part::Index(key) => [Some(key), None],
                Part::Range(start, end) => [start.as_ref(), end.as_ref()],
            });
            [&**term].into_iter().chain(keys.flatten()).collect()
        }
    }
}
