//! The cluster panel's Files tab, including the editor that `vi` and `nano` open.

use dojo_cluster::assets::{self, Certificates};
use hsm_dojo::web::browser;
use js_sys::{Array, Function};
use wasm_bindgen::{JsCast, JsValue};
use wasm_bindgen_test::wasm_bindgen_test;
use web_sys::{Blob, DataTransfer, File, HtmlInputElement, HtmlTextAreaElement};

use crate::support::{
    CMU, TestPage, assert_contains, dispatch_to_window, fire_event, focused_id, keydown_event,
    set_field, wait_for_render, wait_until,
};

const SANDBOX: &str = "#/sandbox?preset=activation";
const CONFIG: &str = "/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

/// A malformed configuration file that keeps CMU from starting.
const BROKEN_CONFIG: &str = "{ \"servers\": broken\n";

/// Uploads a file through the Files tab, which must already be open.
async fn upload(page: &TestPage, name: &str, bytes: &[u8]) {
    let parts = Array::of1(&js_sys::Uint8Array::from(bytes));
    let blob: JsValue = Blob::new_with_u8_array_sequence(&parts).unwrap().into();
    let create_file = Function::new_with_args("blob, name", "return new File([blob], name)");
    let file: File = create_file
        .call2(&JsValue::NULL, &blob, &name.into())
        .unwrap()
        .unchecked_into();
    let data = DataTransfer::new().unwrap();
    let add_file = Function::new_with_args("data, file", "data.items.add(file)");
    add_file.call2(&JsValue::NULL, &data, &file).unwrap();
    let input: HtmlInputElement = page
        .get("[aria-label='Upload a text file']")
        .dyn_into()
        .unwrap();
    input.set_files(data.files().as_ref());
    fire_event(&input, "change");
    wait_for_render().await;
}

fn editor(page: &TestPage) -> HtmlTextAreaElement {
    page.get("#file-text").unchecked_into()
}

/// Opens a file for editing from the Files tab. Checks that focus moves to the file's title and
/// then to the editor.
async fn edit_file(page: &TestPage, name: &str) {
    page.click("Files").await;
    page.click(name).await;
    assert_eq!(focused_id(), "file-title");
    page.click("Edit").await;
    assert_eq!(focused_id(), "file-text");
}

/// Runs a command such as `vi notes` and waits for the editor to receive focus.
async fn launch_editor(page: &TestPage, line: &str) {
    page.set_input(line);
    page.press_key("Enter");
    wait_until("the editor", || focused_id() == "file-text").await;
}

/// Presses a key in the editor. Returns `false` if the app prevented the default action.
async fn press_in_editor(page: &TestPage, key: &str, ctrl: bool) -> bool {
    let event = keydown_event(key, |init| init.set_ctrl_key(ctrl));
    let default_allowed = editor(page).dispatch_event(&event).unwrap();
    wait_for_render().await;
    default_allowed
}

#[wasm_bindgen_test]
async fn file_edits_reach_shell_and_can_be_undone() {
    let page = TestPage::fresh(SANDBOX).await;
    page.click("Files").await;
    set_field(&page, "[aria-label='Search files']", "mgmt_util.cfg");
    wait_for_render().await;
    page.click("cloudhsm_mgmt_util.cfg").await;
    assert_contains(
        &page.text("#panel-files pre"),
        "\"hostname\": \"10.0.1.12\"",
    );

    page.click("Edit").await;
    editor(&page).set_value(BROKEN_CONFIG);
    page.click("Users").await;
    page.submit("pwd").await;
    page.click("Files").await;
    assert_eq!(
        editor(&page).value(),
        BROKEN_CONFIG,
        "the draft should survive switching tabs"
    );

    page.click("Save").await;
    assert_eq!(page.text("#panel-files pre"), BROKEN_CONFIG);
    assert_contains(&page.notes(), "Saved");

    page.submit(&format!("cat {CONFIG}")).await;
    assert_contains(&page.output(), BROKEN_CONFIG.trim_end());
    assert_contains(
        &page.button("Undo").unwrap().get_attribute("title").unwrap(),
        "cat",
    );

    page.click("Undo").await;
    assert_contains(
        &page.button("Undo").unwrap().get_attribute("title").unwrap(),
        &format!("Edit {CONFIG}"),
    );

    page.click("Undo").await;
    assert_contains(&page.text("#panel-files pre"), "10.0.1.12");
    page.click("Delete").await;
    assert!(page.find("#panel-files pre").is_none());

    page.submit(&format!("cat {CONFIG}")).await;
    assert_contains(&page.output(), "No such file");
}

