//! What a command of `openssl` asks of its machine. A command is [replayed](replay), so everything here happens once,
//! and then only returns what it returned before.

use std::collections::BTreeMap;

use dojo_base::{
    bytes::Bytes,
    clock::LabTime,
    crypto,
    crypto::{Encryption, Form, Job, JobOutput, KeyKind, Refusal, Search},
    event::ToolEvent,
    replay::{self, Replay},
    versions::OpenSsl,
};
use serde::{Deserialize, Serialize};

use super::{
    messages::{self, messages},
    options::{Known, Options, Wrong},
    version_3,
};
use crate::{
    files::FileError,
    kernel::{context::ProgramContext, streams::Sink},
    support::filter::BufferedInput,
};

/// Characters of the shortest passphrase.
const SHORTEST: usize = 4;
/// Characters of the longest passphrase for which a command asks.
const LONGEST: usize = 1_023;

/// Why a command stops: it waits, or has ended with an exit status.
pub(super) type Stop = replay::Stop<i32, Need>;

/// What a command waits for.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Need {
    /// The end of standard input.
    Input,
    /// A line of standard input.
    Line,
    /// The same, at this prompt.
    Question(String),
    /// A passphrase from the keyboard, at this prompt.
    Passphrase(String),
    /// The answer to a job.
    Job(Job),
}

/// What came at a prompt.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Entry {
    /// A line.
    Line(String),
    /// Ctrl-C.
    Interrupt,
    /// Ctrl-D, or the end of a pipe.
    End,
}

/// How far a command has come.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Progress {
    /// When it was started: chance comes from it.
    pub started: LabTime,
    /// The search for a new key.
    pub search: Option<Search>,
    /// The new key.
    pub key: Option<Bytes>,
    /// Standard input.
    pub input: BufferedInput,
    pub input_has_ended: bool,
    /// The files that it has read. The result may go into one of them.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    files: BTreeMap<String, Bytes>,
    /// Lines that it has written to standard error, and must not write again.
    #[serde(default)]
    said: usize,
    /// What the command waits for; `None` before it has begun. Records of earlier versions lack this field and those
    /// below, so their command asks again.
    pub waits_for: Option<Need>,
    /// What came at its prompts.
    #[serde(default)]
    pub entries: Vec<Entry>,
    /// Jobs with their answers. A job always gives the same.
    #[serde(default)]
    pub answers: Vec<(Job, JobOutput)>,
    /// Where its result goes.
    output: Option<Sink>,
}

/// A key that a command reads.
pub(super) struct KeyFile<'a> {
    /// The file; `None` for standard input.
    pub file: Option<&'a str>,
    /// The form, such as `DER`; `None` for PEM.
    pub form: Option<&'a str>,
    /// It is a public key.
    pub is_public: bool,
    /// What an argument says of its passphrase.
    pub passphrase: Option<String>,
    /// What the command calls it.
    pub name: &'a str,
}

/// A key that was read.
pub(super) struct Key {
    pub kind: KeyKind,
    /// In DER.
    pub bytes: Bytes,
    /// The modulus of an RSA key.
    pub modulus: Vec<u8>,
}

/// A call of a command.
pub(super) struct Call<'a, 'b> {
    progress: &'a mut Progress,
    /// The name of the command.
    pub name: &'a str,
    arguments: &'a [String],
    pub context: &'a mut ProgramContext<'b>,
    /// Lines that the command has written to standard error, in this call or before it.
    said: usize,
    entries: Replay<'a, Entry>,
    jobs: Replay<'a, (Job, JobOutput)>,
}

