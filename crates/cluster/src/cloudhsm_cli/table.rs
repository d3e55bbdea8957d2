//! The definitions of CloudHSM CLI's commands and options, which drive parsing, help, and
//! completion (`docs/reference/cloudhsm-cli.md` §6).

use dojo_base::arguments::{CommandSpec, HelpLayout, Opt, Value};

use super::{
    help,
    keys::{
        attributes,
        table::{CRYPTO, KEY, TOKEN_FILTER},
    },
    request::Action,
};
use crate::inferred;

/// The commands available at the interactive prompt.
pub static ROOT: CommandSpec = CommandSpec {
    subcommands: &[CLUSTER, LOGIN, LOGOUT, QUORUM, USER, KEY, CRYPTO, QUIT],
    ..TOOL
};

/// The commands available as arguments to `cloudhsm-cli` in a shell.
pub static PROGRAM: CommandSpec = CommandSpec {
    subcommands: &[
        INTERACTIVE,
        CLUSTER,
        LOGIN,
        LOGOUT,
        QUORUM,
        USER,
        KEY,
        CRYPTO,
    ],
    ..TOOL
};

/// Returns `true` if `path` is a complete command that HSM Dojo simulates. `path` has one element
/// per word, such as `user` followed by `create`.
pub fn is_simulated(path: &[&CommandSpec]) -> bool {
    let Some(last) = path.last().filter(|last| !last.is_group()) else {
        return false;
    };
    let name = full_name(path);
    if ["help", "interactive"].contains(&name.as_str()) {
        return true;
    }
    !last.is_help() && Action::find(&name).is_some()
}

/// Returns `true` if the command at `path`, or any command nested under it, is simulated.
pub(super) fn leads_to_simulated(path: &[&CommandSpec]) -> bool {
    let mut subcommands = path.last().into_iter().flat_map(|last| last.subcommands);
    is_simulated(path) || subcommands.any(|sub| leads_to_simulated(&[path, &[sub]].concat()))
}

fn full_name(path: &[&CommandSpec]) -> String {
    path.iter()
        .map(|command| command.name)
        .collect::<Vec<_>>()
        .join(" ")
}

const TOOL: CommandSpec = CommandSpec {
    name: "cloudhsm-cli",
    version: "5.8.0",
    ..CommandSpec::PLAIN
};

const INTERACTIVE: CommandSpec = plain("interactive", inferred::ABOUT_INTERACTIVE);

const CLUSTER: CommandSpec = CommandSpec {
    subcommands: &[
        CommandSpec {
            options: &[PASSWORD],
            ..published("activate", help::CLUSTER_ACTIVATE)
        },
        plain("hsm-info", "List info about each HSM in the cluster"),
        MTLS,
    ],
    ..plain("cluster", inferred::ABOUT_CLUSTER)
};

/// The `cluster mtls` commands (`docs/reference/cloudhsm-cli-keys.md` §6).
const MTLS: CommandSpec = CommandSpec {
    subcommands: &[
        with_usage(
            "cluster mtls register-trust-anchor [OPTIONS] --path [<PATH>...]",
            subcommand(
                "register-trust-anchor",
                "Register a trust anchor for mtls",
                &[
                    CLUSTER_ID,
                    with_help(
                        required("path", "PATH"),
                        "Filepath of the trust anchor to register",
                    ),
                    APPROVAL,
                ],
            ),
        ),
        CommandSpec {
            options: &[
                Opt {
                    validator: Some(|text| attributes::parse_reference(text).map(drop)),
                    ..required("certificate-reference", "CERTIFICATE_REFERENCE")
                },
                CLUSTER_ID,
                APPROVAL,
            ],
            ..published("deregister-trust-anchor", help::MTLS_DEREGISTER)
        },
        subcommand(
            "list-trust-anchors",
            "List all trust anchors for mtls",
            &[CLUSTER_ID],
        ),
        subcommand(
            "get-enforcement",
            "Get the status of mtls enforcement in the cluster",
            &[CLUSTER_ID],
        ),
        with_usage(
            "cluster mtls set-enforcement [OPTIONS] --level [<LEVEL>...]",
            subcommand(
                "set-enforcement",
                "Set mtls enforcement policy in the cluster",
                &[
                    CLUSTER_ID,
                    Opt {
                        possible_values: &["none", "cluster"],
                        ..with_help(
                            required("level", "LEVEL"),
                            "Level to be set for mtls in the cluster",
                        )
                    },
                    APPROVAL,
                ],
            ),
        ),
    ],
    ..plain("mtls", inferred::ABOUT_MTLS)
};

