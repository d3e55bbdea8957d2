//! `env`: prints the environment, or runs a command with a modified environment.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::{
    kernel::{
        context::{ProgramContext, Variables},
        environment::UNSET,
        launch,
        run::SimpleProgram,
    },
    support::options::{flag, parse_before_command, value},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Env;

impl SimpleProgram for Env {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [flag('i', "ignore-environment"), value('u', "unset")];
        let options = match parse_before_command("env", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };

        let mut variables = if options.has('i') {
            Variables::new()
        } else {
            context.all_variables()
        };
        // Remove the variables named by `-u`, which is the only option that takes a value.
        for (_, name) in &options.occurrences {
            variables.remove(name);
        }

        let mut command = &options.operands[..];
        while let Some((first, rest)) = command.split_first()
            && let Some((name, value)) = first.split_once('=')
        {
            variables.insert(name.to_owned(), value.to_owned());
            command = rest;
        }
        if command.is_empty() {
            for (name, value) in &variables {
                context.print_line(&format!("{name}={value}"));
            }
            if !options.has('i') {
                context.report_partial_environment();
            }
            return 0;
        }

        // `variables` is the child's complete environment. If any were removed, don't add the
        // operating system's default variables, which could bring them back.
        context.clear_env |= context.variables.values().any(|value| value == UNSET);
        if !options.occurrences.is_empty() {
            context.clear_env = true;
            context.derived = Value::default();
        }
        // The search for the command uses the new `PATH`.
        context.variables.clone_from(&variables);
        let user = Some(context.user.clone());
        launch::start(
            command,
            user,
            variables.into_iter().collect(),
            context,
            |name, error| format!("env: {name}: {}", error.message()),
        )
    }
}
