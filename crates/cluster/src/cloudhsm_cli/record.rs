//! The record that describes a command to the parser, the tool, and runbook rehearsal.

use std::{fmt, sync::LazyLock};

use dojo_base::arguments::CommandSpec;
use serde::{Deserialize, Deserializer, Serialize, Serializer, de};

use super::{
    CloudhsmCli, Context,
    replay::{Replay, Stop},
    request::Request,
    table::COMMANDS,
};

/// A CloudHSM CLI command, or a group of them such as `user`.
///
/// Referring to a record at run time links the handlers into the caller's chunk of the web app.
/// Code that loads before CloudHSM CLI must use [`ROOT`](super::table::ROOT) instead.
pub struct CliCommand {
    /// The name in saved labs, which must never change. It's empty if there's nothing to run.
    pub(super) id: &'static str,
    /// The name, help, and options, and any subcommands that only choose an algorithm or mechanism.
    pub(super) spec: CommandSpec,
    /// The subcommands that have records of their own. Set them with `with_subcommands!`.
    pub(super) subcommands: &'static [CliCommand],
    pub(super) run: Run,
    /// Whether the tool logs in first in single command mode
    /// (`docs/reference/cloudhsm-cli.md` §3.2).
    pub(super) needs_login: bool,
    /// Whether an admin can select a key. Otherwise, that takes a crypto user.
    pub(super) allows_admins: bool,
    pub(super) password: Option<Password>,
    /// What later releases added to the command: a word of its name, an option's allowed value, or
    /// an option with its dashes.
    pub(super) newer_than_5_15: &'static [&'static str],
    /// Why the command can't be undone on a real cluster.
    pub irreversible: Option<&'static str>,
    /// What later commands may depend on. A group's value covers all of its subcommands.
    pub affects: Option<Affects>,
}

/// Runs a command and returns the JSON to print.
pub(super) type Handler =
    fn(&mut CloudhsmCli, &Request, &mut Replay, &mut Context) -> Result<String, Stop>;

#[derive(Clone, Copy)]
pub(super) enum Run {
    /// The record is a group, or a real command that isn't simulated.
    Nothing,
    Quit,
    Handler(Handler),
}

/// How a command gets its password.
#[derive(Clone, Copy)]
pub(super) struct Password {
    /// The option's name. Its value is masked in any command, and saved only as a digest.
    pub option: &'static str,
    /// How many times to prompt if the option is absent, counting the confirmation.
    pub prompts: usize,
}

/// The part of a cluster that a command changes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Affects {
    /// The cluster's state, and the first admin's password.
    Activation,
    /// The password of the user in `--username`, who may be new.
    Password,
    /// Anything else about the user in `--username`.
    User,
    /// Which clients can connect.
    Clients,
    /// Quorum keys, tokens, or values.
    Quorum,
    /// A key that the command creates.
    NewKey,
    /// An existing key.
    Key,
}

impl CliCommand {
    /// Returns every record with its full name, such as `user create`, in the order of the help.
    pub fn all() -> &'static [(String, &'static Self)] {
        fn descendants(prefix: &str, parent: &CliCommand) -> Vec<(String, &'static CliCommand)> {
            let mut all = Vec::new();
            for command in parent.subcommands {
                let name = format!("{prefix}{}", command.spec.name);
                let nested = descendants(&format!("{name} "), command);
                all.push((name, command));
                all.extend(nested);
            }
            all
        }
        static ALL: LazyLock<Vec<(String, &CliCommand)>> =
            LazyLock::new(|| descendants("", &COMMANDS));
        &ALL
    }

    /// Splits a name such as `key wrap aes-gcm` into its record and trailing algorithm or mechanism
    /// (empty if there's none). Returns `None` if the command isn't simulated.
    pub(super) fn find(name: &str) -> Option<(&'static Self, &str)> {
        let exact = |name| Self::all().iter().find(|(other, _)| other == name);
        let ((_, command), mechanism) = exact(name).zip(Some("")).or_else(|| {
            let (parent, mechanism) = name.rsplit_once(' ')?;
            exact(parent).zip(Some(mechanism))
        })?;
        command.is_simulated().then_some((command, mechanism))
    }

    /// Returns a simulated command's full name, without any algorithm or mechanism.
    pub fn name(&self) -> &'static str {
        let found = Self::all().iter().find(|(_, other)| *other == self);
        found.map_or("", |(name, _)| name)
    }

    /// Returns `false` for a group, and for a real command that HSM Dojo only recognizes.
    pub const fn is_simulated(&self) -> bool {
        !matches!(self.run, Run::Nothing)
    }

    /// Returns `true` if any subcommands have records of their own.
    pub const fn has_subcommands(&self) -> bool {
        !self.subcommands.is_empty()
    }

    /// Copies as many of the password options here and below as fit into `options`, beginning at
    /// index `next`. Returns the index after the last one, whether or not it fit.
    pub(super) const fn password_options(
        &self,
        options: &mut [&'static str],
        mut next: usize,
    ) -> usize {
        if let Some(password) = self.password {
            if next < options.len() {
                options[next] = password.option;
            }
            next += 1;
        }
        let mut rest = self.subcommands;
        while let [command, others @ ..] = rest {
            next = command.password_options(options, next);
            rest = others;
        }
        next
    }
}

