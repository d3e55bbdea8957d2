//! Walks a Markdown document, turning its code blocks and instructions into steps.

use std::{collections::VecDeque, mem, ops::Range};

use dojo_machine::Flavour;
use pulldown_cmark::{CodeBlockKind, Event, HeadingLevel, Parser, Tag, TagEnd};

use super::{
    Distribution, Form, Kind, Place, STEPS_MAX, Step, block, masking, prose, shape, unfenced,
};

/// What the prose has said about the blocks that follow it.
#[derive(Clone, Copy, Default)]
struct Cues {
    host: Option<Flavour>,
    distribution: Option<Distribution>,
    place: Place,
    is_on_request: bool,
}

/// The text from one heading or numbered list item to the next.
#[derive(Default)]
struct Section {
    range: Range<usize>,
    title: String,
    indent: usize,
    /// Whether the section is a step even without a code block.
    is_instruction: bool,
    level: Option<HeadingLevel>,
    has_block: bool,
    inline_commands: Vec<Step>,
}

#[derive(Default)]
struct Reader<'a> {
    source: &'a str,
    /// The line and text of each CloudHSM command that the prose only suggests.
    suggestions: Vec<(usize, String)>,
    line_starts: Vec<usize>,
    steps: Vec<Step>,
    headings: Vec<(HeadingLevel, Cues)>,
    /// Whether each open list is numbered.
    lists: Vec<bool>,
    section: Section,
    cues: Cues,
    /// The finished paragraphs since the last step.
    paragraphs: Vec<String>,
    text: String,
    language: Option<String>,
    in_code_or_heading: bool,
    /// The commands outside code blocks that the parser hasn't reached yet.
    unfenced: VecDeque<Step>,
    /// The open tab's cues, and whether a horizontal rule will close it.
    tab: Option<(Cues, bool)>,
}

/// Returns `None` as soon as there are too many steps.
pub(super) fn steps(source: &str) -> Option<Vec<Step>> {
    let mut masked = masking::without_wrappers(source);
    let unfenced = unfenced::steps(source, &masked);
    if unfenced.len() > STEPS_MAX {
        return None;
    }
    for step in &unfenced {
        masking::hide(&mut masked, step.range.clone());
    }
    read_steps(source, &masked, unfenced)
}

/// Finds the steps in the Markdown of `masked`, and puts the `unfenced` ones in order among them.
pub(crate) fn read_steps(source: &str, masked: &str, unfenced: Vec<Step>) -> Option<Vec<Step>> {
    let line_starts = [0]
        .into_iter()
        .chain(source.match_indices('\n').map(|(at, _)| at + 1));
    let mut reader = Reader {
        source,
        line_starts: line_starts.collect(),
        unfenced: unfenced.into(),
        ..Reader::default()
    };
    for (event, range) in Parser::new(masked).into_offset_iter() {
        match event {
            Event::Text(text) if *text == masked[range.clone()] => reader.read_text(range),
            event => reader.read(event, range),
        }
        // Each pending command will be searched for in the next block.
        let pending = reader.suggestions.len() + reader.section.inline_commands.len();
        if reader.steps.len().max(pending) > STEPS_MAX {
            return None;
        }
    }
    reader.read_text(source.len()..source.len());
    reader.start_section(Section::default());
    if let Some(last) = reader.steps.last_mut() {
        last.suggestions.append(&mut reader.suggestions);
    }
    (reader.steps.len() <= STEPS_MAX).then_some(reader.steps)
}

/// Decodes HTML entities. A writer uses `&nbsp;` for layout, so it becomes an ordinary space.
pub(super) fn unescape(html: &str) -> String {
    html_escape::decode_html_entities(&html.replace("&nbsp;", " ")).into_owned()
}

