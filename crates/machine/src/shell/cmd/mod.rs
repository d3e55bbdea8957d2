//! cmd on Windows Server 2019, and the part of PowerShell that the guides use. Source: `docs/reference/host.md` 14.
//!
//! A line becomes a tree, and the tree a stack of tasks. Each task puts those on the stack that follow from it, until a
//! program needs time or somebody has to answer. The stack is a part of the shell's state, so that a lab can be saved
//! in the middle of a batch file.

mod batch;
mod built_ins;
mod grammar;
mod powershell;
mod programs;
mod repetition;
mod state;
mod words;

use dojo_base::{
    SIMULATOR,
    program::{Event, Outcome},
};
pub(super) use state::Cmd;

use self::{
    grammar::{Condition, Join, Node, Problem, Test},
    state::{Batch, Purpose, Question, Task},
};
use super::{Shell, grammar::Redirection, steps};
use crate::{
    files::FileError,
    kernel::{
        context::{Launch, ProgramContext, Stage},
        program::Program,
        run::INTERRUPTED,
        streams::{Sink, Source, Streams},
    },
    support::{
        wording,
        wording::{NO_PATH, SYNTAX},
    },
};

/// Tasks of a turn.
const TASKS: usize = 500;

/// Handles an event.
pub(super) fn handle(shell: &mut Shell, event: Event, context: &mut ProgramContext) -> Outcome {
    let mut interpreter = Interpreter {
        shell,
        context,
        ends: None,
        is_called: false,
    };
    match event {
        Event::Line(line) => match interpreter.shell.cmd.question.take() {
            Some(question) => interpreter.take_answer(question, Some(&line)),
            None => interpreter.take_line(&line),
        },
        Event::EndOfInput => match interpreter.shell.cmd.question.take() {
            Some(question) => interpreter.take_answer(question, None),
            None => {
                interpreter.context.print("\n");
                return Outcome::Ended(0);
            }
        },
        Event::ProgramsEnded(status) => interpreter.take_status(status),
        Event::Interrupt => interpreter.interrupt(),
        Event::Time => interpreter.shell.cmd.has_turn = false,
        Event::Started(_) | Event::Bytes(_) | Event::File(_) | Event::Job(_) => {}
    }
    interpreter.proceed()
}

/// Returns the value of a variable; `None` where it is not set.
pub(super) fn value(shell: &Shell, name: &str, context: &ProgramContext) -> Option<String> {
    if let Some(own) = shell.cmd.own(name) {
        return Some(own.clone()).filter(|value| !value.is_empty());
    }
    match name.to_ascii_lowercase().as_str() {
        "cd" => Some(context.files().style().display(&shell.folder)),
        "errorlevel" => Some(shell.status.to_string()),
        "date" => Some(wording::windows_date(context.now())),
        "time" => Some(wording::windows_time(context.now())),
        "random" => Some((context.now().micros() / 1000 % 32768).to_string()),
        _ => context.variable(name),
    }
}

/// Sets a variable, or removes it where the value is empty.
pub(super) fn set(shell: &mut Shell, name: &str, value: &str, context: &ProgramContext) {
    shell.cmd.set(name, value);
    shell.derive(&name.to_ascii_uppercase(), value, context.world);
}

/// A shell while it handles an event.
struct Interpreter<'a, 'b> {
    shell: &'a mut Shell,
    context: &'a mut ProgramContext<'b>,
    /// The shell ends with this status.
    ends: Option<i32>,
    /// `call` has started the present command.
    is_called: bool,
}

impl Interpreter<'_, '_> {
    /// Carries out tasks, as many as a turn has.
    fn proceed(&mut self) -> Outcome {
        for _ in 0..TASKS {
            if let Some(status) = self.ends {
                return Outcome::Ended(status);
            }
            let waits = self.context.launch.is_some() || self.shell.cmd.question.is_some();
            if waits || self.context.broken_pipe {
                return Outcome::Running;
            }
            match self.shell.cmd.tasks.pop() {
                Some(task) => self.carry_out(task),
                None if self.shell.cmd.purpose == Purpose::Tasks => {
                    return Outcome::Ended(self.shell.status);
                }
                None => return Outcome::Running,
            }
        }
        self.shell.cmd.has_turn = true;
        Outcome::Running
    }

    fn push(&mut self, task: Task) {
        self.shell.cmd.tasks.push(task);
    }

    fn carry_out(&mut self, task: Task) {
        match task {
            Task::Run(node) => self.run(node),
            Task::Rest(join, mut rest) => {
                let goes_on = match join {
                    Join::Always => true,
                    Join::Succeeding => !self.shell.cmd.has_failed,
                    Join::Failing => self.shell.cmd.has_failed,
                };
                if let Some(next) = rest.pop().filter(|_| goes_on) {
                    self.push(Task::Rest(join, rest));
                    self.push(Task::Run(next));
                }
            }
            Task::Streams(streams) => self.context.streams = streams,
            Task::Repeat(repetition) => self.next_round(repetition),
            Task::Lines {
                pipe,
                division,
                variable,
                body,
            } => {
                let output = self.context.pipes.take(pipe);
                self.repeat_for_lines(&String::from_utf8_lossy(&output), &division, variable, body);
            }
            Task::Assign(name, pipe) => self.take_output(&name, pipe),
            Task::Batch(batch) => self.next_line(batch),
        }
    }

