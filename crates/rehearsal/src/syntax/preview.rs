//! Lists the commands that a runbook would run if it took every branch, looking through variables,
//! functions, loops, launchers, and here-documents.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Deref,
    rc::Rc,
};

use dojo_world::Tool;
use regex_lite::Captures;

use super::{BRACKETS, invocations, outline, printed, scripts, tool_command, trailing_command};
use crate::{
    Document,
    document::Target,
    invocation::{Invocation, file_name},
};

/// Stands for text that isn't known until the runbook runs.
pub(crate) const UNKNOWN: &str = "$()";

/// Longer variables and argument lists count as unknown, so that repeated expansion can't exhaust memory.
const VARIABLE_BYTES_MAX: usize = 200;
const WORDS_MAX: usize = 100;
const DEPTH_MAX: usize = 16;

/// How many words a preview can expand in nested commands. It then stops looking inside them.
const NESTED_WORDS_MAX: usize = 200_000;

/// An invocation in its context.
#[derive(Clone, Debug, Default)]
pub(crate) struct Call {
    pub invocation: Invocation,
    /// The HSM tool that this starts or is typed into.
    pub tool: Option<Tool>,
    /// The value of `CLOUDHSM_PIN`.
    pub pin: Option<String>,
    /// The value of `CLOUDHSM_ROLE`.
    pub role: Option<String>,
    /// What the runbook enters at the first password prompt.
    pub answer: Option<String>,
    /// Whether the arguments are as written, with no function's or loop's arguments filled in.
    pub is_literal: bool,
    /// Whether the words that are filled in are sure to be right.
    pub is_certain: bool,
    /// Whether this runs an unknown number of times.
    pub repeats: bool,
    pub is_on_request: bool,
}

impl Deref for Call {
    type Target = Invocation;

    fn deref(&self) -> &Invocation {
        &self.invocation
    }
}

/// What's known at some point inside a command.
#[derive(Clone, Default)]
struct Scope {
    arguments: Vec<String>,
    depth: usize,
    repeats: bool,
    /// Whether there's been a test or a loop, so that a `shift` might not run exactly once.
    has_branched: bool,
    has_guessed_arguments: bool,
    answer: Option<String>,
    /// The text that's piped to the enclosing function.
    input: Rc<str>,
}

/// What the commands so far have defined.
#[derive(Clone, Debug, Default)]
pub(crate) struct Preview {
    variables: BTreeMap<String, String>,
    functions: BTreeMap<String, Rc<[Invocation]>>,
    /// The commands in each of the user's own scripts, by file name.
    scripts: BTreeMap<String, Rc<[Invocation]>>,
    /// The text that the runbook writes to each path, if this follows values.
    files: BTreeMap<String, Rc<str>>,
    /// The script's own arguments.
    pub arguments: Vec<String>,
    /// The functions that have been called.
    called: BTreeSet<String>,
    /// Whether to follow every variable, and not just those that hold a CloudHSM program.
    follows_values: bool,
    nested_words: usize,
    exit_trap: Vec<Invocation>,
    calls: Vec<Call>,
}

impl Preview {
    /// Creates a preview that expands variables, going by the last assignment in the text.
    pub(crate) fn with_values() -> Self {
        Self {
            follows_values: true,
            ..Self::default()
        }
    }

    /// Lets the preview look inside the user's own scripts.
    pub(crate) fn with_scripts(mut self, document: &Document) -> Self {
        let scripts = document.own_scripts.iter();
        self.scripts = scripts
            .map(|(name, text)| (name.clone(), outline(text).into()))
            .collect();
        self
    }

    /// Returns the calls in the next command. `answer` is what it enters at a password prompt.
    pub(crate) fn read(&mut self, text: &str, target: Target, answer: Option<String>) -> Vec<Call> {
        let mut scope = Scope {
            answer,
            arguments: std::mem::take(&mut self.arguments),
            ..Scope::default()
        };
        match target {
            Target::Tool(tool) => self.add_tool_line(tool, text, &scope),
            _ => self.walk(&outline(text), &mut scope),
        }
        self.arguments = scope.arguments;
        std::mem::take(&mut self.calls)
    }

    /// Like [`Self::read`], for a command that doesn't run. That includes any trap that it sets.
    pub(crate) fn read_unrun(&mut self, text: &str, target: Target) -> Vec<Call> {
        let trap = std::mem::take(&mut self.exit_trap);
        let mut calls = self.read(text, target, None);
        calls.extend(self.end());
        self.exit_trap = trap;
        calls
    }

    /// Returns the calls in each function that hasn't been called.
    pub(crate) fn uncalled(mut self) -> BTreeMap<String, Vec<Call>> {
        let mut functions = self.functions.clone();
        functions.retain(|name, _| !self.called.contains(name));
        let scope = Scope {
            arguments: vec!["$@".to_owned()],
            ..Scope::default()
        };
        let bodies = functions.into_iter().map(|(name, body)| {
            self.enter(&body, scope.clone());
            (name, std::mem::take(&mut self.calls))
        });
        bodies.collect()
    }

