//! The configuration of a tool without a shell: where it is, which addresses it gives a new world, and why the tool
//! could not start with it.

use dojo_cluster::{cloudhsm_cli, cmu};

use super::local_file::LocalFile;
use crate::host::{ClientFiles, ClientPaths, Tool, World};

/// The configuration file of a tool.
#[derive(Debug)]
pub(super) struct ConfigFile {
    pub tool: Tool,
    pub path: String,
    /// The file at this path on this machine.
    pub file: LocalFile,
}

impl ConfigFile {
    /// Reads the configuration that a tool asks for when it starts with these arguments. CMU is told its path.
    /// CloudHSM CLI knows one for each system, here that of a world.
    pub fn read(tool: Tool, args: &[String], world: &World) -> Option<Self> {
        let path = match (tool, args) {
            (Tool::Cmu, [path]) => path.clone(),
            (Tool::Cmu, _) => return None,
            _ => world.instance.flavour.cli_config().to_owned(),
        };
        Some(Self { tool, file: LocalFile::read(&path), path })
    }

    /// Returns the addresses that the file on this machine lists.
    pub fn local_hosts(&self) -> Vec<String> {
        self.file.text().map_or_else(Vec::new, |text| self.hosts(&text))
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
            _ => cloudhsm_cli::Config::read(text).err().map(|error| error.to_string()),
        }
    }

    /// Says why the tool did not start, if the configuration is the reason.
    pub fn explain(&self, world: &World) -> Option<String> {
        let path = &self.path;
        if self.tool == Tool::Cli && path != world.instance.flavour.cli_config() {
            // The world is an earlier one on another system. Its own configuration was read.
            return None;
        }
        if let LocalFile::Unreadable(error) = &self.file {
            return Some(format!("{path} on this machine cannot be read: {error}."));
        }
        let place = if matches!(self.file, LocalFile::Missing) { "in the lab" } else { "on this machine" };
        let Ok(bytes) = self.file.or_in_lab(world, path) else {
            let usual = Some(world.instance.cmu_config()).filter(|usual| self.tool == Tool::Cmu && usual != path);
            let other = usual.map(|usual| format!(" The lab has {usual}.")).unwrap_or_default();
            return Some(format!(
                "There is no {path} that lists servers, neither on this machine nor in the lab.{other}"
            ));
        };
        let text = String::from_utf8_lossy(&bytes);
        if let Some(why) = self.error(&text) {
            return Some(format!("{path} {place} is no configuration that lists servers: {why}."));
        }
        let hosts = self.hosts(&text);
        let (known, unknown): (Vec<_>, Vec<_>) = hosts.iter().partition(|host| world.cluster.at(host).is_some());
        // One server is enough for CloudHSM CLI: it finds the others through it.
        let unknown = unknown.first().filter(|_| self.tool == Tool::Cmu || known.is_empty())?;
        let known: Vec<&str> = world.cluster.nodes().iter().map(|node| node.eni_ip.as_str()).collect();
        let has = if known.is_empty() { "no HSM".to_owned() } else { known.join(", ") };
        Some(format!("{path} {place} lists the server {unknown}, which this world does not have. It has {has}."))
    }
}
