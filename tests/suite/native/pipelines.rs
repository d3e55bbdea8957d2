//! Runs `pipelines.py`, which uses pexpect to drive `hsm-dojo` the way a CI pipeline would.

use std::path::Path;

use crate::support::real_programs;

#[test]
fn pipelines_work_as_the_readme_describes() {
    real_programs::require("pexpect");
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/suite/native/pipelines.py");
    let output = real_programs::program("python3")
        .arg(script)
        .arg(env!("CARGO_BIN_EXE_hsm-dojo"))
        .output()
        .unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}
