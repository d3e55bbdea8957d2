//! Tests for programs whose output depends on the client instance's users, packages, services,
//! editors, or disk (`docs/reference/host.md` §4, 5, 8 and 10). That output can't be recorded on a
//! developer's machine.

use dojo_base::{
    clock::LabTime,
    console::{EditRequest, Effect},
    program::FileFailure,
};
use dojo_lab::{FIRST_TERMINAL, Input};
use dojo_world::Preset;

use super::helpers::{PROMPT, last_output};
use crate::support::{Terminal, assert_contains, load_lab};

const PACKAGE_URL: &str = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/EL7/\
                           cloudhsm-client-latest.el7.x86_64.rpm";

fn run_in_sandbox(lines: &[&str]) -> String {
    last_output(&mut Terminal::sandbox(Preset::Activation), lines)
}

#[test]
fn sudo_and_su_run_programs_as_another_user() {
    let usage = "usage: sudo -h | -K | -k | -V\n";
    for (lines, expected) in [
        (&["sudo whoami"][..], "root\n"),
        (&["sudo -u hsmuser whoami"], "hsmuser\n"),
        (
            &["sudo -u nobody2 ls"],
            "sudo: unknown user: nobody2\nsudo: unable to initialize policy plugin\n",
        ),
        (
            &["sudo cat /root/x"],
            "cat: /root/x: No such file or directory\n",
        ),
        (&["sudo nope", "echo $?"], "1\n"),
        (&["sudo bash -c 'exit 7'", "echo $?"], "7\n"),
        (&["export X=1", "sudo printenv X"], ""),
        (&["export X=1", "sudo -E printenv X"], "1\n"),
        (&["sudo X=2 printenv X HOME USER"], "2\n/root\nroot\n"),
        (&["sudo -i pwd"], "/root\n"),
        (&["sudo -i echo '$0' '$-' '$HOME'"], "-bash hBc /root\n"),
        (&["sudo -s echo 'a  b;' \"it's\" '/*'"], "a  b; it's /*\n"),
        (&["sudo -i bash -c 'echo a; echo b'"], "a\nb\n"),
        (&["sudo su -c 'echo $0 $-'"], "bash hBc\n"),
        (&["sudo su - -c 'echo $0 $PWD'"], "-bash /root\n"),
        (&["sudo su root -c 'echo $0 $1' a b"], "a b\n"),
        (&["sudo -s X=2 printenv X"], "2\n"),
        (&["sudo -s pwd"], "/home/ec2-user\n"),
        (
            &["sudo echo x > /opt/x"],
            "-bash: /opt/x: Permission denied\n",
        ),
        (&["sudo su", "pwd"], "/home/ec2-user\n"),
        (&["sudo su -", "pwd"], "/root\n"),
        (&["sudo su -", "logout"], "logout\n"),
        (&["sudo su - ec2-user", "whoami"], "ec2-user\n"),
        (&["sudo su nobody2"], "su: user nobody2 does not exist\n"),
        (&["su", "secret"], "\nsu: Authentication failure\n"),
    ] {
        assert_eq!(run_in_sandbox(lines), expected, "{lines:?}");
    }
    assert!(run_in_sandbox(&["sudo"]).starts_with(usage));

    let mut terminal = Terminal::sandbox(Preset::Activation);
    for (line, prompt) in [
        ("sudo -i", "[root@ip-10-0-0-10 ~]# "),
        ("cd /opt", "[root@ip-10-0-0-10 opt]# "),
        ("exit", PROMPT),
        ("sudo su", "[root@ip-10-0-0-10 ec2-user]# "),
        ("su ec2-user", PROMPT),
        ("^D", "[root@ip-10-0-0-10 ec2-user]# "),
        ("^D", PROMPT),
    ] {
        terminal.play(&[line]);
        assert_eq!(terminal.prompt(), prompt, "{line}");
    }
    assert!(
        terminal.exit_statuses.is_empty(),
        "the login shell shouldn't have exited"
    );
}

