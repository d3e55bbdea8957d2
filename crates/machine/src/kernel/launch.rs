//! Resolves a Linux command to a program or script, and starts it.

use super::{
    context::{Launch, ProgramContext, Stage},
    installed,
    program::Program,
};
use crate::{
    files::{Contents, EXECUTE, FileError},
    shell::Shell,
    support::wording,
};

/// The exit status of a command that exists but can't be executed.
const STATUS_NOT_EXECUTABLE: i32 = 126;

/// The exit status of a command that wasn't found.
pub(super) const STATUS_NOT_FOUND: i32 = 127;

/// The reason that a command couldn't be started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotStarted {
    /// No program has this name.
    Unknown,
    /// The path doesn't lead to a file that the user can execute.
    File(FileError),
    /// The file is neither a program nor a text script.
    Foreign,
    /// A real machine could run the command, but it isn't simulated.
    Unsupported,
    /// The program is available only on the laptop.
    OtherMachine,
}

impl NotStarted {
    /// Returns the exit status that a shell reports for this error (`docs/reference/host.md` 4).
    pub fn status(self) -> i32 {
        match self {
            Self::File(FileError::Denied | FileError::IsAFolder | FileError::NotAFolder)
            | Self::Foreign => STATUS_NOT_EXECUTABLE,
            _ => STATUS_NOT_FOUND,
        }
    }

    /// Returns the `strerror` text that a program prints when it fails to start another one.
    pub fn words(self) -> &'static str {
        match self {
            Self::File(error) => wording::linux(error),
            Self::Foreign => "Exec format error",
            _ => "No such file or directory",
        }
    }

    /// Returns the reason code for the rejection event that lessons can match.
    pub fn reason(self) -> &'static str {
        match self {
            Self::Unknown => "command-not-found",
            Self::File(FileError::Denied) | Self::Foreign => "permission-denied",
            Self::File(FileError::IsAFolder) => "is-a-folder",
            Self::File(_) => "no-such-file",
            Self::Unsupported | Self::OtherMachine => "not-yet",
        }
    }
}

/// Starts `command` as a child process, for programs such as `sudo` and `env`. The child runs as
/// `user`, if given.
///
/// Returns 0 if the command is empty or will be started. Otherwise, reports the error and returns
/// its exit status. `format_error` builds the error message from the command name.
pub fn start(
    command: &[String],
    user: Option<String>,
    variables: Vec<(String, String)>,
    context: &mut ProgramContext,
    format_error: impl Fn(&str, NotStarted) -> String,
) -> i32 {
    let Some((name, arguments)) = command.split_first() else {
        return 0;
    };

    match find(name, user.as_ref().unwrap_or(&context.user), context) {
        Ok(program) => {
            context.launch = Some(Launch::Programs(vec![Stage {
                program,
                arguments: arguments.to_vec(),
                user,
                streams: context.streams.clone(),
                variables,
            }]));
            0
        }
        Err(NotStarted::Unsupported) => context.report_unsupported(name),
        Err(NotStarted::OtherMachine) => context.report_other_machine(name),
        Err(error) => {
            context.error_line(&format_error(name, error));
            context.refuse(name, error.reason());
            error.status()
        }
    }
}

/// Resolves a command name or path to a program that `user` can run. Installed programs take
/// precedence over files in `PATH`.
pub fn find(command: &str, user: &str, context: &ProgramContext) -> Result<Program, NotStarted> {
    // System programs don't exist as files, so treat `/usr/bin/ls` as `ls`.
    let command = ["/bin/", "/usr/bin/", "/sbin/", "/usr/sbin/"]
        .iter()
        .find_map(|folder| command.strip_prefix(folder))
        .unwrap_or(command);
    if command.contains('/') {
        return find_at_path(command, user, context);
    }

    let extension = context.world.extension();
    let flavour = context.flavour();
    if let Some(program) = installed::find(extension, command, flavour, context.machine, false) {
        return Ok(Program::new(program));
    }

    let search_path = context.variable("PATH").unwrap_or_default();
    for folder in search_path.split(':').filter(|folder| !folder.is_empty()) {
        if let Ok(program) = find_at_path(&format!("{folder}/{command}"), user, context) {
            return Ok(program);
        }
    }

    if context.is_built_in(command) {
        Err(NotStarted::Unknown)
    } else if installed::is_real(flavour, command) {
        Err(NotStarted::Unsupported)
    } else if context.is_on_other_machine(command) {
        Err(NotStarted::OtherMachine)
    } else {
        Err(NotStarted::Unknown)
    }
}

fn find_at_path(path: &str, user: &str, context: &ProgramContext) -> Result<Program, NotStarted> {
    let files = context.files();
    let resolved = context.resolve(path);
    if files.enter(&resolved, user).is_ok() {
        return Err(NotStarted::File(FileError::IsAFolder));
    }

    let entry = files.find(&resolved, user).map_err(NotStarted::File)?;
    if !entry.allows(user, EXECUTE) {
        return Err(NotStarted::File(FileError::Denied));
    }

    match &entry.contents {
        Contents::Program { name, .. } => installed::find_file(context.world.extension(), name)
            .map(Program::new)
            .ok_or(NotStarted::Unsupported),
        contents => load_script(path, contents.bytes(), context),
    }
}

/// Creates a shell that runs a script. Fails if the file is binary or its `#!` line names an
/// interpreter that isn't a shell.
fn load_script(path: &str, bytes: &[u8], context: &ProgramContext) -> Result<Program, NotStarted> {
    let text = std::str::from_utf8(bytes).map_err(|_| NotStarted::Foreign)?;
    let interpreter = text.strip_prefix("#!").and_then(|rest| rest.lines().next());
    if interpreter.is_some_and(|interpreter| !interpreter.trim_end().ends_with("sh")) {
        return Err(NotStarted::Unsupported);
    }
    Ok(Program::Shell(Shell::for_script(path, text, context)))
}
