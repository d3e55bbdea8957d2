//! Tests launching lessons from a learning management system, using a mock SCORM 1.2 API.

use hsm_dojo::web::{browser, deferred, platform, storage::drop_unsaved};
use js_sys::{Function, Reflect};
use wasm_bindgen::JsValue;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::Event;

use crate::support::{
    CMU, Override, TestPage, all_records, assert_contains, fail_writes_if, local_storage,
    read_record, root_element, wait_for_render, wait_until, window,
};

/// JavaScript for a mock SCORM 1.2 API that stores values in `data` and logs calls in `calls`.
///
/// To make a call fail, set `fails` to its short name (such as `Set`) or to the data element it
/// accesses. If `fails` contains `throw`, every logged call throws an exception.
const MOCK_API: &str = "
    const api = { data, calls: [], fails: '', error: '0' };
    const answer = (name, act) => (...given) => {
        api.calls.push([name, ...given].join(' '));
        if (api.fails.includes('throw')) throw new Error('the platform is down');
        const isFailed = [name, given[0]].some(part => part && api.fails.includes(part));
        api.error = isFailed ? '101' : '0';
        return isFailed ? (name === 'Get' ? '' : 'false') : act(...given);
    };
    api.LMSInitialize = answer('Initialize', () => 'true');
    const count = () => String(Object.keys(data).filter(name => name.endsWith('.id')).length);
    api.LMSGetValue = answer('Get', name => name.endsWith('_count') ? count() : data[name] ?? '');
    api.LMSSetValue = answer('Set', (name, value) => (data[name] = value, 'true'));
    api.LMSCommit = answer('Commit', () => 'true');
    api.LMSFinish = answer('Finish', () => 'true');
    api.LMSGetLastError = () => api.error;
    return api;";

const GUIDED: &str = "activate-linux";
const UNAIDED: &str = "activate-linux-unaided";
const QUESTION: &str = "question-activate-linux-failed-test";
const SEND_FAILED_NOTICE: &str = "Couldn't send your latest progress to the learning platform.";

/// An instance of the app launched by the mock SCORM platform.
struct Launch {
    api: JsValue,
    page: TestPage,
    _api: Override,
}

impl Launch {
    /// Launches the lesson for `learner`. `data` holds the SCORM values that the learning platform
    /// has already stored.
    ///
    /// `fails` selects the calls that fail, as described for [`MOCK_API`].
    async fn new(learner: &str, data: JsValue, fails: &str) -> Self {
        Self::of_lesson(GUIDED, learner, data, fails).await
    }

    async fn of_lesson(lesson: &str, learner: &str, data: JsValue, fails: &str) -> Self {
        Reflect::set(&data, &"cmi.core.student_id".into(), &learner.into()).unwrap();
        let api = Function::new_with_args("data", MOCK_API)
            .call1(&JsValue::NULL, &data)
            .unwrap();
        Reflect::set(&api, &"fails".into(), &fails.into()).unwrap();
        let api_override = Override::new(&window(), "API", |_| api.clone());

        let history = window().history().unwrap();
        history
            .replace_state_with_url(&JsValue::NULL, "", Some(&format!("?lesson={lesson}")))
            .unwrap();
        browser::set_root_data("platform", "scorm-1.2");
        deferred::register_all();
        platform::connect_if_packaged(|_, then| then(), || {});
        let hash = format!("#/lesson/{lesson}");
        assert_eq!(browser::hash(), hash);

        let page = TestPage::open(&hash).await;
        Self {
            api,
            page,
            _api: api_override,
        }
    }

    fn data(&self) -> JsValue {
        Reflect::get(&self.api, &"data".into()).unwrap()
    }

    fn value(&self, name: &str) -> String {
        Reflect::get(&self.data(), &name.into())
            .unwrap()
            .as_string()
            .unwrap_or_default()
    }

    /// Returns one field of each interaction that has this ID.
    fn interactions(&self, id: &str, field: &str) -> Vec<String> {
        let value =
            |index: usize, field: &str| self.value(&format!("cmi.interactions.{index}.{field}"));
        (0..)
            .take_while(|&index| !value(index, "id").is_empty())
            .filter(|&index| value(index, "id") == id)
            .map(|index| value(index, field))
            .collect()
    }

