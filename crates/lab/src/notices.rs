//! Says what the tools don't, in any lab.

use dojo_base::{
    clock::Era,
    console::Effect,
    event::{HsmChange, ToolEvent},
    reason::Reason,
};
use dojo_cluster::cmu;
use dojo_lesson::Fact;

use crate::{Lab, TerminalId};

const USERNAME_RULES: &str = "Usernames must be 1 to 31 characters long and contain only letters, \
    digits, or underscores. Hyphens and periods aren't allowed.";
const TOO_FEW_APPROVERS: &str = "The quorum now needs more approvals than there are crypto \
    officers with a registered key. Commands that need approval will fail until more officers \
    register one, each with their own login. The MofnPubKey column of listUsers shows who has.";
const NO_CMU: &str = "This client doesn't have CMU, which is for older clusters, existing \
    runbooks, and other clouds. A cluster that's created today needs CloudHSM CLI.";

impl Lab {
    /// Returns the notices for an input that reported `events`. A lesson that `has_note` for the
    /// input has its own warning about the quorum.
    pub(crate) fn notices(
        &self,
        terminal: TerminalId,
        events: &[ToolEvent],
        has_note: bool,
    ) -> Vec<Effect> {
        let mut notices = Vec::new();
        let instance = &self.world().instance;
        if events.iter().any(is_missing_cmu)
            && instance.era == Era::Y2026
            && !instance.files.has_program(cmu::PROGRAM)
            && self.has_coach(terminal)
        {
            notices.push(Effect::Notice(NO_CMU.to_owned()));
        }
        // Lessons explain this with a coach note.
        if self.lesson.is_none() && events.iter().any(is_bad_username) {
            notices.push(Effect::Notice(USERNAME_RULES.to_owned()));
        }
        if events.iter().any(affects_quorum)
            && !has_note
            && self.has_coach(terminal)
            && !Fact::EnoughApprovers.is_true(&self.state.scene(terminal))
        {
            notices.push(Effect::Notice(TOO_FEW_APPROVERS.to_owned()));
        }
        notices
    }

    fn has_coach(&self, terminal: TerminalId) -> bool {
        let is_standalone = self.session(terminal).is_some_and(|it| it.is_standalone());
        let is_rehearsal = self.record.is_some();
        !(is_standalone || is_rehearsal || self.is_exam() || self.is_unaided())
    }
}

fn is_missing_cmu(event: &ToolEvent) -> bool {
    matches!(event, ToolEvent::CommandRejected(it)
        if matches!(it.reason, Reason::CommandNotFound | Reason::NoSuchFile)
            && it.command.contains(cmu::PROGRAM))
}

fn is_bad_username(event: &ToolEvent) -> bool {
    matches!(event, ToolEvent::CommandRejected(it) if it.reason == Reason::BadUserName)
}

/// Returns `true` if CMU changed a quorum value, or a user who might be an approver.
fn affects_quorum(event: &ToolEvent) -> bool {
    let ToolEvent::Changed(change, origin) = event else {
        return false;
    };
    origin.program == cmu::PROGRAM
        && matches!(
            change,
            HsmChange::MValueSet { .. }
                | HsmChange::UserDeleted { .. }
                | HsmChange::PasswordSet { .. }
        )
}
