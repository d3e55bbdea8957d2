//! Tests how the app sends jobs (cryptographic computations) to its web worker, and how it recovers
//! when the worker fails.
//!
//! The worker is a mock, so each test decides when and how it responds.

use dojo_base::{
    crypto::{Job, JobOutput},
    saved,
};
use dojo_lab::Input;
use hsm_dojo::web::state::Action;
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, HtmlInputElement};

use crate::support::{
    Override, TestPage, all_records, assert_contains, document, enter_line, wait_for_render,
    wait_until, window,
};

/// JavaScript for a mock `Worker` class. Each instance adds itself to `list` and records the
/// messages that it receives.
const MOCK_WORKER: &str = "return class extends EventTarget {
    constructor(address) {
        super();
        Object.assign(this, { address, told: [], isRunning: true });
        list.push(this);
    }
    postMessage(text) { this.told.push(text); }
    terminate() { this.isRunning = false; }
}";

/// Part of the notice that appears while a command is waiting on a failed worker.
const WORKER_FAILED_NOTICE: &str = "This command needs HSM Dojo's cryptography module";

/// A guard that mocks web workers until it's dropped. It also intercepts timers of one second or
/// longer, so that tests can trigger timeouts and restarts without waiting.
struct MockWorkers {
    /// Every worker that the app has started, oldest first.
    list: Array,
    /// Intercepted timer callbacks (one second or longer). Only [`Self::fire_timers`] runs them.
    timers: Array,
    /// A `<script>` element whose `data-worker` attribute gives the app the worker's URL.
    script: Element,
    _overrides: [Override; 3],
}

impl MockWorkers {
    fn new() -> Self {
        let window = JsValue::from(window());
        let list = Array::new();
        let timers = Array::new();
        let build_mock = |body: &str, target: &Array, real: &JsValue| {
            Function::new_with_args("list, real", body)
                .call2(&JsValue::NULL, target, real)
                .unwrap()
        };
        let set_timeout = "return (act, delay) => \
            delay < 1000 ? real.call(window, act, delay) : (list.push(act), act)";
        let clear_timeout = "return timer => \
            list.includes(timer) ? list.splice(list.indexOf(timer), 1) : real.call(window, timer)";
        let overrides = [
            Override::new(&window, "Worker", |real| {
                build_mock(MOCK_WORKER, &list, real)
            }),
            Override::new(&window, "setTimeout", |real| {
                build_mock(set_timeout, &timers, real)
            }),
            Override::new(&window, "clearTimeout", |real| {
                build_mock(clear_timeout, &timers, real)
            }),
        ];

        let document = document();
        let script = document.create_element("script").unwrap();
        script
            .set_attribute("data-worker", "the-worker.js")
            .unwrap();
        document.head().unwrap().append_child(&script).unwrap();

        Self {
            list,
            timers,
            script,
            _overrides: overrides,
        }
    }

    fn latest(&self) -> JsValue {
        self.list.get(self.list.length() - 1)
    }

    fn latest_property(&self, name: &str) -> JsValue {
        Reflect::get(&self.latest(), &name.into()).unwrap()
    }

    fn is_running(&self) -> bool {
        self.latest_property("isRunning").is_truthy()
    }

    async fn wait_for_count(&self, count: u32) {
        wait_until("a worker", || self.list.length() == count).await;
    }

    /// Waits for the latest worker to receive a job, then removes the job from its queue.
    async fn take_job(&self) -> Job {
        let messages: Array = self.latest_property("told").unchecked_into();
        wait_until("a job", || messages.length() > 0).await;
        assert_eq!(
            messages.length(),
            1,
            "the worker should get one job at a time"
        );
        saved::read(&messages.shift().as_string().unwrap()).unwrap()
    }

    /// Simulates the most recently started worker sending `event` to the app.
    fn dispatch(&self, event: &str, data: &str) {
        let body = "worker.dispatchEvent(Object.assign(new Event(event), { data }))";
        Function::new_with_args("worker, event, data", body)
            .call3(&JsValue::NULL, &self.latest(), &event.into(), &data.into())
            .unwrap();
    }

    /// Sends a job's output to the app. Pass `None` to signal that the worker is ready.
    fn respond(&self, output: Option<JobOutput>) {
        self.dispatch("message", &saved::write(&output));
    }

    /// Acts as the worker, running each job and returning its output, until the command finishes.
    async fn run_jobs(&self, page: &TestPage) {
        while !page.is_ready() {
            let job = self.take_job().await;
            self.respond(Some(dojo_jobs::run(&job)));
            wait_for_render().await;
        }
    }

    fn fire_timers(&self) {
        let timers = self.timers.slice(0, self.timers.length());
        self.timers.set_length(0);
        for callback in timers.iter() {
            callback
                .unchecked_into::<Function>()
                .call0(&JsValue::NULL)
                .unwrap();
        }
    }
}

impl Drop for MockWorkers {
    fn drop(&mut self) {
        self.script.remove();
    }
}

/// Starts generating an RSA key, without waiting for the command to finish.
fn start_key_generation(page: &TestPage, bits: u32) {
    enter_line(
        &page.input(),
        &format!("openssl genrsa -out new.key {bits}"),
    );
}

fn key_bits(job: &Job) -> u32 {
    match job {
        Job::Search(search) => search.bits,
        other => panic!("{other:?}"),
    }
}

