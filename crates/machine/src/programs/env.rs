//! `env`: the environment variables, or a program with others.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, launch, run::SimpleProgram},
    support::options::{flag, parse_before_command, value},
};

/// `env`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Env;

impl SimpleProgram for Env {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let known = [flag('i', "ignore-environment"), value('u', "unset")];
        let options = match parse_before_command("env", arguments, &known, "0 null", context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let mut variables = if options.has('i') {
            Default::default()
        } else {
            context.all_variables()
        };
        options
            .given
            .iter()
            .for_each(|(_, name)| _ = variables.remove(name));
        let assigned = options
            .operands
            .iter()
            .take_while(|word| word.contains('='))
            .count();
        let (assignments, command) = options.operands.split_at(assigned);
        let assignments = assignments.iter().filter_map(|word| word.split_once('='));
        variables.extend(assignments.map(|(name, value)| (name.to_owned(), value.to_owned())));
        if command.is_empty() {
            variables
                .iter()
                .for_each(|(name, value)| context.line(&format!("{name}={value}")));
            return 0;
        }
        context.clear_env |= !options.given.is_empty();
        let user = Some(context.user.clone());
        launch::start(
            command,
            user,
            variables.into_iter().collect(),
            context,
            |name, why| format!("env: {name}: {}", why.words()),
        )
    }
}
