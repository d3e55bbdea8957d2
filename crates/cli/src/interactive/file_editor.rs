//! Copies a simulated file to a temporary file and opens it in the user's real text editor.

use std::{
    fs, io,
    path::Path,
    process::{Command, ExitStatus},
};

use dojo_base::console::EditRequest;

use crate::{args::environment, terminal::screen::print_notice};

/// Runs the editor and returns the new text, or `None` if the user didn't save any changes. On an
/// I/O error, prints a notice and returns `None`.
pub(crate) fn edit(editing: &EditRequest) -> Option<String> {
    try_edit(editing).unwrap_or_else(|error| {
        print_notice(&format!(
            "The editor failed: {error}. {} wasn't changed.",
            editing.path
        ));
        None
    })
}

fn try_edit(editing: &EditRequest) -> io::Result<Option<String>> {
    let directory = tempfile::tempdir()?;
    let name = editing
        .path
        .rsplit(['/', '\\'])
        .next()
        .filter(|name| !name.is_empty())
        .unwrap_or("text");
    let file = directory.path().join(name);
    // If the text is empty, let the editor create the temporary file. That way, the file exists
    // only if the user saved, so we can tell saving an empty file from quitting without saving.
    if !editing.text.is_empty() {
        fs::write(&file, &editing.text)?;
    }

    let status = run_editor(&file)?;
    if !status.success() || !file.exists() {
        return Ok(None);
    }

    let text = fs::read_to_string(&file)?;
    let was_saved = editing.text.is_empty() || text != editing.text;
    Ok(was_saved.then_some(text))
}

/// Runs the editor through `sh`, because `$VISUAL` and `$EDITOR` can include options.
fn run_editor(file: &Path) -> io::Result<ExitStatus> {
    let editor = environment::editor();
    Command::new("sh")
        .arg("-c")
        .arg(format!("{editor} \"$1\""))
        .arg("sh")
        .arg(file)
        .status()
}
