//! bash 4.2 on Amazon Linux 2. What a real shell would refuse, it refuses in the words of the real shell; a notice says
//! what it does not have (`docs/reference/host.md` 4 and 5).
//!
//! A line becomes a script (`grammar`), and a script is carried out step by step (`steps`) until a program needs time
//! or the keyboard. What is left to do is a part of the shell's state, like everything else.

use std::collections::{BTreeMap, VecDeque};

use dojo_base::{
    SIMULATOR,
    clock::LabTime,
    console::Prompt,
    event::ToolEvent,
    program::{Event, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use super::{
    Shell, cmd,
    grammar::{self, Problem, Script, Step},
    steps::{FRAMES_MAX, Frame},
};
use crate::{
    files::Path,
    kernel::{
        context::{ProgramContext, Variables},
        run::INTERRUPTED,
        streams::{PipeId, Streams},
    },
    system::{
        flavour::Flavour,
        machine::{Machine, MachineId},
    },
};

/// Lines that the history keeps. More of them would make each save longer.
const HISTORY_MAX: usize = 100;

/// Characters of a line after `!!` and its like were replaced: as many as a terminal takes.
const RECALLED_MAX: usize = 4095;

/// Lines before a mistake at which the last whole command may end.
const TRIES: usize = 50;

/// Bytes of a script in which that command is looked for. Each try reads the script again.
const TRIED_MAX: usize = 1 << 16;

/// What a shell is there for.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Purpose {
    /// Somebody has logged in.
    #[default]
    Login,
    /// It takes lines, and was started by another program.
    Lines,
    /// Somebody has become another user in it, as with `su -`.
    User,
    /// It carries out a script of this name, and ends.
    Script(String),
    /// It carries out a part of the script of another shell, and ends.
    Part(Box<Purpose>),
}

/// A variable.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Value {
    text: String,
    /// Programs see it.
    #[serde(default)]
    exported: bool,
}

/// What the command `read` does with the next line.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(super) struct Reading {
    /// Shown in front of the line.
    pub prompt: String,
    /// The line is not shown.
    pub hidden: bool,
    /// The variables that take its words.
    pub names: Vec<String>,
    /// What divides the words, where that was said for this command alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub separators: Option<String>,
}

/// The state of bash.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Bash {
    purpose: Purpose,
    pub variables: BTreeMap<String, Value>,
    pub(super) aliases: BTreeMap<String, String>,
    pub(super) functions: BTreeMap<String, Script>,
    pub(super) history: VecDeque<String>,
    /// Lines that the history has dropped.
    pub(super) dropped: usize,
    /// Lines that are not a whole command yet.
    unfinished: Option<String>,
    /// The line that ends the here-document which is typed now.
    document_end: Option<String>,
    /// The last value of `RANDOM`.
    pub(super) random: u64,
    /// The letters that `set` has switched on.
    pub(super) options: String,
    /// The last step was a command after which `set -e` may end the shell.
    pub(super) may_end: bool,
    /// Variables that the present step has set, with their values before it. It may have to begin again.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) tentative: Vec<(String, Option<Value>)>,
    /// What is carried out now: the innermost script last.
    pub(super) frames: Vec<Frame>,
    /// The arguments of the script or function.
    pub(super) arguments: Vec<String>,
    /// The outputs of commands that the present step needs.
    pub(super) outputs: Vec<String>,
    /// The exit status before each of these commands.
    pub(super) statuses: Vec<i32>,
    /// The pipe into which such a command writes.
    pub(super) capture: Option<PipeId>,
    pub(super) reading: Option<Reading>,
    /// When the commands began whose time is measured.
    pub(super) timers: Vec<LabTime>,
    /// There is more to do at the next turn.
    pub(super) has_turn: bool,
}

impl Bash {
    /// Returns true if nothing has happened in it.
    pub fn is_new(&self) -> bool {
        *self == Self::default()
    }

