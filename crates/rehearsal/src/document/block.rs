//! Separates a code block's commands from its prompts, answers, comments, and output.

use std::{collections::BTreeSet, iter::Peekable, ops::Range};

use dojo_machine::Flavour;

use super::{
    COMMANDS_MAX, Distribution, Form, Kind, Step, prose,
    quoting::Scanner,
    script, shape,
    vocabulary::{self, Target},
};
use crate::{invocation::Invocation, syntax};

#[derive(Clone, Debug, Default)]
pub(crate) struct Command {
    pub line: usize,
    /// The command without its prompt. It can have several lines.
    pub text: String,
    pub target: Target,
    pub directory: Option<String>,
    /// The only operating system that the command is for.
    pub host: Option<Flavour>,
    /// Whether the runbook states `host`, which is otherwise inferred from the syntax.
    pub is_labeled: bool,
    /// Whether the runbook also has a version for another operating system or distribution.
    pub has_alternative: bool,
    pub answers: Vec<Answer>,
    pub(super) distribution: Option<Distribution>,
    /// Whether another distribution's version was selected instead.
    pub(super) is_other_distribution: bool,
}

impl Command {
    pub(crate) fn words(&self) -> impl Iterator<Item = &str> {
        regex!(r"[\w-]+")
            .find_iter(&self.text)
            .map(|word| word.as_str())
    }

    pub(crate) fn invocations(&self) -> Vec<Invocation> {
        syntax::invocations(&self.text)
    }

    /// Returns `true` if the command starts by saving or testing the previous one's exit status.
    pub(crate) fn tests_status(&self) -> bool {
        let line = self.text.lines().next().unwrap_or_default();
        let calls = syntax::invocations(line);
        let tests_output = regex!(r"^\s*(if|case|\[|\w+=).*error_code").is_match(line)
            && !calls.iter().any(Invocation::is_cloudhsm);
        tests_output
            || calls.first().is_some_and(|call| {
                let is_test = ["[", "[[", "case", "test"].contains(&call.program());
                let values = call.assignments.iter().map(|(_, value)| value);
                values
                    .chain(call.words.iter().filter(|_| is_test))
                    .any(|it| it == "$?" || it.contains("PIPESTATUS"))
            })
    }

    pub(crate) fn connects(&self) -> bool {
        self.text.starts_with("ssh ") || self.text.starts_with("mstsc")
    }

    pub(crate) fn runs_on(&self, flavour: Flavour) -> bool {
        !self.is_other_distribution && self.host.is_none_or(|host| host == flavour)
    }

    /// Returns `true` if the output is likely to quote commands, as help text and scripts do.
    pub(super) fn prints_commands(&self) -> bool {
        self.invocations().last().is_some_and(|last| {
            last.outputs.is_empty()
                && (["cat", "history", "man", "ps", "grep"].contains(&last.program())
                    || last.has_any(&["help", "--help", "-h"]))
        })
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Answer {
    /// The prompt as the runbook shows it, or an empty string.
    pub question: String,
    pub text: String,
}

impl Answer {
    pub(super) fn new(question: &str, text: &str) -> Self {
        Self {
            question: question.to_owned(),
            text: text.to_owned(),
        }
    }
}

/// Returns a fence's language, without any attributes that follow it.
fn language_name(info: &str) -> String {
    info.split([' ', '{', '}', ',', ':'])
        .find(|word| !word.is_empty())
        .unwrap_or_default()
        .to_lowercase()
}

fn shell_of(language: &str) -> Option<Target> {
    match language {
        "bash" | "sh" | "zsh" => Some(Target::Bash),
        "shell" => Some(Target::Shell),
        "bat" | "batch" | "cmd" | "dos" => Some(Target::Cmd),
        "powershell" | "pwsh" | "ps" | "ps1" => Some(Target::PowerShell),
        _ => None,
    }
}

/// Returns a language that makes [`classify`] choose `kind`.
pub(super) const fn language_for(kind: Kind) -> &'static str {
    match kind {
        Kind::Commands => "shell",
        Kind::Output => "output",
        Kind::Manual => "manual",
    }
}

/// Returns `true` if a fence's label says that nothing in it is meant to run.
pub(super) fn is_declared_inert(info: &str) -> bool {
    ["output", "log", "mermaid", "manual"].contains(&&*language_name(info))
}

/// Returns `true` if `line` opens a group of shell commands, as opposed to a JSON object.
fn opens_group(line: &str, next: Option<&str>) -> bool {
    ["{", "("].contains(&line.trim())
        && next.map(str::trim).is_some_and(|next| {
            next.starts_with('#')
                || !next.starts_with(['"', '{', '[']) && vocabulary::known_command(next).is_some()
                || shape::has_option(next) && vocabulary::resembles_command(next)
        })
}

fn comment(line: &str) -> Option<&str> {
    ["#", "::", "REM ", "rem ", "// "]
        .iter()
        .find_map(|marker| line.strip_prefix(marker))
}

/// Returns the command after a root prompt. Outside a transcript, `#` starts a comment.
fn root_command<'a>(line: &'a str, language: &str, is_root: bool) -> Option<&'a str> {
    let is_transcript = is_root || language == "console" || language.ends_with("session");
    line.strip_prefix("# ").filter(|rest| {
        is_transcript
            && vocabulary::known_command(rest).is_some()
            && regex!(r" -|/|\.\w").is_match(rest)
    })
}

