//! The parts of the `jq` interpreter that evaluate string and object literals.

use super::*;

impl Interpreter<'_> {
    /// Evaluates the remaining `parts` of a string literal and prepends them to `suffix`. `format`
    /// names the filter, such as `@csv`, that converts each interpolated value to text.
    pub(super) fn string<'t>(
        &self,
        format: &str,
        parts: &'t [StrPart<&'t str, Term<'t>>],
        suffix: String,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        match parts.split_last() {
            None => emit(input.derive(suffix.into())),
            Some((StrPart::Str(text), rest)) => self.nested(|| {
                self.string(format, rest, format!("{text}{suffix}"), input, scope, emit)
            }),
            Some((StrPart::Char(character), rest)) => self.nested(|| {
                self.string(
                    format,
                    rest,
                    format!("{character}{suffix}"),
                    input,
                    scope,
                    emit,
                )
            }),
            Some((StrPart::Term(term), rest)) => {
                self.eval(term, self.copy_untracked(input)?, scope, &mut |item| {
                    let text = self.apply_function(format, item.value, &[])?;
                    self.string(format, rest, to_text(&text) + &suffix, input, scope, emit)
                })
            }
        }
    }

    /// Evaluates the remaining `entries` of an object literal and adds them to `partial`. Emits one
    /// object for each combination of keys and values.
    pub(super) fn object<'t>(
        &self,
        entries: &'t [(Term<'t>, Option<Term<'t>>)],
        partial: Map<String, Value>,
        input: &Item,
        scope: &Scope<'t>,
        emit: Emit,
    ) -> EvalResult {
        let Some(((key, value), rest)) = entries.split_first() else {
            return emit(input.derive(partial.into()));
        };

        self.eval(key, self.input_for(key, input)?, scope, &mut |key_item| {
            let mut add = |key: &Value, value: Value| {
                let name = key
                    .as_str()
                    .ok_or_else(|| format!("Object keys must be strings, not {}", describe(key)))?;
                let mut object = partial.clone();
                object.insert(name.to_owned(), value);
                self.charge(object.len())?;
                self.nested(|| self.object(rest, object, input, scope, emit))
            };
            match (key, value) {
                (_, Some(term)) => {
                    self.eval(term, self.input_for(term, input)?, scope, &mut |item| {
                        add(&key_item.value, item.value)
                    })
                }
                // `{$x}` is short for `{x: $x}`.
                (Term::Var(name), None) => add(&name[1..].into(), key_item.value),
                // `{a}` is short for `{a: .a}`.
                (_, None) => add(
                    &key_item.value,
                    index(self.copy(input)?.value, &key_item.value)?,
                ),
            }
        })
    }
}
