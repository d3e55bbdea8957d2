//! `basename` and `dirname`, which print part of a path. The path doesn't have to exist.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        each_file::report_missing_operand,
        options::{flag, parse, value},
    },
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Basename;

impl SimpleProgram for Basename {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [flag('a', "multiple"), value('s', "suffix")];
        let options = match parse("basename", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        let mut names = &options.operands[..];
        let mut suffix = options.get('s').unwrap_or_default();
        // Without options, the syntax is `basename NAME [SUFFIX]`.
        if options.occurrences.is_empty() && names.len() > 1 {
            if let Some(extra) = names.get(2) {
                context.print_error_line(&format!(
                    "basename: extra operand ‘{extra}’\nTry 'basename --help' for more information."
                ));
                return 1;
            }
            suffix = &names[1];
            names = &names[..1];
        }
        if names.is_empty() {
            return report_missing_operand("basename", "operand", context);
        }

        for name in names {
            let trimmed = name.trim_end_matches('/');
            let base = if trimmed.is_empty() && !name.is_empty() {
                "/"
            } else {
                trimmed.rsplit('/').next().unwrap_or_default()
            };
            let stem = base.strip_suffix(suffix).filter(|stem| !stem.is_empty());
            context.print_line(stem.unwrap_or(base));
        }
        0
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Dirname;

impl SimpleProgram for Dirname {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let options = match parse("dirname", arguments, &[], context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            return report_missing_operand("dirname", "operand", context);
        }

        for path in &options.operands {
            let directory = path
                .trim_end_matches('/')
                .rsplit_once('/')
                .map(|(directory, _)| directory.trim_end_matches('/'));
            context.print_line(match directory {
                Some("") => "/",
                Some(directory) => directory,
                None if path.starts_with('/') => "/",
                None => ".",
            });
        }
        0
    }
}
