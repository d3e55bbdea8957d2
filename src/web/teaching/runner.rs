//! Replays result files and runs lesson tests in the browser, without freezing the page.
//!
//! Cryptographic jobs run in a dedicated web worker, and the replay yields regularly so that the
//! page can render.

use std::{cell::RefCell, rc::Rc, time::Duration};

use dojo_base::{
    crypto::{Job, JobOutput},
    saved,
};
use dojo_cluster::assets::Certificates;
use dojo_lab::{ReplayRunner, course::Exercise};
use dojo_lesson::Lesson;
use gloo::timers::callback::Timeout;
use yew::platform::time::sleep;

use crate::web::{
    browser::{self, Worker},
    network,
};

/// How long to wait for the worker to start or to finish a job before giving up.
const WORKER_TIMEOUT_MS: u32 = 60_000;

/// How long a replay may block the main thread before it yields to the browser.
const TIME_SLICE_MICROS: u64 = 50_000;

const CERTIFICATES_POLL_INTERVAL: Duration = Duration::from_millis(100);

thread_local! {
    static CERTIFICATES: RefCell<Option<Rc<Certificates>>> = RefCell::default();
}

/// Provides the HSM certificates that runners need. Pass `None` until they've been fetched.
pub(crate) fn set_certificates(certificates: Option<Rc<Certificates>>) {
    CERTIFICATES.set(certificates);
}

/// The callback that's waiting for the worker's next message, if any. It receives `None` if the
/// worker fails or times out.
type Listener = Rc<RefCell<Option<Box<dyn FnOnce(Option<String>)>>>>;

/// A [`ReplayRunner`] for the web app. It cancels the replay if the user navigates to another page.
pub(crate) struct BrowserRunner {
    certificates: Rc<Certificates>,
    worker: Option<Worker>,
    listener: Listener,
    /// The URL fragment of the page that started the replay, or `None` to continue on any page.
    page_hash: Option<String>,
    last_yield_micros: u64,
}

fn notify(listener: &Listener, message: Option<String>) {
    if let Some(callback) = listener.take() {
        callback(message);
    }
}

impl BrowserRunner {
    /// Creates a runner for the current page. The worker doesn't start until the first job.
    ///
    /// Waits for the HSM certificates. The app keeps retrying their download until it succeeds, so
    /// there's no error to handle here.
    pub(crate) async fn new() -> Self {
        let page_hash = Some(browser::hash());
        let certificates = loop {
            match CERTIFICATES.with_borrow(Clone::clone) {
                Some(certificates) => break certificates,
                None => sleep(CERTIFICATES_POLL_INTERVAL).await,
            }
        };
        Self {
            certificates,
            worker: None,
            listener: Listener::default(),
            page_hash,
            last_yield_micros: browser::micros(),
        }
    }

    /// Lets replays continue after the user navigates to another page.
    pub(crate) fn keep_running_on_other_pages(&mut self) {
        self.page_hash = None;
    }

    /// Starts a worker and waits for its first message, which signals that it's ready.
    async fn start_worker(&self) -> Option<Worker> {
        let listener = Rc::clone(&self.listener);
        let worker = Worker::start(move |message| notify(&listener, message))?;
        self.next_message().await?;
        Some(worker)
    }

    async fn next_message(&self) -> Option<String> {
        let listener = Rc::clone(&self.listener);
        let _timer = Timeout::new(WORKER_TIMEOUT_MS, move || notify(&listener, None));
        browser::await_callback(|resolve| _ = self.listener.replace(Some(resolve))).await
    }
}

impl ReplayRunner for BrowserRunner {
    fn certificates(&self) -> &Rc<Certificates> {
        &self.certificates
    }

    async fn run(&mut self, job: &Job) -> Option<JobOutput> {
        // Reuse the worker only if this job succeeds. After a failure, a late response could be
        // mistaken for the next job's output.
        let worker = match self.worker.take() {
            Some(worker) => worker,
            None => self.start_worker().await?,
        };
        worker.post_message(&saved::write(job));
        let response = self.next_message().await?;
        let output = saved::try_read::<Option<JobOutput>>(&response)??;
        self.worker = Some(worker);
        Some(output)
    }

    async fn lesson(&mut self, exercise: Exercise) -> Option<Lesson> {
        let text = network::fetch_lesson_text(exercise).await?;
        exercise.read(&text).ok()
    }

    async fn pause(&mut self) -> bool {
        if browser::micros() > self.last_yield_micros + TIME_SLICE_MICROS {
            sleep(Duration::ZERO).await;
            self.last_yield_micros = browser::micros();
        }
        self.page_hash
            .as_ref()
            .is_none_or(|hash| *hash == browser::hash())
    }
}