    fn run(&mut self, node: Node) {
        match node {
            Node::Command(text) if self.shell.cmd.powershell.is_some() => {
                self.powershell_command(&text)
            }
            Node::Command(text) => self.command(&text),
            Node::List(join, mut commands) => {
                commands.reverse();
                if let Some(first) = commands.pop() {
                    self.push(Task::Rest(join, commands));
                    self.push(Task::Run(first));
                }
            }
            Node::Pipe(commands) => self.pipe(commands),
            Node::Redirected(node, redirections) => {
                if let Some(streams) = self.redirected(&redirections) {
                    let before = std::mem::replace(&mut self.context.streams, streams);
                    self.push(Task::Streams(before));
                    self.push(Task::Run(*node));
                }
            }
            Node::If {
                condition,
                then,
                otherwise,
            } => {
                let chosen = if self.holds(&condition) {
                    Some(then)
                } else {
                    otherwise
                };
                if let Some(node) = chosen {
                    self.push(Task::Run(*node));
                }
            }
            Node::For {
                over,
                variable,
                set,
                body,
            } => self.begin_loop(over, variable, &set, *body),
        }
    }

    /// Returns a shell that carries out a part of what this one does.
    fn part(&self, node: Node, streams: Streams) -> Stage {
        let mut shell = self.shell.clone();
        (shell.cmd.purpose, shell.cmd.tasks) = (Purpose::Tasks, vec![Task::Run(node)]);
        Stage {
            program: Program::Shell(shell),
            arguments: Vec::new(),
            user: None,
            streams,
            variables: Vec::new(),
        }
    }

    fn pipe(&mut self, commands: Vec<Node>) {
        let (mut input, count) = (self.context.streams.input, commands.len());
        let mut stages = Vec::with_capacity(count);
        for (index, command) in commands.into_iter().enumerate() {
            let mut streams = Streams {
                input,
                ..self.context.streams.clone()
            };
            if index + 1 < count {
                let pipe = self.context.pipes.open(Vec::new());
                (streams.output, input) = (Sink::Pipe(pipe), Source::Pipe(pipe));
            }
            stages.push(self.part(command, streams));
        }
        self.context.launch = Some(Launch::Programs(stages));
    }

    /// Returns the streams of a command with redirections; `None` where one fails, which it says.
    fn redirected(&mut self, redirections: &[Redirection]) -> Option<Streams> {
        let mut streams = self.context.streams.clone();
        for redirection in redirections {
            let failure = match redirection {
                Redirection::Read(file) => {
                    match self.context.read(&self.plain(file)).map(<[u8]>::to_vec) {
                        Ok(bytes) => {
                            streams.input = Source::Pipe(self.context.pipes.open(bytes));
                            continue;
                        }
                        Err(error) => wording::windows(error),
                    }
                }
                Redirection::Write {
                    streams: which,
                    file,
                    appends,
                } => {
                    let file = self.plain(file);
                    match self.context.open(&file, *appends) {
                        Ok(sink) => {
                            which.iter().for_each(|stream| {
                                *steps::output(&mut streams, *stream) = sink.clone()
                            });
                            continue;
                        }
                        Err(FileError::Missing) => NO_PATH,
                        Err(error) => wording::windows(error),
                    }
                }
                Redirection::Same { stream, of } => {
                    let same = steps::output(&mut streams, *of).clone();
                    *steps::output(&mut streams, *stream) = same;
                    continue;
                }
                Redirection::Document { .. } | Redirection::Word(_) => continue,
            };
            self.fail("", "no-such-file", 1, failure);
            return None;
        }
        Some(streams)
    }

    /// Returns a text with the variables replaced that are looked up when it is carried out: those of `for`, and
    /// `!NAME!`.
    fn replaced(&self, text: &str) -> String {
        let text = words::letters(text, &self.shell.cmd.letters);
        match self.shell.cmd.is_delayed {
            true => words::delayed(&text, |name| value(self.shell, name, self.context)),
            false => text,
        }
    }

    /// Returns a word with its variables replaced, and without quotes.
    fn plain(&self, word: &str) -> String {
        if self.shell.cmd.powershell.is_some() {
            return self.powershell_word(word);
        }
        self.replaced(word).replace('"', "")
    }

