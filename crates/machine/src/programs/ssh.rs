//! `ssh`: the way from the learner's own computer to the client instance.
//!
//! The host-key question comes once and before any key is tried, as with the real program; the answer is kept in
//! `known_hosts`. Source: `docs/reference/README.md`, "The learner's own computer"; wording of OpenSSH 8.

use dojo_base::{
    console::Prompt,
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
};
use serde::{Deserialize, Serialize};

use crate::{
    files::{Contents, PathStyle},
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    system::machine::{LINUX_ADDRESS, MachineId},
};

/// `ssh`, while it asks whether to trust the host key.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ssh {
    /// The key and the user are those of the instance.
    admitted: bool,
    asked_again: bool,
    /// The key file that others may use, as it was typed, with its mode.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unprotected: Option<(String, u16)>,
}

/// Exit status of a connection that failed.
const FAILED: i32 = 255;

const KNOWN_HOSTS: &str = "/home/learner/.ssh/known_hosts";
/// A host key made for this lab, and its fingerprint.
const HOST_KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGXij7NGQPnjCNUZKh0+Q+Q1392rPN6gjwYfnlUmaot8";
const FINGERPRINT: &str = "SHA256:TgzSvTwf0ly3JFTS599fQaWz8ivjE6RV2LFKs9XLC+k";
const QUESTION: &str = "Are you sure you want to continue connecting (yes/no/[fingerprint])? ";
/// What OpenSSH 8.9 prints for a command line it does not understand.
const USAGE: &str = "\
usage: ssh [-46AaCfGgKkMNnqsTtVvXxYy] [-B bind_interface]
           [-b bind_address] [-c cipher_spec] [-D [bind_address:]port]
           [-E log_file] [-e escape_char] [-F configfile] [-I pkcs11]
           [-i identity_file] [-J [user@]host[:port]] [-L address]
           [-l login_name] [-m mac_spec] [-O ctl_cmd] [-o option] [-p port]
           [-Q query_option] [-R address] [-S ctl_path] [-W host:port]
           [-w local_tun[:remote_tun]] destination [command [argument ...]]";

/// What the command line asks for.
struct Options<'a> {
    user: Option<&'a str>,
    host: &'a str,
    key: Option<&'a str>,
}

impl<'a> Options<'a> {
    /// Parses the arguments; `None` where `ssh` prints its usage.
    fn parse(arguments: &'a [String]) -> Option<Self> {
        let (mut user, mut host, mut key) = (None, None, None);
        let mut arguments = arguments.iter().map(String::as_str);
        while let Some(argument) = arguments.next() {
            match argument {
                "-i" => key = Some(arguments.next()?),
                "-l" => user = Some(arguments.next()?),
                "-p" => _ = arguments.next()?,
                "-v" | "-4" => {}
                option if option.starts_with('-') => return None,
                destination if host.is_none() => match destination.rsplit_once('@') {
                    Some((name, address)) => (user, host) = (Some(name), Some(address)),
                    None => host = Some(destination),
                },
                _ => return None,
            }
        }
        host.map(|host| Self { user, host, key })
    }
}

/// An answer to the host-key question.
#[derive(Clone, Copy, PartialEq, Eq)]
enum HostKeyAnswer {
    Yes,
    No,
    /// It is not understood, and `ssh` asks again.
    Invalid,
}

impl HostKeyAnswer {
    /// Parses a line. The fingerprint itself means yes.
    fn parse(line: &str) -> Self {
        let line = line.trim();
        match line.to_ascii_lowercase().as_str() {
            "yes" => Self::Yes,
            "no" => Self::No,
            _ if line == FINGERPRINT => Self::Yes,
            _ => Self::Invalid,
        }
    }

    /// Returns the word for events.
    fn word(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::No => "no",
            Self::Invalid => "invalid",
        }
    }
}

impl Run for Ssh {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => self.start(&arguments, context),
            Event::Line(line) => self.answer(HostKeyAnswer::parse(&line), context),
            Event::EndOfInput => {
                context.print("\n");
                distrust(context)
            }
            Event::Interrupt => Outcome::Ended(INTERRUPTED),
            Event::Bytes(_)
            | Event::Time
            | Event::ProgramsEnded(_)
            | Event::File(_)
            | Event::Job(_) => Outcome::Running,
        }
    }
}

impl Interactive for Ssh {
    fn waiting(&self, _view: View) -> Waiting {
        let question = if self.asked_again {
            "Please type 'yes', 'no' or the fingerprint: "
        } else {
            QUESTION
        };
        Waiting::Line(Prompt::answer(question))
    }

    fn input_kind(&self) -> Option<InputKind> {
        Some(InputKind::HostKey)
    }
}

