//! `declare` and its relatives `typeset`, `local`, `readonly`, and `export`.

use dojo_base::reason::Reason;

use super::{Invocation, listing};
use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{
            Expander, Halt, Version,
            array::Array,
            assignment::Elements,
            compiler, parser,
            script::Step,
            variables::{Variable, split_reference},
        },
    },
};

/// The attribute letters that a command turns on with `-` and off with `+`.
#[derive(Clone, Default)]
struct Changes {
    on: String,
    off: String,
    /// Whether a value such as `'(a b)'` is plain text even if the variable is an array.
    keeps_text: bool,
}

/// An argument such as `name`, `name=value`, or `name[1]+=value`.
struct Declaration<'a> {
    name: &'a str,
    subscript: Option<&'a str>,
    value: Option<&'a str>,
    appends: bool,
}

impl<'a> Declaration<'a> {
    fn parse(argument: &'a str) -> Option<Self> {
        let name_end = argument.find(['[', '=']);
        // An associative array's key can contain an equals sign.
        let ends_target = |(index, _): &(usize, &str)| {
            argument[..*index].trim_end_matches('+').ends_with(']') || name_end == Some(*index)
        };
        let (target, value) = match argument.match_indices('=').find(ends_target) {
            Some((index, _)) => (&argument[..index], Some(&argument[index + 1..])),
            None => (argument, None),
        };
        let appended = target.strip_suffix('+').filter(|_| value.is_some());
        let (name, subscript) = split_reference(appended.unwrap_or(target))?;
        Some(Self {
            name,
            subscript,
            value,
            appends: appended.is_some(),
        })
    }
}

/// Returns the option letters that the built-in `name` accepts, and its usage line.
fn syntax(name: &str, version: Version) -> (&'static str, String) {
    let (letters, usage) = match (name, version) {
        ("export", _) => ("aAfnp", "[-fn] [name[=value] ...] or export -p"),
        ("readonly", _) => ("aAfp", "[-aAf] [name[=value] ...] or readonly -p"),
        ("local", Version::V4_2) => ("aAcfFgilprtux", "[option] name[=value] ..."),
        ("local", Version::V5_2) => ("aAcfFgiIlnprtux", "[option] name[=value] ..."),
        (_, Version::V4_2) => ("aAcfFgilprtux", "[-aAfFgilrtux] [-p] [name[=value] ...]"),
        (_, Version::V5_2) => (
            "aAcfFgiIlnprtux",
            "[-aAfFgiIlnrtux] [name[=value] ...] or declare -p [-aAfFilnrtux] [name ...]",
        ),
    };
    (letters, format!("{name} {usage}"))
}

impl Shell {
    pub(super) fn run_declare(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let command = invocation.name;
        let version = Version::of(context);
        let (letters, usage) = syntax(command, version);
        let sets_attribute = matches!(command, "export" | "readonly");
        let signs: &[char] = if sets_attribute { &['-'] } else { &['-', '+'] };
        let (mut changes, operands) = match parse_changes(invocation.arguments, letters, signs) {
            Ok(parsed) => parsed,
            Err(problem) => return Ok(self.usage_error(&problem, &usage, context)),
        };
        let is_in_function = self.bash.function_frame().is_some();
        if command == "local" && !is_in_function {
            return Err(Halt::Error("can only be used in a function".to_owned()));
        }

        match command {
            "export" if changes.on.contains('n') => changes.off.push('x'),
            "export" => changes.on.push('x'),
            "readonly" => changes.on.push('r'),
            "local" if version == Version::V4_2 => changes.on.retain(|letter| letter != 'p'),
            "local" if operands.iter().any(|operand| operand == "-") => {
                return Err(Halt::Unsupported("local -".to_owned()));
            }
            _ => {}
        }
        let unsupported = if command == "export" { "ft" } else { "cfInt" };
        if let Some(letter) = unsupported.chars().find(|it| changes.on.contains(*it)) {
            return Err(Halt::Unsupported(format!("{command} -{letter}")));
        }
        Expander::new(self, context).warn_about_options(command, &changes);
        if changes.on.contains('F') {
            return Ok(listing::functions(self, operands, context));
        }
        if operands.is_empty() || (changes.on.contains('p') && !sets_attribute) {
            return listing::variables(self, command, &changes.on, operands, context);
        }

        let mut status = 0;
        for operand in operands {
            let declaration = Declaration::parse(operand)
                .filter(|declaration| !sets_attribute || declaration.subscript.is_none());
            let Some(declaration) = declaration else {
                status =
                    self.report_failure(command, Halt::invalid_identifier(operand), context)?;
                context.reject(command, Reason::Usage);
                continue;
            };
            if changes.on.contains('x') && ["BASHOPTS", "SHELLOPTS"].contains(&declaration.name) {
                super::report_no_effect(&format!("Exporting {}", declaration.name), context);
            }
            let literal = invocation.arrays.get(declaration.name);
            // In Bash 4.2, even `readonly` and `export` make an array literal local.
            let is_local = is_in_function
                && !changes.on.contains('g')
                && (!sets_attribute || (literal.is_some() && version == Version::V4_2));
            // `readonly -a name` doesn't create an array unless it assigns a value.
            let mut changes = changes.clone();
            if sets_attribute && declaration.value.is_none() {
                changes.on.retain(|letter| !"aA".contains(letter));
            }
            if changes.off.is_empty() && changes.on.contains(['r', 'x']) {
                Expander::new(self, context)
                    .keep_temporary_variable(declaration.name, sets_attribute);
            }
            changes.keeps_text = sets_attribute && !changes.on.contains(['a', 'A']);
            let result = Expander::for_built_in(self, context).declare(
                &declaration,
                literal.cloned(),
                &changes,
                is_local,
            );
            if let Err(halt) = result {
                if literal.is_some() && matches!(halt, Halt::Strict(_)) {
                    Expander::new(self, context).warn("how Bash continues after this error");
                }
                let halt = if sets_attribute || declaration.subscript.is_some() {
                    halt
                } else {
                    halt.relax()
                };
                let prefix = if sets_attribute { "" } else { command };
                status = self.report_failure(prefix, halt, context)?;
            }
        }
        Ok(status)
    }
}