    /// Returns true if a condition holds.
    fn holds(&self, condition: &Condition) -> bool {
        let holds = match &condition.test {
            Test::Exist(path) => self.exists(&self.plain(path)),
            Test::ErrorLevel(level) => self
                .plain(level)
                .parse()
                .is_ok_and(|level| self.shell.status >= level),
            Test::Defined(name) => value(self.shell, &self.plain(name), self.context).is_some(),
            Test::Compare(left, operator, right) => {
                let text = |word: &str| {
                    let word = self.replaced(word);
                    if condition.ignores_case {
                        word.to_lowercase()
                    } else {
                        word
                    }
                };
                let (left, right) = (text(left), text(right));
                let order = match (left.parse::<i64>(), right.parse::<i64>()) {
                    (Ok(left), Ok(right)) if operator != "==" => left.cmp(&right),
                    _ => left.cmp(&right),
                };
                match &**operator {
                    "==" | "equ" => order.is_eq(),
                    "neq" => order.is_ne(),
                    "lss" => order.is_lt(),
                    "leq" => order.is_le(),
                    "gtr" => order.is_gt(),
                    _ => order.is_ge(),
                }
            }
        };
        holds != condition.is_negated
    }

    /// Returns true if there is a file or folder at a path, which may have `*` and `?` in its last part.
    fn exists(&self, written: &str) -> bool {
        let path = self.context.resolve(written);
        self.context
            .files()
            .enter(&path, &self.context.user)
            .is_ok()
            || !self.context.matching(written).is_empty()
    }

    /// Takes a line that was typed at the prompt.
    fn take_line(&mut self, line: &str) {
        if self.shell.cmd.powershell.is_some() {
            return self.take_powershell_line(line);
        }
        let before = self.shell.cmd.unfinished.take();
        self.shell.newline_pending = before.is_some() || !line.trim().is_empty();
        if !self.shell.newline_pending || line.trim_start().starts_with(':') {
            return;
        }
        let line = words::percent(line, None, |name| value(self.shell, name, self.context));
        let text = before.map_or(line.clone(), |before| format!("{}\n{line}", before));
        match grammar::parse(&text) {
            Ok(node) => self.push(Task::Run(node)),
            Err(Problem::Unfinished) => self.shell.cmd.unfinished = Some(text),
            Err(problem) => self.report(problem),
        }
    }

    /// Says why a line cannot be carried out.
    fn report(&mut self, problem: Problem) {
        match problem {
            Problem::Unexpected(word) => {
                self.fail(
                    "",
                    "syntax",
                    255,
                    &format!("{word} was unexpected at this time."),
                );
            }
            Problem::Unfinished | Problem::Syntax => self.fail("", "syntax", 255, SYNTAX),
            Problem::TooLong => self.fail("", "syntax", 1, "The input line is too long."),
            Problem::Unsupported(what) => {
                let words = format!(
                    "{SIMULATOR} doesn't simulate {what} in Command Prompt. Nothing was run."
                );
                self.context.console.not_simulated(words);
                self.shell.refuse("", "not-yet", 1, self.context);
                self.shell.cmd.has_failed = true;
            }
        }
    }

    /// Says why a command has failed.
    fn fail(&mut self, command: &str, reason: &'static str, status: i32, words: &str) {
        self.context.error_line(words);
        self.shell.refuse(command, reason, status, self.context);
        self.shell.cmd.has_failed = true;
    }

    /// Takes the status of programs that have ended.
    fn take_status(&mut self, status: i32) {
        (self.shell.status, self.shell.cmd.has_failed) = (status, status != 0);
        if status == INTERRUPTED {
            self.interrupt();
        }
    }

    /// Gives up what is carried out. In a batch file cmd asks whether that is meant.
    fn interrupt(&mut self) {
        let asks = self.shell.cmd.question != Some(Question::Terminate)
            && self.shell.cmd.batch().is_some();
        (
            self.shell.status,
            self.shell.cmd.unfinished,
            self.shell.cmd.has_turn,
        ) = (INTERRUPTED, None, false);
        self.shell.cmd.question = None;
        if asks {
            self.shell.cmd.question = Some(Question::Terminate);
        } else {
            self.stop();
        }
    }

    /// Takes the answer to a question; `None` where the input has ended.
    fn take_answer(&mut self, question: Question, line: Option<&str>) {
        match question {
            Question::Variable(name, _) => match line.filter(|line| !line.is_empty()) {
                Some(line) => {
                    set(self.shell, &name, line, self.context);
                    self.shell.cmd.has_failed = false;
                }
                None => (self.shell.status, self.shell.cmd.has_failed) = (1, true),
            },
            Question::Key => {}
            Question::Terminate
                if line.is_none_or(|line| line.trim_start().starts_with(['y', 'Y'])) =>
            {
                self.stop()
            }
            Question::Terminate => {}
        }
    }

    /// Gives up all tasks.
    fn stop(&mut self) {
        while let Some(batch) = self.leave_commands() {
            self.end_batch(batch);
        }
    }

    /// Gives up all tasks of the innermost batch file, and returns it.
    fn leave_commands(&mut self) -> Option<Batch> {
        while let Some(task) = self.shell.cmd.tasks.pop() {
            match task {
                Task::Batch(batch) => return Some(batch),
                Task::Streams(streams) => self.context.streams = streams,
                Task::Repeat(repetition) => self.shell.cmd.letters = repetition.before,
                Task::Run(_) | Task::Rest(..) | Task::Lines { .. } | Task::Assign(..) => {}
            }
        }
        None
    }
}
