//! `configure-cli`: writes the configuration of CloudHSM CLI (`docs/reference/cloudhsm-cli.md` 2.3).

use dojo_base::{
    arguments,
    arguments::{CommandSpec, EarlyExit, Matches, Name, Opt, Value},
    diagnosis::{self, Expected},
    saved,
};
use dojo_cluster::{
    cloudhsm_cli::{CLIENT_FILES, Config, NO_ADDRESS, SEVERAL_CLUSTERS, other_cluster},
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
    Opt {
        name,
        value: Value::One(value),
        ..Opt::PLAIN
    }
}

const fn switch(name: &'static str) -> Opt {
    Opt { name, ..Opt::PLAIN }
}

const CLUSTER_ID: Opt = option("cluster-id", "Cluster ID");
const CLIENT_CERTIFICATE: Opt = option(
    "client-cert-hsm-tls-file",
    "CLIENT CERTIFICATE HSM TLS FILE",
);
const CLIENT_KEY: Opt = option("client-key-hsm-tls-file", "CLIENT KEY HSM TLS FILE");

/// `docs/reference/cloudhsm-cli-keys.md` 8.2.
const ADD_CLUSTER: CommandSpec = CommandSpec {
    name: "add-cluster",
    about: inferred::ABOUT_ADD_CLUSTER,
    options: &[
        Opt {
            required: true,
            ..CLUSTER_ID
        },
        option("region", "Region"),
        option("endpoint", "Endpoint"),
        option("hsm-ca-cert", "CustomerCA/certificate/file"),
        CLIENT_CERTIFICATE,
        CLIENT_KEY,
    ],
    ..CommandSpec::PLAIN
};

const REMOVE_CLUSTER: CommandSpec = CommandSpec {
    name: "remove-cluster",
    about: inferred::ABOUT_REMOVE_CLUSTER,
    options: &[Opt {
        required: true,
        ..CLUSTER_ID
    }],
    ..CommandSpec::PLAIN
};

