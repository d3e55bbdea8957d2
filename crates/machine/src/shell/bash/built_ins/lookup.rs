//! `type` and `command -v`, which say what a command name refers to.

use crate::{
    kernel::{context::ProgramContext, streams::Sink},
    shell::{Shell, bash::Halt},
};

const KEYWORDS: &str = "! [[ ]] case coproc do done elif else esac fi for function if in select \
    then time until while { }";

/// Built-ins that the simulator implements as programs.
const BUILT_IN_PROGRAMS: [&str; 8] = [
    "[", "echo", "false", "kill", "printf", "pwd", "test", "true",
];

enum Meaning {
    Alias(String),
    Keyword,
    Function,
    BuiltIn,
    File(String),
}

impl Shell {
    pub(in crate::shell::bash) fn is_shell_built_in(name: &str, context: &ProgramContext) -> bool {
        context.is_built_in(name) || BUILT_IN_PROGRAMS.contains(&name)
    }

    /// Records where `name` was found in `PATH`. Real Bash wouldn't search for it again, so this
    /// shows a notice if the location has changed.
    pub(in crate::shell::bash) fn hash_program(
        &mut self,
        name: &str,
        context: &mut ProgramContext,
    ) {
        if !name.contains('/')
            && !Self::is_shell_built_in(name, context)
            && let Some(path) = context.program_path(name)
            && let Some(previous) = self.bash.hashed.insert(name.to_owned(), path.clone())
            && previous != path
        {
            context.console.notice(format!(
                "A real shell would keep using {previous} until you run hash -r. This lab runs \
                 {path} right away."
            ));
        }
    }

    fn meaning(&self, name: &str, context: &ProgramContext) -> Option<Meaning> {
        if let Some(definition) = self.alias(name) {
            Some(Meaning::Alias(definition.to_owned()))
        } else if KEYWORDS.split_ascii_whitespace().any(|it| it == name) {
            Some(Meaning::Keyword)
        } else if self.bash.functions.contains_key(name) {
            Some(Meaning::Function)
        } else if Self::is_shell_built_in(name, context) {
            Some(Meaning::BuiltIn)
        } else {
            context.program_path(name).map(Meaning::File)
        }
    }

    /// Runs `command -v`, which succeeds if it finds at least one of `names`.
    pub(super) fn run_command_v(&self, names: &[String], context: &mut ProgramContext) -> i32 {
        let mut status = 1;
        for name in names {
            let line = match self.meaning(name, context) {
                Some(Meaning::Alias(definition)) => super::alias_command(name, &definition),
                Some(Meaning::File(path)) => path,
                Some(_) => name.clone(),
                None => continue,
            };
            context.print_line(&line);
            status = 0;
        }
        status
    }

    pub(super) fn run_type(
        &self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let usage = "type [-afptP] name [name ...]";
        let flags = match self.parse_flags(arguments, "afptP", usage, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };
        if let Some(letter) = flags.any_of("af") {
            return Err(Halt::Unsupported(format!("type -{letter}")));
        }

        let mut status = 0;
        for name in flags.operands {
            let meaning = if flags.has('P') {
                context.program_path(name).map(Meaning::File)
            } else {
                self.meaning(name, context)
            };
            let (kind, description) = match &meaning {
                Some(Meaning::Alias(text)) => ("alias", format!("aliased to `{text}'")),
                Some(Meaning::Keyword) => ("keyword", "a shell keyword".to_owned()),
                Some(Meaning::Function) => ("function", "a function".to_owned()),
                Some(Meaning::BuiltIn) => ("builtin", "a shell builtin".to_owned()),
                Some(Meaning::File(path)) => ("file", path.clone()),
                None => {
                    if flags.any_of("ptP").is_none() {
                        self.print_error(&format!("type: {name}: not found"), context);
                    }
                    status = 1;
                    continue;
                }
            };

            if flags.has('t') {
                context.print_line(kind);
            } else if flags.any_of("pP").is_none() {
                if kind == "file" && self.bash.hashed.contains_key(name) {
                    context.print_line(&format!("{name} is hashed ({description})"));
                } else {
                    context.print_line(&format!("{name} is {description}"));
                }
                if kind == "function" && context.streams.output != Sink::Null {
                    context
                        .console
                        .notice("A real shell would also print the function's definition.");
                }
            } else if kind == "file" {
                context.print_line(&description);
            }
        }
        Ok(status)
    }
}
