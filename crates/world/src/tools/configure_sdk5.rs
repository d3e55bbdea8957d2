//! What the Client SDK 5 configure tools have in common. Each one edits the configuration file of
//! one component (`docs/reference/cloudhsm-cli.md` §2.3).

use dojo_base::{
    arguments::{self, BinName, CommandSpec, EarlyExit, Matches, Opt, Value},
    diagnosis::{self, Expected},
    event::{Clue, ToolEvent},
    reason::Reason,
    saved,
};
use dojo_cluster::{
    aws_cli::take_variables,
    cloudhsm_cli::{
        ADDRESS_PLACEHOLDER, CLIENT_FILE_KEYS, Config, MULTIPLE_CLUSTERS_ERROR,
        unknown_cluster_notice,
    },
    inferred::{self, fill},
    service::{Account, HsmPhase, Service, network::REGION},
};
use dojo_machine::{Flavour, ProgramContext};

use super::{
    aws::{configured_region, has_role},
    lab_world_mut,
};
use crate::ClientPaths;

/// A part of Client SDK 5 that has its own configuration file and configure tool.
pub(super) struct Component {
    /// The configure tool's name and options.
    pub table: &'static CommandSpec,
    pub config_path: fn(Flavour) -> &'static str,
    pub log_path: fn(Flavour) -> &'static str,
    /// The options that set a field in a cluster's `options`, as `(option, field, value)`.
    pub switches: &'static [(&'static str, &'static str, bool)],
    /// Options that work on a real machine, but have no effect in the simulator.
    pub not_simulated: &'static [&'static str],
}

pub(super) const fn option(name: &'static str, value: &'static str) -> Opt {
    Opt {
        name,
        value: Value::One(value),
        ..Opt::PLAIN
    }
}

pub(super) const fn switch(name: &'static str) -> Opt {
    Opt { name, ..Opt::PLAIN }
}

pub(super) const ADDRESSES: Opt = Opt {
    name: "a",
    value: Value::OneOrMore("ENI IP address"),
    ..Opt::PLAIN
};
pub(super) const LOG_LEVEL: Opt = Opt {
    possible_values: &["error", "warn", "info", "debug", "trace"],
    ..option("log-level", "LOG_LEVEL")
};
pub(super) const LOG_TYPE: Opt = Opt {
    possible_values: &["term", "file"],
    ..option("log-type", "LOG TYPE")
};
pub(super) const RETRY_MODE: Opt = Opt {
    possible_values: &["off", "standard"],
    ..option("default-retry-mode", "RETRY MODE")
};
pub(super) const CLUSTER_ID: Opt = option("cluster-id", "Cluster ID");
pub(super) const CLIENT_CERTIFICATE: Opt = option(
    "client-cert-hsm-tls-file",
    "CLIENT CERTIFICATE HSM TLS FILE",
);
pub(super) const CLIENT_KEY: Opt = option("client-key-hsm-tls-file", "CLIENT KEY HSM TLS FILE");
pub(super) const SERVER_CLIENT_CERTIFICATE: Opt =
    option("server-client-cert-file", "Client/certificate/file");
pub(super) const SERVER_CLIENT_KEY: Opt = option("server-client-key-file", "Private/key/file");