/// Returns what a block contains, and whether that's a guess.
pub(super) fn classify(code: &str, info: &str, follows_output_cue: bool) -> (Kind, bool) {
    let language = language_name(info);
    let mut lines = code
        .lines()
        .map(str::trim)
        .map(|line| root_command(line, &language, false).unwrap_or(line))
        .filter(|line| !line.is_empty() && comment(line).is_none());
    let first = lines.clone().next().unwrap_or_default();
    let is_plain = regex!(r"^(|te?xt|plain(text)?|none|code|console|terminal|cli|sh.*session)$")
        .is_match(&language);
    let is_shell = shell_of(&language).is_some();
    let is_known = |line: &str| vocabulary::known_command(line.trim_start_matches("> ")).is_some();
    let could_run = is_shell || is_plain;
    let has_prompt = |line| vocabulary::prompted(line).is_some_and(|it| !it.command.is_empty());
    match language.as_str() {
        "output" | "log" | "mermaid" => (Kind::Output, false),
        "manual" => (Kind::Manual, false),
        _ if first.is_empty() => (Kind::Manual, true),
        _ if lines.clone().any(has_prompt) => (Kind::Commands, false),
        _ if could_run && is_known(first) => (Kind::Commands, follows_output_cue),
        _ if could_run && opens_group(first, lines.clone().nth(1)) => (Kind::Commands, false),
        _ if could_run && syntax::functions(first).next().is_some() => {
            (Kind::Commands, follows_output_cue)
        }
        _ if follows_output_cue && language != "shell" => (Kind::Output, is_shell),
        _ if is_shell && !vocabulary::is_output(first) => (Kind::Commands, false),
        _ if shape::is_command(first) && shape::is_cloudhsm(first) => (Kind::Commands, true),
        _ if !could_run => (Kind::Manual, is_known(first)),
        _ if vocabulary::resembles_command(first)
            || lines.any(|line| {
                is_known(line) && !shape::is_sentence(line) && !line.starts_with(['{', '['])
            }) =>
        {
            (Kind::Commands, true)
        }
        _ => (Kind::Output, true),
    }
}

/// Returns `true` if a line of a shell transcript is a command, even though it has no prompt.
fn lacks_prompt(raw: &str, known: Option<Target>, is_listing: bool) -> bool {
    raw.starts_with('#')
        || matches!(known, Some(Target::Tool(_) | Target::Foreground))
        || regex!(r"^(aws|openssl|sudo|/opt/cloudhsm/bin/[\w-]+) ").is_match(raw)
        || !is_listing && raw.starts_with(char::is_lowercase) && shape::is_command(raw)
}

const fn host_of(target: Target) -> Option<Flavour> {
    match target {
        Target::Bash => Some(Flavour::Linux),
        Target::Cmd | Target::PowerShell => Some(Flavour::Windows),
        _ => None,
    }
}

/// Returns the top-level commands in one step of a Bash script.
pub(super) fn statements(step: &Step) -> Vec<Command> {
    let lines: Vec<_> = step.code.split('\n').collect();
    let target = shell_of(&step.language).unwrap_or(Target::Shell);
    let command = |range: Range<usize>| Command {
        line: step.line + range.start,
        text: lines[range.start..range.end.min(lines.len())].join("\n"),
        target,
        host: host_of(target),
        ..Command::default()
    };
    script::statements(&step.code)
        .into_iter()
        .map(command)
        .collect()
}

