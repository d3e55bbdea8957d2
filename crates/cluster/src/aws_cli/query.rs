//! `--query`: a JMESPath expression, by the library `jmespath`. This file adds what the Python library does
//! differently, and bounds for what a person can type.

use jmespath::{ErrorReason, Expression, JmespathError, RuntimeError, ast::Ast};
use serde_json::{Map, Value};

use super::failure::Failure;
use crate::{inferred, inferred::fill};

/// Operators and opening brackets of an expression at most. The library calls itself for each.
const OPERATORS_MAX: usize = 64;

/// How many times larger than the reply a result may become. Each `[@, @]` doubles it.
const GROWTH_MAX: u64 = 1_000;

/// An expression that was read.
pub(super) struct Query {
    expression: Expression<'static>,
    /// The names of each `{...}` in it, in their order.
    orders: Vec<Vec<String>>,
}

impl Query {
    pub fn new(text: &str) -> Result<Self, Failure> {
        let too_large = || Failure::NotSimulated("room for a --query of this size".to_owned());
        if text.matches(['(', '[', '{', '!', '.', '|', '&', '*', '=', '<', '>']).count() > OPERATORS_MAX {
            return Err(too_large());
        }
        let expression = jmespath::compile(&with_quoted_literals(text)).map_err(|error| unreadable(text, &error))?;
        let mut orders = Vec::new();
        match survey(expression.as_ast(), &mut orders) {
            0..=GROWTH_MAX => Ok(Self { expression, orders }),
            _ => Err(too_large()),
        }
    }

    /// Returns the result for a reply.
    pub fn search(&self, reply: &Value) -> Result<Value, Failure> {
        let found = self.expression.search(reply).map_err(|error| match error.reason {
            ErrorReason::Runtime(RuntimeError::UnknownFunction(name)) => {
                Failure::other(format!("Unknown function: {name}()"))
            }
            reason => Failure::other(fill(inferred::AWS_QUERY_FAILED, &[("why", &reason.to_string())])),
        })?;
        let mut orders = self.orders.clone();
        collect_orders(reply, &mut orders);
        Ok(ordered(serde_json::to_value(&*found).unwrap_or_default(), &orders))
    }
}

fn unreadable(text: &str, error: &JmespathError) -> Failure {
    let is_cut = error.reason.to_string().contains("Eof");
    let (why, column) = match is_cut {
        true => ("Invalid jmespath expression: Incomplete expression:".to_owned(), text.chars().count()),
        false => (fill(inferred::AWS_QUERY_WRONG, &[("column", &error.column.to_string())]), error.column),
    };
    Failure::Value(format!("Bad value for --query {text}: {why}\n\"{text}\"\n {}^", " ".repeat(column)))
}

/// Puts quotes into each literal that is no JSON, such as `` `ACTIVE` ``. Scripts rely on this older form.
fn with_quoted_literals(text: &str) -> String {
    let (mut done, mut rest) = (String::new(), text);
    while let Some(start) = rest.find(['`', '\'', '"']) {
        let (before, from) = rest.split_at(start);
        let (quote, behind) = from.split_at(1);
        let Some((inside, after)) = behind.split_once(quote) else { break };
        let is_bare = quote == "`" && serde_json::from_str::<Value>(inside).is_err();
        let inside = if is_bare { Value::from(inside.trim_start()).to_string() } else { inside.to_owned() };
        done.extend([before, quote, &inside, quote]);
        rest = after;
    }
    done + rest
}

/// Collects the names of each `{...}`, and returns how many times larger than its input the result can be.
fn survey(ast: &Ast, orders: &mut Vec<Vec<String>>) -> u64 {
    match ast {
        Ast::Subexpr { lhs, rhs, .. } | Ast::Projection { lhs, rhs, .. } => {
            survey(lhs, orders).saturating_mul(survey(rhs, orders))
        }
        Ast::Comparison { lhs, rhs, .. }
        | Ast::And { lhs, rhs, .. }
        | Ast::Or { lhs, rhs, .. }
        | Ast::Condition { predicate: lhs, then: rhs, .. } => survey(lhs, orders).max(survey(rhs, orders)),
        Ast::Expref { ast: node, .. }
        | Ast::Flatten { node, .. }
        | Ast::Not { node, .. }
        | Ast::ObjectValues { node, .. } => survey(node, orders),
        // `to_string` doubles the backslashes of a text. `join` repeats one argument for each item of the other.
        Ast::Function { name, args, .. } => {
            args.iter().fold(if name == "join" { 20 } else { 2 }, |all, one| survey(one, orders).saturating_mul(all))
        }
        Ast::MultiList { elements, .. } => elements.iter().fold(1, |all, one| survey(one, orders).saturating_add(all)),
        Ast::MultiHash { elements, .. } => {
            orders.push(elements.iter().map(|pair| pair.key.clone()).collect());
            elements.iter().fold(1, |all, pair| survey(&pair.value, orders).saturating_add(all))
        }
        // The library adds the step without a check for an overflow.
        Ast::Slice { step, .. } if u64::from(step.unsigned_abs()) > GROWTH_MAX => u64::MAX,
        // `map` repeats its expression for each item of a literal.
        Ast::Literal { value, .. } => {
            let text = value.to_string();
            (1 + text.matches(',').count() + text.len() / 64) as u64
        }
        Ast::Slice { .. } | Ast::Identity { .. } | Ast::Field { .. } | Ast::Index { .. } => 1,
    }
}

fn collect_orders(value: &Value, orders: &mut Vec<Vec<String>>) {
    match value {
        Value::Array(items) => items.iter().for_each(|item| collect_orders(item, orders)),
        Value::Object(members) => {
            orders.push(members.keys().cloned().collect());
            members.values().for_each(|member| collect_orders(member, orders));
        }
        _ => {}
    }
}

/// The library sorts the members of an object. This gives them the order that they have in the query or in the reply.
fn ordered(value: Value, orders: &[Vec<String>]) -> Value {
    match value {
        Value::Array(items) => items.into_iter().map(|item| ordered(item, orders)).collect(),
        Value::Object(members) => {
            let order = orders
                .iter()
                .find(|order| order.len() == members.len() && order.iter().all(|key| members.contains_key(key)));
            let mut members: Vec<_> = members.into_iter().map(|(key, member)| (key, ordered(member, orders))).collect();
            members.sort_by_key(|(key, _)| order.and_then(|order| order.iter().position(|other| other == key)));
            members.into_iter().collect::<Map<_, _>>().into()
        }
        other => other,
    }
}
