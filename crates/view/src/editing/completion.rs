//! Applies tab completions to the line being typed.

use super::TextBuffer;

/// Extends the word before the cursor to the longest prefix that all `candidates` share. A single
/// candidate is followed by a space, unless it's a directory or a name that's waiting for a value.
///
/// Returns `true` if the line changed.
pub fn complete(line: &mut TextBuffer, candidates: &[String]) -> bool {
    let Some(prefix) = common_prefix(candidates) else {
        return false;
    };
    let start = line.skip_back(line.cursor(), |c| c != ' ' && c != '"');
    let is_unique = candidates.len() == 1;
    // Matching can be case-insensitive, so the common prefix may be shorter than the typed word.
    if !is_unique && prefix.len() <= line.cursor() - start {
        return false;
    }

    line.cut(start..line.cursor());
    line.insert(prefix);
    if is_unique && !prefix.ends_with(['/', '\\', '=']) && !line.after_cursor().starts_with(' ') {
        line.insert(" ");
    }
    true
}

/// Returns the longest common prefix of `words`, or `None` if there are no words.
fn common_prefix(words: &[String]) -> Option<&str> {
    let (first, others) = words.split_first()?;
    let length = first
        .char_indices()
        .map(|(offset, character)| offset + character.len_utf8())
        .take_while(|&length| others.iter().all(|word| word.starts_with(&first[..length])))
        .last()
        .unwrap_or(0);
    Some(&first[..length])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn completes_the_word_before_the_cursor() {
        for (line, candidates, expected) in [
            ("ca|", &[][..], "ca|"),
            ("ca|", &["cat"], "cat |"),
            ("ca| file", &["cat"], "cat| file"),
            ("ls /o|", &["/opt/"], "ls /opt/|"),
            ("ls \"é|", &["éa1", "éa2"], "ls \"éa|"),
            ("LOG|", &["loginHSM", "logoutHSM"], "LOG|"),
        ] {
            let candidates: Vec<_> = candidates.iter().map(|&word| word.to_owned()).collect();
            let mut buffer = TextBuffer::marked(line);
            assert_eq!(complete(&mut buffer, &candidates), line != expected);
            assert_eq!(buffer.to_marked(), expected);
        }
    }
}
