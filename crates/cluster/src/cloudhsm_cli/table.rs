//! The commands of the tool and their options (`docs/reference/cloudhsm-cli.md` 6).

use dojo_base::arguments::{CommandSpec, Opt, Value};

use super::{help, request::Action};
use crate::inferred;

/// The commands at the prompt of interactive mode.
pub static ROOT: CommandSpec = CommandSpec { commands: &[CLUSTER, LOGIN, LOGOUT, QUORUM, USER, KEY, QUIT], ..TOOL };

/// The commands in a shell.
pub static PROGRAM: CommandSpec =
    CommandSpec { commands: &[INTERACTIVE, CLUSTER, LOGIN, LOGOUT, QUORUM, USER, KEY], ..TOOL };

/// The commands that HSM Dojo has. The others are only in the table.
fn simulated() -> impl Iterator<Item = &'static str> {
    Action::ALL.iter().map(|(_, command)| *command).chain(["help", "interactive"])
}

/// Returns true if HSM Dojo has the command that these words lead to.
pub fn is_simulated(path: &[&CommandSpec]) -> bool {
    simulated().any(|command| command == words(path))
}

/// Returns true if these words lead to a command that HSM Dojo has, or on the way to one.
pub(super) fn leads_to_simulated(path: &[&CommandSpec]) -> bool {
    let words = words(path);
    let is_start =
        |command: &&str| command.strip_prefix(&words).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '));
    simulated().any(|command| is_start(&command))
}

fn words(path: &[&CommandSpec]) -> String {
    path.iter().map(|command| command.name).collect::<Vec<_>>().join(" ")
}

const TOOL: CommandSpec = CommandSpec { name: "cloudhsm-cli", version: "5.8.0", ..CommandSpec::PLAIN };

const INTERACTIVE: CommandSpec = plain("interactive", inferred::ABOUT_INTERACTIVE);

const CLUSTER: CommandSpec = CommandSpec {
    commands: &[
        CommandSpec { options: &[PASSWORD], ..published("activate", help::CLUSTER_ACTIVATE) },
        plain("hsm-info", "List info about each HSM in the cluster"),
    ],
    ..plain("cluster", inferred::ABOUT_CLUSTER)
};

const LOGIN: CommandSpec = CommandSpec {
    options: &[USERNAME, ROLE, PASSWORD, option("config", "CONFIG")],
    commands: &[CommandSpec {
        options: &[required("token", "TOKEN")],
        ..published("mfa-token-sign", help::LOGIN_MFA_TOKEN_SIGN)
    }],
    ..published("login", help::LOGIN)
};

const LOGOUT: CommandSpec = published("logout", help::LOGOUT);

const USER: CommandSpec = CommandSpec {
    commands: &[
        published("list", help::USER_LIST),
        CommandSpec { options: &[USERNAME, ROLE, PASSWORD, APPROVAL], ..published("create", help::USER_CREATE) },
        CommandSpec {
            options: &[
                USERNAME,
                ROLE,
                PASSWORD,
                APPROVAL,
                option("deregister-mfa", "DEREGISTER-MFA"),
                option("deregister-quorum", "DEREGISTER-QUORUM"),
            ],
            ..published("change-password", help::USER_CHANGE_PASSWORD)
        },
        CommandSpec { options: &[USERNAME, ROLE, APPROVAL], ..published("delete", help::USER_DELETE) },
        CHANGE_MFA,
        CHANGE_QUORUM,
        CommandSpec {
            options: &[
                USERNAME,
                ROLE,
                option(CLUSTER_IDS[0], "SOURCE_CLUSTER_ID"),
                option(CLUSTER_IDS[1], "DESTINATION_CLUSTER_ID"),
            ],
            ..published("replicate", help::USER_REPLICATE)
        },
    ],
    ..plain("user", inferred::ABOUT_USER)
};

const CHANGE_MFA: CommandSpec = CommandSpec {
    commands: &[CommandSpec {
        options: &[
            USERNAME,
            ROLE,
            option("change-password", "CHANGE_PASSWORD"),
            Opt { either: true, ..option("token", "TOKEN") },
            APPROVAL,
            Opt { either: true, ..flag("deregister") },
            flag("change-quorum"),
        ],
        ..published("token-sign", help::USER_CHANGE_MFA_TOKEN_SIGN)
    }],
    ..published("change-mfa", help::USER_CHANGE_MFA)
};

