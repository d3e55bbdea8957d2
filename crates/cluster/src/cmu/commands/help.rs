//! The `help` command (`docs/reference/cmu.md` §9.1).

use super::{print_ambiguous, print_unknown};
use crate::{
    cmu::{
        COMMANDS, Cmu, CmuCommand, Context, Param, ParamKind, table,
        table::{Availability, Run},
        task::{Next, Stop, Task},
    },
    inferred,
};

pub(crate) static HELP: CmuCommand = CmuCommand {
    name: "help",
    params: &[Param {
        syntax: "[Command]",
        help: None,
        kind: ParamKind::OptionalCommandName,
    }],
    description: inferred::HELP_HELP,
    works_unencrypted: true,
    run: Run::Once(help),
    ..CmuCommand::DEFAULT
};

fn help(cmu: &mut Cmu, task: &mut Task, context: &mut Context) -> Result<Next, Stop> {
    match task.request.words.first() {
        None => list(context),
        Some(word) => help_on(word, cmu.server_mode.is_some(), context),
    }
    Ok(Next::Done)
}

fn list(context: &mut Context) {
    for command in COMMANDS {
        if command.availability != Availability::UnknownInGlobalMode {
            context.console.print_line(command.name);
        }
    }
}

fn help_on(word: &str, server_mode: bool, context: &mut Context) {
    let candidates = table::candidates(word);
    match candidates.as_slice() {
        [] => print_unknown(word, context),
        [name] => match table::find(name) {
            Some(command) if command.exists(server_mode) => describe(command, context),
            _ => print_unknown(word, context),
        },
        _ => print_ambiguous(word, &candidates, context),
    }
}

fn describe(command: &CmuCommand, context: &mut Context) {
    context.console.print_line(&command.syntax());

    let arguments: Vec<&str> = command
        .params
        .iter()
        .filter_map(|param| param.help)
        .collect();
    if !arguments.is_empty() {
        context.console.print_line(inferred::HELP_ARGUMENTS);
        for line in arguments {
            context.console.print_line(line);
        }
    }

    context.console.print_line(inferred::HELP_DESCRIPTION);
    context.console.print_line(command.description);
}
