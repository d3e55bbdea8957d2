//! Extracts the emulated machines' certificates and keys from `static/assets.pem` and computes the
//! file's digest. `src/assets.rs` includes the results.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "the ban on I/O and environment variables is for simulator code, not build scripts"
)]

use std::{env, error::Error, fs, path::PathBuf};

use sha2::{Digest, Sha256};

const ASSETS: &str = "../../static/assets.pem";

/// The `static/assets.pem` entries that `src/assets.rs` compiles into every build.
const EMBEDDED: [&str; 5] = [
    "cluster",
    "customerCA.crt",
    "client.crt",
    "client.key",
    "cloudhsm-client.pem",
];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={ASSETS}");
    let out_dir = PathBuf::from(env::var("OUT_DIR")?);
    let bundle = fs::read_to_string(ASSETS)?;

    let digest: [u8; 32] = Sha256::digest(&bundle).into();
    fs::write(out_dir.join("digest.rs"), format!("{digest:?}"))?;

    for name in EMBEDDED {
        let pem = bundle
            .split('#')
            .find_map(|entry| {
                entry
                    .strip_prefix(' ')?
                    .strip_prefix(name)?
                    .strip_prefix('\n')
            })
            .ok_or_else(|| format!("{ASSETS} has no entry named {name}"))?;
        fs::write(out_dir.join(name), pem)?;
    }
    Ok(())
}
