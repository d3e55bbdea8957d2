//! Tests what the app keeps in local storage, and how it recovers when an entry is damaged or
//! storage is full or blocked.

use dojo_lab::{
    FIRST_TERMINAL, Input, Lab,
    save::{SavedLab, chunks::ChunkWriter},
};
use hsm_dojo::web::{
    addresses::{Route, SANDBOX},
    storage::{self, BrowserStorage},
};
use js_sys::{Function, Reflect};
use wasm_bindgen_test::wasm_bindgen_test;

use crate::support::{
    CMU, Override, TestPage, all_records, assert_contains, fail_writes_if, local_storage,
    read_record, sorted_records, wait_for_render, wait_until, write_from_other_tab,
};

const LAB: &str = "hsm-dojo.1.lab.sandbox.activation.linux";
const SCREEN: &str = "hsm-dojo.1.screen.sandbox.activation.linux";

/// Reads a recovery copy of the record under `key`. Copies are numbered from 1.
fn recovery_copy(key: &str, number: u32) -> Option<String> {
    read_record(&format!("hsm-dojo.aside.{key}.{number}"))
}

#[wasm_bindgen_test]
async fn opening_page_writes_nothing() {
    TestPage::fresh(SANDBOX).await.close().await;
    TestPage::fresh("#/lesson/activate-linux")
        .await
        .close()
        .await;
    TestPage::fresh("#/").await.close().await;
    assert_eq!(all_records(), []);
}

#[wasm_bindgen_test]
async fn unreadable_lab_becomes_recovery_copy_with_warning() {
    let future_format = r#"{"program":"hsm-dojo","format":99,"start":{},"state":{}}"#;
    let other_lesson = {
        let page = TestPage::fresh("#/lesson/activate-linux").await;
        page.submit("ls").await;
        read_record("hsm-dojo.1.lab.activate-linux").unwrap()
    };

    for damaged in [
        "",
        "{",
        "[]",
        "null",
        future_format,
        r#"{"program":"hsm-dojo","format":1}"#,
        &other_lesson,
    ] {
        local_storage().clear().unwrap();
        local_storage().set_item(LAB, damaged).unwrap();
        let page = TestPage::open(SANDBOX).await;
        assert!(
            page.notes().contains(&format!("hsm-dojo.aside.{LAB}.1")),
            "{damaged}: {}",
            page.notes()
        );
        assert_eq!(recovery_copy(LAB, 1).as_deref(), Some(damaged));

        page.submit("pwd").await;
        assert_contains(&page.output(), "/home/ec2-user");
        assert!(
            page.notes().contains("aside"),
            "the warning should stay until it's dismissed"
        );
    }
}

#[wasm_bindgen_test]
async fn record_is_not_removed_until_recovery_copy_is_written() {
    local_storage().clear().unwrap();
    local_storage().set_item(LAB, "damaged").unwrap();
    let full = fail_writes_if(&format!("!('{LAB}' in this)"));
    let page = TestPage::open(SANDBOX).await;
    drop(full);
    assert_contains(&page.notes(), "An unmodified copy is saved");
    assert_eq!(read_record(LAB), None);
    assert_eq!(recovery_copy(LAB, 1).as_deref(), Some("damaged"));
}

#[wasm_bindgen_test]
async fn recovery_copies_are_never_overwritten() {
    local_storage().clear().unwrap();
    for (number, text) in [(1, "first"), (2, "second"), (3, "third")] {
        local_storage().set_item(LAB, text).unwrap();
        TestPage::open(SANDBOX).await.close().await;
        assert_eq!(recovery_copy(LAB, number).as_deref(), Some(text));
    }
    assert_eq!(recovery_copy(LAB, 1).as_deref(), Some("first"));
}

#[wasm_bindgen_test]
async fn damaged_screen_record_does_not_affect_lab() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit(CMU).await;
    let prompt = page.prompt();
    page.close().await;
    let duplicate_ids =
        r#"{"format":1,"screen":{"blocks":[{"id":7,"lines":[]},{"id":7,"lines":[]}],"next_id":1}}"#;

    for (number, damaged) in [(1, "?"), (2, duplicate_ids), (3, r#"{"format":2}"#)] {
        local_storage().set_item(SCREEN, damaged).unwrap();
        let page = TestPage::open(SANDBOX).await;
        assert_eq!(page.prompt(), prompt);
        assert_contains(&page.notes(), "saved terminal output");
        assert_eq!(recovery_copy(SCREEN, number).as_deref(), Some(damaged));
    }
}

