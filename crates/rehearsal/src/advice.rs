//! Tells the user how to supply something, by naming the command's option or the page's control.
//! Each method returns the end of a sentence in the imperative.

use dojo_lesson::ReviewCheck;

use crate::Interface;

impl Interface {
    pub(crate) const fn add_arguments(self) -> &'static str {
        match self {
            Self::Command => "add them after `--`",
            Self::Page => "enter them under Arguments",
        }
    }

    pub(crate) const fn run_as_root(self) -> &'static str {
        match self {
            Self::Command => "add `--root`",
            Self::Page => "choose Arguments, and then Run as root",
        }
    }

    /// Each of `variables` has the form `NAME=VALUE`.
    pub(crate) fn set_variables(self, variables: &[&str]) -> String {
        match self {
            Self::Command => format!("add `--set {}`", variables.join(" --set ")),
            Self::Page => format!(
                "choose Arguments, and add `{}` to the environment",
                variables.join("` and `")
            ),
        }
    }

    pub(crate) const fn fill_in_value(self) -> &'static str {
        match self {
            Self::Command => "supply a real one with `--set`",
            Self::Page => "enter a real one in its field",
        }
    }

    /// `assumption` has the form `NAME=VALUE`.
    pub(crate) fn assume(self, assumption: &str) -> String {
        match self {
            Self::Command => format!("add `--assume {assumption}`"),
            Self::Page => {
                let (name, value) = assumption.rsplit_once('=').unwrap_or_default();
                format!("choose Assumptions, and set `{name}` to `{value}`")
            }
        }
    }

    pub(crate) fn accept(self, checks: &[ReviewCheck]) -> String {
        let options: Vec<_> = checks.iter().map(|it| format!("--accept {it}")).collect();
        match self {
            Self::Command => format!("add `{}`", options.join(" ")),
            Self::Page => "choose Accept".to_owned(),
        }
    }

    pub(crate) const fn add_file(self) -> &'static str {
        match self {
            Self::Command => "add it with `--file`",
            Self::Page => "choose Add files",
        }
    }
}
