//! A runbook's steps, as read from Markdown, plain text, or a shell script.

mod block;
mod distribution;
mod encoding;
mod format;
pub(crate) mod markdown;
pub(crate) mod masking;
mod prose;
pub(crate) mod quoting;
mod rewrite;
pub(crate) mod script;
mod shape;
mod source;
#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests;
mod unfenced;
mod unread;
mod vocabulary;

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    rc::Rc,
};

use dojo_base::clock::Era;
use dojo_machine::Flavour;
use serde::{Deserialize, Serialize};

use self::distribution::Distribution;
pub(crate) use self::{
    block::{Answer, Command},
    encoding::EncodingProblem,
    rewrite::fenced,
    unread::STRAY_OPTION,
    vocabulary::{Target, resembles_tool_command},
};
pub use self::{format::decode, source::Source};
use crate::{irreversible, saving::removed_passwords, syntax::Preview};

const BYTES_MAX: usize = 1_000_000;
const COMMANDS_MAX: usize = 5_000;
const STEPS_MAX: usize = 2_000;

/// A parsed runbook. Every code block is a step, even one that won't run.
#[derive(Clone, Debug)]
pub struct Document {
    pub(crate) source: Rc<str>,
    pub(crate) read_as: Source,
    /// The text of each of the user's own files that could be a script, by name.
    pub(crate) own_scripts: Rc<BTreeMap<String, String>>,
    /// Why Bash couldn't run the original file, if it's a script.
    pub(crate) encoding_problem: Option<EncodingProblem>,
    /// The steps, in document order.
    pub steps: Vec<Step>,
}

/// What a step contains.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Kind {
    /// Commands, which may be mixed with prompts and output.
    Commands,
    /// Sample output or other text that needs no action.
    Output,
    /// Something for a person to do, such as using the console or writing a file.
    #[default]
    Manual,
}

/// The terminal that a step runs in.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Place {
    /// The main terminal on the client instance.
    #[default]
    First,
    /// Another terminal on the client instance.
    Second,
    /// A terminal on the local computer.
    Local,
}

/// The user's version of a step.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Correction {
    /// The code block's new contents.
    pub code: String,
    /// How to treat the block.
    pub kind: Kind,
    /// Where to run it.
    pub place: Place,
}

/// How a step's code is written in the source.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Form {
    #[default]
    Fenced,
    Indented,
    Inline,
    /// Lines of ordinary text, or a table cell.
    Unfenced,
    /// Part of a plain list of commands, which has no sample output.
    Script,
    /// Part of a script that Bash runs as a file.
    BashFile,
    /// There's no code. A new block needs this many spaces of indentation.
    Absent(usize),
}

/// A code block, or an instruction that has none.
#[derive(Clone, Debug, Default)]
pub struct Step {
    /// The line where the step's code or instruction starts, counting from 1.
    pub line: usize,
    /// The nearest heading, or the start of the list item.
    pub title: String,
    /// The prose that leads up to the code, with inline code in backticks.
    pub text: String,
    /// The code block's contents, including any prompts and output.
    pub code: String,
    /// How the block is treated.
    pub kind: Kind,
    /// Whether `kind` is only a guess, which the user should check.
    pub is_guess: bool,
    /// Where the commands run.
    pub place: Place,
    /// Whether the step is for rollback, cleanup, or troubleshooting, and runs only on request.
    pub is_on_request: bool,
    /// Why the step can't be undone on a real cluster, going by its text.
    pub irreversible: Option<&'static str>,
    pub(crate) commands: Vec<Command>,
    /// The lines that look like a command, or part of one, but aren't in `commands`.
    pub(crate) unread: Vec<UnreadLine>,
    /// The line and text of each CloudHSM command that nearby prose suggests, which doesn't run.
    pub(crate) suggestions: Vec<(usize, String)>,
    /// The line and text of each command that the prose says to run just before this block.
    introductions: Vec<(usize, String)>,
    /// Whether the prose asks for a change that a rehearsal can't make, such as in the console.
    pub(crate) has_manual_change: bool,
    /// Text that a "Passes if" paragraph requires in the output of this step's section.
    pub(crate) expected: Option<String>,
    /// Whether to repeat the step until `expected` appears.
    pub(crate) repeats: bool,
    /// Identifies the heading or list item that the step belongs to.
    pub(crate) section: usize,
    host: Option<Flavour>,
    distribution: Option<Distribution>,
    /// Whether the selected commands are all for other distributions than the step's.
    is_other_distribution: bool,
    /// The line numbers of the sample output between the commands.
    output_lines: BTreeSet<usize>,
    language: String,
    prose_answers: Vec<String>,
    pub(crate) form: Form,
    pub(crate) range: Range<usize>,
}

