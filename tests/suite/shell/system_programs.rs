//! Programs of the client instance that no other machine can judge: other users, packages, services, editors, the disk
//! (`docs/reference/host.md` 4, 5, 8 and 10).

use hsm_dojo::{
    clock::LabTime,
    host::Preset,
    lab::{Editing, Effect, FIRST_TERMINAL, Input},
    program::FileFailure,
};

use crate::support::{Terminal, load};

const LINUX: &str = "[ec2-user@ip-10-0-0-10 ~]$ ";
const PACKAGE: &str = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/EL7/cloudhsm-client-latest.el7.x86_64.rpm";

/// Returns what the last of these lines prints, up to the next prompt.
fn printed(terminal: &mut Terminal, lines: &[&str]) -> String {
    let (last, first) = lines.split_last().unwrap();
    terminal.play(first);
    terminal.screen.clear();
    terminal.play(&[last]);
    let screen = terminal
        .screen
        .strip_prefix(&format!("{last}\n"))
        .unwrap_or(&terminal.screen)
        .to_owned();
    screen
        .strip_suffix(&terminal.prompt())
        .unwrap_or(&screen)
        .to_owned()
}

fn sandbox(lines: &[&str]) -> String {
    printed(&mut Terminal::sandbox(Preset::Activation), lines)
}

#[test]
fn sudo_and_su_run_programs_as_another_user() {
    let usage = "usage: sudo -h | -K | -k | -V\n";
    for (lines, answer) in [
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
        assert_eq!(sandbox(lines), answer, "{lines:?}");
    }
    assert!(sandbox(&["sudo"]).starts_with(usage));
    let mut terminal = Terminal::sandbox(Preset::Activation);
    for (line, prompt) in [
        ("sudo -i", "[root@ip-10-0-0-10 ~]# "),
        ("cd /opt", "[root@ip-10-0-0-10 opt]# "),
        ("exit", LINUX),
        ("sudo su", "[root@ip-10-0-0-10 ec2-user]# "),
        ("su ec2-user", LINUX),
        ("^D", "[root@ip-10-0-0-10 ec2-user]# "),
        ("^D", LINUX),
    ] {
        terminal.play(&[line]);
        assert_eq!(terminal.prompt(), prompt, "{line}");
    }
    assert_eq!(terminal.exits, [0; 0], "no one has left the instance");
}

#[test]
fn the_client_can_be_removed_and_installed_again() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let install = "sudo yum install ./cloudhsm-client-latest.el7.x86_64.rpm";
    assert_eq!(
        printed(&mut terminal, &["yum install -y wget"]),
        "Loaded plugins: extras_suggestions, langpacks, priorities, update-motd\nYou need to be root to perform this command.\n"
    );
    terminal.play(&[
        "sudo yum remove -y cloudhsm-client",
        "sudo rm -r /opt/cloudhsm",
        &format!("wget {PACKAGE}"),
    ]);
    assert!(
        terminal
            .screen
            .contains("‘cloudhsm-client-latest.el7.x86_64.rpm’ saved [1982292/1982292]\n")
    );
    assert_eq!(
        printed(&mut terminal, &["rpm -q cloudhsm-client"]),
        "package cloudhsm-client is not installed\n"
    );
    let plan = printed(&mut terminal, &[install]);
    assert!(
        plan.ends_with("\nTotal size: 5.9 M\nInstalled size: 5.9 M\n"),
        "{plan}"
    );
    assert_eq!(terminal.prompt(), "Is this ok [y/d/N]: ");
    // A lab can be saved at the question.
    terminal = Terminal::of(load(&terminal.lab.save()).unwrap());
    assert!(printed(&mut terminal, &["y"]).ends_with("\nComplete!\n"));
    assert_eq!(
        printed(&mut terminal, &["rpm -q cloudhsm-client"]),
        "cloudhsm-client-3.4.4-1.el7.x86_64\n"
    );
    assert!(
        printed(&mut terminal, &[install])
            .ends_with(": does not update installed package.\nError: Nothing to do\n")
    );
    terminal.play(&["sudo /opt/cloudhsm/bin/configure -a 10.0.1.12"]);
    assert!(
        printed(
            &mut terminal,
            &["grep hostname /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg"]
        )
        .contains("10.0.1.12")
    );
}

