//! Builds tasks. A task is a one-step lesson whose starting state is a lab prepared by an
//! instructor.

use std::collections::BTreeSet;

use dojo_base::{saved::Value, text::escape_control};
use dojo_lab::{CustomLesson, Lab, TaskOptions, UNMET_PREFIX, course::drill::parse_inline};
use dojo_lesson::{
    Block, DamageRules, Document, DrillScoring, Goal, Lesson, Step,
    loader::markdown::{self, Parsed},
};
use dojo_world::World;
use serde::{Deserialize, Serialize};

use super::{TaskCriterion, suggest::SafeguardKind};
use crate::results::migrate;

/// The UI elements that a task can hide from learners, as `(ID, label)` pairs.
pub const HIDEABLE: [(&str, &str); 5] = [
    ("history", "Terminal history"),
    ("faults", "Faults tab"),
    ("users", "Users tab"),
    ("audit", "Audit log tab"),
    ("picture", "Cluster diagram"),
];

/// The number of leading [`HIDEABLE`] entries that a new draft hides. A task controls these entries
/// through [`TaskOptions`], and the remaining entries through its step's `hidden_views`.
const HIDDEN_BY_DEFAULT: usize = 2;

const OVERVIEW: &str = "This lab was set up for you and doesn't affect your other work.";

const MAX_TITLE_CHARS: usize = 100;
const MAX_TEXT_CHARS: usize = 10_000;

/// The contents of the task editor, which may be incomplete or invalid.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "SavedDraft", into = "SavedDraft")]
pub struct Draft {
    /// The title that learners will see, limited to 100 characters.
    pub title: String,
    /// The instructions, in the same Markdown that lessons use.
    pub text: String,
    /// The UI elements that the instructor chose to hide, as IDs from [`HIDEABLE`].
    pub hidden: Vec<String>,
    /// The conditions that must all be met to complete the task.
    pub criteria: Vec<TaskCriterion>,
    /// The exam time limit in minutes, as typed by the instructor. It might not be a valid number.
    pub minutes: String,
}

/// How adding conditions changed a [`Draft`].
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Additions {
    /// The number of new conditions that earn a point.
    pub goals: usize,
    /// The number of new conditions that are already true at the start.
    pub safeguards: usize,
    /// The number of earlier safeguards that were relaxed or removed to allow the solution.
    pub relaxed: usize,
    /// Whether any safeguards were left out because the solution doesn't meet every goal.
    pub has_withheld_safeguards: bool,
}

#[derive(Serialize, Deserialize)]
struct SavedDraft {
    title: String,
    text: String,
    /// This is missing from drafts that were saved as plain text.
    #[serde(default)]
    markdown: bool,
    hidden: Vec<String>,
    #[serde(rename = "aims")]
    criteria: Vec<TaskCriterion>,
    #[serde(default)]
    minutes: String,
}

impl From<SavedDraft> for Draft {
    fn from(saved: SavedDraft) -> Self {
        Self {
            title: saved.title,
            text: if saved.markdown {
                saved.text
            } else {
                migrate::draft_to_markdown(&saved.text)
            },
            hidden: saved.hidden,
            criteria: saved.criteria,
            minutes: saved.minutes,
        }
    }
}

impl From<Draft> for SavedDraft {
    fn from(draft: Draft) -> Self {
        Self {
            title: draft.title,
            text: draft.text,
            markdown: true,
            hidden: draft.hidden,
            criteria: draft.criteria,
            minutes: draft.minutes,
        }
    }
}

impl Default for Draft {
    fn default() -> Self {
        let hidden = HIDEABLE[..HIDDEN_BY_DEFAULT]
            .iter()
            .map(|(id, _)| (*id).to_owned())
            .collect();
        Self {
            title: String::new(),
            text: String::new(),
            hidden,
            criteria: Vec::new(),
            minutes: String::new(),
        }
    }
}

impl Draft {
    /// Returns `true` if the task hides the UI element `id`, which is an ID from [`HIDEABLE`].
    pub fn hides(&self, id: &str) -> bool {
        self.hidden.iter().any(|hidden| hidden == id)
    }