impl<'a, 'b> Call<'a, 'b> {
    pub fn new(
        progress: &'a mut Progress,
        entries: &'a [Entry],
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
            said: 0,
            entries: Replay::new(entries),
            jobs: Replay::new(jobs),
        }
    }

    /// Reads the arguments.
    pub fn options(&mut self, known: &Known) -> Result<Options, Stop> {
        Options::read(self.arguments, known).map_err(|wrong| match wrong {
            Wrong::Missing(option) => self.report_unsupported(&option),
            Wrong::Unknown(argument) => self.unknown_argument(known, &argument),
            Wrong::Usage(_) if self.is_3() => {
                self.usage(&format!("{}: Use -help for summary.", self.name))
            }
            Wrong::Usage(words) => self.usage(&words),
        })
    }

    /// Returns true for OpenSSL 3, and false for 1.0.2.
    pub fn is_3(&self) -> bool {
        self.context.machine().era.versions().openssl >= OpenSsl::V3
    }

    /// Returns when the command was started.
    pub fn started(&self) -> LabTime {
        self.progress.started
    }

    /// Says that the command has no such argument, and ends it.
    pub fn unknown_argument(&mut self, known: &Known, argument: &str) -> Stop {
        let name = self.name;
        self.usage(&match argument.strip_prefix('-') {
            _ if !self.is_3() => known.complaint(argument),
            Some(option) if ["req", "x509", "dgst"].contains(&name) => {
                format!("{name}: Unknown option or message digest: {option}\n{name}: Use -help for summary.")
            }
            Some(_) => format!("{name}: Unknown option: {argument}\n{name}: Use -help for summary."),
            None => format!("{name}: Extra option: \"{argument}\"\n{name}: Use -help for summary."),
        })
    }

    /// Reports why the command cannot do its work, says so in its words, and ends it.
    pub fn refuse(&mut self, reason: &'static str, lines: &str) -> Stop {
        let stop = self.fail(lines);
        self.context
            .console
            .report(ToolEvent::refused("openssl", self.name, reason));
        stop
    }

    /// Says that the arguments are wrong, and ends the command.
    pub fn usage(&mut self, words: &str) -> Stop {
        self.context.refuse("openssl", "usage");
        self.fail(words)
    }

    /// Says that only the real command has this, and ends the command.
    pub fn report_unsupported(&mut self, what: &str) -> Stop {
        Stop::Ended(
            self.context
                .report_unsupported(&format!("openssl {} {what}", self.name)),
        )
    }

    /// Writes lines to standard error. Version 3 leaves out those of the library of 1.0.2: its own are not known.
    pub fn say(&mut self, lines: &str) {
        let is_3 = self.is_3();
        if self.is_first_time() {
            for line in lines
                .split('\n')
                .filter(|line| !(is_3 && line.starts_with(messages::THREAD)))
            {
                self.context.error_line(line);
            }
        }
    }

    /// Writes text to standard output, before the command has ended.
    pub fn tell(&mut self, text: &str) {
        if self.is_first_time() {
            self.context.print(text);
        }
    }

    /// Counts an output. Returns false for one that an earlier call has made.
    fn is_first_time(&mut self) -> bool {
        self.said += 1;
        let is_new = self.said > self.progress.said;
        self.progress.said = self.progress.said.max(self.said);
        is_new
    }

    /// Asks a question. Returns `None` where the input has ended.
    pub fn ask(&mut self, prompt: &str) -> Result<Option<String>, Stop> {
        Ok(
            if let Entry::Line(line) = self.entry(Need::Question(prompt.to_owned()))? {
                Some(line)
            } else {
                None
            },
        )
    }

    /// Writes a whole file besides the result.
    pub fn write_file(&mut self, file: &str, bytes: &[u8]) -> Result<(), Stop> {
        if self.is_first_time() {
            let sink = self.create(file, |file, error| {
                messages::not_opened_in_words(file, "w", error)
            })?;
            self.context.write_to(&sink, bytes);
        }
        Ok(())
    }

    /// The same for a private key.
    pub fn write_private(&mut self, file: &str, bytes: &[u8]) -> Result<(), Stop> {
        self.write_file(file, bytes)?;
        self.keep_private(Some(file));
        Ok(())
    }

    /// Lets only its owner read the file of a private key, as version 3 does.
    pub fn keep_private(&mut self, file: Option<&str>) {
        let path = file
            .filter(|_| self.is_3())
            .map(|file| self.context.resolve(file));
        if let Some(entry) = path.and_then(|path| self.context.files_mut().entry_mut(&path)) {
            entry.mode = 0o600;
        }
    }

    fn create(
        &mut self,
        file: &str,
        complaint: impl FnOnce(&str, FileError) -> String,
    ) -> Result<Sink, Stop> {
        self.context
            .open(file, false)
            .map_err(|error| match self.is_3() {
                true => self.fail(&version_3::not_opened(file, "writing", error)),
                false => self.fail(&complaint(file, error)),
            })
    }

    /// Says why the command cannot do its work, and ends it.
    pub fn fail(&mut self, lines: &str) -> Stop {
        self.say(lines);
        Stop::Ended(1)
    }

    /// Opens the file for the result, which is empty from then on, or standard output.
    pub fn open(
        &mut self,
        file: Option<&str>,
        complaint: impl FnOnce(&str, FileError) -> String,
    ) -> Result<(), Stop> {
        if self.progress.output.is_some() {
            return Ok(());
        }
        let output = match file {
            Some(file) => self.create(file, complaint)?,
            None => self.context.streams.output.clone(),
        };
        self.progress.output = Some(output);
        Ok(())
    }

    /// Writes the result.
    pub fn write(&mut self, bytes: &[u8]) {
        let output = self.progress.output.clone().unwrap_or_default();
        self.context.write_to(&output, bytes);
    }

    /// Returns the bytes of a file.
    pub fn read(&mut self, file: &str) -> Result<Vec<u8>, FileError> {
        if let Some(Bytes(bytes)) = self.progress.files.get(file) {
            return Ok(bytes.clone());
        }
        let bytes = self.context.read(file)?.to_vec();
        self.progress
            .files
            .insert(file.to_owned(), Bytes(bytes.clone()));
        Ok(bytes)
    }

    /// Returns the whole of standard input.
    pub fn input(&mut self) -> Result<Vec<u8>, Stop> {
        match self.progress.input_has_ended {
            true => Ok(self.progress.input.bytes.0.clone()),
            false => Err(Stop::Waits(Need::Input)),
        }
    }

    /// Returns the answer to a job.
    pub fn job(&mut self, job: Job) -> Result<JobOutput, Stop> {
        self.jobs
            .take(|(known, output)| (*known == job).then(|| output.clone()))
            .ok_or(Stop::Waits(Need::Job(job)))
    }

    /// Returns 32 bytes of chance. They are the same for the same words.
    pub fn chance(&self, words: &str) -> [u8; 32] {
        self.context
            .world
            .chance(&format!("{} {words}", self.progress.started.micros()))
    }

    /// Makes an RSA key of a size that is offered. The progress is shown while it is searched.
    pub fn new_rsa_key(&mut self, bits: u32) -> Result<Bytes, Stop> {
        if let Some(key) = &self.progress.key {
            return Ok(key.clone());
        }
        let search = self
            .progress
            .search
            .clone()
            .unwrap_or_else(|| Search::new(bits, self.chance("key")));
        Err(Stop::Waits(Need::Job(Job::Search(search))))
    }

    /// Writes a key in this form, behind what the command has to say before.
    pub fn write_key(&mut self, before: &str, key: Bytes, form: Form) -> Result<(), Stop> {
        let bytes = self.key_file(key, form)?;
        self.write(&[before.as_bytes(), &bytes].concat());
        Ok(())
    }

    /// Returns the form of PKCS#8 in which this version protects a key.
    pub fn protected(&self, passphrase: String) -> Form {
        let encryption = self.encryption(passphrase);
        if self.is_3() {
            Form::Protected(encryption)
        } else {
            Form::ProtectedWithSha1(encryption)
        }
    }

    /// Returns the file of a key in this form.
    pub fn key_file(&mut self, key: Bytes, form: Form) -> Result<Vec<u8>, Stop> {
        match self.job(Job::Write { key, form })? {
            JobOutput::Made(Bytes(bytes)) => Ok(bytes),
            _ => Err(self.fail("unable to write key")),
        }
    }

    /// Returns how a key is to be protected with a passphrase.
    pub fn encryption(&self, passphrase: String) -> Encryption {
        Encryption {
            passphrase,
            vector: Bytes(self.chance("vector")[..16].to_vec()),
        }
    }

    /// Reads a key, and asks for its passphrase.
    pub fn read_key(&mut self, key: KeyFile) -> Result<Key, Stop> {
        let KeyFile {
            file,
            form,
            is_public,
            passphrase,
            name,
        } = key;
        let what = match (is_public, name.starts_with("CA ")) {
            (true, _) => "public key",
            (false, true) => "CA private key",
            (false, false) => "private key",
        };
        let is_der = match form.map(|form| form.as_bytes().first().map(u8::to_ascii_uppercase)) {
            None | Some(Some(b'P')) => false,
            Some(Some(b'D' | b'A')) => true,
            _ => {
                return Err(self.fail(&format!(
                    "bad input format specified for key file\nunable to load {name}"
                )));
            }
        };
        let bytes = match file.map(|file| (file, self.read(file))) {
            None => self.input()?,
            Some((_, Ok(bytes))) => bytes,
            // Nothing can be read from a folder, but it can be opened.
            Some((_, Err(FileError::IsAFolder))) => Vec::new(),
            Some((file, Err(error))) if self.is_3() => {
                return Err(self.fail(&version_3::not_loaded(what, file, error)));
            }
            Some((file, Err(error))) => {
                let why = messages::not_opened(file, "r", error);
                return Err(self.fail(&format!(
                    "Error opening {name} {file}\n{why}\nunable to load {name}"
                )));
            }
        };
        let has_form = is_der != messages::has_start(&bytes, is_public);
        let is_protected = has_form && !is_public && crypto::is_protected(&bytes);
        let passphrase = match passphrase {
            // Version 3 asks once, and takes any length.
            None if is_protected && self.is_3() => {
                match self.entry(Need::Passphrase(format!(
                    "Enter pass phrase for {}:",
                    file.unwrap_or("<stdin>")
                )))? {
                    Entry::Line(line) => Some(line),
                    Entry::Interrupt | Entry::End => {
                        return Err(self.fail(&version_3::not_read(what, file)));
                    }
                }
            }
            None if is_protected => match self.ask_passphrase(file, false)? {
                None => {
                    let why = messages(&[messages::NO_PASSPHRASE]);
                    return Err(self.fail(&format!("unable to load {name}\n{why}")));
                }
                asked => asked,
            },
            given => given,
        };
        let job = Job::Read {
            key: Bytes(bytes.clone()),
            passphrase,
            is_public,
        };
        let answer = if has_form {
            self.job(job)?
        } else {
            JobOutput::Refused(Refusal::NotAKey)
        };
        let is_wrong = answer == JobOutput::Refused(Refusal::WrongPassphrase);
        let why = match answer {
            JobOutput::Read { kind, key, modulus } => {
                return Ok(Key {
                    kind,
                    bytes: key,
                    modulus: modulus.0,
                });
            }
            _ if is_wrong && self.is_3() => version_3::messages(&version_3::BAD_DECRYPT),
            _ if is_wrong => messages::bad_decrypt(&bytes),
            _ if self.is_3() => String::new(),
            // `dgst` does not say why.
            _ if is_public && self.name == "dgst" => String::new(),
            _ => messages::no_key(&bytes, is_der, is_public),
        };
        let unable = if self.is_3() {
            version_3::not_read(what, file)
        } else {
            format!("unable to load {name}")
        };
        Err(self.refuse(
            if is_wrong {
                "wrong-passphrase"
            } else {
                "no-key"
            },
            format!("{unable}\n{why}").trim_end(),
        ))
    }

    /// Returns the passphrase that an argument such as `pass:` names.
    pub fn given_passphrase(&mut self, given: Option<&str>) -> Result<Option<String>, Stop> {
        let Some(given) = given else { return Ok(None) };
        let (source, rest) = given.split_once(':').unwrap_or((given, ""));
        let wrong = match source {
            "pass" => return Ok(Some(rest.to_owned())),
            "env" => match self.context.variable(rest) {
                Some(value) => return Ok(Some(value)),
                None => format!("Can't read environment variable {rest}"),
            },
            "file" => match self
                .read(rest)
                .map(|bytes| String::from_utf8_lossy(&bytes).into_owned())
            {
                Ok(text) if !text.is_empty() => return Ok(text.lines().next().map(str::to_owned)),
                Ok(_) | Err(FileError::IsAFolder) => "Error reading password from BIO".to_owned(),
                Err(_) => format!("Can't open file {rest}"),
            },
            "stdin" => match self.entry(Need::Line)? {
                Entry::Line(line) => return Ok(Some(line)),
                Entry::Interrupt | Entry::End => "Error reading password from BIO".to_owned(),
            },
            "fd" => return Err(self.report_unsupported(&format!("with {given}"))),
            _ => format!("Invalid password argument \"{given}\""),
        };
        let what = if ["rsa", "pkey"].contains(&self.name) {
            "passwords"
        } else {
            "password"
        };
        Err(self.fail(&format!("{wrong}\nError getting {what}")))
    }

    /// Asks for the passphrase of a file, again where its length is wrong, and for a new one twice. `None` after the
    /// command has said that there is none.
    pub fn ask_passphrase(
        &mut self,
        file: Option<&str>,
        is_new: bool,
    ) -> Result<Option<String>, Stop> {
        let prompt = file.map_or("Enter pass phrase:".to_owned(), |file| {
            format!("Enter pass phrase for {file}:")
        });
        let again = format!("Verifying - {prompt}");
        loop {
            let mut first = None;
            for prompt in [&prompt, &again].into_iter().take(1 + usize::from(is_new)) {
                let entry = match self.entry(Need::Passphrase(prompt.to_owned()))? {
                    Entry::Line(line) => line,
                    Entry::Interrupt => return Ok(self.say_nothing_came("aborted!")),
                    Entry::End => return Ok(self.say_nothing_came("User interface error")),
                };
                if !(SHORTEST..=LONGEST).contains(&entry.len()) {
                    self.say(&messages(&[&format!(
                        "{}{LONGEST} characters",
                        messages::LENGTH
                    )]));
                    first = None;
                    break;
                }
                if first.as_ref().is_some_and(|first| *first != entry) {
                    return Ok(self.say_nothing_came("Verify failure\nUser interface error"));
                }
                first = Some(entry);
            }
            if first.is_some() {
                return Ok(first);
            }
        }
    }

    fn say_nothing_came(&mut self, words: &str) -> Option<String> {
        self.say(words);
        None
    }

    /// Asks for a new passphrase as the library does it, which gives up at once. Then it returns why.
    pub fn ask_pem_passphrase(&mut self) -> Result<Result<String, String>, Stop> {
        let prompt = "Enter PEM pass phrase:";
        let is_3 = self.is_3();
        let not_asked = || {
            if is_3 {
                version_3::messages(&version_3::NO_NEW_PASSPHRASE)
            } else {
                messages(&[messages::NOT_ASKED])
            }
        };
        let mut first = None;
        for prompt in [prompt, &format!("Verifying - {prompt}")] {
            let Entry::Line(entry) = self.entry(Need::Passphrase(prompt.to_owned()))? else {
                return Ok(Err(not_asked()));
            };
            if !(SHORTEST..=LONGEST + 1).contains(&entry.len()) {
                let length = format!("{}{} characters", messages::LENGTH, LONGEST + 1);
                let length = if is_3 {
                    version_3::messages(&[version_3::LENGTH])
                } else {
                    messages(&[&length])
                };
                return Ok(Err(format!("{length}\n{}", not_asked())));
            }
            if first.as_ref().is_some_and(|first| *first != entry) {
                self.say("Verify failure");
                return Ok(Err(not_asked()));
            }
            first = Some(entry);
        }
        Ok(first.ok_or_else(not_asked))
    }

    /// Returns what came next at a prompt.
    fn entry(&mut self, prompt: Need) -> Result<Entry, Stop> {
        self.entries.take(Some).cloned().ok_or(Stop::Waits(prompt))
    }
}
