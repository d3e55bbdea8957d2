//! The client folder of an installation: real files that scripts, the tools and the emulated shell share.

use std::fs;

use dojo_cluster::cloudhsm_cli::Config;

use crate::support::{
    native::{CONFIG, Native},
    real_programs,
};

const ACTIVATE: &str = "cloudhsm-cli cluster activate --password Kiyomizu7";
const ADMIN: &str = "export CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345";
const CREATE: &str =
    "cloudhsm-cli user create --username alice --role crypto-user --password Kiyomizu8";

/// Runs lines that must end with status 1, and returns what they say on standard error.
#[track_caller]
fn refused(native: &Native, lines: &str) -> String {
    let run = native.bash(lines);
    assert_eq!(run.status, Some(1), "{lines}: {}{}", run.out, run.words);
    run.words
}

#[test]
fn the_folder_is_beside_bin_and_inside_any_other() {
    let native = Native::installed("");
    let files = "client.crt client.key cloudhsm-cli.cfg cloudhsm_client.cfg cloudhsm_mgmt_util.cfg customerCA.crt\n";
    assert_eq!(native.ok("cd etc; echo *"), files);
    assert_eq!(
        native.ok("hsm-dojo install tools --state w.json; cd tools/etc; echo *"),
        files
    );
}

#[test]
fn the_next_line_reads_what_configure_writes_and_the_tools_obey_its_edits() {
    real_programs::need("jq");
    let native = Native::installed("--preset three-hsms");
    let listed =
        native.ok("configure-cli -a 10.0.3.11; jq -r '.clusters[0].cluster.servers[].hostname' etc/cloudhsm-cli.cfg");
    assert_eq!(listed, "10.0.3.11\n");
    let edit = "sed s/10.0.3.11/10.9.9.9/ etc/cloudhsm-cli.cfg >new; mv new etc/cloudhsm-cli.cfg";
    assert!(
        refused(&native, &format!("{edit}; cloudhsm-cli user list"))
            .starts_with("Failed to initialize hsm1")
    );
    native.ok("configure -a 10.0.1.12; grep 10.0.1.12 etc/cloudhsm_client.cfg");
    native.ok("jq '.servers[0].name = \"mine\"' etc/cloudhsm_mgmt_util.cfg >new; mv new etc/cloudhsm_mgmt_util.cfg");
    for path in [CONFIG, "etc/cloudhsm_mgmt_util.cfg"] {
        assert!(
            native
                .ok(&format!("cloudhsm_mgmt_util {path} <<<quit"))
                .contains("E2E enabled on server 0(mine)")
        );
    }
    // What a script has added stays.
    native.ok("jq '.clusters[0].type = \"hsm2m\" | .mine = 7' etc/cloudhsm-cli.cfg >new; mv new etc/cloudhsm-cli.cfg");
    native.ok("configure-cli -a 10.0.2.9; cloudhsm-cli user list");
    assert_eq!(
        native.ok("jq -c '[.clusters[0].type, .mine]' etc/cloudhsm-cli.cfg"),
        "[\"hsm2m\",7]\n"
    );
    assert!(
        refused(&native, "rm etc/customerCA.crt; cloudhsm-cli user list")
            .contains("No such file or directory")
    );
}

#[test]
fn the_emulated_shell_has_the_same_files() {
    let native = Native::installed("--preset three-hsms");
    let shell = |lines: &str| native.ok(&format!("hsm-dojo --state w.json <<'END'\n{lines}\nEND"));
    native.ok("echo from-outside >etc/other.crt; echo secret >etc/own.key");
    let seen =
        shell("cat /opt/cloudhsm/etc/other.crt; sudo /opt/cloudhsm/bin/configure-cli -a 10.7.7.7");
    assert!(seen.contains("from-outside"), "{seen}");
    native.ok("grep 10.7.7.7 etc/cloudhsm-cli.cfg; if grep secret w.json; then false; fi");
    shell(
        "sudo rm /opt/cloudhsm/etc/other.crt\nsudo /opt/cloudhsm/bin/configure-cli -a 10.8.8.8\n:undo",
    );
    native.ok("test ! -e etc/other.crt; test -e etc/own.key; grep 10.7.7.7 etc/cloudhsm-cli.cfg");
}

