//! Assigning to variables and array elements, including what their attributes do.
//!
//! Each assignment is recorded, so that it can be rolled back if the current step stops early, such
//! as to wait for a command substitution.

use super::{
    Expander, Halt, Version, arithmetic,
    array::{Array, Key},
    expansion::{EXPANSION_BYTES_MAX, has_brace_expansion},
    parser::scanner::has_process_substitution,
    predefined,
    variables::{Variable, mentions, split_reference},
};

/// Limits on an array. A change copies the array, so these keep a runaway loop responsive.
const ELEMENTS_MAX: usize = 1 << 16;
const ASSOCIATIVE_ELEMENTS_MAX: usize = 1 << 12;
const ARRAY_BYTES_MAX: usize = 4 * EXPANSION_BYTES_MAX;

/// The expanded elements of `(a [3]=b)`, as `(subscript, value)` pairs.
pub(super) type Elements = Vec<(Option<String>, String)>;

impl Expander<'_, '_> {
    /// Assigns to a variable, or to its element `key`. If `appends` is set, this acts like `+=`.
    pub(super) fn assign(
        &mut self,
        name: &str,
        key: Option<&Key>,
        value: &str,
        appends: bool,
    ) -> Result<(), Halt> {
        if name == "SECONDS"
            && key.is_none()
            && !appends
            && !self.shell.bash.variables.contains_key(name)
        {
            let seconds = value.trim().parse().unwrap_or(0);
            self.shell.set_seconds(seconds, self.now());
            return Ok(());
        }

        let mut variable = self.writable(name)?;
        let element = key.unwrap_or(&Key::Index(0));
        let old = variable.element(element).filter(|_| appends);
        let value = self.apply_attributes(&variable, old, value)?;
        predefined::report_ignored_value(name, &value, self.context);
        if key.is_some() || variable.array.is_some() {
            let mut array = take_array(&mut variable);
            array.insert(element, value);
            variable.array = Some(array);
        } else {
            variable.value = value;
        }
        self.commit(name, variable)
    }

    /// Removes the attributes that convert assigned values, which a temporary variable doesn't inherit.
    pub(super) fn clear_conversions(&mut self, name: &str) -> Result<(), Halt> {
        const CONVERSIONS: [char; 3] = ['i', 'l', 'u'];
        let mut variable = self.writable(name)?;
        if !variable.attributes.contains(CONVERSIONS) {
            return Ok(());
        }
        variable.attributes = variable.attributes.replace(CONVERSIONS, "");
        self.commit(name, variable)
    }

    /// Assigns to `reference`, which is `name` or `name[subscript]`, on behalf of a built-in.
    pub(super) fn assign_reference(&mut self, reference: &str, value: &str) -> Result<(), Halt> {
        let (name, subscript) =
            split_reference(reference).ok_or_else(|| Halt::invalid_identifier(reference))?;
        let key = subscript
            .map(|subscript| self.expand_key_to_change(name, subscript))
            .transpose()?;
        self.assign(name, key.as_ref(), value, false)
    }

    /// Performs `name=(...)`, or `name+=(...)` if `appends` is set.
    pub(super) fn assign_array(
        &mut self,
        name: &str,
        elements: Elements,
        appends: bool,
    ) -> Result<(), Halt> {
        let mut variable = self.writable(name)?;
        check_count(elements.len(), variable.is_associative())?;
        let mut array = match take_array(&mut variable) {
            array if appends => array,
            Array::Indexed(_) => Array::from_values([]),
            Array::Associative(_) => Array::Associative(Vec::new()),
        };

        let mut next = array.end();
        for (subscript, value) in elements {
            let key = match subscript {
                Some(subscript) if array.is_associative() => named_key(name, subscript),
                // Bash would read the array while it's only partly assigned.
                Some(subscript) if mentions(&subscript, name) => {
                    let feature = "an array literal whose subscripts read the same array";
                    return Err(Halt::Unsupported(feature.to_owned()));
                }
                Some(subscript) => {
                    let index = arithmetic::evaluate(&subscript, self).map_err(Halt::escalate)?;
                    if index < 0 {
                        self.version()
                            .reject_if_4_2("a negative index in an array literal")?;
                    }
                    indexed_key(name, index, array.end())
                }
                None if array.is_associative() => {
                    let feature = "an associative array element with no key";
                    return Err(Halt::Unsupported(feature.to_owned()));
                }
                None => Ok(Key::Index(next)),
            };
            let Some(key) = self.report_bad_subscript(key)? else {
                continue;
            };
            if appends && array.get(&key).is_some() {
                self.version()
                    .reject_if_4_2("replacing an element with +=(…)")?;
            }
            if let Key::Index(index) = key {
                next = index.saturating_add(1);
            }
            array.insert(&key, self.apply_attributes(&variable, None, &value)?);
        }
        variable.array = Some(array);
        self.commit(name, variable)
    }

