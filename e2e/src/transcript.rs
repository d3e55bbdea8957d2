//! The expected CMU output for cluster activation.
//!
//! It's based on the cluster activation transcript in AWS's documentation, which omits some of
//! CMU's output. Tests therefore make two checks: the terminal must contain the documented lines in
//! order, and it must exactly match a full transcript that includes the omitted output.

/// The transcript from AWS's cluster activation guide, copied verbatim from the first command on.
const DOCUMENTED: &str = "\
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
aws-cloudhsm>quit";

/// CMU's startup output for a cluster with one HSM.
pub const STARTUP_BANNER: &str = "\
Connecting to the server(s), it may take time
depending on the server(s) load, please wait...

Connecting to server 'server1': hostname '10.0.1.12', port 2225...
Connected to server 'server1': hostname '10.0.1.12', port 2225.
E2E enabled on server 0(server1)";

/// A line missing from AWS's transcript. CMU prints it after the password change.
const OMITTED_LINE: &str = "changePswd success on server 0(server1)";

pub const EXIT_MESSAGE: &str = "\ndisconnecting from servers, please wait...";

pub fn documented_transcript(password: &str) -> String {
    DOCUMENTED.replace("<NewPassword>", password)
}

/// Returns everything that the simulator prints, from CMU's first prompt until it exits.
pub fn full_transcript(password: &str) -> String {
    let preceding_line = "Changing password for admin(PRECO) on 1 nodes";
    let session = documented_transcript(password)
        .replace(preceding_line, &format!("{preceding_line}\n{OMITTED_LINE}"));
    format!("{session}\n{EXIT_MESSAGE}")
}

/// Checks that `screen` contains the lines of `documented` in order, and describes the first
/// mismatch if it doesn't.
///
/// Only [`OMITTED_LINE`] may appear between those lines. Anything may come before or after them.
pub fn appears_in_order(documented: &str, screen: &str) -> Result<(), String> {
    let mut expected_lines = documented.lines().peekable();
    let first = expected_lines.peek().copied().unwrap_or_default();
    for line in screen.lines().skip_while(|line| *line != first) {
        let Some(&expected) = expected_lines.peek() else {
            return Ok(());
        };
        if line == expected {
            expected_lines.next();
        } else if line != OMITTED_LINE {
            return Err(format!("expected {expected:?}, found {line:?}"));
        }
    }

    match expected_lines.next() {
        Some(line) => Err(format!("{line:?} is missing")),
        None => Ok(()),
    }
}

/// Asserts that two strings are equal. Unlike `assert_eq!`, it reports the first line that differs,
/// so a mismatch is easy to find in long output.
#[track_caller]
pub fn assert_same_lines(actual: &str, expected: &str) {
    if actual == expected {
        return;
    }

    let index = actual
        .lines()
        .zip(expected.lines())
        .take_while(|(left, right)| left == right)
        .count();
    let actual_line = actual.lines().nth(index);
    let expected_line = expected.lines().nth(index);
    panic!(
        "line {}: expected {expected_line:?}, found {actual_line:?}. Full output:\n{actual}",
        index + 1
    );
}

#[test]
fn matcher_allows_only_the_omitted_line() {
    let documented = documented_transcript("Kiyomizu7");
    let screen = format!(
        "$ start\n{STARTUP_BANNER}\n{}\n$ ",
        full_transcript("Kiyomizu7")
    );
    assert_eq!(appears_in_order(&documented, &screen), Ok(()));

    for (from, to) in [
        (
            "Users on server 0(server1):",
            "Users on server 0(server1): ",
        ),
        (OMITTED_LINE, "changePswd success on server 1(server1)"),
        ("Number of users found:2\n\n", "Number of users found:2\n"),
        ("aws-cloudhsm>quit", ""),
        ("CO              admin", "CO             admin"),
        ("Kiyomizu7", "kiyomizu7"),
    ] {
        assert!(
            appears_in_order(&documented, &screen.replace(from, to)).is_err(),
            "{from:?}"
        );
    }
}
