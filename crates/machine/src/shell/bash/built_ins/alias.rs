//! `alias` and `unalias`.

use super::report_no_effect;
use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Expander, quoting},
    },
};

impl Shell {
    pub(super) fn run_alias(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let usage = "alias [-p] [name[=value] ... ]";
        let flags = match self.parse_flags(arguments, "p", usage, context) {
            Ok(flags) => flags,
            Err(status) => return status,
        };
        if flags.operands.is_empty() || flags.has('p') {
            // `ll` is predefined and isn't stored in `aliases`, so print it separately.
            if let Some(definition) = self.alias("ll")
                && !self.bash.aliases.contains_key("ll")
            {
                context.print_line(&alias_command("ll", definition));
            }
            for (name, definition) in &self.bash.aliases {
                context.print_line(&alias_command(name, definition));
            }
        }

        let mut status = 0;
        for argument in flags.operands {
            if let Some((name, definition)) = argument.split_once('=')
                && !name.is_empty()
            {
                if name.contains(|it| " \t\n\"$&'()/;<>\\`|".contains(it)) {
                    self.print_error(&format!("alias: `{name}': invalid alias name"), context);
                    status = 1;
                    continue;
                }
                if definition.ends_with(' ') {
                    report_no_effect("A space at the end of an alias", context);
                }
                if definition.is_empty() || definition.split(' ').any(|word| word.starts_with('#'))
                {
                    Expander::new(self, context).warn("an alias that's empty or has a comment");
                }
                let previous = self.bash.aliases.insert(name.to_owned(), definition.into());
                if previous.as_deref() != Some(definition) {
                    self.warn_if_alias_is_in_use(name, context);
                }
            } else if let Some(definition) = self
                .bash
                .aliases
                .get(argument)
                .map(String::as_str)
                .or(self.alias(argument))
            {
                context.print_line(&alias_command(argument, definition));
            } else {
                self.print_error(&format!("alias: {argument}: not found"), context);
                status = 1;
            }
        }
        status
    }

    pub(super) fn run_unalias(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> i32 {
        let usage = "unalias [-a] name [name ...]";
        let flags = match self.parse_flags(arguments, "a", usage, context) {
            Ok(flags) => flags,
            Err(status) => return status,
        };
        if flags.has('a') {
            for name in self.bash.aliases.clone().keys() {
                self.warn_if_alias_is_in_use(name, context);
            }
            self.bash.aliases.clear();
            return 0;
        }
        if flags.operands.is_empty() {
            return self.usage_error("", usage, context);
        }

        let mut status = 0;
        for name in flags.operands {
            self.warn_if_alias_is_in_use(name, context);
            let was_defined = self.bash.aliases.remove(name).is_some();
            if self.alias(name).is_some() {
                report_no_effect("Removing the predefined ll alias", context);
            } else if !was_defined {
                self.print_error(&format!("unalias: {name}: not found"), context);
                status = 1;
            }
        }
        status
    }
}

/// Formats the command that would define an alias.
pub(super) fn alias_command(name: &str, definition: &str) -> String {
    format!("alias {name}={}", quoting::single(definition))
}
