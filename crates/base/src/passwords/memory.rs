//! The passwords that an open lab knows, and the ones that it has found itself without.

use std::{
    borrow::Cow,
    cell::RefCell,
    collections::{BTreeMap, BTreeSet, VecDeque, btree_map::Entry},
    fmt,
    ops::Range,
    rc::Rc,
};

use sha2::{Digest, Sha256};

use super::{mask, replace, stand_ins};
use crate::{
    bytes::to_hex,
    saved::{self, Value},
    text::{MASK, Meaning, Span, Text, escape_control},
};

/// Shorter text turns up everywhere, so it's recognized only as a whole value or after `USER:`.
const SUBSTRING_BYTES_MIN: usize = 4;

/// Enough for every terminal in a lab and in the undo steps that are saved with it.
const HELD_STATES_MAX: usize = 64;

/// Enough for the passwords of commands that are still waiting for a confirmation or an HSM.
const OFFERED_MAX: usize = 8;

/// The passwords that have been entered since the lab was opened. It's never saved, and its clones
/// share their contents, so undo doesn't affect it.
#[derive(Clone, Default)]
pub struct PasswordMemory(Rc<RefCell<Remembered>>);

#[derive(Default)]
struct Remembered {
    /// Each password, by its stand-in.
    passwords: BTreeMap<String, String>,
    /// The passwords that aren't secret, which are never concealed.
    published: BTreeSet<String>,
    /// Each way that a password has been written. The longest is first.
    spellings: Vec<Spelling>,
    /// The latest passwords that HSM tools were given, which may be wrong. The newest is last.
    offered: VecDeque<String>,
    /// The programs' states that were left out of recent saves, by key. The newest is last.
    held_states: VecDeque<(String, Value)>,
    /// What to save instead of each line that had a password.
    lines: BTreeMap<String, String>,
    /// Everything that was entered at a hidden prompt, even an HSM tool's.
    answers: BTreeSet<String>,
    /// The stand-ins whose text a command has lacked, in order.
    needed: Vec<String>,
    has_examined: bool,
    has_picky_viewer: bool,
    joined: JoinedPasswords,
}

struct Spelling {
    text: String,
    /// What to save instead.
    concealed: String,
    /// Whether a recorded line has the stand-in, so that a replay has it too. If a tool got the
    /// password some other way, a replay has the text.
    is_recorded: bool,
}

/// The stand-ins for passwords that the shell put together, as it does for `"${name}Secret1"`, by a
/// digest of their parts. A replay can't work these out, so they're recorded.
pub type JoinedPasswords = BTreeMap<String, String>;

impl Remembered {
    fn add_spelling(&mut self, text: &str, concealed: &str, is_recorded: bool) {
        if text.is_empty() || self.published.contains(text) {
            return;
        }
        if let Some(known) = self.spellings.iter_mut().find(|it| it.text == text) {
            known.is_recorded |= is_recorded;
            return;
        }
        let index = (self.spellings).partition_point(|it| it.text.len() >= text.len());
        let spelling = Spelling {
            text: text.to_owned(),
            concealed: concealed.to_owned(),
            is_recorded,
        };
        self.spellings.insert(index, spelling);
    }
}

impl PasswordMemory {
    /// Returns `true` if there's nothing to conceal.
    pub fn is_empty(&self) -> bool {
        self.0.borrow().spellings.is_empty()
    }

    /// Remembers the password that `stand_in` replaces in a recorded line.
    pub fn insert(&self, stand_in: &str, password: &str) {
        self.insert_accepted(stand_in, password);
        self.insert_spelling(password, stand_in);
    }

    /// Remembers a password that a tool has accepted. This never changes how a line is recorded,
    /// or what a saved screen shows.
    pub fn insert_accepted(&self, stand_in: &str, password: &str) {
        let known = &mut *self.0.borrow_mut();
        (known.passwords).insert(stand_in.to_owned(), password.to_owned());
        known.add_spelling(password, stand_in, false);
    }

    /// Notes a password that an HSM hasn't checked yet. A wrong guess can be any word, so this
    /// conceals nothing.
    pub fn offer(&self, password: &str) {
        let offered = &mut self.0.borrow_mut().offered;
        offered.retain(|other| other != password);
        if offered.len() == OFFERED_MAX {
            offered.pop_front();
        }
        offered.push_back(password.to_owned());
    }