    /// Opens another lesson without ending the session.
    async fn switch_to(mut self, lesson: &str) -> Self {
        self.page.close().await;
        self.page = TestPage::open(&format!("#/lesson/{lesson}")).await;
        self
    }

    async fn activate(&self) {
        self.page.click("Connect to the client instance").await;
        let lines = [
            CMU,
            "loginHSM PRECO admin password",
            "changePswd PRECO admin Own-Passw0rd",
            "y",
            "loginHSM CO admin Own-Passw0rd",
            "quit",
        ];
        self.page.submit_all(&lines).await;
    }

    async fn finish_unaided(&self) {
        self.activate().await;
        self.page.click("I'm done").await;
        wait_until("the result", || self.page.find(".earned").is_some()).await;
    }

    /// Submits an option as the answer to the open question, and returns its text.
    async fn choose(&self, number: usize) -> String {
        let option = format!(".question-option:nth-of-type({number})");
        self.page.click_element(&format!("{option} input")).await;
        self.page.click("Check answer").await;
        self.page.text(&option)
    }

    /// Returns the API calls made so far, one per line.
    fn calls(&self) -> String {
        js_sys::Array::from(&Reflect::get(&self.api, &"calls".into()).unwrap())
            .join("\n")
            .into()
    }

    /// Fires `pagehide`, closes the page, and returns the platform's data for a later launch.
    async fn leave(self) -> JsValue {
        window()
            .dispatch_event(&Event::new("pagehide").unwrap())
            .unwrap();
        let data = self.data();
        self.page.close().await;

        let history = window().history().unwrap();
        let path = window().location().pathname().unwrap();
        history
            .replace_state_with_url(&JsValue::NULL, "", Some(&path))
            .unwrap();
        data
    }
}

/// Clears the browser's saved data. Returns an empty `data` object to pass to `Launch::new`.
async fn reset_browser() -> JsValue {
    // Let the previous test's page finish saving first, or it could write to the cleared storage.
    wait_for_render().await;
    local_storage().clear().unwrap();
    drop_unsaved();
    js_sys::Object::new().into()
}

#[wasm_bindgen_test]
async fn reports_each_step_and_end_of_session() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    assert_eq!(launch.value("cmi.core.lesson_status"), "incomplete");
    launch.page.click("Connect to the client instance").await;
    wait_until("the next step", || {
        launch.value("cmi.core.lesson_location") == "start-cmu"
    })
    .await;
    assert!(launch.calls().ends_with("Commit "), "{}", launch.calls());

    let api = launch.api.clone();
    launch.leave().await;
    let calls = js_sys::Array::from(&Reflect::get(&api, &"calls".into()).unwrap());
    assert_eq!(calls.pop(), "Finish ");
}

#[wasm_bindgen_test]
async fn failing_score_and_review_mode_explain_how_to_retry() {
    let data = reset_browser().await;
    Reflect::set(
        &data,
        &"cmi.student_data.mastery_score".into(),
        &"90".into(),
    )
    .unwrap();
    let launch = Launch::new("ann", data, "").await;
    launch.page.click("Connect to the client instance").await;
    launch
        .page
        .submit_all(&[
            CMU,
            "loginHSM PRECO admin password",
            "changePswd PRECO admin Kiyomizu7",
            "y",
            "listUsers",
        ])
        .await;
    launch.page.click("Skip").await;
    launch.page.click("Show me").await;
    wait_until("the failed status", || {
        launch.value("cmi.core.lesson_status") == "failed"
    })
    .await;
    wait_until("the advice", || {
        launch
            .page
            .notes()
            .contains("choose \"Try again\" and complete those steps")
    })
    .await;
    assert_eq!(launch.value("cmi.core.exit"), "");

    let data = launch.leave().await;
    Reflect::set(&data, &"cmi.core.lesson_mode".into(), &"review".into()).unwrap();
    let launch = Launch::new("ann", data, "").await;
    assert_contains(&launch.page.notes(), "start a new attempt");
    assert!(!launch.calls().contains("Set"));
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn lesson_resumes_in_another_browser() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    launch.page.click("Connect to the client instance").await;
    launch.page.submit("touch mine.txt").await;
    let data = launch.leave().await;
    reset_browser().await;
    let launch = Launch::new("ann", data, "").await;
    launch.page.submit("ls").await;
    assert_contains(&launch.page.output(), "mine.txt");
    assert_eq!(launch.page.step_state("connect"), "done");
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn lesson_resumes_when_storage_is_full() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    launch.page.click("Connect to the client instance").await;
    let data = launch.leave().await;
    reset_browser().await;
    let full = fail_writes_if("true");
    let launch = Launch::new("ann", data, "").await;
    assert_eq!(launch.page.step_state("connect"), "done");
    launch.leave().await;
    drop(full);
}

