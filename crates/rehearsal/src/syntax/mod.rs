//! Reads commands without running them, to recognize them, choose a starting point, mask secrets,
//! and find what never ran. What did run is judged from the shell's record instead.
//!
//! The shell's own parser can't do this, because a runbook's commands can have placeholders and
//! syntax errors, or be meant for Windows or an HSM tool.

mod preview;

use std::mem;

use dojo_world::Tool;

pub(crate) use self::preview::{Call, Preview, UNKNOWN};
use crate::{
    document::quoting::{Quoting, Scanner},
    invocation::Invocation,
};

/// The words that open and close a function's or a loop's body. Each is a command in an outline.
const BRACKETS: [&str; 4] = ["{", "}", "do", "done"];
const IGNORED: [&str; 18] = [
    "if", "elif", "then", "else", "fi", "while", "until", "esac", "!", "sudo", "-E", "env", "time",
    "exec", "nohup", "export", "local", "readonly",
];

/// Returns the programs in `script`, without their quotation marks. One inside `$(...)` comes before
/// the command that uses it, where it appears as `$()`.
pub(crate) fn invocations(script: &str) -> Vec<Invocation> {
    let mut all = outline(script);
    all.retain(|call| !BRACKETS.contains(&call.program()) && call.program() != "function");
    all
}

/// Returns the names of the functions that `script` defines.
pub(crate) fn functions(script: &str) -> impl Iterator<Item = String> {
    let definitions = outline(script).into_iter();
    definitions
        .filter(|call| call.program() == "function")
        .filter_map(|mut call| call.words.pop())
}

/// Returns `true` if `text` looks at how the previous command ended, which for CloudHSM CLI is also
/// in its output.
pub(crate) fn reads_status(text: &str) -> bool {
    ["$?", "PIPESTATUS", "error_code"]
        .iter()
        .any(|it| text.contains(it))
}

/// Returns `true` if `text` has a word that error messages do.
pub(crate) fn names_an_error(text: &str) -> bool {
    regex!(
        r#"(?i)error_code": 1|exception\b|n't|\b(RET|CKR)_|\b(error|fail(s|ed|ure)?|denied|"#,
        r"invalid|incorrect|disconnected|not|no|cannot|already|must)\b",
    )
    .is_match(text)
}

/// Returns `true` if `script` has several commands, a function, or a here-document.
pub(crate) fn is_compound(script: &str) -> bool {
    let parts = outline(script);
    parts.len() > 1 || parts.iter().any(|call| !call.document.is_empty())
}

/// Like [`invocations`], with the [`BRACKETS`], and with `function NAME` before each function.
fn outline(script: &str) -> Vec<Invocation> {
    let mut reader = Reader::default();
    let mut scanner = Scanner::default();
    for line in script.lines() {
        let is_data = scanner.is_in_document();
        let quotings = scanner.scan(line);
        if !is_data {
            let comment = quotings.iter().position(|it| *it == Quoting::Comment);
            reader.read_line(line.get(..comment.unwrap_or(line.len())).unwrap_or(line));
        } else if let Some(index) = reader.recipient.filter(|_| scanner.is_in_document()) {
            reader.finished[index].document.extend([line, "\n"]);
        }
    }
    loop {
        reader.end_command();
        match reader.enclosing.pop() {
            Some(outer) => reader.current = outer,
            None => return reader.finished,
        }
    }
}

/// Splits a line that's typed into `tool`, where the shell's operators are ordinary characters.
pub(crate) fn tool_command(tool: Tool, line: &str) -> Invocation {
    let line = line.replace("\\\n", " ");
    let quoted = (tool == Tool::Cli).then(|| dojo_cluster::cloudhsm_cli::line::words(&line));
    match quoted {
        Some(Ok(words)) => Invocation::new(words),
        _ => Invocation::new(line.split_whitespace()),
    }
}

