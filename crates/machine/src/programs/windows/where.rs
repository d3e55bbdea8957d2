//! `where` of Windows: the files that a name starts.

use serde::{Deserialize, Serialize};

use super::below;
use crate::{
    kernel::{context::ProgramContext, installed, run::SimpleProgram},
    system::flavour::Flavour,
};

/// `where`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Where;

impl SimpleProgram for Where {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let (folder, names) = match arguments {
            [option, folder, names @ ..] if option.eq_ignore_ascii_case("/r") => {
                (Some(folder), names)
            }
            _ => (None, arguments),
        };
        if let Some(option) = names.iter().find(|argument| argument.starts_with('/')) {
            return context.report_unsupported(&format!("where {option}"));
        }
        let mut status = 0;
        for name in names {
            let found = match folder {
                Some(folder) => {
                    let folder = context.files().style().display(&context.resolve(folder));
                    below(
                        &format!(r"{}\{name}", folder.trim_end_matches('\\')),
                        context,
                    )
                }
                None => found(name, context),
            };
            if found.is_empty() {
                context.error_line("INFO: Could not find files for the given pattern(s).");
                status = 1;
            }
            found.iter().for_each(|path| context.line(path));
        }
        status
    }
}

fn found(name: &str, context: &ProgramContext) -> Vec<String> {
    let path = context.variable("path").unwrap_or_default();
    let here = context.files().style().display(&context.folder);
    let folders = [here.as_str()]
        .into_iter()
        .chain(path.split(';').filter(|folder| !folder.is_empty()));
    let mut found: Vec<String> = folders
        .flat_map(|folder| {
            ["", ".com", ".exe", ".bat", ".cmd"]
                .map(|end| format!(r"{}\{name}{end}", folder.trim_end_matches('\\')))
        })
        .flat_map(|path| context.matching(&path))
        .collect();
    let bare = name.to_ascii_lowercase();
    let bare = bare.strip_suffix(".exe").unwrap_or(&bare);
    if installed::find(
        context.world.extension(),
        bare,
        Flavour::Windows,
        context.machine,
        true,
    )
    .is_some()
    {
        found.push(format!(r"C:\Windows\System32\{bare}.exe"));
    }
    found
}
