//! The `less` and `more` pagers, which show text one screen at a time.
//!
//! Each key press arrives as its own input line. An empty line is Enter, which advances by one
//! line, as in the real programs. If the output isn't a terminal, both programs just copy their
//! input.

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

const SCREEN_ROWS: usize = 24;
const SCREEN_COLUMNS: usize = 80;

/// The number of screen rows available for text. The last row is reserved for the prompt.
const PAGE_ROWS: usize = SCREEN_ROWS - 1;

/// A running pager: `more` if `IS_MORE` is true, and `less` otherwise. It reads all of its input
/// before it shows the first page.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Pager<const IS_MORE: bool> {
    #[serde(rename = "reads")]
    reader: FilterProgram<Pages<IS_MORE>>,
}

/// The text being paged and the current position in it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct Pages<const IS_MORE: bool> {
    #[serde(rename = "kept")]
    buffer: BufferedInput,
    /// The names of the readable files, which appear in headings and in the first prompt.
    files: Vec<String>,
    #[serde(rename = "has_numbers")]
    shows_line_numbers: bool,
    /// Whether to exit without prompting if the text fits on one screen.
    #[serde(rename = "ends_early")]
    quits_if_one_screen: bool,
    /// The zero-based index of the first line below the current page.
    #[serde(rename = "next")]
    next_line: usize,
    /// The prompt at the bottom of the screen, or `None` while the input is still being read.
    prompt: Option<String>,
    /// The most recent search pattern, which `n` repeats.
    #[serde(rename = "sought")]
    pattern: String,
    has_failed: bool,
}

impl<const IS_MORE: bool> Interactive for Pager<IS_MORE> {
    fn waiting(&self, view: View) -> Waiting {
        match &self.reader.filter.prompt {
            Some(prompt) => Waiting::Keyboard(Prompt::key(prompt)),
            None => self.reader.waiting(view),
        }
    }
}

impl<const IS_MORE: bool> Run for Pager<IS_MORE> {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        if self.reader.filter.prompt.is_some() {
            return match event {
                Event::Line(keys) => self.reader.filter.handle_keys(&keys, context),
                Event::Interrupt => Outcome::Exited(INTERRUPTED),
                Event::EndOfInput => Outcome::Exited(0),
                _ => Outcome::Running,
            };
        }

        match self.reader.handle(event, context) {
            Outcome::Exited(status) if context.streams.output != Sink::Terminal || status != 0 => {
                context.write(&self.reader.filter.buffer.bytes.0);
                Outcome::Exited(status)
            }
            Outcome::Exited(_) => self.reader.filter.advance(PAGE_ROWS, context),
            Outcome::Running => Outcome::Running,
        }
    }
}

impl<const IS_MORE: bool> Filter for Pages<IS_MORE> {
    const NAME: &'static str = if IS_MORE { "more" } else { "less" };
    const BUFFERS_OUTPUT: bool = false;
    const BY_LINES: bool = false;

    fn start(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        // These options are accepted but ignored. They control things like color and line wrapping.
        let ignored = if IS_MORE { "dflpcsu" } else { "eEiIMmnQqrRSX" };
        let mut supported: Vec<_> = ignored.chars().map(|letter| flag(letter, "")).collect();
        if !IS_MORE {
            supported.extend([flag('N', "LINE-NUMBERS"), flag('F', "quit-if-one-screen")]);
        }
        let options = parse(Self::NAME, arguments, &supported, context)?;
        self.shows_line_numbers = options.has('N');
        self.quits_if_one_screen = IS_MORE || options.has('F');
        if options.operands.is_empty() && context.streams.input == Source::Terminal {
            context.print_error_line(if IS_MORE {
                "more: bad usage\nTry 'more --help' for more information."
            } else {
                "Missing filename (\"less --help\" for help)"
            });
            return Err(1);
        }

        // `more` and `less` each print their own error for an unreadable file, then show the rest.
        let mut files = options.operands;
        files.retain(|file| file == "-" || self.check_readable(file, context));
        self.files.clone_from(&files);
        if files.is_empty() && self.has_failed {
            Err(1)
        } else {
            Ok(files)
        }
    }

    fn start_input(&mut self, file: Option<&str>, _context: &mut ProgramContext) {
        if IS_MORE
            && self.files.len() > 1
            && let Some(file) = file
        {
            let rule = ":".repeat(14);
            let heading = format!("{rule}\n{file}\n{rule}\n");
            self.buffer.bytes.0.extend(heading.bytes());
        }
    }

    fn process(&mut self, bytes: &[u8], context: &mut ProgramContext) -> Wants {
        self.buffer.add(bytes, Self::NAME, context)
    }

    fn finish(&mut self, _context: &mut ProgramContext) -> i32 {
        i32::from(self.buffer.has_failed)
    }
}

