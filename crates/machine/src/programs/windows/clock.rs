//! `date` and `time` of cmd: they show the clock, and ask for a new time unless `/t` follows.

use dojo_base::{
    clock::LabTime,
    console::Prompt,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    support::wording,
};

/// `date`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Date;

/// `time`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Time;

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
        show("date", event, context, |now| {
            (wording::windows_date(now) + " ", wording::windows_date(now))
        })
    }
}

impl Run for Time {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        show("time", event, context, |now| {
            (wording::windows_minute(now), wording::windows_time(now))
        })
    }
}

/// Shows the short form for `/t`, or else the long one.
fn show(
    what: &str,
    event: Event,
    context: &mut ProgramContext,
    forms: fn(LabTime) -> (String, String),
) -> Outcome {
    let (short, long) = forms(context.now());
    match event {
        Event::Started(arguments)
            if arguments
                .first()
                .is_some_and(|first| first.eq_ignore_ascii_case("/t")) =>
        {
            context.line(&short);
            Outcome::Ended(0)
        }
        Event::Started(arguments) if arguments.is_empty() => {
            context.line(&format!("The current {what} is: {long}"));
            Outcome::Running
        }
        Event::Line(line) if line.trim().is_empty() => Outcome::Ended(0),
        Event::Started(_) | Event::Line(_) => {
            context
                .console
                .not_simulated("You can't change the date or time in a lab.");
            context.refuse(what, "not-yet");
            Outcome::Ended(1)
        }
        Event::EndOfInput => Outcome::Ended(0),
        _ => Outcome::Ended(INTERRUPTED),
    }
}
