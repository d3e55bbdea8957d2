//! The settings of a user: environment variables, and the files `config` and `credentials` in the folder `.aws`.

use crate::service::network::REGION;

/// The environment variables that the program reads, each with its setting. The first for a setting counts.
pub const VARIABLES: [(&str, &str); 7] = [
    ("AWS_PROFILE", "profile"),
    ("AWS_REGION", "region"),
    ("AWS_DEFAULT_REGION", "region"),
    ("AWS_DEFAULT_OUTPUT", "output"),
    ("AWS_PAGER", "cli_pager"),
    ("AWS_ACCESS_KEY_ID", KEY_ID),
    ("AWS_SECRET_ACCESS_KEY", SECRET_KEY),
];

/// Marks an argument that carries a variable. No operating system allows this character in a real argument.
const VARIABLE_MARK: char = '\0';

pub(super) const KEY_ID: &str = "aws_access_key_id";
pub(super) const SECRET_KEY: &str = "aws_secret_access_key";
pub(super) const DEFAULT: &str = "default";

/// What the program knows of its user.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Home {
    /// The text of `config`.
    pub config: String,
    /// The text of `credentials`.
    pub credentials: String,
    /// The settings that variables give, in the order of [`VARIABLES`].
    pub variables: Vec<(&'static str, String)>,
    /// The machine has credentials without an access key.
    pub has_role: bool,
    /// `true` in a lab shell. `false` in a native run, where the caller's credentials may be real.
    pub has_learner: bool,
}

impl Home {
    /// Returns the profile that `--profile` or else `AWS_PROFILE` selects.
    pub(super) fn profile(&self, option: Option<&str>) -> String {
        // CI environments often set AWS_PROFILE to a real profile that has nothing to do with the lab.
        let variable = self
            .variable("profile")
            .filter(|profile| self.has_learner || self.has_profile(profile));
        option
            .filter(|profile| !profile.is_empty())
            .or(variable)
            .unwrap_or(DEFAULT)
            .to_owned()
    }

    pub(super) fn has_profile(&self, profile: &str) -> bool {
        let has = |text: &str, head: String| text.lines().any(|line| line.trim() == head);
        profile == DEFAULT
            || has(&self.config, head(profile, false))
            || has(&self.credentials, head(profile, true))
    }

    /// Returns true if there is an access key. The service takes any.
    pub(super) fn has_key(&self, profile: &str) -> bool {
        [KEY_ID, SECRET_KEY]
            .iter()
            .all(|name| self.setting(profile, name).is_some())
    }

    /// Returns a setting: that of a variable, or else that of a file.
    pub(super) fn setting(&self, profile: &str, name: &str) -> Option<String> {
        self.variable(name)
            .or_else(|| self.stored(profile, name))
            .map(str::to_owned)
    }

    /// Returns the configured Region. A script that has none gets the lab's Region.
    pub(super) fn region(&self, profile: &str) -> Option<String> {
        self.setting(profile, "region")
            .or_else(|| (!self.has_learner).then(|| REGION.to_owned()))
    }

    /// Returns the variable for a setting. Only an empty pager counts as set.
    pub(super) fn variable(&self, name: &str) -> Option<&str> {
        let is_meant = |(setting, value): &&(&str, String)| {
            *setting == name && (!value.is_empty() || name == "cli_pager")
        };
        self.variables
            .iter()
            .find(is_meant)
            .map(|(_, value)| value.as_str())
    }

    /// Returns a setting of a file.
    pub(super) fn stored(&self, profile: &str, name: &str) -> Option<&str> {
        let (text, head) = (
            if is_secret(name) {
                &self.credentials
            } else {
                &self.config
            },
            head(profile, is_secret(name)),
        );
        let section = text
            .lines()
            .skip_while(|line| line.trim() != head)
            .skip(1)
            .take_while(|line| !line.starts_with('['));
        section
            .filter_map(|line| line.split_once('='))
            .find(|(key, _)| key.trim() == name)
            .map(|(_, value)| value.trim())
    }

    /// Writes a setting to its file, and leaves all other lines as they are.
    pub(super) fn store(&mut self, profile: &str, name: &str, value: &str) {
        // Anything else from a script may be a real key, under whatever name.
        if !self.has_learner && !["region", "output", "cli_pager"].contains(&name) {
            // The value is dropped, but the script can count on the profile from now on.
            if !self.has_profile(profile) {
                self.store(profile, "region", REGION);
            }
            return;
        }
        let (text, head) = (
            if is_secret(name) {
                &mut self.credentials
            } else {
                &mut self.config
            },
            head(profile, is_secret(name)),
        );
        let mut lines: Vec<&str> = text.lines().collect();
        let start = lines
            .iter()
            .position(|line| line.trim() == head)
            .unwrap_or_else(|| {
                lines.push(&head);
                lines.len() - 1
            })
            + 1;
        let end = start
            + lines[start..]
                .iter()
                .take_while(|line| !line.starts_with('['))
                .count();
        let line = format!("{name} = {value}");
        match (start..end).find(|index| {
            lines[*index]
                .split_once('=')
                .is_some_and(|(key, _)| key.trim() == name)
        }) {
            Some(index) => lines[index] = &line,
            None => lines.insert(end, &line),
        }
        *text = lines.join("\n") + "\n";
    }
}

/// Encodes an environment variable of a real computer as an argument, which is all that a native run passes into the
/// lab. [`take_variables`] decodes it.
pub fn variable_argument(name: &str, value: &str) -> String {
    format!("{VARIABLE_MARK}{name}={value}")
}

/// Removes the arguments that [`variable_argument`] created, and returns their names and values.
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

/// Returns true for a setting of the file `credentials`.
pub(super) fn is_secret(name: &str) -> bool {
    [KEY_ID, SECRET_KEY, "aws_session_token"].contains(&name)
}

/// Returns the first line of a profile in one of the files.
fn head(profile: &str, is_credentials: bool) -> String {
    if is_credentials || profile == DEFAULT {
        format!("[{profile}]")
    } else {
        format!("[profile {profile}]")
    }
}
