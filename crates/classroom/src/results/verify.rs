//! Verifies a result file by replaying each attempt's inputs and comparing the actual outcome with
//! the reported one.
//!
//! Steps and coach notes are compared by ID, so rewording a lesson doesn't invalidate results.
//! Another build's result also verifies if the replay does better, and the replayed outcome is the
//! one that's graded.

use std::{fmt, rc::Rc};

#[cfg(not(target_arch = "wasm32"))]
use dojo_base::crypto::{Job, JobOutput};
use dojo_base::{console::Effect, text::escape_control};
use dojo_lab::{
    Attempt, FIRST_TERMINAL, Lab, RecordedInput, RecordingEntry, ReplayRunner, Start,
    course::{Achievement, Exercise},
};
use dojo_lesson::Lesson;

use super::{
    AttemptEntry, CheckedResult, Claim, ParsedResult, ResultFile, VERSION, harm,
    migrate::{self, CatchUp},
    other_versions,
    related::RelatedAttempt,
};

/// Explains what verification does and doesn't prove, for display alongside results.
pub const VERIFICATION_DISCLAIMER: &str = "\
    Verification confirms that the recorded commands produce this result and \
    that the file wasn't edited by hand. It doesn't show who typed the commands, whether they had \
    help, or what they tried in another browser or before erasing their saved work. Dates come \
    from the learner's computer. Someone with programming skills could forge a result that passes \
    verification.";

/// The maximum number of inputs to replay for one result. Recorded inputs have repeat counts, so a
/// small file could otherwise demand an almost unlimited amount of work.
const MAX_REPLAY_COST: usize = 30_000;

/// The cost of creating a lab for one attempt, expressed as an equivalent number of inputs. It
/// counts toward [`MAX_REPLAY_COST`].
pub(super) const ATTEMPT_START_COST: usize = 50;

const EXAMINED_PASSWORD: &str = "has a command that depends on the characters of a password, which \
    aren't recorded, and the replay ended differently. Read the commands to decide";

/// The outcome of verifying a result file.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// Replaying the inputs confirms the graded attempt and doesn't contradict the others. If the
    /// graded attempt is incomplete, this holds descriptions of its current step's unmet goals.
    Verified(Vec<String>),
    /// The file doesn't match its checksum. Contains the location of the first change.
    Edited(String),
    /// Replaying the inputs contradicts what the file reports. Holds a description of the mismatch.
    Failed(String),
    /// Replaying the inputs gives a different outcome, possibly because another version of HSM Dojo
    /// recorded them. Holds that version.
    OtherVersion(String),
    /// The recorded inputs couldn't be replayed to the end, or not faithfully. Holds the reason.
    NotReplayed(String),
}

impl Verdict {
    /// Returns a short label for display, such as `Verified`.
    pub const fn label(&self) -> &'static str {
        match self {
            Self::Verified(_) => "Verified",
            Self::Edited(_) => "Edited",
            Self::Failed(_) => "Failed verification",
            Self::OtherVersion(_) => "Different version",
            Self::NotReplayed(_) => "Not replayed",
        }
    }

    /// Returns the verdict's name in JSON and CSV output. Scripts depend on these names, so don't
    /// change them.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::Verified(_) => "follows",
            Self::Edited(_) => "edited",
            Self::Failed(_) => "does not follow",
            Self::OtherVersion(_) => "other version",
            Self::NotReplayed(_) => "not replayed",
        }
    }

    /// Returns `true` if the result was edited or its replay contradicts it.
    pub const fn is_invalid(&self) -> bool {
        matches!(self, Self::Edited(_) | Self::Failed(_))
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let message = match self {
            Self::Verified(_) => {
                "Verified. Replaying the recorded commands produces this result.".to_owned()
            }
            Self::Edited(location) => format!(
                "The file was edited after it was saved (location of the first change: {location})."
            ),
            Self::Failed(mismatch) => format!(
                "Failed verification. Replaying the recorded commands doesn't produce this result \
                 ({mismatch})."
            ),
            Self::OtherVersion(version) => format!(
                "This result was recorded with HSM Dojo {version} and can't be verified with this \
                 version ({VERSION}). Verify it with the version that recorded it."
            ),
            Self::NotReplayed(reason) => format!(
                "The file hasn't been edited, but HSM Dojo couldn't replay all of the recorded \
                 commands because {reason}."
            ),
        };
        f.write_str(&escape_control(&message))
    }
}

