//! Tests what the app shows while a lesson is downloading and after the download fails.

use std::rc::Rc;

use dojo_lab::{FIRST_TERMINAL, Input, Lab, Start, course::Exercise};
use hsm_dojo::web::addresses::HOME;
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    Override, TestPage, all_records, assert_contains, focused_element, lesson_text, local_storage,
    mock_fetch, wait_until, window,
};

const ID: &str = "activate-windows";
const LESSON: &str = "#/lesson/activate-windows";
const LAB: &str = "hsm-dojo.1.lab.activate-windows";

/// Returns a saved lab in which the learner has already connected to the client instance.
fn saved_lab() -> String {
    let exercise = Exercise::find(ID).unwrap();
    let lesson = exercise.read(lesson_text(ID)).unwrap();
    let mut lab = Lab::new(Start::lesson(exercise, 1).unwrap(), Some(Rc::new(lesson)));
    lab.apply(Default::default(), FIRST_TERMINAL, Input::Connect);
    lab.save()
}

/// A response for [`mock_fetch`] that never arrives. It sets `window.asked` so that
/// [`wait_for_request`] can detect the request.
const PENDING_RESPONSE: &str = "new Promise(() => { window.asked = true; })";

/// Waits for the app to call `fetch`, which must be mocked with [`PENDING_RESPONSE`]. Then clears
/// `window.asked` so that the next request can be detected too.
async fn wait_for_request() {
    let was_requested = || js_sys::eval("window.asked").unwrap().is_truthy();
    wait_until("a request", was_requested).await;
    js_sys::eval("window.asked = false").unwrap();
}

fn navigate(address: &str) {
    window().location().set_hash(address).unwrap();
}

async fn wait_for_alert(page: &TestPage, expected: &str) {
    wait_until(expected, || {
        page.find("main [role='alert']")
            .is_some_and(|alert| alert.text_content().unwrap().contains(expected))
    })
    .await;
}

/// Goes to the home page, mocks `fetch` with `response`, and returns to the lesson.
async fn reopen_lesson(page: &TestPage, response: &str) -> Override {
    navigate(HOME);
    wait_until("the home page", || page.find(".home").is_some()).await;
    let fetch = mock_fetch(response);
    navigate(LESSON);
    fetch
}

#[wasm_bindgen_test]
async fn failed_fetch_shows_reason_and_can_be_retried() {
    // Clear storage by opening the home page. Calling `TestPage::fresh` with the lesson's address
    // would fetch the lesson before the test could mock the response.
    TestPage::fresh(HOME).await.close().await;
    local_storage().set_item(LAB, &saved_lab()).unwrap();
    let before = all_records();

    // While the request is pending, the page shows only a loading message.
    let pending = mock_fetch(PENDING_RESPONSE);
    let page = TestPage::mount(LESSON).await;
    wait_for_request().await;
    assert_eq!(page.text("main [role='status']"), "Loading lesson…");
    assert!(page.find("h1").is_none());
    assert!(page.find("[aria-label='Terminal']").is_none());
    page.in_settings(async {
        assert!(page.button("Export everything").is_some());
        assert!(
            page.button("Export this lab").is_none(),
            "there's no lab to export yet"
        );
    })
    .await;
    drop(pending);

    // A network failure shows an error with a retry button.
    let offline = reopen_lesson(&page, "Promise.reject(new TypeError('Failed to fetch'))").await;
    wait_for_alert(
        &page,
        "Couldn't load \"Activate a cluster from Windows\". Either you're offline",
    )
    .await;
    assert_eq!(page.h1_count(), 1);

    let retry_button = page.button("Try again").unwrap();
    retry_button.focus().unwrap();
    page.click("Try again").await;
    wait_for_alert(&page, "Either you're offline").await;
    let focused = focused_element();
    assert!(
        focused.is_same_node(Some(&retry_button)),
        "the retry button should keep the focus"
    );
    drop(offline);

    // If the server sends anything but the expected lesson, the page suggests a reload rather than
    // a retry.
    for (response, status) in [
        (
            "Promise.resolve(new Response('gone', { status: 404 }))",
            "(HTTP 404)",
        ),
        (
            "Promise.resolve(new Response('<!doctype html>'))",
            "(HTTP 200)",
        ),
        (
            &format!(
                "Promise.resolve(new Response({:?}))",
                &lesson_text(ID)[..9_000]
            ),
            "(HTTP 200)",
        ),
        (
            "Promise.resolve(new Response(lessons[Object.keys(lessons).find(name => \
             /linux/.test(name))]))",
            "(HTTP 200)",
        ),
    ] {
        let bad_response = reopen_lesson(&page, response).await;
        wait_for_alert(&page, status).await;
        assert_contains(&page.text("main"), "newer version");
        assert!(page.button("Reload page").is_some());
        assert!(page.button("Try again").is_none());
        drop(bad_response);
    }
    assert_eq!(all_records(), before, "saved data should be unchanged");

    // Reopening the lesson clears the error, and a successful retry opens the saved lab.
    let pending = reopen_lesson(&page, PENDING_RESPONSE).await;
    wait_for_request().await;
    assert_eq!(
        page.text("main"),
        "Loading lesson…",
        "the earlier error should be gone"
    );

    drop(pending);
    let offline = reopen_lesson(&page, "Promise.reject(new TypeError('Failed to fetch'))").await;
    wait_for_alert(&page, "Either you're offline").await;
    drop(offline);
    let delayed = mock_fetch(
        "new Promise(resolve => { window.arrive = () => resolve(new Response(lessons[file])); })",
    );
    page.click("Try again").await;
    wait_for_alert(&page, "Retrying…").await;

    js_sys::eval("arrive()").unwrap();
    wait_until("the terminal", || {
        page.find("[aria-label='Terminal']").is_some()
    })
    .await;
    drop(delayed);
    assert!(
        page.prompt().starts_with(r"C:\Program Files"),
        "the saved lab should be restored: {}",
        page.prompt()
    );
    assert_eq!(page.step_state("connect"), "done");
    page.close().await;
}
