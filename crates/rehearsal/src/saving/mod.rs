//! Prepares a rehearsal for storage by replacing each password with a [blank](blanks).

pub(crate) mod blanks;
mod passwords;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

pub(crate) use self::passwords::Passwords;
use crate::{Action, Launch, Plan, document::normalize};

/// Everything that's needed to resume a rehearsal, apart from its passwords and environment.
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
        let mut blanker = Blanker {
            taken: texts.flat_map(|text| blanks::numbers(text)).collect(),
            blanks: BTreeMap::new(),
        };

        let source = normalize(&plan.source);
        let (blanked, ends) = blanker.replace(&source, passwords.find(&source));
        if !ends.is_empty() {
            plan.source = blanked;
            move_offsets(&mut plan.corrections, &ends);
            move_offsets(&mut self.actions, &ends);
        }
        for code in plan.corrections.values_mut().map(|it| &mut it.code) {
            *code = blanker.replace(code, passwords.find(code)).0;
        }
        for argument in &mut launch.arguments {
            *argument = blanker
                .replace(argument, passwords.find_in_value(argument))
                .0;
        }
        plan.values
            .retain(|_, value| passwords.find_in_value(value).is_empty());
    }
}

/// Gives each password its own blank, so that steps which share a password still do.
struct Blanker {
    /// The numbers of the blanks so far, including those from before a reload.
    taken: BTreeSet<usize>,
    blanks: BTreeMap<String, String>,
}

impl Blanker {
    /// Returns the new text, and the old and new offsets at which each replacement ends.
    fn replace(&mut self, text: &str, ranges: Vec<Range<usize>>) -> (String, Vec<(usize, usize)>) {
        let mut blanked = String::new();
        let mut ends = Vec::new();
        let mut position = 0;
        for range in ranges {
            blanked += &text[position..range.start];
            position = range.end;
            blanked += self.blank_for(&text[range]);
            ends.push((position, blanked.len()));
        }
        (blanked + &text[position..], ends)
    }

    fn blank_for(&mut self, password: &str) -> &str {
        self.blanks.entry(password.to_owned()).or_insert_with(|| {
            let mut number = self.taken.len() + 1;
            while !self.taken.insert(number) {
                number += 1;
            }
            blanks::blank(number)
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
