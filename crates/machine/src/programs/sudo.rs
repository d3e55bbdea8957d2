//! `sudo`: runs a command as root or another user (`docs/reference/host.md` §4). Every account can
//! use it without a password.

use dojo_base::{iter::Gather, reason::Reason, saved::Value};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::{ProgramContext, Variables},
        environment::REGION_VARIABLE,
        launch,
        run::SimpleProgram,
    },
    shell::Shell,
    support::options::{Options, flag, parse_before_command, value},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Sudo;

const USAGE: &str = "\
usage: sudo -h | -K | -k | -V
usage: sudo -v [-AknS] [-g group] [-h host] [-p prompt] [-u user]
usage: sudo -l [-AknS] [-g group] [-h host] [-p prompt] [-U user] [-u user]
            [command]
usage: sudo [-AbEHknPS] [-r role] [-t type] [-C num] [-g group] [-h host] [-p
            prompt] [-T timeout] [-u user] [VAR=value] [-i|-s] [<command>]
usage: sudo -e [-AknS] [-r role] [-t type] [-C num] [-g group] [-h host] [-p
            prompt] [-T timeout] [-u user] file ...";

impl SimpleProgram for Sudo {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let supported = [
            flag('i', "login"),
            flag('s', "shell"),
            flag('E', "preserve-env"),
            flag('H', "set-home"),
            flag('n', "non-interactive"),
            flag('S', "stdin"),
            flag('k', "reset-timestamp"),
            flag('v', "validate"),
            value('u', "user"),
        ];
        let mut options = match parse_before_command("sudo", arguments, &supported, context) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let mut variables = take_assignments(&mut options.operands);
        let user = options.get('u').unwrap_or("root").to_owned();
        if context.uid_of(&user).is_none() {
            context.print_error_line(&format!(
                "sudo: unknown user: {user}\nsudo: unable to initialize policy plugin"
            ));
            return 1;
        }

        // The command gets a fresh environment unless `-E` is set.
        if options.has('E') {
            if let Some(region) = context.variable(REGION_VARIABLE) {
                context.variables.insert(REGION_VARIABLE.to_owned(), region);
            }
            variables = std::mem::take(&mut context.variables)
                .into_iter()
                .chain(variables)
                .gather();
        }
        context.variables.clear();
        context.derived = Value::default();
        context.clear_env &= options.has('E');

        if options.has('i') || options.has('s') {
            start_shell(&options, user, variables, context);
            return 0;
        }
        if options.operands.is_empty() {
            if options.has('k') || options.has('v') {
                return 0;
            }
            context.print_error_line(USAGE);
            context.reject("sudo", Reason::Usage);
            return 1;
        }

        let status = launch::start(
            &options.operands,
            Some(user),
            variables.into_iter().collect(),
            context,
            |name, _| format!("sudo: {name}: command not found"),
        );
        // `sudo` exits with 1 if it can't start the command, whereas a shell would use 126 or 127.
        status.min(1)
    }
}

/// Removes the leading `NAME=value` operands and returns them as variables.
fn take_assignments(operands: &mut Vec<String>) -> Variables {
    let count = operands
        .iter()
        .take_while(|operand| !operand.starts_with(['=', '/', '.']) && operand.contains('='))
        .count();
    operands
        .drain(..count)
        .filter_map(|assignment| {
            let (name, value) = assignment.split_once('=')?;
            Some((name.into(), value.into()))
        })
        .gather()
}

/// Starts a shell as `user` for `-i` or `-s`. The shell is interactive unless there's a command.
fn start_shell(
    options: &Options,
    user: String,
    variables: Variables,
    context: &mut ProgramContext,
) {
    context.variables = variables;
    let is_login = options.has('i');
    if is_login {
        context.directory = context.machine().home_of(&user);
    }
    let shell = match &options.operands[..] {
        [] if is_login => Shell::user_login(context),
        [] => Shell::interactive(context),
        command => {
            let name = if is_login {
                Shell::LOGIN_NAME
            } else {
                "/bin/bash"
            };
            let words: Vec<_> = command.iter().map(|word| escape(word)).collect();
            Shell::for_command_string(name, &words.join(" "), context)
        }
    };
    context.start_shell(shell, Vec::new(), Some(user));
}

/// Escapes the special characters in `word`. Like real `sudo`, this leaves `$` alone.
fn escape(word: &str) -> String {
    let mut escaped = String::new();
    for character in word.chars() {
        if !character.is_alphanumeric() && !"_-$".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}
