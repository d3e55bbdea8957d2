//! Parameter expansion: `$name`, special parameters such as `$?`, and the `${...}` operators.

use brush_parser::word::{
    Parameter, ParameterExpr, ParameterTestType, SpecialParameter, SubstringMatchKind,
};

use super::{EXPANSION_BYTES_MAX, Expander, Halt, Segment, parse_word};
use crate::shell::pattern::{
    MatchLength::{Longest, Shortest},
    Pattern,
};

/// The maximum size of the result of `${name/pattern/replacement}`, in bytes. The worst-case size
/// is checked against this limit before anything is replaced.
const REPLACEMENT_BYTES_MAX: usize = EXPANSION_BYTES_MAX * 16;

const RANDOM_MULTIPLIER: u64 = 0x5851_f42d_4c95_7f2d;

/// The number of bits in a value of `$RANDOM`, which ranges from 0 to 32767.
const RANDOM_BITS: u32 = 15;

impl Expander<'_, '_> {
    /// Expands a parameter expression and appends the result to `segments`. `quoted` is `true`
    /// inside double quotes or a here-document, where the result isn't split or globbed.
    pub(super) fn push_parameter(
        &mut self,
        expression: ParameterExpr,
        quoted: bool,
        segments: &mut Vec<Segment>,
    ) -> Result<(), Halt> {
        if is_all_arguments(&expression) {
            for (index, argument) in self.shell.bash.arguments.iter().enumerate() {
                if index > 0 {
                    segments.push(Segment::FieldBreak);
                }
                segments.push(Segment::substituted(argument.clone(), quoted));
            }
            return Ok(());
        }

        let text = match expression {
            ParameterExpr::Parameter {
                parameter,
                indirect: false,
            } => {
                let value = self.value(&parameter)?;
                if value.is_none() && self.shell.bash.has_option('u') {
                    let name = display_name(&parameter);
                    return Err(Halt::Fatal(format!("{name}: unbound variable")));
                }
                value.unwrap_or_default()
            }
            ParameterExpr::UseDefaultValues {
                parameter,
                indirect: false,
                test_type,
                default_value,
            } => {
                let Some(value) = self.value_if_set(&parameter, &test_type)? else {
                    let pieces = parse_word(&default_value.unwrap_or_default())?;
                    return self.push_pieces(pieces, quoted, segments);
                };
                value
            }
            ParameterExpr::UseAlternativeValue {
                parameter,
                indirect: false,
                test_type,
                alternative_value,
            } => {
                if self.value_if_set(&parameter, &test_type)?.is_some() {
                    let pieces = parse_word(&alternative_value.unwrap_or_default())?;
                    return self.push_pieces(pieces, quoted, segments);
                }
                String::new()
            }
            ParameterExpr::AssignDefaultValues {
                parameter,
                indirect: false,
                test_type,
                default_value,
            } => match self.value_if_set(&parameter, &test_type)? {
                Some(value) => value,
                None => self.assign_default(&parameter, &default_value.unwrap_or_default())?,
            },
            ParameterExpr::IndicateErrorIfNullOrUnset {
                parameter,
                indirect: false,
                test_type,
                error_message,
            } => {
                let Some(value) = self.value_if_set(&parameter, &test_type)? else {
                    let mut message = self.expand_string(&error_message.unwrap_or_default())?;
                    if message.is_empty() {
                        message = "parameter null or not set".to_owned();
                    }
                    return Err(Halt::Fatal(format!(
                        "{}: {message}",
                        display_name(&parameter)
                    )));
                };
                value
            }
            expression => self.expand_string_operator(expression)?,
        };
        segments.push(Segment::substituted(text, quoted));
        Ok(())
    }

    /// Expands an operator that derives a new string from a parameter's value, such as `${#name}`
    /// or `${name%pattern}`.
    fn expand_string_operator(&mut self, expression: ParameterExpr) -> Result<String, Halt> {
        Ok(match expression {
            ParameterExpr::ParameterLength {
                parameter,
                indirect: false,
            } => self.value_or_empty(&parameter)?.chars().count().to_string(),
            ParameterExpr::RemoveSmallestSuffixPattern {
                parameter,
                indirect: false,
                pattern,
            } => {
                let (value, pattern) = self.value_and_pattern(&parameter, pattern)?;
                pattern.remove_suffix(&value, Shortest)
            }
            ParameterExpr::RemoveLargestSuffixPattern {
                parameter,
                indirect: false,
                pattern,
            } => {
                let (value, pattern) = self.value_and_pattern(&parameter, pattern)?;
                pattern.remove_suffix(&value, Longest)
            }
            ParameterExpr::RemoveSmallestPrefixPattern {
                parameter,
                indirect: false,
                pattern,
            } => {
                let (value, pattern) = self.value_and_pattern(&parameter, pattern)?;
                pattern.remove_prefix(&value, Shortest)
            }
            ParameterExpr::RemoveLargestPrefixPattern {
                parameter,
                indirect: false,
                pattern,
            } => {
                let (value, pattern) = self.value_and_pattern(&parameter, pattern)?;
                pattern.remove_prefix(&value, Longest)
            }
            ParameterExpr::ReplaceSubstring {
                parameter,
                indirect: false,
                pattern,
                replacement,
                match_kind,
            } => {
                let replacement = self.expand_string(&replacement.unwrap_or_default())?;
                let length = self.value_or_empty(&parameter)?.len();
                let worst_case = length.saturating_mul(replacement.len());
                if worst_case > REPLACEMENT_BYTES_MAX {
                    return Err(Halt::out_of_memory(worst_case));
                }

                let (value, pattern) = self.value_and_pattern(&parameter, Some(pattern))?;
                let replaces_all = matches!(match_kind, SubstringMatchKind::Anywhere);
                pattern.replace(&value, &replacement, replaces_all)
            }
            ParameterExpr::Substring {
                parameter,
                indirect: false,
                offset,
                length,
            } => {
                let value = self.value_or_empty(&parameter)?;
                let offset = self.expand_arithmetic(&offset.value)?;
                let length = length
                    .map(|length| self.expand_arithmetic(&length.value))
                    .transpose()?;
                substring(&value, offset, length)
            }
            ParameterExpr::UppercasePattern {
                parameter,
                indirect: false,
                pattern,
            } if pattern.as_ref().is_none_or(String::is_empty) => {
                self.value_or_empty(&parameter)?.to_uppercase()
            }
            ParameterExpr::LowercasePattern {
                parameter,
                indirect: false,
                pattern,
            } if pattern.as_ref().is_none_or(String::is_empty) => {
                self.value_or_empty(&parameter)?.to_lowercase()
            }
            _ => return Err(Halt::Unsupported("this form of ${…} expansion".to_owned())),
        })
    }

