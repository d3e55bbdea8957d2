//! `touch`: updates the modification time of files, creating any that don't exist.

use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        each_file::{FileOperation, report_missing_operand},
        options::{flag, parse},
        wording,
    },
};

const WRITE_PERMISSION: u16 = 0o2;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Touch {
    #[serde(rename = "creates_none")]
    no_create: bool,
}

impl FileOperation for Touch {
    const NAME: &'static str = "touch";

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [flag('c', "no-create"), flag('a', ""), flag('m', "")];
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.no_create = options.has('c');
        if options.operands.is_empty() {
            return Err(report_missing_operand(Self::NAME, "file operand", context));
        }
        Ok(options.operands)
    }

    fn apply(&mut self, file: &str, context: &mut ProgramContext) -> Result<(), String> {
        let path = context.resolve(file);
        let user = context.user.clone();
        let now = context.now();

        let checked = context.check_path(file);
        let files = context.files_mut();
        let result = match checked.and_then(|()| files.find(&path, &user)) {
            Ok(entry) if !entry.allows(&user, WRITE_PERMISSION) => Err(FileError::Denied),
            Ok(_) => {
                if let Some(entry) = files.entry_mut(&path) {
                    entry.modified = now;
                }
                Ok(())
            }
            Err(FileError::Missing) if self.no_create => Ok(()),
            Err(FileError::Missing) if checked.is_ok() => {
                files.write_as(&path, Vec::new(), &user, now)
            }
            Err(error) => Err(error),
        };
        result.map_err(|error| format!("cannot touch ‘{file}’: {}", wording::linux_error(error)))
    }
}
