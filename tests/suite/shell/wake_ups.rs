//! Tests that a lab wakes the programs that sleep, follow a file, or run until interrupted.

use dojo_base::{clock::LabTime, console::Effect};
use dojo_lab::{Driver, FIRST_TERMINAL, Input, Lab};
use dojo_machine::MachineId;
use dojo_world::Preset;

use super::helpers::PROMPT;
use crate::support::Terminal;

#[test]
fn tail_follows_a_file_until_ctrl_c() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["echo a > f", "tail -f f"]);
    terminal.apply(Input::PutFile {
        machine: MachineId::Instance,
        path: "f".to_owned(),
        text: Some("a\nb\n".to_owned()),
    });
    terminal.play(&["", "^C"]);
    assert!(
        terminal
            .screen
            .ends_with(&format!("tail -f f\na\n\nb\n^C\n{PROMPT}")),
        "{}",
        terminal.screen
    );
}

/// Applies `input`, then up to `max_ticks` ticks without advancing the clock. Returns the output
/// and, if the program is still waiting, its requested wake-up time.
fn run(lab: &mut Lab, input: Input, max_ticks: usize) -> (String, Option<LabTime>) {
    let mut output = String::new();
    let mut due = None;
    let mut driver = Driver::new(lab.world().clock, FIRST_TERMINAL, input);
    for _ in 0..=max_ticks {
        let Some(effects) = driver.step(lab) else {
            break;
        };
        for effect in effects {
            if let Effect::Print(text) = effect {
                output += &text.plain();
            }
        }
        due = driver.due();
        if due.is_some() {
            driver.send(lab.world().clock, Input::Tick);
        }
    }
    (output, due)
}

#[test]
fn endless_program_yields_and_stops_on_ctrl_c() {
    let mut lab = Terminal::sandbox(Preset::Activation).lab;
    let (output, due) = run(&mut lab, Input::Line("yes".to_owned()), 3);
    assert_eq!(due, Some(lab.world().clock));
    assert!((1000..1 << 20).contains(&output.len()), "{}", output.len());

    assert_eq!(run(&mut lab, Input::Interrupt, 3).1, None);
    assert_eq!(
        run(&mut lab, Input::Line("echo $?".to_owned()), 3).0,
        "130\n"
    );
}

#[test]
fn sleep_waits_for_the_sum_of_its_arguments() {
    let mut lab = Terminal::sandbox(Preset::Activation).lab;
    let start = lab.world().clock;
    let (_, due) = run(&mut lab, Input::Line("sleep 1.5 1m; echo $?".to_owned()), 0);
    assert_eq!(due, Some(start.plus_micros(61_500_000)));
    assert_eq!(run(&mut lab, Input::Tick, 0), (String::new(), due));

    let effects = lab.apply(due.unwrap(), FIRST_TERMINAL, Input::Tick);
    assert!(
        effects
            .iter()
            .any(|effect| matches!(effect, Effect::Print(text) if text.plain() == "0\n")),
        "{effects:?}"
    );
}

#[test]
fn sort_rejects_endless_input() {
    let mut lab = Terminal::sandbox(Preset::Activation).lab;
    let (output, due) = run(
        &mut lab,
        Input::Line("yes | sort; echo $?".to_owned()),
        2000,
    );
    assert_eq!(output, "sort: memory exhausted\n2\n");
    assert_eq!(due, None);
}