    /// Removes and returns the [offered](Self::offer) passwords that `is_accepted` picks.
    pub fn take_offered(&self, is_accepted: &dyn Fn(&str) -> bool) -> Vec<String> {
        // Checking a password can use the memory.
        let offered = std::mem::take(&mut self.0.borrow_mut().offered);
        let (accepted, rest): (Vec<_>, _) = offered.into_iter().partition(|it| is_accepted(it));
        self.0.borrow_mut().offered = rest.into();
        accepted
    }

    /// Saves `concealed` wherever `spelling` appears. [`Self::recall`] must turn it back.
    pub fn insert_spelling(&self, spelling: &str, concealed: &str) {
        self.0.borrow_mut().add_spelling(spelling, concealed, true);
    }

    /// Marks `password` as one that's saved as text, unless it's already a secret. An earlier save
    /// may have its `stand_in`.
    pub fn publish(&self, stand_in: String, password: &str) {
        let known = &mut *self.0.borrow_mut();
        if let Entry::Vacant(entry) = known.passwords.entry(stand_in) {
            entry.insert(password.to_owned());
            known.published.insert(password.to_owned());
        }
    }

    /// Returns `true` if `password` has been [published](Self::publish).
    pub fn is_published(&self, password: &str) -> bool {
        self.0.borrow().published.contains(password)
    }

    /// Keeps a program's `state` in place of a save, and returns the key to save instead.
    pub fn hold_state(&self, state: Value) -> String {
        let key = to_hex(&Sha256::digest(saved::write(&state))[..8]);
        let held = &mut self.0.borrow_mut().held_states;
        held.retain(|(other, _)| *other != key);
        if held.len() == HELD_STATES_MAX {
            held.pop_front();
        }
        held.push_back((key.clone(), state));
        key
    }

    /// Returns the state that [`Self::hold_state`] returned `key` for, if it was recent.
    pub fn held_state(&self, key: &str) -> Option<Value> {
        let held = &self.0.borrow().held_states;
        Some(held.iter().find(|(other, _)| other == key)?.1.clone())
    }

    /// Like [`Self::insert_spelling`], for a line whose passwords were found by their position.
    pub fn insert_line(&self, line: &str, concealed: String) {
        self.0.borrow_mut().lines.insert(line.to_owned(), concealed);
    }

    /// Remembers that `line` was entered at a hidden prompt.
    pub fn insert_answer(&self, line: &str) {
        self.0.borrow_mut().answers.insert(line.to_owned());
    }

    /// Returns `true` if all of `line` is a password, or once answered a hidden prompt.
    pub fn is_password(&self, line: &str) -> bool {
        let known = self.0.borrow();
        line.len() >= SUBSTRING_BYTES_MIN
            && (known.answers.contains(line) || known.passwords.values().any(|it| it == line))
    }

