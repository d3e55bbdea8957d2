//! Writes a standalone tool's log to a real file (`docs/reference/logs.md` §3).

use std::{
    fs::{self, OpenOptions},
    io::{self, Write},
    path::{Path, PathBuf},
};

use dojo_base::console::Effect;
use dojo_machine::Flavour;
use dojo_store::{client_directory::ClientDirectory, paths::directory_of};
use dojo_world::ClientPaths;

/// Where the real client is installed. HSM Dojo's lines must never end up in its logs.
const REAL_CLIENT: &str = "/opt/cloudhsm";

/// Carries out and removes each [`Effect::AppendLog`]. If one fails, it becomes a notice, unless
/// the user never chose a log file.
pub(super) fn write(effects: &mut Vec<Effect>, directory: Option<&ClientDirectory>) {
    effects.retain_mut(|effect| {
        let Effect::AppendLog { path, suffix, text } = &*effect else {
            return true;
        };
        if path == Flavour::Windows.cli_log() {
            return false;
        }
        let name = format!("{path}{suffix}");
        let result = locate(Path::new(&name), directory).and_then(|file| {
            OpenOptions::new()
                .create(true)
                .append(true)
                .open(file)?
                .write_all(text.as_bytes())
        });
        match result {
            Err(error) if path != Flavour::Linux.cli_log() => {
                *effect = Effect::Notice(format!(
                    "Can't write the log {name}: {error}. To choose another file, use \
                     configure-cli --log-file."
                ));
                true
            }
            _ => false,
        }
    });
}

/// Maps `/opt/cloudhsm/run` to the installation's own `run` directory.
fn locate(path: &Path, directory: Option<&ClientDirectory>) -> io::Result<PathBuf> {
    let real_client = Path::new(REAL_CLIENT);
    let mut file = path.to_owned();
    if let (Ok(name), Some(directory)) = (path.strip_prefix(real_client.join("run")), directory) {
        let run = directory.path().with_file_name("run");
        check_outside(&run, real_client)?;
        fs::create_dir_all(&run)?;
        file = run.join(name);
    }
    check_outside(&file, real_client)?;
    Ok(file)
}

fn check_outside(path: &Path, protected: &Path) -> io::Result<()> {
    let resolve = |path: &Path| path.canonicalize().unwrap_or_else(|_| path.to_owned());
    let protected = resolve(protected);
    if [path, directory_of(path)]
        .iter()
        .any(|path| resolve(path).starts_with(&protected))
    {
        return Err(io::Error::other(
            "that directory belongs to the real CloudHSM client",
        ));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn protects_the_client_directory_however_its_path_is_written() {
        let root = tempfile::tempdir().unwrap();
        let path = |name| root.path().join(name);
        fs::create_dir(path("client")).unwrap();
        fs::create_dir(path("other")).unwrap();
        for (name, is_allowed) in [
            ("client/a", false),
            ("other/../client/a", false),
            ("other/a", true),
        ] {
            assert_eq!(
                check_outside(&path(name), &path("client")).is_ok(),
                is_allowed
            );
        }
    }
}
