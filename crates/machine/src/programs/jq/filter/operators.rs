//! The parts of the `jq` interpreter that evaluate binary operators and assignments.

use super::*;

/// A callback that receives each replacement for the value being updated.
type Store<'s> = &'s mut dyn FnMut(Value) -> EvalResult;

impl Interpreter<'_> {
    pub(super) fn operation<'t>(
        &self,
        left: &'t Term<'t>,
        operator: &'t BinaryOp<&'t str>,
        right: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let template = input.template();
        match operator {
            // Unreachable, because `eval_term` handles `|` and `,` itself.
            BinaryOp::Pipe(None) | BinaryOp::Comma => Ok(()),
            BinaryOp::Pipe(Some(pattern)) => {
                if !matches!(pattern, Pattern::Var(_)) {
                    input.reject_if_tracked("destructuring")?;
                }
                self.check_path_leak(left, &input, scope)?;
                let source = self.input_for(left, &input)?;
                self.eval(left, source, scope, &mut |item| {
                    let scope = self.bind(pattern, &item.value, scope)?;
                    self.eval(right, self.copy(&input)?, &scope, emit)
                })
            }
            BinaryOp::Alt => {
                let mut has_truthy_result = false;
                self.eval(left, self.copy(&input)?, scope, &mut |item| {
                    if !is_true(&item.value) {
                        return Ok(());
                    }
                    has_truthy_result = true;
                    emit(item)
                })?;
                if has_truthy_result {
                    Ok(())
                } else {
                    self.eval(right, input, scope, emit)
                }
            }
            BinaryOp::Or | BinaryOp::And => {
                let short_circuit_value = matches!(operator, BinaryOp::Or);
                self.eval(left, self.copy(&input)?, scope, &mut |item| {
                    if is_true(&item.value) == short_circuit_value {
                        return emit(item.derive(short_circuit_value.into()));
                    }
                    self.eval(right, self.copy(&input)?.after(&item), scope, &mut |item| {
                        emit(item.derive(is_true(&item.value).into()))
                    })
                })
            }
            BinaryOp::Math(operator) => {
                self.for_each_pair(left, right, &input, scope, &mut |left, right| {
                    emit(template.derive(self.calculate(left, *operator, right)?))
                })
            }
            BinaryOp::Cmp(operator) => {
                self.for_each_pair(left, right, &input, scope, &mut |left, right| {
                    let result = self.compare(&left, *operator, &right);
                    emit(template.derive(result.into()))
                })
            }
            BinaryOp::Update if self.version == Version::V1_5 => {
                let transform = |old: Value, store: Store| {
                    self.eval(right, Item::untracked(old), scope, &mut |item| {
                        store(item.value)
                    })
                };
                emit(template.derive(self.update(left, &input, scope, &transform)?))
            }
            BinaryOp::Update => {
                // In jq 1.7.1, `|=` uses only the first result of its right side.
                let transform = |old: Value, store: Store| {
                    let mut new = None;
                    let result = self.eval(right, Item::untracked(old), scope, &mut |item| {
                        new = Some(item.value);
                        Err(Unwind::Aborted)
                    });
                    new.map_or(result, store)
                };
                emit(template.derive(self.update(left, &input, scope, &transform)?))
            }
            BinaryOp::Assign | BinaryOp::UpdateMath(_) | BinaryOp::UpdateAlt => {
                let source = self.input_for(right, &input)?;
                self.eval(right, source, scope, &mut |item| {
                    let transform = |old: Value, store: Store| {
                        store(match operator {
                            BinaryOp::UpdateMath(operator) => {
                                self.calculate(old, *operator, item.value.clone())?
                            }
                            BinaryOp::UpdateAlt if is_true(&old) => old,
                            _ => self.copy(&item)?.value,
                        })
                    };
                    emit(template.derive(self.update(left, &input, scope, &transform)?))
                })
            }
        }
    }

    fn calculate(&self, left: Value, operator: Math, right: Value) -> Result<Value, Unwind> {
        let symbol = operator_symbol(operator);
        unsupported::check_arithmetic(&left, symbol, &right)?;
        if matches!(operator, Math::Sub) {
            self.charge_comparisons(&left, &right)?;
            self.warn_if_comparing_slices([&left, &right]);
        }
        let result = calculate(left, symbol, right, self.version)?;
        self.warn_if_infinite(&result);
        Ok(result)
    }

    fn compare(&self, left: &Value, operator: Cmp, right: &Value) -> bool {
        let order = compare(left, right);
        if order.is_ne() && matches!(operator, Cmp::Eq | Cmp::Ne) {
            self.warn_if_comparing_slices([left, right]);
        }
        is_satisfied(operator, order)
    }

    pub(super) fn comma<'t>(
        &self,
        left: &'t Term<'t>,
        right: &'t Term<'t>,
        input: Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        self.eval(left, self.copy(&input)?, scope, emit)?;
        self.eval(right, input, scope, emit)
    }

    /// Evaluates both terms on `input` and calls `emit` with every combination of their results.
    /// As in jq, the left value varies fastest, so `(1,2) + (10,20)` gives 11, 12, 21, 22.
    fn for_each_pair<'t>(
        &self,
        left: &'t Term<'t>,
        right: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        emit: &mut dyn FnMut(Value, Value) -> EvalResult,
    ) -> EvalResult {
        self.eval(
            right,
            self.input_for(right, input)?,
            scope,
            &mut |right_item| {
                let input = self.input_for(left, input)?;
                self.eval(left, input, scope, &mut |left_item| {
                    emit(left_item.value, self.copy(&right_item)?.value)
                })
            },
        )
    }

    /// Returns a copy of `input` with `transform` applied at each path that `paths` selects. If
    /// `transform` stores nothing, the path is deleted.
    fn update<'t>(
        &self,
        paths: &'t Term<'t>,
        input: &Item,
        scope: &Scope<'t>,
        transform: &dyn Fn(Value, Store) -> EvalResult,
    ) -> Result<Value, Unwind> {
        input.reject_if_tracked("an assignment")?;
        let mut value = self.copy(input)?.value;
        let mut deleted = Vec::new();
        self.for_each_path(paths, self.copy(input)?.value, scope, &mut |path| {
            // If a `try` in `paths` catches an error from here, jq 1.5 continues with `null`.
            let before = value.take();
            let old =
                self.apply_function("getpath", before.clone(), std::slice::from_ref(&path))?;
            let mut has_result = false;
            transform(old, &mut |new| {
                let copy = self.copy_value(&before)?.value;
                value = self.apply_function("setpath", copy, &[path.clone(), new])?;
                has_result = true;
                Ok(())
            })?;
            if !has_result {
                if self.version == Version::V1_5 {
                    return Err(Unwind::Unsupported(
                        "|= with no result in jq 1.5".to_owned(),
                    ));
                }
                self.charge(weight(&before))?;
                deleted.push(path);
                value = before;
            }
            Ok(())
        })?;
        self.apply_function("delpaths", value, &[deleted.into()])
    }
}
