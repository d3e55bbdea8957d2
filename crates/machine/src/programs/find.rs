//! `find`, which walks directory trees and evaluates an expression for each file.
//!
//! `-exec` has to wait for another process, so evaluation can be suspended partway through a file.
//! To resume, `find` evaluates the expression again from the start, using the recorded result of
//! each action that has already run.

use std::collections::VecDeque;

use dojo_base::{
    program::{Event, Outcome},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use crate::{
    files::{Contents, Entry},
    kernel::{
        context::ProgramContext,
        launch,
        launch::LaunchError,
        run::{INTERRUPTED, Interactive, Run},
    },
    shell::Pattern,
    support::{walk::walk_tree, wording},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Find {
    /// The arguments that follow the starting paths. They're parsed again each time `find` resumes
    /// after an `-exec` command.
    expression: Vec<String>,
    /// The files that haven't been fully processed. The first is the current file.
    #[serde(rename = "found")]
    pending: VecDeque<File>,
    /// The results (`true` for success) of the actions that have already run on the current file.
    #[serde(rename = "done")]
    action_results: Vec<bool>,
    /// The paths collected for `-exec ... {} +`, as `(command index, path)` pairs. The index is the
    /// position of the command's first word in `expression`.
    #[serde(rename = "gathered")]
    batched_paths: Vec<(usize, String)>,
    status: i32,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct File {
    /// The path to print. It begins with the starting path exactly as the user typed it.
    #[serde(rename = "written")]
    path: String,
    depth: usize,
    /// Whether the file doesn't exist or the user can't access it.
    is_missing: bool,
    /// The error to report if the file couldn't be found or the directory couldn't be listed.
    #[serde(rename = "complaint")]
    error: Option<String>,
}

/// The GNU `find` tests, actions, and options that aren't implemented, without the leading `-`.
const UNSUPPORTED_NAMES: &str = "\
    amin anewer atime cmin cnewer ctime daystart delete depth executable false fls follow fprint \
    fprint0 fprintf fstype gid group ilname inum ipath iregex links lname ls mmin mount mtime \
    newer nogroup noleaf nouser ok okdir perm printf prune quit readable regex regextype samefile \
    size true uid used wholename writable xdev xtype execdir L P H O \
    D context d files0-from help -help ignore_readdir_race iwholename noignore_readdir_race nowarn \
    version -version warn";

/// A node in a `find` expression: a test, an action, or an operator.
enum Predicate {
    /// A glob match against the file's name (`-name`, `-iname`) or its whole path (`-path`).
    Name {
        pattern: Pattern,
        is_path: bool,
        ignores_case: bool,
    },
    Type(char),
    User(String),
    Empty,
    MinDepth(usize),
    Always,
    /// The `-print` or `-print0` action. Holds the terminator to print after each path.
    Print(char),
    /// The `-exec command ;` action, which runs a command for each file. Holds the command's words.
    Exec(Vec<String>),
    /// The `-exec command {} +` action, which runs a command once at the end, on all the matching
    /// files. Holds the index of the command's first word in the expression.
    ExecBatch(usize),
    Not(Box<Predicate>),
    /// Operands joined by `-a`. They're stored as a flat list because a deep tree of pairs could
    /// overflow the stack.
    And(Vec<Predicate>),
    Or(Vec<Predicate>),
}

enum ParseError {
    /// The expression is malformed. The string is GNU `find`'s error message.
    Invalid(String),
    /// The expression uses a feature that isn't simulated. Holds a description of the feature.
    Unsupported(String),
}

impl Interactive for Find {
    fn status_on_interrupt(&self) -> Option<i32> {
        Some(INTERRUPTED)
    }
}

impl Run for Find {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                if let Err(status) = self.start(&arguments, context) {
                    return Outcome::Exited(status);
                }
            }
            Event::ChildrenExited(status) => self.action_results.push(status == 0),
            _ => return Outcome::Running,
        }
        self.proceed(context)
    }
}

impl Find {
    /// Validates the expression and queues every file under the starting paths for evaluation.
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let starts_expression =
            |word: &String| (word.len() > 1 && word.starts_with('-')) || word == "(" || word == "!";
        let root_count = arguments
            .iter()
            .position(starts_expression)
            .unwrap_or(arguments.len());
        let (roots, expression) = arguments.split_at(root_count);

