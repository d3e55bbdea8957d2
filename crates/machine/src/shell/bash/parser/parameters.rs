//! Parses `$name` and the contents of `${...}`.

use brush_parser::word::{Parameter, SpecialParameter, SubstringMatchKind};

use super::{
    super::variables::{is_identifier, is_identifier_char},
    scanner::{split_at_close, units},
};
use crate::shell::pattern::MatchLength;

/// A parameter, and whether it's indirect.
pub(crate) type Subject = (Parameter, bool);

pub(crate) enum Expression<'a> {
    Plain(Subject),
    Conditional(Subject, Conditional<'a>),
    Modified(Subject, Operator<'a>),
    /// `${#name}`.
    Length(Parameter),
    /// `${!name[@]}`. `is_joined` is set for the form with `*`.
    Keys {
        name: &'a str,
        is_joined: bool,
    },
    /// `${!prefix@}`. `is_joined` is set for the form with `*`.
    Names {
        prefix: &'a str,
        is_joined: bool,
    },
}

impl Expression<'_> {
    /// Returns `true` if this could expand to a list, as `$@` does.
    pub(crate) fn could_be_list(&self) -> bool {
        match self {
            Self::Plain(subject) | Self::Conditional(subject, _) | Self::Modified(subject, _) => {
                let (parameter, is_indirect) = subject;
                *is_indirect
                    || matches!(
                        parameter,
                        Parameter::NamedWithAllIndices { .. }
                            | Parameter::Special(SpecialParameter::AllPositionalParameters { .. })
                    )
            }
            Self::Length(_) => false,
            Self::Keys { .. } | Self::Names { .. } => true,
        }
    }

    /// Returns the unexpanded words that follow the operator.
    pub(crate) fn operands(&self) -> Vec<&str> {
        match self {
            Self::Conditional(_, conditional) => vec![conditional.word],
            Self::Modified(_, operator) => match *operator {
                Operator::RemovePrefix(pattern, _)
                | Operator::RemoveSuffix(pattern, _)
                | Operator::Uppercase(pattern, _)
                | Operator::Lowercase(pattern, _) => vec![pattern],
                Operator::Replace {
                    pattern,
                    replacement,
                    ..
                } => vec![pattern, replacement],
                Operator::Slice { offset, length } => [offset].into_iter().chain(length).collect(),
                Operator::Transform(_) | Operator::ToggleCase => Vec::new(),
            },
            _ => Vec::new(),
        }
    }
}

/// An operator such as `:-word`, which depends on whether the parameter is set.
pub(crate) struct Conditional<'a> {
    pub action: Action,
    /// Whether an empty value counts as unset, as it does when the operator has a colon.
    pub includes_empty: bool,
    pub word: &'a str,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Action {
    UseDefault,
    AssignDefault,
    UseAlternative,
    Fail,
}

/// An operator that derives a new value from a parameter.
pub(crate) enum Operator<'a> {
    RemovePrefix(&'a str, MatchLength),
    RemoveSuffix(&'a str, MatchLength),
    /// Holds a pattern and the number of characters to consider.
    Uppercase(&'a str, usize),
    /// Holds a pattern and the number of characters to consider.
    Lowercase(&'a str, usize),
    Replace {
        pattern: &'a str,
        replacement: &'a str,
        kind: SubstringMatchKind,
    },
    Slice {
        offset: &'a str,
        length: Option<&'a str>,
    },
    /// The text after `@`, as in `${name@Q}`.
    Transform(&'a str),
    /// `${name~}`, which Bash accepts but doesn't document.
    ToggleCase,
}

/// Parses the text between `${` and `}`. Returns `None` for a bad substitution.
pub(super) fn parse(text: &str) -> Option<Expression<'_>> {
    if let Some(parameter) = text.strip_prefix('#').and_then(parse_reference) {
        return Some(Expression::Length(parameter));
    }
    if let Some(rest) = text.strip_prefix('!')
        && rest.starts_with(|c| is_identifier_char(c) || "#?@*".contains(c))
    {
        return parse_listing(rest).or_else(|| parse_operation(rest, true));
    }
    parse_operation(text, false)
}

/// Parses the parameter after a `$` that has no braces. Also returns its length.
pub(super) fn parse_unbraced(text: &str) -> Option<(Expression<'_>, usize)> {
    let is_positional = text.starts_with(|c: char| c.is_ascii_digit());
    let length = if is_positional { 1 } else { name_length(text) };
    Some((
        Expression::Plain((parse_name(&text[..length])?, false)),
        length,
    ))
}

/// Parses a parameter that has no operator, such as `1`, `name`, or `name[index]`.
pub(crate) fn parse_reference(text: &str) -> Option<Parameter> {
    let (parameter, rest) = split_parameter(text)?;
    rest.is_empty().then_some(parameter)
}

fn parse_listing(text: &str) -> Option<Expression<'_>> {
    if let Some(name) = text.strip_suffix("[@]").or(text.strip_suffix("[*]")) {
        let is_joined = text.contains('*');
        return is_identifier(name).then_some(Expression::Keys { name, is_joined });
    }
    let prefix = text.strip_suffix(['@', '*'])?;
    let is_joined = text.ends_with('*');
    // Bash accepts any prefix that starts like a name and has no operator.
    let is_valid = is_identifier(prefix.get(..1)?)
        && !prefix
            .replace("[@]", "")
            .contains(|c| "#%^,~:-=?+/@".contains(c));
    is_valid.then_some(Expression::Names { prefix, is_joined })
}

fn parse_operation(text: &str, indirect: bool) -> Option<Expression<'_>> {
    // Bash reads these as invalid names rather than as a special parameter and an operator.
    if matches!(text.as_bytes(), [b'#' | b'?' | b'-', b'^' | b',', ..])
        || (!indirect && matches!(text, "#%" | "#=" | "#+" | "#/"))
    {
        return None;
    }
    let (parameter, rest) = split_parameter(text)?;
    let subject = (parameter, indirect);
    if rest.is_empty() {
        Some(Expression::Plain(subject))
    } else if let Some(conditional) = parse_conditional(rest) {
        Some(Expression::Conditional(subject, conditional))
    } else {
        Some(Expression::Modified(subject, parse_operator(rest)?))
    }
}

/// Returns the length of the identifier or number that starts `text`, or of its first character.
fn name_length(text: &str) -> usize {
    let length = text.len() - text.trim_start_matches(is_identifier_char).len();
    length.max(text.chars().next().map_or(0, char::len_utf8))
}

/// `brush-parser` has a function for this, but it would add its whole word grammar to the download.
fn parse_name(name: &str) -> Option<Parameter> {
    if !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_digit()) {
        return Some(Parameter::Positional(name.parse().unwrap_or(u32::MAX)));
    }
    Some(Parameter::Special(match name {
        "@" | "*" => SpecialParameter::AllPositionalParameters {
            concatenate: name == "*",
        },
        "#" => SpecialParameter::PositionalParameterCount,
        "?" => SpecialParameter::LastExitStatus,
        "-" => SpecialParameter::CurrentOptionFlags,
        "$" => SpecialParameter::ProcessId,
        "!" => SpecialParameter::LastBackgroundProcessId,
        _ => return is_identifier(name).then(|| Parameter::Named(name.to_owned())),
    }))
}

