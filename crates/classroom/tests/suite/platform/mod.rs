//! Tests what the web app reports to and stores in a learning management system (LMS).

mod answers;
mod cmi5;
mod record;
mod scorm;
mod unaided;

use dojo_classroom::platform::{self, Edition, Interaction, Record, Report, Standard};
use dojo_lab::Input;

use crate::support::Terminal;

const SCORM_12: Standard = Standard::Scorm(Edition::Scorm12);
const SCORM_2004: Standard = Standard::Scorm(Edition::Scorm2004);

/// The steps that complete `activate-linux`, in order. Only `list-users` is optional.
const STEPS: [&str; 6] = [
    "connect",
    "start-cmu",
    "list-users",
    "log-in",
    "change-password",
    "quit",
];

/// The session time in every report: 1 hour, 2 minutes, and 5 seconds.
const SESSION_SECONDS: u64 = 3_725;

/// Completes `activate-linux`. If `show_me_step` names a required step, **Show me** performs it,
/// which lowers the score from 100 to 80.
fn complete_lesson(show_me_step: Option<&str>) -> Terminal {
    let mut terminal = Terminal::lesson("activate-linux");
    for step in STEPS {
        if show_me_step == Some(step) {
            let lesson = terminal.lab.lesson().unwrap();
            for line in lesson.step(step).unwrap().solution.clone() {
                terminal.apply(Input::Show(line));
            }
        } else {
            terminal.play(&[format!("^{step}")]);
        }
    }
    assert!(terminal.lab.is_complete(), "{}", terminal.screen);
    terminal
}

fn record_for(terminal: &Terminal) -> Record {
    let mut record = Record::new(7);
    record.observe(&terminal.lab);
    record
}

fn report(standard: Standard, record: &Record, terminal: &Terminal) -> Report {
    Report::new(standard, record, &terminal.lab, SESSION_SECONDS)
}

/// Encodes and decodes `record`, as if it were stored on the platform and read back.
fn round_trip(record: &Record) -> Record {
    let (stored, _) = platform::read(&platform::write(record, "", 64_000)).unwrap();
    stored
}

/// Returns the unsent interactions and marks them as sent.
fn deliver(record: &mut Record, terminal: &Terminal) -> Vec<Interaction> {
    let interactions = report(SCORM_12, record, terminal).interactions;
    for interaction in &interactions {
        record.mark_sent(&interaction.key());
    }
    interactions
}

/// Completes `activate-linux-unaided` after sending the inputs in `first`.
fn complete_unaided(first: &[Input]) -> Terminal {
    let mut terminal = Terminal::lesson("activate-linux-unaided");
    for input in first {
        terminal.apply(input.clone());
    }
    let solution = terminal.lab.current_step().unwrap().solution.clone();
    terminal.attempt(&solution);
    assert!(terminal.lab.is_complete(), "{}", terminal.screen);
    terminal
}
