//! Edits the text of a file of the lab with the editor of the real machine: `$VISUAL`, `$EDITOR` or `vi`.

use std::{fs, path::Path, process::Command};

use dojo_lab::lab::Editing;

use crate::{args::environment, terminal::screen::print_notice};

/// Lets the learner edit a text. Returns what was saved; `None` where nothing was.
pub(crate) fn edit(editing: &Editing) -> Option<String> {
    let outcome = (|| {
        let folder = tempfile::tempdir()?;
        let name = editing
            .path
            .rsplit(['/', '\\'])
            .next()
            .filter(|name| !name.is_empty())
            .unwrap_or("text");
        let file = folder.path().join(name);
        if !editing.text.is_empty() {
            fs::write(&file, &editing.text)?;
        }
        let status = run(&file)?;
        let is_saved = status.success() && file.exists();
        let text = if is_saved {
            fs::read_to_string(&file)?
        } else {
            editing.text.clone()
        };
        Ok::<_, std::io::Error>(
            Some(text)
                .filter(|text| is_saved && (editing.text.is_empty() || *text != editing.text)),
        )
    })();
    outcome.unwrap_or_else(|error| {
        print_notice(&format!(
            "The editor failed: {error}. {} wasn't changed.",
            editing.path
        ));
        None
    })
}

/// Runs the editor. It may be a command with options of its own.
fn run(file: &Path) -> std::io::Result<std::process::ExitStatus> {
    let editor = environment::editor();
    Command::new("sh")
        .arg("-c")
        .arg(format!("{editor} \"$1\""))
        .arg("sh")
        .arg(file)
        .status()
}
