//! A session of the machines, with what only the app knows of it: the tool that runs there.

use std::ops::{Deref, DerefMut};

use dojo_base::console::Console;
use dojo_cluster::{
    cloudhsm_cli::Environment,
    hsm::{Client, User},
};
use dojo_machine::{MachineId, SavedSession};
use serde::{Deserialize, Serialize};

use super::{
    World,
    extension::EXTENSION,
    tools::{Cli, CloudhsmMgmtUtil, KeyMgmtUtil, Tool, derived},
};

/// The processes of one terminal. It has the methods of [`dojo_machine::Session`], too.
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
    /// Returns a session with a shell on one of the machines.
    pub fn shell(client: Client, machine: MachineId, world: &World) -> Self {
        Self(dojo_machine::Session::shell(client.0, machine, world))
    }

    /// Returns a session with one tool and no shell, started with these arguments and variables. The front end serves
    /// its file requests. A program that configures a tool has ended already.
    pub fn alone(
        tool: Tool,
        client: Client,
        arguments: &[String],
        environment: Environment,
        world: &mut World,
        console: &mut Console,
    ) -> Self {
        let derived = derived(&environment);
        Self(dojo_machine::Session::alone(
            client.0,
            tool.installed(),
            arguments,
            derived,
            world,
            console,
        ))
    }

    /// Returns the session as it was when its terminal was opened; `None` for one without a shell.
    pub fn reopened(&self, world: &World) -> Option<Self> {
        self.0.reopened(world).map(Self)
    }

    /// Returns the process that holds the device sessions of its programs.
    pub fn client(&self) -> Client {
        Client(self.number())
    }

    /// Returns the mode of the utility, where that has the terminal: `global`, `server` or `limited`; else empty.
    pub fn mode(&self, world: &World) -> &'static str {
        self.foreground()
            .map_or("", |CloudhsmMgmtUtil { cmu }| cmu.mode(&world.cluster))
    }

    /// Returns who is logged in on each server of the tool that has the terminal, by address; nothing without a tool.
    pub fn logins<'a>(&'a self, world: &'a World) -> Vec<(&'a str, Option<&'a User>)> {
        let of_cmu = self
            .foreground()
            .map(|CloudhsmMgmtUtil { cmu }| cmu.logins(&world.cluster));
        let of_cli = || {
            self.foreground()
                .map(|Cli { cli }| cli.logins(&world.cluster))
        };
        let of_kmu = || {
            self.foreground()
                .map(|KeyMgmtUtil { kmu }| kmu.logins(&world.cluster))
        };
        of_cmu.or_else(of_cli).or_else(of_kmu).unwrap_or_default()
    }

    /// Returns true if the utility asks what to do about a deletion that a roll-back would take back on some server.
    pub fn can_restore(&self) -> bool {
        self.foreground()
            .is_some_and(|CloudhsmMgmtUtil { cmu }| cmu.can_restore())
    }
}
