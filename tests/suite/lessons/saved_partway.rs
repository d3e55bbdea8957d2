//! Finishes labs that release 6941f6c1 saved partway through a goal whose events have since changed.

use std::io;

use flate2::read::GzDecoder;
use serde_json::Value;

use crate::support::{self, Terminal};

/// Each line has a `case` that says where the learner stopped, the saved `lab`, and the `lines` that
/// finish it.
const SAMPLES: &[u8] = include_bytes!("../../samples/partway_6941f6c1.jsonl.gz");

#[test]
fn labs_saved_partway_can_be_finished() {
    for line in io::read_to_string(GzDecoder::new(SAMPLES)).unwrap().lines() {
        let sample: Value = line.parse().unwrap();
        let lab = support::load_lab(sample["lab"].as_str().unwrap()).unwrap();
        assert!(!lab.is_complete());

        let mut terminal = Terminal::from_lab(lab);
        let lines: Vec<String> = serde_json::from_value(sample["lines"].clone()).unwrap();
        terminal.attempt(&lines);
        assert!(
            terminal.lab.is_complete(),
            "{}:\n{}",
            sample["case"],
            terminal.screen
        );
    }
}
