//! `watch`: runs a command repeatedly until Ctrl-C, clearing the screen each time.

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
        duration::parse_micros,
        options::{flag, parse_before_command, value},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Watch {
    command: String,
    /// The delay between the end of one run and the start of the next.
    #[serde(rename = "interval")]
    interval_micros: u64,
    #[serde(rename = "next")]
    next_run: LabTime,
}

const MICROS_PER_TENTH_SECOND: u64 = 100_000;
const MIN_INTERVAL_MICROS: u64 = MICROS_PER_TENTH_SECOND;

impl Interactive for Watch {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Time(self.next_run)
    }

    fn status_on_interrupt(&self) -> Option<i32> {
        Some(0)
    }
}

impl Run for Watch {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.configure(&arguments, context) {
                Ok(()) => self.refresh(context),
                Err(status) => return Outcome::Exited(status),
            },
            Event::Time if context.now() >= self.next_run => self.refresh(context),
            Event::ChildrenExited(_) => {
                let delay = self.interval_micros.max(MIN_INTERVAL_MICROS);
                self.next_run = context.now().plus_micros(delay);
            }
            _ => {}
        }
        Outcome::Running
    }
}

impl Watch {
    fn configure(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let supported = [value('n', "interval"), flag('d', "differences")];
        let options = parse_before_command("watch", arguments, &supported, context)?;
        let interval = options.get('n').unwrap_or("2");
        let Some(micros) = parse_micros(interval) else {
            context.print_error_line(&format!("watch: failed to parse argument: '{interval}'"));
            return Err(1);
        };
        if options.operands.is_empty() {
            context.print_error_line("\nUsage:\n watch [options] command");
            return Err(1);
        }

        self.command = options.operands.join(" ");
        self.interval_micros = micros.max(MIN_INTERVAL_MICROS);
        Ok(())
    }

    fn refresh(&self, context: &mut ProgramContext) {
        let tenths = self.interval_micros / MICROS_PER_TENTH_SECOND;
        let title = format!("Every {}.{}s: {}", tenths / 10, tenths % 10, self.command);
        context.console.emit(Effect::Clear);
        context.print_line(&format!(
            "{title:<54.54}  {}\n",
            context.now().format("%a %b %e %T %Y")
        ));

        // Pipe through `cat` so that the command doesn't see a terminal and never starts a pager.
        // This matches the real `watch`.
        let command = [
            "bash".to_owned(),
            "-c".to_owned(),
            format!("{{ {}\n}} </dev/null | cat", self.command),
        ];
        launch::start(&command, None, Vec::new(), context, |name, error| {
            format!("watch: {name}: {}", error.message())
        });
    }
}
