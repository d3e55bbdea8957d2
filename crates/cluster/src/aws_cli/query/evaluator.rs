//! Evaluates a parsed JMESPath expression within a budget, so that no query can exhaust time or
//! memory.

use std::borrow::Cow;

use serde_json::{Map, Value};

use super::{DEPTH_MAX, Error, functions, lexer::Comparison, parser::Node, python};

/// The minimum work budget for evaluating a query. Evaluating a node costs one unit, as does
/// copying or comparing a value.
const BASE_BUDGET: usize = 500_000;

/// Scales the work budget with the response's size. In addition to [`BASE_BUDGET`], a query can do
/// as much work as it would take to copy the whole response this many times.
const RESPONSE_COPIES: usize = 64;

/// The number of bytes of text per unit of work charged to the query's budget.
const BYTES_PER_UNIT: usize = 32;

/// The number of nesting levels per extra unit of work charged for a value. Deeper values cost more
/// because they're printed with more indentation.
const LEVELS_PER_UNIT: usize = 8;

/// The maximum recursion depth. It's twice [`DEPTH_MAX`] because one level of an expression, such
/// as a projection, can parse to two nested nodes.
const RECURSION_MAX: usize = 2 * DEPTH_MAX;

/// Evaluates one query, enforcing the work budget and the recursion limit.
pub(super) struct Evaluator {
    /// The remaining work budget. Evaluating a node costs one unit.
    budget: usize,
    /// The current recursion depth, in nested nodes.
    depth: usize,
}

impl Evaluator {
    /// Evaluates a whole expression, with a budget that grows with the size of the response.
    pub(super) fn search(root: &Node, response: &Value) -> Result<Value, Error> {
        let budget = cost(response, 0)?
            .saturating_mul(RESPONSE_COPIES)
            .saturating_add(BASE_BUDGET);
        Self { budget, depth: 0 }.evaluate_owned(root, response)
    }

    /// Evaluates a node, borrowing the result from the input or the expression where possible.
    fn evaluate<'a>(&mut self, node: &'a Node, input: &'a Value) -> Result<Cow<'a, Value>, Error> {
        self.spend(1)?;
        if self.depth == RECURSION_MAX {
            return Err(Error::too_deep());
        }
        self.depth += 1;
        let result = self.dispatch(node, input);
        self.depth -= 1;
        result
    }

    fn dispatch<'a>(&mut self, node: &'a Node, input: &'a Value) -> Result<Cow<'a, Value>, Error> {
        let built = match (node, input) {
            (Node::Current, _) => return Ok(Cow::Borrowed(input)),
            (Node::Literal(value), _) => return Ok(Cow::Borrowed(value)),
            (Node::Field(name), _) => {
                self.charge_for_text(name.len())?;
                return Ok(Cow::Borrowed(&input[name]));
            }
            (Node::Index(index), Value::Array(items)) => {
                return Ok(Cow::Borrowed(item_at(items, *index)));
            }
            (Node::Chain(steps), _) => return self.chain(steps, input),
            (Node::Or(operands), _) => return self.first_where(operands, input, is_truthy),
            (Node::And(operands), _) => {
                return self.first_where(operands, input, |value| !is_truthy(value));
            }
            (Node::Not(operand), _) => self
                .evaluate(operand, input)
                .map(|value| Value::Bool(!is_truthy(&value))),
            (Node::Compare(first, rest), _) => return self.comparisons(first, rest, input),
            (Node::Call(name, arguments), _) => functions::call(self, name, arguments, input),
            (Node::Reference(_), _) => Err(functions::misplaced_reference()),
            (_, Value::Null) => Ok(Value::Null),
            (Node::List(items), _) => items
                .iter()
                .map(|item| self.evaluate_owned(item, input))
                .collect(),
            (Node::Object(members), _) => self.object(members, input),
            (Node::Slice(bounds), Value::Array(items)) => self.slice(items, *bounds),
            (Node::Flatten, Value::Array(items)) => self.flatten(items),
            (Node::Values, Value::Object(members)) => self.copy_all(members.values()),
            (Node::Project { condition, each }, Value::Array(items)) => {
                self.project(items, condition.as_deref(), each)
            }
            (
                Node::Index(_)
                | Node::Slice(_)
                | Node::Flatten
                | Node::Values
                | Node::Project { .. },
                _,
            ) => Ok(Value::Null),
        };
        built.map(Cow::Owned)
    }

