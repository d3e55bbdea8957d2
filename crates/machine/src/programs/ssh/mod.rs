//! `ssh`: logs in to the client instance from the learner's laptop.
//!
//! As in the real program, the host key prompt comes before authentication, and accepting the key
//! saves it in `known_hosts` so that the prompt doesn't appear again. The messages match OpenSSH 8
//! (`docs/reference/README.md`, "The learner's own computer").

mod options;
mod scp;

use dojo_base::{
    console::Prompt,
    event::ToolEvent,
    program::{Event, InputKind, Outcome, Waiting},
    reason::Reason,
};
use serde::{Deserialize, Serialize};

use self::options::{OptionError, Options, SSH_PORT, UnknownHost};
pub(crate) use self::scp::Scp;
use crate::{
    files::{Contents, PathStyle},
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    system::machine::{LINUX_ADDRESS, MachineId},
};

/// An `ssh` process. It keeps the result of its credential check while it waits for the user to
/// accept the host key.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Ssh {
    /// Whether the instance will accept the username and private key.
    #[serde(rename = "admitted")]
    is_authorized: bool,
    /// Whether the host key prompt is being repeated, with new wording, after an invalid answer.
    asked_again: bool,
    /// The private key file's name and mode. Set only if its permissions are too open, which makes
    /// `ssh` reject the key.
    #[serde(
        rename = "unprotected",
        default,
        skip_serializing_if = "Option::is_none"
    )]
    unprotected_key: Option<(String, u16)>,
    /// Whether to leave the accepted host key out of `known_hosts`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    forgets_host: bool,
    /// Whether to omit the warning about the accepted host key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    is_quiet: bool,
}

const EXIT_ERROR: i32 = 255;

const KNOWN_HOSTS: &str = "/home/learner/.ssh/known_hosts";

/// The instance's public host key, which was generated for the simulator.
const HOST_KEY: &str =
    "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGXij7NGQPnjCNUZKh0+Q+Q1392rPN6gjwYfnlUmaot8";
const HOST_KEY_FINGERPRINT: &str = "SHA256:TgzSvTwf0ly3JFTS599fQaWz8ivjE6RV2LFKs9XLC+k";
const HOST_KEY_PROMPT: &str =
    "Are you sure you want to continue connecting (yes/no/[fingerprint])? ";

/// The usage message from OpenSSH 8.9.
const USAGE: &str = "\
usage: ssh [-46AaCfGgKkMNnqsTtVvXxYy] [-B bind_interface]
           [-b bind_address] [-c cipher_spec] [-D [bind_address:]port]
           [-E log_file] [-e escape_char] [-F configfile] [-I pkcs11]
           [-i identity_file] [-J [user@]host[:port]] [-L address]
           [-l login_name] [-m mac_spec] [-O ctl_cmd] [-o option] [-p port]
           [-Q query_option] [-R address] [-S ctl_path] [-W host:port]
           [-w local_tun[:remote_tun]] destination [command [argument ...]]";

#[derive(Clone, Copy, PartialEq, Eq)]
enum HostKeyAnswer {
    Yes,
    No,
    /// An answer other than `yes`, `no`, or the host key's fingerprint. `ssh` prompts again.
    Invalid,
}

impl HostKeyAnswer {
    /// Parses the answer to the host key prompt. Entering the correct fingerprint counts as yes.
    fn parse(line: &str) -> Self {
        let line = line.trim();
        match line.to_ascii_lowercase().as_str() {
            "yes" => Self::Yes,
            "no" => Self::No,
            _ if line == HOST_KEY_FINGERPRINT => Self::Yes,
            _ => Self::Invalid,
        }
    }

    /// Returns the name that [`ToolEvent::PromptAnswered`] uses for this answer.
    fn name(self) -> &'static str {
        match self {
            Self::Yes => "yes",
            Self::No => "no",
            Self::Invalid => "invalid",
        }
    }
}

