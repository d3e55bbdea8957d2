//! Validates a deserialized lesson file and builds the [`Lesson`] and its tests.

use std::collections::BTreeSet;

use super::{
    LessonError, LineNumbers, LoadedLesson, StepTests, digest, hosts, markdown,
    raw::{
        RawAside, RawChange, RawGoal, RawKey, RawLesson, RawNote, RawShared, RawSituation, RawStep,
        Spanned,
    },
    source::Source,
};
use crate::{
    Change, ConditionalText, Document, Goal, Inline, Lesson, Note, Situation, Step, events::choices,
};

/// The valid values of a step's `conceals` field.
const CONCEALABLE_VIEWS: [&str; 3] = ["users", "audit", "picture"];

type StepIds<'a> = BTreeSet<&'a str>;

/// A coach note or a situation (a state the learner must recover from), along with its source file.
struct Entry<'a, T> {
    source: &'a Source<'a>,
    raw: &'a T,
}

/// A lesson's own situations and coach notes, merged with the shared ones that it includes.
struct Entries<'a> {
    situations: Vec<Entry<'a, RawSituation>>,
    notes: Vec<Entry<'a, RawNote>>,
}

/// The facts that a lesson's text assumes are true, from the `states` fields in the lesson file.
/// Each entry is `(ID of the step, situation, or note, assumed facts)`.
#[derive(Default)]
struct Assumptions {
    steps: Vec<(String, Goal)>,
    situations: Vec<(String, Goal)>,
    notes: Vec<(String, Goal)>,
}

