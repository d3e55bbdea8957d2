//! cmd's `for` loops over words, files, directories, numbers, and lines of text.

use std::{iter, ops::RangeInclusive};

use dojo_base::reason::Reason;

use super::{
    Interpreter,
    ast::{ForKind, Node},
    expansion, parser,
    state::{ForLoop, LineOptions, LoopValues, Task},
    words::{self, SplitRules, strip_enclosing},
};
use crate::support::wording;

/// The highest token number that `for /f` can select.
const TOKEN_MAX: usize = 31;

impl LineOptions {
    /// Parses the quoted option string of `for /f`, ignoring unrecognized options.
    fn parse(text: &str) -> Self {
        let mut options = Self {
            delimiters: " \t".to_owned(),
            tokens: vec![1],
            has_rest: false,
            skipped: 0,
            has_back_quotes: false,
        };

        // Unlike the other options, `delims=` doesn't end at whitespace, because its value can
        // include a space. It runs until ` tokens=` or the end of the text.
        if let Some((before, rest)) = text.split_once("delims=") {
            let (delimiters, after) = rest.split_at(rest.find(" tokens=").unwrap_or(rest.len()));
            options.delimiters = delimiters.to_owned();
            options.apply(after);
            options.apply(before);
        } else {
            options.apply(text);
        }
        options
    }

    /// Applies whitespace-separated options other than `delims=`.
    fn apply(&mut self, text: &str) {
        for option in text.split_whitespace() {
            match option.split_once('=') {
                Some(("tokens", tokens)) => {
                    self.has_rest = tokens.ends_with('*');
                    self.tokens = tokens
                        .trim_end_matches('*')
                        .split(',')
                        .filter_map(parse_token_range)
                        .flatten()
                        .collect();
                }
                Some(("skip", count)) => self.skipped = count.parse().unwrap_or(0),
                _ => self.has_back_quotes |= option.eq_ignore_ascii_case("usebackq"),
            }
        }
    }

    /// Splits `line` and returns the tokens selected by `tokens=`. Returns `None` if the first
    /// selected token is missing, in which case the loop skips the line.
    fn tokenize(&self, line: &str) -> Option<Vec<String>> {
        let is_delimiter = |c: char| self.delimiters.contains(c);
        let needed = self.tokens.last().copied().unwrap_or(0);
        let mut tokens = Vec::new();
        let mut rest = line.trim_start_matches(is_delimiter);
        while tokens.len() < needed && !rest.is_empty() {
            let end = rest.find(is_delimiter).unwrap_or(rest.len());
            tokens.push(&rest[..end]);
            rest = rest[end..].trim_start_matches(is_delimiter);
        }

        let mut values = Vec::new();
        for number in &self.tokens {
            let token = tokens.get(number.saturating_sub(1)).copied();
            values.push(token.unwrap_or_default().to_owned());
        }
        if self.has_rest {
            values.push(rest.to_owned());
        }

        if values.first()?.is_empty() {
            return None;
        }
        Some(values)
    }
}

/// Parses one entry in `tokens=`, such as `2` or `2-4`.
fn parse_token_range(text: &str) -> Option<RangeInclusive<usize>> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let first: usize = first.parse().ok()?;
    let last: usize = last.parse().ok()?;
    Some(first..=last.min(TOKEN_MAX))
}

impl LoopValues {
    fn from_words(words: Vec<String>) -> Self {
        Self::Strings(words.into_iter().map(|word| vec![word]).collect())
    }

    /// Takes the values for the next iteration, or returns `None` if the loop is finished.
    fn pop(&mut self) -> Option<Vec<String>> {
        match self {
            Self::Strings(iterations) => iterations.pop_front(),
            Self::Numbers { next, step, last } => {
                let number = *next;
                *next = number.saturating_add(*step);
                let is_in_range = if *step < 0 {
                    number >= *last
                } else {
                    number <= *last
                };
                is_in_range.then(|| vec![number.to_string()])
            }
        }
    }
}

impl Interpreter<'_, '_> {
    /// Starts a `for` loop. `set` is the text inside the parentheses of `in (...)`.
    pub(crate) fn start_for_loop(&mut self, kind: ForKind, variable: char, set: &str, body: Node) {
        let set = self.expand_at_run_time(set);
        match kind {
            ForKind::Words | ForKind::Directories => {
                let words = self.expand_set(&set, "", kind == ForKind::Directories);
                self.push_loop(variable, LoopValues::from_words(words), body);
            }
            ForKind::Recursive(root) => {
                let words = self.expand_set_recursively(&set, &root);
                self.push_loop(variable, LoopValues::from_words(words), body);
            }
            ForKind::Numbers => {
                let numbers: Vec<i64> = set
                    .split([',', ' '])
                    .filter(|word| !word.is_empty())
                    .map(|word| word.parse().unwrap_or(0))
                    .collect();
                if let [next, step, last] = numbers[..] {
                    self.push_loop(variable, LoopValues::Numbers { next, step, last }, body);
                }
            }
            ForKind::Lines(options) => {
                self.start_line_loop(LineOptions::parse(&options), variable, set.trim(), body);
            }
        }
    }

