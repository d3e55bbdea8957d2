//! The environment variables that a program sees.
//!
//! The operating system's default variables are computed on demand. Only the variables that were
//! set explicitly are stored, and those take precedence.

use dojo_base::iter::Gather;

use super::context::{ProgramContext, Variables};
use crate::system::flavour::Flavour;

/// The stored value of a variable that was unset, which hides the default. A real value can't
/// contain a NUL character.
pub(crate) const UNSET: &str = "\0";

/// The variables that real Bash adds to a program's environment, but the simulator doesn't.
const OMITTED: [&str; 2] = ["_", "SHLVL"];

/// Set by the learner's own login profile, so other users don't have it, even under `sudo`.
pub(crate) const REGION_VARIABLE: &str = "AWS_DEFAULT_REGION";

type DefaultValue = fn(&ProgramContext) -> String;

/// The default environment variables on Linux (`docs/reference/host.md` §2).
const LINUX_DEFAULTS: [(&str, DefaultValue); 9] = [
    (REGION_VARIABLE, |context| {
        context.machine().aws_region().to_owned()
    }),
    ("HOME", |context| {
        let home = context.machine().home_of(&context.user);
        context.files().style().display(&home)
    }),
    ("LANG", |_| "en_US.UTF-8".to_owned()),
    ("LOGNAME", |context| context.user.clone()),
    ("PATH", |_| {
        "/usr/local/bin:/usr/bin:/usr/local/sbin:/usr/sbin".to_owned()
    }),
    ("PWD", |context| {
        context.files().style().display(&context.directory)
    }),
    ("SHELL", |_| "/bin/bash".to_owned()),
    ("TERM", |_| "xterm-256color".to_owned()),
    ("USER", |context| context.user.clone()),
];

pub(crate) fn has_linux_default(name: &str) -> bool {
    LINUX_DEFAULTS.iter().any(|(other, _)| *other == name)
}

impl ProgramContext<'_> {
    /// Returns the value of an environment variable. Names are case-insensitive on Windows.
    pub fn variable(&self, name: &str) -> Option<String> {
        self.password_variable(name)
            .inspect(|value| self.need(value))
    }

    /// Like [`Self::variable`], for a caller that can do with a password's hash.
    pub fn password_variable(&self, name: &str) -> Option<String> {
        let is_windows = self.flavour() == Flavour::Windows;
        let is_match = |key: &str| key == name || (is_windows && key.eq_ignore_ascii_case(name));

        if let Some((_, value)) = self.variables.iter().find(|(key, _)| is_match(key)) {
            return (value != UNSET).then(|| value.clone());
        }
        self.system_variables()
            .into_iter()
            .find(|(key, _)| is_match(key))
            .map(|(_, value)| value)
    }

    /// Returns the operating system's default value for a variable, ignoring any value that was set
    /// explicitly.
    pub(crate) fn system_variable(&self, name: &str) -> Option<String> {
        self.system_variables()
            .into_iter()
            .find(|(key, _)| *key == name)
            .map(|(_, value)| value)
    }

    /// Returns the program's entire environment, including the operating system's defaults.
    pub(crate) fn all_variables(&self) -> Variables {
        let mut variables: Variables = self
            .system_variables()
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value))
            .chain(self.variables.clone())
            .gather();
        variables.retain(|_, value| value != UNSET);
        variables
    }

    /// Explains that a listing of the environment is incomplete. The notice appears once per
    /// terminal, because `env | grep` is a common command.
    pub(crate) fn report_partial_environment(&mut self) {
        if !std::mem::replace(&mut self.has_listed_environment, true) {
            self.console.notice(
                "This lab predefines only the common variables. A real machine has more, such as \
                 SHLVL.",
            );
        }
    }

    /// Shows a notice if real Bash would have set the environment variable `name`.
    pub(crate) fn report_omitted_variable(&mut self, name: &str) {
        if OMITTED.contains(&name) {
            self.console.notice_once(format!(
                "Real Bash sets the {name} environment variable, but this lab doesn't."
            ));
        }
    }

    fn system_variables(&self) -> Vec<(&'static str, String)> {
        if self.clear_env {
            return Vec::new();
        }
        match self.flavour() {
            Flavour::Linux => LINUX_DEFAULTS
                .into_iter()
                .filter(|(name, _)| *name != REGION_VARIABLE || self.user == self.machine().user)
                .map(|(name, value)| (name, value(self)))
                .collect(),
            Flavour::Windows => self.windows_variables().into(),
        }
    }

    /// Returns the default environment variables on Windows (`docs/reference/host.md` §14).
    fn windows_variables(&self) -> [(&'static str, String); 20] {
        let machine = self.machine();
        let home = machine.files.style().display(&machine.home);
        let openssl = if machine.files.has_program("openssl") {
            r";C:\Program Files\OpenSSL-Win64\bin"
        } else {
            ""
        };
        [
            ("ALLUSERSPROFILE", r"C:\ProgramData".to_owned()),
            ("APPDATA", format!(r"{home}\AppData\Roaming")),
            ("COMPUTERNAME", machine.host_name.clone()),
            ("ComSpec", r"C:\Windows\system32\cmd.exe".to_owned()),
            ("HOMEDRIVE", "C:".to_owned()),
            ("HOMEPATH", home.trim_start_matches("C:").to_owned()),
            ("OS", "Windows_NT".to_owned()),
            (
                "Path",
                r"C:\Windows\system32;C:\Windows;C:\Windows\System32\Wbem".to_owned() + openssl,
            ),
            ("PATHEXT", ".COM;.EXE;.BAT;.CMD".to_owned()),
            ("ProgramData", r"C:\ProgramData".to_owned()),
            ("ProgramFiles", r"C:\Program Files".to_owned()),
            ("ProgramFiles(x86)", r"C:\Program Files (x86)".to_owned()),
            ("PROMPT", "$P$G".to_owned()),
            ("PUBLIC", r"C:\Users\Public".to_owned()),
            ("SystemDrive", "C:".to_owned()),
            ("SystemRoot", r"C:\Windows".to_owned()),
            ("USERDOMAIN", machine.host_name.clone()),
            ("USERNAME", machine.user.clone()),
            ("USERPROFILE", home),
            ("windir", r"C:\Windows".to_owned()),
        ]
    }
}
