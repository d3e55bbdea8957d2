//! Defines [`Call`], which gives an `openssl` command access to its arguments, files, the
//! terminal, and cryptographic jobs.
//!
//! A command is [replayed](replay), or rerun from the start, each time it resumes. Each prompt,
//! job, file read, and message happens only once. Later runs reuse the recorded result.

use std::collections::BTreeMap;

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto::{Job, JobError, JobOutput, RsaKeySearch},
    event::ToolEvent,
    reason::Reason,
    replay::{self, RecordedResponse, Replay},
    versions::OpenSsl,
};
use serde::{Deserialize, Serialize};

use super::{
    messages,
    options::{OptionSpec, Options, ParseError},
    version_3,
};
use crate::{
    files::FileError,
    kernel::{context::ProgramContext, streams::Sink},
    migrate,
    support::{filter::BufferedInput, real_options},
};

const MICROS_PER_SECOND: u64 = 1_000_000;

/// Why a command returned early: it's waiting for a [`Need`], or it exited with a status.
pub(super) type Stop = replay::Stop<i32, Need>;

/// The input or cryptographic result that a paused `openssl` command is waiting for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Need {
    /// The command is waiting to read all of standard input.
    Input,
    /// The command is waiting for one line of standard input, with no prompt.
    Line,
    /// A prompt to display. The command continues with the next line of standard input.
    Question(String),
    /// A passphrase prompt to display. The reply is read from the keyboard without echo.
    Passphrase(String),
    /// A cryptographic job to run. The command continues with its output.
    Job(Job),
}

/// The user's response to a prompt: a line, or the reason why there wasn't one.
pub(super) type Response = RecordedResponse<NoLine>;

/// Why a prompt ended without a line.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum NoLine {
    /// The user pressed Ctrl-C.
    Interrupt,
    /// The user pressed Ctrl-D, or the piped input ended.
    End,
}

/// The state that an `openssl` command keeps when it pauses and is later rerun from the start.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Progress {
    /// When the command started. This time also seeds the command's random bytes.
    pub started: LabTime,
    /// The state of RSA key generation, which searches for primes over several jobs.
    pub search: Option<RsaKeySearch>,
    /// The RSA key that was generated, or the key that a module authorized a signature with.
    pub key: Option<Bytes>,
    /// Whether the engine or provider has been loaded.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_module: bool,
    pub input: BufferedInput,
    pub input_has_ended: bool,
    /// The original contents of each file read so far. When the command is rerun, it reads these
    /// copies because it may have overwritten an input file with its output.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    files: BTreeMap<String, Bytes>,
    /// The number of writes (printed messages and [`Call::write_file`] calls) already performed.
    /// When the command is rerun, it skips this many so that nothing is written twice.
    #[serde(default, rename = "said")]
    writes_done: usize,
    /// What the command is waiting for, if anything. If a saved session has neither this field nor
    /// `replies`, the restored command repeats all of its prompts.
    pub waits_for: Option<Need>,
    #[serde(default, rename = "entries")]
    pub replies: Vec<Response>,
    /// The cryptographic jobs that have finished, as `(job, output)` pairs. Jobs are deterministic,
    /// so these outputs can be reused when the command is rerun.
    #[serde(
        default,
        rename = "answers",
        deserialize_with = "migrate::finished_jobs"
    )]
    pub finished_jobs: Vec<(Job, JobOutput)>,
    /// The `-out` file or standard output, once [`Call::open_output`] has opened it.
    output: Option<Sink>,
}

/// The context for a single run of an `openssl` command. A run ends when the command exits or has
/// to wait for input or a cryptographic job. After a wait, the command is rerun with a new `Call`.
pub(super) struct Call<'a, 'b> {
    pub progress: &'a mut Progress,
    /// The command name, such as `genrsa`.
    pub name: &'a str,
    pub arguments: &'a [String],
    pub context: &'a mut ProgramContext<'b>,
    /// The number of writes (printed messages and [`Self::write_file`] calls) attempted in this
    /// run, including those skipped because an earlier run performed them.
    writes_seen: usize,
    replies: Replay<'a, Response>,
    jobs: Replay<'a, (Job, JobOutput)>,
}