/// Its options (`docs/reference/cloudhsm-cli.md` 2.3). Those of later versions (16) follow the published ones.
pub static TABLE: CommandSpec = CommandSpec {
    name: "configure-cli",
    options: &[
        Opt {
            name: "a",
            value: Value::Several("ENI IP address"),
            ..Opt::PLAIN
        },
        option("hsm-ca-cert", "CustomerCA/certificate/file"),
        CLUSTER_ID,
        option("endpoint", "Endpoint"),
        option("region", "Region"),
        option("server-client-cert-file", "Client/certificate/file"),
        option("server-client-key-file", "Private/key/file"),
        Opt {
            possible: &["error", "warn", "info", "debug", "trace"],
            ..option("log-level", "LOG_LEVEL")
        },
        Opt {
            possible: &["weekly", "daily", "hourly", "never"],
            ..option("log-rotation", "LOG_ROTATION")
        },
        option("log-file", "Log/file/path"),
        switch("disable-key-availability-check"),
        switch("enable-key-availability-check"),
        switch("disable-validate-key-at-init"),
        switch("enable-validate-key-at-init"),
        Opt {
            possible: &["term", "file"],
            ..option("log-type", "LOG TYPE")
        },
        Opt {
            possible: &["off", "standard"],
            ..option("default-retry-mode", "RETRY MODE")
        },
        CLIENT_CERTIFICATE,
        CLIENT_KEY,
        switch("enable-ecdsa-with-weak-hash-function"),
    ],
    commands: &[ADD_CLUSTER, REMOVE_CLUSTER],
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
        let addresses = match addresses(&matches, context) {
            Ok(addresses) => addresses,
            Err(status) => return status,
        };
        let (simulated, ignored): (Vec<_>, Vec<_>) = matches
            .given()
            .partition(|name| !NOT_SIMULATED.contains(name));
        if !ignored.is_empty() {
            let notice = format!(
                "HSM Dojo doesn't simulate configure-cli --{}.",
                ignored.join(", --")
            );
            if simulated.is_empty() {
                return not_yet(notice + " Nothing was changed.", context);
            }
            context
                .console
                .not_simulated(notice + " The other options still apply.");
        }
        if let Some(cause) = flaw(context) {
            // A learner mends the file in this way. That of a script may be the only copy of its settings.
            if context.has_no_shell() {
                context.console.notice(format!(
                    "{cause} Nothing was changed. Fix or delete the file, then try again."
                ));
                return 1;
            }
            context.console.notice(format!(
                "{cause} HSM Dojo is replacing the file with a new one."
            ));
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
const NOT_SIMULATED: [&str; 6] = [
    "endpoint",
    "server-client-cert-file",
    "server-client-key-file",
    "disable-validate-key-at-init",
    "enable-validate-key-at-init",
    "default-retry-mode",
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
    let id = matches
        .get("cluster-id")
        .filter(|_| matches.command() != REMOVE_CLUSTER.name);
    let Some(id) = id else {
        return Ok(matches.all("a").to_vec());
    };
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
    let region = matches
        .get("region")
        .filter(|_| world.account().is_some())
        .unwrap_or(REGION);
    world.cluster.select_id(id);
    if let Some(record) = world.account().map(|account| account.selected_record()) {
        let slots = record
            .into_iter()
            .flat_map(|record| &record.slots)
            .filter(|slot| slot.phase == Phase::Unclaimed);
        let ready = world
            .cluster
            .nodes()
            .iter()
            .map(|node| &node.eni_ip)
            .chain(slots.map(|slot| &slot.address));
        let addresses: Vec<_> = ready
            .filter(|_| world.cluster.id() == id && region == REGION)
            .cloned()
            .collect();
        if addresses.is_empty() {
            context.error_line(&fill(inferred::CONFIGURE_NO_ACTIVE_HSM, &[("id", id)]));
            context.refuse(TABLE.name, "no-hsm");
            return Err(1);
        }
        return Ok(addresses);
    }
    let cluster = &world.cluster;
    match other_cluster(id, cluster) {
        None => Ok(cluster
            .nodes()
            .iter()
            .map(|node| node.eni_ip.clone())
            .collect()),
        Some(notice) => Err(not_yet(notice + " Nothing was changed.", context)),
    }
}

/// Says why the configuration that is there cannot be changed.
fn flaw(context: &ProgramContext) -> Option<String> {
    let path = context.flavour().cli_config();
    let bytes = context.read(path).ok()?;
    let error = Config::read(&String::from_utf8_lossy(bytes)).err()?;
    diagnosis::explain(path, bytes, Expected::Text).or_else(|| {
        Some(format!(
            "{path} isn't a valid configuration file ({error})."
        ))
    })
}

/// Changes what the options name, and leaves all other members of the file as they are. No HSM is asked.
fn configure(
    matches: &Matches,
    addresses: &[String],
    context: &mut ProgramContext,
) -> Result<(), String> {
    let flavour = context.flavour();
    let path = flavour.cli_config();
    let text = context
        .read(path)
        .map(|bytes| String::from_utf8_lossy(bytes).into_owned());
    let usable = text
        .ok()
        .filter(|text| Config::read(text).is_ok())
        .and_then(|text| saved::parse(&text).ok());
    let mut file = usable.unwrap_or_else(|| saved::write_tree(&config::cli(flavour, &[])));
    let new = saved::write_tree(&config::cli(flavour, &[]))["clusters"][0].take();
    if let Some(entries) = file["clusters"].as_array_mut() {
        change_clusters(entries, new, matches, addresses)
            .inspect_err(|_| context.refuse(TABLE.name, "several-clusters"))?;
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
    let written =
        context
            .files_mut()
            .write_as(&at, saved::write_indented(&file).into_bytes(), &user, now);
    written.map_err(|_| {
        context.refuse(TABLE.name, "no-permission");
        fill(inferred::CONFIGURE_DENIED, &[("path", path)])
    })
}

/// Changes the list of the clusters. `new` is an entry without an address.
fn change_clusters(
    entries: &mut Vec<saved::Value>,
    new: saved::Value,
    matches: &Matches,
    addresses: &[String],
) -> Result<(), String> {
    let id = matches.get("cluster-id").unwrap_or_default();
    let hosts = |entry: &saved::Value| {
        let servers = entry["cluster"]["servers"].as_array().into_iter().flatten();
        servers
            .filter_map(|server| server["hostname"].as_str().map(str::to_owned))
            .collect::<Vec<_>>()
    };
    let is_named = |entry: &saved::Value| entry["cluster"]["cluster_id"] == id;
    if matches.command() == REMOVE_CLUSTER.name {
        let index = entries
            .iter()
            .position(is_named)
            .ok_or_else(|| fill(inferred::CLI_NO_CLUSTER, &[("id", id)]))?;
        entries.remove(index);
        return Ok(());
    }
    let index = if matches.command() == ADD_CLUSTER.name {
        // An entry that names no HSM yet, or those of this cluster, becomes that of this cluster.
        let is_its = |entry: &saved::Value| {
            hosts(entry)
                .iter()
                .all(|host| host == NO_ADDRESS || addresses.contains(host))
        };
        entries
            .iter()
            .position(is_named)
            .or_else(|| entries.iter().position(is_its))
            .unwrap_or(entries.len())
    } else if entries.len() > 1 {
        return Err(SEVERAL_CLUSTERS.to_owned());
    } else {
        0
    };
    if index == entries.len() {
        entries.push(new);
    }
    change_cluster(&mut entries[index]["cluster"], matches, addresses);
    Ok(())
}

/// Changes the member `cluster` of a file that [`Config::read`] has accepted.
fn change_cluster(cluster: &mut saved::Value, matches: &Matches, addresses: &[String]) {
    if !addresses.is_empty() {
        // The id of an earlier call may be that of another cluster.
        cluster
            .as_object_mut()
            .filter(|_| matches.has("a"))
            .map(|members| members.shift_remove("cluster_id"));
        cluster["servers"] =
            Config::servers_member(&addresses.iter().map(String::as_str).collect::<Vec<_>>());
    }
    for (option, member) in [
        ("hsm-ca-cert", "hsm_ca_file"),
        ("cluster-id", "cluster_id"),
        (CLIENT_CERTIFICATE.name, CLIENT_FILES[0]),
        (CLIENT_KEY.name, CLIENT_FILES[1]),
    ] {
        if let Some(given) = matches.get(option) {
            cluster[member] = given.into();
        }
    }
    for (option, member, is_on) in [
        (
            "disable-key-availability-check",
            "disable_key_availability_check",
            true,
        ),
        (
            "enable-key-availability-check",
            "disable_key_availability_check",
            false,
        ),
        (
            "enable-ecdsa-with-weak-hash-function",
            "enable_ecdsa_with_weak_hash_function",
            true,
        ),
    ] {
        if matches.has(option) {
            if !cluster["options"].is_object() {
                cluster["options"] = saved::Value::Null;
            }
            cluster["options"][member] = is_on.into();
        }
    }
}
