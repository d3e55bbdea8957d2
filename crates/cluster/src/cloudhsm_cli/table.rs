//! The record of each CloudHSM CLI command (`docs/reference/cloudhsm-cli.md` §6), which drives
//! parsing, help, completion, masking, and rehearsal.
//!
//! # Adding a command
//!
//! 1. Describe the command in `docs/reference/cloudhsm-cli.md`, or in
//!    `docs/reference/cloudhsm-cli-keys.md` if it's about keys or mutual TLS.
//! 2. Write the handler as a method of `CloudhsmCli`, in the module for its group, or in a new one
//!    like `user_replicate.rs`. It returns the JSON to print. Put behavior that any client would
//!    share, such as key availability or quorum rules, in `ClusterClient`. `client_errors.rs` turns
//!    each `ClientError` into a message.
//! 3. Add a `CliCommand` record here, or to `keys/table.rs` for a `key` or `crypto` command, and
//!    list it in its group. `record.rs` describes the fields. If AWS has published the help text,
//!    put it in `help.rs`.
//! 4. Add a test to `tests/suite/tools/`, or to `tests/suite/keys/` for a key command.
//! 5. Make the updates below that apply. Then run `cargo test` and `make check-repository`.
//!
//! If the command:
//!
//! - Is used in a lesson, or needs an example or keywords, add it to
//!   `static/commands/cloudhsm-cli.toml` under its Reference entry's ID, such as
//!   `cli-user-replicate`.
//! - Replaces a CMU or `key_mgmt_util` command, update that command's `replaced_by` in
//!   `static/commands/`.
//! - Starts with `user`, add it to `cloudhsm_cli_commands_are_listed_with_supported_options` in
//!   `tests/suite/lab/view.rs`.
//! - Has a subcommand for each algorithm or mechanism, update the count in
//!   `tables_define_every_simulated_command` here.
//! - Is newer than version 5.8, add it to the table in `docs/reference/cloudhsm-cli.md` §16, whose
//!   rows a test runs. Also change any row that says it's not simulated.
//! - Has a published example in `docs/reference/cloudhsm-cli-keys.md`, replay that in
//!   `tests/suite/keys/reference/cli.rs`.
//! - Prints text that no public source confirms, add the text to the crate's `inferred.rs` and to
//!   the reference page's table of messages (`docs/reference/cloudhsm-cli.md` §15).
//! - Fails in a new way, add the error as `crates/reference/src/diagnosis/mod.rs` describes.
//! - Changes users or keys, update the model-based tests in `tests/suite/models/`.
//! - Works with keys, add it to the supported commands in `docs/keys.md`.

use dojo_base::arguments::{CommandSpec, HelpLayout, Opt, Value};

pub use super::keys::table::{DELETE_KEY, VERIFY};
use super::{
    CloudhsmCli, help,
    keys::{
        attributes,
        table::{CRYPTO, KEY, TOKEN_FILTER},
    },
    record::{Affects, CliCommand, Password, Run, command, spec_only, with_subcommands},
};
use crate::inferred;

pub(super) const COMMANDS: CliCommand = with_subcommands!(
    TOOL,
    [CLUSTER, LOGIN, LOGOUT, QUORUM, USER, KEY, CRYPTO, QUIT]
);

/// The commands available at the interactive prompt, without their handlers.
pub static ROOT: CommandSpec = COMMANDS.spec;

/// The commands available as arguments to `cloudhsm-cli` in a shell.
pub static PROGRAM: CommandSpec = with_subcommands!(
    TOOL,
    [
        INTERACTIVE,
        CLUSTER,
        LOGIN,
        LOGOUT,
        QUORUM,
        USER,
        KEY,
        CRYPTO
    ]
)
.spec;

/// Each command's password option. They're gathered at compile time because masking loads before
/// the handlers do.
pub(super) static PASSWORD_OPTIONS: &[&str] = &{
    let mut options = [""; COMMANDS.password_options(&mut [], 0)];
    COMMANDS.password_options(&mut options, 0);
    options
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
    !last.is_help() && CliCommand::find(&name).is_some()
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

const TOOL: CliCommand = spec_only(CommandSpec {
    name: "cloudhsm-cli",
    version: "5.8.0",
    ..CommandSpec::PLAIN
});

const INTERACTIVE: CliCommand = spec_only(plain("interactive", inferred::ABOUT_INTERACTIVE));

const CLUSTER: CliCommand = with_subcommands!(
    spec_only(plain("cluster", inferred::ABOUT_CLUSTER)),
    [ACTIVATE, HSM_INFO, MTLS]
);

/// The `cluster activate` command.
pub const ACTIVATE: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[PASSWORD],
        ..published("activate", help::CLUSTER_ACTIVATE)
    },
    needs_login: false,
    password: Some(NEW_PASSWORD),
    irreversible: Some("Activation happens once, and AWS can't recover the password."),
    affects: Some(Affects::Activation),
    ..command("activate", CloudhsmCli::activate)
};

