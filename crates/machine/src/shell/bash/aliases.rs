//! Expands aliases. This happens when a command runs, whereas real Bash does it while parsing.

use super::{
    Expander, Frame, Halt, Shell, Version,
    parser::{self, scanner::units},
    recovery::is_nested_script,
    script::{CommandStep, Script, Step},
};
use crate::kernel::context::ProgramContext;

/// The definition of the `ll` alias, which Amazon Linux predefines for interactive shells.
const LL_ALIAS: &str = "ls -l --color=auto";

const WORD_SEPARATORS: &str = " \t\n;|&()";

impl Shell {
    pub(super) fn alias(&self, name: &str) -> Option<&str> {
        let is_script = !self.bash.started_interactively();
        if is_script && !self.bash.has_named_option("expand_aliases") {
            return None;
        }
        if let Some(definition) = self.bash.aliases.get(name) {
            return Some(definition);
        }
        (name == "ll" && !is_script).then_some(LL_ALIAS)
    }

    /// Returns the command's words with any alias replaced. If the alias is more than plain words,
    /// this starts it as a script and returns `None`.
    pub(super) fn expand_alias(
        &mut self,
        command: &CommandStep,
        context: &mut ProgramContext,
    ) -> Result<Option<Vec<String>>, Halt> {
        let mut words = command.words.clone();
        let mut expanded = Vec::new();
        while let Some(name) = words.first().cloned()
            && !expanded.contains(&name)
            && !self.is_running_alias(&name)
            && let Some(alias) = self.alias(&name)
        {
            if needs_parsing(alias) {
                let text = substitute_alias(alias, &words);
                self.start_alias(&text, command, context)?;
                return Ok(None);
            }
            words.splice(..1, alias.split_whitespace().map(String::from));
            expanded.push(name);
        }
        Ok(Some(words))
    }

    /// Runs `text`, which is `command` with its alias replaced.
    fn start_alias(
        &mut self,
        text: &str,
        command: &CommandStep,
        context: &mut ProgramContext,
    ) -> Result<(), Halt> {
        // Real Bash attaches the rest of the line to the alias's first or last command.
        let program = parser::parse(text, Version::of(context));
        let chains: Vec<_> = program.statements.iter().flat_map(|it| &it.list).collect();
        let is_list = chains.len() > 1 || chains.iter().any(|chain| !chain.rest.is_empty());
        let is_pipeline = chains.iter().any(|chain| chain.first.commands.len() > 1);
        let might_differ = if command.redirections.is_empty() {
            is_list && (self.is_simple_stage() || self.is_status_tested())
        } else {
            is_list || is_pipeline || text.contains("$(")
        };
        if might_differ || !command.assignments.is_empty() {
            Expander::new(self, context)
                .warn("how this alias combines with the rest of the command");
        }
        if let Some(streams) = self.open_redirections(&command.redirections, 0, context)? {
            let outer = std::mem::replace(&mut context.streams, streams);
            self.bash
                .frames
                .push(Frame::restoring(Script::default(), outer));
            self.load_script(text, context);
        } else if text.ends_with('}') && Version::of(context) == Version::V4_2 {
            // As for any other group, the failure doesn't trigger `set -e`.
            self.bash.errexit_applies = false;
        }
        Ok(())
    }

    fn is_running_alias(&self, name: &String) -> bool {
        let frames = &self.bash.frames;
        let start = frames
            .iter()
            .rposition(|frame| frame.is_function() || is_nested_script(frame));
        frames[start.unwrap_or(0)..]
            .array_windows()
            .any(|[caller, callee]| {
                callee.script.is_empty()
                    && caller.last_command().and_then(|it| it.words.first()) == Some(name)
            })
    }

    /// Shows a warning if the alias `name`, which is being changed, appears in a command that real Bash
    /// has already parsed.
    pub(super) fn warn_if_alias_is_in_use(&mut self, name: &str, context: &mut ProgramContext) {
        if self.alias(name).is_none() {
            return;
        }
        let is_on_current_line = |frame: &Frame| {
            let rest = frame.script.get(frame.next..).unwrap_or_default();
            let line = rest.split(|step| matches!(step, Step::Boundary)).next();
            line.is_some_and(|steps| calls(steps, name))
        };
        if self.bash.functions.values().any(|body| calls(body, name)) {
            Expander::new(self, context).warn("changing an alias that a function uses");
        } else if self.bash.frames.iter().any(is_on_current_line) {
            Expander::new(self, context).warn("changing an alias on the line that uses it");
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
    // An alias such as `ls='ls | head'` would expand again in its pipeline. Quoting the name prevents
    // that.
    let units: Vec<_> = units(definition).map(|(_, unit)| unit).collect();
    let mut text = String::new();
    let mut starts_command = true;
    let mut is_arithmetic = false;
    for part in units.split_inclusive(|unit| WORD_SEPARATORS.contains(unit)) {
        let part = part.concat();
        is_arithmetic |= text.ends_with("((");
        if starts_command
            && !is_arithmetic
            && part.trim_end_matches(|it| WORD_SEPARATORS.contains(it)) == words[0]
        {
            text.push('\\');
        }
        text += &part;
        starts_command = part.ends_with([';', '|', '&', '(', '\n'])
            || (starts_command && part.trim().is_empty());
    }
    [&[text], &words[1..]].concat().join(" ")
}

/// Returns `true` if an alias has shell syntax beyond plain words.
fn needs_parsing(definition: &str) -> bool {
    let first = definition.split_whitespace().next().unwrap_or_default();
    definition.contains(|it| "'\"`;|&<>(!#\n".contains(it))
        || definition.contains("\\ ")
        || first.contains('=')
        || first == "time"
}
