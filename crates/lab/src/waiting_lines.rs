//! Checks a line that no program has read yet, so that a front end knows whether it can store it.

use dojo_base::text::Meaning;
use dojo_cluster::{cloudhsm_cli, cmu, kmu};

use super::{Lab, TerminalId};

impl Lab {
    /// Returns whether each line of a paste could be the answer to a hidden prompt. That's any line
    /// that isn't part of a command.
    pub fn possible_answers(&self, text: &str) -> Vec<bool> {
        let mut document_end = None;
        let mut is_continued = false;
        let is_answer = |line: &str| {
            let is_part = is_continued || document_end.is_some() || dojo_world::is_command(line);
            is_continued = line.ends_with(['\\', '|', '&']);
            document_end = match document_end.take() {
                Some(end) => Some(end).filter(|end| end != line.trim()),
                None => line.split_once("<<").and_then(|(_, rest)| {
                    let word = rest.trim_start_matches(['-', ' ']).split(' ').next()?;
                    (!word.starts_with('<')).then(|| word.replace(['\'', '"'], ""))
                }),
            };
            !is_part || self.passwords.is_password(line)
        };
        text.split('\n').map(is_answer).collect()
    }

    /// Returns `true` if `line` has a password position for the shell or any HSM tool, no matter
    /// which program is reading `terminal` now.
    pub fn may_hold_password(&self, terminal: TerminalId, line: &str) -> bool {
        let echo = self.echo(terminal, line);
        // KMU's `-p` is an ordinary option in many shell commands.
        let is_kmu_login = line.to_lowercase().contains("loginhsm");
        echo.0.iter().any(|span| span.meaning == Meaning::Secret)
            || !self.passwords.find(line).is_empty()
            || dojo_world::may_hold_password(line)
            || !cmu::passwords(line, self.world().cluster.current()).is_empty()
            || !cloudhsm_cli::line::password_ranges(line).is_empty()
            || (is_kmu_login && !kmu::table::passwords(line).is_empty())
    }
}
