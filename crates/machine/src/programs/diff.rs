//! `diff`: compares two files line by line, in the normal or unified format.

use std::ops::Range;

use dojo_base::SIMULATOR;
use serde::{Deserialize, Serialize};
use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices, group_diff_ops};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, optional_value, parse, value},
        pair::InputPair,
        wording,
    },
};

/// The exit status for errors. Status 1 is reserved for files that differ.
const EXIT_ERROR: i32 = 2;

const DEFAULT_CONTEXT_LINES: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Diff {
    /// The number of unchanged lines to show around each change in the unified format. `None`
    /// selects the normal format.
    #[serde(rename = "context")]
    context_lines: Option<usize>,
    is_brief: bool,
    #[serde(rename = "tells_equal")]
    reports_identical: bool,
    ignores_case: bool,
    #[serde(rename = "ignores_blanks")]
    ignores_all_space: bool,
    #[serde(rename = "joins_blanks")]
    ignores_space_change: bool,
    pair: InputPair,
}

impl Filter for Diff {
    const NAME: &'static str = "diff";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let supported = [
            flag('u', ""),
            value('U', "unified"),
            flag('q', "brief"),
            flag('s', "report-identical-files"),
            flag('i', "ignore-case"),
            flag('w', "ignore-all-space"),
            flag('b', "ignore-space-change"),
            flag('a', "text"),
            optional_value('C', "color").long_only(),
        ];
        let options = parse(Self::NAME, arguments, &supported, context).map_err(|_| EXIT_ERROR)?;
        self.context_lines = match options.get('U') {
            Some(lines) => Some(lines.parse().unwrap_or(DEFAULT_CONTEXT_LINES)),
            None => options.has('u').then_some(DEFAULT_CONTEXT_LINES),
        };
        self.is_brief = options.has('q');
        self.reports_identical = options.has('s');
        self.ignores_case = options.has('i');
        self.ignores_all_space = options.has('w');
        self.ignores_space_change = options.has('b');

        let files =
            InputPair::files(Self::NAME, &options.operands, context).map_err(|message| {
                context.print_error_line(&format!(
                    "diff: {message}\ndiff: Try 'diff --help' for more information."
                ));
                EXIT_ERROR
            })?;
        let is_directory = |path: &String| {
            context
                .files()
                .check_can_enter(&context.resolve(path), "root")
                .is_ok()
        };
        if files.iter().all(is_directory) {
            context.report_unsupported("comparing two directories with diff");
            return Err(EXIT_ERROR);
        }
        Ok(files)
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.pair.start_input(file);
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.pair.append(bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let Some([(old_name, old_bytes), (new_name, new_bytes)]) = self.pair.contents() else {
            return EXIT_ERROR;
        };
        let old = split_lines(old_bytes);
        let new = split_lines(new_bytes);
        let old_keys: Vec<_> = old.iter().map(|line| self.comparison_key(line)).collect();
        let new_keys: Vec<_> = new.iter().map(|line| self.comparison_key(line)).collect();

        if old_keys == new_keys {
            self.pair.report_equal(context);
            if self.reports_identical {
                context.print_line(&format!("Files {old_name} and {new_name} are identical"));
            }
            return 0;
        }
        if self.is_brief {
            context.print_line(&format!("Files {old_name} and {new_name} differ"));
            return 1;
        }
        if old_bytes.contains(&0) || new_bytes.contains(&0) {
            context.print_line(&format!("Binary files {old_name} and {new_name} differ"));
            return 1;
        }

        let changes = compare(&old_keys, &new_keys, context);
        let mut output = Vec::new();
        if let Some(context_lines) = self.context_lines {
            for (prefix, file) in [("---", old_name), ("+++", new_name)] {
                let time = modification_time(file, context);
                output.extend(format!("{prefix} {file}\t{time}\n").bytes());
            }
            // `group_diff_ops` doubles this number without checking for overflow.
            let context_lines = context_lines.min(old.len());
            for hunk in group_diff_ops(changes, context_lines) {
                write_unified_hunk(&hunk, &old, &new, &mut output);
            }
        } else {
            write_normal_diff(&changes, &old, &new, &mut output);
        }
        context.write(&output);
        1
    }

    fn read_error(&self, file: &str, error: FileError) -> (String, i32) {
        (
            format!("{file}: {}", wording::linux_error(error)),
            EXIT_ERROR,
        )
    }
}

impl Diff {
    /// Normalizes a line for comparison, so that options such as `-i` and `-w` can ignore
    /// differences in case and whitespace.
    fn comparison_key(&self, line: &[u8]) -> Vec<u8> {
        let mut key = line.to_vec();
        if self.ignores_case {
            key.make_ascii_lowercase();
        }
        if self.ignores_all_space {
            key.retain(|byte| !byte.is_ascii_whitespace());
        } else if self.ignores_space_change {
            let words = key
                .trim_ascii_end()
                .split(u8::is_ascii_whitespace)
                .enumerate();
            // Indentation produces an empty first word. Keep it so that an indented line still
            // differs from an unindented one.
            key = words
                .filter(|(index, word)| *index == 0 || !word.is_empty())
                .flat_map(|(_, word)| [word, b" "].concat())
                .collect();
        }
        key
    }
}

