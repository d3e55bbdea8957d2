//! `configure-cli`: writes the configuration of CloudHSM CLI (`docs/reference/cloudhsm-cli.md` 2.3).

use dojo_base::{
    arguments,
    arguments::{CommandSpec, EarlyExit, Matches, Name, Opt, Value},
    saved,
    text::encoding_flaw,
};
use dojo_cluster::{
    cloudhsm_cli::{Config, other_cluster},
    inferred,
    inferred::fill,
    service::{Phase, network::REGION},
};
use dojo_machine::{ProgramContext, SimpleProgram};
use serde::{Deserialize, Serialize};

use super::{aws::has_role, lab_world_mut, tells_version};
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

/// Its options (`docs/reference/cloudhsm-cli.md` 2.3). Those of later versions (16) follow the published ones.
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
        Opt { possible: &["weekly", "daily", "hourly", "never"], ..option("log-rotation", "LOG_ROTATION") },
        option("log-file", "Log/file/path"),
        switch("disable-key-availability-check"),
        switch("enable-key-availability-check"),
        switch("disable-validate-key-at-init"),
        switch("enable-validate-key-at-init"),
        Opt { possible: &["term", "file"], ..option("log-type", "LOG TYPE") },
        Opt { possible: &["off", "standard"], ..option("default-retry-mode", "RETRY MODE") },
        option("client-cert-hsm-tls-file", "CLIENT CERTIFICATE HSM TLS FILE"),
        option("client-key-hsm-tls-file", "CLIENT KEY HSM TLS FILE"),
        switch("enable-ecdsa-with-weak-hash-function"),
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
        if tells_version(TABLE.name, arguments, context) {
            return 0;
        }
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
            let name = later.name;
            return not_yet(format!("HSM Dojo does not have configure-cli {name} yet. Nothing was changed."), context);
        }
        let addresses = match addresses(&matches, context) {
            Ok(addresses) => addresses,
            Err(status) => return status,
        };
        let (simulated, ignored): (Vec<_>, Vec<_>) = matches.given().partition(|name| !NOT_SIMULATED.contains(name));
        if !ignored.is_empty() {
            let notice = format!("HSM Dojo does not have configure-cli --{} yet.", ignored.join(", --"));
            if simulated.is_empty() {
                return not_yet(notice + " Nothing was changed.", context);
            }
            context.console.not_simulated(notice + " The other options count.");
        }
        if let Some(cause) = flaw(context) {
            // A learner mends the file in this way. That of a script may be the only copy of its settings.
            if context.has_no_shell() {
                context.console.notice(format!("{cause}. Nothing was changed. Mend the file, or remove it."));
                return 1;
            }
            context.console.notice(format!("{cause}, so a new file takes its place."));
        }
        match configure(&matches, &addresses, context) {
            Ok(()) => 0,
            Err(words) => {
                context.error_line(&words);
                1
            }
        }
    }
}

/// The options that change nothing here, though they would on a real machine.
const NOT_SIMULATED: [&str; 9] = [
    "endpoint",
    "server-client-cert-file",
    "server-client-key-file",
    "disable-validate-key-at-init",
    "enable-validate-key-at-init",
    "default-retry-mode",
    "client-cert-hsm-tls-file",
    "client-key-hsm-tls-file",
    "enable-ecdsa-with-weak-hash-function",
];

fn not_yet(notice: String, context: &mut ProgramContext) -> i32 {
    context.console.not_simulated(notice);
    context.refuse(TABLE.name, "not-yet");
    1
}

