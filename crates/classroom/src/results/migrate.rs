//! Handles the overrides, results, and task drafts that earlier releases saved.

use dojo_base::{bytes::to_hex, console::Effect, saved};
use dojo_lab::{Lab, RecordedInput, RecordingEntry, ReplayRunner};
use sha2::{Digest, Sha256};

use super::{
    AttemptEntry, Claim, GradeOverride, OverrideStore, ResultFile, ScoreSource, StoredOverride,
    Submissions, VERSION, override_store,
    verify::{ATTEMPT_START_COST, replay_input},
};

/// Moves the overrides that 0.1.2 stored for `result`. Their IDs are digests, so this can't be done
/// until the result is opened.
pub(super) fn move_original_overrides(result: &ResultFile, store: &mut impl OverrideStore) {
    let mut original = store.original_ids();
    if original.is_empty() {
        return;
    }
    // Two attempts can begin with the same inputs, so prefer one that has no more than those.
    let mut matches = Vec::new();
    for attempt in override_store::attempts(result) {
        let ids = original_override_ids(result, attempt).into_iter().rev();
        let stored = ids.enumerate().filter(|(_, id)| original.contains(id));
        matches.extend(stored.map(|(distance, id)| (distance, id, attempt)));
    }
    matches.sort_by_key(|(distance, ..)| *distance);
    matches.retain(|(_, id, _)| original.remove(id));
    for (_, id, attempt) in matches.into_iter().rev() {
        store.move_original(&id, &StoredOverride::id(result, attempt));
    }
}

/// Returns every ID that 0.1.2 could have given an override of `attempt`, oldest first.
///
/// That ID was a digest of the exact name and all of the inputs. This file may have more inputs
/// than the one that was graded, and its name may be capitalized differently.
pub fn original_override_ids(result: &ResultFile, attempt: Option<&AttemptEntry>) -> Vec<String> {
    let id = |hasher: Sha256| to_hex(&hasher.finalize()[..16]);
    let mut ids = Vec::new();
    for name in spellings(&result.name) {
        let learner = format!(
            "[{},{},",
            saved::write(&name),
            saved::write(&result.exercise)
        );
        let mut hasher = Sha256::new_with_prefix(learner);
        let Some(attempt) = attempt else {
            ids.push((0, id(hasher.chain_update("null]"))));
            continue;
        };
        hasher.update(format!("[{},[", saved::write(&attempt.start)));
        ids.push((0, id(hasher.clone().chain_update("]]]"))));
        for (index, input) in attempt.inputs.iter().enumerate() {
            hasher.update(if index == 0 { "" } else { "," });
            hasher.update(saved::write(input));
            ids.push((index + 1, id(hasher.clone().chain_update("]]]"))));
        }
    }
    ids.sort_by_key(|(inputs, _)| *inputs);
    ids.into_iter().map(|(_, id)| id).collect()
}

fn spellings(name: &str) -> Vec<String> {
    let lowercase = name.to_lowercase();
    let capitalize = |word: &str| -> String {
        let mut chars = word.chars();
        let first = chars.next().into_iter().flat_map(char::to_uppercase);
        first.chain(chars).collect()
    };
    let capitalized = lowercase.split_inclusive([' ', '-']).map(capitalize);
    let mut names = vec![capitalized.collect(), name.to_uppercase(), lowercase];
    names.retain(|it| it != name);
    names.push(name.to_owned());
    names
}

/// Through 0.2.0, an override of practice replaced a missed exam. This moves each one that still
/// would to its lesson, so that the score stays the same.
pub(super) fn keep_stand_ins(class: &mut Submissions, store: &mut impl OverrideStore) {
    if !(class.results.iter()).any(|checked| has_older_override(&checked.result, store)) {
        return;
    }
    for lesson in class.lesson_grades() {
        if lesson.source == Some(ScoreSource::MissingExam)
            && lesson.lesson_override.grade.is_none()
            && let Some(index) = lesson.result
            && let Some(old) = class.results[index].grade_override.clone()
            && let result = &class.results[index].result
            && has_older_override(result, store)
            && let Some(points) = result.total_points().and_then(|it| old.percent_of(it))
        {
            let grade = GradeOverride {
                points,
                ..old.clone()
            };
            class.set_lesson_override(&lesson.lesson_override.id, Some(grade), Some(store));
            // Saving it in the current format keeps it from being migrated again.
            override_store::save(&class.results[index].result, Some(&old), store);
        }
    }
}

