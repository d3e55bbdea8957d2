//! Checks that every `docs/reference` citation in a comment points to an existing file and section.

use std::{collections::BTreeMap, fs, path::PathBuf};

use super::helpers::{assert_no_problems, read, root, rust_files};

/// The directory of reference docs for the real tools. Every citation starts with this path.
const REFERENCE: &str = "docs/reference/";

/// Returns the text of `line` if the whole line is a comment.
fn comment_text(line: &str) -> Option<&str> {
    let text = line.trim_start().strip_prefix("//")?;
    Some(text.trim_start_matches(['/', '!']).trim())
}

/// Returns the comments in `source` as `(starting line number, text)` pairs.
///
/// Consecutive comment lines are joined so that a citation can wrap. A trailing comment on a line
/// of code is never joined to another.
fn comments(source: &str) -> Vec<(usize, String)> {
    let mut comments: Vec<(usize, String)> = Vec::new();
    let mut in_comment = false;
    for (line_number, line) in (1..).zip(source.lines()) {
        let Some(text) = comment_text(line) else {
            if let Some((_, trailing)) = line.split_once(" // ") {
                comments.push((line_number, trailing.to_owned()));
            }
            in_comment = false;
            continue;
        };

        if in_comment {
            let (_, comment) = comments
                .last_mut()
                .expect("the previous line started a comment");
            *comment += " ";
            *comment += text;
        } else {
            comments.push((line_number, text.to_owned()));
        }
        in_comment = true;
    }
    comments
}

#[derive(Debug, PartialEq)]
struct Citation<'a> {
    /// The file's path relative to `REFERENCE`, without the `.md` extension.
    file: &'a str,
    /// The cited section, or `None` if the citation is for the whole file.
    section: Option<Section<'a>>,
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Section<'a> {
    /// A section number such as `6.4`. The last component can also be a numbered row or list item.
    Number(&'a str),
    /// The text of a heading, which is cited in double quotes.
    Heading(&'a str),
    /// A section number and the ID of a table row in that section, as in `4, user-busy`.
    Row(&'a str, &'a str),
}

/// Finds the citations in `comment`. A citation that lists several sections is split into one
/// `Citation` per section.
fn citations(comment: &str) -> Vec<Citation<'_>> {
    let mut citations = Vec::new();
    for rest in comment.split(REFERENCE).skip(1) {
        let Some((file, rest)) = rest.split_once(".md") else {
            continue;
        };
        let sections = parse_sections(rest.trim_start_matches('`'));
        if sections.is_empty() {
            citations.push(Citation {
                file,
                section: None,
            });
        }
        for section in sections {
            citations.push(Citation {
                file,
                section: Some(section),
            });
        }
    }
    citations
}

/// Parses the sections that follow a file name, such as `6.4, 7.5 and 9`, `"Data"`, or
/// `4, user-busy`. Stops at the first text that isn't a section.
fn parse_sections(mut text: &str) -> Vec<Section<'_>> {
    // The first match wins, so longer separators must come before their prefixes.
    const SEPARATORS: [&str; 9] = [
        " §",
        ", sections ",
        ", section ",
        " sections ",
        " section ",
        ", ",
        " and ",
        " to ",
        " ",
    ];

    let mut sections = Vec::new();
    while let Some(separator) = SEPARATORS
        .into_iter()
        .find(|separator| text.starts_with(separator))
    {
        let rest = &text[separator.len()..];
        let (section, length) = if let Some(number) = leading_number(rest) {
            (Section::Number(number), number.len())
        } else if let Some(heading) = leading_heading(rest) {
            // The length includes both quotation marks.
            (Section::Heading(heading), heading.len() + 2)
        } else if separator == ", "
            && let Some(Section::Number(number)) = sections.last()
            && let Some(id) = leading_row_id(rest)
        {
            (Section::Row(number, id), id.len())
        } else {
            break;
        };
        sections.push(section);
        text = skip_parenthetical(&rest[length..]);
    }
    sections
}

fn skip_parenthetical(text: &str) -> &str {
    text.strip_prefix(" (")
        .and_then(|remark| remark.split_once(')'))
        .map_or(text, |(_, after)| after)
}

