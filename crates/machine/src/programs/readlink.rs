//! `readlink` and `realpath`: print a file's absolute path. The emulated file system has no
//! symbolic links.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        each_file::report_missing_operand,
        options::{flag, parse},
        wording,
    },
};

/// The `realpath` program if `IS_REALPATH` is true, and `readlink` otherwise. If a path can't be
/// resolved, `realpath` prints an error, while `readlink` fails silently.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Readlink<const IS_REALPATH: bool>;

impl<const IS_REALPATH: bool> SimpleProgram for Readlink<IS_REALPATH> {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let name = if IS_REALPATH { "realpath" } else { "readlink" };
        let supported = [
            flag('e', "canonicalize-existing"),
            flag('m', "canonicalize-missing"),
            flag('f', "canonicalize"),
            flag('q', "quiet"),
            flag('s', "no-symlinks"),
            flag('n', "no-newline"),
        ];
        let options = match parse(name, arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            return report_missing_operand(name, "operand", context);
        }

        let mut status = 0;
        for file in &options.operands {
            let path = context.resolve(file);
            let result = if file.is_empty() {
                Err(FileError::Missing)
            } else if options.has('m') || path.components().is_empty() {
                Ok(())
            } else if options.has('e') {
                context.find(file).map(drop)
            } else if IS_REALPATH || options.has('f') {
                // Only the last component can be missing.
                let checked = if context.files().find(&path, &context.user).is_ok() {
                    file
                } else {
                    file.trim_end_matches('/')
                };
                context.check_path(checked).and_then(|()| {
                    context
                        .files()
                        .check_can_enter(&path.parent(), &context.user)
                })
            } else {
                // Plain `readlink` succeeds only on symbolic links, which aren't simulated.
                Err(FileError::Missing)
            };
            match result {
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
                        context.print_error_line(&format!(
                            "realpath: {file}: {}",
                            wording::linux_error(error)
                        ));
                    }
                }
            }
        }
        status
    }
}
