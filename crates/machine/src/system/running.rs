//! The simulated Linux process table, used by `ps` and `kill`.

use crate::kernel::context::ProgramContext;

/// The `sshd` process that started the login shell.
pub(crate) const SESSION_PID: u32 = 3186;
pub(crate) const LOGIN_SHELL_PID: u32 = 3347;

/// A simulated Linux process, as listed by `ps`.
pub(crate) struct ProcessEntry {
    pub user: String,
    pub pid: u32,
    pub parent_pid: u32,
    /// The controlling terminal, or `?` if there is none.
    pub terminal: &'static str,
    pub command: String,
}

/// Lists a few system processes, any running daemons, and the learner's login session. Programs
/// running in a terminal aren't included.
pub(crate) fn process_table(context: &ProgramContext) -> Vec<ProcessEntry> {
    let row = |user: &str, pid, parent_pid, terminal, command: &str| ProcessEntry {
        user: user.to_owned(),
        pid,
        parent_pid,
        terminal,
        command: command.to_owned(),
    };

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

    let user = &context.machine().user;
    rows.push(row(
        user,
        SESSION_PID,
        3014,
        "?",
        &format!("sshd: {user}@pts/0"),
    ));
    rows.push(row(user, LOGIN_SHELL_PID, SESSION_PID, "pts/0", "-bash"));
    rows
}
