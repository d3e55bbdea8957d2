//! Checks a filter before it runs, so that a missing feature is reported even if no input uses it.

use super::{parsing::unexpected, *};

/// The built-ins that the interpreter implements directly, in `calls.rs`.
const INTERPRETER_FUNCTIONS: &str =
    "empty env error false group_by limit null path range sort_by true until while";

impl Filter<'_> {
    /// Fails if the filter uses something that this version lacks or that isn't simulated.
    ///
    /// A name that the filter defines anywhere is accepted here, and resolved when it's called.
    pub fn check(&self) -> EvalResult {
        let mut pending = vec![self.term];
        let mut defined = Vec::new();
        while let Some(term) = pending.pop() {
            match term {
                Term::Def(functions, _) => {
                    for function in functions {
                        defined.push(function.name);
                        defined.extend(
                            function
                                .args
                                .iter()
                                .map(|name| name.trim_start_matches('$')),
                        );
                    }
                }
                Term::Call(name, arguments) if !defined.contains(name) => {
                    self.check_call(name, arguments.len())?;
                }
                Term::Str(Some(format), _) => self.check_call(format, 0)?,
                Term::IfThenElse(_, None) if self.version == Version::V1_5 => {
                    return Err(unexpected("end"));
                }
                Term::BinOp(left, BinaryOp::Math(Math::Div), right)
                    if self.version == Version::V1_5
                        && literal(left).is_some_and(|dividend| dividend != 0.0)
                        && literal(right) == Some(0.0) =>
                {
                    return Err(Unwind::Compile("Division by zero?".to_owned()));
                }
                Term::Obj(entries) if self.version == Version::V1_7 => {
                    if let Some(key) = entries.iter().find_map(|(key, _)| literal(key)) {
                        let key = describe(&number(key));
                        return Err(Unwind::Compile(format!("Cannot use {key} as object key")));
                    }
                }
                Term::Var(name @ ("$__loc__" | "$ARGS")) => {
                    return Err(Unwind::Unsupported(format!("{name} in jq")));
                }
                _ => {}
            }
            pending.extend(children(term).into_iter().rev());
        }
        Ok(())
    }

    fn check_call(&self, name: &str, arity: usize) -> EvalResult {
        if !self.version.has_builtin(name) {
            // jq doesn't reject an unknown format until it's applied.
            if name.starts_with('@') {
                return Ok(());
            }
            return Err(Unwind::Undefined(format!("{name}/{arity}")));
        }

        let is_match = |function: &Def<&str>| function.name == name && function.args.len() == arity;
        let is_simulated = self.prelude.iter().any(is_match)
            || functions::find(name, arity, self.version).is_some()
            || INTERPRETER_FUNCTIONS.split(' ').any(|known| known == name);
        if is_simulated {
            Ok(())
        } else if self.prelude.iter().any(|function| function.name == name) {
            Err(Unwind::Unsupported(format!(
                "calling {name} with this number of arguments (jq separates them with semicolons)"
            )))
        } else {
            Err(Unwind::Unsupported(format!("the {name} function in jq")))
        }
    }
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
