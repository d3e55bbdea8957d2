//! PowerShell, as far as the lines of the guides need it: commands with quotes and variables, pipes, redirections and
//! assignments (`docs/reference/host.md` 14.3 to 14.6). What belongs to its language gets a notice.

use super::{
    Interpreter,
    grammar::{Join, Node, Problem},
    set,
    state::Task,
    value,
    words::CmdLine,
};
use crate::{
    files::Contents,
    kernel::{
        context::Launch,
        installed,
        program::Program,
        streams::{PipeId, Sink, Streams},
    },
    programs::{
        registry,
        windows::cmdlets::{Call, Cmdlet, Failure, report_unsupported},
    },
    shell::{grammar::Redirection, program_in},
};

/// Bytes that a word may have.
const WORD_MAX: usize = 2 << 20;

/// What is said of most brackets.
const BRACKETS: Problem = Problem::Unsupported("syntax that uses parentheses, brackets, or braces");

/// The operator that replaces a pattern in each line.
const REPLACE: &str = "-replace ";

/// The value of `$PSVersionTable`.
const VERSIONS: &str = "
Name                           Value
----                           -----
PSVersion                      5.1.17763.4252
PSEdition                      Desktop
PSCompatibleVersions           {1.0, 2.0, 3.0, 4.0...}
BuildVersion                   10.0.17763.4252
CLRVersion                     4.0.30319.42000
WSManStackVersion              3.0
PSRemotingProtocolVersion      2.3
SerializationVersion           1.1.0.1

";

/// A word of a command.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct Word {
    text: String,
    /// It begins with a quote, so it is no parameter.
    is_quoted: bool,
}

/// Returns the tree of a text.
///
/// # Errors
/// [`Problem`].
pub fn parse(text: &str) -> Result<Node, Problem> {
    let (mut statements, mut stages, mut redirections) = (Vec::new(), Vec::new(), Vec::new());
    let mut command = String::new();
    let mut letters = text.chars().peekable();
    let mut quote = None;
    while let Some(letter) = letters.next() {
        match (quote, letter) {
            (_, '`') if quote != Some('\'') => {
                command.push('`');
                command.push(letters.next().ok_or(Problem::Unfinished)?);
            }
            (Some(open), _) => {
                quote = Some(open).filter(|open| *open != letter);
                command.push(letter);
            }
            (None, '"' | '\'') => {
                quote = Some(letter);
                command.push(letter);
            }
            (None, '#') if command.is_empty() || command.ends_with(' ') => {
                while letters.peek().is_some_and(|letter| *letter != '\n') {
                    letters.next();
                }
            }
            (None, '$') if letters.peek() == Some(&'{') => {
                command.push('$');
                let name = letters.by_ref().take_while(|letter| *letter != '}');
                command.extend(name);
                command.push('}');
            }
            (None, '@') if !command.is_empty() && !command.ends_with(' ') => command.push('@'),
            (None, '(') if command.trim().is_empty() => {
                let (mut inner, mut quote) = (String::new(), None);
                loop {
                    let letter = letters.next().ok_or(Problem::Unfinished)?;
                    match quote {
                        None if letter == ')' => break,
                        None if "({|;>".contains(letter) => return Err(BRACKETS),
                        None if letter == '"' || letter == '\'' => quote = Some(letter),
                        Some(open) if open == letter => quote = None,
                        _ => {}
                    }
                    inner.push(letter);
                }
                // What follows works with the output of the command in the brackets.
                let rest = letters.clone().collect::<String>().to_ascii_lowercase();
                if !rest.starts_with(".status")
                    && !rest.starts_with(".count")
                    && !rest.trim_start().starts_with(REPLACE)
                {
                    return Err(BRACKETS);
                }
                stages.push(inner);
            }
            (None, '{' | '}' | '(' | ')' | '@') => return Err(BRACKETS),
            (None, '&' | '|') if letters.peek() == Some(&letter) => {
                return Err(Problem::Unexpected(format!("{letter}{letter}")));
            }
            (None, '|') if command.trim().is_empty() => {
                return Err(Problem::Unexpected("|".to_owned()));
            }
            (None, '|') => stages.push(std::mem::take(&mut command)),
            (None, ';' | '\n') => {
                end_statement(
                    &mut command,
                    &mut stages,
                    &mut redirections,
                    &mut statements,
                )?;
            }
            (None, '>') => {
                let stream = command
                    .strip_suffix('2')
                    .filter(|before| before.is_empty() || before.ends_with(' '));
                let is_errors = stream.is_some();
                command.truncate(stream.map_or(command.len(), str::len));
                let appends = letters.next_if_eq(&'>').is_some();
                if letters.next_if_eq(&'&').is_some() {
                    letters.next();
                    redirections.push(Redirection::Same { stream: 2, of: 1 });
                    continue;
                }
                while letters.next_if(|letter| *letter == ' ').is_some() {}
                let (mut file, mut is_quoted) = (String::new(), false);
                while let Some(letter) =
                    letters.next_if(|letter| is_quoted || !" ;|\n>".contains(*letter))
                {
                    is_quoted ^= letter == '"' || letter == '\'';
                    file.push(letter);
                }
                let is_nothing = file.eq_ignore_ascii_case("$null");
                if is_errors || is_nothing {
                    let streams = vec![if is_errors { 2 } else { 1 }];
                    let file = if is_nothing { "nul".into() } else { file };
                    redirections.push(Redirection::Write {
                        streams,
                        file,
                        appends,
                    });
                } else {
                    // Output goes through the command that writes files, and so gets its encoding.
                    stages.push(std::mem::take(&mut command));
                    command = format!(
                        "Out-File {}-FilePath {file}",
                        if appends { "-Append " } else { "" }
                    );
                }
            }
            (None, _) => command.push(letter),
        }
    }
    if quote.is_some() {
        return Err(Problem::Unfinished);
    }
    end_statement(
        &mut command,
        &mut stages,
        &mut redirections,
        &mut statements,
    )?;
    Ok(Node::List(Join::Always, statements))
}