        self.expression = expression.to_vec();
        let mut parser = Parser::new(expression);
        match parser.parse() {
            Ok(_) => {}
            Err(ParseError::Unsupported(feature)) => {
                return Err(context.report_unsupported(&feature));
            }
            Err(ParseError::Invalid(message)) => {
                context.print_error_line(&format!("find: {message}"));
                context.reject("find", Reason::Usage);
                return Err(1);
            }
        }

        let default_roots = [".".to_owned()];
        let roots = if roots.is_empty() {
            &default_roots
        } else {
            roots
        };
        for root in roots {
            context.report_missing_system_path(root);
            for found in walk_tree(root, parser.max_depth, context) {
                let exists = found.error.is_none() || context.find(&found.path).is_ok();
                self.pending.push_back(File {
                    path: found.path,
                    depth: found.depth,
                    is_missing: !exists,
                    error: found
                        .error
                        .map(|error| wording::linux_error(error).to_owned()),
                });
            }
        }
        Ok(())
    }

    /// Processes the pending files until all are done or an `-exec` command starts.
    fn proceed(&mut self, context: &mut ProgramContext) -> Outcome {
        let Ok(predicate) = Parser::new(&self.expression).parse() else {
            return Outcome::Exited(1);
        };

        while let Some(file) = self.pending.front().cloned() {
            if !file.is_missing && self.evaluate(&predicate, &file, &mut 0, context).is_none() {
                return Outcome::Running;
            }
            if let Some(message) = file.error {
                context.print_error_line(&format!("find: ‘{}’: {message}", file.path));
                self.status = 1;
            }
            self.pending.pop_front();
            self.action_results.clear();
        }

        while let Some(command) = self.take_batched_command() {
            if launch_command(&command, context) {
                return Outcome::Running;
            }
        }
        Outcome::Exited(self.status)
    }

    /// Builds the next `-exec ... {} +` command line and removes its paths from `batched_paths`.
    fn take_batched_command(&mut self) -> Option<Vec<String>> {
        let command_index = self.batched_paths.first()?.0;
        let (batch, remaining): (Vec<_>, Vec<_>) = self
            .batched_paths
            .drain(..)
            .partition(|(index, _)| *index == command_index);
        self.batched_paths = remaining;

        let command = self.expression[command_index..]
            .iter()
            .take_while(|word| *word != "{}")
            .cloned()
            .chain(batch.into_iter().map(|(_, path)| path))
            .collect();
        Some(command)
    }

    /// Evaluates `predicate` for `file`. Returns `None` if evaluation must pause until an `-exec`
    /// command exits.
    ///
    /// Evaluation then restarts from the beginning, and any action that already has an entry in
    /// `action_results` doesn't run again. `action_count` counts the actions reached in this pass.
    fn evaluate(
        &mut self,
        predicate: &Predicate,
        file: &File,
        action_count: &mut usize,
        context: &mut ProgramContext,
    ) -> Option<bool> {
        let path = context.resolve(&file.path);
        let entry = context.files().find(&path, &context.user).ok();
        let is_directory = entry.is_none_or(Entry::is_directory);

        let is_match = match predicate {
            Predicate::Always => true,
            Predicate::Name {
                pattern,
                is_path,
                ignores_case,
            } => {
                let name = if *is_path {
                    &file.path
                } else {
                    base_name(&file.path)
                };
                if *ignores_case {
                    pattern.matches(&name.to_lowercase())
                } else {
                    pattern.matches(name)
                }
            }
            Predicate::Type(letter) => *letter == if is_directory { 'd' } else { 'f' },
            Predicate::User(user) => entry.map_or("root", |entry| &entry.owner) == user,
            Predicate::Empty if is_directory => context
                .files()
                .list(&path, &context.user)
                .is_ok_and(|entries| entries.is_empty()),
            Predicate::Empty => entry.is_some_and(|entry| {
                entry.size() == 0 && !matches!(entry.contents, Contents::Directory)
            }),
            Predicate::MinDepth(min_depth) => file.depth >= *min_depth,
            Predicate::Not(inner) => !self.evaluate(inner, file, action_count, context)?,
            Predicate::And(operands) => {
                for operand in operands {
                    if !self.evaluate(operand, file, action_count, context)? {
                        return Some(false);
                    }
                }
                true
            }
            Predicate::Or(operands) => {
                for operand in operands {
                    if self.evaluate(operand, file, action_count, context)? {
                        return Some(true);
                    }
                }
                false
            }
            Predicate::Print(_) | Predicate::Exec(_) | Predicate::ExecBatch(_) => {
                *action_count += 1;
                if self.action_results.len() < *action_count {
                    self.run_action(predicate, &file.path, context)?;
                }
                self.action_results[*action_count - 1]
            }
        };
        Some(is_match)
    }

    /// Runs an action and records its result. If the action launches a command, this returns
    /// `None`, and the result is recorded when the command exits.
    fn run_action(
        &mut self,
        action: &Predicate,
        path: &str,
        context: &mut ProgramContext,
    ) -> Option<()> {
        let succeeded = match action {
            Predicate::Print(terminator) => {
                context.print(&format!("{path}{terminator}"));
                true
            }
            Predicate::ExecBatch(command_index) => {
                self.batched_paths.push((*command_index, path.into()));
                true
            }
            Predicate::Exec(template) => {
                let command: Vec<String> = template
                    .iter()
                    .map(|word| word.replace("{}", path))
                    .collect();
                if launch_command(&command, context) {
                    return None;
                }
                false
            }
            _ => true,
        };
        self.action_results.push(succeeded);
        Some(())
    }
}

