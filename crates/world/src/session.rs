//! A terminal session, extended with accessors for the state of the HSM tool running in it.

use std::ops::{Deref, DerefMut};

use dojo_base::console::Console;
use dojo_base::passwords::PasswordMemory;
use dojo_cluster::{
    cloud::Cluster,
    cloudhsm_cli::Environment,
    hsm::{Client, User},
};
use dojo_machine::{MachineId, SavedSession};
use serde::{Deserialize, Serialize};

use super::{
    World,
    extension::EXTENSION,
    tools::{Cli, CloudhsmMgmtUtil, KeyMgmtUtil, Tool, encode_environment},
};

/// The processes running in one terminal. This dereferences to [`dojo_machine::Session`] and adds
/// methods for the HSM tools.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(try_from = "SavedSession")]
pub struct Session(dojo_machine::Session);

impl TryFrom<SavedSession> for Session {
    type Error = String;

    fn try_from(saved: SavedSession) -> Result<Self, String> {
        saved.open(&EXTENSION).map(Self)
    }
}

impl Deref for Session {
    type Target = dojo_machine::Session;

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Session {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl Session {
    /// Makes the session leave the passwords in `memory` out whenever it's saved, and gives it the
    /// text of any that it was saved without.
    pub fn use_passwords(&mut self, memory: &PasswordMemory) {
        self.0.use_passwords(memory, &EXTENSION);
    }

    /// Starts a session with a shell on `machine`. `client` identifies this terminal to the HSMs
    /// when a tool connects to them.
    pub fn shell(client: Client, machine: MachineId, world: &World) -> Self {
        Self(dojo_machine::Session::shell(client.0, machine, world))
    }

    /// Starts a session that runs one tool without a shell. The front end handles the tool's file
    /// requests. The configure tools run to completion before this returns.
    pub fn standalone(
        tool: Tool,
        client: Client,
        arguments: &[String],
        environment: Environment,
        world: &mut World,
        console: &mut Console,
    ) -> Self {
        let derived = encode_environment(&environment);
        Self(dojo_machine::Session::standalone(
            client.0,
            tool.installed(),
            arguments,
            derived,
            world,
            console,
        ))
    }

    /// Returns a new shell session on this terminal's original machine, or `None` if the terminal
    /// has no shell.
    pub fn reopened(&self, world: &World) -> Option<Self> {
        self.0.reopened(world).map(Self)
    }

    /// Returns the ID that the HSMs use to associate their sessions with this terminal.
    pub fn client(&self) -> Client {
        Client(self.number())
    }

    /// Returns CMU's mode (`global`, `server`, or `limited`), or an empty string if CMU isn't in
    /// the foreground.
    pub fn mode(&self, cluster: &Cluster) -> &'static str {
        self.foreground()
            .map_or("", |CloudhsmMgmtUtil { cmu }| cmu.mode(cluster))
    }

    /// Returns an `(IP address, logged-in user)` pair for each of the foreground tool's servers.
    /// The list is empty if no HSM tool is in the foreground.
    pub fn logins<'a>(&'a self, cluster: &'a Cluster) -> Vec<(&'a str, Option<&'a User>)> {
        if let Some(CloudhsmMgmtUtil { cmu }) = self.foreground() {
            cmu.logins(cluster)
        } else if let Some(Cli { cli }) = self.foreground() {
            cli.logins(cluster)
        } else if let Some(KeyMgmtUtil { kmu }) = self.foreground() {
            kmu.logins(cluster)
        } else {
            Vec::new()
        }
    }

    /// Returns `true` if CMU is asking how to handle a failed `deleteUser`, and choosing rollback
    /// would restore the user on at least one server.
    pub fn can_restore(&self) -> bool {
        self.foreground()
            .is_some_and(|CloudhsmMgmtUtil { cmu }| cmu.can_roll_back())
    }
}
