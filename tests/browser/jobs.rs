//! Cryptographic jobs of programs: how the page hands them to its worker, and what it does when the worker fails. The
//! worker is a fake, for which the test speaks.

use hsm_dojo::{
    crypto::{Job, JobOutput},
    lab::Input,
    saved,
    web::state::Action,
};
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Element, HtmlElement, HtmlInputElement};

use crate::test_page::{Override, TestPage, enter, stored, until, until_drawn};

/// A worker that keeps what it is told.
const WORKER: &str = "return class extends EventTarget {
    constructor(address) {
        super();
        Object.assign(this, { address, told: [], isRunning: true });
        list.push(this);
    }
    postMessage(text) { this.told.push(text); }
    terminate() { this.isRunning = false; }
}";

/// What the page says while a command waits in vain.
const STUCK: &str = "This command needs HSM Dojo's cryptography module";

/// The workers that the page has started. Timers of a second and more run out when the test says so.
struct Workers {
    list: Array,
    timers: Array,
    script: Element,
    _overrides: [Override; 3],
}

impl Workers {
    fn new() -> Self {
        let window = JsValue::from(web_sys::window().unwrap());
        let (list, timers) = (Array::new(), Array::new());
        let make = |body: &str, of: &Array, real: &JsValue| {
            Function::new_with_args("list, real", body)
                .call2(&JsValue::NULL, of, real)
                .unwrap()
        };
        let set = "return (act, delay) => delay < 1000 ? real.call(window, act, delay) : (list.push(act), act)";
        let clear = "return timer => list.includes(timer) ? list.splice(list.indexOf(timer), 1) : real.call(window, timer)";
        let overrides = [
            Override::of(&window, "Worker", |real| make(WORKER, &list, real)),
            Override::of(&window, "setTimeout", |real| make(set, &timers, real)),
            Override::of(&window, "clearTimeout", |real| make(clear, &timers, real)),
        ];
        let document = web_sys::window().unwrap().document().unwrap();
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

    fn last(&self) -> JsValue {
        self.list.get(self.list.length() - 1)
    }

    fn last_has(&self, name: &str) -> JsValue {
        Reflect::get(&self.last(), &name.into()).unwrap()
    }

    fn is_running(&self) -> bool {
        self.last_has("isRunning").is_truthy()
    }

    /// Waits until the page has started so many workers.
    async fn started(&self, count: u32) {
        until("a worker", || self.list.length() == count).await;
    }

    /// Waits until the last worker has a job, and takes it.
    async fn job(&self) -> Job {
        let told: Array = self.last_has("told").unchecked_into();
        until("a job", || told.length() > 0).await;
        assert_eq!(told.length(), 1, "one job at a time");
        saved::read(&told.shift().as_string().unwrap()).unwrap()
    }

    /// Sends an event of the last worker.
    fn send(&self, event: &str, data: &str) {
        let body = "worker.dispatchEvent(Object.assign(new Event(event), { data }))";
        Function::new_with_args("worker, event, data", body)
            .call3(&JsValue::NULL, &self.last(), &event.into(), &data.into())
            .unwrap();
    }

    fn say(&self, answer: Option<JobOutput>) {
        self.send("message", &saved::write(&answer));
    }

    /// Answers jobs until the terminal asks for a line.
    async fn work(&self, page: &TestPage) {
        while !page.is_ready() {
            let job = self.job().await;
            self.say(Some(dojo_jobs::run(&job)));
            until_drawn().await;
        }
    }

    /// Ends all timers that run.
    fn pass_time(&self) {
        let timers = self.timers.slice(0, self.timers.length());
        self.timers.set_length(0);
        timers.iter().for_each(|act| {
            _ = act
                .unchecked_into::<Function>()
                .call0(&JsValue::NULL)
                .unwrap()
        });
    }
}

impl Drop for Workers {
    fn drop(&mut self) {
        self.script.remove();
    }
}

/// Has a key of so many bits made, and does not wait for it.
fn make_key(page: &TestPage, bits: u32) {
    enter(
        &page.input(),
        &format!("openssl genrsa -out new.key {bits}"),
    );
}

fn bits(job: &Job) -> u32 {
    match job {
        Job::Search(search) => search.bits,
        other => panic!("{other:?}"),
    }
}

#[wasm_bindgen_test]
async fn one_worker_makes_keys_for_two_terminals_by_turns() {
    let workers = Workers::new();
    let page = TestPage::fresh("#/sandbox").await;
    page.submit("pwd").await;
    assert_eq!(workers.list.length(), 0, "it starts with the first job");
    make_key(&page, 1_024);
    workers.started(1).await;
    assert_eq!(workers.last_has("address"), "the-worker.js");
    page.get("[aria-label='Open another terminal']")
        .unchecked_into::<HtmlElement>()
        .click();
    until_drawn().await;
    let second: HtmlInputElement = page.get("[aria-label='Terminal 2 input']").unchecked_into();
    enter(&second, "openssl genrsa 2048");
    until_drawn().await;
    workers.say(None);
    let mut turns = Vec::new();
    for _ in 0..4 {
        let job = workers.job().await;
        turns.push(bits(&job));
        workers.say(Some(dojo_jobs::run(&job)));
    }
    assert_eq!(turns, [1_024, 2_048, 1_024, 2_048]);
    workers.work(&page).await;
    page.submit("head -1 new.key").await;
    assert!(
        page.output().contains("-----BEGIN RSA PRIVATE KEY-----"),
        "{}",
        page.output()
    );
    assert_eq!(workers.list.length(), 1);
    page.close().await;
    assert!(!workers.is_running());
}

#[wasm_bindgen_test]
async fn an_answer_after_ctrl_c_changes_nothing() {
    let workers = Workers::new();
    let page = TestPage::fresh("#/sandbox").await;
    make_key(&page, 1_024);
    workers.started(1).await;
    workers.say(None);
    let given_up = workers.job().await;
    page.control("c");
    until("a prompt", || page.is_ready()).await;
    make_key(&page, 2_048);
    until_drawn().await;
    let before = (page.output(), stored());
    workers.say(Some(dojo_jobs::run(&given_up)));
    assert_eq!(bits(&workers.job().await), 2_048, "the next one follows");
    assert_eq!((page.output(), stored()), before);
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_key_is_made_after_a_reload_in_the_middle() {
    let workers = Workers::new();
    let page = TestPage::fresh("#/sandbox").await;
    make_key(&page, 1_024);
    workers.started(1).await;
    workers.say(None);
    workers.say(Some(dojo_jobs::run(&workers.job().await)));
    workers.job().await;
    let page = page.reload().await;
    workers.started(2).await;
    workers.say(None);
    workers.work(&page).await;
    assert!(page.output().contains("e is 65537"), "{}", page.output());
    page.close().await;
}

#[wasm_bindgen_test]
async fn a_worker_that_fails_is_started_again_and_the_command_continues() {
    let workers = Workers::new();
    let page = TestPage::fresh("#/sandbox").await;
    make_key(&page, 1_024);
    let failures: [fn(&Workers); 5] = [
        |workers| workers.send("error", ""),
        |workers| workers.send("message", "rubbish"),
        |workers| workers.pass_time(),
        |workers| {
            workers.say(None);
            workers.say(None);
        },
        |workers| workers.send("message", "{\"made\":7}"),
    ];
    for (before, fail) in (1..).zip(failures) {
        workers.started(before).await;
        fail(&workers);
        until("a note", || page.notes().contains(STUCK)).await;
        assert!(!workers.is_running(), "{before}");
        assert_eq!(
            workers.list.length(),
            before,
            "the next one follows after a time"
        );
        workers.pass_time();
    }
    workers.started(6).await;
    workers.say(None);
    workers.work(&page).await;
    assert!(!page.notes().contains(STUCK));
    assert!(page.output().contains("e is 65537"), "{}", page.output());
    page.close().await;
}

#[wasm_bindgen_test]
async fn ctrl_c_ends_a_command_that_waits_in_vain_and_the_next_one_does_not_wait() {
    let workers = Workers::new();
    let page = TestPage::fresh("#/sandbox").await;
    make_key(&page, 1_024);
    workers.started(1).await;
    workers.send("error", "");
    until("a note", || page.notes().contains(STUCK)).await;
    page.control("c");
    until("a prompt", || page.is_ready()).await;
    assert!(!page.notes().contains(STUCK));
    make_key(&page, 1_024);
    workers.started(2).await;
    assert!(!page.notes().contains(STUCK), "it has not failed yet");
    page.close().await;
}

#[wasm_bindgen_test]
fn an_answer_does_not_stop_a_demonstration() {
    let job = Job::Verify {
        key: Default::default(),
        digest: Default::default(),
        signature: Default::default(),
    };
    assert!(!Action::Input(Input::Job(job, JobOutput::Made(Default::default()))).is_learner_move());
    assert!(!Action::JobsFailed.is_learner_move());
}
