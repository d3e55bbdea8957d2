//! `openssl`: keys, signatures, digests and certificates (`docs/reference/host.md` 7). It is OpenSSL 1.0.2 on the
//! machines of 2023, and 3.2 on those of 2026.
//!
//! A command is a function that begins again whenever something has come for which it has waited: a passphrase, the
//! answer to a job, the end of standard input. `call` has what came so far, and does nothing twice. All of it is saved
//! while the command runs, a passphrase too.

mod call;
mod certificates;
mod describe;
mod forms;
mod keys;
mod messages;
mod options;
mod plain;
mod req;
mod signing;
mod subject;
mod verify;
mod version_3;
mod x509;

use dojo_base::{
    console::Prompt,
    crypto::{Job, JobOutput},
    event::ToolEvent,
    program::{Event, Outcome, Waiting},
    versions::OpenSsl,
};
use serde::{Deserialize, Serialize};

use self::call::{Call, Entry, Need, Progress, Stop};
use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
        streams::Sink,
    },
    support::filter::Wants,
};

/// A command: it ends, or it waits.
type CommandFn = fn(&mut Call) -> Result<(), Stop>;

const COMMANDS: &[(&str, CommandFn)] = &[
    ("base64", plain::base64),
    ("dgst", signing::dgst),
    ("ecparam", keys::ecparam),
    ("enc", plain::base64),
    ("genpkey", keys::genpkey),
    ("genrsa", keys::genrsa),
    ("md5", signing::dgst),
    ("pkey", forms::pkey),
    ("pkeyutl", signing::pkeyutl),
    ("rand", plain::rand),
    ("req", req::req),
    ("rsa", forms::rsa),
    ("sha224", signing::dgst),
    ("sha256", signing::dgst),
    ("sha384", signing::dgst),
    ("sha512", signing::dgst),
    ("verify", verify::verify),
    ("version", plain::version),
    ("x509", x509::x509),
];

/// Commands that only the real one has.
const OTHERS: &str = "aes-128-cbc aes-256-cbc asn1parse ca ciphers cms crl crl2pkcs7 des3 dh dhparam dsa dsaparam ec \
                      engine errstr gendh gendsa md4 mdc2 nseq ocsp passwd pkcs12 pkcs7 pkcs8 pkeyparam prime \
                      ripemd160 rmd160 rsautl s_client s_server s_time sess_id sha sha1 smime speed spkac ts";

/// `openssl`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Openssl {
    /// The command and its arguments.
    arguments: Vec<String>,
    progress: Progress,
}

impl Interactive for Openssl {
    fn waiting(&self, _view: View) -> Waiting {
        match &self.progress.waits_for {
            None => Waiting::Turn,
            Some(Need::Input) => Waiting::Input,
            Some(Need::Line) => Waiting::Line(Prompt::answer("")),
            Some(Need::Question(prompt)) => Waiting::Line(Prompt::answer(prompt)),
            Some(Need::Passphrase(prompt)) => Waiting::Keyboard(Prompt::hidden(prompt)),
            Some(Need::Job(job)) => Waiting::Job(job.clone()),
        }
    }
}

impl Run for Openssl {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                // The next one has another time, also in the same line.
                context.world.advance(1);
                self.progress.started = context.now();
                self.arguments = arguments;
            }
            Event::Line(line) => {
                if self.is_at_prompt() {
                    context.write_to(&Sink::Terminal, b"\n");
                }
                self.progress.entries.push(Entry::Line(line));
            }
            Event::Bytes(bytes) => {
                if self.progress.input.add(&bytes, "openssl", context) == Wants::Nothing {
                    return Outcome::Ended(1);
                }
                return Outcome::Running;
            }
            Event::EndOfInput if self.progress.waits_for == Some(Need::Input) => {
                self.progress.input_has_ended = true
            }
            Event::EndOfInput => {
                if self.is_at_prompt() {
                    context.write_to(&Sink::Terminal, b"\n");
                }
                self.progress.entries.push(Entry::End);
            }
            Event::Job(answer) => self.take(answer, context),
            Event::Interrupt if self.is_at_prompt() => self.progress.entries.push(Entry::Interrupt),
            Event::Interrupt => return Outcome::Ended(INTERRUPTED),
            Event::Time => {}
            Event::ProgramsEnded(_) | Event::File(_) => return Outcome::Running,
        }
        self.proceed(context)
    }
}

impl Openssl {
    /// Returns true while it asks for a passphrase.
    fn is_at_prompt(&self) -> bool {
        matches!(self.progress.waits_for, Some(Need::Passphrase(_)))
    }

    /// Calls the command from its start.
    fn proceed(&mut self, context: &mut ProgramContext) -> Outcome {
        let Some((name, arguments)) = self.arguments.split_first() else {
            return Outcome::Ended(context.report_unsupported("openssl without a command"));
        };
        let Some((_, command)) = COMMANDS.iter().find(|(known, _)| known == name) else {
            return Outcome::Ended(refuse(name, context));
        };
        let (entries, jobs) = (self.progress.entries.clone(), self.progress.answers.clone());
        match command(&mut Call::new(
            &mut self.progress,
            &entries,
            &jobs,
            name,
            arguments,
            context,
        )) {
            Ok(()) => {
                if ["genrsa", "pkey", "rsa"].contains(&name.as_str()) {
                    context.console.report(ToolEvent::KeyWritten);
                }
                Outcome::Ended(0)
            }
            Err(Stop::Ended(status)) => Outcome::Ended(status),
            Err(Stop::Waits(need)) => {
                self.progress.waits_for = Some(need);
                Outcome::Running
            }
        }
    }

    /// Takes the answer to the job that it waits for.
    fn take(&mut self, answer: JobOutput, context: &mut ProgramContext) {
        let Some(Need::Job(job)) = self.progress.waits_for.take() else {
            return;
        };
        let is_3 = context.machine().era.versions().openssl >= OpenSsl::V3;
        let mut show = |tested, found| {
            if !(is_3 && self.arguments.first().is_some_and(|name| name == "genrsa")) {
                context.error(&keys::progress(tested, found, is_3));
            }
        };
        match (job, answer) {
            (Job::Search(before), JobOutput::Searched { tested, next }) => {
                let has_found = next.has_first() && !before.has_first();
                show(tested, has_found.then_some(before.bits));
                self.progress.search = Some(next);
            }
            (Job::Search(before), JobOutput::Found { tested, key }) => {
                show(tested, Some(before.bits));
                self.progress.key = Some(key);
            }
            (job, answer) => self.progress.answers.push((job, answer)),
        }
    }
}

/// Says that there is no such command, or that only the real one has it.
fn refuse(name: &str, context: &mut ProgramContext) -> i32 {
    if OTHERS.split_ascii_whitespace().any(|other| other == name) {
        return context.report_unsupported(&format!("openssl {name}"));
    }
    context.refuse("openssl", "usage");
    if context.machine().era.versions().openssl >= OpenSsl::V3 {
        context.error_line(&format!(
            "Invalid command '{name}'; type \"help\" for a list."
        ));
        return 1;
    }
    context.error_line(&format!("openssl:Error: '{name}' is an invalid command."));
    0
}