impl Expander<'_, '_> {
    /// Declares one variable. `literal` holds the elements if its value is an array literal.
    fn declare(
        &mut self,
        declaration: &Declaration,
        literal: Option<Elements>,
        changes: &Changes,
        is_local: bool,
    ) -> Result<(), Halt> {
        let Declaration { name, appends, .. } = *declaration;
        if literal.is_some() {
            self.check_array_declaration(declaration, changes)?;
        }
        self.warn_if_changing_special(name);
        // A local variable can hide a caller's read-only one, but not a global one.
        if is_local && !self.shell.bash.is_local(name) {
            self.writable(name)?;
        }
        if is_local {
            self.warn_about_local(name);
            self.shell.make_local(name, self.context);
        } else if changes.on.contains('g')
            && (self.shell.bash.is_local(name) || self.shell.bash.is_temporary(name))
        {
            let feature = "declare -g for a name that's also local";
            return Err(Halt::Unsupported(feature.to_owned()));
        }

        if declaration.value.is_some() || changes.off.contains('r') {
            self.writable(name)?;
        }
        let mut variable = self.shell.copy_variable(name, self.context);
        if changes.off.contains('x') {
            self.warn_if_hiding_export(name);
        }
        if is_local && changes.on.contains('A') && matches!(variable.array, Some(Array::Indexed(_)))
        {
            self.version()
                .reject_if_4_2("local -A for an indexed array")?;
        }
        apply_changes(
            &mut variable,
            name,
            changes,
            declaration.subscript.is_some(),
        )?;
        let is_array = variable.array.is_some();
        variable.exported |=
            self.shell.bash.has_option('a') && variable.is_unset && !is_array && !is_local;
        self.shell.store(name, Some(variable), self.context);

        let value = declaration.value.unwrap_or_default();
        let literal = match literal {
            None if is_array && !changes.keeps_text && declaration.subscript.is_none() => {
                self.quoted_literal(value)?
            }
            literal => literal,
        };
        if let Some(elements) = literal {
            self.assign_array(name, elements, appends)?;
        } else if declaration.value.is_some() {
            let key = declaration
                .subscript
                .map(|subscript| self.expand_key_to_change(name, subscript))
                .transpose()?;
            // Bash 4.2 ignores the `+` in `declare 'a[1]+=x'`.
            let appends = appends && (key.is_none() || self.version() == Version::V5_2);
            self.assign(name, key.as_ref(), value, appends)?;
        }

        // The variable becomes read-only after it has its value.
        if let Some(variable) = self.shell.bash.variables.get_mut(name)
            && changes.on.contains('r')
            && !variable.has('r')
        {
            variable.attributes.push('r');
        }
        Ok(())
    }

    fn warn_about_local(&mut self, name: &str) {
        let frames = self.shell.bash.frames.iter().rev();
        let mut scripts = frames.take_while(|frame| !frame.is_function());
        if name == "PWD" {
            self.warn("local PWD");
        } else if scripts.any(|frame| frame.has_temporary(name)) {
            self.warn("making a temporary variable local inside eval or source");
        }
    }