fn end_statement(
    command: &mut String,
    stages: &mut Vec<String>,
    redirections: &mut Vec<Redirection>,
    statements: &mut Vec<Node>,
) -> Result<(), Problem> {
    let command = std::mem::take(command);
    if command.trim().is_empty() && stages.is_empty() {
        return Ok(());
    }
    // A line that ends with a pipe goes on.
    if command.trim().is_empty() {
        return Err(Problem::Unfinished);
    }
    stages.push(command);
    let mut commands: Vec<Node> = stages
        .drain(..)
        .map(|stage| Node::Command(stage.trim().into()))
        .collect();
    let redirections = std::mem::take(redirections);
    if let Some(first) = commands.first_mut().filter(|_| !redirections.is_empty()) {
        *first = Node::Redirected(Box::new(first.clone()), redirections);
    }
    statements.push(if commands.len() == 1 {
        commands.remove(0)
    } else {
        Node::Pipe(commands)
    });
    Ok(())
}

impl Interpreter<'_, '_> {
    /// Takes a line that was typed at the prompt of PowerShell.
    pub fn take_powershell_line(&mut self, line: &str) {
        let before = self.shell.cmd.unfinished.take();
        // An empty line ends what was not finished.
        let is_ended = before.is_some() && line.is_empty();
        let text = before.map_or(line.to_owned(), |before| format!("{}\n{line}", before));
        self.run_powershell(text, is_ended);
    }

    /// Carries out a text, or waits for more of it unless it `is_ended`.
    pub fn run_powershell(&mut self, text: String, is_ended: bool) {
        if let Some(powershell) = &mut self.shell.cmd.powershell {
            powershell.line = text.as_str().into();
        }
        match parse(&text) {
            Ok(node) => self.push(Task::Run(node)),
            Err(Problem::Unfinished) if !is_ended => self.shell.cmd.unfinished = Some(text),
            Err(Problem::Unexpected(token)) => self.say_unexpected(&token),
            Err(Problem::Unsupported(what)) => self.report_unsupported(what),
            Err(_) => self.fail("", "syntax", 1, "The string is missing the terminator."),
        }
    }

    fn report_unsupported(&mut self, what: &str) {
        self.shell.status = report_unsupported(what, self.context);
        self.shell.cmd.has_failed = true;
    }

