//! Checks CMU against the example session in AWS's cluster activation guide, which is never
//! regenerated.

use dojo_world::Preset;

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

/// The CAUTION box, from the blank line before it through the confirmation prompt
/// (`docs/reference/cmu.md` §6.1).
const BOX: &str = "
*************************CAUTION********************************
This is a CRITICAL operation, should be done on all nodes in the
cluster. AWS does NOT synchronize these changes automatically with the
nodes on which this operation is not executed or failed, please
ensure this operation is executed on all nodes in the cluster.
****************************************************************

Do you want to continue(y/n)?";

const STARTUP: &str = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'server1': hostname '10.0.1.12', port 2225...
Connected to server 'server1': hostname '10.0.1.12', port 2225.
E2E enabled on server 0(server1)
";

const USERS_BEFORE: &str = "\
Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              PRECO           admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
";

const USERS_AFTER: &str = "\
Users on server 0(server1):
Number of users found:2

    User Id             User Type       User Name                          MofnPubKey    LoginFailureCnt         2FA
         1              CO              admin                                    NO               0               NO
         2              AU              app_user                                 NO               0               NO
";

/// Returns the expected screen for the cluster activation session in [`ACTIVATION_INPUT`]. `start`
/// is the command line that launches CMU.
fn activation(start: &str) -> String {
    format!(
        "{start}\n{STARTUP}\
         aws-cloudhsm>listUsers\n{USERS_BEFORE}\
         aws-cloudhsm>loginHSM PRECO admin password\n\n\
         loginHSM success on server 0(server1)\n\
         aws-cloudhsm>changePswd PRECO admin NewPassword1\n{BOX}y\n\
         Changing password for admin(PRECO) on 1 nodes\n\
         changePswd success on server 0(server1)\n\
         aws-cloudhsm>listUsers\n{USERS_AFTER}\
         aws-cloudhsm>quit\n\n\
         disconnecting from servers, please wait...\n"
    )
}

const ACTIVATION_INPUT: &[&str] = &[
    "listUsers",
    "loginHSM PRECO admin password",
    "changePswd PRECO admin NewPassword1",
    "y",
    "listUsers",
    "quit",
];

#[test]
fn the_activation_page_on_linux() {
    let mut terminal = Terminal::sandbox(Preset::Activation);
    let start = "/opt/cloudhsm/bin/cloudhsm_mgmt_util /opt/cloudhsm/etc/cloudhsm_mgmt_util.cfg";
    terminal.play(&[start]);
    terminal.play(ACTIVATION_INPUT);
    let prompt = "[ec2-user@ip-10-0-0-10 ~]$ ";
    assert_eq!(
        terminal.screen,
        format!("{prompt}{}{prompt}", activation(start))
    );
    assert_eq!(terminal.cluster_state(), "ACTIVE");
}

#[test]
fn the_activation_page_on_windows() {
    let mut terminal = Terminal::lesson("activate-windows");
    terminal.play(&["^connect"]);
    assert_eq!(terminal.prompt(), r"C:\Program Files\Amazon\CloudHSM>");
    terminal.screen.clear();
    let start =
        r"cloudhsm_mgmt_util.exe C:\ProgramData\Amazon\CloudHSM\data\cloudhsm_mgmt_util.cfg";
    terminal.play(&[start]);
    terminal.play(ACTIVATION_INPUT);
    // cmd prints a blank line before its prompt (`docs/reference/host.md` §16).
    assert_eq!(
        terminal.screen,
        format!(
            "{}\nC:\\Program Files\\Amazon\\CloudHSM>",
            activation(start)
        )
    );
}