/// Verifies a result. `lesson` is the built-in lesson that the result refers to, if any.
///
/// This doesn't check the free text in `parsed`, such as step titles and takeaways. To display a
/// result, use [`check`] instead.
pub async fn verify(
    parsed: &ParsedResult,
    lesson: Option<Rc<Lesson>>,
    runner: &mut impl ReplayRunner,
) -> Verdict {
    check(String::new(), parsed.clone(), lesson, runner)
        .await
        .verdict
}

/// Verifies `parsed`, the result read from `file`, and updates its wording to match the lesson.
///
/// Free text, such as step titles and takeaways, isn't verified, so it's replaced with the lesson's
/// current wording. This also lets a class report group the same mistake across results saved
/// before and after a lesson was reworded.
pub async fn check(
    file: String,
    parsed: ParsedResult,
    lesson: Option<Rc<Lesson>>,
    runner: &mut impl ReplayRunner,
) -> CheckedResult {
    let mut result = parsed.result;
    let mut graded_lab = None;
    let custom = result.custom_lesson.as_ref();
    let lesson = custom.map(|it| Rc::clone(it.lesson())).or(lesson);
    let ticket = lesson.clone().filter(|lesson| lesson.unaided);
    let verdict = match parsed.first_edit {
        Some(location) => Verdict::Edited(location),
        None => replay_attempts(&mut result, &mut graded_lab, lesson, runner).await,
    };
    if matches!(verdict, Verdict::Verified(_)) {
        replay_related(&mut result, runner).await;
    } else if verdict.is_invalid() {
        result.confirmed.clear();
        result.replayed.clear();
    }
    result.ticket_points = ticket.and_then(|ticket| {
        let graded = result.graded()?;
        if graded_lab.is_some() {
            return Some(graded.claim.score().1);
        }
        let goals = start_lab(&result, graded, &ticket)?.ticket_goals(true);
        Some(goals.iter().filter(|goal| !goal.safeguard).count())
    });
    let is_complete = result
        .graded()
        .is_some_and(|attempt| attempt.claim.complete);
    let deleted = graded_lab
        .as_ref()
        .filter(|_| !is_complete)
        .map(Lab::deleted_resources)
        .unwrap_or_default();
    let harm = (graded_lab.as_ref().zip(result.graded()))
        .map(|(lab, attempt)| harm::warnings(lab, &attempt.claim, &deleted))
        .unwrap_or_default();
    CheckedResult {
        file,
        result,
        verdict,
        deleted,
        harm,
        grade_override: None,
    }
}

/// Replays every attempt. If an attempt's claimed outcome is confirmed, it's replaced with the
/// outcome computed by the replay. `graded_lab` receives the graded attempt's final state.
async fn replay_attempts(
    result: &mut ResultFile,
    graded_lab: &mut Option<Lab>,
    lesson: Option<Rc<Lesson>>,
    runner: &mut impl ReplayRunner,
) -> Verdict {
    let Some(lesson) = lesson.filter(|lesson| lesson.id == result.exercise) else {
        if result.version != VERSION {
            return Verdict::OtherVersion(result.version.clone());
        }
        return Verdict::Failed(format!(
            "exercise: there's no exercise with the ID {}",
            result.exercise
        ));
    };
    result.title.clone_from(&lesson.title);

    if replay_cost(result) > MAX_REPLAY_COST {
        return Verdict::NotReplayed(format!(
            "the attempts in the file exceed the replay limit of {MAX_REPLAY_COST} inputs"
        ));
    }

    let mut verdict = Verdict::Verified(Vec::new());
    for index in 0..result.attempts.len() {
        let entry = &result.attempts[index];
        let number = index + 1;
        let is_graded = result.graded_index() == Some(index);

        let replayed = match entry.gap_reason() {
            // An ungraded attempt with missing inputs gets a remark but doesn't affect the verdict.
            Some(_) if !is_graded => continue,
            Some(reason) => Err(ReplayError::NotReplayed(reason)),
            None => replay(result, entry, &lesson, runner).await,
        };
        match replayed {
            Ok((lab, claim)) => {
                if let Some(earned) = claim.achievement {
                    result.confirmed.push((entry.start.clone(), earned));
                }
                result.attempts[index].claim = claim;
                result.replayed.push(index);
                // An attempt that now replays as complete can take over as the graded one.
                if result.graded_index() == Some(index) {
                    let claim = &result.attempts[index].claim;
                    let unmet = (!claim.complete).then(|| unmet_goals(&lab, claim));
                    verdict = Verdict::Verified(unmet.unwrap_or_default());
                    *graded_lab = Some(lab);
                }
            }
            Err(ReplayError::NotReplayed(reason)) => {
                return Verdict::NotReplayed(format!("attempt {number} {reason}"));
            }
            Err(ReplayError::Mismatch(mismatch)) => {
                // Other builds may simulate differently, so a mismatch fails verification only if
                // this build both recorded the attempt and saved the file.
                if result.version != VERSION {
                    return Verdict::OtherVersion(result.version.clone());
                }
                if entry.version == VERSION {
                    return Verdict::Failed(format!("attempt {number}, {mismatch}"));
                }
                if is_graded {
                    return Verdict::OtherVersion(entry.version.clone());
                }
            }
        }
    }
    verdict
}

