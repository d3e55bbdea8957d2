//! `ps`: lists a few system processes, any running daemons, the login shell, and `ps` itself.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::running::{self, ProcessEntry},
};

const PS_PID: u32 = 3412;

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Ps;

impl SimpleProgram for Ps {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        if let Some(option) = arguments
            .iter()
            .find(|argument| argument.contains(|c: char| !"-aAefuxwl".contains(c)))
        {
            return context.report_unsupported(&format!("ps {option}"));
        }
        let letters = arguments.concat();

        let mut processes = running::process_table(context);
        processes.push(ProcessEntry {
            user: context.user.clone(),
            pid: PS_PID,
            parent_pid: running::LOGIN_SHELL_PID,
            terminal: "pts/0",
            command: [&["ps".to_owned()], arguments].concat().join(" "),
        });
        let shows_all = letters.contains(['e', 'A', 'a', 'x']);
        if !shows_all {
            processes.retain(|process| process.terminal != "?");
        }

        let layout = if letters.contains('u') {
            Layout::User
        } else if letters.contains('f') {
            Layout::Full
        } else {
            Layout::Short
        };
        let start_time = context.now().format("%R");
        context.print_line(layout.header());
        for process in &processes {
            context.print_line(&layout.format_row(process, &start_time));
        }
        0
    }
}

#[derive(Clone, Copy)]
enum Layout {
    /// The user-oriented format that `ps u` prints.
    User,
    /// The full listing that `ps -f` prints.
    Full,
    Short,
}

impl Layout {
    fn header(self) -> &'static str {
        match self {
            Self::User => {
                "USER       PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND"
            }
            Self::Full => "UID        PID  PPID  C STIME TTY          TIME CMD",
            Self::Short => "  PID TTY          TIME CMD",
        }
    }

    fn format_row(self, process: &ProcessEntry, start_time: &str) -> String {
        let user = &process.user;
        let pid = process.pid;
        let ppid = process.parent_pid;
        let tty = process.terminal;
        let command = &process.command;
        match self {
            Self::User => format!(
                "{user:<8} {pid:>5}  0.0  0.4 124048  4012 {tty:<8} S    {start_time}   0:00 \
                 {command}"
            ),
            Self::Full => {
                format!("{user:<8} {pid:>5} {ppid:>5}  0 {start_time} {tty:<8} 00:00:00 {command}")
            }
            Self::Short => {
                let program = command.split(' ').next().unwrap_or_default();
                let name = program
                    .rsplit('/')
                    .next()
                    .unwrap_or_default()
                    .trim_start_matches('-');
                format!("{pid:>5} {tty:<8} 00:00:00 {name}")
            }
        }
    }
}
