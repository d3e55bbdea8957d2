//! Sums up what went wrong during a run, which its exit status alone might not show.

use std::{io, path::Path};

use dojo_base::text::{escape_control, pluralize};
use dojo_store::{
    paths::is_same_file,
    run_log::{Entry, RunLog},
};
use dojo_world::UnsupportedCalls;

use crate::terminal::screen::{self, CODE_INDENT};

/// How many different rejections, and how many different warnings, are listed.
const LINES_MAX: usize = 5;

#[derive(Default)]
pub(super) struct Summary {
    rejections: Recent,
    warnings: Recent,
    pub unsimulated: UnsupportedCalls,
    pub has_lost_output: bool,
}

/// The last few distinct messages, each with how often it occurred.
#[derive(Default)]
struct Recent {
    lines: Vec<(String, usize)>,
    total: usize,
}

impl Summary {
    /// Reads `log`. An unsimulated call counts only if it was made against the state file `state`.
    pub(super) fn read(log: &RunLog, state: &Path) -> io::Result<Self> {
        let mut summary = Self::default();
        for entry in log.read()? {
            match entry {
                Entry::Rejected(text) => summary.rejections.add(text),
                Entry::Warning(text) => summary.warnings.add(text),
                Entry::Unsimulated(file, calls) if is_same_file(&file, state) => {
                    summary.unsimulated.merge(calls);
                }
                Entry::Unsimulated(..) => {}
                Entry::OutputLost => summary.has_lost_output = true,
            }
        }
        Ok(summary)
    }

    pub(super) fn print(&self) {
        self.rejections.print("rejected call");
        self.warnings.print("warning");
    }
}

impl Recent {
    fn add(&mut self, text: String) {
        let known = self.lines.iter().position(|(known, _)| *known == text);
        let count = known.map_or(0, |index| self.lines.remove(index).1);
        self.lines.push((text, count + 1));
        if self.lines.len() > LINES_MAX {
            self.lines.remove(0);
        }
        self.total += 1;
    }

    fn print(&self, noun: &str) {
        if self.total == 0 {
            return;
        }
        let listed: usize = self.lines.iter().map(|(_, count)| count).sum();
        let end = if listed < self.total {
            ". These were the last:"
        } else {
            ":"
        };
        let mut text = format!("This run had {}{end}", pluralize(self.total, noun));
        for (line, count) in &self.lines {
            text += &format!("\n{CODE_INDENT}{}", escape_control(line));
            if *count > 1 {
                text += &format!(" ({count} times)");
            }
        }
        screen::print_notice(&text);
    }
}
