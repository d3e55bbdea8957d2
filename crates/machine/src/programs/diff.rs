//! `diff`: the lines in which two files differ.

use std::ops::Range;

use serde::{Deserialize, Serialize};
use similar::{Algorithm, DiffOp, DiffTag, capture_diff_slices, group_diff_ops};

use crate::{
    files::FileError,
    kernel::context::ProgramContext,
    support::{
        filter::{Filter, Wants},
        options::{flag, parse, perhaps, value},
        pair::Pair,
        wording,
    },
};

/// Exit status of everything that goes wrong.
const TROUBLE: i32 = 2;

/// Options that only the real one has.
const OTHERS: &str = "BcdeEFlnNprStTxXyZ context ed exclude exclude-from expand-tabs ignore-blank-lines \
                      ignore-matching-lines label minimal new-file normal recursive show-c-function side-by-side \
                      strip-trailing-cr suppress-common-lines width";

/// `diff`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Diff {
    /// Equal lines around each difference, in the unified form.
    context: Option<usize>,
    is_brief: bool,
    tells_equal: bool,
    ignores_case: bool,
    /// Blanks do not count at all, or their number does not.
    ignores_blanks: bool,
    joins_blanks: bool,
    pair: Pair,
}

impl Filter for Diff {
    const NAME: &'static str = "diff";
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let known = [
            flag('u', ""),
            value('U', "unified"),
            flag('q', "brief"),
            flag('s', "report-identical-files"),
            flag('i', "ignore-case"),
            flag('w', "ignore-all-space"),
            flag('b', "ignore-space-change"),
            flag('a', "text"),
            perhaps('C', "color").only_named(),
        ];
        let options = parse(Self::NAME, arguments, &known, OTHERS, context).map_err(|_| TROUBLE)?;
        let lines = options.get('U').map(str::parse::<usize>);
        self.context = lines.map_or(options.has('u').then_some(3), |lines| {
            Some(lines.unwrap_or(3))
        });
        self.is_brief = options.has('q');
        self.tells_equal = options.has('s');
        self.ignores_case = options.has('i');
        self.ignores_blanks = options.has('w');
        self.joins_blanks = options.has('b');
        let files = Pair::files(Self::NAME, &options.operands, context).map_err(|wrong| {
            context.error_line(&format!(
                "diff: {wrong}\ndiff: Try 'diff --help' for more information."
            ));
            TROUBLE
        })?;
        let is_folder = |path: &String| {
            context
                .files()
                .enter(&context.resolve(path), "root")
                .is_ok()
        };
        if files.iter().all(is_folder) {
            context.report_unsupported("comparing two directories with diff");
            return Err(TROUBLE);
        }
        Ok(files)
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        self.pair.begin(file);
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.pair.take(bytes, Self::NAME, context)
    }

    fn finish(&mut self, context: &mut ProgramContext) -> i32 {
        let Some([(one, first), (other, second)]) = self.pair.both() else {
            return TROUBLE;
        };
        let (old, new) = (lines(first), lines(second));
        let keys = |lines: &[&[u8]]| lines.iter().map(|line| self.key(line)).collect::<Vec<_>>();
        let (old_keys, new_keys) = (keys(&old), keys(&new));
        if old_keys == new_keys {
            self.pair.report_equal(context);
            if self.tells_equal {
                context.line(&format!("Files {one} and {other} are identical"));
            }
            return 0;
        }
        if self.is_brief {
            context.line(&format!("Files {one} and {other} differ"));
        } else if first.contains(&0) || second.contains(&0) {
            context.line(&format!("Binary files {one} and {other} differ"));
            return 1;
        } else {
            let changes = compare(&old_keys, &new_keys);
            let mut output = Vec::new();
            match self.context {
                None => plain(&changes, &old, &new, &mut output),
                Some(around) => {
                    for (sign, file) in [("---", one), ("+++", other)] {
                        output
                            .extend(format!("{sign} {file}\t{}\n", changed(file, context)).bytes());
                    }
                    for group in group_diff_ops(changes, around) {
                        unified(&group, &old, &new, &mut output);
                    }
                }
            }
            context.write(&output);
        }
        1
    }

    fn complaint(&self, file: &str, error: FileError) -> (String, i32) {
        (format!("{file}: {}", wording::linux(error)), TROUBLE)
    }
}

