//! `ren` and `rename` of cmd: give files another name in their folder.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    support::wording,
};

/// `ren`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ren;

impl SimpleProgram for Ren {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let failure = match arguments {
            [_, to] if to.contains(['\\', '/', ':']) => Some(wording::SYNTAX),
            [from, to] => rename(from, to, context).err(),
            _ => Some(wording::SYNTAX),
        };
        let Some(words) = failure else { return 0 };
        context.error_line(words);
        context.refuse("ren", "not-done");
        1
    }
}

fn rename(from: &str, to: &str, context: &mut ProgramContext) -> Result<(), &'static str> {
    let (path, user) = (context.resolve(from), context.user.clone());
    let sources = match context.files().find(&path, &user) {
        Ok(_) => vec![path],
        Err(_) => context
            .matching(from)
            .iter()
            .map(|file| context.resolve(file))
            .collect(),
    };
    if sources.is_empty() {
        return Err(wording::NO_FILE);
    }
    for source in sources {
        let target = source
            .parent()
            .join(&new_name(source.name().unwrap_or_default(), to));
        let is_same = target
            .name()
            .unwrap_or_default()
            .eq_ignore_ascii_case(source.name().unwrap_or_default());
        if !is_same && context.files().find(&target, &user).is_ok() {
            return Err("A duplicate file name exists, or the file\ncannot be found.");
        }
        context
            .files_mut()
            .rename(&source, &target, &user)
            .map_err(wording::windows)?;
    }
    Ok(())
}

/// Returns the new name: a `*` in front of or behind the dot stands for that part of the old one.
fn new_name(old: &str, pattern: &str) -> String {
    let (old_name, old_end) = old.rsplit_once('.').unwrap_or((old, ""));
    match pattern.rsplit_once('.') {
        Some(("*", end)) if end != "*" => format!("{old_name}.{end}"),
        Some((name, "*")) if name != "*" => format!("{name}.{old_end}"),
        _ if pattern == "*" || pattern == "*.*" => old.to_owned(),
        _ => pattern.to_owned(),
    }
}
