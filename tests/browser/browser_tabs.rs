//! Tests for saving a lab that's open in two browser tabs, too big for storage, or just very large.
//!
//! In each case, the app must avoid losing work and warn the learner when it can't save.

use hsm_dojo::web::{addresses::SANDBOX, storage};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Event, StorageEvent, StorageEventInit};

use crate::support::{
    TestPage, all_records, assert_contains, dispatch_to_window, document, fail_writes_if,
    local_storage, read_record, wait_for_render, wait_until, window, write_from_other_tab,
};

const LAB: &str = "hsm-dojo.1.lab.sandbox.activation.linux";
const LESSON: &str = "#/lesson/activate-linux";
const LESSON_LAB: &str = "hsm-dojo.1.lab.activate-linux";

/// Reads a recovery copy of [`LAB`] that was made after a conflict between tabs. Copies are
/// numbered from 1.
fn recovery_copy(number: u32) -> Option<String> {
    read_record(&format!("hsm-dojo.aside.{LAB}.{number}.tabs"))
}

/// Runs `line` in a fresh sandbox and returns the saved lab record.
async fn saved_lab_after(line: &str) -> String {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit(line).await;
    page.close().await;
    read_record(LAB).unwrap()
}

#[wasm_bindgen_test]
async fn detects_write_from_other_tab_before_storage_event() {
    let other_tabs_lab = saved_lab_after("cd /tmp").await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    local_storage().set_item(LAB, &other_tabs_lab).unwrap();
    page.submit("ls").await;
    assert_contains(&page.notes(), "changed in another tab");
    assert_eq!(
        read_record(LAB).as_deref(),
        Some(other_tabs_lab.as_str()),
        "the other tab's lab shouldn't be overwritten"
    );

    page.submit("ls").await;
    assert_eq!(
        page.notes().matches("changed in another tab").count(),
        1,
        "the conflict should be reported only once"
    );
}

#[wasm_bindgen_test]
async fn keeping_this_version_makes_recovery_copy_of_other() {
    let other_tabs_lab = saved_lab_after("cd /tmp").await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    write_from_other_tab(LAB, &other_tabs_lab);
    wait_until("the notice", || {
        page.notes().contains("changed in another tab")
    })
    .await;

    page.submit("cd /").await;
    page.click("Keep this version").await;
    assert_eq!(page.notes(), "");
    assert_ne!(
        read_record(LAB).as_deref(),
        Some(other_tabs_lab.as_str()),
        "this tab's lab should be saved"
    );
    assert!(
        recovery_copy(1)
            .unwrap()
            .starts_with(other_tabs_lab.strip_suffix('}').unwrap()),
        "the other tab's lab should become a recovery copy"
    );

    let page = page.reload().await;
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 /]$ ");
}

#[wasm_bindgen_test]
async fn other_tabs_lab_is_kept_if_recovery_copy_does_not_fit() {
    let other_tabs_lab = saved_lab_after("cd /tmp").await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    write_from_other_tab(LAB, &other_tabs_lab);
    wait_until("the notice", || {
        page.notes().contains("changed in another tab")
    })
    .await;

    let full = fail_writes_if("key.includes('aside')");
    page.click("Keep this version").await;
    assert_contains(&page.notes(), "isn't enough space to keep a copy");
    assert_eq!(read_record(LAB).as_deref(), Some(other_tabs_lab.as_str()));
    assert!(
        !dispatch_to_window("beforeunload"),
        "leaving should warn about this tab's unsaved work"
    );

    drop(full);
    assert!(
        dispatch_to_window("beforeunload"),
        "the save should succeed now that there's space"
    );
}

#[wasm_bindgen_test]
async fn leaving_after_conflict_makes_recovery_copy_of_unsaved_work() {
    let other_tabs_lab = saved_lab_after("cd /tmp").await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    write_from_other_tab(LAB, &other_tabs_lab);
    wait_until("the notice", || {
        page.notes().contains("changed in another tab")
    })
    .await;
    assert!(
        dispatch_to_window("beforeunload"),
        "this tab has no unsaved work yet"
    );
    assert!(
        recovery_copy(1).is_none(),
        "this tab has no unsaved work yet"
    );

    page.submit("cd /").await;
    assert!(dispatch_to_window("beforeunload"));
    let copy = recovery_copy(1).unwrap();
    assert_contains(&copy, "\"screens\":");

    page.close().await;
    assert!(
        recovery_copy(2).is_none(),
        "closing shouldn't make a second copy"
    );
    assert_eq!(read_record(LAB).as_deref(), Some(other_tabs_lab.as_str()));
}

#[wasm_bindgen_test]
async fn progress_is_saved_even_if_lab_does_not_fit() {
    let page = TestPage::fresh(LESSON).await;
    let full = fail_writes_if("key.includes('.lab.')");
    page.click("Connect to the client instance").await;
    assert_contains(&page.notes(), "storage for this site is full");
    assert_eq!(read_record(LESSON_LAB), None);
    assert_contains(&read_record(storage::PROGRESS_KEY).unwrap(), "connect");
    assert!(
        !dispatch_to_window("beforeunload"),
        "leaving should warn about the unsaved lab"
    );

    drop(full);
    page.submit("pwd").await;
    assert!(read_record(LESSON_LAB).is_some());
    assert!(dispatch_to_window("beforeunload"));
}