/// Replays the attempts at the lesson's other versions that could raise the best achievement. One
/// that can't be replayed earns nothing, and doesn't affect the verdict.
async fn replay_related(result: &mut ResultFile, runner: &mut impl ReplayRunner) {
    let mut cost = replay_cost(result);
    for attempt in result.related.iter().filter(|it| !it.inputs.is_empty()) {
        let RelatedAttempt {
            start,
            inputs,
            revision,
            ..
        } = attempt;
        let Some(exercise) = start.lesson.as_deref().and_then(Exercise::find) else {
            continue;
        };
        let entry = exercise.entry;
        let at_most = if entry.id == entry.guided_id() {
            Achievement::Completed
        } else {
            Achievement::Unaided
        };
        if result.best_achievement() >= Some(at_most) {
            continue;
        }
        cost = cost
            .saturating_add(Attempt::count_inputs(inputs))
            .saturating_add(ATTEMPT_START_COST);
        if cost > MAX_REPLAY_COST {
            return;
        }
        if other_versions(&result.exercise).contains(&entry)
            && inputs.iter().all(|it| it.input != RecordedInput::Gap)
            && let Some(lesson) = runner.lesson(exercise).await.map(Rc::new)
            && let Some(mut lab) = start_built_in(start, *revision, &lesson)
            && replay_inputs(&mut lab, inputs, runner).await.is_ok()
            && let Some(earned) = Claim::of_lab(&lesson, &lab).achievement
        {
            result.confirmed.push((start.clone(), earned));
        }
    }
}

fn replay_cost(result: &ResultFile) -> usize {
    result.attempts.iter().fold(0_usize, |cost, entry| {
        cost.saturating_add(Attempt::count_inputs(&entry.inputs))
            .saturating_add(ATTEMPT_START_COST)
    })
}

