//! Formats an attempt's recorded inputs for an instructor to read.

use dojo_base::text::visible;
use dojo_cluster::secret;

use super::Entry;
use crate::{
    lab::{Done, FIRST_TERMINAL},
    view,
};

/// Lists what the learner did in an attempt, as pairs of elapsed time (such as `1:05`) and
/// description. Passwords are masked.
pub fn typed_lines(attempt: &Entry) -> Vec<(String, String)> {
    let mut lines = Vec::new();
    let mut elapsed_micros = 0_u64;
    for recorded in &attempt.inputs {
        elapsed_micros = elapsed_micros.saturating_add(recorded.after);
        let Some(description) = describe(&recorded.input) else {
            continue;
        };

        let prefix = if recorded.terminal == FIRST_TERMINAL {
            String::new()
        } else {
            format!("(terminal {}) ", recorded.terminal)
        };
        let seconds = usize::try_from(elapsed_micros / 1_000_000).unwrap_or(usize::MAX);
        lines.push((view::clock_words(seconds), prefix + &visible(&description)));
    }
    lines
}

/// Describes an input, or returns `None` for one that isn't worth listing, such as a timer tick.
fn describe(input: &Done) -> Option<String> {
    let description = match input {
        Done::Line(line) => secret::masked(line),
        Done::Hidden(_) => "(hidden input)".to_owned(),
        Done::Show(line) => format!("(Show me) {}", secret::masked(line)),
        Done::Hint => "(Hint)".to_owned(),
        Done::Check => "(I'm done)".to_owned(),
        Done::Interrupt => "(Ctrl-C)".to_owned(),
        Done::EndOfInput => "(Ctrl-D)".to_owned(),
        Done::Connect => "(Connect to the client instance)".to_owned(),
        Done::Skip(step) => format!("(skipped step {step})"),
        Done::PutFile(_, path, _) => format!("(changed {path} in the Files tab)"),
        Done::File(Some(_)) => "(saved a file in the editor)".to_owned(),
        Done::Fault(address, _) => format!("(changed {address} in the Faults tab)"),
        Done::AddHsm => "(added an HSM in the Faults tab)".to_owned(),
        Done::Undo => "(Undo)".to_owned(),
        Done::Redo => "(Redo)".to_owned(),
        Done::Gap => "(gap in the recording)".to_owned(),
        Done::File(None)
        | Done::Tick
        | Done::Job
        | Done::WaitUntil(_)
        | Done::Open(_)
        | Done::Close
        | Done::Leave => return None,
    };
    Some(description)
}