    /// Expands the words in an array literal. Only those without a subscript are split into fields.
    pub(super) fn expand_elements(&mut self, words: &Elements) -> Result<Elements, Halt> {
        let mut elements = Vec::new();
        for (subscript, word) in words {
            if let Some(subscript) = subscript {
                // Whether Bash expands these depends on its version and on the kind of array.
                if word.starts_with('~')
                    || word.contains(":~")
                    || has_brace_expansion(word, self.version())
                {
                    let feature = "a tilde or braces after a subscript in an array literal";
                    return Err(Halt::Unsupported(feature.to_owned()));
                }
                let subscript = self.expand_string(subscript)?;
                elements.push((Some(subscript), self.expand_assigned_value(word)?));
            } else if word.starts_with('[') && word.contains("]+=") {
                let feature = "+= inside an array literal";
                return Err(Halt::Unsupported(feature.to_owned()));
            } else {
                let fields = self.expand_element_fields(word)?;
                elements.extend(fields.into_iter().map(|field| (None, field)));
            }
            check_count(elements.len(), false)?;
        }
        Ok(elements)
    }

    /// Expands and evaluates a subscript of the array `name`.
    pub(crate) fn expand_key(&mut self, name: &str, subscript: &str) -> Result<Key, Halt> {
        if self.is_associative(name) {
            reject_process_substitution(subscript)?;
            return named_key(name, self.expand_string(subscript)?);
        }
        let index = self.expand_index(subscript)?;
        let variable = self.shell.find_variable(name, self.context);
        let end = variable.map_or(0, |variable| variable.to_array().end());
        indexed_key(name, index, end)
    }

    /// Like [`Self::expand_key`], for an element that's being changed. Bash 4.2 accepts a negative
    /// index only when reading.
    pub(crate) fn expand_key_to_change(
        &mut self,
        name: &str,
        subscript: &str,
    ) -> Result<Key, Halt> {
        if self.is_associative(name) || self.version() == Version::V5_2 {
            return self.expand_key(name, subscript);
        }
        let index = self.expand_index(subscript)?;
        indexed_key(&format!("{name}[{subscript}]"), index, 0)
    }

    pub(super) fn expand_index(&mut self, subscript: &str) -> Result<i64, Halt> {
        if self.version() == Version::V4_2 {
            reject_process_substitution(subscript)?;
        }
        if subscript.starts_with("~+") {
            self.version().reject_if_4_2("a tilde in a subscript")?;
        }
        let text = self.expand_arithmetic_command(subscript)?;
        arithmetic::evaluate(&text, self).map_err(Halt::escalate)
    }

    /// Returns `true` if `set -u` allows using the array. In Bash 5.2, declaring it isn't enough.
    pub(crate) fn is_array_set(&self, name: &str) -> bool {
        let variable = self.shell.find_variable(name, self.context);
        variable.is_some_and(|variable| !variable.is_unset || self.version() == Version::V4_2)
    }

    pub(crate) fn is_associative(&self, name: &str) -> bool {
        let variable = self.shell.bash.variables.get(name);
        variable.is_some_and(Variable::is_associative)
    }

