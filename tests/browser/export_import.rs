//! Exporting and importing saved work.
//!
//! Importing an exported file must restore all of its data, and a failed import must leave storage
//! unchanged.

use hsm_dojo::web::{addresses::SANDBOX, settings, storage};
use js_sys::{Array, Function, Reflect};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_futures::JsFuture;
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Blob, DataTransfer, Event, File, HtmlInputElement};

use crate::support::{
    CMU, CMU_PROMPT, Override, TestPage, all_records, assert_contains, document, fail_writes_if,
    find_button, local_storage, read_record, root_element, sorted_records, wait_for_render,
    wait_until, window,
};

const LAB: &str = "hsm-dojo.1.lab.sandbox.activation.linux";
const LESSON: &str = "#/lesson/activate-linux";
const SCREEN: &str = "hsm-dojo.1.screen.sandbox.activation.linux";
const UNDO: &str = "hsm-dojo.1.trail.sandbox.activation.linux";

/// Clicks `button` in the Settings dialog and intercepts the download. Returns the file's name and
/// contents.
async fn capture_download(page: &TestPage, button: &str) -> (String, String) {
    let captured = js_sys::Object::new();
    let capture_blob = Function::new_with_args(
        "kept, real",
        "return blob => (kept.blob = blob, real.call(URL, blob))",
    );
    let capture_name =
        Function::new_with_args("kept", "return function () { kept.name = this.download }");
    let url = Reflect::get(&js_sys::global(), &"URL".into()).unwrap();
    let link = document().create_element("a").unwrap();
    let prototype = Reflect::get_prototype_of(&link).unwrap();
    let blob_mock = Override::new(&url, "createObjectURL", |real| {
        capture_blob.call2(&JsValue::NULL, &captured, real).unwrap()
    });
    let click_mock = Override::new(&prototype, "click", |_| {
        capture_name.call1(&JsValue::NULL, &captured).unwrap()
    });

    page.in_settings(page.click(button)).await;
    drop((blob_mock, click_mock));

    let blob: Blob = Reflect::get(&captured, &"blob".into())
        .unwrap()
        .unchecked_into();
    let text = JsFuture::from(blob.text())
        .await
        .unwrap()
        .as_string()
        .unwrap();
    let name = Reflect::get(&captured, &"name".into())
        .unwrap()
        .as_string()
        .unwrap();
    (name, text)
}

/// Imports `text` as a file named `chosen.json` and waits for the status message to change.
async fn import_file(page: &TestPage, text: &str) {
    let before = status_message(page);
    choose_file(page, text).await;
    wait_until("the import's status message", || {
        if let Some(confirm) = page.button("Import and replace") {
            confirm.click();
        }
        status_message(page) != before
    })
    .await;
    settings::close();
    wait_for_render().await;
}

async fn choose_file(page: &TestPage, text: &str) {
    let file = File::new_with_str_sequence(&Array::of1(&text.into()), "chosen.json").unwrap();
    let data = DataTransfer::new().unwrap();
    data.items().add_with_file(&file).unwrap();
    page.click("Settings").await;
    let input: HtmlInputElement = page.get("input[type='file']").unchecked_into();
    input.set_files(data.files().as_ref());
    input
        .dispatch_event(&Event::new("change").unwrap())
        .unwrap();
}

fn status_message(page: &TestPage) -> String {
    page.text(".toast")
}

#[wasm_bindgen_test]
async fn exported_lab_can_be_imported() {
    let page = TestPage::fresh(LESSON).await;
    page.click("Connect to the client instance").await;
    page.submit_all(&[CMU, "loginHSM PRECO admin password"])
        .await;
    let prompt = page.prompt();
    let output = page.output();
    let (name, file) = capture_download(&page, "Export this lab").await;
    assert_eq!(name, "hsm-dojo-activate-linux.json");
    assert_contains(&file, "\"program\":\"hsm-dojo\",\"format\":6");
    assert!(!file.contains("admin password"), "{file}");

    page.click("Start over").await;
    page.submit("pwd").await;
    let replaced = read_record("hsm-dojo.1.lab.activate-linux").unwrap();
    import_file(&page, &file).await;
    assert_contains(&status_message(&page), "File imported");
    assert_eq!(page.prompt(), prompt);
    assert_eq!(
        page.output(),
        output.replace("admin password", "admin ********")
    );

    let recovery_copy =
        read_record("hsm-dojo.aside.hsm-dojo.1.lab.activate-linux.1.replaced").unwrap();
    assert!(
        recovery_copy.starts_with(replaced.strip_suffix('}').unwrap()),
        "{recovery_copy}"
    );

    let page = page.reload().await;
    assert_eq!(page.prompt(), prompt);

    // A recovery copy of a lab can be imported too.
    import_file(&page, &recovery_copy).await;
    assert!(
        page.output().ends_with("pwd\n/home/learner\n"),
        "{}",
        page.output()
    );
}

