//! The `${...}` operators that derive a new value from a parameter, such as `${#name}` and
//! `${name%pattern}`. Most of them apply to each item of an array.

use brush_parser::word::{Parameter, SpecialParameter};
use dojo_base::passwords;

use super::{Expander, Halt, Segment, TEXT_AFTER_SUBSCRIPT, parameter::Value};
use crate::shell::{
    bash::{
        Version,
        array::Key,
        locale::NON_ASCII_IN_C_LOCALE,
        parser::{
            parameters::{Operator, Subject},
            scanner::units,
        },
        predefined, quoting,
    },
    pattern::{MatchLength, Pattern},
};

impl Expander<'_, '_> {
    pub(super) fn apply_operator(
        &mut self,
        subject: Subject,
        operator: Operator,
        quoted: bool,
    ) -> Result<Value, Halt> {
        match operator {
            Operator::RemovePrefix(pattern, length) => {
                self.trim(subject, pattern, Pattern::remove_prefix, length)
            }
            Operator::RemoveSuffix(pattern, length) => {
                self.trim(subject, pattern, Pattern::remove_suffix, length)
            }
            Operator::Uppercase(pattern, count) => {
                self.change_case(subject, pattern, str::to_uppercase, count)
            }
            Operator::Lowercase(pattern, count) => {
                self.change_case(subject, pattern, str::to_lowercase, count)
            }
            Operator::Replace {
                pattern,
                replacement,
                kind,
            } => self.replace(subject, pattern, replacement, &kind, quoted),
            Operator::Slice { offset, length } => self.slice(subject, offset, length),
            Operator::Transform(letter) => self.transform(subject, letter),
            Operator::ToggleCase => Err(unsupported()),
        }
    }

    pub(super) fn list_keys(&self, name: &str, is_joined: bool) -> Result<Value, Halt> {
        let keys = self
            .entries(name)
            .into_iter()
            .map(|(key, _)| key.to_string());
        self.listing(keys.collect(), is_joined)
    }

    pub(super) fn list_names(&mut self, prefix: &str, is_joined: bool) -> Result<Value, Halt> {
        if predefined::has_name_starting_with(prefix) {
            self.warn("listing Bash's own variables");
        }
        let mut variables = self.context.all_variables();
        for (name, variable) in &self.shell.bash.variables {
            if variable.is_unset {
                variables.remove(name);
            } else {
                variables.insert(name.clone(), String::new());
            }
        }
        let names = variables
            .into_keys()
            .filter(|name| name.starts_with(prefix));
        self.listing(names.collect(), is_joined)
    }

    fn listing(&self, items: Vec<String>, is_joined: bool) -> Result<Value, Halt> {
        if is_joined && self.has_no_separators() {
            return Err(Halt::unsupported("${!…*} while IFS is empty"));
        }
        Ok(Value::List { items, is_joined })
    }

    /// Fails if `value` isn't ASCII and the locale is C, where Bash works on bytes, not characters.
    pub(super) fn check_locale(&self, value: &Value) -> Result<(), Halt> {
        if !value.is_ascii() && self.uses_single_bytes() {
            return Err(Halt::unsupported(NON_ASCII_IN_C_LOCALE));
        }
        Ok(())
    }