#[wasm_bindgen_test]
async fn new_learner_does_not_see_previous_learners_work() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    launch.page.click("Connect to the client instance").await;
    launch.page.submit("touch mine.txt").await;
    launch.leave().await;
    let launch = Launch::new("bob", js_sys::Object::new().into(), "").await;
    assert_eq!(launch.page.step_state("connect"), "current");
    assert!(
        all_records()
            .iter()
            .all(|(key, text)| key.starts_with("hsm-dojo.aside.") || !text.contains("mine.txt"))
    );

    let recovery_copy =
        read_record("hsm-dojo.aside.hsm-dojo.1.lab.activate-linux.1.platform").unwrap();
    assert_contains(&recovery_copy, "mine.txt");
    assert!(
        !all_records().iter().any(|(_, text)| text.contains("ann")),
        "learner IDs shouldn't be stored"
    );
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn new_learner_is_detected_even_if_suspend_data_fails() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    launch.page.click("Connect to the client instance").await;
    launch.leave().await;
    let launch = Launch::new("bob", js_sys::Object::new().into(), "cmi.suspend_data").await;
    assert_eq!(launch.page.step_state("connect"), "current");
    assert_contains(
        &launch.page.notes(),
        "The learning platform isn't responding",
    );
    assert!(launch.calls().ends_with("Finish "), "{}", launch.calls());
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn browse_mode_changes_no_records() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    launch.page.click("Connect to the client instance").await;
    launch.leave().await;
    let before = read_record("hsm-dojo.1.platform.activate-linux");
    let data = js_sys::Object::new().into();
    Reflect::set(&data, &"cmi.core.lesson_mode".into(), &"browse".into()).unwrap();
    let launch = Launch::new("ann", data, "").await;
    assert_eq!(
        launch.page.step_state("connect"),
        "done",
        "the saved lab should still open"
    );

    launch.page.submit("pwd").await;
    assert_contains(&launch.page.notes(), "in browse or review mode");
    assert!(!launch.calls().contains("Set "), "{}", launch.calls());

    launch.leave().await;
    assert_eq!(read_record("hsm-dojo.1.platform.activate-linux"), before);
}

#[wasm_bindgen_test]
async fn unreadable_suspend_data_is_not_overwritten() {
    let data = reset_browser().await;
    Reflect::set(&data, &"cmi.suspend_data".into(), &"of another app".into()).unwrap();
    let launch = Launch::new("ann", data, "").await;
    launch.page.click("Connect to the client instance").await;
    assert_contains(
        &launch.page.notes(),
        "from the learning platform: the data is corrupted",
    );

    let data = launch.leave().await;
    assert_eq!(
        Reflect::get(&data, &"cmi.suspend_data".into()).unwrap(),
        "of another app"
    );
}

#[wasm_bindgen_test]
async fn unsent_progress_is_reported_on_next_launch() {
    // Every launch shows a notice that mentions the platform, so a second mention means that
    // there's also a warning.
    let has_warning =
        |launch: &Launch| launch.page.notes().matches("learning platform").count() > 1;
    for failure in ["throw", "Get", "Set", "Commit"] {
        let launch = Launch::new("ann", reset_browser().await, failure).await;
        launch.page.click("Connect to the client instance").await;
        launch.page.submit("touch mine.txt").await;
        assert!(has_warning(&launch), "{failure}: {}", launch.page.notes());

        launch.leave().await;
        let launch = Launch::new("ann", js_sys::Object::new().into(), "").await;
        assert_eq!(
            launch.value("cmi.core.lesson_location"),
            "start-cmu",
            "{failure}"
        );
        assert!(!has_warning(&launch), "{failure}: {}", launch.page.notes());
        launch.leave().await;
    }
}