impl Reader<'_> {
    /// Reads literal text, and any unfenced commands up to its end.
    fn read_text(&mut self, Range { mut start, end }: Range<usize>) {
        while let Some(mut step) = self.unfenced.pop_front_if(|step| step.range.start < end) {
            self.text += &self.source[start..step.range.start.max(start)];
            start = step.range.end.clamp(start, end);
            self.end_paragraph();
            self.push_inline_commands();
            let lead = self.paragraphs.last();
            step.is_on_request |= lead.is_some_and(|it| prose::is_on_request(it));
            self.push_classified(step);
        }
        if start < end {
            self.push_text(&self.source[start..end], end);
        }
    }

    fn close_tab(&mut self) {
        if self.tab.take().is_some() {
            self.end_label();
        }
    }

    /// A label such as "On Windows:" covers one block, or shared steps after it would be skipped.
    fn end_label(&mut self) {
        let outer = self.tab.map_or(self.heading_cues(), |(cues, _)| cues);
        self.cues.host = outer.host;
        self.cues.distribution = outer.distribution;
    }

    fn read(&mut self, event: Event, range: Range<usize>) {
        let raw = &self.source[range.clone()];
        match event {
            Event::Text(text) | Event::InlineHtml(text) => self.push_text(&text, range.end),
            Event::SoftBreak | Event::HardBreak => self.text.push(' '),
            Event::Code(code) => self.read_inline_code(&code, range),
            Event::Start(Tag::CodeBlock(kind)) => {
                self.end_paragraph();
                self.in_code_or_heading = true;
                self.language = match kind {
                    CodeBlockKind::Fenced(info) => Some(info.to_string()),
                    CodeBlockKind::Indented => None,
                };
            }
            Event::End(TagEnd::CodeBlock) => {
                self.in_code_or_heading = false;
                let code = mem::take(&mut self.text);
                let language = self.language.take();
                if language.is_some() || !self.read_indented_fences(range.clone()) {
                    self.push_block(Step {
                        code,
                        form: language.as_ref().map_or(Form::Indented, |_| Form::Fenced),
                        language: language.unwrap_or_default(),
                        range,
                        ..Step::default()
                    });
                }
            }
            Event::Start(Tag::HtmlBlock) if raw.trim_start().starts_with("<pre") => {
                self.end_paragraph();
                let code = unescape(&regex!(r"</?(pre|code|b|i)\b[^<>]*>\n?").replace_all(raw, ""));
                self.push_block(Step {
                    code,
                    range,
                    ..Step::default()
                });
            }
            Event::Start(Tag::Heading { .. }) => {
                self.end_paragraph();
                self.in_code_or_heading = true;
            }
            Event::End(TagEnd::Heading(level)) => {
                self.in_code_or_heading = false;
                self.end_heading(level, range);
            }
            Event::Start(Tag::List(first)) => {
                self.end_paragraph();
                self.lists.push(first.is_some());
            }
            Event::Rule => self.close_tab(),
            Event::End(TagEnd::List(_)) => _ = self.lists.pop(),
            Event::Start(Tag::Item) if self.lists.last() == Some(&true) => self.start_item(range),
            Event::End(TagEnd::Paragraph | TagEnd::Item) => self.end_paragraph(),
            _ => {}
        }
    }

    fn push_text(&mut self, text: &str, end: usize) {
        self.text.push_str(text);
        if !self.in_code_or_heading {
            self.section.range.end = end;
        }
    }

    fn read_inline_code(&mut self, code: &str, range: Range<usize>) {
        let raw = &self.source[range.clone()];
        if raw.starts_with("```") && raw.contains('\n') && self.read_indented_fences(range.clone())
        {
            return;
        }
        if prose::introduces_command(&self.text)
            && let (kind @ Kind::Commands, is_guess) = block::classify(code, "", false)
        {
            self.section.inline_commands.push(Step {
                code: code.trim_end().to_owned(),
                kind,
                is_guess,
                is_on_request: prose::is_on_request(&self.text),
                range: range.clone(),
                form: Form::Inline,
                ..Step::default()
            });
        } else if shape::is_cloudhsm(code) && self.is_suggested(range.start) {
            self.suggestions
                .push((self.line_of(range.start), code.to_owned()));
        }
        self.push_text(&format!("`{code}`"), range.end);
    }

    /// Returns `true` for inline code that has a cue, or shares a sentence with a command that runs.
    fn is_suggested(&self, start: usize) -> bool {
        let previous = self.section.inline_commands.last();
        let gap = previous.and_then(|it| self.source.get(it.range.end..start));
        prose::suggests_command(&self.text) || gap.is_some_and(|it| !it.contains(['.', '\n']))
    }

    /// Reads fences that are indented too far for the parser, as they often are inside tabs.
    /// Returns `false` if there are none.
    fn read_indented_fences(&mut self, range: Range<usize>) -> bool {
        let raw = &self.source[range.clone()];
        let mut end = 0;
        for fence in regex!(r"(?s)```+([^\n`]*)\n(.*?\n)([ \t]*)```+").captures_iter(raw) {
            let Some(whole) = fence.get(0) else { continue };
            self.text.push_str(&raw[end..whole.start()]);
            self.end_paragraph();
            end = whole.end();
            let lines = fence[2]
                .split_inclusive('\n')
                .map(|line| line.strip_prefix(&fence[3]).unwrap_or(line));
            self.push_block(Step {
                code: lines.collect(),
                language: fence[1].to_owned(),
                range: range.start + whole.start()..range.start + end,
                ..Step::default()
            });
        }
        end > 0
    }

    fn line_of(&self, offset: usize) -> usize {
        self.line_starts.partition_point(|start| *start <= offset)
    }

    fn start_item(&mut self, range: Range<usize>) {
        let raw = &self.source[range.clone()];
        let marker = regex!(r"^\s*\d+[.)] *").find(raw).map_or(0, |it| it.end());
        let column = range.start - self.line_starts[self.line_of(range.start) - 1];
        let is_contents_link = regex!(r"^\[[^\]\n]*\]\(#").is_match(&raw[marker..]);
        if self.section.level.is_some() {
            self.section.is_instruction = false;
        }
        self.start_section(Section {
            range: range.start..range.start,
            indent: column + marker,
            is_instruction: !is_contents_link,
            ..Section::default()
        });
    }

    fn end_heading(&mut self, level: HeadingLevel, range: Range<usize>) {
        let text = mem::take(&mut self.text);
        // AWS's guides write a tab as a heading in square brackets, in the middle of a step.
        let distribution = Distribution::named(&text);
        if text.starts_with('[') && (prose::host(&text).is_some() || distribution.is_some()) {
            self.cues.host = prose::host(&text);
            self.cues.distribution = distribution;
            let is_ruled = self.source[..range.start].trim_end().ends_with("---");
            self.tab = Some((self.cues, is_ruled));
            return;
        }
        self.tab = None;
        let is_document_title = self.headings.is_empty() && self.steps.is_empty();
        let title = prose::title(&text);
        self.headings.retain(|(outer, _)| *outer < level);
        let outer = self.heading_cues();
        let cues = Cues {
            host: prose::host(&title).or(outer.host),
            distribution: distribution.or(outer.distribution),
            place: prose::place(&title).unwrap_or(outer.place),
            is_on_request: outer.is_on_request
                || (!is_document_title && prose::is_on_request(&title)),
        };
        self.headings.push((level, cues));
        if self.section.level.is_some_and(|outer| outer < level) {
            self.section.is_instruction = false;
        }
        self.start_section(Section {
            range: range.start..range.start + self.source[range].trim_end().len(),
            is_instruction: prose::is_numbered(&text) || prose::asks_for_change(&title),
            title,
            level: Some(level),
            ..Section::default()
        });
    }

    fn heading_cues(&self) -> Cues {
        self.headings.last().map_or_default(|(_, cues)| *cues)
    }

    fn end_paragraph(&mut self) {
        let text = mem::take(&mut self.text).trim().to_owned();
        if text.is_empty() {
            return;
        }
        if self.section.title.is_empty() {
            self.section.title = prose::title(&text);
        }
        if self.section.has_block
            && let Some(step) = self.steps.last_mut()
        {
            if let Some(expected) = prose::expected(&text) {
                step.expected = Some(expected.to_owned());
            }
            let answers = prose::answers(&text);
            if !answers.is_empty() && !text.ends_with(':') {
                step.prose_answers.extend(answers);
                return;
            }
        }
        if self.tab.is_some_and(|(_, is_ruled)| !is_ruled)
            && self.steps.last().is_some_and(|last| {
                (last.host, last.distribution) == (self.cues.host, self.cues.distribution)
            })
        {
            self.close_tab();
        }
        self.cues.distribution = Distribution::labeled(&text).or(self.cues.distribution);
        self.cues.host = prose::host_label(&text).or(self.cues.host);
        self.cues.place = prose::place(&text).unwrap_or(self.cues.place);
        self.paragraphs.push(text);
    }

    fn push_block(&mut self, mut step: Step) {
        let lead = self.paragraphs.last().map_or("", String::as_str);
        step.code.truncate(step.code.trim_end().len());
        step.range.end = step.range.start + self.source[step.range.clone()].trim_end().len();
        step.is_on_request = prose::is_on_request(lead);
        (step.kind, step.is_guess) =
            block::classify(&step.code, &step.language, prose::introduces_output(lead));
        if step.kind == Kind::Manual
            && let Some(prose) = self.prose_before_response(&step)
        {
            step.has_manual_change = prose::asks_for_change(prose);
            (step.kind, step.is_guess) = (Kind::Output, true);
        }

        // A command that the prose mentions before a block often introduces that block.
        for inline in mem::take(&mut self.section.inline_commands) {
            if step.kind == Kind::Commands {
                step.introductions
                    .push((self.line_of(inline.range.start), inline.code));
            } else if step.kind == Kind::Output || !step.code.contains(&inline.code) {
                self.section.inline_commands.push(inline);
            }
        }
        // A manual block shares the prose, which says what it's for.
        let paragraphs = self.paragraphs.clone();
        self.push_inline_commands();
        if step.kind == Kind::Manual || step.has_manual_change {
            self.paragraphs = paragraphs;
        }
        self.push_classified(step);
    }

    /// If `step` is data that the previous command printed, returns the text between the two.
    fn prose_before_response(&self, step: &Step) -> Option<&str> {
        let last_block = self.steps.last().filter(|_| self.section.has_block);
        let previous = self.section.inline_commands.last().or(last_block)?;
        let prose = self.source.get(previous.range.end..step.range.start)?;
        let is_data = regex!(r"^(?i:json|ya?ml)").is_match(&step.language);
        let is_file = regex!(r"\w\.(json|ya?ml|cfg|conf)\b").is_match(prose);
        (previous.kind != Kind::Manual && is_data && !is_file).then_some(prose)
    }

    fn push_inline_commands(&mut self) {
        for step in mem::take(&mut self.section.inline_commands) {
            self.push_classified(step);
        }
    }

    fn push_classified(&mut self, mut step: Step) {
        let lead = self.paragraphs.last().map_or("", String::as_str);
        let starts_on_same_line =
            regex!(r"^ *(<(pre|code)[^<>]*>)+[^<\n]").is_match(&self.source[step.range.clone()]);
        step.line = self.line_of(step.range.start)
            + usize::from(step.form == Form::Fenced && !starts_on_same_line);
        step.repeats = lead.starts_with("Repeat ");
        step.prose_answers = prose::answers(lead);
        step.has_manual_change |= step.kind == Kind::Manual
            || self
                .paragraphs
                .iter()
                .any(|text| prose::asks_for_more_than(text, &step.code));
        self.section.has_block = true;
        self.push_step(step);
    }

    fn push_step(&mut self, step: Step) {
        let title = if self.section.title.is_empty() {
            "Untitled step"
        } else {
            &self.section.title
        };
        self.steps.push(Step {
            title: title.to_owned(),
            text: mem::take(&mut self.paragraphs).join("\n"),
            host: self.cues.host,
            distribution: self.cues.distribution,
            place: self.cues.place,
            is_on_request: step.is_on_request || self.cues.is_on_request,
            section: self.section.range.start,
            suggestions: mem::take(&mut self.suggestions),
            ..step
        });
        self.end_label();
    }

    fn start_section(&mut self, next: Section) {
        self.push_inline_commands();
        if !self.section.has_block && self.section.is_instruction {
            let Range { start, end } = self.section.range;
            let end = self
                .line_starts
                .get(self.line_of(end))
                .map_or(self.source.len(), |next| next - 1);

            let has_manual_change = self
                .paragraphs
                .iter()
                .chain([&self.section.title])
                .any(|text| prose::asks_for_change(text));
            self.push_step(Step {
                line: self.line_of(start),
                range: end..end,
                form: Form::Absent(self.section.indent),
                has_manual_change,
                ..Step::default()
            });
        }
        self.paragraphs.clear();
        self.section = next;
        self.cues = self.heading_cues();
        self.tab.take_if(|(_, is_ruled)| !*is_ruled);
        self.end_label();
    }
}
