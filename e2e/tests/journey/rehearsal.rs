//! Rehearsing a Markdown runbook.

use thirtyfour::Key;

use crate::{page::Page, site::Fault};

const KEY: &str = "hsm-dojo.1.runbook.rehearsal";

fn choose(page: &Page, name: &str) {
    page.await_button(name);
    if page.focused_name().as_deref() != Some(name) {
        page.tab_to(name);
    }
    page.press(Key::Enter);
}

fn await_focus(page: &Page, selector: &str) {
    page.wait_until_js(
        selector,
        &format!("document.activeElement.matches('{selector}')"),
    );
}

fn correct(page: &Page, command: &str) {
    choose(page, "Edit and retry");
    await_focus(page, "textarea");
    page.press_with(Key::Control, "a");
    page.send_keys(command);
    choose(page, "Save and run");
}

fn fill(page: &Page, key: &str, value: &str) {
    await_focus(page, &format!("#step-value-{key}"));
    page.send_keys(value);
}

fn paste(page: &Page, markdown: &str) {
    page.await_button("Rehearse pasted text");
    page.execute(
        "document.querySelector('main textarea').value = arguments[0]",
        vec![markdown.into()],
    );
    page.click("Rehearse pasted text");
    page.await_button("Run the rest");
}

/// Reloads the page, which then can't rerun the finished steps until the site's fault is cleared.
fn reload_without_certificates(page: &Page) {
    page.site().set_fault("assets.pem", Fault::Hangs);
    page.reload();
    page.await_text("Running…");
}

