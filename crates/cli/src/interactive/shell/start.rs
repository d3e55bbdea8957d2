//! Starts the shell on a saved lab, a new lab, or a world that's shared with other processes.

use std::rc::Rc;

use dojo_lab::{
    FIRST_TERMINAL, Input, Lab, Start,
    course::{self, Exercise, drill::DrillId},
};
use dojo_lesson::Lesson;
use dojo_machine::Flavour;
use dojo_store::{
    FileLock, State, StateError, StateFile,
    handle::WorldHandle,
    lab_clock::unix_now,
    settings::{Settings, describe_state},
};

use super::{Shell, storage::Storage};
use crate::{
    args::{lookup, options::ShellOptions},
    failure::Failure,
    interactive::greeting,
};

/// Runs the emulated shell and returns its exit status.
pub(crate) fn run(options: ShellOptions) -> Result<i32, Failure> {
    let ShellOptions {
        mut lesson,
        drill,
        connect,
        has_arguments,
        world_options,
    } = options;
    let settings = if lesson.is_some() || drill.is_some() {
        Settings::for_lesson(world_options)?
    } else {
        Settings::new(world_options, None)?
    };
    if !has_arguments {
        greeting::print(settings.state.is_some());
    }
    if let Some(level) = drill {
        let id = DrillId::random(level, settings.seed_or_random());
        lesson = Some(lookup::lesson(&id.to_string())?);
    }

    let file = settings
        .state
        .as_deref()
        .map(StateFile::open)
        .transpose()?
        .map(StateFile::recent_records_only);
    let lock = file.as_ref().map(StateFile::lock).transpose()?;
    let state = lock.as_ref().map(FileLock::read).transpose()?.flatten();
    if let (Some(file), Some(state)) = (&file, &state) {
        check_lesson(file, state, lesson)?;
        settings.check(file, state)?;
    }

    let lab = match state {
        Some(State::Lab(lab)) => {
            let id = lab.start().lesson.as_deref();
            if id.and_then(Exercise::find_practice).is_some() {
                return Err(Failure::Usage(
                    "the state file holds a runbook's practice lab, which opens only in the web \
                     app. Import it there from Settings."
                        .to_owned(),
                ));
            }
            let lesson = load_lesson(lab.start());
            lab.open(lesson)
        }
        // Lessons and unsaved sandboxes get a lab that's private to this process. A sandbox with a
        // state file saves only its world, which other processes can share.
        None if lesson.is_some() || file.is_none() => {
            let mut lab = new_lab(&settings, lesson)?;
            if connect {
                lab.apply(lab.world().clock, FIRST_TERMINAL, Input::Connect);
            }
            lab
        }
        _ => {
            drop(lock);
            return run_in_shared_world(settings);
        }
    };

    let storage = Storage::Lab {
        lock,
        fixed_clock: settings.seed.is_some() || lab.start().fixed_clock,
        strict: settings.strict,
    };
    Shell::new(lab, storage, settings.pace)?.run()
}

fn run_in_shared_world(settings: Settings) -> Result<i32, Failure> {
    let pace = settings.pace;
    let (handle, lab) = WorldHandle::open(settings, Flavour::default())?;
    let storage = Storage::World(Box::new(handle.with_old_records()));
    Shell::new(lab, storage, pace)?.run()
}

/// Fails if the user requested a lesson but the state file holds a different lesson or a sandbox.
fn check_lesson(file: &StateFile, state: &State, lesson: Option<Exercise>) -> Result<(), Failure> {
    let saved_id = match state {
        State::Lab(lab) => lab.start().lesson.as_deref(),
        State::World(_) => None,
    };
    if lesson.is_none_or(|lesson| saved_id == Some(&*lesson.id())) {
        Ok(())
    } else {
        Err(file
            .error(StateError::OptionsMismatch(describe_state(state)))
            .into())
    }
}

/// Creates a lab for a lesson or drill, or a sandbox if `lesson` is `None`.
fn new_lab(settings: &Settings, lesson: Option<Exercise>) -> Result<Lab, Failure> {
    let Some(exercise) = lesson else {
        return Ok(Lab::new(settings.origin(Flavour::default()).start(), None));
    };
    let Some(mut start) = Start::lesson(exercise, settings.seed_or_random()) else {
        return Err(Failure::Usage(format!(
            "the lesson {} requires a different version of HSM Dojo.",
            exercise.id()
        )));
    };

    start.fixed_clock = settings.seed.is_some();
    let start = start.with_real_date(unix_now());
    let lesson = load_lesson(&start);
    Ok(Lab::new(start, lesson))
}

fn load_lesson(start: &Start) -> Option<Rc<Lesson>> {
    start
        .lesson
        .as_deref()
        .and_then(course::built_in)
        .map(Rc::new)
}