    pub fn is_login(&self) -> bool {
        self.purpose == Purpose::Login
    }

    /// Returns true if the shell takes lines at a prompt.
    pub fn is_interactive(&self) -> bool {
        matches!(
            self.purpose,
            Purpose::Login | Purpose::Lines | Purpose::User
        )
    }

    /// Returns true if it waits for the rest of a command.
    pub fn has_unfinished(&self) -> bool {
        self.unfinished.is_some()
    }

    pub fn become_login_of_user(&mut self) {
        self.purpose = Purpose::User;
    }

    pub fn become_interactive(&mut self) {
        self.purpose = Purpose::Lines;
    }

    pub fn become_script(&mut self, name: &str, text: &str) {
        self.purpose = Purpose::Script(name.to_owned());
        self.unfinished = Some(text.into());
    }

    /// Makes it carry out a script as a part of what it was.
    pub fn become_part(&mut self, script: Script) {
        self.purpose = match std::mem::take(&mut self.purpose) {
            part @ Purpose::Part(_) => part,
            whole => Purpose::Part(Box::new(whole)),
        };
        (self.frames, self.outputs, self.capture) = (vec![Frame::new(script)], Vec::new(), None);
        (self.reading, self.has_turn) = (None, false);
    }

    /// Returns true if `set` has switched on this letter.
    pub fn has_option(&self, letter: char) -> bool {
        self.options.contains(letter)
    }

    /// Takes variables of the program that has started it.
    pub fn inherit(&mut self, variables: impl IntoIterator<Item = (String, String)>) {
        let exported = |(name, text)| {
            (
                name,
                Value {
                    text,
                    exported: true,
                },
            )
        };
        self.variables.extend(variables.into_iter().map(exported));
    }

    pub fn exported(&self) -> Variables {
        let exported = self.variables.iter().filter(|(_, value)| value.exported);
        exported
            .map(|(name, value)| (name.clone(), value.text.clone()))
            .collect()
    }

    pub fn captures(&self, pipe: PipeId) -> bool {
        self.capture == Some(pipe)
    }

    pub fn kept_streams(&self) -> impl Iterator<Item = &Streams> {
        self.frames
            .iter()
            .filter_map(|frame| frame.streams.as_ref())
    }

    pub fn waiting(&self, folder: &Path, user: &str, machine: &Machine) -> Waiting {
        match &self.reading {
            Some(reading) if reading.hidden => Waiting::Line(Prompt::hidden(&*reading.prompt)),
            Some(reading) => Waiting::Line(Prompt::answer(&*reading.prompt)),
            None if self.has_turn => Waiting::Turn,
            None if self.has_unfinished() => Waiting::Line(Prompt::command("> ")),
            None => Waiting::Line(Prompt::command(prompt(folder, user, machine))),
        }
    }
}

/// Returns `[ec2-user@ip-10-0-0-10 ~]$ ` on the instance, `learner@laptop:~$ ` at home; `#` for root.
fn prompt(folder: &Path, user: &str, machine: &Machine) -> String {
    let (host, sign) = (&machine.host_name, if user == "root" { '#' } else { '$' });
    let home = machine.home_of(user);
    match machine.id {
        MachineId::Instance if *folder == home => format!("[{user}@{host} ~]{sign} "),
        MachineId::Instance => format!("[{user}@{host} {}]{sign} ", folder.name().unwrap_or("/")),
        MachineId::Laptop => {
            let (full, home) = (
                machine.files.style().display(folder),
                machine.files.style().display(&home),
            );
            let shown = full
                .strip_prefix(&home)
                .map_or_else(|| full.clone(), |rest| format!("~{rest}"));
            format!("{user}@{host}:{shown}{sign} ")
        }
    }
}

