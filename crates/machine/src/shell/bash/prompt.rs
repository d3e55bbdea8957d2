//! The interactive prompt, which collects typed lines until they form a complete command.

use dojo_base::{event::ToolEvent, program::Outcome};

use super::{Expander, Frame, Shell, Version, compiler, parser};
use crate::{
    files::Path,
    kernel::{context::ProgramContext, streams::Source},
    system::machine::{Machine, MachineId},
};

const PIPED_INPUT_NOTICE: &str = "This lab runs these commands as if you had typed them. A real \
    shell would run them as a script, with no prompts or history expansion. To do that here, send \
    them to bash or sudo bash.";

/// Formats the primary prompt, such as `[ec2-user@ip-10-0-0-10 ~]$ ` on the instance or
/// `learner@laptop:~$ ` on the laptop.
pub(super) fn format(directory: &Path, user: &str, machine: &Machine) -> String {
    let host = &machine.host_name;
    let symbol = if user == "root" { '#' } else { '$' };
    let home = machine.home_of(user);
    match machine.id {
        MachineId::Instance if *directory == home => format!("[{user}@{host} ~]{symbol} "),
        MachineId::Instance => {
            let name = directory.name().unwrap_or("/");
            format!("[{user}@{host} {name}]{symbol} ")
        }
        MachineId::Laptop => {
            let style = machine.files.style();
            let full_path = style.display(directory);
            let path = match full_path.strip_prefix(&style.display(&home)) {
                Some(rest) => format!("~{rest}"),
                None => full_path,
            };
            format!("{user}@{host}:{path}{symbol} ")
        }
    }
}

impl Shell {
    /// Handles a line entered at the prompt, and runs the command if it's now complete.
    pub(super) fn handle_line(&mut self, line: &str, context: &mut ProgramContext) -> Outcome {
        if self.bash.history.is_empty() && context.streams.input != Source::Terminal {
            context.console.notice_once(PIPED_INPUT_NOTICE);
        }
        let Some(line) = self.expand_history(line, context) else {
            return Outcome::Running;
        };
        let text = match self.bash.pending_input.take() {
            Some(pending) => format!("{pending}\n{line}"),
            None => line.clone(),
        };

        // Only the delimiter can end a here-document, so buffer any other line without parsing.
        // A continuation line could complete the delimiter.
        if let Some(delimiter) = &self.bash.here_delimiter
            && !line.trim_start_matches('\t').starts_with(delimiter)
            && !text.ends_with(&format!("\\\n{line}"))
        {
            report_mistyped_delimiter(&text, delimiter, context);
            self.bash.pending_input = Some(text);
            return Outcome::Running;
        }
        self.bash.here_delimiter = None;

        let source = format!("{text}\n");
        let program = parser::parse(&source, Version::of(context));
        if let Some(document) = &program.open_document {
            report_mistyped_delimiter(&text, &document.delimiter, context);
            self.bash.here_delimiter = Some(document.delimiter.clone());
        }
        if program.is_incomplete {
            self.bash.pending_input = Some(text);
        } else {
            // A login shell has no start event, so this waits for its first command.
            if self.bash.history.is_empty() && self.bash.pipe_statuses.is_empty() {
                Self::report_startup_files(self.can_log_out(), context);
            }
            self.bash.add_to_history(&text);
            let script = compiler::compile(&program, &source);
            self.bash.frames.push(Frame::new(script));
        }
        self.resume(context)
    }

    /// Handles Ctrl-D at the prompt, or the end of piped input.
    pub(super) fn handle_end_of_input(&mut self, context: &mut ProgramContext) -> Outcome {
        if let Some(text) = self.bash.pending_input.take() {
            let can_exit = Version::of(context) == Version::V5_2 || text.ends_with('\\');
            if self.bash.here_delimiter.take().is_none() && can_exit {
                Expander::new(self, context)
                    .warn("how Ctrl-D in an unfinished command can exit Bash");
            }
            self.load_script(&format!("{text}\n"), context);
            return self.resume(context);
        }
        self.print_exit_message(context);
        if self.bash.is_fed {
            self.bash
                .frames
                .push(Frame::new([super::script::Step::Exit].into()));
            return self.resume(context);
        }
        if self.start_exit_trap(context) {
            return self.resume(context);
        }
        Outcome::Exited(self.status)
    }
}

/// Reports `ToolEvent::DocumentEndMissed` if the last line of an unterminated here-document looks
/// like a mistyped delimiter. For example, it may have extra spaces, quotes, or the wrong case.
fn report_mistyped_delimiter(text: &str, delimiter: &str, context: &mut ProgramContext) {
    let last_line = text.rsplit('\n').next().unwrap_or_default();
    let word = last_line.trim().trim_matches(['\'', '"']);
    let looks_like_delimiter = !delimiter.is_empty()
        && (word.eq_ignore_ascii_case(delimiter) || word.eq_ignore_ascii_case("EOF"));

    // With more than one `<<`, the line may be the delimiter of a nested here-document instead.
    if looks_like_delimiter && text.matches("<<").count() == 1 {
        context.console.report(ToolEvent::DocumentEndMissed);
    }
}