/// Returns the CloudHSM command among the arguments of `call`, as in `timeout 9 cloudhsm-cli ...`.
fn trailing_command(call: &Invocation) -> Option<Invocation> {
    (1..call.words.len()).find_map(|start| {
        let (before, words) = call.words.split_at(start);
        let program = Invocation::new(&words[..1]);
        let has_more = words.len() > 1 || !call.document.is_empty() || words[0].contains('/');
        if !has_more || words[0].contains(char::is_whitespace) {
            return None;
        }
        let variables = before.iter().filter_map(|word| assignment(word));
        (program.is_cloudhsm() || program.program() == "aws")
            .then(|| Invocation {
                words: words.to_vec(),
                assignments: call.assignments.iter().cloned().chain(variables).collect(),
                ..call.clone()
            })
            .filter(Invocation::is_cloudhsm)
    })
}

/// Returns the arguments and input of `call` that could be scripts.
fn scripts(call: &Invocation) -> impl Iterator<Item = &String> {
    let texts = call.arguments().iter().chain([&call.document]);
    texts.filter(|text| text.contains(char::is_whitespace))
}

/// Returns the CloudHSM commands in the arguments or input of `call`, which might well run them.
pub(crate) fn wrapped(call: &Invocation) -> Vec<Invocation> {
    let inner = scripts(call).flat_map(|script| invocations(script));
    let inner = inner.filter_map(|it| {
        if it.is_cloudhsm() {
            Some(it)
        } else {
            trailing_command(&it)
        }
    });
    trailing_command(call).into_iter().chain(inner).collect()
}

/// Returns the text that `call` prints, if that's evident.
pub(crate) fn printed(call: &Invocation) -> String {
    match call.program() {
        "printf"
            if let [format, values @ ..] = call.arguments()
                && format.matches("%s").count() == values.len() =>
        {
            let values = values.iter().map(String::as_str).chain([""]);
            let text: String = format
                .split("%s")
                .zip(values)
                .flat_map(<[_; 2]>::from)
                .collect();
            text.replace(r"\n", "\n")
        }
        "echo" | "printf" => {
            let texts = call
                .arguments()
                .iter()
                .filter(|it| !it.starts_with(['-', '%']));
            let texts: Vec<_> = texts.map(|text| text.replace(r"\n", "\n")).collect();
            texts.join(if call.program() == "echo" { " " } else { "\n" })
        }
        "cat" => call.document.clone(),
        _ => String::new(),
    }
}

/// A command that's being read.
#[derive(Default)]
struct Partial {
    invocation: Invocation,
    word: Option<String>,
    quote: Option<char>,
    /// The redirection operator that the next word belongs to.
    redirection: String,
    awaits_document: bool,
}

#[derive(Default)]
struct Reader {
    finished: Vec<Invocation>,
    current: Partial,
    /// The commands that are interrupted by a `$(`, outermost first.
    enclosing: Vec<Partial>,
    /// The index of the command that reads the latest here-document.
    recipient: Option<usize>,
}

impl Reader {
    fn read_line(&mut self, line: &str) {
        let continued = line
            .strip_suffix('\\')
            .or(line.strip_suffix(" ^"))
            .or(line.strip_suffix(" `"));
        let mut rest = continued.unwrap_or(line);
        while let Some(first) = rest.chars().next() {
            rest = &rest[self.read_token(first, rest)..];
        }
        match (self.current.quote, continued) {
            (None, None) => self.end_command(),
            (None, Some(_)) => self.end_word(),
            (Some(_), _) => self.push("\n"),
        }
    }

