//! Lets AWS's Ubuntu packages stand for the Amazon Linux ones that the lab can install.

use dojo_base::clock::Era;
use dojo_machine::Flavour;
use regex_lite::{Captures, Regex};

use super::choices::Decisions;
use crate::Document;

/// Each release's download directory and version.
const RELEASES: [(&str, &str); 5] = [
    ("Bionic", "18.04"),
    ("Focal", "20.04"),
    ("Jammy", "22.04"),
    ("Noble", "24.04"),
    ("Resolute", "26.04"),
];

fn package() -> &'static Regex {
    regex!(
        r"(?:CloudHsmClient/(\w+)/)?(cloudhsm-(?:cli|client|mgmt-util|pkcs11|dyn|openssl-provider))",
        r"_(latest|[\d.-]+)_",
        r"u(\d\d\.04)_(amd64|arm64)\.deb",
    )
}

/// The release and architecture of the first package in a runbook. A package for any other can't be
/// installed on the same machine, so it stays untested.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Ubuntu {
    release: String,
    architecture: String,
}

impl Ubuntu {
    pub(super) fn assume(
        document: &Document,
        flavour: Flavour,
        decisions: &mut Decisions,
    ) -> Option<Self> {
        let found = document
            .commands()
            .filter(|it| flavour == Flavour::Linux && it.runs_on(flavour))
            .filter(|it| it.text.contains(".deb"))
            .find_map(|command| package().captures(&command.text))?;
        let texts = [
            "AWS's Ubuntu packages work like its Amazon Linux ones, which the lab installs instead.",
            "AWS's Ubuntu packages aren't tested.",
        ];
        decisions.either("ubuntu", Some(true), texts).then(|| Self {
            release: found[4].to_owned(),
            architecture: found[5].to_owned(),
        })
    }

    /// Rewrites a line that downloads or installs one of the packages.
    pub(crate) fn translate(&self, line: &str, era: Era) -> String {
        if !line.contains(".deb") {
            return line.to_owned();
        }
        let (directory, system) = match era {
            Era::Y2023 => ("EL7", "el7"),
            Era::Y2026 => ("Amzn2023", "amzn2023"),
        };
        let translated = package().replace_all(line, |found: &Captures| {
            let file = format!("{}-{}.{system}.x86_64.rpm", &found[2], &found[3]);
            let is_own = found[4] == self.release && found[5] == self.architecture;
            match found.get(1) {
                None if is_own => file,
                Some(name) if is_own && RELEASES.contains(&(name.as_str(), &found[4])) => {
                    format!("CloudHsmClient/{directory}/{file}")
                }
                _ => found[0].to_owned(),
            }
        });
        if translated == line {
            return line.to_owned();
        }
        ["apt-get ", "apt "].iter().fold(
            translated.replace("dpkg -i ", "yum install "),
            |text, name| text.replace(name, "yum "),
        )
    }
}
