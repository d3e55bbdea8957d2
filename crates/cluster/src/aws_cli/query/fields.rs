//! Determines whether an expression reads certain fields of a response, without having the
//! response.
//!
//! The analysis follows the expression through the structure of the response. Lists are transparent
//! and every branch counts as taken, so the result doesn't depend on the data.

use std::collections::BTreeSet;

use super::{Error, parser::Node};

/// How many origins one analysis may handle. Nested multi-select hashes can multiply them.
const BUDGET: usize = 200_000;

/// A part of the response that a value may contain.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Origin<'a> {
    /// The member names that lead from the top of the response to the part.
    path: &'a [&'a str],
    /// The keys of the multi-select hashes that the part is wrapped in, innermost first.
    keys: Vec<&'a str>,
}

type Origins<'a> = BTreeSet<Origin<'a>>;

struct Analysis<'a> {
    fields: &'a [Vec<&'a str>],
    found: Option<&'a str>,
    budget: usize,
}

/// Returns the name of the first of `fields` that the expression reads. Each field is a path of
/// member names.
pub(super) fn first_read<'a>(
    root: &'a Node,
    fields: &'a [Vec<&'a str>],
) -> Result<Option<&'a str>, Error> {
    if fields.is_empty() {
        return Ok(None);
    }
    let mut analysis = Analysis {
        fields,
        found: None,
        budget: BUDGET,
    };
    let whole_response = Origin {
        path: &[],
        keys: Vec::new(),
    };
    analysis.visit(root, &Origins::from([whole_response]))?;
    Ok(analysis.found)
}

impl<'a> Analysis<'a> {
    /// Returns the origins of a node's result, given the origins of its input.
    fn visit(&mut self, node: &'a Node, input: &Origins<'a>) -> Result<Origins<'a>, Error> {
        let cost = input.iter().map(|origin| 1 + origin.keys.len()).sum();
        self.budget = self
            .budget
            .checked_sub(cost)
            .ok_or_else(Error::too_much_data)?;

        match node {
            Node::Current | Node::Index(_) | Node::Slice(_) | Node::Flatten => Ok(input.clone()),
            Node::Literal(_) => Ok(Origins::new()),
            Node::Field(name) => Ok(self.members(input, Some(name))),
            Node::Values => Ok(self.members(input, None)),
            Node::Project { condition, each } => {
                self.visit_all(condition.as_deref(), input)?;
                self.visit(each, input)
            }
            Node::Chain(steps) => steps
                .iter()
                .try_fold(input.clone(), |current, step| self.visit(step, &current)),
            Node::List(nodes) | Node::Or(nodes) | Node::And(nodes) => self.visit_all(nodes, input),
            Node::Object(members) => {
                let mut result = Origins::new();
                for (key, member) in members {
                    for mut origin in self.visit(member, input)? {
                        origin.keys.push(key);
                        result.insert(origin);
                    }
                }
                Ok(result)
            }
            Node::Not(operand) | Node::Reference(operand) => {
                self.visit(operand, input)?;
                Ok(Origins::new())
            }
            Node::Compare(first, rest) => {
                self.visit(first, input)?;
                self.visit_all(rest.iter().map(|(_, operand)| operand), input)?;
                Ok(Origins::new())
            }
            Node::Call(name, arguments) => self.call(name, arguments, input),
        }
    }

    fn visit_all(
        &mut self,
        nodes: impl IntoIterator<Item = &'a Node>,
        input: &Origins<'a>,
    ) -> Result<Origins<'a>, Error> {
        let mut result = Origins::new();
        for node in nodes {
            result.extend(self.visit(node, input)?);
        }
        Ok(result)
    }

    fn call(
        &mut self,
        name: &str,
        arguments: &'a [Node],
        input: &Origins<'a>,
    ) -> Result<Origins<'a>, Error> {
        let values = self.visit_all(
            arguments
                .iter()
                .filter(|node| !matches!(node, Node::Reference(_))),
            input,
        )?;
        let references = arguments.iter().filter_map(|node| match node {
            Node::Reference(expression) => Some(&**expression),
            _ => None,
        });
        let mapped = self.visit_all(references, &values)?;
        Ok(match name {
            "map" => mapped,
            "values" => self.members(&values, None),
            _ => values,
        })
    }

    /// Steps into the member called `name`, or into every member if it's `None`. Only the paths
    /// toward `self.fields` are followed.
    fn members(&mut self, input: &Origins<'a>, name: Option<&str>) -> Origins<'a> {
        let is_selected = |member: &str| name.is_none_or(|name| name == member);
        let mut result = Origins::new();
        for Origin { path, keys } in input {
            if let Some((outermost, inner)) = keys.split_last() {
                if is_selected(outermost) {
                    result.insert(Origin {
                        path,
                        keys: inner.to_vec(),
                    });
                }
                continue;
            }
            for field in self.fields {
                match field.strip_prefix(*path) {
                    Some([last]) if name == Some(*last) => self.found = self.found.or(Some(*last)),
                    Some([next, _, ..]) if is_selected(next) => {
                        result.insert(Origin {
                            path: &field[..=path.len()],
                            keys: Vec::new(),
                        });
                    }
                    _ => {}
                }
            }
        }
        result
    }
}
