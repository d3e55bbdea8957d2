//! JMESPath's built-in functions, with the Python library's argument checks and error messages.

use std::cmp::Ordering;

use serde_json::{Map, Value};

use super::{
    Error,
    evaluator::Evaluator,
    lexer::Comparison,
    parser::Node,
    python::{self, Number},
};

/// A JMESPath data type, as used in function signatures.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Type {
    Null,
    Boolean,
    Number,
    String,
    Array,
    Object,
    Numbers,
    Strings,
    Reference,
}

impl Type {
    fn of(value: &Value) -> Self {
        match value {
            Value::Null => Self::Null,
            Value::Bool(_) => Self::Boolean,
            Value::Number(_) => Self::Number,
            Value::String(_) => Self::String,
            Value::Array(_) => Self::Array,
            Value::Object(_) => Self::Object,
        }
    }

    fn name(self) -> &'static str {
        match self {
            Self::Null => "null",
            Self::Boolean => "boolean",
            Self::Number => "number",
            Self::String => "string",
            Self::Array => "array",
            Self::Object => "object",
            Self::Numbers => "array-number",
            Self::Strings => "array-string",
            Self::Reference => "expref",
        }
    }

    /// Returns the item type of a typed array, such as `Number` for `Numbers`, or `None` for any
    /// other type.
    fn item(self) -> Option<Self> {
        match self {
            Self::Numbers => Some(Self::Number),
            Self::Strings => Some(Self::String),
            _ => None,
        }
    }
}

/// A parameter's accepted types, in the order used in error messages. An empty list means any type.
type Parameter = &'static [Type];

const ANY: Parameter = &[];
const NUMBER: Parameter = &[Type::Number];
const STRING: Parameter = &[Type::String];
const ARRAY: Parameter = &[Type::Array];
const OBJECT: Parameter = &[Type::Object];
const NUMBERS: Parameter = &[Type::Numbers];
const SEQUENCE: Parameter = &[Type::Array, Type::String];
const ORDERED: Parameter = &[Type::Numbers, Type::Strings];
const REFERENCE: Parameter = &[Type::Reference];

struct Function {
    name: &'static str,
    parameters: &'static [Parameter],
    /// Whether the function accepts extra arguments, whose types aren't checked.
    is_variadic: bool,
    run: Run,
}

type Run = fn(&mut Call) -> Result<Value, Error>;

const fn function(name: &'static str, parameters: &'static [Parameter], run: Run) -> Function {
    Function {
        name,
        parameters,
        is_variadic: false,
        run,
    }
}

const fn variadic(name: &'static str, parameters: &'static [Parameter], run: Run) -> Function {
    Function {
        name,
        parameters,
        is_variadic: true,
        run,
    }
}

static FUNCTIONS: &[Function] = &[
    function("abs", &[NUMBER], |call| {
        Number::of(&call.values[0]).abs().into_value()
    }),
    function("avg", &[NUMBERS], average),
    function("ceil", &[NUMBER], |call| {
        Number::of(&call.values[0]).round(f64::ceil).into_value()
    }),
    function("contains", &[SEQUENCE, ANY], contains),
    function("ends_with", &[STRING, STRING], |call| {
        Ok(call.text(0).ends_with(call.text(1)).into())
    }),
    function("floor", &[NUMBER], |call| {
        Number::of(&call.values[0]).round(f64::floor).into_value()
    }),
    function("join", &[STRING, &[Type::Strings]], join),
    function("keys", &[OBJECT], |call| {
        Ok(call.members().map(|(name, _)| name.as_str()).collect())
    }),
    function(
        "length",
        &[&[Type::String, Type::Array, Type::Object]],
        length,
    ),
    function("map", &[REFERENCE, ARRAY], |call| {
        call.items(1).iter().map(|item| call.apply(item)).collect()
    }),
    function("max", &[ORDERED], |call| extreme(call, Comparison::Greater)),
    function("max_by", &[ARRAY, REFERENCE], |call| {
        extreme(call, Comparison::Greater)
    }),
    variadic("merge", &[OBJECT], merge),
    function("min", &[ORDERED], |call| extreme(call, Comparison::Less)),
    function("min_by", &[ARRAY, REFERENCE], |call| {
        extreme(call, Comparison::Less)
    }),
    variadic("not_null", &[ANY], |call| {
        let first = call.values.iter().find(|value| !value.is_null());
        Ok(first.cloned().unwrap_or_default())
    }),
    function("reverse", &[SEQUENCE], reverse),
    function("sort", &[&[Type::Strings, Type::Numbers]], sort),
    function("sort_by", &[ARRAY, REFERENCE], sort),
    function("starts_with", &[STRING, STRING], |call| {
        Ok(call.text(0).starts_with(call.text(1)).into())
    }),
    function("sum", &[NUMBERS], |call| {
        Number::sum(call.items(0)).into_value()
    }),
    function("to_array", &[ANY], to_array),
    function("to_number", &[ANY], to_number),
    function("to_string", &[ANY], to_string),
    function("type", &[ANY], |call| {
        Ok(Type::of(&call.values[0]).name().into())
    }),
    function("values", &[OBJECT], |call| {
        Ok(call.members().map(|(_, value)| value.clone()).collect())
    }),
];

