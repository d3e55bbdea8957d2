//! Carries out the steps of a script, until a program needs time, somebody has to answer, or the turn is over.

use std::collections::VecDeque;

use dojo_base::{SIMULATOR, event::ToolEvent, program::Outcome};
use serde::{Deserialize, Serialize};

use super::{
    Shell,
    bash::Value,
    built_ins::is_name,
    expansion::{BYTES_MAX, Expansion, Halt},
    grammar::{self, CommandStep, Redirection, Script, Step, Variable},
};
use crate::{
    kernel::{
        context::{Launch, ProgramContext, Stage},
        launch,
        launch::NotStarted,
        program::Program,
        run::INTERRUPTED,
        streams::{Sink, Source, Streams},
    },
    programs::test,
    support::wording,
};

/// Steps of a turn.
const STEPS: usize = 500;

/// Functions and scripts that may call each other.
pub const FRAMES_MAX: usize = 200;

/// What `ll` stands for.
pub const LL: &str = "ls -l --color=auto";

/// A script that is carried out, and how far.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Frame {
    script: Script,
    /// The step that comes next.
    next: usize,
    /// The line that is carried out.
    pub line: usize,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    loops: Vec<Loop>,
    /// The streams that the shell has again after it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub streams: Option<Streams>,
    /// The arguments that the shell has again after a function.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arguments: Option<Vec<String>>,
    /// The variables that the shell has again after a function: `None` for one that was not set.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub variables: Vec<(String, Option<Value>)>,
}

/// A loop that is carried out.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
struct Loop {
    start: usize,
    end: usize,
    /// The variable of a loop over words, and the words that are left.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    words: Option<(String, VecDeque<String>)>,
    /// Status of the last command in it.
    status: i32,
}

impl Frame {
    pub fn new(script: Script) -> Self {
        Self {
            script,
            next: 0,
            line: 1,
            loops: Vec::new(),
            streams: None,
            arguments: None,
            variables: Vec::new(),
        }
    }

    /// Returns true for the frame of a function or a script, which `return` leaves.
    pub fn can_return(&self) -> bool {
        self.arguments.is_some()
    }
}

/// What follows after a step.
enum Then {
    /// The next step.
    Next,
    /// The shell waits for programs, or for a line.
    Wait,
    /// The shell ends.
    End,
}

impl Shell {
    /// Carries out what is left to do.
    pub(super) fn proceed(&mut self, context: &mut ProgramContext) -> Outcome {
        for _ in 0..STEPS {
            if context.launch.is_some() || context.broken_pipe || self.bash.reading.is_some() {
                return Outcome::Running;
            }
            let Some(frame) = self.bash.frames.last_mut() else {
                return if self.bash.is_interactive() {
                    Outcome::Running
                } else {
                    Outcome::Ended(self.status)
                };
            };
            let Some(step) = frame.script.get(frame.next).cloned() else {
                self.leave_frame(context);
                continue;
            };
            if self.ends_at_failure() {
                self.stop(self.status, context);
                return Outcome::Ended(self.status);
            }
            self.frame().next += 1;
            self.bash.may_end = matches!(
                step,
                Step::Command(_)
                    | Step::Pipeline(_)
                    | Step::Subshell(..)
                    | Step::Test(_)
                    | Step::Arithmetic(_)
            );
            match self.carry_out(step, context) {
                Ok(then) => {
                    self.bash.outputs.clear();
                    self.bash.tentative.clear();
                    match then {
                        Then::Next => {}
                        Then::Wait => return Outcome::Running,
                        Then::End => return Outcome::Ended(self.status),
                    }
                }
                Err(halt) => self.halt(halt, context),
            }
        }
        self.bash.has_turn = true;
        Outcome::Running
    }

    /// Returns true if `set -e` ends the shell now: the last command has failed, and nothing asks whether it has.
    fn ends_at_failure(&self) -> bool {
        self.status != 0
            && self.bash.may_end
            && self.bash.has_option('e')
            && !self.bash.is_interactive()
            && !self.is_asked()
    }