/// Runs `line` in a fresh sandbox and returns the exported lab.
async fn exported_lab_after(line: &str) -> String {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit(line).await;
    let (_, file) = capture_download(&page, "Export this lab").await;
    page.close().await;
    file
}

#[wasm_bindgen_test]
async fn import_replaces_lab_that_could_not_be_saved() {
    let file = exported_lab_after("cd /").await;

    // A damaged record isn't overwritten unless there's room to make a recovery copy of it.
    local_storage().clear().unwrap();
    local_storage().set_item(LAB, "damaged").unwrap();
    let full = fail_writes_if("key.includes('aside')");
    let page = TestPage::open(SANDBOX).await;
    page.submit("cd /opt").await;
    import_file(&page, &file).await;
    assert_contains(&status_message(&page), "storage for this site is full");
    assert_eq!(all_records(), [(LAB.to_owned(), "damaged".to_owned())]);
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 opt]$ ");

    drop(full);
    page.click("Dismiss").await;
    import_file(&page, &file).await;
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 /]$ ");

    let recovery_copy =
        |number: u32| read_record(&format!("hsm-dojo.aside.{LAB}.{number}.replaced")).unwrap();
    assert_eq!(recovery_copy(1), "damaged");
    assert!(
        recovery_copy(2).contains("cd /opt"),
        "the unsaved lab should get a recovery copy too"
    );

    let imported = read_record(LAB);
    page.submit("ls").await;
    assert_ne!(read_record(LAB), imported, "{}", page.notes());
    assert!(!page.notes().contains("another tab"), "{}", page.notes());
    page.close().await;
}

#[wasm_bindgen_test]
async fn imports_native_lab_with_fixed_clock() {
    let file = exported_lab_after("pwd").await;
    let native = file.replacen("\"seed\":", "\"fixed_clock\":true,\"seed\":", 1);
    assert_ne!(native, file);
    let page = TestPage::fresh(LESSON).await;
    import_file(&page, &native).await;
    assert_contains(&status_message(&page), "File imported");
}

#[wasm_bindgen_test]
async fn erased_lab_can_be_restored_by_export_and_import() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("cd /").await;
    local_storage().clear().unwrap();
    page.submit("pwd").await;
    assert_contains(
        &page.notes(),
        "export this lab from Settings and then import",
    );

    let (_, file) = capture_download(&page, "Export this lab").await;
    import_file(&page, &file).await;
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 /]$ ");

    let imported = read_record(LAB).unwrap();
    page.submit("ls").await;
    assert_ne!(read_record(LAB).unwrap(), imported, "{}", page.notes());
    assert!(!page.notes().contains("another tab"), "{}", page.notes());
    page.close().await;
}

#[wasm_bindgen_test]
async fn importing_different_lab_navigates_to_it() {
    let page = TestPage::fresh("#/sandbox?preset=three-hsms").await;
    page.submit(CMU).await;
    let (_, file) = capture_download(&page, "Export this lab").await;
    page.close().await;
    let page = TestPage::fresh("#/").await;
    import_file(&page, &file).await;
    wait_until("the sandbox", || {
        page.find("[aria-label='Terminal input']").is_some()
    })
    .await;
    assert_eq!(page.prompt(), CMU_PROMPT);
    assert_eq!(
        window().location().hash().unwrap(),
        "#/sandbox?preset=three-hsms&host=linux"
    );
}

