//! Reads a passphrase from an argument such as `pass:secret`, or prompts for one.

use dojo_base::passwords::count_bytes;

use super::{
    call::{Call, Need, NoLine, Stop},
    messages::{self, error_lines},
    version_3,
};
use crate::files::FileError;

/// The minimum length of a passphrase typed at a prompt, in bytes.
const MIN_LENGTH: usize = 4;
/// The maximum passphrase length that [`Call::prompt_passphrase`] accepts, in bytes.
const MAX_LENGTH: usize = 1_023;
/// The maximum passphrase length that [`Call::prompt_pem_passphrase`] accepts, in bytes.
const MAX_PEM_LENGTH: usize = 1_024;

impl Call<'_, '_> {
    /// Resolves a `-passin`-style argument (`pass:`, `env:`, `file:`, or `stdin`) to a passphrase.
    /// Returns `None` if the option wasn't given.
    pub(crate) fn resolve_passphrase(
        &mut self,
        argument: Option<&str>,
    ) -> Result<Option<String>, Stop> {
        let Some(argument) = argument else {
            return Ok(None);
        };
        let (source, rest) = argument.split_once(':').unwrap_or((argument, ""));
        let error = match source {
            "pass" => {
                self.context.need(rest);
                self.context.world.password_accepted(rest);
                return Ok(Some(rest.to_owned()));
            }
            "env" => match self.context.variable(rest) {
                Some(value) => {
                    self.context.world.password_accepted(&value);
                    return Ok(Some(value));
                }
                None => format!("Can't read environment variable {rest}"),
            },
            "file" => match self.read(rest) {
                Ok(bytes) if !bytes.is_empty() => {
                    let text = String::from_utf8_lossy(&bytes);
                    let line = text.lines().next();
                    self.context
                        .world
                        .password_accepted(line.unwrap_or_default());
                    return Ok(line.map(str::to_owned));
                }
                Ok(_) | Err(FileError::IsADirectory) => {
                    "Error reading password from BIO".to_owned()
                }
                Err(_) => format!("Can't open file {rest}"),
            },
            "stdin" => match self.read_line(Need::Line)? {
                Ok(line) => {
                    self.context.world.password_accepted(&line);
                    return Ok(Some(line));
                }
                Err(_) => "Error reading password from BIO".to_owned(),
            },
            "fd" => return Err(self.report_unsupported(&format!("with {argument}"))),
            _ => format!("Invalid password argument \"{argument}\""),
        };

        let noun = if ["rsa", "pkey"].contains(&self.name) {
            "passwords"
        } else {
            "password"
        };
        Err(self.fail(&format!("{error}\nError getting {noun}")))
    }

    /// Asks for a passphrase that was entered before a reload. The lab asks sooner, unless it was
    /// saved by version 0.3.0 while the job was running, or is replaying a recording from 0.2.0.
    pub(super) fn ask_for_forgotten_passphrase(&mut self) -> Result<(), Stop> {
        self.notice("Passwords aren't saved, so enter this command's passphrase again.");
        match self.read_line(Need::Passphrase("Passphrase:".to_owned()))? {
            Ok(_) => Ok(()),
            Err(_) => Err(Stop::Ended(1)),
        }
    }

    /// Prompts for a key file's passphrase as OpenSSL 1.0.2 does, asking again if it's too short or
    /// too long. If `confirm` is set, the user has to type it twice.
    ///
    /// Prints an error and returns `None` if the user cancels or the two passphrases differ.
    pub(crate) fn prompt_passphrase(
        &mut self,
        file: Option<&str>,
        confirm: bool,
    ) -> Result<Option<String>, Stop> {
        let prompt = match file {
            Some(file) => format!("Enter pass phrase for {file}:"),
            None => "Enter pass phrase:".to_owned(),
        };
        let mut prompts = vec![prompt.clone()];
        if confirm {
            prompts.push(format!("Verifying - {prompt}"));
        }

        'retry: loop {
            let mut passphrase: Option<String> = None;
            for prompt in &prompts {
                let line = match self.read_line(Need::Passphrase(prompt.clone()))? {
                    Ok(line) => line,
                    Err(NoLine::Interrupt) => {
                        self.print_stderr("aborted!");
                        return Ok(None);
                    }
                    Err(NoLine::End) => {
                        self.print_stderr("User interface error");
                        return Ok(None);
                    }
                };
                if !(MIN_LENGTH..=MAX_LENGTH).contains(&count_bytes(&line)) {
                    self.print_stderr(&length_error(MAX_LENGTH));
                    continue 'retry;
                }
                if passphrase.as_ref().is_some_and(|first| *first != line) {
                    self.print_stderr("Verify failure\nUser interface error");
                    return Ok(None);
                }
                passphrase = Some(line);
            }
            return Ok(passphrase);
        }
    }

    /// Prompts twice for a new passphrase, as OpenSSL's PEM library does. If the length is invalid
    /// or the two entries don't match, the user doesn't get to try again.
    ///
    /// The inner `Err` holds the library's error messages, which the caller may print.
    pub(crate) fn prompt_pem_passphrase(&mut self) -> Result<Result<String, String>, Stop> {
        let prompt = "Enter PEM pass phrase:";
        let failure = if self.is_v3() {
            version_3::error_lines(&version_3::NO_NEW_PASSPHRASE)
        } else {
            error_lines(&[messages::PROMPT_FAILED])
        };

        let mut passphrase: Option<String> = None;
        for prompt in [prompt, &format!("Verifying - {prompt}")] {
            let Ok(line) = self.read_line(Need::Passphrase(prompt.to_owned()))? else {
                return Ok(Err(failure));
            };
            if !(MIN_LENGTH..=MAX_PEM_LENGTH).contains(&count_bytes(&line)) {
                let error = if self.is_v3() {
                    version_3::error_lines(&[version_3::PASSPHRASE_LENGTH])
                } else {
                    length_error(MAX_PEM_LENGTH)
                };
                return Ok(Err(format!("{error}\n{failure}")));
            }
            if passphrase.as_ref().is_some_and(|first| *first != line) {
                self.print_stderr("Verify failure");
                return Ok(Err(failure));
            }
            passphrase = Some(line);
        }
        Ok(passphrase.ok_or(failure))
    }
}

/// Returns the OpenSSL 1.0.2 error for a passphrase that's too short or too long.
fn length_error(max_length: usize) -> String {
    error_lines(&[&format!(
        "{}{max_length} characters",
        messages::PASSPHRASE_LENGTH
    )])
}