/// Handles an event.
pub(super) fn handle(shell: &mut Shell, event: Event, context: &mut ProgramContext) -> Outcome {
    match event {
        Event::Started(arguments) => return shell.begin(arguments, context),
        Event::Line(line) if shell.bash.reading.is_some() => shell.take_answer(&line, context),
        Event::Bytes(bytes) if shell.bash.reading.is_some() => {
            shell.take_answer(&String::from_utf8_lossy(&bytes), context);
            shell.status = 1;
        }
        Event::EndOfInput if shell.bash.reading.take().is_some() => shell.status = 1,
        Event::Line(line) => return shell.take_line(&line, context),
        Event::EndOfInput => return shell.end_of_input(context),
        Event::ProgramsEnded(status) => shell.take_status(status, context),
        Event::Interrupt => {
            (shell.bash.unfinished, shell.bash.document_end) = (None, None);
            shell.stop(INTERRUPTED, context);
        }
        Event::Time => shell.bash.has_turn = false,
        Event::Bytes(_) | Event::File(_) | Event::Job(_) => {}
    }
    shell.proceed(context)
}

impl Shell {
    /// Begins the script that the shell is there for.
    fn begin(&mut self, arguments: Vec<String>, context: &mut ProgramContext) -> Outcome {
        if let Some(text) = self.bash.unfinished.take() {
            self.bash.arguments = arguments;
            self.read_script(&text, context);
        }
        self.proceed(context)
    }

    /// Takes a line that was typed at the prompt.
    fn take_line(&mut self, line: &str, context: &mut ProgramContext) -> Outcome {
        // The rest of a command may be a text, in which `!` means nothing.
        let line = if self.bash.has_unfinished() {
            Some(line.to_owned())
        } else {
            self.recalled(line, context)
        };
        let Some(line) = line else {
            return Outcome::Running;
        };
        let text = match self.bash.unfinished.take() {
            Some(before) => format!("{before}\n{line}"),
            None => line.clone(),
        };
        // Nothing in a here-document ends it but one line.
        if let Some(end) = self
            .bash
            .document_end
            .as_ref()
            .filter(|end| **end != *line.trim_start_matches('\t'))
        {
            report_missed_end(&text, end, context);
            self.bash.unfinished = Some(text);
            return Outcome::Running;
        }
        self.bash.document_end = None;
        // A command of several lines is one entry of the history.
        match grammar::script(&text) {
            Err(Problem::Unfinished) => self.bash.unfinished = Some(text),
            Err(Problem::UnfinishedDocument { end, .. }) => {
                report_missed_end(&text, &end, context);
                // The parser knows the end only from the second line on.
                self.bash.document_end = Some(end).filter(|end: &String| !end.is_empty());
                self.bash.unfinished = Some(text);
            }
            Ok(script) => {
                self.remember(&text);
                self.bash.frames.push(Frame::new(script));
            }
            Err(problem) => {
                self.remember(&text);
                self.report(&problem, &text, context);
            }
        }
        self.proceed(context)
    }

    fn remember(&mut self, text: &str) {
        if text.trim().is_empty() || !self.bash.is_interactive() {
            return;
        }
        self.bash.history.push_back(text.into());
        if self.bash.history.len() > HISTORY_MAX {
            self.bash.history.pop_front();
            self.bash.dropped += 1;
        }
    }

