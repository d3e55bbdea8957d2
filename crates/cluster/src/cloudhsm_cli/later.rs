//! What versions after that of the table have added to the command line (`docs/reference/cloudhsm-cli.md` 16).
//! Scripts of today use it, so it must never get the parser's answer to an unknown word.

use dojo_base::arguments::{self, CommandSpec, EarlyExit, Matches, Name, Opt, Value};

use crate::cloud::Cluster;

/// The options that every command takes, at any place of its line.
pub(super) static GLOBAL: CommandSpec = CommandSpec {
    options: &[
        Opt {
            name: "cluster-id",
            value: Value::One("CLUSTER_ID"),
            ..Opt::PLAIN
        },
        Opt {
            name: "config",
            value: Value::One("CONFIG"),
            ..Opt::PLAIN
        },
    ],
    ..CommandSpec::PLAIN
};

/// Takes the global options out of a line. Returns them, and the other words.
///
/// # Errors
/// What the parser says of a global option.
pub(super) fn take_global(words: &[String]) -> Result<(Matches, Vec<String>), EarlyExit> {
    let (mut global, mut others, mut words) =
        (Vec::new(), Vec::new(), words.iter().cloned().peekable());
    while let Some(word) = words.next() {
        let name = word
            .strip_prefix("--")
            .and_then(|option| option.split('=').next());
        if GLOBAL
            .options
            .iter()
            .any(|option| name == Some(option.name))
        {
            let value = words.next_if(|next| !word.contains('=') && !next.starts_with('-'));
            global.extend([word].into_iter().chain(value));
        } else {
            others.push(word);
        }
    }
    Ok((arguments::parse(&GLOBAL, &global, Name::Hidden)?, others))
}

/// Returns the value of a global option among the arguments of the tool.
pub(super) fn named(arguments: &[String], option: &str) -> Option<String> {
    take_global(arguments)
        .ok()?
        .0
        .get(option)
        .map(str::to_owned)
}

/// Returns the path of the configuration that the arguments of the tool name.
pub fn named_config(arguments: &[String]) -> Option<String> {
    named(arguments, "config")
}

/// Returns the notice for an id that is not that of the cluster.
pub fn other_cluster(id: &str, cluster: &Cluster) -> Option<String> {
    let own = cluster.id();
    (id != own).then(|| {
        format!(
            "This lab has only one cluster, {own}, so the command wasn't sent to {id}. To add a second cluster, run \
             'aws cloudhsmv2 create-cluster'."
        )
    })
}
