//! `--query`: JMESPath as the AWS CLI evaluates it (`docs/reference/jmespath.md`).
//!
//! The AWS CLI uses Python's `jmespath` library, whose syntax, results, and error messages differ
//! in places from the JMESPath specification. This module follows the library, because that's the
//! behavior that scripts depend on.

mod evaluator;
mod fields;
mod functions;
mod lexer;
mod parser;
mod python;
#[cfg(test)]
mod tests;

use serde_json::Value;

pub(super) use self::python::format_float;
use self::{evaluator::Evaluator, parser::Node};
use super::failure::Failure;

/// The maximum length of a `--query` expression, in bytes.
const LENGTH_MAX: usize = 32_768;

/// The maximum nesting depth of an expression or result. The limit prevents stack overflows.
const DEPTH_MAX: usize = 128;

/// A parsed `--query` expression.
pub(super) struct Query {
    root: Node,
}

#[derive(Debug, PartialEq, Eq)]
enum Error {
    /// An error that Python's `jmespath` library also raises. Holds the exception's message.
    Raised(String),
    /// The Python library supports the expression, but the simulator doesn't. The string names the
    /// missing feature as a noun phrase, for use in the notice.
    Unsupported(String),
}

impl Error {
    fn too_deep() -> Self {
        Self::Unsupported(format!(
            "a --query that's nested more than {DEPTH_MAX} levels deep"
        ))
    }

    fn too_much_data() -> Self {
        Self::Unsupported("a --query that produces this much data".to_owned())
    }

    fn number_out_of_range() -> Self {
        Self::Unsupported("NaN, infinity or integers over 64 bits in a --query".to_owned())
    }
}

impl Query {
    /// Parses an expression. As in the AWS CLI, unknown functions and invalid arguments aren't
    /// detected until the expression is evaluated.
    pub(super) fn new(text: &str) -> Result<Self, Failure> {
        if text.len() > LENGTH_MAX {
            return Err(Failure::NotSimulated(format!(
                "a --query longer than {LENGTH_MAX} bytes"
            )));
        }
        match parser::parse(text) {
            Ok(root) => Ok(Self { root }),
            Err(Error::Raised(message)) => Err(Failure::Value(format!(
                "Bad value for --query {text}: {message}"
            ))),
            Err(Error::Unsupported(feature)) => Err(Failure::NotSimulated(feature)),
        }
    }

    /// Fails if the expression reads a field that real AWS returns but the simulator omits, since
    /// the result would be a misleading null. Each entry in `omitted` is a path of member names.
    pub(crate) fn check_fields(&self, omitted: &[Vec<&str>]) -> Result<(), Failure> {
        match fields::first_read(&self.root, omitted)? {
            Some(name) => Err(Failure::NotSimulated(format!(
                "the {name} field that this --query reads"
            ))),
            None => Ok(()),
        }
    }

    pub(super) fn search(&self, response: &Value) -> Result<Value, Failure> {
        Ok(Evaluator::search(&self.root, response)?)
    }
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        match error {
            Error::Raised(message) => Self::other(message),
            Error::Unsupported(feature) => Self::NotSimulated(feature),
        }
    }
}
