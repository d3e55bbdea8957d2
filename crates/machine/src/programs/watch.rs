//! `watch`: runs a command again and again, each time on a cleared screen, until Ctrl-C.

use dojo_base::{
    clock::LabTime,
    console::Effect,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        launch,
        run::{Interactive, Run, View},
    },
    support::{
        duration::micros_of,
        options::{flag, parse_before_command, value},
    },
};

/// `watch`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Watch {
    command: String,
    /// Microseconds between two runs.
    interval: u64,
    next: LabTime,
}

/// The shortest interval in microseconds.
const INTERVAL_MIN: u64 = 100_000;

impl Interactive for Watch {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Time(self.next)
    }
}

impl Run for Watch {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.read(&arguments, context) {
                Ok(()) => self.show(context),
                Err(status) => return Outcome::Ended(status),
            },
            Event::Time if context.now() >= self.next => self.show(context),
            Event::ProgramsEnded(_) => {
                self.next = context.now().plus_micros(self.interval.max(INTERVAL_MIN))
            }
            Event::Interrupt => return Outcome::Ended(0),
            _ => {}
        }
        Outcome::Running
    }
}

impl Watch {
    fn read(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let known = [value('n', "interval"), flag('d', "differences")];
        let options = parse_before_command(
            "watch",
            arguments,
            &known,
            "bcegptx chgexit errexit exec no-title",
            context,
        )?;
        let interval = options.get('n').unwrap_or("2");
        let complaint = match micros_of(interval) {
            None => format!("watch: failed to parse argument: '{interval}'"),
            Some(_) if options.operands.is_empty() => {
                "\nUsage:\n watch [options] command".to_owned()
            }
            Some(micros) => {
                (self.command, self.interval) =
                    (options.operands.join(" "), micros.max(INTERVAL_MIN));
                return Ok(());
            }
        };
        context.error_line(&complaint);
        Err(1)
    }

    fn show(&self, context: &mut ProgramContext) {
        let tenths = self.interval / INTERVAL_MIN;
        let title = format!("Every {}.{}s: {}", tenths / 10, tenths % 10, self.command);
        context.console.ask(Effect::Clear);
        context.line(&format!(
            "{title:<54.54}  {}\n",
            context.now().format("%a %b %e %T %Y")
        ));
        // The real one reads the output from a pipe, so no program pages it.
        let command = [
            "sh".to_owned(),
            "-c".to_owned(),
            format!("{{ {}\n}} </dev/null | cat", self.command),
        ];
        launch::start(&command, None, Vec::new(), context, |name, why| {
            format!("watch: {name}: {}", why.words())
        });
    }
}
