//! The parts of the `jq` interpreter that handle destructuring and function calls.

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
        let mut variables = Vec::new();
        self.destructure(pattern, value.clone(), scope, &mut variables)?;
        // If a name is repeated, the value that was matched first wins.
        let define = |scope, (name, value)| extend_scope(name, BindingKind::Value(value), &scope);
        Ok(variables.into_iter().rev().fold(scope.clone(), define))
    }

    /// Adds the pattern's variables to `variables`. As in jq, an array is matched from right to left.
    fn destructure<'t>(
        &self,
        pattern: &'t Pattern<&'t str>,
        value: Value,
        scope: &Scope<'t>,
        variables: &mut Vec<(&'t str, Value)>,
    ) -> EvalResult {
        match pattern {
            Pattern::Var(name) => variables.push((name, value)),
            Pattern::Arr(patterns) => {
                for (position, pattern) in patterns.iter().enumerate().rev() {
                    let element = index(value.clone(), &number(position as f64))?;
                    self.destructure(pattern, element, scope, variables)?;
                }
            }
            Pattern::Obj(patterns) => {
                for (key, pattern) in patterns {
                    let input = Item::untracked(value.clone());
                    let key = self.only_value("destructuring key", key, input, scope)?;
                    let field = self.apply_function("getpath", value.clone(), &[[key].into()])?;
                    self.destructure(pattern, field, scope, variables)?;
                }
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
            ("null" | "true" | "false", []) => {
                let value: Value = name.parse::<bool>().ok().into();
                // `null | path(null)` is valid, because the literal is the same as its input.
                emit(if input.value == value {
                    input
                } else {
                    template.derive(value)
                })
            }
            // Limits a regex replacement or flags argument to a single result.
            ("_one", [term]) => {
                let value =
                    self.only_value("regex argument", term, Item::untracked(input.value), scope)?;
                emit(template.derive(value))
            }
            ("_check_any_or_all", [term]) => {
                self.check_any_or_all(term, &input, scope)?;
                emit(input)
            }
            ("empty", []) => Ok(()),
            ("error", []) => self.raise(input.value),
            ("error", [message]) => {
                self.eval(message, Item::untracked(input.value), scope, &mut |item| {
                    self.raise(item.value)
                })
            }
            ("env", []) => emit(template.derive(self.environment_object())),
            ("path", [term]) => self.for_each_path(term, input.value, scope, &mut |path| {
                emit(template.derive(path))
            }),
            ("getpath", [path]) if input.is_tracked() && self.version == Version::V1_7 => {
                self.tracked_getpath(path, &input, scope, emit)
            }
            ("range", [from, to]) => self.range(from, to, &input, scope, emit),
            ("limit", [count, term]) => {
                self.eval(count, self.copy_untracked(&input)?, scope, &mut |count| {
                    self.limit(&count.value, term, &input, scope, emit)
                })
            }
            ("until" | "while", [condition, update]) => {
                self.run_loop(name, condition, update, input, scope, emit)
            }
            ("sort_by" | "group_by", [term]) => {
                let keyed = self.sort_keys(term, input.value, scope)?;
                if name == "group_by" {
                    self.warn_if_comparing_slices(
                        keyed
                            .iter()
                            .filter_map(|(keys, _)| keys.as_array())
                            .flatten(),
                    );
                }
                emit(template.derive(sort_by_keys(keyed, name == "group_by")))
            }
            _ if functions::find(name, arguments.len(), self.version).is_some() => {
                // Real jq builds these from filters that index their input, which affects paths.
                match name {
                    "ascii_downcase" | "ascii_upcase" | "reverse" => {
                        input.reject_if_tracked(name)?;
                    }
                    "indices" => input.reject_if_tracked("index, rindex, or indices")?,
                    "_match" => input.reject_if_tracked("a regular expression")?,
                    _ => {}
                }
                self.call_with_values(name, arguments, Vec::new(), &input, scope, emit)
            }
            _ => Err(unknown_function_error(name, arguments.len())),
        }
    }

    /// Runs `term` on each element of an array, and returns `(results, element)` pairs.
    fn sort_keys<'t>(
        &self,
        term: &'t Term<'t>,
        input: Value,
        scope: &Scope<'t>,
    ) -> Result<Vec<(Value, Value)>, Unwind> {
        let Value::Array(array) = input else {
            // jq runs `term` on an object's values before it rejects the object.
            for value in input.as_object().into_iter().flat_map(Map::values) {
                self.collect_values(term, self.copy_value(value)?, scope)?;
            }
            return Err(unsortable_error(&input));
        };
        let mut keyed = Vec::with_capacity(array.len());
        for value in array {
            let key = self.collect_values(term, self.copy_value(&value)?, scope)?;
            keyed.push((Value::from(key), value));
        }
        Ok(keyed)
    }

    fn range<'t>(
        &self,
        from: &'t Term<'t>,
        to: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.check_path_leak(from, input, scope)?;
        self.check_path_leak(to, input, scope)?;
        self.eval(
            from,
            self.tracked_input_for(from, input)?,
            scope,
            &mut |start| {
                let mut counter = start.value.as_f64();
                let input = self.tracked_input_for(to, input)?.after(&start);
                self.eval(to, input, scope, &mut |end| {
                    // jq 1.5 keeps counting if there's more than one upper bound.
                    if self.version == Version::V1_7 {
                        counter = start.value.as_f64();
                    }
                    let Some((next, limit)) = counter.as_mut().zip(end.value.as_f64()) else {
                        return Err("Range bounds must be numeric".to_owned().into());
                    };
                    while *next < limit {
                        self.charge(1)?;
                        let item = end.derive(number(*next));
                        *next += 1.0;
                        emit(item)?;
                    }
                    Ok(())
                })
            },
        )
    }

    fn limit<'t>(
        &self,
        count: &Value,
        term: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let mut remaining = count.as_f64().ok_or_else(|| {
            Unwind::Unsupported("limit with a count that isn't a number in jq".to_owned())
        })?;
        if self.version == Version::V1_5 {
            input.reject_if_tracked("first or limit")?;
            remaining = remaining.floor();
        }
        // jq 1.5 doesn't stop until it has computed one result too many.
        let stops_early = self.version == Version::V1_7;
        if remaining == 0.0 && stops_early {
            return Ok(());
        }
        // A negative count means no limit.
        if remaining < 0.0 {
            return self.eval(term, self.copy(input)?, scope, emit);
        }

        let label = self.new_label();
        let result = self.eval(term, self.copy(input)?, scope, &mut |item| {
            if remaining <= 0.0 {
                return Err(Unwind::Break(label));
            }
            remaining -= 1.0;
            emit(item)?;
            if remaining <= 0.0 && stops_early {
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
    }

    /// Evaluates a `term` that's simulated only if it has exactly one result. `role` names it in the
    /// notice.
    pub(super) fn only_value<'t>(
        &self,
        role: &str,
        term: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
    ) -> Result<Value, Unwind> {
        let unsupported = |problem| Unwind::Unsupported(format!("a jq {role} that {problem}"));
        let outer_tries = self.open_tries.get();
        let mut value = None;
        let result = self.eval(term, input, scope, &mut |item| {
            // In jq 1.5, a `try` in `term` would also catch errors raised after this function
            // returns.
            if self.open_tries.get() > outer_tries {
                return Err(unsupported("uses try or ?"));
            }
            match value.replace(item.value) {
                Some(_) => Err(unsupported("has multiple results")),
                None => Ok(()),
            }
        });
        match (value, result) {
            (Some(_), Err(Unwind::Error(_) | Unwind::Break(_))) => {
                Err(unsupported("fails after producing a result"))
            }
            (_, Err(unwind)) => Err(unwind),
            (value, Ok(())) => value.ok_or_else(|| unsupported("has no result")),
        }
    }

    /// In jq 1.5, raising `null` is the same as `empty`.
    fn raise(&self, error: Value) -> EvalResult {
        if error.is_null() && self.version == Version::V1_5 {
            Ok(())
        } else if error.get("__jq").is_some() {
            Err(Unwind::Unsupported("jq's internal errors".to_owned()))
        } else {
            Err(Unwind::Error(error))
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

        self.check_path_leak(argument, &input, caller_scope)?;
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

    /// Calls a built-in from [`functions`] with evaluated arguments.
    pub(super) fn apply_function(
        &self,
        name: &str,
        input: Value,
        arguments: &[Value],
    ) -> Result<Value, Unwind> {
        let function = functions::find(name, arguments.len(), self.version)
            .ok_or_else(|| unknown_function_error(name, arguments.len()))?;
        unsupported::check_call(name, &input, arguments, self.version)?;
        match (name, &input, arguments) {
            ("fromjson" | "tonumber", Value::String(text), _) => {
                if let Some(behavior) = warnings::for_json(text, self.version) {
                    self.warn(&behavior);
                }
            }
            ("indices", _, [needle]) => self.warn_if_comparing_slices([&input, needle]),
            ("setpath", _, [Value::Array(path), _]) => self.warn_if_padding_slice(&input, path),
            _ => {}
        }
        let value = function(input, arguments)?;
        self.warn_if_infinite(&value);
        check_depth(&value)?;
        if let ("getpath" | "setpath", [Value::Array(path), ..]) = (name, arguments)
            && let Some(key) = path.last()
        {
            self.record_slice(key, &value);
        }
        Ok(value)
    }

    /// Calls a built-in from [`functions`] once for each combination of argument values. `values`
    /// holds the arguments evaluated so far. As in jq, the last one is evaluated first.
    fn call_with_values<'t>(
        &self,
        name: &str,
        arguments: &'t [Term<'t>],
        values: Vec<Value>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        match arguments.split_last() {
            None => {
                if let ("contains" | "getpath" | "indices", [other]) = (name, &*values) {
                    self.charge_comparisons(&input.value, other)?;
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
                    let values = [item.value]
                        .into_iter()
                        .chain(values.iter().cloned())
                        .collect();
                    self.call_with_values(name, rest, values, input, scope, emit)
                },
            ),
        }
    }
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