/// The subcommand that adds another cluster to the configuration
/// (`docs/reference/cloudhsm-cli-keys.md` §8.2).
pub(super) const ADD_CLUSTER: CommandSpec = CommandSpec {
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

pub(super) const REMOVE_CLUSTER: CommandSpec = CommandSpec {
    name: "remove-cluster",
    about: inferred::ABOUT_REMOVE_CLUSTER,
    options: &[Opt {
        required: true,
        ..CLUSTER_ID
    }],
    ..CommandSpec::PLAIN
};

/// The error for using `--cluster-id` without AWS credentials. The tool needs credentials to look
/// up the cluster's IP addresses (`docs/reference/cloudhsm-cli.md` §2.3).
const NO_CREDENTIALS: &str = "No credentials in the property bag";

/// Where the tool looks for a cluster if nothing names a Region
/// (`docs/reference/cloudhsm-cli-keys.md` §8.1).
const FALLBACK_REGION: &str = "us-east-1";

/// How many times the tool calls `DescribeClusters`. No source gives the real number.
const LOOKUP_ATTEMPTS: usize = 3;

impl Component {
    /// Runs the component's configure tool and returns its exit status.
    pub(super) fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let mut arguments = arguments.to_vec();
        let caller_variables = take_variables(&mut arguments);
        let matches = match arguments::parse(self.table, &arguments, BinName::Shown) {
            Ok(matches) => matches,
            Err(EarlyExit { text, status: 0 }) => {
                context.print(&text);
                return 0;
            }
            Err(EarlyExit { text, status }) => {
                context.print_error(&text);
                context.reject(self.table.name, Reason::Usage);
                return status;
            }
        };
        let addresses = match self.resolve_addresses(&matches, &caller_variables, context) {
            Ok(addresses) => addresses,
            Err(status) => return status,
        };

        let (simulated, ignored): (Vec<_>, Vec<_>) = matches
            .option_names()
            .partition(|name| !self.not_simulated.contains(name));
        if !ignored.is_empty() {
            let notice = format!(
                "HSM Dojo doesn't simulate {} --{}.",
                self.table.name,
                ignored.join(", --")
            );
            if simulated.is_empty() {
                return self.reject_unsupported(notice + " Nothing was changed.", context);
            }
            context
                .console
                .not_simulated(notice + " The other options still apply.");
        }

        if let Some(cause) = self.diagnose_config(context) {
            // In an emulated shell, replace the invalid file so that a learner can repair it by
            // rerunning this tool. When a script runs the tool directly, leave the file alone,
            // because it could hold the only copy of the script's settings.
            if context.is_standalone() {
                context.console.notice(format!(
                    "{cause} Nothing was changed. Fix or delete the file, then try again."
                ));
                return 1;
            }
            context.console.notice(format!(
                "{cause} HSM Dojo is replacing the file with a new one."
            ));
        }

        match self.configure(&matches, &addresses, context) {
            Ok(()) if ignored.is_empty() => 0,
            Ok(()) => {
                context.reject(self.table.name, Reason::NotSimulated);
                1
            }
            Err(message) => {
                context.print_error_line(&message);
                1
            }
        }
    }

    /// Prints a "not simulated" notice, reports the rejected command, and returns exit status 1.
    fn reject_unsupported(&self, notice: String, context: &mut ProgramContext) -> i32 {
        context.console.not_simulated(notice);
        context.reject(self.table.name, Reason::NotSimulated);
        1
    }

    /// Returns the HSM IP addresses to configure, either from `-a` or by looking up `--cluster-id`.
    ///
    /// # Errors
    /// Prints the error and returns the exit status if the lookup fails or both options are given.
    fn resolve_addresses(
        &self,
        matches: &Matches,
        caller_variables: &[(String, String)],
        context: &mut ProgramContext,
    ) -> Result<Vec<String>, i32> {
        let id = match matches.get("cluster-id") {
            Some(id) if matches.command() != REMOVE_CLUSTER.name => id,
            _ => return Ok(matches.get_all("a").to_vec()),
        };
        if !has_role(context) {
            context.print_error_line(NO_CREDENTIALS);
            context.reject(self.table.name, Reason::NoCredentials);
            return Err(1);
        }
        if matches.has("a") {
            context.print_error_line(inferred::CONFIGURE_ADDRESS_AND_CLUSTER);
            context.reject(self.table.name, Reason::Usage);
            return Err(2);
        }

        let region = (matches.get("region").map(str::to_owned))
            .or_else(|| configured_region(context, caller_variables))
            .unwrap_or_else(|| FALLBACK_REGION.to_owned());

        self.retry_through_faults(context)?;
        let world = lab_world_mut(context.world);
        world.settle();
        world.cluster.select_id(id);
        let mut addresses: Vec<_> = world
            .cluster
            .current()
            .nodes()
            .iter()
            .map(|node| node.eni_ip.clone())
            .collect();

        if world.account().is_none()
            && let Some(notice) = unknown_cluster_notice(id, world.cluster.current())
        {
            return Err(self.reject_unsupported(notice + " Nothing was changed.", context));
        }
        let record = world.account().and_then(Account::selected_record);

        // An HSM in an uninitialized cluster isn't in `nodes()` yet, but it already has an IP address.
        if let Some(record) = record {
            let unclaimed = record
                .pending_hsms
                .iter()
                .filter(|slot| slot.phase == HsmPhase::Uninitialized);
            addresses.extend(unclaimed.map(|slot| slot.address.clone()));
        }

        let actual = record
            .map_or(REGION, |record| &record.placement.region)
            .to_owned();
        let exists = world.cluster.current().id() == id;
        if !exists || region != actual || addresses.is_empty() {
            context.print_error_line(&fill(inferred::CONFIGURE_NO_ACTIVE_HSM, &[("id", id)]));
            if exists && region != actual {
                context.console.notice(format!(
                    "{} looked in {region}, but the cluster is in {actual}. Use --region {actual}. \
                     Under sudo, your own default Region doesn't apply.",
                    self.table.name
                ));
            }
            context.reject(self.table.name, Reason::NoHsm);
            return Err(1);
        }
        Ok(addresses)
    }

    /// Applies injected API faults to the cluster lookup. The error is the exit status.
    fn retry_through_faults(&self, context: &mut ProgramContext) -> Result<(), i32> {
        for attempt in 1..=LOOKUP_ATTEMPTS {
            let account = lab_world_mut(context.world).cluster.account_mut();
            let Some(fault) = account
                .and_then(|account| account.take_api_fault(Service::CloudHsm, "DescribeClusters"))
            else {
                return Ok(());
            };
            let error = fault.error(Service::CloudHsm);
            let failure = format!("DescribeClusters call failed with error: {}.", error.code);
            if attempt < LOOKUP_ATTEMPTS {
                context.print_error_line(&format!("{failure} Retrying the call."));
            } else {
                context.print_error_line(&failure);
                context.console.notice(error.notice.unwrap_or_default());
            }
        }
        context.reject(self.table.name, Reason::Fault);
        Err(1)
    }

    /// Explains why the existing configuration file is invalid. Returns `None` if the file is valid or
    /// unreadable.
    fn diagnose_config(&self, context: &ProgramContext) -> Option<String> {
        let path = (self.config_path)(context.flavour());
        let bytes = context.read(path).ok()?;
        let error = Config::parse(&String::from_utf8_lossy(bytes)).err()?;
        diagnosis::explain(path, bytes, Expected::Text).or_else(|| {
            Some(format!(
                "{path} isn't a valid configuration file ({error})."
            ))
        })
    }

    /// Applies the command-line options to the configuration file without contacting any HSM. Other
    /// fields in the file are preserved.
    fn configure(
        &self,
        matches: &Matches,
        addresses: &[String],
        context: &mut ProgramContext,
    ) -> Result<(), String> {
        let flavour = context.flavour();
        let path = (self.config_path)(flavour);
        let existing = context
            .read(path)
            .ok()
            .map(|bytes| String::from_utf8_lossy(bytes).into_owned())
            .filter(|text| Config::parse(text).is_ok())
            .and_then(|text| saved::parse(&text).ok());
        let defaults = saved::to_value(&Config::new(
            flavour.customer_ca(),
            (self.log_path)(flavour),
            &[],
        ));
        let blank_entry = defaults["clusters"][0].clone();
        let mut file = existing.unwrap_or(defaults);

        if let Some(entries) = file["clusters"].as_array_mut() {
            self.change_clusters(entries, blank_entry, matches, addresses)
                .inspect_err(|_| {
                    let is_removal = matches.command() == REMOVE_CLUSTER.name;
                    let clue = is_removal.then_some(Clue::Underlying(Reason::OtherCluster));
                    let event =
                        ToolEvent::failed("shell", self.table.name, Reason::SeveralClusters);
                    context.console.report(event.with_clues(clue));
                })?;
        }
        for (option, field) in [
            ("log-type", "log_type"),
            ("log-level", "log_level"),
            ("log-rotation", "log_interval"),
            ("log-file", "log_file"),
        ] {
            if let Some(value) = matches.get(option) {
                file["logging"][field] = value.into();
            }
        }

        let resolved = context.resolve(path);
        let user = context.user.clone();
        let now = context.now();
        let bytes = saved::write_pretty(&file).into_bytes();
        let result = context.files_mut().write_as(&resolved, bytes, &user, now);
        result.map_err(|_| {
            context.reject(self.table.name, Reason::NoPermission);
            fill(inferred::CONFIGURE_DENIED, &[("path", path)])
        })
    }

    /// Adds, removes, or updates an entry in the file's `clusters` array. A new entry starts out as
    /// `blank_entry`.
    fn change_clusters(
        &self,
        entries: &mut Vec<saved::Value>,
        blank_entry: saved::Value,
        matches: &Matches,
        addresses: &[String],
    ) -> Result<(), String> {
        let id = matches.get("cluster-id").unwrap_or_default();
        let has_id = |entry: &saved::Value| entry["cluster"]["cluster_id"] == id;
        if matches.command() == REMOVE_CLUSTER.name {
            let index = entries
                .iter()
                .position(has_id)
                .ok_or_else(|| fill(inferred::CLI_NO_CLUSTER, &[("id", id)]))?;
            entries.remove(index);
            return Ok(());
        }

        let index = if matches.command() == ADD_CLUSTER.name {
            // Reuse an entry that lists no HSMs yet, or only HSMs in this cluster.
            let is_reusable = |entry: &saved::Value| {
                let servers = entry["cluster"]["servers"].as_array().into_iter().flatten();
                servers
                    .filter_map(|server| server["hostname"].as_str())
                    .all(|host| {
                        host == ADDRESS_PLACEHOLDER
                            || addresses.iter().any(|address| address == host)
                    })
            };
            entries
                .iter()
                .position(has_id)
                .or_else(|| entries.iter().position(is_reusable))
                .unwrap_or(entries.len())
        } else if entries.len() > 1 {
            return Err(MULTIPLE_CLUSTERS_ERROR.to_owned());
        } else {
            0
        };
        if index == entries.len() {
            entries.push(blank_entry);
        }
        self.change_cluster(&mut entries[index]["cluster"], matches, addresses);
        Ok(())
    }

    /// Applies the options to one entry's `cluster` object. The file must already have been validated
    /// with [`Config::parse`], because indexing a JSON value of the wrong type panics.
    fn change_cluster(&self, cluster: &mut saved::Value, matches: &Matches, addresses: &[String]) {
        if !addresses.is_empty() {
            // With `-a`, the addresses could belong to a different cluster, so drop any cluster ID that
            // an earlier run saved.
            if matches.has("a")
                && let Some(fields) = cluster.as_object_mut()
            {
                fields.shift_remove("cluster_id");
            }
            cluster["servers"] =
                Config::servers_json(&addresses.iter().map(String::as_str).collect::<Vec<_>>());
        }

        for (option, field) in [
            ("hsm-ca-cert", "hsm_ca_file"),
            ("cluster-id", "cluster_id"),
            (CLIENT_CERTIFICATE.name, CLIENT_FILE_KEYS[0]),
            (CLIENT_KEY.name, CLIENT_FILE_KEYS[1]),
        ] {
            if let Some(value) = matches.get(option) {
                cluster[field] = value.into();
            }
        }

        for &(option, field, value) in self.switches {
            if matches.has(option) {
                if !cluster["options"].is_object() {
                    cluster["options"] = saved::Value::Null;
                }
                cluster["options"][field] = value.into();
            }
        }
    }
}
