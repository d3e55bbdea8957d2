//! The lesson of a lab: its progress, its counts, and what an input means for it.

use dojo_base::{
    console::{Console, Effect, PromptKind},
    event::{Rejection, ToolEvent},
};

use super::{FIRST_TERMINAL, Input, Lab, TerminalId, staging, state::State};
use crate::{
    course,
    course::{
        Aside, Cause, Counter, Document, Fact, Guide, Hints, Inline, Lesson, Note, Observation,
        Progress, Quantifier, Scene, Situation, Step, StepState, Tally,
    },
};

impl Lab {
    /// Returns the lesson; `None` in the sandbox.
    pub fn lesson(&self) -> Option<&Lesson> {
        self.lesson.as_deref()
    }

    /// Returns the progress in the lesson.
    pub fn progress(&self) -> Option<&Progress> {
        self.state.progress.as_ref()
    }

    /// Returns the counts of the attempt at the lesson. Undo does not change them.
    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    /// Returns true if every step of the lesson is reached, apart from optional ones.
    pub fn is_complete(&self) -> bool {
        self.lesson()
            .zip(self.progress())
            .is_some_and(|(lesson, progress)| progress.is_complete(lesson))
    }

    /// Returns the steps of the lesson with their states; empty in the sandbox.
    pub fn steps(&self) -> Vec<(&Step, StepState)> {
        match (self.lesson(), self.progress()) {
            (Some(lesson), Some(progress)) => progress.states(lesson),
            _ => Vec::new(),
        }
    }

    /// Returns the step to do next.
    pub fn current_step(&self) -> Option<&Step> {
        self.progress()?.current(self.lesson()?)
    }

    /// Returns the situation of a terminal; `None` if the learner is where the current step begins.
    pub fn situation(&self, terminal: TerminalId) -> Option<&Situation> {
        self.lesson()?
            .situation(self.current_step()?, &self.state.scene(terminal))
    }

