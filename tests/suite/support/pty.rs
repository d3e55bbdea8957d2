//! Runs the built `hsm-dojo` command on a pseudoterminal.

use std::{
    env,
    rc::Rc,
    thread::yield_now,
    time::{Duration, Instant},
};

use rexpect::session::{PtySession, spawn_command};
use rustix::{
    process::{Pid, Signal, kill_process},
    termios::{LocalModes, tcgetattr},
};

use crate::support::native::{CONFIG, Native, PROGRAM};

/// The shell prompt on the client instance.
pub const INSTANCE: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";
/// Maximum time of a wait, which is long enough for a busy machine.
pub const PATIENCE_MILLIS: u64 = 60_000;

pub const START: &str = "\
Connecting to the server(s), it may take time\r
depending on the server(s) load, please wait...\r
\r
Connecting to server 'server1': hostname '10.0.1.12', port 2225...\r
Connected to server 'server1': hostname '10.0.1.12', port 2225.\r
E2E enabled on server 0(server1)\r
";

pub const LOGGED_IN: &str = "\r\nloginHSM success on server 0(server1)\r\n";

pub const QUIT: &str = "\r\ndisconnecting from servers, please wait...\r\n";

/// Asks the terminal to stop marking pasted text, when the line editor gives the terminal back.
pub const PASTES_UNMARKED: &str = "\x1b[?2004l";

pub const MAIN: &str = "aws-cloudhsm>";

/// The script on the terminal. The outer shell prints how the program has ended. The inner shell prints its process id
/// and executes the program.
pub const SCRIPT: &str = r#"
trap : INT QUIT
stty sane columns 120
sh -c 'echo "process $$"; exec "$0" "$@"' "$0" "$@"
echo "status $?"
stty -a | tr ' ;' '\n\n' | grep -x -e echo -e -echo -e icanon -e -icanon
"#;

/// The script on a terminal with job control. It continues the program each time that it has stopped.
pub const JOB_SCRIPT: &str = r#"
stty sane columns 120
set -m
echo "process $$"
"$0" "$@"
status=$?
while test $status -gt 144 && jobs %1 > /dev/null 2>&1; do
    echo stopped
    stty -a | tr ' ;' '\n\n' | grep -x -e echo -e -echo -e icanon -e -icanon
    fg > /dev/null
    status=$?
done
echo "status $status"
stty -a | tr ' ;' '\n\n' | grep -x -e echo -e -echo -e icanon -e -icanon
"#;

/// A pseudoterminal on which the program runs.
pub struct Terminal {
    pub session: PtySession,
    process: Pid,
    _native: Rc<Native>,
}

impl Terminal {
    pub fn new(program: &str, args: &[&str]) -> Self {
        Self::on(Rc::new(Native::new()), program, args)
    }

    /// A program in a folder that other terminals share.
    pub fn on(native: Rc<Native>, program: &str, args: &[&str]) -> Self {
        Self::in_script(SCRIPT, native, program, args)
    }

    /// A program with job control.
    pub fn as_job(program: &str, args: &[&str]) -> Self {
        Self::in_script(JOB_SCRIPT, Rc::new(Native::new()), program, args)
    }

    pub fn in_script(script: &str, native: Rc<Native>, program: &str, args: &[&str]) -> Self {
        let mut command = native.command("sh", &["-c", script]);
        command
            .arg(native.path(program))
            .args(args)
            .env("TERM", "xterm")
            .env("PATH", env::var_os("PATH").unwrap());
        let mut session = spawn_command(command, Some(PATIENCE_MILLIS)).unwrap();
        session.exp_string("process ").unwrap();
        let process = Pid::from_raw(session.exp_string("\r\n").unwrap().parse().unwrap()).unwrap();
        Self {
            session,
            process,
            _native: native,
        }
    }

    /// The utility, up to its first prompt.
    pub fn utility() -> Self {
        let mut terminal = Self::new("cloudhsm_mgmt_util", &[CONFIG]);
        terminal.expect(&format!("{START}{MAIN}"));
        terminal
    }

    pub fn logged_in() -> Self {
        let mut terminal = Self::utility();
        terminal.type_line(
            "loginHSM PRECO admin password",
            &format!("{LOGGED_IN}{MAIN}"),
        );
        terminal
    }

    /// Waits for exactly this text, with nothing before it.
    pub fn expect(&mut self, text: &str) {
        let before = self
            .session
            .exp_string(text)
            .unwrap_or_else(|error| panic!("waiting for {text:?}: {error}"));
        assert_eq!(before, "", "in front of {text:?}");
    }

    /// Types a line that the driver echoes, and waits for the output.
    pub fn type_line(&mut self, line: &str, then: &str) {
        self.session.send_line(line).unwrap();
        self.expect(&format!("{line}\r\n{then}"));
    }

    /// Types a hidden entry. The utility itself moves to the next line.
    pub fn type_hidden(&mut self, line: &str, then: &str) {
        self.session.send_line(line).unwrap();
        self.expect(&format!("\r\n{then}"));
    }

    pub fn press(&mut self, key: char, then: &str) {
        self.session.send_control(key).unwrap();
        self.expect(then);
    }

    pub fn ask_to_end(&self) {
        kill_process(self.process, Signal::TERM).unwrap();
    }

    /// Presses Ctrl-Z, and waits until the program has stopped with the usual settings and has continued.
    pub fn stop_and_continue(&mut self) {
        self.session.send_control('z').unwrap();
        // Some shells say that a job has stopped.
        self.session.exp_string("stopped\r\n").unwrap();
        self.expect("icanon\r\necho\r\n");
    }

    /// Waits until the terminal driver does not echo.
    pub fn wait_for_no_echo(&self) {
        let end = Instant::now() + Duration::from_millis(PATIENCE_MILLIS);
        let terminal = self.session.process().get_file_handle().unwrap();
        while tcgetattr(&terminal)
            .unwrap()
            .local_modes
            .contains(LocalModes::ECHO)
        {
            assert!(Instant::now() < end, "the echo stays on");
            yield_now();
        }
    }

    /// The host shell, up to its first prompt.
    pub fn shell() -> Self {
        let mut terminal = Self::new(PROGRAM, &[]);
        terminal.session.exp_string(INSTANCE).unwrap();
        terminal
    }

    /// Types a line at a prompt of the host shell, and waits for exactly what follows it.
    pub fn type_command(&mut self, line: &str, then: &str) {
        self.session.send_line(line).unwrap();
        self.expect(&format!("{line}\r\n{PASTES_UNMARKED}{then}"));
    }

    /// Checks that the program has ended with this status, and that the terminal settings are restored.
    pub fn ended(mut self, status: u8) {
        self.expect(&format!("status {status}\r\nicanon\r\necho\r\n"));
        assert_eq!(self.session.exp_eof().unwrap(), "");
    }
}
