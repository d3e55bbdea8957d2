//! Executes `awk` statements and evaluates expressions by walking the syntax tree.

use std::borrow::Cow;

use regex_lite::Regex;

use super::{
    Awk, MAX_STRING_LEN,
    ast::{Expression, LValue, Pattern, Rule, Statement},
    parser::compile_regex,
    value::Value,
};

/// The maximum number of steps for one batch of input, so that a runaway program can't hang the
/// simulator. Each loop iteration costs one step, and storing a value costs steps in proportion to
/// its size.
const MAX_STEPS: usize = 2_000_000;

/// The number of bytes of string data that a program can store for the cost of one step.
pub(crate) const BYTES_PER_STEP: usize = 16;

/// The maximum number of fields that a program can create by assigning to `NF` or a field.
const MAX_FIELDS: usize = MAX_STRING_LEN / 1000;

/// A control flow jump or error that propagates out of the current statement.
#[derive(PartialEq)]
pub(super) enum Unwind {
    Next,
    Break,
    Continue,
    Exit(i32),
    /// A fatal runtime error. The string is gawk's error message.
    Fatal(Cow<'static, str>),
}

/// The error raised when a program exceeds a size or step limit.
pub(crate) const OUT_OF_MEMORY: Unwind = Unwind::Fatal(Cow::Borrowed(
    "can't allocate memory (Cannot allocate memory)",
));

pub(crate) type EvalResult<T = ()> = Result<T, Unwind>;

/// Where an [`LValue`] is stored, once its array key or field number has been evaluated.
pub(super) enum Location {
    /// A variable or array element. The string is its key in [`Awk::variables`].
    Variable(String),
    /// A field of the current input record. Holds the field number, where 0 is the whole record.
    Field(usize),
}

/// Builds the [`Awk::variables`] entry for `array[key] = text`. Like any input text, the value
/// compares as a number if it looks like one.
pub(crate) fn element_entry(array: &str, key: &str, text: String) -> (String, Value) {
    (format!("{array}\n{key}"), Value::StrNum(text))
}

impl Awk {
    /// Adds `steps` to the interpreter's step count. Fails if the total exceeds [`MAX_STEPS`].
    pub(super) fn charge(&mut self, steps: usize) -> EvalResult {
        self.steps += steps;
        if self.steps > MAX_STEPS {
            Err(OUT_OF_MEMORY)
        } else {
            Ok(())
        }
    }

    pub(super) fn run_rules(&mut self, rules: &[Rule]) -> EvalResult {
        for (index, rule) in rules.iter().enumerate() {
            let is_match = match &rule.pattern {
                Pattern::Begin | Pattern::End => false,
                Pattern::Always => true,
                Pattern::When(condition) => self.eval(condition)?.is_true(),
                Pattern::Range(start, end) => {
                    let is_inside =
                        self.active_ranges.contains(&index) || self.eval(start)?.is_true();
                    if is_inside && !self.eval(end)?.is_true() {
                        self.active_ranges.insert(index);
                    } else {
                        self.active_ranges.remove(&index);
                    }
                    is_inside
                }
            };
            if !is_match {
                continue;
            }

            let result = match &rule.action {
                None => self.print(&[]),
                Some(statements) => self.execute(statements),
            };
            match result {
                Err(Unwind::Next) => return Ok(()),
                result => result?,
            }
        }
        Ok(())
    }

    pub(super) fn execute(&mut self, statements: &[Statement]) -> EvalResult {
        for statement in statements {
            match statement {
                Statement::Print(values) => self.print(values)?,
                Statement::Printf(values) => {
                    let text = self.sprintf(values)?;
                    self.output += &text;
                }
                Statement::Expression(expression) => drop(self.eval(expression)?),
                Statement::If(condition, then, otherwise) => {
                    let is_true = self.eval(condition)?.is_true();
                    self.execute(if is_true { then } else { otherwise })?;
                }
                Statement::Loop {
                    condition,
                    update,
                    body,
                    tests_first,
                } => {
                    let mut should_test = *tests_first;
                    while !should_test || self.eval(condition)?.is_true() {
                        should_test = true;
                        if self.run_iteration(body)? {
                            break;
                        }
                        self.execute(update.as_deref().map_or(&[], std::slice::from_ref))?;
                    }
                }
                Statement::ForIn { key, array, body } => {
                    for text in self.array_keys(array) {
                        let location = self.locate(key)?;
                        self.set(location, Value::StrNum(text))?;
                        if self.run_iteration(body)? {
                            break;
                        }
                    }
                }
                Statement::Delete(array, None) => self.clear_array(array),
                Statement::Delete(array, Some(key)) => {
                    let name = format!("{array}\n{}", self.eval(key)?.to_text());
                    self.variables.remove(&name);
                }
                Statement::Break => return Err(Unwind::Break),
                Statement::Continue => return Err(Unwind::Continue),
                Statement::Next => return Err(Unwind::Next),
                Statement::Exit(status) => {
                    return Err(Unwind::Exit(match status {
                        Some(status) => i32::from(self.eval(status)?.to_number() as i64 as u8),
                        // A bare `exit` in an `END` rule keeps the status of an earlier `exit`.
                        None => self.exit_status.unwrap_or(0),
                    }));
                }
            }

            if self.output.len() > MAX_STRING_LEN {
                return Err(OUT_OF_MEMORY);
            }
        }
        Ok(())
    }

