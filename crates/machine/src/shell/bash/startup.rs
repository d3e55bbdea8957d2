//! Prepares a new Bash process to run its script or show its first prompt.

use super::{Mode, Shell, Version};
use crate::kernel::context::ProgramContext;

const POSIX_NOTICE: &str = "On a real machine, sh runs in POSIX mode, which is stricter about \
    syntax and errors. This lab runs regular Bash instead.";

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
        let is_subshell = matches!(self.bash.mode, Mode::Subshell(_));
        if Version::of(context) == Version::V4_2 && !is_subshell {
            self.bash.variables.remove("OLDPWD");
        }

        let Some(text) = self.bash.pending_input.take() else {
            return;
        };
        if let Some((first_line, _)) = text.split_once('\n')
            && first_line.starts_with("#!")
            && first_line.ends_with('\r')
        {
            context.console.notice_once(LINE_ENDINGS_NOTICE);
        }
        self.bash.arguments = arguments;
        self.set_seconds(0, context);
        // Bash doesn't inherit these from its environment.
        for name in ["IFS", "OPTIND"] {
            self.bash.variables.remove(name);
        }
        self.load_script(&text, context);
    }
}