    /// Returns true if something asks whether the present command fails: `if`, `while`, `&&`, `||` or `!`.
    fn is_asked(&self) -> bool {
        let is_asked = |frame: &Frame| {
            matches!(
                frame.script.get(frame.next),
                Some(Step::Unless(..) | Step::Not)
            )
        };
        self.bash.frames.iter().any(is_asked)
    }

    /// Does what an expansion asks for before its step can be carried out.
    pub(super) fn halt(&mut self, halt: Halt, context: &mut ProgramContext) {
        for (name, before) in std::mem::take(&mut self.bash.tentative).into_iter().rev() {
            self.restore(name, before, context);
        }
        match halt {
            Halt::Output(command) => {
                self.bash.may_end = false;
                if let Some(frame) = self.bash.frames.last_mut() {
                    frame.next -= 1;
                }
                self.bash.statuses.truncate(self.bash.outputs.len());
                self.bash.statuses.push(self.status);
                match grammar::script(&command) {
                    Ok(script) => {
                        let pipe = context.pipes.open(Vec::new());
                        self.bash.capture = Some(pipe);
                        let streams = Streams {
                            output: Sink::Pipe(pipe),
                            ..context.streams.clone()
                        };
                        context.launch = Some(Launch::Programs(vec![self.part(script, streams)]));
                    }
                    Err(_) => {
                        self.bash.outputs.push(String::new());
                        self.complain("command substitution: syntax error", context);
                    }
                }
            }
            Halt::Refused(words) => {
                self.complain(&words, context);
                while self.bash.frames.len() > 1 {
                    self.leave_frame(context);
                }
                self.status = 1;
                self.bash.outputs.clear();
                if let Some(frame) = self.bash.frames.last_mut() {
                    let is_border = |step: &Step| matches!(step, Step::Border);
                    let rest = frame.script.iter().skip(frame.next).position(is_border);
                    frame.next = rest.map_or(frame.script.len(), |steps| frame.next + steps);
                    frame.loops.clear();
                }
            }
            Halt::Fatal(words) => {
                self.complain(&words, context);
                self.stop(1, context);
            }
            Halt::Unsupported(what) => {
                context.console.not_simulated(format!(
                    "{SIMULATOR} doesn't simulate {what} in Bash. The command wasn't run."
                ));
                context.refuse("", "not-yet");
                self.stop(1, context);
            }
        }
    }

    /// Gives up everything that is carried out.
    pub(super) fn stop(&mut self, status: i32, context: &mut ProgramContext) {
        while !self.bash.frames.is_empty() {
            self.leave_frame(context);
        }
        (
            self.status,
            self.bash.reading,
            self.bash.capture,
            self.bash.has_turn,
        ) = (status, None, None, false);
        self.bash.outputs.clear();
        self.bash.timers.clear();
    }

    /// Leaves the innermost script.
    pub(super) fn leave_frame(&mut self, context: &mut ProgramContext) {
        let Some(frame) = self.bash.frames.pop() else {
            return;
        };
        if let Some(streams) = frame.streams {
            context.streams = streams;
        }
        if let Some(arguments) = frame.arguments {
            self.bash.arguments = arguments;
            self.bash.may_end = true;
        }
        for (name, before) in frame.variables.into_iter().rev() {
            self.restore(name, before, context);
        }
    }

    /// Takes the status of programs that have ended, and their output where the present step needs it.
    pub(super) fn take_status(&mut self, status: i32, context: &mut ProgramContext) {
        self.status = status;
        if let Some(pipe) = self.bash.capture.take() {
            let output = context.pipes.take(pipe);
            context.report_invalid_utf_8("command substitution", &output);
            self.bash.outputs.push(
                String::from_utf8_lossy(&output)
                    .trim_end_matches('\n')
                    .replace('\0', ""),
            );
        }
        if status == INTERRUPTED {
            self.stop(status, context);
        }
    }

    fn frame(&mut self) -> &mut Frame {
        self.bash
            .frames
            .last_mut()
            .expect("a step belongs to a script")
    }

