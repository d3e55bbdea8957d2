//! How cmd finds and starts what a command names: a program by its name or its path, a batch file, or another shell.

use super::{
    Interpreter,
    grammar::{self, Node},
    state::{Cmd, PowerShell, Purpose, Task},
    value,
    words::CmdLine,
};
use crate::{
    files::{Contents, Path},
    kernel::{
        context::{Launch, Stage},
        installed,
        program::Program,
    },
    programs::registry,
    shell::{Shell, program_in},
    support::wording::NO_PATH,
};

/// The endings that a name may lack, in the order in which they are tried.
const ENDINGS: [&str; 5] = ["", ".com", ".exe", ".bat", ".cmd"];

/// Exit status of a command that nothing has.
const UNKNOWN: i32 = 9009;

/// The first lines of a cmd that another program has started.
const BANNER: &str = "Microsoft Windows [Version 10.0.17763.4252]\n(c) 2018 Microsoft Corporation. All rights reserved.\n";

/// The first lines of PowerShell.
const POWERSHELL_BANNER: &str =
    "Windows PowerShell\nCopyright (C) Microsoft Corporation. All rights reserved.\n";

impl Interpreter<'_, '_> {
    /// Starts a program, or says why not.
    pub fn start(&mut self, line: &CmdLine) {
        let name = line.command.to_ascii_lowercase();
        match name.strip_suffix(".exe").unwrap_or(&name) {
            "cmd" => return self.start_cmd(line.tail.trim()),
            "powershell" => return self.start_powershell(line.tail.trim()),
            "start" if !line.quoted => return self.start_window(line.tail.trim()),
            "timeout" => return self.wait(&line.arguments(true)),
            _ => {}
        }
        let (flavour, machine) = (self.context.flavour(), self.context.machine);
        let find = |name: &str, quoted| {
            installed::find(
                self.context.world.extension(),
                name,
                flavour,
                machine,
                quoted,
            )
        };
        let found = find(&name, line.quoted).or_else(|| find(name.strip_suffix(".exe")?, true));
        match found {
            Some(_) if line.tail.trim() == "/?" => self
                .shell
                .report_unsupported(&format!("{name} /?"), self.context),
            Some(found) => {
                let is_find = found.id == "windows-find";
                let mut arguments = line.arguments(!found.is_built_in() && !is_find);
                // In a batch file these two replace files without a question.
                if matches!(&*name, "copy" | "move") && self.shell.cmd.batch().is_some() {
                    arguments.insert(0, "/y".to_owned());
                }
                if is_find && !line.tail.contains('"') {
                    arguments.retain(|argument| argument.starts_with('/'));
                }
                self.launch(Program::new(found), arguments);
            }
            None => self.start_file(line),
        }
    }

    pub fn launch(&mut self, program: Program, arguments: Vec<String>) {
        let streams = self.context.streams.clone();
        let stage = Stage {
            program,
            arguments,
            user: None,
            streams,
            variables: Vec::new(),
        };
        self.context.launch = Some(Launch::Programs(vec![stage]));
    }

    /// `timeout`: waits for some seconds.
    fn wait(&mut self, arguments: &[String]) {
        let number = arguments.iter().find(|word| word.parse::<u32>().is_ok());
        let Some(number) = number else {
            return self.fail(
                "timeout",
                "usage",
                1,
                "ERROR: Invalid syntax.\nType \"TIMEOUT /?\" for usage.",
            );
        };
        let has_keys = !arguments
            .iter()
            .any(|word| word.eq_ignore_ascii_case("/nobreak"));
        let how = if has_keys {
            "press a key to continue ..."
        } else {
            "press CTRL+C to quit ..."
        };
        self.context
            .line(&format!("\nWaiting for {number} seconds, {how}"));
        self.launch(Program::new(registry::by_id("sleep")), vec![number.clone()]);
    }

    /// Starts a program or a batch file by its path, or from the folders of `%PATH%`.
    fn start_file(&mut self, line: &CmdLine) {
        let Some((path, contents)) = self.find_file(&line.command) else {
            return self.say_unknown(line);
        };
        if let Some(name) = program_in(&contents) {
            return match installed::find_file(self.context.world.extension(), name) {
                Some(found) => self.launch(Program::new(found), line.arguments(true)),
                None => self.shell.report_unsupported(name, self.context),
            };
        }
        let path = self.context.files().style().display(&path);
        let text = String::from_utf8_lossy(contents.bytes()).into_owned();
        match path
            .rsplit_once('.')
            .map(|(_, ending)| ending.to_ascii_lowercase())
            .as_deref()
        {
            Some("bat" | "cmd") => self.begin_batch(&line.command, path, &text, &line.tail),
            // Windows opens any other file with the program for its kind.
            _ => self.shell.report_unsupported(
                &format!("opening {} in its default app", line.command),
                self.context,
            ),
        }
    }

    pub fn find_file(&self, command: &str) -> Option<(Path, Contents)> {
        let (style, user) = (self.context.files().style(), &self.context.user);
        let mut folders = vec![self.shell.folder.clone()];
        if !command.contains(['\\', '/', ':']) {
            let path = value(self.shell, "path", self.context).unwrap_or_default();
            folders.extend(
                path.split(';')
                    .filter(|folder| !folder.is_empty())
                    .map(|folder| style.path(folder)),
            );
        }
        let in_folder = |folder: &Path| {
            ENDINGS.iter().find_map(|ending| {
                let path = style.resolve(folder, &format!("{command}{ending}"));
                let entry = self
                    .context
                    .files()
                    .find(&path, user)
                    .ok()
                    .filter(|entry| !entry.is_folder())?;
                Some((path, entry.contents.clone()))
            })
        };
        folders.iter().find_map(in_folder)
    }

