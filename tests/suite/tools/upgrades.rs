//! Tests upgrading and downgrading CloudHSM CLI with `dnf`.

use dojo_world::Preset;

use crate::support::{Terminal, assert_contains, assert_not_contains};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";

fn run(terminal: &mut Terminal, line: &str) -> String {
    terminal.screen.clear();
    terminal.play(&[line]);
    terminal.screen.clone()
}

fn with_both_packages() -> Terminal {
    let mut terminal = Terminal::sandbox(Preset::ActiveCluster);
    let directory = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023";
    for (file, version) in [("old", "5.15.0"), ("new", "5.18.1")] {
        let package = format!("cloudhsm-cli-{version}-1.amzn2023.x86_64.rpm");
        terminal.play(&[format!("wget -O {file}.rpm {directory}/{package}")]);
    }
    terminal
}

#[test]
fn each_command_changes_the_version_only_in_its_own_direction() {
    let mut terminal = with_both_packages();
    terminal.play(&["cat new.rpm new.rpm > damaged.rpm"]);
    for (command, message, version) in [
        ("upgrade old.rpm", "cannot update it", "5.18.1"),
        ("downgrade old.rpm", "Downgraded:", "5.15.0"),
        ("downgrade new.rpm", "cannot downgrade it", "5.15.0"),
        ("downgrade new.rpm; echo status=$?", "status=0", "5.15.0"),
        ("upgrade damaged.rpm", "Can not load", "5.15.0"),
        ("upgrade new.rpm", "Upgraded:", "5.18.1"),
        ("install new.rpm", "already installed", "5.18.1"),
        ("install old.rpm", "Downgraded:", "5.15.0"),
    ] {
        assert_contains(
            &run(&mut terminal, &format!("sudo dnf -y {command}")),
            message,
        );
        terminal.save_and_reload();
        assert_contains(&run(&mut terminal, &format!("{CLI} --version")), version);
        let packages = run(&mut terminal, "rpm -qa");
        assert_contains(&packages, version);
        assert_eq!(packages.matches("cloudhsm-cli").count(), 1);
    }
}

#[test]
fn the_old_release_allows_weak_hashes_and_lacks_newer_algorithms() {
    let mut terminal = with_both_packages();
    let generate = format!(
        "{CLI} key generate-asymmetric-pair ec --public-label p --private-label k \
         --private-attributes sign=true --curve"
    );
    terminal.play(&[
        "export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1",
        &format!("{generate} secp384r1"),
    ]);
    let sign = format!(
        "{CLI} crypto sign ecdsa --key-filter attr.label=k --hash-function sha256 --data YWJj"
    );
    assert_contains(&run(&mut terminal, &sign), "Invalid mechanism");

    terminal.play(&["sudo dnf -y downgrade old.rpm"]);
    assert_contains(&run(&mut terminal, &sign), "\"signature\"");
    assert_not_contains(
        &run(&mut terminal, &format!("{generate} ed25519")),
        "error_code",
    );
    assert!(!terminal.lab.world().unsupported.is_empty());
}
