//! How a machine finds what a command names: a program by its name or its path, or a script.

use super::{
    context::{Launch, ProgramContext, Stage},
    installed,
    program::Program,
};
use crate::{
    files::{Contents, FileError},
    shell::Shell,
    support::wording,
};

/// Why a command was not started.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NotStarted {
    /// Nothing has this name.
    Unknown,
    /// The file cannot be used.
    File(FileError),
    /// The file is no program of this machine.
    Foreign,
    /// A real machine has it, and this one does not.
    Unsupported,
    /// Only the learner's own computer has it.
    OtherMachine,
}

impl NotStarted {
    /// Returns the exit status of a shell (`docs/reference/host.md` 4).
    pub fn status(self) -> i32 {
        match self {
            Self::File(FileError::Denied | FileError::IsAFolder | FileError::NotAFolder)
            | Self::Foreign => 126,
            _ => 127,
        }
    }

    /// Returns why a program cannot start another one, in the words of the system.
    pub fn words(self) -> &'static str {
        match self {
            Self::File(error) => wording::linux(error),
            Self::Foreign => "Exec format error",
            _ => "No such file or directory",
        }
    }

    /// Returns the reason that events name.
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

/// Asks for a program that the arguments of the running one name, and that it waits for. `user` is who runs it, where
/// that was asked for. Returns the exit status, which counts where there is nothing to wait for; the program has then
/// said in its own words why the command cannot run.
pub fn start(
    command: &[String],
    user: Option<String>,
    variables: Vec<(String, String)>,
    context: &mut ProgramContext,
    complaint: impl Fn(&str, NotStarted) -> String,
) -> i32 {
    let Some((name, arguments)) = command.split_first() else {
        return 0;
    };
    match find(name, user.as_ref().unwrap_or(&context.user), context) {
        Ok(program) => {
            let (arguments, streams) = (arguments.to_vec(), context.streams.clone());
            context.launch = Some(Launch::Programs(vec![Stage {
                program,
                arguments,
                user,
                streams,
                variables,
            }]));
            0
        }
        Err(NotStarted::Unsupported) => context.report_unsupported(name),
        Err(NotStarted::OtherMachine) => context.report_other_machine(name),
        Err(why) => {
            context.error_line(&complaint(name, why));
            context.refuse(name, why.reason());
            why.status()
        }
    }
}

/// Finds the program of a command on Linux, for a user.
///
/// # Errors
/// [`NotStarted`].
pub fn find(command: &str, user: &str, context: &ProgramContext) -> Result<Program, NotStarted> {
    // The programs of the system are no files here.
    let folders = ["/bin/", "/usr/bin/", "/sbin/", "/usr/sbin/"];
    let command = folders
        .iter()
        .find_map(|folder| command.strip_prefix(folder))
        .unwrap_or(command);
    if command.contains('/') {
        return at_path(command, user, context);
    }
    let (flavour, machine) = (context.flavour(), context.machine);
    if let Some(found) =
        installed::find(context.world.extension(), command, flavour, machine, false)
    {
        return Ok(Program::new(found));
    }
    let path = context.variable("PATH").unwrap_or_default();
    let in_folder = |folder: &str| at_path(&format!("{folder}/{command}"), user, context).ok();
    if let Some(program) = path
        .split(':')
        .filter(|folder| !folder.is_empty())
        .find_map(in_folder)
    {
        return Ok(program);
    }
    Err(match () {
        () if context.is_built_in(command) => NotStarted::Unknown,
        () if installed::is_real(flavour, command) => NotStarted::Unsupported,
        () if context.is_on_other_machine(command) => NotStarted::OtherMachine,
        () => NotStarted::Unknown,
    })
}

fn at_path(written: &str, user: &str, context: &ProgramContext) -> Result<Program, NotStarted> {
    let (files, path) = (context.files(), context.resolve(written));
    if files.enter(&path, user).is_ok() {
        return Err(NotStarted::File(FileError::IsAFolder));
    }
    let entry = files.find(&path, user).map_err(NotStarted::File)?;
    match &entry.contents {
        _ if !entry.allows(user, 1) => Err(NotStarted::File(FileError::Denied)),
        Contents::Program { name, .. } => {
            match installed::find_file(context.world.extension(), name) {
                Some(found) => Ok(Program::new(found)),
                None => Err(NotStarted::Unsupported),
            }
        }
        contents => script(written, contents.bytes(), context),
    }
}

/// Returns a shell that runs the script in a file, if that is one for a shell.
fn script(written: &str, bytes: &[u8], context: &ProgramContext) -> Result<Program, NotStarted> {
    let text = std::str::from_utf8(bytes).map_err(|_| NotStarted::Foreign)?;
    let interpreter = text.strip_prefix("#!").and_then(|rest| rest.lines().next());
    match interpreter {
        Some(other) if !other.trim_end().ends_with("sh") => Err(NotStarted::Unsupported),
        _ => Ok(Program::Shell(Shell::for_script(written, text, context))),
    }
}
