//! Splits the user guides into sections and writes their index as Rust source.
//!
//! This file is a module of the build script, not of the library.

use std::{collections::BTreeMap, error::Error, fmt::Write, fs, path::Path};

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};

/// The pages of `docs/` that the app includes, in reading order, grouped by audience.
const AUDIENCES: [(&str, &[&str]); 4] = [
    (
        "Learners",
        &[
            "learners",
            "lessons",
            "keys",
            "looking-things-up",
            "production",
            "rehearsing",
            "saving",
        ],
    ),
    (
        "Instructors",
        &[
            "instructors",
            "grades",
            "lesson-format",
            "lesson-reference",
            "learning-platforms",
        ],
    ),
    ("Developers", &["native", "ci", "pkcs11", "stable-names"]),
    ("Operators", &["operators", "hosting"]),
];

/// Every visitor downloads the index, so it keeps only this many words of each section.
const WORDS_MAX: usize = 24;
const SUMMARY_BYTES_MAX: usize = 160;

#[derive(Default)]
struct Section {
    anchor: String,
    heading: String,
    level: u8,
    start: usize,
    end: usize,
    first_paragraph: String,
    word_counts: BTreeMap<String, u32>,
}

pub(crate) fn write_index(out_dir: &Path) -> Result<(), Box<dyn Error>> {
    let mut guides = Vec::new();
    let mut texts = String::new();
    for (audience, ids) in AUDIENCES {
        for id in ids {
            let file = format!("docs/{id}.md");
            println!("cargo::rerun-if-changed=../../{file}");
            let markdown = fs::read_to_string(&file)?;
            let sections = split(&markdown);
            if sections.first().is_none_or(|first| first.level != 1) {
                return Err(format!("{file}: the page must start with a title").into());
            }
            write!(texts, "{markdown:?},")?;
            guides.push((id, audience, sections));
        }
    }

    let all: Vec<_> = guides.iter().flat_map(|guide| &guide.2).collect();
    let rarity = rarity(&all);
    let (mut guide_rows, mut section_rows) = (String::new(), String::new());
    for (guide, (id, audience, sections)) in guides.iter().enumerate() {
        let title = &sections[0].heading;
        writeln!(
            guide_rows,
            "Guide {{ index: {guide}, id: {id:?}, title: {title:?}, audience: {audience:?} }},"
        )?;
        for section in sections {
            let Section {
                heading,
                level,
                start,
                end,
                ..
            } = section;
            let id = match level {
                1 => (*id).to_string(),
                _ => format!("{id}/{}", section.anchor),
            };
            let summary = summarize(&section.first_paragraph);
            let words = distinctive_words(section, &rarity);
            writeln!(
                section_rows,
                "GuideSection {{ guide: {guide}, id: {id:?}, heading: {heading:?}, \
                 level: {level}, summary: {summary:?}, words: {words:?}, bytes: {start}..{end} }},"
            )?;
        }
    }
    let source = format!(
        "static GUIDES: &[Guide] = &[{guide_rows}];\n\
         static SECTIONS: &[GuideSection] = &[{section_rows}];\n\
         static MARKDOWN: &[&str] = &[{texts}];\n"
    );
    Ok(fs::write(out_dir.join("guides.rs"), source)?)
}

/// Starts a section at every heading.
fn split(markdown: &str) -> Vec<Section> {
    let mut sections: Vec<Section> = Vec::new();
    let mut text = String::new();
    for (event, range) in Parser::new_ext(markdown, Options::ENABLE_TABLES).into_offset_iter() {
        if let Event::Start(Tag::Heading { level, .. }) = event {
            if let Some(previous) = sections.last_mut() {
                previous.end = range.start;
            }
            sections.push(Section {
                level: level as u8,
                start: range.start,
                end: markdown.len(),
                ..Section::default()
            });
        }
        let Some(section) = sections.last_mut() else {
            continue;
        };
        match event {
            Event::Start(Tag::Heading { .. } | Tag::Paragraph) | Event::End(TagEnd::Image) => {
                text.clear();
            }
            Event::Text(part) | Event::Code(part) => {
                for word in words(&part) {
                    *section.word_counts.entry(word).or_default() += 1;
                }
                text += &part;
            }
            Event::SoftBreak | Event::HardBreak => text.push(' '),
            Event::End(TagEnd::Heading(_)) => {
                section.anchor = anchor(&text);
                section.heading.clone_from(&text);
            }
            Event::End(TagEnd::Paragraph) if section.first_paragraph.is_empty() => {
                text.trim().clone_into(&mut section.first_paragraph);
            }
            _ => {}
        }
    }
    sections
}

/// Returns the anchor that Markdown links use for a heading, such as `add-steps`.
fn anchor(heading: &str) -> String {
    heading.to_lowercase().replace(' ', "-").replace(
        |c: char| !c.is_alphanumeric() && !matches!(c, '-' | '_'),
        "",
    )
}

fn words(text: &str) -> impl Iterator<Item = String> {
    text.split(|c: char| !c.is_ascii_alphanumeric())
        .filter(|word| (3..20).contains(&word.len()) && word.starts_with(char::is_alphabetic))
        .map(str::to_ascii_lowercase)
}

/// Returns each word's inverse document frequency.
fn rarity<'a>(sections: &[&'a Section]) -> BTreeMap<&'a str, f64> {
    let mut counts: BTreeMap<_, f64> = BTreeMap::new();
    for word in sections.iter().flat_map(|it| it.word_counts.keys()) {
        *counts.entry(word.as_str()).or_default() += 1.0;
    }
    let total: f64 = sections.iter().map(|_| 1.0).sum();
    for count in counts.values_mut() {
        *count = (total / *count).ln();
    }
    counts
}

/// Returns the words that best tell `section` apart from the others, separated by spaces.
fn distinctive_words(section: &Section, rarity: &BTreeMap<&str, f64>) -> String {
    let mut scored: Vec<_> = section
        .word_counts
        .iter()
        .map(|(word, &count)| (word, (1.0 + f64::from(count).ln()) * rarity[word.as_str()]))
        .collect();
    scored.sort_by(|a, b| b.1.total_cmp(&a.1));
    let best = scored.iter().take(WORDS_MAX).map(|(word, _)| word.as_str());
    best.collect::<Vec<_>>().join(" ")
}

/// Shortens a paragraph to the sentences that fit, or to the words that fit if no sentence does.
fn summarize(paragraph: &str) -> String {
    if paragraph.len() <= SUMMARY_BYTES_MAX {
        return match paragraph.strip_suffix(':') {
            Some(lead_in) => format!("{lead_in}."),
            None => paragraph.to_owned(),
        };
    }
    let start = &paragraph[..paragraph.floor_char_boundary(SUMMARY_BYTES_MAX)];
    match (start.rsplit_once(". "), start.rsplit_once(' ')) {
        (Some((sentences, _)), _) => format!("{sentences}."),
        (None, Some((words, _))) => format!("{}…", words.trim_end_matches(',')),
        (None, None) => format!("{start}…"),
    }
}
