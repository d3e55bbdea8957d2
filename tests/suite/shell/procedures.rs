//! Shell commands from published CloudHSM procedures, which must either work or get a notice.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::aws_shell::Shell;

fn is_reported(preset: Preset, flavour: Flavour, line: &str) -> bool {
    let mut shell = Shell::new(preset, flavour);
    if flavour == Flavour::Windows {
        shell.run("powershell");
    }
    shell.run(line);
    !shell.0.lab.world().unsupported.is_empty()
}

#[test]
fn a_package_url_that_is_not_simulated_gets_a_notice() {
    let base = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient";
    for (preset, file) in [
        (
            Preset::ThreeHsms,
            "EL7/cloudhsm-pkcs11-latest.el7.x86_64.rpm",
        ),
        (
            Preset::ActiveCluster,
            "Amzn2023/cloudhsm-jce-latest.amzn2023.x86_64.rpm",
        ),
    ] {
        assert!(is_reported(
            preset,
            Flavour::Linux,
            &format!("sudo yum install -y {base}/{file}")
        ));
        assert!(!is_reported(
            preset,
            Flavour::Linux,
            "sudo yum install -y missing.rpm"
        ));
    }
}

#[test]
fn aws_cmdlets_get_a_notice() {
    for (line, expected) in [("Get-HSM2Cluster", true), ("Get-Cluster2", false)] {
        assert_eq!(
            is_reported(Preset::EmptyAccount, Flavour::Windows, line),
            expected,
            "{line}"
        );
    }
}

#[test]
fn tr_converts_base64_to_base64url() {
    assert_eq!(
        Shell::empty_account().ok("echo a+b/c | tr +/ -_"),
        "a-b_c\n"
    );
}