    /// Reads the text of a script, and begins it. What comes before a mistake is carried out.
    pub(super) fn read_script(&mut self, text: &str, context: &mut ProgramContext) {
        if self.bash.frames.len() >= FRAMES_MAX {
            self.complain(
                &format!("maximum source nesting level exceeded ({FRAMES_MAX})"),
                context,
            );
            return self.stop(1, context);
        }
        let problem = match grammar::script(text) {
            Ok(script) => return self.bash.frames.push(Frame::new(script)),
            Err(problem) => problem,
        };
        if let Problem::UnfinishedDocument { end, line } = &problem {
            self.complain(
                &format!("warning: here-document at line {line} delimited by end-of-file (wanted `{end}')"),
                context,
            );
            if let Ok(script) =
                grammar::script(&format!("{}\n{end}\n", text.trim_end_matches('\n')))
            {
                return self.bash.frames.push(Frame::new(script));
            }
        }
        let lines: Vec<&str> = text.split_inclusive('\n').collect();
        let last = if let Problem::Unexpected { line, .. } = problem {
            line
        } else {
            lines.len()
        };
        let tries = if text.len() > TRIED_MAX { 0 } else { TRIES };
        let mut before = (last.saturating_sub(tries)..last)
            .rev()
            .filter(|count| *count > 0);
        match before.find_map(|count| grammar::script(&lines[..count].concat()).ok()) {
            Some(script) => {
                self.bash
                    .frames
                    .push(Frame::new([Step::Mistake(text.into())].into()));
                self.bash.frames.push(Frame::new(script));
            }
            None => self.report(&problem, text, context),
        }
    }

    /// Says why a text is no script.
    pub(super) fn report(&mut self, problem: &Problem, text: &str, context: &mut ProgramContext) {
        self.status = 2;
        match problem {
            Problem::Unfinished | Problem::UnfinishedDocument { .. } => {
                let line = text.lines().count() + 1;
                self.complain_at(line, "syntax error: unexpected end of file", context);
            }
            Problem::Unexpected { token, line } => {
                self.complain_at(
                    *line,
                    &format!("syntax error near unexpected token `{token}'"),
                    context,
                );
                if !self.bash.is_interactive() {
                    let written = text.lines().nth(line - 1).unwrap_or_default();
                    self.complain_at(*line, &format!("`{written}'"), context);
                }
            }
            Problem::Unsupported(what) => {
                context.console.not_simulated(format!(
                    "{SIMULATOR} doesn't simulate {what} in Bash. Nothing was run."
                ));
                return context.refuse("", "not-yet");
            }
        }
        context.refuse("", "syntax");
    }

    /// Handles Ctrl-D at the prompt, or the end of a pipe with lines.
    fn end_of_input(&mut self, context: &mut ProgramContext) -> Outcome {
        if let Some(text) = self.bash.unfinished.take() {
            self.bash.document_end = None;
            self.read_script(&text, context);
            return self.proceed(context);
        }
        self.leave(context);
        Outcome::Ended(self.status)
    }

    /// Says that the shell ends, if somebody sits at it.
    pub(super) fn leave(&self, context: &mut ProgramContext) {
        if self.bash.is_interactive() {
            context.error_line(if self.says_logout() { "logout" } else { "exit" });
        }
    }

    /// Returns true for a login shell, which `logout` ends.
    pub(super) fn says_logout(&self) -> bool {
        self.is_login() || self.bash.purpose == Purpose::User
    }

    /// Writes to standard error what bash itself says, after its name.
    pub(super) fn complain(&self, words: &str, context: &mut ProgramContext) {
        context.error_line(&format!("{}: {words}", self.speaker()));
    }

    fn complain_at(&self, line: usize, words: &str, context: &mut ProgramContext) {
        context.error_line(&format!("{}: {words}", self.speaker_at(line)));
    }

    /// Returns what stands in front of a message of the shell: its name, and the line of a script.
    pub fn speaker(&self) -> String {
        self.speaker_at(self.bash.frames.last().map_or(0, |frame| frame.line))
    }

    fn speaker_at(&self, line: usize) -> String {
        fn name(purpose: &Purpose, is_login: bool, line: usize) -> String {
            match purpose {
                Purpose::Script(name) if matches!(&**name, "bash" | "sh") => name.clone(),
                Purpose::Script(name) => format!("{name}: line {line}"),
                Purpose::Part(whole) => name(whole, is_login, line),
                Purpose::Login if is_login => "-bash".to_owned(),
                Purpose::User => "-bash".to_owned(),
                Purpose::Login | Purpose::Lines => "bash".to_owned(),
            }
        }
        name(
            &self.bash.purpose,
            self.machine == MachineId::Instance,
            line,
        )
    }

