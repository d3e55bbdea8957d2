//! `timeout`: ends a program that takes too long.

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
        options::{parse_before_command, value},
    },
};

/// `timeout`. It waits for the program, or until that has no time left.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Timeout {
    until: LabTime,
}

/// Exit status where there was too little time.
const TOO_LATE: i32 = 124;

/// Exit status where the arguments cannot be followed.
const WRONG: i32 = 125;

impl Interactive for Timeout {
    fn deadline(&self) -> Option<LabTime> {
        Some(self.until)
    }
}

impl Run for Timeout {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => Outcome::Ended(self.begin(&arguments, context)),
            Event::ProgramsEnded(status) => Outcome::Ended(status),
            Event::Time if context.now() >= self.until => Outcome::Ended(TOO_LATE),
            Event::Interrupt => Outcome::Ended(INTERRUPTED),
            _ => Outcome::Running,
        }
    }
}

impl Timeout {
    /// Starts the program. Returns the exit status where there is none.
    fn begin(&mut self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [value('k', "kill-after"), value('s', "signal")];
        let Ok(options) = parse_before_command(
            "timeout",
            arguments,
            &known,
            " foreground preserve-status",
            context,
        ) else {
            return WRONG;
        };
        let wrong = match &options.operands[..] {
            [] | [_] => {
                context.error_line("Try 'timeout --help' for more information.");
                return WRONG;
            }
            [time, command @ ..] => match duration::micros_of(time) {
                Some(micros) => {
                    // No time at all means any time.
                    self.until =
                        context
                            .now()
                            .plus_micros(if micros == 0 { u64::MAX } else { micros });
                    return launch::start(command, None, Vec::new(), context, |name, why| {
                        format!("timeout: failed to run command ‘{name}’: {}", why.words())
                    });
                }
                None => format!("invalid time interval ‘{time}’"),
            },
        };
        context.error_line(&format!(
            "timeout: {wrong}\nTry 'timeout --help' for more information."
        ));
        WRONG
    }
}
