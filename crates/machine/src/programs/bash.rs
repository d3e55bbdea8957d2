//! `bash` and `sh`: a shell that carries out a script, or takes lines (`docs/reference/host.md` 4).

use dojo_base::{
    bytes::Bytes,
    program::{Event, Outcome},
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        launch::NotStarted,
        run::{INTERRUPTED, Interactive, Run},
        streams::Source,
    },
    shell::Shell,
    support::wording,
};

/// `bash`. It gathers a script that comes over standard input, or waits for the shell that it has started.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Bash {
    script: Bytes,
    /// The arguments of that script.
    arguments: Vec<String>,
}

/// Options that change nothing that is seen here.
const WITHOUT_EFFECT: &[&str] = &["--norc", "--noprofile", "--posix"];

/// Bytes of a script that comes over standard input.
const SCRIPT_MAX: usize = 1 << 24;

impl Interactive for Bash {}

impl Run for Bash {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => match self.begin(&arguments, context) {
                Ok(()) => Outcome::Running,
                Err(status) => Outcome::Ended(status),
            },
            Event::Bytes(bytes) if self.script.0.len() + bytes.len() > SCRIPT_MAX => {
                context.error_line("bash: xrealloc: cannot allocate memory");
                Outcome::Ended(2)
            }
            Event::Bytes(bytes) => {
                self.script.0.extend(bytes);
                Outcome::Running
            }
            Event::EndOfInput => {
                let script = std::mem::take(&mut self.script.0);
                let shell = Shell::for_script("bash", &String::from_utf8_lossy(&script), context);
                context.start_shell(shell, self.arguments.clone(), None);
                Outcome::Running
            }
            Event::ProgramsEnded(status) => Outcome::Ended(status),
            _ => Outcome::Ended(INTERRUPTED),
        }
    }
}

impl Bash {
    /// Starts the shell that the arguments ask for; the exit status where they cannot be followed.
    fn begin(&mut self, mut words: &[String], context: &mut ProgramContext) -> Result<(), i32> {
        let (mut is_login, mut takes_lines, mut options) = (false, false, String::new());
        let shell = loop {
            let Some((word, rest)) = words.split_first() else {
                break None;
            };
            // `-ec` is `-e -c`.
            let letters = word
                .strip_prefix('-')
                .filter(|letters| letters.chars().all(|c| "ceux".contains(c)));
            let letters = letters.unwrap_or_default();
            options.extend(letters.chars().filter(|letter| *letter != 'c'));
            match word.as_str() {
                _ if letters.contains('c') => {
                    let Some((command, rest)) = rest.split_first() else {
                        context.error_line("bash: -c: option requires an argument");
                        return Err(2);
                    };
                    // The first word behind the command is the name of the script.
                    let name = rest.first().map_or("bash", |name| name);
                    words = rest.get(1..).unwrap_or_default();
                    break Some(Shell::for_script(name, command, context));
                }
                "-l" | "--login" => is_login = true,
                "-i" | "-s" => takes_lines = true,
                _ if !letters.is_empty() => {}
                option if WITHOUT_EFFECT.contains(&option) => {}
                "-n" | "-v" => return Err(context.report_unsupported(&format!("bash {word}"))),
                option if option.starts_with(['-', '+']) => {
                    context.error_line(&format!("bash: {option}: invalid option"));
                    return Err(2);
                }
                _ if takes_lines => break None,
                file => {
                    let shell = read_script(file, context)?;
                    words = rest;
                    break Some(shell);
                }
            }
            words = rest;
        };
        let shell = match shell {
            Some(mut shell) => {
                shell.switch_on(options);
                shell
            }
            None if context.streams.input != Source::Terminal => {
                self.arguments = words.to_vec();
                return Ok(());
            }
            None if is_login => Shell::for_user(context),
            None => Shell::for_lines(context),
        };
        context.start_shell(shell, words.to_vec(), None);
        Ok(())
    }
}

/// Returns a shell for the script in a file; the exit status where it cannot be read.
fn read_script(file: &str, context: &mut ProgramContext) -> Result<Shell, i32> {
    let (complaint, status) = match context.read(file).map(std::str::from_utf8) {
        Ok(Ok(text)) if !text.starts_with('\u{7f}') => {
            return Ok(Shell::for_script(file, text, context));
        }
        Ok(_) => ("cannot execute binary file", 126),
        Err(error) => (wording::linux(error), NotStarted::File(error).status()),
    };
    context.error_line(&format!("bash: {file}: {complaint}"));
    context.refuse("bash", "no-such-file");
    Err(status)
}
