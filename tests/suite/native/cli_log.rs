//! Tests CloudHSM CLI's own log, both standalone and on an emulated machine.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{assert_contains, aws_shell::Shell, native::NativeEnv};

const LIST: &str = "/opt/cloudhsm/bin/cloudhsm-cli user list";
const CONFIGURE: &str = "sudo /opt/cloudhsm/bin/configure-cli";

#[test]
fn standalone_tool_writes_a_real_log_without_passwords() {
    let log = NativeEnv::installed("--preset active-cluster").bash_ok(
        "configure-cli --log-level debug --log-rotation never --log-file $PWD/cli.log
         CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 cloudhsm-cli key list >/dev/null
         cat cli.log",
    );
    assert_contains(&log, "HSM 10.0.2.10:2223 is connecting");
    assert!(!log.contains("password1"));
}

#[test]
fn emulated_log_stays_small() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    shell.ok(&format!("{CONFIGURE} --log-rotation hourly"));
    for _ in 0..3 {
        shell.ok(&format!(
            "sleep 3600; for i in 1 2 3 4 5 6 7 8; do {LIST}; done"
        ));
    }
    assert_eq!(shell.ok("ls /opt/cloudhsm/run | wc -l").trim(), "2");
    let log = shell.ok("cat /opt/cloudhsm/run/cloudhsm-cli.log.2026-*");
    assert_contains(&log, "Older lines were removed");
    assert!(log.len() < 8_500);
}

#[test]
fn log_follows_its_settings() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    shell.ok(&format!(
        "{CONFIGURE} -a 10.0.1.99 --log-level error --log-file /tmp/a"
    ));
    shell.run(LIST);
    let log = shell.ok("cat /tmp/a.*");
    assert_contains(&log, "Couldn't connect to 10.0.1.99");
    assert!(!log.contains("INFO"));
    shell.ok(&format!("{CONFIGURE} --log-file /root/a"));
    shell.run(LIST);
    assert_contains(&shell.0.notices.concat(), "can't write its log");
    shell.ok(&format!("{CONFIGURE} --log-type term"));
    assert_contains(&shell.run(LIST), "Couldn't connect to 10.0.1.99");
}
