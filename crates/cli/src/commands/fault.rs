//! `hsm-dojo fault` and `:fault` in the host shell: list and change the conditions of the HSMs.

use dojo_base::{saved, text::visible};
use dojo_cluster::{
    cloud::{COMMANDS, Fault, Node},
    hsm::{HsmError, UserType},
    hsm_text,
    hsm_text::user_type_word,
};
use dojo_lab::{
    host::{Flavour, Unchanged, World},
    lab::{Input, Lab, NodeChange},
};
use serde::Serialize;

use crate::{
    args::options::{CommandArgs, Subcommand},
    failure::Failure,
    terminal::{screen, screen::Screen},
    world::{handle::WorldHandle, lookup, settings::Settings, target::Target},
};

/// The arguments after an address, and what each does to the HSM there.
pub(crate) const CHANGES: &[(&str, &str)] = &[
    ("healthy", "Clear all of the HSM's faults"),
    ("slow", "Delay the HSM's responses"),
    ("unreachable", "Stop the HSM from responding"),
    (
        "drops [done] [COMMAND [USER]]",
        "Drop the connection during the HSM's next operation. If you add 'done', the HSM completes the operation \
         before the connection drops",
    ),
    (
        "fails [COMMAND [USER]] TIMES ERROR",
        "Make the HSM reject operations. TIMES is the number of operations to \
         reject, and ERROR is the ID or code of the error to return, such as 'user-exists'",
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
];

/// Runs `hsm-dojo fault` and returns the exit status.
pub(crate) fn run(command_args: CommandArgs) -> Result<i32, Failure> {
    let (json, target) = (
        command_args.json,
        Target::new(Subcommand::Fault, command_args)?,
    );
    // A change may be one quoted argument.
    let words = target.operands.join(" ");
    let input = parse(&words.split_whitespace().collect::<Vec<_>>()).map_err(Failure::Usage)?;
    let world = target.world()?;
    match input {
        Some(_) if json => {
            return Err(Subcommand::Fault.usage_error(
                "--json applies only when listing HSMs, not when \
            changing one",
            ));
        }
        Some(input) => screen::print_notice(&format!("{}.", change(target.settings, input)?)),
        None if json => Screen::new().print(&data(&world))?,
        None => Screen::new().print(&(list(&world).join("\n") + "\n"))?,
    }
    Ok(0)
}

/// Changes the world in a state file, and returns what was done.
fn change(settings: Settings, input: Input) -> Result<String, Failure> {
    let (mut handle, mut lab) = WorldHandle::open(settings, Flavour::default())?;
    handle.update(&mut lab, |lab| {
        let mut world = lab.world().clone();
        let done = apply(&mut world, input)?;
        lab.set_world(world);
        Ok(done)
    })
}

/// Changes a world. Returns the state that was asked for as a sentence, also where it is not new.
fn apply(world: &mut World, input: Input) -> Result<String, Failure> {
    let outcome = match input {
        Input::Fault { address, change } => {
            lookup::hsm_index(world, &address)?;
            world.change_hsm(&address, change)
        }
        _ => world.add_hsm(),
    };
    match outcome {
        Ok(done)
        | Err(Unchanged {
            is_so_already: true,
            why: done,
        }) => Ok(done),
        Err(Unchanged { why, .. }) => Err(Failure::Usage(format!("nothing was changed: {why}."))),
    }
}

/// An HSM as JSON.
#[derive(Serialize)]
struct Row<'a> {
    address: &'a str,
    hsm: &'a str,
    /// The conditions, in the words that set them.
    conditions: Vec<String>,
    /// The user who is logged in elsewhere.
    #[serde(skip_serializing_if = "Option::is_none")]
    elsewhere: Option<Elsewhere<'a>>,
}

/// A user who is logged in elsewhere.
#[derive(Serialize)]
struct Elsewhere<'a> {
    #[serde(rename = "type")]
    user_type: &'static str,
    name: &'a str,
}

/// Returns the faults of an HSM in the words that set them.
fn conditions(node: &Node) -> Vec<String> {
    match node.faults().list() {
        [] => vec![Fault::Healthy.words()],
        faults => faults.iter().map(Fault::words).collect(),
    }
}

/// Lists each HSM as JSON, one object on each line.
fn data(world: &World) -> String {
    let row = |node: &Node| {
        let elsewhere = node.hsm().logged_in_elsewhere();
        let row = Row {
            address: &node.eni_ip,
            hsm: node.hsm().id(),
            conditions: conditions(node),
            elsewhere: elsewhere.map(|user| Elsewhere {
                user_type: user_type_word(user.user_type()),
                name: user.name(),
            }),
        };
        saved::write(&row) + "\n"
    };
    world.cluster.nodes().iter().map(row).collect()
}

