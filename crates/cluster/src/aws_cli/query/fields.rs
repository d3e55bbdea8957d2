//! Checks, before a request is sent, whether a JMESPath expression could read certain response
//! fields.
//!
//! The analysis tracks which parts of the response each subexpression could return. It treats a
//! list the same as its items and assumes that every branch is taken, so the result doesn't depend
//! on the data.

use std::collections::BTreeSet;

use super::{Error, parser::Node};

/// The work limit for one analysis, measured roughly in [`Origin`]s visited. A limit is needed
/// because nested multi-select hashes can make the number of origins grow exponentially.
const BUDGET: usize = 200_000;

/// A part of the response that could appear in a subexpression's result.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Origin<'a> {
    /// The location of this part, as a path of member names from the root of the response.
    path: &'a [&'a str],
    /// The object keys that this part is now nested under because of multi-select hashes, innermost
    /// first. For example, `{a: {b: @}}` gives `["b", "a"]`.
    keys: Vec<&'a str>,
}

type Origins<'a> = BTreeSet<Origin<'a>>;

struct Analysis<'a> {
    fields: &'a [Vec<&'a str>],
    found: Option<&'a str>,
    budget: usize,
}

/// Returns the name of the first field that the expression `root` reads from among `fields`, if
/// any. Each field is a path of member names, starting at the response's root.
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
    /// Returns the parts of the response that `node` could produce from `input`. Sets `self.found`
    /// if `node` reads one of `self.fields`.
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

    /// Selects the member `name` from each origin in `input`, or all members if `name` is `None`.
    /// Origins that can't lead to one of `self.fields` are dropped.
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
