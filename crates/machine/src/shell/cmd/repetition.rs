//! Loops of cmd: over words, files, numbers and lines.

use std::collections::VecDeque;

use super::{
    Interpreter,
    grammar::{self, Node, Over},
    state::{Division, Repetition, Task, Values},
    words,
};
use crate::{
    kernel::{
        context::Launch,
        streams::{Sink, Streams},
    },
    support::wording,
};

impl Division {
    /// Reads the options of `for /f`.
    fn read(options: &str) -> Self {
        let mut division = Self {
            delimiters: " \t".to_owned(),
            tokens: vec![1],
            has_rest: false,
            skipped: 0,
            has_back_quotes: false,
        };
        // The delimiters are the last option, because a blank may be one.
        let (options, delimiters) = options
            .split_once("delims=")
            .map_or((options, None), |(one, two)| (one, Some(two)));
        if let Some(delimiters) = delimiters {
            let end = delimiters.find(" tokens=").unwrap_or(delimiters.len());
            division.delimiters = delimiters[..end].to_owned();
            division.take(&delimiters[end..]);
        }
        division.take(options);
        division
    }

    fn take(&mut self, options: &str) {
        for option in options.split_whitespace() {
            match option.split_once('=') {
                Some(("tokens", tokens)) => {
                    self.has_rest = tokens.ends_with('*');
                    self.tokens = tokens
                        .trim_end_matches('*')
                        .split(',')
                        .filter_map(numbers)
                        .flatten()
                        .collect();
                }
                Some(("skip", count)) => self.skipped = count.parse().unwrap_or(0),
                _ => self.has_back_quotes |= option.eq_ignore_ascii_case("usebackq"),
            }
        }
    }

    /// Returns the values of a line; `None` where it has none.
    fn values(&self, line: &str) -> Option<Vec<String>> {
        let is_delimiter = |c: char| self.delimiters.contains(c);
        let last = self.tokens.last().copied().unwrap_or(0);
        let (mut found, mut rest) = (Vec::new(), line.trim_start_matches(is_delimiter));
        while found.len() < last && !rest.is_empty() {
            let end = rest.find(is_delimiter).unwrap_or(rest.len());
            found.push(&rest[..end]);
            rest = rest[end..].trim_start_matches(is_delimiter);
        }
        let token = |number: &usize| {
            found
                .get(number.saturating_sub(1))
                .copied()
                .unwrap_or_default()
        };
        let mut values: Vec<String> = self.tokens.iter().map(token).map(String::from).collect();
        if self.has_rest {
            values.push(rest.into());
        }
        values
            .first()
            .is_some_and(|first| !first.is_empty())
            .then_some(values)
    }
}

/// Returns the numbers of `2` or `2-4`.
fn numbers(written: &str) -> Option<std::ops::RangeInclusive<usize>> {
    let (first, last) = written.split_once('-').unwrap_or((written, written));
    // There are no more letters than that.
    Some(first.parse().ok()?..=last.parse::<usize>().ok()?.min(31))
}

impl Interpreter<'_, '_> {
    /// Begins a loop.
    pub fn begin_loop(&mut self, over: Over, variable: char, set: &str, body: Node) {
        let set = self.replaced(set);
        match over {
            Over::Words | Over::Folders => {
                let values = self.values(&set, "", over == Over::Folders);
                self.repeat(variable, Values::Texts(values), body);
            }
            Over::Below(folder) => {
                let files = self.context.files();
                let top = files.spelled(&self.context.resolve(&self.plain(&folder)));
                let folders = [top.clone()].into_iter().chain(files.below(&top));
                let folders = folders.filter(|path| files.enter(path, &self.context.user).is_ok());
                let above = folders.map(|path| {
                    files
                        .style()
                        .display(&path)
                        .trim_end_matches('\\')
                        .to_owned()
                        + "\\"
                });
                let values = above
                    .flat_map(|above| self.values(&set, &above, false))
                    .collect();
                self.repeat(variable, Values::Texts(values), body);
            }
            Over::Numbers => {
                let numbers: Vec<i64> = set
                    .split([',', ' '])
                    .filter(|word| !word.is_empty())
                    .map(|word| word.parse().unwrap_or(0))
                    .collect();
                if let [next, step, last] = numbers[..] {
                    self.repeat(variable, Values::Numbers { next, step, last }, body);
                }
            }
            Over::Lines(options) => {
                self.begin_lines(&Division::read(&options), variable, set.trim(), body)
            }
        }
    }