    /// Splits a loop's set into words and prepends `prefix` to each. A word with wildcards expands
    /// to the matching files, or to the matching directories if `has_directories` is `true`.
    fn expand_set(&self, set: &str, prefix: &str, has_directories: bool) -> Vec<String> {
        let mut values = Vec::new();
        for word in words::split_keeping_quotes(&set.replace([',', ';', '=', '\n'], " ")) {
            let path = prefix.to_owned() + &word.replace('"', "");
            if !word.contains(['*', '?']) {
                values.push(if prefix.is_empty() { word } else { path });
            } else if has_directories {
                let name_start = path.rfind(['\\', '/', ':']).map_or(0, |index| index + 1);
                for entry in self.context.entries_matching(&path) {
                    if entry.is_directory() {
                        values.push(path[..name_start].to_owned() + &entry.name);
                    }
                }
            } else {
                values.extend(self.context.files_matching(&path));
            }
        }
        values
    }

    /// Implements `for /r` by expanding `set` once in `root` and once in each directory below it.
    fn expand_set_recursively(&self, set: &str, root: &str) -> Vec<String> {
        let files = self.context.files();
        let root = files.with_stored_case(&self.context.resolve(&self.expand_word(root)));

        let mut values = Vec::new();
        for path in iter::once(root.clone()).chain(files.descendants(&root)) {
            if self.can_enter(&path) {
                let prefix = files
                    .style()
                    .display(&path)
                    .trim_end_matches('\\')
                    .to_owned()
                    + "\\";
                values.extend(self.expand_set(set, &prefix, false));
            }
        }
        values
    }

    /// Starts a `for /f` loop. `set` is a string in double quotes, a command in single quotes, or
    /// an unquoted list of files. With `usebackq`, single quotes mark a string and backquotes mark
    /// a command.
    fn start_line_loop(&mut self, options: LineOptions, variable: char, set: &str, body: Node) {
        let (command_quote, string_quote) = if options.has_back_quotes {
            ('`', '\'')
        } else {
            ('\'', '"')
        };

        if let Some(text) = strip_enclosing(set, string_quote) {
            self.loop_over_lines(text, &options, variable, body);
        } else if let Some(command) = strip_enclosing(set, command_quote) {
            match parser::parse(command) {
                Ok(node) => {
                    let pipe = self.capture_output(node);
                    self.push(Task::LoopOverOutput {
                        pipe,
                        options,
                        variable,
                        body,
                    });
                }
                Err(error) => self.report_parse_error(error),
            }
        } else {
            match self.read_files(set) {
                Ok(text) => self.loop_over_lines(&text, &options, variable, body),
                Err(message) => self.fail("for", Reason::NoSuchFile, 1, &message),
            }
        }
    }

    /// Concatenates the files listed in `set`, or returns cmd's error message if one can't be read.
    fn read_files(&self, set: &str) -> Result<String, String> {
        let mut text = String::new();
        for file in words::split(set, SplitRules::BuiltIn) {
            match self.context.read(&file).map_err(wording::windows_error) {
                Ok(bytes) => text += &String::from_utf8_lossy(bytes),
                Err(wording::FILE_NOT_FOUND) => {
                    return Err(format!("The system cannot find the file {file}."));
                }
                Err(message) => return Err(message.to_owned()),
            }
        }
        Ok(text)
    }

    /// Starts a `for /f` loop over the lines of `text`, skipping lines that start with `;`.
    pub(crate) fn loop_over_lines(
        &mut self,
        text: &str,
        options: &LineOptions,
        variable: char,
        body: Node,
    ) {
        let iterations = text
            .lines()
            .skip(options.skipped)
            .filter(|line| !line.starts_with(';'))
            .filter_map(|line| options.tokenize(line))
            .collect();
        self.push_loop(variable, LoopValues::Strings(iterations), body);
    }

    fn push_loop(&mut self, variable: char, values: LoopValues, body: Node) {
        let saved_variables = self.shell.cmd.for_variables.clone();
        self.push(Task::ContinueLoop(ForLoop {
            variable,
            values,
            body,
            saved_variables,
        }));
    }

    /// Schedules a loop's next iteration, or ends the loop if it's out of values.
    pub(crate) fn next_iteration(&mut self, mut for_loop: ForLoop) {
        let Some(values) = for_loop.values.pop() else {
            self.shell.cmd.for_variables = for_loop.saved_variables;
            return;
        };
        let names = for_loop.variable..=char::MAX;
        self.shell.cmd.for_variables.extend(names.zip(values));

        let body = for_loop.body.clone();
        if let Some(text) = body.echo_text() {
            let expanded = expansion::expand_for_variables(&text, &self.shell.cmd.for_variables);
            self.echo_command(&expanded);
        }
        self.push(Task::ContinueLoop(for_loop));
        self.push(Task::Run(body));
    }
}

#[cfg(test)]
mod tests {
    use super::LineOptions;

    #[test]
    fn for_f_options_select_tokens() {
        for (options, line, expected) in [
            ("", "  one two", Some(&["one"][..])),
            ("tokens=*", "  one two", Some(&["one two"])),
            (
                "tokens=2,3* delims=,",
                "a,b,,c,d,e",
                Some(&["b", "c", "d,e"]),
            ),
            ("tokens=1-2 delims=: ", "a: b c", Some(&["a", "b"])),
            ("delims=", " a b", Some(&[" a b"])),
            ("tokens=2", "a", None),
        ] {
            let tokens = LineOptions::parse(options).tokenize(line);
            let actual: Option<Vec<&str>> = tokens
                .as_ref()
                .map(|tokens| tokens.iter().map(String::as_str).collect());
            assert_eq!(actual.as_deref(), expected, "{options}");
        }
    }
}
