//! Detects changes to a running script. Real Bash reads a script as it goes, but the simulator reads
//! it once.

use dojo_base::bytes::Bytes;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::Shell;
use crate::{
    files::{Contents, Path},
    kernel::context::ProgramContext,
};

/// A script's file, as it was when the script started.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct ScriptFile {
    path: Path,
    size: usize,
    digest: Bytes,
    /// The contents that last matched `digest`. Every write replaces a file's buffer, so there's no
    /// need to hash the file again while it still shares this one.
    #[serde(skip)]
    verified: Option<Contents>,
}

impl PartialEq for ScriptFile {
    fn eq(&self, other: &Self) -> bool {
        self.path == other.path && self.size == other.size && self.digest == other.digest
    }
}

impl ScriptFile {
    fn matches(&mut self, contents: &Contents) -> bool {
        let bytes = contents.bytes();
        if let Some(verified) = &self.verified
            && std::ptr::eq(verified.bytes(), bytes)
        {
            return true;
        }
        let is_same = bytes.len() == self.size && digest(bytes) == self.digest;
        self.verified = is_same.then(|| contents.clone());
        is_same
    }
}

impl Shell {
    /// Records that this shell's script, `text`, came from `path`. Does nothing if that's a pipe or a
    /// device.
    pub(crate) fn watch_script(&mut self, path: Path, text: &str, context: &ProgramContext) {
        if context.files().find(&path, "root").is_err() {
            return;
        }
        self.bash.watched_script = Some(ScriptFile {
            path,
            size: text.len(),
            digest: digest(text.as_bytes()),
            verified: None,
        });
    }

    /// Shows a notice if the script's file has changed. A missing file counts, because it might have
    /// been overwritten first.
    pub(super) fn report_changed_script(&mut self, context: &mut ProgramContext) {
        let Some(file) = &mut self.bash.watched_script else {
            return;
        };
        let change = match context.files().find(&file.path, "root") {
            Ok(entry) if file.matches(&entry.contents) => return,
            Ok(_) => "changed",
            Err(_) => "was moved or deleted",
        };
        self.bash.watched_script = None;
        context.console.notice_once(format!(
            "The script {} {change} while it was running. This lab runs the original text, and so \
             does real Bash unless the file is edited in place.",
            self.script_name()
        ));
    }
}

fn digest(bytes: &[u8]) -> Bytes {
    Bytes(Sha256::digest(bytes).to_vec())
}