impl<'a, 'b> Call<'a, 'b> {
    pub(super) fn new(
        progress: &'a mut Progress,
        replies: &'a [Response],
        jobs: &'a [(Job, JobOutput)],
        name: &'a str,
        arguments: &'a [String],
        context: &'a mut ProgramContext<'b>,
    ) -> Self {
        Self {
            progress,
            name,
            arguments,
            context,
            writes_seen: 0,
            replies: Replay::new(replies),
            jobs: Replay::new(jobs),
        }
    }

    /// Parses the command's arguments. If they're invalid, prints an error and stops the command.
    pub(super) fn options(&mut self, spec: &OptionSpec) -> Result<Options, Stop> {
        let options = Options::parse(self.arguments, spec).map_err(|error| match error {
            ParseError::Unknown(option) if self.is_real_option(spec, &option) => {
                // The value might be a passphrase.
                self.report_unsupported(option.split_inclusive('=').next().unwrap_or_default())
            }
            ParseError::Unknown(argument) => self.unknown_argument(spec, &argument),
            ParseError::MissingValue if self.is_v3() => {
                self.usage_error(&format!("{}: Use -help for summary.", self.name))
            }
            ParseError::MissingValue => self.usage_error(spec.usage),
        })?;
        if !self.is_v3()
            && let Some(name) = options.names().find(|name| name.starts_with("provider"))
        {
            return Err(self.unknown_argument(spec, &format!("-{name}")));
        }
        Ok(options)
    }

    fn is_real_option(&self, spec: &OptionSpec, argument: &str) -> bool {
        let mut option = argument;
        // OpenSSL 3 also accepts `--name` and `-name=value`.
        if self.is_v3() {
            option = option.split_once('=').map_or(option, |(name, _)| name);
            if option.starts_with("--") {
                option = &option[1..];
            }
        }
        let version = self.context.machine().era.versions().openssl;
        real_options::openssl_has(spec.command, option, version)
    }

    /// Returns `true` if the machine has OpenSSL 3, and `false` if it has 1.0.2.
    pub(crate) fn is_v3(&self) -> bool {
        self.context.machine().era.versions().openssl >= OpenSsl::V3
    }

    /// Returns when the command started, in Unix seconds. The value stays the same when a paused
    /// command is rerun.
    pub(super) fn start_time(&self) -> u64 {
        self.progress.started.unix_micros() / MICROS_PER_SECOND
    }

    /// Fails with the usage error for an unknown option or an unexpected operand.
    pub(crate) fn unknown_argument(&mut self, spec: &OptionSpec, argument: &str) -> Stop {
        if !self.is_v3() {
            return self.usage_error(&spec.unknown_argument_error(argument));
        }
        let name = self.name;
        let message = match argument.strip_prefix('-') {
            Some(option) if ["req", "x509", "dgst"].contains(&name) => format!(
                "{name}: Unknown option or message digest: {option}\n{name}: Use -help for summary."
            ),
            Some(_) => {
                format!("{name}: Unknown option: {argument}\n{name}: Use -help for summary.")
            }
            None => format!("{name}: Extra option: \"{argument}\"\n{name}: Use -help for summary."),
        };
        self.usage_error(&message)
    }

    /// Like [`Self::fail`], but also reports a rejection event. `reason` is an ID, such as
    /// `key-mismatch`, that lessons can match.
    pub(super) fn reject(&mut self, reason: Reason, lines: &str) -> Stop {
        let stop = self.fail(lines);
        self.context
            .console
            .report(ToolEvent::failed("openssl", self.name, reason));
        stop
    }

    /// Like [`Self::fail`], but also reports a rejection event with the reason `usage`.
    pub(super) fn usage_error(&mut self, message: &str) -> Stop {
        self.context.reject("openssl", Reason::Usage);
        self.fail(message)
    }

    /// Exits with a notice that a feature isn't simulated. `what` is appended to the command name,
    /// so "without -base64" produces a notice about "openssl enc without -base64".
    pub(super) fn report_unsupported(&mut self, what: &str) -> Stop {
        Stop::Ended(
            self.context
                .report_unsupported(&format!("openssl {} {what}", self.name)),
        )
    }

