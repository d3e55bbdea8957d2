//! `su`: starts a shell as another user.
//!
//! Only root can switch users, and it isn't asked for a password. Other users get a password prompt
//! that always fails, because the emulated accounts have no passwords.

use dojo_base::{
    console::Prompt,
    program::{Event, Outcome, Waiting},
    reason::Reason,
    saved::Value,
};
use serde::{Deserialize, Serialize};

use crate::{
    kernel::{
        context::ProgramContext,
        run::{INTERRUPTED, Interactive, Run, View},
    },
    shell::Shell,
    support::options::{flag, parse, value},
};

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Su;

impl Interactive for Su {
    fn waiting(&self, _view: View) -> Waiting {
        Waiting::Keyboard(Prompt::hidden("Password: "))
    }
}

impl Run for Su {
    fn handle(&mut self, event: Event, context: &mut ProgramContext) -> Outcome {
        match event {
            Event::Started(arguments) => start(&arguments, context),
            Event::ChildrenExited(status) => Outcome::Exited(status),
            Event::Line(_) | Event::EndOfInput => {
                context.print_error_line("\nsu: Authentication failure");
                context.reject("su", Reason::PermissionDenied);
                Outcome::Exited(1)
            }
            _ => Outcome::Exited(INTERRUPTED),
        }
    }
}

fn start(arguments: &[String], context: &mut ProgramContext) -> Outcome {
    let supported = [
        flag('l', "login"),
        value('c', "command"),
        flag('m', "preserve-environment"),
        flag('p', ""),
    ];
    let options = match parse("su", arguments, &supported, context) {
        Ok(options) => options,
        Err(status) => return Outcome::Exited(status),
    };

    // A `-` before the username means the same as `-l`.
    let has_dash = options.operands.first().is_some_and(|first| first == "-");
    let names = &options.operands[usize::from(has_dash)..];
    let is_login = options.has('l') || has_dash;
    let user = names.first().map_or("root", |name| name).to_owned();
    if context.uid_of(&user).is_none() {
        context.print_error_line(&format!("su: user {user} does not exist"));
        return Outcome::Exited(1);
    }
    if context.user != "root" {
        // Wait at the password prompt.
        return Outcome::Running;
    }

    if is_login {
        context.variables.clear();
        context.derived = Value::default();
        context.clear_env = false;
        context.directory = context.machine().home_of(&user);
    }
    // The operands after the username become `$0`, `$1`, and so on.
    let mut arguments = names.iter().skip(1);
    let name = arguments.next().map(String::as_str);
    let shell = match options.get('c') {
        Some(command) => {
            let default_name = if is_login { Shell::LOGIN_NAME } else { "bash" };
            Shell::for_command_string(name.unwrap_or(default_name), command, context)
        }
        None if name.is_some_and(|name| name != "-") => {
            return Outcome::Exited(context.report_unsupported("su with a script but no -c"));
        }
        None if is_login => Shell::user_login(context),
        None => Shell::interactive(context),
    };
    context.start_shell(shell, arguments.cloned().collect(), Some(user));
    Outcome::Running
}
