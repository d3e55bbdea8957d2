//! `find`: files below a folder, and what is to be done with each.

use std::collections::VecDeque;

use dojo_base::program::{Event, Outcome};
use serde::{Deserialize, Serialize};

use crate::{
    files::{Contents, Entry},
    kernel::{
        context::ProgramContext,
        launch,
        launch::NotStarted,
        run::{INTERRUPTED, Interactive, Run},
    },
    shell::Pattern,
    support::{walk::below, wording},
};

/// `find`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Find {
    /// The conditions and actions, as typed.
    expression: Vec<String>,
    /// The files that are left.
    found: VecDeque<File>,
    /// How the actions for the first of them have ended so far.
    done: Vec<bool>,
    /// Files for the commands that take many at once, by the place of the command.
    gathered: Vec<(usize, String)>,
    status: i32,
}

/// A file or folder that was found.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
struct File {
    written: String,
    depth: usize,
    /// Nobody may see it, or there is none.
    is_missing: bool,
    /// Why it could not be read.
    complaint: Option<String>,
}

/// Conditions of a real `find` that are not here.
const MISSING: &str = "amin anewer atime cmin cnewer ctime daystart delete depth executable false fls follow fprint \
                       fprint0 fprintf fstype gid group ilname inum ipath iregex links lname ls mmin mount mtime newer \
                       nogroup noleaf nouser ok okdir perm printf prune quit readable regex regextype samefile size true \
                       uid used wholename writable xdev xtype execdir L P H O";

/// A condition or an action.
enum Test {
    Name {
        pattern: Pattern,
        is_path: bool,
        ignores_case: bool,
    },
    Kind(char),
    User(String),
    Empty,
    MinimumDepth(usize),
    Always,
    Print(char),
    /// A command, and its place in the expression if it takes many files at once.
    Run(Vec<String>, Option<usize>),
    Not(Box<Test>),
    And(Box<Test>, Box<Test>),
    Or(Box<Test>, Box<Test>),
}

/// Why there is no expression.
enum Mistake {
    Wrong(String),
    Unsupported(String),
}

impl Interactive for Find {}

impl Run for Find {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                if let Err(status) = self.start(&arguments, context) {
                    return Outcome::Ended(status);
                }
            }
            Event::ProgramsEnded(INTERRUPTED) | Event::Interrupt => {
                return Outcome::Ended(INTERRUPTED);
            }
            Event::ProgramsEnded(status) => self.done.push(status == 0),
            _ => return Outcome::Running,
        }
        self.proceed(context)
    }
}

