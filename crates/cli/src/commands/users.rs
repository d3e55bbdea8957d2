//! `hsm-dojo users`: lists the users on each HSM, as text or JSON.

use dojo_base::{saved, text::escape_control};
use dojo_cluster::{
    cloud::{Cluster, Node},
    hsm::{Client, User},
    hsm_text::user_type_name,
};
use serde::Serialize;

use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    commands::target::Target,
    failure::Failure,
    terminal::screen::Screen,
};

/// A user on one HSM, as one line of output. The field names are the JSON keys.
#[derive(Serialize)]
struct Row<'a> {
    address: &'a str,
    hsm: &'a str,
    id: u32,
    #[serde(rename = "type")]
    user_type: &'static str,
    name: &'a str,
    login_failures: u32,
    locked: bool,
    quorum_key: bool,
    two_factor: bool,
    /// The number of sessions the user is logged in to, not counting the simulated login reported
    /// in `elsewhere`.
    sessions: usize,
    /// Whether `hsm-dojo fault` has logged the user in from another simulated session.
    elsewhere: bool,
}

impl<'a> Row<'a> {
    fn new(node: &'a Node, user: &'a User) -> Self {
        let hsm = node.hsm();
        let is_this_user = |candidate: &User| candidate.id() == user.id();
        let sessions = hsm
            .sessions()
            .filter(|(client, login)| {
                *client != Client::ELSEWHERE && login.is_some_and(is_this_user)
            })
            .count();

        Self {
            address: &node.eni_ip,
            hsm: hsm.id(),
            id: user.id(),
            user_type: user_type_name(user.user_type()),
            name: user.name(),
            login_failures: user.login_failures(),
            locked: hsm.is_locked(user),
            quorum_key: user.has_quorum_key(),
            two_factor: user.has_two_factor(),
            sessions,
            elsewhere: hsm.logged_in_elsewhere().is_some_and(is_this_user),
        }
    }

    fn to_text(&self) -> String {
        let Self {
            address,
            id,
            user_type,
            name,
            login_failures,
            ..
        } = self;
        let mut line = format!("{address:<15}  {id:>5}  {user_type:<5}  {name}");

        let notes = [
            (*login_failures > 0).then(|| format!("failed logins: {login_failures}")),
            self.locked.then(|| "locked out".to_owned()),
            self.two_factor.then(|| "2FA enabled".to_owned()),
            self.quorum_key.then(|| "quorum key registered".to_owned()),
            (self.sessions > 0).then(|| "logged in".to_owned()),
            self.elsewhere.then(|| "logged in elsewhere".to_owned()),
        ];
        for note in notes.into_iter().flatten() {
            line += &format!(", {note}");
        }
        escape_control(&line).into_owned() + "\n"
    }
}

pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let json = command_args.json;
    let target = Target::new(Subcommand::Users, command_args)?;
    let world = target.world()?;
    let cluster = target.cluster(&world)?;
    let hsm = target
        .address()?
        .map(|address| lookup::hsm_index(cluster, address))
        .transpose()?;
    Screen::new()
        .print(&format_users(cluster, hsm, json))
        .map(|()| 0)
}

/// Lists each HSM's users, one per line. If `only_hsm` is set, only the HSM at that index is
/// included.
fn format_users(cluster: &Cluster, only_hsm: Option<usize>, json: bool) -> String {
    let mut output = String::new();
    for (index, node) in cluster.nodes().iter().enumerate() {
        if only_hsm.is_some_and(|only_hsm| only_hsm != index) {
            continue;
        }
        for user in node.hsm().users() {
            let row = Row::new(node, user);
            if json {
                output += &saved::write(&row);
                output += "\n";
            } else {
                output += &row.to_text();
            }
        }
    }
    output
}

#[cfg(test)]
mod tests {
    use dojo_machine::Flavour;
    use dojo_world::{NodeChange, Preset};

    use super::*;

    #[test]
    fn prints_one_line_per_user_per_hsm() {
        let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let login = NodeChange::LogIn {
            user_type: dojo_cluster::hsm::UserType::Co,
            name: "admin".to_owned(),
        };
        world.change_hsm("10.0.3.11", login).unwrap();

        assert_eq!(
            format_users(world.cluster.current(), None, false)
                .lines()
                .count(),
            6
        );
        assert_eq!(
            format_users(world.cluster.current(), Some(1), false),
            "10.0.3.11            1  CO     admin, logged in elsewhere\n10.0.3.11            2  \
             AU     app_user\n"
        );

        let json = format_users(world.cluster.current(), Some(1), true);
        let first: serde_json::Value = serde_json::from_str(json.lines().next().unwrap()).unwrap();
        assert_eq!(first["type"], "CO");
        assert_eq!(first["name"], "admin");
        assert_eq!(first["elsewhere"], true);
        assert_eq!(first["sessions"], 0);
        assert_eq!(first["locked"], false);
    }
}
