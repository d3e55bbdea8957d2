//! How a filter of `jq` follows paths, names values, and calls functions.

use super::*;

impl Run<'_> {
    /// Gives names to a value, or to its parts.
    pub(super) fn bind<'t>(
        &self,
        pattern: &'t Pattern<&'t str>,
        value: &Value,
        scope: &Scope<'t>,
    ) -> Result<Scope<'t>, Stop> {
        match pattern {
            Pattern::Var(name) => Ok(with(name, Meaning::Value(value.clone()), scope)),
            Pattern::Arr(patterns) => {
                patterns
                    .iter()
                    .enumerate()
                    .try_fold(scope.clone(), |scope, (place, pattern)| {
                        self.bind(
                            pattern,
                            &index(value.clone(), &number(place as f64))?,
                            &scope,
                        )
                    })
            }
            Pattern::Obj(patterns) => {
                patterns
                    .iter()
                    .try_fold(scope.clone(), |scope, (key, pattern)| {
                        let key = self
                            .values(key, Item::plain(value.clone()), &scope)?
                            .pop()
                            .unwrap_or_default();
                        self.bind(pattern, &index(value.clone(), &key)?, &scope)
                    })
            }
        }
    }

    /// Follows the parts of a path such as `.a[0][]`.
    pub(super) fn path<'t>(
        &self,
        parts: &'t [(Part<Term<'t>>, Opt)],
        item: Item,
        origin: &Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let Some(((part, optional), rest)) = parts.split_first() else {
            return out(item);
        };
        let is_optional = matches!(optional, Opt::Optional);
        let key_of = |term: &'t Option<Term<'t>>| match term {
            None => Ok(vec![Value::Null]),
            Some(term) => self.values(term, self.copy(origin)?, scope),
        };
        let keys = match part {
            Part::Range(None, None) => {
                if is_optional && !matches!(item.value, Value::Array(_) | Value::Object(_)) {
                    return Ok(());
                }
                return each(item, &mut |child| {
                    self.deeper(|| self.path(rest, child, origin, scope, out))
                });
            }
            Part::Index(term) => self.values(term, self.copy(origin)?, scope)?,
            Part::Range(start, end) => {
                let (starts, ends) = (key_of(start)?, key_of(end)?);
                let key =
                    |start: &Value, end: &Value| serde_json::json!({"start": start, "end": end});
                ends.iter()
                    .flat_map(|end| starts.iter().map(move |start| key(start, end)))
                    .collect()
            }
        };
        let Item { mut value, path } = item;
        let count = keys.len();
        for (place, key) in keys.into_iter().enumerate() {
            let from = if place + 1 == count {
                value.take()
            } else {
                self.copy(&Item::plain(value.clone()))?.value
            };
            match index(from, &key) {
                Ok(found) => {
                    let child = Item::child(&path, &key, found)?;
                    self.deeper(|| self.path(rest, child, origin, scope, out))?;
                }
                Err(_) if is_optional => {}
                Err(words) => return Err(words.into()),
            }
        }
        Ok(())
    }

    pub(super) fn call<'t>(
        &self,
        name: &'t str,
        arguments: &'t [Term<'t>],
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let mut next = scope;
        while let Some(named) = next {
            match &named.means {
                Meaning::Argument(term, scope) if named.name == name && arguments.is_empty() => {
                    return self.run(term, input, scope, out);
                }
                Meaning::Function(function)
                    if named.name == name && function.args.len() == arguments.len() =>
                {
                    return self.call_function(function, arguments, input, (scope, next), out);
                }
                _ => next = &named.outer,
            }
        }
        self.call_own(name, arguments, input, scope, out)
    }

    /// Calls a function that is not written in the language.
    pub(super) fn call_own<'t>(
        &self,
        name: &'t str,
        arguments: &'t [Term<'t>],
        input: Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        let made = input.made(Value::Null);
        match (name, arguments) {
            ("null", []) => out(made),
            ("true" | "false", []) => out(made.made((name == "true").into())),
            ("empty", []) => Ok(()),
            ("error", []) => Err(Stop::Error(input.value)),
            ("error", [message]) => {
                self.run(message, Item::plain(input.value), scope, &mut |item| {
                    Err(Stop::Error(item.value))
                })
            }
            ("env", []) => out(made.made(self.environment())),
            ("path", [term]) => self
                .paths(term, input.value, scope)?
                .into_iter()
                .try_for_each(|path| out(made.made(path))),
            ("getpath", [path]) if !matches!(input.path, Path::Unasked) => self.run(
                path,
                Item::plain(self.copy(&input)?.value),
                scope,
                &mut |keys| {
                    let keys = keys.value.as_array().cloned().unwrap_or_default();
                    let item = self.copy(&input)?;
                    out(keys.iter().try_fold(item, |item, key| {
                        Item::child(&item.path, key, index(item.value, key)?)
                    })?)
                },
            ),
            ("range", [from, to]) => self.both(from, to, &input, scope, &mut |from, to| {
                let (Some(mut next), Some(end)) = (from.as_f64(), to.as_f64()) else {
                    return Err("Range bounds must be numeric".to_owned().into());
                };
                while next < end {
                    self.spend(1)?;
                    out(made.made(number(next)))?;
                    next += 1.0;
                }
                Ok(())
            }),
            ("limit", [count, term]) => self.run(
                count,
                Item::plain(self.copy(&input)?.value),
                scope,
                &mut |count| {
                    let mut left = count.value.as_f64().unwrap_or_default();
                    if left <= 0.0 {
                        return self.run(term, self.copy(&input)?, scope, out);
                    }
                    self.labels.set(self.labels.get() + 1);
                    let label = self.labels.get();
                    let flow = self.run(term, self.copy(&input)?, scope, &mut |item| {
                        left -= 1.0;
                        out(item)?;
                        if left <= 0.0 {
                            Err(Stop::Break(label))
                        } else {
                            Ok(())
                        }
                    });
                    if flow == Err(Stop::Break(label)) {
                        Ok(())
                    } else {
                        flow
                    }
                },
            ),
            // As a function of the language this would wait for itself once for each turn.
            ("until" | "while", [condition, update]) => {
                let mut state = Item::plain(input.value);
                loop {
                    let is_so = self
                        .values(condition, self.copy(&state)?, scope)?
                        .last()
                        .is_some_and(is_true);
                    match (name, is_so) {
                        ("until", true) => return out(made.made(state.value)),
                        ("while", false) => return Ok(()),
                        ("while", true) => out(made.made(self.copy(&state)?.value))?,
                        _ => {}
                    }
                    let Some(next) = self.values(update, state, scope)?.pop() else {
                        return Ok(());
                    };
                    check_depth(&next)?;
                    state = Item::plain(next);
                }
            }
            ("sort_by" | "group_by", [term]) => {
                let Value::Array(array) = input.value else {
                    return Err(format!(
                        "{} cannot be sorted, as it is not an array",
                        shown(&input.value)
                    )
                    .into());
                };
                let mut keyed = Vec::with_capacity(array.len());
                for value in array {
                    let key = self.values(term, self.copy(&Item::plain(value.clone()))?, scope)?;
                    keyed.push((Value::from(key), value));
                }
                keyed.sort_by(|(one, _), (other, _)| compare(one, other));
                let groups = keyed.chunk_by(|(one, _), (other, _)| compare(one, other).is_eq());
                let values = |group: &[(Value, Value)]| {
                    group
                        .iter()
                        .map(|(_, value)| value.clone())
                        .collect::<Value>()
                };
                let result = if name == "sort_by" {
                    values(&keyed)
                } else {
                    groups.map(values).collect()
                };
                out(made.made(result))
            }
            _ => match functions::find(name, arguments.len()) {
                Some(_) => self.call_plain(name, arguments, Vec::new(), &input, scope, out),
                None if functions::is_missing(name) => {
                    Err(Stop::Unsupported(format!("the {name} function in jq")))
                }
                None if name.starts_with('@') => {
                    Err(format!("{} is not a valid format", &name[1..]).into())
                }
                None => Err(Stop::Undefined(format!("{name}/{}", arguments.len()))),
            },
        }
    }

    /// Calls a function that is written in the language. Its arguments become names one after the other; `inner` is
    /// what it may name so far, itself included.
    pub(super) fn call_function<'t>(
        &self,
        function: &'t Def<&'t str>,
        arguments: &'t [Term<'t>],
        input: Item,
        (scope, inner): (&Scope<'t>, &Scope<'t>),
        out: Out,
    ) -> Flow {
        let Some((argument, rest)) = arguments.split_first() else {
            return self.run(&function.body, input, inner, out);
        };
        let name = function.args[function.args.len() - arguments.len()];
        if !name.starts_with('$') {
            let inner = with(name, Meaning::Argument(argument, scope.clone()), inner);
            return self.call_function(function, rest, input, (scope, &inner), out);
        }
        self.run(
            argument,
            Item::plain(self.input_of(argument, &input)?.value),
            scope,
            &mut |item| {
                let inner = with(name, Meaning::Value(item.value), inner);
                self.call_function(function, rest, self.copy(&input)?, (scope, &inner), out)
            },
        )
    }

    /// Calls a function on values with every combination of its arguments.
    pub(super) fn call_plain<'t>(
        &self,
        name: &str,
        arguments: &'t [Term<'t>],
        values: Vec<Value>,
        input: &Item,
        scope: &Scope<'t>,
        out: Out,
    ) -> Flow {
        match arguments.split_first() {
            None => out(input.made(plain(name, self.copy(input)?.value, &values)?)),
            Some((argument, rest)) => self.run(
                argument,
                Item::plain(self.input_of(argument, input)?.value),
                scope,
                &mut |item| {
                    let values = values.iter().cloned().chain([item.value]).collect();
                    self.call_plain(name, rest, values, input, scope, out)
                },
            ),
        }
    }
}
