//! `nohup`: runs a command with its input and output redirected away from the terminal.

use serde::{Deserialize, Serialize};

use crate::kernel::{
    context::ProgramContext,
    launch,
    run::SimpleProgram,
    streams::{Sink, Source},
};

/// The exit status for an error in `nohup` itself, as opposed to an error in the command it runs.
const EXIT_ERROR: i32 = 125;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Nohup;

impl SimpleProgram for Nohup {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context.print_error_line(
                "nohup: missing operand\nTry 'nohup --help' for more information.",
            );
            return EXIT_ERROR;
        }

        let ignores_input = context.streams.input == Source::Terminal;
        let redirects_output = context.streams.output == Sink::Terminal;
        if redirects_output {
            let Ok(sink) = context.open_output("nohup.out", true) else {
                context.print_error_line("nohup: failed to open ‘nohup.out’: Permission denied");
                return EXIT_ERROR;
            };
            context.streams.output = sink;
        }
        match (ignores_input, redirects_output) {
            (true, true) => {
                context
                    .print_error_line("nohup: ignoring input and appending output to ‘nohup.out’");
            }
            (true, false) => context.print_error_line("nohup: ignoring input"),
            (false, true) => context.print_error_line("nohup: appending output to ‘nohup.out’"),
            (false, false) => {}
        }
        if ignores_input {
            context.streams.input = Source::Pipe(context.pipes.open(Vec::new()));
        }

        launch::start(arguments, None, Vec::new(), context, |name, error| {
            format!("nohup: failed to run command ‘{name}’: {}", error.message())
        })
    }
}