#[test]
fn client_package_can_be_removed_and_reinstalled() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let install = "sudo yum install ./cloudhsm-client-latest.el7.x86_64.rpm";
    assert_eq!(
        last_output(&mut terminal, &["yum install -y wget"]),
        "Loaded plugins: extras_suggestions, langpacks, priorities, update-motd\n\
         You need to be root to perform this command.\n"
    );

    terminal.play(&[
        "sudo yum remove -y cloudhsm-client",
        "sudo rm -r /opt/cloudhsm",
        &format!("wget {PACKAGE_URL}"),
    ]);
    assert_contains(
        &terminal.screen,
        "‘cloudhsm-client-latest.el7.x86_64.rpm’ saved [1982292/1982292]\n",
    );
    assert_eq!(
        last_output(&mut terminal, &["rpm -q cloudhsm-client"]),
        "package cloudhsm-client is not installed\n"
    );

    let summary = last_output(&mut terminal, &[install]);
    assert!(
        summary.ends_with("\nTotal size: 5.9 M\nInstalled size: 5.9 M\n"),
        "{summary}"
    );
    assert_eq!(terminal.prompt(), "Is this ok [y/d/N]: ");

    // The installation survives a reload at the confirmation prompt.
    terminal = Terminal::from_lab(load_lab(&terminal.lab.save()).unwrap());
    assert!(last_output(&mut terminal, &["y"]).ends_with("\nComplete!\n"));
    assert_eq!(
        last_output(&mut terminal, &["rpm -q cloudhsm-client"]),
        "cloudhsm-client-3.4.4-1.el7.x86_64\n"
    );
    assert!(
        last_output(&mut terminal, &[install])
            .ends_with(": does not update installed package.\nError: Nothing to do\n")
    );

    terminal.play(&["sudo /opt/cloudhsm/bin/configure -a 10.0.1.12"]);
    assert!(
        last_output(
            &mut terminal,
            &["grep hostname /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]
        )
        .contains("10.0.1.12")
    );
}

#[test]
fn client_daemon_discovers_hsms_on_startup() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let list_hsms = "sudo cat /opt/cloudhsm/daemon/1/cluster.info";
    assert_eq!(
        last_output(&mut terminal, &["systemctl is-active cloudhsm-client"]),
        "inactive\n"
    );
    assert!(last_output(&mut terminal, &[list_hsms]).ends_with("No such file or directory\n"));

    assert_eq!(
        last_output(&mut terminal, &["sudo service cloudhsm-client start"]),
        "Redirecting to /bin/systemctl start cloudhsm-client.service\n"
    );
    assert_eq!(
        last_output(&mut terminal, &[list_hsms]),
        "10.0.2.9\n10.0.3.11\n10.0.1.12\n"
    );
    assert!(
        last_output(&mut terminal, &["journalctl -u cloudhsm-client"])
            .ends_with(": libevmulti_init: Ready !\n")
    );
    assert_eq!(
        last_output(&mut terminal, &["systemctl is-active cloudhsm-client"]),
        "active\n"
    );
    for (line, row) in [
        (
            "systemctl list-units",
            "cloudhsm-client.service  loaded active running AWS CloudHSM Client\n",
        ),
        (
            "systemctl list-unit-files --type=service",
            "cloudhsm-client.service  disabled\n",
        ),
    ] {
        let output = last_output(&mut terminal, &[line]);
        assert!(output.contains(row), "{line} printed {output}");
    }

    assert_eq!(
        last_output(&mut terminal, &["kill 3122"]),
        "-bash: kill: (3122) - Operation not permitted\n"
    );
    assert_eq!(
        last_output(
            &mut terminal,
            &["sudo kill 3122", "systemctl is-active cloudhsm-client"]
        ),
        "inactive\n"
    );

    for (line, expected) in [
        (
            "sudo systemctl start nope",
            "Failed to start nope.service: Unit not found.\n",
        ),
        (
            "sudo start cloudhsm-client",
            "sudo: start: command not found\n",
        ),
        ("sudo apt install x", "sudo: apt: command not found\n"),
    ] {
        assert_eq!(last_output(&mut terminal, &[line]), expected);
    }
}

