//! Runs replays synchronously, for the `hsm-dojo` command and for tests.

use std::{
    pin::pin,
    rc::Rc,
    task::{Context, Poll, Waker},
};

use dojo_base::crypto::{Job, JobOutput};
use dojo_cluster::assets::Certificates;

use super::ReplayRunner;

/// A [`ReplayRunner`] that runs each cryptographic job on the current thread.
pub struct BlockingRunner {
    certificates: Rc<Certificates>,
    run_job: fn(&Job) -> JobOutput,
}

impl ReplayRunner for BlockingRunner {
    fn certificates(&self) -> &Rc<Certificates> {
        &self.certificates
    }

    async fn run(&mut self, job: &Job) -> Option<JobOutput> {
        Some((self.run_job)(job))
    }
}

/// Runs `task` to completion. `run_job` performs the cryptographic jobs.
///
/// # Panics
/// Panics if `task` waits for anything other than the runner.
pub fn run_blocking<T>(
    run_job: fn(&Job) -> JobOutput,
    task: impl AsyncFnOnce(&mut BlockingRunner) -> T,
) -> T {
    let mut runner = BlockingRunner {
        certificates: Rc::new(Certificates::built_in()),
        run_job,
    };
    match pin!(task(&mut runner)).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => output,
        Poll::Pending => unreachable!("this runner never waits"),
    }
}
