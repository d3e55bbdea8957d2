//! `copy` of cmd: copies files, or joins them (`docs/reference/host.md` 14.4).

use serde::{Deserialize, Serialize};

use super::{Arguments, r#move::Target};
use crate::{
    files::{CopyError, FileError},
    kernel::context::ProgramContext,
    support::{
        each_file::FileWork,
        wording,
        wording::{DENIED, NO_FILE, NO_PATH, SYNTAX},
    },
};

/// The sign that ends a text. `copy` writes it behind joined files, unless `/b` says that they are no texts.
const END_OF_TEXT: u8 = 0x1a;

/// `copy`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Copy {
    target: Target,
    is_binary: bool,
    /// Each file is named.
    lists: bool,
    copied: usize,
    /// It has said why it has copied nothing.
    is_explained: bool,
}

impl FileWork for Copy {
    const NAME: &'static str = "copy";
    const REFUSAL: &'static str = "not-copied";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::read(
            "copy",
            arguments,
            &["/a", "/b", "/v", "/y", "/-y"],
            &["/d", "/l", "/n", "/z"],
            context,
        )?;
        self.is_binary = arguments.has("/b");
        let mut operands = joined(&arguments.operands);
        let target = match operands.len() {
            1 if operands[0].contains('+') => {
                operands[0].split('+').next().unwrap_or_default().to_owned()
            }
            1 => ".".to_owned(),
            2 => operands.remove(1),
            _ => {
                context.error_line(SYNTAX);
                context.refuse(Self::NAME, "usage");
                return Err(1);
            }
        };
        self.target = Target::new(&target, arguments.has("/y"), context);
        let source = operands.remove(0);
        if source.eq_ignore_ascii_case("con") {
            return Err(context.report_unsupported("copy con"));
        }
        if source.contains('+') {
            return Ok(vec![source]);
        }
        let is_folder = context
            .files()
            .enter(&context.resolve(&source), &context.user)
            .is_ok();
        let pattern = if is_folder {
            format!(r"{source}\*")
        } else {
            source.clone()
        };
        self.lists = pattern.contains(['*', '?']);
        let found = context.matching(&pattern);
        Ok(if found.is_empty() {
            vec![source]
        } else {
            found
        })
    }

    fn question(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let first = file.split('+').next().unwrap_or_default();
        let is_there = context.read(first).is_ok();
        self.target
            .question(&self.target.of(first), first, context)
            .filter(|_| is_there)
    }

    fn may_work(&mut self, answer: &str) -> bool {
        self.target.may_replace(answer)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let outcome = if file.contains('+') {
            self.join(file, context)
        } else {
            self.copy(file, context)
        };
        let Err(words) = outcome else { return Ok(()) };
        self.is_explained = words != DENIED;
        context.error_line(words);
        context.refuse(Self::NAME, Self::REFUSAL);
        Err(String::new())
    }

    fn finish(&mut self, context: &mut ProgramContext) {
        if !self.is_explained {
            context.line(&format!("        {} file(s) copied.", self.copied));
        }
    }
}

impl Copy {
    fn copy(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), &'static str> {
        if self.lists {
            context.line(file);
        }
        let (source, target) = (
            context.resolve(file),
            context.resolve(&self.target.of(file)),
        );
        let (user, now) = (context.user.clone(), context.now());
        if file.eq_ignore_ascii_case("nul") {
            context
                .files_mut()
                .write_as(&target, Vec::new(), &user, now)
                .map_err(wording::windows)?;
            self.copied += 1;
            return Ok(());
        }
        if source == target && context.read(file).is_ok() {
            context.error_line("The file cannot be copied onto itself.");
            return Ok(());
        }
        context
            .files_mut()
            .copy(&source, &target, &user, now)
            .map_err(|error| match error {
                CopyError::Source(FileError::Missing | FileError::NotAFolder) => NO_FILE,
                CopyError::Target(_, FileError::Missing | FileError::NotAFolder) => NO_PATH,
                CopyError::Source(error) | CopyError::Target(_, error) => wording::windows(error),
            })?;
        self.copied += 1;
        Ok(())
    }

    /// Writes several files one after the other into the target.
    fn join(&mut self, files: &str, context: &mut ProgramContext) -> Result<(), &'static str> {
        let mut bytes = Vec::new();
        for file in files.split('+') {
            bytes.extend_from_slice(context.read(file).map_err(wording::windows)?);
            context.line(file);
        }
        if !self.is_binary {
            bytes.push(END_OF_TEXT);
        }
        let target = context.resolve(&self.target.of(files.split('+').next().unwrap_or_default()));
        let (user, now) = (context.user.clone(), context.now());
        context
            .files_mut()
            .write_as(&target, bytes, &user, now)
            .map_err(wording::windows)?;
        self.copied = 1;
        Ok(())
    }
}

/// Puts names together that a `+` joins, with or without blanks around it.
fn joined(operands: &[String]) -> Vec<String> {
    let mut joined: Vec<String> = Vec::new();
    for operand in operands {
        match joined.last_mut() {
            Some(last) if last.ends_with('+') || operand.starts_with('+') => last.push_str(operand),
            _ => joined.push(operand.clone()),
        }
    }
    joined
}
