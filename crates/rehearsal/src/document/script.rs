//! Reads a shell script, in which each group of lines is a step.

use std::ops::Range;

use super::{Form, Kind, STEPS_MAX, Step, Target, prose, quoting::Scanner, shape, vocabulary};

pub(crate) fn has_shebang(source: &str) -> bool {
    regex!(r"^\s*#!.*[/ ](ba|da|z|k)?sh\b").is_match(source)
}

/// Returns `true` if Bash could run a script as a file. Any other is a list of commands to type, at
/// a Windows prompt or an HSM tool's.
pub(crate) fn is_for_bash(source: &str) -> bool {
    let lines: Vec<_> = source.split('\n').collect();
    let is_typed = |statement: &Range<usize>| {
        let line = lines[statement.start].trim();
        line.starts_with("ssh ")
            || vocabulary::prompted(line).is_some()
            || vocabulary::known_command(line)
                .is_some_and(|target| !matches!(target, Target::Bash | Target::Shell))
    };
    has_shebang(source) || !statements(source).iter().any(is_typed)
}

/// Returns the indexes of the lines in each top-level command, according to the shell's parser.
pub(super) fn statements(source: &str) -> Vec<Range<usize>> {
    let placeholder = regex!(r"<[A-Za-z][^<>|;$\n]*[^<>|;$\s]>|\{\{[^{}\n]+\}\}");
    dojo_machine::statement_lines(&placeholder.replace_all(source, "_"))
}

/// Says for each line whether it continues a command from the line before.
fn continuations(source: &str, is_for_bash: bool) -> Vec<bool> {
    let mut scanner = Scanner::default();
    let scan = |line| {
        let is_open = scanner.is_open();
        scanner.scan(line);
        is_open
    };
    if !is_for_bash {
        return source.split('\n').map(scan).collect();
    }
    let mut continues = vec![false; source.split('\n').count()];
    for lines in statements(source) {
        (continues.iter_mut().take(lines.end).skip(lines.start + 1)).for_each(|it| *it = true);
    }
    continues
}

/// Returns `true` if `source` has a shebang, or has nothing but commands and comments.
pub(crate) fn is_script(source: &str) -> bool {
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
pub(crate) fn steps(source: &str) -> Option<Vec<Step>> {
    read_steps(source, is_for_bash(source))
}

/// Like [`steps`], but uses the shell's parser only if `is_for_bash`.
pub(crate) fn read_steps(source: &str, is_for_bash: bool) -> Option<Vec<Step>> {
    let mut steps: Vec<Step> = Vec::new();
    let continues = continuations(source, is_for_bash);
    let language = if is_for_bash && has_shebang(source) {
        "bash"
    } else {
        "shell"
    };
    let mut title = None;
    let mut is_in_step = false;
    let mut offset = 0;
    for (line, text) in (1..).zip(source.split('\n')) {
        let range = offset..offset + text.len();
        offset = range.end + 1;
        if text.trim().is_empty() {
            is_in_step &= continues[line - 1];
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
                title: title.take().unwrap_or_else(|| format!("Line {line}")),
                kind: Kind::Commands,
                section: range.start,
                language: language.into(),
                form: if is_for_bash {
                    Form::BashFile
                } else {
                    Form::Script
                },
                range,
                ..Step::default()
            });
        }
    }
    for step in &mut steps {
        source[step.range.clone()].clone_into(&mut step.code);
    }
    Some(steps)
}
