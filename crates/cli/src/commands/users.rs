//! `hsm-dojo users`: prints the users of the HSMs in a state file, as lines or as JSON.

use dojo_base::{saved, text::visible};
use dojo_cluster::{
    cloud::Node,
    hsm::{Client, User},
    hsm_text::user_type_word,
};
use dojo_lab::host::World;
use serde::Serialize;

use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::screen::Screen,
    world::{lookup, target::Target},
};

/// A user of one HSM.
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
    /// Number of sessions in which the user is logged in, without the one from elsewhere.
    sessions: usize,
    elsewhere: bool,
}

impl<'a> Row<'a> {
    fn new(node: &'a Node, user: &'a User) -> Self {
        let hsm = node.hsm();
        let is_login = |(client, other): &(Client, Option<&User>)| {
            *client != Client::ELSEWHERE && other.is_some_and(|other| other.id() == user.id())
        };
        Self {
            address: &node.eni_ip,
            hsm: hsm.id(),
            id: user.id(),
            user_type: user_type_word(user.user_type()),
            name: user.name(),
            login_failures: user.login_failures(),
            locked: hsm.is_locked(user),
            quorum_key: user.has_quorum_key(),
            two_factor: user.has_two_factor(),
            sessions: hsm.sessions().filter(is_login).count(),
            elsewhere: hsm
                .logged_in_elsewhere()
                .is_some_and(|other| other.id() == user.id()),
        }
    }

    /// Returns the line of a user.
    fn line(&self) -> String {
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
        visible(&line).into_owned() + "\n"
    }
}

/// Runs `hsm-dojo users` and returns the exit status.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let (json, target) = (
        command_args.json,
        Target::new(Subcommand::Users, command_args)?,
    );
    let world = target.world()?;
    let hsm = target
        .address()?
        .map(|address| lookup::hsm_index(&world, address))
        .transpose()?;
    Screen::new().print(&printed(&world, hsm, json)).map(|()| 0)
}

/// Returns the users of all HSMs, or of the one with this index: a line for each user of each HSM.
fn printed(world: &World, hsm: Option<usize>, json: bool) -> String {
    let nodes = world
        .cluster
        .nodes()
        .iter()
        .enumerate()
        .filter(|(index, _)| hsm.is_none_or(|hsm| hsm == *index));
    let rows =
        nodes.flat_map(|(_, node)| node.hsm().users().iter().map(|user| Row::new(node, user)));
    rows.map(|row| {
        if json {
            saved::write(&row) + "\n"
        } else {
            row.line()
        }
    })
    .collect()
}

#[cfg(test)]
mod tests {
    use dojo_lab::host::{Flavour, NodeChange, Preset};

    use super::*;

    #[test]
    fn a_user_is_a_line_for_each_hsm() {
        let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        let login = NodeChange::LogIn {
            user_type: dojo_cluster::hsm::UserType::Co,
            name: "admin".to_owned(),
        };
        world.change_hsm("10.0.3.11", login).unwrap();
        assert_eq!(printed(&world, None, false).lines().count(), 6);
        assert_eq!(
            printed(&world, Some(1), false),
            "10.0.3.11            1  CO     admin, logged in elsewhere\n10.0.3.11            2  AU     app_user\n"
        );
        let json = printed(&world, Some(1), true);
        let first: serde_json::Value = serde_json::from_str(json.lines().next().unwrap()).unwrap();
        assert_eq!(
            (&first["type"], &first["name"], &first["elsewhere"]),
            (&"CO".into(), &"admin".into(), &true.into())
        );
        assert_eq!(
            (&first["sessions"], &first["locked"]),
            (&0.into(), &false.into())
        );
    }
}
