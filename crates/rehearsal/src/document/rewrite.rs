//! Writes corrected steps back into the Markdown, leaving the rest of it as it was.

use super::{Document, Form};

/// Wraps `code` in a fence that nothing inside it can close.
pub(crate) fn fenced(code: &str, language: &str) -> String {
    let longest = code.split(|c| c != '`').map(str::len).fold(2, usize::max);
    let fence = "`".repeat(longest + 1);
    format!("{fence}{language}\n{code}\n{fence}")
}

impl Document {
    /// Returns the source with the code of the steps at `indexes`, in ascending order, rewritten.
    pub fn rewritten(&self, indexes: impl IntoIterator<Item = usize>) -> String {
        let mut markdown = String::new();
        let mut position = 0;
        for step in indexes
            .into_iter()
            .filter_map(|index| self.steps.get(index))
        {
            let start = step.range.start.max(position);
            let margin: String = match step.form {
                Form::Absent(indent) => " ".repeat(indent),
                _ => self.source[..start]
                    .rsplit('\n')
                    .next()
                    .unwrap_or_default()
                    .chars()
                    .map(|c| if matches!(c, '>' | '\t') { c } else { ' ' })
                    .collect(),
            };
            let code = match step.form {
                Form::Fenced => fenced(&step.code, &step.language),
                Form::Indented | Form::Unfenced | Form::Script | Form::BashFile => {
                    step.code.clone()
                }
                Form::Inline if step.code.contains('`') => {
                    format!("`` {} ``", step.code.replace('\n', " ``, then run `` "))
                }
                Form::Inline => format!("`{}`", step.code.replace('\n', "`, then run `")),
                Form::Absent(_) if step.code.is_empty() => continue,
                Form::Absent(_) => format!("\n{}", fenced(&step.code, &step.language)),
            };
            markdown += &self.source[position..start];
            markdown += &code.replace('\n', &format!("\n{margin}"));
            position = step.range.end.max(start);
        }
        markdown + &self.source[position..]
    }
}
