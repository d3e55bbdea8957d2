//! `sudo`: runs the rest of its line as root, or as another user (`docs/reference/host.md` 4). Everybody here may do
//! that without a password.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::{ProgramContext, Variables},
        launch,
        run::SimpleProgram,
    },
    shell::Shell,
    support::options::{Options, flag, parse_before_command, value},
};

/// `sudo`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Sudo;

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
        let known = [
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
        let mut options = match parse_before_command(
            "sudo",
            arguments,
            &known,
            "AbCeghKlpPrtTUV group list",
            context,
        ) {
            Ok(options) => options,
            Err(status) => return status,
        };
        let is_assignment =
            |word: &String| !word.starts_with(['=', '/', '.']) && word.contains('=');
        let assigned = options
            .operands
            .iter()
            .take_while(|word| is_assignment(word))
            .count();
        let words = options.operands.drain(..assigned);
        let mut variables: Variables = words
            .filter_map(|word| {
                word.split_once('=')
                    .map(|(name, value)| (name.into(), value.into()))
            })
            .collect();
        let user = options.get('u').unwrap_or("root").to_owned();
        if context.user_number(&user).is_none() {
            context.error_line(&format!(
                "sudo: unknown user: {user}\nsudo: unable to initialize policy plugin"
            ));
            return 1;
        }
        if options.has('E') {
            variables = std::mem::take(&mut context.variables)
                .into_iter()
                .chain(variables)
                .collect();
        }
        (context.variables, context.derived) = Default::default();
        context.clear_env &= options.has('E');
        if options.has('i') || options.has('s') {
            start_shell(&options, user, variables, context);
            return 0;
        }
        if options.operands.is_empty() {
            if options.has('k') || options.has('v') {
                return 0;
            }
            context.error_line(USAGE);
            context.refuse("sudo", "usage");
            return 1;
        }
        let complaint = |name: &str, _| format!("sudo: {name}: command not found");
        // Why a command was not started is not told apart here: the status is 1.
        launch::start(
            &options.operands,
            Some(user),
            variables.into_iter().collect(),
            context,
            complaint,
        )
        .min(1)
    }
}

/// Starts a shell of the user, which carries out the command if there is one.
fn start_shell(
    options: &Options,
    user: String,
    variables: Variables,
    context: &mut ProgramContext,
) {
    context.variables = variables;
    let is_login = options.has('i');
    if is_login {
        context.folder = context.machine().home_of(&user);
    }
    let shell = match &options.operands[..] {
        [] if is_login => Shell::for_user(context),
        [] => Shell::for_lines(context),
        command => Shell::for_script("bash", &command.join(" "), context),
    };
    context.start_shell(shell, Vec::new(), Some(user));
}
