//! `bash` and `sh`, which start an interactive shell or run a script (`docs/reference/host.md` §4).

use dojo_base::{
    bytes::Bytes,
    program::{Event, Outcome},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        launch::{LaunchError, looks_binary},
        run::{INTERRUPTED, Interactive, Run},
        streams::{PipeRole, Source},
    },
    shell::Shell,
    support::wording,
};

/// A launcher that starts a [`Shell`] as a child process and exits with its status.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Bash {
    /// The script read from standard input so far. It runs once the input ends.
    script: Bytes,
    /// The positional parameters for a script read from standard input.
    arguments: Vec<String>,
    /// The letters of the `set` options that the shell starts with.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    options: String,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pipefail: bool,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    posix: bool,
}

/// `sh`, which is the same as `bash --posix`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sh(Bash);

impl Interactive for Sh {
    fn has_side_effects(&self) -> bool {
        false
    }
}

impl Run for Sh {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        self.0.posix = true;
        self.0.handle_as("sh", event, context)
    }
}

/// Options that are accepted but make no difference in the simulator.
const IGNORED_OPTIONS: &[&str] = &["--norc", "--noprofile"];

const UNSIMULATED_LETTERS: &str = "bhkmnprtvBCDHOPT";
const UNSIMULATED_OPTIONS: &[&str] = &[
    "--debug",
    "--debugger",
    "--dump-po-strings",
    "--dump-strings",
    "--help",
    "--init-file",
    "--noediting",
    "--pretty-print",
    "--rcfile",
    "--restricted",
    "--verbose",
    "--version",
];

const MAX_SCRIPT_BYTES: usize = 1 << 24;

impl Interactive for Bash {
    fn has_side_effects(&self) -> bool {
        false
    }
}

impl Run for Bash {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        self.handle_as("bash", event, context)
    }
}