    /// Returns the words of a set, each behind the folder `above`. A pattern stands for the files that match it, or
    /// for the folders.
    fn values(&self, set: &str, above: &str, has_folders: bool) -> VecDeque<Vec<String>> {
        let mut values = Vec::new();
        for word in words::written(&set.replace([',', ';', '=', '\n'], " ")) {
            let plain = above.to_owned() + &word.replace('"', "");
            match word.contains(['*', '?']) {
                true if has_folders => {
                    let above =
                        &plain[..plain.rfind(['\\', '/', ':']).map_or(0, |index| index + 1)];
                    let found = self.context.entries_matching(&plain);
                    let folders = found.into_iter().filter(|entry| entry.is_folder());
                    values.extend(folders.map(|entry| above.to_owned() + &entry.name));
                }
                true => values.extend(self.context.matching(&plain)),
                false => values.push(if above.is_empty() { word } else { plain }),
            }
        }
        values.into_iter().map(|value| vec![value]).collect()
    }

    /// Begins a loop over the lines of a text, of a command's output, or of files.
    fn begin_lines(&mut self, division: &Division, variable: char, set: &str, body: Node) {
        let quoted = |quote: char| {
            set.strip_prefix(quote)
                .and_then(|set| set.strip_suffix(quote))
        };
        let (command, text) = if division.has_back_quotes {
            (quoted('`'), quoted('\''))
        } else {
            (quoted('\''), quoted('"'))
        };
        if let Some(text) = text {
            return self.repeat_for_lines(text, division, variable, body);
        }
        if let Some(command) = command {
            return match grammar::parse(command) {
                Ok(node) => {
                    let pipe = self.context.pipes.open(Vec::new());
                    let streams = Streams {
                        output: Sink::Pipe(pipe),
                        ..self.context.streams.clone()
                    };
                    self.context.launch = Some(Launch::Programs(vec![self.part(node, streams)]));
                    self.push(Task::Lines {
                        pipe,
                        division: division.clone(),
                        variable,
                        body,
                    });
                }
                Err(problem) => self.report(problem),
            };
        }
        let mut text = String::new();
        for file in words::words(set, false) {
            match self.context.read(&file) {
                Ok(bytes) => text += &String::from_utf8_lossy(bytes),
                Err(error) => {
                    let words = match wording::windows(error) {
                        wording::NO_FILE => format!("The system cannot find the file {file}."),
                        words => words.to_owned(),
                    };
                    return self.fail("for", "no-such-file", 1, &words);
                }
            }
        }
        self.repeat_for_lines(&text, division, variable, body);
    }

    /// Begins a loop over lines.
    pub fn repeat_for_lines(
        &mut self,
        text: &str,
        division: &Division,
        variable: char,
        body: Node,
    ) {
        let lines = text
            .lines()
            .skip(division.skipped)
            .filter(|line| !line.starts_with(';'));
        let values = lines.filter_map(|line| division.values(line)).collect();
        self.repeat(variable, Values::Texts(values), body);
    }

    fn repeat(&mut self, variable: char, values: Values, body: Node) {
        let before = self.shell.cmd.letters.clone();
        self.push(Task::Repeat(Repetition {
            variable,
            values,
            body,
            before,
        }));
    }

    /// Begins the next round of a loop, or leaves it.
    pub fn next_round(&mut self, mut repetition: Repetition) {
        let values = match &mut repetition.values {
            Values::Texts(texts) => texts.pop_front(),
            Values::Numbers { next, step, last } => {
                let is_over = if *step < 0 {
                    *next < *last
                } else {
                    *next > *last
                };
                let number = *next;
                *next = next.saturating_add(*step);
                (!is_over).then(|| vec![number.to_string()])
            }
        };
        let Some(values) = values else {
            self.shell.cmd.letters = repetition.before;
            return;
        };
        self.shell
            .cmd
            .letters
            .extend((repetition.variable..=char::MAX).zip(values));
        let body = repetition.body.clone();
        if let Some(text) = body.shown() {
            self.show(&words::letters(&text, &self.shell.cmd.letters));
        }
        self.push(Task::Repeat(repetition));
        self.push(Task::Run(body));
    }
}

#[cfg(test)]
mod tests {
    use super::Division;

    #[test]
    fn lines_are_divided_as_for_does() {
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
            let values = Division::read(options).values(line);
            let values: Option<Vec<&str>> = values
                .as_ref()
                .map(|values| values.iter().map(|value| &**value).collect());
            assert_eq!(values.as_deref(), expected, "{options}");
        }
    }
}
