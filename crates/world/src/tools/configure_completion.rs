//! Tab completion of the subcommands, options, and option values of the Client SDK 5 configure
//! tools.

use dojo_base::{
    arguments::{Opt, Value},
    completion::Completions,
};
use dojo_cluster::service::network::REGION;
use dojo_machine::PartialCommand;

use super::{configure_sdk5::Component, lab_world};
use crate::World;

pub(super) fn complete(component: &Component, typed: PartialCommand) -> Completions {
    let arguments = typed.arguments;
    let subcommand = arguments.iter().find_map(|word| component.table.find(word));
    let command = subcommand.unwrap_or(component.table);

    let last_option = command
        .options
        .iter()
        .find(|option| arguments.last() == Some(&option.flag()));
    if let Some(option) = last_option
        && let Value::One(placeholder) | Value::OneOrMore(placeholder) = option.value
    {
        return values(option, placeholder, lab_world(typed.world));
    }

    let is_used = |flag: &str| {
        arguments
            .iter()
            .any(|word| word.split('=').next() == Some(flag))
    };
    let options = command
        .options
        .iter()
        .filter(|option| !component.not_simulated.contains(&option.name))
        .map(Opt::flag)
        .chain(["--help".to_owned()])
        .filter(|flag| !is_used(flag));
    let subcommands = component
        .table
        .subcommands
        .iter()
        .filter(|_| arguments.is_empty())
        .map(|subcommand| subcommand.name.to_owned());
    Completions::words(options.chain(subcommands))
}

/// Returns an option's values. `-a` gets none, because finding an HSM's current IP address is the
/// point of some drills.
fn values(option: &Opt, placeholder: &str, world: &World) -> Completions {
    match option.name {
        "cluster-id" => match world.cluster.account() {
            Some(account) => {
                Completions::words(account.clusters.iter().map(|record| record.cluster.id()))
            }
            None => Completions::words([world.cluster.current().id()]),
        },
        "region" => Completions::words([REGION]),
        _ if placeholder.to_ascii_lowercase().contains("file") => Completions::FILES,
        _ => Completions::words(option.possible_values.iter().copied()),
    }
}
