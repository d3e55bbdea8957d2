//! `mkdir`: creates folders (`docs/reference/host.md` 5).

use serde::{Deserialize, Serialize};

use crate::{
    kernel::context::ProgramContext,
    support::{
        each_file::{FileWork, missing_operand},
        options::{flag, parse, value},
        permissions, wording,
    },
};

/// `mkdir`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Mkdir {
    mode: Option<u16>,
    with_parents: bool,
    verbose: bool,
}

impl FileWork for Mkdir {
    const NAME: &'static str = "mkdir";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('p', "parents"),
            flag('v', "verbose"),
            value('m', "mode"),
        ];
        let options = parse(Self::NAME, arguments, &known, "Z", context)?;
        (self.with_parents, self.verbose) = (options.has('p'), options.has('v'));
        if let Some(written) = options.get('m') {
            self.mode = permissions::changed(written, 0o777, true);
            if self.mode.is_none() {
                context.error_line(&format!("mkdir: invalid mode ‘{written}’"));
                return Err(1);
            }
        }
        if options.operands.is_empty() {
            return Err(missing_operand(Self::NAME, "operand", context));
        }
        Ok(options.operands)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let ends = file
            .match_indices('/')
            .map(|(at, _)| at)
            .filter(|at| *at > 0 && self.with_parents);
        let ends: Vec<usize> = ends.chain([file.len()]).collect();
        for end in ends {
            self.create(&file[..end], end == file.len(), context)?;
        }
        Ok(())
    }
}

impl Mkdir {
    fn create(
        &self,
        written: &str,
        is_last: bool,
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let (path, user, now) = (
            context.resolve(written),
            context.user.clone(),
            context.now(),
        );
        let complaint = |words| Err(format!("cannot create directory ‘{written}’: {words}"));
        let files = context.files_mut();
        if files.enter(&path, &user).is_ok() && self.with_parents {
            return Ok(());
        }
        if files.find(&path, &user).is_ok() || path.parts().is_empty() {
            return complaint("File exists");
        }
        let mode = self.mode.filter(|_| is_last).unwrap_or(0o755);
        if let Err(error) = files.create_folder(&path, mode, &user, now) {
            return complaint(wording::linux(error));
        }
        if self.verbose {
            context.line(&format!("mkdir: created directory ‘{written}’"));
        }
        Ok(())
    }
}
