//! `basename` and `dirname`: the parts of a path, whether there is such a file or not.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::{
        each_file::missing_operand,
        options::{flag, parse, value},
    },
};

/// `basename`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Basename;

impl SimpleProgram for Basename {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [flag('a', "multiple"), value('s', "suffix")];
        let options = match parse("basename", arguments, &known, "z zero", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let mut names = &options.operands[..];
        let mut suffix = options.get('s').unwrap_or_default();
        if options.given.is_empty() && names.len() > 1 {
            if let Some(extra) = names.get(2) {
                let words =
                    format!("extra operand ‘{extra}’\nTry 'basename --help' for more information.");
                context.error_line(&format!("basename: {words}"));
                return 1;
            }
            (names, suffix) = (&names[..1], &names[1]);
        }
        if names.is_empty() {
            return missing_operand("basename", "operand", context);
        }
        for name in names {
            let path = name.trim_end_matches('/');
            let last = path.rsplit('/').next().unwrap_or_default();
            let last = if path.len() < name.len() && path.is_empty() {
                "/"
            } else {
                last
            };
            context.line(
                last.strip_suffix(suffix)
                    .filter(|rest| !rest.is_empty())
                    .unwrap_or(last),
            );
        }
        0
    }
}

/// `dirname`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Dirname;

impl SimpleProgram for Dirname {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let options = match parse("dirname", arguments, &[], "z zero", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        if options.operands.is_empty() {
            return missing_operand("dirname", "operand", context);
        }
        for path in &options.operands {
            let folder = path
                .trim_end_matches('/')
                .rsplit_once('/')
                .map(|(folder, _)| folder.trim_end_matches('/'));
            context.line(match folder {
                Some("") => "/",
                Some(folder) => folder,
                None if path.starts_with('/') => "/",
                None => ".",
            });
        }
        0
    }
}
