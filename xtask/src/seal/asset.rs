//! Names files after their content, so that a cache can't serve the wrong version.

use crate::{digest, files::Files};

/// What a page or script needs to request a file and verify it.
pub(super) struct Asset {
    pub name: String,
    pub integrity: String,
}

impl Asset {
    /// Adds `content` to `app` as `{prefix}-{hash}{suffix}`.
    pub(super) fn add(
        app: &mut Files,
        prefix: &str,
        suffix: &str,
        content: impl Into<Vec<u8>>,
    ) -> Self {
        let content = content.into();
        let name = format!("{prefix}-{}{suffix}", digest::short(&content));
        let integrity = digest::integrity(&content);
        app.insert(&name, content);
        Self { name, integrity }
    }
}
