//! How the items of `$@` or an array are joined.
//!
//! With the default `IFS`, the separator is always a space. Otherwise, it depends on the version of
//! Bash, where the word appears, and which operator produced the list.

use brush_parser::word::Parameter;

use super::{Expander, Halt, Segment};
use crate::shell::bash::{
    Version,
    parser::parameters::{Action, Expression, Operator},
};

/// Where the word that's being expanded appears.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Position {
    Argument,
    Assignment,
    /// The value in a command such as `local name=value`. Bash 5.2 treats it as an assignment.
    Bash4Declaration,
    HereDocument,
}

/// The kind of expansion that produced a list.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    /// `$@` or `$*`, unchanged.
    Arguments,
    /// An array's elements, unchanged.
    Array,
    Keys,
    /// An array's elements after slicing, replacement, or a change of case.
    EditedArray,
    /// Either kind of list after removing a prefix or suffix.
    Trimmed,
    OtherOperator,
}

impl Origin {
    pub(super) fn of(expression: &Expression) -> Self {
        match expression {
            Expression::Conditional(_, it) if it.action == Action::UseAlternative => {
                Self::OtherOperator
            }
            Expression::Plain((parameter, _)) | Expression::Conditional((parameter, _), _) => {
                match parameter {
                    Parameter::Special(_) => Self::Arguments,
                    _ => Self::Array,
                }
            }
            Expression::Modified((parameter, _), operator) => match (parameter, operator) {
                (_, Operator::RemovePrefix(..) | Operator::RemoveSuffix(..)) => Self::Trimmed,
                (Parameter::Special(_), _) | (_, Operator::Transform(_)) => Self::OtherOperator,
                _ => Self::EditedArray,
            },
            Expression::Keys { .. } => Self::Keys,
            Expression::Length(_) | Expression::Names { .. } => Self::OtherOperator,
        }
    }
}

pub(super) struct List {
    pub items: Vec<String>,
    /// Whether the expansion uses `*` instead of `@`.
    pub is_joined: bool,
    pub quoted: bool,
    pub origin: Origin,
}

impl Expander<'_, '_> {
    pub(super) fn push_list(&self, list: List, segments: &mut Vec<Segment>) -> Result<(), Halt> {
        let separators = self.shell.field_separators(self.context);
        let has_custom_separator = list.items.len() > 1 && !separators.starts_with(' ');
        let joiner: String = if has_custom_separator && self.joins_with_ifs(&list)? {
            separators.chars().take(1).collect()
        } else {
            " ".to_owned()
        };

        let List { items, quoted, .. } = list;
        if list.is_joined && quoted {
            segments.push(Segment::literal(items.join(&joiner)));
            return Ok(());
        }
        if items.is_empty() {
            segments.push(Segment::EmptyList);
        }
        for (index, item) in items.into_iter().enumerate() {
            if index > 0 {
                let joiner = joiner.clone();
                segments.push(Segment::FieldBreak { quoted, joiner });
            }
            segments.push(Segment::substituted(item, quoted));
        }
        Ok(())
    }

    /// Shows a notice where Bash would merge the items in an expansion such as `${1+$@}`.
    pub(super) fn check_lists_in_operand(&mut self, operand: &[Segment]) {
        let separators = self.shell.field_separators(self.context);
        let is_merged = |segment: &Segment| match (segment, self.version()) {
            (Segment::FieldBreak { .. }, Version::V4_2) => separators.is_empty(),
            (Segment::FieldBreak { quoted: false, .. }, Version::V5_2) => {
                self.position == Position::Argument && separators.starts_with(|first| first != ' ')
            }
            _ => false,
        };
        if operand.iter().any(is_merged) {
            self.warn("a list inside ${…} after changing IFS");
        }
    }

    /// Returns `true` if the first character of `IFS` goes between the items, and `false` if a
    /// space does. Fails where Bash 4.2 would also split or merge the items incorrectly.
    fn joins_with_ifs(&self, list: &List) -> Result<bool, Halt> {
        let version = self.version();
        let List {
            is_joined, quoted, ..
        } = *list;
        if is_joined
            && !quoted
            && self.has_no_separators()
            && list.items.iter().any(String::is_empty)
        {
            version.reject_if_4_2("empty items in an unquoted $* while IFS is empty")?;
        }

        Ok(match (self.position, list.origin) {
            (Position::Bash4Declaration, _) => true,
            (Position::HereDocument, Origin::Array) => is_joined,
            (Position::HereDocument, Origin::Keys) => is_joined && version == Version::V4_2,
            (Position::HereDocument, _) => false,
            (Position::Argument, Origin::EditedArray) if !quoted => {
                version
                    .reject_if_4_2("an unquoted slice or edit of an array after changing IFS")?;
                is_joined
            }
            (Position::Argument, _) | (_, Origin::Arguments) => is_joined,
            (Position::Assignment, Origin::Keys) if !quoted => is_joined,
            (Position::Assignment, origin) if is_joined => {
                if !quoted && origin != Origin::OtherOperator {
                    version.reject_if_4_2("assigning an unquoted ${name[*]} after changing IFS")?;
                }
                true
            }
            (Position::Assignment, Origin::Array) => false,
            (Position::Assignment, origin) => {
                version == Version::V5_2 && (quoted || origin == Origin::Trimmed)
            }
        })
    }
}
