//! `scp`: copies files between the learner's laptop and the client instance. It authenticates the
//! same way as `ssh` (`docs/reference/README.md`, "The learner's own computer").

use dojo_base::program::{Event, InputKind, Outcome, Waiting};
use serde::{Deserialize, Serialize};

use super::Ssh;
use crate::{
    files::{Entry, FileError, Path},
    kernel::{
        context::ProgramContext,
        run::{Interactive, Run, View},
    },
    support::wording::linux_error,
    system::machine::MachineId,
};

const USAGE: &str = "\
usage: scp [-346ABCOpqRrsTv] [-c cipher] [-D sftp_server_path] [-F ssh_config]
           [-i identity_file] [-J destination] [-l limit]
           [-o ssh_option] [-P port] [-S program] source ... target";

/// The real program's options that aren't simulated.
const UNSUPPORTED_OPTIONS: &str = "36ABRrscDFJlS";

/// An `scp` process, which may be waiting at the host key prompt.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Scp {
    ssh: Ssh,
    sources: Vec<String>,
    target: String,
    is_upload: bool,
    is_quiet: bool,
    preserves_time: bool,
}

enum ParseError {
    Usage,
    /// Holds what isn't simulated, worded to follow "scp".
    Unsupported(String),
}

impl Run for Scp {
    fn handle(&mut self, mut event: Event, context: &mut ProgramContext) -> Outcome {
        if let Event::Started(arguments) = &event {
            event = match self.parse(arguments) {
                Ok(ssh_arguments) => Event::Started(ssh_arguments),
                Err(ParseError::Usage) => {
                    context.print_error_line(USAGE);
                    return Outcome::Exited(1);
                }
                Err(ParseError::Unsupported(feature)) => {
                    return Outcome::Exited(context.report_unsupported(&format!("scp {feature}")));
                }
            };
        }
        if let Err(outcome) = self.ssh.authenticate(event, context) {
            return outcome;
        }

        let mut status = 0;
        for source in &self.sources {
            if let Err((path, error)) = self.copy(source, context) {
                context.print_error_line(&format!("scp: {path}: {}", linux_error(error)));
                status = 1;
            }
        }
        Outcome::Exited(status)
    }
}

impl Interactive for Scp {
    fn waiting(&self, view: View) -> Waiting {
        self.ssh.waiting(view)
    }

    fn input_kind(&self) -> Option<InputKind> {
        self.ssh.input_kind()
    }
}

impl Scp {
    /// Reads the command line and returns the arguments for `ssh`.
    fn parse(&mut self, arguments: &[String]) -> Result<Vec<String>, ParseError> {
        let mut ssh_arguments = Vec::new();
        let mut arguments = arguments.iter().map(String::as_str).peekable();
        while let Some(option) = arguments.next_if(|argument| argument.starts_with('-'))
            && option != "--"
        {
            let mut letters = option[1..].chars();
            while let Some(letter) = letters.next() {
                match letter {
                    'q' => self.is_quiet = true,
                    'p' => self.preserves_time = true,
                    '4' | 'C' | 'O' | 'T' | 'v' => {}
                    'i' | 'o' | 'P' => {
                        let value = match letters.as_str() {
                            "" => arguments.next().ok_or(ParseError::Usage)?,
                            attached => attached,
                        };
                        ssh_arguments.push(format!("-{}", letter.to_ascii_lowercase()));
                        ssh_arguments.push(value.to_owned());
                        break;
                    }
                    _ if UNSUPPORTED_OPTIONS.contains(letter) => {
                        return Err(ParseError::Unsupported(format!("-{letter}")));
                    }
                    _ => return Err(ParseError::Usage),
                }
            }
        }

        let destination = self.parse_operands(arguments.map(split_host).collect())?;
        ssh_arguments.extend(["--".to_owned(), destination.to_owned()]);
        Ok(ssh_arguments)
    }

    /// Stores the paths to copy and returns the `user@host` to connect to.
    fn parse_operands<'a>(
        &mut self,
        mut operands: Vec<(Option<&'a str>, &str)>,
    ) -> Result<&'a str, ParseError> {
        let unsupported = |feature: &str| ParseError::Unsupported(feature.to_owned());
        let (target_host, target) = operands.pop().ok_or(ParseError::Usage)?;
        let &(source_host, _) = operands.first().ok_or(ParseError::Usage)?;
        for (host, path) in operands {
            if host != source_host {
                return Err(unsupported("from several machines"));
            }
            if host.is_some() && path.contains(['*', '?', '[', '{', '$']) {
                return Err(unsupported("with a remote wildcard or variable"));
            }
            self.sources.push(path.to_owned());
        }
        target.clone_into(&mut self.target);
        self.is_upload = target_host.is_some();
        source_host
            .xor(target_host)
            .ok_or_else(|| unsupported("within one machine"))
    }

    /// Copies one file. An error includes the operand that caused it.
    fn copy<'a>(
        &'a self,
        source: &'a str,
        context: &mut ProgramContext,
    ) -> Result<(), (&'a str, FileError)> {
        let (machine, path, user) = locate(source, !self.is_upload, context);
        let files = &context.world.machine(machine).files;
        let file = files
            .read(&path, &user)
            .and_then(|_| files.find(&path, &user))
            .map_err(|error| (source, error))?
            .clone();
        let progress = format!(
            "{:<44} 100% {:>4}     1.0MB/s   00:00",
            file.name,
            file.size()
        );
        let time = if self.preserves_time {
            file.modified
        } else {
            context.now()
        };

        let (machine, mut path, user) = locate(&self.target, self.is_upload, context);
        let files = &mut context.world.machine_mut(machine).files;
        if files.find(&path, &user).is_ok_and(Entry::is_directory) {
            path = path.join(&file.name);
        } else if self.sources.len() > 1 || self.target.ends_with('/') {
            return Err((&self.target, FileError::NotADirectory));
        }
        files
            .write_copy(&path, file.contents, file.mode, &user, time)
            .map_err(|error| (self.target.as_str(), error))?;
        if !self.is_quiet {
            context.print_line(&progress);
        }
        Ok(())
    }
}

/// Splits `[user@host:]path`. A colon that comes after a slash is part of a local path.
fn split_host(operand: &str) -> (Option<&str>, &str) {
    match operand.split_once(':') {
        Some((host, path)) if !host.is_empty() && !host.contains('/') => (Some(host), path),
        _ => (None, operand),
    }
}

/// Returns the machine that `path` is on, its full path there, and the user who accesses it.
fn locate(path: &str, is_remote: bool, context: &ProgramContext) -> (MachineId, Path, String) {
    if !is_remote {
        return (context.machine, context.resolve(path), context.user.clone());
    }
    let instance = context.world.machine(MachineId::Instance);
    let relative = match path {
        "" | "~" | "~/" => ".",
        _ => path.strip_prefix("~/").unwrap_or(path),
    };
    let path = instance.files.style().resolve(&instance.home, relative);
    (MachineId::Instance, path, instance.user.clone())
}
