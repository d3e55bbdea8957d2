//! Parses `ssh`'s command line.

/// The only port that the instance's security group opens to the laptop.
pub(super) const SSH_PORT: u16 = 22;

/// OpenSSH's options that take no value.
const FLAGS: &str = "46AaCfGgKkMNnqsTtVvXxYy";

/// The flags that are accepted but change nothing in the lab.
const IGNORED_FLAGS: &str = "4AaCktvx";

/// OpenSSH's options that take a value.
const VALUE_OPTIONS: &str = "BbcDEeFIiJLlmOopQRSWw";

/// Why a command line can't be run.
pub(super) enum OptionError {
    /// The real `ssh` rejects it too.
    Usage,
    /// Holds an option that isn't simulated, such as `-L`.
    Unsupported(String),
}

/// What to do about a host key that isn't in `known_hosts` (`StrictHostKeyChecking`).
#[derive(Clone, Copy)]
pub(super) enum UnknownHost {
    Ask,
    Accept,
    Reject,
}

/// A parsed command line. As in OpenSSH, the first value of a repeated setting wins.
#[derive(Default)]
pub(super) struct Options<'a> {
    pub user: Option<&'a str>,
    pub host: &'a str,
    pub port: Option<u16>,
    /// The path of the private key file. If there are several, this is the last one.
    pub key: Option<&'a str>,
    pub unknown_host: Option<UnknownHost>,
    /// Whether to fail instead of prompting (`BatchMode`).
    pub is_batch: Option<bool>,
    /// Whether `UserKnownHostsFile` is `/dev/null`.
    pub forgets_host: bool,
    /// Whether `LogLevel` is `ERROR`.
    pub is_quiet: bool,
    /// Whether a command follows the destination.
    pub has_command: bool,
}

impl<'a> Options<'a> {
    pub(super) fn parse(arguments: &'a [String]) -> Result<Self, OptionError> {
        let mut options = Self::default();
        let mut accepts_options = true;
        let mut arguments = arguments.iter().map(String::as_str);
        while let Some(argument) = arguments.next() {
            match argument.strip_prefix('-').filter(|_| accepts_options) {
                Some("-") => accepts_options = false,
                Some(letters) => options.read_letters(letters, &mut arguments)?,
                None if options.host.is_empty() => options.set_destination(argument)?,
                None => {
                    options.has_command = true;
                    break;
                }
            }
        }
        if options.host.is_empty() {
            return Err(OptionError::Usage);
        }
        Ok(options)
    }

    fn set_destination(&mut self, destination: &'a str) -> Result<(), OptionError> {
        if destination.starts_with("ssh://") {
            return Err(OptionError::Unsupported("with a URL".to_owned()));
        }
        match destination.rsplit_once('@') {
            Some(("", _) | (_, "")) => return Err(OptionError::Usage),
            Some((user, host)) => {
                self.user.get_or_insert(user);
                self.host = host;
            }
            None => self.host = destination,
        }
        Ok(())
    }

    /// Reads a group of short options, such as `-tt` or `-p22`, without its hyphen.
    fn read_letters(
        &mut self,
        letters: &'a str,
        arguments: &mut impl Iterator<Item = &'a str>,
    ) -> Result<(), OptionError> {
        let mut rest = letters
            .trim_start_matches(|letter| IGNORED_FLAGS.contains(letter))
            .chars();
        let Some(letter) = rest.next() else {
            return Ok(());
        };
        if FLAGS.contains(letter) {
            return Err(OptionError::Unsupported(format!("-{letter}")));
        }
        if !VALUE_OPTIONS.contains(letter) {
            return Err(OptionError::Usage);
        }

        let value = match rest.as_str() {
            "" => arguments.next().ok_or(OptionError::Usage)?,
            attached => attached,
        };
        let setting = match letter {
            'i' => Some(("IdentityFile", value)),
            'l' => Some(("User", value)),
            'p' => Some(("Port", value)),
            'o' => value
                .split_once(['=', ' '])
                .map(|(name, value)| (name, value.trim_start_matches(['=', ' ']))),
            _ => return Err(OptionError::Unsupported(format!("-{letter}"))),
        };
        setting
            .and_then(|(name, value)| self.set(name, value))
            .ok_or_else(|| OptionError::Unsupported(format!("-{letter} {value}")))
    }

    /// Applies an `ssh_config` setting. Returns `None` if its name or value isn't simulated.
    fn set(&mut self, name: &str, value: &'a str) -> Option<()> {
        match (&*name.to_ascii_lowercase(), &*value.to_ascii_lowercase()) {
            ("identityfile", _) => self.key = Some(value),
            ("user", _) => self.user = self.user.or(Some(value)),
            ("port", _) => self.port = self.port.or(Some(value.parse().ok()?)),
            ("stricthostkeychecking", choice) => {
                self.unknown_host.get_or_insert(match choice {
                    "ask" => UnknownHost::Ask,
                    "no" | "off" | "false" | "accept-new" => UnknownHost::Accept,
                    "yes" | "true" => UnknownHost::Reject,
                    _ => return None,
                });
            }
            ("batchmode", choice @ ("yes" | "no")) => {
                self.is_batch.get_or_insert(choice == "yes");
            }
            ("userknownhostsfile", "/dev/null") => self.forgets_host = true,
            ("loglevel", "error") => self.is_quiet = true,
            // The remaining settings make no difference to a connection in the lab.
            (
                "connectionattempts"
                | "connecttimeout"
                | "serveralivecountmax"
                | "serveraliveinterval",
                number,
            ) if number.parse::<u32>().is_ok() => {}
            (
                "checkhostip"
                | "compression"
                | "forwardagent"
                | "identitiesonly"
                | "passwordauthentication"
                | "tcpkeepalive",
                "yes" | "no",
            )
            | ("preferredauthentications", "publickey")
            | ("pubkeyauthentication", "yes") => {}
            _ => return None,
        }
        Some(())
    }
}
