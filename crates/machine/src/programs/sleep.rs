//! `sleep`: waits.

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
        duration::{in_micros, seconds},
        options::parse,
    },
};

/// `sleep`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sleep {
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
            Event::Started(arguments) => match micros(&arguments, context) {
                Ok(0) => Outcome::Ended(0),
                Ok(micros) => {
                    self.until = context.now().plus_micros(micros);
                    Outcome::Running
                }
                Err(status) => Outcome::Ended(status),
            },
            Event::Interrupt => Outcome::Ended(INTERRUPTED),
            Event::Time if context.now() >= self.until => Outcome::Ended(0),
            _ => Outcome::Running,
        }
    }
}

/// Returns the sum of the times that were asked for.
fn micros(arguments: &[String], context: &mut ProgramContext) -> Result<u64, i32> {
    let times = parse("sleep", arguments, &[], "", context)?.operands;
    let wrong = match times
        .iter()
        .find(|time| seconds(time).is_none_or(|seconds| seconds < 0))
    {
        None if times.is_empty() => "missing operand".to_owned(),
        None => {
            let sum = times
                .iter()
                .filter_map(|time| seconds(time))
                .fold(0, Decimal::saturating_add);
            return Ok(in_micros(sum));
        }
        Some(time) => format!("invalid time interval ‘{time}’"),
    };
    context.error_line(&format!(
        "sleep: {wrong}\nTry 'sleep --help' for more information."
    ));
    Err(1)
}
