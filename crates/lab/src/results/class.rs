//! Many results side by side: people and exercises, and the mistakes that they have in common.

use std::cmp::Reverse;

use dojo_base::text::visible;

use super::{Entry, ResultFile, Verdict, remarks};

/// A result with what its check has found.
#[derive(Clone, Debug, PartialEq)]
pub struct Checked {
    /// Name of its file.
    pub file: String,
    /// The result.
    pub result: ResultFile,
    /// What the check has found.
    pub verdict: Verdict,
}

/// A class at a glance. It names results by their indexes.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Class {
    /// Ids and titles of the exercises.
    pub exercises: Vec<(String, String)>,
    /// The people, by their names.
    pub rows: Vec<Row>,
    /// The mistakes, the most common one first.
    pub mistakes: Vec<Common>,
    /// What an instructor should know about the files.
    pub remarks: Vec<String>,
}

/// A person.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// The name.
    pub name: String,
    /// The result for each exercise.
    pub results: Vec<Option<usize>>,
}

/// A mistake, or a goal that was not reached.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Common {
    /// What it teaches, or what was missing.
    pub text: String,
    /// Who has made it.
    pub people: Vec<String>,
    /// How often it was made, in all attempts.
    pub times: usize,
}

impl Checked {
    /// Returns the attempt that counts, in a few words, and then its counts. What a wrong file says is left out.
    pub fn words(&self) -> [String; 2] {
        if self.verdict.is_wrong() {
            return ["Not accepted".to_owned(), String::new()];
        }
        let Some(index) = self.result.counting() else {
            return ["No attempt".to_owned(), String::new()];
        };
        let (Entry { claim, start, .. }, all) =
            (&self.result.attempts[index], self.result.attempts.len());
        let exam = start.exam.map(|minutes| format!("; {minutes}-minute exam"));
        let number = (all > 1).then(|| format!("; attempt {} of {all}", index + 1));
        [
            claim.words(),
            claim.counts() + &exam.unwrap_or_default() + &number.unwrap_or_default(),
        ]
    }

    /// Returns true if both have an attempt of the same lab. No two browsers have one.
    fn shares_lab(&self, other: &Self) -> bool {
        self.result.attempts.iter().any(|own| {
            other
                .result
                .attempts
                .iter()
                .any(|entry| entry.start == own.start)
        })
    }

    /// Returns true if it has all that another file of the same person has. A file that was not confirmed hides none,
    /// and one that was edited is not hidden.
    fn replaces(&self, other: &Self) -> bool {
        let has = |entry: &Entry| {
            self.result
                .attempts
                .iter()
                .any(|own| own.is_way_of(entry) && own.inputs.len() >= entry.inputs.len())
        };
        let is_sound = matches!(self.verdict, Verdict::Follows(_)) && !other.verdict.is_wrong();
        is_sound && self.is_of(&other.result.name) && other.result.attempts.iter().all(has)
    }

    fn is_of(&self, name: &str) -> bool {
        self.result.name.to_lowercase() == name.to_lowercase()
    }
}

impl Class {
    /// Returns the class of these results. Of several that one person has saved in one browser, the last one stands.
    pub fn of(all: &[Checked]) -> Self {
        let mut class = Self::default();
        let mut order: Vec<usize> = (0..all.len()).collect();
        order.sort_by_key(|index| {
            (
                all[*index].result.name.to_lowercase(),
                Reverse(&all[*index].result.date),
            )
        });
        for Checked { result, .. } in all {
            if !class.exercises.iter().any(|(id, _)| *id == result.exercise) {
                class
                    .exercises
                    .push((result.exercise.clone(), result.title.clone()));
            }
        }
        class.exercises.sort_by(|one, other| one.1.cmp(&other.1));
        order.into_iter().for_each(|index| class.add(all, index));
        class
            .mistakes
            .sort_by_key(|common| Reverse((common.people.len(), common.times)));
        class
    }

    /// Returns the indexes of the results that stand, row by row.
    pub fn standing(&self) -> impl Iterator<Item = usize> {
        self.rows
            .iter()
            .flat_map(|row| row.results.iter().flatten().copied())
    }

    fn add(&mut self, all: &[Checked], index: usize) {
        let (checked @ Checked { result, file, .. }, name) = (&all[index], &all[index].result.name);
        let twins: Vec<_> = self
            .standing()
            .map(|other| &all[other])
            .filter(|other| other.shares_lab(checked))
            .collect();
        if let Some(later) = twins.iter().find(|twin| twin.replaces(checked)) {
            return self.remark(&format!(
                "Skipped {file}: all of its attempts are already in {}.",
                later.file
            ));
        }
        if let Some(twin) = twins.iter().find(|twin| !twin.is_of(name)) {
            self.remark(&format!(
                "{} and {name} submitted attempts from the same browser.",
                twin.result.name
            ));
        }
        remarks(result)
            .iter()
            .for_each(|remark| self.remark(&format!("{name} ({file}): {remark}")));
        let column = self
            .exercises
            .iter()
            .position(|(id, _)| *id == result.exercise)
            .unwrap_or_default();
        // Two people may have the same name.
        let free = self
            .rows
            .iter()
            .position(|row| checked.is_of(&row.name) && row.results[column].is_none());
        let row = free.unwrap_or(self.rows.len());
        self.rows.extend(free.is_none().then(|| Row {
            name: name.clone(),
            results: vec![None; self.exercises.len()],
        }));
        self.rows[row].results[column] = Some(index);
        if !checked.verdict.is_wrong() {
            self.add_mistakes(checked);
        }
    }

    fn remark(&mut self, words: &str) {
        self.remarks.push(visible(words).into_owned());
    }

    fn add_mistakes(
        &mut self,
        Checked {
            result, verdict, ..
        }: &Checked,
    ) {
        let made = result
            .attempts
            .iter()
            .flat_map(|entry| &entry.claim.mistakes);
        let mut mistakes: Vec<_> = made
            .map(|mistake| (mistake.teaches.clone(), mistake.times))
            .collect();
        if let Verdict::Follows(missing) = verdict {
            mistakes.extend(
                missing
                    .iter()
                    .map(|sentence| (format!("Didn't finish \"{}\". {sentence}", result.title), 1)),
            );
        }
        for (text, times) in mistakes {
            let known = self.mistakes.iter().position(|common| common.text == text);
            let index = known.unwrap_or(self.mistakes.len());
            self.mistakes.extend(known.is_none().then(|| Common {
                text,
                people: Vec::new(),
                times: 0,
            }));
            let common = &mut self.mistakes[index];
            common.times = common.times.saturating_add(times);
            if !common
                .people
                .iter()
                .any(|name| name.to_lowercase() == result.name.to_lowercase())
            {
                common.people.push(result.name.clone());
            }
        }
    }
}
