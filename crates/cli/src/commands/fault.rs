//! `hsm-dojo fault` and the shell's `:fault` command, which list, inject, and clear HSM faults.

use dojo_base::{saved, text::escape_control};
use dojo_cluster::{
    cloud::{COMMANDS, Cluster, Fault, Node},
    hsm::{HsmError, UserType},
    hsm_text::{self, user_type_name},
    service::ClusterIndex,
};
use dojo_lab::{Input, Lab};
use dojo_machine::Flavour;
use dojo_store::{handle::WorldHandle, settings::Settings};
use dojo_world::{NodeChange, Unchanged, World};
use serde::Serialize;

use crate::{
    args::{
        lookup,
        options::{CommandArgs, Subcommand},
    },
    commands::{api_fault, target::Target},
    failure::Failure,
    terminal::screen::{self, Screen},
};

/// The syntax and help text for each `CHANGE` in `hsm-dojo fault ADDRESS CHANGE`.
pub(crate) const CHANGES: &[(&str, &str)] = &[
    ("healthy", "Clear all of the HSM's faults"),
    ("slow", "Delay the HSM's responses"),
    ("unreachable", "Stop the HSM from responding"),
    (
        "drops [done] [COMMAND [USER]]",
        "Drop the connection during the HSM's next operation. If you add 'done', the HSM completes \
         the operation before the connection drops",
    ),
    (
        "fails [COMMAND [USER]] TIMES ERROR",
        "Make the HSM reject operations. TIMES is the number of operations to reject, and ERROR is \
         the ID or code of the error to return, such as 'user-exists'",
    ),
    (
        "login TYPE NAME",
        "Log in the specified user from another simulated session",
    ),
    (
        "logout",
        "Log out the user who is logged in from another session",
    ),
    ("remove", "Remove the HSM from the cluster"),
    (
        "replace",
        "Make the HSM fail, so that AWS replaces it with a new one at the same IP address",
    ),
];

/// Runs `hsm-dojo fault`, which injects or clears a fault or makes another change to the HSMs. With
/// no arguments, it lists the HSMs.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let json = command_args.json;
    let cluster_id = command_args.cluster_id.clone();
    let target = Target::new(Subcommand::Fault, command_args)?;
    // Join and re-split the arguments, since the user may have quoted a change as one argument.
    let line = target.operands.join(" ");
    let words: Vec<_> = line.split_whitespace().collect();
    if let ["api", change @ ..] = words.as_slice() {
        if json || cluster_id.is_some() {
            return Err(
                Subcommand::Fault.usage_error("--json and --cluster-id don't apply to API faults")
            );
        }
        // Don't create a state file just because its name was mistyped.
        target.world()?;
        return api_fault::run(target.settings, change);
    }
    let input = parse(&words).map_err(Failure::Usage)?;
    let world = target.world()?;
    let cluster = target.cluster(&world)?;

    match input {
        Some(_) if json => {
            return Err(Subcommand::Fault
                .usage_error("--json applies only when listing HSMs, not when changing one"));
        }
        Some(input) => {
            let message = apply_and_save(target.settings, cluster_id.as_deref(), input)?;
            screen::print_notice(&format!("{message}."));
        }
        None if json => Screen::new().print(&list_json(cluster))?,
        None => {
            let mut lines = list_pending(&world, cluster);
            if lines.is_empty() || !cluster.nodes().is_empty() {
                lines.splice(..0, list(cluster));
            }
            lines.extend(api_fault::summary(&world));
            Screen::new().print(&(lines.join("\n") + "\n"))?;
        }
    }
    Ok(0)
}

/// Returns a line for each HSM that the API lists but that doesn't accept connections.
fn list_pending(world: &World, cluster: &Cluster) -> Vec<String> {
    world
        .record_of(cluster)
        .into_iter()
        .flat_map(|record| &record.pending_hsms)
        .map(|hsm| {
            format!(
                "{}  {}",
                escape_control(&hsm.address),
                hsm.phase.description()
            )
        })
        .collect()
}

/// Applies a change to the world in the state file and returns the confirmation message.
fn apply_and_save(
    settings: Settings,
    cluster_id: Option<&str>,
    input: Input,
) -> Result<String, Failure> {
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    handle.try_update(&mut lab, |lab| {
        let mut world = lab.world().clone();
        let index = lookup::cluster(&world, cluster_id)?;
        let message = apply(&mut world, index, input)?;
        lab.set_world(world);
        Ok(message)
    })
}

