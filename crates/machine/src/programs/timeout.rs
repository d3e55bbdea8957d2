//! `timeout`: runs a command with a time limit.

use dojo_base::{
    clock::LabTime,
    program::{Event, Outcome},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        launch,
        run::{INTERRUPTED, Interactive, Run},
    },
    support::{
        duration,
        options::{flag, parse_before_command, value},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Timeout {
    until: LabTime,
    /// Whether the command stays in the terminal's process group, where Ctrl-C reaches it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_foreground: bool,
}

const EXIT_TIMED_OUT: i32 = 124;

/// The exit status when `timeout` itself fails, such as on an invalid option or duration.
const EXIT_ERROR: i32 = 125;

const INTERRUPT_NOTICE: &str = "On a real machine, Ctrl-C stops timeout only when you run it from the \
    prompt. Inside a script, its command keeps running unless you add --foreground.";

impl Interactive for Timeout {
    fn has_side_effects(&self) -> bool {
        false
    }

    fn deadline(&self) -> Option<LabTime> {
        Some(self.until)
    }
}

impl Run for Timeout {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => Outcome::Exited(self.start(&arguments, context)),
            Event::ChildrenExited(status) => {
                if context.was_interrupted && !self.is_foreground {
                    context.console.notice_once(INTERRUPT_NOTICE);
                }
                Outcome::Exited(status)
            }
            Event::Time if context.now() >= self.until => Outcome::Exited(EXIT_TIMED_OUT),
            Event::Interrupt => Outcome::Exited(INTERRUPTED),
            _ => Outcome::Running,
        }
    }
}

impl Timeout {
    /// Sets the deadline and starts the command. The returned exit status matters only if the
    /// command couldn't be started.
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('f', "foreground"),
            value('k', "kill-after"),
            value('s', "signal"),
        ];
        let Ok(options) = parse_before_command("timeout", arguments, &supported, context) else {
            return EXIT_ERROR;
        };
        if options.operands.len() < 2 {
            context.print_error_line("Try 'timeout --help' for more information.");
            return EXIT_ERROR;
        }

        self.is_foreground = options.has('f');
        let time = &options.operands[0];
        let Some(micros) = duration::parse_micros(time) else {
            context.print_error_line(&format!(
                "timeout: invalid time interval ‘{time}’\n\
                 Try 'timeout --help' for more information."
            ));
            return EXIT_ERROR;
        };
        // A duration of zero disables the timeout.
        let limit = if micros == 0 { u64::MAX } else { micros };
        self.until = context.now().plus_micros(limit);

        let command = &options.operands[1..];
        launch::start(command, None, Vec::new(), context, |name, error| {
            format!(
                "timeout: failed to run command ‘{name}’: {}",
                error.message()
            )
        })
    }
}
