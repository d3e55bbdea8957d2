//! The parts of the `jq` interpreter that select values by key and track their paths.

use super::*;

impl Interpreter<'_> {
    /// Evaluates `term` followed by a path, as in `f.a[0]`. Each index runs on the original input,
    /// and before everything to its left, so `.[][0, 1]` produces all of the first elements first.
    pub(super) fn eval_path<'t>(
        &self,
        term: &'t Term<'t>,
        parts: &'t [(Part<Term<'t>>, Opt)],
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let Some(((part, optional), earlier)) = parts.split_last() else {
            return self.eval(term, input, scope, emit);
        };
        let mut apply = |input: Item, key: Option<&Value>| {
            self.nested(|| {
                self.eval_path(term, earlier, input, scope, &mut |item| {
                    self.follow(item, key, matches!(optional, Opt::Optional), emit)
                })
            })
        };
        match part {
            Part::Range(None, None) => apply(input, None),
            // Most keys are constants. They have one result, so the input doesn't have to be
            // copied.
            Part::Index(key) if is_constant(key) => {
                let key = self.only_value("key", key, Item::default(), scope)?;
                apply(input, Some(&key))
            }
            Part::Index(key) => self.eval(
                key,
                Item::untracked(input.value.clone()),
                scope,
                &mut |key| apply(self.copy(&input)?, Some(&key.value)),
            ),
            Part::Range(start, end) => {
                self.slice_bound(start.as_ref(), &input, scope, &mut |start| {
                    self.slice_bound(end.as_ref(), &input, scope, &mut |end| {
                        // This is how jq represents a slice in a path.
                        let key = serde_json::json!({ "start": start.value, "end": end.value });
                        apply(self.copy(&input)?, Some(&key))
                    })
                })
            }
        }
    }

    /// Evaluates one side of `[start:end]`. An omitted bound is `null`.
    fn slice_bound<'t>(
        &self,
        bound: Option<&'t Term<'t>>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        match bound {
            Some(term) => self.eval(term, self.input_for(term, input)?, scope, emit),
            None => emit(Item::default()),
        }
    }

    /// Emits the child of `item` at `key`, or every child if there's no key.
    fn follow(
        &self,
        mut item: Item,
        key: Option<&Value>,
        is_optional: bool,
        emit: Emit,
    ) -> EvalResult {
        if item.is_tracked() {
            self.has_followed_path.set(true);
        }
        item.check_access(key)?;
        let Some(key) = key else {
            let is_skipped =
                is_optional && !matches!(item.value, Value::Array(_) | Value::Object(_));
            return if is_skipped {
                Ok(())
            } else {
                iterate(item, &mut |child| self.nested(|| emit(child)))
            };
        };
        if self.version == Version::V1_5 && key.as_f64().is_some_and(|it| it.fract() != 0.0) {
            return Err(Unwind::Unsupported(
                "a fractional index in jq 1.5".to_owned(),
            ));
        }
        if key.is_array() {
            self.charge_comparisons(&item.value, key)?;
            self.warn_if_comparing_slices([&item.value, key]);
        }
        match index(item.value.take(), key) {
            Ok(found) => {
                self.record_slice(key, &found);
                emit(item.descendant(std::slice::from_ref(key), found))
            }
            Err(_) if is_optional => Ok(()),
            Err(message) => Err(message.into()),
        }
    }

    /// Evaluates `..`, which emits `item` and then everything inside it, depth first. jq 1.5 skips
    /// any `null` inside it.
    pub(super) fn recurse(&self, item: Item, emit: Emit) -> EvalResult {
        // Recursion here wouldn't count toward `MAX_DEPTH`, so this keeps its own stack.
        let mut pending = vec![item];
        while let Some(item) = pending.pop() {
            emit(self.copy(&item)?)?;
            let first_child = pending.len();
            self.follow(item, None, true, &mut |child| {
                if !child.value.is_null() || self.version == Version::V1_7 {
                    pending.push(child);
                }
                Ok(())
            })?;
            pending[first_child..].reverse();
        }
        Ok(())
    }

    /// Evaluates `getpath(path)` inside a path expression.
    pub(super) fn tracked_getpath<'t>(
        &self,
        path: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.eval(path, self.copy_untracked(input)?, scope, &mut |path| {
            let keys = path.value.as_array().cloned().unwrap_or_default();
            // Unlike `.key`, this can read from a computed value.
            if let Err(notice @ Unwind::Unsupported(_)) = input.check_access(keys.first()) {
                return Err(notice);
            }
            self.charge_comparisons(&input.value, &path.value)?;
            let value = self.apply_function("getpath", self.copy(input)?.value, &[path.value])?;
            emit(input.descendant(&keys, value))
        })
    }

    /// Evaluates `path(term)`, and passes each path to `emit` as an array of keys.
    pub(super) fn for_each_path<'t>(
        &self,
        term: &'t Term<'t>,
        value: Value,
        scope: &Scope<'t>,
        emit: &mut dyn FnMut(Value) -> EvalResult,
    ) -> EvalResult {
        self.eval_buffered(term, Item::root(value), scope, &mut |item| {
            emit(item.into_path()?)
        })
    }

    /// Fails with a notice if `term` raises an error while paths are tracked. jq 1.5 keeps tracking
    /// them inside `any` and `all`, so it can't index a variable or computed value there.
    pub(super) fn check_any_or_all<'t>(
        &self,
        term: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
    ) -> EvalResult {
        let outer = self.has_followed_path.get();
        if input.is_tracked() && self.collect_values(term, self.copy(input)?, scope).is_err() {
            input.reject_if_tracked("this use of any or all")?;
        }
        self.has_followed_path.set(outer);
        Ok(())
    }

    /// Fails with a notice if `term`, which is a condition or a variable's value, reads a key. jq
    /// 1.5 adds that key to the path being tracked, which breaks filters such as
    /// `del(.[] | select(.done))`. The operands of a comparison aren't affected.
    pub(super) fn check_path_leak<'t>(
        &self,
        term: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
    ) -> EvalResult {
        if self.version != Version::V1_5 || !input.is_tracked() {
            return Ok(());
        }
        let outer = self.has_followed_path.replace(false);
        // The caller evaluates the term again and reports any jq error.
        let result = self.collect_values(term, self.copy(input)?, scope);
        if self.has_followed_path.replace(outer) {
            return Err(Unwind::Unsupported(
                "how jq 1.5 mishandles this condition or lookup in del, path, or an assignment"
                    .to_owned(),
            ));
        }
        match result {
            Err(notice @ Unwind::Unsupported(_)) => Err(notice),
            _ => Ok(()),
        }
    }
}

/// Evaluates `.[]`, which emits each element of an array or each value of an object.
fn iterate(mut item: Item, emit: Emit) -> EvalResult {
    match item.value.take() {
        Value::Array(array) => {
            for (position, value) in array.into_iter().enumerate() {
                emit(item.descendant(&[number(position as f64)], value))?;
            }
            Ok(())
        }
        Value::Object(object) => {
            for (key, value) in object {
                emit(item.descendant(&[key.into()], value))?;
            }
            Ok(())
        }
        other => Err(format!("Cannot iterate over {}", describe(&other)).into()),
    }
}
