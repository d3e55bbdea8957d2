//! Records when an exam started and whether it has ended.

use dojo_base::clock::LabTime;
use dojo_classroom::results::ExamEnd;
use serde::{Deserialize, Serialize};

use super::{fallback_store, is_stale, keys::EXAM_PREFIX, save_now};
use crate::web::{addresses::LabAddress, browser};

/// The start time and status of an exam.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ExamSession {
    /// When the exam started, as Unix time in milliseconds.
    #[serde(rename = "began")]
    pub started_at: u64,
    /// Whether the learner has submitted the exam or run out of time.
    pub is_over: bool,
    /// How the exam ended. The 2026-12-26 release didn't record this.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub end: Option<ExamEnd>,
    /// The lab's clock when the learner chose **Submit**. It identifies the submitted version of an
    /// attempt that was continued in two tabs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub submitted: Option<LabTime>,
}

fn key(address: LabAddress) -> String {
    EXAM_PREFIX.to_owned() + &address.name()
}

/// Extracts the time limit in minutes from an exam's storage key, which ends with a name such as
/// `exam-30.activate-linux`.
fn minutes_in_key(key: &str) -> Option<u32> {
    let name = key.strip_prefix(EXAM_PREFIX)?.strip_prefix("exam-")?;
    name.split('.').next()?.parse().ok()
}

impl ExamSession {
    /// Returns the session for the exam at `address`, or `None` if the exam hasn't started.
    pub(crate) fn of(address: LabAddress) -> Option<Self> {
        fallback_store::read(&key(address))
    }

    /// Returns the addresses of the exams that the learner has started for the lesson at `address`.
    /// There can be several, because each time limit has its own address.
    pub(crate) fn started_exams(address: LabAddress) -> Vec<LabAddress> {
        let keys = fallback_store::keys(EXAM_PREFIX);
        keys.iter()
            .map(|key| address.with_exam(minutes_in_key(key)))
            .filter(|exam| keys.contains(&key(*exam)))
            .collect()
    }

    /// Returns the seconds left in the exam, 0 if it has ended, or `None` if it hasn't started.
    pub(crate) fn seconds_left(address: LabAddress) -> Option<u64> {
        let session = Self::of(address)?;
        let limit = u64::from(address.exam()?) * 60;
        if session.is_over {
            return Some(0);
        }

        let elapsed = browser::now_millis().saturating_sub(session.started_at) / 1_000;
        Some(limit.saturating_sub(elapsed))
    }

    /// Starts the exam's clock, unless it was already started (for example, in another tab).
    pub(crate) fn start(address: LabAddress) {
        if Self::of(address).is_none() {
            let session = Self {
                started_at: browser::now_millis(),
                is_over: false,
                end: None,
                submitted: None,
            };
            fallback_store::replace(&key(address), &session);
        }
    }

    /// Returns the addresses of all exams that have started and still have time left.
    pub(crate) fn in_progress() -> Vec<LabAddress> {
        let mut exams = Self::not_ended();
        exams.retain(|exam| Self::seconds_left(*exam).is_some_and(|seconds| seconds > 0));
        exams
    }

    /// Like [`Self::in_progress`], but includes the exams whose time ran out while the learner was
    /// elsewhere.
    pub(crate) fn not_ended() -> Vec<LabAddress> {
        fallback_store::keys(EXAM_PREFIX)
            .iter()
            .filter_map(|key| {
                let (_, id) = key.strip_prefix(EXAM_PREFIX)?.split_once('.')?;
                Some(LabAddress::lesson(id)?.with_exam(minutes_in_key(key)))
            })
            .filter(|exam| Self::of(*exam).is_some_and(|session| !session.is_over))
            .collect()
    }

    /// Returns how the exam at `address` ended, or `None` if it hasn't or that wasn't recorded.
    pub(crate) fn ending(address: LabAddress) -> Option<ExamEnd> {
        let session = Self::of(address)?;
        if session.is_over {
            return session.end;
        }
        // Time can run out while the app is closed.
        Self::ending_now(address).filter(|end| end.timed_out)
    }

    /// Marks the exam as over and records how it ended. Does nothing unless it's in progress or has
    /// just run out of time.
    pub(crate) fn end(address: LabAddress) {
        Self::finish(address, None);
    }

    /// Ends the exam with the lab that's open in this tab. Does nothing if another tab has a newer
    /// version, because the learner isn't looking at what would be graded.
    pub(crate) fn submit(address: LabAddress) {
        if !is_stale() {
            let clock = save_now()
                .and_then(|handle| Some(handle.model().lab().attempts().last()?.outcome.clock));
            Self::finish(address, clock);
        }
    }

    fn finish(address: LabAddress, submitted: Option<LabTime>) {
        if let Some(session) = Self::of(address).filter(|session| !session.is_over) {
            let ended = Self {
                is_over: true,
                end: Self::ending_now(address),
                submitted,
                ..session
            };
            fallback_store::write(&key(address), &ended);
        }
    }

    fn ending_now(address: LabAddress) -> Option<ExamEnd> {
        let seconds_left = u32::try_from(Self::seconds_left(address)?).ok()?;
        Some(ExamEnd {
            seconds: address
                .exam()?
                .saturating_mul(60)
                .saturating_sub(seconds_left),
            timed_out: seconds_left == 0,
        })
    }
}