/// Computes the edits that turn `old` into `new`.
///
/// The running time can grow with the square of the combined line count. If the inputs are still
/// too large after trimming their common prefix and suffix, the remaining lines are reported as one
/// change, with a notice.
fn compare(old: &[Vec<u8>], new: &[Vec<u8>], context: &mut ProgramContext) -> Vec<DiffOp> {
    const LINES_MAX: usize = 5_000;

    let prefix_len = old
        .iter()
        .zip(new)
        .take_while(|(old, new)| old == new)
        .count();
    let suffix_len = old[prefix_len..]
        .iter()
        .rev()
        .zip(new[prefix_len..].iter().rev())
        .take_while(|(old, new)| old == new)
        .count();
    let old_len = old.len() - prefix_len - suffix_len;
    let new_len = new.len() - prefix_len - suffix_len;
    if old_len == 0 || new_len == 0 || old_len + new_len <= LINES_MAX {
        return capture_diff_slices(Algorithm::Myers, old, new);
    }

    context.console.notice(format!(
        "The differences span more than {LINES_MAX} lines, so {SIMULATOR} shows them as one \
         change. The real diff would leave out any unchanged lines between them."
    ));
    vec![
        DiffOp::Equal {
            old_index: 0,
            new_index: 0,
            len: prefix_len,
        },
        DiffOp::Replace {
            old_index: prefix_len,
            old_len,
            new_index: prefix_len,
            new_len,
        },
        DiffOp::Equal {
            old_index: prefix_len + old_len,
            new_index: prefix_len + new_len,
            len: suffix_len,
        },
    ]
}

fn split_lines(bytes: &[u8]) -> Vec<&[u8]> {
    bytes.split_inclusive(|byte| *byte == b'\n').collect()
}

fn write_lines(prefix: &str, lines: &[&[u8]], output: &mut Vec<u8>) {
    for line in lines {
        output.extend(prefix.bytes());
        output.extend(*line);
        if !line.ends_with(b"\n") {
            output.extend(b"\n\\ No newline at end of file\n");
        }
    }
}

/// Writes `changes` in the default format, where each change starts with a command such as `2,3c2`.
fn write_normal_diff(changes: &[DiffOp], old: &[&[u8]], new: &[&[u8]], output: &mut Vec<u8>) {
    let format_range = |range: &Range<usize>| match range.len() {
        0 => range.start.to_string(),
        1 => range.end.to_string(),
        _ => format!("{},{}", range.start + 1, range.end),
    };

    for change in changes {
        let (tag, old_range, new_range) = change.as_tag_tuple();
        let command = match tag {
            DiffTag::Equal => continue,
            DiffTag::Delete => 'd',
            DiffTag::Insert => 'a',
            DiffTag::Replace => 'c',
        };
        let header = format!(
            "{}{command}{}\n",
            format_range(&old_range),
            format_range(&new_range)
        );
        output.extend(header.bytes());
        write_lines("< ", &old[old_range], output);
        if tag == DiffTag::Replace {
            output.extend(b"---\n");
        }
        write_lines("> ", &new[new_range], output);
    }
}

/// Writes an `@@` header followed by a group of nearby changes and their context lines.
fn write_unified_hunk(hunk: &[DiffOp], old: &[&[u8]], new: &[&[u8]], output: &mut Vec<u8>) {
    let (Some(first), Some(last)) = (hunk.first(), hunk.last()) else {
        return;
    };
    let format_range = |range: Range<usize>| match range.len() {
        0 => format!("{},0", range.start),
        1 => range.end.to_string(),
        length => format!("{},{length}", range.start + 1),
    };
    let old_span = format_range(first.old_range().start..last.old_range().end);
    let new_span = format_range(first.new_range().start..last.new_range().end);
    output.extend(format!("@@ -{old_span} +{new_span} @@\n").bytes());

    for change in hunk {
        let (tag, old_range, new_range) = change.as_tag_tuple();
        if tag == DiffTag::Equal {
            write_lines(" ", &old[old_range], output);
        } else {
            write_lines("-", &old[old_range], output);
            write_lines("+", &new[new_range], output);
        }
    }
}

/// Formats a file's modification time for a unified diff header. Uses the current time if there's
/// no such file, as with standard input.
fn modification_time(file: &str, context: &ProgramContext) -> String {
    let entry = context.files().find(&context.resolve(file), "root");
    let time = entry.map_or(context.now(), |entry| entry.modified);
    format!(
        "{}.{:06}000 +0000",
        time.format("%F %T"),
        time.subsecond_micros()
    )
}
