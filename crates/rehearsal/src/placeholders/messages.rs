//! Tells a script's messages from its placeholders, as in `echo "Usage: $0 <stage>"`.

use std::collections::BTreeSet;

use super::{Form, Slot, marked, markers};
use crate::{document::quoting::Quoting, invocation::Invocation, syntax};

/// Removes the slots for bracketed words that the Bash command `text` only prints.
pub(super) fn remove_from(slots: &mut Vec<Slot>, text: &str) {
    let is_bracketed = |slot: &Slot| {
        slot.form == Form::Blank
            && slot.quoting != Quoting::None
            && text[slot.range.clone()].starts_with(['<', '['])
    };
    if !slots.iter().any(is_bracketed) {
        return;
    }
    // The text that a pipe passes on is also part of the next command.
    let mut used = BTreeSet::new();
    for call in syntax::invocations(&marked(text, slots)) {
        let prints = only_prints(&call);
        let operands = (call.words.iter().chain([&call.document])).filter(|_| !prints);
        let assigned = call.assignments.iter().filter(|(name, value)| {
            !regex!(r"(?i)usage|help").is_match(name) && !regex!(r"(?i)\busage:").is_match(value)
        });
        let values = assigned.map(|(_, value)| value);
        for word in operands
            .chain(values)
            .chain(&call.inputs)
            .chain(&call.outputs)
        {
            // This is the message for a missing argument.
            let word = regex!(r"\$\{\w+:?\?[^}]*\}").replace_all(word, "");
            used.extend(markers(&word));
        }
    }
    let mut is_used = (0..).map(|index| used.contains(&index));
    slots.retain(|slot| is_used.next() == Some(true) || !is_bracketed(slot));
}

fn only_prints(call: &Invocation) -> bool {
    let reports = regex!(
        r"(?i)^(echo|printf|cat|read|logger)$|",
        r"(^|_)(die|usage|help|log|warn|warning|err|error|fail|fatal|abort|info|msg|say)(_|$)"
    );
    reports.is_match(call.program())
        && !call.has("-v")
        && call.outputs.iter().all(|path| path.starts_with("/dev/"))
}
