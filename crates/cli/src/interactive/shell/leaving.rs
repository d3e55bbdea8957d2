//! Saves a lesson that a learner leaves unfinished without having named a state file.

use std::{fs, path::PathBuf};

use dojo_lab::Lab;
use dojo_store::{StateFile, installation::path_error};

use super::{Shell, storage::Storage};
use crate::{
    args::environment,
    failure::Failure,
    terminal::screen::{self, CODE_INDENT},
};

impl Shell<'_> {
    /// Does nothing if the input is piped, since a script has no one to resume it.
    pub(super) fn save_unfinished_lesson(&self) {
        let lab = self.lab();
        let Some(id) = lab.start().lesson.as_deref() else {
            return;
        };
        let is_unsaved = matches!(self.storage, Storage::Lab { lock: None, .. });
        if !is_unsaved || !self.is_interactive || lab.is_complete() {
            return;
        }
        screen::print_notice(&match save(&lab, id) {
            Ok(path) => {
                let path = path.to_string_lossy();
                format!(
                    "Your progress is saved. To continue, run:\n{CODE_INDENT}hsm-dojo --state {}",
                    shlex::try_quote(&path).unwrap_or_default()
                )
            }
            Err(failure) => format!(
                "Your progress wasn't saved: {failure}\nTo choose where to save it next time, add \
                 --state FILE."
            ),
        });
    }
}

/// Writes `lab` to a new file, so that an earlier attempt at the lesson `id` is never replaced.
fn save(lab: &Lab, id: &str) -> Result<PathBuf, Failure> {
    let directory =
        environment::saved_lessons().ok_or_else(|| Failure::Input("HOME isn't set.".to_owned()))?;
    fs::create_dir_all(&directory).map_err(|error| path_error(&directory, &error.to_string()))?;
    let path = (1..u32::MAX)
        .map(|number| directory.join(format!("{id}.{number}.json")))
        .find(|path| !path.exists())
        .unwrap_or_default();
    StateFile::open(&path)?.lock()?.save_lab(&lab.save())?;
    Ok(path)
}
