//! The `openssl` program, which handles keys, signatures, digests, and certificates
//! (`docs/reference/host.md` §7). It behaves like OpenSSL 1.0.2 on a machine with 2023 software,
//! and like OpenSSL 3.2 on one with 2026 software.
//!
//! Each command, such as `genrsa`, is a plain function that takes a [`Call`]. When it needs a
//! passphrase, a cryptographic job's output, or the rest of standard input, it returns early with a
//! [`Need`]. [`Openssl`] waits for that input, records it in [`Progress`], and reruns the function
//! from the start. `Call` replays the recorded inputs and ensures that side effects happen only
//! once.
//!
//! If the session is saved mid-command, all of `Progress` is saved, including any passphrase.

mod alt_names;
mod base64;
mod call;
mod certificates;
mod completion;
mod config;
mod convert;
mod describe;
mod help;
mod key_io;
mod keygen;
mod messages;
mod modules;
mod options;
mod passphrase;
mod rand;
mod req;
mod signing;
mod signing_key;
mod subject;
mod verify;
mod version;
mod version_3;
mod x509;

use dojo_base::{
    completion::Completions,
    console::Prompt,
    crypto::{Job, JobOutput},
    event::ToolEvent,
    program::{Event, Outcome, Waiting},
    reason::Reason,
    versions::OpenSsl,
};
use serde::{Deserialize, Serialize};

use self::{
    call::{Call, Need, NoLine, Progress, Response, Stop},
    options::OptionSpec,
};
use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, PartialCommand, Run, View},
        streams::Sink,
    },
    support::filter::Wants,
};

type CommandFn = fn(&mut Call) -> Result<(), Stop>;

const COMMANDS: &[(&str, CommandFn, &OptionSpec)] = &[
    ("base64", base64::base64, &base64::BASE64),
    ("dgst", signing::dgst, &signing::DGST),
    ("ecparam", keygen::ecparam, &keygen::ECPARAM),
    ("enc", base64::base64, &base64::BASE64),
    ("engine", modules::engine, &modules::ENGINE),
    ("genpkey", keygen::genpkey, &keygen::GENPKEY),
    ("genrsa", keygen::genrsa, &keygen::GENRSA),
    ("list", modules::list, &modules::LIST),
    ("md5", signing::dgst, &signing::DGST),
    ("pkey", convert::pkey, &convert::PKEY),
    ("pkeyutl", signing::pkeyutl, &signing::PKEYUTL),
    ("rand", rand::rand, &rand::RAND),
    ("req", req::req, &req::REQ),
    ("rsa", convert::rsa, &convert::RSA),
    ("sha224", signing::dgst, &signing::DGST),
    ("sha256", signing::dgst, &signing::DGST),
    ("sha384", signing::dgst, &signing::DGST),
    ("sha512", signing::dgst, &signing::DGST),
    ("verify", verify::verify, &verify::VERIFY),
    ("version", version::version, &version::VERSION),
    ("x509", x509::x509, &x509::X509),
];

fn find_command(name: &str) -> Option<(CommandFn, &'static OptionSpec)> {
    let (_, run, spec) = COMMANDS.iter().find(|(command, ..)| *command == name)?;
    Some((*run, spec))
}

/// Commands that the real OpenSSL has but the simulator doesn't.
const UNSUPPORTED_COMMANDS: &str = "\
    aes-128-cbc aes-256-cbc asn1parse ca ciphers cms crl crl2pkcs7 des3 dh dhparam dsa dsaparam ec \
    errstr gendh gendsa md4 mdc2 nseq ocsp passwd pkcs12 pkcs7 pkcs8 pkeyparam prime \
    ripemd160 rmd160 rsautl s_client s_server s_time sess_id sha sha1 smime speed spkac ts";

/// Commands that OpenSSL 1.0 lacks. Only those in [`COMMANDS`] are simulated.
const NEWER_COMMANDS: [&str; 8] = [
    "cmp",
    "fipsinstall",
    "info",
    "kdf",
    "list",
    "mac",
    "rehash",
    "storeutl",
];

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Openssl {
    /// The command name, such as `genrsa`, followed by its arguments.
    arguments: Vec<String>,
    progress: Progress,
}

impl Interactive for Openssl {
    fn prompts_on_stderr(&self) -> bool {
        true
    }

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

    fn reads_password(&self) -> bool {
        self.progress.waits_for == Some(Need::Line)
    }

    fn complete_argument(&self, command: PartialCommand) -> Completions {
        completion::complete(command.arguments, command.word)
    }
}