#[wasm_bindgen_test]
async fn invalid_file_is_rejected_without_changes() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    let (_, valid) = capture_download(&page, "Export this lab").await;
    let before = all_records();
    let edited = |from: &str, to: &str| {
        assert!(valid.contains(from), "{from}");
        valid.replacen(from, to, 1)
    };
    let deeply_nested = format!(
        "{{\"program\":{}{}}}",
        "[".repeat(100_000),
        "]".repeat(100_000)
    );
    let keys: Vec<_> = (0..=10_000)
        .map(|number| format!("hsm-dojo.aside.{number}"))
        .collect();
    let too_many_records: Vec<_> = keys.iter().map(|key| (key.as_str(), "")).collect();

    for (text, expected) in [
        (deeply_nested, "nested deeper"),
        (
            valid[..valid.len() / 2].to_owned(),
            "corrupted or incomplete",
        ),
        (valid.clone() + "}", "corrupted"),
        (String::new(), "at line 1 column 0"),
        ("\u{fffd}PNG\u{0}".to_owned(), "isn't valid JSON"),
        ("[1, 2]".to_owned(), "isn't an HSM Dojo file"),
        (
            "{\"program\":\"other\"}".to_owned(),
            "isn't an HSM Dojo file",
        ),
        (edited("\"format\":6", "\"format\":2"), "only part of a lab"),
        (edited("\"format\":6", "\"format\":10"), "a newer version"),
        (
            "{\"program\":\"hsm-dojo\",\"format\":2,\"records\":{}}".to_owned(),
            "a newer version",
        ),
        (
            edited("\"format\":6", "\"format\":99999999999"),
            "a newer version",
        ),
        (
            edited("\"lesson\":null", "\"lesson\":\"activate-moon\""),
            "activate-moon",
        ),
        (
            edited("\"lesson\":null", "\"lesson\":\"activate-linux\""),
            "corrupted",
        ),
        (edited("\"users\":[", "\"users\":[7,"), "corrupted"),
        (
            edited("\"screens\":{\"format\":3", "\"screens\":{\"format\":9"),
            "a newer version",
        ),
        (
            edited("\"screens\":{", "\"screens\":[],\"was\":{"),
            "corrupted",
        ),
        (
            "{\"program\":\"hsm-dojo\",\"format\":1,\"records\":{\"hsm-dojo.1.x\":7}}".to_owned(),
            "isn't a string",
        ),
        (
            "{\"program\":\"hsm-dojo\",\"format\":1,\"records\":7}".to_owned(),
            "isn't a string",
        ),
        (full_export(&too_many_records), "more than 10000 records"),
        (" ".repeat(12_000_001), "larger than the 12 MB limit"),
    ] {
        import_file(&page, &text).await;
        let message = status_message(&page);
        assert_contains(&message, expected);
        assert!(
            message.starts_with("Couldn't import chosen.json"),
            "{message}"
        );
        assert_eq!(all_records(), before, "{expected}");

        page.click("Dismiss").await;
    }
    assert!(page.output().contains("pwd"), "the lab should be unchanged");
}

#[wasm_bindgen_test]
async fn import_changes_nothing_if_recovery_copy_does_not_fit() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("pwd").await;
    let (_, file) = capture_download(&page, "Export this lab").await;
    page.submit("cd /").await;
    page.close().await;
    let before = sorted_records();

    for condition in [
        "key.includes('aside')",
        "key.includes('.1.lab.') && !key.includes('aside')",
        // Everything fails except putting back the history that was just evicted.
        "!/trail|screen/.test(key)",
    ] {
        let full = fail_writes_if(condition);
        assert_contains(
            &settings::import_text(&file).unwrap_err(),
            "storage for this site is full",
        );
        drop(full);
        assert_eq!(sorted_records(), before);
    }

    settings::import_text(&file).unwrap();
}

#[wasm_bindgen_test]
async fn full_export_can_be_imported() {
    local_storage().clear().unwrap();
    local_storage()
        .set_item("hsm-dojo.aside.something.1", "of old")
        .unwrap();
    local_storage()
        .set_item("of-another-app", "not ours")
        .unwrap();
    let page = TestPage::open(LESSON).await;
    page.click("Connect to the client instance").await;
    page.close().await;
    let page = TestPage::open(SANDBOX).await;
    page.submit("cd /").await;
    let (name, file) = capture_download(&page, "Export everything").await;
    assert_eq!(name, "hsm-dojo-everything.json");

    page.close().await;
    local_storage().remove_item("of-another-app").unwrap();
    let exported = sorted_records();
    assert!(!file.contains("not ours"));

    local_storage().clear().unwrap();
    let page = TestPage::open(SANDBOX).await;
    page.submit("cd /tmp").await;
    import_file(&page, &file).await;
    assert_contains(&status_message(&page), "Import complete");
    assert_eq!(page.prompt(), "[ec2-user@ip-10-0-0-10 /]$ ");

    page.close().await;
    assert!(
        read_record(&format!("hsm-dojo.aside.{LAB}.1.replaced")).is_some(),
        "the replaced lab should become a recovery copy"
    );

    let mut imported = sorted_records();
    imported.retain(|(key, _)| !key.ends_with(".replaced"));
    assert_eq!(imported, exported);
}

