//! Tests strict mode, which exits as soon as a command uses a feature that isn't simulated.

use std::process::Command;

use super::helpers::{
    EXIT_NOT_SIMULATED, UNSIMULATED_COMMAND, UNSIMULATED_NOTICE, assert_status,
    three_hsm_installation,
};
use crate::support::native::run;

#[test]
fn strict_mode_exits_at_the_first_unsimulated_feature() {
    let native = three_hsm_installation();
    let lines: &str = &format!("nonsense\nuser list extra\n{UNSIMULATED_COMMAND}\nuser list\n");
    let tool = || native.dojo(&["cli", "--state", "world", "interactive"]);
    let in_shell = format!("/opt/cloudhsm/bin/cloudhsm-cli interactive\n{lines}");
    let strict = |mut command: Command| {
        command.env("HSM_DOJO_STRICT", "1");
        command
    };

    for (command, input, message) in [
        (
            native.dojo(&["cli", "--state", "world", "--strict", "interactive"]),
            lines,
            UNSIMULATED_NOTICE,
        ),
        (strict(tool()), lines, UNSIMULATED_NOTICE),
        (
            native.dojo(&["--strict", "--state", "world"]),
            &in_shell,
            UNSIMULATED_NOTICE,
        ),
        (
            strict(native.dojo(&["--preset", "single"])),
            "nosuch\nopenssl crl\nls\n",
            "doesn't simulate openssl crl",
        ),
        (
            strict(native.dojo(&[])),
            "trap ls DEBUG\nls\n",
            "doesn't simulate the DEBUG trap in Bash",
        ),
        (
            strict(native.dojo(&[])),
            "ls -s\nls\n",
            "doesn't simulate ls -s",
        ),
        (
            strict(native.dojo(&[])),
            "ssh x\nls\n",
            "ssh is only available on your local computer",
        ),
        (
            strict(native.dojo(&["--host", "windows"])),
            "tree\ndir\n",
            "doesn't simulate the tree command",
        ),
        (
            native.dojo(&["configure", "--strict", "--ssl"]),
            "",
            "configure --ssl",
        ),
        (
            strict(native.dojo(&["--lesson", "users"])),
            ":connect\nopenssl crl\n:steps\n",
            "doesn't simulate openssl",
        ),
    ] {
        let result = run(command, input);
        assert_eq!(
            result.status,
            Some(EXIT_NOT_SIMULATED),
            "{message}: {} {}",
            result.stdout,
            result.stderr
        );
        let last_line = result.stderr.lines().last().unwrap();
        assert!(last_line.contains(message), "{message}: {}", result.stderr);
        assert!(
            !result.stdout.contains("\"users\""),
            "{message}: {}",
            result.stderr
        );
    }
    assert!(
        native.world().cluster.current().clients().is_empty(),
        "every client should have disconnected"
    );

    let mut lenient = tool();
    lenient.env("HSM_DOJO_STRICT", "0");
    assert_status(&run(lenient, lines), 0);

    let ordinary_errors = run(
        strict(native.cmu_with_state_file()),
        "nonsense\nloginHSM CO admin wrong-one\nlistUsers\nquit\n",
    );
    assert_eq!(
        ordinary_errors.status,
        Some(0),
        "errors that the real tool also reports shouldn't stop a strict run: {}",
        ordinary_errors.stderr
    );
}