    /// Expands the variables in `text` that have a value.
    pub(crate) fn value_of(&self, text: &str) -> String {
        self.expand_text(text, &Scope::default())
    }

    /// Returns the calls in the `EXIT` trap.
    pub(crate) fn end(&mut self) -> Vec<Call> {
        let trap = std::mem::take(&mut self.exit_trap);
        self.enter(&trap, Scope::default());
        std::mem::take(&mut self.calls)
    }

    fn walk(&mut self, mut rest: &[Invocation], scope: &mut Scope) {
        while let Some((first, after)) = rest.split_first() {
            rest = after;
            scope.has_branched |= ["[", "[[", "case", "do", "test"].contains(&first.program());
            match (first.program(), first.arguments()) {
                ("function", [name]) if let Some(body) = take_body(&mut rest, "{", "}") => {
                    self.functions.insert(name.clone(), body.into());
                }
                ("for", [name, ..])
                    if scope.depth < DEPTH_MAX
                        && let Some(body) = take_body(&mut rest, "do", "done") =>
                {
                    let header = self.expand(first, scope);
                    let words = header.words.get(3..).unwrap_or(&scope.arguments).to_vec();
                    self.walk_loop(name, &words, body, scope.clone());
                }
                ("shift", count) => {
                    scope.has_guessed_arguments |= scope.has_branched;
                    let count = count.first().and_then(|it| it.parse().ok()).unwrap_or(1);
                    scope.arguments.drain(..count.min(scope.arguments.len()));
                }
                (word, _) if BRACKETS.contains(&word) => {}
                _ => self.add(first, scope),
            }
        }
    }

    fn walk_loop(&mut self, name: &str, words: &[String], body: &[Invocation], mut scope: Scope) {
        let is_known =
            !words.is_empty() && !words.iter().any(|word| word.contains(['$', '*', '{']));
        scope.repeats |= !is_known;
        let unknown = [UNKNOWN.to_owned()];
        for word in if is_known { words } else { &unknown } {
            self.set(name, word);
            self.enter(body, scope.clone());
        }
    }

    fn enter(&mut self, body: &[Invocation], mut scope: Scope) {
        if scope.depth < DEPTH_MAX && self.nested_words < NESTED_WORDS_MAX {
            self.nested_words += 1 + body.iter().map(|it| 1 + it.words.len()).sum::<usize>();
            scope.depth += 1;
            self.walk(body, &mut scope);
        }
    }

    fn add(&mut self, written: &Invocation, scope: &mut Scope) {
        let mut call = self.expand(written, scope);
        // `${NAME:=default}` is an assignment too.
        for (word, value) in written.words.iter().zip(&call.words) {
            if let Some(found) = regex!(r"^\$\{(\w+):?=[^{}]*\}$").captures(word) {
                self.set(&found[1], value);
            }
        }
        call.assignments
            .extend(other_assignment(&call, scope.answer.as_deref()));
        // Without a prompt, `read` is probably going through a list.
        let is_prompt = call
            .arguments()
            .iter()
            .any(|it| it.starts_with('-') && it.contains(['p', 's']));
        scope.repeats |= call.program() == "xargs" || (call.program() == "read" && !is_prompt);
        if !call.is_cloudhsm() {
            for (name, value) in &call.assignments {
                self.set(name, value);
            }
        }
        if let Some(body) = self.functions.get(call.program()).cloned() {
            self.called.insert(call.program().to_owned());
            let inner = Scope {
                arguments: call.arguments().to_vec(),
                input: call.document.into(),
                has_branched: false,
                ..scope.clone()
            };
            return self.enter(&body, inner);
        }

        if let ("trap", [handler, signals @ ..]) = (call.program(), call.arguments()) {
            if signals.iter().any(|it| it == "EXIT" || it == "0") {
                self.exit_trap = outline(handler);
            } else if !self.follows_values {
                self.enter(&outline(handler), scope.clone());
            }
        }

        let variable = |name: &str| {
            let own = call.assignments.iter().rfind(|(other, _)| other == name);
            own.map(|(_, value)| value)
                .or(self.variables.get(name))
                .cloned()
        };
        self.calls.push(Call {
            tool: call.started_tool(),
            pin: variable("CLOUDHSM_PIN"),
            role: variable("CLOUDHSM_ROLE"),
            answer: scope.answer.clone(),
            is_literal: call.words.ends_with(written.arguments()) && !scope.repeats,
            is_certain: call.words.ends_with(written.arguments()) || !scope.has_guessed_arguments,
            repeats: scope.repeats,
            is_on_request: false,
            invocation: call.clone(),
        });
        self.look_inside(&call, scope);
    }

