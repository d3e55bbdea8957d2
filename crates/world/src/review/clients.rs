//! Reads the Client SDK 5 configuration files on the client instance.

use dojo_base::saved::{self, Value};
use dojo_cluster::{
    client::Server,
    cloud::Cluster,
    cloudhsm_cli::{CLIENT_FILE_KEYS, Config},
};
use dojo_pkcs11::config::option::SKIP_AVAILABILITY_CHECK;

use crate::host::{ClientPaths, World};

/// One component's settings for the cluster under review.
pub(super) struct ClientSettings {
    /// The component's name, as it appears in the middle of a sentence.
    pub name: &'static str,
    /// The program that edits the component's configuration file.
    pub configure: &'static str,
    /// The enabled HSMs. Empty if the component hasn't been configured.
    pub servers: Vec<Server>,
    pub trust_anchor_path: String,
    pub has_certificate: bool,
    pub skips_availability_check: bool,
}

#[derive(Default)]
pub(super) struct Clients {
    pub settings: Vec<ClientSettings>,
    /// The path of a configuration file that couldn't be parsed.
    pub unreadable: Option<&'static str>,
}

impl Clients {
    pub fn of(world: &World, cluster: &Cluster) -> Self {
        let components = [
            (
                "CloudHSM CLI",
                "configure-cli",
                world.instance.flavour.cli_config(),
            ),
            (
                "the PKCS #11 library",
                "configure-pkcs11",
                dojo_pkcs11::config::PATH,
            ),
        ];
        let mut clients = Self::default();
        for (name, configure, path) in components {
            let Some(file) = world.instance.read_file(path) else {
                continue;
            };
            let json = saved::parse(&String::from_utf8_lossy(file)).unwrap_or_default();
            let Ok(config) = saved::from_value::<Config>(&json) else {
                clients.unreadable = Some(path);
                continue;
            };
            let mut server_lists = config.all_servers().unwrap_or_default().into_iter();
            for entry in json["clusters"].as_array().into_iter().flatten() {
                let entry = &entry["cluster"];
                let servers = server_lists.next().unwrap_or_default();
                if is_for_another_cluster(entry, &servers, world, cluster) {
                    continue;
                }
                clients.settings.push(ClientSettings {
                    name,
                    configure,
                    servers,
                    trust_anchor_path: entry["hsm_ca_file"].as_str().unwrap_or_default().to_owned(),
                    has_certificate: CLIENT_FILE_KEYS.iter().all(|key| entry[key].is_string()),
                    skips_availability_check: entry["options"][SKIP_AVAILABILITY_CHECK] == true,
                });
            }
        }
        clients
    }

    /// Iterates over the components that list at least one HSM.
    pub fn configured(&self) -> impl Iterator<Item = &ClientSettings> {
        self.settings
            .iter()
            .filter(|settings| !settings.servers.is_empty())
    }
}

/// Decides by the HSMs that an entry lists, or by its cluster ID if none of them exists anymore.
fn is_for_another_cluster(
    entry: &Value,
    servers: &[Server],
    world: &World,
    cluster: &Cluster,
) -> bool {
    let mut ids: Vec<_> = servers
        .iter()
        .filter_map(|server| world.cluster.with_hsm_at(&server.hostname))
        .map(Cluster::id)
        .collect();
    if ids.is_empty() {
        ids.extend(entry["cluster_id"].as_str());
    }
    !ids.is_empty() && !ids.contains(&cluster.id())
}
