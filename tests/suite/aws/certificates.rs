//! Tests certificates and CSRs in the emulated OpenSSL and the simulated CloudHSM API.

use dojo_machine::Flavour;
use dojo_world::Preset;

use crate::support::{
    aws_shell::{CREATE_CA_AND_SIGN, INITIALIZE, Shell, both_eras},
    effort,
};

const REFERENCE: &str = include_str!("../../../docs/reference/cluster-setup.md");

#[test]
fn initialize_rejects_the_wrong_files() {
    let mut shell = Shell::empty_account().with_csr();
    shell.ok(CREATE_CA_AND_SIGN);
    shell.ok(
        "openssl x509 -in cluster.crt -outform DER -out der; openssl x509 -in cluster.crt \
         -text > text; : > empty",
    );
    shell.ok(
        "head -n 5 cluster.crt > cut; openssl x509 -req -days 1 -in cluster.csr -CA ca.crt \
         -CAkey ca.key -out short",
    );
    shell.ok(
        "openssl req -x509 -newkey rsa:1024 -nodes -subj /CN=Ours -keyout weak.key -out weak.crt; \
         sleep 2d",
    );

    for (signed, anchor, cause) in [
        ("ca.crt", "cluster.crt", "does not match"),
        ("ca.crt", "ca.crt", "does not match"),
        (
            "cluster.crt",
            "cluster.crt",
            "trust anchor provided is not valid",
        ),
        (
            "cluster.crt",
            "weak.crt",
            "trust anchor provided is not valid",
        ),
        ("cluster.crt", "ca.key", "certificate provided is not valid"),
        ("cluster.csr", "ca.crt", "certificate provided is not valid"),
        ("empty", "ca.crt", "certificate provided is not valid"),
        ("cut", "ca.crt", "certificate provided is not valid"),
        ("short", "ca.crt", "certificate provided is not valid"),
        (
            "text",
            "ca.crt",
            "at 'signedCert' failed to satisfy constraint",
        ),
    ] {
        let line = INITIALIZE
            .replace("file://ca.crt", "ANCHOR")
            .replace("cluster.crt", signed);
        let error = shell.aws_error(&line.replace("ANCHOR", &format!("file://{anchor}")));
        assert!(error.contains(cause), "{signed} {anchor}: {error}");
    }

    let (printed, status) = shell.run_with_status(&INITIALIZE.replace("cluster.crt", "der"));
    assert_eq!(status, 252, "{printed}");
    assert!(
        printed.contains("text contents could not be decoded"),
        "{printed}"
    );

    shell.ok(INITIALIZE);
}

fn subject_line(transcript: &str) -> &str {
    transcript
        .lines()
        .find(|line| line.starts_with("subject="))
        .unwrap()
}

#[test]
fn interactive_signing_session_matches_the_reference() {
    let mut shell = Shell::empty_account().with_csr();
    shell.ok("mv cluster.csr cluster-igklspoyj5v_ClusterCsr.csr");
    let (_, rest) = REFERENCE.split_once("```\n$ openssl genrsa").unwrap();
    let block = rest.split("```").next().unwrap();
    let expected = format!("$ openssl genrsa{block}");

    let prompt = shell.0.prompt();
    shell.0.screen = prompt.clone();
    for line in expected.lines() {
        if let Some(command) = line.strip_prefix("$ ") {
            shell.0.play(&[command]);
        } else if let Some((_, answer)) = line.split_once("]:") {
            shell.0.play(&[answer]);
        } else if line.contains("pass phrase") {
            shell.0.play(&["secret"]);
        }
    }

    // The reference transcript is from OpenSSL 3.0, but the lab emulates 3.2. Their output differs
    // only in the subject line, and the reference quotes the 3.2 form separately.
    let subject = subject_line(&shell.0.screen);
    assert!(REFERENCE.contains(&format!("`{subject}`")), "{subject}");
    assert_eq!(
        shell.0.screen.replace(&prompt, "$ "),
        expected.replace(subject_line(&expected), subject) + "$ "
    );
}

