//! `unset`, which removes variables, array elements, and functions.

use super::Invocation;
use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{
            Expander, Halt, Version, array::Array, predefined::report_ignored_value,
            variables::split_reference,
        },
    },
};

impl Shell {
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
            if let Some((name, _)) = reference {
                Expander::new(self, context).warn_if_changing_special(name);
            }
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
    /// Call this when `name` stops being exported. If it's local, real Bash exports the outer value.
    pub(super) fn warn_if_hiding_export(&mut self, name: &str) {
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
            // A subshell doesn't have the variables that its parent's locals are hiding.
            let bash = &self.shell.bash;
            if bash.is_local(name)
                && !bash.frames.iter().any(|frame| frame.shadows(name))
                && (variable.exported || variable.local_depth != Some(bash.function_depth()))
            {
                self.warn("unsetting a local variable in a subshell");
            }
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
