//! Works out which password each mask in a recalled command stands for.

use dojo_base::{
    passwords::{self, stand_ins},
    text::{MASK, Meaning},
};
use dojo_machine::LineUse;

use crate::{Lab, TerminalId};

/// The masks that are left in a line.
pub(super) enum Masks {
    None,
    /// Only the learner knows which of these stand-ins the first mask is for.
    OneOf(Vec<String>),
}

/// Returns the offset of each run of asterisks that's exactly a mask.
fn mask_offsets(line: &str) -> impl Iterator<Item = usize> {
    let offsets = line.match_indices(MASK).map(|(start, _)| start);
    offsets.filter(|start| {
        !line[..*start].ends_with('*') && !line[start + MASK.len()..].starts_with('*')
    })
}

/// Replaces the first masks in `line` with `stand_ins`.
pub(super) fn fill_masks(line: &str, stand_ins: &[String]) -> String {
    let mut filled = line.to_owned();
    for stand_in in stand_ins {
        let Some(start) = mask_offsets(&filled).next() else {
            break;
        };
        filled.replace_range(start..start + MASK.len(), stand_in);
    }
    filled
}

impl Lab {
    /// If `line` is a shell command that the history has, puts back its passwords or their stand-ins.
    pub(super) fn resolve_masks(&self, terminal: TerminalId, line: &mut String) -> Masks {
        let Some(session) = self
            .session(terminal)
            .filter(|_| line.contains(MASK) || passwords::has_stand_in(line))
        else {
            return Masks::None;
        };
        if !matches!(
            session.line_use(line, self.world()),
            LineUse::Command { .. }
        ) {
            // A restored screen shows a tool's password as a mask, which the learner could copy.
            let mut spans = self.echo(terminal, line).0.into_iter();
            let is_mask = spans.any(|it| it.meaning == Meaning::Secret && it.text == MASK);
            let is_visible = self.prompt(terminal).is_some_and(|it| it.echoes());
            return if is_mask && is_visible && self.asking.is_restored {
                Masks::OneOf(Vec::new())
            } else {
                Masks::None
            };
        }

        let recallable = &self.asking.recallable;
        let mut alike = (recallable.iter())
            .filter(|earlier| passwords::mask(earlier) == *line || self.recall(earlier) == *line);
        if let Some(earlier) = alike.next()
            && alike.all(|other| other == earlier)
        {
            line.clone_from(earlier);
        }
        let has_mask = mask_offsets(line).next().is_some();
        if !has_mask {
            *line = self.passwords.recall(line).into_owned();
            return Masks::None;
        }

        let typed = session.typed_passwords(line, self.world());
        let is_password = typed.iter().any(|password| password.text == MASK);
        // Anywhere else, the asterisks are a mask only if the same word came before one earlier.
        let is_recalled = mask_offsets(line).any(|start| {
            recallable.iter().any(|earlier| {
                let mut offsets = stand_ins(earlier).map(|(offset, _)| offset);
                offsets.any(|offset| last_word(&earlier[..offset]) == last_word(&line[..start]))
            })
        });
        if !is_password && !is_recalled {
            *line = self.passwords.recall(line).into_owned();
            return Masks::None;
        }
        let candidates = recallable.iter().flat_map(|earlier| stand_ins(earlier));
        let candidates = candidates.map(|(_, it)| it.word.to_owned());
        let is_secret = |word: &String| !self.passwords.is_published(&self.passwords.recall(word));
        Masks::OneOf(candidates.filter(is_secret).collect())
    }

    /// Notes the stand-ins in a recalled `line` that aren't where a password goes. Their characters
    /// could change how the shell reads it.
    pub(super) fn note_misplaced_stand_ins(&self, terminal: TerminalId, line: &str) {
        let Some(session) = self.session(terminal) else {
            return;
        };
        let typed = session.typed_passwords(line, self.world());
        for (start, stand_in) in stand_ins(line) {
            let range = start..start + stand_in.word.len();
            if !typed.iter().any(|password| password.range == range) {
                self.passwords.need(stand_in.word);
            }
        }
    }
}

/// Returns the end of `text`, from its last word on. Every assignment ends alike.
fn last_word(text: &str) -> &str {
    let text = text.trim_end_matches([' ', '"', '\'']);
    let word = text.rsplit(' ').next().unwrap_or_default();
    let is_name = |name: &str| {
        name.chars()
            .all(|it| it.is_ascii_alphanumeric() || "_$:".contains(it))
    };
    match word.strip_suffix('=') {
        Some(name) if is_name(name) => "=",
        _ => word,
    }
}

/// Returns a sentence that says which password the first mask in `line` needs, and the prompt for it.
pub(super) fn describe_mask(line: &str) -> (String, String) {
    let before = line[..mask_offsets(line).next().unwrap_or_default()].trim_end();
    let word = before.rsplit(' ').next().unwrap_or_default();
    // Two words tell `-passin pass:` from `-passout pass:`.
    let start = before
        .rmatch_indices(' ')
        .nth(1)
        .map_or(0, |(at, _)| at + 1);
    let words = &before[start..];
    (
        format!("The {MASK} after \"{words}\" hides a password that you entered earlier."),
        format!("Password after \"{word}\": "),
    )
}
