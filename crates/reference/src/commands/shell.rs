//! The shell commands that the tools' tables don't list, such as the ones that start each tool.

use dojo_base::arguments::{CommandSpec, Opt};
use dojo_cluster::{aws_cli, cloudhsm_cli, cmu, kmu};
use dojo_view::CommandRow;
use dojo_world::configure_tables;

fn row(
    name: &str,
    arguments: &str,
    description: &'static str,
    params: &[(&str, &str)],
) -> CommandRow {
    CommandRow {
        name: name.to_owned(),
        syntax: format!("{name} {arguments}").trim_end().to_owned(),
        description,
        params: params
            .iter()
            .map(|&(param, help)| (param.to_owned(), help.to_owned()))
            .collect(),
    }
}

pub(super) fn start_row(tool: &str) -> Option<CommandRow> {
    Some(match tool {
        cloudhsm_cli::PROGRAM => row(
            tool,
            "<COMMAND> [--config <FILE>] [--cluster-id <CLUSTER_ID>] [--version]",
            "Start CloudHSM CLI, or run one of its commands",
            &[
                ("<COMMAND>", "interactive, or a single command"),
                ("--config", "Another configuration file, for this run only"),
                (
                    "--cluster-id",
                    "The cluster to use, if several are configured",
                ),
            ],
        ),
        cmu::PROGRAM => row(tool, "<CONFIG_FILE>", "Start CMU", &[]),
        kmu::PROGRAM => row(tool, "", "Start KMU", &[]),
        _ => return None,
    })
}

pub(super) fn extra_rows(tool: &str) -> Vec<CommandRow> {
    match tool {
        aws_cli::PROGRAM => vec![row(
            "aws configure set",
            "<NAME> <VALUE>",
            "Save an AWS CLI setting, such as the Region",
            &[],
        )],
        "openssl" => vec![
            row(
                "openssl pkeyutl",
                "[-sign | -encrypt -pubin] -inkey <KEY> [-pkeyopt <OPTION>] -in <FILE> \
                 -out <RESULT>",
                "Sign a digest, such as a CloudHSM CLI token, or encrypt with a public key",
                &[],
            ),
            row(
                "openssl pkcs8",
                "-topk8 -nocrypt -in <KEY> -outform DER -out <RESULT>",
                "Convert a private key to the format that an HSM imports",
                &[],
            ),
            row(
                "openssl enc",
                "-id-aes256-wrap-pad -K <HEX_KEY> -iv A65959A6 -in <FILE> -out <RESULT>",
                "Wrap a key with an AES key before you import it",
                &[],
            ),
        ],
        _ => Vec::new(),
    }
}

pub(super) fn configure_rows(tool: &str) -> Vec<CommandRow> {
    let [cli, pkcs11] = configure_tables();
    match tool {
        cloudhsm_cli::PROGRAM => table_rows(
            cli,
            "Set CloudHSM CLI's HSM addresses, certificates, and options",
        ),
        "pkcs11-tool" => table_rows(
            pkcs11,
            "Set the PKCS #11 library's HSM addresses, certificates, and options",
        ),
        cmu::PROGRAM => vec![row(
            "configure",
            "[--cmu <IP_ADDRESS> | -a <IP_ADDRESS> | -m]",
            "Set the HSM addresses for CMU and the Client SDK 3 daemon",
            &[
                ("--cmu", "Gives CMU every HSM in this HSM's cluster"),
                ("-a", "Points the client at this HSM"),
                ("-m", "Gives CMU the running daemon's list of HSMs"),
            ],
        )],
        _ => Vec::new(),
    }
}

fn table_rows(
    (table, not_simulated): (&CommandSpec, &[&str]),
    description: &'static str,
) -> Vec<CommandRow> {
    let describe = |name: &str, options: &[Opt], description| {
        let mut row = row(name, "", description, &[]);
        for option in options
            .iter()
            .filter(|it| !not_simulated.contains(&it.name))
        {
            row.syntax += &if option.required {
                format!(" {option}")
            } else {
                format!(" [{option}]")
            };
            row.params
                .extend(option_help(option).map(|help| (option.flag(), help)));
        }
        row
    };
    let mut rows = vec![describe(table.name, table.options, description)];
    for command in table.subcommands {
        let name = format!("{} {}", table.name, command.name);
        rows.push(describe(&name, command.options, command.about));
    }
    rows
}

fn option_help(option: &Opt) -> Option<String> {
    let help = match option.name {
        "a" => "The IP addresses of one or more HSMs",
        "region" => "Where to look up the cluster's HSMs",
        "hsm-ca-cert" => "The cluster's trust anchor, usually customerCA.crt",
        "client-cert-hsm-tls-file" => "The client's certificate chain for mutual TLS",
        "client-key-hsm-tls-file" => "The client's private key for mutual TLS",
        "disable-key-availability-check" => "Allows keys that exist on only one HSM",
        _ if option.possible_values.is_empty() => return None,
        _ => &option.possible_values.join(", "),
    };
    Some(help.to_owned())
}
