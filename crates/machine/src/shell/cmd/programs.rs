//! Resolves a cmd command name to a program, a batch file, or another shell, and starts it.

use dojo_base::reason::Reason;

use super::{
    Interpreter,
    ast::Node,
    parser,
    state::{Cmd, Mode, PowerShell, Task},
    variable,
    words::{CommandLine, SplitRules, strip_enclosing},
};
use crate::{
    files::{Contents, Path},
    kernel::{
        context::{Launch, PipelineStage},
        installed::{self, InstalledProgram},
        program::Program,
    },
    programs::registry,
    shell::Shell,
    support::wording::PATH_NOT_FOUND,
};

/// The file extensions to try, in order, when resolving a command name to a file.
const EXTENSIONS: [&str; 5] = ["", ".com", ".exe", ".bat", ".cmd"];

/// The value of `%ERRORLEVEL%` after an unrecognized command.
const NOT_RECOGNIZED_STATUS: i32 = 9009;

/// The switches that `cmd` accepts before `/c` or `/k`. Only `/q` and `/v:on` have an effect.
const CMD_SWITCHES: [&str; 7] = ["/a", "/d", "/e:on", "/q", "/s", "/u", "/v:on"];

const CMD_BANNER: &str = "Microsoft Windows [Version 10.0.17763.4252]\n\
                          (c) 2018 Microsoft Corporation. All rights reserved.\n";

const POWERSHELL_BANNER: &str =
    "Windows PowerShell\nCopyright (C) Microsoft Corporation. All rights reserved.\n";

impl Interpreter<'_, '_> {
    /// Starts the program named in `line`, or reports why it can't run.
    pub(crate) fn start_program(&mut self, line: &CommandLine) {
        let name = line.command.to_ascii_lowercase();
        let tail = line.tail.trim();
        match name.strip_suffix(".exe").unwrap_or(&name) {
            "cmd" => return self.start_cmd(tail),
            "powershell" => return self.start_powershell(tail),
            "start" if !line.quoted => return self.run_start(tail),
            "timeout" => return self.run_timeout(&line.arguments(SplitRules::Program)),
            _ => {}
        }

        let program = self
            .find_installed(&name, line.quoted)
            .or_else(|| self.find_installed(name.strip_suffix(".exe")?, true));
        let Some(program) = program else {
            self.start_file(line);
            return;
        };
        if tail == "/?" {
            self.shell
                .report_unsupported(&format!("{name} /?"), self.context);
            return;
        }

        let is_find = program.id == "windows-find";
        let mut arguments = if program.is_built_in() || is_find {
            line.arguments(SplitRules::BuiltIn)
        } else {
            line.arguments(SplitRules::Program)
        };
        // In a batch file, `copy` and `move` overwrite files without prompting.
        if matches!(name.as_str(), "copy" | "move") && self.shell.cmd.is_in_batch() {
            arguments.insert(0, "/y".to_owned());
        }
        // `find` requires quotes around its search string. If there are no quotes, pass only the
        // switches, as if the search string were missing.
        if is_find && !tail.contains('"') {
            arguments.retain(|argument| argument.starts_with('/'));
        }
        self.launch(Program::new(program), arguments);
    }