#[wasm_bindgen_test]
async fn imported_progress_is_merged() {
    let page = TestPage::fresh(LESSON).await;
    page.click("Connect to the client instance").await;
    page.close().await;
    let file_with_progress = |progress: &str| {
        let text = serde_json::to_string(progress).unwrap();
        format!(
            "{{\"program\":\"hsm-dojo\",\"format\":1,\"records\":{{\"{}\":{text}}}}}",
            storage::PROGRESS_KEY
        )
    };
    let other_progress = read_record(storage::PROGRESS_KEY)
        .unwrap()
        .replace("connect", "quit")
        .replace("activate-linux", "activate-windows");
    settings::import_text(&file_with_progress(&other_progress)).unwrap();
    let merged = read_record(storage::PROGRESS_KEY).unwrap();
    for id in ["connect", "quit", "activate-linux", "activate-windows"] {
        assert_contains(&merged, id);
    }

    settings::import_text(&file_with_progress("damaged")).unwrap();
    assert_eq!(read_record(storage::PROGRESS_KEY), Some(merged));
    assert_eq!(
        read_record(&format!("hsm-dojo.aside.{}.1", storage::PROGRESS_KEY)).as_deref(),
        Some("damaged")
    );
}

#[wasm_bindgen_test]
async fn recovery_copies_can_be_listed_downloaded_and_deleted() {
    local_storage().clear().unwrap();
    local_storage().set_item(LAB, "unreadable").unwrap();
    let page = TestPage::open(SANDBOX).await;
    page.click("Settings").await;
    let list = page.text("[aria-label='Recovery copies']");
    assert_contains(&list, "couldn't be opened, 1 KB");

    let title = format!("Sandbox: {}", dojo_world::Preset::Activation.title());
    page.click(&format!("Restore {title}")).await;
    assert_contains(&page.text(".saving"), "Couldn't restore the copy");
    let (name, text) = capture_download(&page, &format!("Download {title}")).await;
    assert_eq!(name, format!("hsm-dojo.aside.{LAB}.1.json"));
    assert_eq!(text, "unreadable");

    for (answer, remaining) in [("Cancel", 1), ("Delete copy", 0)] {
        page.click(&format!("Delete {title}")).await;
        let dialog = page.get("#confirm");
        assert!(dialog.has_attribute("open"));
        find_button(&dialog, answer).unwrap().click();
        wait_for_render().await;
        assert!(page.find("#confirm").is_none());
        assert_eq!(all_records().len(), remaining, "{answer}");
    }
    assert!(
        page.find("[aria-label='Recovery copies']").is_none(),
        "the list should disappear once it's empty"
    );
}

#[wasm_bindgen_test]
async fn listing_recovery_copies_does_not_read_them() {
    local_storage().clear().unwrap();
    let name = format!("hsm-dojo.aside.{LAB}.1");
    local_storage()
        .set_item(&name, &"x".repeat(1_234_567))
        .unwrap();
    let prototype = Reflect::get_prototype_of(&local_storage()).unwrap();
    let wrap_get_item = Function::new_with_args(
        "real",
        "return function (key) {
            if (key.includes('aside')) throw new Error('a kept copy was read');
            return real.call(this, key);
        }",
    );
    let forbid_reads = Override::new(&prototype, "getItem", |real| {
        wrap_get_item.call1(&JsValue::NULL, real).unwrap()
    });
    let page = TestPage::open(SANDBOX).await;
    page.click("Settings").await;
    let list = page.text("[aria-label='Recovery copies']");
    drop(forbid_reads);
    assert_contains(&list, "couldn't be opened, 1235 KB");
    local_storage().clear().unwrap();
}

/// Builds an "Export everything" file from `(key, value)` pairs.
fn full_export(records: &[(&str, &str)]) -> String {
    let quote = |text: &str| serde_json::to_string(text).unwrap();
    let records: Vec<_> = records
        .iter()
        .map(|(key, text)| format!("{}:{}", quote(key), quote(text)))
        .collect();
    format!(
        "{{\"program\":\"hsm-dojo\",\"format\":1,\"records\":{{{}}}}}",
        records.join(",")
    )
}

