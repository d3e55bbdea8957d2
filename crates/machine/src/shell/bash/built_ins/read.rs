//! `read` and `mapfile`, which store standard input in variables. Either may have to wait for its
//! input, so their progress is part of the shell's state.

use std::ops::Not;

use crate::LineUse;
use dojo_base::passwords::{self, TypedPassword};
use dojo_base::{bytes::Bytes, clock::LabTime, console::Prompt, program::Waiting};
use serde::{Deserialize, Serialize};

use super::{
    Invocation,
    fields::{Character, Fields, to_text},
    flags::Flags,
};
use crate::{
    kernel::{context::ProgramContext, streams::Source},
    shell::{
        Shell,
        bash::{
            Expander, Halt, Version,
            expansion::EXPANSION_BYTES_MAX,
            interpreter::Flow,
            quoting::ends_with_escape,
            variables::{is_identifier, split_reference},
        },
        text::{Edit, ShellText},
    },
    support::integer::parse_integer,
};

const READ_USAGE: &str = "read [-ers] [-a array] [-d delim] [-i text] [-n nchars] [-N nchars] \
                          [-p prompt] [-t timeout] [-u fd] [name ...]";

const MAPFILE_USAGE: &str = "mapfile [-n count] [-O origin] [-s count] [-t] [-u fd] \
                             [-C callback] [-c quantum] [array]";

/// The exit status of a `read` that timed out, which is 128 plus `SIGALRM`.
const TIMED_OUT: i32 = 142;

/// A `read` or `mapfile` command that's waiting for input.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct PendingRead {
    prompt: String,
    /// Whether echo is turned off, as with `read -s`.
    hidden: bool,
    names: Vec<String>,
    /// The field separators, if `IFS` was set for this command only, as in `IFS=: read`.
    #[serde(skip_serializing_if = "Option::is_none")]
    separators: Option<String>,
    #[serde(skip_serializing_if = "Request::is_default")]
    request: Request,
    /// When `read -t` gives up.
    #[serde(skip_serializing_if = "Option::is_none")]
    until: Option<LabTime>,
}

impl ShellText for PendingRead {
    fn edit_text(&mut self, edit: Edit) {
        self.prompt.edit_text(edit);
        self.request.received.edit_text(edit);
    }
}

/// How much input to read, and what to do with it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
struct Request {
    target: Target,
    /// The byte that ends a record, if it isn't a newline.
    delimiter: Option<u8>,
    /// The most characters to read, or for `mapfile`, the most records.
    limit: Option<usize>,
    /// Whether a backslash escapes the next character, as it does without `-r`.
    #[serde(skip_serializing_if = "Not::not")]
    escapes: bool,
    #[serde(skip_serializing_if = "Not::not")]
    is_piped: bool,
    /// The input so far.
    received: Bytes,
    /// The number of complete records in `received`.
    records: usize,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Target {
    /// One field per variable, with the rest of the line in the last one.
    #[default]
    Fields,
    /// One field per element, as with `read -a`.
    Array,
    /// An exact number of characters, with no delimiter or splitting, as with `read -N`.
    Exact,
    /// One record per element, as with `mapfile`.
    Records {
        skip: usize,
        origin: Option<usize>,
        trims: bool,
    },
}

impl PendingRead {
    pub(crate) fn is_mapfile(&self) -> bool {
        matches!(self.request.target, Target::Records { .. })
    }

    pub(crate) fn line_use(&self, line: &str) -> LineUse<'_> {
        let request = &self.request;
        // `read -sn1` waits for a keypress.
        if self.is_mapfile() || request.limit == Some(1) {
            return LineUse::Other;
        }
        let is_split = self.names.len() > 1 || request.target == Target::Array;
        let is_trimmed = !self.names.is_empty() && request.target != Target::Exact;
        let separators = self.separators.as_deref().unwrap_or(" \t");
        let is_separator = |character: char| {
            character == char::from(request.delimiter())
                || (is_split && separators.contains(character))
        };
        let is_padding = |character: char| {
            is_trimmed && character.is_ascii_whitespace() && separators.contains(character)
        };

        let mut values = Vec::new();
        let mut end = 0;
        for field in line.split_inclusive(is_separator) {
            let value = field.trim_start_matches(is_padding);
            end += field.len();
            let start = end - value.len();
            let value = value.trim_end_matches(|it| is_separator(it) || is_padding(it));
            // A recorded line's stand-in is longer than the limit.
            let limit = request.limit.filter(|_| !passwords::has_stand_in(value));
            let characters = decode(value, request.escapes);
            let text = to_text(&characters[..limit.unwrap_or(usize::MAX).min(characters.len())]);
            if !text.is_empty() {
                let range = start..start + value.len();
                values.push(TypedPassword { range, text });
            }
        }
        LineUse::Variables {
            names: &self.names,
            is_hidden: self.hidden,
            values,
        }
    }

