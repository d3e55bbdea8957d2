//! Tests `hsm-dojo` on a pseudoterminal: prompts, echo, line editing, and signals.
//!
//! The terminal starts with the default settings (`stty sane`) and 120 columns. After the process
//! exits, [`PtyTerminal::expect_exit`] checks that echo and canonical mode are back on.

use std::{
    io::Write,
    rc::Rc,
    thread::yield_now,
    time::{Duration, Instant},
};

use dojo_lab::course;
use rexpect::process::{PtyProcess, WaitStatus};
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};

use super::helpers::run_dojo;
use crate::support::{
    assert_contains, executable,
    native::{CMU_CONFIG_PATH, NativeEnv, run},
    pty::{
        CMU_BANNER, DISABLE_BRACKETED_PASTE, INSTANCE_PROMPT, LOGIN_OUTPUT, MAIN_PROMPT,
        PtyTerminal, QUIT_OUTPUT, TIMEOUT_MILLIS,
    },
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
fn send_keys(terminal: &mut PtyTerminal, keys: &str) {
    terminal.session.send(keys).unwrap();
    terminal.session.flush().unwrap();
}

/// Waits for `text` to appear and returns the output that came before it.
#[track_caller]
fn wait_for(terminal: &mut PtyTerminal, text: &str) -> String {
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
{MAIN_PROMPT}"
        )
    };

    let mut terminal = PtyTerminal::cmu();
    terminal.type_line("listUsers", &user_table("PRECO"));
    terminal.type_line(
        "loginHSM PRECO admin password",
        &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"),
    );
    terminal.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    terminal.type_line("y", &format!("{PASSWORD_CHANGED}{MAIN_PROMPT}"));
    terminal.type_line("listUsers", &user_table("CO"));
    terminal.type_line("quit", QUIT_OUTPUT);
    terminal.expect_exit(0);
}

#[test]
fn standalone_tool_explains_the_error_that_it_exits_with() {
    let script = r#"HSM_DOJO_PRESET=active-cluster CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:wrong-one \
        exec "$0" cli key list"#;
    let mut terminal = PtyTerminal::new("/bin/sh", &["-c", script, executable()]);
    assert!(wait_for(&mut terminal, "'hsm-dojo").contains("password"));
}

#[test]
fn echo_is_off_only_at_password_prompts() {
    let mut terminal = PtyTerminal::cmu();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.type_hidden("password", &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"));
    terminal.type_line("changePswd PRECO admin -hpswd", "Enter new password: ");
    terminal.type_hidden("NewPassword1", "Re-enter new password: ");
    terminal.type_hidden("NewPassword1", &format!("{CAUTION}{CONFIRM}"));
    terminal.type_line(
        "x",
        &format!("Invalid option, please type 'y' or 'n'\r\n\r\n{CONFIRM}"),
    );
    terminal.type_line("y", &format!("{PASSWORD_CHANGED}{MAIN_PROMPT}"));
    terminal.type_line("quit", QUIT_OUTPUT);
    terminal.expect_exit(0);
}

#[test]
fn interrupt_exits_and_restores_echo_at_every_prompt() {
    let mut main = PtyTerminal::cmu();
    main.press_ctrl('c', "^C\r\n");
    main.expect_exit(130);

    let mut confirm = PtyTerminal::logged_in();
    confirm.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    confirm.press_ctrl('c', "^C\r\n");
    confirm.expect_exit(130);

    let mut hidden = PtyTerminal::cmu();
    hidden.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    // Echo is off at a password prompt, so the terminal driver doesn't print `^C`.
    hidden.press_ctrl('c', "\r\n");
    hidden.expect_exit(130);

    let mut quit = PtyTerminal::cmu();
    quit.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    quit.press_ctrl('\\', "\r\n");
    quit.expect_exit(131);
}

#[test]
fn handles_ctrl_d_at_every_prompt() {
    let mut terminal = PtyTerminal::cmu();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.press_ctrl('d', &format!("\r\n{MAIN_PROMPT}"));
    terminal.type_line(
        "loginHSM PRECO admin password",
        &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"),
    );
    terminal.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    terminal.press_ctrl('d', &format!("\r\n{MAIN_PROMPT}"));
    terminal.press_ctrl('d', QUIT_OUTPUT);
    terminal.expect_exit(0);
}

#[test]
fn sigterm_restores_the_terminal() {
    let mut terminal = PtyTerminal::cmu();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.send_sigterm();
    terminal.expect("\r\n");
    terminal.expect_exit(143);

    let mut shell = PtyTerminal::new(executable(), &[]);
    // Type a key and wait for its echo, so that the signal arrives while the line editor is active.
    wait_for(&mut shell, "$ ");
    send_keys(&mut shell, "x");
    wait_for(&mut shell, "x");
    shell.send_sigterm();
    shell.expect(DISABLE_BRACKETED_PASTE);
    shell.expect_exit(143);
}

fn cmu_command() -> String {
    format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}")
}

