//! `--output table`: each object and each list is a section, inside the section of what it is a member of
//! (`docs/reference/road-from-an-empty-account.md` 6.2).

use serde_json::Value;

use super::output::{is_scalar, names, row, word};

/// Columns of the screen. In a wider table, a section with one row has its columns below each other.
const SCREEN: usize = 80;

/// Columns that a cell needs besides its text.
const PADDING: usize = 4;

#[derive(Default)]
struct Section {
    title: String,
    depth: usize,
    head: Vec<String>,
    rows: Vec<Vec<String>>,
}

/// Returns the table for the result of an operation; nothing for an empty result.
pub(super) fn table(operation: &str, result: &Value) -> String {
    let mut sections = Vec::new();
    add(&mut sections, operation, result, 0);
    let widest = |sections: &[Section]| sections.iter().map(Section::width).max();
    if widest(&sections) > Some(SCREEN) {
        for section in sections
            .iter_mut()
            .filter(|section| section.rows.len() == 1 && !section.head.is_empty())
        {
            let pairs = std::mem::take(&mut section.head)
                .into_iter()
                .zip(section.rows.remove(0));
            section.rows = pairs.map(|(name, value)| vec![name, value]).collect();
        }
    }
    let Some(width) = widest(&sections) else {
        return String::new();
    };
    let lines = sections.iter().flat_map(|section| {
        let bars = "|".repeat(section.depth);
        section
            .lines(width - 2 * section.depth)
            .into_iter()
            .map(move |line| format!("{bars}{line}{bars}\n"))
    });
    "-".repeat(width) + "\n" + &lines.collect::<String>()
}

/// Adds the sections of a value.
fn add(sections: &mut Vec<Section>, title: &str, value: &Value, depth: usize) {
    let section = |head: &[&str], rows| Section {
        title: title.to_owned(),
        depth,
        head: head.iter().map(|name| (*name).to_owned()).collect(),
        rows,
    };
    let objects = match value {
        Value::Array(items) if items.first().is_some_and(Value::is_object) => &items[..],
        Value::Object(members) if !members.is_empty() => std::slice::from_ref(value),
        Value::Array(items) if !items.is_empty() => {
            return sections.push(section(&[], rows(items)));
        }
        Value::String(text) if !text.is_empty() => return sections.push(section(&[], Vec::new())),
        Value::Bool(true) | Value::Number(_) if *value != 0 => {
            return sections.push(section(&[], Vec::new()));
        }
        _ => return,
    };
    let (head, inner) = (names(objects, true), names(objects, false));
    // Objects with inner sections have a section each.
    for group in objects.chunks(if inner.is_empty() { objects.len() } else { 1 }) {
        sections.push(match head[..] {
            [] => section(&[], Vec::new()),
            [only] if value.is_object() => {
                section(&[], vec![vec![only.to_owned(), word(&value[only])]])
            }
            _ => section(
                &head,
                group.iter().map(|object| row(object, &head)).collect(),
            ),
        });
        inner
            .iter()
            .for_each(|name| add(sections, name, &group[0][name], depth + 1));
    }
}

/// Returns the rows of a list of scalars, or of lists.
fn rows(items: &[Value]) -> Vec<Vec<String>> {
    let of_item = |item: &Value| match item {
        Value::Array(cells) if cells.iter().all(is_scalar) => {
            vec![cells.iter().map(word).collect()]
        }
        Value::Array(lists) => rows(lists),
        scalar => vec![vec![word(scalar)]],
    };
    items
        .iter()
        .flat_map(of_item)
        .filter(|row: &Vec<String>| !row.is_empty())
        .collect()
}

fn length(text: &str) -> usize {
    text.chars().count()
}

/// Returns a text in the middle of a cell, with the bar at its end. The first cell of a line has one at its start, too.
fn centred(text: &str, width: usize, is_first: bool) -> String {
    let before = (width / 2).saturating_sub(length(text) / 2 + 1);
    cell(text, width, is_first, before)
}

fn cell(text: &str, width: usize, is_first: bool, before: usize) -> String {
    let after = width.saturating_sub(usize::from(is_first) + before + length(text) + 1);
    format!(
        "{}{}{text}{}|",
        if is_first { "|" } else { "" },
        " ".repeat(before),
        " ".repeat(after)
    )
}

impl Section {
    /// Returns the least width of each column.
    fn columns(&self) -> Vec<usize> {
        let all = || self.rows.iter().chain([&self.head]);
        let width = |index| {
            all()
                .filter_map(|row| row.get(index))
                .map(|text: &String| length(text) + PADDING)
                .max()
        };
        (0..).map_while(width).collect()
    }

    fn width(&self) -> usize {
        length(&self.title).max(self.columns().iter().sum()) + 2 + 2 * self.depth
    }

    /// Returns the widths of the columns, stretched in proportion until they fill the table.
    fn stretched(&self, width: usize) -> Vec<usize> {
        let least = self.columns();
        let factor = width as f64 / least.iter().sum::<usize>() as f64;
        let mut widths: Vec<usize> = least
            .iter()
            .map(|one| (factor * *one as f64).round_ties_even() as usize)
            .collect();
        // Rounding is wrong by half a character at most in each column.
        let sum: usize = widths.iter().sum();
        widths
            .iter_mut()
            .take(sum.saturating_sub(width))
            .for_each(|one| *one -= 1);
        widths
            .iter_mut()
            .rev()
            .take(width.saturating_sub(sum))
            .for_each(|one| *one += 1);
        widths
    }

    fn lines(&self, width: usize) -> Vec<String> {
        let (mut lines, widths) = (
            vec![centred(&self.title, width, true)],
            self.stretched(width),
        );
        let rule = |widths: &[usize]| {
            let part = |(index, width): (usize, &usize)| {
                "-".repeat(width.saturating_sub(1 + usize::from(index == 0))) + "+"
            };
            widths
                .iter()
                .enumerate()
                .map(part)
                .fold("+".to_owned(), |line, part| line + &part)
        };
        if self.rows.is_empty() {
            lines.push(rule(&[width]));
            return lines;
        }
        let line = |row: &[String], one: fn(&str, usize, bool) -> String| {
            row.iter()
                .zip(&widths)
                .enumerate()
                .map(|(index, (text, width))| one(text, *width, index == 0))
                .collect::<String>()
        };
        if !self.head.is_empty() {
            lines.extend([rule(&widths), line(&self.head, centred)]);
        }
        lines.push(rule(&widths));
        lines.extend(self.rows.iter().map(|row| {
            line(row, |text, width, is_first| {
                cell(
                    text,
                    width,
                    is_first,
                    if width >= length(text) + 3 + usize::from(is_first) {
                        2
                    } else {
                        0
                    },
                )
            })
        }));
        lines.push(rule(&widths));
        lines
    }
}