    /// Runs a loop's body once. Returns `true` if it executed `break`.
    fn run_iteration(&mut self, body: &[Statement]) -> EvalResult<bool> {
        self.charge(1)?;
        match self.execute(body) {
            Err(Unwind::Break) => Ok(true),
            Ok(()) | Err(Unwind::Continue) => Ok(false),
            Err(unwind) => Err(unwind),
        }
    }

    /// Returns an array's keys in the order that gawk 4.0 visits them, which is by hash bucket.
    pub(super) fn array_keys(&self, array: &str) -> Vec<String> {
        const TABLE_SIZES: [usize; 4] = [13, 127, 1021, 8191];
        const LARGEST_TABLE_SIZE: usize = 16381;
        const MAX_KEYS_PER_BUCKET: usize = 2;
        const HASH_MULTIPLIER: u64 = 65599;

        let prefix = format!("{array}\n");
        let mut keys: Vec<String> = self
            .variables
            .range(prefix.clone()..)
            .map_while(|(name, _)| name.strip_prefix(&*prefix))
            .map(str::to_owned)
            .collect();

        let table_size = TABLE_SIZES
            .into_iter()
            .find(|size| keys.len() / size <= MAX_KEYS_PER_BUCKET)
            .unwrap_or(LARGEST_TABLE_SIZE);
        keys.sort_by_cached_key(|key| {
            let hash = key.bytes().fold(0u64, |hash, byte| {
                hash.wrapping_mul(HASH_MULTIPLIER).wrapping_add(byte.into())
            });
            hash % table_size as u64
        });
        keys
    }

    pub(super) fn clear_array(&mut self, array: &str) {
        let prefix = format!("{array}\n");
        self.variables.retain(|name, _| !name.starts_with(&prefix));
    }

    fn print(&mut self, arguments: &[Expression]) -> EvalResult {
        let separator = self.variable("OFS").to_text();
        let terminator = self.variable("ORS").to_text();
        let strings = arguments
            .iter()
            .map(|argument| Ok(self.eval(argument)?.to_text()))
            .collect::<EvalResult<Vec<_>>>()?;

        if arguments.is_empty() {
            self.output += &self.record;
        } else {
            self.output += &strings.join(&separator);
        }
        self.output += &terminator;
        Ok(())
    }

    pub(super) fn variable(&self, name: &str) -> Value {
        match name {
            "NF" => Value::Number(self.fields.len() as f64),
            name => self.variables.get(name).cloned().unwrap_or_default(),
        }
    }

    pub(super) fn set_record(&mut self, record: String) {
        self.fields = split_fields(&record, &self.variable("FS").to_text());
        self.record = record;
    }

    pub(super) fn locate(&mut self, target: &LValue) -> EvalResult<Location> {
        Ok(match target {
            LValue::Variable(name) => Location::Variable(name.clone()),
            LValue::Element(array, key) => {
                Location::Variable(format!("{array}\n{}", self.eval(key)?.to_text()))
            }
            LValue::Field(number) => Location::Field(self.eval(number)?.to_number() as usize),
        })
    }

    pub(super) fn get(&self, location: &Location) -> Value {
        match location {
            Location::Variable(name) => self.variable(name),
            Location::Field(0) => Value::StrNum(self.record.clone()),
            Location::Field(number) => self
                .fields
                .get(number - 1)
                .cloned()
                .map_or(Value::Uninitialized, Value::StrNum),
        }
    }

    /// Stores `value` at `location`. Assigning to `NF` or a field rebuilds `$0`, and assigning to
    /// `$0` recomputes the fields.
    pub(super) fn set(&mut self, location: Location, value: Value) -> EvalResult {
        let text = value.to_text();
        self.charge(text.len() / BYTES_PER_STEP)?;

        let field_count = match &location {
            Location::Variable(name) if name == "NF" => value.to_number() as usize,
            Location::Variable(name) => {
                self.variables.insert(name.clone(), value);
                return Ok(());
            }
            Location::Field(0) => {
                self.set_record(text);
                return Ok(());
            }
            Location::Field(number) => self.fields.len().max(*number),
        };
        if field_count > MAX_FIELDS {
            return Err(OUT_OF_MEMORY);
        }

        self.fields.resize(field_count, String::new());
        if let Location::Field(number) = location {
            self.fields[number - 1] = text;
        }
        self.record = self.fields.join(&self.variable("OFS").to_text());
        Ok(())
    }

