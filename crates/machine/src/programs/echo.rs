//! `echo`: prints its arguments (`docs/reference/host.md` §5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::escapes::{EscapeDialect, report_latin_1_bug, unescape},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Echo;

impl SimpleProgram for Echo {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let option_count = arguments
            .iter()
            .take_while(|argument| is_option(argument))
            .count();
        let letters = arguments[..option_count].concat();
        let text = arguments[option_count..].join(" ");

        // Whichever of `-e` and `-E` comes last wins. A `\c` escape ends the output early.
        let expands_escapes = letters.rfind('e') > letters.rfind('E');
        let (output, continues) = if expands_escapes {
            report_latin_1_bug(&text, context);
            unescape(&text, EscapeDialect::Echo)
        } else {
            (text.into_bytes(), true)
        };

        context.write(&output);
        if continues && !letters.contains('n') {
            context.print("\n");
        }
        0
    }
}

/// Returns `true` if `argument` is any combination of `-n`, `-e`, and `-E`. `echo` treats other
/// arguments as text, even if they start with a dash.
fn is_option(argument: &str) -> bool {
    argument.strip_prefix('-').is_some_and(|letters| {
        !letters.is_empty() && letters.bytes().all(|letter| b"neE".contains(&letter))
    })
}
