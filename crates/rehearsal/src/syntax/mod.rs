//! Splits a command line or script into the programs that it runs, without running it.
//!
//! The shell's own parser can't do this, because a runbook's commands can have placeholders and
//! syntax errors, or be meant for Windows or an HSM tool.

use std::mem;

use crate::document::quoting::{Quoting, Scanner};

const CONDITIONS: [&str; 4] = ["if", "elif", "while", "until"];
const BODIES: [&str; 3] = ["then", "do", "else"];
const IGNORED: [&str; 11] = [
    "fi", "done", "esac", "{", "}", "sudo", "env", "time", "exec", "nohup", "export",
];
const HSM_PROGRAMS: [&str; 4] = [
    "cloudhsm-cli",
    "cloudhsm_mgmt_util",
    "key_mgmt_util",
    "pkcs11-tool",
];

/// One program with its arguments. Quotation marks are removed, but nothing is expanded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Invocation {
    /// The program as written and then its arguments, without `sudo`. It's empty for an assignment.
    pub words: Vec<String>,
    /// The variables that are set before the program, or by `export`.
    pub assignments: Vec<(String, String)>,
    /// The files after `<`.
    pub inputs: Vec<String>,
    /// The files after `>` or `>>`.
    pub outputs: Vec<String>,
    /// Whether the script expects that this can fail, as in `if`, `!`, or `|| true`.
    pub is_tested: bool,
    /// The operator that follows, such as `&&` or `|`, or an empty string.
    pub separator: String,
}

impl Invocation {
    /// Returns the program's name without its directory or `.exe`.
    pub fn program(&self) -> &str {
        self.words
            .first()
            .map_or("", |path| file_name(path).trim_end_matches(".exe"))
    }

    pub fn arguments(&self) -> &[String] {
        self.words.get(1..).unwrap_or_default()
    }

    pub fn has(&self, word: &str) -> bool {
        self.words.iter().any(|other| other == word)
    }

    /// Returns `true` if `second` directly follows `first`, as a subcommand does.
    pub fn has_pair(&self, first: &str, second: &str) -> bool {
        self.words.windows(2).any(|pair| pair == [first, second])
    }

    pub fn creates_key(&self) -> bool {
        let starts = [
            "generate-sym",
            "generate-asym",
            "genSymKey",
            "genRSA",
            "genECC",
            "genDSA",
            "imSymKey",
            "importP",
            "unWrapKey",
            "--keypairgen",
            "--keygen",
        ];
        self.has_pair("key", "import")
            || self.has_pair("key", "unwrap")
            || self
                .words
                .iter()
                .any(|word| starts.iter().any(|start| word.starts_with(start)))
    }

    /// Returns `true` if the program is a path, a variable, or an interpreter, so it could do anything.
    pub fn is_script(&self) -> bool {
        let interpreters = [
            "bash",
            "sh",
            "source",
            ".",
            "python",
            "python3",
            "java",
            "node",
            "ansible-playbook",
        ];
        interpreters.contains(&self.program())
            || self
                .words
                .first()
                .is_some_and(|word| word.contains(['/', '$']))
    }

    /// Returns the value in `NAME VALUE` or `NAME=VALUE`.
    pub fn option(&self, name: &str) -> Option<&str> {
        self.words
            .iter()
            .enumerate()
            .find_map(|(index, word)| match word.strip_prefix(name)? {
                "" => self.words.get(index + 1).map(String::as_str),
                rest => rest.strip_prefix('='),
            })
    }

    /// Returns `true` for the CloudHSM API, the HSM tools, and their configuration tools.
    pub fn is_cloudhsm(&self) -> bool {
        let program = self.program();
        let path = self
            .words
            .first()
            .map_or(String::new(), |path| path.to_lowercase());
        HSM_PROGRAMS.contains(&program)
            || program.starts_with("configure-")
            || path == "configure"
            || path.ends_with("configure.exe")
            || path.starts_with("/opt/cloudhsm/bin/")
            || path.contains(r"amazon\cloudhsm\")
            || (program == "aws" && self.arguments().iter().any(|word| is_hsm_service(word)))
    }
}

fn is_hsm_service(word: &str) -> bool {
    ["cloudhsm", "cloudhsmv2"].contains(&word) || word.contains("-custom-key-store")
}

pub(crate) fn file_name(path: &str) -> &str {
    path.rsplit(['/', '\\']).next().unwrap_or(path)
}

/// Returns the programs in `script`. One inside `$(...)` comes before the command that uses it,
/// where it appears as `$()`. Comments and the contents of here-documents are left out.
pub(crate) fn invocations(script: &str) -> Vec<Invocation> {
    let mut reader = Reader::default();
    let mut scanner = Scanner::default();
    for line in script.lines() {
        let is_data = scanner.is_in_document();
        let quotings = scanner.scan(line);
        if !is_data {
            let comment = quotings.iter().position(|it| *it == Quoting::Comment);
            reader.read_line(line.get(..comment.unwrap_or(line.len())).unwrap_or(line));
        }
    }
    loop {
        reader.end_command("");
        match reader.enclosing.pop() {
            Some(outer) => reader.current = outer,
            None => return reader.finished,
        }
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
}

#[derive(Default)]
struct Reader {
    finished: Vec<Invocation>,
    current: Partial,
    /// The commands that are interrupted by a `$(`, outermost first.
    enclosing: Vec<Partial>,
    is_in_condition: bool,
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
            (None, None) => self.end_command(""),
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
            (None, '"' | '\'') => {
                self.push("");
                self.current.quote = Some(first);
            }
            (None, ' ' | '\t') => self.end_word(),
            (None, '(') => self.enclosing.push(mem::take(&mut self.current)),
            (None, ')') => {
                self.end_command("");
                self.current = self.enclosing.pop().unwrap_or_default();
            }
            (None, ';' | '&' | '|') => {
                let operator = run(&[first]);
                self.end_command(operator);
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
            "" if invocation.words.is_empty() => self.read_leading_word(word),
            "" => invocation.words.push(word),
            _ => {}
        }
    }

    fn read_leading_word(&mut self, word: String) {
        let invocation = &mut self.current.invocation;
        if CONDITIONS.contains(&&*word) || BODIES.contains(&&*word) {
            self.is_in_condition = CONDITIONS.contains(&&*word);
        } else if word == "!" {
            invocation.is_tested = true;
        } else if let Some((name, value)) = word.split_once('=').filter(|(name, _)| is_name(name)) {
            invocation
                .assignments
                .push((name.to_owned(), value.to_owned()));
        } else if !IGNORED.contains(&&*word) && word != "-E" {
            invocation.words.push(word);
        }
    }

    fn end_command(&mut self, separator: &str) {
        self.end_word();
        let mut invocation = mem::take(&mut self.current.invocation);
        if invocation == Invocation::default() {
            return;
        }
        invocation.is_tested |= self.is_in_condition;
        separator.clone_into(&mut invocation.separator);
        if ["true", ":"].contains(&invocation.program())
            && let Some((last, earlier)) = self.finished.split_last_mut()
            && last.separator == "||"
        {
            let pipeline = earlier
                .iter_mut()
                .rev()
                .take_while(|it| it.separator == "|");
            for tested in pipeline.chain([last]) {
                tested.is_tested = true;
            }
        }
        self.finished.push(invocation);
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

fn is_name(text: &str) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
}
