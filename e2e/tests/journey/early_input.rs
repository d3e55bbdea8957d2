//! Types into the default lesson's static preview while the app's WebAssembly is held back.

use thirtyfour::Key;

use crate::{
    lesson::{HOST_KEY_PROMPT, LINUX, WINDOWS},
    page::Page,
    site::Fault,
};

const SSH: &str = LINUX.connect_lines[0].0;

fn open_without_program(page: &Page, route: &str) {
    page.site().set_fault("_bg.wasm", Fault::Hangs);
    page.goto_nonblocking(route);
    page.wait_until_js("the page", "document.readyState !== 'loading'");
}

fn open_preview() -> Page {
    let page = Page::start_nonblocking();
    open_without_program(&page, LINUX.route);
    page.wait_until("the input to have the focus", || page.input().focused);
    page
}

#[test]
#[ignore = "runs in `make test-long`"]
fn early_lines_run_once_in_order_and_the_rest_stays_in_the_input() {
    let page = open_preview();
    let prompt: String = page.eval("document.querySelector('.prompt').textContent");
    assert_eq!(prompt.replace('\u{a0}', " "), LINUX.laptop_prompt);
    page.send_keys(SSH + Key::Enter);
    page.send_keys("yes" + Key::Enter);
    page.send_keys("echo hf");
    page.press(Key::Left);
    page.await_text("2 lines queued. Press Ctrl-C to discard them.");
    assert!(!page.dump_storage().contains("ec2-user"));

    page.site().clear_fault();
    page.await_prompt(LINUX.instance_prompt);
    let input = page.input();
    assert_eq!((&*input.value, input.focused), ("echo hf", true));
    let output = page.output();
    assert!(output.starts_with(&format!("{}{SSH}\n", LINUX.laptop_prompt)));
    assert_eq!(output.matches(SSH).count(), 1, "{output}");
    assert_eq!(output.matches(&format!("{HOST_KEY_PROMPT}yes")).count(), 1);

    page.send_keys("al" + Key::Enter);
    page.wait_until("the third line", || page.output().ends_with("\nhalf"));
    page.reload();
    page.await_prompt(LINUX.instance_prompt);
    assert_eq!(page.output().matches(SSH).count(), 1);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn no_key_is_lost_while_the_app_replaces_the_preview() {
    let page = open_preview();
    page.site().clear_fault();
    let mut typed = String::new();
    page.wait_until("the app", || {
        page.send_keys("0123456789");
        typed.push_str("0123456789");
        page.prompt().is_some()
    });
    page.await_input(&typed);
}

#[test]
#[ignore = "runs in `make test-long`"]
fn ctrl_c_discards_early_lines_and_a_paste_keeps_its_line_breaks() {
    let page = open_preview();
    page.send_keys("echo discarded" + Key::Enter);
    page.press_with(Key::Control, "c");
    page.paste("echo one\necho two\n");
    page.press(Key::Enter);
    page.await_text("2 lines queued");

    page.site().clear_fault();
    let prompt = LINUX.laptop_prompt;
    page.await_output(&format!("{prompt}echo one\none\n{prompt}echo two\ntwo"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn early_lines_never_reach_another_lab() {
    let page = open_preview();
    page.send_keys("dir" + Key::Enter);
    page.execute(&format!("location.hash = '{}'", WINDOWS.route), Vec::new());
    page.site().clear_fault();
    page.await_prompt(WINDOWS.laptop_prompt);
    page.run("echo hello", WINDOWS.laptop_prompt);
    assert!(!page.output().contains("dir"), "{}", page.output());
}

#[test]
#[ignore = "runs in `make test-long`"]
fn the_preview_has_no_input_if_the_lab_is_saved() {
    let page = open_preview();
    page.send_keys(SSH + Key::Enter);
    page.site().clear_fault();
    page.await_prompt(HOST_KEY_PROMPT);

    page.leave();
    page.clear_app_cache();
    page.put_record("hsm-dojo.1.lab.activate-linux", "{}");
    open_without_program(&page, LINUX.route);
    page.await_text("no one can recover the new password");
    assert!(page.eval::<bool>("!named('Terminal input')"));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn a_failure_replaces_the_preview_with_its_explanation() {
    let page = Page::start_nonblocking();
    page.site().set_fault("_bg.wasm", Fault::Truncated);
    page.goto_nonblocking(LINUX.route);
    page.await_text("HSM Dojo didn't finish loading");
    assert!(page.eval::<bool>("!shown(document.getElementById('lesson-preview'))"));
}