    fn carry_out(&mut self, step: Step, context: &mut ProgramContext) -> Result<Then, Halt> {
        let succeeded = self.status == 0;
        match step {
            Step::Command(command) => return self.command(command, context),
            Step::Pipeline(scripts) => {
                let launch = self.pipeline(scripts, context);
                context.launch = Some(launch);
                return Ok(Then::Wait);
            }
            Step::Subshell(script, redirections) => {
                if let Some(streams) = self.redirected(&redirections, 0, context)? {
                    context.launch = Some(Launch::Programs(vec![self.part(script, streams)]));
                    return Ok(Then::Wait);
                }
            }
            Step::Group(script, redirections) => {
                if let Some(streams) = self.redirected(&redirections, 0, context)? {
                    let before = std::mem::replace(&mut context.streams, streams);
                    self.bash.frames.push(Frame { streams: Some(before), ..Frame::new(script) });
                }
            }
            Step::Not => self.status = i32::from(succeeded),
            Step::Jump(to) => self.frame().next = to,
            Step::Unless(success, to) if succeeded != success => self.frame().next = to,
            Step::Unless(..) => {}
            Step::Loop(end) => self.begin_loop(end, None),
            Step::For { variable, .. } if !is_name(&variable) => {
                return Err(Halt::Refused(format!("`{variable}': not a valid identifier")));
            }
            Step::For { variable, words, end } => {
                let words = match words {
                    Some(words) => self.expand(&words, context)?.into(),
                    None => self.bash.arguments.iter().cloned().collect(),
                };
                self.begin_loop(end, Some((variable, words)));
            }
            Step::NextWord => {
                let Some(Loop { words: Some((variable, words)), end, .. }) = self.frame().loops.last_mut() else {
                    return Ok(Then::Next);
                };
                match (words.pop_front(), variable.clone(), *end) {
                    (Some(word), variable, _) => self.set(&variable, &word, context),
                    (None, _, end) => self.frame().next = end,
                }
            }
            Step::Repeat => {
                let status = self.status;
                if let Some(repeated) = self.frame().loops.last_mut() {
                    repeated.status = status;
                    self.frame().next = self.frame().loops.last().map_or(0, |repeated| repeated.start);
                }
            }
            Step::EndLoop => self.status = self.frame().loops.pop().map_or(0, |ended| ended.status),
            Step::Case { word, patterns, end } => {
                let mut expansion = self.expansion(context);
                let word = expansion.text(&word)?;
                let mut target = end;
                for (pattern, to) in patterns {
                    if expansion.pattern(&pattern)?.matches(&word) {
                        target = to;
                        break;
                    }
                }
                self.frame().next = target;
            }
            Step::Test(words) => {
                let mut expansion = self.expansion(context);
                self.status = match &*words {
                    [left, operator, pattern] if matches!(&**operator, "=" | "==" | "!=" | "=~") => {
                        let text = expansion.text(left)?;
                        let matches = match &**operator {
                            "=~" => expansion.expression(pattern)?.is_match(&text),
                            _ => expansion.pattern(pattern)?.matches(&text),
                        };
                        i32::from(matches == (&**operator == "!="))
                    }
                    words => {
                        let words: Result<Vec<_>, _> = words.iter().map(|word| expansion.text(word)).collect();
                        test::status("[[", &words?, context)
                    }
                };
            }
            Step::Arithmetic(text) => {
                self.status = i32::from(self.expansion(context).number(&text)? == 0);
            }
            Step::Define(name, script) => {
                self.bash.functions.insert(name, script);
                self.status = 0;
            }
            Step::Status(status) => self.status = status,
            Step::Timer => self.bash.timers.push(context.now()),
            Step::Time => {
                let since = self.bash.timers.pop().unwrap_or_default();
                let millis = context.now().micros().saturating_sub(since.micros()) / 1000;
                let (minutes, seconds, millis) = (millis / 60_000, millis / 1000 % 60, millis % 1000);
                context.error_line(&format!("\nreal\t{minutes}m{seconds}.{millis:03}s\nuser\t0m0.000s\nsys\t0m0.000s"));
            }
            Step::Unsupported(what) => return Err(Halt::Unsupported(what)),
            Step::Mistake(text) => {
                if let Err(problem) = grammar::script(&text) {
                    self.report(&problem, &text, context);
                }
            }
            Step::Border => {}
            Step::End => return Ok(Then::End),
            Step::Foreground => context.console.notice(
                "In a real shell, a trailing & runs the command in the background. In this lab, the command runs in \
                 the foreground, so the prompt returns when the command finishes.",
            ),
        }
        Ok(Then::Next)
    }

