//! The parts of the `jq` interpreter that handle conditions, loops, labels, and errors.

use super::*;

impl Interpreter<'_> {
    pub(super) fn label<'t>(
        &self,
        name: &'t str,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        // A label is bound without its `$`, so it can't hide a variable.
        let label = self.new_label();
        match self.eval(
            term,
            input,
            &extend_scope(&name[1..], BindingKind::Value(label.into()), scope),
            emit,
        ) {
            Err(Unwind::Break(target)) if target == label => Ok(()),
            other => other,
        }
    }

    pub(super) fn break_to(&self, name: &str, scope: &Scope) -> EvalResult {
        match self.variable(&name[1..], scope)?.as_u64() {
            Some(label) => Err(Unwind::Break(label as usize)),
            None => Err(Unwind::Undefined(format!("$*label-{}", &name[1..]))),
        }
    }

    /// Evaluates `reduce source as pattern (init; update)`, where `arguments` holds `init` and
    /// `update`.
    pub(super) fn reduce<'t>(
        &self,
        source: &'t Term<'t>,
        pattern: &'t Pattern<&'t str>,
        arguments: &'t [Term<'t>],
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.with_initial_state(&arguments[0], input, scope, &mut |mut state| {
            self.eval_buffered(source, input.clone(), scope, &mut |item| {
                let scope = self.bind(pattern, &item.value, scope)?;
                self.eval(
                    &arguments[1],
                    Item::untracked(state.take()),
                    &scope,
                    &mut |next| {
                        state = next.value;
                        check_depth(&state)
                    },
                )
            })?;
            emit(Item::untracked(state))
        })
    }

    /// Evaluates `foreach source as pattern (init; update; extract)`. The last argument is optional.
    pub(super) fn foreach<'t>(
        &self,
        source: &'t Term<'t>,
        pattern: &'t Pattern<&'t str>,
        arguments: &'t [Term<'t>],
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.with_initial_state(&arguments[0], input, scope, &mut |mut state| {
            self.eval(source, self.copy(input)?, scope, &mut |item| {
                let scope = self.bind(pattern, &item.value, scope)?;
                self.eval(
                    &arguments[1],
                    Item::untracked(state.take()),
                    &scope,
                    &mut |next| {
                        check_depth(&next.value)?;
                        state = self.copy(&next)?.value;
                        match arguments.get(2) {
                            Some(extract) => self.eval(extract, next, &scope, emit),
                            None => emit(next),
                        }
                    },
                )
            })
        })
    }

    /// Calls `run` with the initial value of `reduce` or `foreach`.
    fn with_initial_state<'t>(
        &self,
        init: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        run: &mut dyn FnMut(Value) -> EvalResult,
    ) -> EvalResult {
        input.reject_if_tracked("reduce, foreach, or functions such as add and nth")?;
        let mut has_run = false;
        self.eval_buffered(init, self.copy(input)?, scope, &mut |item| {
            if std::mem::replace(&mut has_run, true) {
                return Err(Unwind::Unsupported(
                    "multiple initial values for reduce or foreach in jq".to_owned(),
                ));
            }
            run(item.value)
        })
    }

    /// Evaluates `until` or `while`. Defining them recursively in jq would soon exceed
    /// [`MAX_DEPTH`].
    pub(super) fn run_loop<'t>(
        &self,
        name: &str,
        condition: &'t Term<'t>,
        update: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        input.reject_if_tracked(name)?;
        let mut state = input;
        loop {
            let is_met = is_true(&self.only_value(
                "loop condition",
                condition,
                self.copy(&state)?,
                scope,
            )?);
            match (name, is_met) {
                ("until", true) => return emit(state),
                ("while", false) => return Ok(()),
                ("while", true) => emit(self.copy(&state)?)?,
                _ => {}
            }
            let next = self.only_value("loop update", update, state, scope)?;
            check_depth(&next)?;
            state = Item::untracked(next);
        }
    }

    pub(super) fn try_catch<'t>(
        &self,
        term: &'t Term<'t>,
        catch: Option<&'t Term<'t>>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let template = input.template();
        match (self.catch_error(term, input, scope, emit)?, catch) {
            (Some(error), Some(catch)) => self.eval(catch, template.derive(error), scope, emit),
            _ => Ok(()),
        }
    }

    /// Evaluates `term` and catches any error it raises, returning the error's value. An error in a
    /// later pipeline stage comes back through `emit`, and only jq 1.5 catches it.
    fn catch_error<'t>(
        &self,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> Result<Option<Value>, Unwind> {
        let downstream_error = OnceCell::new();
        let result = self.eval(term, input, scope, &mut |item| {
            if self.version == Version::V1_5 {
                self.open_tries.update(|count| count + 1);
                let result = emit(item);
                self.open_tries.update(|count| count - 1);
                return result;
            }
            emit(item).map_err(|unwind| {
                let _ = downstream_error.set(unwind);
                Unwind::Aborted
            })
        });

        match (downstream_error.into_inner(), result) {
            (Some(unwind), _) => Err(unwind),
            (None, Err(Unwind::Error(error))) => Ok(Some(error)),
            // Real jq implements `break` as an error with an internal value, which `try` would
            // catch.
            (None, Err(Unwind::Break(_))) => Err(Unwind::Unsupported(
                "exiting a jq try or ? expression early with break, first, or limit".to_owned(),
            )),
            (None, result) => result.map(|()| None),
        }
    }

    /// Evaluates an `if` expression. `branches` holds the conditions and bodies of the `if` and
    /// `elif` clauses that haven't been tried yet.
    pub(super) fn branch<'t>(
        &self,
        branches: &'t [(Term<'t>, Term<'t>)],
        otherwise: Option<&'t Term<'t>>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let Some(((condition, then), rest)) = branches.split_first() else {
            return match otherwise {
                Some(term) => self.eval(term, input, scope, emit),
                None => emit(input),
            };
        };
        self.check_path_leak(condition, &input, scope)?;
        self.eval(
            condition,
            self.copy_untracked(&input)?,
            scope,
            &mut |item| {
                if is_true(&item.value) {
                    self.eval(then, self.copy(&input)?, scope, emit)
                } else {
                    self.branch(rest, otherwise, self.copy(&input)?, scope, emit)
                }
            },
        )
    }
}
