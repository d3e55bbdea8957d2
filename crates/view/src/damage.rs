//! What the coach says about damage in a guided lesson.

use dojo_lab::{
    Lab,
    course::{Achievement, drill::parse_inline},
};
use dojo_lesson::{DamageKind, Inline, ReviewCheck, ReviewStatus};
use dojo_world::{damage::Damage, review::Review};

/// The damage that a learner has done, and how to take it back.
#[derive(Clone, Debug, PartialEq)]
pub struct DamageReport {
    /// The most serious consequence, with no final period.
    pub heading: &'static str,
    /// A description of each thing that was damaged, most serious first.
    pub items: Vec<Vec<Inline>>,
    /// What the damage means for the lesson.
    pub consequence: &'static str,
    /// Whether the lesson can't be completed while the damage remains.
    pub is_dead_end: bool,
    /// How many undos it takes to get to just before the most serious damage, and the command that
    /// caused it.
    pub cause: Option<(usize, String)>,
}

/// Reports the damage that the coach may point out, or returns `None` if there isn't any.
pub fn damage_report(lab: &Lab) -> Option<DamageReport> {
    let damage = lab.announced_damage();
    let dead_end = damage.iter().find(|damage| lab.is_blocked_by(damage));
    let worst = dead_end.or(damage.first())?;
    Some(DamageReport {
        heading: dead_end.map_or("Something was damaged", |damage| heading(damage)),
        items: damage
            .iter()
            .map(|damage| parse_inline(damage.description()))
            .collect(),
        consequence: if lab.is_complete() {
            "You finished the steps, but on a real cluster you'd still have to fix this."
        } else if lab.is_held_back() {
            "You finished the steps, but the lesson isn't complete until this is undone or repaired."
        } else if dead_end.is_some() {
            "You can't complete the lesson until this is undone or repaired."
        } else {
            "You can continue, but your result will list this unless it's undone or repaired."
        },
        is_dead_end: dead_end.is_some(),
        cause: lab
            .cause_of(worst)
            .map(|(undos, command)| (undos, command.to_owned())),
    })
}

fn heading(dead_end: &Damage) -> &'static str {
    match dead_end.kind() {
        DamageKind::Cluster => "The cluster is gone",
        DamageKind::LastHsm => "The cluster has no HSMs",
        DamageKind::LastAdmin => "No one can manage this cluster",
        _ => "A key that this lesson needs is gone",
    }
}

impl DamageReport {
    /// Returns `true` if this report says something that `earlier` doesn't.
    pub fn adds_to(&self, earlier: Option<&Self>) -> bool {
        earlier.is_none_or(|earlier| {
            self.consequence != earlier.consequence
                || self.items.iter().any(|item| !earlier.items.contains(item))
        })
    }
}

/// What a finished attempt earned. Results are ordered by achievement, and then by damage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Earned {
    /// How much help the learner had.
    pub achievement: Achievement,
    /// Whether the learner finished without leaving damage.
    pub is_clean: bool,
}

impl Earned {
    /// Returns what the current attempt earned, or `None` until the lesson is complete.
    pub fn of(lab: &Lab) -> Option<Self> {
        Some(Self {
            achievement: lab.achievement()?,
            is_clean: if lab.is_exam() {
                lab.damage().is_empty()
            } else {
                lab.announced_damage().is_empty()
            },
        })
    }

    /// Returns the words that learners see, as in `Completed` or `Completed with damage`.
    pub fn label(self) -> String {
        let suffix = if self.is_clean { "" } else { " with damage" };
        format!("{}{suffix}", self.achievement.label())
    }
}

/// Names what the current attempt earned, or returns `None` until the lesson is complete.
pub fn result_label(lab: &Lab) -> Option<String> {
    Earned::of(lab).map(Earned::label)
}

/// Sums up `review` for a lesson's ending, in full sentences. It says when the cluster falls short
/// only because it isn't finished, so that it doesn't seem to contradict a clean result.
pub fn review_conclusion(lab: &Lab, review: &Review) -> String {
    let is_unfinished = |check| matches!(check, ReviewCheck::TwoZones | ReviewCheck::SecondAdmin);
    let is_expected = !review.is_ready()
        && lab.announced_damage().is_empty()
        && review.findings.iter().all(|(check, finding)| {
            finding.status != ReviewStatus::MustFix
                || (is_unfinished(*check) && !finding.needs_new_cluster)
        });
    let reason = if is_expected {
        " That's expected at this stage."
    } else {
        ""
    };
    format!("{}.{reason}", review.headline())
}
