//! A rehearsal's progress through a runbook.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
    ops::Range,
    rc::Rc,
};

use dojo_base::text::Meaning;
use dojo_lab::{LINE_MAX, Lab, ReplayRunner};
use dojo_runbook::Values;
use dojo_world::{COPY_PASSWORD, World};
use serde::{Deserialize, Serialize};

use crate::{
    Correction, Document, Input, Kind, Launch, Outcome, Placeholder, SavedRehearsal, Source,
    Status, Step,
    offers::Offer,
    placeholders::{self, Placeholders},
    run::{State, StepRecord, StepRun},
    saving::Passwords,
    start::{Assumption, Choices, Inference, Setup},
};

/// What to do with a step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Action {
    /// Runs the step's commands, if it has any.
    Run,
    /// Leaves the step out.
    Skip,
}

/// The user's choices, from which a rehearsal can be repeated exactly.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Plan {
    /// The original Markdown.
    pub source: String,
    /// The edited steps, by [`Step::offset`].
    pub corrections: BTreeMap<usize, Correction>,
    /// The user's values, by [`Placeholder::key`].
    pub values: Values,
    /// What was done with each step so far.
    pub actions: Vec<Action>,
    /// What the user had supplied when the plan was saved, and has to supply again.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub unsaved: BTreeSet<Input>,
}

impl Plan {
    fn document(&self, launch: &Launch) -> Result<Document, String> {
        let mut document = Document::parse(&self.source, &self.corrections)?;
        document.own_scripts = Rc::new(launch.scripts_for(&self.source));
        Placeholders::check_limit(&document)?;
        Ok(document)
    }
}

/// Why a step couldn't be attempted. The rehearsal is unchanged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Stop {
    /// The step has placeholders without values.
    MissingValues,
    /// The runner was canceled or couldn't run a cryptographic job.
    Interrupted,
}

/// A runbook that's being run in order. Changing a step or a value undoes everything from that point
/// on, so the results always describe the current text.
#[derive(Clone, Debug)]
pub struct Rehearsal {
    pub(crate) plan: Plan,
    launch: Rc<Launch>,
    document: Rc<Document>,
    pub(crate) placeholders: Rc<Placeholders>,
    start: Rc<State>,
    /// `None` if the caller supplied the world.
    inference: Option<Rc<Inference>>,
    /// The world that the caller supplied, if the user's files have since been added to it.
    world_without_files: Option<Rc<World>>,
    /// Each finished step's outcome, and the state after it.
    finished: Vec<Rc<(Outcome, State)>>,
    written_passwords: Rc<OnceCell<Passwords>>,
    /// The passwords that any step has used, even one that was later undone.
    used_passwords: Rc<BTreeSet<String>>,
}

impl Rehearsal {
    /// Prepares to run `plan` in `world`. Its actions stay [pending](Self::pending_action).
    ///
    /// # Errors
    /// Returns a message for the user if the runbook can't be read.
    pub fn new(plan: Plan, world: World) -> Result<Self, String> {
        Self::in_world(plan, world, Rc::default())
    }

    fn in_world(plan: Plan, mut world: World, launch: Rc<Launch>) -> Result<Self, String> {
        let document = plan.document(&launch)?;
        let world_without_files = (!launch.files.is_empty()).then(|| Rc::new(world.clone()));
        launch.put_files(&mut world)?;
        let setup = Setup::given(world, &document);
        Ok(Self {
            world_without_files,
            ..Self::with_setup(plan, document, setup, launch)
        })
    }

    /// Like [`Self::new`], but infers the starting point from the runbook's commands.
    ///
    /// # Errors
    /// Returns a message for the user if the runbook can't be read or a choice isn't valid.
    pub fn infer(plan: Plan, choices: Choices, seed: u64) -> Result<Self, String> {
        Self::inferred(plan, choices, seed, Rc::default())
    }

    fn inferred(
        plan: Plan,
        choices: Choices,
        seed: u64,
        launch: Rc<Launch>,
    ) -> Result<Self, String> {
        let document = plan.document(&launch)?;
        let inference = Inference::new(&document, &plan.values, &launch, choices, seed)?;
        let setup = inference.setup.clone();
        let mut rehearsal = Self::with_setup(plan, document, setup, launch);
        rehearsal.inference = Some(Rc::new(inference));
        Ok(rehearsal)
    }