const HSM_INFO: CliCommand = CliCommand {
    spec: plain("hsm-info", "List info about each HSM in the cluster"),
    needs_login: false,
    ..command("hsm-info", CloudhsmCli::hsm_info)
};

/// The `cluster mtls` commands (`docs/reference/cloudhsm-cli-keys.md` §6).
const MTLS: CliCommand = with_subcommands!(
    CliCommand {
        affects: Some(Affects::Clients),
        ..spec_only(plain("mtls", inferred::ABOUT_MTLS))
    },
    [
        REGISTER_ANCHOR,
        DEREGISTER_ANCHOR,
        LIST_ANCHORS,
        GET_ENFORCEMENT,
        SET_ENFORCEMENT
    ]
);

const REGISTER_ANCHOR: CliCommand = CliCommand {
    spec: with_usage(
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
    ..command("register-anchor", CloudhsmCli::register_anchor)
};

const DEREGISTER_ANCHOR: CliCommand = CliCommand {
    spec: CommandSpec {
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
    ..command("deregister-anchor", CloudhsmCli::deregister_anchor)
};

const LIST_ANCHORS: CliCommand = CliCommand {
    spec: subcommand(
        "list-trust-anchors",
        "List all trust anchors for mtls",
        &[CLUSTER_ID],
    ),
    needs_login: false,
    ..command("list-anchors", CloudhsmCli::list_anchors)
};

const GET_ENFORCEMENT: CliCommand = CliCommand {
    spec: subcommand(
        "get-enforcement",
        "Get the status of mtls enforcement in the cluster",
        &[CLUSTER_ID],
    ),
    ..command("get-enforcement", CloudhsmCli::get_enforcement)
};

const SET_ENFORCEMENT: CliCommand = CliCommand {
    spec: with_usage(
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
    ..command("set-enforcement", CloudhsmCli::set_enforcement)
};

const LOGIN: CliCommand = with_subcommands!(
    CliCommand {
        spec: CommandSpec {
            options: &[USERNAME, ROLE, PASSWORD, option("config", "CONFIG")],
            ..published("login", help::LOGIN)
        },
        needs_login: false,
        password: Some(CURRENT_PASSWORD),
        ..command("login", CloudhsmCli::login)
    },
    [LOGIN_WITH_MFA]
);

const LOGIN_WITH_MFA: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[required("token", "TOKEN")],
        ..published("mfa-token-sign", help::LOGIN_MFA_TOKEN_SIGN)
    },
    needs_login: false,
    password: Some(CURRENT_PASSWORD),
    ..command("login-with-factor", CloudhsmCli::login)
};

const LOGOUT: CliCommand = CliCommand {
    spec: published("logout", help::LOGOUT),
    needs_login: false,
    ..command("logout", CloudhsmCli::logout)
};

const USER: CliCommand = with_subcommands!(
    spec_only(plain("user", inferred::ABOUT_USER)),
    [
        LIST_USERS,
        CREATE_USER,
        CHANGE_PASSWORD,
        DELETE_USER,
        CHANGE_MFA,
        CHANGE_QUORUM,
        REPLICATE_USER
    ]
);

const LIST_USERS: CliCommand = CliCommand {
    spec: published("list", help::USER_LIST),
    needs_login: false,
    ..command("list-users", CloudhsmCli::list_users)
};

const CREATE_USER: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[USERNAME, ROLE, PASSWORD, APPROVAL],
        ..published("create", help::USER_CREATE)
    },
    password: Some(NEW_PASSWORD),
    affects: Some(Affects::Password),
    ..command("create-user", CloudhsmCli::create_user)
};

const CHANGE_PASSWORD: CliCommand = CliCommand {
    spec: CommandSpec {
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
    password: Some(NEW_PASSWORD),
    affects: Some(Affects::Password),
    ..command("change-password", CloudhsmCli::change_password)
};

/// The `user delete` command.
pub const DELETE_USER: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[USERNAME, ROLE, APPROVAL],
        ..published("delete", help::USER_DELETE)
    },
    irreversible: Some("You can recover a deleted user only from a backup."),
    affects: Some(Affects::User),
    ..command("delete-user", CloudhsmCli::delete_user)
};

const CHANGE_MFA: CliCommand = with_subcommands!(
    spec_only(published("change-mfa", help::USER_CHANGE_MFA)),
    [CHANGE_MFA_KEY]
);

const CHANGE_MFA_KEY: CliCommand = CliCommand {
    spec: CommandSpec {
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
    },
    password: Some(Password {
        option: "change-password",
        ..NEW_PASSWORD
    }),
    ..command("change-factor", CloudhsmCli::change_mfa)
};