#[wasm_bindgen_test]
async fn damaged_progress_becomes_recovery_copy_and_resets() {
    for damaged in [
        "{]",
        r#"{"format":7,"lessons":{}}"#,
        r#"{"format":1,"lessons":3}"#,
    ] {
        local_storage().clear().unwrap();
        local_storage()
            .set_item(storage::PROGRESS_KEY, damaged)
            .unwrap();
        let page = TestPage::open("#/").await;
        assert_contains(
            &page.text("main"),
            &format!("hsm-dojo.aside.{}.1", storage::PROGRESS_KEY),
        );
        assert_eq!(
            recovery_copy(storage::PROGRESS_KEY, 1).as_deref(),
            Some(damaged)
        );

        page.close().await;
        let page = TestPage::open("#/lesson/activate-linux").await;
        page.click("Connect to the client instance").await;
        let progress = storage::read_progress().0;
        assert!(progress.lesson("activate-linux").done.contains("connect"));
    }
}

#[wasm_bindgen_test]
async fn progress_from_earlier_version_is_extended() {
    let progress_with_steps = |format: u32, done: &str| {
        format!(
            r#"{{"format":{format},"lessons":{{"activate-linux":{{"complete":true,"done":[{done}]}}}}}}"#
        )
    };
    local_storage().clear().unwrap();
    local_storage()
        .set_item(storage::PROGRESS_KEY, &progress_with_steps(1, "\"a\""))
        .unwrap();
    let page = TestPage::open("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    assert_eq!(
        read_record(storage::PROGRESS_KEY),
        Some(progress_with_steps(2, "\"a\",\"connect\""))
    );
}

#[wasm_bindgen_test]
async fn sample_progress_record_loads_without_loss() {
    let sample = include_str!("../samples/saved.txt")
        .lines()
        .find_map(|line| line.strip_prefix("progress "))
        .unwrap();
    local_storage().clear().unwrap();
    local_storage()
        .set_item(storage::PROGRESS_KEY, sample)
        .unwrap();
    let (progress, warning) = storage::read_progress();
    assert_eq!(warning, None);
    assert!(progress.lesson("activate-linux").complete);
    assert!(progress.lesson("drill-7").done.contains("start-cmu"));

    let page = TestPage::open("#/lesson/users").await;
    page.submit("pwd").await;
    assert!(
        storage::read_progress()
            .0
            .lesson("users")
            .done
            .contains("connect")
    );
    let updated: serde_json::Value =
        serde_json::from_str(&read_record(storage::PROGRESS_KEY).unwrap()).unwrap();
    let original: serde_json::Value = serde_json::from_str(sample).unwrap();
    for lesson in ["activate-linux", "drill-7"] {
        assert_eq!(updated["lessons"][lesson], original["lessons"][lesson]);
    }
}

#[wasm_bindgen_test]
async fn starting_over_keeps_progress() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    page.click("Start over").await;
    page.close().await;
    let home = TestPage::open("#/").await;
    let card = home.text(".continue-card");
    assert_contains(&card, "1 of ");
}

#[wasm_bindgen_test]
async fn full_storage_warns_once_and_app_still_works() {
    local_storage().clear().unwrap();
    local_storage().set_item(LAB, "damaged").unwrap();
    let full = fail_writes_if("true");
    let page = TestPage::open(SANDBOX).await;
    assert_contains(&page.notes(), "enough space to make a recovery copy");

    page.submit("pwd").await;
    assert_contains(&page.output(), "/home/ec2-user");
    page.close().await;
    let page = TestPage::open("#/lesson/activate-linux").await;
    page.click("Connect to the client instance").await;
    assert_eq!(
        page.notes()
            .matches("storage for this site is full")
            .count(),
        1,
        "{}",
        page.notes()
    );

    page.click("Dismiss message").await;
    page.submit("pwd").await;
    assert_eq!(page.notes(), "");

    page.close().await;
    drop(full);
    assert_eq!(all_records(), [(LAB.to_owned(), "damaged".to_owned())]);
}

#[wasm_bindgen_test]
async fn blocked_storage_warns_once_and_app_still_works() {
    local_storage().clear().unwrap();
    let prototype = Reflect::get_prototype_of(&local_storage()).unwrap();
    let throw_error = Function::new_no_args("throw new DOMException('blocked', 'SecurityError')");
    let blocked = Override::new(&prototype, "getItem", |_| throw_error.into());
    let page = TestPage::open(SANDBOX).await;
    assert_eq!(
        page.notes()
            .matches("is blocking storage for this site")
            .count(),
        1,
        "{}",
        page.notes()
    );

    page.submit("pwd").await;
    assert_contains(&page.output(), "/home/ec2-user");
    page.close().await;
    drop(blocked);
}