/// Returns the defaults for a simulated command, which needs a login and takes no password.
pub(super) const fn command(id: &'static str, handler: Handler) -> CliCommand {
    CliCommand {
        id,
        run: Run::Handler(handler),
        ..spec_only(CommandSpec::PLAIN)
    }
}

/// Defines a group, or a real command that isn't simulated.
pub(super) const fn spec_only(spec: CommandSpec) -> CliCommand {
    CliCommand {
        id: "",
        spec,
        subcommands: &[],
        run: Run::Nothing,
        needs_login: true,
        allows_admins: false,
        password: None,
        newer_than_5_15: &[],
        irreversible: None,
        affects: None,
    }
}

/// Nests records under `$parent`, and their specs under its spec.
macro_rules! with_subcommands {
    ($parent:expr, [$($command:expr),+ $(,)?]) => {
        CliCommand {
            spec: CommandSpec {
                subcommands: const { &[$($command.spec),+] },
                ..$parent.spec
            },
            subcommands: const { &[$($command),+] },
            ..$parent
        }
    };
}
pub(super) use with_subcommands;

impl PartialEq for CliCommand {
    fn eq(&self, other: &Self) -> bool {
        (self.id, self.spec.name) == (other.id, other.spec.name)
    }
}

impl fmt::Debug for CliCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.id)
    }
}

impl Serialize for CliCommand {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.id)
    }
}

impl<'de> Deserialize<'de> for &'static CliCommand {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let id = String::deserialize(deserializer)?;
        let mut commands = CliCommand::all().iter().map(|(_, command)| *command);
        commands
            .find(|command| command.is_simulated() && command.id == id)
            .ok_or_else(|| de::Error::custom("unknown CloudHSM CLI command"))
    }
}

#[cfg(test)]
mod tests {
    use dojo_base::saved;

    use super::*;

    /// The names that released versions save, in the order of the help. New commands needn't be here.
    const SAVED_NAMES: &str = "\
        activate: cluster activate
        hsm-info: cluster hsm-info
        register-anchor: cluster mtls register-trust-anchor
        deregister-anchor: cluster mtls deregister-trust-anchor
        list-anchors: cluster mtls list-trust-anchors
        get-enforcement: cluster mtls get-enforcement
        set-enforcement: cluster mtls set-enforcement
        login: login
        login-with-factor: login mfa-token-sign
        logout: logout
        generate-token: quorum token-sign generate
        list-tokens: quorum token-sign list
        list-quorum-values: quorum token-sign list-quorum-values
        set-quorum-value: quorum token-sign set-quorum-value
        list-timeouts: quorum token-sign list-timeouts
        delete-tokens: quorum token-sign delete
        list-users: user list
        create-user: user create
        change-password: user change-password
        delete-user: user delete
        change-factor: user change-mfa token-sign
        register-key: user change-quorum token-sign register
        replicate-user: user replicate
        list-keys: key list
        generate-secret: key generate-symmetric
        generate-pair: key generate-asymmetric-pair
        delete-key: key delete
        share-key: key share
        unshare-key: key unshare
        set-attribute: key set-attribute
        generate-file: key generate-file
        import-key: key import
        wrap: key wrap
        unwrap: key unwrap
        replicate-key: key replicate
        sign: crypto sign
        verify: crypto verify
        quit: quit";

    #[test]
    fn released_commands_keep_their_saved_names_and_order() {
        let released: Vec<_> = SAVED_NAMES.lines().map(str::trim).collect();
        let current: Vec<_> = CliCommand::all()
            .iter()
            .map(|(name, command)| format!("{}: {name}", command.id))
            .filter(|line| released.contains(&line.as_str()))
            .collect();
        assert_eq!(current, released);
    }

    #[test]
    fn only_a_simulated_command_loads_and_it_loads_as_itself() {
        for (name, command) in CliCommand::all() {
            let text = saved::write(command);
            assert_eq!(text, format!("{:?}", command.id));
            let loaded = saved::read::<&CliCommand>(&text).ok();
            let expected = command.is_simulated().then_some(name.as_str());
            assert_eq!(loaded.map(CliCommand::name), expected);
        }
    }

    #[test]
    fn every_password_option_is_declared() {
        for (name, command) in CliCommand::all() {
            let options = command.spec.options.iter().map(|option| option.name);
            for option in options.filter(|option| option.contains("password")) {
                assert_eq!(command.password.map(|it| it.option), Some(option), "{name}");
            }
        }
    }
}