#[test]
fn editor_stays_open_until_saved_or_closed() {
    let save = |text: &str| Input::File(Ok(text.as_bytes().to_vec()));
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let effects = terminal.lab.apply(
        LabTime::default(),
        FIRST_TERMINAL,
        Input::Line("vi notes".to_owned()),
    );
    let editing = EditRequest {
        path: "/home/ec2-user/notes".to_owned(),
        text: String::new(),
        draft: None,
    };
    assert_eq!(effects.last(), Some(&Effect::Edit(editing.clone())));

    // The editor is still open after a reload.
    terminal = Terminal::from_lab(load_lab(&terminal.lab.save()).unwrap());
    assert_eq!(terminal.lab.editing(FIRST_TERMINAL), Some(editing));
    terminal.apply(save("one\n"));
    assert_eq!(terminal.prompt(), PROMPT);
    assert_eq!(last_output(&mut terminal, &["cat notes"]), "one\n");

    // Closing the editor without saving leaves the file unchanged.
    terminal.play(&["nano notes"]);
    terminal.apply(Input::File(Err(FileFailure)));
    assert_eq!(last_output(&mut terminal, &["cat notes"]), "one\n");

    // Only root can write to `client.crt`, so saving fails without `sudo` and succeeds with it.
    for (editor, error) in [
        ("vim", "E212: Can't open file for writing"),
        ("nano", "[ Error writing /opt/cloudhsm"),
    ] {
        terminal.play(&[&format!("{editor} /opt/cloudhsm/etc/client.crt")]);
        terminal.apply(save("x"));
        assert!(
            terminal.notices.last().unwrap().contains(error),
            "{:?}",
            terminal.notices
        );
        assert!(
            terminal.lab.editing(FIRST_TERMINAL).is_some(),
            "the editor should stay open after a failed save"
        );
        terminal.play(&["^C", &format!("sudo {editor} /opt/cloudhsm/etc/client.crt")]);
        terminal.apply(save("x"));
        assert_eq!(terminal.prompt(), PROMPT);
    }
    assert_eq!(
        last_output(&mut terminal, &["cat /opt/cloudhsm/etc/client.crt"]),
        "x\n",
        "the editor should add a final newline"
    );
}

#[test]
fn writes_fail_when_the_disk_is_full() {
    let full = "No space left on device\n";
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let line = "x=0123456789012345678901234567890123456789012345678901234567890123; \
                for i in 1 2 3 4 5 6 7 8; do x=$x$x; done";
    terminal.play(&[
        line,
        "echo $x > a; for i in 1 2 3 4; do cat a a > b; mv b a; done",
    ]);

    assert_eq!(
        last_output(&mut terminal, &["cat a a a a > b"]),
        format!("cat: write error: {full}")
    );
    assert_eq!(last_output(&mut terminal, &["echo $?"]), "1\n");
    assert_eq!(
        last_output(&mut terminal, &["cp a c"]),
        format!("cp: error writing ‘c’: {full}")
    );
    assert!(last_output(&mut terminal, &["df / | tail -1"]).contains("% /\n"));
    assert_eq!(last_output(&mut terminal, &["rm b", "cp a c"]), "");
}

#[test]
fn timeout_stops_a_slow_command() {
    for (line, status) in [
        ("timeout 2 sleep 60", "124\n"),
        ("timeout 60 sleep 1", "0\n"),
        ("timeout 1 bash -c 'sleep 5'", "124\n"),
    ] {
        assert_eq!(run_in_sandbox(&[line, "echo $?"]), status, "{line}");
    }
}

#[test]
fn urandom_is_an_endless_stream_of_seeded_bytes() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let line = "P=$(LC_ALL=C tr -dc 'A-Za-z0-9' </dev/urandom | head -c 32); echo \"$P\"";
    let first = last_output(&mut terminal, &[line]);
    let second = last_output(&mut terminal, &[line]);
    assert_eq!(first.len(), 33, "{first}");
    assert!(
        first.trim_end().chars().all(|c| c.is_ascii_alphanumeric()),
        "{first}"
    );
    assert_ne!(first, second);
    assert_eq!(
        first,
        run_in_sandbox(&[line]),
        "the same seed should produce the same bytes"
    );

    for (line, expected) in [
        ("head -c 5000 /dev/urandom | wc -c", "5000\n"),
        ("cat /dev/random | head -n 3 | wc -l", "3\n"),
        ("od -An -N4 -tx1 /dev/urandom | wc -w", "4\n"),
        ("xxd -p -l 16 /dev/urandom | wc -c", "33\n"),
        ("base64 </dev/urandom | head -n 2 | wc -c", "154\n"),
        ("read -r line </dev/urandom; echo $?", "0\n"),
    ] {
        assert_eq!(run_in_sandbox(&[line]), expected, "{line}");
    }

    // `wc` would never finish, so the test terminal interrupts it. Status 130 means SIGINT.
    assert_eq!(run_in_sandbox(&["wc -c /dev/urandom", "echo $?"]), "130\n");
}

