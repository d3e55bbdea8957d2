//! Puts the user's own files in the client instance's home directory.

use std::collections::BTreeMap;

use dojo_machine::files::{Contents, FileError, QUOTA};
use dojo_world::World;

use crate::Launch;

impl Launch {
    /// Returns the text of the files that `source` might run or read with `source`.
    pub(crate) fn scripts_for(&self, source: &str) -> BTreeMap<String, String> {
        let runs = regex!(r"(?m)(^|[;&|(\s])(source|\.|bash|sh) .*");
        let lines: Vec<_> = runs.find_iter(source).map(|it| it.as_str()).collect();
        let scripts = self.files.iter().filter_map(|(name, bytes)| {
            let text = str::from_utf8(bytes).ok()?;
            (text.starts_with("#!") || lines.iter().any(|line| line.contains(name)))
                .then(|| (name.clone(), text.to_owned()))
        });
        scripts.collect()
    }

    /// Takes [`Self::files`] back out of `world`, restoring any that `original` had.
    pub fn remove_files(&self, world: &mut World, original: &World) {
        let (machine, earlier) = (&mut world.instance, &original.instance.files);
        for name in self.files.keys() {
            let path = earlier.style().resolve(&machine.home, &format!("./{name}"));
            // The runbook might have removed the file itself.
            _ = machine.files.remove(&path);
            if let Ok(old) = earlier.find(&path, &machine.user) {
                let path = earlier.style().display(&path);
                (machine.files).put(
                    &path,
                    old.contents.clone(),
                    &old.owner,
                    old.mode,
                    old.modified,
                );
            }
        }
    }

    /// Writes each of [`Self::files`]. A script is made executable.
    pub(crate) fn put_files(&self, world: &mut World) -> Result<(), String> {
        let machine = &mut world.instance;
        let style = machine.files.style();
        for (name, bytes) in &self.files {
            let path = style.resolve(&machine.home, &format!("./{name}"));
            let written = if name.contains(['/', '\\']) || name.contains(char::is_control) {
                Err(FileError::Denied)
            } else {
                (machine.files).write(&path, bytes.clone(), &machine.user, world.clock)
            };
            let shown = name.escape_debug();
            written.map_err(|error| match error {
                FileError::Full => format!(
                    "'{shown}' doesn't fit, because the lab holds only {} MB of files",
                    QUOTA >> 20
                ),
                _ => format!("the home directory can't have a file named '{shown}'"),
            })?;
            if bytes.starts_with(b"#!") {
                let contents = Contents::Bytes(bytes[..].into());
                (machine.files).put(
                    &style.display(&path),
                    contents,
                    &machine.user,
                    0o755,
                    world.clock,
                );
            }
        }
        Ok(())
    }
}