    /// Makes the assignment in `name=value function` outlast the call, as `export` and `readonly` do.
    /// `declare` or an outer variable with the same name can change the result, so those get a warning.
    fn keep_temporary_variable(&mut self, name: &str, sets_attribute: bool) {
        let is_predefined = self.shell.predefined_variable(name, self.context).is_some();
        let is_kept = sets_attribute && self.shell.bash.is_temporary(name);
        let frame = self
            .shell
            .bash
            .frames
            .iter_mut()
            .rfind(|it| it.shadows(name));
        let Some(frame) = frame.filter(|it| it.is_function() && it.has_temporary(name)) else {
            return;
        };
        let saved = &mut frame.saved_variables;
        let hides_variable = saved
            .iter()
            .any(|(other, outer)| other == name && outer.is_some());
        if is_kept {
            saved.retain(|(other, _)| other != name);
        }
        if hides_variable || is_predefined || !is_kept {
            self.warn(&format!(
                "exporting {name} when it was set for one function call"
            ));
        }
    }

    /// Shows a warning for the combinations of options that Bash treats specially.
    fn warn_about_options(&mut self, command: &str, Changes { on, off, .. }: &Changes) {
        if command == "local" && on.contains('p') {
            self.warn("local -p");
        } else if on.contains('l') && on.contains('u') {
            self.warn("combining -l and -u");
        } else if off.contains('x') && self.shell.bash.has_option('a') {
            self.warn("unexporting a variable while set -a is on");
        }
    }

    /// Rejects the declarations with an array literal that Bash 4.2 gets wrong.
    fn check_array_declaration(
        &mut self,
        declaration: &Declaration,
        Changes { on, .. }: &Changes,
    ) -> Result<(), Halt> {
        let is_in_function = self.shell.bash.function_frame().is_some();
        let feature = if declaration.appends {
            "+=(…) in a declaration"
        } else if is_in_function && on.contains('g') && on.contains('A') {
            "declare -gA with an initial value"
        } else if !is_in_function && on.contains('a') && self.is_associative(declaration.name) {
            "declare -a for an associative array"
        } else {
            return Ok(());
        };
        self.version().reject_if_4_2(feature)
    }

    /// Expands the array literal in `declare -a name='(a b)'`. Returns `None` for any other value.
    fn quoted_literal(&mut self, value: &str) -> Result<Option<Elements>, Halt> {
        if !value.starts_with('(') || !value.ends_with(')') {
            return Ok(None);
        }
        let text = format!("array={value}");
        let script = compiler::compile(&parser::parse(&text, self.version()), &text);
        if let [Step::Command(command), Step::Boundary] = &*script
            && let [assignment] = command.assignments.as_slice()
            && let Some(words) = &assignment.elements
        {
            return self.expand_elements(words).map(Some);
        }
        Err(Halt::Unsupported("this quoted array literal".to_owned()))
    }
}

fn parse_changes<'a>(
    mut arguments: &'a [String],
    letters: &str,
    signs: &[char],
) -> Result<(Changes, &'a [String]), String> {
    let mut changes = Changes::default();
    while let Some((argument, rest)) = arguments.split_first()
        && argument.len() > 1
        && argument.starts_with(signs)
    {
        arguments = rest;
        let (sign, group) = argument.split_at(1);
        if argument == "--" {
            break;
        } else if let Some(letter) = group.chars().find(|it| !letters.contains(*it)) {
            return Err(format!("{sign}{letter}: invalid option"));
        } else if sign == "-" {
            changes.on += group;
        } else {
            changes.off += group;
        }
    }
    Ok((changes, arguments))
}

/// Applies every attribute except `r` to `variable`.
fn apply_changes(
    variable: &mut Variable,
    name: &str,
    Changes { on, off, .. }: &Changes,
    has_subscript: bool,
) -> Result<(), Halt> {
    let error = |problem| Err(Halt::Error(format!("{name}: {problem}")));
    match &variable.array {
        Some(_) if off.contains(['a', 'A']) => {
            return error("cannot destroy array variables in this way");
        }
        Some(Array::Indexed(_)) if on.contains('A') => {
            return error("cannot convert indexed to associative array");
        }
        Some(Array::Associative(_)) if on.contains('a') => {
            return error("cannot convert associative to indexed array");
        }
        None if on.contains('A') => {
            let first = (!variable.is_unset).then(|| ("0".to_owned(), variable.value.clone()));
            variable.array = Some(Array::Associative(Vec::from_iter(first)));
        }
        None if on.contains('a') || has_subscript => {
            variable.array = Some(variable.to_array().into_owned());
        }
        _ => {}
    }

    for letter in on.chars().filter(|letter| "ilu".contains(*letter)) {
        let replaced = if letter == 'i' { "i" } else { "lu" };
        variable
            .attributes
            .retain(|other| !replaced.contains(other));
        variable.attributes.push(letter);
    }
    variable.attributes.retain(|letter| !off.contains(letter));
    variable.exported = (variable.exported || on.contains('x')) && !off.contains('x');
    Ok(())
}