    fn begin_loop(&mut self, end: usize, words: Option<(String, VecDeque<String>)>) {
        let frame = self.frame();
        frame.loops.push(Loop {
            start: frame.next,
            end,
            words,
            status: 0,
        });
    }

    /// Leaves loops, or begins the next round of the outermost of them.
    pub(super) fn leave_loops(
        &mut self,
        levels: usize,
        goes_on: bool,
        context: &mut ProgramContext,
    ) {
        self.status = 0;
        if self.bash.frames.iter().all(|frame| frame.loops.is_empty()) {
            let name = if goes_on { "continue" } else { "break" };
            return self.complain(
                &format!("{name}: only meaningful in a `for', `while', or `until' loop"),
                context,
            );
        }
        // A group in a loop is a script of its own.
        let mut levels = levels.max(1);
        while self.frame().loops.len() < levels && self.has_outer_loop() {
            levels -= self.frame().loops.len();
            self.leave_frame(context);
        }
        let frame = self.frame();
        let kept = frame.loops.len().saturating_sub(levels.max(1) - 1).max(1);
        frame.loops.truncate(kept);
        if let Some(inner) = frame.loops.last_mut() {
            inner.status = 0;
            frame.next = if goes_on { inner.start } else { inner.end };
        }
    }

    /// Returns true if there is a loop around the innermost script, in the same function.
    fn has_outer_loop(&self) -> bool {
        let scripts = self
            .bash
            .frames
            .iter()
            .rev()
            .take_while(|frame| !frame.can_return())
            .count();
        // The frame of a function itself may have the loop.
        self.bash
            .frames
            .iter()
            .rev()
            .take(scripts + 1)
            .skip(1)
            .any(|frame| !frame.loops.is_empty())
    }

    pub(super) fn expansion<'a, 'b>(
        &'a mut self,
        context: &'a mut ProgramContext<'b>,
    ) -> Expansion<'a, 'b> {
        Expansion {
            shell: self,
            context,
            outputs: 0,
        }
    }

