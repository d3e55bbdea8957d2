//! `xargs`: runs a command with words from standard input.

use std::collections::VecDeque;

use dojo_base::program::{Event, Outcome};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        launch,
        launch::NotStarted,
        run::{INTERRUPTED, Interactive, Run},
        streams::Source,
    },
    support::{
        filter::{BufferedInput, Wants},
        options::{Options, flag, parse_before_command, perhaps, value},
        wording,
    },
};

/// Exit status where a command has failed.
const COMMAND_FAILED: i32 = 123;

/// Characters of a command line.
const LINE_MAX: usize = 131_072;

/// `xargs`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Xargs {
    command: Vec<String>,
    /// Words that each command takes at most.
    count: Option<usize>,
    /// What a line of the input replaces.
    replaced: Option<String>,
    /// What divides the words, where that is one character.
    divider: Option<char>,
    /// It runs no command without words.
    needs_words: bool,
    /// It says what it runs.
    tells: bool,
    input: BufferedInput,
    /// The command lines that are left.
    lines: VecDeque<Vec<String>>,
    status: i32,
}

impl Interactive for Xargs {}

impl Run for Xargs {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.start(&arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Ended(status),
            },
            Event::Bytes(bytes) => match self.input.add(&bytes, "xargs", context) {
                Wants::Nothing => Outcome::Ended(1),
                _ => Outcome::Running,
            },
            Event::Line(line) => self.handle(Event::Bytes((line + "\n").into_bytes()), context),
            Event::EndOfInput => {
                context.report_invalid_utf_8("xargs", &self.input.bytes.0);
                if let Err(kind) = self.divide() {
                    context.error_line(&format!(
                        "xargs: unmatched {kind} quote; by default quotes are special to xargs unless you use the -0 option"
                    ));
                    return Outcome::Ended(1);
                }
                // The commands have nothing to read.
                context.streams.input = Source::Pipe(context.pipes.open(Vec::new()));
                self.proceed(context)
            }
            Event::ProgramsEnded(INTERRUPTED) | Event::Interrupt => Outcome::Ended(INTERRUPTED),
            Event::ProgramsEnded(status) => {
                self.status = if status == 0 {
                    self.status
                } else {
                    COMMAND_FAILED
                };
                self.proceed(context)
            }
            Event::Time | Event::File(_) | Event::Job(_) => Outcome::Running,
        }
    }
}

impl Xargs {
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let known = [
            flag('0', "null"),
            value('d', "delimiter"),
            value('I', ""),
            perhaps('i', "replace"),
            value('L', "max-lines"),
            value('n', "max-args"),
            flag('r', "no-run-if-empty"),
            flag('t', "verbose"),
        ];
        let options = parse_before_command(
            "xargs",
            arguments,
            &known,
            "aeElopPsx arg-file eof exit interactive max-chars max-procs show-limits",
            context,
        )?;
        let Options { operands, .. } = &options;
        let command = if operands.is_empty() {
            &["echo".to_owned()]
        } else {
            &operands[..]
        };
        self.command = command.to_vec();
        self.replaced = match (options.get('I'), options.get('i')) {
            (Some(written), _) | (None, Some(written)) if !written.is_empty() => {
                Some(written.into())
            }
            (None, Some(_)) => Some("{}".into()),
            _ => None,
        };
        let divider = options.get('d').map(|written| match written {
            r"\n" => '\n',
            r"\t" => '\t',
            other => other.chars().next().unwrap_or(' '),
        });
        self.divider = if options.has('0') {
            Some('\0')
        } else {
            divider
        };
        if options.has('L') && options.get('L') != Some("1") {
            return Err(context.report_unsupported("xargs -L with more than one line"));
        }
        self.needs_words = options.has('r') || self.replaced.is_some();
        self.tells = options.has('t');
        if options.has('L') {
            // A line is a command line of its own, in which the words are divided as ever.
            self.count = Some(0);
        }
        if let Some(written) = options.get('n') {
            self.count = written.parse().ok().filter(|count| *count > 0);
            if self.count.is_none() {
                context.error_line(&format!(
                    "xargs: invalid number \"{written}\" for -n option\nTry 'xargs --help' for more information."
                ));
                return Err(1);
            }
        }
        Ok(())
    }

    /// Divides the input into command lines. Returns the kind of a quote that has no end.
    fn divide(&mut self) -> Result<(), &'static str> {
        let bytes = std::mem::take(&mut self.input).bytes.0;
        let text = String::from_utf8_lossy(&bytes);
        let by_line = self.replaced.is_some() || self.count == Some(0);
        let pieces: Vec<&str> = match self.divider {
            Some(divider) => text
                .strip_suffix(divider)
                .unwrap_or(&text)
                .split(divider)
                .collect(),
            None if by_line => text.lines().collect(),
            None => vec![&text],
        };
        let mut groups = Vec::new();
        for piece in pieces.into_iter().filter(|piece| !piece.is_empty()) {
            groups.push(match self.divider {
                Some(_) => vec![piece.to_owned()],
                None => words(piece, self.replaced.is_some())?,
            });
        }
        if by_line {
            groups.retain(|words| !words.is_empty());
        } else {
            let (words, count) = (groups.concat(), self.count.unwrap_or(usize::MAX));
            groups = Vec::new();
            let mut length = 0;
            for word in words {
                length += word.len() + 1;
                match groups.last_mut() {
                    Some(group) if group.len() < count && length < LINE_MAX => group.push(word),
                    _ => {
                        length = word.len();
                        groups.push(vec![word]);
                    }
                }
            }
        }
        if groups.is_empty() && !self.needs_words {
            groups.push(Vec::new());
        }
        self.lines = groups.into();
        Ok(())
    }

    /// Starts the next command.
    fn proceed(&mut self, context: &mut ProgramContext) -> Outcome {
        let Some(words) = self.lines.pop_front() else {
            return Outcome::Ended(self.status);
        };
        let own = self.command.iter();
        let command: Vec<String> = match &self.replaced {
            Some(replaced) => {
                let line = words.first().map_or("", |line| line);
                own.map(|word| word.replace(&**replaced, line)).collect()
            }
            None => own.chain(&words).cloned().collect(),
        };
        if self.tells {
            context.error_line(&command.join(" "));
        }
        let complaint = |name: &str, why: NotStarted| match why {
            NotStarted::File(error) => format!("xargs: {name}: {}", wording::linux(error)),
            _ => format!("xargs: {name}: No such file or directory"),
        };
        let status = launch::start(&command, None, Vec::new(), context, complaint);
        if context.launch.is_some() {
            Outcome::Running
        } else {
            Outcome::Ended(status)
        }
    }
}

/// Divides a text into words, with its quotes and backslashes read. A line that is taken as a whole is one word,
/// without the blanks before it. Returns the kind of a quote that has no end.
fn words(text: &str, is_one: bool) -> Result<Vec<String>, &'static str> {
    let (mut words, mut word, mut rest) = (Vec::new(), None::<String>, text.trim_start().chars());
    while let Some(character) = rest.next() {
        match character {
            '\'' | '"' => {
                let inside = rest.as_str();
                let (quoted, after) = inside.split_once(character).ok_or(if character == '"' {
                    "double"
                } else {
                    "single"
                })?;
                *word.get_or_insert_default() += quoted;
                rest = after.chars();
            }
            '\\' => word.get_or_insert_default().extend(rest.next()),
            blank if blank.is_whitespace() && !is_one => words.extend(word.take()),
            other => word.get_or_insert_default().push(other),
        }
    }
    words.extend(word);
    Ok(words)
}
