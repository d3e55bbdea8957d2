//! `uptime`: prints how long the machine has been running.

use serde::{Deserialize, Serialize};

use crate::kernel::{context::ProgramContext, run::SimpleProgram};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Uptime;

/// How long a machine has already been running when the lab starts.
const INITIAL_UPTIME_MINUTES: u64 = 21;

const MICROS_PER_MINUTE: u64 = 60_000_000;
const MINUTES_PER_DAY: u64 = 24 * 60;

impl SimpleProgram for Uptime {
    fn run(&self, _arguments: &[String], context: &mut ProgramContext) -> i32 {
        let now = context.now();
        let elapsed_micros = now
            .micros()
            .saturating_sub(context.machine().start_time.micros());
        let total_minutes = INITIAL_UPTIME_MINUTES + elapsed_micros / MICROS_PER_MINUTE;
        let hours = total_minutes / 60 % 24;
        let minutes = total_minutes % 60;

        let days = match total_minutes / MINUTES_PER_DAY {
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
        context.print_line(&format!(
            " {clock} up {days}{time},  1 user,  load average: 0.00, 0.01, 0.00"
        ));
        0
    }
}
