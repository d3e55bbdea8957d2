//! Checks a line that no program has read yet, so that a front end knows whether it can store it.

use dojo_base::text::Meaning;
use dojo_cluster::{cloudhsm_cli, cmu, kmu};

use super::{Lab, TerminalId};

impl Lab {
    /// Returns `true` if `line` has a password position for the shell or any HSM tool, no matter
    /// which program is reading `terminal` now.
    pub fn may_hold_password(&self, terminal: TerminalId, line: &str) -> bool {
        let echo = self.echo(terminal, line);
        // KMU's `-p` is an ordinary option in many shell commands.
        let is_kmu_login = line.to_lowercase().contains("loginhsm");
        echo.0.iter().any(|span| span.meaning == Meaning::Secret)
            || dojo_world::may_hold_password(line)
            || !cmu::passwords(line, self.world().cluster.current()).is_empty()
            || !cloudhsm_cli::line::password_ranges(line).is_empty()
            || (is_kmu_login && !kmu::table::passwords(line).is_empty())
    }
}