    /// Builds a task that starts from a snapshot of the lab `start`. The task includes `screens`,
    /// the saved terminal contents, unless the draft hides the terminal history.
    ///
    /// # Errors
    /// Returns a message for the instructor if the draft is incomplete or invalid.
    pub fn build_task(&self, start: &Lab, screens: Option<Value>) -> Result<CustomLesson, String> {
        self.check_instructions()?;
        self.check_goals(start)?;

        let preparation = TaskOptions {
            screens: if self.hides("history") { None } else { screens },
            allows_faults: !self.hides("faults"),
        };
        self.lesson(start)
            .and_then(|lesson| CustomLesson::new_task(lesson, start, preparation))
            .map_err(|reason| format!("Couldn't create the task: {reason}."))
    }

    /// Parses the instructions, with any tabs and control characters replaced by visible text.
    pub fn instructions(&self) -> Parsed {
        let lines: Vec<_> = self
            .text
            .lines()
            .map(|line| escape_control(&line.replace('\t', "    ")).into_owned())
            .collect();
        markdown::parse(&lines.join("\n"))
    }

    /// Validates the title and instructions.
    ///
    /// # Errors
    /// Returns a message for the instructor about the first problem.
    pub fn check_instructions(&self) -> Result<(), String> {
        if self.title.trim().is_empty() {
            return Err("Enter a title for the task.".to_owned());
        }
        if self.title.chars().count() > MAX_TITLE_CHARS {
            return Err(format!(
                "The title can't be longer than {MAX_TITLE_CHARS} characters."
            ));
        }
        if self.text.trim().is_empty() {
            return Err("Enter instructions for the task.".to_owned());
        }
        if self.text.chars().count() > MAX_TEXT_CHARS {
            return Err(format!(
                "The instructions can't be longer than {MAX_TEXT_CHARS} characters."
            ));
        }
        match self.instructions().errors.first() {
            Some(error) => Err(format!(
                "Fix line {} of the instructions: {}.",
                error.line, error.message
            )),
            None => Ok(()),
        }
    }

    /// Adds the conditions that the draft doesn't have yet. Requiring a specific password replaces
    /// the goal of giving that user any new password, so that one change isn't worth two points.
    pub fn add_criteria(&mut self, criteria: Vec<TaskCriterion>, start: &World) -> Additions {
        let before = self.criteria.clone();
        for criterion in criteria {
            if !self.criteria.contains(&criterion) {
                self.criteria.push(criterion);
            }
        }
        let replaced: Vec<_> = self
            .criteria
            .iter()
            .filter(|criterion| criterion.kind == "password")
            .filter_map(|criterion| criterion.values.first())
            .map(|name| TaskCriterion::new("new-password", &[name]))
            .collect();
        self.criteria
            .retain(|criterion| !replaced.contains(criterion));

        let added = || self.criteria.iter().filter(|it| !before.contains(it));
        let safeguards = added().filter(|it| it.is_met(start, start)).count();
        Additions {
            goals: added().count() - safeguards,
            safeguards,
            ..Additions::default()
        }
    }