#[wasm_bindgen_test]
async fn programs_cannot_be_edited() {
    let page = TestPage::fresh(SANDBOX).await;
    page.click("Files").await;
    page.click("cloudhsm_mgmt_util").await;
    assert_contains(&page.text("#panel-files"), "This file is a program");
    assert!(page.button("Edit").is_none());
    assert!(page.button("Delete").is_none());

    page.click("All files").await;
    assert!(page.button("customerCA.crt").is_some());
}

#[wasm_bindgen_test]
async fn installed_certificate_is_available_before_hsm_certificates_load() {
    const CERTIFICATE: &str = "/opt/cloudhsm/etc/customerCA.crt";
    const ASSETS: &str = include_str!("../../static/assets.pem");
    let mut page = TestPage::fresh(SANDBOX).await;
    page.submit(&format!("cat {CERTIFICATE}")).await;
    assert_contains(
        &page.output(),
        assets::installed(assets::CUSTOMER_CA).unwrap().trim_end(),
    );

    page.click("Files").await;
    page.click("customerCA.crt").await;
    assert_contains(&page.text("#panel-files pre"), "BEGIN CERTIFICATE");
    assert!(page.button("Edit").is_some());

    page.submit_all(&[CMU, "server 0", "getCert root.crt 1"])
        .await;
    assert_contains(&page.notes(), "still loading");
    assert!(!page.output().contains("getCert Success"));
    assert!(Certificates::new(ASSETS.replacen('A', "B", 1)).is_err());
    assert!(assets::installed("root").is_none());

    let certificates = Certificates::new(ASSETS.to_owned()).unwrap();
    assert!(
        certificates
            .text("root")
            .unwrap()
            .starts_with("-----BEGIN CERTIFICATE-----")
    );

    page.provide_certificates(certificates).await;
    page.submit("getCert root.crt 1").await;
    assert_contains(&page.output(), "getCert Success");

    // A lab that's opened later also gets the certificates.
    browser::navigate("#/sandbox?preset=single");
    wait_until("another lab", || !page.output().contains("getCert")).await;
    page.submit_all(&[CMU, "server 0", "getCert root.crt 1"])
        .await;
    assert_contains(&page.output(), "getCert Success");
}

#[wasm_bindgen_test]
async fn bidi_characters_are_escaped_in_file_names_and_contents() {
    let page = TestPage::fresh(SANDBOX).await;
    page.click("Files").await;
    upload(&page, "a\u{202e}txt", "\u{200f}b\n".as_bytes()).await;
    wait_until("the file", || page.button("a<U+202E>txt").is_some()).await;
    assert_contains(&page.notes(), "a<U+202E>txt");
    page.click("a<U+202E>txt").await;
    assert_eq!(page.text("#panel-files pre"), "<U+200F>b\n");
    assert!(!page.html_and_input().contains(['\u{202e}', '\u{200f}']));
}

#[wasm_bindgen_test]
async fn upload_accepts_text_and_rejects_large_or_binary_files() {
    let page = TestPage::fresh(SANDBOX).await;
    page.click("Files").await;
    upload(&page, "big.txt", &[b'x'; 70_000]).await;
    let messages = || page.text("[aria-label='Cluster panel messages']");
    assert_contains(&messages(), "big.txt is too large");
    assert_contains(&messages(), "65536");

    upload(&page, "key.der", &[0x30, 0x82, 0xff, 0]).await;
    wait_until("the error message", || {
        messages().contains("Couldn't upload key.der. You can only upload text files")
    })
    .await;
    assert!(page.button("Undo").unwrap().has_attribute("disabled"));

    upload(&page, "notes.txt", b"practice\n").await;
    wait_until("the file", || page.button("notes.txt").is_some()).await;
    assert_eq!(messages(), "Uploaded notes.txt.");
    page.submit("cat notes.txt").await;
    assert_contains(&page.output(), "practice");

    upload(&page, "notes.txt", b"newer\n").await;
    wait_until("the replacement", || messages().contains("replacing")).await;
}