    /// Returns the value of a variable; `None` where it is not set.
    pub(super) fn value(&self, name: &str, context: &ProgramContext) -> Option<String> {
        if self.flavour == Flavour::Windows {
            return cmd::value(self, name, context);
        }
        match self.bash.variables.get(name) {
            Some(value) => Some(value.text.clone()),
            None if name == "OLDPWD" => self
                .last_folder
                .as_ref()
                .map(|folder| context.files().style().display(folder)),
            None if name == "PWD" => Some(context.files().style().display(&self.folder)),
            None if name == "BASH_VERSION" => Some("4.2.46(2)-release".to_owned()),
            None if name == "HOSTNAME" => Some(context.machine().host_name.clone()),
            None if name == "SECONDS" => Some((context.now().micros() / 1_000_000).to_string()),
            // Those that the shell has exported are its own, and may have been unset since.
            None => context.system_variable(name),
        }
    }

    /// Sets a variable. One that programs see stays so.
    pub(super) fn set(&mut self, name: &str, value: &str, context: &ProgramContext) {
        if self.flavour == Flavour::Windows {
            return cmd::set(self, name, value, context);
        }
        // A variable that every program has stays one that programs see.
        let exported = context.system_variable(name).is_some();
        let variable = self
            .bash
            .variables
            .entry(name.to_owned())
            .or_insert_with(|| Value {
                exported,
                ..Value::default()
            });
        variable.text = value.into();
        if variable.exported {
            self.derive(name, value, context.world);
        }
    }

    /// Sets a variable in a step that may have to begin again.
    pub(super) fn set_for_now(&mut self, name: &str, value: &str, context: &ProgramContext) {
        self.bash
            .tentative
            .push((name.to_owned(), self.bash.variables.get(name).cloned()));
        self.set(name, value, context);
    }

    /// Gives a variable an earlier value again.
    pub(super) fn restore(
        &mut self,
        name: String,
        before: Option<Value>,
        context: &ProgramContext,
    ) {
        let exported = before
            .iter()
            .find(|value| value.exported)
            .map(|value| value.text.clone());
        self.derive(&name, &exported.unwrap_or_default(), context.world);
        match before {
            Some(value) => _ = self.bash.variables.insert(name, value),
            None => _ = self.bash.variables.remove(&name),
        }
    }

    /// Sets a variable until the present function ends.
    pub(super) fn set_local(&mut self, name: &str, value: &str, context: &ProgramContext) {
        let before = self.bash.variables.get(name).cloned();
        if let Some(function) = self
            .bash
            .frames
            .iter_mut()
            .rev()
            .find(|frame| frame.can_return())
        {
            function.variables.push((name.to_owned(), before));
        }
        self.set(name, value, context);
    }

    /// Makes a variable one that programs see.
    pub(super) fn export(&mut self, name: &str, context: &ProgramContext) {
        let value = self.value(name, context).unwrap_or_default();
        self.bash.variables.insert(
            name.to_owned(),
            Value {
                text: value.as_str().into(),
                exported: true,
            },
        );
        self.derive(name, &value, context.world);
    }

    pub(super) fn unset(&mut self, name: &str, context: &ProgramContext) {
        self.bash.variables.remove(name);
        self.derive(name, "", context.world);
    }

    /// Returns what a command of this shell has printed, where it is needed in the present step.
    pub(super) fn output(&self, index: usize) -> Option<&str> {
        self.bash.outputs.get(index).map(|output| &**output)
    }

    /// Returns `$?` where this number of outputs of the present step have been used.
    pub(super) fn last_status(&self, outputs: usize) -> i32 {
        let before = self
            .bash
            .outputs
            .get(outputs)
            .and(self.bash.statuses.get(outputs));
        before.copied().unwrap_or(self.status)
    }

