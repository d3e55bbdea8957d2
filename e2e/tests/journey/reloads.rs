//! Completes the lessons in which the learner writes files, reloading the page along the way.
//!
//! Under `make test-long`, every test reloads after each line. Other runs reload after every eighth
//! line. The `quorum-first-time` test reloads after every third line, because that lesson has the
//! widest variety of prompts. None reloads while OpenSSL has a passphrase, which would cancel it.

use dojo_lab::FIRST_TERMINAL;

use crate::{effort, page::Page, solution::solution};

/// A script that forces a new lab to use seed 1. The commands from [`solution`] contain IDs
/// generated from that seed, so they only work in a lab that uses it.
const FORCE_SEED_1: &str = "const random = crypto.getRandomValues.bind(crypto);
    crypto.getRandomValues = bytes =>
        bytes.length === 8 ? bytes.fill(0).fill(1, 7) : random(bytes);";

/// Types the solution to a lesson, reloading the page after every `reload_interval` lines.
fn complete_with_reloads(lesson_id: &str, reload_interval: usize) {
    let inputs = solution(lesson_id);
    let page = Page::start();
    page.add_init_script(FORCE_SEED_1);
    page.goto(&format!("#/lesson/{lesson_id}"));

    let mut active_terminal = FIRST_TERMINAL;
    let mut newest_terminal = FIRST_TERMINAL;
    for (line_number, input) in (1..).zip(inputs) {
        let terminal = input.terminal;
        let name = if terminal == FIRST_TERMINAL {
            "Terminal".to_owned()
        } else {
            format!("Terminal {terminal}")
        };
        if terminal > newest_terminal {
            page.click("Open another terminal");
            newest_terminal = terminal;
        } else if terminal != active_terminal {
            let tab = if terminal == FIRST_TERMINAL {
                "Client instance"
            } else {
                &name
            };
            page.click(tab);
        }
        active_terminal = terminal;

        let line = &input.line;
        let previous_output = page.wait_for(
            &format!("{:?} before {line:?}", input.prompt_before),
            || output_at_prompt(&page, &name, &input.prompt_before),
        );
        page.eval::<()>(&format!("named('{name} input').focus()"));
        page.submit_at_focus(line);
        page.wait_until(&format!("{:?} after {line:?}", input.prompt_after), || {
            output_at_prompt(&page, &name, &input.prompt_after)
                .is_some_and(|output| output != previous_output)
        });

        if line_number % reload_interval == 0 && !input.is_canceled_by_reload {
            page.reload();
        }
    }

    let steps = page.steps();
    assert!(steps.iter().all(|(_, state)| state == "done"), "{steps:?}");
    page.assert_no_errors();
}

/// Returns the named terminal's scrollback if its prompt ends with `prompt`, or `None` otherwise.
fn output_at_prompt(page: &Page, name: &str, prompt: &str) -> Option<String> {
    page.eval(&format!(
        "page.prompt({name:?})?.endsWith({prompt:?}) ? page.output({name:?}) : null"
    ))
}

#[test]
#[ignore = "runs in `make test-long`"]
fn quorum_first_time_survives_reloads() {
    complete_with_reloads("quorum-first-time", effort::stride(3, 3));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn full_cluster_setup_survives_reloads() {
    complete_with_reloads("the-whole-road", effort::stride(8, 8));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn verify_identity_survives_reloads() {
    complete_with_reloads("verify-identity", effort::stride(8, 8));
}

#[test]
#[ignore = "runs in `make test-long`"]
fn lessons_after_activation_survive_reloads() {
    for id in [
        "second-admin-and-hsm",
        "review-cluster",
        "back-up-and-restore",
        "tear-down",
    ] {
        complete_with_reloads(id, effort::stride(8, 8));
    }
}

#[test]
#[ignore = "runs in `make test-long`"]
fn windows_cluster_setup_survives_reloads() {
    for id in [
        "create-cluster-windows",
        "create-and-initialize-windows",
        "install-and-configure-windows",
    ] {
        complete_with_reloads(id, effort::stride(8, 8));
    }
}
