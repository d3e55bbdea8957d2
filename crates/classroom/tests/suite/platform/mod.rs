//! Tests what the web app reports to and stores in a learning management system (LMS).

mod cmi5;
mod record;
mod scorm;

use dojo_classroom::platform::{Edition, Record, Report, Standard};
use dojo_lab::lab::Input;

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
