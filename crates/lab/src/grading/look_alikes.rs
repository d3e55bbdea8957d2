//! Keeps a key from standing in for the one that a lesson is about just by having its label.
//!
//! In a built-in lesson, a signature matches a pattern's `label` only if it came from the key that
//! the lesson provides, or else from one that meets the lesson's first `key` condition for that
//! label.

use dojo_base::{
    console::Console,
    event::{CheckValue, EventKey, HsmChange, ToolEvent},
};
use dojo_lesson::{Fact, Lesson, WorldChange};
use dojo_world::keys;

use crate::Lab;

impl Lab {
    /// Removes the label from each event in which a look-alike was used, so that goals that name the
    /// label don't match it. Call this before another command can change the keys.
    ///
    /// A custom lesson is left alone, because it might ask the learner to replace a key.
    pub(crate) fn unlabel_look_alikes(&self, console: &mut Console) {
        let Some(lesson) = self.lesson().filter(|_| self.custom_lesson.is_none()) else {
            return;
        };
        for event in console.events_mut() {
            match event {
                ToolEvent::Changed(HsmChange::KeySigned(key), _)
                    if !is_provided(lesson, key)
                        .unwrap_or_else(|| self.is_as_asked(lesson, key)) =>
                {
                    key.label.clear();
                }
                // Exporting the learner's own key has to count against them even if the key's
                // attributes are wrong.
                ToolEvent::Changed(HsmChange::KeyWrapped(key), _)
                    if is_provided(lesson, key) == Some(false) =>
                {
                    key.label.clear();
                }
                _ => {}
            }
        }
    }

    /// Returns `true` if `key` meets the first condition that a step sets for a key with its label,
    /// or if there's no such condition.
    fn is_as_asked(&self, lesson: &Lesson, key: &EventKey) -> bool {
        let label = format!("label={}", key.label);
        let mut facts = lesson.steps.iter().flat_map(|step| step.goal.facts());
        let conditions = facts.find_map(|fact| match fact {
            Fact::KeyWith { attributes, .. } => {
                Some(keys::split_conditions(attributes)).filter(|it| it.contains(&label))
            }
            _ => None,
        });
        conditions.is_none_or(|mut conditions| {
            conditions.push(format!("check-value={}", key.check_value));
            let mut nodes = self.world().cluster.current().nodes().iter();
            nodes.any(|node| keys::has_key_with(node.hsm(), &conditions))
        })
    }
}

/// Returns whether `key` is the one that `lesson` creates with its label, or `None` if the lesson
/// doesn't create one. A restored or unwrapped copy is the same key.
fn is_provided(lesson: &Lesson, key: &EventKey) -> Option<bool> {
    let mut is_same = None;
    for change in &lesson.changes {
        if let WorldChange::CreateKey(description) = &change.action
            && let [material, label, ..] = description.split(' ').collect::<Vec<_>>()[..]
            && label == key.label
        {
            let check_value = CheckValue::from(&keys::sample_material(material)?);
            *is_same.get_or_insert(false) |= key.check_value == check_value;
        }
    }
    is_same
}
