//! `touch`: creates empty files, and changes the time of others.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        each_file::{FileWork, missing_operand},
        options::{flag, parse},
        wording,
    },
};

/// `touch`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Touch {
    creates_none: bool,
}

impl FileWork for Touch {
    const NAME: &'static str = "touch";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [flag('c', "no-create"), flag('a', ""), flag('m', "")];
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "dhrt date no-dereference reference time",
            context,
        )?;
        self.creates_none = options.has('c');
        if options.operands.is_empty() {
            return Err(missing_operand(Self::NAME, "file operand", context));
        }
        Ok(options.operands)
    }

    fn work(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let (path, user, now) = (context.resolve(file), context.user.clone(), context.now());
        let files = context.files_mut();
        let touched = match files.find(&path, &user) {
            Ok(entry) if !entry.allows(&user, 2) => Err(FileError::Denied),
            Ok(_) => {
                if let Some(entry) = files.entry_mut(&path) {
                    entry.modified = now;
                }
                Ok(())
            }
            Err(FileError::Missing) if self.creates_none => Ok(()),
            Err(FileError::Missing) => files.write_as(&path, Vec::new(), &user, now),
            Err(error) => Err(error),
        };
        touched.map_err(|error| format!("cannot touch ‘{file}’: {}", wording::linux(error)))
    }
}