#[test]
fn nothing_is_replaced_that_install_did_not_make() {
    let native = Native::new();
    fs::create_dir(native.path("etc")).unwrap();
    let text = Config::new(
        "/opt/cloudhsm/etc/customerCA.crt",
        "real.log",
        &["192.0.2.7"],
    )
    .text();
    let real = native.put("etc/cloudhsm-cli.cfg", &text);
    let installed = native.bash("hsm-dojo init w.json; hsm-dojo install bin --state w.json");
    assert!(
        installed
            .words
            .contains("never overwrite them: cloudhsm-cli.cfg."),
        "{}",
        installed.words
    );
    for before in [
        "true",
        "hsm-dojo install bin --state w.json",
        "hsm-dojo init w.json --force",
    ] {
        let said = refused(&native, &format!("{before} && configure-cli -a 10.0.1.12"));
        assert!(
            said.contains(
                "etc/cloudhsm-cli.cfg: can't overwrite this file because 'hsm-dojo install' didn't \
            create it"
            ),
            "{said}"
        );
        assert_eq!(fs::read_to_string(&real).unwrap(), text);
    }
    refused(
        &native,
        "echo real >etc/late.crt; hsm-dojo --state w.json <<<'sudo rm /opt/cloudhsm/etc/late.crt'",
    );
    native.ok(
        "echo real >etc/client.key; hsm-dojo init w.json --force; grep real etc/client.key; grep real etc/late.crt",
    );
    native.ok(
        "rm etc/cloudhsm-cli.cfg; hsm-dojo install bin --state w.json; configure-cli -a 10.0.1.12",
    );
    native.ok(ACTIVATE);
}

#[test]
fn a_copy_of_a_folder_is_a_lab_of_its_own() {
    let native = Native::new();
    native.ok("mkdir a; hsm-dojo init a/w.json --preset single; hsm-dojo install a/bin --state a/w.json; cp -R a b");
    native.ok(&format!(
        "{ADMIN}; b/bin/{CREATE}; hsm-dojo configure-cli --state b/w.json -a 10.7.7.7"
    ));
    native.ok("hsm-dojo check a/w.json 'not user alice' cli-configured");
    native.ok("hsm-dojo check b/w.json 'user alice' 'not cli-configured'; grep 10.7.7.7 b/etc/cloudhsm-cli.cfg");
    // A copy of the state file alone has no folder.
    native.ok("cp a/w.json a/copy.json; hsm-dojo configure-cli --state a/copy.json -a 10.7.7.7");
    native.ok("a/bin/cloudhsm-cli user list");
}

#[test]
fn forgotten_steps_get_the_real_errors() {
    for options in ["--preset new-client", "--preset activation --unconfigured"] {
        let native = Native::installed(options);
        assert_eq!(
            refused(&native, ACTIVATE),
            "Config key hostname has invalid value %%HSM_IP_ADDRESS%%\n"
        );
        assert_eq!(
            native.bash(&format!("cloudhsm_mgmt_util {CONFIG}")).status,
            Some(1)
        );
        let missing = refused(
            &native,
            &format!("configure-cli -a 10.0.1.12 && {ACTIVATE}"),
        );
        assert!(
            missing.starts_with("Could not read configuration-referenced file hsm_ca_file"),
            "{missing}"
        );
        assert!(
            missing.contains("'hsm-dojo certificate' to print that certificate"),
            "{missing}"
        );
        native.ok(&format!(
            "hsm-dojo certificate w.json >etc/customerCA.crt; {ACTIVATE}"
        ));
        native.ok("hsm-dojo check w.json 'state ACTIVE'");
    }
}

#[test]
fn a_new_world_gets_the_files_that_no_script_has_changed() {
    let native = Native::new();
    native.ok("hsm-dojo install bin --state w.json; echo mine >etc/cloudhsm_client.cfg");
    let started = native.ok(&format!(
        "HSM_DOJO_PRESET=quorum cloudhsm_mgmt_util {CONFIG} <<<quit"
    ));
    assert!(
        started.contains("E2E enabled on server 1(10.0.1.4)"),
        "{started}"
    );
    assert_eq!(
        native.ok("hsm-dojo install bin --state w.json; cat etc/cloudhsm_client.cfg"),
        "mine\n"
    );
    native.ok("hsm-dojo init w.json --force --preset new-client; test ! -e etc/customerCA.crt");
    native.ok("grep hostname etc/cloudhsm_client.cfg; grep HSM_IP_ADDRESS etc/cloudhsm-cli.cfg");
}

