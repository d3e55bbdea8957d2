//! Tests repairing a client instance with `configure` and by copying files into place
//! (`docs/reference/host.md` §5, 9 and 14.4).

use dojo_cluster::cloud::Fault;
use dojo_lab::{Input, Start};
use dojo_machine::{Flavour, MachineId};
use dojo_world::{ClientFiles, Preset};

use crate::{
    support::{Terminal, assert_contains},
    tools::helpers::{output_of, set_fault},
};

const CONFIGURE: &str = "/opt/cloudhsm/bin/configure";
const START: &str = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";

#[test]
fn option_a_writes_the_address_to_both_config_files() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let expected = "Updating server config in /opt/cloudhsm/etc/cloudhsm_client.cfg\n\
                    Updating server config in /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg\n";
    assert_eq!(
        output_of(&mut terminal, &format!("sudo {CONFIGURE} -a 10.0.3.11")),
        expected
    );
    let client = output_of(&mut terminal, "cat /opt/cloudhsm/etc/cloudhsm_client.cfg");
    assert!(client.contains("\"hostname\": \"10.0.3.11\""), "{client}");
    let world = terminal.lab.world();
    assert!(!world.is_cmu_configured(world.cluster.current()));

    terminal.play(&[START]);
    assert!(
        terminal
            .screen
            .ends_with("E2E enabled on server 0(10.0.3.11)\naws-cloudhsm>"),
        "{}",
        terminal.screen
    );
}

#[test]
fn option_cmu_lists_every_hsm_with_the_given_one_first() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    terminal.play(&[&format!("sudo {CONFIGURE} -a 10.0.9.9"), START]);
    assert_contains(
        &terminal.screen,
        "Connection to one of servers failed, exiting...",
    );

    let expected = "Updating server config in /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg\n";
    assert_eq!(
        output_of(&mut terminal, &format!("sudo {CONFIGURE} --cmu 10.0.3.11")),
        expected
    );
    let world = terminal.lab.world();
    assert!(world.is_cmu_configured(world.cluster.current()));
    assert_eq!(
        terminal.lab.world().instance.configured_hosts(),
        ["10.0.3.11", "10.0.1.12", "10.0.2.9"]
    );
}

#[test]
fn option_m_reads_the_daemon_cluster_info() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    let path = "/opt/cloudhsm/daemon/1/cluster.info";
    let line = format!("sudo {CONFIGURE} -m");
    assert_eq!(
        output_of(&mut terminal, &line),
        format!("Unable to read '{path}'\n")
    );

    let text = Some("10.0.2.9\n10.0.1.12\n".to_owned());
    terminal.apply(Input::PutFile {
        machine: MachineId::Instance,
        path: path.to_owned(),
        text,
    });
    let expected = "Updating '/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg' from cluster state\n";
    assert_eq!(output_of(&mut terminal, &line), expected);
    assert_eq!(
        terminal.lab.world().instance.configured_hosts(),
        ["10.0.2.9", "10.0.1.12"]
    );

    assert_eq!(output_of(&mut terminal, &format!("{line} -i 1")), expected);
    let missing = "Unable to read '/opt/cloudhsm/daemon/2/cluster.info'\n";
    assert_eq!(output_of(&mut terminal, &format!("{line} -i 2")), missing);
    for bad_args in ["-i", "-i x", "-i ../1", "-i 1 1"] {
        assert!(
            output_of(&mut terminal, &format!("{line} {bad_args}"))
                .starts_with("configure -h | --help\n"),
            "{bad_args}"
        );
    }
}

#[test]
fn rejected_arguments_leave_the_config_unchanged() {
    let usage = "configure -h | --help\n          -a <ENI IP address>\n          -m [-i \
                 <daemon_id>]\n          --ssl --pkey <private key file> \
                 --cert <certificate file>\n          --cmu <ENI IP address>\n";
    for (line, output, status) in [
        ("sudo configure", usage, "1"),
        ("configure -h", usage, "0"),
        ("configure --help", usage, "0"),
        ("sudo configure -x", usage, "1"),
        ("sudo configure -a 10.0.2.9 10.0.3.11", usage, "1"),
        (
            "sudo configure -a",
            "configure: error: argument -a: expected one argument\n",
            "1",
        ),
        (
            "sudo configure --cmu",
            "configure: error: argument --cmu: expected one argument\n",
            "1",
        ),
        (
            "sudo configure -a 10.0.2/9",
            "configure: error: invalid IP address: '10.0.2/9'\n",
            "1",
        ),
        (
            "configure -a 10.0.2.9",
            "Permission denied: '/opt/cloudhsm/etc/cloudhsm_client.cfg'\n",
            "1",
        ),
        (
            "configure --cmu 10.0.2.9",
            "Permission denied: '/opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg'\n",
            "1",
        ),
        (
            "sudo configure --cmu 10.0.9.9",
            "Unable to connect to 10.0.9.9\n",
            "1",
        ),
    ] {
        let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
        assert_eq!(
            output_of(&mut terminal, &line.replace("configure", CONFIGURE)),
            output,
            "{line}"
        );
        let world = terminal.lab.world();
        assert!(world.is_cmu_configured(world.cluster.current()), "{line}");

        // Reveal the exit status by running `./$?`. Bash's error includes the expanded path.
        let error = output_of(&mut terminal, "./$?");
        assert_eq!(
            error,
            format!("-bash: ./{status}: No such file or directory\n"),
            "{line}"
        );
    }
}

