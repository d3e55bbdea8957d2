//! The interface between a front end and code that drives a lab without a learner.

use std::rc::Rc;

use dojo_base::crypto::{Job, JobOutput};
use dojo_cluster::assets::Certificates;
use dojo_lesson::Lesson;

use crate::course::{Exercise, LESSON_FILES};

/// The services that a front end provides while an attempt's recorded inputs are replayed.
#[allow(
    async_fn_in_trait,
    reason = "replays run on one thread, so the futures needn't be `Send`"
)]
pub trait ReplayRunner {
    /// Returns the certificates that the simulated HSMs use.
    fn certificates(&self) -> &Rc<Certificates>;

    /// Runs a cryptographic job. Returns `None` if the cryptography module isn't available.
    async fn run(&mut self, job: &Job) -> Option<JobOutput>;

    /// Loads another version of a result's lesson. If this returns `None`, attempts at that version
    /// earn nothing. The default finds only the lessons that are embedded in this build.
    async fn lesson(&mut self, exercise: Exercise) -> Option<Lesson> {
        let (_, text) = LESSON_FILES
            .iter()
            .find(|(file, _)| *file == exercise.entry.file)?;
        exercise.read_embedded(text).ok()
    }

    /// Yields to the front end after each input. Returning `false` cancels the replay.
    async fn pause(&mut self) -> bool {
        true
    }
}