impl Ssh {
    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Outcome {
        let Some(options) = Options::parse(arguments) else {
            context.error_line(USAGE);
            return refused(context, "usage");
        };
        if let Some(key) = options.key
            && context.read(key).is_err()
        {
            context.error_line(&format!(
                "Warning: Identity file {key} not accessible: No such file or directory."
            ));
        }
        let host = options.host;
        if host != LINUX_ADDRESS {
            return unreachable(host, context);
        }
        self.unprotected = options
            .key
            .and_then(|key| Some((key.to_owned(), open_mode(key, context)?)));
        self.admitted = self.unprotected.is_none() && is_admitted(&options, context);
        let laptop = context.machine();
        if laptop
            .files
            .read(&PathStyle::Linux.path(KNOWN_HOSTS), &laptop.user)
            .is_ok()
        {
            return self.connect(context);
        }
        context.error_line(&format!(
            "The authenticity of host '{host} ({host})' can't be established."
        ));
        context.error_line(&format!("ED25519 key fingerprint is {FINGERPRINT}."));
        context.error_line("This key is not known by any other names");
        Outcome::Running
    }

    fn answer(&mut self, answer: HostKeyAnswer, context: &mut ProgramContext) -> Outcome {
        context.console.report(ToolEvent::PromptAnswered {
            prompt: InputKind::HostKey,
            answer: answer.word(),
        });
        match answer {
            HostKeyAnswer::Yes => self.trust(context),
            HostKeyAnswer::No => distrust(context),
            HostKeyAnswer::Invalid => {
                self.asked_again = true;
                Outcome::Running
            }
        }
    }

    /// Adds the host to the known ones and connects.
    fn trust(&self, context: &mut ProgramContext) -> Outcome {
        context.error_line(&format!(
            "Warning: Permanently added '{LINUX_ADDRESS}' (ED25519) to the list of known hosts."
        ));
        let line = format!("{LINUX_ADDRESS} {HOST_KEY}\n");
        let (now, user) = (context.now(), context.machine().user.clone());
        context
            .files_mut()
            .put(KNOWN_HOSTS, Contents::text(line), &user, 0o600, now);
        self.connect(context)
    }

    /// Opens the shell on the instance, or refuses somebody with another key or user.
    fn connect(&self, context: &mut ProgramContext) -> Outcome {
        if self.admitted {
            context.log_in(MachineId::Instance);
            return Outcome::Running;
        }
        if let Some((key, mode)) = &self.unprotected {
            let rule = "@".repeat(59);
            context.error_line(&format!(
                "{rule}\n@         WARNING: UNPROTECTED PRIVATE KEY FILE!          @\n{rule}\n\
                 Permissions 0{mode:03o} for '{key}' are too open.\n\
                 It is required that your private key files are NOT accessible by others.\n\
                 This private key will be ignored.\nLoad key \"{key}\": bad permissions"
            ));
        }
        context.error_line("Permission denied (publickey,gssapi-keyex,gssapi-with-mic).");
        refused(
            context,
            if self.unprotected.is_some() {
                "unprotected-key"
            } else {
                "permission-denied"
            },
        )
    }
}

/// Returns the mode of a key file that belongs to this user, if it gives others any right.
fn open_mode(key: &str, context: &ProgramContext) -> Option<u16> {
    let entry = context
        .files()
        .find(&context.resolve(key), &context.user)
        .ok()?;
    (entry.owner == context.user && entry.mode & 0o077 != 0).then_some(entry.mode & 0o777)
}

/// Returns true for the user of the instance with the key that it knows.
fn is_admitted(options: &Options, context: &ProgramContext) -> bool {
    let laptop = context.machine();
    let known = laptop
        .files
        .read(
            &laptop.home.join(context.world.extension().key_file),
            &laptop.user,
        )
        .ok();
    let given = options.key.and_then(|key| context.read(key).ok());
    options.user == Some(&context.world.machine(MachineId::Instance).user)
        && given.is_some()
        && given == known
}

fn distrust(context: &mut ProgramContext) -> Outcome {
    context.error_line("Host key verification failed.");
    refused(context, "host-key")
}

fn unreachable(host: &str, context: &mut ProgramContext) -> Outcome {
    if host.parse::<std::net::Ipv4Addr>().is_ok() {
        context.error_line(&format!(
            "ssh: connect to host {host} port 22: Connection timed out"
        ));
        refused(context, "timed-out")
    } else {
        context.error_line(&format!(
            "ssh: Could not resolve hostname {host}: Name or service not known"
        ));
        refused(context, "no-such-host")
    }
}

/// Reports why no connection came about, and ends.
fn refused(context: &mut ProgramContext, reason: &'static str) -> Outcome {
    context
        .console
        .report(ToolEvent::refused("ssh", "ssh", reason));
    Outcome::Ended(FAILED)
}