    /// Prints `lines` to standard error, unless they were already printed before the command paused
    /// and was rerun.
    ///
    /// On OpenSSL 3, this omits any library error lines in the 1.0.2 format, because we don't know
    /// how OpenSSL 3 words them.
    pub(super) fn print_stderr(&mut self, lines: &str) {
        if !self.count_write() {
            return;
        }
        let is_v3 = self.is_v3();
        for line in lines.split('\n') {
            if !(is_v3 && line.starts_with(messages::THREAD_ID)) {
                self.context.print_error_line(line);
            }
        }
    }

    /// Prints `text` to standard output, unless it was already printed before the command paused
    /// and was rerun.
    pub(crate) fn print_stdout(&mut self, text: &str) {
        if self.count_write() {
            self.context.print(text);
        }
    }

    /// Shows a notice, unless it was already shown before the command paused and was rerun.
    pub(super) fn notice(&mut self, text: &str) {
        if self.count_write() {
            self.context.console.notice(text);
        }
    }

    /// Records an attempt to write output. Returns `true` if the caller should perform the write,
    /// or `false` if an earlier run of this command already did.
    fn count_write(&mut self) -> bool {
        self.writes_seen += 1;
        let is_new = self.writes_seen > self.progress.writes_done;
        self.progress.writes_done = self.progress.writes_done.max(self.writes_seen);
        is_new
    }

    /// Prompts for a line. Returns `None` at the end of input.
    pub(super) fn prompt(&mut self, prompt: &str) -> Result<Option<String>, Stop> {
        Ok(self.read_line(Need::Question(prompt.to_owned()))?.ok())
    }

    /// Writes a file other than the main output, such as a serial number file.
    pub(super) fn write_file(&mut self, file: &str, bytes: &[u8]) -> Result<(), Stop> {
        if self.count_write() {
            let sink = self.create(file, |file, error| {
                messages::open_error_with_summary(file, "w", error)
            })?;
            self.context.write_to(&sink, bytes);
        }
        Ok(())
    }

    /// Like [`Self::write_file`], but also sets the file's mode to 0600 on OpenSSL 3.
    pub(crate) fn write_private_file(&mut self, file: &str, bytes: &[u8]) -> Result<(), Stop> {
        self.write_file(file, bytes)?;
        self.restrict_to_owner(Some(file));
        Ok(())
    }

    /// Sets a private key file's mode to 0600, as OpenSSL 3 does. Does nothing on 1.0.2, or if
    /// `file` is `None` (standard output).
    pub(crate) fn restrict_to_owner(&mut self, file: Option<&str>) {
        if let Some(file) = file
            && self.is_v3()
        {
            let path = self.context.resolve(file);
            if let Some(entry) = self.context.files_mut().entry_mut(&path) {
                entry.mode = 0o600;
            }
        }
    }

    /// Creates or truncates `file`. On OpenSSL 1.0.2, `v1_error` formats the error message.
    fn create(
        &mut self,
        file: &str,
        v1_error: impl FnOnce(&str, FileError) -> String,
    ) -> Result<Sink, Stop> {
        self.context.open_output(file, false).map_err(|error| {
            if self.is_v3() {
                self.fail(&version_3::open_error(file, "writing", error))
            } else {
                self.fail(&v1_error(file, error))
            }
        })
    }

    /// Prints an error and returns a [`Stop`] that exits with status 1.
    pub(super) fn fail(&mut self, lines: &str) -> Stop {
        self.print_stderr(lines);
        Stop::Ended(1)
    }

    /// Truncates `file` and makes it the command's main output. `None` selects standard output.
    ///
    /// `v1_error` formats the error message if the file can't be opened on OpenSSL 1.0.2, where the
    /// wording varies by command.
    pub(crate) fn open_output(
        &mut self,
        file: Option<&str>,
        v1_error: impl FnOnce(&str, FileError) -> String,
    ) -> Result<(), Stop> {
        if self.progress.output.is_some() {
            return Ok(());
        }
        let output = match file {
            Some(file) => self.create(file, v1_error)?,
            None => self.context.streams.output.clone(),
        };
        self.progress.output = Some(output);
        Ok(())
    }

