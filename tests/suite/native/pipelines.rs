//! The native program in pipelines: `pipelines.py` drives it with pexpect.

use std::path::Path;

use crate::support::real_programs;

#[test]
fn a_pipeline_gets_what_the_readme_promises() {
    real_programs::need("pexpect");
    let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/suite/native/pipelines.py");
    let done = real_programs::program("python3")
        .arg(script)
        .arg(env!("CARGO_BIN_EXE_hsm-dojo"))
        .output()
        .unwrap();
    assert!(
        done.status.success(),
        "{}",
        String::from_utf8_lossy(&done.stderr)
    );
}
