//! `configure-cli`: writes the configuration of CloudHSM CLI (`docs/reference/cloudhsm-cli.md` 2.3).

use dojo_base::{
    arguments,
    arguments::{CommandSpec, EarlyExit, Matches, Name, Opt, Value},
};
use dojo_cluster::{cloudhsm_cli::Config, inferred, inferred::fill};
use dojo_machine::{ProgramContext, SimpleProgram};
use serde::{Deserialize, Serialize};

use crate::host::{ClientPaths, client::config};

/// `configure-cli`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct ConfigureCli;

/// The published syntax of the whole family (`docs/reference/cloudhsm-cli.md` 2.3), without blanks at the ends of
/// lines.
const SYNTAX: &str = "\
configure-[ pkcs11 | dyn | jce | cli ][ .exe ]
                   -a <ENI IP address>
                   [--hsm-ca-cert <CustomerCA/certificate/file>]
                   [--cluster-id <Cluster ID>]
                   [--endpoint <Endpoint>]
                   [--region <Region>]
                   [--server-client-cert-file <Client/certificate/file>]
                   [--server-client-key-file <Private/key/file>]
                   [--log-level <Error | warn | info | debug | trace>]
                   [--log-rotation <Weekly | daily>]
                   [--log-file <Log/file/path>]
                   [-h | --help]
                   [-V | --version]
                   [--disable-key-availability-check]
                   [--enable-key-availability-check]
                   [--disable-validate-key-at-init]
                   [--enable-validate-key-at-init]";

const fn option(name: &'static str, value: &'static str) -> Opt {
    Opt { name, value: Value::One(value), ..Opt::PLAIN }
}

const fn switch(name: &'static str) -> Opt {
    Opt { name, ..Opt::PLAIN }
}

const fn later(name: &'static str, about: &'static str) -> CommandSpec {
    CommandSpec { name, about, accepts_any_words: true, ..CommandSpec::PLAIN }
}

/// Its options (`docs/reference/cloudhsm-cli.md` 2.3). Those without a function in [`change`] are not simulated.
pub static TABLE: CommandSpec = CommandSpec {
    name: "configure-cli",
    options: &[
        Opt { name: "a", value: Value::Several("ENI IP address"), ..Opt::PLAIN },
        option("hsm-ca-cert", "CustomerCA/certificate/file"),
        option("cluster-id", "Cluster ID"),
        option("endpoint", "Endpoint"),
        option("region", "Region"),
        option("server-client-cert-file", "Client/certificate/file"),
        option("server-client-key-file", "Private/key/file"),
        Opt { possible: &["error", "warn", "info", "debug", "trace"], ..option("log-level", "LOG_LEVEL") },
        Opt { possible: &["weekly", "daily"], ..option("log-rotation", "LOG_ROTATION") },
        option("log-file", "Log/file/path"),
        switch("disable-key-availability-check"),
        switch("enable-key-availability-check"),
        switch("disable-validate-key-at-init"),
        switch("enable-validate-key-at-init"),
    ],
    // A word that is no option is taken for a subcommand. Later versions have these.
    commands: &[later("add-cluster", "Add a cluster"), later("remove-cluster", "Remove a cluster")],
    version: "5.8.0",
    help: Some(SYNTAX),
    ..CommandSpec::PLAIN
};

/// The AWS API gives the addresses of a cluster only to somebody who has credentials
/// (`docs/reference/cloudhsm-cli.md` 2.3).
const NO_CREDENTIALS: &str = "No credentials in the property bag";

impl SimpleProgram for ConfigureCli {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let matches = match arguments::parse(&TABLE, arguments, Name::Shown) {
            Ok(matches) => matches,
            Err(EarlyExit { text, status: 0 }) => {
                context.print(&text);
                return 0;
            }
            Err(EarlyExit { text, status }) => {
                context.error(&text);
                context.refuse(TABLE.name, "usage");
                return status;
            }
        };
        if let [later] = matches.path[..] {
            return context.report_unsupported(&format!("configure-cli {}", later.name));
        }
        if matches.has("cluster-id") {
            context.error_line(NO_CREDENTIALS);
            context.refuse(TABLE.name, "no-credentials");
            return 1;
        }
        if let Some(later) = matches.given().find(|name| !SIMULATED.contains(name)) {
            context
                .console
                .not_simulated(format!("HSM Dojo does not have configure-cli --{later} yet. Nothing was changed."));
            context.refuse(TABLE.name, "not-yet");
            return 1;
        }
        match configure(&matches, context) {
            Ok(()) => 0,
            Err(words) => {
                context.error_line(&words);
                1
            }
        }
    }
}

/// The options that change something here.
const SIMULATED: [&str; 5] = ["a", "hsm-ca-cert", "log-level", "log-rotation", "log-file"];

/// Changes what the options name, and leaves the rest of the file as it is. No HSM is asked.
fn configure(matches: &Matches, context: &mut ProgramContext) -> Result<(), String> {
    let flavour = context.flavour();
    let path = flavour.cli_config();
    let text = context.read(path).map(|bytes| String::from_utf8_lossy(bytes).into_owned());
    let installed = || config::cli(flavour, &[]);
    let mut config = text.ok().and_then(|text| Config::read(&text).ok()).unwrap_or_else(installed);
    let addresses: Vec<&str> = matches.all("a").iter().map(String::as_str).collect();
    if !addresses.is_empty() {
        config.set_addresses(&addresses);
    }
    if let Some(path) = matches.get("hsm-ca-cert") {
        config.set_trust_anchor(path);
    }
    for (name, value) in [
        ("log-level", &mut config.logging.log_level),
        ("log-rotation", &mut config.logging.log_interval),
        ("log-file", &mut config.logging.log_file),
    ] {
        if let Some(given) = matches.get(name) {
            given.clone_into(value);
        }
    }
    let (at, user, now) = (context.resolve(path), context.user.clone(), context.now());
    let written = context.files_mut().write_as(&at, config.text().into_bytes(), &user, now);
    written.map_err(|_| {
        context.refuse(TABLE.name, "no-permission");
        fill(inferred::CONFIGURE_DENIED, &[("path", path)])
    })
}