#[wasm_bindgen_test]
async fn one_worker_alternates_between_two_terminals() {
    let workers = MockWorkers::new();
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    assert_eq!(
        workers.list.length(),
        0,
        "the worker shouldn't start until there's a job"
    );

    start_key_generation(&page, 1_024);
    workers.wait_for_count(1).await;
    assert_eq!(workers.latest_property("address"), "the-worker.js");

    page.click_element("[aria-label='Open another terminal']")
        .await;
    let second: HtmlInputElement = page.get("[aria-label='Terminal 2 input']").unchecked_into();
    enter_line(&second, "openssl genrsa 2048");
    wait_for_render().await;
    workers.respond(None);

    let mut key_sizes = Vec::new();
    for _ in 0..4 {
        let job = workers.take_job().await;
        key_sizes.push(key_bits(&job));
        workers.respond(Some(dojo_jobs::run(&job)));
    }
    assert_eq!(key_sizes, [1_024, 2_048, 1_024, 2_048]);

    workers.run_jobs(&page).await;
    page.submit("head -1 new.key").await;
    assert_contains(&page.output(), "-----BEGIN RSA PRIVATE KEY-----");
    assert_eq!(workers.list.length(), 1);

    page.close().await;
    assert!(!workers.is_running());
}

#[wasm_bindgen_test]
async fn result_after_ctrl_c_is_ignored() {
    let workers = MockWorkers::new();
    let page = TestPage::fresh("#/sandbox").await;
    start_key_generation(&page, 1_024);
    workers.wait_for_count(1).await;
    workers.respond(None);
    let canceled = workers.take_job().await;
    page.press_ctrl("c");
    wait_until("a prompt", || page.is_ready()).await;

    start_key_generation(&page, 2_048);
    wait_for_render().await;
    let output = page.output();
    let records = all_records();
    workers.respond(Some(dojo_jobs::run(&canceled)));
    assert_eq!(
        key_bits(&workers.take_job().await),
        2_048,
        "the next job should be sent"
    );
    assert_eq!(page.output(), output);
    assert_eq!(all_records(), records);
    page.close().await;
}

#[wasm_bindgen_test]
async fn key_generation_resumes_after_reload() {
    let workers = MockWorkers::new();
    let page = TestPage::fresh("#/sandbox").await;
    start_key_generation(&page, 1_024);
    workers.wait_for_count(1).await;
    workers.respond(None);
    workers.respond(Some(dojo_jobs::run(&workers.take_job().await)));
    workers.take_job().await;
    let page = page.reload().await;
    workers.wait_for_count(2).await;
    workers.respond(None);
    workers.run_jobs(&page).await;
    assert_contains(&page.output(), "e is 65537");
    page.close().await;
}

#[wasm_bindgen_test]
async fn failed_worker_restarts_and_command_continues() {
    let workers = MockWorkers::new();
    let page = TestPage::fresh("#/sandbox").await;
    start_key_generation(&page, 1_024);
    let failures: [fn(&MockWorkers); 5] = [
        |workers| workers.dispatch("error", ""),
        |workers| workers.dispatch("message", "rubbish"),
        |workers| workers.fire_timers(),
        |workers| {
            workers.respond(None);
            workers.respond(None);
        },
        |workers| workers.dispatch("message", "{\"made\":7}"),
    ];

    for (worker_count, fail) in (1..).zip(failures) {
        workers.wait_for_count(worker_count).await;
        fail(&workers);
        wait_until("a note", || page.notes().contains(WORKER_FAILED_NOTICE)).await;
        assert!(!workers.is_running(), "{worker_count}");
        assert_eq!(
            workers.list.length(),
            worker_count,
            "the restart should wait for a timer"
        );

        workers.fire_timers();
    }

    workers.wait_for_count(6).await;
    workers.respond(None);
    workers.run_jobs(&page).await;
    assert!(!page.notes().contains(WORKER_FAILED_NOTICE));
    assert_contains(&page.output(), "e is 65537");
    page.close().await;
}

#[wasm_bindgen_test]
async fn ctrl_c_cancels_stuck_command_and_next_one_retries_immediately() {
    let workers = MockWorkers::new();
    let page = TestPage::fresh("#/sandbox").await;
    start_key_generation(&page, 1_024);
    workers.wait_for_count(1).await;
    workers.dispatch("error", "");
    wait_until("a note", || page.notes().contains(WORKER_FAILED_NOTICE)).await;

    page.press_ctrl("c");
    wait_until("a prompt", || page.is_ready()).await;
    assert!(!page.notes().contains(WORKER_FAILED_NOTICE));

    start_key_generation(&page, 1_024);
    workers.wait_for_count(2).await;
    assert!(
        !page.notes().contains(WORKER_FAILED_NOTICE),
        "the new worker hasn't failed"
    );
    page.close().await;
}

#[wasm_bindgen_test]
fn job_events_do_not_stop_demonstration() {
    let job = Job::Verify {
        key: Default::default(),
        digest: Default::default(),
        signature: Default::default(),
    };
    let input = Input::Job(job, JobOutput::Data(Default::default()));
    assert!(!Action::Input(input).is_learner_action());
    assert!(!Action::JobsFailed.is_learner_action());
}
