//! A lesson that a learning platform has launched. The platform is a fake of SCORM 1.2, with its data and its failures.

use hsm_dojo::web::{browser, deferred, platform, storage::drop_unsaved};
use js_sys::{Function, Reflect};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Event;

use crate::test_page::{
    CMU, Override, TestPage, full_for, record, storage, stored, until, until_drawn,
};

/// A platform that keeps what it is told. `fails` names the functions that fail.
const PLATFORM: &str = "
    const api = { data, calls: [], fails: '', error: '0' };
    const answer = (name, act) => (...given) => {
        api.calls.push([name, ...given].join(' '));
        if (api.fails.includes('throw')) throw new Error('the platform is down');
        const isFailed = [name, given[0]].some(part => part && api.fails.includes(part));
        api.error = isFailed ? '101' : '0';
        return isFailed ? (name === 'Get' ? '' : 'false') : act(...given);
    };
    api.LMSInitialize = answer('Initialize', () => 'true');
    api.LMSGetValue = answer('Get', name => data[name] ?? '');
    api.LMSSetValue = answer('Set', (name, value) => (data[name] = value, 'true'));
    api.LMSCommit = answer('Commit', () => 'true');
    api.LMSFinish = answer('Finish', () => 'true');
    api.LMSGetLastError = () => api.error;
    return api;";

const LESSON: &str = "#/lesson/activate-linux";
const NOT_TAKEN: &str = "Couldn't send your latest progress to the learning platform.";

/// A page that a platform has launched.
struct Launched {
    api: JsValue,
    page: TestPage,
    _api: Override,
}

impl Launched {
    /// Launches the lesson for a learner with the data that the platform has.
    async fn new(learner: &str, data: JsValue, fails: &str) -> Self {
        let window = JsValue::from(web_sys::window().unwrap());
        Reflect::set(&data, &"cmi.core.student_id".into(), &learner.into()).unwrap();
        let api = Function::new_with_args("data", PLATFORM)
            .call1(&JsValue::NULL, &data)
            .unwrap();
        Reflect::set(&api, &"fails".into(), &fails.into()).unwrap();
        let override_ = Override::of(&window, "API", |_| api.clone());
        let history = web_sys::window().unwrap().history().unwrap();
        history
            .replace_state_with_url(&JsValue::NULL, "", Some("?lesson=activate-linux"))
            .unwrap();
        browser::mark_root("platform", "scorm-1.2");
        deferred::register_deferred();
        platform::connect_first(|_, then| then(), || {});
        assert_eq!(browser::hash(), LESSON);
        let page = TestPage::open(LESSON).await;
        Self {
            api,
            page,
            _api: override_,
        }
    }

    fn data(&self) -> JsValue {
        Reflect::get(&self.api, &"data".into()).unwrap()
    }

    fn told(&self, name: &str) -> String {
        Reflect::get(&self.data(), &name.into())
            .unwrap()
            .as_string()
            .unwrap_or_default()
    }

    fn calls(&self) -> String {
        js_sys::Array::from(&Reflect::get(&self.api, &"calls".into()).unwrap())
            .join("\n")
            .into()
    }

    /// Leaves the page as a browser does. Returns the data of the platform.
    async fn leave(self) -> JsValue {
        web_sys::window()
            .unwrap()
            .dispatch_event(&Event::new("pagehide").unwrap())
            .unwrap();
        let data = self.data();
        self.page.close().await;
        let history = web_sys::window().unwrap().history().unwrap();
        let path = web_sys::window().unwrap().location().pathname().unwrap();
        history
            .replace_state_with_url(&JsValue::NULL, "", Some(&path))
            .unwrap();
        data
    }
}

/// Empties the browser. Returns the data of a platform that has none.
async fn fresh() -> JsValue {
    // The page of an earlier test writes its last records when it is dropped.
    until_drawn().await;
    storage().clear().unwrap();
    drop_unsaved();
    js_sys::Object::new().into()
}

#[wasm_bindgen_test]
async fn a_platform_is_told_each_step_and_the_end_of_the_session() {
    let launched = Launched::new("ann", fresh().await, "").await;
    assert_eq!(launched.told("cmi.core.lesson_status"), "incomplete");
    launched.page.press("Connect to the client instance").await;
    until("the next step", || {
        launched.told("cmi.core.lesson_location") == "start-cmu"
    })
    .await;
    assert!(
        launched.calls().ends_with("Commit "),
        "{}",
        launched.calls()
    );
    let (api, _) = (launched.api.clone(), launched.leave().await);
    let calls = js_sys::Array::from(&Reflect::get(&api, &"calls".into()).unwrap());
    assert_eq!(calls.pop(), "Finish ");
}

