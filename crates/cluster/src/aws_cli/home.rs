//! A user's AWS CLI settings: environment variables, `~/.aws/config`, and `~/.aws/credentials`.

use crate::service::network::REGION;

/// The AWS CLI's environment variables, as `(variable, setting it overrides)` pairs. If two
/// variables override the same setting, the one listed first takes precedence.
pub const VARIABLES: [(&str, &str); 7] = [
    ("AWS_PROFILE", "profile"),
    ("AWS_REGION", "region"),
    ("AWS_DEFAULT_REGION", "region"),
    ("AWS_DEFAULT_OUTPUT", "output"),
    ("AWS_PAGER", "cli_pager"),
    ("AWS_ACCESS_KEY_ID", KEY_ID),
    ("AWS_SECRET_ACCESS_KEY", SECRET_KEY),
];

/// The prefix that marks an argument as an encoded environment variable. Real arguments can't
/// contain NUL, so there's no ambiguity.
const VARIABLE_MARK: char = '\0';

pub(super) const KEY_ID: &str = "aws_access_key_id";
pub(super) const SECRET_KEY: &str = "aws_secret_access_key";
pub(super) const DEFAULT_PROFILE: &str = "default";

/// A user's AWS CLI settings, from the `.aws` directory in their home directory and from the
/// environment.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Home {
    /// The contents of `~/.aws/config`, or an empty string if the file doesn't exist.
    pub config: String,
    /// The contents of `~/.aws/credentials`, or an empty string if the file doesn't exist.
    pub credentials: String,
    /// The settings that come from environment variables, as `(setting name, value)` pairs in the
    /// order of [`VARIABLES`].
    pub variables: Vec<(&'static str, String)>,
    /// Whether the machine has an IAM role, so that requests don't need an access key.
    pub has_role: bool,
    /// The machine's Region, if it isn't the usual one.
    pub machine_region: Option<String>,
    /// Whether `aws` is running in a lab's emulated shell. If `false`, it was started directly by
    /// `hsm-dojo`, and the caller's credentials may be real.
    pub in_lab_shell: bool,
}

impl Home {
    /// Returns the Region that a command with no `--region` or `--profile` option uses.
    pub fn default_region(&self) -> Option<String> {
        self.setting(&self.profile(None), "region")
    }

    /// Returns the profile to use: the `--profile` option, then `AWS_PROFILE`, then `default`.
    pub(super) fn profile(&self, option: Option<&str>) -> String {
        // Outside a lab's shell, ignore `AWS_PROFILE` unless the lab has that profile. CI
        // environments often set it to an unrelated real profile.
        let variable = self
            .variable("profile")
            .filter(|profile| self.in_lab_shell || self.has_profile(profile));
        option
            .filter(|profile| !profile.is_empty())
            .or(variable)
            .unwrap_or(DEFAULT_PROFILE)
            .to_owned()
    }

    pub(super) fn has_profile(&self, profile: &str) -> bool {
        let contains_line =
            |text: &str, header: &str| text.lines().any(|line| line.trim() == header);
        profile == DEFAULT_PROFILE
            || contains_line(&self.config, &section_header(profile, false))
            || contains_line(&self.credentials, &section_header(profile, true))
    }

    /// Returns `true` if both the access key ID and the secret access key are set. The simulated
    /// service doesn't check their values.
    pub(super) fn has_key(&self, profile: &str) -> bool {
        [KEY_ID, SECRET_KEY]
            .iter()
            .all(|name| self.setting(profile, name).is_some())
    }

    /// Looks up a setting in the environment variables, then in `config` or `credentials`.
    pub(super) fn setting(&self, profile: &str, name: &str) -> Option<String> {
        self.variable(name)
            .or_else(|| self.file_setting(profile, name))
            .map(str::to_owned)
    }

    /// Returns the configured Region. Outside a lab's shell, falls back to the lab's Region.
    pub(super) fn region(&self, profile: &str) -> Option<String> {
        self.setting(profile, "region")
            .or_else(|| (!self.in_lab_shell).then(|| self.lab_region().to_owned()))
    }

