//! Tracks which function and file the shell is running, for `FUNCNAME`, `BASH_SOURCE`, and the
//! location in error messages.

use serde::{Deserialize, Serialize};

use super::{Bash, Mode, Version, frame::Frame, script::Script};

/// A running function or sourced file.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Call {
    /// The function's name, or `None` for a sourced file.
    function: Option<String>,
    file: String,
}

impl Bash {
    pub(super) fn define_function(&mut self, name: String, body: Script, version: Version) {
        let file = match (self.calls().pop(), version) {
            (Some(call), _) => call.file,
            (None, Version::V4_2) if self.script_file().is_none() => String::new(),
            (None, Version::V5_2) if self.runs_command_string => "environment".to_owned(),
            (None, _) => self.main_file().to_owned(),
        };
        self.remove_function(&name);
        if file != self.main_file() {
            self.function_files.insert(name.clone(), file);
        }
        self.functions.insert(name, body);
    }

    pub(super) fn remove_function(&mut self, name: &str) {
        self.functions.remove(name);
        self.function_files.remove(name);
    }

    pub(super) fn function_depth(&self) -> usize {
        self.calls()
            .iter()
            .filter(|call| call.function.is_some())
            .count()
    }

    /// Returns the calls in progress, outermost first, including a subshell's inherited calls.
    pub(super) fn calls(&self) -> Vec<Call> {
        // A subshell's first frame stands in for a call that's already in `parent_calls`.
        let inherited_frames = usize::from(!self.parent_calls.is_empty());
        let frames = self.frames.iter().skip(inherited_frames);
        let own_calls = frames.filter_map(|frame| {
            let file = match &frame.function {
                Some(_) => frame.function_file.as_deref().unwrap_or(self.main_file()),
                None => frame.source.as_deref()?,
            };
            Some(Call {
                function: frame.function.clone(),
                file: file.to_owned(),
            })
        });
        self.parent_calls.iter().cloned().chain(own_calls).collect()
    }

    /// Returns the elements of `BASH_SOURCE`, innermost first.
    pub(super) fn source_files(&self) -> impl Iterator<Item = String> {
        let files = self.calls().into_iter().rev().map(|call| call.file);
        files.chain(self.script_file().map(str::to_owned))
    }

    /// Returns the elements of `FUNCNAME`, innermost first, or `None` outside of a function.
    pub(super) fn function_names(&self) -> Option<Vec<String>> {
        let calls = self.calls();
        calls.iter().find(|call| call.function.is_some())?;
        let names = calls
            .iter()
            .rev()
            .map(|call| call.function.as_deref().unwrap_or("source"));
        let main = self.script_file().map(|_| "main");
        Some(names.chain(main).map(str::to_owned).collect())
    }

    /// Converts a line number to the one that Bash reports. Bash 4.2 counts from 0 in `bash -c`.
    pub(super) fn reported_line(&self, line: usize, version: Version) -> usize {
        let counts_from_zero = version == Version::V4_2
            && self.runs_command_string
            && self.current_file().is_none()
            && !self.frames.iter().any(Frame::is_exit_trap);
        line.saturating_sub(usize::from(counts_from_zero))
    }

    /// Returns the location that a script's error message starts with, such as `lib.sh: line 3`.
    pub(super) fn error_location(&self, script: &str, line: usize, version: Version) -> String {
        let file = self.current_file().unwrap_or_else(|| script.to_owned());
        match self.reported_line(line, version) {
            0 => file,
            line => format!("{file}: line {line}"),
        }
    }

    fn current_file(&self) -> Option<String> {
        self.source_files().next().filter(|file| !file.is_empty())
    }

    /// Returns the name that Bash gives its top-level input.
    fn main_file(&self) -> &str {
        self.script_file().unwrap_or("main")
    }

    /// Returns the script that this shell runs, unless its commands came from `-c` or a pipe.
    pub(super) fn script_file(&self) -> Option<&str> {
        match self.mode.original() {
            _ if self.runs_command_string => None,
            Mode::Script(name) if name != "bash" && name != "sh" => Some(name),
            _ => None,
        }
    }
}