/// Returns the last component of `path`, or `/` for the root directory.
fn base_name(path: &str) -> &str {
    path.trim_end_matches('/')
        .rsplit('/')
        .next()
        .filter(|name| !name.is_empty())
        .unwrap_or("/")
}

/// Launches `command`, or prints an error and returns `false` if it can't be started.
fn launch_command(command: &[String], context: &mut ProgramContext) -> bool {
    let describe_failure = |name: &str, reason: LaunchError| match reason {
        LaunchError::File(error) => format!("find: ‘{name}’: {}", wording::linux_error(error)),
        _ => format!("find: ‘{name}’: No such file or directory"),
    };
    launch::start(command, None, Vec::new(), context, describe_failure);
    context.launch.is_some()
}

/// The maximum nesting of parentheses and `!`, which bounds the parser's stack use.
const MAX_NESTING: usize = 50;

struct Parser<'a> {
    words: &'a [String],
    position: usize,
    nesting: usize,
    /// The value of `-maxdepth`. It limits the directory walk and isn't evaluated per file.
    max_depth: usize,
    has_action: bool,
}

impl<'a> Parser<'a> {
    fn new(words: &'a [String]) -> Self {
        Self {
            words,
            position: 0,
            nesting: 0,
            max_depth: usize::MAX,
            has_action: false,
        }
    }

    /// Parses the whole expression. If it contains no action, an implicit `-print` is appended.
    fn parse(&mut self) -> Result<Predicate, ParseError> {
        let predicate = if self.words.is_empty() {
            Predicate::Always
        } else {
            self.or_expression()?
        };
        match self.peek() {
            Some(_) => Err(ParseError::Invalid(
                "invalid expression; you have too many ')'".to_owned(),
            )),
            None if self.has_action => Ok(predicate),
            None => Ok(Predicate::And(vec![predicate, Predicate::Print('\n')])),
        }
    }

