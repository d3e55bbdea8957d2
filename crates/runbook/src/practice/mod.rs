//! Turns a runbook into an ungraded exercise, using `static/runbooks/practice.toml`.
//!
//! The exercise's [`Lesson`] has only each step's ID and title. Everything else comes from the
//! [`Runbook`], with the lab's values and sample passwords filled in as it's shown.
//!
//! Its starting world comes from the lesson that teaches the procedure, and its ending from each
//! step's goal in `static/runbooks/results.toml`. The learner checks off each step, and nothing is
//! recorded. `Exercise::find` leaves practice labs out, so only the web app's lab page opens one.

mod debrief;
mod effort;
mod job;
mod surprise;
mod tables;
mod values;

use std::collections::BTreeMap;

use dojo_cluster::{cloud::Node, hsm::UserType, secret::Secret as Password};
use dojo_lab::{
    Lab,
    course::{Exercise, StepState},
};
use dojo_lesson::{Change, Document, Goal, Lesson, Step, UserState, WorldChange};
use serde::Deserialize;

pub use self::{
    debrief::{Debrief, Outcome, debrief},
    effort::not_run,
    job::{Missing, first_missing},
    surprise::Surprise,
    tables::{Action, Problem, Response, problems},
};
use super::{Entry, Runbook, RunbookStep, Secret, Terminal, Values, library, name, secrets};

const NOT_SIMULATED: &str = "The lab can't simulate this step. Read it, and then check it off.";

/// What the cluster panel would give away in a surprise.
const REVEALING_VIEWS: [&str; 5] = ["picture", "users", "keys", "audit", "state"];

const OWNER_PASSWORD: &str = "<KeyOwnerPassword>";

/// The goal of a step that only the learner can complete, by checking it off.
const NEVER_MET: Goal = Goal::AnyOf(Vec::new());

/// The goal of a step that a colleague has done.
const ALREADY_MET: Goal = Goal::AllOf(Vec::new());

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Labs {
    values: Values,
    passwords: BTreeMap<String, Sample>,
    labs: BTreeMap<String, Setup>,
    notes: BTreeMap<String, String>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Sample {
    /// The HSM user who has the password.
    user: Option<String>,
    password: String,
}

/// What a runbook needs that its lesson's starting world lacks.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Setup {
    #[serde(default)]
    changes: Vec<WorldChange>,
    #[serde(default)]
    values: Values,
}

fn setup(runbook: &str) -> Option<&'static Setup> {
    library::practice_labs().labs.get(name(runbook))
}

/// Returns the runbook that `exercise` practices. A surprise may have only its first parts.
pub fn runbook(exercise: Exercise) -> Option<Runbook> {
    let whole = Runbook::find(exercise.practiced_runbook()?)?;
    match Surprise::find(exercise.kind) {
        Some(surprise) => surprise.excerpt(whole),
        None => Some(whole),
    }
}

/// Generates a practice lab's lesson from its template. Returns `None` for any other exercise.
pub fn lesson(exercise: Exercise, template: Lesson) -> Option<Lesson> {
    let runbook = runbook(exercise)?;
    let mut lesson = exercise.instantiate(template);
    let additions = setup(&runbook.id).into_iter().flat_map(|it| &it.changes);
    lesson.changes.extend(additions.cloned().map(change));
    for part in &runbook.parts {
        let optional = part.condition.is_some();
        lesson
            .steps
            .extend(part.steps.iter().map(|step| unjudged(step, optional)));
    }
    lesson.revision = lesson.highest_since().max(job::EVIDENCE_REVISION);
    if let Some(surprise) = Surprise::find(exercise.kind) {
        hide(surprise, &runbook, &mut lesson);
    }
    Some(lesson)
}

fn change(action: WorldChange) -> Change {
    Change {
        after: None,
        until: None,
        server: None,
        since: None,
        action,
    }
}