    /// Performs the assignment in `${name:=word}` and returns the new value.
    fn assign_default(&mut self, parameter: &Parameter, word: &str) -> Result<String, Halt> {
        let Parameter::Named(name) = parameter else {
            return Err(Halt::Error("$1: cannot assign in this way".to_owned()));
        };
        let value = self.expand_string(word)?;
        self.shell.set_tentatively(name, &value, self.context);
        Ok(value)
    }

    fn value(&mut self, parameter: &Parameter) -> Result<Option<String>, Halt> {
        Ok(match parameter {
            Parameter::Named(name) if name == "RANDOM" => Some(self.next_random().to_string()),
            Parameter::Named(name) => self.shell.variable(name, self.context),
            Parameter::Positional(0) => Some(self.shell.script_name().to_owned()),
            Parameter::Positional(number) => {
                self.shell.bash.arguments.get(*number as usize - 1).cloned()
            }
            Parameter::Special(special) => self.special_value(special),
            Parameter::NamedWithIndex { .. } | Parameter::NamedWithAllIndices { .. } => {
                return Err(Halt::Unsupported("arrays".to_owned()));
            }
        })
    }

    fn special_value(&mut self, parameter: &SpecialParameter) -> Option<String> {
        let arguments = &self.shell.bash.arguments;
        match parameter {
            SpecialParameter::AllPositionalParameters { .. } => Some(arguments.join(" ")),
            SpecialParameter::PositionalParameterCount => Some(arguments.len().to_string()),
            SpecialParameter::LastExitStatus => Some(self.read_last_status().to_string()),
            SpecialParameter::CurrentOptionFlags => Some("himBH".to_owned()),
            SpecialParameter::ProcessId => Some("3347".to_owned()),
            SpecialParameter::LastBackgroundProcessId => None,
            SpecialParameter::ShellName => Some(self.shell.script_name().to_owned()),
        }
    }

    /// Returns the next value of `$RANDOM`. It's derived from simulated time, so it's reproducible.
    fn next_random(&mut self) -> u64 {
        let state = &mut self.shell.bash.random;
        let mixed = state.wrapping_add(self.context.now().micros());
        *state = mixed.wrapping_mul(RANDOM_MULTIPLIER) | 1;
        *state >> (u64::BITS - RANDOM_BITS)
    }

    fn value_or_empty(&mut self, parameter: &Parameter) -> Result<String, Halt> {
        Ok(self.value(parameter)?.unwrap_or_default())
    }

    /// Returns a parameter's value, or `None` if it's unset. Operators with a colon, such as `:-`,
    /// also treat an empty value as unset.
    fn value_if_set(
        &mut self,
        parameter: &Parameter,
        test: &ParameterTestType,
    ) -> Result<Option<String>, Halt> {
        let value = self.value(parameter)?;
        Ok(match test {
            ParameterTestType::Unset => value,
            ParameterTestType::UnsetOrNull => value.filter(|value| !value.is_empty()),
        })
    }

    fn value_and_pattern(
        &mut self,
        parameter: &Parameter,
        pattern: Option<String>,
    ) -> Result<(String, Pattern), Halt> {
        let value = self.value_or_empty(parameter)?;
        let pattern = self.expand_pattern(&pattern.unwrap_or_default())?;
        Ok((value, pattern))
    }
}

/// Returns `true` if `expression` is `$@`.
pub fn is_all_arguments(expression: &ParameterExpr) -> bool {
    matches!(
        expression,
        ParameterExpr::Parameter {
            parameter: Parameter::Special(SpecialParameter::AllPositionalParameters {
                concatenate: false
            }),
            ..
        }
    )
}

fn display_name(parameter: &Parameter) -> String {
    match parameter {
        Parameter::Named(name) => name.clone(),
        Parameter::Positional(number) => number.to_string(),
        _ => "@".to_owned(),
    }
}

/// Implements `${name:offset:length}`. `offset` and `length` are in characters, and negative values
/// count back from the end of `text`.
fn substring(text: &str, offset: i64, length: Option<i64>) -> String {
    let characters: Vec<char> = text.chars().collect();
    let count = i64::try_from(characters.len()).unwrap_or(i64::MAX);
    let resolve = |distance: i64, origin: i64| {
        let base = if distance < 0 { count } else { origin };
        base.saturating_add(distance)
    };

    let start = resolve(offset, 0);
    if !(0..=count).contains(&start) {
        return String::new();
    }
    let end = length
        .map_or(count, |length| resolve(length, start))
        .clamp(start, count);
    characters[start as usize..end as usize].iter().collect()
}