#[derive(Clone, Debug)]
pub(crate) struct UnreadLine {
    pub line: usize,
    pub text: String,
    /// A sentence that says why the line wasn't run and what to change.
    pub reason: &'static str,
}

impl Step {
    /// Returns the step's byte offset in the source. Unlike its index, this stays the same if a later
    /// release finds more or fewer steps, so saved corrections refer to it.
    pub const fn offset(&self) -> usize {
        self.range.start
    }

    /// Returns the first command, without its prompt. It can have several lines.
    pub fn first_command(&self) -> Option<&str> {
        self.commands.first().map(|command| command.text.as_str())
    }

    /// Returns each line of the code, and whether it's sample output.
    pub fn code_lines(&self) -> Vec<(&str, bool)> {
        let is_output = |line| self.kind == Kind::Output || self.output_lines.contains(&line);
        self.code
            .lines()
            .zip(self.line..)
            .map(|(text, line)| (text, is_output(line)))
            .collect()
    }

    /// Returns the unread lines, unless they're for another operating system or distribution.
    pub(crate) fn unread_on(&self, flavour: Flavour) -> &[UnreadLine] {
        let applies = if self.commands.is_empty() {
            !self.is_other_distribution && self.host.is_none_or(|host| host == flavour)
        } else {
            self.commands.iter().any(|command| command.runs_on(flavour))
        };
        if applies { &self.unread } else { &[] }
    }

    /// Derives the commands from the code and the answers in the prose.
    fn read_commands(&mut self) {
        if self.kind == Kind::Commands && self.form == Form::BashFile {
            self.commands = block::statements(self);
            return;
        }
        if self.kind == Kind::Commands {
            (self.commands, self.output_lines) = block::commands(self);
        }
        self.unread = unread::lines(self);
        // Among real commands, a syntax summary is more likely to be a mistake.
        let is_synopsis = |command: &Command| shape::is_synopsis(&command.text, &self.title);
        let is_help = |it: &Command| is_synopsis(it) || it.text.ends_with(" -h");
        if !matches!(self.form, Form::Script | Form::BashFile)
            && self.commands.iter().all(is_help)
            && self.commands.iter().any(is_synopsis)
        {
            self.commands.clear();
            self.unread.clear();
            (self.kind, self.is_guess) = (Kind::Output, true);
        }
        if let Some(last) = self.commands.last_mut() {
            last.answers
                .extend(self.prose_answers.iter().map(|text| Answer::new("", text)));
        }
    }
}