/// Adds or changes an HSM and returns a message that describes the result. It isn't an error if the
/// HSM is already in the requested state.
fn apply(world: &mut World, index: ClusterIndex, input: Input) -> Result<String, Failure> {
    let outcome = match input {
        Input::Fault { address, change } => {
            let address = locate(&world.cluster[index], address).map_err(Failure::Usage)?;
            if world.pending_phase(index, &address).is_none() {
                lookup::hsm_index(&world.cluster[index], &address)?;
            }
            world.change_hsm_in(index, &address, change)
        }
        _ => world.add_hsm_to(index),
    };
    match outcome {
        Ok(message)
        | Err(Unchanged {
            already_in_state: true,
            reason: message,
        }) => Ok(message),
        Err(Unchanged { reason, .. }) => {
            Err(Failure::Usage(format!("nothing was changed: {reason}.")))
        }
    }
}

/// Returns the IP address for `hsm`, which is either that address or a position in [`list`].
fn locate(cluster: &Cluster, hsm: String) -> Result<String, String> {
    let Ok(position) = hsm.parse::<usize>() else {
        return Ok(hsm);
    };
    let addresses: Vec<_> = cluster.nodes().iter().map(|it| &*it.eni_ip).collect();
    let address = position.checked_sub(1).and_then(|it| addresses.get(it));
    address.map(|&it| it.to_owned()).ok_or_else(|| {
        let available = lookup::available_hsms(&addresses);
        format!("there's no HSM at position {position}. Positions start at 1. {available}")
    })
}

/// An HSM and its faults, as one line of `--json` output.
#[derive(Serialize)]
struct Row<'a> {
    address: &'a str,
    hsm: &'a str,
    /// The HSM's faults, written as arguments to `hsm-dojo fault`, such as `slow`.
    conditions: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    elsewhere: Option<OtherLogin<'a>>,
}

/// A user who is logged in from another simulated session. `hsm-dojo fault ADDRESS login TYPE NAME`
/// creates this login.
#[derive(Serialize)]
struct OtherLogin<'a> {
    #[serde(rename = "type")]
    user_type: &'static str,
    name: &'a str,
}

/// Formats an HSM's faults as arguments to `hsm-dojo fault`, such as `slow`. An HSM without faults
/// is reported as `healthy`.
fn conditions(node: &Node) -> Vec<String> {
    match node.faults().list() {
        [] => vec![Fault::Healthy.to_spec()],
        faults => faults.iter().map(Fault::to_spec).collect(),
    }
}

fn list_json(cluster: &Cluster) -> String {
    let mut output = String::new();
    for node in cluster.nodes() {
        let row = Row {
            address: &node.eni_ip,
            hsm: node.hsm().id(),
            conditions: conditions(node),
            elsewhere: node.hsm().logged_in_elsewhere().map(|user| OtherLogin {
                user_type: user_type_name(user.user_type()),
                name: user.name(),
            }),
        };
        output += &saved::write(&row);
        output += "\n";
    }
    output
}

/// Returns one line per HSM, showing its faults and any user logged in from another simulated
/// session.
pub(crate) fn list(cluster: &Cluster) -> Vec<String> {
    let nodes = cluster.nodes();
    let Some(width) = nodes.iter().map(|node| node.eni_ip.len()).max() else {
        return vec!["This cluster has no HSMs.".to_owned()];
    };

    let mut lines = Vec::new();
    for node in nodes {
        let mut line = format!("{:width$}  {}", node.eni_ip, node.faults());
        if let Some(user) = node.hsm().logged_in_elsewhere() {
            line += &format!(
                ", {} {} logged in elsewhere",
                user_type_name(user.user_type()),
                user.name()
            );
        }
        lines.push(escape_control(&line).into_owned());
    }
    lines
}

