//! Tests creating an intermediate CA with the emulated OpenSSL, and building a cluster with it.

use dojo_base::{
    bytes::Bytes,
    crypto::x509::{Kind, Task, TaskOutput},
};
use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_test_support::review_check;

use crate::support::aws_shell::{CA_CONFIG, INITIALIZE, Shell, both_eras, create_chain_and_sign};

const VERIFY: &str = "openssl verify -purpose sslserver -CAfile ca.crt cluster.crt";
const NEW_ROOT: &str = "openssl req -new -x509 -key root.key -out root.crt";
const ISSUE: &str = "openssl x509 -req -in issuing.csr -CA root.crt -CAkey root.key";

fn with_chain() -> Shell {
    let mut shell = Shell::empty_account().with_csr();
    shell.write_file("ca.conf", CA_CONFIG);
    shell.ok(&create_chain_and_sign("ca", "ca"));
    shell
}

#[track_caller]
fn assert_notice(shell: &mut Shell, line: &str, expected: &str) {
    shell.0.notices.clear();
    assert_ne!(shell.run_with_status(line).1, 0, "{line}");
    let notices = format!("{:?}", shell.0.notices);
    assert!(notices.contains(expected), "{line}: {notices}");
}

#[test]
fn chain_verifies_in_both_versions_with_windows_line_endings() {
    for mut shell in both_eras() {
        shell.write_file("ca.conf", &CA_CONFIG.replace('\n', "\r\n"));
        shell.ok(&create_chain_and_sign("ca", "last_ca"));
        assert_eq!(shell.ok(VERIFY), "cluster.crt: OK\n");
    }
}

#[test]
fn cluster_activates_with_the_chain_as_its_trust_anchor() {
    let mut shell = with_chain();
    shell.ok(INITIALIZE);
    shell.wait_for("State", "INITIALIZED");
    for line in [
        "sudo dnf install -y https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023/\
         cloudhsm-cli-latest.amzn2023.x86_64.rpm",
        "aws ec2 authorize-security-group-ingress --group-id {group} --protocol tcp \
         --port 2223-2225 --source-group sg-1a7d3e58",
        "sudo cp ca.crt /opt/cloudhsm/etc/chainCA.crt",
        "sudo /opt/cloudhsm/bin/configure-cli -a {address} \
         --hsm-ca-cert /opt/cloudhsm/etc/chainCA.crt",
        "/opt/cloudhsm/bin/cloudhsm-cli cluster activate --password Kiyomizu7",
    ] {
        shell.ok(line);
    }
    shell.wait_for("State", "ACTIVE");
}

#[test]
fn configuration_file_replaces_the_prompts_and_default_extensions() {
    let mut shell = with_chain();
    let create = format!("{NEW_ROOT} -config ca.conf");
    shell.0.play(&[create.as_str(), "Ours", "US"]);
    assert!(shell.0.screen.contains("Name []:Ours\nCountry []:US\n"));
    let text = shell.ok("openssl x509 -in root.crt -noout -text");
    assert!(text.contains("Subject: CN=Ours, C=US"), "{text}");
    assert!(!text.contains("CA:TRUE"), "{text}");

    for (line, message, expected) in [
        (format!("yes USA | {create}"), "string too long", 1),
        (format!("{create} -batch"), "No objects specified", 1),
        (
            format!("{create} -extensions x"),
            "x509 extension section x",
            1,
        ),
        (format!("{NEW_ROOT} -config x"), "Can't open \"x\"", 1),
        (
            format!("{ISSUE} -extfile ca.conf -extensions x"),
            "checking extension section x",
            1,
        ),
        (format!("{ISSUE} -extensions ca"), "Warning: ignoring", 0),
    ] {
        let (printed, status) = shell.run_with_status(&line);
        assert!(printed.contains(message), "{line}: {printed}");
        assert_eq!(status, expected, "{line}");
    }
}