impl Find {
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let is_expression = |word: &String| {
            word.len() > 1 && word.starts_with('-') || ["(", "!"].contains(&&**word)
        };
        let count = arguments
            .iter()
            .position(is_expression)
            .unwrap_or(arguments.len());
        let (starts, expression) = arguments.split_at(count);
        self.expression = expression.to_vec();
        let mut reader = Reader::new(expression);
        if let Err(mistake) = reader.read() {
            return Err(match mistake {
                Mistake::Unsupported(what) => context.report_unsupported(&what),
                Mistake::Wrong(words) => {
                    context.error_line(&format!("find: {words}"));
                    context.refuse("find", "usage");
                    1
                }
            });
        }
        let here = [".".to_owned()];
        for start in if starts.is_empty() { &here } else { starts } {
            for found in below(start, reader.depth_max, context) {
                let path = context.resolve(&found.written);
                let exists =
                    path.parts().is_empty() || context.files().find(&path, &context.user).is_ok();
                self.found.push_back(File {
                    written: found.written,
                    depth: found.depth,
                    is_missing: !exists,
                    complaint: found.failure.map(|error| wording::linux(error).to_owned()),
                });
            }
        }
        Ok(())
    }

    /// Goes through the files, up to the next command.
    fn proceed(&mut self, context: &mut ProgramContext) -> Outcome {
        let expression = self.expression.clone();
        let Ok(test) = Reader::new(&expression).read() else {
            return Outcome::Ended(1);
        };
        while let Some(File {
            written,
            depth,
            is_missing,
            complaint,
        }) = self.found.front().cloned()
        {
            if !is_missing
                && self
                    .check(&test, &written, depth, &mut 0, context)
                    .is_none()
            {
                return Outcome::Running;
            }
            if let Some(words) = complaint {
                context.error_line(&format!("find: ‘{}’: {words}", written));
                self.status = 1;
            }
            self.found.pop_front();
            self.done.clear();
        }
        match self.gathered.first().map(|(place, _)| *place) {
            Some(place) => {
                let (files, others): (Vec<_>, Vec<_>) =
                    self.gathered.drain(..).partition(|(own, _)| *own == place);
                self.gathered = others;
                let words = expression[place..]
                    .iter()
                    .take_while(|word| *word != "{}")
                    .cloned();
                let command: Vec<String> = words
                    .chain(files.into_iter().map(|(_, file)| file))
                    .collect();
                match start(&command, context) {
                    true => Outcome::Running,
                    false => self.proceed(context),
                }
            }
            None => Outcome::Ended(self.status),
        }
    }

    /// Returns true if a file meets a condition; `None` where a command has to run first. Actions before `at` are done.
    fn check(
        &mut self,
        test: &Test,
        written: &str,
        depth: usize,
        at: &mut usize,
        context: &mut ProgramContext,
    ) -> Option<bool> {
        let path = context.resolve(written);
        let entry = context.files().find(&path, &context.user).ok();
        let is_folder = entry.is_none_or(Entry::is_folder);
        let is_met = match test {
            Test::Always => true,
            Test::Name {
                pattern,
                is_path,
                ignores_case,
            } => {
                let name = written
                    .trim_end_matches('/')
                    .rsplit('/')
                    .next()
                    .filter(|name| !name.is_empty())
                    .unwrap_or("/");
                let name = if *is_path { written } else { name };
                pattern.matches(&if *ignores_case {
                    name.to_lowercase()
                } else {
                    name.to_owned()
                })
            }
            Test::Kind(kind) => *kind == if is_folder { 'd' } else { 'f' },
            Test::User(user) => entry.map_or("root", |entry| &entry.owner) == user,
            Test::Empty if is_folder => context
                .files()
                .list(&path, &context.user)
                .is_ok_and(|entries| entries.is_empty()),
            Test::Empty => entry.is_some_and(|entry| {
                entry.size() == 0 && !matches!(entry.contents, Contents::Folder)
            }),
            Test::MinimumDepth(least) => depth >= *least,
            Test::Not(test) => !self.check(test, written, depth, at, context)?,
            Test::And(one, other) => {
                self.check(one, written, depth, at, context)?
                    && self.check(other, written, depth, at, context)?
            }
            Test::Or(one, other) => {
                self.check(one, written, depth, at, context)?
                    || self.check(other, written, depth, at, context)?
            }
            Test::Print(_) | Test::Run(..) => {
                *at += 1;
                if self.done.len() < *at {
                    self.act(test, written, context)?;
                }
                self.done[*at - 1]
            }
        };
        Some(is_met)
    }

    /// Does something with a file. Returns `None` where a command runs.
    fn act(&mut self, action: &Test, written: &str, context: &mut ProgramContext) -> Option<()> {
        let succeeds = match action {
            Test::Print(end) => {
                context.print(&format!("{written}{end}"));
                true
            }
            Test::Run(_, Some(place)) => {
                self.gathered.push((*place, written.into()));
                true
            }
            Test::Run(command, None) => {
                let command: Vec<String> = command
                    .iter()
                    .map(|word| word.replace("{}", written))
                    .collect();
                if start(&command, context) {
                    return None;
                }
                false
            }
            _ => true,
        };
        self.done.push(succeeds);
        Some(())
    }
}

/// Starts a command. Returns false if that cannot be started, which was said then.
fn start(command: &[String], context: &mut ProgramContext) -> bool {
    let complaint = |name: &str, why: NotStarted| match why {
        NotStarted::File(error) => format!("find: ‘{name}’: {}", wording::linux(error)),
        _ => format!("find: ‘{name}’: No such file or directory"),
    };
    launch::start(command, None, Vec::new(), context, complaint);
    context.launch.is_some()
}

/// Conditions within each other.
const DEPTH_MAX: usize = 50;

/// Reads an expression.
struct Reader<'a> {
    words: &'a [String],
    at: usize,
    depth: usize,
    depth_max: usize,
    has_action: bool,
}

impl<'a> Reader<'a> {
    fn new(words: &'a [String]) -> Self {
        Self {
            words,
            at: 0,
            depth: 0,
            depth_max: usize::MAX,
            has_action: false,
        }
    }

    fn read(&mut self) -> Result<Test, Mistake> {
        let test = if self.words.is_empty() {
            Test::Always
        } else {
            self.any()?
        };
        match self.words.get(self.at) {
            Some(_) => Err(Mistake::Wrong(
                "invalid expression; you have too many ')'".to_owned(),
            )),
            None if self.has_action => Ok(test),
            None => Ok(Test::And(Box::new(test), Box::new(Test::Print('\n')))),
        }
    }