    fn with_setup(
        mut plan: Plan,
        mut document: Document,
        setup: Setup,
        launch: Rc<Launch>,
    ) -> Self {
        document.select_distribution(setup.world.era());
        plan.actions.truncate(document.steps.len());
        let mut placeholders = Placeholders::new(&document, setup.world.instance.flavour);
        for password in launch.removed_passwords() {
            placeholders.require(password);
        }
        let filled = Rc::new(launch.filled(&document, &placeholders, &plan.values));
        Self {
            plan,
            placeholders: Rc::new(placeholders),
            start: Rc::new(State::new(setup, &document, &filled)),
            launch,
            inference: None,
            world_without_files: None,
            document: Rc::new(document),
            finished: Vec::new(),
            written_passwords: Rc::default(),
            used_passwords: Rc::default(),
        }
    }

    /// Starts over with other choices, keeping the corrections and values.
    ///
    /// # Errors
    /// Returns a message for the user, and changes nothing, if a choice isn't valid.
    pub fn choose(&mut self, choices: Choices) -> Result<(), String> {
        let seed = self.inference.as_ref().map_or(1, |it| it.seed);
        *self = Self {
            used_passwords: Rc::clone(&self.used_passwords),
            ..Self::inferred(self.plan.clone(), choices, seed, Rc::clone(&self.launch))?
        };
        self.rewind(0);
        Ok(())
    }

    /// Starts over with another environment or other arguments. A variable also fills in the
    /// placeholder that has its name, until it's removed. Saved actions stay pending.
    ///
    /// # Errors
    /// Returns a message for the user, and changes nothing, if a variable can't be set.
    pub fn set_launch(&mut self, launch: Launch) -> Result<(), String> {
        launch.check()?;
        let mut plan = self.plan.clone();
        let keys_for = |name| {
            let all = self.placeholders.by_key.values();
            all.filter(move |it| it.is_named(name))
                .map(Placeholder::key)
        };
        for key in self.launch.environment.keys().flat_map(|it| keys_for(it)) {
            plan.values.remove(&key);
        }
        for (name, value) in &launch.environment {
            for key in keys_for(name) {
                set_or_clear(&mut plan.values, &key, value);
            }
        }
        *self = self.reopened(plan, Rc::new(launch))?;
        Ok(())
    }

    /// Returns how the runbook is started.
    pub fn launch(&self) -> &Launch {
        &self.launch
    }

    /// Returns what kind of document this is.
    pub fn source(&self) -> Source {
        self.document.read_as
    }

    /// Says why the environment variable `name` would have no effect, if it wouldn't.
    pub fn why_unused(&self, name: &str) -> Option<String> {
        let source = &*self.document.source;
        let is_for_a_tool = regex!(r"^(AWS_|CLOUDHSM_(PIN|ROLE)$|n3fips_password$)").is_match(name);
        let is_read = placeholders::variables(source).any(|it| it == name)
            || source.contains(&format!("env:{name}"));
        if Placeholders::overwrites(source, name) {
            Some(format!(
                "The runbook sets {name} itself, which replaces your value."
            ))
        } else {
            (!is_for_a_tool && !is_read).then(|| {
                format!(
                    "The runbook has no placeholder named {name:?}, and doesn't read that variable."
                )
            })
        }
    }

    fn filled_launch(&self) -> Launch {
        (self.launch).filled(&self.document, &self.placeholders, &self.plan.values)
    }

    fn reopened(&self, plan: Plan, launch: Rc<Launch>) -> Result<Self, String> {
        let mut reopened = if let Some(old) = &self.inference {
            Self::inferred(plan, old.choices.clone(), old.seed, launch)?
        } else {
            let world = self.world_without_files.as_deref();
            Self::in_world(plan, world.unwrap_or(self.starting_world()).clone(), launch)?
        };
        reopened.used_passwords = Rc::clone(&self.used_passwords);
        Ok(reopened)
    }

    /// Returns the user's choices, or `None` if the starting point wasn't inferred.
    pub fn choices(&self) -> Option<&Choices> {
        self.inference.as_ref().map(|it| &it.choices)
    }

    /// Returns what's taken to be true before the first step. If a correction or a value changes
    /// the starting point, the finished steps become [pending](Self::pending_action) again.
    pub fn assumptions(&self) -> &[Assumption] {
        self.inference.as_ref().map_or(&[], |it| &it.assumptions)
    }

    /// Returns the world before the first step, with the assumptions applied.
    pub fn starting_world(&self) -> &World {
        self.start.lab.world()
    }

    fn inferred_setup(&self) -> Option<&Setup> {
        self.inference.as_ref().map(|it| &it.setup)
    }

