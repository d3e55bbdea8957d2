//! `readlink` and `realpath`: the whole path of a file. There are no links here.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        each_file::missing_operand,
        options::{flag, parse},
        wording,
    },
};

/// `readlink`, or `realpath`, which says why it finds none.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Readlink<const IS_REALPATH: bool>;

impl<const IS_REALPATH: bool> SimpleProgram for Readlink<IS_REALPATH> {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let name = if IS_REALPATH { "realpath" } else { "readlink" };
        let known = [
            flag('e', "canonicalize-existing"),
            flag('m', "canonicalize-missing"),
            flag('f', "canonicalize"),
            flag('q', "quiet"),
            flag('s', "no-symlinks"),
            flag('n', "no-newline"),
        ];
        let options = match parse(
            name,
            arguments,
            &known,
            "LPvz relative-to relative-base verbose zero",
            context,
        ) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            return missing_operand(name, "operand", context);
        }
        let mut status = 0;
        for file in &options.operands {
            let (path, files, user) = (context.resolve(file), context.files(), &context.user);
            let found = match () {
                () if options.has('m') || path.parts().is_empty() => Ok(()),
                () if options.has('e') => files.find(&path, user).map(drop),
                () if IS_REALPATH || options.has('f') => files.enter(&path.parent(), user),
                () => Err(FileError::Missing),
            };
            match found {
                Ok(()) => {
                    let end = if options.has('n') && !IS_REALPATH {
                        ""
                    } else {
                        "\n"
                    };
                    context.print(&(context.files().style().display(&path) + end));
                }
                Err(error) => {
                    status = 1;
                    if IS_REALPATH && !options.has('q') {
                        context.error_line(&format!("realpath: {file}: {}", wording::linux(error)));
                    }
                }
            }
        }
        status
    }
}
