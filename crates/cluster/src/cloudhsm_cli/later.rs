//! What versions after that of the table have added to the command line (`docs/reference/cloudhsm-cli.md` 16).
//! Scripts of today use it, so it must never get the parser's answer to an unknown word.

use dojo_base::arguments::{self, CommandSpec, EarlyExit, Matches, Name, Opt, Value};

use crate::cloud::Cluster;

/// The options that every command takes, at any place of its line.
pub(super) static GLOBAL: CommandSpec = CommandSpec {
    options: &[
        Opt { name: "cluster-id", value: Value::One("CLUSTER_ID"), ..Opt::PLAIN },
        Opt { name: "config", value: Value::One("CONFIG"), ..Opt::PLAIN },
    ],
    ..CommandSpec::PLAIN
};

/// The first words of commands that are not simulated.
const COMMANDS: [&str; 2] = ["crypto", "cluster mtls"];

/// The services of a quorum that are not simulated.
const SERVICES: [&str; 3] = ["cluster", "key-management", "key-usage"];

/// Takes the global options out of a line. Returns them, and the other words.
///
/// # Errors
/// What the parser says of a global option.
pub(super) fn take_global(words: &[String]) -> Result<(Matches, Vec<String>), EarlyExit> {
    let (mut global, mut others, mut words) = (Vec::new(), Vec::new(), words.iter().cloned().peekable());
    while let Some(word) = words.next() {
        let name = word.strip_prefix("--").and_then(|option| option.split('=').next());
        if GLOBAL.options.iter().any(|option| name == Some(option.name)) {
            let value = words.next_if(|next| !word.contains('=') && !next.starts_with('-'));
            global.extend([word].into_iter().chain(value));
        } else {
            others.push(word);
        }
    }
    Ok((arguments::parse(&GLOBAL, &global, Name::Hidden)?, others))
}

/// Returns the path of the configuration that the arguments of the tool name.
pub fn named_config(arguments: &[String]) -> Option<String> {
    take_global(arguments).ok()?.0.get("config").map(str::to_owned)
}

/// Returns the command or the service in a line that only later versions have.
pub(super) fn unsupported(words: &[String]) -> Option<String> {
    let line = words.join(" ").replace("--service=", "--service ") + " ";
    let command = line.strip_prefix("help ").unwrap_or(&line);
    let has_service =
        |service: &&str| command.starts_with("quorum ") && line.contains(&format!(" --service {service} "));
    let service = SERVICES.into_iter().find(has_service).map(|service| format!("--service {service}"));
    COMMANDS.into_iter().find(|name| command.starts_with(&format!("{name} "))).map(str::to_owned).or(service)
}

/// Returns the notice for an id that is not that of the cluster.
pub fn other_cluster(id: &str, cluster: &Cluster) -> Option<String> {
    let own = cluster.id();
    (id != own).then(|| {
        format!("This lab has one cluster, {own}, and HSM Dojo does not have a second one yet. {id} was not asked.")
    })
}