#[wasm_bindgen_test]
async fn stops_saving_after_other_tab_writes_lab() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    write_from_other_tab(LAB, "of the other tab");
    wait_until("the notice", || page.notes().contains("another tab")).await;
    page.submit("ls").await;
    page.close().await;
    wait_for_render().await;
    assert_eq!(read_record(LAB).as_deref(), Some("of the other tab"));
}

#[wasm_bindgen_test]
async fn each_sandbox_preset_has_its_own_record() {
    let page = TestPage::fresh("#/sandbox?preset=three-hsms").await;
    page.submit("pwd").await;
    page.close().await;
    let page = TestPage::open("#/sandbox?preset=single&host=windows").await;
    assert_eq!(page.output(), "");

    page.submit("cd").await;
    page.close().await;
    let page = TestPage::open("#/sandbox?preset=three-hsms").await;
    assert_contains(&page.output(), "pwd");
}

#[wasm_bindgen_test]
fn undo_record_size_is_limited() {
    let Route::Lab(lab_address) = Route::parse(SANDBOX) else {
        panic!("the sandbox address should parse as a lab")
    };
    let mut lab = Lab::new(lab_address.start(1), None);
    for number in 0..12 {
        let path = format!("file{number}");
        let text = Some("x".repeat(60_000));
        lab.apply(
            lab.world().clock,
            FIRST_TERMINAL,
            Input::PutFile {
                machine: dojo_machine::MachineId::Instance,
                path,
                text,
            },
        );
    }

    let browser_storage = BrowserStorage::open().unwrap();
    storage::save_undo(
        &browser_storage,
        lab_address,
        &lab,
        &mut ChunkWriter::default(),
    )
    .unwrap();
    let undo = read_record(&storage::undo_key(lab_address)).unwrap();
    assert!(undo.len() <= 256_000, "{}", undo.len());

    let mut reopened = SavedLab::read(&lab.save()).unwrap().open(None);
    reopened.load_undo_history(&undo).unwrap();
    assert!(lab.undo_labels().count() > 3);
    assert!(reopened.undo_labels().count() <= 3);

    let empty_lab = Lab::new(lab_address.start(1), None);
    storage::save_undo(
        &browser_storage,
        lab_address,
        &empty_lab,
        &mut ChunkWriter::default(),
    )
    .unwrap();
    assert_eq!(
        read_record(&storage::undo_key(lab_address)),
        Some(empty_lab.save_undo_history(12))
    );
}

#[wasm_bindgen_test]
async fn less_important_records_are_evicted_for_progress_and_lab() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.submit_all(&["ls", "pwd"]).await;
    wait_until("the undo record", || {
        read_record("hsm-dojo.1.trail.activate-linux").is_some()
    })
    .await;

    let used: usize = all_records().iter().map(|(_, text)| text.len()).sum();
    let full = fail_writes_if(&format!(
        "Object.entries(this).reduce((sum, [name, kept]) => \
         sum + (name === key ? 0 : kept.length), text.length) > {used}"
    ));
    page.click("Connect to the client instance").await;
    assert_eq!(
        page.notes().matches("Your work isn't being saved").count(),
        0,
        "{}",
        page.notes()
    );
    assert_contains(&read_record(storage::PROGRESS_KEY).unwrap(), "connect");

    page.close().await;
    drop(full);
    let page = TestPage::open("#/lesson/activate-linux").await;
    assert_contains(&page.prompt(), "ec2-user");
}

#[wasm_bindgen_test]
async fn records_are_not_evicted_if_that_would_not_help() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    page.close().await;
    let before = sorted_records();
    let full = fail_writes_if("key.includes('.lab.')");
    let Route::Lab(lab_address) = Route::parse(SANDBOX) else {
        panic!("the sandbox address should parse as a lab")
    };
    storage::save_lab(
        lab_address,
        &Lab::new(lab_address.start(1), None),
        &mut ChunkWriter::default(),
    )
    .unwrap_err();
    drop(full);
    assert_eq!(sorted_records(), before);
}

#[wasm_bindgen_test]
async fn lab_from_earlier_version_reports_masked_files_once() {
    let (_, rest) = include_str!("../samples/saved.txt")
        .split_once("name masked-files\nlab ")
        .unwrap();
    let id = "from-cmu-to-cloudhsm-cli";
    let lab = rest.lines().next().unwrap();
    let page = TestPage::with_record(
        &format!("#/lesson/{id}"),
        &format!("hsm-dojo.1.lab.{id}"),
        lab,
    )
    .await;
    assert_contains(&page.notes(), "/home/ec2-user/approval.txt");

    let page = page.reload().await;
    assert_eq!(page.notes(), "");
}