    /// Returns what to store in order to resume later, which has no passwords, and only the names of
    /// the variables and files.
    pub fn to_save(&self) -> SavedRehearsal {
        let mut plan = self.plan.clone();
        plan.values.retain(|key, _| {
            self.has_own_value(key) && self.placeholder(key).is_some_and(|it| !it.is_secret)
        });
        let offsets = self.steps().iter().map(Step::offset);
        let mut saved = SavedRehearsal {
            actions: offsets.zip(plan.actions.iter().copied()).collect(),
            plan,
            launch: Launch {
                name: self.launch.name.clone(),
                arguments: self.launch.arguments.clone(),
                is_root: self.launch.is_root,
                ..Launch::default()
            },
        };
        let read = || {
            let original = (!self.plan.corrections.is_empty())
                .then(|| Document::parse(&self.plan.source, &BTreeMap::new()).ok())
                .flatten();
            Passwords::read(&self.document, original.as_ref(), &self.launch)
        };
        let mut passwords = self.written_passwords.get_or_init(read).clone();
        for password in &*self.used_passwords {
            passwords.add_text(password);
        }
        saved.remove_passwords(&passwords);
        saved.plan.unsaved = self.unsaved_inputs(&saved.plan.values);
        saved
    }

    /// Returns the steps, with corrections applied.
    pub fn steps(&self) -> &[Step] {
        &self.document.steps
    }

    /// Returns the index of the next step, which is the number of finished ones.
    pub fn position(&self) -> usize {
        self.finished.len()
    }

    /// Returns what the [position](Self::position) will be once the pending actions have run.
    pub const fn planned_position(&self) -> usize {
        self.plan.actions.len()
    }

    /// Returns `None` if the rehearsal hasn't reached the step.
    pub fn outcome(&self, index: usize) -> Option<&Outcome> {
        self.finished.get(index).map(|finished| &finished.0)
    }

    fn state(&self) -> &State {
        self.finished
            .last()
            .map_or(&self.start, |finished| &finished.1)
    }

    /// Returns the record of each finished step.
    pub(crate) fn records(&self) -> impl Iterator<Item = &StepRecord> {
        self.state().ledger.records()
    }

    pub(crate) fn mask(&self, text: &str) -> String {
        let text = self.state().secrets.mask(text);
        self.placeholders.mask(&text, &self.plan.values)
    }

    /// Returns the lab after the last finished step.
    pub fn lab(&self) -> &Lab {
        &self.state().lab
    }

    /// Returns the world with the rehearsal's HSM sessions closed, ready to be saved.
    pub fn final_world(&self) -> World {
        self.state().closed_world()
    }

    /// Returns the runbook with the user's corrections. Placeholders stay as they are.
    pub fn corrected_markdown(&self) -> String {
        self.document
            .rewritten(self.indexes().filter(|&index| self.is_corrected(index)))
    }

    pub(crate) fn is_corrected(&self, index: usize) -> bool {
        self.plan
            .corrections
            .contains_key(&self.steps()[index].offset())
    }

    /// Returns the range of valid step indexes.
    pub fn indexes(&self) -> Range<usize> {
        0..self.steps().len()
    }

    /// Returns the distinct placeholders in the steps at `indexes`, in order of first use.
    pub fn placeholders(&self, indexes: impl IntoIterator<Item = usize>) -> Vec<&Placeholder> {
        let mut seen = BTreeSet::new();
        indexes
            .into_iter()
            .filter_map(|index| self.placeholders.by_step.get(index))
            .flatten()
            .filter(|key| seen.insert(*key))
            .filter(|key| {
                !self.placeholders.near_misses.contains(*key) || self.plan.values.contains_key(*key)
            })
            .filter_map(|key| self.placeholders.by_key.get(key))
            .collect()
    }

    /// Returns the variables that the runbook never sets, but that resemble one that it does. They
    /// aren't placeholders unless you [give them a value](Self::set_value).
    pub fn misspelled_variables(&self) -> Vec<&Placeholder> {
        let keys = self.placeholders.near_misses.iter();
        keys.filter_map(|key| self.placeholders.by_key.get(key))
            .collect()
    }

    /// Like [`Self::placeholders`], but only those that neither the user nor the lab supplies.
    pub fn missing_values(&self, indexes: impl IntoIterator<Item = usize>) -> Vec<&Placeholder> {
        let mut placeholders = self.placeholders(indexes);
        placeholders.retain(|it| self.value(it).is_none() && !self.is_offered(it));
        placeholders
    }