enum ReplayError {
    /// The replay doesn't match the recorded attempt. Holds a message that says where and how.
    Mismatch(String),
    /// The replay couldn't finish. Contains the reason, written to follow a subject such as
    /// "attempt 2".
    NotReplayed(&'static str),
}

/// Replays an attempt and checks its claim. If they agree, returns the lab in its final state and
/// the recomputed claim.
async fn replay(
    result: &ResultFile,
    entry: &AttemptEntry,
    lesson: &Rc<Lesson>,
    runner: &mut impl ReplayRunner,
) -> Result<(Lab, Claim), ReplayError> {
    let Some(mut lab) = start_lab(result, entry, lesson) else {
        return Err(ReplayError::Mismatch(
            "start: the starting state doesn't match the exercise".to_owned(),
        ));
    };

    replay_inputs(&mut lab, &entry.inputs, runner).await?;
    migrate::stop_running_lines(&mut lab, entry);

    let mut replayed = Claim::of_lab(lesson, &lab);
    if lesson.unaided {
        replayed.goals = lab.ticket_goals(replayed.complete);
    }
    let contradiction = if entry.version == VERSION {
        entry.claim.contradiction(&replayed)
    } else {
        entry.claim.contradiction_across_builds(&replayed, lesson)
    };
    match contradiction {
        Some(_) if entry.version == VERSION && lab.has_examined_password() => {
            Err(ReplayError::NotReplayed(EXAMINED_PASSWORD))
        }
        Some(mismatch) => Err(ReplayError::Mismatch(mismatch)),
        None => Ok((lab, replayed)),
    }
}

async fn replay_inputs(
    lab: &mut Lab,
    inputs: &[Rc<RecordingEntry>],
    runner: &mut impl ReplayRunner,
) -> Result<(), ReplayError> {
    let mut catch_up = CatchUp::default();
    for (number, recorded) in (1..).zip(inputs) {
        if matches!(
            recorded.input,
            RecordedInput::Fault(..) | RecordedInput::AddHsm
        ) && !lab.allows_faults()
        {
            return Err(ReplayError::Mismatch(format!(
                "input {number}: the Faults tab isn't available in this exercise"
            )));
        }

        catch_up
            .run(lab, recorded, runner)
            .await
            .map_err(ReplayError::NotReplayed)?;
        for _ in 0..=recorded.repeats {
            replay_input(lab, recorded, runner)
                .await
                .map_err(ReplayError::NotReplayed)?;
        }
    }
    Ok(())
}

/// Replays one input once and returns its effects.
///
/// # Errors
/// Returns the reason that the replay can't continue, written to follow a subject such as
/// "attempt 2".
pub(super) async fn replay_input(
    lab: &mut Lab,
    recorded: &RecordingEntry,
    runner: &mut impl ReplayRunner,
) -> Result<Vec<Effect>, &'static str> {
    // Recordings leave out the output of nearly every job, so each one has to run again.
    let mut finished_job = None;
    if let Some(job) = lab.awaited_job(recorded.terminal)
        && recorded.input == RecordedInput::Job
    {
        let output = runner
            .run(&job)
            .await
            .ok_or("needs the cryptography module, which isn't available")?;
        finished_job = Some((job, output));
    }

    let effects = lab.replay(recorded, finished_job, runner.certificates());
    if runner.pause().await {
        Ok(effects)
    } else {
        Err("was interrupted during replay")
    }
}

/// Creates the lab that a replay begins with. Returns `None` if the start isn't valid for the
/// exercise, such as when it names a different preset.
pub(super) fn start_lab(
    result: &ResultFile,
    entry: &AttemptEntry,
    lesson: &Rc<Lesson>,
) -> Option<Lab> {
    let start = &entry.start;
    if let Some(custom) = &result.custom_lesson {
        return custom
            .matches_start(start)
            .then(|| Lab::from_custom_lesson(start.clone(), Rc::clone(custom)));
    }
    start_built_in(start, entry.revision, lesson)
}

fn start_built_in(start: &Start, revision: Option<u32>, lesson: &Rc<Lesson>) -> Option<Lab> {
    let expected = Start::lesson(Exercise::find(&lesson.id)?, start.seed)?;
    let is_valid = expected.lesson == start.lesson
        && expected.preset == start.preset
        && expected.flavour == start.flavour;
    is_valid.then(|| Lab::at_revision(start.clone(), Rc::clone(lesson), revision))
}

fn unmet_goals(lab: &Lab, claim: &Claim) -> Vec<String> {
    if lab.is_task() || lab.is_scenario_exam() || lab.lesson().is_some_and(Lesson::is_repair_drill)
    {
        let missed = claim.goals.iter().filter(|goal| !goal.met);
        return missed
            .map(|goal| {
                if goal.safeguard {
                    format!("Safeguard broken: {}", goal.text)
                } else {
                    format!("Goal not met: {}", goal.text)
                }
            })
            .collect();
    }
    // What an optional step still needs isn't the reason that the learner didn't finish.
    if lab.current_step().is_some_and(|step| step.optional) {
        let stopped_at = claim.stopped_at.iter();
        return stopped_at
            .map(|step| format!("Stopped at \"{step}\"."))
            .collect();
    }
    lab.unmet_conditions(FIRST_TERMINAL, true)
        .iter()
        .map(|sentence| dojo_lesson::plain_sentence(sentence))
        .collect()
}

/// The blocking form of [`check`]. `run` performs the cryptographic jobs.
#[cfg(not(target_arch = "wasm32"))]
pub fn check_blocking(
    file: String,
    parsed: ParsedResult,
    run: fn(&Job) -> JobOutput,
) -> CheckedResult {
    let lesson = dojo_lab::course::built_in(&parsed.result.exercise).map(Rc::new);
    dojo_lab::run_blocking(run, async |runner| {
        check(file, parsed, lesson, runner).await
    })
}
