//! Reads the clients on the client instance, and starts them.

use std::collections::BTreeSet;

use dojo_cluster::client::{CMU_PORT, SDK_PORT, mutual_tls_anchors};
use dojo_machine::Flavour;

use super::Scene;
use crate::{
    ClientConfig, ClientPaths,
    client::read_as,
    probe::{self, Component, Problem},
    review::evidence::{Certificate, Client, ClientKey, Config, Gap, Part, Program},
    trust::CertificateInfo,
};

/// Why a client didn't work.
pub(in crate::review) struct Failure {
    pub problem: Problem,
    /// The client's port, if the security groups block it.
    pub closed_port: Option<u16>,
    /// The path of the client's CA certificate.
    pub trust_anchor: String,
    /// The account that started the client.
    pub user: String,
}

impl<'w> Scene<'w> {
    fn startable(&self) -> &[probe::Client<'w>] {
        (self.startable).get_or_init(|| probe::clients(self.world, self.cluster, Component::ALL))
    }

    fn config(&self, component: Component) -> Config {
        Config {
            program: Program::Simulated(component),
            file: (component.config_path(self.world.instance.flavour)).to_owned(),
            is_simulated: true,
        }
    }

    fn is_malformed(&self, component: Component) -> bool {
        ClientConfig::read(&self.world.instance, component).is_malformed()
    }

    /// Says that the clients in `components` aren't all known, if one's file can't be parsed.
    fn unreadable(&self, components: &[Component]) -> Option<Gap> {
        let component = components.iter().find(|it| self.is_malformed(**it))?;
        let reason = format!(
            "The review couldn't read `{}`",
            self.config(*component).file
        );
        Some(Gap::new(reason, ""))
    }

    /// Says so if `client` needs a file that may be on the user's real computer. Its path is then
    /// relative, or in a directory that the simulator doesn't manage.
    fn outside_simulator(&self, client: &probe::Client) -> Option<Gap> {
        let machine = &self.world.instance;
        let home = machine.files.style().display(&machine.home);
        let is_outside = |path: &str| {
            read_as(machine, path, "root").is_none()
                && path != machine.flavour.customer_ca()
                && !path.starts_with(machine.flavour.etc())
                && !path.starts_with(&home)
        };
        (self.world.real_time.is_some() && client.entry().paths().any(is_outside)).then(|| {
            let reason = "A client wasn't tested, because its files are outside the simulator";
            Gap::new(reason, "")
        })
    }

    pub(in super::super) fn clients(&self) -> Part<Client> {
        let clients = self.startable().iter().map(|client| Client {
            config: self.config(client.component),
            hosts: (client.entry().servers().iter())
                .map(|server| server.hostname.clone())
                .collect(),
            is_for_cluster: true,
            lacks_certificate: client.entry().client_files().is_none(),
            is_on_windows: self.world.instance.flavour == Flavour::Windows,
            is_outdated: false,
        });
        Part::known(clients).incomplete(self.unreadable(Component::ALL))
    }

    pub(in super::super) fn malformed_configs(&self) -> Part<Config> {
        let components = Component::ALL.iter().copied();
        let malformed =
            components.filter(|it| it.is_installed(self.world) && self.is_malformed(*it));
        Part::known(malformed.map(|it| self.config(it)))
    }

    /// The review starts a simulated client instead.
    #[expect(clippy::unused_self, reason = "every part is read through a method")]
    pub(in super::super) fn cut_off_hosts(&self) -> Part<String> {
        Part::known([])
    }

    pub(in super::super) fn unprotected_clients(&self) -> Part<Config> {
        let settings: Vec<_> = (Component::SDK_5.iter())
            .filter_map(|&component| {
                let config = ClientConfig::read(&self.world.instance, component);
                let entry = config.entry_for(self.world, self.cluster)?;
                Some((component, entry.skips_availability_check()))
            })
            .collect();
        let unprotected = settings.iter().filter(|(_, is_off)| *is_off);
        Part::known(unprotected.map(|(component, _)| self.config(*component)))
            .incomplete(self.unreadable(Component::SDK_5))
            .incomplete(settings.is_empty().then(|| {
                Gap::new(
                    "There are no Client SDK 5 settings for this cluster yet",
                    "",
                )
            }))
    }

    pub(in super::super) fn client_certificates(&self) -> Part<Certificate> {
        let anchors: Vec<_> = (mutual_tls_anchors(self.cluster).iter())
            .flat_map(|pem| CertificateInfo::read_all(pem, None))
            .flatten()
            .collect();
        let mut needed = Vec::new();
        for [path, _] in (self.startable().iter()).filter_map(|it| it.entry().client_files()) {
            let file = read_as(&self.world.instance, path, "root").unwrap_or_default();
            let chain = CertificateInfo::read_all(&String::from_utf8_lossy(file), Some(path));
            let issuers = (anchors.iter())
                .filter(|anchor| chain.iter().flatten().any(|link| link.is_issued_by(anchor)));
            needed.push(issuers.max_by_key(|anchor| anchor.expires).cloned());
            needed.extend(chain);
        }
        Part::known(needed.into_iter().filter(Option::is_some).map(Into::into))
    }

    pub(in super::super) fn client_keys(&self) -> Part<ClientKey> {
        let machine = &self.world.instance;
        let keys: BTreeSet<_> = (self.startable().iter())
            .filter_map(|client| {
                let [_, path] = client.entry().client_files()?;
                read_as(machine, path, "root").map(|_| ClientKey {
                    path: path.clone(),
                    is_world_readable: client.entry().is_client_key_exposed(machine),
                })
            })
            .collect();
        if machine.flavour == Flavour::Windows && !keys.is_empty() {
            let reason = "Windows permissions on key files aren't simulated";
            return Part::unknown(Gap::new(reason, ""));
        }
        let mut clients = self.startable().iter();
        Part::known(keys)
            .incomplete(self.unreadable(Component::ALL))
            .incomplete(clients.find_map(|client| self.outside_simulator(client)))
    }

    pub(in super::super) fn start(
        &self,
        client: &Client,
        offline: &[&str],
    ) -> Result<Result<(), Failure>, Gap> {
        let mut all = self.startable().iter();
        let client = all
            .find(|it| Program::Simulated(it.component) == client.config.program)
            .ok_or_else(|| Gap::new("A client isn't simulated", ""))?;
        if let Some(gap) = self.outside_simulator(client) {
            return Err(gap);
        }
        let port = match client.component {
            Component::Cmu => CMU_PORT,
            _ => SDK_PORT,
        };
        Ok(client.start(offline).map_err(|problem| Failure {
            problem,
            closed_port: (!self.cluster.allows_port(port)).then_some(port),
            trust_anchor: client.entry().trust_anchor_path().to_owned(),
            user: self.world.instance.user.clone(),
        }))
    }
}
