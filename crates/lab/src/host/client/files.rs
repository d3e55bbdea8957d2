//! Reads and changes the files of the client on a machine.

use dojo_base::clock::LabTime;
use dojo_cluster::{
    assets,
    client::Server,
    cloudhsm_cli::{Config, NO_ADDRESS},
    cmu::configured_hosts,
};
use dojo_machine::{Flavour, Machine};

use super::{ClientPaths, config, install::asset};

/// The files of the client on a machine.
pub trait ClientFiles {
    /// Returns the addresses that the configuration of CMU lists.
    fn configured_hosts(&self) -> Vec<String>;

    /// Returns the servers and the path of the trust anchor in the configuration of CloudHSM CLI; `None` where the tool
    /// cannot use it.
    fn cli_configuration(&self) -> Option<(Vec<Server>, String)>;

    /// Returns the path of the configuration file of the client daemon.
    fn client_config(&self) -> &'static str;

    /// Returns the path of the list that the daemon with this id keeps of the HSMs it has found
    /// (`docs/reference/host.md` 3.4). The first daemon is 1.
    fn cluster_info(&self, daemon: &str) -> String;

    /// Returns the configuration file of the client daemon for an HSM at this address.
    fn client_for(&self, address: &str) -> String;

    /// Returns the path of the configuration file of CMU.
    fn cmu_config(&self) -> &'static str;

    /// Replaces the issuing certificate by a foreign one, the client's own, or removes it. The right one stays in the
    /// user's home, under this name.
    fn spoil_issuing_certificate(&mut self, foreign: bool, name: &str);

    /// Returns the configuration files of the installed tools for these addresses, with their paths. Without an address
    /// that of CloudHSM CLI has the placeholder of its package.
    fn configurations_for(&self, addresses: &[&str]) -> Vec<(&'static str, String)>;

    /// Returns CMU's configuration as `configure` would write it for these addresses.
    fn configured_for(&self, addresses: &[&str]) -> String;
}

impl ClientFiles for Machine {
    fn configured_hosts(&self) -> Vec<String> {
        let text = self
            .bytes(self.cmu_config())
            .and_then(|bytes| std::str::from_utf8(bytes).ok());
        text.map_or_else(Vec::new, configured_hosts)
    }

    fn cli_configuration(&self) -> Option<(Vec<Server>, String)> {
        let text = self
            .bytes(self.flavour.cli_config())
            .and_then(|bytes| std::str::from_utf8(bytes).ok());
        Config::read(text?).ok()?.servers().ok()
    }

    fn client_config(&self) -> &'static str {
        self.flavour.client_config()
    }

    fn cluster_info(&self, daemon: &str) -> String {
        match self.flavour {
            Flavour::Linux => format!("/opt/cloudhsm/daemon/{daemon}/cluster.info"),
            Flavour::Windows => {
                format!(r"C:\ProgramData\Amazon\CloudHSM\daemon\{daemon}\cluster.info")
            }
        }
    }

    fn client_for(&self, address: &str) -> String {
        config::daemon(self.flavour, &[(address.to_owned(), address.to_owned())])
    }

    fn cmu_config(&self) -> &'static str {
        self.flavour.cmu_config()
    }

    fn spoil_issuing_certificate(&mut self, foreign: bool, name: &str) {
        let path = self.flavour.customer_ca();
        let style = self.flavour.style();
        let home = style.display(&self.home.join(name));
        self.files.put(
            &home,
            asset(assets::CUSTOMER_CA),
            &self.user,
            0o644,
            LabTime::default(),
        );
        match foreign {
            true => self.files.put(
                path,
                asset(assets::CLIENT_CRT),
                self.flavour.owner(),
                0o644,
                LabTime::default(),
            ),
            // A file that is not there is missing already.
            false => _ = self.files.remove(&style.path(path)),
        }
    }

    fn configurations_for(&self, addresses: &[&str]) -> Vec<(&'static str, String)> {
        let (cmu, cli) = (self.flavour.cmu_config(), self.flavour.cli_config());
        let listed = if addresses.is_empty() {
            &[NO_ADDRESS]
        } else {
            addresses
        };
        let files = [
            (cmu, self.configured_for(addresses)),
            (cli, config::cli(self.flavour, listed).text()),
        ];
        files
            .into_iter()
            .filter(|(path, _)| self.bytes(path).is_some())
            .collect()
    }

    fn configured_for(&self, addresses: &[&str]) -> String {
        let servers: Vec<_> = addresses
            .iter()
            .map(|ip| ((*ip).to_owned(), (*ip).to_owned()))
            .collect();
        config::cmu(self.flavour, &servers)
    }
}
