//! The cmd built-in `type`, which prints files (`docs/reference/host.md` §14.4).

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, run::SimpleProgram, streams::Sink},
    support::{
        encoding,
        wording::{ACCESS_DENIED, FILE_NOT_FOUND, INCORRECT_SYNTAX},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Type;

impl SimpleProgram for Type {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if arguments.is_empty() {
            context.print_error_line(INCORRECT_SYNTAX);
            return 1;
        }

        let mut files = Vec::new();
        for argument in arguments {
            let found = context.files_matching(argument);
            if found.is_empty() {
                // Nothing matched. Keep the argument so that the loop below reports the error.
                files.push(argument.clone());
            } else {
                files.extend(found);
            }
        }

        let mut status = 0;
        for file in &files {
            match context.read(file).map(<[u8]>::to_vec) {
                Ok(bytes) => {
                    if files.len() > 1 {
                        context.print_error(&format!("\n{file}\n\n\n"));
                    }
                    print(&bytes, context);
                }
                Err(error) => {
                    let denied = matches!(error, FileError::Denied | FileError::IsADirectory);
                    context.print_error_line(if denied {
                        ACCESS_DENIED
                    } else {
                        FILE_NOT_FOUND
                    });
                    status = 1;
                }
            }
        }
        status
    }
}

/// Writes `bytes` to standard output, unchanged if the output is a pipe or file. On a terminal,
/// decodes the text and makes sure it ends in a newline, since cmd adds one before its next prompt.
fn print(bytes: &[u8], context: &mut ProgramContext) {
    if context.streams.output != Sink::Terminal {
        return context.write(bytes);
    }
    let text = encoding::decode(bytes);
    context.print(&text);
    if !text.ends_with('\n') {
        context.print("\n");
    }
}