    /// Adds the conditions that were captured from `solved`, and relaxes the earlier safeguards
    /// that it breaks, which would otherwise make the task impossible.
    ///
    /// Only a solution that meets every goal shows what the task can forbid. With any other, no
    /// safeguard is added, and a relaxed one keeps its earlier exceptions.
    pub fn add_captured(
        &mut self,
        criteria: Vec<TaskCriterion>,
        start: &World,
        solved: &World,
    ) -> Additions {
        let is_whole_solution = self
            .criteria
            .iter()
            .all(|it| it.is_met(start, solved) || it.is_met(start, start));
        let (mut safeguards, mut added): (Vec<_>, Vec<_>) = criteria
            .into_iter()
            .partition(|it| SafeguardKind::of(it).is_some());

        let mut relaxed = 0;
        for old in std::mem::take(&mut self.criteria) {
            let Some(kind) = SafeguardKind::of(&old).filter(|_| !old.is_met(start, solved)) else {
                self.criteria.push(old);
                continue;
            };
            relaxed += 1;
            let replacement = safeguards
                .iter()
                .find(|new| SafeguardKind::of(new) == Some(kind))
                .map(|new| {
                    if is_whole_solution {
                        new.clone()
                    } else {
                        kind.combine([&old, new])
                    }
                });
            self.criteria
                .extend(replacement.filter(|it| it.is_met(start, solved)));
        }
        // Two earlier safeguards can have the same replacement.
        let mut seen = BTreeSet::new();
        self.criteria
            .retain(|it| seen.insert((it.kind.clone(), it.values.clone())));

        if is_whole_solution {
            added.append(&mut safeguards);
        }
        let is_missing = |new: &TaskCriterion| {
            let mut kinds = self.criteria.iter().map(SafeguardKind::of);
            !kinds.any(|kind| kind == SafeguardKind::of(new))
        };
        Additions {
            relaxed,
            has_withheld_safeguards: safeguards.iter().any(is_missing),
            ..self.add_criteria(added, start)
        }
    }

    /// Checks that the goal conditions give learners something to do in the lab `start`.
    ///
    /// # Errors
    /// Returns a message for the instructor if they don't.
    pub fn check_goals(&self, start: &Lab) -> Result<(), String> {
        if self.criteria.is_empty() {
            return Err("Add at least one goal condition.".to_owned());
        }
        let start = start.world();
        if self
            .criteria
            .iter()
            .all(|criterion| criterion.is_met(start, start))
        {
            return Err(
                "Every goal condition is already true at the start, so learners would have \
                 nothing to do."
                    .to_owned(),
            );
        }
        Ok(())
    }

    fn lesson(&self, start: &Lab) -> Result<Lesson, String> {
        let mut goals = Vec::new();
        let mut damage: Option<DamageRules> = None;
        for criterion in &self.criteria {
            let goal = criterion.goal(start.world())?;
            if let Some(intended) = criterion.intended_damage() {
                damage.get_or_insert_default().intended.extend(intended);
                continue;
            }
            let message = parse_inline(&format!("{UNMET_PREFIX}{}", criterion.sentence()));
            goals.push(Goal::WithMessage(Box::new(goal), message));
        }

        let step = Step {
            id: "task".to_owned(),
            title: "Complete the task".to_owned(),
            optional: false,
            irreversible: None,
            text: self.instructions().document,
            explanation: None,
            question: None,
            earlier_goal: None,
            expected_output: None,
            on_failure: None,
            checkpoints: Vec::new(),
            stays_open: false,
            lab_only: false,
            since: None,
            asides: Vec::new(),
            hidden_views: HIDEABLE[HIDDEN_BY_DEFAULT..]
                .iter()
                .filter(|(id, _)| self.hides(id))
                .map(|(id, _)| (*id).to_owned())
                .collect(),
            needs_confirmation: true,
            hints: Vec::new(),
            solution: Vec::new(),
            goal: Goal::AllOf(goals),
        };

        Ok(Lesson {
            met_messages: Vec::new(),
            id: "task".to_owned(),
            title: escape_control(self.title.trim()).into_owned(),
            summary: String::new(),
            minutes: 0,
            audience: String::new(),
            host: start.start().flavour.id().to_owned(),
            world: start.start().preset.id().to_owned(),
            client: "both".to_owned(),
            chosen_credentials: None,
            changes: Vec::new(),
            text: Document(vec![Block::Paragraph(parse_inline(OVERVIEW))]),
            featured_view: None,
            findings: Vec::new(),
            scoring: DrillScoring::default(),
            diagnosis: Vec::new(),
            questions: Vec::new(),
            unaided: false,
            recap: Vec::new(),
            symptom: None,
            offers_review: false,
            prerequisites: Vec::new(),
            next: None,
            current_tool_version: None,
            credentials: Vec::new(),
            steps: vec![step],
            goals_digest: String::new(),
            indexed_events: None,
            final_checks: Vec::new(),
            revision: 0,
            situations: Vec::new(),
            coach: Vec::new(),
            damage,
        })
    }
}
