//! `Lab` methods that query a lesson's steps and hints, and update progress after each input.

use dojo_base::console::{Console, Effect, PromptKind};
use dojo_cluster::secret::Secret;
use dojo_lesson::{Document, Fact, Inline, Lesson, Note, Quantifier, ReviewCheck, Situation, Step};
use dojo_world::registry;
use strum::VariantArray;

use super::{FIRST_TERMINAL, Input, Lab, TerminalId, staging, state::State};
use crate::course::{
    self, Achievement, Counter, Guide, Hints, InputSource, Observation, Progress, Scene, StepState,
    Tally,
};

impl Lab {
    /// Returns the current lesson, or `None` in the sandbox.
    pub fn lesson(&self) -> Option<&Lesson> {
        self.lesson.as_deref()
    }

    /// Returns the learner's progress through the lesson, or `None` in the sandbox.
    pub fn progress(&self) -> Option<&Progress> {
        self.state.progress.as_ref()
    }

    /// Returns the current attempt's elapsed time and counters. Undo doesn't roll these back.
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// Returns `true` if every required step is complete. Always `false` in the sandbox.
    pub fn is_complete(&self) -> bool {
        self.lesson()
            .zip(self.progress())
            .is_some_and(|(lesson, progress)| progress.is_complete(lesson))
    }

    /// Returns what the current attempt has earned, or `None` until the lesson is complete.
    pub fn achievement(&self) -> Option<Achievement> {
        let lesson = self.lesson().filter(|_| self.is_complete())?;
        Some(Achievement::of(lesson, &self.tally))
    }

    /// Returns each step of the lesson with its state. The list is empty in the sandbox.
    pub fn steps(&self) -> Vec<(&Step, StepState)> {
        match (self.lesson(), self.progress()) {
            (Some(lesson), Some(progress)) => progress.states(lesson),
            _ => Vec::new(),
        }
    }

    /// Like [`Self::steps`], but a step that was completed early is done already, as it is in a grade.
    pub fn credited_steps(&self) -> Vec<(&Step, StepState)> {
        let mut steps = self.steps();
        let progress = self.progress().filter(|_| !self.is_runbook_practice());
        for (step, state) in &mut steps {
            if progress.is_some_and(|it| it.done().contains(&step.id)) {
                *state = StepState::Done;
            }
        }
        steps
    }

    /// Returns the step that the learner should do next, or `None` if there isn't one.
    pub fn current_step(&self) -> Option<&Step> {
        self.progress()?.current(self.lesson()?)
    }

    /// Returns the [`Situation`] that blocks the current step's usual solution in this terminal, or
    /// `None` if the learner is on track.
    pub fn situation(&self, terminal: TerminalId) -> Option<&Situation> {
        self.lesson()?
            .situation(self.current_step()?, &self.state.scene(terminal))
    }

