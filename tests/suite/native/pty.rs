//! Tests `hsm-dojo` on a pseudoterminal: prompts, echo, line editing, and signals.
//!
//! The terminal starts with the default settings (`stty sane`) and 120 columns. After the process
//! exits, [`Terminal::ended`] checks that echo and canonical mode are back on.

use std::{
    io::Write,
    rc::Rc,
    thread::yield_now,
    time::{Duration, Instant},
};

use hsm_dojo::course;
use rexpect::process::{PtyProcess, WaitStatus};
use rustix::termios::{LocalModes, tcgetattr};

use super::helpers::{assert_contains, run_dojo};
use crate::support::{
    native::{CONFIG, Native, PROGRAM, run},
    pty::{INSTANCE, LOGGED_IN, MAIN, PASTES_UNMARKED, PATIENCE_MILLIS, QUIT, START, Terminal},
};

const CAUTION: &str = "\
\r
*************************CAUTION********************************\r
This is a CRITICAL operation, should be done on all nodes in the\r
cluster. AWS does NOT synchronize these changes automatically with the\r
nodes on which this operation is not executed or failed, please\r
ensure this operation is executed on all nodes in the cluster.\r
****************************************************************\r
\r
";
const PASSWORD_CHANGED: &str =
    "Changing password for admin(PRECO) on 1 nodes\r\nchangePswd success on server 0(server1)\r\n";

const CONFIRM: &str = "Do you want to continue(y/n)?";

/// The shell prompt on the learner's laptop.
const LAPTOP: &str = "learner@laptop:~$ ";

/// Types `keys` without pressing Enter or waiting for output.
fn send_keys(terminal: &mut Terminal, keys: &str) {
    terminal.session.send(keys).unwrap();
    terminal.session.flush().unwrap();
}

/// Waits for `text` to appear, and returns the output that came before it.
#[track_caller]
fn wait_for(terminal: &mut Terminal, text: &str) -> String {
    terminal.session.exp_string(text).unwrap()
}