#[test]
fn sample_can_be_corrected_by_keyboard_across_a_reload() {
    let page = Page::open("#/rehearse");
    choose(&page, "Try a sample with mistakes");
    choose(&page, "Run the rest");
    page.await_text("Line 14: Failed");
    page.await_text("Sample output from the runbook");
    correct(&page, "loginHSM PRECO admin password");
    page.await_text("2 ran");
    choose(&page, "Run the rest");
    fill(&page, "adminpassword", "Own-Passw0rd");
    choose(&page, "Run the rest");
    page.await_text("4 ran");
    assert!(!page.dump_storage().contains("Own-Passw0rd"));

    page.reload();
    await_focus(&page, "#resume-value-adminpassword");
    page.send_keys("Own-Passw0rd");
    choose(&page, "Resume");
    fill(&page, "applicationpassword", "App-Passw0rd");
    page.press(Key::Enter);
    page.await_text("A username can have only letters");
    correct(&page, "createUser CU payments_app <application password>");
    page.await_text("5 ran");
    choose(&page, "Run step");
    correct(&page, "listUsers");
    page.await_text("6 ran");
    choose(&page, "Run the rest");
    page.await_text("Every selected command succeeded.");
    page.await_cluster_state("ACTIVE");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn markup_stays_text_and_keys_are_generated_in_the_worker() {
    let page = Page::open("#/rehearse");
    paste(
        &page,
        "1. See <img src=a.png> ![b](b.png)\n\n       openssl genrsa -out k 2048\n",
    );
    page.await_text("See <img src=a.png> b");
    assert!(page.eval::<bool>("!document.querySelector('.rehearse-runbook img')"));
    page.click("Run the rest");
    page.await_text("Every selected command succeeded.");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_stored_rehearsal_from_another_tab_is_not_overwritten() {
    let page = Page::open("#/rehearse");
    paste(&page, "    pwd");
    let stored = include_str!("../../../tests/samples/rehearsal-1.json");
    page.put_record(KEY, stored);
    page.click("Run step");
    page.await_text("Another tab");
    choose(&page, "Resume");
    page.await_text("hello payments");
    assert_eq!(page.records()[KEY], stored);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn an_edit_that_conflicts_with_another_tab_can_be_restored() {
    let page = Page::open("#/rehearse");
    paste(
        &page,
        "    aws cloudhsmv2 describe-clusters --no-such-option",
    );
    page.click("Run step");
    page.await_button("Edit and retry");
    page.put_record(KEY, include_str!("../../../tests/samples/rehearsal-1.json"));
    correct(&page, "echo my-edit");
    page.await_text("To use yours instead");
    assert!(!page.records()[KEY].contains("my-edit"));

    page.click("Settings");
    page.await_button("Restore Rehearsed runbook");
    page.click("Restore Rehearsed runbook");
    page.await_text("echo my-edit");
    assert!(page.records()[KEY].contains("my-edit"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn an_assumption_can_be_changed_and_survives_a_reload() {
    let page = Page::open("#/rehearse");
    paste(
        &page,
        "    login --username payments --role crypto-user --password Made-up-1",
    );
    page.click("Run the rest");
    page.await_text("1 of 1 CloudHSM command ran.");

    page.execute(
        "const field = document.querySelector('select[aria-label*=payments]');
        field.selectedIndex = field.length - 1;
        field.dispatchEvent(new Event('change', { bubbles: true }))",
        Vec::new(),
    );
    page.await_text("1 to do");
    assert!(!page.dump_storage().contains("Made-up-1"));
    page.reload();
    page.click("Run the rest");
    fill(&page, "runbookpassword1", "Made-up-1");
    choose(&page, "Run the rest");
    page.await_text("0 of 1 CloudHSM command ran, and 1 failed.");
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn nothing_can_be_changed_until_the_finished_steps_have_been_rerun() {
    let page = Page::open("#/rehearse");
    paste(&page, "1. One\n\n       pwd\n\n2. Two\n\n       ls\n");
    page.click("Run step");
    page.await_text("1 ran");
    let controls = |state| -> usize {
        page.eval(&format!(
            "document.querySelectorAll(
                ':is(.rehearse-step button, #rehearse-assumptions select):{state}'
            ).length"
        ))
    };

    reload_without_certificates(&page);
    assert_eq!(controls("enabled"), 0);
    assert_ne!(controls("disabled"), 0);

    page.site().clear_fault();
    page.click("Run the rest");
    page.await_text("2 ran");
    assert_eq!(controls("disabled"), 0);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_runbook_that_is_closed_while_it_runs_does_not_replace_the_next_one() {
    let page = Page::open("#/rehearse");
    paste(&page, "    echo closed-runbook");
    reload_without_certificates(&page);
    page.click("Close runbook");
    page.click("Remove runbook");
    paste(&page, "    echo next-runbook");
    page.click("Run the rest");
    page.await_text("Running…");

    page.site().clear_fault();
    page.wait_until("the run to finish", || !page.text().contains("Running…"));
    // Each run polls for the certificates on its own timer, so let the closed one wake up too.
    page.execute(
        "return new Promise(resolve => setTimeout(resolve, 200))",
        Vec::new(),
    );
    assert!(page.records()[KEY].contains("next-runbook"));
    assert!(page.text().contains("1 ran"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_skip_that_the_first_release_saved_stays_with_its_step() {
    let page = Page::open("#/rehearse");
    page.await_button("Rehearse pasted text");
    let value = serde_json::json!({
        "name": "old.md",
        "preset": "activation",
        "flavour": "linux",
        "plan": {
            "source": "- `ls -l /tmp`\n\n```\ncat nothing\n```\n\n```\npwd\n```\n",
            "corrections": {},
            "values": {},
            "actions": ["skip", "run"],
        },
    });
    let record = serde_json::json!({ "format": 1, "value": value });
    page.execute(
        "localStorage.setItem(arguments[0], arguments[1])",
        vec![KEY.into(), record.to_string().into()],
    );
    // The second reload reads what this release saved.
    for _ in 0..2 {
        page.reload();
        page.await_text("2 ran");
        assert!(page.text().contains("1 skipped"));
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_script_keeps_its_arguments_and_root_and_asks_for_its_environment_after_a_reload() {
    let page = Page::open("#/rehearse");
    paste(
        &page,
        "#!/bin/bash\necho \"got $2/$EUID/${TOKEN_NAME:-none}\"\n",
    );
    choose(&page, "Arguments");
    for (field, text) in [
        ("arguments", "one 'two words'"),
        ("environment", "TOKEN_NAME=Secret-1"),
    ] {
        let element = format!("document.getElementById('rehearse-{field}')");
        page.with_element(&element, async |field| field.click().await);
        page.send_keys(text);
    }
    page.with_element("document.getElementById('rehearse-root')", async |field| {
        field.click().await
    });
    page.click("Done");
    choose(&page, "Run step");
    page.await_text("got two words/0/");
    assert!(!page.text().contains("0/none"));
    assert!(!page.dump_storage().contains("Secret-1"));

    page.reload();
    await_focus(&page, "#resume-variable-TOKEN_NAME");
    assert!(!page.text().contains("got two words"));
    page.send_keys("other");
    page.press(Key::Enter);
    page.await_text("got two words/0/other");

    page.reload();
    choose(&page, "Resume without the rest");
    page.await_text("got two words/0/none");
    page.assert_no_errors();
}