#[wasm_bindgen_test]
async fn who_fails_is_told_how_to_pass_and_a_review_says_how_to_get_a_new_attempt() {
    let data = fresh().await;
    Reflect::set(
        &data,
        &"cmi.student_data.mastery_score".into(),
        &"90".into(),
    )
    .unwrap();
    let launched = Launched::new("ann", data, "").await;
    launched.page.press("Connect to the client instance").await;
    launched
        .page
        .submit_all(&[
            CMU,
            "loginHSM PRECO admin password",
            "changePswd PRECO admin Kiyomizu7",
            "y",
            "listUsers",
        ])
        .await;
    launched.page.press("Show me").await;
    until("a failure", || {
        launched.told("cmi.core.lesson_status") == "failed"
    })
    .await;
    until("the advice", || {
        launched
            .page
            .notes()
            .contains("choose \"Try again\" and complete those steps")
    })
    .await;
    assert_eq!(launched.told("cmi.core.exit"), "");
    let data = launched.leave().await;
    Reflect::set(&data, &"cmi.core.lesson_mode".into(), &"review".into()).unwrap();
    let launched = Launched::new("ann", data, "").await;
    assert!(
        launched.page.notes().contains("start a new attempt") && !launched.calls().contains("Set")
    );
    launched.leave().await;
}

#[wasm_bindgen_test]
async fn the_lesson_continues_in_another_browser() {
    let launched = Launched::new("ann", fresh().await, "").await;
    launched.page.press("Connect to the client instance").await;
    launched.page.submit("touch mine.txt").await;
    let data = launched.leave().await;
    fresh().await;
    let launched = Launched::new("ann", data, "").await;
    launched.page.submit("ls").await;
    assert!(
        launched.page.output().contains("mine.txt"),
        "{}",
        launched.page.output()
    );
    assert_eq!(launched.page.step("connect"), "done");
    launched.leave().await;
}

#[wasm_bindgen_test]
async fn the_lesson_continues_where_nothing_can_be_stored() {
    let launched = Launched::new("ann", fresh().await, "").await;
    launched.page.press("Connect to the client instance").await;
    let data = launched.leave().await;
    fresh().await;
    let full = full_for("true");
    let launched = Launched::new("ann", data, "").await;
    assert_eq!(launched.page.step("connect"), "done");
    launched.leave().await;
    drop(full);
}

#[wasm_bindgen_test]
async fn another_learner_gets_nothing_of_the_work_before() {
    let launched = Launched::new("ann", fresh().await, "").await;
    launched.page.press("Connect to the client instance").await;
    launched.page.submit("touch mine.txt").await;
    launched.leave().await;
    let launched = Launched::new("bob", js_sys::Object::new().into(), "").await;
    assert_eq!(launched.page.step("connect"), "current");
    assert!(
        stored()
            .iter()
            .all(|(key, text)| key.starts_with("hsm-dojo.aside.") || !text.contains("mine.txt"))
    );
    let kept = record("hsm-dojo.aside.hsm-dojo.1.lab.activate-linux.1.platform").unwrap();
    assert!(kept.contains("mine.txt"));
    assert!(
        !stored().iter().any(|(_, text)| text.contains("ann")),
        "no id of a learner is stored"
    );
    launched.leave().await;
}

#[wasm_bindgen_test]
async fn another_learner_is_known_even_if_the_platform_says_nothing_else() {
    let launched = Launched::new("ann", fresh().await, "").await;
    launched.page.press("Connect to the client instance").await;
    launched.leave().await;
    let launched = Launched::new("bob", js_sys::Object::new().into(), "cmi.suspend_data").await;
    assert_eq!(launched.page.step("connect"), "current");
    assert!(
        launched
            .page
            .notes()
            .contains("The learning platform isn't responding"),
        "{}",
        launched.page.notes()
    );
    assert!(
        launched.calls().ends_with("Finish "),
        "{}",
        launched.calls()
    );
    launched.leave().await;
}