impl<const IS_MORE: bool> Pages<IS_MORE> {
    /// Returns `true` if `file` is readable. Otherwise, prints an error and records the failure.
    fn check_readable(&mut self, file: &str, context: &mut ProgramContext) -> bool {
        let Err(error) = context.read(file) else {
            return true;
        };
        let message = match error {
            FileError::IsADirectory if IS_MORE => format!("\n*** {file}: directory ***\n"),
            FileError::IsADirectory => format!("{file} is a directory"),
            _ if IS_MORE => format!(
                "more: stat of {file} failed: {}",
                wording::linux_error(error)
            ),
            _ => format!("{file}: {}", wording::linux_error(error)),
        };
        context.print_error_line(&message);
        self.has_failed = true;
        false
    }

    fn text(&self) -> String {
        String::from_utf8_lossy(&self.buffer.bytes.0).into_owned()
    }

    /// Prints the next lines of text, filling up to `rows` screen rows, then prompts or exits.
    fn advance(&mut self, rows: usize, context: &mut ProgramContext) -> Outcome {
        let text = self.text();
        let is_first_page = self.prompt.is_none();

        let mut rows_left = rows;
        let mut output = String::new();
        let mut lines = text.lines().skip(self.next_line).peekable();
        while let Some(line) = lines.peek() {
            let rows_needed = line.chars().count().div_ceil(SCREEN_COLUMNS).max(1);
            // Always print the first line, even if it doesn't fit.
            if rows_left == 0 || (rows_needed > rows_left && rows_left < rows) {
                break;
            }
            rows_left = rows_left.saturating_sub(rows_needed);
            self.next_line += 1;
            output += &if self.shows_line_numbers {
                format!("{:>7} {line}\n", self.next_line)
            } else {
                format!("{line}\n")
            };
            lines.next();
        }
        context.print(&output);

        let is_at_end = lines.peek().is_none();
        if is_at_end && (IS_MORE || (is_first_page && self.quits_if_one_screen)) {
            return Outcome::Exited(0);
        }
        self.prompt = Some(self.next_prompt(&text, is_first_page, is_at_end));
        Outcome::Running
    }

    fn next_prompt(&self, text: &str, is_first_page: bool, is_at_end: bool) -> String {
        let file = self.files.first().filter(|file| *file != "-");
        if IS_MORE {
            if file.is_none() {
                return "--More--".to_owned();
            }
            let bytes_shown: usize = text
                .split_inclusive('\n')
                .take(self.next_line)
                .map(str::len)
                .sum();
            return format!("--More--({}%)", bytes_shown * 100 / text.len().max(1));
        }

        match file {
            Some(file) if is_first_page && is_at_end => format!("{file} (END)"),
            Some(file) if is_first_page => file.clone(),
            _ if is_at_end => "(END)".to_owned(),
            _ => ":".to_owned(),
        }
    }

    fn handle_keys(&mut self, keys: &str, context: &mut ProgramContext) -> Outcome {
        match keys {
            "" | "j" | "e" => self.advance(1, context),
            " " | "f" | "z" => self.advance(PAGE_ROWS, context),
            "d" => self.advance(PAGE_ROWS / 2, context),
            "q" | "Q" | ":q" | "ZZ" => Outcome::Exited(0),
            "b" => self.jump_to(self.next_line.saturating_sub(2 * PAGE_ROWS), context),
            "k" | "y" => self.jump_to(self.next_line.saturating_sub(PAGE_ROWS + 1), context),
            "g" | "<" if !IS_MORE => self.jump_to(0, context),
            "G" | ">" if !IS_MORE => {
                let line_count = self.text().lines().count();
                self.jump_to(line_count.saturating_sub(PAGE_ROWS), context)
            }
            "n" => self.search(context),
            _ => match keys.strip_prefix('/') {
                Some(pattern) => {
                    if !pattern.is_empty() {
                        pattern.clone_into(&mut self.pattern);
                    }
                    self.search(context)
                }
                None if keys.trim().is_empty() => self.advance(PAGE_ROWS, context),
                // Ignore unknown keys. The real programs would beep.
                None => Outcome::Running,
            },
        }
    }

    /// Shows the page that starts at the zero-based `line`.
    fn jump_to(&mut self, line: usize, context: &mut ProgramContext) -> Outcome {
        self.next_line = line;
        self.advance(PAGE_ROWS, context)
    }

    /// Jumps to the next line that matches the search pattern.
    fn search(&mut self, context: &mut ProgramContext) -> Outcome {
        let regex = translate(&self.pattern, Syntax::Extended)
            .and_then(|expression| compile(&expression, false));
        // `more` starts searching just below the current page. `less` starts at the page's second
        // line, so that repeating a search skips the match at the top of the screen.
        let start = if IS_MORE {
            self.next_line
        } else {
            (self.next_line + 1).saturating_sub(PAGE_ROWS)
        };

        let text = self.text();
        if let Ok(regex) = regex
            && let Some(offset) = text
                .lines()
                .skip(start)
                .position(|line| regex.is_match(line))
        {
            return self.jump_to(start + offset, context);
        }

        context.print_line(if IS_MORE {
            "\nPattern not found"
        } else {
            "Pattern not found  (press RETURN)"
        });
        Outcome::Running
    }
}