/// Clears storage, then runs `line` in both a lesson and the sandbox. Returns the resulting storage
/// records, sorted.
async fn save_two_labs(line: &str) -> Vec<(String, String)> {
    let page = TestPage::fresh(LESSON).await;
    page.submit(line).await;
    page.close().await;
    let page = TestPage::open(SANDBOX).await;
    page.submit(line).await;
    page.close().await;
    sorted_records()
}

#[wasm_bindgen_test]
async fn full_import_changes_nothing_if_it_does_not_fit() {
    let theirs = save_two_labs("cd /").await;
    let records: Vec<_> = theirs
        .iter()
        .map(|(key, text)| (key.as_str(), text.as_str()))
        .collect();
    let file = full_export(&[&records[..], &[("hsm-dojo.1.settings", "theme=dark")]].concat());
    // Remove the undo history, which the import would otherwise evict to make room.
    for (key, _) in save_two_labs("pwd").await {
        if key.contains(".trail.") {
            local_storage().remove_item(&key).unwrap();
        }
    }
    let before = sorted_records();
    let used: usize = before.iter().map(|(_, text)| text.len()).sum();
    let (_, lab) = before.iter().find(|(key, _)| key == LAB).unwrap();
    let quota = used + lab.len() * 3 / 2;
    let size_after_write = "Object.entries(this).reduce((sum, [name, kept]) => \
         sum + (name === key ? 0 : kept.length), text.length)";

    for condition in [
        format!("{size_after_write} > {quota}"),
        "key.includes('settings')".to_owned(),
        format!("key === '{LAB}'"),
        "key === 'hsm-dojo.1.lab.activate-linux'".to_owned(),
    ] {
        let full = fail_writes_if(&condition);
        assert!(
            settings::import_text(&file)
                .unwrap_err()
                .contains("Nothing was lost"),
            "{condition}"
        );

        drop(full);
        assert_eq!(sorted_records(), before, "{condition}");
    }

    settings::import_text(&file).unwrap();
    assert_eq!(
        read_record(LAB).as_deref(),
        records
            .iter()
            .find(|(key, _)| *key == LAB)
            .map(|(_, text)| *text)
    );
}

#[wasm_bindgen_test]
async fn import_replaces_screens_and_undo_history_with_lab() {
    let theirs = save_two_labs("cd /").await;
    let their_record = |key: &str| {
        theirs
            .iter()
            .find(|(name, _)| name == key)
            .unwrap()
            .1
            .clone()
    };
    let lab = their_record(LAB);
    let screen = their_record(SCREEN);
    save_two_labs("pwd").await;
    assert!(read_record(UNDO).is_some());

    settings::import_text(&full_export(&[(SCREEN, &screen), (LAB, &lab)])).unwrap();
    assert_eq!(read_record(LAB), Some(lab.clone()));
    assert_eq!(read_record(SCREEN), Some(screen));
    assert_eq!(read_record(UNDO), None);

    let replaced = read_record(&format!("hsm-dojo.aside.{LAB}.1.replaced")).unwrap();
    assert!(
        replaced.contains("pwd"),
        "the recovery copy should include the screen: {replaced}"
    );

    save_two_labs("pwd").await;
    settings::import_text(&full_export(&[(LAB, &lab)])).unwrap();
    assert_eq!(read_record(LAB), Some(lab));
    assert_eq!(read_record(SCREEN), None);
    assert_eq!(read_record(UNDO), None);
}

#[wasm_bindgen_test]
async fn unreadable_lab_in_import_does_not_replace_saved_lab() {
    let before = save_two_labs("pwd").await;
    let other = read_record("hsm-dojo.1.lab.activate-linux").unwrap();
    for damaged in ["{", "{}", &other] {
        settings::import_text(&full_export(&[
            (SCREEN, "of it"),
            (LAB, damaged),
            ("hsm-dojo.1.settings", "theme=dark"),
        ]))
        .unwrap();
        for (key, text) in &before {
            assert_eq!(read_record(key).as_ref(), Some(text), "{damaged}");
        }

        let (copy_key, copy) = all_records()
            .into_iter()
            .find(|(key, _)| key.starts_with(&format!("hsm-dojo.aside.{LAB}.")))
            .unwrap();
        assert_eq!(copy, damaged);
        assert_eq!(
            read_record("hsm-dojo.1.settings").as_deref(),
            Some("theme=dark")
        );

        local_storage().remove_item(&copy_key).unwrap();
    }
}