/// Returns the section number at the start of `text`, without any period that follows it.
fn leading_number(text: &str) -> Option<&str> {
    let end = text
        .find(|c: char| !c.is_ascii_digit() && c != '.')
        .unwrap_or(text.len());
    let number = text[..end].trim_end_matches('.');
    number
        .starts_with(|c: char| c.is_ascii_digit())
        .then_some(number)
}

/// Returns the double-quoted heading at the start of `text`, without the quotation marks.
fn leading_heading(text: &str) -> Option<&str> {
    Some(text.strip_prefix('"')?.split_once('"')?.0)
}

/// Returns the row ID, such as `user-busy`, at the start of `text`. A word counts as an ID only if
/// punctuation or the end of the text follows it, which rules out most ordinary prose.
fn leading_row_id(text: &str) -> Option<&str> {
    let end = text
        .find(|c: char| !c.is_ascii_lowercase() && c != '-')
        .unwrap_or(text.len());
    let is_terminated = text[end..]
        .chars()
        .next()
        .is_none_or(|c| ".,:;)".contains(c));
    (end > 0 && is_terminated).then_some(&text[..end])
}

/// The parts of a reference file that a comment can cite.
#[derive(Default)]
struct Outline {
    headings: Vec<String>,
    /// The citable row IDs in each section: list item numbers and the first cell of each table row.
    /// Keyed by section number, or by heading if the section is unnumbered.
    rows: BTreeMap<String, Vec<String>>,
}

impl Outline {
    fn parse(markdown: &str) -> Self {
        let mut outline = Self::default();
        let mut section = String::new();
        let mut in_code_block = false;
        for line in markdown.lines() {
            if line.starts_with("```") {
                in_code_block = !in_code_block;
            }

            if line.starts_with('#') && !in_code_block {
                let heading = line.trim_start_matches('#').trim();
                section = leading_number(heading).unwrap_or(heading).to_owned();
                outline.headings.push(heading.to_owned());
                outline.rows.entry(section.clone()).or_default();
            } else if let Some((item, _)) = line.split_once(". ")
                && leading_number(item) == Some(item)
            {
                outline
                    .rows
                    .entry(section.clone())
                    .or_default()
                    .push(item.to_owned());
            } else if let Some((first_cell, _)) =
                line.strip_prefix('|').and_then(|row| row.split_once('|'))
            {
                let rows = outline.rows.entry(section.clone()).or_default();
                rows.extend(
                    first_cell
                        .split('`')
                        .map(|id| id.trim().to_owned())
                        .filter(|id| !id.is_empty()),
                );
            }
        }
        outline
    }

    fn contains(&self, section: Section) -> bool {
        let has_row = |section: &str, row: &str| {
            self.rows
                .get(section)
                .is_some_and(|rows| rows.iter().any(|candidate| candidate == row))
        };
        match section {
            Section::Heading(heading) => self.headings.iter().any(|candidate| candidate == heading),
            Section::Row(section, id) => has_row(section, id),
            Section::Number(number) => {
                self.rows.contains_key(number)
                    || number
                        .rsplit_once('.')
                        .is_some_and(|(section, row)| has_row(section, row))
            }
        }
    }
}

/// Returns the path and text of every file that can contain citations. The `#` comments in
/// transcripts and scripts are converted to `//` so that [`comments`] can parse them.
fn files_with_comments() -> Vec<(PathBuf, String)> {
    let mut files = Vec::new();
    for path in rust_files() {
        let text = read(&path);
        files.push((path, text));
    }
    for directory in [
        "tests/transcripts/published",
        "tests/transcripts/recorded",
        "scripts",
    ] {
        for entry in fs::read_dir(root().join(directory)).unwrap() {
            let path = entry.unwrap().path();
            if path.is_file() {
                let text = read(&path).replacen('#', "//", 1).replace("\n#", "\n//");
                files.push((path, text));
            }
        }
    }
    files
}

