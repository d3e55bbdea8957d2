//! The variables that Bash provides, such as `PWD` and `PIPESTATUS`. They're computed on demand.

use dojo_base::clock::LabTime;

use super::{
    Expander, Shell, Version,
    built_ins::report_no_effect,
    variables::{DEFAULT_IFS, Variable},
};
use crate::kernel::{
    context::ProgramContext, environment::UNSET, search_path::is_system_directory,
};

/// Variables that real Bash provides but the simulator doesn't. Reading one shows a notice.
const UNSIMULATED: &str = "_ BASHOPTS BASHPID BASH_ALIASES BASH_ARGC BASH_ARGV BASH_ARGV0 \
    BASH_CMDS BASH_COMMAND BASH_EXECUTION_STRING BASH_LINENO BASH_LOADABLES_PATH BASH_SUBSHELL \
    COMP_WORDBREAKS DIRSTACK EPOCHREALTIME EPOCHSECONDS GROUPS HISTCMD MACHTYPE SHELLOPTS SHLVL \
    SRANDOM";

/// Variables that change how real Bash behaves, but not the simulator.
const IGNORED: &str = "BASH_COMPAT BASH_ENV BASH_XTRACEFD CDPATH EXECIGNORE FUNCNEST GLOBIGNORE \
    POSIXLY_CORRECT PROMPT_COMMAND TIMEFORMAT TMOUT";

/// Settings that only an interactive shell has. The simulator neither defines nor uses them.
const INTERACTIVE: &str = "HISTCONTROL HISTFILE HISTFILESIZE HISTIGNORE HISTSIZE \
    HISTTIMEFORMAT IGNOREEOF PS0 PS1 PS2 histchars";

fn is_ignored(name: &str, value: &str) -> bool {
    let is_off = value.is_empty() || (name == "TMOUT" && value == "0");
    is_listed(name, IGNORED) && !is_off
}

fn is_listed(name: &str, list: &str) -> bool {
    list.split_ascii_whitespace().any(|it| it == name)
}

/// Shows a notice if an assignment would have an effect in real Bash that it doesn't have here.
pub(crate) fn report_ignored_value(name: &str, value: &str, context: &mut ProgramContext) {
    if name == "PATH" && !value.split(':').any(is_system_directory) {
        context.console.notice_once(
            "PATH no longer includes /usr/bin, so a real shell couldn't find commands such as ls. \
             They still work in this lab.",
        );
    } else if is_ignored(name, value) {
        report_no_effect(&format!("Setting {name}"), context);
    }
}

/// Variables that Bash maintains. Each has its own rules for assignments, attributes, and `unset`.
const MAINTAINED: &str = "BASH_SOURCE BASH_VERSINFO FUNCNAME LINENO PIPESTATUS RANDOM SECONDS";

/// Returns `true` if changing `name` needs a warning. Scripts use `_` to discard values.
fn is_maintained(name: &str) -> bool {
    is_listed(name, MAINTAINED) || (is_listed(name, UNSIMULATED) && name != "_")
}

/// Simulated variables that `${!prefix*}` can't list, because they're computed on demand.
const OTHER_NAMES: &str =
    "BASH_VERSION EUID HOSTNAME HOSTTYPE IFS OPTERR OPTIND OSTYPE PPID PS4 UID";

pub(crate) fn has_name_starting_with(prefix: &str) -> bool {
    [UNSIMULATED, MAINTAINED, OTHER_NAMES]
        .into_iter()
        .flat_map(str::split_ascii_whitespace)
        .any(|name| name.starts_with(prefix))
}

impl Expander<'_, '_> {
    /// Returns `true` if reading `name` needs a notice. Bash resets `_` after every command, so
    /// assigning it doesn't help.
    pub(super) fn is_unsimulated(&self, name: &str) -> bool {
        is_listed(name, UNSIMULATED)
            && (name == "_" || !self.shell.bash.variables.contains_key(name))
    }

    fn differs_at_prompt(&self, name: &str) -> bool {
        let bash = &self.shell.bash;
        // A real shell counts every line that has been typed since it started.
        let is_typed_line = name == "LINENO"
            && bash
                .source_files()
                .next()
                .is_none_or(|it| it == "main" || it.is_empty());
        let is_missing = (is_listed(name, INTERACTIVE) || matches!(name, "COLUMNS" | "LINES"))
            && !bash.variables.contains_key(name);
        bash.started_interactively() && (is_typed_line || is_missing)
    }