    fn say_unexpected(&mut self, token: &str) {
        let line = self
            .shell
            .cmd
            .powershell
            .as_ref()
            .map_or("", |powershell| &powershell.line);
        let at = line.find(token).unwrap_or(0);
        let words = match token {
            "|" => "An empty pipe element is not allowed.".to_owned(),
            _ => format!("The token '{token}' is not a valid statement separator in this version."),
        };
        let id = if token == "|" {
            "EmptyPipeElement"
        } else {
            "InvalidEndOfLine"
        };
        let words = format!(
            "At line:1 char:{}\n+ {line}\n+ {}{}\n{words}\n    + CategoryInfo          : ParserError: (:) [], ParentContainsErrorRecordException\n    + FullyQualifiedErrorId : {id}\n",
            at + 1,
            " ".repeat(at),
            "~".repeat(token.len()),
        );
        self.fail("", "syntax", 1, &words);
    }

    /// Carries out a simple command of PowerShell.
    pub fn powershell_command(&mut self, text: &str) {
        if let Some((name, appends, expression)) = assignment(text) {
            return self.assign(name, appends, expression);
        }
        if is_value(text) {
            return match self.value(text) {
                Ok(value) if value.is_empty() && text.starts_with('$') => {}
                Ok(value) => self.context.line(&value),
                Err(what) => self.report_unsupported(what),
            };
        }
        if let Some(operands) = text
            .get(..REPLACE.len())
            .filter(|start| start.eq_ignore_ascii_case(REPLACE))
        {
            return match self.value(&text[operands.len()..]) {
                Ok(values) => {
                    let (pattern, text) = values.split_once('\n').unwrap_or((&values, ""));
                    let words = [pattern, text].map(|word| Word {
                        text: word.to_owned(),
                        is_quoted: true,
                    });
                    self.start_from_powershell(operands, operands.trim_end(), &words);
                }
                Err(what) => self.report_unsupported(what),
            };
        }
        let text = text.strip_prefix('&').map_or(text, str::trim_start);
        let words = match self.words(text) {
            Ok(words) => words,
            Err(what) => return self.report_unsupported(what),
        };
        let Some((command, arguments)) = words.split_first() else {
            return;
        };
        self.start_from_powershell(text, &command.text, arguments);
    }

