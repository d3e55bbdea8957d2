//! `mkdir`: creates directories (`docs/reference/host.md` §5).

use serde::{Deserialize, Serialize};

use crate::{
    files::Entry,
    kernel::context::ProgramContext,
    support::{
        each_file::{FileOperation, report_missing_operand},
        options::{flag, parse, value},
        permissions, wording,
    },
};

const DEFAULT_MODE: u16 = 0o755;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Mkdir {
    /// The mode from `-m`. It doesn't apply to the parent directories that `-p` creates.
    mode: Option<u16>,
    with_parents: bool,
    verbose: bool,
}

impl FileOperation for Mkdir {
    const NAME: &'static str = "mkdir";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('p', "parents"),
            flag('v', "verbose"),
            value('m', "mode"),
        ];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.with_parents = options.has('p');
        self.verbose = options.has('v');
        if let Some(mode) = options.get('m') {
            self.mode = permissions::apply_mode_change(mode, 0o777, true);
            if self.mode.is_none() {
                context.print_error_line(&format!("mkdir: invalid mode ‘{mode}’"));
                return Err(1);
            }
        }
        if options.operands.is_empty() {
            return Err(report_missing_operand(Self::NAME, "operand", context));
        }
        Ok(options.operands)
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        if self.with_parents {
            for (end, _) in file.trim_end_matches('/').match_indices('/') {
                if end > 0 {
                    self.create(&file[..end], DEFAULT_MODE, context)?;
                }
            }
        }
        // The directory doesn't exist yet, so a final slash isn't an error.
        if !context.is_root(file)
            && let Err(error) = context.check_path(file.trim_end_matches('/'))
        {
            return Err(format_error(file, wording::linux_error(error)));
        }
        self.create(file, self.mode.unwrap_or(DEFAULT_MODE), context)
    }
}

impl Mkdir {
    fn create(&self, name: &str, mode: u16, context: &mut ProgramContext) -> Result<(), String> {
        let path = context.resolve(name);
        let user = context.user.clone();
        let now = context.now();
        let fail = |reason| Err(format_error(name, reason));

        let files = context.files_mut();
        let is_directory =
            path.components().is_empty() || files.find(&path, &user).is_ok_and(Entry::is_directory);
        if is_directory && self.with_parents {
            return Ok(());
        }
        if files.find(&path, &user).is_ok() || path.components().is_empty() {
            return fail("File exists");
        }
        if let Err(error) = files.create_directory(&path, mode, &user, now) {
            return fail(wording::linux_error(error));
        }

        if path == context.directory {
            context.console.notice(
                "You recreated the working directory. A real shell would stay in the deleted one \
                 until you run cd.",
            );
        }
        if self.verbose {
            context.print_line(&format!("mkdir: created directory ‘{name}’"));
        }
        Ok(())
    }
}

fn format_error(name: &str, reason: &str) -> String {
    format!("cannot create directory ‘{name}’: {reason}")
}