#[test]
fn nc_reports_the_open_ports_of_a_reachable_hsm() {
    let version = "Ncat: Version 7.50 ( https://nmap.org/ncat )\n";
    let connected = "Ncat: Connected to 10.0.1.12:2223.\n\
                     Ncat: 0 bytes sent, 0 bytes received in 0.01 seconds.\n";
    for (line, expected) in [
        ("nc -z 10.0.1.12 2225", "0\n".to_owned()),
        ("nc -vz 10.0.1.12 2223", format!("{version}{connected}0\n")),
        (
            "nc -zv -w 2 10.0.1.12 443",
            format!("{version}Ncat: Connection timed out.\n1\n"),
        ),
        ("nc -z 10.0.9.9 2223", "1\n".to_owned()),
        (
            "nc -zv localhost 2223",
            format!("{version}Ncat: Connection refused.\n1\n"),
        ),
        (
            "nc -z 10.0.1.12 port",
            "Ncat: Invalid port number \"port\". QUITTING.\n2\n".to_owned(),
        ),
        ("nc 10.0.1.12 2223", "127\n".to_owned()),
    ] {
        assert_eq!(
            run_in_sandbox(&[&format!("{line}; echo $?")]),
            expected,
            "{line}"
        );
    }

    let from_laptop = last_output(
        &mut Terminal::lesson("activate-linux"),
        &["nc -z 10.0.1.12 2223; echo $?"],
    );
    assert_eq!(from_laptop, "1\n");
}

#[test]
fn sandbox_explains_why_a_username_is_rejected() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&[
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345",
        "/opt/cloudhsm/bin/cloudhsm-cli user create --username cu-web-outbound --role crypto-user \
         --password Kiyomizu8",
    ]);
    assert_contains(&terminal.screen, "Invalid input data/params");
    assert_eq!(terminal.notices.len(), 1);
    assert!(terminal.notices[0].contains("letters, digits, or underscores"));
}

#[test]
fn cluster_activates_with_an_hsm2m_config() {
    let mut terminal = Terminal::sandbox(Preset::NewClient);
    terminal.play(&[
        "sudo cp customerCA.crt /opt/cloudhsm/etc; \
         sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.12",
        "jq '.clusters[0].type = \"hsm2m\"' /opt/cloudhsm/etc/cloudhsm-cli.cfg > c.json",
        "sudo cp c.json /opt/cloudhsm/etc/cloudhsm-cli.cfg",
        "/opt/cloudhsm/bin/cloudhsm-cli cluster activate --password Kiyomizu7",
    ]);
    assert_eq!(terminal.cluster_state(), "ACTIVE", "{}", terminal.screen);
}

#[test]
fn saving_does_not_mask_files_or_variables() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&[
        "printf 'Number of Approvals = 2;\\nApprover Type = CO;\\nApprover Name = officer3;\\n' \
         > approval.txt",
        "echo 'I am Captain Nemo' > hello.txt",
        "export TEAM=Harbour-Lamp9",
    ]);
    let mut reloaded = Terminal::from_lab(load_lab(&terminal.lab.save()).unwrap());
    assert_eq!(
        last_output(
            &mut reloaded,
            &["cat approval.txt hello.txt; echo \"$TEAM\""]
        ),
        "Number of Approvals = 2;\nApprover Type = CO;\nApprover Name = officer3;\n\
         I am Captain Nemo\nHarbour-Lamp9\n"
    );
}

#[test]
fn unreadable_directory_is_reported_as_permission_denied() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    for (command, expected) in [
        ("grep -r key /root", "grep: /root: Permission denied\n"),
        ("cat /root", "cat: /root: Permission denied\n"),
        ("cat /tmp", "cat: /tmp: Is a directory\n"),
    ] {
        assert_eq!(last_output(&mut terminal, &[command]), expected);
    }
}