    pub(super) fn warn_if_unsimulated(&mut self, name: &str) {
        if self.is_unsimulated(name) || self.differs_at_prompt(name) {
            self.warn(&format!("the ${name} variable"));
        }
    }

    /// Shows a warning if `declare -p` or `-v` might see `name` differently in real Bash.
    pub(super) fn warn_if_inspecting_maintained(&mut self, name: &str) {
        if is_maintained(name) {
            self.warn(&format!("the ${name} variable"));
        } else {
            self.warn_if_unsimulated(name);
        }
    }

    /// Shows a warning for each variable that real Bash would treat specially when it starts.
    pub(super) fn warn_about_inherited_variables(&mut self) {
        for (name, value) in self.shell.exported() {
            let is_for_prompt = matches!(name.as_str(), "PROMPT_COMMAND" | "TMOUT");
            if is_maintained(&name) || (is_ignored(&name, &value) && !is_for_prompt) {
                self.warn(&format!("inheriting {name}"));
            } else if name == "PATH" && value != UNSET {
                report_ignored_value(&name, &value, self.context);
            }
        }
    }

    /// Shows a warning if `name`, which is about to change, is a variable that Bash maintains or an
    /// interactive setting.
    pub(super) fn warn_if_changing_special(&mut self, name: &str) {
        if is_maintained(name) || (self.shell.bash.is_interactive() && is_listed(name, INTERACTIVE))
        {
            self.warn(&format!("this change to {name}"));
        }
    }
}

impl Shell {
    pub(super) fn predefined_variable(
        &self,
        name: &str,
        context: &ProgramContext,
    ) -> Option<Variable> {
        let display = |path| context.files().style().display(path);
        let version = Version::of(context);
        let value = match name {
            "OLDPWD" => {
                let value = self.last_directory.as_ref().map(display);
                return Some(Variable {
                    exported: true,
                    ..value.map_or_else(Variable::without_value, Variable::new)
                });
            }
            "PWD" => return Some(Variable::new_exported(display(&self.directory))),
            "BASH_VERSINFO" => return Some(Variable::new_array(version.parts().map(String::from))),
            "BASH_SOURCE" => return Some(Variable::new_array(self.bash.source_files())),
            "FUNCNAME" => return self.bash.function_names().map(Variable::new_array),
            "PIPESTATUS" if self.bash.is_before_first_command => return None,
            "PIPESTATUS" => {
                let statuses = self.bash.pipe_statuses.iter().map(i32::to_string);
                return Some(Variable::new_array(statuses));
            }
            "UID" | "EUID" => {
                return Some(read_only_integer(
                    context.uid_of(&context.user)?.to_string(),
                ));
            }
            "PPID" => return Some(read_only_integer(self.parent_process_id().to_string())),
            "BASH" => "/bin/bash".to_owned(),
            "BASH_VERSION" => version.text(),
            "HOSTNAME" => context.machine().full_host_name(),
            "HOSTTYPE" => "x86_64".to_owned(),
            "IFS" => DEFAULT_IFS.to_owned(),
            "LINENO" => {
                let line = self.bash.frames.last()?.line;
                self.bash.reported_line(line, version).to_string()
            }
            "OPTERR" => "1".to_owned(),
            "OPTIND" => {
                return Some(Variable {
                    attributes: "i".to_owned(),
                    ..Variable::new("1".to_owned())
                });
            }
            "OSTYPE" => "linux-gnu".to_owned(),
            "PS4" => "+ ".to_owned(),
            "SECONDS" => self.seconds_at(context.now()).to_string(),
            // Use `system_variable` instead of `variable`, which also searches the context's copy
            // of the exported variables. That copy can still hold a variable that was just unset.
            _ => return context.system_variable(name).map(Variable::new_exported),
        };
        Some(Variable::new(value))
    }

    pub(super) fn seconds_at(&self, time: LabTime) -> i64 {
        clock_seconds(time).wrapping_sub(self.bash.seconds_origin)
    }

    /// Makes `SECONDS` count up from `seconds`.
    pub(super) fn set_seconds(&mut self, seconds: i64, now: LabTime) {
        self.bash.seconds_origin = clock_seconds(now).wrapping_sub(seconds);
    }
}

fn read_only_integer(value: String) -> Variable {
    Variable {
        attributes: "ir".to_owned(),
        ..Variable::new(value)
    }
}

fn clock_seconds(time: LabTime) -> i64 {
    (time.micros() / 1_000_000).cast_signed()
}
