//! Compares `openssl` with the recording of the real program. It needs a lab to run its
//! cryptographic jobs. The machine crate's tests cover the other recordings.

use dojo_base::console::Effect;
use dojo_lab::{Driver, FIRST_TERMINAL, Lab, Start};
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    self,
    record::{self, Outcome},
};

/// The maximum number of ticks to wait for a command to finish.
const MAX_TICKS: usize = 200;

/// Runs `command`, which may span several lines, on a new Linux instance.
fn run_in_lab(command: &str, preset: Preset) -> Outcome {
    let mut lab = Lab::new(Start::sandbox(preset, Flavour::Linux, 1), None);
    lab.run_jobs_with(Some(support::run_job));
    let output = command
        .split('\n')
        .map(|line| run_line(&mut lab, line))
        .collect();
    let status = run_line(&mut lab, "echo $?").trim_end().to_owned();
    Outcome { output, status }
}

/// Enters `line` and returns its output. Notices about unsupported features appear in brackets.
fn run_line(lab: &mut Lab, line: &str) -> String {
    let mut output = String::new();
    let mut driver = Driver::line(lab, FIRST_TERMINAL, line);
    for _ in 0..=MAX_TICKS {
        let Some(effects) = driver.step(lab) else {
            return output;
        };
        for effect in effects {
            match effect {
                Effect::Print(text) => output += &text.plain(),
                Effect::NotSimulated(text) => output += &format!("[{text}]\n"),
                _ => {}
            }
        }
    }
    output + "[timed out]\n"
}

#[test]
fn matches_the_recording() {
    record::assert_matches("openssl", &[Preset::Activation], run_in_lab);
}
