//! `trap`, which sets the commands that [`traps`](crate::shell::bash::traps) runs.

use crate::{
    kernel::context::ProgramContext,
    shell::{
        Shell,
        bash::{Expander, Halt, SubshellKind, Version, quoting},
    },
    support::integer::parse_integer,
};

const USAGE: &str = "trap [-lp] [[arg] signal_spec ...]";

/// Linux's signals in numerical order, starting with 1.
const SIGNALS: &str = "HUP INT QUIT ILL TRAP ABRT BUS FPE KILL USR1 SEGV USR2 PIPE ALRM TERM \
    STKFLT CHLD CONT STOP TSTP TTIN TTOU URG XCPU XFSZ VTALRM PROF WINCH IO PWR SYS";

/// Returns every condition's name, in the order that `trap` lists them.
fn conditions() -> impl Iterator<Item = String> {
    let signals = SIGNALS.split_ascii_whitespace();
    ["EXIT".to_owned()]
        .into_iter()
        .chain(signals.map(|signal| format!("SIG{signal}")))
        .chain(["DEBUG", "ERR", "RETURN"].map(String::from))
}

/// Converts a number or a name such as `int` to the name that `trap` prints.
fn condition(text: &str) -> Option<String> {
    if let Ok(number) = parse_integer(text) {
        let last = SIGNALS.split_ascii_whitespace().count();
        return conditions().take(last + 1).nth(number);
    }
    let name = text.to_ascii_uppercase();
    conditions().find(|other| *other == name || other.strip_prefix("SIG") == Some(&name))
}

fn is_real_time_signal(text: &str) -> bool {
    let name = text.to_ascii_uppercase();
    name.trim_start_matches("SIG").starts_with("RTM") || matches!(text.parse(), Ok(32..=64))
}

impl Shell {
    pub(super) fn run_trap(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<i32, Halt> {
        let flags = match self.parse_flags(arguments, "lp", USAGE, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(status),
        };
        if flags.has('l') {
            return Err(Halt::Unsupported("trap -l".to_owned()));
        }
        if flags.has('p') || flags.operands.is_empty() {
            self.warn_about_trap_listing(flags.operands.is_empty(), context);
        }
        if flags.operands.is_empty() {
            for name in conditions() {
                self.print_trap(&name, context);
            }
            return Ok(0);
        }

        let (command, names) = match flags.operands {
            names if flags.has('p') => (None, names),
            [only] if condition(only).is_none() => return Ok(self.usage_error("", USAGE, context)),
            [first, names @ ..] if !names.is_empty() && first.parse::<u8>().is_err() => {
                (Some(first).filter(|command| *command != "-"), names)
            }
            names => (None, names),
        };

        if !flags.has('p') {
            // In Bash 4.2, changing any trap in a subshell also discards an inherited `ERR` trap.
            if self.bash.parent_traps.contains_key("ERR")
                && Version::of(context) == Version::V4_2
                && self.bash.subshell_kind != Some(SubshellKind::ProcessSubstitution)
            {
                self.bash.traps.remove("ERR");
            }
            self.bash.parent_traps.clear();
        }
        let mut status = 0;
        for text in names {
            match (condition(text), command) {
                (None, _) if is_real_time_signal(text) => {
                    return Err(Halt::unsupported("real-time signals"));
                }
                (None, _) => {
                    let message = format!("trap: {text}: invalid signal specification");
                    self.print_error(&message, context);
                    status = 1;
                }
                (Some(name), _) if flags.has('p') => self.print_trap(&name, context),
                (Some(name), None) => _ = self.bash.traps.remove(&name),
                (Some(name), Some(_)) if matches!(&*name, "DEBUG" | "RETURN" | "SIGCHLD") => {
                    return Err(Halt::Unsupported(format!("the {name} trap")));
                }
                (Some(name), Some(command)) => self.set_trap(name, command, context),
            }
        }
        Ok(status)
    }

    fn warn_about_trap_listing(&mut self, lists_all: bool, context: &mut ProgramContext) {
        let has_suspended_trap = self.bash.has_option('E')
            && self.bash.parent_traps.contains_key("ERR")
            && !self.bash.traps.contains_key("ERR");
        if self.bash.is_trap_list_approximate || has_suspended_trap {
            Expander::new(self, context).warn("the traps that Bash lists in this subshell");
        } else if lists_all
            && self.bash.started_interactively()
            && Version::of(context) == Version::V4_2
        {
            Expander::new(self, context)
                .warn("the job control signals that trap lists in Bash 4.2");
        }
    }

    fn print_trap(&self, name: &str, context: &mut ProgramContext) {
        if let Some(command) = self
            .bash
            .traps
            .get(name)
            .or(self.bash.parent_traps.get(name))
        {
            context.print_line(&format!("trap -- {} {name}", quoting::single(command)));
        }
    }
}
