//! The subset of PowerShell that setup guides use: commands, quotes, variables, pipes,
//! redirections, and assignments (`docs/reference/host.md` §14.3 to 14.6).
//!
//! The rest of the language isn't simulated and produces a notice. Statements are parsed into cmd's
//! syntax tree and run by the same [`Interpreter`], so this module only has to parse PowerShell's
//! syntax and run individual commands.

mod expression;
mod parser;

use dojo_base::reason::Reason;

use self::expression::{Assignment, Word, is_expression};
use super::{
    Interpreter,
    parser::ParseError,
    programs::is_path,
    state::Task,
    words::{CommandLine, strip_prefix_ignoring_case},
};
use crate::{
    files::Contents,
    kernel::{installed, program::Program},
    programs::{
        registry,
        windows::cmdlets::{self, Call, Cmdlet, ErrorRecord},
    },
};

/// PowerShell's `-replace` operator, including its required trailing space.
const REPLACE_OPERATOR: &str = "-replace ";

impl Interpreter<'_, '_> {
    /// Handles a line entered at the PowerShell prompt. An empty line ends a multiline command.
    pub(crate) fn handle_powershell_line(&mut self, line: &str) {
        match self.shell.cmd.pending_input.take() {
            Some(pending) => {
                self.schedule_powershell(format!("{pending}\n{line}"), line.is_empty());
            }
            None => self.schedule_powershell(line.to_owned(), false),
        }
    }

    /// Parses `text` and schedules it to run. If `text` is incomplete, the shell waits for another
    /// line, or reports an error if `is_final` is `true`.
    pub(crate) fn schedule_powershell(&mut self, text: String, is_final: bool) {
        if let Some(powershell) = &mut self.shell.cmd.powershell {
            powershell.line.clone_from(&text);
        }
        match parser::parse(&text) {
            Ok(node) => self.push(Task::Run(node)),
            Err(ParseError::Incomplete) if !is_final => self.shell.cmd.pending_input = Some(text),
            Err(ParseError::Unexpected(token)) => self.report_unexpected_token(&token),
            Err(ParseError::Unsupported(feature)) => self.report_unsupported_in_powershell(feature),
            Err(_) => self.fail(
                "",
                Reason::Syntax,
                1,
                "The string is missing the terminator.",
            ),
        }
    }

    /// Returns the current command line, which PowerShell quotes in its error messages.
    fn powershell_line(&self) -> &str {
        let powershell = self.shell.cmd.powershell.as_ref();
        powershell.map_or("", |powershell| &powershell.line)
    }

    fn report_unsupported_in_powershell(&mut self, feature: &str) {
        self.shell.status = cmdlets::report_unsupported(feature, self.context);
        self.shell.cmd.has_failed = true;
    }

    /// Prints PowerShell's parser error for a misplaced `|`, `&&`, or `||`.
    fn report_unexpected_token(&mut self, token: &str) {
        let (description, id) = if token == "|" {
            (
                "An empty pipe element is not allowed.".to_owned(),
                "EmptyPipeElement",
            )
        } else {
            (
                format!("The token '{token}' is not a valid statement separator in this version."),
                "InvalidEndOfLine",
            )
        };

        let line = self.powershell_line();
        let offset = line.find(token).unwrap_or(0);
        let column = offset + 1;
        let indent = " ".repeat(offset);
        let underline = "~".repeat(token.len());
        let message = format!(
            "At line:1 char:{column}\
             \n+ {line}\
             \n+ {indent}{underline}\
             \n{description}\
             \n    + CategoryInfo          : ParserError: (:) [], \
             ParentContainsErrorRecordException\
             \n    + FullyQualifiedErrorId : {id}\n"
        );
        self.fail("", Reason::Syntax, 1, &message);
    }

    /// Runs one pipeline stage, which can be an assignment, an expression, or a command.
    pub(crate) fn run_powershell_command(&mut self, text: &str) {
        if let Err(feature) = self.try_powershell_command(text) {
            self.report_unsupported_in_powershell(feature);
        }
    }

    /// Runs one pipeline stage, or fails with the name of a feature that isn't simulated.
    fn try_powershell_command(&mut self, text: &str) -> Result<(), &'static str> {
        if let Some(assignment) = Assignment::parse(text) {
            return self.assign(assignment);
        }

        if is_expression(text) {
            let value = self.evaluate_expression(text)?;
            // An empty variable prints nothing, but an empty string literal prints a blank line.
            if !value.is_empty() || !text.starts_with('$') {
                self.context.print_line(&value);
            }
            return Ok(());
        }

        // The parser turns `(command) -replace ...` into a pipeline, so the operator runs as a
        // cmdlet that filters the command's output.
        if let Some(operands) = strip_prefix_ignoring_case(text, REPLACE_OPERATOR) {
            let operator = &text[..REPLACE_OPERATOR.len()];
            let values = self.evaluate_expression(operands)?;
            let (pattern, replacement) = values.split_once('\n').unwrap_or((&values, ""));
            let arguments = [Word::quoted(pattern), Word::quoted(replacement)];
            self.invoke(operator, operator.trim_end(), &arguments);
            return Ok(());
        }

