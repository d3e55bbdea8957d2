//! Writes corrected steps back into the Markdown, leaving the rest of it as it was.

use std::collections::BTreeMap;

use super::{Document, Form, Kind, Step, normalize, script};
use crate::{Action, Plan};

/// Wraps `code` in a fence that nothing inside it can close.
pub(crate) fn fenced(code: &str, language: &str) -> String {
    let longest = code
        .split(|c| c != '`')
        .map(str::len)
        .max()
        .unwrap_or_default();
    let fence = "`".repeat(longest.max(2) + 1);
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

/// Migrates a Bash script's plan and its actions from when steps were found without the shell's
/// parser. If the steps differ now, the edits become part of the source.
pub(crate) fn regroup(plan: &mut Plan, actions: &mut BTreeMap<usize, Action>) -> Option<()> {
    let source = normalize(&plan.source);
    let is_affected = script::is_script(&source) && script::is_for_bash(&source);
    let old = script::steps(&source, false).filter(|_| is_affected)?;
    let ranges = |steps: &[Step]| -> Vec<_> { steps.iter().map(|it| it.range.clone()).collect() };
    if ranges(&old) == ranges(&script::steps(&source, true)?) {
        return None;
    }

    let mut edited = String::new();
    let mut position = 0;
    let mut spans = Vec::new();
    for step in &old {
        edited += &source[position..step.range.start];
        let correction = plan.corrections.get(&step.offset());
        let is_inert = correction.is_some_and(|it| it.kind != Kind::Commands);
        let action = actions.get(&step.offset());
        spans.push((
            edited.len(),
            action.map(|it| if is_inert { Action::Skip } else { *it }),
        ));
        edited += correction.map_or(&step.code, |it| &it.code);
        position = step.range.end;
    }
    edited += &source[position..];
    let action_of = |step: &Step| {
        let (_, action) = spans.iter().rfind(|(start, _)| *start <= step.offset())?;
        Some((step.offset(), (*action)?))
    };
    *actions = script::steps(&edited, true)?
        .iter()
        .filter_map(action_of)
        .collect();
    plan.corrections.clear();
    plan.source = edited;
    Some(())
}
