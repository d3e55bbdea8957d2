//! `free`: reports memory usage. The numbers never change.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::options::{flag, parse},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Free;

/// Total, used, free, shared, cached, and available memory, in KiB. The values are typical of a
/// small instance.
const MEMORY: [u64; 6] = [983_148, 72_104, 594_164, 408, 316_880, 770_660];

impl SimpleProgram for Free {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('b', "bytes"),
            flag('k', "kilo"),
            flag('m', "mega"),
            flag('g', "giga"),
            flag('h', "human"),
            flag('t', "total"),
        ];
        let options = match parse("free", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        let format_size = |kilobytes: u64| match options.occurrences.last() {
            Some(('b', _)) => (kilobytes * 1024).to_string(),
            Some(('m', _)) => (kilobytes / 1024).to_string(),
            Some(('g', _)) => (kilobytes / 1_048_576).to_string(),
            Some(('h', _)) if kilobytes == 0 => "0B".to_owned(),
            Some(('h', _)) if kilobytes < 1024 => format!("{kilobytes}K"),
            Some(('h', _)) => format!("{}M", kilobytes / 1024),
            _ => kilobytes.to_string(),
        };
        let row = |label: &str, sizes: &[u64]| {
            let cells: String = sizes
                .iter()
                .map(|size| format!("{:>12}", format_size(*size)))
                .collect();
            format!("{label:<7}{}", cells.strip_prefix(' ').unwrap_or(&cells))
        };

        context.print_line(
            "              total        used        free      shared  buff/cache   available",
        );
        context.print_line(&row("Mem:", &MEMORY));
        context.print_line(&row("Swap:", &[0; 3]));
        if options.has('t') {
            context.print_line(&row("Total:", &MEMORY[..3]));
        }
        0
    }
}