    pub(crate) fn deadline(&self) -> Option<LabTime> {
        self.until
    }

    pub(crate) fn waiting(&self) -> Waiting {
        if self.request.is_piped {
            Waiting::Input
        } else if let Some(until) = self.until {
            Waiting::Time(until)
        } else if self.hidden {
            Waiting::Line(Prompt::hidden(self.prompt.as_str()))
        } else {
            Waiting::Line(Prompt::answer(self.prompt.as_str()))
        }
    }
}

impl Request {
    fn is_default(&self) -> bool {
        *self == Self::default()
    }

    fn delimiter(&self) -> u8 {
        self.delimiter.unwrap_or(b'\n')
    }

    /// Adds input. Returns the number of bytes that were used, or `None` if it needs more.
    fn feed(&mut self, input: &[u8]) -> Option<usize> {
        for (index, byte) in input.iter().enumerate() {
            let is_escaped =
                self.escapes && *byte == self.delimiter() && ends_with_escape(&self.received.0);
            let ends_record = *byte == self.delimiter() && !is_escaped;
            if ends_record && matches!(self.target, Target::Fields | Target::Array) {
                return Some(index + 1);
            }

            self.received.0.push(*byte);
            self.records += usize::from(ends_record);
            let is_mid_character = input.get(index + 1).is_some_and(|next| next >> 6 == 0b10);
            if self.received.0.len() > EXPANSION_BYTES_MAX || (!is_mid_character && self.is_full())
            {
                return Some(index + 1);
            }
        }
        None
    }

    fn is_full(&self) -> bool {
        self.limit.is_some_and(|limit| match self.target {
            Target::Records { skip, .. } => self.records >= limit.saturating_add(skip),
            _ => self.received.0.len() >= limit && self.characters().len() >= limit,
        })
    }

    fn characters(&self) -> Vec<Character> {
        decode(&String::from_utf8_lossy(&self.received.0), self.escapes)
    }
}

/// Decodes `read`'s input, processing backslashes if `escapes` is set.
fn decode(text: &str, escapes: bool) -> Vec<Character> {
    let mut input = text.chars().filter(|c| *c != '\0');
    let mut characters = Vec::new();
    while let Some(character) = input.next() {
        if character == '\\' && escapes {
            characters.extend(input.next().filter(|c| *c != '\n').map(|c| (c, true)));
        } else {
            characters.push((character, false));
        }
    }
    characters
}

impl Shell {
    pub(super) fn run_read(
        &mut self,
        invocation: &Invocation,
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        let letters = "ersa:d:i:n:N:p:t:u:";
        let flags = match self.parse_flags(invocation.arguments, letters, READ_USAGE, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(self.finish_with(status)),
        };
        let (target, names) = match flags.value('a') {
            Some(name) => (Target::Array, vec![name.to_owned()]),
            None if flags.has('N') => (Target::Exact, flags.operands.to_vec()),
            None => (Target::Fields, flags.operands.to_vec()),
        };
        check_read_options(&flags, Version::of(context))?;

        let is_terminal = context.streams.input == Source::Terminal;
        if let Some(letter) = flags.any_of("i").filter(|_| is_terminal) {
            return Err(Halt::Unsupported(format!("read -{letter}")));
        }
        let mut until = None;
        if let Some(timeout) = flags.value('t') {
            let timeout = if timeout.is_empty() { "0" } else { timeout };
            let seconds = timeout
                .parse()
                .ok()
                .filter(|seconds: &f64| *seconds >= 0.0 && !timeout.contains(char::is_alphabetic));
            match (seconds, context.streams.input) {
                (None, _) => {
                    return Err(Halt::Error(format!(
                        "{timeout}: invalid timeout specification"
                    )));
                }
                (Some(0.0), Source::Terminal) => return Ok(self.finish_with(1)),
                (Some(0.0), Source::Pipe(pipe)) => {
                    if context.pipes.unread(pipe).is_empty() && !context.input_is_closed(pipe) {
                        Expander::new(self, context).warn("whether input arrives before read -t 0");
                    }
                    return Ok(self.finish_with(0));
                }
                // A prompt in the lab has no timer, but no one could answer one this brief.
                (Some(1.0..), Source::Terminal) => {}
                (Some(seconds), _) => {
                    until = Some(context.now().plus_micros((seconds * 1e6) as u64));
                }
            }
        }
        if is_terminal && until.is_none() && flags.any_of("dnN").is_some() {
            context.console.notice(
                "A real shell reads each key as you press it. In this lab, press Enter afterward.",
            );
        }

        let ifs = invocation.variables.iter().rfind(|(name, _)| name == "IFS");
        let read = PendingRead {
            prompt: flags.value('p').unwrap_or_default().to_owned(),
            hidden: flags.has('s'),
            names,
            separators: ifs.map(|(_, value)| value.clone()),
            request: Request {
                target,
                limit: number(&flags, 'N', "number")?.or(number(&flags, 'n', "number")?),
                escapes: !flags.has('r'),
                ..request(&flags)?
            },
            until,
        };
        if read.request.limit == Some(0) {
            Version::of(context).reject_if_4_2("reading zero characters")?;
        }
        let flow = self.start_reading(read, context);
        // The command in `<(...)` has already finished, however long it took.
        let has_waited = (flow == Flow::Wait && until.is_none())
            || matches!(context.streams.input, Source::Pipe(pipe) if self.bash.captures(pipe));
        if has_waited && flags.has('t') {
            context
                .console
                .notice("In this lab, read -t doesn't time out. It waits until there's input.");
        }
        Ok(flow)
    }