    /// Looks up an emulated program by name, skipping cmd's built-ins if `quoted` is `true`.
    pub(crate) fn find_installed(
        &self,
        name: &str,
        quoted: bool,
    ) -> Option<&'static InstalledProgram> {
        let context = &self.context;
        installed::find(
            context.world.extension(),
            name,
            context.flavour(),
            context.machine,
            quoted,
        )
    }

    /// Asks the kernel to start `program` with the shell's current streams.
    pub(super) fn launch(&mut self, program: Program, arguments: Vec<String>) {
        let stage = PipelineStage {
            program,
            arguments,
            user: None,
            streams: self.context.streams.clone(),
            variables: Vec::new(),
        };
        self.context.launch = Some(Launch::Programs(vec![stage]));
    }

    /// Launches the emulated program for the executable file `name`, or shows a notice if that
    /// program isn't simulated.
    pub(crate) fn launch_executable(&mut self, name: &str, arguments: Vec<String>) {
        match installed::find_file(self.context.world.extension(), name) {
            Some(program) => self.launch(Program::new(program), arguments),
            None => self.shell.report_unsupported(name, self.context),
        }
    }

    /// Runs `timeout` by printing its message and starting `sleep`.
    fn run_timeout(&mut self, arguments: &[String]) {
        let Some(seconds) = arguments
            .iter()
            .find(|argument| argument.parse::<u32>().is_ok())
        else {
            let message = "ERROR: Invalid syntax.\nType \"TIMEOUT /?\" for usage.";
            self.fail("timeout", Reason::Usage, 1, message);
            return;
        };

        let ignores_keys = arguments
            .iter()
            .any(|argument| argument.eq_ignore_ascii_case("/nobreak"));
        let hint = if ignores_keys {
            "press CTRL+C to quit ..."
        } else {
            "press a key to continue ..."
        };
        self.context
            .print_line(&format!("\nWaiting for {seconds} seconds, {hint}"));
        self.launch(
            Program::new(registry::by_id("sleep")),
            vec![seconds.clone()],
        );
    }

    fn start_file(&mut self, line: &CommandLine) {
        let Some((path, contents)) = self.find_file(&line.command) else {
            self.report_unknown_command(line);
            return;
        };
        if let Contents::Program { name, .. } = &contents {
            self.launch_executable(name, line.arguments(SplitRules::Program));
            return;
        }

        let path = self.context.files().style().display(&path);
        let extension = path
            .rsplit_once('.')
            .map(|(_, extension)| extension.to_ascii_lowercase());
        if matches!(extension.as_deref(), Some("bat" | "cmd")) {
            let text = String::from_utf8_lossy(contents.bytes());
            self.start_batch(&line.command, path, &text, &line.tail);
        } else {
            let feature = format!("opening {} in its default app", line.command);
            self.shell.report_unsupported(&feature, self.context);
        }
    }

    /// Resolves `command` to a file. A bare name is looked up in the working directory and then in
    /// `%PATH%`.
    pub(crate) fn find_file(&self, command: &str) -> Option<(Path, Contents)> {
        let files = self.context.files();
        let style = files.style();
        let mut directories = vec![self.shell.directory.clone()];
        if !is_path(command) {
            let search_path = variable(self.shell, "path", self.context).unwrap_or_default();
            directories.extend(
                search_path
                    .split(';')
                    .filter(|directory| !directory.is_empty())
                    .map(|directory| style.path(directory)),
            );
        }

        for directory in &directories {
            for extension in EXTENSIONS {
                let path = style.resolve(directory, &format!("{command}{extension}"));
                if let Ok(entry) = files.find(&path, &self.context.user)
                    && !entry.is_directory()
                {
                    return Some((path, entry.contents.clone()));
                }
            }
        }
        None
    }

    /// Prints cmd's error for an unknown command. Shows a notice instead if the command is real but
    /// isn't simulated, or if it's only available on the user's simulated laptop.
    fn report_unknown_command(&mut self, line: &CommandLine) {
        let command = &line.command;
        let name = command.to_ascii_lowercase();
        self.shell.cmd.has_failed = true;

        if self
            .shell
            .is_unsimulated(name.strip_suffix(".exe").unwrap_or(&name))
        {
            self.shell.report_unsupported(command, self.context);
        } else if self.context.is_on_other_machine(&name) {
            self.shell.report_other_machine(command, self.context);
        } else if command.contains('\\') && !self.can_enter(&self.context.resolve(command).parent())
        {
            self.fail(command, Reason::CommandNotFound, 1, PATH_NOT_FOUND);
        } else {
            let quote = if line.quoted { "\"" } else { "" };
            let message = format!(
                "'{quote}{command}{quote}' is not recognized as an internal or external command,\n\
                 operable program or batch file."
            );
            self.fail(
                command,
                Reason::CommandNotFound,
                NOT_RECOGNIZED_STATUS,
                &message,
            );
        }
    }

    /// Starts a nested cmd, where `tail` is the rest of the command line. The new shell is
    /// interactive unless `tail` includes the `/c` switch.
    pub(crate) fn start_cmd(&mut self, mut tail: &str) {
        let mut shell = self.child_shell();
        while let Some((word, rest)) = tail.split_once(' ') {
            let switch = word.to_ascii_lowercase();
            if !CMD_SWITCHES.contains(&switch.as_str()) {
                break;
            }
            shell.cmd.echo_off |= switch == "/q";
            shell.cmd.delayed_expansion |= switch == "/v:on";
            tail = rest.trim_start();
        }

        match tail.get(..2) {
            Some("/c" | "/C") => shell.cmd.mode = Mode::OneShot,
            Some("/k" | "/K") => {}
            _ => {
                self.context.print_line(CMD_BANNER);
                self.launch(Program::Shell(shell), Vec::new());
                return;
            }
        }
        match parser::parse(self.unquote_cmd_argument(tail[2..].trim())) {
            Ok(node) => {
                shell.cmd.tasks.push(Task::Run(node));
                self.launch(Program::Shell(shell), Vec::new());
            }
            Err(error) => self.report_parse_error(error),
        }
    }

    /// Starts PowerShell, where `tail` is the rest of the command line. If `tail` includes a
    /// command, the new shell runs it and exits. Otherwise, the shell is interactive.
    pub(crate) fn start_powershell(&mut self, mut tail: &str) {
        let command = loop {
            let (word, rest) = tail.split_once([' ', '\t']).unwrap_or((tail, ""));
            match word.to_ascii_lowercase().as_str() {
                "" => break None,
                "-command" | "-c" | "/c" => break Some(rest.trim()),
                "-noprofile" | "-nologo" | "-noninteractive" | "-noexit" => {
                    tail = rest.trim_start();
                }
                "-executionpolicy" | "-ep" => {
                    tail = rest
                        .trim_start()
                        .split_once(' ')
                        .map_or("", |(_policy, rest)| rest);
                }
                option if option.starts_with('-') => {
                    self.shell
                        .report_unsupported(&format!("powershell {option}"), self.context);
                    return;
                }
                _ => break Some(tail),
            }
        };

        let mut shell = self.child_shell();
        shell.cmd.powershell = Some(PowerShell::default());
        if let Some(command) = command {
            shell.cmd.mode = Mode::OneShot;
            let text = strip_enclosing(command, '"')
                .unwrap_or(command)
                .replace("\\\"", "\"");
            Interpreter::new(&mut shell, self.context).schedule_powershell(text, true);
        } else {
            self.context.print_line(POWERSHELL_BANNER);
        }
        self.launch(Program::Shell(shell), Vec::new());
    }

    /// Removes the outer quotes from the command after `/c` or `/k`. The quotes are kept if the
    /// whole command is the path of an existing file, as in `"C:\Program Files\a.exe"`.
    fn unquote_cmd_argument<'a>(&self, text: &'a str) -> &'a str {
        match strip_enclosing(text, '"') {
            Some(inner) if inner.contains('"') || self.find_file(inner).is_none() => inner,
            _ => text,
        }
    }

    /// Creates an interactive cmd that inherits this shell's working directory and environment.
    fn child_shell(&self) -> Shell {
        let mut shell = self.shell.clone();
        let variables = std::mem::take(&mut shell.cmd.variables);
        *shell.cmd = Cmd {
            mode: Mode::Interactive,
            variables,
            ..Cmd::default()
        };
        shell.newline_pending = false;
        shell
    }

    /// Runs `start`, which launches its command in the current terminal instead of a new window.
    fn run_start(&mut self, mut tail: &str) {
        self.context.console.notice(
            "On a real Windows machine, the start command opens a new window. In this lab, your \
             command runs in the current terminal instead.",
        );

        if let Some((_title, rest)) = tail.strip_prefix('"').and_then(|text| text.split_once('"')) {
            tail = rest.trim_start();
        }
        while tail.starts_with('/') {
            tail = tail
                .split_once([' ', '\t'])
                .map_or("", |(_switch, rest)| rest.trim_start());
        }
        if !tail.is_empty() {
            self.push(Task::Run(Node::Command(tail.into())));
        }
    }
}

/// Returns `true` if `command` includes a drive or directory, rather than being a bare name.
pub(super) fn is_path(command: &str) -> bool {
    command.contains(['\\', '/', ':'])
}
