//! Recognizes the files that a script expects its caller to have.

use dojo_base::reason::Reason;
use dojo_lab::ReplayRunner;

use super::{StepRun, needs, tree::Tree};
use crate::{Source, invocation::file_name, spelling::is_near};

impl<R: ReplayRunner> StepRun<'_, R> {
    /// Names the file that the command at `index` failed to read, if the caller has to supply it.
    pub(super) fn unread_file(&self, tree: &Tree, index: usize) -> Option<String> {
        // A runbook's reader would see the error, unless a pipeline or `$(...)` hides it.
        if self.state.read_as != Source::BashScript && !tree.is_inner(index) {
            return None;
        }
        let output = &tree[index].output;
        let reason = tree.rejection(index).map(|it| it.reason);
        // Most Unix programs report no event when they can't open a file.
        let says_missing = output.contains("No such file");
        let is_culprit = |path: &&str| {
            (says_missing && output.contains(*path))
                || (reason == Some(Reason::FileRead) && path.contains('.'))
        };
        let destination = tree.calls[index].copied().map(|(_, to)| to);
        needs::paths(&tree.calls[index])
            .filter(|path| is_culprit(path) && Some(*path) != destination)
            .find_map(|path| self.callers_file(path))
    }

    /// Like [`Self::unread_file`], for a test such as `[ -f FILE ]`.
    pub(super) fn tested_file(&self, tree: &Tree, index: usize) -> Option<String> {
        let call = &tree.calls[index];
        if !["[", "[[", "test"].contains(&call.program()) {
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
            self.callers_file(&path).filter(|_| !path.contains('$'))
        })
    }

    /// Explains that `path` is missing, unless the script or the client software should create it.
    fn callers_file(&self, path: &str) -> Option<String> {
        let (state, name) = (&self.state, file_name(path));
        let launch = &state.launch;
        let mut supplied = launch.arguments.iter().chain(launch.environment.values());
        let mut created = state.overview.files.iter();
        let is_callers = supplied.any(|it| it == path)
            || !(path.starts_with("/opt/cloudhsm") || created.any(|it| is_near(it, name)));
        if !is_callers || name.is_empty() || state.exists(path) {
            return None;
        }
        let advice = if regex!(r"^(\./|~/|/home/ec2-user/)?[^/]+$").is_match(path) {
            launch.interface.add_file()
        } else {
            "start from a state file that has it"
        };
        Some(self.mask(&format!(
            "The lab doesn't have your file `{path}`. To test this, {advice}."
        )))
    }
}