    /// Returns the value of an expression. `"a", "b"` are two values, each with its own line.
    ///
    /// # Errors
    /// What the simulator does not have.
    fn value(&self, expression: &str) -> Result<String, &'static str> {
        let mut quote = None;
        let is_comma = |letter: char| {
            match quote {
                Some(open) if open == letter => quote = None,
                None if letter == '"' || letter == '\'' => quote = Some(letter),
                _ => {}
            }
            quote.is_none() && letter == ','
        };
        let mut values = Vec::new();
        for part in expression.split(is_comma) {
            let has_quotes = part.trim().starts_with(['"', '\'']);
            let is_plain = match has_quotes {
                true => part.trim().ends_with(['"', '\'']),
                false => !part.contains(['+', '-', '*', '/', '%']) && !part.contains(".."),
            };
            match <[Word; 1]>::try_from(self.words(part)?) {
                Ok([word]) if is_plain => values.push(word.text),
                _ => return Err("expressions with operators"),
            }
        }
        Ok(values.join("\n"))
    }

    /// Sets a variable to a text, or to what a command prints.
    fn assign(&mut self, name: &str, appends: bool, expression: &str) {
        let before = if appends {
            self.powershell_variable(name)
        } else {
            String::new()
        };
        if is_value(expression) {
            return match self.value(expression) {
                Ok(value) => match (before.parse::<i64>(), value.parse::<i64>()) {
                    (Ok(before), Ok(value)) => {
                        self.set_powershell(name, &before.saturating_add(value).to_string())
                    }
                    _ => self.set_powershell(name, &(before + &value)),
                },
                Err(what) => self.report_unsupported(what),
            };
        }
        if appends {
            return self.report_unsupported("expressions with operators");
        }
        let pipe = self.context.pipes.open(Vec::new());
        let streams = Streams {
            output: Sink::Pipe(pipe),
            ..self.context.streams.clone()
        };
        self.push(Task::Assign(name.to_owned(), pipe));
        self.context.launch = Some(Launch::Programs(vec![
            self.part(Node::Command(expression.into()), streams),
        ]));
    }

    /// Takes what a command has printed as the value of a variable.
    pub fn take_output(&mut self, name: &str, pipe: PipeId) {
        let output = self.context.pipes.take(pipe);
        self.set_powershell(
            name,
            String::from_utf8_lossy(&output).trim_end_matches('\n'),
        );
    }

    fn set_powershell(&mut self, name: &str, text: &str) {
        if let Some((drive, name)) = name.split_once(':')
            && drive.eq_ignore_ascii_case("env")
        {
            return set(self.shell, name, text, self.context);
        }
        if let Some(powershell) = &mut self.shell.cmd.powershell {
            powershell
                .variables
                .insert(name.to_ascii_lowercase(), text.into());
        }
    }

    /// Returns the value of a variable; an empty text where it has none.
    fn powershell_variable(&self, name: &str) -> String {
        let name = name.to_ascii_lowercase();
        if let Some(name) = name.strip_prefix("env:") {
            return value(self.shell, name, self.context).unwrap_or_default();
        }
        let own = self
            .shell
            .cmd
            .powershell
            .as_ref()
            .and_then(|powershell| powershell.variables.get(&name));
        match (own, &*name) {
            (Some(own), _) => own.clone(),
            (None, "pwd") => self.context.files().style().display(&self.shell.folder),
            (None, "home") => self.context.variable("userprofile").unwrap_or_default(),
            (None, "lastexitcode") => self.shell.status.to_string(),
            (None, "?") => if self.shell.cmd.has_failed {
                "False"
            } else {
                "True"
            }
            .to_owned(),
            (None, "psversiontable") => VERSIONS.to_owned(),
            (None, "true") => "True".to_owned(),
            (None, "false") => "False".to_owned(),
            (None, _) => String::new(),
        }
    }

    /// Divides a command into words, with variables replaced.
    ///
    /// # Errors
    /// What the simulator does not have.
    fn words(&self, text: &str) -> Result<Vec<Word>, &'static str> {
        let (mut words, mut word) = (Vec::new(), None::<Word>);
        let (mut rest, mut quote) = (text, None);
        while let Some(letter) = rest.chars().next() {
            rest = &rest[letter.len_utf8()..];
            match (quote, letter) {
                (Some(open), _) if letter == open && rest.starts_with(open) => {
                    rest = &rest[1..];
                    word.get_or_insert_default().text.push(letter);
                }
                (Some(open), _) if letter == open => quote = None,
                (None, '"' | '\'') => {
                    quote = Some(letter);
                    word.get_or_insert(Word {
                        is_quoted: true,
                        ..Word::default()
                    });
                }
                (None, ' ' | '\t' | '\n') => words.extend(word.take()),
                (None | Some('"'), '`') => {
                    let Some(escaped) = rest.chars().next() else {
                        break;
                    };
                    rest = &rest[escaped.len_utf8()..];
                    match escaped {
                        'n' => word.get_or_insert_default().text.push('\n'),
                        't' => word.get_or_insert_default().text.push('\t'),
                        '\n' => words.extend(word.take()),
                        _ => word.get_or_insert_default().text.push(escaped),
                    }
                }
                (None | Some('"'), '$') => {
                    let (name, behind) = variable_name(rest);
                    let has_property =
                        quote.is_none() && behind.starts_with('.') && !behind.starts_with(".\\");
                    if has_property || rest.starts_with('(') {
                        return Err("object properties");
                    }
                    rest = behind;
                    let value = if name.is_empty() {
                        "$".to_owned()
                    } else {
                        self.powershell_variable(name)
                    };
                    let text = &mut word.get_or_insert_default().text;
                    *text += &value;
                    if text.len() > WORD_MAX {
                        return Err("strings this long");
                    }
                }
                _ => word.get_or_insert_default().text.push(letter),
            }
        }
        words.extend(word);
        Ok(words)
    }

    /// Returns the only word of a text.
    pub fn powershell_word(&self, text: &str) -> String {
        self.words(text)
            .ok()
            .and_then(|words| words.into_iter().next())
            .map(|word| word.text)
            .unwrap_or_default()
    }

    /// Starts what a command names.
    fn start_from_powershell(&mut self, text: &str, command: &str, arguments: &[Word]) {
        let name = command.to_ascii_lowercase();
        let plain: Vec<String> = arguments.iter().map(|word| word.text.clone()).collect();
        self.shell.cmd.has_failed = false;
        match &*name {
            "exit" => {
                self.ends = Some(
                    plain
                        .first()
                        .and_then(|status| status.parse().ok())
                        .unwrap_or(0),
                );
                return;
            }
            "cmd" | "cmd.exe" | "powershell" | "powershell.exe" => {
                let quoted = |word: &String| {
                    if word.contains(' ') {
                        format!("\"{word}\"")
                    } else {
                        word.clone()
                    }
                };
                let tail = plain.iter().map(quoted).collect::<Vec<_>>().join(" ");
                return match name.starts_with("cmd") {
                    true => self.start_cmd(&tail),
                    false => self.start_powershell(&tail),
                };
            }
            "c:" => return,
            "start-sleep" | "sleep" => {
                let seconds = plain
                    .iter()
                    .filter(|word| !word.starts_with('-'))
                    .cloned()
                    .collect();
                return self.launch(Program::new(registry::by_id("sleep")), seconds);
            }
            _ => {}
        }
        let line = self
            .shell
            .cmd
            .powershell
            .as_ref()
            .map_or_else(String::new, |powershell| powershell.line.clone());
        let words = arguments
            .iter()
            .map(|word| (word.text.clone(), word.is_quoted))
            .collect();
        let call = Call::new(command, line, text, words);
        if matches!(&*name, "cd" | "chdir" | "sl" | "set-location") {
            return self.set_location(
                &call,
                plain
                    .iter()
                    .find(|word| *word == "-" || !word.starts_with('-')),
            );
        }
        if let Some(cmdlet) = Cmdlet::find(call.clone()) {
            return self.launch(
                Program::Other(registry::by_id("cmdlet"), Some(Box::new(cmdlet))),
                Vec::new(),
            );
        }
        if installed::is_missing_cmdlet(command) {
            return self.report_unsupported(command);
        }
        let (flavour, machine) = (self.context.flavour(), self.context.machine);
        let bare = name.strip_suffix(".exe").unwrap_or(&name);
        if let Some(found) =
            installed::find(self.context.world.extension(), bare, flavour, machine, true)
        {
            // PowerShell takes the quotes away that this program wants: '"text"' keeps them.
            if found.id == "windows-find" {
                let tail = plain.join(" ");
                return self.start(&CmdLine {
                    command: name,
                    quoted: true,
                    tail,
                });
            }
            return self.launch(Program::new(found), plain);
        }
        self.start_powershell_file(&call, command, plain);
    }

    fn set_location(&mut self, call: &Call, target: Option<&String>) {
        let home = self.context.variable("userprofile").unwrap_or_default();
        let target = target.map_or(home.clone(), |target| match target.strip_prefix('~') {
            Some(rest) => home + rest,
            None => target.clone(),
        });
        let folder = self
            .context
            .files()
            .style()
            .resolve(&self.shell.folder, &target);
        if self.shell.enter(&folder, self.context).is_err() {
            let shown = self.context.files().style().display(&folder);
            call.complain(&Failure::no_path(&shown), "Set-Location", self.context);
            self.shell.refuse("cd", "no-such-file", 1, self.context);
            self.shell.cmd.has_failed = true;
        }
    }

    /// Starts a program by its path. One in the current folder needs `.\` in front of its name.
    fn start_powershell_file(&mut self, call: &Call, command: &str, arguments: Vec<String>) {
        let found = self.find_file(command);
        let is_path = command.contains(['\\', '/', ':']);
        let is_here = found
            .as_ref()
            .is_some_and(|(path, _)| path.parent() == self.shell.folder);
        if let Some((path, contents)) = found.filter(|_| is_path || !is_here) {
            let shown = self.context.files().style().display(&path);
            return match (program_in(&contents), &contents) {
                (Some(name), _) => match installed::find_file(self.context.world.extension(), name)
                {
                    Some(found) => self.launch(Program::new(found), arguments),
                    None => self.shell.report_unsupported(name, self.context),
                },
                (None, Contents::Bytes(_)) if shown.to_ascii_lowercase().ends_with(".ps1") => {
                    self.report_unsupported("script files");
                }
                _ => self.start_cmd(&format!("/c \"\"{shown}\" {}\"", arguments.join(" "))),
            };
        }
        if self
            .shell
            .is_real(command.to_ascii_lowercase().trim_end_matches(".exe"))
        {
            return self.report_unsupported(command);
        }
        call.complain(&Failure::unknown(command), "", self.context);
        if is_here {
            self.context.error_line(&format!(
                "\nSuggestion [3,General]: The command {command} was not found, but does exist in the current location. Windows PowerShell does not load commands from the current location by default. If you trust this command, instead type: \".\\{command}\". See \"get-help about_Command_Precedence\" for more details."
            ));
        }
        self.shell
            .refuse(command, "command-not-found", 1, self.context);
        self.shell.cmd.has_failed = true;
    }
}