#[wasm_bindgen_test]
async fn a_launch_to_look_around_changes_no_record() {
    let launched = Launched::new("ann", fresh().await, "").await;
    launched.page.press("Connect to the client instance").await;
    launched.leave().await;
    let (before, data) = (
        record("hsm-dojo.1.platform.activate-linux"),
        js_sys::Object::new().into(),
    );
    Reflect::set(&data, &"cmi.core.lesson_mode".into(), &"browse".into()).unwrap();
    let launched = Launched::new("ann", data, "").await;
    assert_eq!(launched.page.step("connect"), "done", "the lab stays");
    launched.page.submit("pwd").await;
    assert!(
        launched.page.notes().contains("in browse or review mode"),
        "{}",
        launched.page.notes()
    );
    assert!(!launched.calls().contains("Set "), "{}", launched.calls());
    launched.leave().await;
    assert_eq!(record("hsm-dojo.1.platform.activate-linux"), before);
}

#[wasm_bindgen_test]
async fn a_record_that_cannot_be_read_is_not_replaced() {
    let data = fresh().await;
    Reflect::set(&data, &"cmi.suspend_data".into(), &"of another app".into()).unwrap();
    let launched = Launched::new("ann", data, "").await;
    launched.page.press("Connect to the client instance").await;
    assert!(
        launched
            .page
            .notes()
            .contains("from the learning platform: the data is corrupted"),
        "{}",
        launched.page.notes()
    );
    let data = launched.leave().await;
    assert_eq!(
        Reflect::get(&data, &"cmi.suspend_data".into()).unwrap(),
        "of another app"
    );
}

#[wasm_bindgen_test]
async fn what_a_failing_platform_does_not_take_is_told_later() {
    // One note is always there: the platform gets the lab.
    let is_warned =
        |launched: &Launched| launched.page.notes().matches("learning platform").count() > 1;
    for failure in ["throw", "Get", "Set", "Commit"] {
        let launched = Launched::new("ann", fresh().await, failure).await;
        launched.page.press("Connect to the client instance").await;
        launched.page.submit("touch mine.txt").await;
        assert!(is_warned(&launched), "{failure}: {}", launched.page.notes());
        launched.leave().await;
        let launched = Launched::new("ann", js_sys::Object::new().into(), "").await;
        assert_eq!(
            launched.told("cmi.core.lesson_location"),
            "start-cmu",
            "{failure}"
        );
        assert!(
            !is_warned(&launched),
            "{failure}: {}",
            launched.page.notes()
        );
        launched.leave().await;
    }
}

#[wasm_bindgen_test]
async fn the_warning_goes_when_the_platform_takes_everything_again() {
    let launched = Launched::new("ann", fresh().await, "Set").await;
    launched.page.press("Connect to the client instance").await;
    until("a warning", || launched.page.notes().contains(NOT_TAKEN)).await;
    Reflect::set(&launched.api, &"fails".into(), &"".into()).unwrap();
    launched
        .page
        .submit("/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg")
        .await;
    assert_eq!(launched.told("cmi.core.lesson_location"), "list-users");
    launched.page.submit("help").await;
    until("no warning", || !launched.page.notes().contains(NOT_TAKEN)).await;
    launched.leave().await;
}

#[wasm_bindgen_test]
async fn another_lesson_says_that_it_does_not_count() {
    let launched = Launched::new("ann", fresh().await, "").await;
    browser::go("#/lesson/users");
    // The notes are gone while the other lesson is fetched.
    let notes = || {
        launched
            .page
            .find("[aria-label='Coach tips and notifications']")
            .and_then(|notes| notes.text_content())
    };
    until("a warning", || {
        notes().is_some_and(|notes| notes.contains("isn't tracking this lesson"))
    })
    .await;
    launched.leave().await;
}

#[wasm_bindgen_test]
async fn a_page_without_a_platform_looks_for_none() {
    let window = JsValue::from(web_sys::window().unwrap());
    let trap = Override::of(&window, "API", |_| JsValue::from_str("not an object"));
    let root = web_sys::window()
        .unwrap()
        .document()
        .unwrap()
        .document_element()
        .unwrap();
    root.remove_attribute("data-platform").unwrap();
    platform::connect_first(
        |_, _| panic!("nothing is fetched"),
        || browser::mark_root("drawn", "yes"),
    );
    assert_eq!(browser::root_mark("drawn").as_deref(), Some("yes"));
    drop(trap);
}
