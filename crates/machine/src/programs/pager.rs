//! `less` and `more`: text page by page. Each key comes as a line of its own; an empty one is Enter, which shows one
//! more line, as in the real programs. Where the output is no terminal, they copy.

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    files::FileError,
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
        streams::{Sink, Source},
    },
    support::{
        expression::{Syntax, compile, translate},
        filter::{BufferedInput, Filter, FilterProgram, Wants},
        options::{flag, parse},
        wording,
    },
};

/// Size of the emulated screen. The last row has the prompt.
const ROWS: usize = 24;
const COLUMNS: usize = 80;

/// `less`, or `more`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Pager<const IS_MORE: bool> {
    reads: FilterProgram<Pages<IS_MORE>>,
}

/// The text, and how far it was shown.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Pages<const IS_MORE: bool> {
    kept: BufferedInput,
    /// The files, for the first prompt and for titles.
    files: Vec<String>,
    has_numbers: bool,
    /// A text that fits on the screen needs no prompt.
    ends_early: bool,
    /// The number of the first line that was not shown yet.
    next: usize,
    /// What the next line of the keyboard is for; `None` while the input is read.
    prompt: Option<String>,
    /// The expression that was looked for last.
    sought: String,
    has_failed: bool,
}

impl<const IS_MORE: bool> Interactive for Pager<IS_MORE> {
    fn waiting(&self, view: View) -> Waiting {
        match &self.reads.filter.prompt {
            Some(prompt) => Waiting::Keyboard(Prompt::key(prompt)),
            None => self.reads.waiting(view),
        }
    }
}

impl<const IS_MORE: bool> Run for Pager<IS_MORE> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        if self.reads.filter.prompt.is_some() {
            return match event {
                Event::Line(keys) => self.reads.filter.press(&keys, context),
                Event::Interrupt => Outcome::Ended(INTERRUPTED),
                Event::EndOfInput => Outcome::Ended(0),
                _ => Outcome::Running,
            };
        }
        match self.reads.handle(event, context) {
            Outcome::Ended(status) if context.streams.output != Sink::Terminal || status != 0 => {
                context.write(&self.reads.filter.kept.bytes.0);
                Outcome::Ended(status)
            }
            Outcome::Ended(_) => self.reads.filter.turn(ROWS - 1, context),
            Outcome::Running => Outcome::Running,
        }
    }
}

impl<const IS_MORE: bool> Filter for Pages<IS_MORE> {
    const NAME: &'static str = if IS_MORE { "more" } else { "less" };
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        // Colours, long lines and the like are the same with and without these.
        let letters = if IS_MORE { "dflpcsu" } else { "eEiIMmnQqrRSX" };
        let mut known: Vec<_> = letters.chars().map(|letter| flag(letter, "")).collect();
        if !IS_MORE {
            known.extend([flag('N', "LINE-NUMBERS"), flag('F', "quit-if-one-screen")]);
        }
        let options = parse(
            Self::NAME,
            arguments,
            &known,
            "abBcCdDfgGhjJkKLoOpPstTuUVwWxyz",
            context,
        )?;
        self.has_numbers = options.has('N');
        self.ends_early = IS_MORE || options.has('F');
        if options.operands.is_empty() && context.streams.input == Source::Terminal {
            context.error_line(if IS_MORE {
                "more: bad usage\nTry 'more --help' for more information."
            } else {
                "Missing filename (\"less --help\" for help)"
            });
            return Err(1);
        }
        // Both say what is wrong with a file without their own name, and show the others.
        let mut files = options.operands;
        files.retain(|file| file == "-" || self.can_read(file, context));
        self.files.clone_from(&files);
        if files.is_empty() && self.has_failed {
            Err(1)
        } else {
            Ok(files)
        }
    }

    fn begin(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        if let Some(file) = file.filter(|_| IS_MORE && self.files.len() > 1) {
            let line = ":".repeat(14);
            self.kept
                .bytes
                .0
                .extend(format!("{line}\n{file}\n{line}\n").bytes());
        }
    }

    fn take(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.kept.add(bytes, Self::NAME, context)
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.kept.has_failed)
    }
}

