//! Finds where a runbook's passwords are written.
//!
//! Masking a report can afford to hide too much, but a wrong guess here would change the runbook.
//! So a password that could be an ordinary word counts only where a password belongs.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use crate::{
    Document, Launch, Step,
    invocation::Invocation,
    placeholders::{names_secret, variables},
    secrets::{self, DISTINCT_BYTES_MIN, passwords_in},
};

/// A longer run of letters is unlikely to be a word.
const WORD_BYTES_MAX: usize = 12;
/// How much of a line to read on each side of a word, to see whether it's used as a password.
const CONTEXT_BYTES: usize = 100;
const MARKER: &str = "_the_password_";

/// The passwords in a runbook and its arguments.
#[derive(Clone, Debug, Default)]
pub(crate) struct Passwords {
    texts: BTreeSet<String>,
    /// The variables, and the numbers of the arguments, that end up being used as a password.
    variables: BTreeSet<String>,
}

impl Passwords {
    /// Finds the passwords that are evident without running anything. If `document` has
    /// corrections, its source still has the steps of the `original`.
    pub(crate) fn read(document: &Document, original: Option<&Document>, launch: &Launch) -> Self {
        let mut all = Self::default();
        let mut assignments = BTreeMap::new();
        for step in original
            .into_iter()
            .chain([document])
            .flat_map(|it| &it.steps)
        {
            all.add_step(step, &mut assignments);
        }
        all.follow_variables(assignments);
        all.add_arguments(&launch.arguments);
        let code = document.steps.iter().map(|step| step.code.as_str());
        for line in code.chain([&*document.source]).flat_map(str::lines) {
            all.add_mentions(line);
        }
        all
    }

    fn add_step(&mut self, step: &Step, assignments: &mut BTreeMap<String, Vec<String>>) {
        let asks_for_one = regex!(r"(?i)pass ?(word|phrase)").is_match(&step.text);
        for command in &step.commands {
            let mut calls = command.invocations();
            let mut parsed: Vec<_> = calls.iter().flat_map(passwords_in).collect();
            parsed.retain(|it| !it.is_empty());
            let lines = command.text.lines();
            let code: Vec<_> = lines
                .filter(|it| !it.trim_start().starts_with('#'))
                .collect();
            for call in secrets::unparsed(&code.join("\n")) {
                // Without parsing, a word can run on into an operator, as in `PASSWORD|tee`.
                let is_new = |text: &&str| !parsed.iter().any(|it| text.starts_with(it));
                passwords_in(&call)
                    .filter(is_new)
                    .for_each(|it| self.add(it));
            }
            for password in parsed {
                self.add(password);
            }
            for (name, value) in calls.iter_mut().flat_map(|it| it.assignments.drain(..)) {
                assignments.entry(name).or_default().push(value);
            }
            for found in regex!(r#"\$\{(\w+):?[-=]["']?([^{}"']+)"#).captures_iter(&command.text) {
                if names_secret(&found[1]) && is_distinct(&found[2]) {
                    self.add(&found[2]);
                }
            }
            for answer in &command.answers {
                let is_implied = answer.question.is_empty() && asks_for_one;
                if names_secret(&answer.question) || is_implied && is_distinct(&answer.text) {
                    self.add(&answer.text);
                }
            }
        }
    }

    /// Adds the values that are assigned to a variable that's used as a password.
    fn follow_variables(&mut self, mut assignments: BTreeMap<String, Vec<String>>) {
        let mut pending: Vec<_> = self.variables.iter().cloned().collect();
        let named = assignments
            .keys()
            .filter(|name| secrets::holds_password(name));
        let passed_on = named.flat_map(|name| &assignments[name]);
        pending.extend(passed_on.filter_map(|it| lone_variable(it).map(str::to_owned)));
        while let Some(name) = pending.pop() {
            for value in assignments.remove(&name).unwrap_or_default() {
                pending.extend(lone_variable(&value).map(str::to_owned));
                self.add(&value);
            }
            self.variables.insert(name);
        }
    }

    fn add_arguments(&mut self, arguments: &[String]) {
        let call = Invocation::new(arguments);
        passwords_in(&call).for_each(|it| self.add_text(it));
        let is_option =
            |name: &str| name == "-p" || name.starts_with('-') && secrets::holds_password(name);
        let options = dojo_world::option_values(arguments, is_option);
        options.for_each(|it| self.add_text(it));
        for (number, argument) in (1_usize..).zip(arguments) {
            if self.variables.contains(&number.to_string()) {
                self.add_text(argument);
            }
        }
    }

