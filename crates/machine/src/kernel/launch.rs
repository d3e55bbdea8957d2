//! Resolves a Linux command to a program or script and starts it.

use dojo_base::reason::Reason;

use super::{
    context::{Launch, PipelineStage, ProgramContext},
    installed,
    program::Program,
    search_path,
};
use crate::{
    files::{Contents, EXECUTE, FileError, Path},
    shell::Shell,
    support::wording,
};

/// The exit status of a command that exists but can't be executed.
const STATUS_NOT_EXECUTABLE: i32 = 126;

/// The exit status of a command that wasn't found.
pub(crate) const STATUS_NOT_FOUND: i32 = 127;

/// The length limit for one component of a path.
const NAME_BYTES_MAX: usize = 255;

/// Why a command couldn't be started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum LaunchError {
    /// No program matches the command name.
    NotFound,
    /// The command's path doesn't refer to a file that the user can execute. Holds the reason.
    File(FileError),
    /// The file is neither a program nor a text script.
    InvalidFormat,
    /// A real machine could run the command, but it isn't simulated.
    Unsupported(UnsupportedPart),
    /// The program is installed only on the other machine, such as a laptop program that was run on
    /// the instance.
    OtherMachine,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum UnsupportedPart {
    Program,
    /// The interpreter or an option in a script's `#!` line.
    Interpreter,
}

impl UnsupportedPart {
    /// Names this part of `command` for a notice.
    pub(crate) fn describe(self, command: &str) -> String {
        match self {
            Self::Program => command.to_owned(),
            Self::Interpreter => format!("the #! line in {command}"),
        }
    }
}

impl LaunchError {
    /// Returns the exit status that a shell reports for this error (`docs/reference/host.md` §4).
    pub(crate) fn status(self) -> i32 {
        match self {
            Self::File(FileError::Denied | FileError::IsADirectory | FileError::NotADirectory)
            | Self::InvalidFormat => STATUS_NOT_EXECUTABLE,
            _ => STATUS_NOT_FOUND,
        }
    }

    /// Returns this error's `strerror` text, for the parent program to print.
    pub(crate) fn message(self) -> &'static str {
        match self {
            Self::File(error) => wording::linux_error(error),
            Self::InvalidFormat => "Exec format error",
            _ => "No such file or directory",
        }
    }

    /// Returns the reason code for this error's rejection event. Lessons can match on the code.
    pub(crate) fn reason(self) -> Reason {
        match self {
            Self::NotFound => Reason::CommandNotFound,
            Self::File(FileError::Denied) | Self::InvalidFormat => Reason::PermissionDenied,
            Self::File(FileError::IsADirectory) => Reason::IsADirectory,
            Self::File(_) => Reason::NoSuchFile,
            Self::Unsupported(_) | Self::OtherMachine => Reason::NotSimulated,
        }
    }
}

/// Starts `command` as a child process, for programs such as `sudo` and `env`. The child runs as
/// `user`, if given.
///
/// Returns 0 if the launch was requested or `command` is empty. Otherwise, reports the error and
/// returns its exit status. `format_error` builds the error message from the command name.
pub(crate) fn start(
    command: &[String],
    user: Option<String>,
    variables: Vec<(String, String)>,
    context: &mut ProgramContext,
    format_error: impl Fn(&str, LaunchError) -> String,
) -> i32 {
    let Some((name, arguments)) = command.split_first() else {
        return 0;
    };

    let child_user = user.as_ref().unwrap_or(&context.user);
    let path = context
        .search_path()
        .find_command(name, child_user, context);
    match load(path.as_ref().unwrap_or(name), child_user, context) {
        Ok(program) => {
            context.launch = Some(Launch::Programs(vec![PipelineStage {
                program,
                arguments: arguments.to_vec(),
                user,
                streams: context.streams.clone(),
                variables,
            }]));
            0
        }
        Err(LaunchError::Unsupported(part)) => context.report_unsupported(&part.describe(name)),
        Err(LaunchError::OtherMachine) => context.report_other_machine(name),
        Err(error) => {
            if error == LaunchError::File(FileError::Missing) {
                context.report_missing_system_path(name);
            }
            context.print_error_line(&format_error(name, error));
            context.reject(name, error.reason());
            error.status()
        }
    }
}

