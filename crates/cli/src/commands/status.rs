//! `hsm-dojo status`: summarizes a state file, as text or JSON. The field names are the JSON keys.

use dojo_base::{saved, text::escape_control};
use dojo_cluster::{
    cloud::Fault,
    service::{ApiFault, ClusterRecord},
};
use dojo_world::World;
use serde::Serialize;

use crate::{
    args::options::{CommandArgs, Subcommand},
    commands::target::Target,
    failure::Failure,
    terminal::screen::Screen,
};

#[derive(Serialize)]
struct Status {
    /// The simulated time, in RFC 3339 format.
    time: String,
    clusters: Vec<ClusterStatus>,
    backups: Vec<BackupStatus>,
    key_stores: Vec<KeyStoreStatus>,
    api_faults: Vec<String>,
    all_simulated: bool,
}

#[derive(Serialize)]
struct ClusterStatus {
    id: String,
    state: &'static str,
    region: String,
    hsm_type: String,
    mode: String,
    /// Whether commands such as `check` use this cluster by default.
    current: bool,
    hsms: Vec<HsmStatus>,
}

#[derive(Serialize)]
struct HsmStatus {
    id: String,
    state: &'static str,
    address: String,
    zone: String,
    /// Like `keys`, this is `None` for an HSM that isn't in service.
    users: Option<usize>,
    keys: Option<usize>,
    faults: Vec<String>,
}

#[derive(Serialize)]
struct BackupStatus {
    id: String,
    state: &'static str,
    region: String,
    cluster: String,
}

#[derive(Serialize)]
struct KeyStoreStatus {
    id: String,
    state: &'static str,
    name: String,
}

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let json = command_args.json;
    let target = Target::new(Subcommand::Status, command_args)?;
    if let Some(extra) = target.operands.first() {
        return Err(Subcommand::Status.usage_error(&format!("unexpected argument {extra:?}")));
    }
    let status = Status::of(&target.world()?);
    target.ensure_intact()?;

    let output = if json {
        saved::write(&status)
    } else {
        status.to_text()
    };
    Screen::new().print(&(output + "\n")).map(|()| 0)
}

impl Status {
    fn of(world: &World) -> Self {
        let account = world.effective_account();
        let current = world.cluster.current().id();
        let clusters = account.clusters.iter().map(|record| ClusterStatus {
            id: record.cluster.id().to_owned(),
            state: record.state_name(),
            region: record.placement.region.clone(),
            hsm_type: record.hsm_type.clone(),
            mode: record.mode().to_owned(),
            current: record.cluster.id() == current,
            hsms: hsms(record),
        });
        let backups = account.backups.iter().map(|backup| BackupStatus {
            id: backup.id.clone(),
            state: backup.state_name(),
            region: backup.region.clone(),
            cluster: backup.cluster_id().to_owned(),
        });
        let key_stores = account.key_stores.iter().map(|store| KeyStoreStatus {
            id: store.id.clone(),
            state: store.state_name(),
            name: store.name().to_owned(),
        });
        Self {
            time: world.clock.format("%FT%TZ"),
            clusters: clusters.collect(),
            backups: backups.collect(),
            key_stores: key_stores.collect(),
            api_faults: account.api_faults.iter().map(ApiFault::to_string).collect(),
            all_simulated: world.unsupported.is_empty(),
        }
    }

    fn to_text(&self) -> String {
        let mut lines = vec![
            format!("Simulated time: {}", self.time),
            format!("Clusters: {}", self.clusters.len()),
        ];
        for cluster in &self.clusters {
            let marker = if cluster.current { "  (current)" } else { "" };
            lines.push(format!(
                "  {}  {}  {}  {}  {}{marker}",
                cluster.id, cluster.state, cluster.region, cluster.hsm_type, cluster.mode
            ));
            lines.extend(cluster.hsms.iter().map(HsmStatus::to_text));
        }
        lines.push(format!("Backups: {}", self.backups.len()));
        for backup in &self.backups {
            lines.push(format!(
                "  {}  {}  {}  {}",
                backup.id, backup.state, backup.region, backup.cluster
            ));
        }
        lines.push(format!("Key stores: {}", self.key_stores.len()));
        for store in &self.key_stores {
            lines.push(format!("  {}  {}  {}", store.id, store.state, store.name));
        }
        if !self.api_faults.is_empty() {
            lines.push(format!("API faults: {}", self.api_faults.join("; ")));
        }
        if !self.all_simulated {
            lines.push(
                "Some calls weren't simulated. To list them, run 'hsm-dojo check FILE \
                 all-simulated'."
                    .to_owned(),
            );
        }
        let escaped: Vec<_> = lines
            .iter()
            .map(|line| escape_control(line).replace('\n', "\\n"))
            .collect();
        escaped.join("\n")
    }
}

fn hsms(record: &ClusterRecord) -> Vec<HsmStatus> {
    let running = record.cluster.nodes().iter().map(|node| HsmStatus {
        id: node.hsm().id().to_owned(),
        state: "ACTIVE",
        address: node.eni_ip.clone(),
        zone: node.availability_zone.clone(),
        users: Some(node.hsm().users().len()),
        keys: Some(node.hsm().keys().len()),
        faults: node.faults().list().iter().map(Fault::to_spec).collect(),
    });
    let pending = record.pending_hsms.iter().map(|hsm| HsmStatus {
        id: hsm.id.clone(),
        state: hsm.phase.state_name(),
        address: hsm.address.clone(),
        zone: hsm.zone.clone(),
        users: None,
        keys: None,
        faults: Vec::new(),
    });
    running.chain(pending).collect()
}

impl HsmStatus {
    fn to_text(&self) -> String {
        let mut line = format!(
            "    {}  {}  {}  {}",
            self.id, self.state, self.zone, self.address
        );
        if let Some((users, keys)) = self.users.zip(self.keys) {
            line += &format!("  users: {users}  keys: {keys}");
        }
        if !self.faults.is_empty() {
            line += &format!("  faults: {}", self.faults.join("; "));
        }
        line
    }
}
