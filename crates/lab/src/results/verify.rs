//! Replays the attempts of a result, and says whether its claims follow.

use std::{fmt, rc::Rc};

use dojo_base::{
    crypto::{Job, JobOutput},
    text::visible,
};
use dojo_cluster::assets::Certificates;

use super::{Checked, Claim, Entry, Opened, ResultFile, VERSION};
use crate::{
    course::{Exercise, Lesson},
    lab::{Attempt, Done, FIRST_TERMINAL, Lab, Start},
    view,
};

/// What a result proves and what not, for whoever reads one.
pub const LIMITS: &str = "Verification confirms that the recorded commands produce this result and that the file \
    wasn't edited by hand. It doesn't show who typed the commands, whether they had help, or what they tried in \
    another browser. Dates come from the learner's computer. Someone with programming skills could forge a result \
    that passes verification.";

/// Inputs of one result that are replayed, and as how many the start of an attempt counts. A small file could ask for
/// work without end.
const WORK_MAX: usize = 30_000;
const START_WORK: usize = 50;

/// What a replay needs of a front end.
#[allow(async_fn_in_trait, reason = "no future changes its thread")]
pub trait Runner {
    /// Returns the certificates of the devices.
    fn certificates(&self) -> &Rc<Certificates>;

    /// Runs a cryptographic job; `None` where that is not possible now.
    async fn run(&mut self, job: &Job) -> Option<JobOutput>;

    /// Lets the front end do something else between two inputs. Returns false where nobody waits for the verdict.
    async fn pause(&mut self) -> bool {
        true
    }
}

/// What a check has found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// The attempt that counts follows from its inputs, and no other one is wrong. Has what it lacked at its end.
    Follows(Vec<String>),
    /// The file is not as it was saved, from this place on.
    Edited(String),
    /// A claim does not follow: its place, and how.
    DoesNotFollow(String),
    /// This other version has made it, and here it does not come out the same.
    OtherVersion(String),
    /// It cannot be replayed, for this reason.
    NotReplayed(String),
}

impl Verdict {
    /// Returns the label to show to people.
    pub const fn label(&self) -> &'static str {
        match self {
            Self::Follows(_) => "Verified",
            Self::Edited(_) => "Edited",
            Self::DoesNotFollow(_) => "Failed verification",
            Self::OtherVersion(_) => "Different version",
            Self::NotReplayed(_) => "Not replayed",
        }
    }

    /// Returns the value used in JSON and CSV. Scripts depend on these, so they never change.
    pub const fn word(&self) -> &'static str {
        match self {
            Self::Follows(_) => "follows",
            Self::Edited(_) => "edited",
            Self::DoesNotFollow(_) => "does not follow",
            Self::OtherVersion(_) => "other version",
            Self::NotReplayed(_) => "not replayed",
        }
    }

    /// Returns true where the file says what is not so.
    pub const fn is_wrong(&self) -> bool {
        matches!(self, Self::Edited(_) | Self::DoesNotFollow(_))
    }
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = match self {
            Self::Follows(_) => {
                "Verified. Replaying the recorded commands produces this result.".to_owned()
            }
            Self::Edited(place) => {
                format!(
                    "The file was edited after it was saved (location of the first change: {place})."
                )
            }
            Self::DoesNotFollow(how) => {
                format!(
                    "Failed verification. Replaying the recorded commands doesn't produce this result ({how})."
                )
            }
            Self::OtherVersion(version) => format!(
                "This result was recorded with HSM Dojo {version} and can't be verified with this version ({VERSION}). \
                 Verify it with the version that recorded it."
            ),
            Self::NotReplayed(why) => {
                format!(
                    "The file hasn't been edited, but HSM Dojo couldn't replay all of the recorded commands because \
                     {why}."
                )
            }
        };
        f.write_str(&visible(&words))
    }
}

/// Verifies a result. `lesson` is the built-in lesson for its exercise, if there is one.
///
/// The verdict doesn't cover the titles and sentences in `opened`. To display a result, use [`check`] instead.
pub async fn verify(
    opened: &Opened,
    lesson: Option<Rc<Lesson>>,
    runner: &mut impl Runner,
) -> Verdict {
    check(String::new(), opened.clone(), lesson, runner)
        .await
        .verdict
}

/// Verifies the result that was read from `file`, and updates its wording to match the lesson.
///
/// Verification ignores titles and sentences, so the ones in the file can't be trusted. Replacing them also lets a
/// class report group the same mistake across results that were saved before and after a lesson was reworded.
pub async fn check(
    file: String,
    opened: Opened,
    lesson: Option<Rc<Lesson>>,
    runner: &mut impl Runner,
) -> Checked {
    let Opened {
        mut result,
        changed,
    } = opened;
    let verdict = match changed {
        Some(place) => Verdict::Edited(place),
        None => replay_attempts(&mut result, lesson, runner).await,
    };
    Checked {
        file,
        result,
        verdict,
    }
}