#[wasm_bindgen_test]
async fn warning_clears_when_platform_recovers() {
    let launch = Launch::new("ann", reset_browser().await, "Set").await;
    launch.page.click("Connect to the client instance").await;
    wait_until("a warning", || {
        launch.page.notes().contains(SEND_FAILED_NOTICE)
    })
    .await;

    Reflect::set(&launch.api, &"fails".into(), &"".into()).unwrap();
    launch
        .page
        .submit("/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg")
        .await;
    assert_eq!(launch.value("cmi.core.lesson_location"), "list-users");

    launch.page.submit("help").await;
    wait_until("the warning to clear", || {
        !launch.page.notes().contains(SEND_FAILED_NOTICE)
    })
    .await;
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn other_lesson_warns_that_it_is_not_tracked() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    browser::navigate("#/lesson/users");
    // The list of notes doesn't exist while the other lesson is loading.
    let notes = || {
        launch
            .page
            .find("[aria-label='Coach tips and notifications']")
            .and_then(|notes| notes.text_content())
    };
    wait_until("a warning", || {
        notes().is_some_and(|notes| notes.contains("isn't tracking this lesson"))
    })
    .await;
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn standalone_app_does_not_look_for_platform() {
    let window = JsValue::from(window());
    let invalid_api = Override::new(&window, "API", |_| JsValue::from_str("not an object"));
    let root = root_element();
    root.remove_attribute("data-platform").unwrap();
    platform::connect_if_packaged(
        |_, _| panic!("nothing should be fetched"),
        || browser::set_root_data("drawn", "yes"),
    );
    assert_eq!(browser::root_data("drawn").as_deref(), Some("yes"));
    drop(invalid_api);
}

#[wasm_bindgen_test]
async fn unaided_item_scores_less_after_a_hint() {
    let data = reset_browser().await;
    Reflect::set(
        &data,
        &"cmi.student_data.mastery_score".into(),
        &"80".into(),
    )
    .unwrap();
    let launch = Launch::of_lesson(UNAIDED, "ann", data, "").await;
    launch.page.click("Hint").await;
    launch.finish_unaided().await;
    wait_until("the advice", || {
        launch.page.notes().contains("because you used a hint")
    })
    .await;
    assert_eq!(launch.value("cmi.core.score.raw"), "70");
    assert_eq!(launch.value("cmi.core.lesson_status"), "failed");

    launch.page.click("Try again").await;
    launch.finish_unaided().await;
    assert_eq!(launch.value("cmi.core.score.raw"), "100");
    assert_eq!(launch.value("cmi.core.lesson_status"), "passed");
    assert_eq!(launch.interactions(UNAIDED, "result"), ["wrong", "correct"]);
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn guided_item_reports_first_answer_and_unaided_version() {
    let launch = Launch::new("ann", reset_browser().await, "").await;
    launch.activate().await;
    let first = launch.choose(1).await;
    launch.choose(2).await;
    assert_eq!(launch.interactions(QUESTION, "student_response"), [first]);

    let launch = launch.switch_to(UNAIDED).await;
    assert_contains(&launch.page.notes(), "with the guided lesson");
    launch.finish_unaided().await;
    assert_eq!(launch.interactions(UNAIDED, "result"), ["correct"]);
    assert_eq!(launch.value("cmi.core.score.raw"), "100");
    launch.leave().await;

    // The finished lab is still in the browser, but it doesn't count in a new enrollment.
    let launch = Launch::new("ann", js_sys::Object::new().into(), "").await;
    let launch = launch.switch_to(UNAIDED).await;
    assert!(launch.interactions(UNAIDED, "result").is_empty());
    launch.leave().await;
}

#[wasm_bindgen_test]
async fn answer_in_another_lesson_is_reported_when_that_lesson_is_launched() {
    let launch = Launch::of_lesson("users", "ann", reset_browser().await, "").await;
    let launch = launch.switch_to(GUIDED).await;
    launch.activate().await;
    let first = launch.choose(1).await;
    assert!(launch.interactions(QUESTION, "result").is_empty());
    launch.leave().await;

    let launch = Launch::new("ann", js_sys::Object::new().into(), "").await;
    assert_eq!(launch.interactions(QUESTION, "student_response"), [first]);
    launch.leave().await;
}
