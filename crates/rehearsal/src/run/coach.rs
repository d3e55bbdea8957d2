//! Explains errors to a runbook's author. The lessons' coach notes don't fit here, because they tell
//! a learner what to type next in a particular lesson.

use dojo_base::{
    copying::CopyMistake,
    event::{Clue, Rejection, ToolEvent},
    reason::Reason,
};
use dojo_lab::course::Scene;
use dojo_reference::{Cause, diagnose};

use crate::invocation::Invocation;

pub(super) fn rejections(events: &[ToolEvent]) -> impl Iterator<Item = &Rejection> {
    events.iter().filter_map(|event| match event {
        ToolEvent::CommandRejected(rejection) => Some(rejection),
        _ => None,
    })
}

/// Returns the HSM users that a failed command names or logged in as.
pub(super) fn users<'a>(
    call: &'a Invocation,
    events: &'a [ToolEvent],
) -> impl Iterator<Item = &'a str> {
    let involved = rejections(events).flat_map(|rejection| {
        let logins = rejection.clues.iter().filter_map(|clue| match clue {
            Clue::Login { user, .. } => Some(user.as_str()),
            _ => None,
        });
        logins.chain(rejection.user.as_deref())
    });
    call.username().into_iter().chain(involved)
}

/// Returns `true` if the command is wrong whatever values its variables have.
pub(super) fn is_misspelled(rejection: &Rejection) -> bool {
    [
        Reason::UnknownOption,
        Reason::UnknownCommand,
        Reason::AmbiguousCommand,
        Reason::WrongCapitals,
        Reason::NoMode,
        Reason::Syntax,
    ]
    .contains(&rejection.reason)
}

/// Returns `true` if the command is wrong as typed, whatever state the cluster is in.
pub(super) fn is_always_wrong(rejection: &Rejection) -> bool {
    let bad_arguments = [
        Reason::Usage,
        Reason::BadUserName,
        Reason::BadUserType,
        Reason::BadPasswordLength,
        Reason::HsmType,
        Reason::ConfigureArguments,
    ];
    is_misspelled(rejection) || bad_arguments.contains(&rejection.reason)
}

/// Explains `rejection`, which is one of `events`, from the error catalog.
pub(super) fn explain(
    rejection: &Rejection,
    events: &[ToolEvent],
    scene: &Scene,
) -> Option<String> {
    // Leave out the earlier rejections, which the script handled.
    let mut start = 0;
    for (index, event) in events.iter().enumerate() {
        match event {
            ToolEvent::CommandRejected(other) if other == rejection => break,
            ToolEvent::CommandRejected(_) => start = index + 1,
            _ => {}
        }
    }
    diagnose(&events[start..], scene).map(|diagnosis| diagnosis.text)
}

/// Explains an event that means failure, even though no command was rejected.
pub(super) fn silent_failure(event: &ToolEvent) -> Option<&'static str> {
    match event {
        ToolEvent::PromptAnswered {
            answer: "invalid", ..
        } => {
            Some("The tool asked a question and got an invalid answer. CMU needs `y` to continue.")
        }
        ToolEvent::LockedOut { .. } => Some(&Cause::find("login-failure", "locked-out")?.cause),
        _ => None,
    }
}

pub(super) const fn copy_mistake(event: &ToolEvent) -> Option<&'static str> {
    let ToolEvent::Miscopied { mistake } = event else {
        return None;
    };
    Some(match mistake {
        CopyMistake::Prompt => "The command starts with a prompt.",
        CopyMistake::CallOperator => "The `&` operator works only in PowerShell.",
        CopyMistake::QuotedPassword => "The quotation marks count as part of the password.",
        CopyMistake::CurlyQuote => {
            "The command has a curly quotation mark instead of a straight one."
        }
        CopyMistake::LongDash => "The command has a long dash instead of a hyphen.",
        CopyMistake::NonbreakingSpace => "The command has a nonbreaking or invisible space.",
    })
}
