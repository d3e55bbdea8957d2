//! `sleep`: waits for a given amount of simulated time.

use dojo_base::{
    clock::LabTime,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::{
        decimal::Decimal,
        duration::{parse_seconds, seconds_to_micros},
        options::parse,
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sleep {
    until: LabTime,
}

impl Interactive for Sleep {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Time(self.until)
    }
}

impl Run for Sleep {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match total_micros(&arguments, context) {
                Ok(0) => Outcome::Exited(0),
                Ok(micros) => {
                    self.until = context.now().plus_micros(micros);
                    Outcome::Running
                }
                Err(status) => Outcome::Exited(status),
            },
            Event::Interrupt => Outcome::Exited(INTERRUPTED),
            Event::Time if context.now() >= self.until => Outcome::Exited(0),
            _ => Outcome::Running,
        }
    }
}

/// Returns the sum of the duration arguments in microseconds. If a duration is missing or invalid,
/// prints an error and returns the exit status as `Err`.
fn total_micros(arguments: &[String], context: &mut ProgramContext) -> Result<u64, i32> {
    let durations = parse("sleep", arguments, &[], context)?.operands;
    if durations.is_empty() {
        return Err(usage_error("missing operand", context));
    }

    let mut total: Decimal = 0;
    for duration in &durations {
        let Some(length) = parse_seconds(duration).filter(|length| *length >= 0) else {
            return Err(usage_error(
                &format!("invalid time interval ‘{duration}’"),
                context,
            ));
        };
        total = total.saturating_add(length);
    }
    Ok(seconds_to_micros(total))
}

fn usage_error(message: &str, context: &mut ProgramContext) -> i32 {
    context.print_error_line(&format!(
        "sleep: {message}\nTry 'sleep --help' for more information."
    ));
    1
}