    /// Adds the passwords in a line that may be prose, a comment, or a block that doesn't run.
    fn add_mentions(&mut self, line: &str) {
        let spans = line.split('`').zip([false, true].into_iter().cycle());
        for (span, is_code) in spans {
            for call in secrets::unparsed(&span.replace("cloudhsm>", " ")) {
                for word in passwords_in(&call) {
                    let text = word.split(['\'', '"', '|', ';']).next().unwrap_or_default();
                    let text = if is_code {
                        text
                    } else {
                        text.trim_end_matches(['.', ',', ':'])
                    };
                    let is_known = text
                        .char_indices()
                        .any(|(end, c)| "&>".contains(c) && self.texts.contains(&text[..end]));
                    // In "use --password to log in," the next word isn't one.
                    if !is_known
                        && (is_distinct(text) || is_code && text.len() >= DISTINCT_BYTES_MIN)
                    {
                        self.add(text);
                    }
                }
            }
        }
    }

    /// Adds what's written where a password belongs, unless it's supplied from somewhere else.
    fn add(&mut self, text: &str) {
        if let Some(name) = lone_variable(text) {
            self.variables.insert(name.to_owned());
        } else if !regex!(
            r"^[<$%`-]|>$|\$[({]|\$[A-Z][A-Z_\d]+\b|:\$|<.*>|^\[.*\]$|^YOUR[_-]|^[*.x]*$"
        )
        .is_match(text)
        {
            self.add_text(text);
        }
    }

    /// Adds a password that is known to be literal text.
    pub(crate) fn add_text(&mut self, text: &str) {
        // Every new cluster has the password `password`.
        if !text.is_empty() && text != "password" && !text.contains("{{") && !text.contains('\n') {
            self.texts.insert(text.to_owned());
        }
    }

    /// Returns the passwords' ranges in a runbook's text, in order and without overlaps.
    pub(crate) fn find(&self, text: &str) -> Vec<Range<usize>> {
        let mut ranges = Vec::new();
        for password in &self.texts {
            let is_distinct = is_distinct(password);
            for (start, _) in text.match_indices(password.as_str()) {
                let end = start + password.len();
                let (before, after) = (&text[..start], &text[end..]);
                if is_whole(before, after) && (is_distinct || self.is_expected(before, after)) {
                    ranges.push(start..end);
                }
            }
        }
        ranges.sort_by_key(|range| (range.start, Reverse(range.end)));
        ranges.dedup_by(|later, kept| later.start < kept.end);
        ranges
    }

    /// Like [`Self::find`], for an argument or a placeholder's value.
    pub(crate) fn find_in_value(&self, value: &str) -> Vec<Range<usize>> {
        let option = regex!(r"^-[\w-]+=").find(value);
        let mut starts = [0, option.map_or(0, |it| it.end())].into_iter();
        match starts.find(|start| self.texts.contains(&value[*start..])) {
            Some(start) => std::iter::once(start..value.len()).collect(),
            None => self.find(value),
        }
    }

    /// Returns `true` if a password belongs between `before` and `after`.
    fn is_expected(&self, before: &str, after: &str) -> bool {
        let start = before.ceil_char_boundary(before.len().saturating_sub(CONTEXT_BYTES));
        let before = before[start..].replace("\\\n", " ");
        let before = before.rsplit(['\n', '`']).next().unwrap_or_default();
        let after = &after[..after.floor_char_boundary(CONTEXT_BYTES)];
        let after = after
            .split(['\n', '`', '|', ';', '&'])
            .next()
            .unwrap_or_default();

        let assigned = regex!(r#"(\w+)=["']?$"#).captures(before);
        let line = format!("{before}{MARKER}{after}").replace("cloudhsm>", " ");
        assigned.is_some_and(|it| self.variables.contains(&it[1]))
            || regex!(r"(?i)pass ?(word|phrase)[^:]*: *$").is_match(before) && after.is_empty()
            || secrets::unparsed(&line)
                .iter()
                .flat_map(passwords_in)
                .any(|it| it == MARKER)
    }
}

/// Returns the variable's name if `text` is nothing but its value.
fn lone_variable(text: &str) -> Option<&str> {
    regex!(r"^\$(\w+|\{\w+(:?[-?=][^{}]*)?\})$")
        .is_match(text)
        .then(|| variables(text).next())?
}

/// Returns `true` if `text` is unlikely to be in a runbook for any other reason.
fn is_distinct(text: &str) -> bool {
    let is_word = text.len() <= WORD_BYTES_MAX && text.chars().all(char::is_alphabetic);
    text.len() >= DISTINCT_BYTES_MIN && !is_word
}

/// Returns `false` if the text between `before` and `after` is part of a word or names a placeholder.
fn is_whole(before: &str, after: &str) -> bool {
    let is_in_word = |c: char| c.is_alphanumeric() || c == '_';
    let follows_escape = [r"\n", r"\r", " -p"].iter().any(|it| before.ends_with(it));
    let is_name = ["$", "${", "{{"].iter().any(|it| before.ends_with(it))
        || before.ends_with('<') && after.starts_with('>');
    (follows_escape || !before.ends_with(is_in_word)) && !after.starts_with(is_in_word) && !is_name
}
