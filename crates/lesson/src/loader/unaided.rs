//! Derives a lesson's unaided version from its `[unaided]` table.
//!
//! The result is an ordinary lesson with a single step, so it's saved, replayed,
//! graded, and tested like any other.

use serde::Deserialize;

use super::{
    LoadedLesson,
    fields::{StepIds, check_step_id},
    markdown::parse_paragraph,
    raw::{
        RawChange, RawCheckpoint, RawCredential, RawGoal, RawLesson, RawRoute, RawStep, Spanned,
    },
    source::Source,
};
use crate::{Goal, Inline, UNAIDED_SUFFIX};

const STEP_ID: &str = "ticket";

const INTRODUCTION: &str = "Do this job in any way you like, using the command reference and each \
    tool's help. If you ask for a hint or undo a command, this attempt counts as Completed instead \
    of Unaided.";

/// Limits on the tests, which keep a small file from expanding to gigabytes when the guided steps'
/// solutions are filled in.
const MAX_TESTS: usize = 100;
const MAX_TEST_BYTES: usize = 50_000;

/// A version of the lesson that gives the learner only a ticket.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawUnaided {
    /// The ticket. State everything that's checked and the facts that the learner needs, but no
    /// commands.
    text: Spanned<String>,
    /// The logins that the ticket gives. The guided lesson's aren't inherited.
    #[serde(default)]
    credentials: Vec<RawCredential>,
    /// A preset to start from instead of the guided lesson's. None of that lesson's changes apply.
    world: Option<Spanned<String>>,
    /// More changes to the starting state.
    #[serde(default)]
    changes: Vec<Spanned<RawChange>>,
    /// The guided steps whose goals must be met at the end.
    #[serde(default)]
    steps: Vec<Spanned<String>>,
    /// Any other goal. Set this, `steps`, or both.
    goal: Option<Spanned<RawGoal>>,
    /// For a built-in lesson, what replaces `goal` in attempts that began before a revision.
    earlier: Option<RawEarlierGoal>,
    /// Goals that are met at the start and must still be met at the end.
    #[serde(default)]
    safeguards: Vec<Spanned<RawGoal>>,
    /// Replaces the guided lesson's intended damage.
    intends: Option<Vec<Spanned<String>>>,
    /// Damage that fails the ticket even if it's repaired, such as `application pkcs11` for an
    /// outage. Editing a client's files counts only if the cluster also stops accepting the
    /// original ones.
    #[serde(default)]
    forbids: Vec<Spanned<String>>,
    /// As in a step. Here, an event's `after` must name a checkpoint.
    #[serde(default)]
    checkpoints: Vec<RawCheckpoint>,
    /// The tabs to hide, as in a step.
    #[serde(default)]
    conceals: Vec<Spanned<String>>,
    /// One or more hints. Using one forfeits Unaided.
    hints: Spanned<Vec<Spanned<String>>>,
    /// Tests that must complete the ticket. `^STEP` and `^before STEP` refer to the guided steps.
    solutions: Spanned<Vec<Spanned<Vec<String>>>>,
    /// Tests that must not complete the ticket.
    #[serde(default)]
    shortcuts: Vec<RawShortcut>,
}

/// The goal that a step or ticket had before a revision changed its starting state.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub(super) struct RawEarlierGoal {
    /// The revision that replaced this goal.
    before: u32,
    /// The goal. It can use only events that the current one uses.
    goal: Spanned<RawGoal>,
}

/// A test that must not complete the ticket.
#[derive(Deserialize)]
#[cfg_attr(any(test, feature = "schema"), derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
struct RawShortcut {
    /// The lines to enter.
    lines: Spanned<Vec<String>>,
    /// Part of the expected message.
    feedback: String,
}