#[wasm_bindgen_test]
async fn unsaved_lab_stays_in_memory_across_navigation() {
    let page = TestPage::fresh(LESSON).await;
    let full = fail_writes_if("true");
    page.click("Connect to the client instance").await;
    let prompt = page.prompt();
    let output = page.output();
    page.close().await;
    TestPage::open("#/").await.close().await;
    let page = TestPage::open(LESSON).await;
    assert_eq!(page.prompt(), prompt);
    assert_eq!(page.output(), output);

    page.close().await;
    drop(full);
    let page = TestPage::open(LESSON).await;
    page.click("Start over").await;
    page.close().await;
    assert!(
        all_records().iter().any(|(key, _)| key == LESSON_LAB),
        "the save should succeed now that there's space"
    );
}

#[wasm_bindgen_test]
async fn saving_large_lab_is_deferred() {
    let padded = saved_lab_after("pwd").await + &" ".repeat(200_000);
    for leave_event in [None, Some("pagehide"), Some("visibilitychange")] {
        local_storage().set_item(LAB, &padded).unwrap();
        let page = TestPage::open(SANDBOX).await;
        page.submit("cd /").await;
        assert_eq!(
            read_record(LAB).as_deref(),
            Some(padded.as_str()),
            "the save should be deferred"
        );

        if let Some(name) = leave_event {
            let document = document();
            document.dispatch_event(&Event::new(name).unwrap()).unwrap();
            dispatch_to_window(name);
            assert_ne!(read_record(LAB).as_deref(), Some(padded.as_str()), "{name}");
        }
        wait_until("the deferred save", || {
            read_record(LAB).as_deref() != Some(padded.as_str())
        })
        .await;

        page.close().await;
        wait_for_render().await;
    }
}

#[wasm_bindgen_test]
async fn warns_before_unload_while_lab_is_unsaved() {
    let page = TestPage::fresh(LESSON).await;
    let full = fail_writes_if("true");
    page.click("Connect to the client instance").await;
    let prompt = page.prompt();
    page.close().await;
    let home = TestPage::open("#/").await;
    assert!(
        !dispatch_to_window("beforeunload"),
        "leaving should warn on other pages too"
    );

    home.close().await;
    for _ in 0..2 {
        let page = TestPage::open(LESSON).await;
        assert_eq!(page.prompt(), prompt);
        assert!(
            !dispatch_to_window("beforeunload"),
            "the lab should still be unsaved"
        );
        page.close().await;
    }
    drop(full);
    let page = TestPage::open(LESSON).await;
    assert_eq!(page.prompt(), prompt);
    assert!(
        dispatch_to_window("beforeunload"),
        "the save should succeed now that there's space"
    );
    assert!(read_record(LESSON_LAB).is_some());

    page.close().await;
    let home = TestPage::open("#/").await;
    assert!(dispatch_to_window("beforeunload"));
    home.close().await;
}

#[wasm_bindgen_test]
async fn unsaved_lab_does_not_overwrite_other_tabs_lab() {
    let other_tabs_lab = saved_lab_after("cd /tmp").await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    local_storage().set_item(LAB, &other_tabs_lab).unwrap();
    let full = fail_writes_if("true");
    page.submit("cd /").await;
    page.close().await;
    drop(full);
    let page = TestPage::open(SANDBOX).await;
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 /]$ ");
    wait_until("the notice", || {
        page.notes().contains("changed in another tab")
    })
    .await;

    page.submit("ls").await;
    assert_eq!(read_record(LAB).as_deref(), Some(other_tabs_lab.as_str()));
    page.close().await;
    assert!(recovery_copy(1).is_some());
}

#[wasm_bindgen_test]
async fn record_erased_by_other_tab_is_not_rewritten() {
    // Three cases: no `storage` event, a keyless event (storage was cleared), and an event for the
    // lab's key.
    for event_key in [None, Some(None), Some(Some(LESSON_LAB))] {
        let page = TestPage::fresh(LESSON).await;
        page.click("Connect to the client instance").await;
        dispatch_to_window("pagehide");
        local_storage().clear().unwrap();
        if let Some(key) = event_key {
            let init = StorageEventInit::new();
            init.set_key(key);
            let event = StorageEvent::new_with_event_init_dict("storage", &init).unwrap();
            window().dispatch_event(&event).unwrap();
            wait_until("the notice", || page.notes().contains("erased")).await;
        }
        page.submit("pwd").await;
        assert_eq!(
            page.notes().matches("erased").count(),
            1,
            "{}",
            page.notes()
        );
        assert!(
            !dispatch_to_window("beforeunload"),
            "leaving should warn about the unsaved lab"
        );

        page.close().await;
        assert_eq!(all_records(), [], "{event_key:?}");
        storage::drop_unsaved();
    }
}

#[wasm_bindgen_test]
async fn keeping_this_version_succeeds_after_space_is_freed() {
    let other_tabs_lab = saved_lab_after("cd /tmp").await;
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    write_from_other_tab(LAB, &other_tabs_lab);
    wait_until("the notice", || {
        page.notes().contains("changed in another tab")
    })
    .await;

    let full = fail_writes_if("key.includes('aside')");
    page.click("Keep this version").await;
    page.submit("cd /").await;
    assert!(
        !page.notes().contains("enough space"),
        "the error should appear once per attempt"
    );

    page.click("Keep this version").await;
    assert_contains(&page.notes(), "isn't enough space to keep a copy");
    drop(full);
    page.click("Keep this version").await;
    assert!(page.button("Keep this version").is_none());
    assert!(
        recovery_copy(1)
            .unwrap()
            .starts_with(other_tabs_lab.strip_suffix('}').unwrap())
    );

    let page = page.reload().await;
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 /]$ ");
}