/// Replays every attempt, replacing each confirmed claim with the one from its replay.
async fn replay_attempts(
    result: &mut ResultFile,
    lesson: Option<Rc<Lesson>>,
    runner: &mut impl Runner,
) -> Verdict {
    let lesson = result
        .own
        .as_ref()
        .map(|own| Rc::clone(own.lesson()))
        .or(lesson);
    let Some(lesson) = lesson.filter(|lesson| lesson.id == result.exercise) else {
        return match result.version == VERSION {
            true => Verdict::DoesNotFollow(format!(
                "exercise: there's no exercise with the ID {}",
                result.exercise
            )),
            false => Verdict::OtherVersion(result.version.clone()),
        };
    };
    result.title.clone_from(&lesson.title);
    let work = result.attempts.iter().fold(0_usize, |work, entry| {
        work.saturating_add(Attempt::count(&entry.inputs))
            .saturating_add(START_WORK)
    });
    if work > WORK_MAX {
        return Verdict::NotReplayed(format!(
            "the attempts in the file exceed the replay limit of {WORK_MAX} inputs"
        ));
    }
    let mut verdict = Verdict::Follows(Vec::new());
    for index in 0..result.attempts.len() {
        let entry = &result.attempts[index];
        let (number, counts) = (index + 1, result.counting() == Some(index));
        // Another version may simulate differently, so a mismatch isn't evidence of forgery.
        let other = [&result.version, &entry.version]
            .into_iter()
            .find(|version| *version != VERSION);
        // What keeps another attempt from being checked is a remark.
        let replayed = match entry.gap() {
            Some(_) if !counts => continue,
            Some(why) => Err(Stop::NotReplayed(why)),
            None => replay(result, entry, &lesson, runner).await,
        };
        match (replayed, other) {
            (Ok((lab, claim)), _) => {
                if counts && !claim.complete {
                    verdict = Verdict::Follows(lacks(lab));
                }
                result.attempts[index].claim = claim;
            }
            (Err(Stop::NotReplayed(why)), _) => {
                return Verdict::NotReplayed(format!("attempt {number} {why}"));
            }
            (Err(Stop::Differs(how)), None) => {
                return Verdict::DoesNotFollow(format!("attempt {number}, {how}"));
            }
            (Err(Stop::Differs(_)), Some(other)) if counts || result.version != VERSION => {
                return Verdict::OtherVersion(other.clone());
            }
            _ => {}
        }
    }
    verdict
}

/// Why a replay has not confirmed an attempt.
enum Stop {
    /// The place in the attempt, and what differs there.
    Differs(String),
    /// The end of a sentence about the attempt.
    NotReplayed(&'static str),
}

/// Replays an attempt, and returns the final lab and the claim that the replay supports.
async fn replay(
    result: &ResultFile,
    entry: &Entry,
    lesson: &Rc<Lesson>,
    runner: &mut impl Runner,
) -> Result<(Lab, Claim), Stop> {
    let mut lab = begin(result, &entry.start, lesson).ok_or(Stop::Differs(
        "start: the starting state doesn't match the exercise".to_owned(),
    ))?;
    for (number, recorded) in (1..).zip(&entry.inputs) {
        if matches!(recorded.input, Done::Fault(..) | Done::AddHsm) && !lab.offers_faults() {
            return Err(Stop::Differs(format!(
                "input {number}: the Faults tab isn't available in this exercise"
            )));
        }
        for _ in 0..=recorded.again {
            let job = match lab
                .awaited_job(recorded.terminal)
                .filter(|_| recorded.input == Done::Job)
            {
                Some(job) => {
                    let answer = runner.run(&job).await;
                    Some((
                        job,
                        answer.ok_or(Stop::NotReplayed(
                            "needs the cryptography module, which isn't available",
                        ))?,
                    ))
                }
                None => None,
            };
            lab.replay(recorded, job, runner.certificates());
            if !runner.pause().await {
                return Err(Stop::NotReplayed("was interrupted during replay"));
            }
        }
    }
    let replayed = Claim::of(lesson, &lab.outcome());
    match entry.claim.contradiction(&replayed) {
        Some(how) => Err(Stop::Differs(how)),
        None => Ok((lab, replayed)),
    }
}

/// Returns a lab at this start, if that is a start of the exercise.
fn begin(result: &ResultFile, start: &Start, lesson: &Rc<Lesson>) -> Option<Lab> {
    if let Some(own) = &result.own {
        return own
            .has_start(start)
            .then(|| Lab::of_own(start.clone(), Rc::clone(own)));
    }
    let usual = Start::lesson(Exercise::find(&lesson.id)?, start.seed)?;
    let is_own = (&usual.lesson, usual.preset, usual.flavour)
        == (&start.lesson, start.preset, start.flavour);
    is_own.then(|| Lab::new(start.clone(), Some(Rc::clone(lesson))))
}

/// Returns what is missing of the current step of a lab, a sentence for each part.
fn lacks(lab: Lab) -> Vec<String> {
    lab.missing_parts(FIRST_TERMINAL, true)
        .iter()
        .map(|said| view::plain_sentence(said))
        .collect()
}

/// The blocking form of [`verify`]. `run` performs the cryptographic jobs.
#[cfg(not(target_arch = "wasm32"))]
pub fn verify_now(opened: &Opened, run: fn(&Job) -> JobOutput) -> Verdict {
    check_now(String::new(), opened.clone(), run).verdict
}

/// The blocking form of [`check`]. `run` performs the cryptographic jobs.
#[cfg(not(target_arch = "wasm32"))]
pub fn check_now(file: String, opened: Opened, run: fn(&Job) -> JobOutput) -> Checked {
    use std::task::{Context, Poll, Waker};

    struct InPlace(Rc<Certificates>, fn(&Job) -> JobOutput);

    impl Runner for InPlace {
        fn certificates(&self) -> &Rc<Certificates> {
            &self.0
        }

        async fn run(&mut self, job: &Job) -> Option<JobOutput> {
            Some(self.1(job))
        }
    }

    let lesson = crate::course::built_in(&opened.result.exercise).map(Rc::new);
    let mut runner = InPlace(Rc::new(Certificates::built_in()), run);
    match std::pin::pin!(check(file, opened, lesson, &mut runner))
        .poll(&mut Context::from_waker(Waker::noop()))
    {
        Poll::Ready(checked) => checked,
        Poll::Pending => unreachable!("this runner never waits"),
    }
}
