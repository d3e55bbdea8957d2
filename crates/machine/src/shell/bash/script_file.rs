//! Detects changes to a running script. Real Bash reads a script as it goes, but the simulator reads
//! it once.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::Shell;
use crate::{files::Path, kernel::context::ProgramContext};

/// A script's file, as it was when the script started.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ScriptFile {
    path: Path,
    size: usize,
    digest: Bytes,
}

impl Shell {
    /// Records that this shell's script, `text`, came from `path`.
    pub(crate) fn watch_script(&mut self, path: Path, text: &str) {
        self.bash.watched_script = Some(ScriptFile {
            path,
            size: text.len(),
            digest: digest(text.as_bytes()),
        });
    }

    /// Shows a notice if the script's file has changed. Hashing it after every command would be too
    /// slow, so this compares only its size until the shell exits.
    pub(super) fn report_changed_script(&mut self, is_exiting: bool, context: &mut ProgramContext) {
        if let Some(file) = &self.bash.watched_script
            && let Ok(bytes) = context.files().read(&file.path, &context.user)
            && (bytes.len() != file.size || (is_exiting && digest(bytes) != file.digest))
        {
            self.bash.watched_script = None;
            context.console.notice(format!(
                "The script {} changed while it was running. This lab ignores the change. If the \
                 file was overwritten in place, real Bash might run some of the new text.",
                self.script_name()
            ));
        }
    }
}

fn digest(bytes: &[u8]) -> Bytes {
    Bytes(Sha256::digest(bytes).to_vec())
}
