//! Validates a deserialized lesson file and builds the [`Lesson`] and its tests.
//!
//! Problems are reported to the [`Source`], and compilation continues. The result is a usable
//! lesson only if there were no errors.

use std::collections::BTreeSet;

use super::{
    Condition, LineNumbers, LoadedLesson, StepTests,
    fields::{StepIds, check_step_id, conditions},
    hosts,
    raw::{
        RawAside, RawChange, RawCheckpoint, RawCredential, RawGoal, RawKey, RawLesson, RawNote,
        RawShared, RawSituation, RawStep, Spanned,
    },
    source::{STAND_IN, Source},
};
use crate::{
    Change, Checkpoint, ConditionalText, DamagePattern, DamageRules, DrillScoring, Goal, Lesson,
    LessonCredential, Note, Situation, Step, did_you_mean, migrate,
};

/// The valid values of a step's `conceals` field.
const CONCEALABLE_VIEWS: [&str; 4] = ["users", "keys", "audit", "picture"];

/// The valid values of a credential's `role` field.
const ROLES: [&str; 6] = ["CO", "PCO", "PRECO", "CU", "admin", "crypto-user"];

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

impl Source<'_> {
    /// Compiles the lesson in this file. `shared_file` holds the notes and situations that any
    /// lesson can include. Errors in `shared_file` point to this lesson's `shared` list.
    pub(super) fn compile(&self, raw: &RawLesson, shared_file: &Source) -> LoadedLesson {
        let loaded = self.build(raw, shared_file);
        let span = raw.shared.first().map_or(0..0, |first_id| first_id.span());
        for error in shared_file.errors.take() {
            let problem = "one of the listed notes or situations can't be used in this lesson";
            let message = format!("shared: {problem} ({})", error.message);
            self.error(span.clone(), &message);
            shared_file.forwarded.borrow_mut().push(error);
        }
        loaded
    }

    fn build(&self, raw: &RawLesson, shared_file: &Source) -> LoadedLesson {
        self.check_top_level_fields(raw);
        self.warn_about_unused_fields(raw);
        let shared = self.load_shared(raw, shared_file);
        let step_ids: StepIds = raw.progress_ids().map(|id| id.get_ref().as_str()).collect();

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

        // Only a step can trigger a change.
        let triggers: StepIds = raw
            .steps
            .iter()
            .map(|step| step.id.get_ref().as_str())
            .collect();
        let changes: Vec<_> = raw
            .changes
            .iter()
            .map(|change| self.change(change, &triggers, &shared.keys))
            .collect();
        // A change can depend on earlier ones, so drop everything after an invalid one.
        let changes = changes.into_iter().map_while(|change| change).collect();

        let step_tests = raw.steps.iter().map(|step| StepTests {
            alternatives: without_spans(&step.alternatives),
            near_misses: without_spans(&step.near_misses),
        });
        let Entries { situations, notes } = &entries;
        LoadedLesson {
            lesson: self.lesson(raw, changes, &entries, &step_ids),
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
            step_assumptions: raw
                .steps
                .iter()
                .filter_map(|step| self.assumption(&step.id, step.states.as_ref(), &step_ids))
                .collect(),
            situation_assumptions: situations
                .iter()
                .filter_map(|Entry { source, raw }| {
                    source.assumption(&raw.id, raw.states.as_ref(), &step_ids)
                })
                .collect(),
            note_assumptions: notes
                .iter()
                .filter_map(|Entry { source, raw }| {
                    source.assumption(&raw.id, raw.states.as_ref(), &step_ids)
                })
                .collect(),
            lines: self.line_numbers(raw, &entries),
            conditions: self.conditions(raw),
            unaided: None,
            question_sources: raw.questions.iter().map(|it| it.source.clone()).collect(),
        }
    }

    fn check_top_level_fields(&self, raw: &RawLesson) {
        for route in &raw.routes {
            if route.get_ref().lines.is_empty() {
                let message = "routes.lines: the list must contain at least one line of input";
                self.error(route.span(), message);
            }
        }
        self.check_choice(&raw.host, "host", &hosts::HOSTS);
        self.check_choice(&raw.client, "client", &["sdk-3", "sdk-5", "both", "none"]);
        if let Some(view) = &raw.shows {
            self.check_choice(view, "shows", &["audit", "picture", "trust"]);
        }
        self.check_unique(raw.progress_ids(), "steps.id");
    }

    /// Warns about fields that are accepted only so that existing files still load.
    fn warn_about_unused_fields(&self, raw: &RawLesson) {
        let warn = |field: &str, at: Option<&Spanned<String>>| {
            if let Some(at) = at {
                let message = format!("{field}: this field has no effect, so you can remove it");
                self.warn(at.span(), &message);
            }
        };
        warn("prerequisites", raw.prerequisites.first());
        for step in &raw.steps {
            warn("steps.expect", step.expect.as_ref());
            warn("steps.on_failure", step.on_failure.as_ref());
            warn("steps.lab_only", step.lab_only.then_some(&step.id));
        }
    }

    /// Parses the shared file and keeps only the notes and situations that the lesson includes.
    /// They stay in the shared file's order.
    fn load_shared(&self, raw: &RawLesson, shared_file: &Source) -> RawShared {
        let mut shared: RawShared = shared_file
            .parse()
            .and_then(|tree| shared_file.deserialize(tree))
            .unwrap_or_default();

        let situation_ids = shared.situations.iter().map(|situation| &situation.id);
        let note_ids = shared.coach.iter().map(|note| &note.id);
        let mut available: BTreeSet<_> = situation_ids
            .chain(note_ids)
            .map(|id| id.get_ref().as_str())
            .collect();
        for group in &shared.groups {
            let name = group.id.get_ref();
            for id in without_spans(&group.includes) {
                if !available.contains(id.as_str()) {
                    let message = format!("the group \"{name}\" includes an unknown ID, \"{id}\"");
                    shared_file.error(group.id.span(), &message);
                }
            }
            available.insert(name);
        }
        for id in &raw.shared {
            let name = id.get_ref().as_str();
            if !available.contains(name) {
                let message = format!(
                    "shared: there's no built-in note, situation, or group with the ID \"{name}\"{}",
                    did_you_mean(name, available.iter().copied())
                );
                self.error(id.span(), &message);
            }
        }

        let mut included = without_spans(&raw.shared);
        for group in shared.groups.iter().rev() {
            if included.contains(group.id.get_ref()) {
                included.extend(without_spans(&group.includes));
            }
        }
        shared
            .situations
            .retain(|situation| included.contains(situation.id.get_ref()));
        shared
            .coach
            .retain(|note| included.contains(note.id.get_ref()));

        let situations = shared.situations.iter().chain(&raw.situations);
        self.check_unique(situations.map(|situation| &situation.id), "situations.id");
        let notes = shared.coach.iter().chain(&raw.coach);
        self.check_unique(notes.map(|note| &note.id), "coach.id");
        shared
    }

    /// Pairs each item with this source file, so that errors can point to the item's definition.
    fn entries<'a, T>(&'a self, items: &'a [T]) -> impl Iterator<Item = Entry<'a, T>> {
        items.iter().map(|raw| Entry { source: self, raw })
    }

    /// Pairs the ID of a step, situation, or note with the facts that its text assumes are true.
    fn assumption(
        &self,
        id: &Spanned<String>,
        states: Option<&Spanned<RawGoal>>,
        step_ids: &StepIds,
    ) -> Option<(String, Goal)> {
        let goal = self.fact_only_goal(states?, step_ids, "states");
        Some((id.get_ref().clone(), goal))
    }

    fn lesson(
        &self,
        raw: &RawLesson,
        changes: Vec<Change>,
        entries: &Entries,
        step_ids: &StepIds,
    ) -> Lesson {
        let steps: Vec<_> = raw
            .steps
            .iter()
            .map(|step| self.step(step, step_ids))
            .collect();
        Lesson {
            damage: self.damage_rules(raw),
            scoring: DrillScoring::default(),
            goals_digest: migrate::goals_digest(&steps),
            indexed_events: None,
            final_checks: Vec::new(),
            revision: raw.revision,
            met_messages: Vec::new(),
            id: self.required_text(&raw.id, "id"),
            title: self.required_text(&raw.title, "title"),
            summary: self.required_text(&raw.summary, "summary"),
            minutes: raw.minutes,
            audience: self.required_text(&raw.audience, "audience"),
            host: raw.host.get_ref().clone(),
            world: raw.world.get_ref().clone(),
            client: raw.client.get_ref().clone(),
            chosen_credentials: raw
                .chooses
                .as_ref()
                .map(|choice| (choice.name.clone(), choice.password.clone())),
            credentials: raw
                .credentials
                .iter()
                .map(|login| self.credential(login))
                .collect(),
            changes,
            text: self.document(&raw.text, "text"),
            featured_view: raw.shows.as_ref().map(|view| view.get_ref().clone()),
            findings: self.paragraphs(&raw.findings, "findings"),
            recap: self.paragraphs(&raw.recap, "recap"),
            diagnosis: self.paragraphs(&raw.diagnosis, "diagnosis"),
            questions: self.questions(&raw.questions),
            symptom: self.optional_text(raw.symptom.as_ref(), "symptom"),
            offers_review: raw.review,
            unaided: false,
            prerequisites: self.paragraphs(&raw.prerequisites, "prerequisites"),
            next: raw.next.as_ref().map(|id| id.get_ref().clone()),
            current_tool_version: self
                .optional_text(raw.current_tool_version.as_ref(), "current_tool_version"),
            steps,
            situations: entries
                .situations
                .iter()
                .map(|entry| entry.source.situation(entry.raw, &raw.steps, step_ids))
                .collect(),
            coach: entries
                .notes
                .iter()
                .map(|entry| entry.source.note(entry.raw, step_ids))
                .collect(),
        }
    }

    fn credential(&self, raw: &RawCredential) -> LessonCredential {
        self.check_choice(&raw.role, "credentials.role", &ROLES);
        LessonCredential {
            name: self.required_text(&raw.name, "credentials.name"),
            role: raw.role.get_ref().clone(),
            password: self.required_text(&raw.password, "credentials.password"),
        }
    }

    fn damage_rules(&self, raw: &RawLesson) -> Option<DamageRules> {
        let is_checked =
            raw.intends.is_some() || !raw.intends_temporarily.is_empty() || raw.damage_uses_review;
        is_checked.then(|| DamageRules {
            intended: self.damage_patterns(raw.intends.as_deref().unwrap_or_default(), "intends"),
            temporary: self.damage_patterns(&raw.intends_temporarily, "intends_temporarily"),
            forbidden: Vec::new(),
            uses_review: raw.damage_uses_review,
        })
    }

    pub(super) fn damage_patterns(
        &self,
        list: &[Spanned<String>],
        field: &str,
    ) -> Vec<DamagePattern> {
        let mut patterns = Vec::new();
        for text in list {
            match text.get_ref().parse() {
                Ok(pattern) => patterns.push(pattern),
                Err(reason) => self.error(text.span(), &format!("{field}: {reason}")),
            }
        }
        patterns
    }

    /// Lists the valid facts and events in the lesson's own steps, coach notes, and situations.
    fn conditions(&self, raw: &RawLesson) -> Vec<Condition> {
        let mut goals = Vec::new();
        for step in &raw.steps {
            goals.push(("steps.goal", &step.goal));
            for checkpoint in &step.checkpoints {
                goals.push(("checkpoints.goal", &checkpoint.goal));
                goals.extend(
                    checkpoint
                        .undone_by
                        .iter()
                        .map(|goal| ("checkpoints.undone_by", goal)),
                );
            }
            goals.extend(
                step.asides
                    .iter()
                    .map(|aside| ("steps.asides.when", &aside.when)),
            );
        }
        goals.extend(raw.coach.iter().map(|note| ("coach.when", &note.when)));
        goals.extend(
            raw.situations
                .iter()
                .map(|it| ("situations.when", &it.when)),
        );

        let mut found = Vec::new();
        for (field, goal) in goals {
            found.extend(conditions(goal).into_iter().filter_map(|part| {
                Some(Condition {
                    field,
                    line: self.line_number(part.span()),
                    goal: part.get_ref().to_goal().ok()?,
                })
            }));
        }
        found
    }

    fn line_numbers(&self, raw: &RawLesson, entries: &Entries) -> LineNumbers {
        let line_unless_shared = |source: &Source, id: &Spanned<String>| {
            std::ptr::eq(source, self).then(|| self.line_number(id.span()))
        };
        LineNumbers {
            world: self.line_number(raw.world.span()),
            questions: raw
                .questions
                .iter()
                .map(|question| self.line_number(question.id.span()))
                .collect(),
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
    ) -> Option<Change> {
        let change = raw.get_ref();
        let report = |message: &String| self.error(raw.span(), &format!("changes: {message}"));
        for (field, step) in [("after", &change.after), ("until", &change.until)] {
            if let Some(Err(message)) = step.as_ref().map(|id| check_step_id(id, step_ids)) {
                report(&format!("{field}: {message}"));
            }
        }

        let action = change.to_world_change(keys).inspect_err(report).ok()?;
        (raw.span() != STAND_IN).then(|| Change {
            after: change.after.clone(),
            until: change.until.clone(),
            server: change.server.clone(),
            since: change.since,
            action,
        })
    }

    fn step(&self, raw: &RawStep, step_ids: &StepIds) -> Step {
        self.check_step_lists(raw);
        let optional_document =
            |text: Option<&Spanned<String>>, field| text.map(|text| self.document(text, field));
        let hints = raw.hints.get_ref().iter().map(|text| ConditionalText {
            // Hints in a lesson file are unconditional, and an empty `AllOf` is always met.
            when: Goal::AllOf(Vec::new()),
            text: self.document(text, "steps.hints"),
        });
        let goal = self.goal(
            &raw.goal,
            step_ids,
            "steps.goal",
            RawGoal::to_goal_with_messages,
        );
        Step {
            id: self.required_text(&raw.id, "steps.id"),
            title: self.required_text(&raw.title, "steps.title"),
            optional: raw.optional,
            irreversible: self.optional_text(raw.irreversible.as_ref(), "steps.irreversible"),
            text: self.document(&raw.text, "steps.text"),
            explanation: optional_document(raw.explanation.as_ref(), "steps.explanation"),
            question: raw
                .question
                .as_ref()
                .map(|question| self.step_question(raw.id.get_ref(), question)),
            earlier_goal: (raw.earlier.as_ref())
                .map(|earlier| self.earlier_goal(earlier, &goal, step_ids, "steps")),
            expected_output: self.optional_text(raw.expect.as_ref(), "steps.expect"),
            on_failure: optional_document(raw.on_failure.as_ref(), "steps.on_failure"),
            stays_open: raw.optional && raw.stays_open,
            lab_only: raw.lab_only,
            since: raw.since,
            asides: raw
                .asides
                .iter()
                .map(|aside| self.aside(aside, step_ids))
                .collect(),
            hidden_views: without_spans(&raw.conceals),
            needs_confirmation: raw.by_word,
            hints: hints.collect(),
            checkpoints: raw
                .checkpoints
                .iter()
                .map(|checkpoint| self.checkpoint(checkpoint, step_ids))
                .collect(),
            solution: raw.solution.get_ref().clone(),
            goal,
        }
    }

    fn checkpoint(&self, raw: &RawCheckpoint, step_ids: &StepIds) -> Checkpoint {
        let trigger = |goal| self.goal(goal, step_ids, "checkpoints.undone_by", RawGoal::to_goal);
        Checkpoint {
            id: self.required_text(&raw.id, "checkpoints.id"),
            goal: self.goal(
                &raw.goal,
                step_ids,
                "checkpoints.goal",
                RawGoal::to_goal_with_messages,
            ),
            undone_by: raw.undone_by.as_ref().map(trigger),
            optional: raw.optional,
            since: raw.since,
        }
    }

    fn check_step_lists(&self, raw: &RawStep) {
        let solution = raw.solution.get_ref();
        if solution.is_empty() {
            let message = "steps.solution: the list must contain at least one line of input";
            self.error(raw.solution.span(), message);
        }
        if solution.iter().any(|line| line.contains('\n')) {
            let message = "steps.solution: a string can't contain a line break; put each line of \
                           input in a separate string";
            self.error(raw.solution.span(), message);
        }

        for (field, tests) in [
            ("steps.alternatives", &raw.alternatives),
            ("steps.near_misses", &raw.near_misses),
        ] {
            for test in tests.iter().filter(|test| test.get_ref().is_empty()) {
                let message = format!("{field}: each test must contain at least one line of input");
                self.error(test.span(), &message);
            }
        }

        if raw.hints.get_ref().is_empty() {
            let message = "steps.hints: the list must contain at least one hint";
            self.error(raw.hints.span(), message);
        }
        for view in &raw.conceals {
            self.check_choice(view, "steps.conceals", &CONCEALABLE_VIEWS);
        }
    }

    fn aside(&self, raw: &RawAside, step_ids: &StepIds) -> ConditionalText {
        ConditionalText {
            when: self.fact_only_goal(&raw.when, step_ids, "steps.asides.when"),
            text: self.document(&raw.text, "steps.asides.text"),
        }
    }

    fn situation(
        &self,
        raw: &RawSituation,
        all_steps: &[RawStep],
        step_ids: &StepIds,
    ) -> Situation {
        for id in &raw.steps {
            if let Err(message) = check_step_id(id.get_ref(), step_ids) {
                self.error(id.span(), &format!("situations.steps: {message}"));
            }
        }
        // Excluding a step that doesn't exist is harmless, and shared situations rely on that.
        for id in &raw.except {
            if let Err(message) = check_step_id(id.get_ref(), step_ids) {
                self.warn(id.span(), &format!("situations.except: {message}"));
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
        Situation {
            id: self.required_text(&raw.id, "situations.id"),
            steps,
            when: self.fact_only_goal(&raw.when, step_ids, "situations.when"),
            text: self.document(&raw.text, "situations.text"),
            recovery: raw.way.clone(),
        }
    }

    fn note(&self, raw: &RawNote, step_ids: &StepIds) -> Note {
        if raw.example.get_ref().is_empty() {
            let message = "coach.example: the list must contain at least one line of input";
            self.error(raw.example.span(), message);
        }
        Note {
            id: self.required_text(&raw.id, "coach.id"),
            when: self.goal(&raw.when, step_ids, "coach.when", RawGoal::to_goal),
            text: self.document(&raw.text, "coach.text"),
            takeaway: self.optional_text(raw.teaches.as_ref(), "coach.teaches"),
            dead_end: raw.dead_end,
            overrides: raw.overrides,
            since: raw.since,
        }
    }
}

fn without_spans<T: Clone>(items: &[Spanned<T>]) -> Vec<T> {
    items.iter().map(|item| item.get_ref().clone()).collect()
}