#[wasm_bindgen_test]
async fn rejected_draft_stays_in_editor() {
    let page = TestPage::fresh(SANDBOX).await;
    edit_file(&page, "cloudhsm_mgmt_util.cfg").await;
    let large = "x".repeat(70_000);
    editor(&page).set_value(&large);
    page.click("Save").await;
    assert_contains(&page.notes(), "Couldn't save");
    assert_eq!(editor(&page).value(), large);
    assert_eq!(focused_id(), "file-text");

    editor(&page).set_value(BROKEN_CONFIG);
    page.click("Save").await;
    assert_eq!(page.text("#panel-files pre"), BROKEN_CONFIG);
    assert_eq!(focused_id(), "file-edit");
}

#[wasm_bindgen_test]
async fn file_buttons_are_not_reused_for_other_actions() {
    let page = TestPage::fresh(SANDBOX).await;
    edit_file(&page, "cloudhsm_mgmt_util.cfg").await;
    let all_files = page.button("All files").unwrap();
    let cancel = page.button("Cancel").unwrap();
    page.click("Cancel").await;
    assert!(all_files.is_connected());
    assert_eq!(all_files.text_content().as_deref(), Some("All files"));
    assert!(
        !cancel.is_connected(),
        "a second click on Cancel must not land on Delete"
    );
    assert_eq!(focused_id(), "file-edit");

    page.click("Delete").await;
    assert_eq!(focused_id(), "tab-files");
}

#[wasm_bindgen_test]
async fn draft_stays_with_its_machine_when_terminal_switches_machines() {
    let page = TestPage::fresh("#/lesson/activate-linux").await;
    page.click("Files").await;
    upload(&page, "notes.txt", b"practice\n").await;
    wait_until("the file", || page.button("notes.txt").is_some()).await;
    edit_file(&page, "notes.txt").await;
    editor(&page).set_value("a draft");
    page.click("Connect to the client instance").await;
    assert_eq!(editor(&page).value(), "a draft");

    page.click("Save").await;
    assert_eq!(page.text("#panel-files pre"), "a draft");
}

#[wasm_bindgen_test]
async fn editor_opened_by_vi_has_focus_until_it_exits() {
    let page = TestPage::fresh(SANDBOX).await;
    launch_editor(&page, "vi notes").await;
    assert_contains(&page.notes(), "is open in the Files tab");

    editor(&page).set_value("one");
    page.click("Users").await;
    page.click("Files").await;
    assert_eq!(
        editor(&page).value(),
        "one",
        "the draft should survive switching tabs"
    );

    page.click("Save").await;
    wait_until("the prompt", || focused_id() == "terminal-1-input").await;
    assert_eq!(page.notes(), "");

    page.submit("cat notes").await;
    assert!(
        page.output().ends_with("cat notes\none\n"),
        "{}",
        page.output()
    );

    launch_editor(&page, "vi /etc/passwd").await;
    editor(&page).set_value("mine");
    page.click("Save").await;
    assert_contains(&page.notes(), "E212");
    assert_eq!(
        editor(&page).value(),
        "mine",
        "the draft should survive a failed save"
    );
}

#[wasm_bindgen_test]
async fn warns_before_unload_while_editor_has_changes() {
    let warns_on_unload = || !dispatch_to_window("beforeunload");
    let page = TestPage::fresh(SANDBOX).await;
    launch_editor(&page, "vi notes").await;
    assert!(!warns_on_unload(), "nothing was typed");
    editor(&page).set_value("one");
    assert!(warns_on_unload());
    page.click("Discard").await;
    assert!(!warns_on_unload());
}