        // Drop the call operator (`&`), which only marks the text as a command.
        let text = text.strip_prefix('&').map_or(text, str::trim_start);
        let words = self.split_powershell_words(text)?;
        if let Some((command, arguments)) = words.split_first() {
            self.invoke(text, &command.text, arguments);
        }
        Ok(())
    }

    /// Runs `command` as a built-in, cmdlet, program, or file. `text` is the command's unexpanded
    /// source, for use in error messages.
    fn invoke(&mut self, text: &str, command: &str, words: &[Word]) {
        let name = command.to_ascii_lowercase();
        let arguments: Vec<String> = words.iter().map(|word| word.text.clone()).collect();
        self.shell.cmd.has_failed = false;
        match name.as_str() {
            "exit" => {
                let status = arguments.first().and_then(|status| status.parse().ok());
                self.exit_status = Some(status.unwrap_or(0));
                return;
            }
            "cmd" | "cmd.exe" => return self.start_cmd(&join_arguments(&arguments)),
            "powershell" | "powershell.exe" => {
                return self.start_powershell(&join_arguments(&arguments));
            }
            "c:" => return,
            "start-sleep" | "sleep" => {
                let seconds = arguments
                    .into_iter()
                    .filter(|argument| !argument.starts_with('-'))
                    .collect();
                return self.launch(Program::new(registry::by_id("sleep")), seconds);
            }
            _ => {}
        }

        let call_words = words
            .iter()
            .map(|word| (word.text.clone(), word.is_quoted))
            .collect();
        let call = Call::new(command, self.powershell_line().to_owned(), text, call_words);
        let stem = name.strip_suffix(".exe").unwrap_or(&name);
        if matches!(name.as_str(), "cd" | "chdir" | "sl" | "set-location") {
            self.set_location(&call, &arguments);
        } else if let Some(cmdlet) = Cmdlet::find(call.clone()) {
            let program = Program::Other(registry::by_id("cmdlet"), Some(Box::new(cmdlet)));
            self.launch(program, Vec::new());
        } else if installed::is_missing_cmdlet(command)
            || self.context.world.has_module_cmdlet(command)
        {
            self.report_unsupported_in_powershell(command);
        } else if let Some(program) = self.find_installed(stem, true) {
            if program.id == "windows-find" {
                // `find` requires quotes around its search string, but PowerShell strips one layer
                // of quotes, so users have to write `'"text"'`. To reproduce that, pass the
                // stripped arguments to `start_program`, which checks for the quotes.
                self.start_program(&CommandLine {
                    command: name,
                    quoted: true,
                    tail: arguments.join(" "),
                });
            } else {
                self.launch(Program::new(program), arguments);
            }
        } else {
            self.invoke_file(&call, command, arguments);
        }
    }

    /// Runs `Set-Location`. With no path, it changes to the user's home directory.
    fn set_location(&mut self, call: &Call, arguments: &[String]) {
        let home = self.context.variable("userprofile").unwrap_or_default();
        let path = arguments
            .iter()
            .find(|argument| *argument == "-" || !argument.starts_with('-'));
        let target = match path {
            None => home,
            Some(path) => match path.strip_prefix('~') {
                Some(rest) => home + rest,
                None => path.clone(),
            },
        };

        let style = self.context.files().style();
        let directory = style.resolve(&self.shell.directory, &target);
        if self
            .shell
            .change_directory(&directory, self.context)
            .is_err()
        {
            let failure = ErrorRecord::path_not_found(&style.display(&directory));
            call.print_error(&failure, "Set-Location", self.context);
            self.reject("cd", Reason::NoSuchFile, 1);
        }
    }

    /// Runs the file named by `command`. Unlike cmd, PowerShell won't run a file in the working
    /// directory by its bare name. It requires a path, such as `.\setup.bat`.
    fn invoke_file(&mut self, call: &Call, command: &str, arguments: Vec<String>) {
        let Some((path, contents)) = self.find_file(command) else {
            self.report_not_recognized(call, command, false);
            return;
        };
        if !is_path(command) && path.parent() == self.shell.directory {
            self.report_not_recognized(call, command, true);
            return;
        }

        let path = self.context.files().style().display(&path);
        match &contents {
            Contents::Program { name, .. } => self.launch_executable(name, arguments),
            Contents::Bytes(_) if path.to_ascii_lowercase().ends_with(".ps1") => {
                self.report_unsupported_in_powershell("script files");
            }
            _ => self.start_cmd(&format!("/c \"\"{path}\" {}\"", arguments.join(" "))),
        }
    }

    /// Prints PowerShell's error for an unknown command, or shows a notice if the command is real
    /// but isn't simulated. If `exists_here` is `true`, the working directory has a file with that
    /// name, and the error suggests running it as `.\name`.
    fn report_not_recognized(&mut self, call: &Call, command: &str, exists_here: bool) {
        let name = command.to_ascii_lowercase();
        if self.shell.is_unsimulated(name.trim_end_matches(".exe")) {
            self.report_unsupported_in_powershell(command);
            return;
        }

        call.print_error(&ErrorRecord::command_not_found(command), "", self.context);
        if exists_here {
            self.context.print_error_line(&format!(
                "\nSuggestion [3,General]: The command {command} was not found, but does exist in \
                 the current location. Windows PowerShell does not load commands from the current \
                 location by default. If you trust this command, instead type: \".\\{command}\". \
                 See \"get-help about_Command_Precedence\" for more details."
            ));
        }
        self.reject(command, Reason::CommandNotFound, 1);
    }
}

fn join_arguments(arguments: &[String]) -> String {
    let words: Vec<String> = arguments
        .iter()
        .map(|argument| {
            if argument.contains(' ') {
                format!("\"{argument}\"")
            } else {
                argument.clone()
            }
        })
        .collect();
    words.join(" ")
}
