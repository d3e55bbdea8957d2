//! The Windows `where` command, which finds files on the `PATH` or, with `/r`, under a directory.

use serde::{Deserialize, Serialize};

use super::find_recursively;
use crate::{
    kernel::{context::ProgramContext, installed, run::SimpleProgram},
    system::flavour::Flavour,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Where;

impl SimpleProgram for Where {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (directory, names) = match arguments {
            [option, directory, names @ ..] if option.eq_ignore_ascii_case("/r") => {
                (Some(directory), names)
            }
            _ => (None, arguments),
        };
        if let Some(option) = names.iter().find(|argument| argument.starts_with('/')) {
            return context.report_unsupported(&format!("where {option}"));
        }

        let mut status = 0;
        for name in names {
            let found = match directory {
                Some(directory) => {
                    let directory = context.files().style().display(&context.resolve(directory));
                    let pattern = format!(r"{}\{name}", directory.trim_end_matches('\\'));
                    find_recursively(&pattern, context)
                }
                None => search_path(name, context),
            };
            if found.is_empty() {
                context.print_error_line("INFO: Could not find files for the given pattern(s).");
                status = 1;
            }
            for path in &found {
                context.print_line(path);
            }
        }
        status
    }
}

/// Searches the current directory and the `PATH` for `name`, with or without an executable
/// extension. Emulated programs are listed as if they were in `System32`.
fn search_path(name: &str, context: &ProgramContext) -> Vec<String> {
    let path = context.variable("path").unwrap_or_default();
    let current = context.files().style().display(&context.directory);
    let directories = std::iter::once(current.as_str())
        .chain(path.split(';').filter(|directory| !directory.is_empty()));

    let mut found = Vec::new();
    for directory in directories {
        for extension in ["", ".com", ".exe", ".bat", ".cmd"] {
            let candidate = format!(r"{}\{name}{extension}", directory.trim_end_matches('\\'));
            found.extend(context.files_matching(&candidate));
        }
    }

    let lowercase = name.to_ascii_lowercase();
    let stem = lowercase.strip_suffix(".exe").unwrap_or(&lowercase);
    let program = installed::find(
        context.world.extension(),
        stem,
        Flavour::Windows,
        context.machine,
        true,
    );
    if program.is_some() {
        found.push(format!(r"C:\Windows\System32\{stem}.exe"));
    }
    found
}