#[test]
fn openssl_reports_problems_with_its_input_files() {
    let mut shells = both_eras();
    for shell in &mut shells {
        shell.ok(CREATE_CA_AND_SIGN);
        shell.ok("echo None > none.csr; openssl genpkey -algorithm EC \
            -pkeyopt ec_paramgen_curve:P-256 -out other.key");
        shell.ok("openssl pkey -in ca.key -aes256 -passout pass:secret -out locked.key");
    }

    let sign = "openssl x509 -req -CAcreateserial -CA ca.crt";
    for (line, causes, expected_status) in [
        (
            format!("{sign} -CAkey ca.key -in none.csr"),
            ["Expecting: CERTIFICATE REQUEST"; 2],
            1,
        ),
        (
            format!("{sign} -CAkey other.key -in cluster.csr"),
            ["CA certificate and CA private key do not match"; 2],
            1,
        ),
        (
            format!("{sign} -CAkey locked.key -passin pass:wrong -in cluster.csr"),
            ["maybe wrong password", "bad decrypt"],
            1,
        ),
        (
            format!("{sign} -CAkey ca.key -in missing.csr"),
            ["No such file or directory"; 2],
            1,
        ),
        (
            "openssl verify cluster.crt".into(),
            [
                "error 20 at 0 depth lookup: unable",
                "error 20 at 0 depth lookup:unable",
            ],
            2,
        ),
    ] {
        for (shell, cause) in shells.iter_mut().zip(causes) {
            let (printed, status) = shell.run_with_status(&line);
            assert!(printed.contains(cause), "{line}: {printed}");
            assert_eq!(status, expected_status, "{line}: {printed}");
        }
    }
}

/// Normalizes `openssl x509 -text` output by removing hex dumps, dates, serial numbers, key IDs,
/// and the spaces around `=`.
fn layout(text: &str) -> Vec<String> {
    const VARYING_FIELDS: [&str; 4] = ["Not Before", "Not After", "Serial Number", "keyid"];

    let mut lines = Vec::new();
    for line in text.lines() {
        let is_hex_dump = line.contains(':')
            && line
                .trim()
                .bytes()
                .all(|byte| byte.is_ascii_hexdigit() || byte == b':');
        if is_hex_dump {
            continue;
        }
        let mut line = line.replace(" = ", "=");
        if let Some(start) = VARYING_FIELDS.iter().find_map(|name| line.find(name)) {
            // Drop the value, keeping only the first five characters of the field name.
            line.truncate(start + 5);
        }
        lines.push(line);
    }
    lines
}

#[test]
fn certificate_text_layout_matches_each_openssl_version() {
    let blocks = REFERENCE
        .split("```\n")
        .filter(|block| block.starts_with("Certificate:"));
    for (mut shell, block) in both_eras().into_iter().zip(blocks) {
        let subject = "/C=US/ST=WA/L=Seattle/O=Example Company/OU=sales/CN=Example Root CA";
        shell.ok(&format!(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj '{subject}' -keyout ca.key -out ca.crt"
        ));
        assert_eq!(
            layout(&shell.ok("openssl x509 -in ca.crt -noout -text")),
            layout(block)
        );
    }
}

#[test]
fn openssl_never_fails_silently_on_bad_option_values() {
    let options = "in out key keyout CA CAkey CAfile CAserial untrusted days set_serial subj \
        newkey passin inform outform extfile config addext checkend attime no-such";
    let values = "'' none . empty der ca.key ca.crt cluster.csr 0 \
        -1 99999999999999999999 é / /CN /=x /CN=a+ /C=USA rsa:1 pass:";
    let commands = [
        "req -new -x509 -key ca.key -subj /CN=A",
        "req -in cluster.csr -noout -text",
        "x509 -req -in cluster.csr -CA ca.crt -CAkey ca.key",
        "x509 -in ca.crt -noout -text",
        "verify -CAfile ca.crt",
    ];
    for mut start in both_eras() {
        start.ok(CREATE_CA_AND_SIGN);
        start.ok(": > empty; openssl x509 -in ca.crt -outform DER -out der");

        let pairs = options
            .split_whitespace()
            .flat_map(|option| values.split(' ').map(move |value| (option, value)));
        let lines = pairs.flat_map(|(option, value)| {
            commands.map(|command| format!("{command} -{option} {value}"))
        });
        let bare_commands = ["req", "x509", "verify"].map(String::from);
        let sampled_lines = lines.step_by(effort::stride(7, 3));
        for line in bare_commands.into_iter().chain(sampled_lines) {
            let mut shell = start.clone();
            let (printed, status) = shell.run_with_status(&format!("openssl {line} < /dev/null"));
            let has_notice = shell.0.notices.len() > start.0.notices.len();
            assert!(status == 0 || !printed.is_empty() || has_notice, "{line}");
        }
    }
}

#[test]
fn preset_has_a_cluster_certificate_from_its_trust_anchor() {
    let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
    let describe = "aws cloudhsmv2 describe-clusters --region us-west-2 --output text --query";
    shell.ok(&format!(
        "{describe} Clusters[0].Certificates.ClusterCertificate > cluster.crt"
    ));
    assert_eq!(
        shell.ok("openssl verify -CAfile /opt/cloudhsm/etc/customerCA.crt cluster.crt"),
        "cluster.crt: OK\n"
    );

    let created = shell.ok(&format!("{describe} Clusters[0].CreateTimestamp"));
    assert!(created.starts_with("2026-"), "{created}");
}