/// Returns true for an expression, and false for a command.
fn is_value(text: &str) -> bool {
    text.starts_with(['"', '\'', '$']) || text.starts_with(|c: char| c.is_ascii_digit())
}

/// Returns the variable and the expression of an assignment, and whether it adds to the variable.
fn assignment(text: &str) -> Option<(&str, bool, &str)> {
    let (name, rest) = variable_name(text.strip_prefix('$')?);
    let rest = rest.trim_start();
    let expression = rest.strip_prefix('+').unwrap_or(rest).strip_prefix('=')?;
    (!name.is_empty()).then_some((name, rest.starts_with('+'), expression.trim()))
}

/// Returns the name of the variable that a text begins with, and the rest.
fn variable_name(text: &str) -> (&str, &str) {
    if let Some((name, rest)) = text.strip_prefix('{').and_then(|text| text.split_once('}')) {
        return (name, rest);
    }
    if text.starts_with('?') {
        return text.split_at(1);
    }
    let length = |text: &str| {
        text.find(|c: char| !c.is_alphanumeric() && c != '_')
            .unwrap_or(text.len())
    };
    let end = match text.get(..4) {
        Some(start) if start.eq_ignore_ascii_case("env:") => 4 + length(&text[4..]),
        _ => length(text),
    };
    text.split_at(end)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn command(text: &str) -> Node {
        Node::Command(text.into())
    }

    #[test]
    fn output_goes_through_the_command_that_writes_files() {
        let statements = parse("dir; \"a;b\" > 'x y.txt' 2>&1 # c").unwrap();
        let same = Redirection::Same { stream: 2, of: 1 };
        let first = Node::Redirected(Box::new(command("\"a;b\"")), vec![same]);
        let pipe = Node::Pipe(vec![first, command("Out-File -FilePath 'x y.txt'")]);
        assert_eq!(
            statements,
            Node::List(Join::Always, vec![command("dir"), pipe])
        );
    }

    #[test]
    fn open_quotes_and_pipes_are_unfinished() {
        for text in ["echo \"a", "dir |", "dir `"] {
            assert_eq!(parse(text), Err(Problem::Unfinished), "{text}");
        }
        assert_eq!(parse("a && b"), Err(Problem::Unexpected("&&".to_owned())));
        assert!(matches!(
            parse("if ($x) { y }"),
            Err(Problem::Unsupported(_))
        ));
    }

    #[test]
    fn variables_have_names_with_and_without_braces() {
        assert_eq!(
            assignment("$env:X = \"a\""),
            Some(("env:X", false, "\"a\""))
        );
        assert_eq!(assignment("$x += 1"), Some(("x", true, "1")));
        assert_eq!(assignment("$x"), None);
        assert_eq!(
            variable_name("{env:ProgramFiles(x86)}\\a"),
            ("env:ProgramFiles(x86)", "\\a")
        );
    }
}