    /// Puts the passwords back in `text`. A stand-in stays if its password isn't remembered.
    pub fn recall<'a>(&self, text: &'a str) -> Cow<'a, str> {
        let passwords = &self.0.borrow().passwords;
        replace(text, &mut |word| {
            passwords.get(word).map_or(word, String::as_str).to_owned()
        })
    }

    /// Replaces each known password in `text` with its stand-in.
    pub fn conceal<'a>(&self, text: &'a str) -> Cow<'a, str> {
        match self.0.borrow().lines.get(text) {
            Some(line) => Cow::Owned(splice(line, self.find(line)).into_owned()),
            None => splice(text, self.find(text)),
        }
    }

    /// Replaces the recorded passwords that are part of `password`, however short they are.
    pub fn conceal_parts<'a>(&self, password: &'a str) -> Cow<'a, str> {
        let is_part = |range: &Range<usize>, spelling: &Spelling| {
            spelling.is_recorded && range.len() < password.len()
        };
        splice(password, self.find_where(password, &is_part))
    }

    /// Replaces each known password and each stand-in in `text` with [`MASK`].
    pub fn mask(&self, text: &str) -> String {
        mask(&self.conceal(text)).into_owned()
    }

    /// Returns where the known passwords are in `text`, in order, with what to save for each.
    pub fn find(&self, text: &str) -> Vec<(Range<usize>, String)> {
        self.find_where(text, &|range, _| stands_out(text, range))
    }

    /// Like [`Self::find`], for the passwords that a replay has only as stand-ins.
    pub fn find_recorded(&self, text: &str) -> Vec<(Range<usize>, String)> {
        self.find_where(text, &|range, it| it.is_recorded && stands_out(text, range))
    }

    fn find_where(
        &self,
        text: &str,
        accepts: &dyn Fn(&Range<usize>, &Spelling) -> bool,
    ) -> Vec<(Range<usize>, String)> {
        let mut found: Vec<(Range<usize>, String)> = Vec::new();
        let mut is_taken = Vec::new();
        for spelling in &self.0.borrow().spellings {
            for (start, _) in text.match_indices(spelling.text.as_str()) {
                if is_taken.is_empty() {
                    is_taken = vec![false; text.len()];
                    for (start, stand_in) in stand_ins(text) {
                        is_taken[start..][..stand_in.word.len()].fill(true);
                    }
                }
                let range = start..start + spelling.text.len();
                if accepts(&range, spelling) && !is_taken[range.clone()].contains(&true) {
                    is_taken[range.clone()].fill(true);
                    let index = found.partition_point(|(other, _)| other.start < start);
                    found.insert(index, (range, spelling.concealed.clone()));
                }
            }
        }
        found
    }

    /// Like [`Self::find_recorded`], and also finds a password that a shell has quoted, as `declare -p` does.
    fn find_on_screen(&self, text: &str) -> Vec<Range<usize>> {
        let mut ranges: Vec<_> = self
            .find_recorded(text)
            .into_iter()
            .map(|it| it.0)
            .collect();
        let is_quoting = |character| matches!(character, '\\' | '\'');
        if !text.contains(is_quoting) {
            return ranges;
        }
        let plain = text.replace(is_quoting, "");
        let mut offsets = Vec::new();
        let known = self.0.borrow();
        for spelling in known.spellings.iter().filter(|it| it.is_recorded) {
            let password = spelling.text.replace(is_quoting, "");
            if password.len() < SUBSTRING_BYTES_MIN {
                continue;
            }
            for (start, _) in plain.match_indices(password.as_str()) {
                if offsets.is_empty() {
                    let is_kept = |at: &usize| !is_quoting(text.as_bytes()[*at].into());
                    offsets.extend((0..text.len()).filter(is_kept));
                }
                let range = offsets[start]..offsets[start + password.len() - 1] + 1;
                let first = ranges.partition_point(|other| other.end <= range.start);
                let end = ranges.partition_point(|other| other.start < range.end);
                let whole = (ranges.drain(first..end)).fold(range, |it, other| {
                    it.start.min(other.start)..it.end.max(other.end)
                });
                ranges.insert(first, whole);
            }
        }
        ranges
    }

    /// Prepares a command's output for the screen. Each password is tagged so that it's masked when
    /// the screen is saved, and a forgotten one is masked right away.
    pub fn display(&self, output: Text) -> Text {
        let mut shown = Text::default();
        for Span { meaning, text } in output.0 {
            let text = match self.recall(&text) {
                Cow::Owned(recalled) => recalled,
                Cow::Borrowed(_) => text,
            };
            let mut secrets = self.find_on_screen(&text);
            for (start, forgotten) in stand_ins(&text) {
                let index = secrets.partition_point(|other| other.start < start);
                secrets.insert(index, start..start + forgotten.word.len());
            }
            let mut end = 0;
            for range in secrets {
                if range.start >= end {
                    shown.push(meaning, &text[end..range.start]);
                    shown.push(Meaning::Secret, escape_control(&mask(&text[range.clone()])));
                    end = range.end;
                }
            }
            match end {
                0 => shown.push(meaning, text),
                _ => shown.push(meaning, &text[end..]),
            }
        }
        shown
    }

    /// Notes that a command can't go on with the stand-ins in `text`, although a replay can.
    pub fn need(&self, text: &str) {
        for (_, stand_in) in stand_ins(text) {
            let known = &mut *self.0.borrow_mut();
            if !known.passwords.contains_key(stand_in.word)
                && !known.needed.iter().any(|word| word == stand_in.word)
            {
                known.needed.push(stand_in.word.to_owned());
            }
        }
    }

    /// Notes that a command's result can depend on the characters behind the stand-ins in `text`.
    pub fn examine(&self, text: &str) {
        if stand_ins(text).next().is_some() {
            self.0.borrow_mut().has_examined = true;
            self.need(text);
        }
    }

    /// Records whether the current command has run a program that usually only shows lines, with
    /// arguments that make it look at their characters.
    pub fn set_picky_viewer(&self, has_one: bool) {
        self.0.borrow_mut().has_picky_viewer = has_one;
    }

    /// Returns what [`Self::set_picky_viewer`] recorded.
    pub fn has_picky_viewer(&self) -> bool {
        self.0.borrow().has_picky_viewer
    }

    /// Returns the stand-ins that have been needed or examined since the previous call.
    pub fn take_needed(&self) -> Vec<String> {
        std::mem::take(&mut self.0.borrow_mut().needed)
    }

    /// Returns `true` if [`Self::examine`] has ever been given a stand-in.
    pub fn has_examined(&self) -> bool {
        self.0.borrow().has_examined
    }

    /// Returns the stand-in that's recorded under `key`.
    pub fn joined(&self, key: &str) -> Option<String> {
        self.0.borrow().joined.get(key).cloned()
    }

    /// Adds to what [`Self::joined`] and [`Self::take_joined`] return.
    pub fn insert_joined(&self, key: String, stand_in: String) {
        self.0.borrow_mut().joined.insert(key, stand_in);
    }

    /// Returns the passwords that have been put together since the previous call.
    pub fn take_joined(&self) -> JoinedPasswords {
        std::mem::take(&mut self.0.borrow_mut().joined)
    }
}