    /// Returns the current step's hints for `terminal`. No hints are available during an exam.
    pub fn hints(&self, terminal: TerminalId) -> Hints<'_> {
        match (self.lesson(), self.current_step()) {
            (Some(lesson), Some(step)) if !self.is_exam() => {
                Hints::new(lesson, step, &self.state.scene(terminal))
            }
            _ => Hints::default(),
        }
    }

    /// Returns the next line that **Show me** should type in this terminal, or `None` if it has
    /// nothing left to type.
    pub fn next_demonstration_line(
        &self,
        terminal: TerminalId,
        guide: &mut Guide,
    ) -> Option<String> {
        let step = if self.is_unaided() || self.awaits_confirmation(terminal) {
            None
        } else {
            self.current_step()
        };
        guide.next_line(self.lesson()?, step, &self.state.scene(terminal))
    }

    /// Returns `true` if the current step's goal is met and the learner only has to confirm it with
    /// [`Input::Check`].
    pub fn awaits_confirmation(&self, terminal: TerminalId) -> bool {
        let current = self.lesson().zip(self.current_step());
        current.is_some_and(|(lesson, step)| lesson.ends_on_confirmation(step))
            && self.unmet_goals(terminal, true).is_empty()
            && self.damage_feedback(true).is_empty()
    }

    /// Returns the steps immediately before the current step that the learner completed early,
    /// without seeing their instructions.
    pub fn steps_completed_early(&self) -> Vec<&Step> {
        match (self.lesson(), self.progress()) {
            (Some(lesson), Some(progress)) => progress.completed_early(lesson),
            _ => Vec::new(),
        }
    }

    /// Returns `true` if the terminal is prompting for an OpenSSL passphrase and the learner
    /// previously chose their own passphrase instead of the one in the lesson's solution.
    pub fn needs_learner_passphrase(&self, terminal: TerminalId) -> bool {
        self.is_at_passphrase_prompt(terminal) && self.tally.get(Counter::CustomPassphrases) > 0
    }

    fn is_at_passphrase_prompt(&self, terminal: TerminalId) -> bool {
        let is_hidden = self.prompt(terminal).is_some_and(|prompt| !prompt.echoes());
        is_hidden
            && self
                .session(terminal)
                .is_some_and(|session| session.program() == "openssl")
    }

    /// Explains why the current step isn't complete, with one sentence per unmet condition.
    ///
    /// Set `requested` if the learner asked for the explanation. Without it, the list is empty
    /// until they've attempted the step. During an exam, the conditions are hidden, so the list
    /// holds one generic sentence if `requested` is set and is empty otherwise.
    pub fn step_feedback(&self, terminal: TerminalId, requested: bool) -> Vec<Vec<Inline>> {
        let sentences = self.unmet_conditions(terminal, requested);
        if !self.is_exam() || sentences.is_empty() {
            sentences
        } else if requested {
            let message = "You haven't reached the goal yet.".to_owned();
            vec![vec![Inline::Text(message)]]
        } else {
            Vec::new()
        }
    }

    /// Like [`Lab::step_feedback`], but lists the unmet conditions even during an exam.
    pub fn unmet_conditions(&self, terminal: TerminalId, requested: bool) -> Vec<Vec<Inline>> {
        if let Some(sentence) = self.running_line_feedback(terminal, requested) {
            return vec![sentence];
        }
        let damage = self.damage_feedback(requested);
        let mut sentences: Vec<_> = damage
            .iter()
            .map(|text| course::drill::parse_inline(text))
            .collect();
        sentences.extend(self.unmet_goals(terminal, requested));
        sentences
    }

    fn unmet_goals(&self, terminal: TerminalId, requested: bool) -> Vec<Vec<Inline>> {
        let Some((lesson, progress)) = self.lesson().zip(self.progress()) else {
            return Vec::new();
        };
        let scene = self.state.scene(terminal);
        let missing = progress.missing(lesson, &scene, requested);
        missing
            .into_iter()
            .map(|sentence| self.name_broken_safeguard(course::expand_sentence(sentence, &scene)))
            .collect()
    }

    /// Replaces the placeholders in lesson text with their current values, such as the cluster ID.
    pub fn fill_placeholders(&self, document: &Document, terminal: TerminalId) -> Document {
        course::expand_document(document, &self.state.scene(terminal))
    }

    /// Returns a step's instructions with all placeholders filled in, followed by any conditional
    /// instructions (`Step::asides`) that currently apply.
    pub fn step_text(&self, step: &Step, terminal: TerminalId) -> Document {
        let scene = self.state.scene(terminal);
        let mut blocks = step.text.0.clone();
        for aside in &step.asides {
            if aside.when.is_met(&scene, &|_| false) {
                blocks.extend_from_slice(&aside.text.0);
            }
        }
        course::expand_document(&Document(blocks), &scene)
    }

    /// Returns `true` if the front end should hide `view` (`users`, `keys`, `audit`, `picture`, or
    /// the cluster's `state`) because it would give away the answer to the current step.
    ///
    /// A drill or an exam hides the simulator's inside views of the cluster until it's solved. It
    /// keeps the audit log unless the step hides it, because operators can read that on a real
    /// cluster too.
    pub fn conceals(&self, view: &str) -> bool {
        let is_unsolved_test = self
            .lesson()
            .is_some_and(|lesson| self.is_exam() || !lesson.findings.is_empty())
            && !self.is_complete();
        if is_unsolved_test && ["users", "keys", "picture"].contains(&view) {
            return true;
        }
        self.current_step()
            .is_some_and(|step| step.hidden_views.iter().any(|concealed| concealed == view))
    }

    /// Returns `true` if the front end should offer the production readiness review. It's available
    /// in the sandbox and in lessons that ask for it, except during an exam or an unaided attempt.
    pub fn offers_review(&self) -> bool {
        if self.is_unaided() && !self.is_complete() {
            return false;
        }
        !self.is_exam() && self.lesson().is_none_or(|lesson| lesson.offers_review)
    }

    /// Returns the username and password that **Show me** set on the learner's behalf, as long as
    /// that password is still in effect on every HSM.
    pub fn demonstrated_password(&self) -> Option<(&str, &str)> {
        let lesson = self.lesson()?;
        let (name, password) = lesson.chosen_credentials.as_ref()?;

        // Look for a solution line that sets the password. `loginHSM` lines can end with the
        // password too, so exclude them.
        let sets_password =
            |line: &String| line.ends_with(password) && !line.starts_with("loginHSM");
        let was_demonstrated = lesson.steps.iter().any(|step| {
            self.tally.get(Counter::ShowMeLines(&step.id)) > 0
                && step.solution.iter().any(sets_password)
        });
        if !was_demonstrated {
            return None;
        }

        let is_password = Fact::PasswordIs {
            name: name.clone(),
            password: password.clone(),
            on: Quantifier::Everywhere,
        };
        is_password
            .is_true(&self.state.scene(FIRST_TERMINAL))
            .then_some((name.as_str(), password.as_str()))
    }

    /// Returns `true` if no command can get the lesson back on track, so the learner has to undo or
    /// start over.
    pub fn is_dead_end(&self, terminal: TerminalId) -> bool {
        self.dead_end(terminal).is_some()
    }

    /// Returns the coach note explaining why the lesson can no longer be completed, or `None` if it
    /// still can. This depends only on the current state, not on earlier events.
    pub(super) fn dead_end(&self, id: TerminalId) -> Option<&Note> {
        let scene = self.state.scene(id);
        let progress = self.progress()?;
        self.lesson()?
            .coach
            .iter()
            .filter(|note| !progress.predates(note.since))
            .find(|note| note.dead_end && note.when.is_met(&scene, &|_| true))
    }

    /// Adds `amount` to `counter` in the current attempt's tally. Does nothing in the sandbox.
    pub(super) fn count(&mut self, counter: Counter, amount: usize) {
        if self.start.lesson.is_some() {
            self.tally.add(counter, amount);
        }
    }

    /// Updates the tally if `input` is a command, a learner-chosen passphrase, or a line typed by
    /// **Show me**. Call this before running the line, because it checks the current prompt.
    pub(super) fn count_line(&mut self, id: TerminalId, input: &Input) {
        let at_command = self
            .prompt(id)
            .is_some_and(|prompt| prompt.kind == PromptKind::Command);
        match input {
            Input::Line(line) if at_command && !line.trim().is_empty() => {
                self.count(Counter::Commands, 1);
            }
            Input::Line(line) if self.is_at_passphrase_prompt(id) => {
                let hash = |text| Secret::new(&self.world().salt, text);
                let is_in_solution = self
                    .lesson
                    .iter()
                    .flat_map(|lesson| &lesson.steps)
                    .flat_map(|step| &step.solution)
                    .filter_map(|solution_line| solution_line.strip_prefix("> "))
                    .any(|answer| hash(answer) == hash(line));
                if !is_in_solution {
                    self.count(Counter::CustomPassphrases, 1);
                }
            }
            Input::Show(_) => {
                if let Some(step) = self.current_step().map(|step| step.id.clone()) {
                    self.count(Counter::ShowMeLines(&step), 1);
                }
            }
            _ => {}
        }
    }

    /// Skips an optional step, unless it's already complete. The skip can be undone.
    pub(super) fn skip(&mut self, step: &str, console: &mut Console) {
        let Some(lesson) = self.lesson() else { return };
        let Some(skipped) = lesson.step(step) else {
            return;
        };
        let Some(before) = &self.state.progress else {
            return;
        };

        let mut after = before.clone();
        after.skip(lesson, step);
        if after != *before {
            let label = format!("Skip: {}", skipped.title);
            self.push_undo(label, None);
            self.state.progress = Some(after);
            console.emit(Effect::Progress);
        }
    }

    /// Updates lesson progress and adds coach notes after each input. The returned effects also say
    /// what the terminal is now waiting for, such as a line at a prompt. Mistakes in lines typed by
    /// **Show me** aren't counted against the learner.
    pub(super) fn finish_input(
        &mut self,
        id: TerminalId,
        console: Console,
        cause: InputSource,
    ) -> Vec<Effect> {
        self.state.world.settle();
        let mut console = self.record_unsupported(console);
        self.record_failure(id, console.events());
        if let Some(events) = &mut self.events {
            events.extend_from_slice(console.events());
        }

        let events = console.events().to_vec();
        let mut has_note = false;

        if let Some(observation) = self.observe(id, &mut console, cause) {
            let Observation {
                completed,
                notes,
                is_expected_error,
            } = observation;
            if is_expected_error {
                self.failures.expect();
            }
            has_note = !notes.is_empty();
            if !completed.is_empty() {
                console.emit(Effect::Progress);
            }
            for note in notes {
                if cause != InputSource::ShowMe {
                    self.count(Counter::Note(&note), 1);
                }
                if !self.is_exam() {
                    console.emit(Effect::Coach(note));
                }
            }
            if self.is_complete() && self.tally.get(Counter::Completed) == 0 {
                self.record_review();
                self.count(Counter::Completed, 1);
            }
        }
        self.record_ending();

        let mut effects = console.into_effects();
        // A front end stops reading at a standalone tool's exit.
        let exit = effects
            .iter()
            .position(|effect| matches!(effect, Effect::Exit(_)))
            .unwrap_or(effects.len());
        effects.splice(exit..exit, self.notices(id, &events, has_note));
        self.display_passwords(&mut effects);
        self.failures.observe(&effects);
        effects.extend(self.waiting_effect(id));
        effects
    }

    /// Updates the checkpoints after a change that no program made, such as closing a terminal.
    pub(super) fn recheck_checkpoints(&mut self) {
        let state = &mut self.state;
        if let Some((lesson, progress)) = self.lesson.as_deref().zip(state.progress.as_mut()) {
            let scene = Scene::new(&state.world, state.sessions.get(&FIRST_TERMINAL));
            progress.update_checkpoints(lesson, &[], &scene);
        }
    }

    /// Adds each check's status to the tally, if the lesson requires a passing review.
    fn record_review(&mut self) {
        let is_required = self.lesson().is_some_and(|lesson| {
            let mut facts = lesson.steps.iter().flat_map(|step| step.goal.facts());
            facts.any(|fact| matches!(fact, Fact::ProductionReady))
        });
        if !is_required {
            return;
        }
        for &check in ReviewCheck::VARIANTS {
            if let Some(status) =
                registry::review_status(check, self.world(), self.world().cluster.current())
            {
                self.count(Counter::Review(check, status), 1);
            }
        }
    }

    /// Copies the console's "not simulated" notices into the world's log of unsupported calls.
    /// Reading the notices consumes `console`, so this returns a new console with the same content.
    fn record_unsupported(&mut self, console: Console) -> Console {
        let (effects, events) = console.into_parts();
        let mut console = Console::default();
        for mut effect in effects {
            if let Effect::NotSimulated(notice) = &mut effect {
                *notice = self.passwords.mask(notice);
                self.state.world.record_unsupported(notice);
            }
            console.emit(effect);
        }
        for event in events {
            console.report(event);
        }
        console
    }

    /// Checks an input's events and the new state against the lesson, then applies any scripted
    /// changes triggered by newly completed steps. Returns `None` in the sandbox, and once a
    /// surprise has ended.
    fn observe(
        &mut self,
        id: TerminalId,
        console: &mut Console,
        cause: InputSource,
    ) -> Option<Observation> {
        self.track_damage(id);
        let judge = self.judge();
        let is_finished = self.unfinished_terminal(id).is_none();
        let lesson = self.lesson.as_deref()?;
        let State {
            world,
            sessions,
            progress,
            damage,
        } = &mut self.state;
        let session = sessions.get(&id);
        let progress = progress.as_mut().filter(|it| it.ending.is_none())?;

        if lesson.reads_output() {
            console.report_printed();
        }
        let observation = progress.observe(
            lesson,
            &Scene::new(world, session),
            &console.take_events(),
            cause,
            &mut || {
                is_finished && (judge.as_ref()).is_none_or(|judge| judge.accepts(damage, world))
            },
        );

        if !observation.completed.is_empty() {
            let just_completed = |step: &str| observation.completed.iter().any(|id| id == step);
            let unscripted = world.clone();
            staging::clear_step_faults(lesson, just_completed, world);
            staging::apply_due(
                lesson,
                progress.revision(),
                |after| after.is_some_and(just_completed),
                |step| progress.done().contains(step),
                world,
            );
            progress.mark_audit_read(&Scene::new(world, session));
            if let Some(judge) = judge {
                judge.record_steps(
                    &observation.completed,
                    progress.done(),
                    damage,
                    &unscripted,
                    world,
                );
            }
        }
        Some(observation)
    }
}