#[test]
fn other_syntax_settings_extensions_and_purposes_get_a_notice() {
    let mut shell = with_chain();
    for (extra, notice) in [
        (".include = other.conf", "syntax on line"),
        ("name = $other", "syntax on line"),
        ("name = \"quoted\"", "syntax on line"),
        ("[unclosed", "syntax on line"),
        ("[req]\nprompt = no", "setting prompt"),
        ("[default]\ndefault_md = sha1", "setting default_md"),
        ("[names]\nC_default = US", "setting C_default"),
        ("[ca]\nextendedKeyUsage = serverAuth", "extendedKeyUsage"),
    ] {
        shell.write_file("other.conf", &format!("{CA_CONFIG}{extra}\n"));
        let line = format!("{NEW_ROOT} -subj /CN=A -config other.conf -extensions ca");
        assert_notice(&mut shell, &line, notice);
    }
    for (line, notice) in [
        (
            "openssl verify -purpose sslclient ca.crt",
            "-purpose sslclient",
        ),
        ("openssl req -new -extensions v3_ca", "without -x509"),
        ("openssl req -new -config ca.conf", "-keyout"),
        ("openssl x509 -in ca.crt -extfile ca.conf", "without -req"),
    ] {
        assert_notice(&mut shell, line, notice);
    }
}

#[test]
fn chains_with_the_wrong_extensions_are_rejected() {
    let mut shell = with_chain();
    for (root, issuing, error) in [
        ("last_ca", "ca", "error 25 at 2"),
        ("ca", "leaf", "error 26 at 1"),
        ("ca", "crl_only", "error 32 at 1"),
        ("ca", "usage_only", "error 79 at 1"),
        ("leaf", "ca", "error 79 at 2"),
    ] {
        shell.ok(&create_chain_and_sign(root, issuing));
        let (printed, status) = shell.run_with_status(VERIFY);
        assert!(printed.contains(error), "{printed}");
        assert_eq!(status, 2);
        assert!(shell.aws_error(INITIALIZE).contains("trust anchor"));
    }
}

#[test]
fn initialize_needs_a_complete_ordered_chain_within_the_limits() {
    let mut shell = with_chain();
    shell.ok("yes | head -n 8000 > padding");
    for (files, notice) in [
        ("root.crt issuing.crt", "must start with"),
        ("issuing.crt", "lead to a root"),
        (
            "issuing.crt root.crt root.crt root.crt",
            "other certificates",
        ),
        ("issuing.crt root.crt root.crt root.crt root.crt", "up to 4"),
        ("issuing.crt root.crt padding", "16 KB"),
    ] {
        shell.ok(&format!("cat {files} > ca.crt"));
        assert_notice(&mut shell, INITIALIZE, notice);
    }
    shell.ok(&create_chain_and_sign("ca", "ca").replace("=Issuing", "=Root"));
    assert_notice(&mut shell, INITIALIZE, "different name");
}

#[test]
fn review_checks_each_ca_before_and_after_initialization() {
    for (name, shorten, key, other_key) in [
        (
            "Root",
            format!("{NEW_ROOT} -subj /CN=Root"),
            "root.key",
            "issuing.key",
        ),
        (
            "Issuing",
            format!("{ISSUE} -extfile ca.conf -extensions ca -out issuing.crt"),
            "issuing.key",
            "root.key",
        ),
    ] {
        let mut shell = with_chain();
        shell.ok(&format!("{shorten} && rm {other_key}"));
        for line in ["rm ca.crt", "cat issuing.crt root.crt > ca.crt", INITIALIZE] {
            shell.ok(line);
            let world = shell.0.lab.world();
            let lifetime = review_check(ReviewCheck::CaLifetime, world);
            assert_eq!(lifetime.status, ReviewStatus::MustFix, "{name} {line}");
            assert!(lifetime.title.contains(name), "{name} {line}");
            assert!(review_check(ReviewCheck::CaKey, world).risk.contains(key));
            let [ca, ..] = dojo_view::trust_chain(world, world.cluster.current());
            assert!(ca.status.contains("30 days"), "{name} {line}");
        }
    }
}

#[test]
fn saved_check_without_a_purpose_keeps_its_format() {
    let read = Task::Read {
        file: Bytes(with_chain().read_file("root.crt")),
        kind: Kind::Certificate,
        is_pem: true,
    };
    let root = TaskOutput::certificates(&dojo_jobs::run(&read.into_job())).remove(0);
    let saved = serde_json::json!({
        "check": { "certificate": root, "trusted": [], "untrusted": [], "now": 1 },
    });
    let task: Task = serde_json::from_value(saved.clone()).unwrap();
    assert_eq!(serde_json::to_value(task).unwrap(), saved);
}
