//! The global options `--cluster-id` and `--config` (`docs/reference/cloudhsm-cli.md` §16).
//!
//! The command tables follow Client SDK 5.8, which predates these options. Scripts written for
//! newer releases rely on them, so they're removed from the line and parsed here. Otherwise, the
//! main parser would reject them as unknown arguments.

use dojo_base::arguments::{self, BinName, CommandSpec, EarlyExit, Matches, Opt, Value};

use crate::cloud::Cluster;

/// The options that every command accepts, anywhere on the line.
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

/// Parses the global options in `words` and returns them along with the remaining words.
///
/// # Errors
///
/// Returns the parser's error if a global option is malformed.
pub(super) fn extract(words: &[String]) -> Result<(Matches, Vec<String>), EarlyExit> {
    let mut global_words = Vec::new();
    let mut remaining = Vec::new();
    let mut words = words.iter().cloned().peekable();
    while let Some(word) = words.next() {
        let name = word
            .strip_prefix("--")
            .and_then(|option| option.split('=').next());
        let is_global = GLOBAL
            .options
            .iter()
            .any(|option| name == Some(option.name));
        if is_global {
            let value = words.next_if(|next| !word.contains('=') && !next.starts_with('-'));
            global_words.push(word);
            global_words.extend(value);
        } else {
            remaining.push(word);
        }
    }

    let matches = arguments::parse(&GLOBAL, &global_words, BinName::Hidden)?;
    Ok((matches, remaining))
}

/// Returns the value of a global option, or `None` if it's absent or the global options are
/// malformed.
pub(super) fn value(arguments: &[String], option: &str) -> Option<String> {
    let (matches, _) = extract(arguments).ok()?;
    matches.get(option).map(str::to_owned)
}

/// Returns the path passed to `--config` in the tool's arguments, if any.
pub fn config_path_argument(arguments: &[String]) -> Option<String> {
    value(arguments, "config")
}

/// Returns a notice if the `--cluster-id` value `id` doesn't match the lab's only cluster.
pub fn unknown_cluster_notice(id: &str, cluster: &Cluster) -> Option<String> {
    let actual_id = cluster.id();
    (id != actual_id).then(|| {
        format!(
            "This lab has only one cluster, {actual_id}, so the command wasn't sent to {id}. To \
             add a second cluster, run 'aws cloudhsmv2 create-cluster'."
        )
    })
}
