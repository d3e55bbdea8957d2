//! Checks that CMU prints every line of the example session in AWS's cluster activation guide, and
//! that a transcript test covers each of those lines.

use hsm_dojo::host::Preset;

use super::helpers::read;
use crate::support::Terminal;

/// The console session from AWS's cluster activation page. `<NewPassword>` is the page's own
/// placeholder.
const ACTIVATION_PAGE: &str = "\
aws-cloudhsm>listUsers
Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              PRECO           admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
aws-cloudhsm>loginHSM PRECO admin password

loginHSM success on server 0(server1)
aws-cloudhsm>changePswd PRECO admin <NewPassword>

*************************CAUTION********************************
This is a CRITICAL operation, should be done on all nodes in the
cluster. AWS does NOT synchronize these changes automatically with the
nodes on which this operation is not executed or failed, please
ensure this operation is executed on all nodes in the cluster.
****************************************************************

Do you want to continue(y/n)?y
Changing password for admin(PRECO) on 1 nodes
aws-cloudhsm>listUsers
Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              CO              admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
aws-cloudhsm>quit
";

/// The CMU start commands from step 2 of the activation page, one per operating system. Each is
/// paired with the name of the test that covers it.
const START_COMMANDS: &[(&str, &str)] = &[
    (
        "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg",
        LINUX_TEST,
    ),
    (
        r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg",
        WINDOWS_TEST,
    ),
];

/// The name of the test in `transcripts.rs` that covers the activation page on Linux.
const LINUX_TEST: &str = "the_activation_page_on_linux";
const WINDOWS_TEST: &str = "the_activation_page_on_windows";

/// Lines that CMU may print even though the activation page omits them. Other public transcripts
/// show these lines (`docs/reference/cmu.md` §1.2).
const ATTESTED_ELSEWHERE: &[&str] = &["changePswd success on server 0(server1)"];

#[test]
fn cmu_prints_exactly_the_lines_on_the_page() {
    let mut terminal = Terminal::cmu(Preset::Activation);
    terminal.play(&[
        "listUsers",
        "loginHSM PRECO admin password",
        "changePswd PRECO admin <NewPassword>",
        "y",
    ]);
    terminal.play(&["listUsers", "quit"]);

    let expected: Vec<&str> = ACTIVATION_PAGE.lines().collect();
    let actual: Vec<&str> = terminal
        .screen
        .lines()
        .filter(|line| !ATTESTED_ELSEWHERE.contains(line))
        .take(expected.len())
        .collect();
    assert_eq!(actual, expected);
}

#[test]
fn transcript_test_covers_every_line_on_the_page() {
    let source = read("tests/suite/tools/transcripts.rs");

    // The Linux and Windows tests build most of their expected output from these shared items.
    let mut shared = String::new();
    for item in [
        "const BOX",
        "const USERS_BEFORE",
        "const USERS_AFTER",
        "fn activation(",
    ] {
        let (_, rest) = source.split_once(&format!("\n{item}")).unwrap();
        shared += rest.split("\n\n#[test]").next().unwrap();
    }

    let page_lines = ACTIVATION_PAGE.lines().map(|line| (line, LINUX_TEST));
    for (line, test) in page_lines.chain(START_COMMANDS.iter().copied()) {
        let (_, rest) = source
            .split_once(&format!("\n#[test]\nfn {test}()"))
            .unwrap_or_else(|| panic!("transcripts.rs has no test named {test}"));
        let body = rest.split("\n}\n").next().unwrap();
        assert!(
            body.contains("activation(start)"),
            "{test} should compare the whole transcript"
        );

        let covered = format!("{shared}{body}")
            .replace("{BOX}y", "continue(y/n)?y")
            .replace("NewPassword1", "<NewPassword>");
        let line = line.replace("Do you want to continue", "continue");
        assert!(covered.contains(&line), "{test} doesn't cover {line:?}");
    }
}
