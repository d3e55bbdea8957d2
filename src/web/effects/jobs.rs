//! Has the web worker run the cryptographic jobs for which programs wait. It starts with the first job, gets one at a
//! time, and stays for later ones.
//!
//! The worker (`crates/jobs`) may be missing, fail, or never answer. Then it is started again, after a delay that
//! grows. Meanwhile the programs wait, and the page says why.

use std::{cell::RefCell, rc::Rc};

use dojo_base::{
    crypto::{Job, JobOutput},
    saved,
};
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::{
    lab::{Input, TerminalId},
    web::{
        browser::Worker,
        state::{Action, LabHandle},
    },
};

/// Milliseconds in which the worker must start, or answer. It doubles with each failure.
const PATIENCE: u32 = 10_000;

/// Milliseconds until the worker is started again. It doubles with each failure.
const DELAY: u32 = 1_000;

/// Maximum of both, in milliseconds.
const LIMIT: u32 = 60_000;

/// Returns an element that shows nothing, and has the jobs of a lab run for as long as it is there.
pub fn jobs(handle: &LabHandle) -> Html {
    html! { <Jobs handle={handle.clone()} /> }
}

#[derive(Clone, PartialEq, Properties)]
struct JobsProps {
    handle: LabHandle,
}

#[function_component]
fn Jobs(JobsProps { handle }: &JobsProps) -> Html {
    let runner = use_mut_ref(|| Runner::new(handle)).borrow().clone();
    let (last, handle) = (runner.clone(), handle.clone());
    use_effect(move || {
        runner.0.borrow_mut().handle = handle;
        runner.go_on();
    });
    use_effect_with((), |()| move || last.end());
    Html::default()
}

/// The worker, and what it does.
struct Work {
    /// The lab as it was drawn last.
    handle: LabHandle,
    worker: Option<Worker>,
    /// The worker asks for a job.
    is_idle: bool,
    /// The job that the worker has, and the terminal whose program waits for it.
    given: Option<(TerminalId, Rc<Job>)>,
    /// The terminal that had its turn last.
    last: TerminalId,
    /// Failures since the last answer.
    failures: u32,
    /// Runs out when the worker should have said something, or when it is started again.
    timer: Option<Timeout>,
}

impl Work {
    /// Returns the job that comes next, with its terminal. The terminals take turns.
    fn next(&self) -> Option<(TerminalId, Rc<Job>)> {
        // A result that's queued behind a chunk hasn't reached its program, which would ask for the same job again.
        if self.handle.model().is_waiting_for_chunk() {
            return None;
        }
        let terminals = self.handle.model().terminals().iter();
        let waiting =
            terminals.filter_map(|terminal| Some((terminal.id, Rc::clone(terminal.job()?))));
        waiting.min_by_key(|(id, _)| (*id <= self.last, *id))
    }

    /// Returns a time that doubles with each failure.
    fn growing(&self, millis: u32) -> u32 {
        // Far beyond the limit, and no overflow.
        (millis << self.failures.min(8)).min(LIMIT)
    }
}

/// Runs the jobs of one lab.
#[derive(Clone)]
struct Runner(Rc<RefCell<Work>>);

impl Runner {
    fn new(handle: &LabHandle) -> Self {
        let handle = handle.clone();
        let (worker, is_idle, given, last, failures, timer) = (None, false, None, 0, 0, None);
        Self(Rc::new(RefCell::new(Work {
            handle,
            worker,
            is_idle,
            given,
            last,
            failures,
            timer,
        })))
    }

    /// Gives the next job to the worker if that asks for one. Starts the worker if there is none.
    fn go_on(&self) {
        let mut work = self.0.borrow_mut();
        let Some((terminal, job)) = work.next() else {
            if work.worker.is_none() {
                // The learner has ended the command. The next one does not have to wait.
                (work.failures, work.timer) = (0, None);
            }
            return;
        };
        match &work.worker {
            Some(worker) if work.is_idle => {
                worker.tell(&saved::write(&*job));
                (work.is_idle, work.given, work.last) = (false, Some((terminal, job)), terminal);
            }
            None if work.timer.is_none() => {
                let runner = self.clone();
                work.worker = Worker::start(move |said| runner.hear(said));
            }
            _ => return,
        }
        work.timer = self.after(work.growing(PATIENCE), Self::fail);
    }

    /// Takes what the worker says, or that it has failed.
    fn hear(&self, said: Option<String>) {
        let answer = said.and_then(|text| saved::read::<Option<JobOutput>>(&text).ok());
        let given = self.0.borrow_mut().given.take();
        match (given, answer) {
            // It has started.
            (None, Some(None)) => {
                self.rest();
                self.go_on();
            }
            // The next job follows when the page is drawn with this answer.
            (Some((terminal, job)), Some(Some(answer))) => {
                self.rest();
                self.0.borrow_mut().failures = 0;
                let handle = self.0.borrow().handle.at(terminal);
                handle.input(Input::Job(Rc::unwrap_or_clone(job), answer));
            }
            _ => self.fail(),
        }
    }

    fn rest(&self) {
        let mut work = self.0.borrow_mut();
        (work.is_idle, work.timer) = (true, None);
    }

    /// Ends the worker, and starts it again after a delay.
    fn fail(&self) {
        self.end();
        let mut work = self.0.borrow_mut();
        work.timer = self.after(work.growing(DELAY), |runner| {
            runner.0.borrow_mut().timer = None;
            runner.go_on();
        });
        work.failures += 1;
        let handle = work.handle.clone();
        drop(work);
        handle.act(Action::JobsFailed);
    }

    fn after(&self, millis: u32, act: fn(&Self)) -> Option<Timeout> {
        let runner = self.clone();
        Some(Timeout::new(millis, move || act(&runner)))
    }

    fn end(&self) {
        let mut work = self.0.borrow_mut();
        (work.worker, work.is_idle, work.given, work.timer) = (None, false, None, None);
    }
}