/// Returns a shell prompt along with the escape codes that the line editor prints before it.
fn rendered_prompt(prompt: &str) -> String {
    format!("\x1b[?2004h\r\x1b[J{prompt}")
}

#[test]
fn shell_runs_type_ahead_line_by_line() {
    let mut terminal = PtyTerminal::shell();
    send_keys(&mut terminal, "pwd\rls\rexit\r");
    let prompt = rendered_prompt(INSTANCE_PROMPT);
    terminal.expect(&format!(
        "pwd\r\n{DISABLE_BRACKETED_PASTE}/home/ec2-user\r\n{prompt}"
    ));
    terminal.expect(&format!(
        "ls\r\n{DISABLE_BRACKETED_PASTE}{prompt}exit\r\n{DISABLE_BRACKETED_PASTE}logout\r\n"
    ));
    terminal.expect_exit(0);

    let mut early = PtyTerminal::new(executable(), &[]);
    // Depending on timing, this input reaches either the terminal driver or the line editor.
    send_keys(&mut early, "pwd\rexit\r");
    wait_for(&mut early, "/home/ec2-user\r\n");
    wait_for(&mut early, "logout\r\n");
    early.expect_exit(0);
}

#[test]
fn type_ahead_reaches_programs_that_the_shell_starts() {
    let mut terminal = open_activation_lesson(&Rc::new(NativeEnv::new()), LAPTOP);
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
    wait_for(
        &mut terminal,
        &format!("{CMU_BANNER}{MAIN_PROMPT}listU\r\n"),
    );
    wait_for(
        &mut terminal,
        &format!("{MAIN_PROMPT}loginHSM PRECO admin -hpswd\r\nEnter password: \r\n"),
    );
    terminal.expect(&format!(
        "{LOGIN_OUTPUT}{MAIN_PROMPT}{QUIT_OUTPUT}{}",
        rendered_prompt(INSTANCE_PROMPT)
    ));
    terminal.expect(&format!(
        "pwd\r\n{DISABLE_BRACKETED_PASTE}/home/ec2-user\r\n"
    ));
    wait_for(&mut terminal, LAPTOP);
    terminal.expect(&format!("{DISABLE_BRACKETED_PASTE}exit\r\n"));
    terminal.expect_exit(0);
}

#[test]
fn type_ahead_after_exit_is_left_for_the_parent_process() {
    let script = r#""$0"; read -r line; echo "outside: $line""#;
    let mut terminal = PtyTerminal::new("/bin/sh", &["-c", script, executable()]);
    wait_for(&mut terminal, INSTANCE_PROMPT);
    send_keys(&mut terminal, "pwd\rexit\recho OUTER\r");
    wait_for(&mut terminal, "logout\r\n");
    terminal.expect("outside: echo OUTER\r\n");
    terminal.expect_exit(0);
}

