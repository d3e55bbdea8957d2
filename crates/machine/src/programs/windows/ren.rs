//! The cmd built-in `ren` (or `rename`), which renames files within their directory.

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::wording,
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Ren;

impl SimpleProgram for Ren {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let result = match arguments {
            [from, to] if !to.contains(['\\', '/', ':']) => rename(from, to, context),
            _ => Err(wording::INCORRECT_SYNTAX),
        };
        let Err(message) = result else { return 0 };

        context.print_error_line(message);
        context.reject("ren", Reason::NotDone);
        1
    }
}

fn rename(from: &str, to: &str, context: &mut ProgramContext) -> Result<(), &'static str> {
    let path = context.resolve(from);
    let user = context.user.clone();
    let sources = match context.files().find(&path, &user) {
        Ok(_) => vec![path],
        Err(_) => context
            .files_matching(from)
            .iter()
            .map(|file| context.resolve(file))
            .collect(),
    };
    if sources.is_empty() {
        return Err(wording::FILE_NOT_FOUND);
    }

    for source in sources {
        let old_name = source.name().unwrap_or_default();
        let target = source.parent().join(&new_name(old_name, to));
        let is_same = target
            .name()
            .unwrap_or_default()
            .eq_ignore_ascii_case(old_name);
        if !is_same && context.files().find(&target, &user).is_ok() {
            return Err("A duplicate file name exists, or the file\ncannot be found.");
        }
        context
            .files_mut()
            .rename(&source, &target, &user)
            .map_err(wording::windows_error)?;
    }
    Ok(())
}

/// Builds a file's new name from `pattern`. A `*` before or after the dot keeps that part of the
/// old name, so `*.bak` turns `a.txt` into `a.bak`.
fn new_name(old: &str, pattern: &str) -> String {
    let (old_stem, old_extension) = old.rsplit_once('.').unwrap_or((old, ""));
    match pattern.rsplit_once('.') {
        Some(("*", extension)) if extension != "*" => format!("{old_stem}.{extension}"),
        Some((stem, "*")) if stem != "*" => format!("{stem}.{old_extension}"),
        _ if pattern == "*" || pattern == "*.*" => old.to_owned(),
        _ => pattern.to_owned(),
    }
}
