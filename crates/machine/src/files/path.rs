//! Linux and Windows paths.

use serde::{Deserialize, Serialize};

/// The path syntax of an operating system.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PathStyle {
    /// Case-sensitive paths under a single root, such as `/opt/example`.
    Linux,
    /// Case-insensitive paths that start with a drive, such as `C:\ProgramData`. Both `\` and `/`
    /// are separators.
    Windows,
}

/// An absolute path, stored as a list of components without any `.` or `..`. On Windows, the first
/// component is the drive.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Path(pub(super) Vec<String>);

impl PathStyle {
    /// Resolves a relative or absolute `path` against the working directory `directory`. The result
    /// doesn't have to exist.
    pub fn resolve(self, directory: &Path, path: &str) -> Path {
        let components: Vec<&str> = match self {
            PathStyle::Linux => path.split('/').collect(),
            PathStyle::Windows => path.split(['\\', '/']).collect(),
        };
        let first = components[0];
        let starts_at_root = first.is_empty() && !path.is_empty();
        let mut resolved = match self {
            PathStyle::Linux if starts_at_root => Vec::new(),
            PathStyle::Windows if is_drive(first) => vec![first.to_ascii_uppercase()],
            PathStyle::Windows if starts_at_root => {
                directory.0.first().cloned().into_iter().collect()
            }
            _ => directory.0.clone(),
        };

        for component in components {
            if self == PathStyle::Windows && is_drive(component) {
                continue;
            }
            match component {
                "" | "." => {}
                ".." => resolved.truncate(resolved.len().saturating_sub(1).max(self.root_len())),
                name => resolved.push(name.to_owned()),
            }
        }
        Path(resolved)
    }

    /// Parses an absolute path.
    pub fn path(self, path: &str) -> Path {
        self.resolve(&Path(Vec::new()), path)
    }

    /// Formats a path with this operating system's separators.
    pub fn display(self, path: &Path) -> String {
        match (self, path.0.as_slice()) {
            (PathStyle::Linux, components) => format!("/{}", components.join("/")),
            (PathStyle::Windows, [drive]) => format!("{drive}\\"),
            (PathStyle::Windows, components) => components.join("\\"),
        }
    }

    /// Returns the number of components in a root path: 0 on Linux, and 1 (the drive) on Windows.
    pub(super) fn root_len(self) -> usize {
        match self {
            PathStyle::Linux => 0,
            PathStyle::Windows => 1,
        }
    }

    /// Returns the map key for a path's entry. Windows keys are lowercase so that lookups ignore
    /// case.
    pub(super) fn key(self, path: &Path) -> String {
        let joined = path.0.join("/");
        match self {
            PathStyle::Linux => joined,
            PathStyle::Windows => joined.to_ascii_lowercase(),
        }
    }
}

fn is_drive(component: &str) -> bool {
    matches!(component.as_bytes(), [letter, b':'] if letter.is_ascii_alphabetic())
}

impl Path {
    /// Returns this path with `name` appended as a single component.
    #[must_use]
    pub fn join(&self, name: &str) -> Path {
        Path(self.0.iter().cloned().chain([name.to_owned()]).collect())
    }

    /// Returns the last component, or `None` for the Linux root.
    pub fn name(&self) -> Option<&str> {
        self.0.last().map(String::as_str)
    }

    /// Returns this path without its last component. The Linux root is its own parent.
    #[must_use]
    pub fn parent(&self) -> Path {
        Path(self.0[..self.0.len().saturating_sub(1)].to_vec())
    }

    /// Returns the path's components from left to right. On Windows, the first is the drive.
    pub fn components(&self) -> &[String] {
        &self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn resolves_linux_paths() {
        let style = PathStyle::Linux;
        let home = style.path("/home/ec2-user");
        for (input, expected) in [
            ("../../opt//example/./etc", "/opt/example/etc"),
            ("/../..", "/"),
            ("x", "/home/ec2-user/x"),
            ("", "/home/ec2-user"),
            ("a:", "/home/ec2-user/a:"),
        ] {
            assert_eq!(
                style.display(&style.resolve(&home, input)),
                expected,
                "{input}"
            );
        }
    }

    #[test]
    fn resolves_windows_paths_with_drives_and_either_separator() {
        let style = PathStyle::Windows;
        let directory = style.path(r"C:\Program Files\Amazon\Example");
        for (input, expected) in [
            (r"c:\ProgramData/Amazon", r"C:\ProgramData\Amazon"),
            (r"\Users", r"C:\Users"),
            (r"..\..\..\..\..", r"C:\"),
            ("bin", r"C:\Program Files\Amazon\Example\bin"),
        ] {
            assert_eq!(
                style.display(&style.resolve(&directory, input)),
                expected,
                "{input}"
            );
        }
    }
}