impl Source<'_> {
    /// Compiles the lesson in this file. `shared_file` holds the notes and situations that any
    /// lesson can include. Errors in `shared_file` point to this lesson's `shared` list.
    pub(super) fn compile(
        &self,
        raw: &RawLesson,
        shared_file: &Source,
    ) -> Result<LoadedLesson, LessonError> {
        self.build(raw, shared_file)
            .map_err(|error| match raw.shared.first() {
                Some(first_id) if error.file != self.file => {
                    let problem =
                        "one of the listed notes or situations can't be used in this lesson";
                    self.error(
                        first_id.span(),
                        &format!("shared: {problem} ({})", error.message),
                    )
                }
                _ => error,
            })
    }

    fn build(&self, raw: &RawLesson, shared_file: &Source) -> Result<LoadedLesson, LessonError> {
        self.check_top_level_fields(raw)?;
        let shared = self.load_shared(raw, shared_file)?;
        let step_ids: StepIds = raw
            .steps
            .iter()
            .map(|step| step.id.get_ref().as_str())
            .collect();

        // The first matching situation wins. Shared ones come first because they cover problems
        // that block everything else, such as an unanswered prompt or being on the wrong machine.
        let entries = Entries {
            situations: shared_file
                .entries(&shared.situations)
                .chain(self.entries(&raw.situations))
                .collect(),
            notes: self
                .entries(&raw.coach)
                .chain(shared_file.entries(&shared.coach))
                .collect(),
        };

        let changes = try_map(&raw.changes, |change| {
            self.change(change, &step_ids, &shared.keys)
        })?;
        let steps = try_map(&raw.steps, |step| self.step(step, &step_ids))?;
        let assumptions = self.assumptions(raw, &entries, &step_ids)?;
        let lesson = self.lesson(raw, changes, steps, &entries, &step_ids)?;

        let step_tests = raw.steps.iter().map(|step| StepTests {
            alternatives: step.alternatives.clone(),
            near_misses: step.near_misses.clone(),
        });
        let Entries { situations, notes } = &entries;
        Ok(LoadedLesson {
            lesson,
            step_tests: step_tests.collect(),
            note_examples: notes
                .iter()
                .map(|note| note.raw.example.get_ref().clone())
                .collect(),
            note_counterexamples: notes.iter().map(|note| note.raw.never.clone()).collect(),
            situation_examples: situations
                .iter()
                .map(|situation| situation.raw.example.get_ref().clone())
                .collect(),
            routes: without_spans(&raw.routes),
            step_assumptions: assumptions.steps,
            situation_assumptions: assumptions.situations,
            note_assumptions: assumptions.notes,
            lines: self.line_numbers(raw, &entries),
        })
    }

    fn check_top_level_fields(&self, raw: &RawLesson) -> Result<(), LessonError> {
        for route in &raw.routes {
            if route.get_ref().lines.is_empty() {
                let message = "routes.lines: the list must contain at least one line of input";
                return Err(self.error(route.span(), message));
            }
        }
        if !hosts::HOSTS.contains(&raw.host.get_ref().as_str()) {
            let message = "host: the value must be \"linux\" or \"windows\"";
            return Err(self.error(raw.host.span(), message));
        }
        if !matches!(
            raw.client.get_ref().as_str(),
            "sdk-3" | "sdk-5" | "both" | "none"
        ) {
            let message = r#"client: the value must be "sdk-3", "sdk-5", "both", or "none""#;
            return Err(self.error(raw.client.span(), message));
        }
        if let Some(view) = &raw.shows
            && !matches!(view.get_ref().as_str(), "audit" | "picture")
        {
            let message = "shows: the value must be \"audit\" or \"picture\"";
            return Err(self.error(view.span(), message));
        }
        self.check_unique(raw.steps.iter().map(|step| &step.id), "steps.id")
    }

    /// Parses the shared file and keeps only the notes and situations that the lesson includes.
    /// They stay in the shared file's order.
    fn load_shared(&self, raw: &RawLesson, shared_file: &Source) -> Result<RawShared, LessonError> {
        let mut shared: RawShared = shared_file.deserialize(shared_file.parse()?)?;

        let situation_ids = shared
            .situations
            .iter()
            .map(|situation| situation.id.get_ref());
        let note_ids = shared.coach.iter().map(|note| note.id.get_ref());
        let available: BTreeSet<_> = situation_ids.chain(note_ids).collect();
        if let Some(id) = raw
            .shared
            .iter()
            .find(|id| !available.contains(id.get_ref()))
        {
            let message = format!(
                "shared: {} has no note or situation with the ID \"{}\"",
                shared_file.file,
                id.get_ref()
            );
            return Err(self.error(id.span(), &message));
        }

        let included = without_spans(&raw.shared);
        shared
            .situations
            .retain(|situation| included.contains(situation.id.get_ref()));
        shared
            .coach
            .retain(|note| included.contains(note.id.get_ref()));

        let situations = shared.situations.iter().chain(&raw.situations);
        self.check_unique(situations.map(|situation| &situation.id), "situations.id")?;
        let notes = shared.coach.iter().chain(&raw.coach);
        self.check_unique(notes.map(|note| &note.id), "coach.id")?;
        Ok(shared)
    }

    /// Pairs each item with this source file, so that errors can point to the item's definition.
    fn entries<'a, T>(&'a self, items: &'a [T]) -> impl Iterator<Item = Entry<'a, T>> {
        items.iter().map(|raw| Entry { source: self, raw })
    }

    fn assumptions(
        &self,
        raw: &RawLesson,
        entries: &Entries,
        step_ids: &StepIds,
    ) -> Result<Assumptions, LessonError> {
        let mut assumptions = Assumptions::default();
        for step in &raw.steps {
            if let Some(states) = &step.states {
                let goal = self.fact_only_goal(states, step_ids, "states")?;
                assumptions.steps.push((step.id.get_ref().clone(), goal));
            }
        }
        for Entry { source, raw } in &entries.situations {
            if let Some(states) = &raw.states {
                let goal = source.fact_only_goal(states, step_ids, "states")?;
                assumptions
                    .situations
                    .push((raw.id.get_ref().clone(), goal));
            }
        }
        for Entry { source, raw } in &entries.notes {
            if let Some(states) = &raw.states {
                let goal = source.fact_only_goal(states, step_ids, "states")?;
                assumptions.notes.push((raw.id.get_ref().clone(), goal));
            }
        }
        Ok(assumptions)
    }

    fn lesson(
        &self,
        raw: &RawLesson,
        changes: Vec<Change>,
        steps: Vec<Step>,
        entries: &Entries,
        step_ids: &StepIds,
    ) -> Result<Lesson, LessonError> {
        let events: Vec<_> = steps
            .iter()
            .map(|step| (&step.id, step.goal.event_patterns()))
            .collect();
        Ok(Lesson {
            goals_digest: digest(&format!("{events:?}")),
            id: self.required_text(&raw.id, "id")?,
            title: self.required_text(&raw.title, "title")?,
            summary: self.required_text(&raw.summary, "summary")?,
            minutes: raw.minutes,
            audience: self.required_text(&raw.audience, "audience")?,
            host: self.required_text(&raw.host, "host")?,
            world: raw.world.get_ref().clone(),
            client: raw.client.get_ref().clone(),
            chosen_credentials: raw
                .chooses
                .as_ref()
                .map(|choice| (choice.name.clone(), choice.password.clone())),
            changes,
            text: self.document(&raw.text, "text")?,
            featured_view: raw.shows.as_ref().map(|view| view.get_ref().clone()),
            findings: try_map(&raw.findings, |text| self.paragraph(text, "findings"))?,
            recap: try_map(&raw.recap, |text| self.paragraph(text, "recap"))?,
            symptom: self.optional_text(raw.symptom.as_ref(), "symptom")?,
            offers_review: raw.review,
            prerequisites: try_map(&raw.prerequisites, |text| {
                self.paragraph(text, "prerequisites")
            })?,
            next: raw.next.as_ref().map(|id| id.get_ref().clone()),
            steps,
            situations: try_map(&entries.situations, |entry| {
                entry.source.situation(entry.raw, &raw.steps, step_ids)
            })?,
            coach: try_map(&entries.notes, |entry| {
                entry.source.note(entry.raw, step_ids)
            })?,
        })
    }

    fn line_numbers(&self, raw: &RawLesson, entries: &Entries) -> LineNumbers {
        let line_unless_shared = |source: &Source, id: &Spanned<String>| {
            std::ptr::eq(source, self).then(|| self.line_number(id.span()))
        };
        LineNumbers {
            world: self.line_number(raw.world.span()),
            next: raw.next.as_ref().map(|id| self.line_number(id.span())),
            changes: raw
                .changes
                .iter()
                .map(|change| self.line_number(change.span()))
                .collect(),
            steps: raw
                .steps
                .iter()
                .map(|step| self.line_number(step.id.span()))
                .collect(),
            situations: entries
                .situations
                .iter()
                .map(|entry| line_unless_shared(entry.source, &entry.raw.id))
                .collect(),
            notes: entries
                .notes
                .iter()
                .map(|entry| line_unless_shared(entry.source, &entry.raw.id))
                .collect(),
            routes: raw
                .routes
                .iter()
                .map(|route| self.line_number(route.span()))
                .collect(),
        }
    }

    fn change(
        &self,
        raw: &Spanned<RawChange>,
        step_ids: &StepIds,
        keys: &[RawKey],
    ) -> Result<Change, LessonError> {
        let change = raw.get_ref();
        let error = |message: String| self.error(raw.span(), &format!("changes: {message}"));
        for (field, step) in [("after", &change.after), ("until", &change.until)] {
            if let Some(step) = step
                && !step_ids.contains(step.as_str())
            {
                return Err(error(format!(
                    "{field}: there's no step with the ID \"{step}\""
                )));
            }
        }

        Ok(Change {
            after: change.after.clone(),
            until: change.until.clone(),
            server: change.server.clone(),
            action: change.to_world_change(keys).map_err(error)?,
        })
    }

    fn step(&self, raw: &RawStep, step_ids: &StepIds) -> Result<Step, LessonError> {
        self.check_step_lists(raw)?;
        Ok(Step {
            id: self.required_text(&raw.id, "steps.id")?,
            title: self.required_text(&raw.title, "steps.title")?,
            optional: raw.optional,
            irreversible: self.optional_text(raw.irreversible.as_ref(), "steps.irreversible")?,
            text: self.document(&raw.text, "steps.text")?,
            explanation: raw
                .explanation
                .as_ref()
                .map(|text| self.document(text, "steps.explanation"))
                .transpose()?,
            expected_output: self.optional_text(raw.expect.as_ref(), "steps.expect")?,
            on_failure: raw
                .on_failure
                .as_ref()
                .map(|text| self.document(text, "steps.on_failure"))
                .transpose()?,
            lab_only: raw.lab_only,
            asides: try_map(&raw.asides, |aside| self.aside(aside, step_ids))?,
            hidden_views: without_spans(&raw.conceals),
            needs_confirmation: raw.by_word,
            hints: try_map(raw.hints.get_ref(), |text| self.hint(text))?,
            solution: raw.solution.get_ref().clone(),
            goal: self.goal(&raw.goal, step_ids, "goal", RawGoal::to_goal_with_messages)?,
        })
    }

    fn check_step_lists(&self, raw: &RawStep) -> Result<(), LessonError> {
        let solution = raw.solution.get_ref();
        if solution.is_empty() {
            let message = "solution: the list must contain at least one line of input";
            return Err(self.error(raw.solution.span(), message));
        }
        if solution.iter().any(|line| line.contains('\n')) {
            let message = "solution: a string can't contain a line break; put each line of input \
                           in a separate string";
            return Err(self.error(raw.solution.span(), message));
        }

        let mut tests = raw.alternatives.iter().chain(&raw.near_misses);
        if tests.any(Vec::is_empty) {
            let message =
                "alternatives, near_misses: each test must contain at least one line of input";
            return Err(self.error(raw.id.span(), message));
        }

        if raw.hints.get_ref().is_empty() {
            let message = "hints: the list must contain at least one hint";
            return Err(self.error(raw.hints.span(), message));
        }

        for view in &raw.conceals {
            if !CONCEALABLE_VIEWS.contains(&view.get_ref().as_str()) {
                let valid = choices(&CONCEALABLE_VIEWS);
                let message = format!("conceals: each value must be {valid}");
                return Err(self.error(view.span(), &message));
            }
        }
        Ok(())
    }

    fn aside(&self, raw: &RawAside, step_ids: &StepIds) -> Result<ConditionalText, LessonError> {
        Ok(ConditionalText {
            when: self.fact_only_goal(&raw.when, step_ids, "asides.when")?,
            text: self.document(&raw.text, "asides.text")?,
        })
    }

    fn hint(&self, text: &Spanned<String>) -> Result<ConditionalText, LessonError> {
        Ok(ConditionalText {
            // Hints in a lesson file are unconditional, and an empty `AllOf` is always met.
            when: Goal::AllOf(Vec::new()),
            text: self.document(text, "hints")?,
        })
    }

    fn situation(
        &self,
        raw: &RawSituation,
        all_steps: &[RawStep],
        step_ids: &StepIds,
    ) -> Result<Situation, LessonError> {
        for step in &raw.steps {
            let id = step.get_ref();
            if !step_ids.contains(id.as_str()) {
                let message = format!("situations.steps: there's no step with the ID \"{id}\"");
                return Err(self.error(step.span(), &message));
            }
        }

        let steps = if raw.except.is_empty() {
            without_spans(&raw.steps)
        } else {
            let excluded = without_spans(&raw.except);
            all_steps
                .iter()
                .map(|step| step.id.get_ref().clone())
                .filter(|id| !excluded.contains(id))
                .collect()
        };
        Ok(Situation {
            id: self.required_text(&raw.id, "situations.id")?,
            steps,
            when: self.fact_only_goal(&raw.when, step_ids, "situations.when")?,
            text: self.document(&raw.text, "situations.text")?,
            recovery: raw.way.clone(),
        })
    }

    fn note(&self, raw: &RawNote, step_ids: &StepIds) -> Result<Note, LessonError> {
        if raw.example.get_ref().is_empty() {
            let message = "coach.example: the list must contain at least one line of input";
            return Err(self.error(raw.example.span(), message));
        }
        Ok(Note {
            id: self.required_text(&raw.id, "coach.id")?,
            when: self.goal(&raw.when, step_ids, "coach.when", RawGoal::to_goal)?,
            text: self.document(&raw.text, "coach.text")?,
            takeaway: self.optional_text(raw.teaches.as_ref(), "coach.teaches")?,
            dead_end: raw.dead_end,
            overrides: raw.overrides,
        })
    }

    /// Converts a goal with `convert` and checks that each `after` field names an existing step.
    fn goal(
        &self,
        raw: &Spanned<RawGoal>,
        step_ids: &StepIds,
        field: &str,
        convert: fn(&RawGoal) -> Result<Goal, String>,
    ) -> Result<Goal, LessonError> {
        let goal = convert(raw.get_ref())
            .map_err(|message| self.error(raw.span(), &format!("{field}: {message}")))?;
        for pattern in goal.event_patterns() {
            if let Some(after) = &pattern.after
                && !step_ids.contains(after.as_str())
            {
                let message = format!("{field}.after: there's no step with the ID \"{after}\"");
                return Err(self.error(raw.span(), &message));
            }
        }
        Ok(goal)
    }

    fn fact_only_goal(
        &self,
        raw: &Spanned<RawGoal>,
        step_ids: &StepIds,
        field: &str,
    ) -> Result<Goal, LessonError> {
        let goal = self.goal(raw, step_ids, field, RawGoal::to_goal)?;
        if !goal.event_patterns().is_empty() {
            let message = format!("{field}: this condition can use only facts, not events");
            return Err(self.error(raw.span(), &message));
        }
        Ok(goal)
    }

    /// Trims `text`. Fails if the result is empty or has control characters other than newlines.
    fn required_text(&self, text: &Spanned<String>, field: &str) -> Result<String, LessonError> {
        let trimmed = text.get_ref().trim();
        if trimmed.is_empty() {
            let message = format!("{field}: the value can't be empty");
            return Err(self.error(text.span(), &message));
        }
        if trimmed.contains(|c: char| c.is_control() && c != '\n') {
            let message = format!("{field}: the text can't contain tabs or control characters");
            return Err(self.error(text.span(), &message));
        }
        Ok(trimmed.to_owned())
    }

    fn optional_text(
        &self,
        text: Option<&Spanned<String>>,
        field: &str,
    ) -> Result<Option<String>, LessonError> {
        text.map(|text| self.required_text(text, field)).transpose()
    }

    fn check_unique<'a>(
        &self,
        ids: impl Iterator<Item = &'a Spanned<String>>,
        field: &str,
    ) -> Result<(), LessonError> {
        let mut seen = BTreeSet::new();
        for id in ids {
            let name = id.get_ref();
            if !seen.insert(name) {
                let message = format!("{field}: the ID \"{name}\" is used more than once");
                return Err(self.error(id.span(), &message));
            }
        }
        Ok(())
    }

    fn document(&self, text: &Spanned<String>, field: &str) -> Result<Document, LessonError> {
        let trimmed = self.required_text(text, field)?;
        markdown::parse_document(&trimmed)
            .map_err(|message| self.error(text.span(), &format!("{field}: {message}")))
    }

    fn paragraph(&self, text: &Spanned<String>, field: &str) -> Result<Vec<Inline>, LessonError> {
        markdown::parse_paragraph(text.get_ref())
            .map_err(|message| self.error(text.span(), &format!("{field}: {message}")))
    }
}

fn try_map<T, U>(
    items: &[T],
    convert: impl FnMut(&T) -> Result<U, LessonError>,
) -> Result<Vec<U>, LessonError> {
    items.iter().map(convert).collect()
}

fn without_spans<T: Clone>(items: &[Spanned<T>]) -> Vec<T> {
    items.iter().map(|item| item.get_ref().clone()).collect()
}
