//! Runs `scripts/system-packages` on mock systems that have nothing installed.

use std::fs;

use crate::support::{
    assert_contains, assert_not_contains,
    native::{NativeEnv, RunOutput, assert_status},
    root,
};

const DEBIAN: &str = "ID=debian\n";
const UBUNTU: &str = "ID=ubuntu\nID_LIKE=debian\n";
const ROOT: u32 = 0;
const USER: u32 = 1000;

/// A mock `apt-get` that logs its arguments and creates a program for each package.
const APT_GET: &str = r#"
    echo "$*" >>apt.log
    for package; do
        case $package in -*) ;; *) ln -sf id "mock/$package" ;; esac
    done
"#;

/// Returns the script's output and the log of its calls to `apt-get`.
fn check(kernel: &str, os_release: &str, user_id: u32, needs: &str) -> (RunOutput, String) {
    let native = NativeEnv::new();
    native.write_file("os-release", os_release);
    native.write_file("apt-get", format!("#!/bin/sh{APT_GET}"));
    native.write_file("uname", format!("#!/bin/sh\necho {kernel}"));
    native.write_file("id", format!("#!/bin/sh\necho {user_id}"));
    native.bash_ok("mkdir mock; install apt-get uname id mock; ln -s $(type -P bash grep ln) mock");

    let output = native.bash(&format!(
        "PATH=$PWD/mock OS_RELEASE=os-release '{}/scripts/system-packages' {needs}",
        root().display()
    ));
    let log = fs::read_to_string(native.path("apt.log")).unwrap_or_default();
    (output, log)
}

#[test]
fn one_command_installs_everything_that_is_missing() {
    let apt = "sudo apt-get install jq python3 python3-pip npm expect";
    for (kernel, os_release, user_id, command) in [
        ("Linux", DEBIAN, USER, apt),
        ("Linux", UBUNTU, USER, apt),
        ("Linux", "ID=fedora\n", ROOT, apt),
        ("Darwin", "", USER, "brew install jq python node expect"),
    ] {
        let (output, log) = check(kernel, os_release, user_id, "jq pexpect zig audits expect");
        assert_status(&output, 1);
        assert_contains(&output.stderr, "missing: jq, Python, pip, npm, expect\n");
        assert_contains(&output.stderr, &format!("\n    {command}\n"));
        assert_eq!(log, "");
    }
}

#[test]
fn root_installs_all_packages_at_once_on_debian_and_ubuntu() {
    for os_release in [DEBIAN, UBUNTU] {
        let (output, log) = check("Linux", os_release, ROOT, "jq expect");
        assert_status(&output, 0);
        assert_eq!(
            log,
            "update -qq\ninstall -y -qq --no-install-recommends jq expect\n"
        );
    }
}

#[test]
fn ubuntu_gets_download_links_instead_of_snaps() {
    let (output, log) = check("Linux", UBUNTU, ROOT, "browser headless-shell firefox jq");
    assert_status(&output, 1);
    assert!(log.ends_with("--no-install-recommends jq\n"), "{log}");
    assert_contains(&output.stderr, "missing: Chromium, ChromeDriver, Firefox\n");
    assert_contains(&output.stderr, "Firefox only as a snap. Get it from https:");
    assert_not_contains(&output.stderr, "sudo");
}

#[test]
fn an_unknown_name_is_rejected_before_anything_is_installed() {
    let (output, log) = check("Linux", DEBIAN, ROOT, "jq expcet");
    assert_status(&output, 1);
    assert_contains(&output.stderr, "unknown dependency 'expcet'");
    assert_eq!(log, "");
}