/// `Ok` once the user is authenticated. Until then, holds what the program does instead, which is
/// either to wait at the host key prompt or to exit.
type Handshake = Result<(), Outcome>;

impl Run for Ssh {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        if let Err(outcome) = self.authenticate(event, context) {
            return outcome;
        }
        context.log_in(MachineId::Instance);
        Outcome::Running
    }
}

impl Interactive for Ssh {
    fn waiting(&self, _view: View) -> Waiting {
        let prompt = if self.asked_again {
            "Please type 'yes', 'no' or the fingerprint: "
        } else {
            HOST_KEY_PROMPT
        };
        Waiting::Line(Prompt::answer(prompt))
    }

    fn input_kind(&self) -> Option<InputKind> {
        Some(InputKind::HostKey)
    }
}

impl Ssh {
    fn authenticate(&mut self, event: Event, context: &mut ProgramContext) -> Handshake {
        match event {
            Event::Started(arguments) => self.start(&arguments, context),
            Event::Line(line) => self.answer(HostKeyAnswer::parse(&line), context),
            Event::EndOfInput => {
                context.print("\n");
                reject_host_key(context)
            }
            Event::Interrupt => Err(Outcome::Exited(INTERRUPTED)),
            Event::Bytes(_)
            | Event::Time
            | Event::ChildrenExited(_)
            | Event::File(_)
            | Event::Job(_) => Err(Outcome::Running),
        }
    }

    fn start(&mut self, arguments: &[String], context: &mut ProgramContext) -> Handshake {
        let options = match Options::parse(arguments) {
            Ok(options) => options,
            Err(OptionError::Usage) => {
                context.print_error_line(USAGE);
                return fail(context, Reason::Usage);
            }
            Err(OptionError::Unsupported(option)) => {
                return Err(Outcome::Exited(
                    context.report_unsupported(&format!("ssh {option}")),
                ));
            }
        };
        if let Some(key) = options.key
            && context.read(key).is_err()
        {
            context.print_error_line(&format!(
                "Warning: Identity file {key} not accessible: No such file or directory."
            ));
        }
        let host = options.host;
        let port = options.port.unwrap_or(SSH_PORT);
        if host != LINUX_ADDRESS || port != SSH_PORT {
            return report_unreachable(host, port, context);
        }
        if options.has_command {
            return Err(Outcome::Exited(
                context.report_unsupported("ssh with a remote command"),
            ));
        }

        self.unprotected_key = options
            .key
            .and_then(|key| Some((key.to_owned(), unprotected_mode(key, context)?)));
        self.is_authorized =
            self.unprotected_key.is_none() && has_valid_credentials(&options, context);
        self.forgets_host = options.forgets_host;
        self.is_quiet = options.is_quiet;
        self.check_host_key(&options, context)
    }

    fn check_host_key(&self, options: &Options, context: &mut ProgramContext) -> Handshake {
        let host = options.host;
        let laptop = context.machine();
        let known_hosts = PathStyle::Linux.path(KNOWN_HOSTS);
        if !self.forgets_host && laptop.files.read(&known_hosts, &laptop.user).is_ok() {
            return self.connect(context);
        }
        match options.unknown_host.unwrap_or(UnknownHost::Ask) {
            UnknownHost::Accept => return self.accept_host_key(context),
            UnknownHost::Reject => {
                context.print_error_line(&format!(
                    "No ED25519 host key is known for {host} and you have requested strict \
                     checking."
                ));
                return reject_host_key(context);
            }
            UnknownHost::Ask if options.is_batch == Some(true) => return reject_host_key(context),
            UnknownHost::Ask => {}
        }
        context.print_error_line(&format!(
            "The authenticity of host '{host} ({host})' can't be established."
        ));
        context.print_error_line(&format!(
            "ED25519 key fingerprint is {HOST_KEY_FINGERPRINT}."
        ));
        context.print_error_line("This key is not known by any other names");
        Err(Outcome::Running)
    }

