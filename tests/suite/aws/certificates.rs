//! Checks that the emulated OpenSSL, the simulated CloudHSM API, and a real OpenSSL accept each
//! other's certificates and CSRs.

use std::fs;

use hsm_dojo::host::{Flavour, Preset};

use crate::support::{
    aws_shell::{CREATE_CA_AND_SIGN, INITIALIZE, Shell},
    effort,
    native::NativeEnv,
    real_programs,
};

const REFERENCE: &str = include_str!("../../../docs/reference/cluster-setup.md");

/// Returns two shells, one with 2026 software versions and one with 2023 versions. Each has a new
/// cluster's CSR in `cluster.csr`.
fn both_eras() -> [Shell; 2] {
    [Preset::EmptyAccount, Preset::EmptyAccount2023]
        .map(|preset| Shell::new(preset, Flavour::Linux).with_csr())
}

/// Copies files from the lab to a real directory and adds a CA configuration file. `names` is a
/// space-separated list.
fn export(shell: &Shell, names: &str) -> NativeEnv {
    real_programs::require("openssl");
    let native = NativeEnv::new();
    for name in names.split(' ') {
        native.write_file(name, shell.read_file(name));
    }
    native.write_file(
        "ca.cnf",
        "[req]\ndistinguished_name = name\nx509_extensions = ca\n[name]\n[ca]\n\
         basicConstraints = CA:TRUE\n",
    );
    native
}

/// Copies files from a real directory into the lab. `names` is a space-separated list.
fn import(shell: &mut Shell, native: &NativeEnv, names: &str) {
    for name in names.split(' ') {
        shell.write_file(name, &fs::read_to_string(native.path(name)).unwrap());
    }
}

/// Returns the option that makes `openssl verify` use the lab's clock instead of the real one.
fn at_lab_time(shell: &Shell) -> String {
    format!(
        "-attime {}",
        shell.0.lab.world().clock.unix_micros() / 1_000_000 + 1
    )
}

#[test]
fn hsm_identity_verifies_only_with_the_correct_chain() {
    let manufacturer_roots = [
        ["mrvl-rsa-LS2-AR-v1", "liquid_security_certificate"],
        ["liquid_security_certificate", "mrvl-rsa-LS2-AR-v1"],
    ];
    for (mut shell, [right_root, wrong_root]) in both_eras().into_iter().zip(manufacturer_roots) {
        for (member, name) in [
            ("Hsm", "hsm"),
            ("AwsHardware", "aws"),
            ("ManufacturerHardware", "maker"),
        ] {
            let query = format!("Clusters[].Certificates.{member}Certificate");
            shell.ok(&format!(
                "aws cloudhsmv2 describe-clusters --output text --query {query} > {name}.crt"
            ));
        }
        shell.ok("for zip in roots/*.zip; do unzip $zip; done");
        let native = export(
            &shell,
            &format!(
                "hsm.crt aws.crt maker.crt cluster.csr AWS_CloudHSM_Root-G1.crt {right_root}.crt \
                 {wrong_root}.crt"
            ),
        );

        for (root, card, is_valid) in [
            ("AWS_CloudHSM_Root-G1", "aws", true),
            (right_root, "maker", true),
            (wrong_root, "maker", false),
            (right_root, "aws", false),
            ("AWS_CloudHSM_Root-G1", "hsm", false),
        ] {
            let verify =
                format!("cat {card}.crt {root}.crt > chain.crt; openssl verify -CAfile chain.crt");
            let real = native.bash(&format!("{verify} {} hsm.crt", at_lab_time(&shell)));
            assert_eq!(
                real.stdout == "hsm.crt: OK\n",
                is_valid,
                "{root} {card}: {}",
                real.stderr
            );
            assert_eq!(
                shell.run(&format!("{verify} hsm.crt")) == "hsm.crt: OK\n",
                is_valid,
                "{root} {card}"
            );
        }

        native.bash_ok("openssl req -config ca.cnf -in cluster.csr -verify -noout 2>&1 | grep OK");
        let key = native.bash_ok("openssl req -config ca.cnf -in cluster.csr -pubkey -noout");
        for line in [
            "openssl x509 -in hsm.crt -pubkey -noout",
            "openssl req -in cluster.csr -pubkey -noout",
        ] {
            assert_eq!(shell.ok(line), key);
        }
    }
}

#[test]
fn real_openssl_verifies_certificates_from_every_ca_key_type() {
    for shell in both_eras() {
        for generate_key in [
            "genrsa -aes256 -passout pass:secret -out ca.key 2048",
            "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:3072 -aes256 -pass pass:secret \
             -out ca.key",
            "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass pass:secret \
             -out ca.key",
            "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out ca.key",
        ] {
            let mut shell = shell.clone();
            shell.ok(&format!("openssl {generate_key}"));
            shell.ok("openssl req -new -x509 -key ca.key -passin pass:secret \
                -subj '/C=US/O=A, B/CN=Ours' -out ca.crt");
            shell.ok(
                "openssl x509 -req -in cluster.csr -CA ca.crt -CAkey ca.key -passin pass:secret \
                 -CAcreateserial -out cluster.crt",
            );
            assert_eq!(
                shell.ok("openssl verify -CAfile ca.crt cluster.crt"),
                "cluster.crt: OK\n"
            );

            let native = export(&shell, "ca.key ca.crt cluster.crt");
            native.bash_ok(&format!(
                "openssl verify {} -check_ss_sig -CAfile ca.crt cluster.crt",
                at_lab_time(&shell)
            ));
            let key = native.bash_ok("openssl pkey -in ca.key -passin pass:secret -pubout");
            assert_eq!(
                native.bash_ok("openssl x509 -in ca.crt -noout -pubkey"),
                key
            );
            let print_fields = "openssl x509 -in cluster.crt -noout -serial -dates -fingerprint \
                -sha256 | cut -d = -f 2";
            assert_eq!(
                shell.ok(print_fields),
                native.bash_ok(print_fields),
                "{generate_key}"
            );

            shell.ok(INITIALIZE);
        }
    }
}

#[test]
fn initialize_accepts_a_real_certificate_only_with_the_right_key_and_issuer() {
    let mut shell = Shell::empty_account().with_csr();
    let native = export(&shell, "cluster.csr");
    native.bash_ok(
        "new='openssl req -config ca.cnf -nodes -subj /CN=Ours -newkey ec \
            -pkeyopt ec_paramgen_curve:P-256'
        $new -x509 -days 9999 -keyout ca.key -out ca.crt; \
            $new -x509 -days 9999 -keyout twin.key -out twin.crt
        $new -keyout other.key -out other.csr
        sign='openssl x509 -req -days 9999 -set_serial 1 -CA ca.crt -CAkey ca.key'
        $sign -in cluster.csr | sed 's/$/\\r/' > cluster.crt; $sign -in other.csr -out other.crt",
    );
    import(&mut shell, &native, "ca.crt twin.crt cluster.crt other.crt");

    let error = shell.aws_error(&INITIALIZE.replace("cluster.crt", "other.crt"));
    assert!(error.contains("does not match"), "{error}");
    let error = shell.aws_error(&INITIALIZE.replace("ca.crt", "twin.crt"));
    assert!(
        error.contains("was not issued by the trust anchor"),
        "{error}"
    );

    shell.ok(INITIALIZE);
    shell.wait_for("State", "INITIALIZED");
}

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
