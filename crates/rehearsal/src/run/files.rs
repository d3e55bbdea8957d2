//! Recognizes the files that a document expects its reader to have.

use dojo_base::reason::Reason;
use dojo_lab::ReplayRunner;

use super::{
    StepRun,
    gaps::{Gap, GapKind},
    tree::Tree,
};
use crate::{Source, invocation::file_name, spelling::is_near};

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Names the file that the command at `index` failed to read, if the reader has to supply it.
    pub(super) fn missing_file(&self, tree: &Tree, index: usize, line: usize) -> Option<Gap> {
        let (call, output) = (&tree.calls[index], &tree[index].output);
        let reason = tree.rejection(index).map(|it| it.reason);
        // Most Unix programs report no event when they can't open a file.
        let says_missing = output.contains("No such file");
        let is_culprit = |path: &&str| {
            (says_missing && output.contains(*path))
                || (reason == Some(Reason::FileRead) && path.contains('.'))
        };
        let destination = call.copied().map(|(_, to)| to);
        call.paths()
            .filter(|path| is_culprit(path) && Some(*path) != destination)
            .find_map(|path| self.readers_file(path, line, call.program() != "cd"))
    }

    /// Like [`Self::missing_file`], for a test such as `[ -f FILE ]`.
    pub(super) fn tested_file(&self, tree: &Tree, index: usize, line: usize) -> Option<Gap> {
        let call = &tree.calls[index];
        if self.state.read_as != Source::BashScript
            || !["[", "[[", "test"].contains(&call.program())
        {
            return None;
        }
        // The words of `[[` aren't recorded.
        let written = tree[index].source.split(' ');
        let words: Vec<_> = match call.arguments() {
            [] => written.map(|word| word.trim_matches(['"', '\''])).collect(),
            words => words.iter().map(String::as_str).collect(),
        };
        let mut tests = words
            .windows(2)
            .filter(|it| ["-e", "-f", "-r", "-s"].contains(&it[0]));
        tests.find_map(|test| {
            let path = self.state.overview.preview.value_of(test[1]);
            let gap = self
                .readers_file(&path, line, true)
                .filter(|_| !path.contains('$'))?;
            Some(Gap {
                kind: GapKind::Tolerated,
                ..gap
            })
        })
    }

    /// Explains that `path` is missing, unless the document or the client software should create it.
    fn readers_file(&self, path: &str, line: usize, is_file: bool) -> Option<Gap> {
        let (state, name) = (&self.state, file_name(path));
        let launch = &state.launch;
        let mut supplied = launch.arguments.iter().chain(launch.environment.values());
        let mut created = state
            .overview
            .files
            .iter()
            .chain(&state.overview.directories);
        let is_installed =
            path.starts_with("/opt/cloudhsm") && !regex!(r"\.(crt|key|pem)$").is_match(path);
        let is_readers =
            supplied.any(|it| it == path) || !(is_installed || created.any(|it| is_near(it, name)));
        if !is_readers || name.is_empty() || state.exists(path) {
            return None;
        }
        let noun = if is_file { "file" } else { "directory" };
        let text = self.mask(&format!("The lab doesn't have your {noun} `{path}`."));
        let gap = Gap::new(line, GapKind::Input, text);
        Some(if is_file && state.is_in_home(path) {
            gap.remedy(launch.interface.add_file())
        } else {
            gap
        })
    }
}
