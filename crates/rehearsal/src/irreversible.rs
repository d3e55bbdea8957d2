//! Recognizes commands that can't be undone on a real cluster.

use dojo_base::{event::ToolEvent, program::InputKind, record::Command};
use dojo_cluster::cloudhsm_cli::table;

use crate::invocation::Invocation;

/// Returns `false` if `command` failed, wasn't simulated, or wasn't confirmed at its prompt.
pub(crate) fn took_effect(command: &Command) -> bool {
    let is_refusal = |event: &ToolEvent| match event {
        ToolEvent::PromptAnswered { prompt, answer } => {
            *prompt == InputKind::Confirm && *answer != "y"
        }
        event => matches!(event, ToolEvent::CommandRejected(_)),
    };
    command.status.is_none_or(|it| it == 0)
        && command.unsimulated.is_none()
        && !command.events.iter().any(is_refusal)
}

/// `is_in_tool` is `true` for a line that's typed at an HSM tool's prompt.
pub(crate) fn reason(call: &Invocation, is_in_tool: bool) -> Option<&'static str> {
    let is_key_file = |word: &String| word.rsplit_once('.').is_some_and(|(_, it)| it == "key");
    if ["rm", "del", "shred"].contains(&call.program()) && call.arguments().iter().any(is_key_file)
    {
        return Some("You can't recover a deleted key file without a copy.");
    }
    if !(is_in_tool || call.is_cloudhsm()) || call.has_any(&["help", "--help", "-h"]) {
        return None;
    }
    if call.is_api("create-cluster") {
        Some("You can't change a cluster's mode or subnets later.")
    } else if call.is_api("initialize-cluster") {
        Some("You can't replace the cluster's certificate or trust anchor later.")
    } else if call.is_api("delete-cluster") || call.is_api("delete-hsm") {
        Some("Once the last HSM is deleted, the keys exist only in backups.")
    } else if call.is_api("delete-backup") {
        Some("A deleted backup is gone permanently after seven days.")
    } else if call.has_pair("changePswd", "PRECO") {
        table::ACTIVATE.irreversible
    } else if call.has("deleteUser") {
        table::DELETE_USER.irreversible
    } else if call.has("deleteKey") {
        table::DELETE_KEY.irreversible
    } else if call.has("setMValue") {
        table::SET_QUORUM_VALUE.irreversible
    } else {
        call.cli_commands(|it| it.irreversible.is_some())
            .next()?
            .irreversible
    }
}
