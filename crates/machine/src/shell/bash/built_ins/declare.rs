//! `declare` and its relatives `typeset`, `local`, `readonly`, and `export`, along with `unset`.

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
            predefined::report_ignored_value,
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
        let (target, value) = match argument.split_once('=') {
            Some((target, value)) => (target, Some(value)),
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
        ("local", Version::V4_2) => ("aAfFgilprtux", "[option] name[=value] ..."),
        ("local", Version::V5_2) => ("aAfFgiIlnprtux", "[option] name[=value] ..."),
        (_, Version::V4_2) => ("aAfFgilprtux", "[-aAfFgilrtux] [-p] [name[=value] ...]"),
        (_, Version::V5_2) => (
            "aAfFgiIlnprtux",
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
        let (mut changes, operands) = match parse_changes(invocation.arguments, letters) {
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
        let unsupported = if command == "export" { "ft" } else { "fInt" };
        if let Some(letter) = unsupported.chars().find(|it| changes.on.contains(*it)) {
            return Err(Halt::Unsupported(format!("{command} -{letter}")));
        }
        if changes.on.contains('F') {
            return Ok(listing::functions(self, operands, context));
        }
        let sets_attribute = matches!(command, "export" | "readonly");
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
                context.report_rejection(command, "usage");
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

    pub(super) fn run_unset(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let usage = "unset [-f] [-v] [name ...]";
        let is_bash_4 = Version::of(context) == Version::V4_2;
        let letters = if is_bash_4 { "fv" } else { "fnv" };
        let flags = match self.parse_flags(invocation.arguments, letters, usage, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };

        let mut status = 0;
        for operand in flags.operands {
            // In `x=1 unset x`, only the temporary variable is removed.
            if invocation.variable(operand).is_some() {
                continue;
            }
            let reference = split_reference(operand).filter(|_| !flags.has('f'));
            let variable = reference.filter(|(name, _)| {
                self.find_variable(name, context).is_some()
                    || self.bash.frames.iter().any(|frame| frame.shadows(name))
            });
            let needs_variable_name = flags.has('v') || (is_bash_4 && !flags.has('f'));
            let result = match variable {
                // This option removes only name references, which can't be created here.
                Some(_) if flags.has('n') => Ok(()),
                Some((name, subscript)) => {
                    Expander::for_built_in(self, context).unset(name, subscript)
                }
                None if needs_variable_name && reference.is_none() => {
                    Err(Halt::invalid_identifier(operand))
                }
                None if flags.has('v') => Ok(()),
                None => {
                    self.bash.remove_function(operand);
                    Ok(())
                }
            };
            if let Err(halt) = result {
                status = self.report_failure("unset", halt.relax(), context)?;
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
        if declaration.value.is_some() || is_local || changes.off.contains('r') {
            self.writable(name)?;
        }
        self.warn_if_maintained(name);
        if is_local {
            self.shell.make_local(name, self.context);
        } else if changes.on.contains('g')
            && self.shell.bash.frames.iter().any(|it| it.shadows(name))
        {
            let feature = "declare -g for a name that's also local";
            return Err(Halt::Unsupported(feature.to_owned()));
        }

        let mut variable = self.shell.copy_variable(name, self.context);
        if changes.off.contains('x') {
            self.warn_if_hiding_export(name);
        }
        apply_changes(
            &mut variable,
            name,
            changes,
            declaration.subscript.is_some(),
        )?;
        let is_array = variable.array.is_some();
        self.shell.store(name, Some(variable), self.context);

        let value = declaration.value.unwrap_or_default();
        let literal = match literal {
            None if is_array && declaration.subscript.is_none() => self.quoted_literal(value)?,
            literal => literal,
        };
        if let Some(elements) = literal {
            self.assign_array(name, elements, appends)?;
        } else if declaration.value.is_some() {
            let key = declaration
                .subscript
                .map(|subscript| self.expand_key_to_change(name, subscript))
                .transpose()?;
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

    /// Call this when `name` stops being exported. If it's local, real Bash exports the outer value.
    fn warn_if_hiding_export(&mut self, name: &str) {
        let frames = self.shell.bash.frames.iter();
        let mut hidden = frames.flat_map(|frame| &frame.saved_variables);
        if hidden
            .any(|(other, outer)| other == name && outer.as_ref().is_some_and(|it| it.exported))
        {
            self.warn("unsetting or unexporting a local variable that hides an exported one");
        }
    }

    fn unset(&mut self, name: &str, subscript: Option<&str>) -> Result<(), Halt> {
        let mut variable = self
            .writable(name)
            .map_err(|_| Halt::Error(format!("{name}: cannot unset: readonly variable")))?;
        let Some(subscript) = subscript else {
            self.shell.unset(name, self.context);
            self.warn_if_hiding_export(name);
            if self.shell.variable(name, self.context).is_none() {
                report_ignored_value(name, "", self.context);
            }
            return Ok(());
        };
        if subscript.contains(['"', '\'']) {
            self.version()
                .reject_if_4_2("quotes in the subscript for unset")?;
        }
        match (subscript, &mut variable.array) {
            ("@" | "*", Some(_)) if self.version() == Version::V4_2 => {
                return self.unset(name, None);
            }
            ("@" | "*", Some(Array::Indexed(elements))) => elements.clear(),
            (_, None)
                if self.version() == Version::V5_2
                    && !matches!(subscript, "@" | "*")
                    && self.expand_index(subscript)? == 0 =>
            {
                return self.unset(name, None);
            }
            (_, None) => return Err(Halt::Error(format!("{name}: not an array variable"))),
            (_, Some(array)) => array.remove(&self.expand_key_to_change(name, subscript)?),
        }
        self.shell.store(name, Some(variable), self.context);
        Ok(())
    }
}

fn parse_changes<'a>(
    mut arguments: &'a [String],
    letters: &str,
) -> Result<(Changes, &'a [String]), String> {
    let mut changes = Changes::default();
    while let Some((argument, rest)) = arguments.split_first()
        && argument.len() > 1
        && argument.starts_with(['-', '+'])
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
    Changes { on, off }: &Changes,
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
