//! Updates a plan that an earlier release saved, which split the runbook into different steps.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

use crate::{
    Action, Kind, Plan, Step,
    document::{Form, markdown, masking, normalize, script},
};

impl Plan {
    /// Returns the actions by [`Step::offset`], for a plan from the first release that had
    /// rehearsals. Returns `None` if there are too many for that release to have written them.
    pub fn original_actions(&self) -> Option<BTreeMap<usize, Action>> {
        let offsets = original_offsets(&normalize(&self.source));
        let actions = self.actions.iter().copied();
        (actions.len() <= offsets.len()).then(|| offsets.into_iter().zip(actions).collect())
    }

    /// Updates a plan and its actions that were saved without a [`Launch`](crate::Launch). If a Bash
    /// script has other steps than it did then, the edits become part of the source.
    pub fn regroup(&mut self, actions: &mut BTreeMap<usize, Action>) {
        if let Some((source, moved)) = regrouped(self, actions) {
            self.corrections.clear();
            self.source = source;
            *actions = moved;
        }
    }
}

/// Returns each step's offset according to the first release that had rehearsals. It read only
/// Markdown, and only the commands in code blocks or after "Run." It dropped an inline command if a
/// block followed in the same section.
fn original_offsets(source: &str) -> Vec<usize> {
    let masked = masking::without_wrappers(source);
    let steps = markdown::read_steps(source, &masked, Vec::new()).unwrap_or_default();
    let mut has_later_block = BTreeSet::new();
    let mut offsets = Vec::new();
    for step in steps.iter().rev() {
        if step.form != Form::Inline {
            has_later_block.insert(step.section);
        } else if has_later_block.contains(&step.section) {
            continue;
        }
        offsets.push(step.offset());
    }
    offsets.reverse();
    offsets
}

/// Returns the edited source and its actions, or `None` if the plan's steps haven't changed.
fn regrouped(
    plan: &Plan,
    actions: &BTreeMap<usize, Action>,
) -> Option<(String, BTreeMap<usize, Action>)> {
    let source = normalize(&plan.source);
    if !script::is_script(&source) || !script::is_for_bash(&source) {
        return None;
    }
    // Earlier releases found the steps without the shell's parser.
    let old = script::read_steps(&source, false)?;
    let old: Vec<_> = old.into_iter().map(|step| step.range).collect();
    if script::steps(&source)?.iter().map(|it| &it.range).eq(&old) {
        return None;
    }

    let mut edited = String::new();
    let mut position = 0;
    let mut spans = Vec::new();
    for Range { start, end } in old {
        edited += &source[position..start];
        let correction = plan.corrections.get(&start);
        let is_inert = correction.is_some_and(|it| it.kind != Kind::Commands);
        let action = actions.get(&start);
        spans.push((
            edited.len(),
            action.map(|it| if is_inert { Action::Skip } else { *it }),
        ));
        edited += correction.map_or(&source[start..end], |it| &it.code);
        position = end;
    }
    edited += &source[position..];
    let action_of = |step: &Step| {
        let (_, action) = spans.iter().rfind(|(start, _)| *start <= step.offset())?;
        Some((step.offset(), (*action)?))
    };
    let actions = script::steps(&edited)?
        .iter()
        .filter_map(action_of)
        .collect();
    Some((edited, actions))
}
