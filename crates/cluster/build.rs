//! Takes the certificates and keys that are files of a machine out of the file of all, and computes its digest.

#![allow(
    clippy::disallowed_macros,
    clippy::disallowed_methods,
    clippy::disallowed_types,
    reason = "build script"
)]

use std::{env, error::Error, fs, path::PathBuf};

use sha2::{Digest, Sha256};

/// Certificates and keys of the emulated world.
const ASSETS: &str = "../../static/assets.pem";

/// Names of those that `src/assets.rs` includes.
const INSTALLED: [&str; 4] = [
    "customerCA.crt",
    "client.crt",
    "client.key",
    "cloudhsm-client.pem",
];

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo::rerun-if-changed={ASSETS}");
    let folder = PathBuf::from(env::var("OUT_DIR")?);
    let file = fs::read_to_string(ASSETS)?;
    let digest: [u8; 32] = Sha256::digest(&file).into();
    fs::write(folder.join("digest.rs"), format!("{digest:?}"))?;
    for name in INSTALLED {
        let text = file.split('#').find_map(|text| {
            text.strip_prefix(' ')?
                .strip_prefix(name)?
                .strip_prefix('\n')
        });
        fs::write(
            folder.join(name),
            text.ok_or_else(|| format!("{ASSETS}: there is no {name}"))?,
        )?;
    }
    Ok(())
}