/// Returns a block's commands, and the line numbers of its sample output.
pub(super) fn commands(step: &Step) -> (Vec<Command>, BTreeSet<usize>) {
    let language = language_name(&step.language);
    let shell = shell_of(&language);
    let mut commands: Vec<Command> = Vec::new();
    let mut host = step.host;
    let mut distribution = step.distribution;
    let mut output = BTreeSet::new();
    let mut is_listing = false;
    let is_script = step.form == Form::Script;
    // Whether an unfamiliar line is more likely to be output than a command.
    let mut in_output = false;
    let mut has_shell_prompt = false;
    let mut is_root = false;
    let mut lines = (step.line..).zip(step.code.lines()).peekable();
    while let Some((line, raw)) = lines.next()
        && commands.len() <= COMMANDS_MAX
    {
        let text = raw.trim_start_matches([' ', '\t', '\u{a0}']);
        if text.is_empty() {
            distribution = step.distribution;
            continue;
        }
        let text = root_command(text, &language, is_root).unwrap_or(text);
        if let Some(comment) = comment(text) {
            if !is_script {
                host = prose::host_label(comment).or(step.host);
                distribution = Distribution::labeled(comment).or(step.distribution);
            }
            in_output = false;
            continue;
        }
        let prompted = vocabulary::prompted(text);
        let text = prompted
            .as_ref()
            .map_or(text.trim_start_matches("> "), |it| it.command);
        if prompted.is_none()
            && let Some(last) = commands.last_mut()
            && let Some(answer) = answer(text.trim_end())
        {
            last.answers
                .extend((!regex!(r"^[*•.]*$").is_match(&answer.text)).then_some(answer));
            continue;
        }
        let known = vocabulary::known_command(text.trim_end());
        let is_group = opens_group(text, lines.peek().map(|next| next.1));
        output.insert(line);
        let target = match (&prompted, known) {
            (Some(prompted), _) => prompted.target,
            _ if has_shell_prompt && !lacks_prompt(raw, known, is_listing) => continue,
            _ if in_output && raw.starts_with("  ") => continue,
            _ if in_output
                && known.is_some()
                && shape::is_sentence(text)
                && !shape::has_option(text)
                && !text.starts_with("echo ") =>
            {
                continue;
            }
            _ if is_group => Target::Bash,
            (_, Some(Target::Shell)) => shell.unwrap_or(Target::Shell),
            (_, Some(Target::Cmd)) if shell == Some(Target::PowerShell) => Target::PowerShell,
            (_, Some(target)) => target,
            _ if is_script => Target::Foreground,
            _ if vocabulary::is_output(text)
                || (in_output && (shell.is_none() || !vocabulary::resembles_command(text))) =>
            {
                in_output = true;
                continue;
            }
            _ => shell
                .filter(|shell| *shell == Target::PowerShell)
                .unwrap_or(Target::Foreground),
        };
        output.remove(&line);
        in_output = prompted.is_some();
        is_root |= regex!(r"^sudo (su|-[is])\b").is_match(text);
        has_shell_prompt |= in_output && !matches!(target, Target::Tool(_));
        if text.is_empty() || comment(text).is_some() {
            continue;
        }
        let is_labeled = host.is_some();
        let host = host.or(host_of(target));
        commands.push(Command {
            line,
            text: whole_command(text, target, host, in_output, &mut lines),
            target,
            directory: prompted.and_then(|it| it.directory).map(str::to_owned),
            host,
            is_labeled,
            distribution,
            ..Command::default()
        });
        is_listing = in_output && commands.last().is_some_and(Command::prints_commands);
    }
    (commands, output)
}

fn answer(line: &str) -> Option<Answer> {
    if regex!(r"(?i)^(y|n|yes|no|(<|\{\{)[^<>]*pass[^<>]*(>|\}\}))$").is_match(line) {
        return Some(Answer::new("", line));
    }
    vocabulary::question(line).map(|(question, text)| Answer::new(question, text))
}

/// Returns `first` together with the lines that continue it.
fn whole_command<'a>(
    first: &str,
    target: Target,
    host: Option<Flavour>,
    is_prompted: bool,
    lines: &mut Peekable<impl Iterator<Item = (usize, &'a str)>>,
) -> String {
    let mut text = first.to_owned();
    let mut scanner = Scanner::default();
    let mut line = first;
    let is_tool = matches!(target, Target::Tool(_));
    loop {
        let is_open = if is_tool {
            line.ends_with(" \\")
        } else if host == Some(Flavour::Windows) || line.ends_with(" ^") {
            line.ends_with(['^', '`'])
        } else {
            scanner.scan(line);
            scanner.is_open()
        };
        let Some((_, next)) = lines.next_if(|_| is_open) else {
            return text;
        };
        // A secondary prompt looks like a redirection that's on a line of its own.
        let is_redirection = line.ends_with('\\') && regex!(r"^>>? [^\s-]\S*$").is_match(next);
        line = match regex!(r"^(>>?|More\?)( |$)").find(next) {
            Some(prompt) if is_prompted && !is_redirection => &next[prompt.end()..],
            _ => next,
        };
        if is_tool {
            // Documentation breaks long tool commands only to fit the page.
            text.pop();
            text += line.trim_start();
        } else {
            text.push('\n');
            text += line;
        }
    }
}
