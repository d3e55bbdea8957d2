//! The configuration of a tool without a shell: where it is, which addresses it gives a new world, and why the tool
//! could not start with it.

use std::path::PathBuf;

use dojo_base::diagnosis::{Expected, diagnose};
use dojo_cluster::{
    client::{PORT, SDK_PORT},
    cloudhsm_cli, cmu,
};
use dojo_lab::host::{ClientFiles, ClientPaths, Tool, World};

use super::local_file::{LocalFile, locate};
use crate::{
    commands::certificate,
    world::{client_folder::ClientFolder, lookup},
};

/// The configuration file of a tool.
#[derive(Debug)]
pub(crate) struct ConfigFile {
    pub tool: Tool,
    pub path: String,
    /// Where this machine has it, which may be in the client folder.
    pub found: PathBuf,
    /// The file there.
    pub file: LocalFile,
}

impl ConfigFile {
    /// Reads the configuration that a tool asks for when it starts with these arguments. CMU is told its path.
    /// CloudHSM CLI knows one for each system, here that of a world, unless it is told another one.
    pub fn read(
        tool: Tool,
        args: &[String],
        world: &World,
        folder: Option<&ClientFolder>,
    ) -> Option<Self> {
        let path = match (tool, args) {
            (Tool::Cmu, [path]) => path.clone(),
            (Tool::Cmu | Tool::Kmu | Tool::Aws, _) => return None,
            _ => cloudhsm_cli::named_config(args)
                .unwrap_or_else(|| world.instance.flavour.cli_config().to_owned()),
        };
        let found = locate(&path, folder);
        Some(Self {
            tool,
            file: LocalFile::read(found.as_deref()),
            found: found.unwrap_or_else(|| path.clone().into()),
            path,
        })
    }

    /// Returns the addresses that the file on this machine lists.
    pub fn local_hosts(&self) -> Vec<String> {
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

    /// Returns what is wrong with the text of a configuration.
    fn error(&self, text: &str) -> Option<String> {
        match self.tool {
            Tool::Cmu => cmu::config_error(text),
            _ => cloudhsm_cli::Config::read(text)
                .err()
                .map(|error| error.to_string()),
        }
    }

    /// Says what is wrong with the certificate that the configuration names.
    pub fn explain_trust_anchor(
        &self,
        world: &World,
        folder: Option<&ClientFolder>,
    ) -> Option<String> {
        let bytes = self.file.or_in_lab(world, &self.path).ok()?;
        let text = String::from_utf8_lossy(&bytes);
        let paths = match self.tool {
            Tool::Cmu => cmu::configured_trust_anchors(&text),
            _ => vec![cloudhsm_cli::Config::read(&text).ok()?.servers().ok()?.1],
        };
        paths.iter().find_map(|path| {
            let found = locate(path, folder);
            // The tool has read a pipe already.
            if found.as_ref().is_some_and(|found| !found.is_file()) {
                return None;
            }
            let file = LocalFile::read(found.as_deref())
                .or_in_lab(world, path)
                .ok();
            let in_folder = folder
                .zip(path.strip_prefix(crate::world::client_folder::ETC))
                .map(|(folder, name)| folder.path().join(name));
            let shown = found.or(in_folder).unwrap_or_else(|| path.into());
            certificate::explain(&shown, file.as_deref(), &world.cluster)
        })
    }

    /// Says why the tool did not start, if the configuration is the reason.
    pub fn explain(&self, world: &World) -> Option<String> {
        let path = &self.path;
        let found = self.found.display();
        if let LocalFile::Unreadable(error) = &self.file {
            return Some(format!("Can't read {found} on this computer: {error}."));
        }
        let place = if matches!(self.file, LocalFile::Missing) {
            "in the lab"
        } else {
            "on this computer"
        };
        let Ok(bytes) = self.file.or_in_lab(world, path) else {
            let usual = Some(world.instance.cmu_config())
                .filter(|usual| self.tool == Tool::Cmu && usual != path);
            let other = usual
                .map(|usual| format!(" The lab's configuration file is {usual}."))
                .unwrap_or_default();
            return Some(format!(
                "Can't find the configuration file {path} on this computer or in the lab.{other}"
            ));
        };
        if diagnose(&bytes, Expected::Text).is_some() {
            // The lab has said so.
            return None;
        }
        let text = String::from_utf8_lossy(&bytes);
        if let Some(why) = self.error(&text) {
            return Some(format!(
                "The file {found} {place} isn't a valid configuration file: {why}."
            ));
        }
        let hosts = self.hosts(&text);
        let servers = cloudhsm_cli::Config::read(&text)
            .ok()
            .and_then(|config| config.servers().ok());
        if servers.is_some_and(|(servers, _)| servers.iter().all(|server| server.port != SDK_PORT))
        {
            let wanted = format!(
                "a cluster of type hsm1 or hsm2m that has an enabled server on port {SDK_PORT}"
            );
            return Some(format!(
                "The configuration file {found} {place} must list {wanted}."
            ));
        }
        let port = if self.tool == Tool::Cmu {
            PORT
        } else {
            SDK_PORT
        };
        if hosts.iter().any(|host| world.cluster.at(host).is_some()) && !world.cluster.admits(port)
        {
            return Some(format!(
                "The cluster's security group doesn't allow traffic from the client instance on port {port}. \
                 Attach that security group to the instance, or add an inbound rule for the instance."
            ));
        }
        let (known, unknown): (Vec<_>, Vec<_>) = hosts
            .iter()
            .partition(|host| world.cluster.at(host).is_some());
        // One server is enough for CloudHSM CLI: it finds the others through it.
        let unknown = unknown
            .first()
            .filter(|_| self.tool == Tool::Cmu || known.is_empty())?;
        let known: Vec<&str> = world
            .cluster
            .nodes()
            .iter()
            .map(|node| node.eni_ip.as_str())
            .collect();
        let available = lookup::available_hsms(&known);
        Some(format!(
            "The configuration file {found} {place} lists {unknown}, but there's no HSM at that IP \
             address. {available}"
        ))
    }
}
