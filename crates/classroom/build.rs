//! Sets `HSM_DOJO_BUILD` to the digest of the simulator's code, which result files record.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O applies to the simulator, not to its build script"
)]

mod source_digest;

use std::{env, error::Error, path::Path};

fn main() -> Result<(), Box<dyn Error>> {
    // All paths in this script are relative to the workspace root.
    env::set_current_dir("../..")?;
    let sources = source_digest::files(Path::new(""))?;
    // Watching the directories would also watch the tests in them. A new file is still noticed,
    // because it has no effect until an existing file refers to it.
    for file in &sources {
        println!("cargo::rerun-if-changed=../../{}", file.display());
    }
    let digest = source_digest::digest(&sources)?;
    println!("cargo::rustc-env=HSM_DOJO_BUILD={digest}");
    Ok(())
}
