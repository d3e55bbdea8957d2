//! Recalls commands whose passwords a reload has masked, and reloads while a program has one.

use thirtyfour::Key;

use crate::{lesson::LINUX, page::Page, steps_in_view::open_without_delays};

const PROMPT: &str = LINUX.instance_prompt;
const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

fn open() -> Page {
    let page = open_without_delays((1100, 720));
    page.goto("#/sandbox?preset=active-cluster");
    page.await_prompt(PROMPT);
    page.run(
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345",
        PROMPT,
    );
    page
}

/// Presses the Up arrow key until the input has `text`, and returns the line.
fn recall(page: &Page, text: &str) -> String {
    page.focus_terminal();
    loop {
        let before = page.input().value;
        page.press(Key::Up);
        let line = page.wait_for("an earlier command", || {
            Some(page.input().value).filter(|line| *line != before)
        });
        if line.contains(text) {
            return line;
        }
    }
}

fn output_of(page: &Page, line: &str) -> String {
    let length = page.output().len();
    page.run(line, PROMPT);
    page.output().split_off(length)
}

#[test]
#[ignore = "runs in `make test-long`"]
fn an_unedited_or_repeated_command_uses_the_real_passphrase() {
    let page = open();
    let generate = "openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256";
    page.run(
        &format!("{generate} -pass pass:Key-Pass22 -out ca.key"),
        PROMPT,
    );
    page.reload();

    assert!(recall(&page, "ca.key").contains("pass:********"));
    page.run("", "Password from that command: ");
    page.run("Key-Pass22", PROMPT);
    recall(&page, "ca.key");
    page.run("", PROMPT);
    let output = output_of(
        &page,
        "openssl pkey -in ca.key -pubout -passin pass:Key-Pass22",
    );
    assert!(output.contains("PUBLIC KEY"), "{output}");
    assert!(!page.dump_storage().contains("Key-Pass22"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn an_edited_command_and_a_look_alike_ask_which_password_is_meant() {
    let page = open();
    let create = format!("{CLI} user create --role crypto-user --password Finch-Bark31 --username");
    page.run(&format!("{create} erin"), PROMPT);
    let list = |pin| format!("CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN={pin} {CLI} key list");
    for line in [
        &list("erin:Finch-Bark31"),
        "pwd",
        &list("erin:Wrong-Bark31"),
    ] {
        page.run(line, PROMPT);
    }
    page.reload();

    recall(&page, "pwd");
    recall(&page, "key list");
    page.run("", r#"Password after "CLOUDHSM_PIN=erin:": "#);
    assert!(output_of(&page, "Finch-Bark31").contains("\"error_code\": 0"));

    page.set_input(&recall(&page, "user create").replace("erin", "finn"));
    page.run("", r#"Password after "--password": "#);
    page.press_with(Key::Control, "c");
    page.await_prompt(PROMPT);
    assert!(!output_of(&page, &format!("{CLI} user list")).contains("finn"));

    recall(&page, "finn");
    page.run("", r#"Password after "--password": "#);
    page.run("Finch-Bark31", PROMPT);
    assert!(output_of(&page, &list("finn:Finch-Bark31")).contains("\"error_code\": 0"));
    page.assert_no_errors();
}

#[test]
#[ignore = "runs in `make test-long`"]
fn visiting_another_page_forgets_nothing_and_a_pasted_answer_is_not_stored() {
    let page = Page::open("#/sandbox?preset=empty-account");
    page.await_prompt(PROMPT);
    page.run("export CLOUDHSM_PIN=admin:Visit-Pass1", PROMPT);
    page.click("Reference");
    page.execute("history.back()", Vec::new());
    page.await_prompt(PROMPT);
    assert!(output_of(&page, "echo $CLOUDHSM_PIN | rev").ends_with("1ssaP-tisiV:nimda"));

    page.paste("read -sp 'Again: ' again\nPasted-Pass2\n");
    page.run("", "Again: ");
    page.leave();
    assert!(!page.dump_storage().contains("Pasted-Pass2"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_program_with_a_passphrase_survives_another_page_and_is_canceled_by_a_reload() {
    const COUNTRY: &str = "Country Name (2 letter code) [XX]:";
    let page = open();
    let request = "openssl req -newkey rsa:2048 -passout pass:0500 -keyout k.pem -out r.csr";
    page.run(request, COUNTRY);
    page.click("Reference");
    page.execute("history.back()", Vec::new());
    page.await_prompt(COUNTRY);

    page.leave();
    assert!(!page.dump_storage().contains("pass:0500"));
    page.goto("#/sandbox?preset=active-cluster");
    page.await_text("HSM Dojo canceled openssl");
    page.await_prompt(PROMPT);
    assert!(output_of(&page, "echo $?").ends_with("130"));
    page.assert_no_errors();
}