impl Document {
    /// Reads a runbook and applies `corrections`, which are keyed by [`Step::offset`].
    ///
    /// # Errors
    /// Returns a message for the user if the runbook is too large or is in a format such as HTML.
    pub fn parse(source: &str, corrections: &BTreeMap<usize, Correction>) -> Result<Self, String> {
        let corrected: usize = corrections
            .values()
            .map(|it| removed_passwords::size(&it.code))
            .sum();
        if removed_passwords::size(source).max(corrected) > BYTES_MAX {
            return Err("the runbook is larger than the 1 MB limit".into());
        }
        if source.contains('\0') {
            return Err("the runbook contains a NUL character, so save it as UTF-8 text".into());
        }
        let encoding_problem = EncodingProblem::find(source);
        let source = normalize(source);
        format::check_markup(&source)?;
        let steps = if script::is_script(&source) {
            script::steps(&source)
        } else {
            markdown::steps(&source)
        };
        let mut steps = steps.ok_or("the runbook has more than the limit of 2,000 steps")?;
        let mut commands = 0;
        let mut preview = Preview::default();
        for step in &mut steps {
            if let Some(correction) = corrections.get(&step.offset()) {
                step.code.clone_from(&correction.code);
                step.place = correction.place;
                step.is_guess = false;
                if step.kind != correction.kind {
                    step.kind = correction.kind;
                    step.has_manual_change = step.kind == Kind::Manual;
                    step.language = block::language_for(step.kind).to_owned();
                }
            }
            step.read_commands();
            for command in &step.commands {
                let calls = preview.read(&command.text, command.target, None);
                let mut reasons = calls
                    .iter()
                    .filter_map(|it| irreversible::reason(it, it.tool.is_some()));
                step.irreversible = step.irreversible.or_else(|| reasons.next());
            }
            commands += step.commands.len();
            if commands > COMMANDS_MAX {
                return Err(
                    "the runbook has more than the limit of 5,000 commands, so split it up".into(),
                );
            }
        }
        let mut document = Self {
            source: source.into(),
            read_as: Source::of(&steps),
            own_scripts: Rc::default(),
            encoding_problem,
            steps,
        };
        document.select_distribution(Era::Y2026);
        Ok(document)
    }

    pub(crate) fn commands(&self) -> impl Iterator<Item = &Command> {
        self.steps.iter().flat_map(|step| &step.commands)
    }

    /// Returns `true` if the first command, apart from assignments, connects to the instance.
    pub(crate) fn starts_locally(&self) -> bool {
        let steps = self.steps.iter().filter(|step| step.place == Place::First);
        let first = steps
            .flat_map(|step| &step.commands)
            .find(|it| !regex!(r#"^(export |set "?)?\w+=|^chmod "#).is_match(&it.text));
        self.read_as != Source::BashScript && first.is_some_and(Command::connects)
    }

    /// Returns `true` if the prose says that the reader's `PATH` includes the tools.
    pub(crate) fn assumes_path(&self) -> bool {
        regex!(r"\b(on|in|to) (the|your) `?\$?PATH\b").is_match(&self.source)
    }
}

pub(crate) fn normalize(source: &str) -> String {
    source
        .trim_start_matches('\u{feff}')
        .replace("\r\n", "\n")
        .replace('\r', "\n")
}

/// Marks the commands that have a version for the other operating system. Only those can be skipped
/// without leaving something undone.
fn mark_alternatives(steps: &mut [Step]) {
    for flavour in Flavour::ALL {
        let mut words: BTreeMap<usize, BTreeSet<String>> = BTreeMap::new();
        let mut has_label = false;
        for step in steps.iter() {
            for command in step.commands.iter().filter(|it| it.host == Some(flavour)) {
                has_label |= command.is_labeled;
                words
                    .entry(step.section)
                    .or_default()
                    .extend(command.words().map(str::to_owned));
            }
        }
        for step in steps.iter_mut() {
            let nearby = words.get(&step.section);
            for command in step
                .commands
                .iter_mut()
                .filter(|it| it.host != Some(flavour))
            {
                // Two versions of a command tend to share their most distinctive word.
                let longest = command.words().max_by_key(|word| word.len());
                command.has_alternative = if command.is_labeled {
                    has_label || nearby.is_some()
                } else {
                    nearby.is_some_and(|words| longest.is_some_and(|it| words.contains(it)))
                };
            }
        }
    }
    for command in steps.iter_mut().flat_map(|step| &mut step.commands) {
        command.has_alternative |= command.is_other_distribution;
    }
}
