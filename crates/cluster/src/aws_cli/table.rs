//! Formats results for `--output table` (`docs/reference/cluster-setup.md` §6.2).
//!
//! Each object or list becomes a section with a title. The sections for its nested members follow
//! it, indented by one more `|` on each side.

use serde_json::Value;

use super::output::{is_scalar, nested_names, row, scalar_names, scalar_text};

/// The assumed terminal width, in columns. If a table is wider than this, its single-row sections
/// are laid out vertically.
const SCREEN_WIDTH: usize = 80;

/// The width of a cell's padding and borders, in characters.
const PADDING: usize = 4;

/// The number of spaces before the text of a left-aligned cell.
const CELL_INDENT: usize = 2;

#[derive(Default)]
struct Section {
    title: String,
    /// The nesting level, which is also the number of extra `|` characters on each side.
    depth: usize,
    headers: Vec<String>,
    rows: Vec<Vec<String>>,
}

/// Formats a result as a table with `operation` as its title. An empty result produces no output.
pub(super) fn render(operation: &str, result: &Value) -> String {
    let mut sections = Vec::new();
    add_sections(&mut sections, operation, result, 0);

    if sections
        .iter()
        .any(|section| section.width() > SCREEN_WIDTH)
    {
        for section in &mut sections {
            section.make_vertical();
        }
    }
    let Some(width) = sections.iter().map(Section::width).max() else {
        return String::new();
    };

    let mut output = "-".repeat(width) + "\n";
    for section in &sections {
        let bars = "|".repeat(section.depth);
        for line in section.lines(width - 2 * section.depth) {
            output += &format!("{bars}{line}{bars}\n");
        }
    }
    output
}

/// Appends the sections for `value` and everything nested in it.
fn add_sections(sections: &mut Vec<Section>, title: &str, value: &Value, depth: usize) {
    let section = |headers: &[&str], rows| Section {
        title: title.to_owned(),
        depth,
        headers: headers.iter().map(|name| (*name).to_owned()).collect(),
        rows,
    };
    let objects = match value {
        Value::Array(items) if items.first().is_some_and(Value::is_object) => &items[..],
        Value::Object(members) if !members.is_empty() => std::slice::from_ref(value),
        Value::Array(items) if !items.is_empty() => {
            return sections.push(section(&[], list_rows(items)));
        }
        Value::String(text) if !text.is_empty() => return sections.push(section(&[], Vec::new())),
        Value::Bool(true) | Value::Number(_) if *value != 0 => {
            return sections.push(section(&[], Vec::new()));
        }
        _ => return,
    };

    let headers = scalar_names(objects);
    let nested = nested_names(objects);
    // Flat objects share one section, with a row each. If the objects have nested members, each
    // object gets its own section so that its subsections can appear directly below it.
    let objects_per_section = if nested.is_empty() { objects.len() } else { 1 };
    for group in objects.chunks(objects_per_section) {
        sections.push(match headers[..] {
            [] => section(&[], Vec::new()),
            [name] if value.is_object() => {
                section(&[], vec![vec![name.to_owned(), scalar_text(&value[name])]])
            }
            _ => section(
                &headers,
                group.iter().map(|object| row(object, &headers)).collect(),
            ),
        });
        for name in &nested {
            add_sections(sections, name, &group[0][name], depth + 1);
        }
    }
}

/// Converts a list to rows: one for each scalar, and one for each inner list of scalars.
fn list_rows(items: &[Value]) -> Vec<Vec<String>> {
    let mut rows = Vec::new();
    for item in items {
        match item {
            Value::Array(cells) if cells.is_empty() => {}
            Value::Array(cells) if cells.iter().all(is_scalar) => {
                rows.push(cells.iter().map(scalar_text).collect());
            }
            Value::Array(lists) => rows.extend(list_rows(lists)),
            scalar => rows.push(vec![scalar_text(scalar)]),
        }
    }
    rows
}

fn text_width(text: &str) -> usize {
    text.chars().count()
}

/// Returns the number of border characters in a cell. Every cell has one on the right, and the
/// first cell of a line also has one on the left.
fn border_width(is_first: bool) -> usize {
    if is_first { 2 } else { 1 }
}