impl<const IS_MORE: bool> Pages<IS_MORE> {
    /// Returns true for a file that can be read, and says why another cannot.
    fn can_read(&mut self, file: &str, context: &mut ProgramContext) -> bool {
        let Err(error) = context.read(file) else {
            return true;
        };
        let words = match error {
            FileError::IsAFolder if IS_MORE => format!("\n*** {file}: directory ***\n"),
            FileError::IsAFolder => format!("{file} is a directory"),
            _ if IS_MORE => format!("more: stat of {file} failed: {}", wording::linux(error)),
            _ => format!("{file}: {}", wording::linux(error)),
        };
        context.error_line(&words);
        self.has_failed = true;
        false
    }

    /// Shows lines that fill so many rows, and says what follows.
    fn turn(&mut self, rows: usize, context: &mut ProgramContext) -> Outcome {
        let text = String::from_utf8_lossy(&self.kept.bytes.0).into_owned();
        let (is_first, mut left, mut shown) = (self.prompt.is_none(), rows, String::new());
        let mut lines = text.lines().skip(self.next).peekable();
        while let Some(line) = lines.peek() {
            let needed = line.chars().count().div_ceil(COLUMNS).max(1);
            // A line that is longer than the screen is shown nevertheless.
            if needed > left && left < rows || left == 0 {
                break;
            }
            left = left.saturating_sub(needed);
            self.next += 1;
            shown += &if self.has_numbers {
                format!("{:>7} {line}\n", self.next)
            } else {
                format!("{line}\n")
            };
            lines.next();
        }
        let is_over = lines.peek().is_none();
        context.print(&shown);
        if is_over && (IS_MORE || is_first && self.ends_early) {
            return Outcome::Ended(0);
        }
        self.prompt = Some(self.next_prompt(&text, is_first, is_over));
        Outcome::Running
    }

    fn next_prompt(&self, text: &str, is_first: bool, is_over: bool) -> String {
        let file = self.files.first().filter(|file| *file != "-");
        if IS_MORE {
            let shown: usize = text
                .split_inclusive('\n')
                .take(self.next)
                .map(str::len)
                .sum();
            return file.map_or("--More--".to_owned(), |_| {
                format!("--More--({}%)", shown * 100 / text.len().max(1))
            });
        }
        match (file.filter(|_| is_first), is_over) {
            (Some(file), true) => format!("{file} (END)"),
            (Some(file), false) => file.clone(),
            (None, true) => "(END)".to_owned(),
            (None, false) => ":".to_owned(),
        }
    }

    /// Does what was asked for at the prompt.
    fn press(&mut self, keys: &str, context: &mut ProgramContext) -> Outcome {
        const PAGE: usize = ROWS - 1;
        let back = |pages: usize, next: usize| next.saturating_sub(PAGE * pages);
        match keys {
            "" | "j" | "e" => return self.turn(1, context),
            " " | "f" | "z" => return self.turn(PAGE, context),
            "d" => return self.turn(PAGE / 2, context),
            "q" | "Q" | ":q" | "ZZ" => return Outcome::Ended(0),
            "b" => self.next = back(2, self.next),
            "k" | "y" => self.next = back(1, self.next).saturating_sub(1),
            "g" | "<" if !IS_MORE => self.next = 0,
            "G" | ">" if !IS_MORE => {
                self.next = back(
                    1,
                    String::from_utf8_lossy(&self.kept.bytes.0).lines().count(),
                )
            }
            "n" => return self.seek(context),
            _ => match keys.strip_prefix('/') {
                Some(sought) => {
                    if !sought.is_empty() {
                        sought.clone_into(&mut self.sought);
                    }
                    return self.seek(context);
                }
                None if keys.trim().is_empty() => return self.turn(PAGE, context),
                // The real programs only beep.
                None => return Outcome::Running,
            },
        }
        self.turn(PAGE, context)
    }

    /// Shows the page that begins with the next line in which the expression is found.
    fn seek(&mut self, context: &mut ProgramContext) -> Outcome {
        let regex = translate(&self.sought, Syntax::Extended)
            .and_then(|expression| compile(&expression, false));
        let text = String::from_utf8_lossy(&self.kept.bytes.0).into_owned();
        // What is on the screen counts, but for its first line.
        let start = if IS_MORE {
            self.next
        } else {
            (self.next + 2).saturating_sub(ROWS)
        };
        let found = regex.ok().and_then(|regex| {
            text.lines()
                .skip(start)
                .position(|line| regex.is_match(line))
        });
        match found {
            Some(index) => {
                self.next = start + index;
                self.turn(ROWS - 1, context)
            }
            None => {
                context.line(if IS_MORE {
                    "\nPattern not found"
                } else {
                    "Pattern not found  (press RETURN)"
                });
                Outcome::Running
            }
        }
    }
}