#[wasm_bindgen_test]
async fn import_keeps_unreadable_progress_if_recovery_copy_fails() {
    let page = TestPage::fresh(LESSON).await;
    page.click("Connect to the client instance").await;
    page.close().await;
    let file = full_export(&[(
        storage::PROGRESS_KEY,
        &read_record(storage::PROGRESS_KEY).unwrap(),
    )]);
    local_storage()
        .set_item(storage::PROGRESS_KEY, "of a later version")
        .unwrap();
    let full = fail_writes_if("key.includes('aside')");
    settings::import_text(&file).unwrap_err();
    drop(full);
    assert_eq!(
        read_record(storage::PROGRESS_KEY).as_deref(),
        Some("of a later version")
    );
}

#[wasm_bindgen_test]
async fn imported_progress_and_settings_apply_immediately() {
    let page = TestPage::fresh(LESSON).await;
    page.click("Connect to the client instance").await;
    page.close().await;
    let file = full_export(&[
        (
            storage::PROGRESS_KEY,
            &read_record(storage::PROGRESS_KEY).unwrap(),
        ),
        ("hsm-dojo.1.settings", "theme=dark"),
    ]);
    let page = TestPage::fresh("#/").await;
    assert!(page.find(".continue-card").is_none());

    import_file(&page, &file).await;
    assert_contains(&page.text(".continue-card"), "1 of ");
    let root = root_element();
    assert_eq!(root.get_attribute("data-theme").as_deref(), Some("dark"));

    page.in_settings(page.click_element("input[name='text'][value='150']"))
        .await;
    let expected = r#"{"format":1,"chosen":[["theme","dark"],["text","150"]]}"#;
    assert_eq!(
        read_record("hsm-dojo.1.settings").as_deref(),
        Some(expected)
    );
    local_storage().clear().unwrap();
    page.close().await;
}

#[wasm_bindgen_test]
async fn import_asks_before_replacing_newer_work_which_can_be_restored() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("cd /opt").await;
    let (_, older) = page
        .in_settings(capture_download(&page, "Export everything"))
        .await;
    page.submit("cd /tmp").await;
    for (answer, directory) in [("Cancel", "tmp]"), ("Import and replace", "opt]")] {
        choose_file(&page, &older).await;
        wait_until("the question", || {
            page.find("#confirm-import[open]").is_some()
        })
        .await;
        assert_contains(&page.text("#confirm-import"), "Sandbox: ");
        page.click(answer).await;
        wait_for_render().await;
        assert_contains(&page.prompt(), directory);
    }

    page.click("Settings").await;
    assert!(
        page.text("[aria-label='Recovery copies'] p")
            .starts_with("20")
    );
    page.click("Restore").await;
    wait_until("the newer lab", || page.prompt().contains("tmp]")).await;
}

#[wasm_bindgen_test]
async fn importing_the_open_labs_own_export_changes_nothing() {
    for button in ["Export this lab", "Export everything"] {
        let page = TestPage::fresh(SANDBOX).await;
        page.submit_all(&["pwd"; 20]).await;
        page.submit_all(&[CMU, "loginHSM PRECO admin password"])
            .await;
        let (_, file) = capture_download(&page, button).await;
        let before = sorted_records();
        choose_file(&page, &file).await;
        wait_until("the import", || !status_message(&page).is_empty()).await;
        page.close().await;
        assert_eq!(sorted_records(), before, "{button}");
    }
}

#[wasm_bindgen_test]
async fn an_import_names_the_lab_that_it_could_not_open() {
    TestPage::fresh("#/").await.close().await;
    let message = settings::import_text(&full_export(&[(LAB, "{")])).unwrap();
    assert_contains(&message, "except these labs");
    assert_contains(&message, "Sandbox: ");
}

#[wasm_bindgen_test]
async fn waiting_lines_move_with_a_full_export() {
    let page = TestPage::fresh("#/sandbox?preset=empty-account").await;
    page.paste("read\necho moved");
    page.press_key("Enter");
    wait_for_render().await;
    let (_, file) = capture_download(&page, "Export everything").await;
    page.close().await;

    let page = TestPage::fresh("#/sandbox?preset=empty-account").await;
    import_file(&page, &file).await;
    page.submit("").await;
    assert_contains(&page.output(), "\nmoved\n");
}
