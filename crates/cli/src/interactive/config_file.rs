//! Finds a standalone tool's configuration file and explains any configuration problem that keeps
//! the tool from starting.

use std::path::PathBuf;

use dojo_base::diagnosis::{Expected, diagnose};
use dojo_cluster::{
    client::{CMU_PORT, SDK_PORT, Server},
    cloudhsm_cli, cmu,
};
use dojo_reference::Cause;
use dojo_store::{
    client_directory::{ClientDirectory, ETC},
    local_file::{LocalFile, locate},
};
use dojo_world::{ClientFiles, ClientPaths, Tool, World};

use crate::{args::lookup, commands::certificate};

/// The configuration file for CMU or CloudHSM CLI, which is read before the tool starts.
#[derive(Debug)]
pub(crate) struct ConfigFile {
    pub tool: Tool,
    /// The path that the tool will request, such as `/opt/cloudhsm/etc/cloudhsm-cli.cfg`.
    pub path: String,
    /// The file's path on this computer, possibly inside the configuration directory. Falls back to
    /// `path` if the file is missing or exists only in the lab.
    pub real_path: PathBuf,
    pub file: LocalFile,
}

impl ConfigFile {
    /// Reads the configuration file that `tool` will request. Returns `None` if the tool won't read
    /// a configuration file.
    ///
    /// CMU takes the path as its only argument. CloudHSM CLI uses the default path for the world's
    /// operating system unless `args` specifies a different path.
    pub(crate) fn read(
        tool: Tool,
        args: &[String],
        world: &World,
        directory: Option<&ClientDirectory>,
    ) -> Option<Self> {
        let path = match (tool, args) {
            (Tool::Cmu, [path]) => path.clone(),
            (Tool::Cmu | Tool::Kmu | Tool::Aws, _) => return None,
            _ => cloudhsm_cli::config_path_argument(args)
                .unwrap_or_else(|| world.instance.flavour.cli_config().to_owned()),
        };

        let real_path = locate(&path, directory);
        Some(Self {
            tool,
            file: LocalFile::read(real_path.as_deref()),
            real_path: real_path.unwrap_or_else(|| path.clone().into()),
            path,
        })
    }

    /// Returns the HSM IP addresses in the configuration file on this computer, or an empty list if
    /// there's no such file.
    pub(crate) fn local_hosts(&self) -> Vec<String> {
        self.file
            .text()
            .map_or_else(Vec::new, |text| self.hosts(&text))
    }

    fn hosts(&self, text: &str) -> Vec<String> {
        match self.tool {
            Tool::Cmu => cmu::configured_hosts(text),
            _ => cloudhsm_cli::configured_hosts(text),
        }
    }

    fn parse_error(&self, text: &str) -> Option<String> {
        match self.tool {
            Tool::Cmu => cmu::config_error(text),
            _ => cloudhsm_cli::Config::parse(text)
                .err()
                .map(|error| error.to_string()),
        }
    }

    /// Explains what's wrong with the configured CA certificate, if anything.
    pub(crate) fn explain_trust_anchor(
        &self,
        world: &World,
        directory: Option<&ClientDirectory>,
    ) -> Option<String> {
        let bytes = self.file.bytes_or_emulated(world, &self.path).ok()?;
        let text = String::from_utf8_lossy(&bytes);
        let paths = match self.tool {
            Tool::Cmu => cmu::configured_trust_anchors(&text),
            _ => vec![entry_in_use(&text, world)?.1],
        };

        paths.iter().find_map(|path| {
            let real_path = locate(path, directory);
            // Skip anything that isn't a regular file. It could be a pipe that the tool has already
            // drained.
            if real_path.as_ref().is_some_and(|path| !path.is_file()) {
                return None;
            }

            let contents = LocalFile::read(real_path.as_deref())
                .bytes_or_emulated(world, path)
                .ok();
            let in_directory = directory
                .zip(path.strip_prefix(ETC))
                .map(|(directory, name)| directory.path().join(name));
            let display_path = real_path.or(in_directory).unwrap_or_else(|| path.into());
            certificate::explain(&display_path, contents.as_deref(), world.cluster.current())
        })
    }