/// A function call whose arguments have been evaluated and type-checked.
struct Call<'a> {
    evaluator: &'a mut Evaluator,
    name: &'a str,
    /// The evaluated arguments. An `&expression` argument is stored as null.
    values: &'a [Value],
    /// The expression that the function applies to each item, if it takes one.
    reference: Option<&'a Node>,
}

impl<'a> Call<'a> {
    fn text(&self, index: usize) -> &'a str {
        self.values[index].as_str().unwrap_or_default()
    }

    fn items(&self, index: usize) -> &'a [Value] {
        self.values[index].as_array().map_or(&[], Vec::as_slice)
    }

    fn members(&self) -> impl Iterator<Item = (&'a String, &'a Value)> {
        self.values[0].as_object().into_iter().flatten()
    }

    /// Evaluates the call's `&expression` argument on `item`. Returns `item` unchanged if the call
    /// has no such argument.
    fn apply(&mut self, item: &Value) -> Result<Value, Error> {
        self.evaluator
            .evaluate_owned(self.reference.unwrap_or(&Node::Current), item)
    }

    /// Returns an item's sort key. Fails unless the key has one of the `allowed` types.
    fn key(&mut self, item: &Value, allowed: &[Type]) -> Result<Value, Error> {
        let key = self.apply(item)?;
        let found = Type::of(&key);
        if allowed.contains(&found) {
            Ok(key)
        } else {
            Err(type_error(self.name, &key, found.name(), allowed))
        }
    }
}

pub(super) fn call(
    evaluator: &mut Evaluator,
    name: &str,
    arguments: &[Node],
    input: &Value,
) -> Result<Value, Error> {
    let mut values = Vec::new();
    for argument in arguments {
        let is_reference = matches!(argument, Node::Reference(_));
        values.push(if is_reference {
            Value::Null
        } else {
            evaluator.evaluate_owned(argument, input)?
        });
    }

    let function = FUNCTIONS
        .iter()
        .find(|function| function.name == name)
        .ok_or_else(|| Error::Raised(format!("Unknown function: {name}()")))?;
    check_count(function, arguments.len())?;

    let mut reference = None;
    for (index, argument) in arguments.iter().enumerate() {
        let parameter = function.parameters.get(index).copied().unwrap_or(ANY);
        match argument {
            Node::Reference(node) if parameter == REFERENCE => reference = Some(&**node),
            Node::Reference(_) => return Err(misplaced_reference()),
            _ => check_type(name, parameter, &values[index])?,
        }
    }

    (function.run)(&mut Call {
        evaluator,
        name,
        values: &values,
        reference,
    })
}

/// Returns the error for an `&expression` used as an ordinary value. That usage isn't simulated,
/// because the Python library would print an internal object, including its memory address.
pub(super) fn misplaced_reference() -> Error {
    Error::Unsupported(
        "expression references in a --query, except as arguments of map, max_by, min_by and \
         sort_by"
            .to_owned(),
    )
}

fn check_count(function: &Function, actual: usize) -> Result<(), Error> {
    let expected = function.parameters.len();
    if actual == expected || (function.is_variadic && actual > expected) {
        return Ok(());
    }

    let at_least = if function.is_variadic {
        "at least "
    } else {
        ""
    };
    let noun = if expected == 1 {
        "argument"
    } else {
        "arguments"
    };
    let name = function.name;
    Err(Error::Raised(format!(
        "Expected {at_least}{expected} {noun} for function {name}(), received {actual}"
    )))
}

fn check_type(name: &str, parameter: Parameter, value: &Value) -> Result<(), Error> {
    if parameter.is_empty() || parameter.contains(&Type::of(value)) {
        return Ok(());
    }

    let item_types: Vec<_> = parameter
        .iter()
        .filter_map(|accepted| accepted.item())
        .collect();
    let items = match value {
        Value::Array(items) if !item_types.is_empty() => items,
        _ => return Err(type_error(name, value, Type::of(value).name(), parameter)),
    };
    let item_type = items
        .first()
        .map(Type::of)
        .filter(|first| item_types.contains(first))
        .unwrap_or(item_types[0]);
    match items.iter().find(|item| Type::of(item) != item_type) {
        // If an array item has the wrong type, the library's message uses the Python type name
        // instead of the JMESPath one.
        Some(item) => Err(type_error(name, item, python::type_name(item), parameter)),
        None => Ok(()),
    }
}