#[test]
fn the_daemon_finds_the_hsms_when_it_is_started() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let list = "sudo cat /opt/cloudhsm/daemon/1/cluster.info";
    assert_eq!(
        printed(&mut terminal, &["systemctl is-active cloudhsm-client"]),
        "inactive\n"
    );
    assert!(printed(&mut terminal, &[list]).ends_with("No such file or directory\n"));
    assert_eq!(
        printed(&mut terminal, &["sudo service cloudhsm-client start"]),
        "Redirecting to /bin/systemctl start cloudhsm-client.service\n"
    );
    assert_eq!(
        printed(&mut terminal, &[list]),
        "10.0.2.9\n10.0.3.11\n10.0.1.12\n"
    );
    assert!(
        printed(&mut terminal, &["journalctl -u cloudhsm-client"])
            .ends_with(": libevmulti_init: Ready !\n")
    );
    assert_eq!(
        printed(&mut terminal, &["systemctl is-active cloudhsm-client"]),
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
        let listed = printed(&mut terminal, &[line]);
        assert!(listed.contains(row), "{line} prints {listed}");
    }
    assert_eq!(
        printed(&mut terminal, &["kill 3122"]),
        "-bash: kill: (3122) - Operation not permitted\n"
    );
    assert_eq!(
        printed(
            &mut terminal,
            &["sudo kill 3122", "systemctl is-active cloudhsm-client"]
        ),
        "inactive\n"
    );
    for (line, answer) in [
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
        assert_eq!(printed(&mut terminal, &[line]), answer);
    }
}

#[test]
fn an_editor_waits_until_the_file_is_saved_or_left() {
    let save = |text: &str| Input::File(Ok(text.as_bytes().to_vec()));
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let open = terminal.lab.apply(
        LabTime::default(),
        FIRST_TERMINAL,
        Input::Line("vi notes".to_owned()),
    );
    let editing = Editing {
        path: "/home/ec2-user/notes".to_owned(),
        text: String::new(),
        draft: None,
    };
    assert_eq!(open.last(), Some(&Effect::Edit(editing.clone())));
    // The editor is still there after a reload.
    terminal = Terminal::of(load(&terminal.lab.save()).unwrap());
    assert_eq!(terminal.lab.editing(FIRST_TERMINAL), Some(editing));
    terminal.apply(save("one\n"));
    assert_eq!(terminal.prompt(), LINUX);
    assert_eq!(printed(&mut terminal, &["cat notes"]), "one\n");
    terminal.play(&["nano notes"]);
    terminal.apply(Input::File(Err(FileFailure)));
    assert_eq!(printed(&mut terminal, &["cat notes"]), "one\n");

    for (editor, words) in [
        ("vim", "E212: Can't open file for writing"),
        ("nano", "[ Error writing /opt/cloudhsm"),
    ] {
        terminal.play(&[&format!("{editor} /opt/cloudhsm/etc/client.crt")]);
        terminal.apply(save("x"));
        assert!(
            terminal.notices.last().unwrap().contains(words),
            "{:?}",
            terminal.notices
        );
        assert!(
            terminal.lab.editing(FIRST_TERMINAL).is_some(),
            "the editor is still open"
        );
        terminal.play(&["^C", &format!("sudo {editor} /opt/cloudhsm/etc/client.crt")]);
        terminal.apply(save("x"));
        assert_eq!(terminal.prompt(), LINUX);
    }
    assert_eq!(
        printed(&mut terminal, &["cat /opt/cloudhsm/etc/client.crt"]),
        "x\n",
        "the last line has an end"
    );
}

#[test]
fn the_disk_can_be_full() {
    let full = "No space left on device\n";
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let line = "x=0123456789012345678901234567890123456789012345678901234567890123; for i in 1 2 3 4 5 6 7 8; do x=$x$x; done";
    terminal.play(&[
        line,
        "echo $x > a; for i in 1 2 3 4; do cat a a > b; mv b a; done",
    ]);
    assert_eq!(
        printed(&mut terminal, &["cat a a a a > b"]),
        format!("cat: write error: {full}")
    );
    assert_eq!(printed(&mut terminal, &["echo $?"]), "1\n");
    assert_eq!(
        printed(&mut terminal, &["cp a c"]),
        format!("cp: error writing ‘c’: {full}")
    );
    assert!(printed(&mut terminal, &["df / | tail -1"]).contains("% /\n"));
    assert_eq!(printed(&mut terminal, &["rm b", "cp a c"]), "");
}

#[test]
fn timeout_ends_what_takes_too_long() {
    for (line, status) in [
        ("timeout 2 sleep 60", "124\n"),
        ("timeout 60 sleep 1", "0\n"),
        ("timeout 1 bash -c 'sleep 5'", "124\n"),
    ] {
        assert_eq!(sandbox(&[line, "echo $?"]), status, "{line}");
    }
}