    fn answer(&mut self, answer: HostKeyAnswer, context: &mut ProgramContext) -> Handshake {
        context.console.report(ToolEvent::PromptAnswered {
            prompt: InputKind::HostKey,
            answer: answer.name(),
        });
        match answer {
            HostKeyAnswer::Yes => self.accept_host_key(context),
            HostKeyAnswer::No => reject_host_key(context),
            HostKeyAnswer::Invalid => {
                self.asked_again = true;
                Err(Outcome::Running)
            }
        }
    }

    fn accept_host_key(&self, context: &mut ProgramContext) -> Handshake {
        if !self.is_quiet {
            context.print_error_line(&format!(
                "Warning: Permanently added '{LINUX_ADDRESS}' (ED25519) to the list of known hosts."
            ));
        }
        if !self.forgets_host {
            let line = format!("{LINUX_ADDRESS} {HOST_KEY}\n");
            let now = context.now();
            let user = context.machine().user.clone();
            context
                .files_mut()
                .put(KNOWN_HOSTS, Contents::text(line), &user, 0o600, now);
        }
        self.connect(context)
    }

    /// Reports why authentication failed, if it did.
    fn connect(&self, context: &mut ProgramContext) -> Handshake {
        if self.is_authorized {
            return Ok(());
        }

        if let Some((key, mode)) = &self.unprotected_key {
            let rule = "@".repeat(59);
            context.print_error_line(&format!(
                "{rule}\n@         WARNING: UNPROTECTED PRIVATE KEY FILE!          @\n{rule}\n\
                 Permissions 0{mode:03o} for '{key}' are too open.\n\
                 It is required that your private key files are NOT accessible by others.\n\
                 This private key will be ignored.\nLoad key \"{key}\": bad permissions"
            ));
        }
        context.print_error_line("Permission denied (publickey,gssapi-keyex,gssapi-with-mic).");
        let reason = if self.unprotected_key.is_some() {
            Reason::UnprotectedKey
        } else {
            Reason::PermissionDenied
        };
        fail(context, reason)
    }
}

/// Returns the key file's mode if its permissions are too open, meaning that the current user owns
/// the file but other users can access it. Otherwise, returns `None`.
fn unprotected_mode(key: &str, context: &ProgramContext) -> Option<u16> {
    let entry = context
        .files()
        .find(&context.resolve(key), &context.user)
        .ok()?;
    (entry.owner == context.user && entry.mode & 0o077 != 0).then_some(entry.mode & 0o777)
}

/// Returns `true` if the username matches the instance's account and the `-i` file has the same
/// contents as the private key in the laptop's home directory.
fn has_valid_credentials(options: &Options, context: &ProgramContext) -> bool {
    let laptop = context.machine();
    let key_path = laptop.home.join(context.world.extension().key_file);
    let expected_key = laptop.files.read(&key_path, &laptop.user).ok();
    let offered_key = options.key.and_then(|key| context.read(key).ok());
    options.user == Some(&context.world.machine(MachineId::Instance).user)
        && offered_key.is_some()
        && offered_key == expected_key
}

fn reject_host_key(context: &mut ProgramContext) -> Handshake {
    context.print_error_line("Host key verification failed.");
    fail(context, Reason::HostKey)
}

fn report_unreachable(host: &str, port: u16, context: &mut ProgramContext) -> Handshake {
    if host.parse::<std::net::Ipv4Addr>().is_ok() {
        context.print_error_line(&format!(
            "ssh: connect to host {host} port {port}: Connection timed out"
        ));
        fail(context, Reason::TimedOut)
    } else {
        context.print_error_line(&format!(
            "ssh: Could not resolve hostname {host}: Name or service not known"
        ));
        fail(context, Reason::NoSuchHost)
    }
}

/// Reports the failed connection as an event that lessons can match, and exits.
fn fail(context: &mut ProgramContext, reason: Reason) -> Handshake {
    context
        .console
        .report(ToolEvent::failed("ssh", "ssh", reason));
    Err(Outcome::Exited(EXIT_ERROR))
}
