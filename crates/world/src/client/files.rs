//! Reads, generates, and updates the CloudHSM client's files on an emulated machine.

use dojo_base::clock::LabTime;
use dojo_cluster::{
    assets,
    client::Server,
    cloudhsm_cli::{ADDRESS_PLACEHOLDER, Config},
    cmu::configured_hosts,
};
use dojo_machine::{Flavour, Machine};

use super::{ClientPaths, config, install::asset};

/// Extends [`Machine`] with access to the CloudHSM client's configuration and certificate files.
pub trait ClientFiles {
    /// Returns the HSM addresses in CMU's configuration file. The list is empty if the file is
    /// missing.
    fn configured_hosts(&self) -> Vec<String>;

    /// Returns the servers and the trust anchor path from CloudHSM CLI's configuration file, or
    /// `None` if the file doesn't exist or can't be parsed.
    fn cli_configuration(&self) -> Option<(Vec<Server>, String)>;

    /// Returns the path of the daemon's configuration file, `cloudhsm_client.cfg`.
    fn daemon_config(&self) -> &'static str;

    /// Returns the path of the `cluster.info` file, where a daemon lists the HSMs that it has
    /// discovered (`docs/reference/host.md` §3.4). `daemon` is the daemon's ID, normally `1`.
    fn cluster_info_path(&self, daemon: &str) -> String;

    /// Generates the daemon's configuration file for the HSM at this IP address.
    fn daemon_config_for(&self, address: &str) -> String;

    /// Returns the path of CMU's configuration file, `cloudhsm_mgmt_util.cfg`.
    fn cmu_config(&self) -> &'static str;

    /// Breaks the installed issuing certificate so that a learner can repair it. The file is
    /// replaced with an unrelated certificate if `replace` is `true`, and deleted otherwise. The
    /// correct certificate is left in the home directory as `name`.
    fn break_issuing_certificate(&mut self, replace: bool, name: &str);

    /// Generates CMU and CloudHSM CLI configuration files for the HSMs at `addresses`, as
    /// `(path, contents)` pairs. Includes only files that already exist on this machine. If
    /// `addresses` is empty, CloudHSM CLI's file gets the placeholder address that it ships with.
    fn configurations_for(&self, addresses: &[&str]) -> Vec<(&'static str, String)>;

    /// Generates CMU's configuration file as `configure` would write it for these IP addresses.
    fn cmu_config_for(&self, addresses: &[&str]) -> String;

    /// Generates the PKCS #11 library's configuration file for the HSMs at these IP addresses.
    fn pkcs11_config_for(&self, addresses: &[&str]) -> String;
}

impl ClientFiles for Machine {
    fn configured_hosts(&self) -> Vec<String> {
        let text = self
            .read_file(self.cmu_config())
            .and_then(|bytes| std::str::from_utf8(bytes).ok());
        text.map_or_else(Vec::new, configured_hosts)
    }

    fn cli_configuration(&self) -> Option<(Vec<Server>, String)> {
        let text = str::from_utf8(self.read_file(self.flavour.cli_config())?).ok()?;
        Config::parse(text).ok()?.servers().ok()
    }

    fn pkcs11_config_for(&self, addresses: &[&str]) -> String {
        config::pkcs11(self.flavour, addresses)
    }

    fn daemon_config(&self) -> &'static str {
        self.flavour.daemon_config()
    }

    fn cluster_info_path(&self, daemon: &str) -> String {
        match self.flavour {
            Flavour::Linux => format!("/opt/cloudhsm/daemon/{daemon}/cluster.info"),
            Flavour::Windows => {
                format!(r"C:\ProgramData\Amazon\CloudHSM\daemon\{daemon}\cluster.info")
            }
        }
    }

    fn daemon_config_for(&self, address: &str) -> String {
        config::daemon(self.flavour, &[(address.to_owned(), address.to_owned())])
    }

    fn cmu_config(&self) -> &'static str {
        self.flavour.cmu_config()
    }

    fn break_issuing_certificate(&mut self, replace: bool, name: &str) {
        let path = self.flavour.customer_ca();
        let style = self.flavour.style();
        let home_copy = style.display(&self.home.join(name));
        self.files.put(
            &home_copy,
            asset(assets::CUSTOMER_CA),
            &self.user,
            0o644,
            LabTime::default(),
        );

        if replace {
            self.files.put(
                path,
                asset(assets::CLIENT_CRT),
                self.flavour.owner(),
                0o644,
                LabTime::default(),
            );
        } else {
            // It's fine if the file is already missing.
            _ = self.files.remove(&style.path(path));
        }
    }

    fn configurations_for(&self, addresses: &[&str]) -> Vec<(&'static str, String)> {
        let cli_addresses = if addresses.is_empty() {
            &[ADDRESS_PLACEHOLDER]
        } else {
            addresses
        };
        let files = [
            (self.flavour.cmu_config(), self.cmu_config_for(addresses)),
            (
                self.flavour.cli_config(),
                config::cli(self.flavour, cli_addresses).to_json(),
            ),
        ];
        files
            .into_iter()
            .filter(|(path, _)| self.read_file(path).is_some())
            .collect()
    }

    fn cmu_config_for(&self, addresses: &[&str]) -> String {
        let servers: Vec<_> = addresses
            .iter()
            .map(|ip| ((*ip).to_owned(), (*ip).to_owned()))
            .collect();
        config::cmu(self.flavour, &servers)
    }
}
