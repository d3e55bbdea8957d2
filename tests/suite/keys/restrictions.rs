//! Tests for `derive` attribute restrictions, mechanisms that FIPS mode no longer allows, and the
//! warning about key reference files.

use dojo_base::clock::LabTime;
use dojo_lab::Input;
use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::{keys::common::set_attribute, support::aws_shell::Shell};

const POLICY: &str = "This operation violates the current configured/FIPS policies";
const NEW_YEAR_2024: u64 = 1_704_067_200;
const WRAP: &str =
    "key wrap rsa-pkcs --payload-filter attr.label=payload --wrapping-filter attr.label=public";
const UNWRAP: &str =
    "key unwrap rsa-pkcs --filter attr.label=private --key-type-class aes --label unwrapped";

fn generate_wrapping_keys(shell: &mut Shell) {
    shell.data("key generate-symmetric aes --label payload --key-length-bytes 32");
    shell.data(
        "key generate-asymmetric-pair rsa --modulus-size-bits 2048 --public-exponent 65537 \
         --public-label public --private-label private --public-attributes wrap=true \
         --private-attributes unwrap=true",
    );
}

fn wait_until(shell: &mut Shell, unix_seconds: u64) {
    shell
        .0
        .apply(Input::WaitUntil(LabTime::from_unix_seconds(unix_seconds)));
}

#[test]
fn fips_mode_rejects_rsa_pkcs_wrapping() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    generate_wrapping_keys(&mut shell);
    for line in [WRAP, &format!("{UNWRAP} --data AAAA")] {
        shell.0.notices.clear();
        assert_eq!(shell.error(line), POLICY);
        assert!(
            shell.0.notices[0].contains("Use rsa-oaep or rsa-aes"),
            "{:?}",
            shell.0.notices
        );
    }
    shell.data(&WRAP.replace(
        "rsa-pkcs",
        "rsa-oaep --hash-function sha256 --mgf mgf1-sha256",
    ));
}

#[test]
fn rsa_pkcs_wrapping_works_outside_fips_mode() {
    let mut shell = Shell::non_fips();
    generate_wrapping_keys(&mut shell);
    shell.data(&format!("{WRAP} --path wrapped"));
    shell.data(&format!("{UNWRAP} --data-path wrapped"));
}

#[test]
fn rsa_pkcs_wrapping_is_rejected_from_2024() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    generate_wrapping_keys(&mut shell);
    wait_until(&mut shell, NEW_YEAR_2024 - 60);
    shell.data(&format!("{WRAP} --path wrapped"));
    shell.data(&format!("{UNWRAP} --data-path wrapped"));

    wait_until(&mut shell, NEW_YEAR_2024);
    assert_eq!(shell.error(WRAP), POLICY);
    assert_eq!(
        shell.error(&format!("{UNWRAP} --data-path wrapped")),
        POLICY
    );
}

#[test]
fn triple_des_key_generation_is_rejected_from_2024() {
    let mut shell = Shell::kmu("alice");
    let generate = "genSymKey -t 21 -s 24 -l legacy";
    assert!(shell.run(generate).contains("Symmetric Key Created"));

    wait_until(&mut shell, NEW_YEAR_2024);
    let before = shell.keys();
    let printed = shell.run(generate);
    assert!(printed.contains(POLICY), "{printed}");
    assert_eq!(shell.keys(), before);
    assert!(shell.0.notices.last().unwrap().contains("Triple DES"));
}

#[test]
fn public_key_cannot_derive() {
    let mut shell = Shell::cli(Preset::ActiveCluster, "alice");
    let generate = "key generate-asymmetric-pair ec --curve secp256r1 --public-label public \
        --private-label private";
    shell.error(&format!("{generate} --public-attributes derive=true"));
    shell.data(&format!(
        "{generate} --public-attributes derive=false --private-attributes derive=true"
    ));
    shell.error(&set_attribute("public", "derive", "true"));
    shell.data(&set_attribute("public", "derive", "false"));
    shell.data("key generate-file --encoding pem --path public.pem --filter attr.label=public");
    shell.error(
        "key import pem --path public.pem --label copy --key-type-class ec-public \
         --attributes derive=true",
    );

    let mut cmu = Shell::new(Preset::Keys, Flavour::Linux);
    cmu.start_cmu("alice");
    let before = cmu.keys();
    let public = before[0]
        .iter()
        .find(|key| key.label == "statements-public")
        .unwrap()
        .handle;
    cmu.run(&format!("setAttribute {public} 268 1"));
    assert!(cmu.run("y").contains("failed"));
    assert_eq!(cmu.keys(), before);
}

#[test]
fn hsm1_allows_derive_on_every_key_type_except_rsa() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.data(
        "key generate-asymmetric-pair ec --curve secp256r1 --public-label public \
         --private-label private",
    );
    for label in ["private", "card-data"] {
        shell.data(&set_attribute(label, "derive", "true"));
        assert_eq!(shell.describe_key(label)["attributes"]["derive"], true);
    }
    shell.error(&set_attribute("statements", "derive", "true"));
}

#[test]
fn key_reference_file_comes_with_a_warning() {
    let mut shell = Shell::cli(Preset::Keys, "alice");
    shell.data(
        "key generate-file --encoding pem --path public.pem --filter attr.label=statements-public",
    );
    assert_eq!(shell.0.notices, [""; 0]);
    for encoding in ["reference-pem", "cloudhsm-reference-pem"] {
        shell.data(&format!(
            "key generate-file --encoding {encoding} --path key.pem --filter attr.label=statements"
        ));
        let notices = std::mem::take(&mut shell.0.notices);
        assert_eq!(notices.len(), 1);
        assert!(
            notices[0].starts_with("This file contains a reference to the key in the HSM"),
            "{notices:?}"
        );
    }
}
