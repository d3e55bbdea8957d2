//! `uptime`: for how long a machine has run.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

/// `uptime`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Uptime;

/// Minutes for which the machines have run when a lab begins.
const MINUTES_BEFORE: u64 = 21;

impl SimpleProgram for Uptime {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        let now = context.now();
        let minutes = MINUTES_BEFORE
            + now
                .micros()
                .saturating_sub(context.machine().began.micros())
                / 60_000_000;
        let (days, hours, minutes) = (minutes / 1440, minutes / 60 % 24, minutes % 60);
        let days = match days {
            0 => String::new(),
            1 => "1 day, ".to_owned(),
            days => format!("{days} days, "),
        };
        let time = if hours == 0 {
            format!("{minutes} min")
        } else {
            format!("{hours:>2}:{minutes:02}")
        };
        let clock = now.format("%T");
        context.line(&format!(
            " {clock} up {days}{time},  1 user,  load average: 0.00, 0.01, 0.00"
        ));
        0
    }
}