impl Diff {
    /// Returns what is compared of a line.
    fn key(&self, line: &[u8]) -> Vec<u8> {
        let mut key = line.to_vec();
        if self.ignores_case {
            key.make_ascii_lowercase();
        }
        if self.ignores_blanks {
            key.retain(|byte| !byte.is_ascii_whitespace());
        } else if self.joins_blanks {
            let words = key
                .trim_ascii_end()
                .split(u8::is_ascii_whitespace)
                .enumerate();
            key = words
                .filter(|(index, word)| *index == 0 || !word.is_empty())
                .flat_map(|(_, word)| [word, b" "].concat())
                .collect();
        }
        key
    }
}

/// Returns what is equal and what differs. The time that this takes grows with the product of both lengths, so where
/// much lies between equal lines at the beginning and at the end, all of it counts as one change.
fn compare(old: &[Vec<u8>], new: &[Vec<u8>]) -> Vec<DiffOp> {
    const PRODUCT_MAX: usize = 4_000_000;
    let start = old
        .iter()
        .zip(new)
        .take_while(|(old, new)| old == new)
        .count();
    let end = old[start..]
        .iter()
        .rev()
        .zip(new[start..].iter().rev())
        .take_while(|(old, new)| old == new)
        .count();
    let (old_len, new_len) = (old.len() - start - end, new.len() - start - end);
    if old_len.saturating_mul(new_len) <= PRODUCT_MAX {
        return capture_diff_slices(Algorithm::Myers, old, new);
    }
    let equal = |old_index, new_index, len| DiffOp::Equal {
        old_index,
        new_index,
        len,
    };
    let change = DiffOp::Replace {
        old_index: start,
        old_len,
        new_index: start,
        new_len,
    };
    vec![
        equal(0, 0, start),
        change,
        equal(start + old_len, start + new_len, end),
    ]
}

fn lines(bytes: &[u8]) -> Vec<&[u8]> {
    bytes.split_inclusive(|byte| *byte == b'\n').collect()
}

/// Adds lines behind a sign, and says where the last one has no end.
fn add(sign: &str, lines: &[&[u8]], output: &mut Vec<u8>) {
    for line in lines {
        output.extend(sign.bytes());
        output.extend(*line);
        if !line.ends_with(b"\n") {
            output.extend(b"\n\\ No newline at end of file\n");
        }
    }
}

/// Adds the changes as commands of `ed`, with the lines.
fn plain(changes: &[DiffOp], old: &[&[u8]], new: &[&[u8]], output: &mut Vec<u8>) {
    let place = |range: &Range<usize>| match range.len() {
        0 => range.start.to_string(),
        1 => range.end.to_string(),
        _ => format!("{},{}", range.start + 1, range.end),
    };
    for change in changes {
        let (tag, before, after) = change.as_tag_tuple();
        let letter = match tag {
            DiffTag::Equal => continue,
            DiffTag::Delete => 'd',
            DiffTag::Insert => 'a',
            DiffTag::Replace => 'c',
        };
        output.extend(format!("{}{letter}{}\n", place(&before), place(&after)).bytes());
        add("< ", &old[before], output);
        if tag == DiffTag::Replace {
            output.extend(b"---\n");
        }
        add("> ", &new[after], output);
    }
}

/// Adds changes that are near each other, with the lines around them.
fn unified(group: &[DiffOp], old: &[&[u8]], new: &[&[u8]], output: &mut Vec<u8>) {
    let (Some(first), Some(last)) = (group.first(), group.last()) else {
        return;
    };
    let place = |range: Range<usize>| match range.len() {
        0 => format!("{},0", range.start),
        1 => range.end.to_string(),
        length => format!("{},{length}", range.start + 1),
    };
    let before = place(first.old_range().start..last.old_range().end);
    let after = place(first.new_range().start..last.new_range().end);
    output.extend(format!("@@ -{before} +{after} @@\n").bytes());
    for change in group {
        let (tag, before, after) = change.as_tag_tuple();
        if tag == DiffTag::Equal {
            add(" ", &old[before], output);
        } else {
            add("-", &old[before], output);
            add("+", &new[after], output);
        }
    }
}

/// Returns when a file was changed, as the unified form has it.
fn changed(file: &str, context: &ProgramContext) -> String {
    let entry = context.files().find(&context.resolve(file), "root");
    let time = entry.map_or(context.now(), |entry| entry.modified);
    format!(
        "{}.{:06}000 +0000",
        time.format("%F %T"),
        time.subsecond_micros()
    )
}
