//! Runs the simulated programs' cryptographic operations (jobs) in a web worker (`crates/jobs`).
//!
//! The worker starts when the first job is requested, handles one job at a time, and stays alive
//! for later jobs. If it fails to load, crashes, or times out, it's restarted with exponential
//! backoff. Meanwhile, the programs keep waiting and the page explains the delay.

use std::{cell::RefCell, rc::Rc};

use dojo_base::{
    crypto::{Job, JobOutput},
    saved,
};
use dojo_lab::{Input, TerminalId};
use gloo::timers::callback::Timeout;
use yew::prelude::*;

use crate::web::{
    browser::Worker,
    state::{Action, LabHandle},
};

/// How long to wait for the worker to start or to finish a job. Doubles after each failure.
const TIMEOUT_MILLIS: u32 = 10_000;

/// How long to wait before restarting a failed worker. This doubles with each failure.
const RESTART_DELAY_MILLIS: u32 = 1_000;

/// The upper limit for both the worker's timeout and its restart delay.
const BACKOFF_MAX_MILLIS: u32 = 60_000;

/// Renders an invisible component that runs the lab's cryptographic jobs while it's mounted.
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
    let runner_to_stop = runner.clone();
    let handle = handle.clone();
    use_effect(move || {
        runner.0.borrow_mut().handle = handle;
        runner.run_next();
    });
    use_effect_with((), |()| move || runner_to_stop.stop());
    Html::default()
}

struct RunnerState {
    /// The lab as of the latest render.
    handle: LabHandle,
    worker: Option<Worker>,
    /// Whether the worker has started and is ready for a job.
    is_idle: bool,
    /// The job that the worker is running, and the terminal that's waiting for it.
    running: Option<(TerminalId, Rc<Job>)>,
    /// The terminal whose job was most recently sent to the worker. Used to make terminals take
    /// turns.
    last_terminal: TerminalId,
    /// The number of failures since a job last succeeded.
    failures: u32,
    /// The timer for the worker's response timeout. After a failure, it schedules the restart
    /// instead.
    timer: Option<Timeout>,
}

impl RunnerState {
    /// Picks the next job to run, taking the terminals in round-robin order.
    fn next_job(&self) -> Option<(TerminalId, Rc<Job>)> {
        let model = self.handle.model();
        // While part of the app is downloading, all inputs are queued, including job results. A
        // terminal with a queued result still appears to be waiting, so its job would run twice.
        if model.is_waiting_for_chunk() {
            return None;
        }
        model
            .terminals()
            .iter()
            .filter_map(|terminal| Some((terminal.id, Rc::clone(terminal.job()?))))
            .min_by_key(|(id, _)| (*id <= self.last_terminal, *id))
    }

    fn backoff(&self, millis: u32) -> u32 {
        // Cap the shift to prevent overflow. Eight doublings already exceed `BACKOFF_MAX_MILLIS`.
        (millis << self.failures.min(8)).min(BACKOFF_MAX_MILLIS)
    }
}

/// Runs a lab's cryptographic jobs. Clones share state, so each timer and listener can hold one.
#[derive(Clone)]
struct Runner(Rc<RefCell<RunnerState>>);

impl Runner {
    fn new(handle: &LabHandle) -> Self {
        Self(Rc::new(RefCell::new(RunnerState {
            handle: handle.clone(),
            worker: None,
            is_idle: false,
            running: None,
            last_terminal: 0,
            failures: 0,
            timer: None,
        })))
    }

    /// If a job is waiting, sends it to the idle worker, or starts a worker if there isn't one.
    fn run_next(&self) {
        let mut state = self.0.borrow_mut();
        let Some((terminal, job)) = state.next_job() else {
            if state.worker.is_none() {
                // No job needs a worker, for example because the learner canceled the command after
                // the worker failed. Cancel any restart and reset the backoff.
                state.failures = 0;
                state.timer = None;
            }
            return;
        };

        match &state.worker {
            Some(worker) if state.is_idle => {
                worker.post_message(&saved::write(&*job));
                state.is_idle = false;
                state.running = Some((terminal, job));
                state.last_terminal = terminal;
            }
            None if state.timer.is_none() => {
                let runner = self.clone();
                state.worker = Worker::start(move |message| runner.on_message(message));
            }
            _ => return,
        }
        state.timer = Some(self.schedule(state.backoff(TIMEOUT_MILLIS), Self::fail));
    }

    /// Handles a message from the worker. `None` means that the worker failed.
    fn on_message(&self, message: Option<String>) {
        let response = message.and_then(|text| saved::try_read::<Option<JobOutput>>(&text));
        let running = self.0.borrow_mut().running.take();
        match (running, response) {
            // The worker sends `null` once it has started.
            (None, Some(None)) => {
                self.set_idle();
                self.run_next();
            }
            // Passing the result to the lab triggers a render, which starts the next job.
            (Some((terminal, job)), Some(Some(output))) => {
                self.set_idle();
                self.0.borrow_mut().failures = 0;
                let handle = self.0.borrow().handle.for_terminal(terminal);
                handle.input(Input::Job(Rc::unwrap_or_clone(job), output));
            }
            _ => self.fail(),
        }
    }

    fn set_idle(&self) {
        let mut state = self.0.borrow_mut();
        state.is_idle = true;
        state.timer = None;
    }

    fn fail(&self) {
        self.stop();

        let mut state = self.0.borrow_mut();
        state.timer = Some(
            self.schedule(state.backoff(RESTART_DELAY_MILLIS), |runner| {
                runner.0.borrow_mut().timer = None;
                runner.run_next();
            }),
        );
        state.failures += 1;
        let handle = state.handle.clone();
        drop(state);

        handle.dispatch(Action::JobsFailed);
    }

    fn schedule(&self, millis: u32, callback: fn(&Self)) -> Timeout {
        let runner = self.clone();
        Timeout::new(millis, move || callback(&runner))
    }

    fn stop(&self) {
        let mut state = self.0.borrow_mut();
        state.worker = None;
        state.is_idle = false;
        state.running = None;
        state.timer = None;
    }
}
