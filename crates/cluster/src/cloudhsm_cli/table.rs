//! The commands of the tool and their options (`docs/reference/cloudhsm-cli.md` 6).

use dojo_base::arguments::{CommandSpec, Opt, Page, Value};

use super::{
    help,
    keys::{
        attributes,
        table::{CRYPTO, KEY, TOKEN_FILTER},
    },
    request::Action,
};
use crate::inferred;

/// The commands at the prompt of interactive mode.
pub static ROOT: CommandSpec = CommandSpec {
    commands: &[CLUSTER, LOGIN, LOGOUT, QUORUM, USER, KEY, CRYPTO, QUIT],
    ..TOOL
};

/// The commands in a shell.
pub static PROGRAM: CommandSpec = CommandSpec {
    commands: &[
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

/// Returns true if HSM Dojo has the command that these words lead to.
pub fn is_simulated(path: &[&CommandSpec]) -> bool {
    let words = words(path);
    let Some(last) = path.last().filter(|last| !last.is_group()) else {
        return false;
    };
    ["help", "interactive"].contains(&&*words) || !last.is_help() && Action::find(&words).is_some()
}

/// Returns true if these words lead to a command that HSM Dojo has, or on the way to one.
pub(super) fn leads_to_simulated(path: &[&CommandSpec]) -> bool {
    let mut below = path.last().into_iter().flat_map(|last| last.commands);
    is_simulated(path) || below.any(|sub| leads_to_simulated(&[path, &[sub]].concat()))
}

fn words(path: &[&CommandSpec]) -> String {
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
    commands: &[
        CommandSpec {
            options: &[PASSWORD],
            ..published("activate", help::CLUSTER_ACTIVATE)
        },
        plain("hsm-info", "List info about each HSM in the cluster"),
        MTLS,
    ],
    ..plain("cluster", inferred::ABOUT_CLUSTER)
};

/// `docs/reference/cloudhsm-cli-keys.md` 6.
const MTLS: CommandSpec = CommandSpec {
    commands: &[
        with_usage(
            "cluster mtls register-trust-anchor [OPTIONS] --path [<PATH>...]",
            paged(
                "register-trust-anchor",
                "Register a trust anchor for mtls",
                &[
                    CLUSTER_ID,
                    told(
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
                    check: Some(|text| attributes::number(text).map(drop)),
                    ..required("certificate-reference", "CERTIFICATE_REFERENCE")
                },
                CLUSTER_ID,
                APPROVAL,
            ],
            ..published("deregister-trust-anchor", help::MTLS_DEREGISTER)
        },
        paged(
            "list-trust-anchors",
            "List all trust anchors for mtls",
            &[CLUSTER_ID],
        ),
        paged(
            "get-enforcement",
            "Get the status of mtls enforcement in the cluster",
            &[CLUSTER_ID],
        ),
        with_usage(
            "cluster mtls set-enforcement [OPTIONS] --level [<LEVEL>...]",
            paged(
                "set-enforcement",
                "Set mtls enforcement policy in the cluster",
                &[
                    CLUSTER_ID,
                    Opt {
                        possible: &["none", "cluster"],
                        ..told(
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
                required(CLUSTER_IDS[0], "SOURCE_CLUSTER_ID"),
                required(CLUSTER_IDS[1], "DESTINATION_CLUSTER_ID"),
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
            Opt {
                either: Some("one"),
                ..option("token", "TOKEN")
            },
            APPROVAL,
            Opt {
                either: Some("one"),
                ..flag("deregister")
            },
            flag("change-quorum"),
        ],
        ..published("token-sign", help::USER_CHANGE_MFA_TOKEN_SIGN)
    }],
    ..published("change-mfa", help::USER_CHANGE_MFA)
};

const CHANGE_QUORUM: CommandSpec = CommandSpec {
    commands: &[CommandSpec {
        commands: &[CommandSpec {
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
    commands: &[CommandSpec {
        commands: &[
            CommandSpec {
                options: &[
                    Opt {
                        possible: &[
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
                        possible: &["user", "quorum", "cluster"],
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
                        either: Some("one"),
                        ..option("generated", "GENERATED")
                    },
                    Opt {
                        either: Some("one"),
                        ..option("approved", "APPROVED")
                    },
                ],
                ..published("set-timeout", help::QUORUM_SET_TIMEOUT)
            },
            CommandSpec {
                options: &[Opt {
                    possible: &["user", "all"],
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

/// The options that name the clusters of a replication.
pub(super) const CLUSTER_IDS: [&str; 2] = ["source-cluster-id", "destination-cluster-id"];

const USERNAME: Opt = required("username", "USERNAME");
pub(super) const ROLE: Opt = Opt {
    possible: &["crypto-user", "admin"],
    ..told(
        required("role", "ROLE"),
        "Role the user has in the cluster\n\nPossible values:\n\
         - crypto-user: A CryptoUser has the ability to manage and use keys\n\
         - admin:       An Admin has the ability to manage user accounts",
    )
};
const PASSWORD: Opt = option("password", "PASSWORD");
pub(super) const APPROVAL: Opt = told(
    option("approval", "APPROVAL"),
    "Filepath of signed quorum token file to approve operation",
);

/// The global option, as a help lists it.
pub(super) const CLUSTER_ID: Opt = told(
    option("cluster-id", "CLUSTER_ID"),
    "Unique Id to choose which of the clusters in the config file to run the operation against. If not provided, will \
     fall back to the value provided when interactive mode was started, or error",
);

pub(super) const PAGE: Page = Page {
    usage: None,
    in_lines: false,
    is_bare: false,
    is_tight: false,
};

/// Returns a command whose published help follows from its options.
pub(super) const fn paged(
    name: &'static str,
    about: &'static str,
    options: &'static [Opt],
) -> CommandSpec {
    CommandSpec {
        options,
        page: Some(PAGE),
        ..plain(name, about)
    }
}

/// Returns such a command with another usage line in its help.
pub(super) const fn with_usage(usage: &'static str, command: CommandSpec) -> CommandSpec {
    CommandSpec {
        page: Some(Page {
            usage: Some(usage),
            ..PAGE
        }),
        ..command
    }
}

pub(super) const fn told(option: Opt, help: &'static str) -> Opt {
    Opt { help, ..option }
}

pub(super) const fn number(option: Opt) -> Opt {
    Opt {
        check: Some(|text| text.parse::<u32>().map(drop).map_err(|why| why.to_string())),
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

/// Returns a command whose help is published. Its first line says what the command does.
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

    /// Checks each command below one, and counts those that HSM Dojo has.
    fn check(path: &[&'static CommandSpec], options: &[&str]) -> usize {
        let command = path[path.len() - 1];
        let names: Vec<&str> = options
            .iter()
            .copied()
            .chain(command.options.iter().map(|option| option.name))
            .collect();
        for (index, name) in names.iter().enumerate() {
            assert!(
                !names[..index].contains(name),
                "--{name} has two meanings in one line"
            );
        }
        for either in command
            .options
            .iter()
            .filter(|option| option.either.is_some())
        {
            let both = command
                .options
                .iter()
                .filter(|option| option.either == either.either)
                .count();
            assert_eq!(both, 2, "{}: errors name two options", command.name);
        }
        let below = command
            .commands
            .iter()
            .map(|sub| check(&[path, &[sub]].concat(), &names));
        usize::from(is_simulated(&path[1..])) + below.sum::<usize>()
    }

    #[test]
    fn the_commands_that_hsm_dojo_has_are_in_the_tables() {
        // Seven actions have 34 algorithms and mechanisms. A shell has `interactive` in the place of `quit`.
        assert_eq!(check(&[&ROOT], &[]), Action::ALL.len() - 7 + 34);
        assert_eq!(check(&[&PROGRAM], &[]), Action::ALL.len() - 7 + 34);
    }
}