impl RawUnaided {
    fn listed_steps<'a>(&self, guided: &'a [RawStep]) -> impl Iterator<Item = &'a RawStep> {
        guided.iter().filter(|step| {
            self.steps
                .iter()
                .any(|id| id.get_ref() == step.id.get_ref())
        })
    }

    /// Returns the whole goal from before the revision of the ticket or of a listed step.
    fn earlier_whole_goal(&self, guided: &[RawStep]) -> Option<RawEarlierGoal> {
        let own = self.earlier.as_ref();
        let revised =
            own.or_else(|| self.listed_steps(guided).find_map(|it| it.earlier.as_ref()))?;
        let goal = own.map(|earlier| &earlier.goal).or(self.goal.as_ref());
        Some(RawEarlierGoal {
            before: revised.before,
            goal: revised
                .goal
                .with(self.whole_goal(goal, guided, Some(revised.before))),
        })
    }

    /// Combines `goal` with the safeguards and the listed steps' goals, as they were `before` a
    /// revision or as they are now.
    fn whole_goal(
        &self,
        goal: Option<&Spanned<RawGoal>>,
        guided: &[RawStep],
        before: Option<u32>,
    ) -> RawGoal {
        let conditions = self
            .listed_steps(guided)
            .map(|step| match &step.earlier {
                Some(earlier) if before.is_some_and(|it| it <= earlier.before) => &earlier.goal,
                _ => &step.goal,
            })
            .chain(goal)
            .chain(&self.safeguards);
        RawGoal {
            all: Some(conditions.cloned().collect()),
            ..RawGoal::default()
        }
    }
}