/// Lists each HSM with its condition and with the user who is logged in elsewhere.
pub(crate) fn list(world: &World) -> Vec<String> {
    let nodes = world.cluster.nodes();
    let width = nodes
        .iter()
        .map(|node| node.eni_ip.len())
        .max()
        .unwrap_or_default();
    let mut lines: Vec<_> = nodes
        .iter()
        .map(|node| format!("{:width$}  {}", node.eni_ip, node.faults()))
        .collect();
    for (node, line) in nodes.iter().zip(&mut lines) {
        if let Some(user) = node.hsm().logged_in_elsewhere() {
            *line += &format!(
                ", {} {} logged in elsewhere",
                user_type_word(user.user_type()),
                user.name()
            );
        }
    }
    if nodes.is_empty() {
        lines.push("This cluster has no HSMs.".to_owned());
    }
    lines
        .iter()
        .map(|line| visible(line).into_owned())
        .collect()
}

/// Parses a change of an HSM. No arguments (`None`) ask for the list of HSMs.
///
/// # Errors
/// A message that names the wrong argument and the valid ones.
pub(crate) fn parse(words: &[&str]) -> Result<Option<Input>, String> {
    let change = match words {
        [] => return Ok(None),
        ["add"] => return Ok(Some(Input::AddHsm)),
        [_, "login", user_type, name] => NodeChange::LogIn {
            user_type: parse_user_type(user_type)?,
            name: (*name).to_owned(),
        },
        [_, "logout"] => NodeChange::LogOut,
        [_, "remove"] => NodeChange::Remove,
        [_, faults @ ..] => {
            let faults = faults.join(" ");
            NodeChange::Faults(
                faults
                    .split(';')
                    .map(|fault| parse_fault(fault.trim(), words))
                    .collect::<Result<_, _>>()?,
            )
        }
    };
    Ok(Some(Input::Fault {
        address: words[0].to_owned(),
        change,
    }))
}

/// Describes the valid arguments.
fn forms() -> String {
    let changes: Vec<_> = CHANGES.iter().map(|(words, _)| *words).collect();
    format!(
        "Specify either 'add' or an HSM's IP address followed by one of these changes: {}",
        changes.join(", ")
    )
}

/// Parses one fault of a line. An error names the first wrong word, or the line.
fn parse_fault(fault: &str, words: &[&str]) -> Result<Fault, String> {
    Fault::find(fault).ok_or_else(|| match fault.split(' ').collect::<Vec<_>>().as_slice() {
        ["fails", .., times, _] if Fault::times(times).is_none() => {
            format!(
                "{times:?} isn't a valid count. Specify how many operations should fail (1 or more), as in \
                 'fails createUser 1 user-exists'."
            )
        }
        ["fails", .., _, error] if HsmError::named(error).is_none() => {
            let named = |error: &HsmError| Some(format!("{} ({})", error.id(), error.code()?));
            let known: Vec<_> = HsmError::ALL.iter().filter_map(named).collect();
            format!("unknown error {error:?}. Use one of these IDs or codes: {}.", known.join(", "))
        }
        ["fails", command, .., _, _] | ["drops", "done", command, ..] | ["drops", command, ..]
            if !COMMANDS.contains(command) =>
        {
            format!("a fault can't target the command {command:?}. Supported commands: {}.", COMMANDS.join(", "))
        }
        _ => format!("unrecognized fault {:?}. {}.", words.join(" "), forms()),
    })
}

fn parse_user_type(word: &str) -> Result<UserType, String> {
    hsm_text::parse_user_type(word)
        .ok_or_else(|| format!("unknown user type {word:?}. Valid values: CO, CU, PCO, PRECO, AU."))
}

/// Parses the arguments of `:fault` into an input for the lab.
///
/// # Errors
/// The lines to print instead: the list of HSMs, or what is wrong.
pub(crate) fn shell_input(lab: &Lab, words: &str) -> Result<Input, Vec<String>> {
    match parse(&words.split_whitespace().collect::<Vec<_>>()) {
        Ok(Some(input)) => Ok(input),
        Ok(None) => Err(list(lab.world())),
        Err(why) => Err(vec![why]),
    }
}

#[cfg(test)]
mod tests {
    use dojo_lab::host::Preset;

    use super::*;

    #[test]
    fn every_listed_change_is_parsed() {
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
            panic!()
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
            panic!()
        };
        let planned = Fault::find("fails createUser bob 1 quorum-missing").unwrap();
        assert_eq!(change, NodeChange::Faults(vec![Fault::Slow, planned]));
        assert!(
            matches!(parse(&["add"]), Ok(Some(Input::AddHsm))) && matches!(parse(&[]), Ok(None))
        );
    }

    #[test]
    fn an_error_names_the_valid_arguments() {
        for (words, says) in [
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
            let why = parse(words).unwrap_err();
            assert!(why.contains(says), "{words:?}: {why}");
        }
    }

    #[test]
    fn hsms_are_listed_with_their_conditions() {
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
            list(&world),
            [
                "10.0.2.9   healthy",
                "10.0.3.11  will drop the connection after performing its next operation",
                "10.0.1.12  slow, CO admin logged in elsewhere",
            ]
        );
        for address in ["10.0.2.9", "10.0.3.11", "10.0.1.12"] {
            world.change_hsm(address, NodeChange::Remove).unwrap();
        }
        assert_eq!(list(&world), ["This cluster has no HSMs."]);
    }
}
