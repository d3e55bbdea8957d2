//! Tests the `etc` directory that `hsm-dojo install` creates. Scripts, the HSM tools, and the
//! emulated shell all use the same files there.

use std::fs;

use dojo_cluster::cloudhsm_cli::Config;

use super::helpers::{EXIT_NOT_SIMULATED, assert_status};
use crate::support::{
    assert_contains, assert_occurrences,
    native::{CMU_CONFIG_PATH, NativeEnv, run_failing},
};

const ACTIVATE: &str = "cloudhsm-cli cluster activate --password Kiyomizu7";
const EXPORT_ADMIN_LOGIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";
const CREATE_ALICE: &str =
    "cloudhsm-cli user create --username alice --role crypto-user --password Kiyomizu8";

#[test]
fn etc_is_next_to_bin_or_inside_any_other_target() {
    let native = NativeEnv::installed("");
    let files = "client.crt client.key cloudhsm-cli.cfg cloudhsm_client.cfg \
                 cloudhsm_mgmt_util.cfg customerCA.crt\n";
    assert_eq!(native.bash_ok("cd etc; echo *"), files);
    assert_eq!(
        native.bash_ok("hsm-dojo install tools --state w.json; cd tools/etc; echo *"),
        files
    );
}

#[test]
fn emulated_shell_shares_the_real_files() {
    let native = NativeEnv::installed("--preset three-hsms");
    let shell =
        |lines: &str| native.bash_ok(&format!("hsm-dojo --state w.json <<'END'\n{lines}\nEND"));

    native.bash_ok("echo from-outside >etc/other.crt; echo secret >etc/own.key");
    let output =
        shell("cat /opt/cloudhsm/etc/other.crt; sudo /opt/cloudhsm/bin/configure-cli -a 10.7.7.7");
    assert_contains(&output, "from-outside");
    native.bash_ok("grep 10.7.7.7 etc/cloudhsm-cli.cfg; if grep secret w.json; then false; fi");

    shell(
        "sudo rm /opt/cloudhsm/etc/other.crt\n\
         sudo /opt/cloudhsm/bin/configure-cli -a 10.8.8.8\n:undo",
    );
    native.bash_ok(
        "test ! -e etc/other.crt; test -e etc/own.key; grep 10.7.7.7 etc/cloudhsm-cli.cfg",
    );
}

#[test]
fn never_overwrites_files_that_install_did_not_create() {
    let native = NativeEnv::new();
    fs::create_dir(native.path("etc")).unwrap();
    let text = Config::new(
        "/opt/cloudhsm/etc/customerCA.crt",
        "real.log",
        &["192.0.2.7"],
    )
    .to_json();
    let config_path = native.write_file("etc/cloudhsm-cli.cfg", &text);

    let installed = native.bash("hsm-dojo init w.json; hsm-dojo install bin --state w.json");
    assert_contains(&installed.stderr, "never overwrite them: cloudhsm-cli.cfg.");

    for setup in [
        "true",
        "hsm-dojo install bin --state w.json",
        "hsm-dojo init w.json --force",
    ] {
        let stderr = run_failing(&native, &format!("{setup} && configure-cli -a 10.0.1.12"));
        assert_contains(
            &stderr,
            "etc/cloudhsm-cli.cfg: can't overwrite this file because 'hsm-dojo install' didn't \
             create it",
        );
        assert_eq!(fs::read_to_string(&config_path).unwrap(), text);
    }

    run_failing(
        &native,
        "echo real >etc/late.crt; hsm-dojo --state w.json <<<'sudo rm /opt/cloudhsm/etc/late.crt'",
    );
    native.bash_ok(
        "echo real >etc/client.key; hsm-dojo init w.json --force; grep real etc/client.key; \
         grep real etc/late.crt",
    );

    native.bash_ok(
        "rm etc/cloudhsm-cli.cfg; hsm-dojo install bin --state w.json; configure-cli -a 10.0.1.12",
    );
    native.bash_ok(ACTIVATE);
}

#[test]
fn copied_installation_is_independent() {
    let native = NativeEnv::new();
    native.bash_ok(
        "mkdir a; hsm-dojo init a/w.json --preset single; \
               hsm-dojo install a/bin --state a/w.json; cp -R a b",
    );
    native.bash_ok(&format!(
        "{EXPORT_ADMIN_LOGIN}; b/bin/{CREATE_ALICE}; \
         hsm-dojo configure-cli --state b/w.json -a 10.7.7.7"
    ));
    native.bash_ok("hsm-dojo check a/w.json 'not user alice' cli-configured");
    native.bash_ok(
        "hsm-dojo check b/w.json 'user alice' 'not cli-configured'; \
         grep 10.7.7.7 b/etc/cloudhsm-cli.cfg",
    );

    // A copy of just the state file must not share the original's `etc` directory.
    native
        .bash_ok("cp a/w.json a/copy.json; hsm-dojo configure-cli --state a/copy.json -a 10.7.7.7");
    native.bash_ok("a/bin/cloudhsm-cli user list");
}