    fn takes(&mut self, words: &[&str]) -> bool {
        let is_there = self
            .words
            .get(self.at)
            .is_some_and(|word| words.contains(&&**word));
        self.at += usize::from(is_there);
        is_there
    }

    fn any(&mut self) -> Result<Test, Mistake> {
        let mut test = self.all()?;
        while self.takes(&["-o", "-or"]) {
            test = Test::Or(Box::new(test), Box::new(self.all()?));
        }
        Ok(test)
    }

    fn all(&mut self) -> Result<Test, Mistake> {
        let mut test = self.one()?;
        while self.takes(&["-a", "-and"])
            || self
                .words
                .get(self.at)
                .is_some_and(|word| ![")", "-o", "-or"].contains(&&**word))
        {
            test = Test::And(Box::new(test), Box::new(self.one()?));
        }
        Ok(test)
    }

    fn argument(&mut self, name: &str) -> Result<&'a str, Mistake> {
        self.at += 1;
        let argument = self.words.get(self.at - 1).map(String::as_str);
        argument.ok_or_else(|| Mistake::Wrong(format!("missing argument to `{name}'")))
    }

    fn one(&mut self) -> Result<Test, Mistake> {
        self.depth += 1;
        if self.depth > DEPTH_MAX {
            return Err(Mistake::Unsupported(
                "find expressions nested this deeply".to_owned(),
            ));
        }
        let Some(name) = self.words.get(self.at).map(String::as_str) else {
            return Err(Mistake::Wrong(
                "invalid expression; I was expecting to find something after it.".to_owned(),
            ));
        };
        self.at += 1;
        let test = match name {
            "!" | "-not" => Test::Not(Box::new(self.one()?)),
            "(" => {
                let test = self.any()?;
                if !self.takes(&[")"]) {
                    let words = "invalid expression; I was expecting to find a ')' somewhere but did not see one.";
                    return Err(Mistake::Wrong(words.to_owned()));
                }
                test
            }
            "-name" | "-iname" | "-path" => {
                let (written, ignores_case) = (self.argument(name)?, name == "-iname");
                let pattern = Pattern::new(&if ignores_case {
                    written.to_lowercase()
                } else {
                    written.to_owned()
                });
                Test::Name {
                    pattern,
                    is_path: name == "-path",
                    ignores_case,
                }
            }
            "-type" => match self.argument(name)? {
                "f" => Test::Kind('f'),
                "d" => Test::Kind('d'),
                // There are no links, pipes and devices.
                "b" | "c" | "l" | "p" | "s" => Test::Kind('l'),
                other => {
                    return Err(Mistake::Wrong(format!(
                        "Unknown argument to -type: {other}"
                    )));
                }
            },
            "-user" => Test::User(self.argument(name)?.to_owned()),
            "-empty" => Test::Empty,
            "-maxdepth" | "-mindepth" => {
                let written = self.argument(name)?;
                let words = format!(
                    "Expected a positive decimal integer argument to {name}, but got ‘{written}’"
                );
                let depth = written.parse().map_err(|_| Mistake::Wrong(words))?;
                if name == "-mindepth" {
                    Test::MinimumDepth(depth)
                } else {
                    self.depth_max = depth;
                    Test::Always
                }
            }
            "-print" | "-print0" => {
                self.has_action = true;
                Test::Print(if name == "-print" { '\n' } else { '\0' })
            }
            "-exec" => {
                self.has_action = true;
                let (start, words) = (self.at, &self.words[self.at..]);
                let is_end = |index: &usize| {
                    words[*index] == ";"
                        || *index > 0 && words[*index] == "+" && words[index - 1] == "{}"
                };
                let end = (0..words.len()).find(is_end).filter(|end| *end > 0);
                let end =
                    end.ok_or_else(|| Mistake::Wrong("missing argument to `-exec'".to_owned()))?;
                self.at += end + 1;
                Test::Run(words[..end].to_vec(), (words[end] == "+").then_some(start))
            }
            other
                if MISSING
                    .split_whitespace()
                    .any(|word| other.strip_prefix('-') == Some(word)) =>
            {
                return Err(Mistake::Unsupported(format!("find {other}")));
            }
            other if other.starts_with('-') => {
                return Err(Mistake::Wrong(format!("unknown predicate `{other}'")));
            }
            other => {
                return Err(Mistake::Wrong(format!(
                    "paths must precede expression: {other}"
                )));
            }
        };
        self.depth -= 1;
        Ok(test)
    }
}