/// Returns `true` if the match at `range` is unlikely to be a coincidence.
fn stands_out(text: &str, range: &Range<usize>) -> bool {
    let (before, after) = (&text[..range.start], &text[range.end..]);
    // A password such as `cloudhsm` can also be a directory in `PATH`.
    let is_directory = before.ends_with('/') && after.starts_with('/');
    (range.len() >= SUBSTRING_BYTES_MIN && !is_directory)
        || ((before.is_empty() || before.ends_with([':', '\n']))
            && (after.is_empty() || after.starts_with('\n')))
}

fn splice(text: &str, replacements: Vec<(Range<usize>, String)>) -> Cow<'_, str> {
    if replacements.is_empty() {
        return Cow::Borrowed(text);
    }
    let mut spliced = String::new();
    let mut end = 0;
    for (range, replacement) in replacements {
        spliced += &text[end..range.start];
        spliced += &replacement;
        end = range.end;
    }
    Cow::Owned(spliced + &text[end..])
}

impl fmt::Debug for PasswordMemory {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(MASK)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::passwords::StandIn;

    fn knowing(passwords: &[&str]) -> PasswordMemory {
        let memory = PasswordMemory::default();
        for (index, password) in passwords.iter().enumerate() {
            memory.insert(&StandIn::write(password, &format!("{index:02}")), password);
        }
        memory
    }

    #[test]
    fn concealing_is_reversible_even_if_passwords_overlap_or_occur_in_a_stand_in() {
        let memory = knowing(&["horse", "sea-horse", "password", "ab"]);
        for (text, masked) in [
            ("a sea-horse, horses", "a ********, ********s"),
            ("horsepassword", "****************"),
            ("ab", "********"),
            ("user:ab", "user:********"),
            ("about ab", "about ab"),
        ] {
            let concealed = memory.conceal(text);
            assert_eq!(mask(&concealed), masked);
            assert_eq!(memory.conceal(&concealed), concealed);
            assert_eq!(memory.recall(&concealed), text);
        }
    }

    #[test]
    fn the_screen_marks_a_quoted_password_and_masks_a_forgotten_one() {
        let memory = knowing(&["it's-$5", "hörse"]);
        let forgotten = StandIn::write("cow", "cd");
        let output = format!(r"P='it'\''s-$5' Q=it\'s-\$5 hörse {forgotten}");
        let shown = memory.display(Text::of(Meaning::Output, &*output));
        assert_eq!(shown.plain(), output.replace(&forgotten, MASK));
        assert_eq!(
            shown.masked().plain(),
            "P='********' Q=******** ******** ********"
        );
    }

    #[test]
    fn only_a_forgotten_password_is_needed() {
        let memory = knowing(&["horse"]);
        let forgotten = StandIn::write("cow", "cd");
        memory.need(&format!(
            "{}{forgotten}{forgotten}",
            memory.conceal("horse")
        ));
        assert_eq!(memory.take_needed(), [forgotten.as_str()]);
        assert!(!memory.has_examined());
        memory.examine(&forgotten);
        assert!(memory.has_examined());
    }
}