    fn peek(&self) -> Option<&'a str> {
        self.words.get(self.position).map(String::as_str)
    }

    /// Consumes the next word and returns `true` if it's one of `spellings`.
    fn eat(&mut self, spellings: &[&str]) -> bool {
        let is_next = self.peek().is_some_and(|word| spellings.contains(&word));
        if is_next {
            self.position += 1;
        }
        is_next
    }

    fn or_expression(&mut self) -> Result<Predicate, ParseError> {
        let mut operands = vec![self.and_expression()?];
        while self.eat(&["-o", "-or"]) {
            operands.push(self.and_expression()?);
        }
        Ok(Predicate::Or(operands))
    }

    fn and_expression(&mut self) -> Result<Predicate, ParseError> {
        let mut operands = vec![self.primary()?];
        // Adjacent predicates are joined by an implicit `-a`.
        while self.eat(&["-a", "-and"])
            || self
                .peek()
                .is_some_and(|word| !matches!(word, ")" | "-o" | "-or"))
        {
            operands.push(self.primary()?);
        }
        Ok(Predicate::And(operands))
    }

    fn argument(&mut self, name: &str) -> Result<&'a str, ParseError> {
        let argument = self.peek();
        self.position += 1;
        argument.ok_or_else(|| ParseError::Invalid(format!("missing argument to `{name}'")))
    }

    fn primary(&mut self) -> Result<Predicate, ParseError> {
        self.nesting += 1;
        if self.nesting > MAX_NESTING {
            return Err(ParseError::Unsupported(
                "find expressions nested this deeply".to_owned(),
            ));
        }

        let Some(name) = self.peek() else {
            return Err(ParseError::Invalid(
                "invalid expression; I was expecting to find something after it.".to_owned(),
            ));
        };
        self.position += 1;

        let predicate = match name {
            "!" | "-not" => Predicate::Not(Box::new(self.primary()?)),
            "(" => {
                let predicate = self.or_expression()?;
                if !self.eat(&[")"]) {
                    let message = "invalid expression; I was expecting to find a ')' somewhere \
                                   but did not see one.";
                    return Err(ParseError::Invalid(message.to_owned()));
                }
                predicate
            }
            _ => self.test_or_action(name)?,
        };
        self.nesting -= 1;
        Ok(predicate)
    }

    /// Parses the arguments of the test, action, or option called `name`.
    fn test_or_action(&mut self, name: &str) -> Result<Predicate, ParseError> {
        Ok(match name {
            "-name" | "-iname" | "-path" => {
                let glob = self.argument(name)?;
                let ignores_case = name == "-iname";
                let pattern = Pattern::new(&if ignores_case {
                    glob.to_lowercase()
                } else {
                    glob.to_owned()
                });
                Predicate::Name {
                    pattern,
                    is_path: name == "-path",
                    ignores_case,
                }
            }
            "-type" => match self.argument(name)? {
                "f" => Predicate::Type('f'),
                "d" => Predicate::Type('d'),
                // The file system has no links, pipes, sockets, or devices, so these never match.
                "b" | "c" | "l" | "p" | "s" => Predicate::Type('l'),
                other => {
                    return Err(ParseError::Invalid(format!(
                        "Unknown argument to -type: {other}"
                    )));
                }
            },
            "-user" => Predicate::User(self.argument(name)?.to_owned()),
            "-empty" => Predicate::Empty,
            "-maxdepth" | "-mindepth" => {
                let argument = self.argument(name)?;
                let Ok(depth) = argument.parse() else {
                    return Err(ParseError::Invalid(format!(
                        "Expected a positive decimal integer argument to {name}, \
                         but got ‘{argument}’"
                    )));
                };
                if name == "-mindepth" {
                    Predicate::MinDepth(depth)
                } else {
                    self.max_depth = depth;
                    Predicate::Always
                }
            }
            "-print" | "-print0" => {
                self.has_action = true;
                Predicate::Print(if name == "-print" { '\n' } else { '\0' })
            }
            "-exec" => {
                self.has_action = true;
                self.exec()?
            }
            other if is_unsupported(other) => {
                return Err(ParseError::Unsupported(format!("find {other}")));
            }
            other if other.starts_with('-') => {
                return Err(ParseError::Invalid(format!("unknown predicate `{other}'")));
            }
            other => {
                return Err(ParseError::Invalid(format!(
                    "paths must precede expression: {other}"
                )));
            }
        })
    }

    /// Parses the command after `-exec`, up to and including its closing `;` or `{} +`.
    fn exec(&mut self) -> Result<Predicate, ParseError> {
        let command_index = self.position;
        let words = &self.words[command_index..];
        let is_terminator = |index: usize| {
            words[index] == ";" || (index > 0 && words[index] == "+" && words[index - 1] == "{}")
        };
        let Some(end @ 1..) = (0..words.len()).find(|index| is_terminator(*index)) else {
            return Err(ParseError::Invalid(
                "missing argument to `-exec'".to_owned(),
            ));
        };

        self.position += end + 1;
        Ok(if words[end] == "+" {
            Predicate::ExecBatch(command_index)
        } else {
            Predicate::Exec(words[..end].to_vec())
        })
    }
}

fn is_unsupported(word: &str) -> bool {
    word.strip_prefix('-').is_some_and(|name| {
        // `-newerXY` compares two kinds of timestamp, as in `-newermt`.
        let is_comparison = name.strip_prefix("newer").is_some_and(|kinds| {
            kinds.len() == 2 && kinds.chars().all(|kind| "aBcmt".contains(kind))
        });
        is_comparison
            || UNSUPPORTED_NAMES
                .split_whitespace()
                .any(|unsupported| unsupported == name)
    })
}