    pub(super) fn eval(&mut self, expression: &Expression) -> EvalResult<Value> {
        Ok(match expression {
            Expression::Number(number) => Value::Number(*number),
            Expression::String(text) => Value::String(text.as_str().into()),
            Expression::Regex(regex) => Value::from_bool(regex.is_match(&self.record)),
            Expression::LValue(target) => {
                let location = self.locate(target)?;
                // Referencing an array element creates it.
                if let Location::Variable(name) = &location
                    && name.contains('\n')
                {
                    self.variables.entry(name.clone()).or_default();
                }
                self.get(&location)
            }
            Expression::In(key, array) => {
                let name = format!("{array}\n{}", self.eval(key)?.to_text());
                Value::from_bool(self.variables.contains_key(&name))
            }
            Expression::Assign(target, operator, value) => {
                let value = self.eval(value)?;
                let location = self.locate(target)?;
                let result = match operator {
                    None => value,
                    Some(operator) => Value::Number(calculate(
                        self.get(&location).to_number(),
                        *operator,
                        value.to_number(),
                    )?),
                };
                self.set(location, result.clone())?;
                result
            }
            Expression::Increment {
                target,
                delta,
                is_prefix,
            } => {
                let location = self.locate(target)?;
                let old = self.get(&location).to_number();
                self.set(location, Value::Number(old + delta))?;
                Value::Number(if *is_prefix { old + delta } else { old })
            }
            Expression::Binary(operator, left, right) => self.binary(operator, left, right)?,
            Expression::Not(value) => Value::from_bool(!self.eval(value)?.is_true()),
            Expression::Negate(value) => Value::Number(0.0 - self.eval(value)?.to_number()),
            Expression::Conditional(operands) => {
                let [condition, then, otherwise] = &**operands;
                let is_true = self.eval(condition)?.is_true();
                self.eval(if is_true { then } else { otherwise })?
            }
            Expression::Call(name, arguments) => self.call(name, arguments)?,
            Expression::List(values) => {
                let keys = values
                    .iter()
                    .map(|value| Ok(self.eval(value)?.to_text()))
                    .collect::<EvalResult<Vec<_>>>()?;
                Value::String(keys.join(&self.variable("SUBSEP").to_text()))
            }
        })
    }

    fn binary(
        &mut self,
        operator: &str,
        left: &Expression,
        right: &Expression,
    ) -> EvalResult<Value> {
        let left_value = self.eval(left)?;
        match operator {
            "||" => {
                return Ok(Value::from_bool(
                    left_value.is_true() || self.eval(right)?.is_true(),
                ));
            }
            "&&" => {
                return Ok(Value::from_bool(
                    left_value.is_true() && self.eval(right)?.is_true(),
                ));
            }
            "~" | "!~" => {
                let is_match = self
                    .eval_regex(right)?
                    .is_some_and(|regex| regex.is_match(&left_value.to_text()));
                return Ok(Value::from_bool(is_match == (operator == "~")));
            }
            _ => {}
        }

        let right_value = self.eval(right)?;
        let order = || left_value.compare(&right_value);
        Ok(match operator {
            "" => {
                let text = left_value.to_text() + &right_value.to_text();
                if text.len() > MAX_STRING_LEN {
                    return Err(OUT_OF_MEMORY);
                }
                Value::String(text)
            }
            "<" => Value::from_bool(order().is_lt()),
            "<=" => Value::from_bool(order().is_le()),
            "==" => Value::from_bool(order().is_eq()),
            "!=" => Value::from_bool(order().is_ne()),
            ">=" => Value::from_bool(order().is_ge()),
            ">" => Value::from_bool(order().is_gt()),
            arithmetic => Value::Number(calculate(
                left_value.to_number(),
                arithmetic.chars().next().unwrap_or('+'),
                right_value.to_number(),
            )?),
        })
    }

    /// Evaluates `expression` as a regular expression. Returns `None` if it evaluates to a string
    /// that isn't a valid pattern.
    pub(super) fn eval_regex(&mut self, expression: &Expression) -> EvalResult<Option<Regex>> {
        Ok(match expression {
            Expression::Regex(regex) => Some(regex.clone()),
            dynamic => compile_regex(&self.eval(dynamic)?.to_text()).ok(),
        })
    }
}

/// Splits `text` into fields using the `FS` rules. A `separator` of `" "` matches any run of
/// whitespace.
pub(crate) fn split_fields(text: &str, separator: &str) -> Vec<String> {
    if text.is_empty() {
        return Vec::new();
    }
    match separator {
        " " => text.split_whitespace().map(str::to_owned).collect(),
        "" => text.chars().map(String::from).collect(),
        literal if literal.chars().count() == 1 && literal != "\\" => {
            text.split(literal).map(str::to_owned).collect()
        }
        pattern => match compile_regex(pattern) {
            Ok(regex) => regex.split(text).map(str::to_owned).collect(),
            Err(_) => vec![text.to_owned()],
        },
    }
}

/// Applies an arithmetic operator. The result is always finite: NaN becomes 0, and infinities are
/// clamped.
fn calculate(left: f64, operator: char, right: f64) -> EvalResult<f64> {
    let number = match operator {
        '+' => left + right,
        '-' => left - right,
        '*' => left * right,
        '/' | '%' if right == 0.0 => {
            return Err(Unwind::Fatal("division by zero attempted".into()));
        }
        '/' => left / right,
        '%' => left % right,
        _ => left.powf(right),
    };
    Ok(if number.is_nan() {
        0.0
    } else {
        number.clamp(f64::MIN, f64::MAX)
    })
}