#[test]
fn interactive_activation_matches_the_aws_guide() {
    let user_table = |user_type: &str| {
        format!(
            "\
Users on server 0(server1):\r
Number of users found:2\r
\r
    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA\r
         1              {user_type:<5}           admin                                    NO               0               NO\r
         2              AU              app_user                                 NO               0               NO\r
{MAIN}"
        )
    };

    let mut terminal = Terminal::utility();
    terminal.type_line("listUsers", &user_table("PRECO"));
    terminal.type_line(
        "loginHSM PRECO admin password",
        &format!("{LOGGED_IN}{MAIN}"),
    );
    terminal.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    terminal.type_line("y", &format!("{PASSWORD_CHANGED}{MAIN}"));
    terminal.type_line("listUsers", &user_table("CO"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
}

#[test]
fn echo_is_off_only_at_password_prompts() {
    let mut terminal = Terminal::utility();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    terminal.type_line("changePswd PRECO admin -hpswd", "Enter new password: ");
    terminal.type_hidden("NewPassword1", "Re-enter new password: ");
    terminal.type_hidden("NewPassword1", &format!("{CAUTION}{CONFIRM}"));
    terminal.type_line(
        "x",
        &format!("Invalid option, please type 'y' or 'n'\r\n\r\n{CONFIRM}"),
    );
    terminal.type_line("y", &format!("{PASSWORD_CHANGED}{MAIN}"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
}

#[test]
fn interrupt_exits_and_restores_echo_at_every_prompt() {
    let mut main = Terminal::utility();
    main.press('c', "^C\r\n");
    main.ended(130);

    let mut confirm = Terminal::logged_in();
    confirm.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    confirm.press('c', "^C\r\n");
    confirm.ended(130);

    let mut hidden = Terminal::utility();
    hidden.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    // While echo is off, the terminal driver doesn't echo `^C` either.
    hidden.press('c', "\r\n");
    hidden.ended(130);

    let mut quit = Terminal::utility();
    quit.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    quit.press('\\', "\r\n");
    quit.ended(131);
}

#[test]
fn handles_ctrl_d_at_every_prompt() {
    let mut terminal = Terminal::utility();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.press('d', &format!("\r\n{MAIN}"));
    terminal.type_line(
        "loginHSM PRECO admin password",
        &format!("{LOGGED_IN}{MAIN}"),
    );
    terminal.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    terminal.press('d', &format!("\r\n{MAIN}"));
    terminal.press('d', QUIT);
    terminal.ended(0);
}

#[test]
fn sigterm_restores_the_terminal() {
    let mut terminal = Terminal::utility();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.ask_to_end();
    terminal.expect("\r\n");
    terminal.ended(143);

    let mut shell = Terminal::new(PROGRAM, &[]);
    // Once the prompt appears, the line editor reads keys and echoes them itself.
    wait_for(&mut shell, "$ ");
    send_keys(&mut shell, "x");
    wait_for(&mut shell, "x");
    shell.ask_to_end();
    shell.expect(PASTES_UNMARKED);
    shell.ended(143);
}

/// Returns the command that starts CMU on the client instance.
fn cmu_command() -> String {
    format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}")
}

/// Returns a shell prompt along with the escape codes that the line editor prints before it.
fn rendered_prompt(prompt: &str) -> String {
    format!("\x1b[?2004h\r\x1b[J{prompt}")
}

#[test]
fn shell_runs_type_ahead_line_by_line() {
    let mut terminal = Terminal::shell();
    send_keys(&mut terminal, "pwd\rls\rexit\r");
    let prompt = rendered_prompt(INSTANCE);
    terminal.expect(&format!(
        "pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n{prompt}"
    ));
    terminal.expect(&format!(
        "ls\r\n{PASTES_UNMARKED}{prompt}exit\r\n{PASTES_UNMARKED}logout\r\n"
    ));
    terminal.ended(0);

    let mut early = Terminal::new(PROGRAM, &[]);
    // Depending on timing, this input reaches either the terminal driver or the line editor.
    send_keys(&mut early, "pwd\rexit\r");
    wait_for(&mut early, "/home/ec2-user\r\n");
    wait_for(&mut early, "logout\r\n");
    early.ended(0);
}

#[test]
fn type_ahead_reaches_programs_that_the_shell_starts() {
    let mut terminal = open_activation_lesson(&Rc::new(Native::new()), LAPTOP);
    let ssh = "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10";
    // Backspace and Ctrl-U edit the input that's queued for CMU, as the terminal driver would.
    // Ctrl-D exits CMU at its prompt.
    let lines = format!(
        "{ssh}\ryes\r{}\rlistX\x7fU\rx\x15loginHSM PRECO admin -hpswd\r\
         passwort\x7fd\r\x04pwd\rexit\r\x04",
        cmu_command()
    );
    send_keys(&mut terminal, &lines);

    wait_for(&mut terminal, "[fingerprint])? yes\r\nWarning: ");
    wait_for(&mut terminal, &format!("{START}{MAIN}listU\r\n"));
    wait_for(
        &mut terminal,
        &format!("{MAIN}loginHSM PRECO admin -hpswd\r\nEnter password: \r\n"),
    );
    terminal.expect(&format!(
        "{LOGGED_IN}{MAIN}{QUIT}{}",
        rendered_prompt(INSTANCE)
    ));
    terminal.expect(&format!("pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n"));
    wait_for(&mut terminal, LAPTOP);
    terminal.expect(&format!("{PASTES_UNMARKED}exit\r\n"));
    terminal.ended(0);
}

#[test]
fn type_ahead_after_exit_is_left_for_the_parent_process() {
    let script = r#""$0"; read -r line; echo "outside: $line""#;
    let mut terminal = Terminal::new("/bin/sh", &["-c", script, PROGRAM]);
    wait_for(&mut terminal, INSTANCE);
    send_keys(&mut terminal, "pwd\rexit\recho OUTER\r");
    wait_for(&mut terminal, "logout\r\n");
    terminal.expect("outside: echo OUTER\r\n");
    terminal.ended(0);
}

#[test]
fn ctrl_c_in_type_ahead_interrupts_the_program_that_reads_it() {
    let mut terminal = Terminal::shell();
    send_keys(
        &mut terminal,
        &format!("{}\rlistUsers\x03pwd\r\x04", cmu_command()),
    );
    wait_for(&mut terminal, &format!("{START}{MAIN}listUsers^C\r\n"));
    terminal.expect(&format!(
        "{}pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n",
        rendered_prompt(INSTANCE)
    ));
    terminal.expect(&format!(
        "{}{PASTES_UNMARKED}logout\r\n",
        rendered_prompt(INSTANCE)
    ));
    terminal.ended(0);
}

/// A second Ctrl-C exits the process even when it's blocked on output that nothing is reading.
#[test]
fn blocked_output_can_be_interrupted() {
    let native = Native::new();
    let mut command = native.command(PROGRAM, &["--preset", "big"]);
    command.env("TERM", "xterm");
    let process = PtyProcess::new(command).unwrap();
    let mut terminal = process.get_file_handle().unwrap();

    let wait_for_signals = |enabled: bool| {
        let deadline = Instant::now() + Duration::from_millis(PATIENCE_MILLIS);
        while tcgetattr(&terminal)
            .unwrap()
            .local_modes
            .contains(LocalModes::ISIG)
            != enabled
        {
            assert!(
                Instant::now() < deadline,
                "timed out waiting for ISIG to be {enabled}"
            );
            yield_now();
        }
    };

    wait_for_signals(false);
    (&terminal).write_all(b":audit full\r").unwrap();
    wait_for_signals(true);

    let deadline = Instant::now() + Duration::from_millis(PATIENCE_MILLIS);
    while process.status() == Some(WaitStatus::StillAlive) {
        assert!(
            Instant::now() < deadline,
            "timed out waiting for the process to exit"
        );
        terminal.write_all(b"\x03").unwrap();
        yield_now();
    }
}

#[test]
fn suspend_restores_the_terminal_and_resume_hides_passwords_again() {
    let mut terminal = Terminal::as_job("cloudhsm_mgmt_util", &[CONFIG]);
    terminal.expect(&format!("{START}{MAIN}"));
    for _ in 0..2 {
        terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
        terminal.stop_and_continue();
        terminal.wait_for_no_echo();
        terminal.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
        terminal.type_line(
            "logoutHSM",
            &format!("\r\nlogoutHSM success on server 0(server1)\r\n{MAIN}"),
        );
    }
    terminal.type_line("quit", QUIT);
    terminal.ended(0);

    let mut shell = Terminal::as_job(PROGRAM, &[]);
    wait_for(&mut shell, INSTANCE);
    send_keys(&mut shell, "pw");
    shell.expect("pw");
    shell.stop_and_continue();
    shell.expect(&format!("{}pw", rendered_prompt(INSTANCE)));
    shell.session.send_line("d").unwrap();
    shell.expect(&format!(
        "d\r\n{PASTES_UNMARKED}/home/ec2-user\r\n{}",
        rendered_prompt(INSTANCE)
    ));
    shell.type_command(&cmu_command(), &format!("{START}{MAIN}"));
    shell.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    shell.stop_and_continue();
    shell.wait_for_no_echo();
    shell.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    shell.type_line("quit", &format!("{QUIT}{}", rendered_prompt(INSTANCE)));
    shell.type_command("exit", "logout\r\n");
    shell.ended(0);
}

#[test]
fn ctrl_z_is_ignored_without_job_control() {
    let mut terminal = Terminal::utility();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.session.send_control('z').unwrap();
    terminal.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
}

#[test]
fn interrupting_cmu_returns_to_the_shell_line_editor() {
    let mut terminal = Terminal::shell();
    for (line, prompt, echo) in [
        ("", MAIN, "^C"),
        ("loginHSM PRECO admin -hpswd", "Enter password: ", ""),
    ] {
        terminal.type_command(&cmu_command(), &format!("{START}{MAIN}"));
        if !line.is_empty() {
            terminal.type_line(line, prompt);
        }
        terminal.press('c', &format!("{echo}\r\n{}", rendered_prompt(INSTANCE)));
        // Ctrl-A moves the cursor to the start of the line, so the `p` is inserted there.
        send_keys(&mut terminal, "wd\x01p\r");
        wait_for(
            &mut terminal,
            &format!("pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n"),
        );
        terminal.expect(&rendered_prompt(INSTANCE));
    }
    terminal.type_command("exit", "logout\r\n");
    terminal.ended(0);
}

#[test]
fn line_editor_supports_completion_and_history() {
    let mut terminal = Terminal::shell();
    for (keys, line, output) in [
        (
            "ls /opt/clou\t\r",
            "ls /opt/cloudhsm/",
            "bin  daemon  data  etc  lib  run\r\n",
        ),
        (
            "\x1b[A\x17pwd\x15\x19\x01pwd #\r",
            "pwd #ls pwd",
            "/home/ec2-user\r\n",
        ),
        (
            "\x12opt\r",
            "ls /opt/cloudhsm/",
            "bin  daemon  data  etc  lib  run\r\n",
        ),
        ("ech\x1b[D\x1b[D\x0b\x7fpwd\r", "pwd", "/home/ec2-user\r\n"),
        ("\x10\x10\x0e\r", "pwd", "/home/ec2-user\r\n"),
    ] {
        send_keys(&mut terminal, keys);
        wait_for(
            &mut terminal,
            &format!(
                "{line}\r\n{PASTES_UNMARKED}{output}{}",
                rendered_prompt(INSTANCE)
            ),
        );
    }

    send_keys(&mut terminal, "c\t");
    wait_for(
        &mut terminal,
        &format!(
            "\r\ncat  cd  chmod  chown  clear  cmp  column  command  continue  cp  curl  cut\r\n\
             \r\x1b[J{INSTANCE}c"
        ),
    );
    terminal.press(
        'c',
        &format!("^C\r\n{PASTES_UNMARKED}{}", rendered_prompt(INSTANCE)),
    );
    terminal.type_command("exit", "logout\r\n");
    terminal.ended(130);
}

#[test]
fn pager_responds_to_single_keys() {
    let mut terminal = Terminal::shell();
    let erase_line = "\r\x1b[K";
    terminal.session.send_line("seq 100 > n; less n").unwrap();
    wait_for(&mut terminal, "23\r\nn");
    for (keys, expected) in [
        (" ", format!("{erase_line}24\r\n")),
        ("\x1b[B", "46\r\n:".to_owned() + erase_line + "47\r\n:"),
        ("/^9\r", format!("{erase_line}/^9\r\n90\r\n")),
        ("\x1b[5~", format!("(END){erase_line}55\r\n")),
        ("q", format!(":{erase_line}{}", rendered_prompt(INSTANCE))),
    ] {
        send_keys(&mut terminal, keys);
        wait_for(&mut terminal, &expected);
    }
    terminal.type_command("exit", "logout\r\n");
    terminal.ended(0);
}

#[test]
fn shell_has_a_line_editor_but_cmu_does_not() {
    let mut terminal = Terminal::new(PROGRAM, &[]);
    let start = cmu_command();
    wait_for(&mut terminal, "[ec2-user@");
    terminal.session.send_line(&start).unwrap();
    wait_for(&mut terminal, &format!("{START}{MAIN}"));
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    terminal.press('c', "^C\r\n");
    wait_for(&mut terminal, "[ec2-user@");
    terminal.session.send_control('d').unwrap();
    wait_for(&mut terminal, "logout\r\n");
    terminal.ended(130);
}

#[test]
fn pasted_lines_answer_successive_prompts() {
    let mut terminal = Terminal::new(PROGRAM, &[]);
    wait_for(&mut terminal, "$ ");
    let lines = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}\nloginHSM PRECO admin -hpswd\npassword\nquit"
    );
    terminal
        .session
        .send_line(&format!("\x1b[200~{lines}\x1b[201~"))
        .unwrap();
    wait_for(&mut terminal, &format!("{START}{MAIN}"));
    terminal.expect(&format!(
        "loginHSM PRECO admin -hpswd\r\nEnter password: \r\n{LOGGED_IN}{MAIN}quit\r\n{QUIT}"
    ));
    wait_for(&mut terminal, "$ ");
    terminal.session.send_control('d').unwrap();
    wait_for(&mut terminal, "logout\r\n");
    terminal.ended(0);
}

/// Splits simulator messages into words, ignoring line breaks and the `hsm-dojo:` prefix.
fn message_words(messages: &str) -> Vec<&str> {
    messages
        .lines()
        .flat_map(|line| line.trim_start_matches("hsm-dojo:").split_whitespace())
        .collect()
}

#[test]
fn messages_wrap_between_words_at_the_terminal_width() {
    let native = Rc::new(Native::new());
    let in_80_columns = r#"stty columns 80; exec "$0" "$@""#;
    for lesson in ["drill-7", "activate-linux", "automation"] {
        let args = ["--lesson", lesson];
        let unwrapped = run(native.dojo(&args), ":help\nscp x y\n").words;
        let mut terminal = Terminal::on(
            Rc::clone(&native),
            "/bin/sh",
            &["-c", in_80_columns, PROGRAM, args[0], args[1]],
        );
        let mut wrapped = wait_for(&mut terminal, "\x1b[?2004h");
        for line in [":help", "scp x y"] {
            terminal.session.send_line(line).unwrap();
            wait_for(&mut terminal, PASTES_UNMARKED);
            wrapped += &wait_for(&mut terminal, "\x1b[?2004h");
        }

        // Lines of a code listing aren't wrapped, so that they can be copied and run.
        let is_listing = |line: &str| line.starts_with("hsm-dojo:     ");
        for line in wrapped.lines() {
            assert!(line.starts_with("hsm-dojo:"), "{wrapped}");
            assert!(line.chars().count() < 80 || is_listing(line), "{wrapped}");
        }
        assert_eq!(message_words(&wrapped), message_words(&unwrapped));
        for listing in unwrapped.lines().filter(|line| is_listing(line)) {
            assert!(wrapped.lines().any(|line| line == listing), "{wrapped}");
        }
    }

    let unwrapped = run_dojo(&native, &["--list"]).out;
    let mut terminal = Terminal::on(native, "/bin/sh", &["-c", in_80_columns, PROGRAM, "--list"]);
    let wrapped = wait_for(&mut terminal, "status 0");
    assert!(
        wrapped.lines().all(|line| line.chars().count() <= 80),
        "{wrapped}"
    );
    assert_eq!(message_words(&wrapped), message_words(&unwrapped));
}

/// Starts or resumes the activation lesson in the state file `lab`, and waits for `prompt`.
///
/// Simulator messages are discarded, so the prompt must be the first output. The exception is a
/// shell prompt, which follows the line editor's escape codes.
fn open_activation_lesson(native: &Rc<Native>, prompt: &str) -> Terminal {
    let script = r#"exec "$0" --lesson activate-linux --state lab 2>/dev/null"#;
    let mut terminal = Terminal::on(Rc::clone(native), "/bin/sh", &["-c", script, PROGRAM]);
    if matches!(prompt, LAPTOP | INSTANCE) {
        wait_for(&mut terminal, prompt);
    } else {
        terminal.expect(prompt);
    }
    terminal
}

#[test]
fn activation_lesson_resumes_at_every_prompt_after_sigterm() {
    let native = Rc::new(Native::new());
    let start = cmu_command();
    let mut prompt = LAPTOP;
    for (line, next_prompt) in [
        (
            "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10",
            "Are you sure you want to continue connecting (yes/no/[fingerprint])? ",
        ),
        ("yes", INSTANCE),
        (&start, MAIN),
        ("listUsers", MAIN),
        ("loginHSM PRECO admin -hpswd", "Enter password: "),
        ("password", MAIN),
        ("changePswd PRECO admin -hpswd", "Enter new password: "),
        ("Kiyomizu7", "Re-enter new password: "),
        ("Kiyomizu7", CONFIRM),
        ("y", MAIN),
        ("listUsers", MAIN),
        ("quit", INSTANCE),
        (&start, MAIN),
        ("loginHSM CO admin Kiyomizu7", MAIN),
        ("quit", INSTANCE),
    ] {
        let mut terminal = open_activation_lesson(&native, prompt);
        terminal.session.send_line(line).unwrap();
        wait_for(&mut terminal, next_prompt);
        terminal.ask_to_end();
        wait_for(&mut terminal, "status 143\r\n");
        prompt = next_prompt;
    }

    let mut terminal = open_activation_lesson(&native, prompt);
    terminal.ask_to_end();
    wait_for(&mut terminal, "status 143\r\n");

    let stderr = run(native.dojo(&["--state", "lab"]), ":steps\n").words;
    for step in course::built_in("activate-linux").unwrap().steps {
        assert_contains(&stderr, &format!("done  {}", step.title));
    }
}
