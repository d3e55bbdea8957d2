//! `echo`: its arguments on standard output (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::escapes::{Reader, unescape},
};

/// `echo`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Echo;

impl SimpleProgram for Echo {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let is_option = |word: &&String| {
            word.strip_prefix('-').is_some_and(|letters| {
                !letters.is_empty() && letters.bytes().all(|letter| b"neE".contains(&letter))
            })
        };
        let options = arguments.iter().take_while(is_option).count();
        let letters = arguments[..options].concat();
        let text = arguments[options..].join(" ");
        let has_escapes = letters.rfind('e') > letters.rfind('E');
        let (text, goes_on) = if has_escapes {
            unescape(&text, Reader::Echo)
        } else {
            (text.into_bytes(), true)
        };
        context.write(&text);
        if goes_on && !letters.contains('n') {
            context.print("\n");
        }
        0
    }
}
