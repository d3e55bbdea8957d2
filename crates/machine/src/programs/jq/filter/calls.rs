//! The parts of the `jq` interpreter that handle destructuring, paths, and function calls.

use super::*;

impl Interpreter<'_> {
    /// Destructures `value` with a pattern such as `[$a, $b]` and returns `scope` extended with the
    /// pattern's variables.
    pub(super) fn bind<'t>(
        &self,
        pattern: &'t Pattern<&'t str>,
        value: &Value,
        scope: &Scope<'t>,
    ) -> Result<Scope<'t>, Unwind> {
        match pattern {
            Pattern::Var(name) => Ok(extend_scope(name, BindingKind::Value(value.clone()), scope)),
            Pattern::Arr(patterns) => {
                let mut scope = scope.clone();
                for (position, pattern) in patterns.iter().enumerate() {
                    let element = index(value.clone(), &number(position as f64))?;
                    scope = self.bind(pattern, &element, &scope)?;
                }
                Ok(scope)
            }
            Pattern::Obj(patterns) => {
                let mut scope = scope.clone();
                for (key, pattern) in patterns {
                    let key = self
                        .collect_values(key, Item::untracked(value.clone()), &scope)?
                        .pop()
                        .unwrap_or_default();
                    scope = self.bind(pattern, &index(value.clone(), &key)?, &scope)?;
                }
                Ok(scope)
            }
        }
    }

    /// Follows the `parts` of a path such as `.a[0][]`, starting from `item`. `origin` is the input
    /// to the whole path expression. Index expressions, like `f` in `.a[f]`, use it as their input.
    pub(super) fn follow_path<'t>(
        &self,
        parts: &'t [(Part<Term<'t>>, Opt)],
        item: Item,
        origin: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let Some(((part, optional), rest)) = parts.split_first() else {
            return emit(item);
        };

        let is_optional = matches!(optional, Opt::Optional);
        let eval_bound = |term: &'t Option<Term<'t>>| match term {
            None => Ok(vec![Value::Null]),
            Some(term) => self.collect_values(term, self.copy(origin)?, scope),
        };
        let keys = match part {
            Part::Range(None, None) => {
                if is_optional && !matches!(item.value, Value::Array(_) | Value::Object(_)) {
                    return Ok(());
                }
                return iterate(item, &mut |child| {
                    self.nested(|| self.follow_path(rest, child, origin, scope, emit))
                });
            }
            Part::Index(term) => self.collect_values(term, self.copy(origin)?, scope)?,
            Part::Range(start, end) => slice_keys(&eval_bound(start)?, &eval_bound(end)?),
        };

        let Item { mut value, path } = item;
        let count = keys.len();
        for (position, key) in keys.into_iter().enumerate() {
            if matches!(path, Path::Computed) {
                return Err(invalid_access_error(&value, Some(&key)));
            }
            // Indexing consumes the container, so copy it for every key except the last.
            let container = if position + 1 == count {
                value.take()
            } else {
                self.copy_value(&value)?.value
            };
            match index(container, &key) {
                Ok(found) => {
                    let child = Item::child(&path, &key, found)?;
                    self.nested(|| self.follow_path(rest, child, origin, scope, emit))?;
                }
                Err(_) if is_optional => {}
                Err(message) => return Err(message.into()),
            }
        }
        Ok(())
    }

    /// Calls the function or filter parameter that matches `name` and the number of `arguments`.
    /// The lookup searches from the innermost scope outward, then falls back to the built-ins.
    pub(super) fn call<'t>(
        &self,
        name: &'t str,
        arguments: &'t [Term<'t>],
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let mut next = scope;
        while let Some(binding) = next {
            match &binding.kind {
                BindingKind::Argument(term, scope)
                    if binding.name == name && arguments.is_empty() =>
                {
                    return self.eval(term, input, scope, emit);
                }
                BindingKind::Function(function)
                    if binding.name == name && function.args.len() == arguments.len() =>
                {
                    return self.call_function(function, arguments, input, scope, next, emit);
                }
                _ => next = &binding.outer,
            }
        }
        self.call_builtin(name, arguments, input, scope, emit)
    }

    /// Calls a built-in function that's implemented in Rust. Functions that need the interpreter
    /// are handled here, and the rest are looked up in [`functions`].
    fn call_builtin<'t>(
        &self,
        name: &'t str,
        arguments: &'t [Term<'t>],
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let template = input.template();
        match (name, arguments) {
            ("null", []) => emit(template),
            ("true" | "false", []) => emit(template.derive((name == "true").into())),
            ("empty", []) => Ok(()),
            ("error", []) => Err(Unwind::Error(input.value)),
            ("error", [message]) => {
                self.eval(message, Item::untracked(input.value), scope, &mut |item| {
                    Err(Unwind::Error(item.value))
                })
            }
            ("env", []) => emit(template.derive(self.environment_object())),
            ("path", [term]) => self
                .collect_paths(term, input.value, scope)?
                .into_iter()
                .try_for_each(|path| emit(template.derive(path))),
            ("getpath", [path]) if !matches!(input.path, Path::Untracked) => {
                self.eval(path, self.copy_untracked(&input)?, scope, &mut |keys| {
                    let keys = keys.value.as_array().cloned().unwrap_or_default();
                    let item = self.copy(&input)?;
                    emit(keys.iter().try_fold(item, |item, key| {
                        Item::child(&item.path, key, index(item.value, key)?)
                    })?)
                })
            }
            ("range", [from, to]) => {
                self.for_each_pair(to, from, &input, scope, &mut |to, from| {
                    let Some((mut next, end)) = from.as_f64().zip(to.as_f64()) else {
                        return Err("Range bounds must be numeric".to_owned().into());
                    };
                    while next < end {
                        self.charge(1)?;
                        emit(template.derive(number(next)))?;
                        next += 1.0;
                    }
                    Ok(())
                })
            }
            ("limit", [count, term]) => {
                self.eval(count, self.copy_untracked(&input)?, scope, &mut |count| {
                    let mut remaining = count.value.as_f64().unwrap_or_default();
                    if remaining == 0.0 {
                        return Ok(());
                    }
                    // A negative count means no limit.
                    if remaining < 0.0 {
                        return self.eval(term, self.copy(&input)?, scope, emit);
                    }

                    let label = self.new_label();
                    let result = self.eval(term, self.copy(&input)?, scope, &mut |item| {
                        remaining -= 1.0;
                        emit(item)?;
                        if remaining <= 0.0 {
                            Err(Unwind::Break(label))
                        } else {
                            Ok(())
                        }
                    });
                    if result == Err(Unwind::Break(label)) {
                        Ok(())
                    } else {
                        result
                    }
                })
            }
            // `until` and `while` are Rust loops because defining them recursively in jq would soon
            // exceed `MAX_DEPTH`.
            ("until" | "while", [condition, update]) => {
                let mut state = Item::untracked(input.value);
                loop {
                    let is_met = self
                        .collect_values(condition, self.copy(&state)?, scope)?
                        .last()
                        .is_some_and(is_true);
                    match (name, is_met) {
                        ("until", true) => return emit(template.derive(state.value)),
                        ("while", false) => return Ok(()),
                        ("while", true) => emit(template.derive(self.copy(&state)?.value))?,
                        _ => {}
                    }
                    let Some(next) = self.collect_values(update, state, scope)?.pop() else {
                        return Ok(());
                    };
                    check_depth(&next)?;
                    state = Item::untracked(next);
                }
            }
            ("sort_by" | "group_by", [term]) => {
                let Value::Array(array) = input.value else {
                    return Err(unsortable_error(&input.value));
                };
                let mut keyed = Vec::with_capacity(array.len());
                for value in array {
                    let key = self.collect_values(term, self.copy_value(&value)?, scope)?;
                    keyed.push((Value::from(key), value));
                }
                emit(template.derive(sort_by_keys(keyed, name == "group_by")))
            }
            _ if functions::find(name, arguments.len(), self.version).is_some() => {
                self.call_with_values(name, arguments, Vec::new(), &input, scope, emit)
            }
            _ => Err(unknown_function_error(name, arguments.len())),
        }
    }

    /// Calls a function defined with `def`. This method recurses to bind `arguments` to their
    /// parameters one at a time, and then evaluates the function's body.
    ///
    /// The arguments are evaluated in `caller_scope`. `body_scope` contains the function itself and
    /// the parameters bound so far.
    fn call_function<'t>(
        &self,
        function: &'t Def<&'t str>,
        arguments: &'t [Term<'t>],
        input: Item,
        caller_scope: &Scope<'t>,
        body_scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let Some((argument, rest)) = arguments.split_first() else {
            return self.eval(&function.body, input, body_scope, emit);
        };

        let name = function.args[function.args.len() - arguments.len()];
        if !name.starts_with('$') {
            let body_scope = extend_scope(
                name,
                BindingKind::Argument(argument, caller_scope.clone()),
                body_scope,
            );
            return self.call_function(function, rest, input, caller_scope, &body_scope, emit);
        }

        // A `$` parameter takes a value, so the function runs once for each result of the argument.
        self.eval(
            argument,
            self.input_for(argument, &input)?,
            caller_scope,
            &mut |item| {
                let filter = BindingKind::Argument(argument, caller_scope.clone());
                let body_scope = extend_scope(&name[1..], filter, body_scope);
                let body_scope = extend_scope(name, BindingKind::Value(item.value), &body_scope);
                self.call_function(
                    function,
                    rest,
                    self.copy(&input)?,
                    caller_scope,
                    &body_scope,
                    emit,
                )
            },
        )
    }

    /// Calls a built-in from [`functions`] once for each combination of argument values. `values`
    /// holds the arguments evaluated so far.
    fn call_with_values<'t>(
        &self,
        name: &str,
        arguments: &'t [Term<'t>],
        values: Vec<Value>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        match arguments.split_first() {
            None => {
                if name == "_match" {
                    regex::check(&input.value, &values, self.version).map_err(|feature| {
                        Unwind::Unsupported(format!("{feature} in a jq regular expression"))
                    })?;
                }
                let result = self.apply_function(name, self.copy(input)?.value, &values)?;
                if result.is_null() && matches!(name, "pow" | "sqrt") {
                    return Err(Unwind::Unsupported("NaN in jq".to_owned()));
                }
                emit(input.derive(result))
            }
            Some((argument, rest)) => self.eval(
                argument,
                self.input_for(argument, input)?,
                scope,
                &mut |item| {
                    let values = values.iter().cloned().chain([item.value]).collect();
                    self.call_with_values(name, rest, values, input, scope, emit)
                },
            ),
        }
    }
}