fn centered_cell(text: &str, width: usize, is_first: bool) -> String {
    let indent = (width / 2).saturating_sub(text_width(text) / 2 + 1);
    cell(text, width, is_first, indent)
}

fn left_aligned_cell(text: &str, width: usize, is_first: bool) -> String {
    let has_room = width >= CELL_INDENT + text_width(text) + border_width(is_first);
    let indent = if has_room { CELL_INDENT } else { 0 };
    cell(text, width, is_first, indent)
}

/// Formats a cell that's `width` characters wide, including its borders.
fn cell(text: &str, width: usize, is_first: bool, indent: usize) -> String {
    let left_border = if is_first { "|" } else { "" };
    let fill = width.saturating_sub(indent + text_width(text) + border_width(is_first));
    format!(
        "{left_border}{}{text}{}|",
        " ".repeat(indent),
        " ".repeat(fill)
    )
}

fn row_line(
    cells: &[String],
    widths: &[usize],
    format_cell: fn(&str, usize, bool) -> String,
) -> String {
    cells
        .iter()
        .zip(widths)
        .enumerate()
        .map(|(index, (text, width))| format_cell(text, *width, index == 0))
        .collect()
}

/// Returns a horizontal rule, such as `+----+----+`.
fn rule_line(widths: &[usize]) -> String {
    let mut line = "+".to_owned();
    for (index, width) in widths.iter().enumerate() {
        line += &"-".repeat(width.saturating_sub(border_width(index == 0)));
        line += "+";
    }
    line
}

impl Section {
    /// Transposes a section that has headers and a single row, so that each column becomes a row
    /// with its header on the left. Other sections are left unchanged.
    fn make_vertical(&mut self) {
        if self.rows.len() != 1 || self.headers.is_empty() {
            return;
        }
        let values = self.rows.remove(0);
        self.rows = std::mem::take(&mut self.headers)
            .into_iter()
            .zip(values)
            .map(|(header, value)| vec![header, value])
            .collect();
    }

    fn min_column_widths(&self) -> Vec<usize> {
        let column_width = |index: usize| {
            self.rows
                .iter()
                .chain([&self.headers])
                .filter_map(|row| row.get(index))
                .map(|text| text_width(text) + PADDING)
                .max()
        };
        (0..).map_while(column_width).collect()
    }

    /// Returns the minimum table width that fits this section, including the borders on each side.
    fn width(&self) -> usize {
        let contents = text_width(&self.title).max(self.min_column_widths().iter().sum());
        contents + 2 + 2 * self.depth
    }

    /// Returns the column widths, scaled proportionally so that they add up to `total`.
    fn column_widths(&self, total: usize) -> Vec<usize> {
        let minimums = self.min_column_widths();
        let factor = total as f64 / minimums.iter().sum::<usize>() as f64;
        let mut widths: Vec<usize> = minimums
            .iter()
            .map(|minimum| (factor * *minimum as f64).round_ties_even() as usize)
            .collect();

        // Rounding is off by at most half a character per column, so one pass corrects the total.
        let sum: usize = widths.iter().sum();
        for width in widths.iter_mut().take(sum.saturating_sub(total)) {
            *width -= 1;
        }
        for width in widths.iter_mut().rev().take(total.saturating_sub(sum)) {
            *width += 1;
        }
        widths
    }

    /// Formats the section, without the extra `|` characters that show its depth.
    fn lines(&self, width: usize) -> Vec<String> {
        let mut lines = vec![centered_cell(&self.title, width, true)];
        if self.rows.is_empty() {
            lines.push(rule_line(&[width]));
            return lines;
        }

        let widths = self.column_widths(width);
        if !self.headers.is_empty() {
            lines.push(rule_line(&widths));
            lines.push(row_line(&self.headers, &widths, centered_cell));
        }
        lines.push(rule_line(&widths));
        for row in &self.rows {
            lines.push(row_line(row, &widths, left_aligned_cell));
        }
        lines.push(rule_line(&widths));
        lines
    }
}