/// Returns the addresses that the options name, or those of the cluster that they name.
///
/// # Errors
/// The exit status, after the program has said what is wrong.
fn addresses(matches: &Matches, context: &mut ProgramContext) -> Result<Vec<String>, i32> {
    let Some(id) = matches.get("cluster-id") else { return Ok(matches.all("a").to_vec()) };
    if !has_role(context) {
        context.error_line(NO_CREDENTIALS);
        context.refuse(TABLE.name, "no-credentials");
        return Err(1);
    }
    if matches.has("a") {
        context.error_line(inferred::CONFIGURE_ADDRESS_AND_CLUSTER);
        context.refuse(TABLE.name, "usage");
        return Err(2);
    }
    let world = lab_world_mut(context.world);
    world.settle();
    let region = matches.get("region").filter(|_| world.account.is_some()).unwrap_or(REGION);
    world.turn_to(|cluster| cluster.id() == id);
    if let Some(record) = world.account.as_ref().map(|account| account.record_at_hand()) {
        let slots = record.into_iter().flat_map(|record| &record.slots).filter(|slot| slot.phase == Phase::Unclaimed);
        let ready = world.cluster.nodes().iter().map(|node| &node.eni_ip).chain(slots.map(|slot| &slot.address));
        let addresses: Vec<_> = ready.filter(|_| world.cluster.id() == id && region == REGION).cloned().collect();
        if addresses.is_empty() {
            context.error_line(&fill(inferred::CONFIGURE_NO_ACTIVE_HSM, &[("id", id)]));
            context.refuse(TABLE.name, "no-hsm");
            return Err(1);
        }
        return Ok(addresses);
    }
    let cluster = &world.cluster;
    match other_cluster(id, cluster) {
        None => Ok(cluster.nodes().iter().map(|node| node.eni_ip.clone()).collect()),
        Some(notice) => Err(not_yet(notice + " Nothing was changed.", context)),
    }
}

/// Says why the configuration that is there cannot be changed.
fn flaw(context: &ProgramContext) -> Option<String> {
    let path = context.flavour().cli_config();
    let bytes = context.read(path).ok()?;
    let error = Config::read(&String::from_utf8_lossy(bytes)).err()?;
    Some(match encoding_flaw(bytes) {
        Some(flaw) => format!("{path} {flaw}"),
        None => format!("{path} is no configuration ({error})"),
    })
}

/// Changes what the options name, and leaves all other members of the file as they are. No HSM is asked.
fn configure(matches: &Matches, addresses: &[String], context: &mut ProgramContext) -> Result<(), String> {
    let flavour = context.flavour();
    let path = flavour.cli_config();
    let text = context.read(path).map(|bytes| String::from_utf8_lossy(bytes).into_owned());
    let usable = text.ok().filter(|text| Config::read(text).is_ok()).and_then(|text| saved::parse(&text).ok());
    let mut file = usable.unwrap_or_else(|| saved::write_tree(&config::cli(flavour, &[])));
    for entry in file["clusters"].as_array_mut().into_iter().flatten() {
        change_cluster(&mut entry["cluster"], matches, addresses);
    }
    for (option, member) in [
        ("log-type", "log_type"),
        ("log-level", "log_level"),
        ("log-rotation", "log_interval"),
        ("log-file", "log_file"),
    ] {
        if let Some(given) = matches.get(option) {
            file["logging"][member] = given.into();
        }
    }
    let (at, user, now) = (context.resolve(path), context.user.clone(), context.now());
    let written = context.files_mut().write_as(&at, saved::write_indented(&file).into_bytes(), &user, now);
    written.map_err(|_| {
        context.refuse(TABLE.name, "no-permission");
        fill(inferred::CONFIGURE_DENIED, &[("path", path)])
    })
}

/// Changes the member `cluster` of a file that [`Config::read`] has accepted.
fn change_cluster(cluster: &mut saved::Value, matches: &Matches, addresses: &[String]) {
    if !addresses.is_empty() {
        cluster["servers"] = Config::servers_member(&addresses.iter().map(String::as_str).collect::<Vec<_>>());
    }
    for (option, member) in [("hsm-ca-cert", "hsm_ca_file"), ("cluster-id", "cluster_id")] {
        if let Some(given) = matches.get(option) {
            cluster[member] = given.into();
        }
    }
    for (option, disables) in [("disable-key-availability-check", true), ("enable-key-availability-check", false)] {
        if matches.has(option) {
            if !cluster["options"].is_object() {
                cluster["options"] = saved::Value::Null;
            }
            cluster["options"]["disable_key_availability_check"] = disables.into();
        }
    }
}