    fn expand(
        &mut self,
        words: &[String],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, Halt> {
        let mut expansion = self.expansion(context);
        let words: Result<Vec<_>, _> = words.iter().map(|word| expansion.words(word)).collect();
        Ok(words?.concat())
    }

    /// Returns a shell that carries out a part of this one's script.
    fn part(&self, script: Script, streams: Streams) -> Stage {
        let mut shell = self.clone();
        // What replaces a word does not end at a failure, and nor does what is asked.
        if self.bash.capture.is_some() || self.is_asked() {
            shell.bash.options.retain(|letter| letter != 'e');
        }
        shell.bash.become_part(script);
        Stage {
            program: Program::Shell(shell),
            arguments: Vec::new(),
            user: None,
            streams,
            variables: Vec::new(),
        }
    }

    fn pipeline(&self, scripts: Vec<Script>, context: &mut ProgramContext) -> Launch {
        let (mut input, count) = (context.streams.input, scripts.len());
        let mut stages = Vec::with_capacity(count);
        for (index, script) in scripts.into_iter().enumerate() {
            let mut streams = Streams {
                input,
                ..context.streams.clone()
            };
            if index + 1 < count {
                let pipe = context.pipes.open(Vec::new());
                streams.output = Sink::Pipe(pipe);
                input = Source::Pipe(pipe);
            }
            stages.push(self.part(script, streams));
        }
        Launch::Programs(stages)
    }

    /// Returns the streams of a command with redirections; `None` where one fails, which it says.
    /// `outputs` of the present step were used before.
    fn redirected(
        &mut self,
        redirections: &[Redirection],
        outputs: usize,
        context: &mut ProgramContext,
    ) -> Result<Option<Streams>, Halt> {
        let mut streams = context.streams.clone();
        let mut expansion = Expansion {
            outputs,
            ..self.expansion(context)
        };
        let mut failure = None;
        for redirection in redirections {
            match redirection {
                Redirection::Read(file) => {
                    let file = expansion.text(file)?;
                    match expansion.context.open_input(&file) {
                        Ok(source) => streams.input = source,
                        Err(error) => failure = Some((file, error)),
                    }
                }
                Redirection::Write {
                    streams: which,
                    file,
                    appends,
                } => {
                    let file = expansion.text(file)?;
                    match expansion.context.open(&file, *appends) {
                        Ok(sink) => {
                            for stream in which {
                                *output(&mut streams, *stream) = sink.clone();
                            }
                        }
                        Err(error) => failure = Some((file, error)),
                    }
                }
                Redirection::Same { stream, of } => {
                    let same = output(&mut streams, *of).clone();
                    *output(&mut streams, *stream) = same;
                }
                Redirection::Document { text, expands } => {
                    let text = if *expands {
                        expansion.document(text)?
                    } else {
                        text.clone()
                    };
                    expansion.context.console.report(ToolEvent::HereDocument);
                    streams.input = Source::Pipe(expansion.context.pipes.open(text.into_bytes()));
                }
                Redirection::Word(word) => {
                    let text = expansion.text(word)? + "\n";
                    streams.input = Source::Pipe(expansion.context.pipes.open(text.into_bytes()));
                }
            }
            if let Some((file, error)) = failure {
                self.complain(&format!("{file}: {}", wording::linux(error)), context);
                self.refuse(&file, "redirection", 1, context);
                return Ok(None);
            }
        }
        Ok(Some(streams))
    }

    /// Carries out a simple command.
    fn command(
        &mut self,
        command: CommandStep,
        context: &mut ProgramContext,
    ) -> Result<Then, Halt> {
        self.frame().line = command.line;
        let mut written = command.words;
        if let Some(alias) = written.first().and_then(|name| self.meaning(name)) {
            if alias.contains(['\'', '"', ';', '|', '&', '<', '>']) {
                // What is more than words is read as if it had been typed. `command` keeps it from calling itself.
                let is_own = alias.split_whitespace().next() == Some(&*written[0]);
                let words = [if is_own { "command" } else { "" }, alias].into_iter();
                let text = words
                    .chain(written[1..].iter().map(|word| &**word))
                    .collect::<Vec<_>>()
                    .join(" ");
                if let Some(streams) = self.redirected(&command.redirections, 0, context)? {
                    let before = std::mem::replace(&mut context.streams, streams);
                    self.bash.frames.push(Frame {
                        streams: Some(before),
                        ..Frame::new([].into())
                    });
                    self.read_script(&text, context);
                }
                return Ok(Then::Next);
            }
            let meant = alias
                .split_whitespace()
                .map(String::from)
                .collect::<Vec<_>>();
            written.splice(..1, meant);
        }
        let is_assigning = written
            .first()
            .is_some_and(|name| matches!(&**name, "export" | "local" | "alias"));
        let mut expansion = self.expansion(context);
        let mut words = Vec::new();
        for word in &written {
            // The value in `export NAME=value` is not divided.
            match is_assigning && word.contains('=') && !word.starts_with('=') {
                true => words.push(expansion.text(word)?),
                false => words.extend(expansion.words(word)?),
            }
        }
        let mut variables = Vec::new();
        for Variable {
            name,
            value,
            appends,
        } in &command.variables
        {
            let before = expansion
                .shell
                .value(name, expansion.context)
                .filter(|_| *appends)
                .unwrap_or_default();
            let value = before + &expansion.text(value)?;
            if value.len() > BYTES_MAX {
                return Err(Halt::Refused(format!(
                    "xrealloc: cannot allocate {} bytes",
                    value.len()
                )));
            }
            // The next value may need this one.
            if words.is_empty() {
                expansion.shell.set_for_now(name, &value, expansion.context);
            }
            variables.push((name.clone(), value));
        }
        let outputs = expansion.outputs;
        if self.bash.has_option('x') {
            let assigned = variables
                .iter()
                .map(|(name, value)| format!("{name}={}", quoted(value)));
            let all: Vec<String> = assigned
                .chain(words.iter().map(|word| quoted(word)))
                .collect();
            context.error_line(&format!("+ {}", all.join(" ")));
        }
        let Some(streams) = self.redirected(&command.redirections, outputs, context)? else {
            return Ok(Then::Next);
        };
        let Some((name, arguments)) = words.split_first() else {
            self.status = if outputs > 0 { self.status } else { 0 };
            return Ok(Then::Next);
        };
        if let Some(function) = self.bash.functions.get(name).cloned() {
            if self.bash.frames.len() >= FRAMES_MAX {
                return Err(Halt::Fatal(format!(
                    "{name}: maximum function nesting level exceeded ({FRAMES_MAX})"
                )));
            }
            let arguments = arguments.to_vec();
            let before = std::mem::replace(&mut self.bash.arguments, arguments);
            let outer = std::mem::replace(&mut context.streams, streams);
            self.bash.frames.push(Frame {
                streams: Some(outer),
                arguments: Some(before),
                ..Frame::new(function)
            });
            for (name, value) in &variables {
                self.set_local(name, value, context);
                self.export(name, context);
            }
            return Ok(Then::Next);
        }
        let outer = std::mem::replace(&mut context.streams, streams);
        let frames = self.bash.frames.len();
        let done = self.built_in(name, arguments, &variables, context);
        let then = match done {
            Some(then) => then,
            None => self.start(name, arguments, variables, context),
        };
        // A script that the command has begun keeps its streams.
        let (has_begun, has_left) = (
            self.bash.frames.len() > frames,
            self.bash.frames.len() < frames,
        );
        match self.bash.frames.last_mut() {
            Some(frame) if has_begun => frame.streams = Some(outer),
            _ if name == "exec" && arguments.is_empty() => {}
            // What has ended a script has given back the streams from before it.
            _ if has_left => {}
            _ if self.bash.reading.is_some() => {
                let reading = Frame {
                    streams: Some(outer),
                    ..Frame::new(Script::default())
                };
                self.bash.frames.push(reading);
            }
            _ => context.streams = outer,
        }
        Ok(match then {
            Started::Done => Then::Next,
            Started::Waits => Then::Wait,
            Started::Ends => Then::End,
        })
    }

    /// Returns what an alias stands for. Amazon Linux comes with `ll`.
    fn meaning(&self, name: &str) -> Option<&str> {
        let own = self.bash.aliases.get(name).map(|meaning| &**meaning);
        own.or_else(|| (name == "ll" && self.bash.is_interactive()).then_some(LL))
    }

    /// Starts a program, or says why not.
    pub(super) fn start(
        &mut self,
        name: &str,
        arguments: &[String],
        variables: Vec<(String, String)>,
        context: &mut ProgramContext,
    ) -> Started {
        match launch::find(name, &context.user, context) {
            Ok(program) => {
                let (arguments, streams) = (arguments.to_vec(), context.streams.clone());
                let stage = Stage {
                    program,
                    arguments,
                    user: None,
                    streams,
                    variables,
                };
                context.launch = Some(Launch::Programs(vec![stage]));
                Started::Waits
            }
            Err(why) => {
                self.say_not_started(name, why, context);
                Started::Done
            }
        }
    }

    fn say_not_started(&mut self, name: &str, why: NotStarted, context: &mut ProgramContext) {
        let words = match why {
            NotStarted::Unsupported => return self.report_unsupported(name, context),
            NotStarted::OtherMachine => return self.report_other_machine(name, context),
            NotStarted::Unknown => "command not found",
            NotStarted::Foreign => "cannot execute binary file",
            NotStarted::File(error) => wording::linux(error),
        };
        self.complain(&format!("{name}: {words}"), context);
        self.refuse(name, why.reason(), why.status(), context);
    }
}

/// What became of a command.
pub(super) enum Started {
    /// It is done.
    Done,
    /// The shell waits for it.
    Waits,
    /// It ends the shell.
    Ends,
}

/// Returns a word as `set -x` shows it.
fn quoted(word: &str) -> String {
    let is_plain = !word.is_empty()
        && word
            .bytes()
            .all(|b| b.is_ascii_alphanumeric() || b"_-./:=@%+,".contains(&b));
    if is_plain {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', "'\\''"))
    }
}

/// Returns the stream with this number.
pub(super) fn output(streams: &mut Streams, number: u8) -> &mut Sink {
    if number == 2 {
        &mut streams.errors
    } else {
        &mut streams.output
    }
}
