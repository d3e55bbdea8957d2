//! Reads a shell script, in which each group of lines is a step.

use super::{Form, Kind, STEPS_MAX, Step, prose, quoting::Scanner, shape, vocabulary};

/// Returns `true` if `source` has a shebang, or has nothing but commands and comments.
pub(super) fn is_script(source: &str) -> bool {
    let first = source.trim_start().lines().next().unwrap_or_default();
    if first.starts_with("#!") && first.contains("sh") {
        return true;
    }
    let mut scanner = Scanner::default();
    let mut has_command = false;
    for line in source.lines() {
        let text = line.trim();
        if !(scanner.is_open() || text.is_empty() || text.starts_with('#')) {
            let is_code = regex!(r"^(\w+ ?\(\)|\{$|(echo|for|function) |[.:] )").is_match(text)
                || (vocabulary::known_command(text).is_some()
                    || vocabulary::resembles_command(text))
                    && !shape::is_sentence(text);
            // Indentation at the start is a Markdown code block.
            if !is_code || text.starts_with('<') || !has_command && line.starts_with([' ', '\t']) {
                return false;
            }
            has_command |= vocabulary::known_command(text).is_some() || text.ends_with('{');
        }
        if text.starts_with("```") && !scanner.is_in_document() {
            return false;
        }
        scanner.scan(line);
    }
    has_command
}

/// Returns `None` if there are too many steps.
pub(super) fn steps(source: &str) -> Option<Vec<Step>> {
    let mut steps: Vec<Step> = Vec::new();
    let mut scanner = Scanner::default();
    let mut title = None;
    let mut is_in_step = false;
    let mut offset = 0;
    for (line, text) in (1..).zip(source.split('\n')) {
        let range = offset..offset + text.len();
        offset = range.end + 1;
        if text.trim().is_empty() {
            is_in_step &= scanner.is_open();
        } else if let Some(step) = steps.last_mut().filter(|_| is_in_step) {
            step.range.end = range.end;
        } else if let Some(comment) = text.trim_start().strip_prefix('#') {
            if !comment.starts_with('!') && comment.contains(char::is_alphabetic) {
                title.get_or_insert_with(|| {
                    prose::title(comment.trim_matches(['#', '-', '=', ' ']))
                });
            }
        } else if steps.len() == STEPS_MAX {
            return None;
        } else {
            is_in_step = true;
            steps.push(Step {
                line,
                title: title.take().unwrap_or_else(|| "Untitled step".into()),
                kind: Kind::Commands,
                section: range.start,
                language: "shell".into(),
                form: Form::Script,
                range,
                ..Step::default()
            });
        }
        scanner.scan(text);
    }
    for step in &mut steps {
        source[step.range.clone()].clone_into(&mut step.code);
    }
    Some(steps)
}