    pub(super) fn length(&mut self, parameter: Parameter) -> Result<Value, Halt> {
        self.check_parameter(&parameter)?;
        if let Parameter::NamedWithAllIndices { name, .. }
        | Parameter::NamedWithIndex { name, .. } = &parameter
        {
            let is_unset = !self.is_array_set(name);
            let is_scalar = self
                .shell
                .find_variable(name, self.context)
                .is_some_and(|variable| variable.array.is_none());
            if (is_unset || is_scalar) && self.shell.bash.has_option('u') {
                return Err(Halt::Strict(format!("{name}: unbound variable")));
            }
            if is_unset {
                return Ok(Value::Text("0".to_owned()));
            }
        }
        if let Parameter::NamedWithIndex { name, index } = &parameter
            && index.starts_with('-')
            && !self.is_associative(name)
        {
            self.version()
                .reject_if_4_2("the length of an element with a negative index")?;
        }
        let value = match &parameter {
            Parameter::Named(_) | Parameter::Positional(_) => self.require(parameter, false)?.1,
            // Here a bad subscript stops the command.
            Parameter::NamedWithIndex { name, index } => {
                let key = self.expand_key(name, index)?;
                self.element(name, &key).map_or(Value::Unset, Value::Text)
            }
            _ => self.resolve(parameter, false)?.1,
        };
        self.check_locale(&value)?;
        let length = match value {
            Value::Unset => 0,
            Value::Text(text) => passwords::count_characters(&text),
            Value::List { items, .. } => items.len(),
        };
        Ok(Value::Text(length.to_string()))
    }

    fn trim(
        &mut self,
        (parameter, indirect): Subject,
        pattern: &str,
        remove: fn(&Pattern, &str, MatchLength) -> String,
        length: MatchLength,
    ) -> Result<Value, Halt> {
        let (_, value) = self.require(parameter, indirect)?;
        self.check_locale(&value)?;
        // Bash doesn't expand the pattern if there's nothing to match.
        if value.items().len() <= 1 && value.items().concat().is_empty() {
            return Ok(value);
        }
        let pattern = self.expand_pattern(pattern, &value.items().concat())?;
        Ok(value.map(|text| remove(&pattern, text, length)))
    }

    /// Changes the case of each character that matches `pattern`, up to position `count`.
    fn change_case(
        &mut self,
        (parameter, indirect): Subject,
        pattern: &str,
        convert: fn(&str) -> String,
        count: usize,
    ) -> Result<Value, Halt> {
        let (_, value) = self.require(parameter, indirect)?;
        self.check_locale(&value)?;
        if value.items().is_empty() {
            return Ok(value);
        }
        let segments = self.segments(pattern)?;
        let has_pattern = segments
            .iter()
            .any(|it| !it.is_empty() || matches!(it, Segment::Text { quoted: true, .. }));
        let pattern = has_pattern
            .then(|| self.join_pattern(segments, &value.items().concat()))
            .transpose()?;
        Ok(value.map(|text| {
            let characters = text.chars().map(String::from).enumerate();
            characters
                .map(|(index, character)| {
                    let converted = convert(&character);
                    let applies = index < count
                        && converted.chars().count() == 1
                        && pattern.as_ref().is_none_or(|it| it.matches(&character));
                    if applies { converted } else { character }
                })
                .collect()
        }))
    }

    /// Implements `${name@operator}`, which Bash 4.2 doesn't have.
    fn transform(&mut self, subject: Subject, letter: &str) -> Result<Value, Halt> {
        if matches!(
            subject.0,
            Parameter::NamedWithIndex { .. } | Parameter::NamedWithAllIndices { .. }
        ) {
            self.version().reject_if_4_2(TEXT_AFTER_SUBSCRIPT)?;
        }
        match letter {
            _ if self.version() == Version::V4_2 => {
                Err(Halt::bad_substitution(&subject.0.to_string()))
            }
            "Q" => Ok(self
                .require(subject.0, subject.1)?
                .1
                .map(quoting::for_input)),
            "u" => self.change_case(subject, "", str::to_uppercase, 1),
            "U" => self.change_case(subject, "", str::to_uppercase, usize::MAX),
            "L" => self.change_case(subject, "", str::to_lowercase, usize::MAX),
            _ => Err(unsupported()),
        }
    }

