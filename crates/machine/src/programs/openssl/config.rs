//! The configuration files for `req -config` and `x509 -extfile`
//! (`docs/reference/cluster-setup.md` §7.5). Only sections, comments, and literal values are
//! simulated.

use std::collections::BTreeMap;

use dojo_base::crypto::x509::Extension;

use super::{
    call::{Call, Stop},
    version_3,
};

/// The section for settings that come before the first section header.
pub(super) const DEFAULT_SECTION: &str = "default";

/// The characters that start a variable, a quoted string, or an escape.
const SPECIAL_CHARACTERS: [char; 5] = ['$', '"', '\'', '`', '\\'];

/// A section's `(name, value)` pairs, in file order.
type Settings = Vec<(String, String)>;

pub(super) struct Config {
    sections: BTreeMap<String, Settings>,
}

impl Config {
    pub(super) fn load(call: &mut Call, file: &str) -> Result<Self, Stop> {
        let bytes = call.read(file).map_err(|error| {
            call.fail(&match (call.is_v3(), call.name) {
                (true, _) => version_3::open_error(file, "reading", error),
                (false, "req") => format!("error on line -1 of {file}"),
                (false, _) => format!("error loading the config file '{file}'"),
            })
        })?;
        Self::parse(&String::from_utf8_lossy(&bytes)).map_err(|number| {
            call.report_unsupported(&format!("with the syntax on line {number} of {file}"))
        })
    }

    /// On failure, returns the number of the first line that's invalid or isn't simulated.
    fn parse(text: &str) -> Result<Self, usize> {
        let mut sections = BTreeMap::new();
        let mut current: &mut Settings = sections.entry(DEFAULT_SECTION.to_owned()).or_default();
        for (number, line) in (1..).zip(text.lines()) {
            let content = line.split('#').next().unwrap_or_default().trim_ascii();
            // A trailing backslash continues even a comment.
            if content.contains(SPECIAL_CHARACTERS) || line.ends_with('\\') {
                return Err(number);
            }
            if let Some(header) = content.strip_prefix('[') {
                let name = header
                    .strip_suffix(']')
                    .and_then(parse_name)
                    .ok_or(number)?;
                current = sections.entry(name).or_default();
            } else if !content.is_empty() {
                let (name, value) = content.split_once('=').ok_or(number)?;
                let name = parse_name(name).ok_or(number)?;
                current.retain(|(earlier, _)| *earlier != name);
                current.push((name, value.trim_ascii().to_owned()));
            }
        }
        Ok(Self { sections })
    }

    /// Returns the extensions in `section` as `(is_critical, extension)` pairs.
    pub(super) fn extensions(
        &self,
        call: &mut Call,
        section: &str,
    ) -> Result<Vec<(bool, Extension)>, Stop> {
        let action = match (call.is_v3(), call.name) {
            (true, "req") => "checking x509",
            (true, _) => "checking",
            (false, _) => "Loading",
        };
        let summary = format!("Error {action} extension section {section}");
        let Some(settings) = self.section(section) else {
            return Err(call.fail(&summary));
        };
        let lines: Vec<_> = settings
            .iter()
            .map(|(name, value)| format!("{name}={value}"))
            .collect();
        let mut extensions = Vec::new();
        let lines = lines.iter().map(String::as_str);
        call.add_extensions(&mut extensions, lines, Some(self), &summary)?;
        Ok(extensions)
    }

    pub(super) fn section(&self, name: &str) -> Option<&Settings> {
        self.sections.get(name)
    }

    /// Returns the subject fields for `req` as `(attribute, prompt)` pairs. Any other setting that
    /// `req` might read gets a notice.
    pub(crate) fn subject_prompts(&self, call: &mut Call) -> Result<&[(String, String)], Stop> {
        let mut prompts = None;
        for section in [DEFAULT_SECTION, "req"] {
            for (name, value) in self.sections.get(section).into_iter().flatten() {
                if name != "distinguished_name" {
                    return Err(call.report_unsupported(&format!("with the setting {name}")));
                }
                prompts = self.sections.get(value);
            }
        }
        prompts
            .map(Vec::as_slice)
            .ok_or_else(|| call.report_unsupported("-config without a distinguished_name section"))
    }
}

/// Parses a section or setting name. A leading period would make it a directive, like `.include`.
fn parse_name(text: &str) -> Option<String> {
    let name = text.trim_ascii();
    let is_plain = name
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "_-.".contains(c));
    (is_plain && !name.is_empty() && !name.starts_with('.')).then(|| name.to_owned())
}
