//! Checks that CMU prints every line of the example session in AWS's cluster activation guide.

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