#[wasm_bindgen_test]
async fn exit_keys_close_the_plain_editor() {
    let page = TestPage::fresh(SANDBOX).await;
    launch_editor(&page, "vi notes").await;
    page.click("Use plain editor").await;
    page.click("Discard").await;
    for (program, text, key, is_saved) in [
        ("vi", "a\n:wq", "Enter", true),
        ("vi", "a:wq", "Enter", true),
        ("vi", "a\nZZ", "Enter", true),
        ("vi", "a\n:q!", "Enter", false),
        ("nano", "a", "o", true),
        ("vi", "a", "s", true),
        ("nano", "", "x", false),
    ] {
        launch_editor(&page, &format!("{program} notes")).await;
        editor(&page).set_value(text);
        assert!(
            !press_in_editor(&page, key, key != "Enter").await,
            "{program} {text:?} {key}"
        );
        wait_until("the prompt", || focused_id() == "terminal-1-input").await;

        page.submit("clear").await;
        page.submit("cat notes; rm -f notes").await;
        assert_eq!(
            page.output().ends_with("notes\na\n"),
            is_saved,
            "{program} {text:?} {key}: {}",
            page.output()
        );
    }

    launch_editor(&page, "vi notes").await;
    for text in ["a:x", ":wq a", "a\n:q"] {
        editor(&page).set_value(text);
        press_in_editor(&page, "Enter", false).await;
        assert_eq!(
            focused_id(),
            "file-text",
            "{text:?} shouldn't close the editor"
        );
    }

    press_in_editor(&page, "x", true).await;
    assert_contains(
        &page.text("[aria-label='Cluster panel messages']"),
        "unsaved changes",
    );
}

#[wasm_bindgen_test]
async fn nano_draft_survives_reload() {
    let page = TestPage::fresh(SANDBOX).await;
    launch_editor(&page, "nano notes").await;
    editor(&page).set_value("Captain Nemo");
    fire_event(&editor(&page), "input");
    wait_for_render().await;
    let page = page.reload().await;
    assert_eq!(editor(&page).value(), "Captain Nemo\n");

    press_in_editor(&page, "x", true).await;
    assert_contains(&page.html_and_input(), "Save modified buffer?");
    page.click("Save").await;
    page.submit("cat notes").await;
    assert!(
        page.output().ends_with("\nCaptain Nemo\n"),
        "{}",
        page.output()
    );
}

#[wasm_bindgen_test]
async fn a_draft_survives_until_it_is_saved_or_canceled() {
    for (button, is_saved) in [("Save", true), ("Cancel", false)] {
        let page = TestPage::fresh(SANDBOX).await;
        page.submit("echo first > notes").await;
        edit_file(&page, "notes").await;
        set_field(&page, "#file-text", "second");
        wait_for_render().await;

        let page = page.reload().await;
        assert_eq!(editor(&page).value(), "second");
        let page = page.hard_reload().await;
        assert_eq!(editor(&page).value(), "second");

        page.click(button).await;
        let page = page.hard_reload().await;
        assert!(page.find("#file-text").is_none());
        page.submit("cat notes; echo").await;
        assert_eq!(page.output().contains("second"), is_saved);
        page.close().await;
    }
}

#[wasm_bindgen_test]
async fn leaving_the_file_does_not_drop_its_draft() {
    let page = TestPage::fresh(SANDBOX).await;
    edit_file(&page, "cloudhsm_mgmt_util.cfg").await;
    set_field(&page, "#file-text", BROKEN_CONFIG);
    wait_for_render().await;
    page.click("All files").await;
    assert_eq!(editor(&page).value(), BROKEN_CONFIG);
    page.click_element("[name=files-machine][value=laptop]")
        .await;
    assert_eq!(editor(&page).value(), BROKEN_CONFIG);
}

#[wasm_bindgen_test]
async fn saving_asks_before_it_overwrites_a_newer_change() {
    let page = TestPage::fresh(SANDBOX).await;
    page.submit("echo one > f.txt").await;
    edit_file(&page, "f.txt").await;
    set_field(&page, "#file-text", "mine\n");
    wait_for_render().await;
    page.submit("echo two >> f.txt").await;

    let page = page.reload().await;
    page.click("Save").await;
    assert_contains(
        &page.text("dialog[open]"),
        "changed after you started editing",
    );
    page.submit("cat f.txt").await;
    assert_contains(&page.output(), "one\ntwo");

    page.click("Overwrite").await;
    wait_until("the viewer", || page.find("#panel-files pre").is_some()).await;
    assert_eq!(page.text("#panel-files pre"), "mine\n");
}
