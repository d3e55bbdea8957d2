//! Judges the learner's work beyond a step's goal: what it damaged, and how much credit it earns.

pub(crate) mod damage;
mod drill_goals;
mod look_alikes;
mod running_lines;
mod scenario_exam;
pub(crate) mod task_goals;
mod ticket_goals;