#[test]
fn option_cmu_times_out_on_an_unreachable_hsm() {
    let mut terminal = Terminal::sandbox(Preset::ThreeHsms);
    set_fault(&mut terminal, "10.0.3.11", Fault::Unreachable);
    let before = terminal.lab.world().clock;
    let output = output_of(&mut terminal, &format!("sudo {CONFIGURE} --cmu 10.0.3.11"));
    assert_eq!(output, "Unable to connect to 10.0.3.11\n");
    assert_eq!(terminal.lab.world().clock, before.plus_micros(3_000_000));
}

#[test]
fn cp_restores_the_issuing_certificate_and_ends_limited_mode() {
    let mut terminal = Terminal::sandbox(Preset::Single);
    terminal.play(&["cp /opt/cloudhsm/etc/customerCA.crt ."]);
    let remove = Input::PutFile {
        machine: MachineId::Instance,
        path: "/opt/cloudhsm/etc/customerCA.crt".to_owned(),
        text: None,
    };
    terminal.apply(remove);
    terminal.play(&[START]);
    assert!(
        terminal
            .screen
            .ends_with("E2E Session failed: E2E setup failed\nEnabling E2E failed\naws-cloudhsm>")
    );

    // Restore the certificate from a second terminal, as in `docs/reference/host.md` §11.2.
    let second = terminal.lab.open_shell();
    let at = terminal.lab.world().clock;
    terminal.lab.apply(
        at,
        second,
        Input::Line("sudo cp customerCA.crt /opt/cloudhsm/etc/".to_owned()),
    );
    assert_eq!(
        output_of(&mut terminal, "enable_e2e"),
        "E2E enabled on server 0(10.0.2.9)\n"
    );
    assert_eq!(
        output_of(&mut terminal, "loginHSM CO admin co12345"),
        "\nloginHSM success on server 0(10.0.2.9)\n"
    );
}

#[test]
fn cp_output_matches_the_real_cp() {
    for (line, output) in [
        (
            "cp",
            "cp: missing file operand\nTry 'cp --help' for more information.\n",
        ),
        (
            "cp x",
            "cp: missing destination file operand after ‘x’\n\
             Try 'cp --help' for more information.\n",
        ),
        ("cp x y", "cp: cannot stat ‘x’: No such file or directory\n"),
        (
            "cp /opt/cloudhsm y",
            "cp: omitting directory ‘/opt/cloudhsm’\n",
        ),
        (
            "cp /opt/cloudhsm/etc/client.crt /opt/cloudhsm/etc/x",
            "cp: cannot create regular file ‘/opt/cloudhsm/etc/x’: Permission denied\n",
        ),
        (
            "cp /opt/cloudhsm/etc/client.crt /opt/cloudhsm/bin",
            "cp: cannot create regular file ‘/opt/cloudhsm/bin/client.crt’: Permission denied\n",
        ),
        (
            "cp /opt/cloudhsm/etc/client.crt a/b",
            "cp: cannot create regular file ‘a/b’: No such file or directory\n",
        ),
        ("cp /opt/cloudhsm/etc/client.crt x.crt", ""),
        ("sudo cp /opt/cloudhsm/etc/client.crt /root", ""),
        (
            "cp /opt/cloudhsm/etc/client.crt /x.crt",
            "cp: cannot create regular file ‘/x.crt’: Permission denied\n",
        ),
        ("sudo cp /opt/cloudhsm/etc/client.crt /x.crt", ""),
    ] {
        let mut terminal = Terminal::sandbox(Preset::Activation);
        assert_eq!(output_of(&mut terminal, line), output, "{line}");
    }

    let mut terminal = Terminal::sandbox(Preset::Activation);
    terminal.play(&["cp /opt/cloudhsm/etc/client.crt x.crt"]);
    let copied = output_of(&mut terminal, "cat x.crt");
    assert_eq!(
        output_of(&mut terminal, "cat /opt/cloudhsm/etc/client.crt"),
        copied
    );
}

#[test]
fn copy_and_configure_work_on_windows() {
    let mut terminal = Terminal::new(Start::sandbox(Preset::ThreeHsms, Flavour::Windows, 1));
    let ca = r"C:\ProgramData\Amazon\CloudHSM\customerCA.crt";
    for (line, output) in [
        (
            format!("copy {ca} C:\\Users\\Administrator"),
            "        1 file(s) copied.\n\n",
        ),
        (
            "copy nope x".to_owned(),
            "The system cannot find the file specified.\n\n",
        ),
        (
            format!("copy {ca} C:\\nope\\x"),
            "The system cannot find the path specified.\n\n",
        ),
        (
            "copy".to_owned(),
            "The syntax of the command is incorrect.\n\n",
        ),
        (
            "configure.exe -a 10.0.1.12".to_owned(),
            "Updating server config in \
             C:\\ProgramData\\Amazon\\CloudHSM\\data\\cloudhsm_client.cfg\n\
             Updating server config in \
             C:\\ProgramData\\Amazon\\CloudHSM\\data\\cloudhsm_mgmt_util.cfg\n\n",
        ),
    ] {
        assert_eq!(output_of(&mut terminal, &line), output, "{line}");
    }
    assert_eq!(
        terminal.lab.world().instance.configured_hosts(),
        ["10.0.1.12"]
    );

    terminal.play(&[r#""C:\Program Files\Amazon\CloudHSM\bin\configure.exe" -a 10.0.2.9"#]);
    assert_eq!(
        terminal.lab.world().instance.configured_hosts(),
        ["10.0.2.9"],
        "the path from the 2023 documentation works too"
    );
}