const LOGIN: CommandSpec = CommandSpec {
    options: &[USERNAME, ROLE, PASSWORD, option("config", "CONFIG")],
    subcommands: &[CommandSpec {
        options: &[required("token", "TOKEN")],
        ..published("mfa-token-sign", help::LOGIN_MFA_TOKEN_SIGN)
    }],
    ..published("login", help::LOGIN)
};

const LOGOUT: CommandSpec = published("logout", help::LOGOUT);

const USER: CommandSpec = CommandSpec {
    subcommands: &[
        published("list", help::USER_LIST),
        CommandSpec {
            options: &[USERNAME, ROLE, PASSWORD, APPROVAL],
            ..published("create", help::USER_CREATE)
        },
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
        CommandSpec {
            options: &[USERNAME, ROLE, APPROVAL],
            ..published("delete", help::USER_DELETE)
        },
        CHANGE_MFA,
        CHANGE_QUORUM,
        CommandSpec {
            options: &[
                USERNAME,
                ROLE,
                required(SOURCE_CLUSTER_ID, "SOURCE_CLUSTER_ID"),
                required(DESTINATION_CLUSTER_ID, "DESTINATION_CLUSTER_ID"),
            ],
            ..published("replicate", help::USER_REPLICATE)
        },
    ],
    ..plain("user", inferred::ABOUT_USER)
};

const CHANGE_MFA: CommandSpec = CommandSpec {
    subcommands: &[CommandSpec {
        options: &[
            USERNAME,
            ROLE,
            option("change-password", "CHANGE_PASSWORD"),
            Opt {
                exclusive_group: Some("one"),
                ..option("token", "TOKEN")
            },
            APPROVAL,
            Opt {
                exclusive_group: Some("one"),
                ..flag("deregister")
            },
            flag("change-quorum"),
        ],
        ..published("token-sign", help::USER_CHANGE_MFA_TOKEN_SIGN)
    }],
    ..published("change-mfa", help::USER_CHANGE_MFA)
};

const CHANGE_QUORUM: CommandSpec = CommandSpec {
    subcommands: &[CommandSpec {
        subcommands: &[CommandSpec {
            options: &[
                required("public-key", "PUBLIC_KEY"),
                required("signed-token", "SIGNED_TOKEN"),
            ],
            ..published("register", help::USER_CHANGE_QUORUM_REGISTER)
        }],
        ..plain("token-sign", inferred::ABOUT_CHANGE_QUORUM_TOKEN_SIGN)
    }],
    ..plain("change-quorum", inferred::ABOUT_CHANGE_QUORUM)
};

const QUORUM: CommandSpec = CommandSpec {
    subcommands: &[CommandSpec {
        subcommands: &[
            CommandSpec {
                options: &[
                    Opt {
                        possible_values: &[
                            "user",
                            "quorum",
                            "cluster",
                            "registration",
                            "key-usage",
                            "key-management",
                        ],
                        ..required("service", "SERVICE")
                    },
                    required("token", "TOKEN"),
                    TOKEN_FILTER,
                ],
                ..published("generate", help::QUORUM_GENERATE)
            },
            published("list", help::QUORUM_LIST),
            published("list-quorum-values", help::QUORUM_LIST_VALUES),
            CommandSpec {
                options: &[
                    Opt {
                        possible_values: &["user", "quorum", "cluster"],
                        ..required("service", "SERVICE")
                    },
                    required("value", "VALUE"),
                    APPROVAL,
                ],
                ..published("set-quorum-value", help::QUORUM_SET_VALUE)
            },
            published("list-timeouts", help::QUORUM_LIST_TIMEOUTS),
            CommandSpec {
                options: &[
                    Opt {
                        exclusive_group: Some("one"),
                        ..option("generated", "GENERATED")
                    },
                    Opt {
                        exclusive_group: Some("one"),
                        ..option("approved", "APPROVED")
                    },
                ],
                ..published("set-timeout", help::QUORUM_SET_TIMEOUT)
            },
            CommandSpec {
                options: &[Opt {
                    possible_values: &["user", "all"],
                    ..required("scope", "SCOPE")
                }],
                ..published("delete", help::QUORUM_DELETE)
            },
        ],
        ..plain("token-sign", inferred::ABOUT_QUORUM_TOKEN_SIGN)
    }],
    ..plain("quorum", inferred::ABOUT_QUORUM)
};

const QUIT: CommandSpec = plain("quit", inferred::ABOUT_QUIT);

// The options that select the source and destination for `user replicate` and `key replicate`.
pub(super) const SOURCE_CLUSTER_ID: &str = "source-cluster-id";
pub(super) const DESTINATION_CLUSTER_ID: &str = "destination-cluster-id";

