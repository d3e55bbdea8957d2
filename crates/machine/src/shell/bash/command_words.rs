//! Expands a simple command's words and assignments.

use super::{
    Expander, Halt, Version,
    built_ins::is_declaration,
    expansion::{escape_subscript, has_brace_expansion},
    script::Assignment,
    variables::{Variable, is_identifier, mentions, split_reference},
};

/// Fails for a declaration such as `local a[i + 1]=x`, which would be split inside its subscript.
pub(crate) fn check_subscripts(raw_words: &[String]) -> Result<(), Halt> {
    let is_split = |word: &String| {
        let target = word.split('=').next().unwrap_or_default();
        target
            .split_once('[')
            .is_some_and(|(name, _)| is_identifier(name))
            && target.matches('[').count() > target.matches(']').count()
    };
    let takes_assignments = raw_words.first().is_some_and(|name| is_declaration(name));
    if takes_assignments && raw_words.iter().any(is_split) {
        let feature = "a space or an equals sign in the subscript of a declaration";
        return Err(Halt::Unsupported(feature.to_owned()));
    }
    Ok(())
}

/// Shows a warning for a declaration such as `local a=(x) n=${#a[@]}`. Real Bash assigns an array
/// before it expands the next argument.
pub(crate) fn warn_about_array_order(
    expander: &mut Expander,
    raw_words: &[String],
    arrays: &[Assignment],
) {
    for (index, Assignment { name, .. }) in arrays.iter().enumerate() {
        let later_elements = arrays[index + 1..]
            .iter()
            .flat_map(|array| array.elements.iter().flatten())
            .map(|(_, word)| word);
        let reads_array = |word: &String| {
            // A slash ends a variable's name, unless it means division.
            let reads = |rest: &str| match rest.split_once('/') {
                Some((before, _)) if !rest.starts_with('(') => mentions(before, name),
                _ => mentions(rest, name),
            };
            word.split('$').skip(1).any(reads)
        };
        if raw_words.iter().chain(later_elements).any(reads_array) {
            return expander.warn("reading an array in the command that declares it");
        }
    }
}

pub(crate) fn expand_words(
    expander: &mut Expander,
    raw_words: &[String],
) -> Result<Vec<String>, Halt> {
    let takes_assignments = raw_words
        .first()
        .is_some_and(|name| is_declaration(name) || name == "alias");

    let mut words = Vec::new();
    for word in raw_words {
        // The value in `export NAME=value` isn't split into fields.
        let assignment = word.split_once('=').filter(|(target, _)| {
            takes_assignments && split_reference(target.trim_end_matches('+')).is_some()
        });
        if let Some((target, value)) = assignment {
            if has_brace_expansion(word, expander.version()) {
                expander.warn("brace expansion in a declaration");
            }
            let target = expander.expand_string(target)?;
            words.push(format!(
                "{target}={}",
                expander.expand_declared_value(value)?
            ));
        } else if raw_words[0] == "unset"
            && expander.version() == Version::V5_2
            && split_reference(word).is_some_and(|(name, _)| expander.is_associative(name))
        {
            words.extend(expander.expand_fields(word)?.into_iter().map(protect_key));
        } else {
            words.extend(expander.expand_fields(word)?);
        }
    }
    Ok(words)
}

/// Keeps `unset map[$key]` from expanding the key a second time.
fn protect_key(reference: String) -> String {
    match split_reference(&reference) {
        Some((name, Some(key))) => format!("{name}[{}]", escape_subscript(key)),
        _ => reference,
    }
}

/// Performs a command's leading `NAME=value` assignments in order, so that `b` sees the new `a` in
/// `a=1 b=$a`, and returns their values. They're undone afterward unless `is_permanent` is set.
pub(crate) fn expand_assignments(
    expander: &mut Expander,
    assignments: &[Assignment],
    is_permanent: bool,
) -> Result<Vec<(String, String)>, Halt> {
    let mut previous = Vec::new();
    let result = assign_each(expander, assignments, is_permanent, &mut previous);
    // A substitution inherits the values, and restarting the step restores them afterward.
    if !result.as_ref().is_err_and(Halt::restarts_step) {
        expander.shell.restore_variables(previous, expander.context);
    }
    result
}

/// Performs the assignments, and adds the earlier state of each temporary variable to `previous`.
fn assign_each(
    expander: &mut Expander,
    assignments: &[Assignment],
    is_permanent: bool,
    previous: &mut Vec<(String, Option<Variable>)>,
) -> Result<Vec<(String, String)>, Halt> {
    let mut variables = Vec::new();
    for Assignment {
        name,
        subscript,
        value,
        elements,
        appends,
    } in assignments
    {
        if !is_permanent {
            if subscript.is_some() || elements.is_some() {
                return Err(Halt::Unsupported(
                    "assigning an array for one command".to_owned(),
                ));
            }
            // Unless `set -e` is on, the command still runs, without this assignment.
            if let Err(halt) = expander.writable(name) {
                expander.shell.report_failure("", halt, expander.context)?;
                continue;
            }
            if *appends {
                expander
                    .version()
                    .reject_if_4_2("+= before a command's name")?;
            }
            previous.push((
                name.clone(),
                expander.shell.bash.variables.get(name).cloned(),
            ));
        }

        match (elements, subscript) {
            (Some(_), Some(subscript)) => {
                let message = format!("{name}[{subscript}]: cannot assign list to array member");
                return Err(Halt::Strict(message));
            }
            (None, Some(subscript)) if subscript.is_empty() => {
                return Err(Halt::Strict(format!("{name}[]: bad array subscript")));
            }
            (Some(words), None) => {
                let elements = expander.expand_elements(words)?;
                expander.assign_array(name, elements, *appends)?;
            }
            (None, _) => {
                let value = expander.expand_assigned_value(value)?;
                if !is_permanent && !appends {
                    expander.clear_conversions(name)?;
                }
                let key = subscript
                    .as_ref()
                    .map(|subscript| expander.expand_key_to_change(name, subscript))
                    .transpose()?;
                expander.assign(name, key.as_ref(), &value, *appends)?;
                if !is_permanent && let Some(variable) = expander.shell.bash.variables.get_mut(name)
                {
                    variable.exported = true;
                }
                let stored = expander.shell.variable(name, expander.context);
                variables.push((name.clone(), stored.unwrap_or(value)));
            }
        }
    }
    Ok(variables)
}