/// Parses `add` or `ADDRESS CHANGE` into an input for the lab. Returns `None` if there are no
/// arguments, which means that the HSMs should be listed.
///
/// # Errors
///
/// Returns a message that identifies the invalid argument and lists the valid ones.
pub(crate) fn parse(words: &[&str]) -> Result<Option<Input>, String> {
    let change = match words {
        [] => return Ok(None),
        ["api", ..] => {
            return Err("To inject an API fault, run 'hsm-dojo fault FILE api ...'.".to_owned());
        }
        ["add"] => return Ok(Some(Input::AddHsm)),
        [_, "login", user_type, name] => NodeChange::LogIn {
            user_type: parse_user_type(user_type)?,
            name: (*name).to_owned(),
        },
        [_, "logout"] => NodeChange::LogOut,
        [_, "remove"] => NodeChange::Remove,
        [_, "replace"] => NodeChange::Replace,
        [_, faults @ ..] => {
            let faults = faults
                .join(" ")
                .split(';')
                .map(|fault| parse_fault(fault.trim(), words))
                .collect::<Result<_, _>>()?;
            NodeChange::Faults(faults)
        }
    };
    Ok(Some(Input::Fault {
        address: words[0].to_owned(),
        change,
    }))
}

fn usage_hint() -> String {
    let changes: Vec<_> = CHANGES.iter().map(|(syntax, _)| *syntax).collect();
    format!(
        "Specify either 'add' or an HSM's IP address or position, followed by one of these \
         changes: {}",
        changes.join(", ")
    )
}

/// Parses `text`, a single entry from a semicolon-separated list of faults. An error message names
/// the invalid argument if possible. Otherwise, it quotes the whole command (`all_words`).
fn parse_fault(text: &str, all_words: &[&str]) -> Result<Fault, String> {
    if let Some(fault) = Fault::parse(text) {
        return Ok(fault);
    }

    let words: Vec<_> = text.split(' ').collect();
    let message = match words.as_slice() {
        ["fails", .., times, _] if Fault::parse_times(times).is_none() => format!(
            "{times:?} isn't a valid count. Specify how many operations should fail (1 or more), \
             as in 'fails createUser 1 user-exists'."
        ),
        ["fails", .., _, error] if HsmError::from_name(error).is_none() => {
            let valid: Vec<_> = HsmError::ALL
                .iter()
                .filter_map(|error| Some(format!("{} ({})", error.id(), error.code()?)))
                .collect();
            format!(
                "unknown error {error:?}. Use one of these IDs or codes: {}.",
                valid.join(", ")
            )
        }
        ["fails", command, .., _, _] | ["drops", "done", command, ..] | ["drops", command, ..]
            if !COMMANDS.contains(command) =>
        {
            format!(
                "a fault can't target the command {command:?}. Supported commands: {}.",
                COMMANDS.join(", ")
            )
        }
        _ => format!(
            "unrecognized fault {:?}. {}.",
            all_words.join(" "),
            usage_hint()
        ),
    };
    Err(message)
}

fn parse_user_type(word: &str) -> Result<UserType, String> {
    hsm_text::parse_user_type(word)
        .ok_or_else(|| format!("unknown user type {word:?}. Valid values: CO, CU, PCO, PRECO, AU."))
}

/// Parses the arguments of `:fault` into an input for the lab.
///
/// # Errors
///
/// If there's nothing to apply, returns the lines to print instead: the list of HSMs if there are
/// no arguments, or a message if the arguments are invalid.
pub(crate) fn shell_input(lab: &Lab, arguments: &str) -> Result<Input, Vec<String>> {
    match parse(&arguments.split_whitespace().collect::<Vec<_>>()) {
        Ok(Some(Input::Fault { address, change })) => {
            let address = locate(lab.world().cluster.current(), address).map_err(|it| vec![it])?;
            Ok(Input::Fault { address, change })
        }
        Ok(Some(input)) => Ok(input),
        Ok(None) => Err(list(lab.world().cluster.current())),
        Err(message) => Err(vec![message]),
    }
}

#[cfg(test)]
mod tests {
    use dojo_world::Preset;

    use super::*;

