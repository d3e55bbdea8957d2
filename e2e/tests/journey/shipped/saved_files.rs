//! Saved-work tests that need a real browser: file export and import, conflicts between tabs, and
//! recovery from app failures.

use std::{fs, path::Path};

use crate::{
    lesson::{CMU_PROMPT, CONNECT_BUTTON, LINUX},
    page::Page,
    site::Fault,
};

const LAB_KEY: &str = "hsm-dojo.1.lab.activate-linux";

#[test]
#[ignore = "runs in `make test-long`"]
fn exported_lab_imports_into_another_browser() {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let path = directory.path().join("hsm-dojo-activate-linux.json");
    let output = {
        let page = open_cmu();
        page.download_to(directory.path());
        page.click("Settings");
        page.click("Export this lab");
        await_download(&page, &path);
        page.assert_no_errors();
        page.output()
    };

    let page = Page::open_with_service_worker("#/");
    page.click("Settings");
    page.choose_file(&path);
    page.await_prompt(CMU_PROMPT);
    page.await_output(&output);
    page.await_cluster_state("INITIALIZED");
    page.await_text("File imported");

    // The import confirmation must stay visible after the service worker takes control of the page.
    page.wait_until_js(
        "the service worker to take control",
        "navigator.serviceWorker.controller !== null",
    );
    page.await_text("File imported");

    page.reload();
    page.await_prompt(CMU_PROMPT);
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn saved_work_can_be_downloaded_when_app_fails_to_start() {
    let directory = tempfile::tempdir().expect("failed to create a temporary directory");
    let path = directory.path().join("hsm-dojo-everything.json");
    {
        let page = open_cmu();
        page.clear_app_cache();
        page.download_to(directory.path());
        page.site().set_fault("_bg.wasm", Fault::Status(404));
        page.goto_nonblocking(LINUX.route);
        page.click("Download saved work");
        await_download(&page, &path);
    }

    let page = Page::open_with_service_worker("#/");
    page.click("Settings");
    page.choose_file(&path);
    page.await_text("Import complete");
    page.goto(LINUX.route);
    page.await_prompt(CMU_PROMPT);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn learner_resolves_conflict_between_tabs() {
    let page = Page::open_with_service_worker(LINUX.route);
    page.await_prompt(LINUX.laptop_prompt);
    page.run("pwd", LINUX.laptop_prompt);
    page.in_new_tab(LINUX.route, |page| {
        page.await_prompt(LINUX.laptop_prompt);
        page.click(CONNECT_BUTTON);
        page.await_prompt(LINUX.instance_prompt);
    });

    page.await_button("Keep this version");
    page.run("ls", LINUX.laptop_prompt);
    page.click("Keep this version");
    page.await_prompt(LINUX.laptop_prompt);
    page.in_other_tab(|page| {
        page.await_button("Load other version");
        page.run("cd /", "[ec2-user@ip-10-0-0-10 /]$ ");
        page.click("Load other version");
        page.await_prompt(LINUX.laptop_prompt);
    });

    page.reload();
    page.await_prompt(LINUX.laptop_prompt);
    let recovery_keys: Vec<_> = page
        .records()
        .into_keys()
        .filter(|key| key.contains("aside"))
        .collect();
    assert_eq!(
        recovery_keys,
        [
            format!("hsm-dojo.aside.{LAB_KEY}.1.tabs"),
            format!("hsm-dojo.aside.{LAB_KEY}.2.tabs")
        ]
    );
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn lab_that_crashes_app_can_be_reset_with_recovery_copy() {
    let page = open_cmu();
    // While this lab is in local storage, force a crash whenever the app renders the step list.
    page.add_init_script(&format!(
        "const make = Document.prototype.createElement;
        Document.prototype.createElement = function (tag) {{
            if (tag === 'ol' && '{LAB_KEY}' in localStorage) throw new Error('broken');
            return make.call(this, tag);
        }}"
    ));
    for _ in 0..2 {
        page.reload();
        page.await_text("HSM Dojo stopped working");
        page.await_text("Download saved work");
    }

    page.click("Save a copy and reset this lab");
    page.await_prompt(LINUX.laptop_prompt);
    assert_eq!(page.output(), "");
    let location: String = page.eval("location.search + location.hash");
    assert_eq!(
        location, LINUX.route,
        "reloading shouldn't reset the lab again"
    );

    let recovery_copy = page
        .records()
        .remove(&format!("hsm-dojo.aside.{LAB_KEY}.1.failure"))
        .expect("the lab should have a recovery copy");
    assert!(
        recovery_copy.contains("hsm-dojo.1.screen.activate-linux"),
        "{recovery_copy}"
    );
}

/// Waits until the browser has finished writing the JSON file at `path`.
#[track_caller]
fn await_download(page: &Page, path: &Path) {
    page.wait_until("the download to finish", || {
        fs::read_to_string(path).is_ok_and(|text| text.ends_with('}'))
    });
}

fn open_cmu() -> Page {
    let page = Page::open_with_service_worker(LINUX.route);
    page.click(CONNECT_BUTTON);
    page.await_prompt(LINUX.instance_prompt);
    page.run(LINUX.cmu_command, CMU_PROMPT);
    page
}
