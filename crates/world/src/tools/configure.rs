//! The Client SDK 3 `configure` tool. Only the options that set which HSMs the client connects to
//! are simulated (`docs/reference/cmu.md` §2.3, `docs/reference/host.md` §9).

use dojo_base::{
    event::{Clue, ToolEvent},
    reason::Reason,
};
use dojo_cluster::{
    client::CMU_PORT,
    inferred::{self, fill},
};
use dojo_machine::{ProgramContext, SimpleProgram};
use serde::{Deserialize, Serialize};

use super::{explain_trust_anchor, lab_world_mut};
use crate::{ClientFiles, ClientPaths, World};

/// The Client SDK 3 tool that writes HSM addresses to the daemon and CMU configuration files.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Configure;

/// The usage text, printed for `--help` and for invalid arguments (`docs/reference/host.md` §9.1).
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
        let skips_option = words.contains(&"--ssl");
        if skips_option {
            words = without_ssl(&words);
            let consequence = if words.is_empty() {
                "Nothing was changed"
            } else {
                "The other options still apply"
            };
            context.console.not_simulated(format!(
                "HSM Dojo doesn't simulate configure --ssl. {consequence}."
            ));
            if words.is_empty() {
                context.reject("configure", Reason::NotSimulated);
                return 1;
            }
        }

        let outcome = match words[..] {
            ["-h" | "--help"] => {
                context.print(SYNTAX);
                Ok(())
            }
            ["-a", address] => configure_address(address, context),
            ["--cmu", address] => configure_from_cluster(address, context),
            ["-m"] => configure_from_daemon("1", context),
            ["-m", "-i", daemon] if is_daemon_id(daemon) => configure_from_daemon(daemon, context),
            [option @ ("-a" | "--cmu")] => {
                context.reject("configure", Reason::ConfigureArguments);
                Err(fill(inferred::CONFIGURE_NO_VALUE, &[("option", option)]))
            }
            _ => {
                context.reject("configure", Reason::ConfigureArguments);
                context.print(SYNTAX);
                return 1;
            }
        };
        match outcome {
            Ok(()) if skips_option => {
                context.reject("configure", Reason::NotSimulated);
                1
            }
            Ok(()) => 0,
            Err(message) => {
                context.print_error_line(&message);
                1
            }
        }
    }
}

/// Removes `--ssl` and its `--pkey` and `--cert` options from a list of arguments.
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

/// Handles `-a`, which points the daemon and CMU at one HSM. It doesn't contact the HSM, so any
/// well-formed address is accepted.
fn configure_address(address: &str, context: &mut ProgramContext) -> Result<(), String> {
    validate_address(address, context)?;
    let machine = context.machine();
    let daemon_config = machine.daemon_config_for(address);
    let cmu_config = machine.cmu_config_for(&[address]);
    update_config(machine.daemon_config(), daemon_config, context)?;
    update_config(context.machine().cmu_config(), cmu_config, context)
}

/// Handles `--cmu`, which contacts one HSM and writes every HSM in its cluster to CMU's
/// configuration. The server list starts with the contacted HSM and wraps around in cluster order.
fn configure_from_cluster(address: &str, context: &mut ProgramContext) -> Result<(), String> {
    validate_address(address, context)?;
    let world = lab_world_mut(context.world);
    world.cluster.select_by_address([address].into_iter());
    world.clock = world
        .clock
        .plus_micros(world.cluster.current().connect_delay(address, CMU_PORT));

    let nodes = world.cluster.current().nodes();
    let can_connect = world.cluster.current().can_connect(address, CMU_PORT)
        && world.has_correct_certificate(world.cluster.current());
    let first = match nodes.iter().position(|node| node.eni_ip == address) {
        Some(index) if can_connect => index,
        _ => {
            context.console.explain(explain_trust_anchor(world));
            let event = ToolEvent::failed("shell", "configure", Reason::NoHsm);
            context
                .console
                .report(event.with_clues([connection_clue(address, world)]));
            return Err(fill(inferred::CONFIGURE_NO_HSM, &[("value", address)]));
        }
    };

    let addresses: Vec<&str> = nodes[first..]
        .iter()
        .chain(&nodes[..first])
        .map(|node| &*node.eni_ip)
        .collect();
    let text = world.instance.cmu_config_for(&addresses);
    update_config(world.instance.cmu_config(), text, context)
}

/// Returns `true` if `word` is all digits. The daemon ID becomes part of the `cluster.info` path,
/// so other characters could allow path traversal.
fn is_daemon_id(word: &str) -> bool {
    !word.is_empty() && word.bytes().all(|byte| byte.is_ascii_digit())
}

/// Handles `-m`, which copies the HSMs that a daemon has discovered into CMU's configuration.
fn configure_from_daemon(daemon: &str, context: &mut ProgramContext) -> Result<(), String> {
    let machine = context.machine();
    let path = &machine.cluster_info_path(daemon);
    let cluster_info = context
        .read(path)
        .ok()
        .and_then(|bytes| std::str::from_utf8(bytes).ok());
    let Some(cluster_info) = cluster_info else {
        context.reject("configure", Reason::NoClusterInfo);
        return Err(fill(inferred::CONFIGURE_NO_CLUSTER, &[("path", path)]));
    };
    let addresses: Vec<&str> = cluster_info.split_whitespace().collect();

    let text = machine.cmu_config_for(&addresses);
    let config = machine.cmu_config();
    write_config(config, text, context)?;
    context.print_line(&format!("Updating '{config}' from cluster state"));
    Ok(())
}

/// Checks that `address` looks like an IP address or a hostname.
fn validate_address(address: &str, context: &mut ProgramContext) -> Result<(), String> {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | ':');
    if address.is_empty() || address.starts_with('-') || !address.chars().all(is_allowed) {
        context.reject("configure", Reason::ConfigureArguments);
        return Err(fill(inferred::CONFIGURE_BAD_ADDRESS, &[("value", address)]));
    }
    Ok(())
}

fn update_config(path: &str, text: String, context: &mut ProgramContext) -> Result<(), String> {
    write_config(path, text, context)?;
    context.print_line(&format!("Updating server config in {path}"));
    Ok(())
}

fn write_config(path: &str, text: String, context: &mut ProgramContext) -> Result<(), String> {
    let resolved = context.resolve(path);
    let user = context.user.clone();
    let now = context.now();
    let result = context
        .files_mut()
        .write_as(&resolved, text.into_bytes(), &user, now);
    result.map_err(|_| {
        context.reject("configure", Reason::NoPermission);
        fill(inferred::CONFIGURE_DENIED, &[("path", path)])
    })
}

fn connection_clue(address: &str, world: &World) -> Clue {
    let machine = &world.instance;
    if !world.cluster.current().can_connect(address, CMU_PORT) {
        Clue::Unreachable(vec![(address.to_owned(), CMU_PORT)])
    } else if machine.read_file(machine.flavour.customer_ca()).is_some() {
        Clue::Underlying(Reason::WrongCertificate)
    } else {
        Clue::Underlying(Reason::NoCertificateFile)
    }
}