fn hide(surprise: Surprise, runbook: &Runbook, lesson: &mut Lesson) {
    lesson.changes.extend(surprise.changes(runbook));
    lesson.offers_review = false;
    let done = surprise.steps_done(runbook);
    let mut previous = None;
    for step in &mut lesson.steps {
        step.hidden_views = REVEALING_VIEWS.map(String::from).into();
        if done.iter().any(|it| it.id == step.id) {
            step.goal = ALREADY_MET;
            step.checkpoints.clear();
        } else if let Some(result) = tables::result_of(&step.id).filter(|it| !it.once) {
            lesson.final_checks.push(result.checkpoint(&step.id));
        }
        if let Some(problem) = surprise.problem().filter(|it| it.noticed_by == step.id) {
            // An earlier step may run the same commands before there's anything to see.
            for mut evidence in problem.check().into_iter().chain(problem.lookup()) {
                if let Some(previous) = previous {
                    evidence.goal.count_events_after(previous);
                }
                step.checkpoints.push(evidence);
            }
            if let Some(handled) = &problem.handled {
                let checks = if handled.once {
                    &mut step.checkpoints
                } else {
                    &mut lesson.final_checks
                };
                checks.push(handled.checkpoint(&problem.id));
            }
        }
        if !step.optional && step.since.is_none() {
            previous = Some(&step.id);
        }
    }
}

fn unjudged(step: &RunbookStep, optional: bool) -> Step {
    let result = tables::result_of(&step.id).filter(|it| it.once);
    Step {
        id: step.id.clone(),
        title: step.title.clone(),
        optional,
        stays_open: false,
        since: step.since,
        irreversible: step.irreversible.clone(),
        text: Document::default(),
        explanation: None,
        question: None,
        expected_output: None,
        on_failure: None,
        lab_only: false,
        asides: Vec::new(),
        hidden_views: Vec::new(),
        needs_confirmation: false,
        hints: Vec::new(),
        solution: Vec::new(),
        goal: NEVER_MET,
        earlier_goal: None,
        checkpoints: result.iter().map(|it| it.checkpoint(&step.id)).collect(),
    }
}

/// Says how the lab differs from AWS in `step`, if it does.
pub fn note(step: &RunbookStep) -> Option<&'static str> {
    let note = library::practice_labs().notes.get(&step.id);
    note.map(String::as_str)
        .or_else(|| step.entries.is_empty().then_some(NOT_SIMULATED))
}

/// Returns the runbook's resume block, with the values that the lab has so far.
pub fn resume_code(runbook: &Runbook, lab: &Lab) -> Option<String> {
    let values = values::current(runbook, lab);
    code(&runbook.resume_block(), runbook, &values, lab)
}

fn code(entry: &Entry, runbook: &Runbook, values: &Values, lab: &Lab) -> Option<String> {
    let code = entry.code(values, runbook.flavour)?;
    Some(match (entry, Surprise::of(lab)) {
        (Entry::Variables(_), Some(surprise)) => surprise.miswrite(code),
        _ => code,
    })
}

/// One person's part in a step.
#[derive(Debug)]
pub struct Turn {
    /// The key owner, in a step that each one does.
    pub owner: Option<String>,
    /// The placeholders that remain, because the learner has chosen their own password.
    pub secrets: Vec<&'static Secret>,
    /// What to do, in order.
    pub prompts: Vec<Prompt>,
}

/// An [`Entry`] as the practice lab shows it.
#[derive(Debug)]
pub struct Prompt {
    /// The entry, with sample passwords instead of placeholders.
    pub entry: Entry,
    /// The sentence that introduces it.
    pub instruction: Option<String>,
    /// What to type, with the lab's values.
    pub code: Option<String>,
    /// Whether `code` has a password, which the learner may want to change before they run it.
    pub has_password: bool,
    /// The terminal that the step has most recently named, if any.
    pub terminal: Option<Terminal>,
}

/// Returns what to do in `step`, given the lab's current state.
pub fn turns(runbook: &Runbook, step: &RunbookStep, lab: &Lab) -> Vec<Turn> {
    let values = values::current(runbook, lab);
    if !step.is_for_each_owner {
        return vec![turn(runbook, step, lab, &values)];
    }
    starting_owners(lab)
        .map(|(owner, _)| {
            let mut values = values.clone();
            values.insert("KEY_OWNER".into(), owner.to_owned());
            Turn {
                owner: Some(owner.to_owned()),
                ..turn(runbook, step, lab, &values)
            }
        })
        .collect()
}

