//! The precompressed copies of a build's files, which a server can send instead of the originals.

use std::{io::Read, path::Path};

use anyhow::Result;
use flate2::read::GzDecoder;
use fs_err as fs;

use crate::{files::Files, tools::Tools};

/// A `Content-Encoding` that the build includes.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Encoding {
    Brotli,
    Gzip,
}

impl Encoding {
    const ALL: [Self; 2] = [Self::Brotli, Self::Gzip];

    pub(crate) fn suffix(self) -> &'static str {
        match self {
            Self::Brotli => ".br",
            Self::Gzip => ".gz",
        }
    }
}

/// Returns the name of the file that `name` is a compressed copy of.
pub(crate) fn original_of(name: &str) -> Option<&str> {
    Encoding::ALL
        .into_iter()
        .find_map(|encoding| name.strip_suffix(encoding.suffix()))
}

/// Adds a copy of each file in each encoding. PNG images are already compressed.
pub(crate) fn add(app: &mut Files, tools: &impl Tools) -> Result<()> {
    let mut copies = Vec::new();
    for (name, content) in app.iter().filter(|(name, _)| !name.ends_with(".png")) {
        for encoding in Encoding::ALL {
            copies.push((
                format!("{name}{}", encoding.suffix()),
                tools.compress(content, encoding)?,
            ));
        }
    }
    for (name, content) in copies {
        app.insert(&name, content);
    }
    Ok(())
}

/// Deletes the copies of files that have been edited or removed, so that a server can't send them.
/// The gzip copy stands in for both, since they're written together.
pub(crate) fn remove_stale(dist: &Path) -> Result<()> {
    let app = Files::read(dist)?;
    let is_current = |name: &str| -> Result<bool> {
        let mut content = Vec::new();
        GzDecoder::new(app.get(&format!("{name}.gz"))?).read_to_end(&mut content)?;
        Ok(content == app.get(name)?)
    };
    for (name, _) in app.iter() {
        if original_of(name).is_some_and(|original| !is_current(original).unwrap_or(false)) {
            fs::remove_file(dist.join(name))?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use flate2::{Compression, read::GzEncoder};

    use super::*;

    #[test]
    fn only_the_copies_of_unchanged_files_are_kept() {
        let mut gzip = Vec::new();
        GzEncoder::new(&b"old"[..], Compression::fast())
            .read_to_end(&mut gzip)
            .unwrap();
        let mut app = Files::from([("edited", "new"), ("same", "old")]);
        for name in ["edited", "removed", "same"] {
            app.insert(&format!("{name}.gz"), gzip.clone());
            app.insert(&format!("{name}.br"), "");
        }
        let dist = tempfile::tempdir().unwrap();
        app.write(dist.path()).unwrap();

        remove_stale(dist.path()).unwrap();
        let app = Files::read(dist.path()).unwrap();
        let names: Vec<_> = app.iter().map(|(name, _)| name).collect();
        assert_eq!(names, ["edited", "same", "same.br", "same.gz"]);
    }
}