    /// Adds the commands that `call` passes to another program.
    fn look_inside(&mut self, call: &Invocation, scope: &Scope) {
        // The options of `sudo` come first, since its own name is left out.
        let is_launcher = call.is_launcher() || call.program().starts_with('-');
        let saves_script = self.follows_values && ["cat", "tee"].contains(&call.program());
        if let Some(path) = call.outputs.first().filter(|_| self.follows_values) {
            self.files.insert(path.clone(), printed(call).into());
        }
        let start = usize::from([".", "bash", "sh", "source"].contains(&call.program()));
        let path = call.words.get(start);
        if let Some(body) = path.and_then(|it| self.scripts.get(file_name(it))).cloned() {
            let mut inner = scope.clone();
            inner.arguments = call.words[start + 1..].to_vec();
            self.enter(&body, inner);
        } else if let Some(tool) = call.started_tool() {
            let file = call.inputs.first().and_then(|path| self.files.get(path));
            let input = match file {
                Some(text) => text.clone(),
                None if call.document.is_empty() => Rc::clone(&scope.input),
                None => call.document.as_str().into(),
            };
            for line in input.lines() {
                self.add_tool_line(tool, line, scope);
            }
        } else if let Some(inner) = trailing_command(call).filter(|_| is_launcher) {
            self.enter(&[inner], scope.clone());
        } else if is_launcher || saves_script {
            for script in scripts(call) {
                self.enter(&outline(script), scope.clone());
            }
        }
    }

    fn add_tool_line(&mut self, tool: Tool, line: &str, scope: &Scope) {
        let invocation = tool_command(tool, line);
        // Every tool has these, and CMU's prompt is easily confused with CloudHSM CLI's.
        let is_shared = ["quit", "exit", "help", "logout"].contains(&invocation.program());
        self.calls.push(Call {
            tool: invocation.started_tool().or((!is_shared).then_some(tool)),
            invocation,
            answer: scope.answer.clone(),
            is_literal: true,
            is_certain: true,
            ..Call::default()
        });
    }

    fn set(&mut self, name: &str, value: &str) {
        if value.len() > VARIABLE_BYTES_MAX {
            self.variables.insert(name.to_owned(), UNKNOWN.to_owned());
        } else if self.follows_values || holds_program(value) {
            self.variables.insert(name.to_owned(), value.to_owned());
        }
    }

    fn expand(&self, written: &Invocation, scope: &Scope) -> Invocation {
        let mut call = written.clone();
        call.words.clear();
        for word in &written.words {
            let expanded = self.expand_text(word, scope);
            if (word == "$@" || word == "$*")
                && (scope.depth > 0 || !scope.arguments.is_empty())
                && call.words.len() < WORDS_MAX
            {
                call.words.extend_from_slice(&scope.arguments);
            } else if word.starts_with('$') && !word.contains(' ') && expanded.contains(' ') {
                call.words
                    .extend(expanded.split_whitespace().map(str::to_owned));
            } else {
                call.words.push(expanded);
            }
        }
        for (_, value) in &mut call.assignments {
            *value = self.expand_text(value, scope);
        }
        call.document = self.expand_text(&call.document, scope);
        call
    }

    fn expand_text(&self, text: &str, scope: &Scope) -> String {
        if !text.contains(['$', '%']) {
            return text.to_owned();
        }
        regex!(r"\$(?:env:)?(\w+)|\$\{(\w+)(?::?[-=](?<default>[^{}$]+)|[^{}]*)\}|%(\w+)%")
            .replace_all(text, |found: &Captures| {
                let name = found.iter().flatten().nth(1).map_or("", |it| it.as_str());
                let value = match name.parse::<usize>() {
                    Ok(number) => scope.arguments.get(number.wrapping_sub(1)),
                    Err(_) => self.variables.get(name),
                };
                let default = (found.name("default").map(|it| it.as_str()))
                    .filter(|it| self.follows_values || holds_program(it));
                let value = value.map(String::as_str).or(default);
                let value = value.filter(|value| value.len() <= VARIABLE_BYTES_MAX);
                value.unwrap_or(&found[0]).to_owned()
            })
            .into_owned()
    }
}

fn holds_program(value: &str) -> bool {
    invocations(value).iter().any(Invocation::is_cloudhsm)
}

/// Removes a body from the start of `rest`, and returns it without its brackets.
fn take_body<'a>(rest: &mut &'a [Invocation], open: &str, close: &str) -> Option<&'a [Invocation]> {
    let mut depth = 0_usize;
    let end = rest.iter().position(|call| {
        depth = (depth + usize::from(call.program() == open))
            .saturating_sub(usize::from(call.program() == close));
        depth == 0
    })?;
    let body = rest.get(1..end)?;
    *rest = &rest[end + 1..];
    Some(body)
}

/// Returns the variable that `read`, `for`, or a Windows shell sets.
fn other_assignment(call: &Invocation, answer: Option<&str>) -> Option<(String, String)> {
    let arguments = call.arguments();
    let joined = call.words.concat();
    let (name, value) = match call.program() {
        "read" => (arguments.last()?.as_str(), answer.unwrap_or(UNKNOWN)),
        "for" => (arguments.first()?.as_str(), UNKNOWN),
        "set" | "declare" => arguments.last()?.split_once('=')?,
        _ => joined.strip_prefix("$env:")?.split_once('=')?,
    };
    Some((name.to_owned(), value.to_owned()))
}