impl Run for Openssl {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => {
                // The start time seeds the command's random bytes. Advance the clock by 1 µs so
                // that two `openssl` commands on the same line don't generate the same key.
                context.world.advance(1);
                self.progress.started = context.now();
                self.arguments = arguments;
            }
            Event::Line(line) => {
                if self.is_at_passphrase_prompt() {
                    context.write_to(&Sink::Terminal, b"\n");
                }
                self.progress.replies.push(Response::Line(line));
            }
            Event::Bytes(bytes) => {
                if self.progress.input.add(&bytes, "openssl", context) == Wants::Nothing {
                    return Outcome::Exited(1);
                }
                return Outcome::Running;
            }
            Event::EndOfInput if self.progress.waits_for == Some(Need::Input) => {
                self.progress.input_has_ended = true;
            }
            Event::EndOfInput => {
                if self.is_at_passphrase_prompt() {
                    context.write_to(&Sink::Terminal, b"\n");
                }
                self.progress.replies.push(Response::Other(NoLine::End));
            }
            Event::Job(output) => self.record_job_output(output, context),
            Event::Interrupt if self.is_at_passphrase_prompt() => {
                self.progress
                    .replies
                    .push(Response::Other(NoLine::Interrupt));
            }
            Event::Interrupt => return Outcome::Exited(INTERRUPTED),
            Event::Time => {}
            Event::ChildrenExited(_) | Event::File(_) => return Outcome::Running,
        }
        self.run_command(context)
    }
}

impl Openssl {
    fn is_at_passphrase_prompt(&self) -> bool {
        matches!(self.progress.waits_for, Some(Need::Passphrase(_)))
    }

    /// Runs the command from the beginning, replaying the recorded replies and job outputs, until
    /// it exits or needs something that hasn't been recorded yet.
    fn run_command(&mut self, context: &mut ProgramContext) -> Outcome {
        if let Some(status) = help::try_print(&self.arguments, context) {
            return Outcome::Exited(status);
        }
        let Some((name, arguments)) = self.arguments.split_first() else {
            return Outcome::Exited(context.report_unsupported("openssl without a command"));
        };
        let is_v3 = context.machine().era.versions().openssl >= OpenSsl::V3;
        let exists = is_v3 || !NEWER_COMMANDS.contains(&name.as_str());
        let Some((command, _)) = find_command(name).filter(|_| exists) else {
            return Outcome::Exited(reject_command(name, context));
        };

        let replies = self.progress.replies.clone();
        let jobs = self.progress.finished_jobs.clone();
        let mut call = Call::new(
            &mut self.progress,
            &replies,
            &jobs,
            name,
            arguments,
            context,
        );
        match command(&mut call) {
            Ok(()) => {
                if ["genrsa", "pkey", "rsa"].contains(&name.as_str()) {
                    context.console.report(ToolEvent::KeyWritten);
                }
                Outcome::Exited(0)
            }
            Err(Stop::Ended(status)) => Outcome::Exited(status),
            Err(Stop::Waiting(need)) => {
                self.progress.waits_for = Some(need);
                Outcome::Running
            }
        }
    }

    /// Records the output of the pending job. During RSA key generation, this also prints progress.
    fn record_job_output(&mut self, output: JobOutput, context: &mut ProgramContext) {
        let Some(Need::Job(job)) = self.progress.waits_for.take() else {
            return;
        };
        let is_v3 = context.machine().era.versions().openssl >= OpenSsl::V3;
        let is_quiet = is_v3 && self.arguments.first().is_some_and(|name| name == "genrsa");
        let mut print_progress = |tested, found| {
            if !is_quiet {
                context.print_error(&keygen::progress_marks(tested, found, is_v3));
            }
        };

        match (job, output) {
            (Job::Search(search), JobOutput::SearchProgress { tested, next }) => {
                let found_prime = next.has_first_prime() && !search.has_first_prime();
                print_progress(tested, found_prime.then_some(search.bits));
                self.progress.search = Some(next);
            }
            (Job::Search(search), JobOutput::KeyFound { tested, key }) => {
                print_progress(tested, Some(search.bits));
                self.progress.key = Some(key);
            }
            (job, output) => self.progress.finished_jobs.push((job, output)),
        }
    }
}

/// Reports an unknown or unsupported command and returns the exit status. OpenSSL 1.0.2 exits with
/// 0 even if the command is unknown.
fn reject_command(name: &str, context: &mut ProgramContext) -> i32 {
    let is_version_3 = context.machine().era.versions().openssl >= OpenSsl::V3;
    if UNSUPPORTED_COMMANDS
        .split_ascii_whitespace()
        .any(|command| command == name)
        || (is_version_3 && NEWER_COMMANDS.contains(&name))
    {
        return context.report_unsupported(&format!("openssl {name}"));
    }

    context.reject("openssl", Reason::Usage);
    if is_version_3 {
        context.print_error_line(&format!(
            "Invalid command '{name}'; type \"help\" for a list."
        ));
        return 1;
    }
    context.print_error_line(&format!("openssl:Error: '{name}' is an invalid command."));
    0
}