    /// Explains the configuration problem that kept the tool from starting. Returns `None` if the
    /// configuration looks correct or the problem has already been explained.
    pub(crate) fn explain(&self, world: &World) -> Option<String> {
        let real_path = self.real_path.display();
        if let LocalFile::Unreadable(error) = &self.file {
            return Some(format!("Can't read {real_path} on this computer: {error}."));
        }
        let Ok(bytes) = self.file.bytes_or_emulated(world, &self.path) else {
            return Some(self.explain_missing(world));
        };
        if diagnose(&bytes, Expected::Text).is_some() {
            // The lab has already printed a notice about the file's encoding.
            return None;
        }

        let location = if matches!(self.file, LocalFile::Missing) {
            "in the lab"
        } else {
            "on this computer"
        };
        let text = String::from_utf8_lossy(&bytes);
        if let Some(reason) = self.parse_error(&text) {
            return Some(format!(
                "The file {real_path} {location} isn't a valid configuration file: {reason}."
            ));
        }

        let entry = entry_in_use(&text, world);
        if let Some((servers, _)) = &entry
            && servers.iter().all(|server| server.port != SDK_PORT)
        {
            let requirement = format!(
                "a cluster of type hsm1 or hsm2m that has an enabled server on port {SDK_PORT}"
            );
            return Some(format!(
                "The configuration file {real_path} {location} must list {requirement}."
            ));
        }

        let hosts = match entry {
            Some((servers, _)) => servers.into_iter().map(|server| server.hostname).collect(),
            None => self.hosts(&text),
        };
        let has_hsm = |host: &String| world.cluster.current().hsm_at(host).is_some();
        let lists_an_hsm = hosts.iter().any(has_hsm);
        let port = if self.tool == Tool::Cmu {
            CMU_PORT
        } else {
            SDK_PORT
        };
        if lists_an_hsm && !world.cluster.current().allows_port(port) {
            let Cause { cause, fix, .. } = Cause::find("cannot-connect", "closed-port")?;
            let cause = cause.trim_end_matches('.');
            return Some(format!("{cause} on port {port}. {fix}"));
        }

        // CloudHSM CLI only needs one HSM's address, because it discovers the others from that HSM.
        if lists_an_hsm && self.tool != Tool::Cmu {
            return None;
        }
        let unknown = hosts
            .iter()
            .find(|host| world.cluster.with_hsm_at(host).is_none())?;
        let mut records = world
            .account()
            .into_iter()
            .flat_map(|account| &account.clusters);
        if let Some(record) = records.find(|record| {
            record
                .pending_hsms
                .iter()
                .any(|hsm| hsm.address == *unknown)
        }) {
            let fix = &Cause::find("cannot-connect", "not-ready")?.fix;
            return Some(format!(
                "The HSM at {unknown} isn't accepting connections. Its cluster is {}. {}",
                record.cluster.state().word(),
                fix.replace('`', "")
            ));
        }
        let addresses: Vec<&str> = world
            .cluster
            .current()
            .nodes()
            .iter()
            .map(|node| node.eni_ip.as_str())
            .collect();
        let available = lookup::available_hsms(&addresses);
        Some(format!(
            "The configuration file {real_path} {location} lists {unknown}, but there's no HSM at \
             that IP address. {available}"
        ))
    }

    fn explain_missing(&self, world: &World) -> String {
        let path = &self.path;
        let default_path = world.instance.cmu_config();
        let hint = if self.tool == Tool::Cmu && default_path != path {
            format!(" The lab's configuration file is {default_path}.")
        } else {
            String::new()
        };
        format!("Can't find the configuration file {path} on this computer or in the lab.{hint}")
    }
}

/// Returns the servers and trust anchor of the CloudHSM CLI entry for the current cluster, which is
/// the one that the tool used last. Failing that, it prefers an entry that matches no cluster.
fn entry_in_use(text: &str, world: &World) -> Option<(Vec<Server>, String)> {
    let entries = cloudhsm_cli::Config::parse(text).ok()?.entries();
    entries.min_by_key(|(servers, _)| {
        let cluster = servers
            .iter()
            .find_map(|server| world.cluster.with_hsm_at(&server.hostname));
        let is_current =
            cluster.is_some_and(|cluster| cluster.id() == world.cluster.current().id());
        (!is_current, cluster.is_some())
    })
}
