//! Checks a filter before it runs, so that a missing feature is reported even if no input uses it.

use std::{collections::BTreeSet, ptr};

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
#[derive(Clone, Copy)]
enum Name<'t> {
    Function(&'t Def<&'t str>),
    Parameter(&'t str),
    Variable(&'t str),
    Label(&'t str),
}

impl<'t> Name<'t> {
    /// Returns the name and the number of arguments, if this can be called.
    fn signature(self) -> Option<(&'t str, usize)> {
        match self {
            Self::Function(function) => Some((function.name, function.args.len())),
            Self::Parameter(name) => Some((name, 0)),
            Self::Variable(_) | Self::Label(_) => None,
        }
    }

    fn is_used_by(self, term: &Term) -> bool {
        match (self, term) {
            (Self::Variable(name), Term::Var(used)) | (Self::Label(name), Term::Break(used)) => {
                name == *used
            }
            (_, Term::Call(used, arguments)) => self.signature() == Some((used, arguments.len())),
            _ => false,
        }
    }

    /// Returns a warning if real jq treats a function with this name specially.
    fn warning(self) -> Option<String> {
        let (name, arity) = self.signature()?;
        let signature = format!("{name}/{arity}");
        let is_special = SPECIAL_FUNCTIONS.split(' ').any(|it| it == signature);
        is_special.then(|| format!("the side effects of redefining {name} in jq"))
    }
}

/// A term to check, and the names that are defined for it.
type Scoped<'t> = (&'t Term<'t>, Vec<Name<'t>>);

/// Functions that real jq's literals override, or that its operators call.
const SPECIAL_FUNCTIONS: &str = "\
    error/0 false/0 format/1 null/0 recurse/0 true/0 _assign/2 _divide/2 _equal/2 _greater/2 \
    _greatereq/2 _less/2 _lesseq/2 _minus/2 _mod/2 _modify/2 _multiply/2 _negate/0 _notequal/2 _plus/2";

const MAX_BUILTIN_ARITY: usize = 3;

impl Filter<'_> {
    /// Fails if the filter uses something that isn't defined or isn't simulated. `variables` holds the
    /// names from `--arg` and `--argjson`. Returns the first behavior that needs a warning, if any.
    pub(crate) fn check(&self, variables: &[&str]) -> Result<Option<String>, Unwind> {
        let mut globals: Vec<_> = variables.iter().map(|name| Name::Variable(name)).collect();
        globals.extend((self.version == Version::V1_7).then_some(Name::Variable("$ENV")));
        let mut pending = vec![(&self.term, globals)];
        let mut called = BTreeSet::new();
        let mut warning = None;
        while let Some((term, scope)) = pending.pop() {
            match scope.iter().rposition(|name| name.is_used_by(term)) {
                None => self.check_global(term)?,
                // jq discards a function that's never called, along with its errors.
                Some(index)
                    if let Name::Function(function) = scope[index]
                        && called.insert(ptr::from_ref(function)) =>
                {
                    let names = parameters(function);
                    warning = warning.or_else(|| names.iter().find_map(|name| name.warning()));
                    pending.push((&function.body, [&scope[..=index], &names].concat()));
                }
                Some(_) => {}
            }
            if let Term::Num(digits) = term {
                warning = warning.or_else(|| warnings::for_numbers(digits, self.version));
            }
            for (child, names) in scoped_children(term).into_iter().rev() {
                warning = warning.or_else(|| names.iter().find_map(|name| name.warning()));
                pending.push((child, [scope.clone(), names].concat()));
            }
        }
        Ok(warning)
    }

    /// Returns the environment variables that the filter reads by name, as in `env.HOME`. Returns
    /// `None` if it could read any of them.
    pub(crate) fn environment_names(&self) -> Option<Vec<&str>> {
        let is_environment = |term: &Term| matches!(term, Term::Call("env", _) | Term::Var("$ENV"));
        let mut names = Vec::new();
        let mut pending = vec![&self.term];
        while let Some(term) = pending.pop() {
            if let Term::Path(head, path) = term
                && is_environment(head)
                && let [(Part::Index(Term::Str(None, key)), _)] = path.0.as_slice()
                && let [StrPart::Str(name)] = key.as_slice()
            {
                names.push(*name);
            } else if is_environment(term) {
                return None;
            } else {
                pending.extend(children(term));
            }
        }
        Some(names)
    }

    /// Checks a term that doesn't refer to any of the filter's own definitions.
    fn check_global(&self, term: &Term) -> EvalResult {
        match term {
            Term::Call(name, arguments) => self.check_call(name, arguments.len()),
            Term::Str(Some(format), _) => self.check_call(format, 0),
            Term::Var("$ARGS") => Err(Unwind::Unsupported("$ARGS in jq".to_owned())),
            Term::Var(name) => Err(Unwind::Undefined((*name).to_owned())),
            Term::Break(name) => Err(Unwind::Undefined(format!("$*label-{}", &name[1..]))),
            _ => Ok(()),
        }
    }

    fn check_call(&self, name: &str, arity: usize) -> EvalResult {
        if name.starts_with('_') {
            return Err(Unwind::Unsupported(format!(
                "internal jq functions such as {name}"
            )));
        }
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
                .any(|function| function.name == name && function.args.len() == arity)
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

/// Returns the names that a function's parameters define. `$x` defines both `$x` and `x`.
fn parameters<'t>(function: &Def<&'t str>) -> Vec<Name<'t>> {
    let names = |name: &&'t str| {
        [
            Name::Variable(name),
            Name::Parameter(name.trim_start_matches('$')),
        ]
    };
    function.args.iter().flat_map(names).collect()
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
        Term::Def(functions, body) => {
            terms.push((body, functions.iter().map(Name::Function).collect()));
        }
        _ => terms.extend(children(term).into_iter().map(|child| (child, Vec::new()))),
    }
    terms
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
