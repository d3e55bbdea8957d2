//! Prepares a new Bash process to run its script or show its first prompt.

use super::{Expander, Mode, Shell, Version, variables::Variable};
use crate::kernel::context::ProgramContext;

/// The variables that Bash sets if it doesn't inherit them.
const FALLBACKS: [(&str, &str); 3] = [
    ("PATH", "/usr/local/bin:/usr/bin"),
    ("SHELL", "/bin/bash"),
    ("TERM", "dumb"),
];

const STARTUP_FILES: [&str; 4] = [".bash_profile", ".bash_login", ".profile", ".bashrc"];

const POSIX_NOTICE: &str = "On a real machine, sh runs in POSIX mode, which is stricter about \
    syntax and errors. This lab runs regular Bash instead.";

const EXTGLOB_DEFAULT_NOTICE: &str = "On a real machine, the result depends on the extglob option, \
    which the bash-completion package turns on. To get the same result everywhere, first run: \
    shopt -s extglob";

const LINE_ENDINGS_NOTICE: &str = "This script has Windows line endings, so its #! line wouldn't \
    work on a real machine. To remove them, run: sed -i 's/\\r$//' FILE";

impl Shell {
    /// Initializes the shell and loads the script that it was created to run, if there is one.
    pub(super) fn start(&mut self, arguments: Vec<String>, context: &mut ProgramContext) {
        match self.bash.requested_shell.take().as_deref() {
            Some("sh") => context.console.notice_once(POSIX_NOTICE),
            Some(name) => context.console.notice_once(format!(
                "This lab doesn't simulate {name}, so the script runs in Bash instead."
            )),
            None => {}
        }
        if !matches!(self.bash.mode, Mode::Subshell(_)) {
            self.bash.arguments = arguments;
            self.set_seconds(0, context.now());
            self.reset_variables(context);
            Expander::new(self, context).warn_about_inherited_variables();
        }

        let Some(mut text) = self.bash.pending_input.take() else {
            return;
        };
        if self.script_name() == Self::LOGIN_NAME {
            Self::report_startup_files(true, context);
        }
        report_bad_interpreter(&text, context);
        self.bash.variables.remove("PS1");
        self.bash.variables.remove("PS2");
        // At the end of a file, a backslash is a line continuation.
        if text.ends_with('\\') && !self.bash.runs_command_string {
            text.push('\n');
        }
        self.load_script(&text, context);
    }

    /// Shows a notice if the learner has created a file that real Bash would run when it starts.
    pub(crate) fn report_startup_files(is_login: bool, context: &mut ProgramContext) {
        let home = context.variable("HOME").unwrap_or_default();
        for name in STARTUP_FILES {
            if (is_login || name == ".bashrc") && context.read(&format!("{home}/{name}")).is_ok() {
                context.console.notice_once(format!(
                    "This lab doesn't load ~/{name} automatically. To load it, run: source ~/{name}"
                ));
            }
        }
    }

    /// Shows a notice if `extglob` is off, but a real machine's startup files might have turned it on.
    /// Call this when a command depends on the option.
    pub(super) fn report_extglob_default(&self, context: &mut ProgramContext) {
        if self.bash.started_interactively() && !self.bash.has_named_option("extglob") {
            context.console.notice_once(EXTGLOB_DEFAULT_NOTICE);
        }
    }

    /// Replaces the inherited variables that Bash sets for itself.
    fn reset_variables(&mut self, context: &ProgramContext) {
        for name in ["BASH", "BASH_VERSION", "IFS", "OPTERR", "OPTIND"] {
            // The value is reset, but the variable stays exported.
            if self
                .bash
                .variables
                .remove(name)
                .is_some_and(|it| it.exported)
            {
                let variable = Variable {
                    exported: true,
                    ..self.copy_variable(name, context)
                };
                self.store(name, Some(variable), context);
            }
        }
        self.bash.variables.remove("PPID");
        self.bash.variables.remove("PWD");
        // Without the machine's default variables, programs would get no `PWD` at all.
        if context.clear_env {
            let directory = self.copy_variable("PWD", context);
            self.store("PWD", Some(directory), context);
        }

        let has_previous_directory = self.variable("OLDPWD", context).is_some_and(|path| {
            let directory = context.resolve(&path);
            context.files().check_can_enter(&directory, "root").is_ok()
        });
        if !has_previous_directory || Version::of(context) == Version::V4_2 {
            self.bash.variables.remove("OLDPWD");
        }
        for (name, value) in FALLBACKS {
            if self.variable(name, context).is_none() {
                self.store(name, Some(Variable::new(value.to_owned())), context);
            }
        }
    }
}

/// Shows a notice if `path`, which couldn't be read, is one of the standard startup files.
pub(crate) fn report_missing_startup_file(path: &str, context: &mut ProgramContext) {
    if matches!(path, "/etc/profile" | "/etc/bashrc")
        || STARTUP_FILES
            .iter()
            .any(|name| path.rsplit('/').next() == Some(name))
    {
        context
            .console
            .notice("This lab doesn't have the startup files that come with a real machine.");
    }
}

/// Shows a notice if a real machine couldn't use the `#!` line in `script`.
fn report_bad_interpreter(script: &str, context: &mut ProgramContext) {
    let Some((line, _)) = script.strip_prefix("#!").and_then(|it| it.split_once('\n')) else {
        return;
    };
    if line.ends_with('\r') {
        context.console.notice_once(LINE_ENDINGS_NOTICE);
    } else if !is_valid_interpreter(line) {
        context.console.notice_once(format!(
            "A real machine couldn't run this script directly with the line #!{line}. Use \
             #!/bin/bash instead."
        ));
    }
}

fn is_valid_interpreter(line: &str) -> bool {
    let words: Vec<_> = line.split_whitespace().collect();
    let Some((path, arguments)) = words.split_first() else {
        return true;
    };
    match (
        path.strip_prefix("/usr")
            .unwrap_or(path)
            .strip_prefix("/bin/"),
        arguments,
    ) {
        (Some(name), _) if !name.chars().all(|it| it.is_ascii_lowercase()) => false,
        (Some("env"), [_] | ["-S", ..]) | (Some(_), []) => true,
        (Some(_), [options]) => options.starts_with('-'),
        _ => false,
    }
}
