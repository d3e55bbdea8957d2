//! Finds the variables that a runbook fills from a program that the lab doesn't have, such as
//! Terraform. Each one gets a placeholder, and the program is still reported as untested.

use std::ops::Range;

use super::{Placeholders, Slot, context};
use crate::{
    document::{
        Command,
        quoting::{Quoting, Scanner},
    },
    invocation::Invocation,
    syntax,
};

/// An assignment of the form `NAME=$(...)` or `NAME=USER:$(...)`.
pub(super) struct Fetch {
    pub variable: String,
    /// The name of the placeholder.
    pub name: String,
    /// Where the substitution is, from its `$` up to its closing parenthesis.
    pub range: Range<usize>,
    pub quoting: Quoting,
}

impl Placeholders {
    pub(super) fn fetches(&self, text: &str) -> Vec<Fetch> {
        if !text.contains("$(") {
            return Vec::new();
        }
        let mut scanner = Scanner::default();
        let mut quotings = Vec::new();
        for line in text.split('\n') {
            quotings.extend(scanner.scan(line));
            quotings.push(Quoting::None);
        }
        let mut fetches = Vec::new();
        let mut position = 0;
        for (start, _) in text.match_indices("$(") {
            let quoting = quotings[start];
            if start < position || !matches!(quoting, Quoting::None | Quoting::Double) {
                continue;
            }
            let Some(end) = closing_parenthesis(text, &quotings, start) else {
                break;
            };
            position = end;
            let body = &text[start + 2..end];
            let assignment = regex!(r#"(?:^|[\s;(])(\w+)="?(?:(\w+):)?$"#);
            if let Some(found) = assignment.captures(context(&text[..start]))
                && self.variables.contains(&found[1])
                && !body.starts_with('(')
                && self.is_untested(body)
            {
                let user = found
                    .get(2)
                    .map(|user| format!("{} password", user.as_str()));
                fetches.push(Fetch {
                    variable: found[1].to_owned(),
                    name: user.unwrap_or_else(|| found[1].to_owned()),
                    range: start..end,
                    quoting,
                });
            }
        }
        fetches
    }

    /// Returns `true` if the lab can't work out what `script` prints.
    pub(super) fn is_untested(&self, script: &str) -> bool {
        let calls = syntax::invocations(script);
        let is_missing = |call: &Invocation| match self.functions.get(call.program()) {
            Some(is_untested) => *is_untested,
            // The runbook itself might create a script that has a path.
            None => !call.is_simulated() && !call.words[0].contains(['/', '$']),
        };
        // A made-up value isn't JSON, so each field of it needs a placeholder too.
        let picks_field = calls.iter().any(|call| call.program() == "jq")
            && !calls.iter().any(Invocation::is_cloudhsm)
            && super::variables(script).any(|name| self.fetched.contains_key(name));
        picks_field || calls.iter().any(is_missing)
    }

    /// Fills in `command` for reading, with each fetch replaced by its placeholder.
    pub(crate) fn without_fetches<'a>(
        &self,
        command: &Command,
        value_of: impl Fn(&Slot) -> Option<&'a str>,
    ) -> String {
        let mut slots = self.in_command(command);
        let fetches = self.fetches(&command.text).into_iter();
        for Fetch { range, .. } in fetches.filter(|_| self.is_bash(command.target)) {
            slots.retain(|slot| !(range.start + 1..range.end).contains(&slot.range.start));
            if let Some(slot) = slots.iter_mut().find(|it| it.range.start == range.start) {
                slot.range.end = range.end + 1;
            }
        }
        super::fill(&command.text, &slots, value_of)
    }

    /// Makes each fetch in `text` print nothing and succeed, so that its placeholder is the value.
    pub(crate) fn silence_fetches(&self, text: &str) -> String {
        let silenced = self.fetches(text).into_iter().map(|Fetch { range, .. }| {
            let body = &text[range.start + 2..range.end];
            (range, format!("$( ({body}) >/dev/null; true"))
        });
        super::splice(text, silenced)
    }
}

/// Finds the end of the substitution whose `$` is at `start`.
fn closing_parenthesis(text: &str, quotings: &[Quoting], start: usize) -> Option<usize> {
    let bytes = text.as_bytes();
    let mut depth = 0_usize;
    (start + 1..bytes.len()).find(|&at| {
        match (bytes[at], quotings[at]) {
            (b'(', Quoting::None) => depth += 1,
            (b'(', Quoting::Double) if bytes[at - 1] == b'$' => depth += 1,
            (b')', Quoting::None) => depth = depth.saturating_sub(1),
            _ => {}
        }
        depth == 0
    })
}