    pub(super) fn run_mapfile(
        &mut self,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<Flow, Halt> {
        let letters = match Version::of(context) {
            Version::V4_2 => "n:O:s:tu:C:c:",
            Version::V5_2 => "d:n:O:s:tu:C:c:",
        };
        let flags = match self.parse_flags(arguments, letters, MAPFILE_USAGE, context) {
            Ok(flags) => flags,
            Err(status) => return Ok(self.finish_with(status)),
        };
        if flags.has('C') {
            return Err(Halt::Unsupported("mapfile -C".to_owned()));
        }
        let name = flags.operands.first().map_or("MAPFILE", String::as_str);
        if !is_identifier(name) {
            return Err(Halt::invalid_identifier(name));
        }

        if self
            .find_variable(name, context)
            .is_some_and(|it| it.is_associative())
        {
            return Err(Halt::Error(format!("{name}: not an indexed array")));
        }

        let read = PendingRead {
            names: vec![name.to_owned()],
            request: Request {
                target: Target::Records {
                    skip: number(&flags, 's', "line count")?.unwrap_or(0),
                    origin: number(&flags, 'O', "array origin")?,
                    trims: flags.has('t'),
                },
                limit: number(&flags, 'n', "line count")?.filter(|count| *count > 0),
                ..request(&flags)?
            },
            ..PendingRead::default()
        };
        Ok(self.start_reading(read, context))
    }

    /// Finishes right away if standard input is a pipe that has enough data or is closed.
    fn start_reading(&mut self, mut read: PendingRead, context: &mut ProgramContext) -> Flow {
        let mut is_complete = read.request.is_full();
        let mut is_closed = false;
        if let Source::Pipe(pipe) = context.streams.input
            && !is_complete
        {
            read.request.is_piped = true;
            context.pipes.report_script_read(pipe, context.console);
            context.report_changed_input();
            let unread = context.pipes.unread(pipe);
            let used = read.request.feed(unread);
            context.pipes.skip(pipe, used.unwrap_or(unread.len()));
            is_complete = used.is_some();
            is_closed = context.input_is_closed(pipe);
        }

        self.bash.pending_read = Some(read);
        if !is_complete && !is_closed {
            return Flow::Wait;
        }
        self.finish_read(is_complete, context);
        Flow::Continue
    }

    /// Ends a `read -t` whose time is up. It keeps whatever input it has received.
    pub(in crate::shell::bash) fn expire_read(&mut self, context: &mut ProgramContext) {
        let deadline = self
            .bash
            .pending_read
            .as_ref()
            .and_then(PendingRead::deadline);
        if deadline.is_some_and(|until| until <= context.now()) {
            self.finish_read(false, context);
            self.status = TIMED_OUT;
        }
    }

    /// Gives more input to the waiting command. Anything that it doesn't need stays in the pipe.
    pub(in crate::shell::bash) fn continue_read(
        &mut self,
        input: &[u8],
        context: &mut ProgramContext,
    ) {
        let Some(read) = &mut self.bash.pending_read else {
            return;
        };
        // A continuation line has no prompt.
        read.prompt.clear();
        // A typed password was cut to the limit before its stand-in replaced it.
        if let (Some(limit), Ok(line)) = (&mut read.request.limit, str::from_utf8(input))
            && !read.request.is_piped
            && passwords::has_stand_in(line)
        {
            *limit = line.trim_end().chars().count();
        }
        if let Some(used) = read.request.feed(input) {
            if let Source::Pipe(pipe) = context.streams.input {
                context.pipes.put_back(pipe, &input[used..]);
            }
            self.finish_read(true, context);
        }
    }

    /// Assigns the input that the waiting command has received. If the input ended before it was
    /// complete, `read` assigns what there is but fails.
    pub(in crate::shell::bash) fn finish_read(
        &mut self,
        is_complete: bool,
        context: &mut ProgramContext,
    ) {
        let Some(read) = self.bash.pending_read.take() else {
            return;
        };
        let is_mapfile = matches!(read.request.target, Target::Records { .. });
        context.report_invalid_utf_8("read", &read.request.received.0);
        let result = Expander::for_built_in(self, context).assign_input(&read);
        self.bash.undo_log.clear();

        let status = match result {
            Ok(()) => Ok(i32::from(!is_complete && !is_mapfile)),
            Err(halt) => self.report_failure("", halt, context),
        };
        match status {
            Ok(status) => self.status = status,
            Err(halt) => self.handle_halt(halt, context),
        }
    }
}

impl Expander<'_, '_> {
    fn assign_input(&mut self, read: &PendingRead) -> Result<(), Halt> {
        let request = &read.request;
        if request.received.0.len() > EXPANSION_BYTES_MAX {
            return Err(Halt::out_of_memory(request.received.0.len()));
        }
        if request.received.0.contains(&0) && !matches!(request.target, Target::Records { .. }) {
            self.version()
                .reject_if_4_2("a null byte in the input to read")?;
        }
        let mut separators = match &read.separators {
            Some(separators) => separators.clone(),
            None => self.shell.field_separators(self.context),
        };
        let mut characters = request.characters();
        let Some((last_name, names)) = read.names.split_last() else {
            return self.assign("REPLY", None, &to_text(&characters), false);
        };

        // `read -N` doesn't split its input, although Bash 4.2 still drops leading whitespace.
        if request.target == Target::Exact {
            if self.version() == Version::V4_2 {
                let is_padding = |(character, is_escaped): &Character| {
                    !is_escaped
                        && character.is_ascii_whitespace()
                        && separators.contains(*character)
                };
                characters = characters.into_iter().skip_while(is_padding).collect();
            }
            separators.clear();
        }

        let ends_with_escaped_space = matches!(characters.last(), Some((' ', true)));
        if ends_with_escaped_space && separators.contains(' ') && !separators.trim().is_empty() {
            let feature = "read with this IFS on a line that ends with an escaped space";
            return Err(Halt::Unsupported(feature.to_owned()));
        }

        if matches!(request.target, Target::Fields | Target::Array) {
            self.warn_about_separators(&separators, &to_text(&characters));
        }
        let mut fields = Fields::new(&characters, &separators);
        match request.target {
            Target::Records {
                skip,
                origin,
                trims,
            } => {
                let delimiter = char::from(request.delimiter());
                let text = String::from_utf8_lossy(&request.received.0);
                let records = text.split_inclusive(delimiter).skip(skip).map(|record| {
                    let trimmed = record.strip_suffix(delimiter).filter(|_| trims);
                    trimmed
                        .unwrap_or(record)
                        .split('\0')
                        .next()
                        .unwrap_or_default()
                });
                let mut subscript = origin.map(|origin| origin.to_string());
                let elements = records.map(|record| (subscript.take(), record.to_owned()));
                self.assign_array(last_name, elements.collect(), origin.is_some())
            }
            Target::Array if !is_identifier(last_name) => Err(Halt::invalid_identifier(last_name)),
            Target::Array => self.assign_array(
                last_name,
                fields.map(|field| (None, field)).collect(),
                false,
            ),
            Target::Fields | Target::Exact => {
                for name in names {
                    self.assign_reference(name, &fields.next().unwrap_or_default())?;
                }
                self.assign_reference(last_name, &fields.remainder())
            }
        }
    }
}

/// Checks what Bash checks before it reads. Any other invalid name fails when it's assigned.
fn check_read_options(flags: &Flags, version: Version) -> Result<(), Halt> {
    match (flags.value('a'), flags.operands) {
        (Some(_), _) if flags.has('N') => Err(Halt::unsupported("read with both -a and -N")),
        (_, [first, ..]) if version == Version::V5_2 && split_reference(first).is_none() => {
            Err(Halt::invalid_identifier(first))
        }
        _ => Ok(()),
    }
}

/// Handles the options that `read` and `mapfile` share.
fn request(flags: &Flags) -> Result<Request, Halt> {
    if flags.value('u').is_some_and(|descriptor| descriptor != "0") {
        let feature = "file descriptors other than 0, 1, and 2";
        return Err(Halt::Unsupported(feature.to_owned()));
    }
    Ok(Request {
        delimiter: flags
            .value('d')
            .map(|text| text.bytes().next().unwrap_or(0)),
        ..Request::default()
    })
}

/// Parses an option's argument. `meaning` describes it in Bash's error message.
fn number(flags: &Flags, letter: char, meaning: &str) -> Result<Option<usize>, Halt> {
    let parse = |text: &str| {
        let number: Result<u32, _> = parse_integer(text);
        number
            .map(|number| number as usize)
            .map_err(|_| Halt::Error(format!("{text}: invalid {meaning}")))
    };
    flags.value(letter).map(parse).transpose()
}