    /// Answers an unknown command.
    fn say_unknown(&mut self, line: &CmdLine) {
        let (command, name) = (&line.command, line.command.to_ascii_lowercase());
        self.shell.cmd.has_failed = true;
        if self
            .shell
            .is_real(name.strip_suffix(".exe").unwrap_or(&name))
        {
            return self.shell.report_unsupported(command, self.context);
        }
        if self.context.is_on_other_machine(&name) {
            return self.shell.report_other_machine(command, self.context);
        }
        let folder = self.context.resolve(command).parent();
        if command.contains('\\')
            && self
                .context
                .files()
                .enter(&folder, &self.context.user)
                .is_err()
        {
            return self.fail(command, "command-not-found", 1, NO_PATH);
        }
        let quote = if line.quoted { "\"" } else { "" };
        let words = format!(
            "'{quote}{command}{quote}' is not recognized as an internal or external command,\noperable program or batch file."
        );
        self.fail(command, "command-not-found", UNKNOWN, &words);
    }

    /// Starts another cmd: for lines, or for the command behind `/c`.
    pub fn start_cmd(&mut self, tail: &str) {
        let mut shell = self.below();
        let mut tail = tail;
        while let Some((option, rest)) = tail.split_once(' ')
            && let option = option.to_ascii_lowercase()
            && ["/a", "/d", "/e:on", "/q", "/s", "/u", "/v:on"].contains(&&*option)
        {
            shell.cmd.is_quiet |= option == "/q";
            shell.cmd.is_delayed |= option == "/v:on";
            tail = rest.trim_start();
        }
        match tail.get(..2).map(str::to_ascii_lowercase).as_deref() {
            Some("/c") => shell.cmd.purpose = Purpose::Tasks,
            Some("/k") => {}
            _ => {
                self.context.line(BANNER);
                return self.launch(Program::Shell(shell), Vec::new());
            }
        }
        match grammar::parse(self.command_behind(tail[2..].trim())) {
            Ok(node) => {
                shell.cmd.tasks.push(Task::Run(node));
                self.launch(Program::Shell(shell), Vec::new());
            }
            Err(problem) => self.report(problem),
        }
    }

    /// Starts PowerShell: for lines, or for the command behind `-Command`.
    pub fn start_powershell(&mut self, tail: &str) {
        let mut shell = self.below();
        shell.cmd.powershell = Some(PowerShell::default());
        let mut rest = tail;
        let command = loop {
            let (option, behind) = rest.split_once([' ', '\t']).unwrap_or((rest, ""));
            match option.to_ascii_lowercase().as_str() {
                "" => break None,
                "-command" | "-c" | "/c" => break Some(behind.trim()),
                "-noprofile" | "-nologo" | "-noninteractive" | "-noexit" => {
                    rest = behind.trim_start()
                }
                "-executionpolicy" | "-ep" => {
                    rest = behind
                        .trim_start()
                        .split_once(' ')
                        .map_or("", |(_, rest)| rest)
                }
                option if option.starts_with('-') => {
                    return self
                        .shell
                        .report_unsupported(&format!("powershell {option}"), self.context);
                }
                _ => break Some(rest),
            }
        };
        match command {
            None => self.context.line(POWERSHELL_BANNER),
            Some(command) => {
                shell.cmd.purpose = Purpose::Tasks;
                let inner = command
                    .strip_prefix('"')
                    .and_then(|command| command.strip_suffix('"'));
                let command = inner.unwrap_or(command).replace("\\\"", "\"");
                let mut below = Interpreter {
                    shell: &mut shell,
                    context: self.context,
                    ends: None,
                    is_called: false,
                };
                below.run_powershell(command, true);
            }
        }
        self.launch(Program::Shell(shell), Vec::new());
    }

    /// Returns the command behind `/c`: without its outer quotes, unless these only hold the path of a program.
    fn command_behind<'a>(&self, text: &'a str) -> &'a str {
        let inner = text
            .strip_prefix('"')
            .and_then(|text| text.strip_suffix('"'));
        match inner {
            Some(inner) if inner.contains('"') || self.find_file(inner).is_none() => inner,
            _ => text,
        }
    }

    /// Returns a shell below this one, with its folder and its variables.
    fn below(&self) -> Shell {
        let mut shell = self.shell.clone();
        let variables = std::mem::take(&mut shell.cmd.variables);
        *shell.cmd = Cmd {
            purpose: Purpose::Lines,
            variables,
            ..Cmd::default()
        };
        shell.newline_pending = false;
        shell
    }

    /// `start`: a command in a window of its own, which is this terminal here.
    fn start_window(&mut self, tail: &str) {
        self.context.console.notice(
            "On a real Windows machine, the start command opens a new window. In this lab, your command runs in the \
             current terminal instead.",
        );
        let mut rest = tail;
        if let Some((_, behind)) = rest
            .strip_prefix('"')
            .and_then(|title| title.split_once('"'))
        {
            rest = behind.trim_start();
        }
        while rest.starts_with('/') {
            rest = rest
                .split_once([' ', '\t'])
                .map_or("", |(_, behind)| behind.trim_start());
        }
        if !rest.is_empty() {
            self.push(Task::Run(Node::Command(rest.into())));
        }
    }
}