const CHANGE_QUORUM: CliCommand = with_subcommands!(
    CliCommand {
        affects: Some(Affects::Quorum),
        ..spec_only(plain("change-quorum", inferred::ABOUT_CHANGE_QUORUM))
    },
    [CHANGE_QUORUM_TOKEN_SIGN]
);

const CHANGE_QUORUM_TOKEN_SIGN: CliCommand = with_subcommands!(
    spec_only(plain(
        "token-sign",
        inferred::ABOUT_CHANGE_QUORUM_TOKEN_SIGN
    )),
    [REGISTER_KEY]
);

const REGISTER_KEY: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[
            required("public-key", "PUBLIC_KEY"),
            required("signed-token", "SIGNED_TOKEN"),
        ],
        ..published("register", help::USER_CHANGE_QUORUM_REGISTER)
    },
    ..command("register-key", CloudhsmCli::register_quorum_key)
};

const REPLICATE_USER: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[
            USERNAME,
            ROLE,
            required(SOURCE_CLUSTER_ID, "SOURCE_CLUSTER_ID"),
            required(DESTINATION_CLUSTER_ID, "DESTINATION_CLUSTER_ID"),
        ],
        ..published("replicate", help::USER_REPLICATE)
    },
    ..command("replicate-user", CloudhsmCli::replicate_user)
};

const QUORUM: CliCommand = with_subcommands!(
    CliCommand {
        affects: Some(Affects::Quorum),
        ..spec_only(plain("quorum", inferred::ABOUT_QUORUM))
    },
    [TOKEN_SIGN]
);

const TOKEN_SIGN: CliCommand = with_subcommands!(
    spec_only(plain("token-sign", inferred::ABOUT_QUORUM_TOKEN_SIGN)),
    [
        GENERATE_TOKEN,
        LIST_TOKENS,
        LIST_QUORUM_VALUES,
        SET_QUORUM_VALUE,
        LIST_TIMEOUTS,
        SET_TIMEOUT,
        DELETE_TOKENS
    ]
);

/// The `quorum token-sign generate` command.
pub const GENERATE_TOKEN: CliCommand = CliCommand {
    spec: CommandSpec {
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
    ..command("generate-token", CloudhsmCli::generate_token)
};

const LIST_TOKENS: CliCommand = CliCommand {
    spec: published("list", help::QUORUM_LIST),
    ..command("list-tokens", CloudhsmCli::list_tokens)
};

const LIST_QUORUM_VALUES: CliCommand = CliCommand {
    spec: published("list-quorum-values", help::QUORUM_LIST_VALUES),
    needs_login: false,
    ..command("list-quorum-values", CloudhsmCli::list_quorum_values)
};

/// The `quorum token-sign set-quorum-value` command.
pub const SET_QUORUM_VALUE: CliCommand = CliCommand {
    spec: CommandSpec {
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
    irreversible: Some("Changing the quorum again requires that many approvals."),
    ..command("set-quorum-value", CloudhsmCli::set_quorum_value)
};

const LIST_TIMEOUTS: CliCommand = CliCommand {
    spec: published("list-timeouts", help::QUORUM_LIST_TIMEOUTS),
    needs_login: false,
    ..command("list-timeouts", CloudhsmCli::list_timeouts)
};

const SET_TIMEOUT: CliCommand = spec_only(CommandSpec {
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
});

const DELETE_TOKENS: CliCommand = CliCommand {
    spec: CommandSpec {
        options: &[Opt {
            possible_values: &["user", "all"],
            ..required("scope", "SCOPE")
        }],
        ..published("delete", help::QUORUM_DELETE)
    },
    ..command("delete-tokens", CloudhsmCli::delete_tokens)
};

const QUIT: CliCommand = CliCommand {
    id: "quit",
    run: Run::Quit,
    ..spec_only(plain("quit", inferred::ABOUT_QUIT))
};

const CURRENT_PASSWORD: Password = Password {
    option: PASSWORD.name,
    prompts: 1,
};
const NEW_PASSWORD: Password = Password {
    option: PASSWORD.name,
    prompts: 2,
};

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
        // A command such as `key wrap` counts once for each algorithm or mechanism. Both tables have
        // the same total because `PROGRAM` replaces `quit` with `interactive`.
        let expected: usize = CliCommand::all()
            .iter()
            .filter(|(_, command)| command.is_simulated())
            .map(|(_, command)| match &command.spec {
                spec if spec.is_group() => spec.subcommands.len(),
                _ => 1,
            })
            .sum();
        assert!(expected >= 65, "a released command is missing");
        assert_eq!(check_and_count(&[&ROOT], &[]), expected);
        assert_eq!(check_and_count(&[&PROGRAM], &[]), expected);
    }
}
