//! Finds the commands that are outside code blocks: on lines of their own, in lists, and in tables.

use pulldown_cmark::{Event, Parser, Tag};

use super::{Form, Kind, STEPS_MAX, Step, prose, quoting::Scanner, shape, unread, vocabulary};

#[derive(Default)]
struct Finder<'a> {
    steps: Vec<Step>,
    scanner: Scanner,
    /// Whether the previous line was part of the last step.
    is_in_step: bool,
    previous: &'a str,
    /// The current table's column headings.
    columns: Vec<&'a str>,
}

/// Returns partial steps, in order. `masked` is `source` as the Markdown parser sees it.
pub(super) fn steps(source: &str, masked: &str) -> Vec<Step> {
    let mut blocks = Parser::new(masked)
        .into_offset_iter()
        .filter(|(event, range)| match event {
            Event::Start(Tag::CodeBlock(_) | Tag::HtmlBlock) => true,
            Event::Code(_) => source[range.clone()].contains('\n'),
            _ => false,
        })
        .map(|(_, range)| range)
        .peekable();
    let mut finder = Finder::default();
    let mut offset = 0;
    for line in source.split('\n') {
        let end = offset + line.len();
        while blocks.next_if(|block| block.end <= offset).is_some() {}
        if blocks.peek().is_some_and(|block| block.start < end) {
            finder.is_in_step = false;
        } else {
            finder.read(line, offset);
        }
        if finder.steps.len() > STEPS_MAX {
            break;
        }
        finder.previous = line.trim();
        offset = end + 1;
    }
    finder.steps
}

impl<'a> Finder<'a> {
    fn read(&mut self, line: &'a str, offset: usize) {
        let end = offset + line.trim_end().len();
        if self.is_in_step && self.extend(line, end) {
            return;
        }
        self.is_in_step = false;
        let marker = regex!(
            r"^[\s\xa0>]*(([-*+•◦▪·\x{f0b7}]|o\t|(Step )?\d[\d.]*[.):\t]|[a-z][.)])[\s\xa0]*",
            r"[\s\xa0](\[[ x]\] )?)?",
        );
        let (marker, text) = line.split_at(marker.find(line).map_or(0, |it| it.end()));
        let text = text.trim_end();
        if text.is_empty() || text.starts_with('#') {
            self.columns.clear();
            return;
        }
        if text.contains('|') && regex!(r"^[-|: ]+$").is_match(text) {
            self.columns = self.previous.split('|').collect();
            return;
        }
        let start = offset + marker.len();
        if text.starts_with('|') || !self.columns.is_empty() {
            return self.read_row(text, start, '|');
        }
        if text.contains('\t') && vocabulary::prompted(text).is_none() {
            return self.read_row(text, start, '\t');
        }
        let is_item = !marker.trim().is_empty();
        let is_mid_sentence = !is_item
            && self
                .previous
                .ends_with(|c: char| c.is_alphabetic() || c == ',');
        if text.starts_with('`') && is_mid_sentence {
            return;
        }
        let may_be_name = is_item && !marker.contains(char::is_numeric);
        self.is_in_step = self.read_candidate(text, start, may_be_name);
        if !self.is_in_step
            && let Some(label) =
                regex!(r"^[^`:]{1,80}:\** +|^(Run|Type|Enter|Execute) +").find(text)
            && !regex!(r"(?i)\b(if|note|example|e\.g|not|never|don't|usage|syntax|output|see)\b")
                .is_match(label.as_str())
            && !text.starts_with("Run `")
        {
            self.is_in_step = self.read_candidate(&text[label.end()..], start + label.end(), true);
        }
    }

    /// Adds `line` to the last step if it belongs there.
    fn extend(&mut self, line: &str, end: usize) -> bool {
        let is_open = |step: &&mut Step| step.form == Form::Unfenced && step.kind == Kind::Commands;
        let Some(step) = self.steps.last_mut().filter(is_open) else {
            return false;
        };
        let code = without_markup(line.trim());
        let belongs = self.scanner.is_in_document()
            || self.scanner.is_open() && !code.is_empty()
            || is_command(&code)
            || shape::is_option(&code)
            || unread::has_arguments(&code)
            || vocabulary::question(&code).is_some_and(|(question, _)| {
                !shape::is_sentence(question.trim_end_matches([':', '?']))
                    || question.contains("/n")
            })
            || ["y", "n", "yes", "no"].contains(&&*code)
            || vocabulary::known_command(&code).is_some() && !shape::is_sentence(&code);
        if belongs {
            self.scanner.scan(&code);
            step.code.extend(["\n", &code]);
            step.range.end = end;
        }
        belongs
    }

