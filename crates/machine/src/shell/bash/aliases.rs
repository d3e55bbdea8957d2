//! Expands aliases. This happens when a command runs, whereas real Bash does it while parsing.

use super::{
    Expander, Frame, Halt, Mode, Shell, Version,
    script::{CommandStep, Script, Step},
};
use crate::kernel::context::ProgramContext;

/// The definition of the `ll` alias, which Amazon Linux predefines for interactive shells.
pub const LL_ALIAS: &str = "ls -l --color=auto";

impl Shell {
    pub(super) fn alias(&self, name: &str) -> Option<&str> {
        let is_script = matches!(self.bash.mode.original(), Mode::Script(_));
        if is_script && !self.bash.has_named_option("expand_aliases") {
            return None;
        }
        if let Some(definition) = self.bash.aliases.get(name) {
            return Some(definition);
        }
        (name == "ll" && self.bash.is_interactive()).then_some(LL_ALIAS)
    }

    /// Returns the command's words with any alias replaced. If the alias is more than plain words,
    /// this starts it as a script and returns `None`.
    pub(super) fn expand_alias(
        &mut self,
        command: &CommandStep,
        context: &mut ProgramContext,
    ) -> Result<Option<Vec<String>>, Halt> {
        let mut words = command.words.clone();
        let name = command
            .words
            .first()
            .filter(|name| !self.is_running_alias(name));
        let Some(alias) = name.and_then(|name| self.alias(name)) else {
            return Ok(Some(words));
        };
        let first = alias.split_whitespace().next().unwrap_or_default();
        let needs_parsing = alias.contains(|it| "'\"\\`;|&<>(!#\n".contains(it))
            || first.contains('=')
            || first == "time"
            || (first != words[0] && self.alias(first).is_some());
        if !needs_parsing {
            words.splice(..1, alias.split_whitespace().map(String::from));
            return Ok(Some(words));
        }

        let text = substitute_alias(alias, &words);
        // Real Bash attaches these to the alias's first or last command.
        let is_attached =
            !command.redirections.is_empty() || self.is_simple_stage() || self.is_status_tested();
        if !command.assignments.is_empty()
            || (is_attached && alias.contains([';', '|', '&', '\n']) && !alias.ends_with('}'))
        {
            Expander::new(self, context)
                .warn("how this alias combines with the rest of the command");
        }
        if let Some(streams) = self.open_redirections(&command.redirections, 0, context)? {
            let outer = std::mem::replace(&mut context.streams, streams);
            self.bash
                .frames
                .push(Frame::restoring(Script::default(), outer));
            self.load_script(&text, context);
        } else if text.ends_with('}') && Version::of(context) == Version::V4_2 {
            // As for any other group, the failure doesn't trigger `set -e`.
            self.bash.errexit_applies = false;
        }
        Ok(None)
    }

    fn is_running_alias(&self, name: &String) -> bool {
        self.bash.frames.array_windows().any(|[caller, callee]| {
            callee.script.is_empty()
                && caller.last_command().and_then(|it| it.words.first()) == Some(name)
        })
    }

    /// Shows a warning if a function uses the alias `name`, which is being changed. A real function
    /// keeps the aliases from when it was defined.
    pub(super) fn warn_if_function_uses_alias(&mut self, name: &str, context: &mut ProgramContext) {
        if self.alias(name).is_some() && self.bash.functions.values().any(|body| calls(body, name))
        {
            Expander::new(self, context).warn("changing an alias that a function uses");
        }
    }
}

fn calls(script: &[Step], name: &str) -> bool {
    script.iter().any(|step| match step {
        Step::Command(command) => command.words.first().is_some_and(|first| first == name),
        Step::Pipeline(stages) => stages.iter().any(|stage| calls(stage, name)),
        Step::Subshell(body, _) | Step::Group(body, _) | Step::DefineFunction(_, body) => {
            calls(body, name)
        }
        _ => false,
    })
}

/// Joins `words` into a command line, replacing the first word with the alias `definition`.
fn substitute_alias(definition: &str, words: &[String]) -> String {
    // An alias such as `ls='ls -l'` would expand forever. Only the first word is alias-expanded, so
    // putting `command` in front stops the recursion.
    let is_recursive = definition.split_whitespace().next() == Some(words[0].as_str());
    let prefix = if is_recursive { "command" } else { "" };

    let mut parts = vec![prefix, definition];
    parts.extend(words[1..].iter().map(String::as_str));
    parts.join(" ")
}