    pub(super) fn lab_region(&self) -> &str {
        self.machine_region.as_deref().unwrap_or(REGION)
    }

    /// Returns a setting from the environment. An empty variable counts as unset, except that an
    /// empty `AWS_PAGER` turns the pager off.
    pub(super) fn variable(&self, name: &str) -> Option<&str> {
        self.variables
            .iter()
            .find(|(setting, value)| *setting == name && (!value.is_empty() || name == "cli_pager"))
            .map(|(_, value)| value.as_str())
    }

    /// Returns a setting from the profile's section in `config` or `credentials`.
    pub(super) fn file_setting(&self, profile: &str, name: &str) -> Option<&str> {
        let file = if is_secret(name) {
            &self.credentials
        } else {
            &self.config
        };
        let header = section_header(profile, is_secret(name));
        file.lines()
            .skip_while(|line| line.trim() != header)
            .skip(1)
            .take_while(|line| !line.starts_with('['))
            .find_map(|line| setting_value(line, name))
    }

    /// Writes a setting to `config` or `credentials`, leaving all other lines unchanged.
    pub(super) fn write_setting(&mut self, profile: &str, name: &str, value: &str) {
        // Outside a lab's shell, save only settings that are known to be harmless. Any others could
        // hold real credentials.
        if !self.in_lab_shell && !["region", "output", "cli_pager"].contains(&name) {
            // Create the profile anyway, because a script's later commands may select it.
            if !self.has_profile(profile) {
                let region = self.lab_region().to_owned();
                self.write_setting(profile, "region", &region);
            }
            return;
        }

        let file = if is_secret(name) {
            &mut self.credentials
        } else {
            &mut self.config
        };
        let header = section_header(profile, is_secret(name));
        let mut lines: Vec<&str> = file.lines().collect();
        let header_index = lines.iter().position(|line| line.trim() == header);
        let section_start = if let Some(index) = header_index {
            index + 1
        } else {
            lines.push(&header);
            lines.len()
        };
        let section_end = (section_start..lines.len())
            .find(|index| lines[*index].starts_with('['))
            .unwrap_or(lines.len());

        let new_line = format!("{name} = {value}");
        let existing =
            (section_start..section_end).find(|index| setting_value(lines[*index], name).is_some());
        match existing {
            Some(index) => lines[index] = &new_line,
            None => lines.insert(section_end, &new_line),
        }
        *file = lines.join("\n") + "\n";
    }
}

/// Encodes a real environment variable as a command-line argument, because the `hsm-dojo` command
/// can pass only arguments into the lab. [`take_variables`] decodes it.
pub fn variable_argument(name: &str, value: &str) -> String {
    format!("{VARIABLE_MARK}{name}={value}")
}

/// Removes the arguments created by [`variable_argument`] and returns their names and values.
pub fn take_variables(arguments: &mut Vec<String>) -> Vec<(String, String)> {
    let decode = |argument: String| {
        let (name, value) = argument.strip_prefix(VARIABLE_MARK)?.split_once('=')?;
        Some((name.to_owned(), value.to_owned()))
    };
    arguments
        .extract_if(.., |argument| argument.starts_with(VARIABLE_MARK))
        .filter_map(decode)
        .collect()
}

/// Returns `true` for a setting that belongs in `credentials` instead of `config`.
pub(super) fn is_secret(name: &str) -> bool {
    [KEY_ID, SECRET_KEY, "aws_session_token"].contains(&name)
}

fn setting_value<'a>(line: &'a str, name: &str) -> Option<&'a str> {
    let (key, value) = line.split_once('=')?;
    (key.trim() == name).then(|| value.trim())
}

/// Returns a profile's section header, such as `[profile dev]` in `config` or `[dev]` in
/// `credentials`.
fn section_header(profile: &str, is_credentials: bool) -> String {
    if is_credentials || profile == DEFAULT_PROFILE {
        format!("[{profile}]")
    } else {
        format!("[profile {profile}]")
    }
}
