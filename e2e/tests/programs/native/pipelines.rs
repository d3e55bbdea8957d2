//! Runs `pipelines.py`, which uses pexpect to drive `hsm-dojo` the way a CI pipeline would.

use dojo_e2e::real_programs;

use crate::support::{executable, root};

#[test]
fn pipelines_work_as_the_readme_describes() {
    real_programs::require("pexpect");
    let script = root().join("e2e/tests/programs/native/pipelines.py");
    let output = real_programs::program("python3")
        .arg(script)
        .arg(executable())
        .output()
        .unwrap();
    assert!(
        output.status.success(),
        "{}",
        String::from_utf8_lossy(&output.stderr)
    );
}