    /// Implements `${name:offset:length}`. A negative offset counts back from the end.
    fn slice(
        &mut self,
        (parameter, indirect): Subject,
        offset: &str,
        length: Option<&str>,
    ) -> Result<Value, Halt> {
        let (parameter, value) = self.require(parameter, indirect)?;
        self.check_locale(&value)?;
        if matches!(value, Value::Unset) {
            return Ok(value);
        }
        if units(offset).any(|(_, unit)| unit.starts_with("${") && unit.contains(':')) {
            self.version()
                .reject_if_4_2("a colon in the offset of ${name:offset}")?;
        }
        let offset = self.arithmetic_in_word(offset)?;
        let length = length.map(|it| self.arithmetic_in_word(it)).transpose()?;
        let too_short = || {
            let length = length.unwrap_or_default();
            Halt::Error(format!("{length}: substring expression < 0"))
        };

        // `${text[@]:1}` takes a substring of a variable that isn't an array.
        let value = match &parameter {
            Parameter::NamedWithAllIndices { name, concatenate }
                if let Some(variable) = self.shell.find_variable(name, self.context)
                    && variable.array.is_none()
                    && !variable.is_unset =>
            {
                let count = variable.value.chars().count() as u64;
                let is_at_end =
                    u64::try_from(offset) == Ok(count) && self.version() == Version::V4_2;
                if offset.unsigned_abs() > count || is_at_end {
                    return Ok(Value::List {
                        items: Vec::new(),
                        is_joined: *concatenate,
                    });
                }
                Value::Text(variable.value.clone())
            }
            _ => value,
        };
        let Value::List { items, is_joined } = value else {
            let text = substring(&value.items().concat(), offset, length);
            return text.map(Value::Text).ok_or_else(too_short);
        };
        let numbered: Vec<(u64, String)> = match &parameter {
            Parameter::NamedWithAllIndices { name, .. } if self.is_associative(name) => {
                return Err(unsupported());
            }
            Parameter::NamedWithAllIndices { name, .. } => {
                let entries = self.entries(name).into_iter();
                entries
                    .filter_map(|(key, item)| match key {
                        Key::Index(index) => Some((index, item)),
                        Key::Name(_) => None,
                    })
                    .collect()
            }
            Parameter::Special(_) if items.is_empty() && self.version() == Version::V4_2 => {
                Vec::new()
            }
            Parameter::Special(SpecialParameter::AllPositionalParameters { .. }) => {
                let name = self.shell.script_name().to_owned();
                (0..).zip([name].into_iter().chain(items)).collect()
            }
            _ => (0..).zip(items).collect(),
        };

        let end = numbered
            .last()
            .map_or(0, |(last, _)| last.saturating_add(1));
        let origin = if offset < 0 { end } else { 0 };
        let start = origin.checked_add_signed(offset).unwrap_or(u64::MAX);
        let is_in_range =
            start < end || (start == end && end > 0 && matches!(parameter, Parameter::Special(_)));
        let count = match length {
            Some(..0) if is_in_range => return Err(too_short()),
            length => length
                .and_then(|it| usize::try_from(it).ok())
                .unwrap_or(usize::MAX),
        };
        let selected = numbered.into_iter().filter(|(index, _)| *index >= start);
        Ok(Value::List {
            items: selected.take(count).map(|(_, item)| item).collect(),
            is_joined,
        })
    }
}

pub(super) fn unsupported() -> Halt {
    Halt::Unsupported("this form of ${…} expansion".to_owned())
}

/// Slices `text` by characters. Returns `None` if a negative `length` ends before the offset.
fn substring(text: &str, offset: i64, length: Option<i64>) -> Option<String> {
    let characters: Vec<char> = text.chars().collect();
    let count = i64::try_from(characters.len()).unwrap_or(i64::MAX);
    let resolve = |distance: i64, origin: i64| {
        let base = if distance < 0 { count } else { origin };
        base.saturating_add(distance)
    };

    let start = resolve(offset, 0);
    if !(0..=count).contains(&start) {
        return Some(String::new());
    }
    let end = length
        .map_or(count, |length| resolve(length, start))
        .min(count);
    (end >= start).then(|| characters[start as usize..end as usize].iter().collect())
}