    fn read_row(&mut self, row: &str, mut offset: usize, separator: char) {
        let is_numbered = regex!(r"^\W*\d").is_match(row);
        let is_remedy = self
            .columns
            .iter()
            .take(2)
            .any(|heading| regex!(r"(?i)^\W*(error|symptom|problem|issue)").is_match(heading));
        let mut is_in_code = false;
        let mut previous = ' ';
        let cells = row.split(|c| {
            is_in_code ^= c == '`';
            std::mem::replace(&mut previous, c) != '\\' && c == separator && !is_in_code
        });
        for (column, cell) in cells.enumerate() {
            let heading = self.columns.get(column);
            let is_on_request = is_remedy || heading.is_some_and(|it| prose::is_on_request(it));
            // A reference table starts with the command, and a procedure starts with the task.
            let is_procedure =
                is_numbered || column > 1 && heading.is_some_and(|it| it.contains("Command"));
            // The spaces keep each offset the same.
            for part in cell.replace("\\`<br>`", "       ").split_inclusive("<br>") {
                let start = offset + part.len() - part.trim_start().len();
                if self.read_candidate(part.trim_end_matches("<br>").trim(), start, !is_procedure)
                    && let Some(step) = self.steps.last_mut()
                {
                    step.code = step.code.replace(r"\|", "|");
                    step.is_on_request = is_on_request;
                }
                offset += part.len();
            }
            offset += 1;
        }
    }

    /// Starts a step if all of `text` is a command. `may_be_name` is for places, such as bulleted
    /// lists, where writers also name commands that aren't meant to be run.
    fn read_candidate(&mut self, text: &str, start: usize, may_be_name: bool) -> bool {
        // A change plan may put a time before each command, or a remark after it.
        let time = regex!(r"^\d\d?:\d\d( [A-Z]{2,4})?[ -]+")
            .find(text)
            .map_or(0, |found| found.end());
        let text = &text[time..];
        let start = start + time;
        let names_tool =
            regex!(r"(?i)` \([^`]*\b(cmu|kmu|cloudhsm.cli|\w+_mgmt_util)\b[^`]*\)\.?$")
                .is_match(text);
        let may_be_name = may_be_name && !names_tool;
        let (text, code, form) = match regex!(r"^(`+([^`]+)`+)( \([^`]*\))?\.?$").captures(text) {
            Some(found) => (
                &text[..found[1].len()],
                found[2].trim().to_owned(),
                Form::Inline,
            ),
            None => (text, without_markup(text), Form::Unfenced),
        };
        let is_name =
            !code.contains(' ') || regex!(r"^[a-z][\w-]*( [a-z][\w-]*)*$").is_match(&code);
        let is_complete =
            regex!(r"^(sudo |cloudhsm-cli \w|aws \w+ (describe|list)-)").is_match(&code);
        let has_name_only = may_be_name && is_name && !is_complete;
        // Right after another command, a bare name is more likely to be the next one.
        let is_next = self
            .steps
            .last()
            .is_some_and(|last| start.saturating_sub(last.range.end) <= self.previous.len() + 40);
        if has_name_only && !is_next || code.contains('`') && !is_command(&code) {
            return false;
        }
        let is_marked_as_code = form == Form::Inline
            && !may_be_name
            && code.contains(' ')
            && vocabulary::known_command(&code).is_some()
            && !shape::is_sentence(&code);
        let leaves_tool = ["quit", "exit", "logout"].contains(&&*code);
        let kind = if names_tool && shape::is_synopsis(&code, "") {
            Kind::Manual
        } else if is_command(&code)
            || leaves_tool
            || is_marked_as_code
            || unread::has_arguments(&code)
        {
            Kind::Commands
        } else if names_tool
            || unread::is_capitalized(&code)
                && (shape::has_option(&code) || !regex!(r"^(User|Key|Cluster) ").is_match(&code))
            || unread::has_embedded_command(&code)
            || code.contains(" --")
                && vocabulary::known_command(&code).is_some()
                && shape::is_cloudhsm(&code)
        {
            Kind::Manual
        } else {
            return false;
        };
        self.scanner = Scanner::default();
        self.scanner.scan(&code);
        self.steps.push(Step {
            code,
            kind,
            is_guess: kind == Kind::Manual,
            form: if kind == Kind::Manual {
                Form::Unfenced
            } else {
                form
            },
            range: start..start + text.len(),
            ..Step::default()
        });
        true
    }
}

fn is_command(line: &str) -> bool {
    vocabulary::prompted(line).map_or_else(
        || shape::is_command(line),
        |it| {
            vocabulary::known_command(it.command).is_some()
                || vocabulary::resembles_command(it.command) && !shape::is_sentence(it.command)
        },
    )
}

/// Returns `text` as a browser or word processor would show it.
fn without_markup(text: &str) -> String {
    let text = regex!(r"</?(br|span|code|kbd|tt|b|i|em|strong|p|li|td|tr)( [^<>]*=[^<>]*| ?/)?>")
        .replace_all(text, "");
    super::markdown::unescape(&text)
        .replace(r"\_", "_")
        .replace('\u{a0}', " ")
        .trim()
        .to_owned()
}
