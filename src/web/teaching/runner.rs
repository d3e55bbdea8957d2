//! Replays in the page: jobs go to a web worker of their own, and the page is drawn in between.

use std::{cell::RefCell, rc::Rc, time::Duration};

use dojo_base::{
    crypto::{Job, JobOutput},
    saved,
};
use dojo_cluster::assets::Certificates;
use gloo::timers::callback::Timeout;
use yew::platform::time::sleep;

use crate::{
    results::Runner,
    web::browser::{self, Worker},
};

/// Milliseconds in which the worker must start, or answer.
const PATIENCE: u32 = 60_000;

/// Microseconds of work after which the page may draw.
const TURN: u64 = 50_000;

/// What is called with the next message of the worker.
type Listener = Rc<RefCell<Option<Box<dyn FnOnce(Option<String>)>>>>;

/// What a replay needs of the page.
pub struct InPage {
    certificates: Rc<Certificates>,
    worker: Option<Worker>,
    listener: Listener,
    /// The address of the page that waits for the verdicts.
    page: String,
    /// When the page has drawn last.
    drawn: u64,
}

fn hear(listener: &Listener, said: Option<String>) {
    if let Some(then) = listener.take() {
        then(said);
    }
}

impl InPage {
    /// Returns one that has no worker yet.
    pub fn new(certificates: Rc<Certificates>) -> Self {
        Self {
            certificates,
            worker: None,
            listener: Listener::default(),
            page: browser::hash(),
            drawn: browser::micros(),
        }
    }

    async fn next_message(&self) -> Option<String> {
        let listener = Rc::clone(&self.listener);
        let _timer = Timeout::new(PATIENCE, move || hear(&listener, None));
        browser::called_back(|then| _ = self.listener.replace(Some(then))).await
    }
}

impl Runner for InPage {
    fn certificates(&self) -> &Rc<Certificates> {
        &self.certificates
    }

    async fn run(&mut self, job: &Job) -> Option<JobOutput> {
        // A worker that fails is dropped, so that no late answer is taken for that of another job.
        let worker = match self.worker.take() {
            Some(worker) => worker,
            None => {
                let listener = Rc::clone(&self.listener);
                let worker = Worker::start(move |said| hear(&listener, said))?;
                self.next_message().await.map(|_| worker)?
            }
        };
        worker.tell(&saved::write(job));
        let answer = saved::read::<Option<JobOutput>>(&self.next_message().await?).ok()??;
        self.worker = Some(worker);
        Some(answer)
    }

    async fn pause(&mut self) -> bool {
        if browser::micros() > self.drawn + TURN {
            sleep(Duration::ZERO).await;
            self.drawn = browser::micros();
        }
        browser::hash() == self.page
    }
}