    pub(super) fn element(&mut self, name: &str, key: &Key) -> Option<String> {
        self.warn_if_unsimulated(name);
        let variable = self.shell.find_variable(name, self.context)?;
        variable.element(key).map(str::to_owned)
    }

    /// Returns a copy of the variable `name` to change, or an error if it's read-only.
    pub(super) fn writable(&mut self, name: &str) -> Result<Variable, Halt> {
        self.warn_if_changing_special(name);
        let variable = self.shell.copy_variable(name, self.context);
        if variable.has('r') {
            return Err(Halt::Strict(format!("{name}: readonly variable")));
        }
        Ok(variable)
    }

    /// Returns the text to store when `value` is assigned, or appended to `old`.
    fn apply_attributes(
        &mut self,
        variable: &Variable,
        old: Option<&str>,
        value: &str,
    ) -> Result<String, Halt> {
        let old = old.unwrap_or_default();
        if variable.has('i') {
            let old = arithmetic::evaluate(old, self).map_err(Halt::escalate)?;
            let value = arithmetic::evaluate(value, self).map_err(Halt::escalate)?;
            return Ok(old.wrapping_add(value).to_string());
        }

        let text = [old, value].concat();
        if variable.attributes.contains(['l', 'u']) {
            self.context.examine(&text);
        }
        if variable.attributes.contains(['l', 'u']) && !text.is_ascii() {
            self.warn("declare -l or -u with non-ASCII text");
        }
        if text.len() > EXPANSION_BYTES_MAX {
            Err(Halt::out_of_memory(text.len()))
        } else if variable.has('l') {
            Ok(text.to_lowercase())
        } else if variable.has('u') {
            Ok(text.to_uppercase())
        } else {
            Ok(text)
        }
    }

    fn commit(&mut self, name: &str, mut variable: Variable) -> Result<(), Halt> {
        if let Some(array) = &variable.array {
            let (count, bytes) = array.size();
            check_count(count, array.is_associative())?;
            if bytes > ARRAY_BYTES_MAX {
                return Err(Halt::out_of_memory(bytes));
            }
        }
        variable.is_unset = false;
        variable.exported |= self.shell.bash.has_option('a') && variable.array.is_none();

        let previous = self.shell.store(name, Some(variable), self.context);
        let undo_log = &mut self.shell.bash.undo_log;
        if undo_log.iter().all(|(other, _)| other != name) {
            undo_log.push((name.to_owned(), previous));
        }
        Ok(())
    }
}

/// Removes a variable's contents and returns them as an array.
fn take_array(variable: &mut Variable) -> Array {
    let array = variable.array.take();
    let array = array.unwrap_or_else(|| variable.to_array().into_owned());
    variable.value.clear();
    array
}

fn check_count(count: usize, is_associative: bool) -> Result<(), Halt> {
    let (limit, kind) = if is_associative {
        (ASSOCIATIVE_ELEMENTS_MAX, "associative arrays")
    } else {
        (ELEMENTS_MAX, "arrays")
    };
    if count > limit {
        return Err(Halt::Unsupported(format!(
            "{kind} with more than {limit} elements"
        )));
    }
    Ok(())
}

fn named_key(array: &str, key: String) -> Result<Key, Halt> {
    if key.is_empty() {
        return Err(bad_subscript(array));
    }
    Ok(Key::Name(key))
}

fn indexed_key(array: &str, index: i64, end: u64) -> Result<Key, Halt> {
    let origin = if index < 0 { end } else { 0 };
    origin
        .checked_add_signed(index)
        .map(Key::Index)
        .ok_or_else(|| bad_subscript(array))
}

fn bad_subscript(array: &str) -> Halt {
    Halt::BadSubscript(format!("{array}: bad array subscript"))
}

fn reject_process_substitution(subscript: &str) -> Result<(), Halt> {
    if has_process_substitution(subscript) {
        return Err(Halt::Unsupported("<( or >( in a subscript".to_owned()));
    }
    Ok(())
}
