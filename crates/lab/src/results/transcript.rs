//! Formats an attempt's recorded inputs for an instructor to read.

use dojo_base::text::escape_control;
use dojo_cluster::secret;

use super::AttemptEntry;
use crate::{
    lab::{FIRST_TERMINAL, RecordedInput},
    view,
};

/// Lists what the learner did in an attempt, as pairs of elapsed time (such as `1:05`) and
/// description. Passwords are masked.
pub fn input_transcript(attempt: &AttemptEntry) -> Vec<(String, String)> {
    let mut lines = Vec::new();
    let mut elapsed_micros = 0_u64;
    for recorded in &attempt.inputs {
        elapsed_micros = elapsed_micros.saturating_add(recorded.delay_micros);
        let Some(description) = describe(&recorded.input) else {
            continue;
        };

        let prefix = if recorded.terminal == FIRST_TERMINAL {
            String::new()
        } else {
            format!("(terminal {}) ", recorded.terminal)
        };
        let seconds = usize::try_from(elapsed_micros / 1_000_000).unwrap_or(usize::MAX);
        lines.push((
            view::format_stopwatch(seconds),
            prefix + &escape_control(&description),
        ));
    }
    lines
}

/// Describes an input, or returns `None` for one that isn't worth listing, such as a timer tick.
fn describe(input: &RecordedInput) -> Option<String> {
    let description = match input {
        RecordedInput::Line(line) => secret::mask_stand_ins(line),
        RecordedInput::Hidden(_) => "(hidden input)".to_owned(),
        RecordedInput::Show(line) => format!("(Show me) {}", secret::mask_stand_ins(line)),
        RecordedInput::Hint => "(Hint)".to_owned(),
        RecordedInput::Check => "(I'm done)".to_owned(),
        RecordedInput::Interrupt => "(Ctrl-C)".to_owned(),
        RecordedInput::EndOfInput => "(Ctrl-D)".to_owned(),
        RecordedInput::Connect => "(Connect to the client instance)".to_owned(),
        RecordedInput::Skip(step) => format!("(skipped step {step})"),
        RecordedInput::PutFile(_, path, _) => format!("(changed {path} in the Files tab)"),
        RecordedInput::File(Some(_)) => "(saved a file in the editor)".to_owned(),
        RecordedInput::Fault(address, _) => format!("(changed {address} in the Faults tab)"),
        RecordedInput::AddHsm => "(added an HSM in the Faults tab)".to_owned(),
        RecordedInput::Undo => "(Undo)".to_owned(),
        RecordedInput::Redo => "(Redo)".to_owned(),
        RecordedInput::Gap => "(gap in the recording)".to_owned(),
        RecordedInput::File(None)
        | RecordedInput::Tick
        | RecordedInput::Job
        | RecordedInput::WaitUntil(_)
        | RecordedInput::Open(_)
        | RecordedInput::Close
        | RecordedInput::Leave => return None,
    };
    Some(description)
}