fn split_parameter(text: &str) -> Option<(Parameter, &str)> {
    let (name, rest) = text.split_at(name_length(text));
    let Some(subscript) = rest.strip_prefix('[').filter(|_| is_identifier(name)) else {
        return Some((parse_name(name)?, rest));
    };
    let (index, rest) = split_at_close(subscript, "[", "]")?;
    let name = name.to_owned();
    let parameter = match index {
        "@" | "*" => Parameter::NamedWithAllIndices {
            name,
            concatenate: index == "*",
        },
        _ => Parameter::NamedWithIndex {
            name,
            index: index.to_owned(),
        },
    };
    Some((parameter, rest))
}

fn parse_conditional(text: &str) -> Option<Conditional<'_>> {
    let after_colon = text.strip_prefix(':');
    let (symbol, word) = after_colon.unwrap_or(text).split_at_checked(1)?;
    let action = match symbol {
        "-" => Action::UseDefault,
        "=" => Action::AssignDefault,
        "+" => Action::UseAlternative,
        "?" => Action::Fail,
        _ => return None,
    };
    Some(Conditional {
        action,
        includes_empty: after_colon.is_some(),
        word,
    })
}

fn parse_operator(text: &str) -> Option<Operator<'_>> {
    let (symbol, rest) = text.split_at_checked(1)?;
    let (pattern, length, count) = match rest.strip_prefix(symbol) {
        Some(pattern) => (pattern, MatchLength::Longest, usize::MAX),
        None => (rest, MatchLength::Shortest, 1),
    };
    Some(match symbol {
        "#" => Operator::RemovePrefix(pattern, length),
        "%" => Operator::RemoveSuffix(pattern, length),
        "^" => Operator::Uppercase(pattern, count),
        "," => Operator::Lowercase(pattern, count),
        "~" => Operator::ToggleCase,
        "@" => Operator::Transform(rest),
        "/" => parse_replacement(rest),
        // The offset can have its own colon, as in `${name:a ? b : c:length}`.
        ":" if !rest.is_empty() => match split_at_close(rest, "?", ":") {
            Some((offset, length)) => Operator::Slice {
                offset,
                length: Some(length),
            },
            None => Operator::Slice {
                offset: rest,
                length: None,
            },
        },
        _ => return None,
    })
}

fn parse_replacement(text: &str) -> Operator<'_> {
    let (kind, rest) = match text.split_at_checked(1) {
        Some(("/", rest)) => (SubstringMatchKind::Anywhere, rest),
        Some(("#", rest)) => (SubstringMatchKind::Prefix, rest),
        Some(("%", rest)) => (SubstringMatchKind::Suffix, rest),
        _ => (SubstringMatchKind::FirstOccurrence, text),
    };
    // In `${name///}`, the third slash is the pattern.
    let (pattern, replacement) = units(rest)
        .skip(usize::from(text.starts_with("//")))
        .find(|(_, unit)| *unit == "/")
        .map_or((rest, ""), |(index, _)| {
            (&rest[..index], &rest[index + 1..])
        });
    Operator::Replace {
        pattern,
        replacement,
        kind,
    }
}
