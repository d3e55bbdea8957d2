//! The built program on a pseudoterminal: exact prompts, echo by the driver, no escape codes, signals.
//!
//! The terminal has the usual settings (`stty sane`) and 120 columns. After the program has ended, its echo is checked.

use std::{
    io::Write,
    rc::Rc,
    thread::yield_now,
    time::{Duration, Instant},
};

use hsm_dojo::course;
use rexpect::process::{PtyProcess, WaitStatus};
use rustix::termios::{LocalModes, tcgetattr};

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
const CHANGED: &str =
    "Changing password for admin(PRECO) on 1 nodes\r\nchangePswd success on server 0(server1)\r\n";

const CONFIRM: &str = "Do you want to continue(y/n)?";

#[test]
fn the_activation_by_hand_matches_the_page_exactly() {
    let table = |user_type: &str| {
        format!(
            "Users on server 0(server1):\r\nNumber of users found:2\r\n\r\n    \
             User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA\r\n         \
             1              {user_type:<5}           admin                                    NO               0               NO\r\n         \
             2              AU              app_user                                 NO               0               NO\r\n{MAIN}"
        )
    };
    let mut terminal = Terminal::utility();
    terminal.type_line("listUsers", &table("PRECO"));
    terminal.type_line(
        "loginHSM PRECO admin password",
        &format!("{LOGGED_IN}{MAIN}"),
    );
    terminal.type_line(
        "changePswd PRECO admin NewPassword1",
        &format!("{CAUTION}{CONFIRM}"),
    );
    terminal.type_line("y", &format!("{CHANGED}{MAIN}"));
    terminal.type_line("listUsers", &table("CO"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
}

#[test]
fn hidden_entries_are_not_echoed_and_later_input_is() {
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
    terminal.type_line("y", &format!("{CHANGED}{MAIN}"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
}

#[test]
fn an_interrupt_ends_it_with_130_at_every_prompt_and_echo_comes_back() {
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
    // While echo is off, the driver does not echo ^C either.
    hidden.press('c', "\r\n");
    hidden.ended(130);

    let mut quit = Terminal::utility();
    quit.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    quit.press('\\', "\r\n");
    quit.ended(131);
}

#[test]
fn the_end_of_input_is_answered_at_every_prompt() {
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
fn a_termination_signal_restores_the_terminal() {
    let mut terminal = Terminal::utility();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.ask_to_end();
    terminal.expect("\r\n");
    terminal.ended(143);

    let mut shell = Terminal::new(PROGRAM, &[]);
    // After the prompt the line editor reads keys and echoes them itself.
    shell.session.exp_string("$ ").unwrap();
    shell.session.send("x").unwrap();
    shell.session.flush().unwrap();
    shell.session.exp_string("x").unwrap();
    shell.ask_to_end();
    shell.expect(PASTES_UNMARKED);
    shell.ended(143);
}

/// What starts CMU on the client instance.
fn start_command() -> String {
    format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}")
}

/// A prompt of the shell, as the line editor draws it.
fn drawn(prompt: &str) -> String {
    format!("\x1b[?2004h\r\x1b[J{prompt}")
}

#[test]
fn what_is_typed_ahead_in_the_shell_is_run_line_by_line() {
    let mut terminal = Terminal::shell();
    terminal.session.send("pwd\rls\rexit\r").unwrap();
    terminal.session.flush().unwrap();
    let prompt = drawn(INSTANCE);
    terminal.expect(&format!(
        "pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n{prompt}"
    ));
    terminal.expect(&format!(
        "ls\r\n{PASTES_UNMARKED}{prompt}exit\r\n{PASTES_UNMARKED}logout\r\n"
    ));
    terminal.ended(0);

    let mut early = Terminal::new(PROGRAM, &[]);
    // The terminal driver or the line editor has it, depending on how far the program has come.
    early.session.send("pwd\rexit\r").unwrap();
    early.session.flush().unwrap();
    early.session.exp_string("/home/ec2-user\r\n").unwrap();
    early.session.exp_string("logout\r\n").unwrap();
    early.ended(0);
}

#[test]
fn what_is_typed_ahead_answers_the_programs_that_the_shell_starts() {
    let mut terminal = open_activation(&Rc::new(Native::new()), LAPTOP);
    let ssh = "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10";
    // Backspace and Ctrl-U edit what waits for CMU, as in the terminal driver; Ctrl-D ends it at its prompt.
    let lines = format!(
        "{ssh}\ryes\r{}\rlistX\x7fU\rx\x15loginHSM PRECO admin -hpswd\rpasswort\x7fd\r\x04pwd\rexit\r\x04",
        start_command()
    );
    terminal.session.send(&lines).unwrap();
    terminal.session.flush().unwrap();
    terminal
        .session
        .exp_string("[fingerprint])? yes\r\nWarning: ")
        .unwrap();
    terminal
        .session
        .exp_string(&format!("{START}{MAIN}listU\r\n"))
        .unwrap();
    terminal
        .session
        .exp_string(&format!(
            "{MAIN}loginHSM PRECO admin -hpswd\r\nEnter password: \r\n"
        ))
        .unwrap();
    terminal.expect(&format!("{LOGGED_IN}{MAIN}{QUIT}{}", drawn(INSTANCE)));
    terminal.expect(&format!("pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n"));
    terminal.session.exp_string(LAPTOP).unwrap();
    terminal.expect(&format!("{PASTES_UNMARKED}exit\r\n"));
    terminal.ended(0);
}

#[test]
fn what_is_typed_behind_the_end_of_the_shell_is_for_whoever_started_it() {
    let script = r#""$0"; read -r line; echo "outside: $line""#;
    let mut terminal = Terminal::new("/bin/sh", &["-c", script, PROGRAM]);
    terminal.session.exp_string(INSTANCE).unwrap();
    terminal.session.send("pwd\rexit\recho OUTER\r").unwrap();
    terminal.session.flush().unwrap();
    terminal.session.exp_string("logout\r\n").unwrap();
    terminal.expect("outside: echo OUTER\r\n");
    terminal.ended(0);
}

#[test]
fn an_interrupt_that_is_typed_ahead_leaves_the_program_that_it_reaches() {
    let mut terminal = Terminal::shell();
    terminal
        .session
        .send(&format!("{}\rlistUsers\x03pwd\r\x04", start_command()))
        .unwrap();
    terminal.session.flush().unwrap();
    terminal
        .session
        .exp_string(&format!("{START}{MAIN}listUsers^C\r\n"))
        .unwrap();
    terminal.expect(&format!(
        "{}pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n",
        drawn(INSTANCE)
    ));
    terminal.expect(&format!("{}{PASTES_UNMARKED}logout\r\n", drawn(INSTANCE)));
    terminal.ended(0);
}

/// A second Ctrl-C ends the program where nobody reads what it prints.
#[test]
fn output_that_nobody_reads_can_be_interrupted() {
    let native = Native::new();
    let mut command = native.command(PROGRAM, &["--preset", "big"]);
    command.env("TERM", "xterm");
    let process = PtyProcess::new(command).unwrap();
    let mut terminal = process.get_file_handle().unwrap();
    let wait_for_signals = |on: bool| {
        let end = Instant::now() + Duration::from_millis(PATIENCE_MILLIS);
        while tcgetattr(&terminal)
            .unwrap()
            .local_modes
            .contains(LocalModes::ISIG)
            != on
        {
            assert!(Instant::now() < end, "signals are not {on}");
            yield_now();
        }
    };
    wait_for_signals(false);
    (&terminal).write_all(b":audit full\r").unwrap();
    wait_for_signals(true);
    let end = Instant::now() + Duration::from_millis(PATIENCE_MILLIS);
    while process.status() == Some(WaitStatus::StillAlive) {
        assert!(Instant::now() < end, "it does not end");
        terminal.write_all(b"\x03").unwrap();
        yield_now();
    }
}

#[test]
fn a_stopped_program_has_the_usual_terminal_and_hides_entries_again_when_it_continues() {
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
    shell.session.exp_string(INSTANCE).unwrap();
    shell.session.send("pw").unwrap();
    shell.session.flush().unwrap();
    shell.expect("pw");
    shell.stop_and_continue();
    shell.expect(&format!("{}pw", drawn(INSTANCE)));
    shell.session.send_line("d").unwrap();
    shell.expect(&format!(
        "d\r\n{PASTES_UNMARKED}/home/ec2-user\r\n{}",
        drawn(INSTANCE)
    ));
    shell.type_command(&start_command(), &format!("{START}{MAIN}"));
    shell.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    shell.stop_and_continue();
    shell.wait_for_no_echo();
    shell.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    shell.type_line("quit", &format!("{QUIT}{}", drawn(INSTANCE)));
    shell.type_command("exit", "logout\r\n");
    shell.ended(0);
}

#[test]
fn nothing_stops_where_no_shell_could_continue_it() {
    let mut terminal = Terminal::utility();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.session.send_control('z').unwrap();
    terminal.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    terminal.type_line("quit", QUIT);
    terminal.ended(0);
}

#[test]
fn an_interrupt_in_the_utility_leads_back_to_a_shell_that_edits_lines() {
    let mut terminal = Terminal::shell();
    for (line, prompt, echo) in [
        ("", MAIN, "^C"),
        ("loginHSM PRECO admin -hpswd", "Enter password: ", ""),
    ] {
        terminal.type_command(&start_command(), &format!("{START}{MAIN}"));
        if !line.is_empty() {
            terminal.type_line(line, prompt);
        }
        terminal.press('c', &format!("{echo}\r\n{}", drawn(INSTANCE)));
        // The cursor is moved to the left, before the letter is inserted.
        terminal.session.send("wd\x01p\r").unwrap();
        terminal.session.flush().unwrap();
        terminal
            .session
            .exp_string(&format!("pwd\r\n{PASTES_UNMARKED}/home/ec2-user\r\n"))
            .unwrap();
        terminal.expect(&drawn(INSTANCE));
    }
    terminal.type_command("exit", "logout\r\n");
    terminal.ended(0);
}

#[test]
fn the_line_editor_completes_words_and_finds_earlier_lines() {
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
        terminal.session.send(keys).unwrap();
        terminal.session.flush().unwrap();
        terminal
            .session
            .exp_string(&format!(
                "{line}\r\n{PASTES_UNMARKED}{output}{}",
                drawn(INSTANCE)
            ))
            .unwrap();
    }
    terminal.session.send("c\t").unwrap();
    terminal.session.flush().unwrap();
    terminal
        .session
        .exp_string(&format!(
            "\r\ncat  cd  chmod  chown  clear  cmp  column  command  continue  cp  curl  cut\r\n\r\x1b[J{INSTANCE}c"
        ))
        .unwrap();
    terminal.press('c', &format!("^C\r\n{PASTES_UNMARKED}{}", drawn(INSTANCE)));
    terminal.type_command("exit", "logout\r\n");
    terminal.ended(130);
}

#[test]
fn text_that_is_shown_page_by_page_takes_single_keys() {
    let mut terminal = Terminal::shell();
    let erased = "\r\x1b[K";
    terminal.session.send_line("seq 100 > n; less n").unwrap();
    terminal.session.exp_string("23\r\nn").unwrap();
    for (keys, then) in [
        (" ", format!("{erased}24\r\n")),
        ("\x1b[B", "46\r\n:".to_owned() + erased + "47\r\n:"),
        ("/^9\r", format!("{erased}/^9\r\n90\r\n")),
        ("\x1b[5~", format!("(END){erased}55\r\n")),
        ("q", format!(":{erased}{}", drawn(INSTANCE))),
    ] {
        terminal.session.send(keys).unwrap();
        terminal.session.flush().unwrap();
        terminal.session.exp_string(&then).unwrap();
    }
    terminal.type_command("exit", "logout\r\n");
    terminal.ended(0);
}

#[test]
fn the_shell_has_a_line_editor_and_the_utility_has_none() {
    let mut terminal = Terminal::new(PROGRAM, &[]);
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}");
    terminal.session.exp_string("[ec2-user@").unwrap();
    terminal.session.send_line(&start).unwrap();
    terminal
        .session
        .exp_string(&format!("{START}{MAIN}"))
        .unwrap();
    terminal.type_line("loginHSM PRECO admin -hpswd", "Enter password: ");
    terminal.type_hidden("password", &format!("{LOGGED_IN}{MAIN}"));
    terminal.press('c', "^C\r\n");
    terminal.session.exp_string("[ec2-user@").unwrap();
    terminal.session.send_control('d').unwrap();
    terminal.session.exp_string("logout\r\n").unwrap();
    terminal.ended(130);
}

#[test]
fn pasted_lines_answer_one_prompt_after_the_other() {
    let mut terminal = Terminal::new(PROGRAM, &[]);
    terminal.session.exp_string("$ ").unwrap();
    let lines = format!(
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}\nloginHSM PRECO admin -hpswd\npassword\nquit"
    );
    terminal
        .session
        .send_line(&format!("\x1b[200~{lines}\x1b[201~"))
        .unwrap();
    terminal
        .session
        .exp_string(&format!("{START}{MAIN}"))
        .unwrap();
    terminal.expect(&format!(
        "loginHSM PRECO admin -hpswd\r\nEnter password: \r\n{LOGGED_IN}{MAIN}quit\r\n{QUIT}"
    ));
    terminal.session.exp_string("$ ").unwrap();
    terminal.session.send_control('d').unwrap();
    terminal.session.exp_string("logout\r\n").unwrap();
    terminal.ended(0);
}

/// Returns the words of messages, without their marks and line breaks.
fn words(messages: &str) -> Vec<&str> {
    messages
        .lines()
        .flat_map(|line| line.trim_start_matches("hsm-dojo:").split_whitespace())
        .collect()
}

#[test]
fn messages_are_broken_between_words_where_the_terminal_ends() {
    let native = Rc::new(Native::new());
    let in_80_columns = r#"stty columns 80; exec "$0" "$@""#;
    for lesson in ["drill-7", "activate-linux", "automation"] {
        let args = ["--lesson", lesson];
        let whole = run(native.dojo(&args), ":help\nscp x y\n").words;
        let mut terminal = Terminal::on(
            Rc::clone(&native),
            "/bin/sh",
            &["-c", in_80_columns, PROGRAM, args[0], args[1]],
        );
        let mut shown = terminal.session.exp_string("\x1b[?2004h").unwrap();
        for line in [":help", "scp x y"] {
            terminal.session.send_line(line).unwrap();
            terminal.session.exp_string(PASTES_UNMARKED).unwrap();
            shown += &terminal.session.exp_string("\x1b[?2004h").unwrap();
        }
        // A line of a listing stays whole, so that a copy of it can be run.
        let is_listing = |line: &str| line.starts_with("hsm-dojo:     ");
        let fits = |line: &str| line.chars().count() < 80 || is_listing(line);
        assert!(
            shown
                .lines()
                .all(|line| line.starts_with("hsm-dojo:") && fits(line)),
            "{shown}"
        );
        assert_eq!(words(&shown), words(&whole));
        let listings = |text: &str| {
            text.lines()
                .filter(|line| is_listing(line))
                .map(str::to_owned)
                .collect::<Vec<_>>()
        };
        assert!(
            listings(&whole)
                .iter()
                .all(|line| listings(&shown).contains(line)),
            "{shown}"
        );
    }
    let whole = run(native.dojo(&["--list"]), "").out;
    let mut terminal = Terminal::on(native, "/bin/sh", &["-c", in_80_columns, PROGRAM, "--list"]);
    let shown = terminal.session.exp_string("status 0").unwrap();
    assert!(
        shown.lines().all(|line| line.chars().count() <= 80),
        "{shown}"
    );
    assert_eq!(words(&shown), words(&whole));
}

/// The prompt of the shell on the learner's own computer, and of the one on the client instance.
const LAPTOP: &str = "learner@laptop:~$ ";

/// The lesson of the activation page in a state file. What the simulator itself says is not on this terminal. Waits for
/// exactly this prompt; only the line editor of a shell prints something before it.
fn open_activation(native: &Rc<Native>, prompt: &str) -> Terminal {
    let script = r#"exec "$0" --lesson activate-linux --state lab 2>/dev/null"#;
    let mut terminal = Terminal::on(Rc::clone(native), "/bin/sh", &["-c", script, PROGRAM]);
    match prompt {
        LAPTOP | INSTANCE => _ = terminal.session.exp_string(prompt).unwrap(),
        _ => terminal.expect(prompt),
    }
    terminal
}

#[test]
fn the_activation_continues_at_every_prompt_after_the_process_has_ended() {
    let native = Rc::new(Native::new());
    let start = format!("/opt/cloudhsm/bin/cloudhsm_mgmt_util {CONFIG}");
    let mut prompt = LAPTOP;
    for (line, next) in [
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
        let mut terminal = open_activation(&native, prompt);
        terminal.session.send_line(line).unwrap();
        terminal.session.exp_string(next).unwrap();
        terminal.ask_to_end();
        terminal.session.exp_string("status 143\r\n").unwrap();
        prompt = next;
    }
    let mut terminal = open_activation(&native, prompt);
    terminal.ask_to_end();
    terminal.session.exp_string("status 143\r\n").unwrap();
    let words = run(native.dojo(&["--state", "lab"]), ":steps\n").words;
    for step in course::built_in("activate-linux").unwrap().steps {
        assert!(words.contains(&format!("done  {}", step.title)), "{words}");
    }
}
