//! Lists everything that an instructor changed while solving a task.
//!
//! The captured goals and the list of ungraded changes both come from this list, so a change always
//! ends up in one or the other. Sessions, logs, and counts of failed logins aren't changes.

mod account;
mod copies;
mod hsms;
mod keys;
mod machines;
mod users;

pub(super) use self::copies::{token_keys, users};
use dojo_world::World;

use super::TaskCriterion;

/// The most users and keys that a solution can change. This keeps the list of goals readable.
const MAX_CHANGES: usize = 100;

/// One difference between a task's starting state and its solution.
pub(super) struct Change {
    /// What the instructor did, such as "Deleted the user bob".
    pub description: String,
    /// The conditions that might grade the change, best first. One counts only if it's false at the
    /// start and true in the solution.
    pub goals: Vec<TaskCriterion>,
    /// The kinds of condition that grade the change if the instructor adds one by hand, along with
    /// its first value.
    pub manual: Option<(&'static [&'static str], String)>,
}

impl Change {
    fn new(description: impl Into<String>) -> Self {
        Self {
            description: description.into(),
            goals: Vec::new(),
            manual: None,
        }
    }

    fn goal(mut self, kind: &str, values: &[&str]) -> Self {
        self.goals.push(TaskCriterion::new(kind, values));
        self
    }

    fn manual_goal(mut self, kinds: &'static [&'static str], subject: &str) -> Self {
        self.manual = Some((kinds, subject.to_owned()));
        self
    }

    pub(crate) fn is_checked_by(&self, criterion: &TaskCriterion) -> bool {
        self.goals.contains(criterion)
            || self.manual.as_ref().is_some_and(|(kinds, subject)| {
                kinds.contains(&criterion.kind.as_str())
                    && criterion.values.first() == Some(subject)
            })
    }
}

/// Lists the differences between `start` and `solved`.
///
/// # Errors
/// Returns a message for the instructor if too many users and keys changed.
pub(super) fn list(start: &World, solved: &World) -> Result<Vec<Change>, String> {
    let mut changes = Vec::new();
    if has_comparable_hsms(start, solved) {
        let names = users(start.cluster.current()).changed_in(&users(solved.cluster.current()));
        let handles =
            token_keys(start.cluster.current()).changed_in(&token_keys(solved.cluster.current()));
        let count = names.len() + handles.len();
        if count > MAX_CHANGES {
            return Err(format!(
                "Your solution changes {count} users and keys, but goals can be captured for at \
                 most {MAX_CHANGES}. Make fewer changes, or add conditions from the list."
            ));
        }
        changes.extend(users::changes(start, solved, &names));
        changes.extend(hsms::changes(
            start.cluster.current(),
            solved.cluster.current(),
        ));
        changes.extend(keys::changes(start, solved, &handles));
    }
    changes.extend(hsms::in_other_clusters(start, solved));
    changes.extend(account::changes(
        &start.effective_account(),
        &solved.effective_account(),
    ));
    changes.extend(machines::changes(start, solved));
    Ok(changes)
}

/// Conditions on users and keys look at the current cluster. They say nothing useful if the
/// instructor emptied it or switched to another cluster that was there all along.
fn has_comparable_hsms(start: &World, solved: &World) -> bool {
    let id = solved.cluster.current().id();
    !solved.cluster.current().nodes().is_empty()
        && (start.cluster.current().id() == id
            || start.cluster.all().all(|cluster| cluster.id() != id))
}
