//! `nohup`: a program that goes on after its terminal has closed. What it prints goes into a file.

use serde::{Deserialize, Serialize};

use crate::kernel::{
    context::ProgramContext,
    launch,
    run::SimpleProgram,
    streams::{Sink, Source},
};

/// `nohup`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Nohup;

impl SimpleProgram for Nohup {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context.error_line("nohup: missing operand\nTry 'nohup --help' for more information.");
            return 125;
        }
        let ignores = context.streams.input == Source::Terminal;
        let to_file = context.streams.output == Sink::Terminal;
        if to_file {
            match context.open("nohup.out", true) {
                Ok(sink) => context.streams.output = sink,
                Err(_) => {
                    context.error_line("nohup: failed to open ‘nohup.out’: Permission denied");
                    return 125;
                }
            }
        }
        match (ignores, to_file) {
            (true, true) => {
                context.error_line("nohup: ignoring input and appending output to ‘nohup.out’")
            }
            (true, false) => context.error_line("nohup: ignoring input"),
            (false, true) => context.error_line("nohup: appending output to ‘nohup.out’"),
            (false, false) => {}
        }
        if ignores {
            context.streams.input = Source::Pipe(context.pipes.open(Vec::new()));
        }
        launch::start(arguments, None, Vec::new(), context, |name, why| {
            format!("nohup: failed to run command ‘{name}’: {}", why.words())
        })
    }
}