    /// Opens the `-out` file with [`Self::open_output`], or selects standard output if there's no
    /// `-out`. On failure, prints the error that most commands use for an unwritable file.
    pub(crate) fn open_out_option(&mut self, options: &Options) -> Result<(), Stop> {
        self.open_output(options.get("out"), |file, error| {
            messages::open_error_with_summary(file, "w", error)
        })
    }

    /// Writes to the `-out` file or standard output. Call this only after the command has finished
    /// waiting for input and jobs. Each wait reruns the command, which would repeat the write.
    pub(super) fn write(&mut self, bytes: &[u8]) {
        let output = self.progress.output.clone().unwrap_or_default();
        self.context.write_to(&output, bytes);
    }

    /// Reads `file` and caches its contents, so that later reads return the same bytes even if the
    /// command pauses and is rerun.
    pub(super) fn read(&mut self, file: &str) -> Result<Vec<u8>, FileError> {
        if let Some(Bytes(bytes)) = self.progress.files.get(file) {
            return Ok(bytes.clone());
        }
        let bytes = self.context.consume(file)?;
        self.progress
            .files
            .insert(file.to_owned(), Bytes(bytes.clone()));
        Ok(bytes)
    }

    /// Returns all of standard input, waiting for it to end if necessary.
    pub(super) fn input(&mut self) -> Result<Vec<u8>, Stop> {
        if self.progress.input_has_ended {
            Ok(self.progress.input.bytes.0.clone())
        } else {
            Err(Stop::Waiting(Need::Input))
        }
    }

    /// Returns a job's output, waiting for the job if it hasn't run yet.
    pub(super) fn job(&mut self, mut job: Job) -> Result<JobOutput, Stop> {
        loop {
            match (self.jobs).take(|(finished, output)| (*finished == job).then(|| output.clone()))
            {
                None => {
                    if let Some(passphrase) = job.passphrase_mut() {
                        self.context.need(passphrase);
                    }
                    return Err(Stop::Waiting(Need::Job(job)));
                }
                Some(JobOutput::Failed(JobError::PassphraseNotSaved)) => {
                    self.ask_for_forgotten_passphrase()?;
                }
                Some(output) => return Ok(output),
            }
        }
    }

    /// Derives pseudo-random bytes from `label` and the command's start time, so that a paused
    /// command gets the same bytes when it's rerun.
    pub(super) fn random_bytes(&self, label: &str) -> [u8; 32] {
        self.context
            .world
            .chance(&format!("{} {label}", self.progress.started.micros()))
    }

    /// Generates an RSA key. The search for primes may take several jobs. `bits` must be a key size
    /// that [`RsaKeySearch`] supports.
    pub(crate) fn new_rsa_key(&mut self, bits: u32) -> Result<Bytes, Stop> {
        if let Some(key) = &self.progress.key {
            return Ok(key.clone());
        }
        let search = self
            .progress
            .search
            .clone()
            .unwrap_or_else(|| RsaKeySearch::new(bits, self.random_bytes("key")));
        Err(Stop::Waiting(Need::Job(Job::Search(search))))
    }

    /// Returns the next recorded line, or the reason why the prompt ended without one. Waits for
    /// `need` if the user hasn't responded yet.
    pub(super) fn read_line(&mut self, need: Need) -> Result<Result<String, NoLine>, Stop> {
        let response = self.replies.take(|response| match response {
            Response::Line(line) => Some(Ok(line.clone())),
            Response::Other(reason) => Some(Err(*reason)),
            _ => None,
        });
        response.ok_or(Stop::Waiting(need))
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    #[test]
    fn responses_keep_their_saved_format() {
        let text = r#"[{"line":"end"},"interrupt","end"]"#;
        let responses = vec![
            Response::Line("end".into()),
            Response::Other(NoLine::Interrupt),
            Response::Other(NoLine::End),
        ];
        assert_eq!(saved::write(&responses), text);
        assert_eq!(saved::read::<Vec<Response>>(text).unwrap(), responses);
    }
}
