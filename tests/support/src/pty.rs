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

use crate::{
    executable,
    native::{CMU_CONFIG_PATH, NativeEnv},
};

/// The shell prompt on the client instance.
pub const INSTANCE_PROMPT: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";

/// How long to wait for output, in milliseconds. It's generous so tests pass on a busy machine.
pub const TIMEOUT_MILLIS: u64 = 60_000;

/// What CMU prints at startup, before its first prompt.
pub const CMU_BANNER: &str = "\
Connecting to the server(s), it may take time\r
depending on the server(s) load, please wait...\r
\r
Connecting to server 'server1': hostname '10.0.1.12', port 2225...\r
Connected to server 'server1': hostname '10.0.1.12', port 2225.\r
E2E enabled on server 0(server1)\r
";

pub const LOGIN_OUTPUT: &str = "\r\nloginHSM success on server 0(server1)\r\n";

pub const QUIT_OUTPUT: &str = "\r\ndisconnecting from servers, please wait...\r\n";

/// The escape sequence that turns off bracketed paste. The line editor sends it after each line.
pub const DISABLE_BRACKETED_PASTE: &str = "\x1b[?2004l";

/// CMU's prompt in global mode.
pub const MAIN_PROMPT: &str = "aws-cloudhsm>";

/// A wrapper script that runs the program, then prints its exit status and the terminal settings.
///
/// The inner shell prints its process ID and then calls `exec`, so the program keeps that ID.
const SCRIPT: &str = r#"
trap : INT QUIT
stty sane columns 120
sh -c 'echo "process $$"; exec "$0" "$@"' "$0" "$@"
echo "status $?"
stty -a | tr ' ;' '\n\n' | grep -x -e echo -e -echo -e icanon -e -icanon
"#;

/// A wrapper script that runs the program with job control. Each time the program is suspended, the
/// script prints the terminal settings and resumes it.
const JOB_SCRIPT: &str = r#"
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

pub struct PtyTerminal {
    pub session: PtySession,
    process: Pid,
    /// Keeps the temporary directory from being deleted while the program runs.
    _native: Rc<NativeEnv>,
}

impl PtyTerminal {
    pub fn new(program: &str, args: &[&str]) -> Self {
        Self::in_directory(Rc::new(NativeEnv::new()), program, args)
    }

    /// Starts `program` in `native`'s temporary directory. Several terminals can share a directory.
    pub fn in_directory(native: Rc<NativeEnv>, program: &str, args: &[&str]) -> Self {
        Self::spawn_script(SCRIPT, native, program, args)
    }

    /// Starts a program with job control enabled, so that Ctrl-Z can suspend it.
    pub fn with_job_control(program: &str, args: &[&str]) -> Self {
        Self::spawn_script(JOB_SCRIPT, Rc::new(NativeEnv::new()), program, args)
    }

    fn spawn_script(script: &str, native: Rc<NativeEnv>, program: &str, args: &[&str]) -> Self {
        let mut command = native.command("sh", &["-c", script]);
        command
            .arg(native.path(program))
            .args(args)
            .env("TERM", "xterm")
            .env("PATH", env::var_os("PATH").unwrap());
        let mut session = spawn_command(command, Some(TIMEOUT_MILLIS)).unwrap();

        session.exp_string("process ").unwrap();
        let pid = session.exp_string("\r\n").unwrap().parse().unwrap();
        Self {
            session,
            process: Pid::from_raw(pid).unwrap(),
            _native: native,
        }
    }

    pub fn cmu() -> Self {
        let mut terminal = Self::new("cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]);
        terminal.expect(&format!("{CMU_BANNER}{MAIN_PROMPT}"));
        terminal
    }

    /// Starts CMU and logs in as `admin`, the precrypto officer (PRECO) of an unactivated cluster.
    pub fn logged_in() -> Self {
        let mut terminal = Self::cmu();
        terminal.type_line(
            "loginHSM PRECO admin password",
            &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"),
        );
        terminal
    }

    /// Waits for `text` and asserts that nothing else was printed before it.
    pub fn expect(&mut self, text: &str) {
        let before = self
            .session
            .exp_string(text)
            .unwrap_or_else(|error| panic!("waiting for {text:?}: {error}"));
        assert_eq!(before, "", "unexpected output before {text:?}");
    }

    /// Types a line and expects its echo, followed by `output`.
    pub fn type_line(&mut self, line: &str, output: &str) {
        self.session.send_line(line).unwrap();
        self.expect(&format!("{line}\r\n{output}"));
    }

    /// Types a line at a password prompt and expects only a line break, followed by `output`.
    pub fn type_hidden(&mut self, line: &str, output: &str) {
        self.session.send_line(line).unwrap();
        self.expect(&format!("\r\n{output}"));
    }

    pub fn press_ctrl(&mut self, key: char, output: &str) {
        self.session.send_control(key).unwrap();
        self.expect(output);
    }

    pub fn send_sigterm(&self) {
        kill_process(self.process, Signal::TERM).unwrap();
    }

    /// Presses Ctrl-Z and asserts that the program restored the terminal settings before stopping.
    /// The job control script then resumes the program.
    pub fn suspend_and_resume(&mut self) {
        self.session.send_control('z').unwrap();
        // Skip the message that some shells print about a stopped job.
        self.session.exp_string("stopped\r\n").unwrap();
        self.expect("icanon\r\necho\r\n");
    }

    pub fn wait_for_no_echo(&self) {
        let deadline = Instant::now() + Duration::from_millis(TIMEOUT_MILLIS);
        let terminal = self.session.process().get_file_handle().unwrap();
        while tcgetattr(&terminal)
            .unwrap()
            .local_modes
            .contains(LocalModes::ECHO)
        {
            assert!(Instant::now() < deadline, "echo was never turned off");
            yield_now();
        }
    }

    /// Starts the emulated shell and waits for its first prompt.
    pub fn shell() -> Self {
        let mut terminal = Self::new(executable(), &[]);
        terminal.session.exp_string(INSTANCE_PROMPT).unwrap();
        terminal
    }

    /// Types a line at the emulated shell's prompt and expects its echo, followed by `output`.
    pub fn type_command(&mut self, line: &str, output: &str) {
        self.session.send_line(line).unwrap();
        self.expect(&format!("{line}\r\n{DISABLE_BRACKETED_PASTE}{output}"));
    }

    /// Asserts that the program exited with `status` and restored the terminal settings.
    pub fn expect_exit(mut self, status: u8) {
        self.expect(&format!("status {status}\r\nicanon\r\necho\r\n"));
        assert_eq!(self.session.exp_eof().unwrap(), "");
    }
}