/// Loads a program for `user` to run. `command` is a path or the name of a standard program, since
/// this doesn't search `PATH`.
pub(crate) fn load(
    command: &str,
    user: &str,
    context: &ProgramContext,
) -> Result<Program, LaunchError> {
    // Standard programs have no files in the emulated file system, so look up a path such as
    // `/usr/bin/ls` by its name, `ls`.
    let name = search_path::system_name(command).unwrap_or(command);
    let extension = context.world.extension();
    let flavour = context.flavour();
    if let Some(program) = installed::find(extension, name, flavour, context.machine, false) {
        return Ok(Program::new(program));
    }

    let result = if command.contains('/') {
        load_file(command, user, context)
    } else {
        Err(LaunchError::NotFound)
    };
    match result {
        Err(_) if installed::is_unsupported(flavour, name) => {
            Err(LaunchError::Unsupported(UnsupportedPart::Program))
        }
        Err(_) if context.is_on_other_machine(name) => Err(LaunchError::OtherMachine),
        result => result,
    }
}

fn load_file(path: &str, user: &str, context: &ProgramContext) -> Result<Program, LaunchError> {
    if path.split('/').any(|name| name.len() > NAME_BYTES_MAX) {
        return Err(LaunchError::File(FileError::Denied));
    }
    context.check_path(path).map_err(LaunchError::File)?;
    let files = context.files();
    let resolved = context.resolve(&search_path::follow_bin_link(path));
    if files.check_can_enter(&resolved, user).is_ok() {
        return Err(LaunchError::File(FileError::IsADirectory));
    }

    let entry = files.find(&resolved, user).map_err(LaunchError::File)?;
    if !entry.allows(user, EXECUTE) {
        return Err(LaunchError::File(FileError::Denied));
    }

    match &entry.contents {
        Contents::Program { name, .. } => installed::find_file(context.world.extension(), name)
            .map(Program::new)
            .ok_or(LaunchError::Unsupported(UnsupportedPart::Program)),
        _ => load_script(path, resolved, user, context),
    }
}

/// Creates a shell that runs a script. Fails if the file is binary or its `#!` line names an
/// interpreter that isn't a shell.
fn load_script(
    name: &str,
    path: Path,
    user: &str,
    context: &ProgramContext,
) -> Result<Program, LaunchError> {
    let bytes = context
        .files()
        .read(&path, user)
        .map_err(LaunchError::File)?;
    let text = str::from_utf8(bytes)
        .ok()
        .filter(|text| !looks_binary(text))
        .ok_or(LaunchError::InvalidFormat)?;
    let first_line = text.strip_prefix("#!").and_then(|rest| rest.lines().next());
    let command = first_line.unwrap_or("bash").trim();
    // The kernel passes everything after the interpreter as one argument, so `env` can't take
    // options.
    let (interpreter, options) = command
        .split_once(" -")
        .filter(|(interpreter, _)| !interpreter.contains(' '))
        .unwrap_or((command, ""));
    if !interpreter.ends_with("sh") || !options.chars().all(|letter| "aeEfux".contains(letter)) {
        return Err(LaunchError::Unsupported(UnsupportedPart::Interpreter));
    }
    let mut shell = Shell::for_script(name, text, context);
    shell.watch_script(path, text, context);
    shell.set_options(options.to_owned());
    if let Some(name) = interpreter.rsplit(['/', ' ']).next()
        && name != "bash"
    {
        shell.substitute_for(name);
    }
    Ok(Program::Shell(shell))
}

/// Returns `true` if Bash wouldn't run `text` as a script. An emulated executable's placeholder
/// contents are valid UTF-8, but they start with 0x7F as an ELF file does.
pub(crate) fn looks_binary(text: &str) -> bool {
    text.starts_with('\u{7f}') || text.lines().next().is_some_and(|line| line.contains('\0'))
}