    /// Returns `$1`, `$2` and so on.
    pub(super) fn arguments(&self) -> &[String] {
        &self.bash.arguments
    }

    /// Returns `$0`.
    pub(super) fn script_name(&self) -> String {
        fn name(purpose: &Purpose) -> &str {
            match purpose {
                Purpose::Script(name) => name,
                Purpose::Part(whole) => name(whole),
                Purpose::Login | Purpose::User => "-bash",
                Purpose::Lines => "bash",
            }
        }
        name(&self.bash.purpose).to_owned()
    }

    /// Returns a line with `!!`, `!$`, `!n` and `!name` replaced by lines of the history, and prints it then. `None`
    /// where there is no such line.
    fn recalled(&mut self, line: &str, context: &mut ProgramContext) -> Option<String> {
        if !line.contains('!') || !self.bash.is_interactive() {
            return Some(line.to_owned());
        }
        let (mut shown, mut rest, mut is_quoted) = (String::new(), line, false);
        while let Some(at) = rest.find(['!', '\'', '\\', '#']) {
            shown += &rest[..at];
            let tail = &rest[at + 1..];
            let length = match rest.as_bytes()[at] {
                b'\'' => {
                    is_quoted = !is_quoted;
                    0
                }
                b'\\' => tail.chars().next().map_or(0, char::len_utf8),
                // The rest is a comment.
                b'#' if !is_quoted && (shown.is_empty() || shown.ends_with([' ', '\t', ';'])) => {
                    tail.len()
                }
                b'#' => 0,
                _ if is_quoted || shown.ends_with(['[', '$']) || shown.ends_with("${") => 0,
                _ if tail.starts_with(['!', '$', '"']) => 1,
                _ => tail
                    .find(|c: char| c.is_whitespace() || "=();&|<>\"".contains(c))
                    .unwrap_or(tail.len()),
            };
            let (event, after) = tail.split_at(length);
            if rest.as_bytes()[at] != b'!' || event.is_empty() {
                shown += &rest[at..at + 1 + length];
            } else if let Some(found) = self
                .event(event)
                .filter(|found| shown.len() + found.len() <= RECALLED_MAX)
            {
                shown += found;
            } else {
                self.complain(&format!("!{event}: event not found"), context);
                return None;
            }
            rest = after;
        }
        shown += rest;
        if shown != line {
            context.line(&shown);
        }
        Some(shown)
    }

    /// Returns what is meant by what follows a `!`: a line of the history, or the last word of the last one.
    fn event(&self, event: &str) -> Option<&str> {
        let history = &self.bash.history;
        let last = history.back().map(|line| &**line);
        let found = match event.parse::<i64>() {
            _ if event == "!" => return last,
            _ if event == "$" => return last?.split_whitespace().next_back(),
            Ok(number @ 1..) => history.get(
                usize::try_from(number)
                    .ok()?
                    .checked_sub(self.bash.dropped + 1)?,
            ),
            Ok(number) => history
                .len()
                .checked_sub(usize::try_from(number.unsigned_abs()).ok()?)
                .and_then(|at| history.get(at)),
            Err(_) => history.iter().rev().find(|line| line.starts_with(event)),
        };
        found.map(|line| &**line)
    }
}

/// Reports where the last line of a text is meant as the end of its here-document, and is a part of it.
fn report_missed_end(text: &str, end: &str, context: &mut ProgramContext) {
    let word = text
        .rsplit('\n')
        .next()
        .unwrap_or_default()
        .trim()
        .trim_matches(['\'', '"']);
    let is_like_end = !end.is_empty()
        && [end, "EOF"]
            .iter()
            .any(|end| end.eq_ignore_ascii_case(word));
    // A document that is a script may have one of its own.
    if is_like_end && text.matches("<<").count() == 1 {
        context.console.report(ToolEvent::DocumentEndMissed);
    }
}