const CHANGE_QUORUM: CommandSpec = CommandSpec {
    commands: &[CommandSpec {
        commands: &[CommandSpec {
            options: &[required("public-key", "PUBLIC_KEY"), required("signed-token", "SIGNED_TOKEN")],
            ..published("register", help::USER_CHANGE_QUORUM_REGISTER)
        }],
        ..plain("token-sign", inferred::ABOUT_CHANGE_QUORUM_TOKEN_SIGN)
    }],
    ..plain("change-quorum", inferred::ABOUT_CHANGE_QUORUM)
};

const QUORUM: CommandSpec = CommandSpec {
    commands: &[CommandSpec {
        commands: &[
            CommandSpec {
                options: &[
                    Opt { possible: &["user", "quorum", "registration"], ..required("service", "SERVICE") },
                    required("token", "TOKEN"),
                ],
                ..published("generate", help::QUORUM_GENERATE)
            },
            published("list", help::QUORUM_LIST),
            published("list-quorum-values", help::QUORUM_LIST_VALUES),
            CommandSpec {
                options: &[
                    Opt { possible: &["user", "quorum"], ..required("service", "SERVICE") },
                    required("value", "VALUE"),
                    APPROVAL,
                ],
                ..published("set-quorum-value", help::QUORUM_SET_VALUE)
            },
            published("list-timeouts", help::QUORUM_LIST_TIMEOUTS),
            CommandSpec {
                options: &[
                    Opt { either: true, ..option("generated", "GENERATED") },
                    Opt { either: true, ..option("approved", "APPROVED") },
                ],
                ..published("set-timeout", help::QUORUM_SET_TIMEOUT)
            },
            CommandSpec {
                options: &[Opt { possible: &["user", "all"], ..required("scope", "SCOPE") }],
                ..published("delete", help::QUORUM_DELETE)
            },
        ],
        ..plain("token-sign", inferred::ABOUT_QUORUM_TOKEN_SIGN)
    }],
    ..plain("quorum", inferred::ABOUT_QUORUM)
};

/// The reference has the names of some of its subcommands, but not their options.
const KEY: CommandSpec = CommandSpec { accepts_any_words: true, ..plain("key", inferred::ABOUT_KEY) };

const QUIT: CommandSpec = plain("quit", inferred::ABOUT_QUIT);

/// The options of `user replicate` that name clusters. The real tool needs both. Here a notice says so, which also
/// names the one cluster of the lab.
pub(super) const CLUSTER_IDS: [&str; 2] = ["source-cluster-id", "destination-cluster-id"];

const USERNAME: Opt = required("username", "USERNAME");
const ROLE: Opt = Opt { possible: &["crypto-user", "admin"], ..required("role", "ROLE") };
const PASSWORD: Opt = option("password", "PASSWORD");
const APPROVAL: Opt = option("approval", "APPROVAL");

const fn plain(name: &'static str, about: &'static str) -> CommandSpec {
    CommandSpec { name, about, ..CommandSpec::PLAIN }
}

/// Returns a command whose help is published. Its first line says what the command does.
const fn published(name: &'static str, help: &'static str) -> CommandSpec {
    let mut end = 0;
    while help.as_bytes()[end] != b'\n' {
        end += 1;
    }
    CommandSpec { help: Some(help), ..plain(name, help.split_at(end).0) }
}

const fn flag(name: &'static str) -> Opt {
    Opt { name, ..Opt::PLAIN }
}

const fn option(name: &'static str, value: &'static str) -> Opt {
    Opt { value: Value::One(value), ..flag(name) }
}

const fn required(name: &'static str, value: &'static str) -> Opt {
    Opt { required: true, ..option(name, value) }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks each command below one, and counts those that HSM Dojo has.
    fn check(path: &[&'static CommandSpec], options: &[&str]) -> usize {
        let command = path[path.len() - 1];
        let names: Vec<&str> =
            options.iter().copied().chain(command.options.iter().map(|option| option.name)).collect();
        for (index, name) in names.iter().enumerate() {
            assert!(!names[..index].contains(name), "--{name} has two meanings in one line");
        }
        let either = command.options.iter().filter(|option| option.either).count();
        assert!([0, 2].contains(&either), "{}: errors name two options", command.name);
        let below = command.commands.iter().map(|sub| check(&[path, &[sub]].concat(), &names));
        usize::from(is_simulated(&path[1..])) + below.sum::<usize>()
    }

    #[test]
    fn the_commands_that_hsm_dojo_has_are_in_the_tables() {
        // `help` is in no table, and each of the two has a command of its own.
        assert_eq!(check(&[&ROOT], &[]), simulated().count() - 2);
        assert_eq!(check(&[&PROGRAM], &[]), simulated().count() - 2);
    }
}
