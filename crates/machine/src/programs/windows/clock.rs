//! The cmd built-ins `date` and `time`. Each prints the current date or time and, unless `/t` is
//! given, prompts for a new value. Changing the clock isn't simulated.

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::wording,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Date;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Time;

impl Interactive for Date {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer("Enter the new date: (mm-dd-yy) "))
    }
}

impl Interactive for Time {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Line(Prompt::answer("Enter the new time: "))
    }
}

impl Run for Date {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let date = wording::windows_date(context.now());
        handle_event("date", &format!("{date} "), &date, event, context)
    }
}

impl Run for Time {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        let short = wording::windows_listing_time(context.now());
        let long = wording::windows_time(context.now());
        handle_event("time", &short, &long, event, context)
    }
}

/// Handles an event for the `date` or `time` command. `short` is the current date or time as `/t`
/// prints it, and `long` is the form shown above the prompt for a new value.
fn handle_event(
    command: &str,
    short: &str,
    long: &str,
    event: Event,
    context: &mut ProgramContext,
) -> Outcome {
    match event {
        Event::Started(arguments)
            if arguments
                .first()
                .is_some_and(|first| first.eq_ignore_ascii_case("/t")) =>
        {
            context.print_line(short);
            Outcome::Exited(0)
        }
        Event::Started(arguments) if arguments.is_empty() => {
            context.print_line(&format!("The current {command} is: {long}"));
            Outcome::Running
        }
        Event::Line(line) if line.trim().is_empty() => Outcome::Exited(0),
        Event::Started(_) | Event::Line(_) => {
            context
                .console
                .not_simulated("You can't change the date or time in a lab.");
            context.reject(command, Reason::NotSimulated);
            Outcome::Exited(1)
        }
        Event::EndOfInput => Outcome::Exited(0),
        _ => Outcome::Exited(INTERRUPTED),
    }
}
