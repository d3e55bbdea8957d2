//! Types that describe a cmdlet and the parameters passed to it.

use super::error::{CmdletError, ErrorRecord};
use crate::kernel::context::ProgramContext;

/// A cmdlet's names, parameters, and implementation.
pub(crate) struct Definition {
    pub name: &'static str,
    /// The cmdlet's aliases. They must be lowercase, since lookup lowercases the command name.
    pub aliases: &'static [&'static str],
    /// The names of the parameters that take a value.
    pub parameters: &'static [&'static str],
    /// How many of the leading entries in `parameters` can also be passed by position.
    pub positional_count: usize,
    /// The names of the parameters that don't take a value.
    pub switches: &'static [&'static str],
    /// Whether the cmdlet accepts pipeline input.
    pub reads_input: bool,
    pub run: fn(&Parameters, &mut ProgramContext) -> Result<(), CmdletError>,
}

/// A cmdlet's bound arguments and pipeline input. Parameter names are spelled as in the
/// [`Definition`], even if the user abbreviated them or used different capitalization.
#[derive(Default)]
pub(crate) struct Parameters {
    /// The cmdlet's full name, even if it was called by an alias.
    pub cmdlet: &'static str,
    pub values: Vec<(&'static str, String)>,
    pub switches: Vec<&'static str>,
    /// Arguments that weren't bound to a parameter. Empty if the cmdlet has positional parameters.
    pub unbound: Vec<String>,
    /// The piped-in text, or `None` if nothing is piped in or the cmdlet doesn't accept input.
    pub input: Option<String>,
}

impl Parameters {
    /// Replaces a leading `~` in path parameters with the user's home directory (`%USERPROFILE%`).
    pub(crate) fn expand_home(mut self, context: &ProgramContext) -> Self {
        let paths = self
            .values
            .iter_mut()
            .filter(|(name, _)| matches!(*name, "Path" | "FilePath" | "Destination"));
        for (_, path) in paths {
            if path == "~" || path.starts_with("~\\") || path.starts_with("~/") {
                path.replace_range(..1, &context.variable("userprofile").unwrap_or_default());
            }
        }
        self
    }

    pub(crate) fn get(&self, name: &str) -> Option<&str> {
        self.values
            .iter()
            .find(|(parameter, _)| *parameter == name)
            .map(|(_, value)| value.as_str())
    }

    pub(crate) fn has(&self, switch: &str) -> bool {
        self.switches.contains(&switch)
    }

    /// Returns the value of a mandatory parameter. The real PowerShell prompts for a missing value,
    /// but that prompt isn't simulated, so this fails with `CmdletError::Unsupported` instead.
    pub(crate) fn require(&self, name: &str) -> Result<&str, CmdletError> {
        self.get(name).ok_or_else(|| {
            CmdletError::Unsupported(format!(
                "prompting for the missing -{name} parameter of {}",
                self.cmdlet
            ))
        })
    }

    /// Splits a mandatory parameter's value at commas and expands any wildcards in the resulting
    /// paths. Fails if a path without wildcards doesn't exist.
    pub(crate) fn paths(
        &self,
        parameter: &str,
        context: &ProgramContext,
    ) -> Result<Vec<String>, CmdletError> {
        let files = context.files();
        let mut paths = Vec::new();
        for path in self.require(parameter)?.split(',').map(str::trim) {
            if path.contains(['*', '?']) {
                let parent = &path[..path.rfind(['\\', '/']).map_or(0, |index| index + 1)];
                for entry in context.entries_matching(path) {
                    paths.push(format!("{parent}{}", entry.name));
                }
                continue;
            }

            let resolved = context.resolve(path);
            let exists = files.find(&resolved, &context.user).is_ok()
                || files.check_can_enter(&resolved, &context.user).is_ok();
            if !exists {
                return Err(ErrorRecord::path_not_found(&files.style().display(&resolved)).into());
            }
            paths.push(path.to_owned());
        }
        Ok(paths)
    }
}