#[test]
fn the_encoding_of_a_configuration_is_named_as_the_cause() {
    let native = Native::installed("");
    for (name, start) in [
        ("cloudhsm-cli.cfg", "cloudhsm-cli user list".to_owned()),
        (
            "cloudhsm_mgmt_util.cfg",
            format!("cloudhsm_mgmt_util {CONFIG}"),
        ),
    ] {
        let text = fs::read_to_string(native.path("etc").join(name)).unwrap();
        let marked = format!("\u{feff}{text}");
        let utf_16 = |text: &str, bytes: fn(u16) -> [u8; 2]| {
            text.encode_utf16().flat_map(bytes).collect::<Vec<_>>()
        };
        for (bytes, cause) in [
            (marked.clone().into_bytes(), "begins with a byte-order mark"),
            (utf_16(&marked, u16::to_le_bytes), "is in UTF-16"),
            (utf_16(&marked, u16::to_be_bytes), "is in UTF-16"),
            (utf_16(&text, u16::to_le_bytes), "is in UTF-16"),
        ] {
            native.put(&format!("etc/{name}"), bytes);
            let said = refused(&native, &start);
            assert!(
                said.contains(&format!("{name} {cause}."))
                    && said.matches("hsm-dojo:").count() == 1,
                "{said}"
            );
        }
        native.put(&format!("etc/{name}"), text.replace('\n', "\r\n"));
        native.ok(&start);
    }
}

#[test]
fn each_new_client_needs_the_certificate_of_its_script_and_keeps_it() {
    let native = Native::new();
    native.ok("hsm-dojo install bin --state w.json");
    for _ in 0..2 {
        native.ok("hsm-dojo init w.json --preset new-client --force; test ! -e etc/customerCA.crt");
        native.ok(&format!("hsm-dojo certificate w.json >etc/customerCA.crt; configure-cli -a 10.0.1.12; {ACTIVATE}"));
    }
}

#[test]
fn a_broken_edit_is_named_and_not_replaced() {
    let native = Native::installed("");
    let text = fs::read_to_string(native.path("etc/cloudhsm-cli.cfg")).unwrap();
    for (broken, cause) in [
        (format!("\u{feff}{text}"), "byte-order mark"),
        ("{ broken".to_owned(), "isn't a valid configuration"),
    ] {
        let file = native.put("etc/cloudhsm-cli.cfg", &broken);
        assert!(
            refused(&native, "configure-cli -a 10.0.1.12").contains(cause),
            "{cause}"
        );
        assert_eq!(fs::read_to_string(file).unwrap(), broken);
    }
    for (right, wrong) in [
        ("hsm1", "hsm2m.medium"),
        ("2223", "2224"),
        ("true", "false"),
    ] {
        native.put("etc/cloudhsm-cli.cfg", text.replace(right, wrong));
        assert!(
            refused(&native, ACTIVATE).contains("has an enabled server on port 2223"),
            "{wrong}"
        );
    }
    native.ok(&format!(
        "rm etc/cloudhsm-cli.cfg; configure-cli -a 10.0.1.12; {ACTIVATE}"
    ));
}

#[test]
fn an_installation_from_before_client_folders_works_and_can_get_one() {
    let native = Native::installed("--preset single");
    let released = r#"{"program":"hsm-dojo","kind":"installation","format":1,"settings":{"state":"../w.json","seed":1,"strict":true}}"#;
    native.put("bin/hsm-dojo.json", released);
    native.ok("rm -r etc; configure-cli -a 10.0.2.9; cloudhsm-cli user list; test ! -e etc");
    assert_eq!(
        native
            .bash("cloudhsm-cli quorum token-sign set-timeout --generated 5")
            .status,
        Some(69)
    );
    native.ok("hsm-dojo install bin --state w.json; grep 10.0.2.9 etc/cloudhsm-cli.cfg");
}