#[test]
fn ctrl_c_in_type_ahead_interrupts_the_program_that_reads_it() {
    let mut terminal = PtyTerminal::shell();
    send_keys(
        &mut terminal,
        &format!("{}\rlistUsers\x03pwd\r\x04", cmu_command()),
    );
    wait_for(
        &mut terminal,
        &format!("{CMU_BANNER}{MAIN_PROMPT}listUsers^C\r\n"),
    );
    terminal.expect(&format!(
        "{}pwd\r\n{DISABLE_BRACKETED_PASTE}/home/ec2-user\r\n",
        rendered_prompt(INSTANCE_PROMPT)
    ));
    terminal.expect(&format!(
        "{}{DISABLE_BRACKETED_PASTE}logout\r\n",
        rendered_prompt(INSTANCE_PROMPT)
    ));
    terminal.expect_exit(0);
}

/// A second Ctrl-C exits the process, even if it's blocked because nothing is reading its output.
#[test]
fn blocked_output_can_be_interrupted() {
    let native = NativeEnv::new();
    let mut command = native.command(executable(), &["--preset", "big"]);
    command.env("TERM", "xterm");
    let process = PtyProcess::new(command).unwrap();
    let mut terminal = process.get_file_handle().unwrap();

    let wait_for_signals = |enabled: bool| {
        let deadline = Instant::now() + Duration::from_millis(TIMEOUT_MILLIS);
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

    // Ctrl-C normally discards unread output, which could unblock the process and let it finish.
    let mut settings = tcgetattr(&terminal).unwrap();
    settings.local_modes |= LocalModes::NOFLSH;
    tcsetattr(&terminal, OptionalActions::Now, &settings).unwrap();

    let deadline = Instant::now() + Duration::from_millis(TIMEOUT_MILLIS);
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
    let mut terminal = PtyTerminal::with_job_control("cloudhsm_mgmt_util", &[CMU_CONFIG_PATH]);
    terminal.expect(&format!("{CMU_BANNER}{MAIN_PROMPT}"));
    for _ in 0..2 {
        terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
        terminal.suspend_and_resume();
        terminal.wait_for_no_echo();
        terminal.type_hidden("password", &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"));
        terminal.type_line(
            "logoutHSM",
            &format!("\r\nlogoutHSM success on server 0(server1)\r\n{MAIN_PROMPT}"),
        );
    }
    terminal.type_line("quit", QUIT_OUTPUT);
    terminal.expect_exit(0);

    let mut shell = PtyTerminal::with_job_control(executable(), &[]);
    wait_for(&mut shell, INSTANCE_PROMPT);
    send_keys(&mut shell, "pw");
    shell.expect("pw");
    shell.suspend_and_resume();
    shell.expect(&format!("{}pw", rendered_prompt(INSTANCE_PROMPT)));
    shell.session.send_line("d").unwrap();
    shell.expect(&format!(
        "d\r\n{DISABLE_BRACKETED_PASTE}/home/ec2-user\r\n{}",
        rendered_prompt(INSTANCE_PROMPT)
    ));
    shell.type_command(&cmu_command(), &format!("{CMU_BANNER}{MAIN_PROMPT}"));
    shell.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    shell.suspend_and_resume();
    shell.wait_for_no_echo();
    shell.type_hidden("password", &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"));
    shell.type_line(
        "quit",
        &format!("{QUIT_OUTPUT}{}", rendered_prompt(INSTANCE_PROMPT)),
    );
    shell.type_command("exit", "logout\r\n");
    shell.expect_exit(0);
}

#[test]
fn ctrl_z_is_ignored_without_job_control() {
    let mut terminal = PtyTerminal::cmu();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.session.send_control('z').unwrap();
    terminal.type_hidden("password", &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"));
    terminal.type_line("quit", QUIT_OUTPUT);
    terminal.expect_exit(0);
}

#[test]
fn ctrl_c_stops_a_loop_whose_delays_are_skipped() {
    let mut terminal = PtyTerminal::shell();
    send_keys(
        &mut terminal,
        "echo $((6 * 7))nd; while :; do sleep 9; done\r",
    );
    wait_for(&mut terminal, "42nd\r\n");
    send_keys(&mut terminal, "\x03");
    wait_for(&mut terminal, "^C\r\n");
    wait_for(&mut terminal, &rendered_prompt(INSTANCE_PROMPT));
    terminal.type_command("exit", "logout\r\n");
    terminal.expect_exit(130);
}

#[test]
fn interrupting_cmu_returns_to_the_shell_line_editor() {
    let mut terminal = PtyTerminal::shell();
    for (line, prompt, echo) in [
        ("", MAIN_PROMPT, "^C"),
        ("loginHSM PRECO admin -hpswd", "Enter password: ", ""),
    ] {
        terminal.type_command(&cmu_command(), &format!("{CMU_BANNER}{MAIN_PROMPT}"));
        if !line.is_empty() {
            terminal.type_line(line, prompt);
        }
        terminal.press_ctrl(
            'c',
            &format!("{echo}\r\n{}", rendered_prompt(INSTANCE_PROMPT)),
        );
        // Ctrl-A moves the cursor to the start of the line, so the `p` is inserted there.
        send_keys(&mut terminal, "wd\x01p\r");
        wait_for(
            &mut terminal,
            &format!("pwd\r\n{DISABLE_BRACKETED_PASTE}/home/ec2-user\r\n"),
        );
        terminal.expect(&rendered_prompt(INSTANCE_PROMPT));
    }
    terminal.type_command("exit", "logout\r\n");
    terminal.expect_exit(0);
}

#[test]
fn line_editor_supports_completion_and_history() {
    let mut terminal = PtyTerminal::shell();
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
        ("echo a/b/c\x1b\x7f\x1bb\x1bd\r", "echo a//", "a//\r\n"),
        ("echo \x1b. \x1b.\x1b.\r", "echo a// pwd", "a// pwd\r\n"),
    ] {
        send_keys(&mut terminal, keys);
        wait_for(
            &mut terminal,
            &format!(
                "{line}\r\n{DISABLE_BRACKETED_PASTE}{output}{}",
                rendered_prompt(INSTANCE_PROMPT)
            ),
        );
    }

    send_keys(&mut terminal, "c\t");
    wait_for(
        &mut terminal,
        &format!(
            "\r\ncat  cd  chmod  chown  clear  cmp  column  command  continue  cp  curl  cut\r\n\
             \r\x1b[J{INSTANCE_PROMPT}c"
        ),
    );
    terminal.press_ctrl(
        'c',
        &format!(
            "^C\r\n{DISABLE_BRACKETED_PASTE}{}",
            rendered_prompt(INSTANCE_PROMPT)
        ),
    );
    terminal.type_command("exit", "logout\r\n");
    terminal.expect_exit(130);
}

#[test]
fn pager_responds_to_single_keys() {
    let mut terminal = PtyTerminal::shell();
    let erase_line = "\r\x1b[K";
    terminal.session.send_line("seq 100 > n; less n").unwrap();
    wait_for(&mut terminal, "23\r\nn");
    for (keys, expected) in [
        (" ", format!("{erase_line}24\r\n")),
        ("\x1b[B", "46\r\n:".to_owned() + erase_line + "47\r\n:"),
        ("/^9\r", format!("{erase_line}/^9\r\n90\r\n")),
        ("\x1b[5~", format!("(END){erase_line}55\r\n")),
        (
            "q",
            format!(":{erase_line}{}", rendered_prompt(INSTANCE_PROMPT)),
        ),
    ] {
        send_keys(&mut terminal, keys);
        wait_for(&mut terminal, &expected);
    }
    terminal.type_command("exit", "logout\r\n");
    terminal.expect_exit(0);
}

#[test]
fn shell_has_a_line_editor_but_cmu_does_not() {
    let mut terminal = PtyTerminal::new(executable(), &[]);
    let start = cmu_command();
    wait_for(&mut terminal, "[ec2-user@");
    terminal.session.send_line(&start).unwrap();
    wait_for(&mut terminal, &format!("{CMU_BANNER}{MAIN_PROMPT}"));
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.type_hidden("password", &format!("{LOGIN_OUTPUT}{MAIN_PROMPT}"));
    terminal.press_ctrl('c', "^C\r\n");
    wait_for(&mut terminal, "[ec2-user@");
    terminal.session.send_control('d').unwrap();
    wait_for(&mut terminal, "logout\r\n");
    terminal.expect_exit(130);
}

#[test]
fn pasted_lines_answer_successive_prompts() {
    let mut terminal = PtyTerminal::new(executable(), &[]);
    wait_for(&mut terminal, "$ ");
    let lines = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}\nloginHSM PRECO admin -hpswd\npassword\nquit"
    );
    terminal
        .session
        .send_line(&format!("\x1b[200~{lines}\x1b[201~"))
        .unwrap();
    wait_for(&mut terminal, &format!("{CMU_BANNER}{MAIN_PROMPT}"));
    terminal.expect(&format!(
        "loginHSM PRECO admin -hpswd\r\nEnter password: \r\n{LOGIN_OUTPUT}{MAIN_PROMPT}quit\r\n{QUIT_OUTPUT}"
    ));
    wait_for(&mut terminal, "$ ");
    terminal.session.send_control('d').unwrap();
    wait_for(&mut terminal, "logout\r\n");
    terminal.expect_exit(0);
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
    let native = Rc::new(NativeEnv::new());
    let in_80_columns = r#"stty columns 80; exec "$0" "$@""#;
    for lesson in ["drill-7", "activate-linux", "automation"] {
        let args = ["--lesson", lesson];
        let unwrapped = run(native.dojo(&args), ":help\nsftp x y\n").stderr;
        let mut terminal = PtyTerminal::in_directory(
            Rc::clone(&native),
            "/bin/sh",
            &["-c", in_80_columns, executable(), args[0], args[1]],
        );
        let mut wrapped = wait_for(&mut terminal, "\x1b[?2004h");
        for line in [":help", "sftp x y"] {
            terminal.session.send_line(line).unwrap();
            wait_for(&mut terminal, DISABLE_BRACKETED_PASTE);
            wrapped += &wait_for(&mut terminal, "\x1b[?2004h");
        }

        // Code listings aren't wrapped, so that they can be copied and run.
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

    let unwrapped = run_dojo(&native, &["--list"]).stdout;
    let mut terminal = PtyTerminal::in_directory(
        native,
        "/bin/sh",
        &["-c", in_80_columns, executable(), "--list"],
    );
    let wrapped = wait_for(&mut terminal, "status 0");
    assert!(
        wrapped.lines().all(|line| line.chars().count() <= 80),
        "{wrapped}"
    );
    assert_eq!(message_words(&wrapped), message_words(&unwrapped));
}

/// Starts or resumes the activation lesson in the state file `lab` and waits for `prompt`.
///
/// Simulator messages are discarded, so a program's prompt must be the very first output. A shell
/// prompt may be preceded by the line editor's escape codes.
fn open_activation_lesson(native: &Rc<NativeEnv>, prompt: &str) -> PtyTerminal {
    let script = r#"exec "$0" --lesson activate-linux --state lab 2>/dev/null"#;
    let mut terminal =
        PtyTerminal::in_directory(Rc::clone(native), "/bin/sh", &["-c", script, executable()]);
    if matches!(prompt, LAPTOP | INSTANCE_PROMPT) {
        wait_for(&mut terminal, prompt);
    } else {
        terminal.expect(prompt);
    }
    terminal
}

#[test]
fn activation_lesson_resumes_at_every_prompt_after_sigterm() {
    let native = Rc::new(NativeEnv::new());
    let start = cmu_command();
    let mut prompt = LAPTOP;
    for (line, next_prompt) in [
        (
            "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10",
            "Are you sure you want to continue connecting (yes/no/[fingerprint])? ",
        ),
        ("yes", INSTANCE_PROMPT),
        (&start, MAIN_PROMPT),
        ("listUsers", MAIN_PROMPT),
        ("loginHSM PRECO admin -hpswd", "Enter password: "),
        ("password", MAIN_PROMPT),
        ("changePswd PRECO admin -hpswd", "Enter new password: "),
        ("Kiyomizu7", "Re-enter new password: "),
        ("Kiyomizu7", CONFIRM),
        ("y", MAIN_PROMPT),
        ("listUsers", MAIN_PROMPT),
        ("quit", INSTANCE_PROMPT),
        (&start, MAIN_PROMPT),
        ("loginHSM CO admin Kiyomizu7", MAIN_PROMPT),
        ("quit", INSTANCE_PROMPT),
    ] {
        let mut terminal = open_activation_lesson(&native, prompt);
        terminal.session.send_line(line).unwrap();
        wait_for(&mut terminal, next_prompt);
        terminal.send_sigterm();
        wait_for(&mut terminal, "status 143\r\n");
        prompt = next_prompt;
    }

    let mut terminal = open_activation_lesson(&native, prompt);
    terminal.send_sigterm();
    wait_for(&mut terminal, "status 143\r\n");

    let stderr = run(native.dojo(&["--state", "lab"]), ":steps\n").stderr;
    for step in course::built_in("activate-linux").unwrap().steps {
        assert_contains(&stderr, &format!("done  {}", step.title));
    }
}

#[test]
fn the_prompt_does_not_erase_output_that_has_no_final_newline() {
    let mut terminal = PtyTerminal::shell();
    let prompt = rendered_prompt(INSTANCE_PROMPT);
    terminal.type_command("echo hi | base64 -w0", &format!("aGkK\r\n{prompt}"));
    terminal.type_command("printf a; sleep 1", &format!("a\r\n{prompt}"));
    terminal.type_command("exit", "logout\r\n");
    terminal.expect_exit(0);
}

#[test]
fn ctrl_d_after_text_explains_that_it_adds_a_newline() {
    let mut terminal = PtyTerminal::shell();
    terminal.type_command("read -p 'Name: '", "Name: ");
    send_keys(&mut terminal, "a\x04\x04");
    wait_for(&mut terminal, "adds a newline");
    wait_for(&mut terminal, &rendered_prompt(INSTANCE_PROMPT));
    terminal.type_command("exit", "logout\r\n");
    terminal.expect_exit(0);
}

/// The terminal driver turns an unread Ctrl-D into a null byte when the line editor starts.
#[test]
fn the_line_editor_ignores_a_null_byte() {
    let mut terminal = PtyTerminal::shell();
    send_keys(&mut terminal, "\0exit 3\r");
    wait_for(&mut terminal, "logout\r\n");
    terminal.expect_exit(3);
}

#[test]
fn greeting_appears_only_on_a_terminal_with_no_arguments() {
    let opening = |args| wait_for(&mut PtyTerminal::new(executable(), args), INSTANCE_PROMPT);
    let greeting = opening(&[]);
    for text in ["simulator", "--lesson activate-linux", ":help"] {
        assert!(greeting.contains(text), "{greeting}");
    }
    assert!(!opening(&["--seed", "1"]).contains("hsm-dojo"));
    assert_eq!(run(NativeEnv::new().dojo(&[]), "pwd\n").stderr, "");
}

#[test]
fn connect_option_starts_a_lesson_at_its_second_step() {
    let mut terminal = PtyTerminal::new(executable(), &["--lesson", "users", "--connect"]);
    let opening = wait_for(&mut terminal, INSTANCE_PROMPT);
    assert!(opening.contains("Step 2 of"), "{opening}");
}

#[test]
fn sandbox_explains_each_cause_once_on_a_terminal() {
    let mut terminal = PtyTerminal::new(executable(), &["--preset", "activation"]);
    wait_for(&mut terminal, INSTANCE_PROMPT);
    for (line, is_explained) in [
        (cmu_command().as_str(), false),
        ("loginHSM CO admin password", true),
        ("loginHSM CO admin password", false),
        (":why", true),
    ] {
        terminal.session.send_line(line).unwrap();
        let output = wait_for(&mut terminal, MAIN_PROMPT);
        assert_eq!(output.contains("PRECO"), is_explained, "{line}: {output}");
    }
}

/// Enters `line`, and returns the output up to `expected` and on to the shell's next prompt.
fn converse(terminal: &mut PtyTerminal, line: &str, expected: &str) -> String {
    send_keys(terminal, &format!("{line}\r"));
    wait_for(terminal, expected) + &wait_for(terminal, INSTANCE_PROMPT)
}

#[test]
fn step_question_holds_back_the_explanation_only_on_a_terminal() {
    let arguments = ["--lesson", "upgrade-client", "--connect", "--seed", "1"];
    let baseline = "/opt/cloudhsm/bin/cloudhsm-cli --version; ./sign-report.sh";
    let mut terminal = PtyTerminal::new(executable(), &arguments);
    wait_for(&mut terminal, INSTANCE_PROMPT);
    for way_on in [":answer 5.15.0", ":skip"] {
        for (line, expected) in [
            (baseline, "Which version"),
            (":answer 5.18.1", "Not quite"),
            (":step", "Which version"),
        ] {
            let output = converse(&mut terminal, line, expected);
            assert!(
                !output.contains("The job works") && !output.contains("Step 3"),
                "{output}"
            );
        }
        assert_contains(&converse(&mut terminal, way_on, "The job works"), "Step 3");
        converse(&mut terminal, ":undo", "Step 2");
    }

    let piped = run(NativeEnv::new().dojo(&arguments), baseline).stderr;
    assert_contains(&piped, "The job works");
    assert!(!piped.contains(":answer"));
}

#[test]
fn lesson_asks_its_questions_before_the_recap() {
    let notice = "--lesson activate-cloudhsm-cli-linux";
    let mut terminal = PtyTerminal::new(
        executable(),
        &["--lesson", "activate-linux", "--connect", "--seed", "1"],
    );
    assert!(!wait_for(&mut terminal, INSTANCE_PROMPT).contains(notice));
    let activate = format!(
        "printf 'loginHSM PRECO admin password\\nchangePswd PRECO admin Own-Passw0rd\\ny\\nquit\\n' \
         | /opt/cloudhsm/bin/cloudhsm_mgmt_util {CMU_CONFIG_PATH}"
    );
    let output = converse(&mut terminal, &activate, "Question 1 of");
    assert!(!output.contains("What you learned"));
    let output = converse(&mut terminal, ":skip", "Score: 0 of");
    assert_contains(&output, "What you learned");
    assert_contains(&output, notice);
}

#[test]
fn leaving_an_unfinished_lesson_saves_it_without_replacing_an_earlier_attempt() {
    let native = Rc::new(NativeEnv::new());
    let start = r#"HOME="$PWD/my home" exec "$0" --lesson activate-linux --connect"#;
    let open = |script: &str| {
        let args = ["-c", script, executable()];
        let mut terminal = PtyTerminal::in_directory(Rc::clone(&native), "/bin/sh", &args);
        wait_for(&mut terminal, "\x1b[?2004h");
        terminal
    };
    let commands = ["first", "second"].map(|word| {
        let mut terminal = open(start);
        terminal
            .session
            .send_line(&format!("echo {word} > note"))
            .unwrap();
        wait_for(&mut terminal, "\x1b[?2004h");
        terminal.send_sigterm();
        wait_for(&mut terminal, "hsm-dojo --state ");
        (word, wait_for(&mut terminal, "\r\n"))
    });
    for (word, path) in commands {
        let mut terminal = open(&format!(r#"exec "$0" --state {path}"#));
        terminal.session.send_line("cat note").unwrap();
        wait_for(&mut terminal, &format!("{word}\r\n"));
    }

    let mut piped = native.dojo(&["--lesson", "activate-linux"]);
    piped.env("HOME", native.path("piped"));
    run(piped, "ls\n");
    assert!(!native.path("piped").exists());
}
