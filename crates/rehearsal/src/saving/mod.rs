//! Prepares a rehearsal for storage by replacing each password with a
//! [placeholder](removed_passwords).

mod passwords;
pub(crate) mod removed_passwords;
mod unsaved;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

pub(crate) use self::passwords::Passwords;
pub use self::unsaved::Input;
use crate::{
    Action, Launch, Plan,
    document::{EncodingProblem, normalize},
};

/// Everything that's needed to resume a rehearsal, apart from its passwords, environment, and
/// files.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct SavedRehearsal {
    /// The plan, with a placeholder for each password that was written in it.
    pub plan: Plan,
    /// The plan's actions by [`Step::offset`](crate::Step::offset). A later release might find
    /// other steps, and that would shift their indexes.
    pub actions: BTreeMap<usize, Action>,
    /// How a script is started, also with placeholders.
    pub launch: Launch,
}

impl SavedRehearsal {
    pub(crate) fn remove_passwords(&mut self, passwords: &Passwords) {
        let Self { plan, launch, .. } = self;
        let corrections = plan.corrections.values().map(|it| &it.code);
        let texts = corrections.chain(&launch.arguments).chain([&plan.source]);
        let mut redactor = Redactor {
            taken: texts
                .flat_map(|text| removed_passwords::numbers(text))
                .collect(),
            placeholders: BTreeMap::new(),
        };

        let source = normalize(&plan.source);
        let (redacted, ends) = redactor.replace(&source, passwords.find(&source));
        if !ends.is_empty() {
            plan.source = match EncodingProblem::find(&plan.source) {
                Some(problem) => problem.apply(&redacted),
                None => redacted,
            };
            move_offsets(&mut plan.corrections, &ends);
            move_offsets(&mut self.actions, &ends);
        }
        for code in plan.corrections.values_mut().map(|it| &mut it.code) {
            *code = redactor.replace(code, passwords.find(code)).0;
        }
        for argument in &mut launch.arguments {
            *argument = redactor
                .replace(argument, passwords.find_in_value(argument))
                .0;
        }
        plan.values
            .retain(|_, value| passwords.find_in_value(value).is_empty());
    }
}

/// Gives each password its own placeholder, so that the user only has to enter it once.
struct Redactor {
    /// The placeholder numbers in use, including those from before a reload.
    taken: BTreeSet<usize>,
    placeholders: BTreeMap<String, String>,
}

impl Redactor {
    /// Returns the new text, and the old and new offsets at which each replacement ends.
    fn replace(&mut self, text: &str, ranges: Vec<Range<usize>>) -> (String, Vec<(usize, usize)>) {
        let mut redacted = String::new();
        let mut ends = Vec::new();
        let mut position = 0;
        for range in ranges {
            redacted += &text[position..range.start];
            position = range.end;
            redacted += self.placeholder_for(&text[range]);
            ends.push((position, redacted.len()));
        }
        (redacted + &text[position..], ends)
    }

    fn placeholder_for(&mut self, password: &str) -> &str {
        self.placeholders
            .entry(password.to_owned())
            .or_insert_with(|| {
                let mut number = self.taken.len() + 1;
                while !self.taken.insert(number) {
                    number += 1;
                }
                removed_passwords::placeholder(number)
            })
    }
}

fn move_offsets<T>(by_offset: &mut BTreeMap<usize, T>, ends: &[(usize, usize)]) {
    let moved = std::mem::take(by_offset)
        .into_iter()
        .map(|(offset, value)| {
            let earlier = &ends[..ends.partition_point(|(old, _)| *old <= offset)];
            let (old, new) = earlier.last().unwrap_or(&(0, 0));
            ((offset - old).saturating_add(*new), value)
        });
    *by_offset = moved.collect();
}