    /// Returns the value that the user entered.
    pub fn value(&self, placeholder: &Placeholder) -> Option<&str> {
        self.plan.values.get(&placeholder.key()).map(String::as_str)
    }

    /// Returns `true` if the lab can supply the value, going by its name or how it's used.
    pub fn is_offered(&self, placeholder: &Placeholder) -> bool {
        self.offer_for(placeholder).is_some()
    }

    fn offer_for(&self, placeholder: &Placeholder) -> Option<Offer> {
        let key = placeholder.key();
        if self.placeholders.by_key.contains_key(&key) {
            self.placeholders.offer(&key)
        } else {
            Offer::of(placeholder)
        }
    }

    /// Returns the lab's own value, if the resource exists yet.
    pub fn offer(&self, placeholder: &Placeholder) -> Option<String> {
        let used = self.state().offered.get(&placeholder.key()).cloned();
        used.or_else(|| self.offer_for(placeholder)?.value(self.lab().world()))
    }

    /// Sets a value, or clears it if `value` is empty. If the placeholder is a variable, this also
    /// changes the environment, so the finished steps become [pending](Self::pending_action) again.
    ///
    /// # Errors
    /// Returns a message for the user if the value can't be typed on one line.
    pub fn set_value(&mut self, placeholder: &Placeholder, value: &str) -> Result<(), String> {
        if value.contains(char::is_control) || value.chars().count() > LINE_MAX {
            return Err(format!(
                "the value for {} must be one line of up to {LINE_MAX} characters",
                placeholder.name
            ));
        }
        if self.value(placeholder).unwrap_or_default() == value {
            return Ok(());
        }
        let key = placeholder.key();
        let mut values = self.plan.values.clone();
        let mut launch = Launch::clone(&self.launch);
        set_or_clear(&mut values, &key, value);
        for name in self.variables_for(placeholder) {
            set_or_clear(&mut launch.environment, name, value);
        }
        let filled = launch.filled(&self.document, &self.placeholders, &values);
        filled.check()?;

        let first_use = (0..self.position()).find(|&index| {
            self.plan.actions[index] == Action::Run
                && self.placeholders.by_step[index].contains(&key)
        });
        if let Some(index) = first_use {
            self.rewind(index);
        }
        let starts_over = filled != self.filled_launch();
        self.plan.values = values;
        if starts_over {
            *self = self.reopened(self.plan.clone(), Rc::new(launch))?;
        } else if let Some(old) = &self.inference {
            let new = Inference::new(
                &self.document,
                &self.plan.values,
                &self.launch,
                old.choices.clone(),
                old.seed,
            )?;
            if new.setup != old.setup {
                let launch = Rc::new(filled);
                self.start = Rc::new(State::new(new.setup.clone(), &self.document, &launch));
                self.finished.clear();
            }
            self.inference = Some(Rc::new(new));
        }
        Ok(())
    }

    /// On a real cluster's copy, where every user has the same made-up password, fills that in for
    /// each password that the user hasn't supplied.
    pub fn fill_in_copy_password(&mut self) {
        let is_copy = self.starting_world().import.is_some();
        let mut passwords = self.missing_values(self.indexes());
        passwords.retain(|it| {
            let was_supplied = self.plan.unsaved.contains(&Input::Value(it.key()));
            is_copy && it.is_secret && !it.is_removed_password() && !was_supplied
        });
        for placeholder in passwords.into_iter().cloned().collect::<Vec<_>>() {
            // A value that can't be set is still asked for.
            _ = self.set_value(&placeholder, COPY_PASSWORD);
        }
    }

    /// Replaces a step.
    ///
    /// # Errors
    /// Returns a message for the user if the correction is too large.
    pub fn correct(&mut self, index: usize, correction: Correction) -> Result<(), String> {
        let mut plan = self.plan.clone();
        let step = self.steps().get(index).ok_or("there's no such step")?;
        plan.corrections.insert(step.offset(), correction);
        plan.actions.truncate(index);
        let mut corrected = self.reopened(plan, Rc::clone(&self.launch))?;
        // An edit can change how earlier steps are read, such as by setting a variable.
        if corrected.document.starts_locally() == self.document.starts_locally()
            && corrected.filled_launch() == self.filled_launch()
            && corrected.inferred_setup() == self.inferred_setup()
        {
            let unchanged = (0..index.min(self.position())).take_while(|&at| {
                corrected.placeholders.by_step[at] == self.placeholders.by_step[at]
            });
            corrected.finished = self.finished[..unchanged.count()].to_vec();
        }
        *self = corrected;
        Ok(())
    }

