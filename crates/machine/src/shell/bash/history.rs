//! Command history and history expansion (`!!`, `!$`, `!n`, and `!prefix`).

use super::{Bash, Shell};
use crate::kernel::context::ProgramContext;

/// The maximum number of history entries. It's small because history is part of each saved session.
const HISTORY_MAX: usize = 100;

/// The maximum length of a line after history expansion, in bytes. Matches a terminal's limit on
/// typed lines.
const EXPANDED_LINE_MAX: usize = 4095;

impl Bash {
    pub(super) fn add_to_history(&mut self, command: &str) {
        if command.trim().is_empty() || !self.is_interactive() {
            return;
        }
        self.history.push_back(command.into());
        if self.history.len() > HISTORY_MAX {
            self.history.pop_front();
            self.history_offset += 1;
        }
    }

    /// Returns the text that a history reference expands to. `designator` is the part after the
    /// first `!`, such as `$` for `!$`.
    fn find_in_history(&self, designator: &str) -> Option<&str> {
        if designator == "!" {
            return self.history.back().map(String::as_str);
        }
        if designator == "$" {
            return self.history.back()?.split_whitespace().next_back();
        }

        let entry = match designator.parse::<i64>() {
            Ok(number @ 1..) => {
                let number = usize::try_from(number).ok()?;
                let index = number.checked_sub(self.history_offset + 1)?;
                self.history.get(index)
            }
            Ok(number) => {
                let distance = usize::try_from(number.unsigned_abs()).ok()?;
                let index = self.history.len().checked_sub(distance)?;
                self.history.get(index)
            }
            Err(_) => self
                .history
                .iter()
                .rfind(|command| command.starts_with(designator)),
        };
        entry.map(String::as_str)
    }
}

impl Shell {
    /// Expands the history references in `line`, and echoes the expanded line if anything changed.
    /// If a reference can't be expanded, prints an error and returns `None`.
    pub(super) fn expand_history(
        &self,
        line: &str,
        context: &mut ProgramContext,
    ) -> Option<String> {
        if !line.contains('!') || !self.bash.is_interactive() {
            return Some(line.to_owned());
        }

        let mut expanded = String::new();
        let mut rest = line;
        let mut is_quoted = false;
        while let Some(index) = rest.find(['!', '\'', '\\', '#']) {
            expanded += &rest[..index];
            let special = char::from(rest.as_bytes()[index]);
            let tail = &rest[index + 1..];

            // How many bytes to consume along with `special`: the character after a backslash, the
            // comment after a `#`, or the history designator after a `!`.
            let length = match special {
                '\'' => {
                    is_quoted = !is_quoted;
                    0
                }
                '\\' => tail.chars().next().map_or(0, char::len_utf8),
                '#' if !is_quoted && can_start_comment(&expanded) => tail.len(),
                '!' if !is_quoted && can_start_reference(&expanded) => designator_length(tail),
                _ => 0,
            };
            let (operand, after) = tail.split_at(length);

            if special != '!' || operand.is_empty() {
                expanded.push(special);
                expanded += operand;
            } else if let Some(replacement) = self.bash.find_in_history(operand)
                && expanded.len() + replacement.len() <= EXPANDED_LINE_MAX
            {
                expanded += replacement;
            } else {
                self.print_error(&format!("!{operand}: event not found"), context);
                return None;
            }
            rest = after;
        }
        expanded += rest;

        if expanded != line {
            context.print_line(&expanded);
        }
        Some(expanded)
    }
}

/// Returns `true` if an unquoted `#` would start a comment, given the text that precedes it.
fn can_start_comment(before: &str) -> bool {
    before.is_empty() || before.ends_with([' ', '\t', ';'])
}

/// Returns `true` if a `!` can start a history reference, given the text that precedes it. In `[!`,
/// `$!`, and `${!`, the `!` is part of other syntax.
fn can_start_reference(before: &str) -> bool {
    !before.ends_with(['[', '$']) && !before.ends_with("${")
}

/// Returns the byte length of the history designator (the part after a `!`) at the start of `text`.
fn designator_length(text: &str) -> usize {
    if text.starts_with(['!', '$', '"']) {
        return 1;
    }
    text.find(|c: char| c.is_whitespace() || "=();&|<>\"".contains(c))
        .unwrap_or(text.len())
}