fn type_error(function: &str, value: &Value, found: &str, expected: &[Type]) -> Error {
    let expected: Value = expected.iter().map(|accepted| accepted.name()).collect();
    Error::Raised(format!(
        "In function {function}(), invalid type for value: {}, expected one of: {}, received: \
         \"{found}\"",
        python::str(value),
        python::str(&expected)
    ))
}

fn average(call: &mut Call) -> Result<Value, Error> {
    match call.items(0) {
        [] => Ok(Value::Null),
        items => Number::Float(Number::sum(items).as_float() / items.len() as f64).into_value(),
    }
}

fn contains(call: &mut Call) -> Result<Value, Error> {
    match (&call.values[0], &call.values[1]) {
        (Value::Array(items), wanted) => {
            Ok(items.iter().any(|item| python::equal(wanted, item)).into())
        }
        (_, Value::String(part)) => Ok(call.text(0).contains(part).into()),
        (_, other) => Err(Error::Raised(format!(
            "'in <string>' requires string as left operand, not {}",
            python::type_name(other)
        ))),
    }
}

fn join(call: &mut Call) -> Result<Value, Error> {
    let separator = call.text(0);
    let parts: Vec<_> = call.items(1).iter().filter_map(Value::as_str).collect();
    call.evaluator
        .charge_for_text(separator.len().saturating_mul(parts.len()))?;
    Ok(parts.join(separator).into())
}

fn length(call: &mut Call) -> Result<Value, Error> {
    Ok(match &call.values[0] {
        Value::Array(items) => items.len().into(),
        Value::Object(members) => members.len().into(),
        _ => call.text(0).chars().count().into(),
    })
}

/// Implements `min`, `min_by`, `max`, and `max_by`. Finds the minimum if `comparison` is `Less`,
/// and the maximum otherwise. The first item wins a tie, and an empty list gives null.
fn extreme(call: &mut Call, comparison: Comparison) -> Result<Value, Error> {
    let better = if comparison == Comparison::Less {
        Ordering::Less
    } else {
        Ordering::Greater
    };
    let mut best: Option<(Value, &Value)> = None;
    for item in call.items(0) {
        let key = call.key(item, &[Type::Number, Type::String])?;
        let is_better = match &best {
            Some((best_key, _)) => python::order(&key, comparison, best_key)? == better,
            None => true,
        };
        if is_better {
            best = Some((key, item));
        }
    }
    Ok(best.map_or(Value::Null, |(_, item)| item.clone()))
}

fn merge(call: &mut Call) -> Result<Value, Error> {
    let mut merged = Map::new();
    for value in call.values {
        match value {
            Value::Object(members) => merged.extend(members.clone()),
            // Python's `dict.update` treats a list or string as a sequence of key-value pairs. The
            // keys could be non-strings, which JSON can't represent.
            Value::Array(_) | Value::String(_) => {
                return Err(Error::Unsupported(
                    "merging a list or a string in a --query".to_owned(),
                ));
            }
            _ => {
                return Err(Error::Raised(format!(
                    "'{}' object is not iterable",
                    python::type_name(value)
                )));
            }
        }
    }
    Ok(Value::Object(merged))
}

fn reverse(call: &mut Call) -> Result<Value, Error> {
    Ok(match &call.values[0] {
        Value::String(text) => text.chars().rev().collect::<String>().into(),
        _ => call.items(0).iter().rev().cloned().collect(),
    })
}

/// Implements `sort` and `sort_by` with a stable sort. Fails unless the sort keys are all strings
/// or all numbers.
fn sort(call: &mut Call) -> Result<Value, Error> {
    let items = call.items(0);
    let Some(first) = items.first() else {
        return Ok(Value::Array(Vec::new()));
    };
    let key_type = Type::of(&call.apply(first)?);
    let sortable = [Type::String, Type::Number];
    if !sortable.contains(&key_type) {
        return Err(type_error(call.name, first, key_type.name(), &sortable));
    }

    let mut keyed = Vec::new();
    for item in items {
        keyed.push((call.key(item, &[key_type])?, item));
    }
    keyed.sort_by(|(left, _), (right, _)| {
        python::order(left, Comparison::Less, right).unwrap_or(Ordering::Equal)
    });
    Ok(keyed.into_iter().map(|(_, item)| item.clone()).collect())
}

fn to_array(call: &mut Call) -> Result<Value, Error> {
    let value = call.values[0].clone();
    Ok(if value.is_array() {
        value
    } else {
        Value::Array(vec![value])
    })
}

fn to_number(call: &mut Call) -> Result<Value, Error> {
    match &call.values[0] {
        Value::Number(number) => Ok(number.clone().into()),
        Value::String(text) => python::parse_number(text),
        _ => Ok(Value::Null),
    }
}

fn to_string(call: &mut Call) -> Result<Value, Error> {
    let value = &call.values[0];
    Ok(if value.is_string() {
        value.clone()
    } else {
        python::json(value).into()
    })
}