/// Builds a `{"start": ..., "end": ...}` object for each combination of slice bounds. jq uses these
/// objects to represent slices in paths.
fn slice_keys(starts: &[Value], ends: &[Value]) -> Vec<Value> {
    let mut keys = Vec::new();
    for end in ends {
        for start in starts {
            keys.push(serde_json::json!({ "start": start, "end": end }));
        }
    }
    keys
}

/// Sorts `(key, value)` pairs by key, and returns an array of the values. If `is_grouped` is set,
/// values with equal keys are collected into nested arrays.
fn sort_by_keys(mut keyed: Vec<(Value, Value)>, is_grouped: bool) -> Value {
    let to_array = |pairs: &[(Value, Value)]| -> Value {
        pairs.iter().map(|(_, value)| value.clone()).collect()
    };

    keyed.sort_by(|(left, _), (right, _)| compare(left, right));
    if !is_grouped {
        return to_array(&keyed);
    }
    keyed
        .chunk_by(|(left, _), (right, _)| compare(left, right).is_eq())
        .map(to_array)
        .collect()
}

fn unsortable_error(value: &Value) -> Unwind {
    format!(
        "{} cannot be sorted, as it is not an array",
        describe(value)
    )
    .into()
}

fn unknown_function_error(name: &str, arity: usize) -> Unwind {
    if let Some(format) = name.strip_prefix('@') {
        format!("{format} is not a valid format").into()
    } else {
        Unwind::Undefined(format!("{name}/{arity}"))
    }
}