fn turn(runbook: &Runbook, step: &RunbookStep, lab: &Lab, values: &Values) -> Turn {
    let fill = |text: &String| {
        step.secrets.iter().fold(text.clone(), |text, secret| {
            match sample(secret.placeholder, runbook, values, lab) {
                Some(password) => text.replace(secret.placeholder, password),
                None => text,
            }
        })
    };
    let mut entries = Vec::new();
    let mut prompts = Vec::new();
    let mut terminal = None;
    // The step that now sets a variable may be one that an older lab skipped or had already passed.
    let originals = if began_with_older_steps(lab) {
        &library::standalone_entries(step, runbook.flavour)
    } else {
        &step.entries
    };
    for original in originals {
        if let Entry::Switch(named) = original {
            terminal = Some(*named);
        }
        let entry = match original {
            Entry::Command(command) => Entry::Command(fill(command)),
            Entry::Answers(answers) => Entry::Answers(answers.iter().map(fill).collect()),
            _ => original.clone(),
        };
        let code = code(&entry, runbook, values, lab);
        let instruction = match entry {
            Entry::Variables(_) if code.is_none() => continue,
            Entry::Variables(_) if lab.surprise().is_some() => {
                Some("Set the values from your notes:".into())
            }
            Entry::Variables(_) => Some("Set the values, which are filled in for this lab:".into()),
            _ => entry.instruction(values),
        };
        entries.push(entry.clone());
        prompts.push(Prompt {
            entry,
            instruction,
            code,
            terminal,
            has_password: !secrets::used_in(std::slice::from_ref(original)).is_empty(),
        });
    }
    Turn {
        owner: None,
        secrets: secrets::used_in(&entries),
        prompts,
    }
}

fn began_with_older_steps(lab: &Lab) -> bool {
    (lab.lesson().zip(lab.progress())).is_some_and(|(lesson, progress)| {
        lesson
            .steps
            .iter()
            .any(|step| progress.predates(step.since))
    })
}

/// Iterates over the names and passwords of the crypto users that the lab starts with.
fn starting_owners(lab: &Lab) -> impl Iterator<Item = (&str, &str)> {
    let changes = lab.lesson().into_iter().flat_map(|lesson| &lesson.changes);
    changes.filter_map(|change| match &change.action {
        WorldChange::SetUser {
            user_type,
            name,
            state: UserState::Password(password),
        } if user_type == "CU" => Some((name.as_str(), password.as_str())),
        _ => None,
    })
}

/// Returns the sample for a password placeholder, unless its user now has a different password.
fn sample<'a>(
    placeholder: &str,
    runbook: &Runbook,
    values: &Values,
    lab: &'a Lab,
) -> Option<&'a str> {
    let (name, password) = if placeholder == OWNER_PASSWORD {
        let owner = values.get("KEY_OWNER")?;
        let (name, password) = starting_owners(lab).find(|(name, _)| name == owner)?;
        (Some(name), password)
    } else {
        let sample = library::practice_labs().passwords.get(placeholder)?;
        (sample.user.as_deref(), sample.password.as_str())
    };

    // Otherwise, a missing sample would reveal that someone else has set the password.
    if lab.surprise().is_some() && !has_reached(placeholder, runbook, lab) {
        return Some(password);
    }

    let world = lab.world();
    let hashed = Password::new(&world.salt, password);
    let production = world.cluster.all().next();
    let is_replaced = (production.iter())
        .flat_map(|cluster| cluster.nodes().iter().map(Node::hsm))
        .flat_map(|hsm| hsm.users())
        .filter(|user| Some(user.name()) == name && user.user_type() != UserType::Preco)
        .any(|user| !user.has_password(&hashed));
    (!is_replaced).then_some(password)
}

/// Returns `true` once the learner has come to the first step that uses a password placeholder.
fn has_reached(placeholder: &str, runbook: &Runbook, lab: &Lab) -> bool {
    let uses_it = |step: &&RunbookStep| step.secrets.iter().any(|it| it.placeholder == placeholder);
    let first = runbook.steps().find(uses_it);
    (lab.steps().into_iter()).any(|(step, state)| {
        state != StepState::Todo && first.is_some_and(|first| first.id == step.id)
    })
}
