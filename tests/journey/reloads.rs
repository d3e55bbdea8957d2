//! The lessons in which the learner writes files, with a reload after every line. A usual run does that in the lesson
//! that has the most kinds of prompts, and reloads the others after every eighth line.

use hsm_dojo::lab::FIRST_TERMINAL;

use crate::{
    effort,
    page::Page,
    solution::{Typing, solution},
};

/// Gives a new lab the seed of [`solution`], whose lines have identifiers that come from it.
const SEED_1: &str = "const random = crypto.getRandomValues.bind(crypto);
    crypto.getRandomValues = bytes => bytes.length === 8 ? bytes.fill(0).fill(1, 7) : random(bytes);";

fn play_with_reloads(id: &str, stride: usize) {
    let lines = solution(id);
    let page = Page::start();
    page.run_first(SEED_1);
    page.goto(&format!("#/lesson/{id}"));
    let (mut shown, mut open) = (FIRST_TERMINAL, FIRST_TERMINAL);
    for (
        number,
        Typing {
            terminal,
            before,
            line,
            after,
        },
    ) in (1..).zip(lines)
    {
        let name = if terminal == FIRST_TERMINAL {
            "Terminal".to_owned()
        } else {
            format!("Terminal {terminal}")
        };
        if terminal > open {
            page.click("Open another terminal");
        } else if terminal != shown {
            page.click(if terminal == FIRST_TERMINAL {
                "Client instance"
            } else {
                &name
            });
        }
        (shown, open) = (terminal, open.max(terminal));
        let output_at = |prompt: &str| -> Option<String> {
            page.ask(&format!(
                "page.prompt({name:?})?.endsWith({prompt:?}) ? page.output({name:?}) : null"
            ))
        };
        let output = page.wait_for(&format!("{before:?} before {line:?}"), || {
            output_at(&before)
        });
        page.ask::<()>(&format!("named('{name} input').focus()"));
        page.submit_at_focus(&line);
        page.wait_for(&format!("{after:?} after {line:?}"), || {
            output_at(&after).filter(|now| *now != output)
        });
        if number % stride == 0 {
            page.reload();
        }
    }
    let steps = page.steps();
    assert!(steps.iter().all(|(_, state)| state == "done"), "{steps:?}");
    page.assert_quiet();
}

#[test]
fn quorum_first_time() {
    play_with_reloads("quorum-first-time", 1);
}

#[test]
fn quorum_in_use() {
    play_with_reloads("quorum-in-use", effort::stride(8, 8));
}

#[test]
fn quorum_cloudhsm_cli() {
    play_with_reloads("quorum-cloudhsm-cli", effort::stride(8, 8));
}

#[test]
fn two_factor() {
    play_with_reloads("two-factor", effort::stride(8, 8));
}

#[test]
fn shell_basics() {
    play_with_reloads("shell-basics", effort::stride(8, 8));
}

#[test]
fn the_whole_road() {
    play_with_reloads("the-whole-road", effort::stride(8, 8));
}

#[test]
fn verify_identity() {
    play_with_reloads("verify-identity", effort::stride(8, 8));
}

#[test]
fn the_road_from_windows() {
    for id in [
        "create-and-initialize-windows",
        "install-and-configure-windows",
    ] {
        play_with_reloads(id, effort::stride(8, 8));
    }
}
