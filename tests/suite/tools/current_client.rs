//! Rules and output of the 2026 CloudHSM CLI that scripts depend on.

use dojo_base::saved;
use dojo_cluster::secret::{Salt, Secret, stand_in};
use dojo_world::Preset;
use serde_json::json;

use crate::support::{assert_contains, aws_shell::Shell};

fn admin() -> Shell {
    Shell::cli(Preset::ActiveCluster, "admin")
}

#[test]
fn user_list_always_has_the_quorum_field() {
    assert_eq!(admin().data("user list")["users"][0]["quorum"], json!([]));
}

#[test]
fn a_rejected_character_is_named() {
    for (command, expected) in [
        ("create --username a-b --password Kiyomizu7", "Hyphens"),
        ("create --username ab --password Kiyo:mizu7", "colon"),
        (
            "change-password --username alice --password Kiyo:mizu7",
            "colon",
        ),
    ] {
        let mut shell = admin();
        shell.error(&format!("user {command} --role crypto-user"));
        assert_contains(&shell.0.notices.concat(), expected);
    }
}

#[test]
fn a_replayed_password_remembers_its_colon() {
    let mut salt = Salt::from_seed(1);
    salt.accepts_stand_ins = true;
    for password in ["Kiyo:mizu7", "Kiyo:mizu\u{2014}7", "Kiyomizu7"] {
        let replayed = Secret::new(&salt, &stand_in(&salt, password));
        assert_eq!(
            saved::write(&replayed),
            saved::write(&Secret::new(&salt, password))
        );
    }
}

#[test]
fn hsm_info_reports_the_mode() {
    for (mut shell, expected) in [(admin(), "2 [FIPS"), (Shell::non_fips(), "0 [non-FIPS")] {
        assert_contains(&shell.run("cluster hsm-info"), expected);
    }
}

#[test]
fn an_admin_has_one_active_token_per_service() {
    let mut shell = admin();
    shell.data("user create --username deputy --role admin --password password1");
    shell.data("logout");
    shell.data("login --username deputy --role admin --password password1");
    shell.register_quorum_key("deputy");
    shell.switch_user("admin");
    shell.register_quorum_key("admin");
    shell.data("quorum token-sign set-quorum-value --service user --value 2");
    let generate = "quorum token-sign generate --service user --token t";
    shell.data(generate);
    assert_contains(&shell.error(generate), "active token");
    shell.data("quorum token-sign delete --scope user");
    shell.data(generate);
}

#[test]
fn a_file_that_only_root_can_read_is_not_reported_as_missing() {
    let mut shell = admin();
    shell.run("quit");
    let file = "/opt/cloudhsm/etc/customerCA.crt";
    let list = "/opt/cloudhsm/bin/cloudhsm-cli user list";
    shell.ok(&format!("sudo chmod 600 {file}"));
    assert_contains(&shell.run(list), "Permission denied");
    shell.ok(&format!("sudo rm {file}"));
    assert_contains(&shell.run(list), "No such file");
}

#[test]
fn only_the_non_fips_preset_allows_ed25519() {
    let generate =
        "key generate-asymmetric-pair ec --curve ed25519 --public-label a --private-label b";
    Shell::cli(Preset::ActiveCluster, "alice").error(generate);
    let mut shell = Shell::cli(Preset::NonFipsCluster, "alice");
    shell.data(generate);
    shell.run("quit");
    for (kind, list) in [("clusters", "Clusters"), ("backups", "Backups")] {
        let line = format!("aws cloudhsmv2 describe-{kind} --output text --query {list}[].Mode");
        assert_eq!(shell.ok(&line), "NON_FIPS\n");
    }
}

#[test]
fn only_the_halves_of_a_pair_share_an_id_without_a_warning() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    for is_duplicate in [false, true] {
        shell.data(
            "key generate-asymmetric-pair ec --curve secp256r1 --public-label a --private-label b \
             --public-attributes id=0x01 --private-attributes id=0x01",
        );
        assert_eq!(shell.0.notices.concat().contains("same ID"), is_duplicate);
    }
}