const USERNAME: Opt = required("username", "USERNAME");
pub(super) const ROLE: Opt = Opt {
    possible_values: &["crypto-user", "admin"],
    ..with_help(
        required("role", "ROLE"),
        "Role the user has in the cluster\n\nPossible values:\n\
         - crypto-user: A CryptoUser has the ability to manage and use keys\n\
         - admin:       An Admin has the ability to manage user accounts",
    )
};
const PASSWORD: Opt = option("password", "PASSWORD");
pub(super) const APPROVAL: Opt = with_help(
    option("approval", "APPROVAL"),
    "Filepath of signed quorum token file to approve operation",
);

/// The global `--cluster-id` option, for commands whose help lists it.
pub(super) const CLUSTER_ID: Opt = with_help(
    option("cluster-id", "CLUSTER_ID"),
    "Unique Id to choose which of the clusters in the config file to run the operation against. \
     If not provided, will fall back to the value provided when interactive mode was started, or \
     error",
);

/// The default layout for generated help.
pub(super) const HELP_PAGE: HelpLayout = HelpLayout {
    usage: None,
    next_line_help: false,
    omit_about: false,
    omit_blank_line: false,
};

/// Defines a command whose help is generated from its options, in the layout that AWS publishes.
pub(super) const fn subcommand(
    name: &'static str,
    about: &'static str,
    options: &'static [Opt],
) -> CommandSpec {
    CommandSpec {
        options,
        layout: Some(HELP_PAGE),
        ..plain(name, about)
    }
}

pub(super) const fn with_usage(usage: &'static str, command: CommandSpec) -> CommandSpec {
    CommandSpec {
        layout: Some(HelpLayout {
            usage: Some(usage),
            ..HELP_PAGE
        }),
        ..command
    }
}

pub(super) const fn with_help(option: Opt, help: &'static str) -> Opt {
    Opt { help, ..option }
}

pub(super) const fn number(option: Opt) -> Opt {
    Opt {
        validator: Some(|text| {
            text.parse::<u32>()
                .map(drop)
                .map_err(|error| error.to_string())
        }),
        ..option
    }
}

pub(super) const fn plain(name: &'static str, about: &'static str) -> CommandSpec {
    CommandSpec {
        name,
        about,
        ..CommandSpec::PLAIN
    }
}

/// Defines a command that prints `help` verbatim. The first line of `help` is also its summary.
pub(super) const fn published(name: &'static str, help: &'static str) -> CommandSpec {
    let mut end = 0;
    while help.as_bytes()[end] != b'\n' {
        end += 1;
    }
    CommandSpec {
        help: Some(help),
        ..plain(name, help.split_at(end).0)
    }
}

pub(super) const fn flag(name: &'static str) -> Opt {
    Opt { name, ..Opt::PLAIN }
}

pub(super) const fn option(name: &'static str, value: &'static str) -> Opt {
    Opt {
        value: Value::One(value),
        ..flag(name)
    }
}

pub(super) const fn required(name: &'static str, value: &'static str) -> Opt {
    Opt {
        required: true,
        ..option(name, value)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Checks that the command at `path` and its subcommands have no duplicate options, and that
    /// each exclusive group has two members. Returns how many of these commands are simulated.
    fn check_and_count(path: &[&'static CommandSpec], inherited_options: &[&str]) -> usize {
        let command = path[path.len() - 1];
        let names: Vec<&str> = inherited_options
            .iter()
            .copied()
            .chain(command.options.iter().map(|option| option.name))
            .collect();
        for (index, name) in names.iter().enumerate() {
            assert!(
                !names[..index].contains(name),
                "--{name} is defined twice for one command"
            );
        }

        for group in command
            .options
            .iter()
            .filter_map(|option| option.exclusive_group)
        {
            let size = command
                .options
                .iter()
                .filter(|option| option.exclusive_group == Some(group))
                .count();
            assert_eq!(
                size, 2,
                "{}: error messages assume two alternatives",
                command.name
            );
        }

        let simulated_subcommands: usize = command
            .subcommands
            .iter()
            .map(|sub| check_and_count(&[path, &[sub]].concat(), &names))
            .sum();
        usize::from(is_simulated(&path[1..])) + simulated_subcommands
    }

    #[test]
    fn tables_define_every_simulated_command() {
        // Seven actions, such as `key wrap`, expand to 34 subcommands, one per algorithm or
        // mechanism. Both tables have the same total because `PROGRAM` replaces `quit` with
        // `interactive`.
        let expected = Action::ALL.len() - 7 + 34;
        assert_eq!(check_and_count(&[&ROOT], &[]), expected);
        assert_eq!(check_and_count(&[&PROGRAM], &[]), expected);
    }
}