impl Source<'_> {
    /// Compiles the unaided version of `guided`, or returns `None` if it doesn't have one.
    pub(super) fn compile_unaided(
        &self,
        mut guided: RawLesson,
        shared: &Source,
    ) -> Option<LoadedLesson> {
        let mut unaided = guided.unaided.take()?;
        if unaided.solutions.get_ref().len() + unaided.shortcuts.len() > MAX_TESTS {
            let message =
                format!("unaided: there can be at most {MAX_TESTS} solutions and shortcuts");
            self.error(unaided.solutions.span(), &message);
            return None;
        }
        let safeguards: Vec<_> = unaided
            .safeguards
            .iter()
            .filter_map(|goal| Some((STEP_ID.to_owned(), goal.get_ref().to_goal().ok()?)))
            .collect();
        let routes = unaided.shortcuts.iter().map(|shortcut| {
            shortcut.lines.with(RawRoute {
                lines: self.expand_test(&shortcut.lines, &guided.steps),
                reaches: Vec::new(),
                misses: vec![STEP_ID.to_owned()],
                says: None,
                feedback: Some(shortcut.feedback.clone()),
            })
        });
        guided
            .changes
            .retain(|change| change.get_ref().after.is_none() && change.get_ref().until.is_none());
        if let Some(world) = unaided.world.take() {
            guided.world = world;
            guided.changes.clear();
        }
        guided.changes.append(&mut unaided.changes);
        guided.intends = unaided.intends.take().or(guided.intends);
        guided.credentials = std::mem::take(&mut unaided.credentials);
        let earlier = unaided.earlier_whole_goal(&guided.steps);
        let forbidden = self.damage_patterns(&unaided.forbids, "unaided.forbids");

        let lesson = RawLesson {
            id: guided
                .id
                .with(format!("{}{UNAIDED_SUFFIX}", guided.id.get_ref())),
            title: guided
                .title
                .with(format!("{} (unaided)", guided.title.get_ref())),
            text: guided.text.with(INTRODUCTION.to_owned()),
            routes: routes.collect(),
            steps: vec![self.ticket_step(unaided, &guided.steps)?],
            // These all assume that the learner is following the guided steps.
            chooses: None,
            current_tool_version: None,
            shared: Vec::new(),
            situations: Vec::new(),
            coach: Vec::new(),
            questions: Vec::new(),
            ..guided
        };
        let mut loaded = self.compile(&lesson, shared);
        loaded.lesson.unaided = true;
        let ticket = &lesson.steps[0];
        let checkpoints = ticket.checkpoints.iter().map(|it| &it.goal);
        let earlier_goal = earlier.iter().map(|it| &it.goal);
        for goal in checkpoints.chain([&ticket.goal]).chain(earlier_goal) {
            self.add_met_messages(goal, &mut loaded.lesson.met_messages);
        }
        if let Some((earlier, step)) = earlier.zip(loaded.lesson.steps.first_mut()) {
            let step_ids: StepIds = lesson
                .progress_ids()
                .map(|id| id.get_ref().as_str())
                .collect();
            step.earlier_goal = Some(self.earlier_goal(&earlier, &step.goal, &step_ids, "unaided"));
        }
        if !forbidden.is_empty() {
            loaded.lesson.damage.get_or_insert_default().forbidden = forbidden;
        }
        loaded.step_assumptions = safeguards;
        Some(loaded)
    }

    /// Adds the messages of every part of `goal` that has `met` text.
    fn add_met_messages(&self, goal: &Spanned<RawGoal>, all: &mut Vec<(Vec<Inline>, Vec<Inline>)>) {
        let raw = goal.get_ref();
        if let Some(met) = &raw.met
            && let Ok(part) = raw.to_goal_with_messages()
            && let Some(unmet) = part.first_message()
        {
            match parse_paragraph(met) {
                Ok(met) => {
                    let pair = (unmet.to_vec(), met);
                    if !all.contains(&pair) {
                        all.push(pair);
                    }
                }
                Err(message) => self.error(goal.span(), &format!("met: {message}")),
            }
        }
        for part in raw.all.iter().chain(&raw.any).flatten() {
            self.add_met_messages(part, all);
        }
    }

    /// Compiles the `earlier` field of `table` into its revision and goal.
    pub(super) fn earlier_goal(
        &self,
        raw: &RawEarlierGoal,
        current: &Goal,
        step_ids: &StepIds,
        table: &str,
    ) -> (u32, Goal) {
        let field = format!("{table}.earlier.goal");
        let goal = self.goal(&raw.goal, step_ids, &field, RawGoal::to_goal_with_messages);
        // Only the current goal's events are watched.
        let watched = current.event_patterns();
        if !goal.event_patterns().iter().all(|it| watched.contains(it)) {
            let message = format!("{field}: every event must also be in {table}.goal");
            self.error(raw.goal.span(), &message);
        }
        (raw.before, goal)
    }

    fn ticket_step(&self, raw: RawUnaided, guided: &[RawStep]) -> Option<RawStep> {
        let step_ids: StepIds = guided
            .iter()
            .map(|step| step.id.get_ref().as_str())
            .collect();
        self.check_unique(raw.steps.iter(), "unaided.steps");
        for id in &raw.steps {
            if let Err(message) = check_step_id(id.get_ref(), &step_ids) {
                self.error(id.span(), &format!("unaided.steps: {message}"));
            }
        }
        if raw.steps.is_empty() && raw.goal.is_none() {
            self.error(raw.text.span(), r#"unaided: set "steps", "goal", or both"#);
            return None;
        }

        let mut solutions = raw
            .solutions
            .get_ref()
            .iter()
            .map(|lines| lines.with(self.expand_test(lines, guided)));
        let Some(solution) = solutions.next() else {
            let message = "unaided.solutions: the list must contain at least one solution";
            self.error(raw.solutions.span(), message);
            return None;
        };
        Some(RawStep {
            id: raw.text.with(STEP_ID.to_owned()),
            title: raw.text.with("Complete the ticket".to_owned()),
            goal: raw
                .text
                .with(raw.whole_goal(raw.goal.as_ref(), guided, None)),
            text: raw.text,
            checkpoints: raw.checkpoints,
            conceals: raw.conceals,
            hints: raw.hints,
            by_word: true,
            solution,
            alternatives: solutions.collect(),
            near_misses: Vec::new(),
            asides: Vec::new(),
            optional: false,
            stays_open: false,
            lab_only: false,
            since: None,
            earlier: None,
            irreversible: None,
            explanation: None,
            question: None,
            expect: None,
            on_failure: None,
            states: None,
        })
    }

    /// Replaces each `^STEP` and `^before STEP` with the guided steps' solutions, because the
    /// unaided version doesn't have those steps.
    fn expand_test(&self, lines: &Spanned<Vec<String>>, guided: &[RawStep]) -> Vec<String> {
        let position = |id: &str| guided.iter().position(|step| step.id.get_ref() == id);
        let mut expanded = Vec::new();
        let mut bytes = 0;
        for line in lines.get_ref() {
            let steps = if let Some(index) = line.strip_prefix("^before ").and_then(position) {
                &guided[..index]
            } else if let Some(index) = line.strip_prefix('^').and_then(position) {
                &guided[index..=index]
            } else {
                expanded.push(line.clone());
                continue;
            };
            for line in steps.iter().flat_map(|step| step.solution.get_ref()) {
                bytes += line.len() + 1;
                expanded.push(line.clone());
            }
            if bytes > MAX_TEST_BYTES {
                let limit = MAX_TEST_BYTES / 1_000;
                let message = format!("unaided: this test expands to more than {limit} KB");
                self.error(lines.span(), &message);
                break;
            }
        }
        expanded
    }
}