    /// Evaluates a node to an owned value, deducting the cost of copying it from the work budget.
    pub(crate) fn evaluate_owned(&mut self, node: &Node, input: &Value) -> Result<Value, Error> {
        let result = self.evaluate(node, input)?;
        self.charge_for(&result)?;
        Ok(result.into_owned())
    }

    /// Deducts the cost of copying or comparing `value` from the work budget.
    fn charge_for(&mut self, value: &Value) -> Result<(), Error> {
        self.spend(cost(value, 0)?)
    }

    /// Deducts the cost of building or hashing a string from the work budget. `bytes` is the
    /// string's length.
    pub(crate) fn charge_for_text(&mut self, bytes: usize) -> Result<(), Error> {
        self.spend(bytes / BYTES_PER_UNIT)
    }

    fn spend(&mut self, units: usize) -> Result<(), Error> {
        self.budget = self
            .budget
            .checked_sub(units)
            .ok_or_else(Error::too_much_data)?;
        Ok(())
    }

    fn chain<'a>(&mut self, steps: &'a [Node], input: &'a Value) -> Result<Cow<'a, Value>, Error> {
        let mut current = Cow::Borrowed(input);
        for step in steps {
            current = match current {
                Cow::Borrowed(value) => self.evaluate(step, value)?,
                Cow::Owned(value) => Cow::Owned(self.evaluate_owned(step, &value)?),
            };
        }
        Ok(current)
    }

    /// Evaluates `operands` in order and returns the first result that passes `test`, or the last
    /// result if none does. This implements `||` and `&&`.
    fn first_where<'a>(
        &mut self,
        operands: &'a [Node],
        input: &'a Value,
        test: fn(&Value) -> bool,
    ) -> Result<Cow<'a, Value>, Error> {
        let mut result = Cow::Owned(Value::Null);
        for operand in operands {
            result = self.evaluate(operand, input)?;
            if test(&result) {
                break;
            }
        }
        Ok(result)
    }

    fn comparisons<'a>(
        &mut self,
        first: &'a Node,
        rest: &[(Comparison, Node)],
        input: &'a Value,
    ) -> Result<Cow<'a, Value>, Error> {
        let mut left = self.evaluate(first, input)?;
        for (comparison, right) in rest {
            let right = self.evaluate(right, input)?;
            // A comparison never does more work than one pass over the smaller operand, so it's
            // enough to charge for just one of the two.
            self.charge_for(&right)?;
            left = Cow::Owned(compare(&left, *comparison, &right)?);
        }
        Ok(left)
    }

    fn object(&mut self, members: &[(String, Node)], input: &Value) -> Result<Value, Error> {
        let mut object = Map::new();
        for (name, node) in members {
            self.charge_for_text(name.len())?;
            object.insert(name.clone(), self.evaluate_owned(node, input)?);
        }
        Ok(Value::Object(object))
    }

    fn project(
        &mut self,
        items: &[Value],
        condition: Option<&Node>,
        each: &Node,
    ) -> Result<Value, Error> {
        let mut results = Vec::new();
        for item in items {
            if let Some(condition) = condition
                && !is_truthy(&*self.evaluate(condition, item)?)
            {
                continue;
            }
            let result = self.evaluate_owned(each, item)?;
            if !result.is_null() {
                results.push(result);
            }
        }
        Ok(Value::Array(results))
    }

    fn flatten(&mut self, items: &[Value]) -> Result<Value, Error> {
        self.spend(items.len())?;
        self.copy_all(items.iter().flat_map(|item| {
            item.as_array()
                .map_or(std::slice::from_ref(item), Vec::as_slice)
        }))
    }

    fn slice(
        &mut self,
        items: &[Value],
        [start, stop, step]: [Option<i64>; 3],
    ) -> Result<Value, Error> {
        let step = step.unwrap_or(1);
        if step == 0 {
            return Err(Error::Raised("slice step cannot be zero".to_owned()));
        }

        let stride = usize::try_from(step.unsigned_abs()).unwrap_or(usize::MAX);
        let length = items.len() as i64;
        // With a negative step, `start` is the inclusive upper bound and `stop` is the exclusive
        // lower bound. Adding 1 to each turns them into an ordinary half-open range.
        let shift = if step < 0 { 1 } else { 0 };
        let position = |bound: i64| {
            let index = if bound < 0 { bound + length } else { bound };
            index.saturating_add(shift).clamp(0, length) as usize
        };
        let low = if step < 0 { stop } else { start };
        let high = if step < 0 { start } else { stop };
        let range = items
            .get(low.map_or(0, position)..high.map_or(items.len(), position))
            .unwrap_or_default();

        if step < 0 {
            self.copy_all(range.iter().rev().step_by(stride))
        } else {
            self.copy_all(range.iter().step_by(stride))
        }
    }

    fn copy_all<'a>(&mut self, values: impl Iterator<Item = &'a Value>) -> Result<Value, Error> {
        values
            .map(|value| self.charge_for(value).map(|()| value.clone()))
            .collect()
    }
}