    /// Reads the start of `text`, whose first character is `first`. Returns the number of bytes read.
    fn read_token(&mut self, first: char, text: &str) -> usize {
        let run = |members: &[char]| &text[..text.len() - text.trim_start_matches(members).len()];
        match (self.current.quote, first) {
            (Some(quote), _) if quote == first => self.current.quote = None,
            // Any other backslash is more likely to be part of a Windows path.
            (None | Some('"'), '\\') if text[1..].starts_with(['"', '\'', '$', ';', '(', ')']) => {
                self.push(&text[1..2]);
                return 2;
            }
            (None | Some('"'), '$') if text.starts_with("$(") => {
                self.push("$()");
                self.enclosing.push(mem::take(&mut self.current));
                return 2;
            }
            (None, '$') if let Some(expansion) = regex!(r"^\$\{[^{}$]*\}").find(text) => {
                self.push(expansion.as_str());
                return expansion.end();
            }
            (None, '"' | '\'') => {
                self.push("");
                self.current.quote = Some(first);
            }
            (None, ' ' | '\t') => self.end_word(),
            (None, '(') if let Some(arithmetic) = regex!(r"^\(\([^()]*\)\)").find(text) => {
                self.push(":");
                return arithmetic.end();
            }
            (None, '(')
                if self
                    .current
                    .word
                    .as_ref()
                    .is_some_and(|it| it.ends_with('='))
                    && let Some(array) = regex!(r"^\(([^()]*)\)").captures(text) =>
            {
                self.push(&array[1].replace(['"', '\''], ""));
                return array[0].len();
            }
            (None, '(') if text.starts_with("()") && self.end_function_name() => return 2,
            (None, '(') => self.enclosing.push(mem::take(&mut self.current)),
            (None, ')') => {
                self.end_command();
                self.current = self.enclosing.pop().unwrap_or_default();
            }
            (None, ';' | '&' | '|') => {
                let operator = run(&[first]);
                self.end_command();
                if operator == "|"
                    && let Some(writer) = self.finished.last()
                {
                    self.current.invocation.document = printed(writer);
                    self.current.awaits_document = writer.program() == "cat"
                        && self.recipient == Some(self.finished.len() - 1);
                }
                return operator.len();
            }
            (None, '<' | '>') => {
                if let Some(placeholder) = placeholder(text) {
                    self.push(placeholder);
                    return placeholder.len();
                }
                self.current.word.take_if(|word| word == "1" || word == "2");
                self.end_word();
                run(&[first, '&']).clone_into(&mut self.current.redirection);
                return self.current.redirection.len();
            }
            _ => self.push(&text[..first.len_utf8()]),
        }
        first.len_utf8()
    }

    fn push(&mut self, text: &str) {
        self.current.word.get_or_insert_default().push_str(text);
    }

    fn end_word(&mut self) {
        let Some(word) = self.current.word.take() else {
            return;
        };
        let invocation = &mut self.current.invocation;
        match mem::take(&mut self.current.redirection).as_str() {
            "<" => invocation.inputs.push(word),
            ">" | ">>" => invocation.outputs.push(word),
            "<<" => self.current.awaits_document = true,
            "<<<" => invocation.document = word + "\n",
            "" if invocation.words.is_empty() => self.read_leading_word(word),
            "" if word == "{" && invocation.program() == "function" => {
                self.end_command();
                self.read_leading_word(word);
            }
            "" => invocation.words.push(word),
            _ => {}
        }
    }

    fn read_leading_word(&mut self, word: String) {
        let invocation = &mut self.current.invocation;
        if let Some(assignment) = assignment(&word) {
            invocation.assignments.push(assignment);
        } else if BRACKETS.contains(&&*word) {
            invocation.words.push(word);
            self.end_command();
        } else if !IGNORED.contains(&&*word) {
            invocation.words.push(word);
        }
    }

    /// Handles `()`. Returns `false` if it doesn't follow a function's name.
    fn end_function_name(&mut self) -> bool {
        self.end_word();
        let words = &mut self.current.invocation.words;
        let ([name] | [_, name]) = &words[..] else {
            return false;
        };
        *words = vec!["function".to_owned(), name.clone()];
        self.end_command();
        true
    }

    fn end_command(&mut self) {
        self.end_word();
        let invocation = mem::take(&mut self.current.invocation);
        if invocation != Invocation::default() {
            if mem::take(&mut self.current.awaits_document) {
                self.recipient = Some(self.finished.len());
            }
            self.finished.push(invocation);
        }
    }
}

/// Returns the placeholder, such as `<cluster ID>`, that `text` starts with.
fn placeholder(text: &str) -> Option<&str> {
    let inside = text.strip_prefix('<')?;
    let end = inside.find(['<', '>', '|', ';'])?;
    let name = &inside[..end];
    let is_closed = inside[end..].starts_with('>');
    (is_closed && name.starts_with(char::is_alphabetic) && !name.ends_with(' '))
        .then(|| &text[..end + 2])
}

/// Splits a word of the form `NAME=VALUE`.
pub(crate) fn assignment(word: &str) -> Option<(String, String)> {
    let (name, value) = word.split_once('=')?;
    let is_name = !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
    is_name.then(|| (name.to_owned(), value.to_owned()))
}