#[test]
fn skipped_setup_steps_produce_the_real_errors() {
    for options in ["--preset new-client", "--preset activation --unconfigured"] {
        let native = NativeEnv::installed(options);
        assert_eq!(
            run_failing(&native, ACTIVATE),
            "Config key hostname has invalid value %%HSM_IP_ADDRESS%%\n"
        );
        assert_status(
            &native.bash(&format!("cloudhsm_mgmt_util {CMU_CONFIG_PATH}")),
            1,
        );

        let stderr = run_failing(
            &native,
            &format!("configure-cli -a 10.0.1.12 && {ACTIVATE}"),
        );
        assert!(
            stderr.starts_with("Could not read configuration-referenced file hsm_ca_file"),
            "{stderr}"
        );
        assert_contains(&stderr, "'hsm-dojo certificate' to print that certificate");

        native.bash_ok(&format!(
            "hsm-dojo certificate w.json >etc/customerCA.crt; {ACTIVATE}"
        ));
        native.bash_ok("hsm-dojo check w.json 'state ACTIVE'");
    }
}

#[test]
fn new_world_updates_only_unmodified_files() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo install bin --state w.json; echo mine >etc/cloudhsm_client.cfg");
    let output = native.bash_ok(&format!(
        "HSM_DOJO_PRESET=quorum cloudhsm_mgmt_util {CMU_CONFIG_PATH} <<<quit"
    ));
    assert_contains(&output, "E2E enabled on server 1(10.0.1.4)");

    assert_eq!(
        native.bash_ok("hsm-dojo install bin --state w.json; cat etc/cloudhsm_client.cfg"),
        "mine\n"
    );

    native
        .bash_ok("hsm-dojo init w.json --force --preset new-client; test ! -e etc/customerCA.crt");
    native
        .bash_ok("grep hostname etc/cloudhsm_client.cfg; grep HSM_IP_ADDRESS etc/cloudhsm-cli.cfg");
}

#[test]
fn reports_unsupported_config_encoding() {
    let native = NativeEnv::installed("");
    for (name, command) in [
        ("cloudhsm-cli.cfg", "cloudhsm-cli user list".to_owned()),
        (
            "cloudhsm_mgmt_util.cfg",
            format!("cloudhsm_mgmt_util {CMU_CONFIG_PATH}"),
        ),
    ] {
        let text = fs::read_to_string(native.path("etc").join(name)).unwrap();
        let with_bom = format!("\u{feff}{text}");
        let utf_16 = |text: &str, bytes: fn(u16) -> [u8; 2]| {
            text.encode_utf16().flat_map(bytes).collect::<Vec<_>>()
        };

        for (bytes, cause) in [
            (
                with_bom.clone().into_bytes(),
                "begins with a byte-order mark",
            ),
            (utf_16(&with_bom, u16::to_le_bytes), "is in UTF-16"),
            (utf_16(&with_bom, u16::to_be_bytes), "is in UTF-16"),
            (utf_16(&text, u16::to_le_bytes), "is in UTF-16"),
        ] {
            native.write_file(&format!("etc/{name}"), bytes);
            let stderr = run_failing(&native, &command);
            assert_contains(&stderr, &format!("{name} {cause}."));
            assert_occurrences(&stderr, "hsm-dojo:", 1);
        }

        native.write_file(&format!("etc/{name}"), text.replace('\n', "\r\n"));
        native.bash_ok(&command);
    }
}

#[test]
fn each_new_client_needs_the_certificate_installed_again() {
    let native = NativeEnv::new();
    native.bash_ok("hsm-dojo install bin --state w.json");
    for _ in 0..2 {
        native.bash_ok(
            "hsm-dojo init w.json --preset new-client --force; test ! -e etc/customerCA.crt",
        );
        native.bash_ok(&format!(
            "hsm-dojo certificate w.json >etc/customerCA.crt; configure-cli -a 10.0.1.12; \
             {ACTIVATE}"
        ));
    }
}

#[test]
fn reports_invalid_config_without_overwriting_it() {
    let native = NativeEnv::installed("");
    let text = fs::read_to_string(native.path("etc/cloudhsm-cli.cfg")).unwrap();
    for (broken, cause) in [
        (format!("\u{feff}{text}"), "byte-order mark"),
        ("{ broken".to_owned(), "isn't a valid configuration"),
    ] {
        let file = native.write_file("etc/cloudhsm-cli.cfg", &broken);
        assert!(
            run_failing(&native, "configure-cli -a 10.0.1.12").contains(cause),
            "{cause}"
        );
        assert_eq!(fs::read_to_string(file).unwrap(), broken);
    }

    for (original, replacement) in [
        ("hsm1", "hsm2m.medium"),
        ("2223", "2224"),
        ("true", "false"),
    ] {
        native.write_file("etc/cloudhsm-cli.cfg", text.replace(original, replacement));
        assert!(
            run_failing(&native, ACTIVATE).contains("has an enabled server on port 2223"),
            "{replacement}"
        );
    }

    native.bash_ok(&format!(
        "rm etc/cloudhsm-cli.cfg; configure-cli -a 10.0.1.12; {ACTIVATE}"
    ));
}

#[test]
fn older_installation_without_etc_works_and_can_be_upgraded() {
    let native = NativeEnv::installed("--preset single");
    let old_settings = concat!(
        r#"{"program":"hsm-dojo","kind":"installation","format":1,"#,
        r#""settings":{"state":"../w.json","seed":1,"strict":true}}"#
    );
    native.write_file("bin/hsm-dojo.json", old_settings);
    native.bash_ok("rm -r etc; configure-cli -a 10.0.2.9; cloudhsm-cli user list; test ! -e etc");
    let result = native.bash("cloudhsm-cli quorum token-sign set-timeout --generated 5");
    assert_status(&result, EXIT_NOT_SIMULATED);

    native.bash_ok("hsm-dojo install bin --state w.json; grep 10.0.2.9 etc/cloudhsm-cli.cfg");
}
