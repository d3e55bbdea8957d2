//! What runs on a Linux machine, as `ps` shows it: a few programs of the system, a daemon, and what the
//! learner runs.

use crate::kernel::context::ProgramContext;

/// A running program.
pub struct Row {
    pub user: String,
    pub number: u32,
    pub parent: u32,
    pub terminal: &'static str,
    pub command: String,
}

/// Returns the programs that run.
pub fn rows(context: &ProgramContext) -> Vec<Row> {
    let machine = context.machine();
    let row = |user: &str, number, parent, terminal, command: &str| Row {
        user: user.to_owned(),
        number,
        parent,
        terminal,
        command: command.to_owned(),
    };
    let user = &machine.user;
    let mut rows = vec![
        row(
            "root",
            1,
            0,
            "?",
            "/usr/lib/systemd/systemd --switched-root --system --deserialize 21",
        ),
        row("root", 2871, 1, "?", "/usr/sbin/rsyslogd -n"),
        row("root", 2884, 1, "?", "/usr/bin/amazon-ssm-agent"),
        row("root", 3014, 1, "?", "/usr/sbin/sshd -D"),
    ];
    rows.extend(
        context
            .daemons()
            .map(|daemon| row(daemon.user, daemon.pid, 1, "?", daemon.command)),
    );
    rows.push(row(user, 3186, 3014, "?", &format!("sshd: {user}@pts/0")));
    rows.push(row(user, 3187, 3186, "pts/0", "-bash"));
    rows
}
