//! Prints variables and function names for `declare -p`, `export`, and their relatives.

use std::collections::BTreeSet;

use dojo_base::iter::Gather;

use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Expander, Halt, Version, array::Array, quoting, variables::Variable},
    },
};

/// Prints the variables in `names`. If there are none, prints those that have one of the attributes
/// in `options`. Returns the exit status.
pub(super) fn variables(
    shell: &mut Shell,
    command: &str,
    options: &str,
    names: &[String],
    context: &mut ProgramContext,
) -> Result<i32, Halt> {
    if names.is_empty() {
        // The other listings would include dozens of variables that the simulator doesn't have.
        if !options.contains('x') || command == "local" {
            return Err(Halt::Unsupported(format!(
                "listing variables with {command}"
            )));
        }
        for name in variable_names(shell, context) {
            let variable = shell.copy_variable(&name, context);
            if variable.exported {
                context.print_line(&declaration(&name, &variable, Version::of(context)));
            }
        }
        context.report_partial_environment();
        return Ok(0);
    }

    let mut status = 0;
    for name in names {
        Expander::new(shell, context).warn_if_inspecting_maintained(name);
        // Bash 4.2 can't find a global scalar that has no value.
        let is_visible = |variable: &Variable| {
            (Version::of(context) == Version::V5_2 && shell.is_declared(name, context))
                || !variable.is_unset
                || variable.array.is_some()
                || shell.bash.frames.iter().any(|frame| frame.shadows(name))
        };
        if let Some(variable) = shell.find_variable(name, context)
            && is_visible(&variable)
        {
            context.print_line(&declaration(name, &variable, Version::of(context)));
        } else {
            shell.print_error(&format!("{command}: {name}: not found"), context);
            status = 1;
        }
    }
    Ok(status)
}

/// Prints each variable as an assignment, as `set` does when it has no arguments.
pub(super) fn assignments(shell: &Shell, context: &mut ProgramContext) {
    for name in variable_names(shell, context) {
        let variable = shell.copy_variable(&name, context);
        let value = match &variable.array {
            _ if variable.is_unset => continue,
            Some(array) => array_literal(array, Version::of(context)),
            None if variable.value.is_empty() => String::new(),
            None if variable.value.contains(char::is_control) => {
                quoting::for_input(&variable.value)
            }
            None => quoting::for_trace(&variable.value),
        };
        context.print_line(&format!("{name}={value}"));
    }
    context.report_partial_environment();
    if !shell.bash.functions.is_empty() {
        context
            .console
            .notice("A real shell would also print each function's definition.");
    }
}

fn variable_names(shell: &Shell, context: &ProgramContext) -> BTreeSet<String> {
    let mut names: BTreeSet<_> = context.all_variables().into_keys().gather();
    names.extend(shell.bash.variables.keys().cloned());
    names.insert("OLDPWD".to_owned());
    names
}

/// Runs `declare -F`, which fails unless every one of `names` is a function.
pub(super) fn functions(shell: &Shell, names: &[String], context: &mut ProgramContext) -> i32 {
    let functions = &shell.bash.functions;
    if names.is_empty() {
        for name in functions.keys() {
            context.print_line(&format!("declare -f {name}"));
        }
    }
    for name in names.iter().filter(|name| functions.contains_key(*name)) {
        context.print_line(name);
    }
    i32::from(!names.iter().all(|name| functions.contains_key(name)))
}

/// Formats the `declare` command that would recreate a variable.
fn declaration(name: &str, variable: &Variable, version: Version) -> String {
    let mut letters: String = "aAirxlu"
        .chars()
        .filter(|letter| match letter {
            'a' => variable.array.is_some() && !variable.is_associative(),
            'A' => variable.is_associative(),
            'x' => variable.exported,
            _ => variable.has(*letter),
        })
        .collect();
    if letters.is_empty() {
        letters.push('-');
    }

    let prefix = format!("declare -{letters} {name}");
    let Some(array) = &variable.array else {
        if variable.is_unset {
            return prefix;
        }
        return format!(
            "{prefix}={}",
            quoting::for_listing(&variable.value, version)
        );
    };

    let literal = array_literal(array, version);
    match version {
        Version::V4_2 => format!("{prefix}={}", quoting::single(&literal)),
        Version::V5_2 if variable.is_unset => prefix,
        Version::V5_2 => format!("{prefix}={literal}"),
    }
}

fn array_literal(array: &Array, version: Version) -> String {
    let elements: Vec<_> = array
        .entries(version)
        .into_iter()
        .map(|(key, value)| {
            let key = quoting::subscript(&key.to_string(), version);
            format!("[{key}]={}", quoting::for_listing(&value, version))
        })
        .collect();
    let padding = if array.is_associative() && !elements.is_empty() {
        " "
    } else {
        ""
    };
    format!("({}{padding})", elements.join(" "))
}
