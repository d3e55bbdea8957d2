//! `configure` of the client, as far as CMU needs it: which HSMs its configuration lists (`docs/reference/cmu.md` 2.3,
//! `docs/reference/host.md` 9).

use dojo_cluster::{client::PORT, inferred, inferred::fill};
use dojo_machine::{ProgramContext, SimpleProgram};
use serde::{Deserialize, Serialize};

use super::{explain_trust_anchor, lab_world_mut};
use crate::host::ClientFiles;

/// `configure`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Configure;

/// The syntax block (`docs/reference/host.md` 9.1).
const SYNTAX: &str = "\
configure -h | --help
          -a <ENI IP address>
          -m [-i <daemon_id>]
          --ssl --pkey <private key file> --cert <certificate file>
          --cmu <ENI IP address>
";

impl SimpleProgram for Configure {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let mut words: Vec<&str> = arguments.iter().map(String::as_str).collect();
        if words.contains(&"--ssl") {
            words = without_ssl(&words);
            let done = if words.is_empty() {
                "Nothing was changed"
            } else {
                "The other options still apply"
            };
            context.console.not_simulated(format!(
                "HSM Dojo doesn't simulate configure --ssl. {done}."
            ));
            if words.is_empty() {
                context.refuse("configure", "not-yet");
                return 1;
            }
        }
        let outcome = match words[..] {
            ["-h" | "--help"] => {
                context.print(SYNTAX);
                Ok(())
            }
            ["-a", address] => list_one(address, context),
            ["--cmu", address] => list_cluster(address, context),
            ["-m"] => list_known("1", context),
            ["-m", "-i", daemon] if is_number(daemon) => list_known(daemon, context),
            [option @ ("-a" | "--cmu")] => {
                Err(fill(inferred::CONFIGURE_NO_VALUE, &[("option", option)]))
            }
            _ => {
                context.print(SYNTAX);
                return 1;
            }
        };
        let Err(words) = outcome else { return 0 };
        context.error_line(&words);
        1
    }
}

/// Returns the words without `--ssl` and the options that belong to it.
fn without_ssl<'a>(mut words: &[&'a str]) -> Vec<&'a str> {
    let mut others = Vec::new();
    loop {
        words = match words {
            ["--pkey" | "--cert", _, rest @ ..] | ["--ssl", rest @ ..] => rest,
            [other, rest @ ..] => {
                others.push(*other);
                rest
            }
            [] => return others,
        };
    }
}

/// `-a`: the daemon and CMU know this one HSM. No HSM is asked, so any address will do.
fn list_one(address: &str, context: &mut ProgramContext) -> Result<(), String> {
    let address = checked(address)?;
    let machine = context.machine();
    let (client, cmu) = (
        machine.client_for(address),
        machine.configured_for(&[address]),
    );
    update(machine.client_config(), client, context)?;
    update(context.machine().cmu_config(), cmu, context)
}

/// `--cmu`: CMU knows every HSM of the cluster, the asked one first, then the others in the order of the cluster.
fn list_cluster(address: &str, context: &mut ProgramContext) -> Result<(), String> {
    let address = checked(address)?;
    let world = lab_world_mut(context.world);
    world.cluster.select_by_address([address].into_iter());
    world.clock = world
        .clock
        .plus_micros(world.cluster.opening_delay(address, PORT));
    let asked = world
        .cluster
        .nodes()
        .iter()
        .position(|node| node.eni_ip == address);
    let Some(first) =
        asked.filter(|_| world.cluster.is_reached(address, PORT) && world.has_right_certificate())
    else {
        context.console.explain(explain_trust_anchor(world));
        context.refuse("configure", "no-hsm");
        return Err(fill(inferred::CONFIGURE_NO_HSM, &[("value", address)]));
    };
    let nodes = world.cluster.nodes();
    let addresses: Vec<&str> = nodes[first..]
        .iter()
        .chain(&nodes[..first])
        .map(|node| &*node.eni_ip)
        .collect();
    let text = world.instance.configured_for(&addresses);
    update(world.instance.cmu_config(), text, context)
}

/// Returns true for the id of a daemon, which is a part of a path.
fn is_number(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// `-m`: CMU knows the HSMs that the daemon with this id has found.
fn list_known(daemon: &str, context: &mut ProgramContext) -> Result<(), String> {
    let machine = context.machine();
    let path = &machine.cluster_info(daemon);
    let found = context
        .read(path)
        .ok()
        .and_then(|bytes| std::str::from_utf8(bytes).ok());
    let unreadable = || fill(inferred::CONFIGURE_NO_CLUSTER, &[("path", path)]);
    let addresses: Vec<&str> = found.ok_or_else(unreadable)?.split_whitespace().collect();
    let (text, config) = (machine.configured_for(&addresses), machine.cmu_config());
    write(config, text, context)?;
    context.line(&format!("Updating '{config}' from cluster state"));
    Ok(())
}

/// Checks that a word is an address, or a name that could be one.
fn checked(address: &str) -> Result<&str, String> {
    let permitted = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | ':');
    match !address.is_empty() && !address.starts_with('-') && address.chars().all(permitted) {
        true => Ok(address),
        false => Err(fill(inferred::CONFIGURE_NO_ADDRESS, &[("value", address)])),
    }
}

fn update(path: &str, text: String, context: &mut ProgramContext) -> Result<(), String> {
    write(path, text, context)?;
    context.line(&format!("Updating server config in {path}"));
    Ok(())
}

fn write(path: &str, text: String, context: &mut ProgramContext) -> Result<(), String> {
    let (at, user, now) = (context.resolve(path), context.user.clone(), context.now());
    let written = context
        .files_mut()
        .write_as(&at, text.into_bytes(), &user, now);
    written.map_err(|_| {
        context.refuse("configure", "no-permission");
        fill(inferred::CONFIGURE_DENIED, &[("path", path)])
    })
}