    #[test]
    fn parses_every_documented_change() {
        for (form, _) in CHANGES {
            let mut example = (*form).to_owned();
            for (word, value) in [
                ("TIMES", "3"),
                ("ERROR", "206"),
                ("TYPE", "CU"),
                ("NAME", "bob"),
                ("COMMAND", "createUser"),
                ("USER", "eve"),
            ] {
                example = example.replace(word, value);
            }
            let short = example
                .replace(" [done]", "")
                .replace(" [createUser [eve]]", "");
            for example in [example.replace(['[', ']'], ""), short] {
                let words: Vec<_> = ["10.0.2.9"].into_iter().chain(example.split(' ')).collect();
                let Ok(Some(Input::Fault { address, .. })) = parse(&words) else {
                    panic!("{example}")
                };
                assert_eq!(address, "10.0.2.9");
            }
        }

        let Ok(Some(Input::Fault { change, .. })) = parse(&["x", "fails", "3", "user-missing"])
        else {
            panic!("expected a fault")
        };
        assert_eq!(
            change,
            NodeChange::Faults(vec![Fault::fails(3, HsmError::NoSuchUser)])
        );

        let several = [
            "x",
            "slow;",
            "fails",
            "createUser",
            "bob",
            "1",
            "RET_MXN_AUTH_FAILED",
        ];
        let Ok(Some(Input::Fault { change, .. })) = parse(&several) else {
            panic!("expected a list of faults")
        };
        let planned = Fault::parse("fails createUser bob 1 quorum-missing").unwrap();
        assert_eq!(change, NodeChange::Faults(vec![Fault::Slow, planned]));

        assert!(matches!(parse(&["add"]), Ok(Some(Input::AddHsm))));
        assert!(matches!(parse(&[]), Ok(None)));
    }

    #[test]
    fn errors_list_the_valid_arguments() {
        for (words, expected) in [
            (&["10.0.2.9"][..], "healthy, slow, unreachable"),
            (
                &["10.0.2.9", "Slow"],
                "drops [done] [COMMAND [USER]], fails [COMMAND [USER]] TIMES ERROR",
            ),
            (&["10.0.2.9", "slow", "now"], "\"10.0.2.9 slow now\""),
            (&["add", "me"], "Specify either 'add'"),
            (
                &["10.0.2.9", "fails", "0", "163"],
                "\"0\" isn't a valid count",
            ),
            (&["10.0.2.9", "fails", "4294967296", "163"], "(1 or more)"),
            (
                &["10.0.2.9", "fails", "+3", "163"],
                "\"+3\" isn't a valid count",
            ),
            (
                &["10.0.2.9", "fails", "1", "x"],
                "login-failure (163), user-missing (206)",
            ),
            (
                &["10.0.2.9", "fails", "1", "connection-lost"],
                "unknown error",
            ),
            (
                &["10.0.2.9", "fails", "CreateUser", "1", "163"],
                "\"CreateUser\". Supported commands: loginHSM, logoutHSM, createUser",
            ),
            (
                &["10.0.2.9", "drops", "now"],
                "can't target the command \"now\"",
            ),
            (
                &["10.0.2.9", "drops", "done", "bob"],
                "can't target the command \"bob\"",
            ),
            (
                &["10.0.2.9", "fails", "createUser", "bob", "eve", "1", "163"],
                "fails [COMMAND [USER]] TIMES ERROR",
            ),
            (
                &["10.0.2.9", "slow;", "fails", "x", "163"],
                "\"x\" isn't a valid count",
            ),
            (&["10.0.2.9", "slow;"], "\"10.0.2.9 slow;\""),
            (&["10.0.2.9", "login", "co", "admin"], "CO, CU, PCO"),
        ] {
            let message = parse(words).unwrap_err();
            assert!(message.contains(expected), "{words:?}: {message}");
        }
    }

    #[test]
    fn lists_hsms_with_their_faults() {
        let mut world = Preset::ThreeHsms.world(Flavour::Linux, 1);
        for line in [
            "10.0.3.11 drops done",
            "10.0.1.12 slow",
            "10.0.1.12 login CO admin",
        ] {
            let Ok(Some(Input::Fault { address, change })) =
                parse(&line.split(' ').collect::<Vec<_>>())
            else {
                panic!("{line}")
            };
            world.change_hsm(&address, change).unwrap();
        }
        assert_eq!(
            list(world.cluster.current()),
            [
                "10.0.2.9   healthy",
                "10.0.3.11  will drop the connection after performing its next operation",
                "10.0.1.12  slow, CO admin logged in elsewhere",
            ]
        );

        for address in ["10.0.2.9", "10.0.3.11", "10.0.1.12"] {
            world.change_hsm(address, NodeChange::Remove).unwrap();
        }
        assert_eq!(list(world.cluster.current()), ["This cluster has no HSMs."]);
    }
}