#[test]
fn urandom_has_no_end_and_gives_other_bytes_each_time() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let line = "P=$(LC_ALL=C tr -dc 'A-Za-z0-9' </dev/urandom | head -c 32); echo \"$P\"";
    let (first, second) = (
        printed(&mut terminal, &[line]),
        printed(&mut terminal, &[line]),
    );
    assert!(
        first.len() == 33
            && first
                .trim_end()
                .chars()
                .all(|letter| letter.is_ascii_alphanumeric()),
        "{first}"
    );
    assert!(
        first != second && first == sandbox(&[line]),
        "the seed decides"
    );
    for (line, answer) in [
        ("head -c 5000 /dev/urandom | wc -c", "5000\n"),
        ("cat /dev/random | head -n 3 | wc -l", "3\n"),
        ("od -An -N4 -tx1 /dev/urandom | wc -w", "4\n"),
        ("xxd -p -l 16 /dev/urandom | wc -c", "33\n"),
        ("base64 </dev/urandom | head -n 2 | wc -c", "154\n"),
        ("read -r line </dev/urandom; echo $?", "0\n"),
    ] {
        assert_eq!(sandbox(&[line]), answer, "{line}");
    }
    // The terminal presses Ctrl-C after a while.
    assert_eq!(sandbox(&["wc -c /dev/urandom", "echo $?"]), "130\n");
}

#[test]
fn nc_finds_the_ports_of_an_hsm_that_answers() {
    let version = "Ncat: Version 7.50 ( https://nmap.org/ncat )\n";
    let connected = "Ncat: Connected to 10.0.1.12:2223.\nNcat: 0 bytes sent, 0 bytes received in 0.01 seconds.\n";
    for (line, answer) in [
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
        assert_eq!(sandbox(&[&format!("{line}; echo $?")]), answer, "{line}");
    }
    let from_outside = printed(
        &mut Terminal::lesson("activate-linux"),
        &["nc -z 10.0.1.12 2223; echo $?"],
    );
    assert_eq!(from_outside, "1\n");
}

#[test]
fn ssh_refuses_a_key_file_that_others_may_read() {
    let ssh = "ssh -i cloudhsm-client.pem ec2-user@10.0.0.10";
    let mut terminal = Terminal::lesson("activate-linux");
    let said = printed(
        &mut terminal,
        &["chmod 640 cloudhsm-client.pem", ssh, "yes"],
    );
    assert!(
        said.contains("\nPermissions 0640 for 'cloudhsm-client.pem' are too open.\n"),
        "{said}"
    );
    assert!(
        said.ends_with(
            "bad permissions\nPermission denied (publickey,gssapi-keyex,gssapi-with-mic).\n"
        ),
        "{said}"
    );
    terminal.play(&["chmod 600 cloudhsm-client.pem", ssh]);
    assert_eq!(terminal.prompt(), LINUX);
}

#[test]
fn the_sandbox_says_why_a_name_is_refused() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&[
        "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345",
        "/opt/cloudhsm/bin/cloudhsm-cli user create --username cu-web-outbound --role crypto-user --password Kiyomizu8",
    ]);
    assert!(
        terminal.screen.contains("Invalid input data/params"),
        "{}",
        terminal.screen
    );
    assert!(
        matches!(&terminal.notices[..], [notice] if notice.contains("letters, digits, or underscores"))
    );
}

#[test]
fn a_configuration_for_the_hsms_of_today_activates() {
    let mut terminal = Terminal::sandbox(Preset::NewClient);
    terminal.play(&[
        "sudo cp customerCA.crt /opt/cloudhsm/etc; sudo /opt/cloudhsm/bin/configure-cli -a 10.0.1.12",
        "jq '.clusters[0].type = \"hsm2m\"' /opt/cloudhsm/etc/cloudhsm-cli.cfg > c.json",
        "sudo cp c.json /opt/cloudhsm/etc/cloudhsm-cli.cfg",
        "/opt/cloudhsm/bin/cloudhsm-cli cluster activate --password Kiyomizu7",
    ]);
    assert_eq!(terminal.state(), "ACTIVE", "{}", terminal.screen);
}

#[test]
fn files_and_variables_are_not_masked_by_a_save() {
    let mut terminal = Terminal::sandbox(Preset::Quorum);
    terminal.play(&[
        r"printf 'Number of Approvals = 2;\nApprover Type = CO;\nApprover Name = officer3;\n' > approval.txt",
        "echo 'I am Captain Nemo' > hello.txt",
        "export TEAM=Harbour-Lamp9",
    ]);
    let mut opened = Terminal::of(load(&terminal.lab.save()).unwrap());
    assert_eq!(
        printed(&mut opened, &["cat approval.txt hello.txt; echo \"$TEAM\""]),
        "Number of Approvals = 2;\nApprover Type = CO;\nApprover Name = officer3;\nI am Captain Nemo\nHarbour-Lamp9\n"
    );
}