    /// Undoes the step at `index` and every later one.
    pub fn rewind(&mut self, index: usize) {
        self.finished.truncate(index);
        self.plan.actions.truncate(index);
    }

    /// Returns what a saved plan did with the next step, if it got that far.
    pub fn pending_action(&self) -> Option<Action> {
        self.plan.actions.get(self.position()).copied()
    }

    /// Starts over with saved actions, which become [pending](Self::pending_action).
    pub fn restore_actions(&mut self, actions: &BTreeMap<usize, Action>) {
        self.rewind(0);
        let steps = &self.document.steps;
        for (index, step) in steps.iter().enumerate() {
            let Some((offset, action)) = actions.range(step.offset()..).next() else {
                break;
            };
            // A step can replace a manual one, whose offset was the end of the same instruction.
            let is_own = *offset == step.offset()
                || steps
                    .get(index + 1)
                    .is_none_or(|next| *offset < next.offset());
            self.plan.actions.push(if is_own {
                *action
            } else {
                default_action(step)
            });
        }
    }

    /// Returns what to do with the next step unless the user says otherwise, or `None` at the end.
    pub fn default_action(&self) -> Option<Action> {
        self.steps().get(self.position()).map(default_action)
    }

    /// Runs or skips the next step, if there is one.
    ///
    /// # Errors
    /// Fails if the step couldn't be attempted. A failed command is an outcome, not an error.
    pub async fn advance(
        &mut self,
        action: Action,
        runner: &mut impl ReplayRunner,
    ) -> Result<(), Stop> {
        let index = self.position();
        let Some(step) = self.steps().get(index) else {
            return Ok(());
        };
        let mut state = self.state().clone();
        let (flavour, is_skipped) = (state.lab.world().instance.flavour, action == Action::Skip);
        state.start_step(step, flavour, is_skipped);
        state.read_wait(step);
        let (placeholders, values) = (&self.placeholders, &self.plan.values);
        let mut outcome = if is_skipped || step.commands.is_empty() {
            StepRun::new(&mut state, runner, placeholders, values, step).skip();
            outcome_without_running(step, action)
        } else if self.missing_values([index]).is_empty() {
            let step = &mut step.clone();
            step.restore_passwords(values);
            step.expected = step.expected.as_ref().map(|text| state.translate(text));
            StepRun::new(&mut state, runner, placeholders, values, step)
                .run(self.section_output(step))
                .await?
        } else {
            return Err(Stop::MissingValues);
        };
        for problem in &state.ledger.current.problems {
            outcome.status = outcome.status.max(problem.finding.status);
            outcome.findings.push(problem.finding.clone());
        }
        state.ledger.finish_step();
        Rc::make_mut(&mut self.used_passwords).extend(state.secrets.used().map(str::to_owned));
        if self.pending_action() != Some(action) {
            self.plan.actions.truncate(index);
            self.plan.actions.push(action);
        }
        self.finished.push(Rc::new((outcome, state)));
        Ok(())
    }

    /// Returns the earlier output that counts toward a step's pass condition.
    fn section_output(&self, step: &Step) -> String {
        self.steps()
            .iter()
            .zip(&self.finished)
            .rev()
            .take_while(|(earlier, _)| {
                step.expected.is_some()
                    && earlier.expected.is_none()
                    && earlier.section == step.section
            })
            .flat_map(|(_, finished)| &finished.0.transcript.0)
            .filter(|span| span.meaning == Meaning::Output)
            .map(|span| span.text.as_str())
            .collect()
    }
}

fn set_or_clear(values: &mut BTreeMap<String, String>, name: &str, value: &str) {
    if value.is_empty() {
        values.remove(name);
    } else {
        values.insert(name.to_owned(), value.to_owned());
    }
}

const fn default_action(step: &Step) -> Action {
    if step.is_on_request {
        Action::Skip
    } else {
        Action::Run
    }
}

fn outcome_without_running(step: &Step, action: Action) -> Outcome {
    let mut outcome = Outcome {
        status: Status::Skipped,
        ..Outcome::default()
    };
    match (action, step.kind) {
        (Action::Skip, _) if step.is_on_request => outcome.note(
            "Rollback, cleanup, and troubleshooting steps run only on request, so this one was \
             only checked for spelling.",
        ),
        (Action::Skip, _) => {}
        (_, Kind::Output) => outcome.note("Sample output isn't run or compared."),
        _ => outcome.status = Status::Manual,
    }
    outcome
}