impl Bash {
    /// Handles an event. `name` is the value of `$0` for a script that has no name of its own.
    fn handle_as(&mut self, name: &str, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.start(name, &arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Exited(status),
            },
            Event::Bytes(bytes) if self.script.0.len() + bytes.len() > MAX_SCRIPT_BYTES => {
                context.print_error_line("bash: xrealloc: cannot allocate memory");
                Outcome::Exited(2)
            }
            Event::Bytes(bytes) => {
                self.script.0.extend(bytes);
                Outcome::Running
            }
            Event::EndOfInput => {
                let script = std::mem::take(&mut self.script.0);
                let shell = Shell::for_script(name, &String::from_utf8_lossy(&script), context);
                if let Source::Pipe(pipe) = context.streams.input
                    && script.trim_ascii().contains(&b'\n')
                {
                    context.pipes.set_role(pipe, PipeRole::Script);
                }
                self.launch(shell, &self.arguments, context);
                Outcome::Running
            }
            Event::ChildrenExited(status) => Outcome::Exited(status),
            _ => Outcome::Exited(INTERRUPTED),
        }
    }

    /// Parses the arguments and starts a shell, unless the script must first be read from standard
    /// input. On failure, prints an error and returns the exit status.
    fn start(
        &mut self,
        name: &str,
        arguments: &[String],
        context: &mut ProgramContext,
    ) -> Result<(), i32> {
        let (modes, operands) = self.parse_options(arguments, context)?;
        if modes.contains('s') {
            self.options.push('s');
        }
        if modes.contains('l')
            && (!operands.is_empty() || context.streams.input != Source::Terminal)
        {
            Shell::report_startup_files(true, context);
        }
        match operands {
            _ if modes.contains('c') && modes.contains('i') => {
                return Err(context.report_unsupported("bash -i -c"));
            }
            [] if modes.contains('c') => {
                context.print_error_line("bash: -c: option requires an argument");
                return Err(2);
            }
            [command, rest @ ..] if modes.contains('c') => {
                // The first argument after the command becomes `$0`.
                let name = rest.first().map_or(name, String::as_str);
                let shell = Shell::for_command_string(name, command, context);
                self.launch(shell, rest.get(1..).unwrap_or_default(), context);
            }
            [file, rest @ ..] if !modes.contains('s') => {
                let shell = load_script(file, context)?;
                self.launch(shell, rest, context);
            }
            _ if context.streams.input != Source::Terminal => self.arguments = operands.to_vec(),
            _ if modes.contains('l') => self.launch(Shell::user_login(context), operands, context),
            _ => self.launch(Shell::interactive(context), operands, context),
        }
        Ok(())
    }

    /// Stores the `set` options. Returns the letters of the other options, and the operands.
    fn parse_options<'a>(
        &mut self,
        arguments: &'a [String],
        context: &mut ProgramContext,
    ) -> Result<(String, &'a [String]), i32> {
        let mut modes = String::new();
        let mut rest = arguments.iter();
        while let [option, ..] = rest.as_slice()
            && option.starts_with(['-', '+'])
        {
            rest.next();
            let letters = match option.as_str() {
                "-" | "--" => break,
                "--login" => "l",
                "--posix" => {
                    self.posix = true;
                    continue;
                }
                option if IGNORED_OPTIONS.contains(&option) => "",
                option if option.starts_with('+') || UNSIMULATED_OPTIONS.contains(&option) => {
                    return Err(context.report_unsupported(&format!("bash {option}")));
                }
                option => &option[1..],
            };
            for letter in letters.chars() {
                match letter {
                    'c' | 'i' | 'l' | 's' => modes.push(letter),
                    'a' | 'e' | 'E' | 'f' | 'u' | 'x' => self.options.push(letter),
                    'o' => match rest.next().map_or("", String::as_str) {
                        "pipefail" => self.pipefail = true,
                        name => {
                            return Err(
                                context.report_unsupported(format!("bash -o {name}").trim_end())
                            );
                        }
                    },
                    _ if UNSIMULATED_LETTERS.contains(letter) => {
                        return Err(context.report_unsupported(&format!("bash -{letter}")));
                    }
                    _ => {
                        context.print_error_line(&format!("bash: {option}: invalid option"));
                        return Err(2);
                    }
                }
            }
        }
        Ok((modes, rest.as_slice()))
    }

    fn launch(&self, mut shell: Shell, arguments: &[String], context: &mut ProgramContext) {
        shell.set_options(self.options.clone());
        if self.pipefail {
            shell.enable_pipefail();
        }
        if self.posix {
            shell.substitute_for("sh");
        }
        context.start_shell(shell, arguments.to_vec(), None);
    }
}

/// Creates a shell that will run the script in `file`. If the file is unreadable or binary, prints
/// an error and returns the exit status.
fn load_script(file: &str, context: &mut ProgramContext) -> Result<Shell, i32> {
    if file == "/dev/stdin" {
        return Err(context.report_unsupported("bash /dev/stdin"));
    }
    let found = context
        .search_path()
        .find_script(file, context)
        .filter(|_| context.read(file).is_err());
    let path = found.as_deref().unwrap_or(file);
    let contents = context.consume(path);
    let (message, status) = match contents.map(String::from_utf8) {
        Ok(Ok(text)) if !looks_binary(&text) => {
            if found.is_some() && text.contains("BASH_SOURCE") {
                context.console.notice(format!(
                    "On a real machine, BASH_SOURCE would be {path} instead of {file}."
                ));
            }
            let mut shell = Shell::for_script(file, &text, context);
            shell.watch_script(context.resolve(path), &text, context);
            return Ok(shell);
        }
        Ok(_) => ("cannot execute binary file", 126),
        Err(error) => (
            wording::linux_error(error),
            LaunchError::File(error).status(),
        ),
    };
    context.print_error_line(&format!("bash: {file}: {message}"));
    context.reject("bash", Reason::NoSuchFile);
    Err(status)
}
