//! The cmd built-in `copy`, which copies files or concatenates them with `+`
//! (`docs/reference/host.md` §14.4).

use dojo_base::reason::Reason;
use serde::{Deserialize, Serialize};

use super::{Arguments, target::Target};
use crate::{
    files::{CopyError, FileError},
    kernel::context::ProgramContext,
    support::{
        each_file::FileOperation,
        wording::{self, ACCESS_DENIED, FILE_NOT_FOUND, INCORRECT_SYNTAX, PATH_NOT_FOUND},
    },
};

/// Ctrl-Z, the DOS end-of-file marker. `copy` appends it to concatenated files unless `/b` is
/// given.
const EOF_MARKER: u8 = 0x1a;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Copy {
    target: Target,
    is_binary: bool,
    /// Whether to print each copied file's name, as `copy` does for a wildcard or directory source.
    #[serde(rename = "lists")]
    print_names: bool,
    copied: usize,
    /// Whether to omit the final count of copied files. Any error sets this, except that
    /// `ACCESS_DENIED` clears it.
    #[serde(rename = "is_explained")]
    skip_summary: bool,
}

impl FileOperation for Copy {
    const NAME: &'static str = "copy";
    const REJECTION_REASON: Reason = Reason::NotCopied;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let arguments = Arguments::parse(
            "copy",
            arguments,
            &["/a", "/b", "/v", "/y", "/-y"],
            &["/d", "/l", "/n", "/z"],
            context,
        )?;
        self.is_binary = arguments.has("/b");

        let mut operands = merge_concatenations(&arguments.operands);
        let target = match operands.len() {
            1 if operands[0].contains('+') => first_source(&operands[0]).to_owned(),
            1 => ".".to_owned(),
            2 => operands.remove(1),
            _ => {
                context.print_error_line(INCORRECT_SYNTAX);
                context.reject(Self::NAME, Reason::Usage);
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
        let is_directory = context
            .files()
            .check_can_enter(&context.resolve(&source), &context.user)
            .is_ok();
        let pattern = if is_directory {
            format!(r"{source}\*")
        } else {
            source.clone()
        };
        self.print_names = pattern.contains(['*', '?']);
        let found = context.files_matching(&pattern);
        Ok(if found.is_empty() {
            vec![source]
        } else {
            found
        })
    }

    fn confirmation_prompt(
        &self,
        file: &str,
        _is_at_terminal: bool,
        context: &ProgramContext,
    ) -> Option<String> {
        let source = first_source(file);
        if context.read(source).is_err() {
            return None;
        }
        self.target
            .overwrite_prompt(&self.target.path_for(source), source, context)
    }

    fn is_confirmed(&mut self, answer: &str) -> bool {
        self.target.confirm_overwrite(answer)
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let result = if file.contains('+') {
            self.concatenate(file, context)
        } else {
            self.copy(file, context)
        };
        let Err(message) = result else { return Ok(()) };

        self.skip_summary = message != ACCESS_DENIED;
        context.print_error_line(message);
        context.reject(Self::NAME, Self::REJECTION_REASON);
        Err(String::new())
    }

    fn finish(&mut self, context: &mut ProgramContext) {
        if !self.skip_summary {
            context.print_line(&format!("        {} file(s) copied.", self.copied));
        }
    }
}

impl Copy {
    fn copy(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), &'static str> {
        if self.print_names {
            context.print_line(file);
        }
        let source = context.resolve(file);
        let target = context.resolve(&self.target.path_for(file));
        let user = context.user.clone();
        let now = context.now();

        if file.eq_ignore_ascii_case("nul") {
            context
                .files_mut()
                .write_as(&target, Vec::new(), &user, now)
                .map_err(wording::windows_error)?;
            self.copied += 1;
            return Ok(());
        }
        if source == target && context.read(file).is_ok() {
            context.print_error_line("The file cannot be copied onto itself.");
            return Ok(());
        }

        context
            .files_mut()
            .copy(&source, &target, &user, now)
            .map_err(|error| match error {
                CopyError::Source(FileError::Missing | FileError::NotADirectory) => FILE_NOT_FOUND,
                CopyError::Target(_, FileError::Missing | FileError::NotADirectory) => {
                    PATH_NOT_FOUND
                }
                CopyError::Source(error) | CopyError::Target(_, error) => {
                    wording::windows_error(error)
                }
            })?;
        self.copied += 1;
        Ok(())
    }

    /// Concatenates the files in a list such as `a.txt+b.txt` and writes the result to the target.
    fn concatenate(
        &mut self,
        files: &str,
        context: &mut ProgramContext,
    ) -> Result<(), &'static str> {
        let mut bytes = Vec::new();
        for file in files.split('+') {
            bytes.extend_from_slice(context.read(file).map_err(wording::windows_error)?);
            context.print_line(file);
        }
        if !self.is_binary {
            bytes.push(EOF_MARKER);
        }

        let target = context.resolve(&self.target.path_for(first_source(files)));
        let user = context.user.clone();
        let now = context.now();
        context
            .files_mut()
            .write_as(&target, bytes, &user, now)
            .map_err(wording::windows_error)?;
        self.copied = 1;
        Ok(())
    }
}

/// Returns the first file in a source operand such as `a+b`.
fn first_source(operand: &str) -> &str {
    operand.split('+').next().unwrap_or_default()
}

/// Merges operands that are joined by a `+`, so that `a + b` becomes the single operand `a+b`.
fn merge_concatenations(operands: &[String]) -> Vec<String> {
    let mut merged: Vec<String> = Vec::new();
    for operand in operands {
        match merged.last_mut() {
            Some(last) if last.ends_with('+') || operand.starts_with('+') => last.push_str(operand),
            _ => merged.push(operand.clone()),
        }
    }
    merged
}
