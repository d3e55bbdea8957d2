//! Keeps a record of what a terminal runs, for a rehearsal.

use dojo_base::record::{Operator, Record};
use dojo_cluster::service::Account;

use super::{Lab, TerminalId};

impl Lab {
    /// Starts a new record, and returns the previous one. All of a record's input must go to the
    /// same terminal.
    pub fn restart_record(&mut self, operator: Operator) -> Record {
        let new = Box::new(Record::new(operator));
        *self.record.replace(new).unwrap_or_default()
    }

    /// Lets AWS see what the last command did. For a person, this also waits for AWS to finish.
    pub fn finish_command(&mut self, operator: Operator) {
        match operator {
            Operator::Person => self.wait_for_aws(),
            Operator::Script => self.state.world.settle(),
        }
    }

    /// Returns what has run since [`Self::restart_record`].
    pub fn command_record(&self) -> Option<&Record> {
        self.record.as_deref()
    }

    /// Enters the first `lines` of a Bash command all at once. Returns `false`, and does nothing,
    /// unless the terminal is at Bash's prompt.
    pub fn type_ahead(&mut self, terminal: TerminalId, lines: &str) -> bool {
        let session = self.state.sessions.get_mut(&terminal);
        session.is_some_and(|session| session.type_ahead(lines))
    }

    /// Makes the Bash in `terminal` treat the commands that it gets as the script `name`, which ends
    /// at [`Input::EndOfInput`](super::Input::EndOfInput).
    pub fn feed_script(&mut self, terminal: TerminalId, name: &str, arguments: &[String]) {
        if let Some(session) = self.state.sessions.get_mut(&terminal) {
            session.feed_script(name, arguments);
        }
    }

    /// Advances the clock until AWS has finished what it's doing.
    pub fn wait_for_aws(&mut self) {
        // Finishing one change can start another, such as the backup of a deleted HSM.
        for _ in 0..3 {
            let Some(due) = self.world().account().and_then(Account::last_due_time) else {
                break;
            };
            self.set_clock(due);
        }
    }
}