    /// Returns the hints that hold now for the current step.
    pub fn hints(&self, terminal: TerminalId) -> Hints<'_> {
        let current = self
            .lesson()
            .zip(self.current_step())
            .filter(|_| !self.is_exam());
        current.map_or_else(Hints::default, |(lesson, step)| {
            Hints::new(lesson, step, &self.state.scene(terminal))
        })
    }

    /// Returns the line that a guide types next in a terminal.
    pub fn guided_line(&self, terminal: TerminalId, guide: &mut Guide) -> Option<String> {
        let step = self
            .current_step()
            .filter(|_| !self.waits_for_word(terminal));
        guide.next_line(self.lesson()?, step, &self.state.scene(terminal))
    }

    /// Returns true if the current step lacks nothing but the learner's word that it is done.
    pub fn waits_for_word(&self, terminal: TerminalId) -> bool {
        let current = self.lesson().zip(self.current_step());
        current.is_some_and(|(lesson, step)| lesson.ends_by_word(step))
            && self.missing(terminal, true).is_empty()
    }

    /// Returns the steps just before the current one that were reached before their turn, so without their texts.
    pub fn steps_done_ahead(&self) -> Vec<&Step> {
        self.lesson()
            .zip(self.progress())
            .map_or_else(Vec::new, |(lesson, progress)| progress.done_ahead(lesson))
    }

    /// Returns true if a terminal asks for a passphrase, and the learner has used one that the lesson does not know.
    pub fn asks_own_passphrase(&self, terminal: TerminalId) -> bool {
        self.asks_passphrase(terminal) && self.tally.of(Counter::OwnPassphrases) > 0
    }

    fn asks_passphrase(&self, terminal: TerminalId) -> bool {
        let is_hidden = self.prompt(terminal).is_some_and(|prompt| !prompt.echoes());
        is_hidden
            && self
                .session(terminal)
                .is_some_and(|session| session.program() == "openssl")
    }

    /// Returns why the current step is not reached: a sentence for each part of its goal that is missing. Nothing
    /// before the learner has tried the step, unless the learner `asks`. An examination does not say what it is.
    pub fn missing(&self, terminal: TerminalId, asks: bool) -> Vec<Vec<Inline>> {
        match self.missing_parts(terminal, asks) {
            parts if !self.is_exam() || parts.is_empty() => parts,
            _ => asks
                .then(|| {
                    vec![Inline::Words(
                        "You haven't reached the goal yet.".to_owned(),
                    )]
                })
                .into_iter()
                .collect(),
        }
    }

    /// Returns the same, also in an examination.
    pub fn missing_parts(&self, terminal: TerminalId, asks: bool) -> Vec<Vec<Inline>> {
        let (Some(lesson), Some(progress)) = (self.lesson(), self.progress()) else {
            return Vec::new();
        };
        let scene = self.state.scene(terminal);
        let missing = progress.missing(lesson, &scene, asks);
        missing
            .into_iter()
            .map(|said| course::filled_sentence(said, &scene))
            .collect()
    }

    /// Returns a text of the lesson with what it leaves open filled in.
    pub fn filled(&self, document: &Document, terminal: TerminalId) -> Document {
        course::filled_document(document, &self.state.scene(terminal))
    }

    /// Returns the text of a step as it holds now: with the asides that hold, and with what it leaves open filled in.
    pub fn step_text(&self, step: &Step, terminal: TerminalId) -> Document {
        let scene = self.state.scene(terminal);
        let holds = |aside: &&Aside| aside.when.is_reached(&scene, &|_| false);
        let asides = step.asides.iter().filter(holds).map(|aside| &aside.text);
        let blocks = [&step.text]
            .into_iter()
            .chain(asides)
            .flat_map(|text| text.0.iter().cloned());
        course::filled_document(&Document(blocks.collect()), &scene)
    }

    /// Returns true if the current step asks the learner to find out what a part of a front end would show.
    pub fn conceals(&self, part: &str) -> bool {
        self.current_step()
            .is_some_and(|step| step.conceals.iter().any(|concealed| concealed == part))
    }

    /// Returns a user and its password, if the learner was shown a solution that chose this password.
    pub fn shown_password(&self) -> Option<(&str, &str)> {
        let lesson = self.lesson()?;
        let (name, password) = lesson.chooses.as_ref()?;
        // A login with the password does not choose it.
        let chooses = |line: &String| line.ends_with(password) && !line.starts_with("loginHSM");
        let has_shown = |step: &Step| {
            self.tally.of(Counter::Shown(&step.id)) > 0 && step.solution.iter().any(chooses)
        };
        lesson.steps.iter().find(|step| has_shown(step))?;
        let is_password = Fact::PasswordIs {
            name: name.clone(),
            password: password.clone(),
            on: Quantifier::Everywhere,
        };
        is_password
            .holds(&self.state.scene(FIRST_TERMINAL))
            .then_some((name.as_str(), password.as_str()))
    }

    /// Returns true if no line leads further, so that the learner needs undo or reset.
    pub fn is_dead_end(&self, terminal: TerminalId) -> bool {
        self.dead_end(terminal).is_some()
    }

    /// Returns the note on the dead end in which the lesson is. It depends on the present state only.
    pub(super) fn dead_end(&self, id: TerminalId) -> Option<&Note> {
        let scene = self.state.scene(id);
        self.lesson()?
            .coach
            .iter()
            .find(|note| note.dead_end && note.when.is_reached(&scene, &|_| true))
    }

    /// Adds to a count of the attempt. The sandbox has no attempts.
    pub(super) fn count(&mut self, counter: Counter, amount: usize) {
        if self.start.lesson.is_some() {
            self.tally.add(counter, amount);
        }
    }

    /// Counts a line that is submitted.
    pub(super) fn count_line(&mut self, id: TerminalId, input: &Input) {
        let at_command = self
            .prompt(id)
            .is_some_and(|prompt| prompt.kind == PromptKind::Command);
        match input {
            Input::Line(line) if at_command && !line.trim().is_empty() => {
                self.count(Counter::Commands, 1)
            }
            Input::Line(line) if self.asks_passphrase(id) => {
                let mut known = self
                    .lesson
                    .iter()
                    .flat_map(|lesson| &lesson.steps)
                    .flat_map(|step| &step.solution);
                let is_own = !known.any(|known| known.strip_prefix("> ") == Some(line));
                self.count(Counter::OwnPassphrases, usize::from(is_own));
            }
            Input::Show(_) => {
                if let Some(step) = self.current_step().map(|step| step.id.clone()) {
                    self.count(Counter::Shown(&step), 1);
                }
            }
            _ => {}
        }
    }

    /// Leaves an optional step out.
    pub(super) fn skip(&mut self, step: &str, console: &mut Console) {
        let Some(lesson) = self.lesson() else { return };
        let (Some(skipped), Some(before)) = (lesson.step(step), &self.state.progress) else {
            return;
        };
        let mut after = before.clone();
        after.skip(lesson, step);
        if after != *before {
            let label = format!("Skip: {}", skipped.title);
            self.push_undo(label);
            self.state.progress = Some(after);
            console.ask(Effect::Progress);
        }
    }

    /// Finishes an input: updates the progress, and adds the effect for what the terminal waits for. Mistakes in a line
    /// that was shown to the learner are not counted.
    pub(super) fn finish_input(
        &mut self,
        id: TerminalId,
        console: Console,
        cause: Cause,
    ) -> Vec<Effect> {
        self.state.world.settle();
        let mut console = self.record_unsupported(console);
        // A lesson has a note of its coach for this. The tools say only that the input is invalid.
        let has_bad_name = |event: &_| {
            matches!(
                event,
                ToolEvent::CommandRefused(Rejection {
                    reason: "bad-user-name",
                    ..
                })
            )
        };
        if self.lesson.is_none() && console.events().iter().any(has_bad_name) {
            console.notice(
                "Usernames must be 1 to 31 characters long and contain only letters, digits, or underscores. Hyphens \
                 and periods aren't allowed.",
            );
        }
        if let Some(Observation { reached, notes }) = self.observe(id, &mut console, cause) {
            if !reached.is_empty() {
                console.ask(Effect::Progress);
            }
            for note in notes {
                self.count(
                    Counter::Note(&note),
                    usize::from(cause != Cause::Demonstration),
                );
                if !self.is_exam() {
                    console.ask(Effect::Coach(note));
                }
            }
            self.count(Counter::Closed, usize::from(self.is_complete()));
        }
        let mut effects = console.into_effects();
        effects.extend(self.waiting(id));
        effects
    }

    /// Records the console's "not simulated" notices in the world, and returns the console with the same contents.
    fn record_unsupported(&mut self, console: Console) -> Console {
        let (effects, events) = console.into_parts();
        let mut console = Console::default();
        for effect in effects {
            if let Effect::NotSimulated(notice) = &effect {
                self.state.world.record_unsupported(notice);
            }
            console.ask(effect);
        }
        events.into_iter().for_each(|event| console.report(event));
        console
    }

    /// Lets the lesson look at what an input has led to, and makes the changes that reached steps bring about.
    fn observe(
        &mut self,
        id: TerminalId,
        console: &mut Console,
        cause: Cause,
    ) -> Option<Observation> {
        let lesson = self.lesson.as_deref()?;
        let State {
            world,
            sessions,
            progress,
        } = &mut self.state;
        let (session, progress) = (sessions.get(&id), progress.as_mut()?);
        if lesson.reads_output() {
            console.report_printed();
        }
        let observation = progress.observe(
            lesson,
            &Scene { world, session },
            &console.take_events(),
            cause,
        );
        let is_reached = |step: &str| observation.reached.iter().any(|reached| reached == step);
        if !observation.reached.is_empty() {
            staging::end_planned(lesson, is_reached, world);
            let is_over = |step: &str| progress.done().contains(step);
            staging::apply_due(
                lesson,
                |after| after.is_some_and(is_reached),
                is_over,
                world,
            );
            progress.mark_audit_read(&Scene { world, session });
        }
        Some(observation)
    }
}