#[test]
fn every_cited_section_exists() {
    let mut outlines = BTreeMap::new();
    let mut problems = Vec::new();
    let mut citation_count = 0;
    for (path, source) in files_with_comments() {
        // The examples in this file cite sections that don't exist.
        if path.ends_with("tests/repository/citations.rs") {
            continue;
        }

        for (line, comment) in comments(&source) {
            for Citation { file, section } in citations(&comment) {
                citation_count += 1;
                let outline = outlines.entry(file.to_owned()).or_insert_with(|| {
                    let path = root().join(REFERENCE).join(format!("{file}.md"));
                    fs::read_to_string(path)
                        .ok()
                        .map(|markdown| Outline::parse(&markdown))
                });
                let exists = outline
                    .as_ref()
                    .is_some_and(|outline| section.is_none_or(|section| outline.contains(section)));
                if !exists {
                    let path = path.strip_prefix(root()).unwrap().display();
                    problems.push(format!(
                        "{path}:{line}: {file}.md {section:?} doesn't exist"
                    ));
                }
            }
        }
    }

    assert_no_problems(&problems);
    assert!(
        citation_count > 100,
        "found only {citation_count} citations"
    );
}

#[test]
fn parses_each_citation_form() {
    let cited_sections = |text| {
        citations(text)
            .into_iter()
            .map(|citation| citation.section)
            .collect::<Vec<_>>()
    };
    let numbers = |all: &[&'static str]| {
        all.iter()
            .map(|number| Some(Section::Number(number)))
            .collect::<Vec<_>>()
    };
    for (text, sections) in [
        ("Source: `docs/reference/cmu.md`.", vec![None]),
        ("(`docs/reference/cmu.md` 6.4)", numbers(&["6.4"])),
        (
            "(`docs/reference/cmu.md` §6.4 and 7)",
            numbers(&["6.4", "7"]),
        ),
        (
            "docs/reference/cmu.md 6.4, for two reasons",
            numbers(&["6.4"]),
        ),
        (
            "`docs/reference/cmu.md` 6.4, 7 and 9.10. 5, or 20",
            numbers(&["6.4", "7", "9.10"]),
        ),
        (
            "`docs/reference/x.md`, sections 3 to 5, and more",
            numbers(&["3", "5"]),
        ),
        (
            "`docs/reference/errors.md` 4 (lost) and 2 (codes)",
            numbers(&["4", "2"]),
        ),
        (
            "`docs/reference/x.md` 1 and `docs/reference/y.md` 2",
            numbers(&["1", "2"]),
        ),
        (
            "`docs/reference/errors.md` 4, user-busy.",
            vec![
                Some(Section::Number("4")),
                Some(Section::Row("4", "user-busy")),
            ],
        ),
        (
            "(`docs/reference/README.md`, \"Output and rules\"); \"x\"",
            vec![Some(Section::Heading("Output and rules"))],
        ),
        ("nothing of `cmu.md` 6", vec![]),
    ] {
        assert_eq!(cited_sections(text), sections, "{text}");
    }
}

#[test]
fn outline_contains_sections_rows_and_headings() {
    let outline = Outline::parse(
        "# X\n## 1. Lines\n| # | Text |\n|---|---|\n| 17 | a |\n2. b\n\
         ## 4. Ids\n| `user-busy` | b |\n```\n# 9\n```\n\
         ### 4.2 `more` `[T]`\n## Output and rules\n",
    );
    for section in ["1", "1.17", "1.2", "4", "4.2"] {
        assert!(outline.contains(Section::Number(section)), "{section}");
    }
    for section in ["2", "1.18", "4.17", "9", "4.2.1"] {
        assert!(!outline.contains(Section::Number(section)), "{section}");
    }
    assert!(outline.contains(Section::Row("4", "user-busy")));
    assert!(!outline.contains(Section::Row("1", "user-busy")));
    assert!(outline.contains(Section::Heading("Output and rules")));
    assert!(!outline.contains(Section::Heading("Words")));
}

#[test]
fn adjacent_comment_lines_are_joined() {
    let text = "//! One\n//! two.\nlet x = 1; // Three.\nlet y = 2;\n/// Four";
    let actual: Vec<_> = comments(text)
        .into_iter()
        .map(|(line, text)| format!("{line} {text}"))
        .collect();
    assert_eq!(actual, ["1 One two.", "3 Three.", "5 Four"]);
}
