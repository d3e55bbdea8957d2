//! `ps`: what runs on a machine: a few programs of the system, a daemon, and what the learner runs.

use serde::{Deserialize, Serialize};

use crate::{
    kernel::{context::ProgramContext, run::SimpleProgram},
    system::running::{Row, rows},
};

/// `ps`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Ps;

impl SimpleProgram for Ps {
    fn run(&self, arguments: &[String], context: &mut ProgramContext) -> i32 {
        let letters: String = arguments
            .iter()
            .flat_map(|word| word.trim_start_matches('-').chars())
            .collect();
        if let Some(option) = arguments
            .iter()
            .find(|word| word.contains(|c: char| !"-aAefuxwl".contains(c)))
        {
            return context.report_unsupported(&format!("ps {option}"));
        }
        let mut rows = rows(context);
        let command = [&["ps".to_owned()], arguments].concat().join(" ");
        let user = context.user.clone();
        rows.push(Row {
            user,
            number: 3241,
            parent: 3187,
            terminal: "pts/0",
            command,
        });
        let is_all = letters.contains(['e', 'A', 'a', 'x']);
        rows.retain(|row| is_all || row.terminal != "?");
        let started = context.now().format("%R");
        let (title, form): (_, &dyn Fn(&Row) -> String) = match () {
            () if letters.contains('u') => (
                "USER       PID %CPU %MEM    VSZ   RSS TTY      STAT START   TIME COMMAND",
                &|row| {
                    let Row {
                        user,
                        number,
                        terminal,
                        command,
                        ..
                    } = row;
                    format!(
                        "{user:<8} {number:>5}  0.0  0.4 124048  4012 {terminal:<8} S    {started}   0:00 {command}"
                    )
                },
            ),
            () if letters.contains('f') => (
                "UID        PID  PPID  C STIME TTY          TIME CMD",
                &|row| {
                    let Row {
                        user,
                        number,
                        parent,
                        terminal,
                        command,
                    } = row;
                    format!(
                        "{user:<8} {number:>5} {parent:>5}  0 {started} {terminal:<8} 00:00:00 {command}"
                    )
                },
            ),
            () => ("  PID TTY          TIME CMD", &|row| {
                let program = row.command.split(' ').next().unwrap_or_default();
                let name = program
                    .rsplit('/')
                    .next()
                    .unwrap_or_default()
                    .trim_start_matches('-');
                format!("{:>5} {:<8} 00:00:00 {name}", row.number, row.terminal)
            }),
        };
        context.line(title);
        rows.iter().for_each(|row| context.line(&form(row)));
        0
    }
}
