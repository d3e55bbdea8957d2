//! `free`: the memory of a machine.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
};

/// `free`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Free;

/// Total, used, free, shared, cached and available memory in KB, as on a small instance.
const MEMORY: [u64; 6] = [983_148, 72_104, 594_164, 408, 316_880, 770_660];

impl SimpleProgram for Free {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [
            flag('b', "bytes"),
            flag('k', "kilo"),
            flag('m', "mega"),
            flag('g', "giga"),
            flag('h', "human"),
            flag('t', "total"),
        ];
        let options = match parse(
            "free",
            arguments,
            &known,
            "clsw count seconds si wide",
            context,
        ) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let shown = |kilobytes: u64| match options.given.last() {
            Some(('b', _)) => (kilobytes * 1024).to_string(),
            Some(('m', _)) => (kilobytes / 1024).to_string(),
            Some(('g', _)) => (kilobytes / 1_048_576).to_string(),
            Some(('h', _)) if kilobytes == 0 => "0B".to_owned(),
            Some(('h', _)) if kilobytes < 1024 => format!("{kilobytes}K"),
            Some(('h', _)) => format!("{}M", kilobytes / 1024),
            _ => kilobytes.to_string(),
        };
        let row = |title: &str, numbers: &[u64]| {
            let numbers: String = numbers
                .iter()
                .map(|number| format!("{:>12}", shown(*number)))
                .collect();
            format!(
                "{title:<7}{}",
                numbers.strip_prefix(' ').unwrap_or(&numbers)
            )
        };
        context.line(
            "              total        used        free      shared  buff/cache   available",
        );
        context.line(&row("Mem:", &MEMORY));
        context.line(&row("Swap:", &[0; 3]));
        if options.has('t') {
            context.line(&row("Total:", &MEMORY[..3]));
        }
        0
    }
}