fn compare(left: &Value, comparison: Comparison, right: &Value) -> Result<Value, Error> {
    // In Python, `True == 1`, but the jmespath library treats a Boolean and a number as unequal
    // unless they're nested in a list or object.
    let is_equal = || left.is_boolean() == right.is_boolean() && python::equal(left, right);
    let is_ordered = |value: &Value| value.is_number() || value.is_string();
    let order = || python::order(left, comparison, right);
    Ok(Value::Bool(match comparison {
        Comparison::Equal => is_equal(),
        Comparison::NotEqual => !is_equal(),
        _ if !is_ordered(left) || !is_ordered(right) => return Ok(Value::Null),
        Comparison::Less => order()?.is_lt(),
        Comparison::LessOrEqual => order()?.is_le(),
        Comparison::Greater => order()?.is_gt(),
        Comparison::GreaterOrEqual => order()?.is_ge(),
    }))
}

/// Returns the item at `index`, or null if it's out of range. A negative index counts from the end.
fn item_at(items: &[Value], index: i64) -> &Value {
    let index = if index < 0 {
        index + items.len() as i64
    } else {
        index
    };
    usize::try_from(index)
        .ok()
        .and_then(|index| items.get(index))
        .unwrap_or(&Value::Null)
}

/// Returns `true` if JMESPath considers `value` truthy. Unlike in Python, zero is truthy.
fn is_truthy(value: &Value) -> bool {
    match value {
        Value::Null => false,
        Value::Bool(boolean) => *boolean,
        Value::Number(_) => true,
        Value::String(text) => !text.is_empty(),
        Value::Array(items) => !items.is_empty(),
        Value::Object(members) => !members.is_empty(),
    }
}

/// Returns the work needed to copy or compare `value`, in budget units. `depth` is the value's own
/// nesting level. Fails if any part of `value` is nested deeper than `DEPTH_MAX`.
fn cost(value: &Value, depth: usize) -> Result<usize, Error> {
    if depth > DEPTH_MAX {
        return Err(Error::too_deep());
    }
    let contents = match value {
        Value::String(text) => text.len() / BYTES_PER_UNIT,
        Value::Array(items) => items
            .iter()
            .map(|item| cost(item, depth + 1))
            .sum::<Result<_, _>>()?,
        Value::Object(members) => members
            .iter()
            .map(|(name, member)| Ok(1 + name.len() / BYTES_PER_UNIT + cost(member, depth + 1)?))
            .sum::<Result<_, _>>()?,
        _ => 0,
    };
    Ok(1 + depth / LEVELS_PER_UNIT + contents)
}