/// Returns `true` if the graded attempt's override is from when one could stand in for an exam.
fn has_older_override(result: &ResultFile, store: &impl OverrideStore) -> bool {
    store
        .attempt(&StoredOverride::id(result, result.graded()))
        .is_some_and(|stored| !stored.is_only_for_attempt)
}

/// Returns `true` if a completed attempt replays with the same counts, apart from its time.
/// Releases up to 0.1.2 stopped the clock at the first pause in the finishing line.
pub(super) fn only_waited(claimed: &Claim, replayed: &Claim) -> bool {
    let counts = |claim: &Claim| [claim.commands, claim.hints, claim.undone];
    claimed.complete && counts(replayed) == counts(claimed)
}

/// Ends the replay of a completed attempt from an earlier release, which could complete a lesson
/// while a line was still running.
pub(super) fn stop_running_lines(lab: &mut Lab, entry: &AttemptEntry) {
    if entry.version != VERSION && entry.claim.complete {
        lab.stop_running_lines();
    }
}

/// Finishes commands that take more ticks now than in the release that recorded the attempt.
#[derive(Default)]
pub(super) struct CatchUp {
    ticks: usize,
}

impl CatchUp {
    /// The limit for one attempt. It keeps the total work within twice the replay limit.
    const TICKS_MAX: usize = ATTEMPT_START_COST;

    /// Runs the terminal until it's ready for `next`, if that's a line that was typed at a prompt.
    pub(super) async fn run(
        &mut self,
        lab: &mut Lab,
        next: &RecordingEntry,
        runner: &mut impl ReplayRunner,
    ) -> Result<Vec<Effect>, &'static str> {
        let mut effects = Vec::new();
        // A line that was typed while a program was busy is recorded without its text.
        let was_at_prompt = match &next.input {
            RecordedInput::Line(line) | RecordedInput::Hidden(line) | RecordedInput::Show(line) => {
                !line.is_empty()
            }
            _ => false,
        };
        let tick = RecordingEntry {
            delay_micros: 0,
            input: RecordedInput::Tick,
            repeats: 0,
            job_output: None,
            ..next.clone()
        };
        while was_at_prompt && self.ticks < Self::TICKS_MAX && lab.prompt(next.terminal).is_none() {
            self.ticks += 1;
            effects.extend(replay_input(lab, &tick, runner).await?);
        }
        Ok(effects)
    }
}

/// Returns Markdown that looks the way `text` did in a plain-text task draft. There, blank lines
/// separated paragraphs, `- ` started a list item, two spaces started code, and backticks marked
/// inline code.
///
/// Lines that the instructor numbered by hand become a numbered list.
pub(crate) fn draft_to_markdown(text: &str) -> String {
    let mut markdown = String::new();
    let mut previous = LineKind::Blank;
    let mut last_block = LineKind::Blank;
    for line in text.replace('\t', "    ").lines() {
        let kind = LineKind::of(line);
        if kind != previous && kind != LineKind::Blank && previous != LineKind::Blank {
            markdown.push('\n');
        }
        markdown += &match kind {
            LineKind::Blank => String::new(),
            // After a list, code needs extra indentation to stay code.
            LineKind::Code if last_block == LineKind::Item => format!("      {}", line.trim()),
            LineKind::Code => format!("    {}", line.trim()),
            LineKind::Item => format!("- {}", escape_markdown(line[2..].trim_start())),
            LineKind::Prose => escape_markdown(line.trim_start()),
        };
        markdown.push('\n');
        previous = kind;
        if matches!(kind, LineKind::Item | LineKind::Prose) {
            last_block = kind;
        }
    }
    markdown.trim_end().to_owned()
}

#[derive(Clone, Copy, PartialEq)]
enum LineKind {
    Blank,
    Code,
    Item,
    Prose,
}

impl LineKind {
    fn of(line: &str) -> Self {
        if line.trim().is_empty() {
            Self::Blank
        } else if line.starts_with("  ") {
            Self::Code
        } else if line.starts_with("- ") {
            Self::Item
        } else {
            Self::Prose
        }
    }
}

/// Escapes the characters outside backticks that Markdown would treat as formatting.
fn escape_markdown(line: &str) -> String {
    let mut escaped = String::new();
    let mut in_code = false;
    for (index, c) in line.char_indices() {
        in_code ^= c == '`';
        let is_special = "\\*_<[&|~".contains(c) || (index == 0 && "#>+-=".contains(c));
        if is_special && !in_code {
            escaped.push('\\');
        }
        escaped.push(c);
    }
    escaped
}
