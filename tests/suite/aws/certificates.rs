//! Certificates and requests: what the emulated OpenSSL makes, what the service takes, and what a real OpenSSL says.

use std::fs;

use hsm_dojo::host::{Flavour, Preset};

use crate::support::{
    aws_shell::{INITIALIZE, SIGN, Shell},
    effort,
    native::Native,
    real_programs,
};

const REFERENCE: &str = include_str!("../../../docs/reference/road-from-an-empty-account.md");

fn both_eras() -> [Shell; 2] {
    [Preset::EmptyAccount, Preset::EmptyAccount2023]
        .map(|preset| Shell::new(preset, Flavour::Linux).with_request())
}

/// Returns a real folder with these files of the lab.
fn exported(shell: &Shell, names: &str) -> Native {
    real_programs::need("openssl");
    let native = Native::new();
    names
        .split(' ')
        .for_each(|name| _ = native.put(name, shell.file(name)));
    native.put(
        "ca.cnf",
        "[req]\ndistinguished_name = name\nx509_extensions = ca\n[name]\n[ca]\nbasicConstraints = CA:TRUE\n",
    );
    native
}

fn import(shell: &mut Shell, native: &Native, names: &str) {
    names
        .split(' ')
        .for_each(|name| shell.put(name, &fs::read_to_string(native.path(name)).unwrap()));
}

/// The option of `verify` for the time of a lab, which is not that of this machine.
fn at_lab_time(shell: &Shell) -> String {
    format!(
        "-attime {}",
        shell.0.lab.world().clock.unix_micros() / 1_000_000 + 1
    )
}

#[test]
fn a_real_openssl_verifies_the_identity_of_an_hsm_and_no_wrong_piece() {
    let makers = [
        ["mrvl-rsa-LS2-AR-v1", "liquid_security_certificate"],
        ["liquid_security_certificate", "mrvl-rsa-LS2-AR-v1"],
    ];
    for (mut shell, [maker, other]) in both_eras().into_iter().zip(makers) {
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
        let native = exported(
            &shell,
            &format!(
                "hsm.crt aws.crt maker.crt cluster.csr AWS_CloudHSM_Root-G1.crt {maker}.crt {other}.crt"
            ),
        );
        for (root, card, is_right) in [
            ("AWS_CloudHSM_Root-G1", "aws", true),
            (maker, "maker", true),
            (other, "maker", false),
            (maker, "aws", false),
            ("AWS_CloudHSM_Root-G1", "hsm", false),
        ] {
            let verify =
                format!("cat {card}.crt {root}.crt > chain.crt; openssl verify -CAfile chain.crt");
            let real = native.bash(&format!("{verify} {} hsm.crt", at_lab_time(&shell)));
            assert_eq!(
                real.out == "hsm.crt: OK\n",
                is_right,
                "{root} {card}: {}",
                real.words
            );
            assert_eq!(
                shell.run(&format!("{verify} hsm.crt")) == "hsm.crt: OK\n",
                is_right,
                "{root} {card}"
            );
        }
        native.ok("openssl req -config ca.cnf -in cluster.csr -verify -noout 2>&1 | grep OK");
        let key = native.ok("openssl req -config ca.cnf -in cluster.csr -pubkey -noout");
        for line in [
            "openssl x509 -in hsm.crt -pubkey -noout",
            "openssl req -in cluster.csr -pubkey -noout",
        ] {
            assert_eq!(shell.ok(line), key);
        }
    }
}

#[test]
fn a_real_openssl_verifies_what_each_kind_of_key_has_signed() {
    for shell in both_eras() {
        for make in [
            "genrsa -aes256 -passout pass:secret -out ca.key 2048",
            "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:3072 -aes256 -pass pass:secret -out ca.key",
            "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -aes256 -pass pass:secret -out ca.key",
            "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-384 -out ca.key",
        ] {
            let mut shell = shell.clone();
            shell.ok(&format!("openssl {make}"));
            shell.ok("openssl req -new -x509 -key ca.key -passin pass:secret -subj '/C=US/O=A, B/CN=Ours' -out ca.crt");
            shell.ok("openssl x509 -req -in cluster.csr -CA ca.crt -CAkey ca.key -passin pass:secret -CAcreateserial -out cluster.crt");
            assert_eq!(
                shell.ok("openssl verify -CAfile ca.crt cluster.crt"),
                "cluster.crt: OK\n"
            );
            let native = exported(&shell, "ca.key ca.crt cluster.crt");
            native.ok(&format!(
                "openssl verify {} -check_ss_sig -CAfile ca.crt cluster.crt",
                at_lab_time(&shell)
            ));
            let key = native.ok("openssl pkey -in ca.key -passin pass:secret -pubout");
            assert_eq!(native.ok("openssl x509 -in ca.crt -noout -pubkey"), key);
            let facts = "openssl x509 -in cluster.crt -noout -serial -dates -fingerprint -sha256 | cut -d = -f 2";
            assert_eq!(shell.ok(facts), native.ok(facts), "{make}");
            shell.ok(INITIALIZE);
        }
    }
}

#[test]
fn the_service_takes_what_a_real_openssl_has_signed_for_this_key_and_nothing_else() {
    let mut shell = Shell::empty().with_request();
    let native = exported(&shell, "cluster.csr");
    native.ok("new='openssl req -config ca.cnf -nodes -subj /CN=Ours -newkey ec -pkeyopt ec_paramgen_curve:P-256'
        $new -x509 -days 9999 -keyout ca.key -out ca.crt; $new -x509 -days 9999 -keyout twin.key -out twin.crt
        $new -keyout other.key -out other.csr
        sign='openssl x509 -req -days 9999 -set_serial 1 -CA ca.crt -CAkey ca.key'
        $sign -in cluster.csr | sed 's/$/\\r/' > cluster.crt; $sign -in other.csr -out other.crt");
    import(&mut shell, &native, "ca.crt twin.crt cluster.crt other.crt");
    assert!(
        shell
            .refused(&INITIALIZE.replace("cluster.crt", "other.crt"))
            .contains("does not match")
    );
    assert!(
        shell
            .refused(&INITIALIZE.replace("ca.crt", "twin.crt"))
            .contains("was not issued by the trust anchor")
    );
    shell.ok(INITIALIZE);
    shell.wait("State", "INITIALIZED");
}

#[test]
fn wrong_files_do_not_initialize() {
    let mut shell = Shell::empty().with_request();
    shell.ok(SIGN);
    shell
        .ok("openssl x509 -in cluster.crt -outform DER -out der; openssl x509 -in cluster.crt -text > text; : > empty");
    shell.ok(
        "head -n 5 cluster.crt > cut; openssl x509 -req -days 1 -in cluster.csr -CA ca.crt -CAkey ca.key -out short",
    );
    shell.ok("openssl req -x509 -newkey rsa:1024 -nodes -subj /CN=Ours -keyout weak.key -out weak.crt; sleep 2d");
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
        let said = shell.refused(&line.replace("ANCHOR", &format!("file://{anchor}")));
        assert!(said.contains(cause), "{signed} {anchor}: {said}");
    }
    let (printed, status) = shell.answer(&INITIALIZE.replace("cluster.crt", "der"));
    assert!(
        status == 252 && printed.contains("text contents could not be decoded"),
        "{printed}"
    );
    shell.ok(INITIALIZE);
}

#[test]
fn the_dialogue_is_that_of_the_reference() {
    let mut shell = Shell::empty().with_request();
    shell.ok("mv cluster.csr cluster-igklspoyj5v_ClusterCsr.csr");
    let block = REFERENCE
        .split_once("```\n$ openssl genrsa")
        .unwrap()
        .1
        .split("```")
        .next()
        .unwrap();
    let (expected, prompt) = (format!("$ openssl genrsa{block}"), shell.0.prompt());
    shell.0.screen = prompt.clone();
    for line in expected.lines() {
        match (line.strip_prefix("$ "), line.split_once("]:")) {
            (Some(command), _) => shell.0.play(&[command]),
            (_, Some((_, answer))) => shell.0.play(&[answer]),
            _ if line.contains("pass phrase") => shell.0.play(&["secret"]),
            _ => {}
        }
    }
    // The block is of version 3.0. The reference has the one line in which 3.2 differs, too.
    let subject = shell
        .0
        .screen
        .lines()
        .find(|line| line.starts_with("subject="))
        .unwrap();
    assert!(REFERENCE.contains(&format!("`{subject}`")), "{subject}");
    let older = expected
        .lines()
        .find(|line| line.starts_with("subject="))
        .unwrap();
    assert_eq!(
        shell.0.screen.replace(&prompt, "$ "),
        expected.replace(older, subject) + "$ "
    );
}

#[test]
fn openssl_names_what_is_wrong_with_its_files() {
    let [mut today, mut old] = both_eras();
    for shell in [&mut today, &mut old] {
        shell.ok(SIGN);
        shell.ok("echo None > none.csr; openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out other.key");
        shell.ok("openssl pkey -in ca.key -aes256 -passout pass:secret -out locked.key");
    }
    let sign = "openssl x509 -req -CAcreateserial -CA ca.crt";
    for (line, causes, status) in [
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
        for (shell, cause) in [&mut today, &mut old].into_iter().zip(causes) {
            let answer = shell.answer(&line);
            assert!(
                answer.0.contains(cause) && answer.1 == status,
                "{line}: {answer:?}"
            );
        }
    }
}

#[test]
fn the_text_of_a_certificate_has_the_form_of_its_version() {
    let form = |text: &str| {
        let is_bytes = |line: &&str| {
            line.trim()
                .bytes()
                .all(|byte| byte.is_ascii_hexdigit() || byte == b':')
                && line.contains(':')
        };
        let lines = text
            .lines()
            .filter(|line| !is_bytes(line))
            .map(|line| line.replace(" = ", "="));
        let cut = |line: String| match ["Not Before", "Not After", "Serial Number", "keyid"]
            .iter()
            .find_map(|name| line.find(name))
        {
            Some(at) => line[..at + 5].to_owned(),
            None => line,
        };
        lines.map(cut).collect::<Vec<_>>()
    };
    let blocks = REFERENCE
        .split("```\n")
        .filter(|block| block.starts_with("Certificate:"));
    for (mut shell, block) in both_eras().into_iter().zip(blocks) {
        let subject = "/C=US/ST=WA/L=Seattle/O=Example Company/OU=sales/CN=Example Root CA";
        shell.ok(&format!(
            "openssl req -x509 -newkey rsa:2048 -nodes -subj '{subject}' -keyout ca.key -out ca.crt"
        ));
        assert_eq!(
            form(&shell.ok("openssl x509 -in ca.crt -noout -text")),
            form(block)
        );
    }
}

#[test]
fn every_option_stands_any_value() {
    let options = "in out key keyout CA CAkey CAfile CAserial untrusted days set_serial subj newkey passin inform outform \
        extfile config addext checkend attime no-such";
    let values = "'' none . empty der ca.key ca.crt cluster.csr 0 -1 99999999999999999999 é / /CN /=x /CN=a+ /C=USA rsa:1 pass:";
    let commands = [
        "req -new -x509 -key ca.key -subj /CN=A",
        "req -in cluster.csr -noout -text",
        "x509 -req -in cluster.csr -CA ca.crt -CAkey ca.key",
        "x509 -in ca.crt -noout -text",
        "verify -CAfile ca.crt",
    ];
    for mut start in both_eras() {
        start.ok(SIGN);
        start.ok(": > empty; openssl x509 -in ca.crt -outform DER -out der");
        let pairs = options
            .split_whitespace()
            .flat_map(|option| values.split(' ').map(move |value| (option, value)));
        let lines = pairs.flat_map(|(option, value)| {
            commands.map(|command| format!("{command} -{option} {value}"))
        });
        for line in ["req", "x509", "verify"]
            .map(String::from)
            .into_iter()
            .chain(lines.step_by(effort::stride(7, 3)))
        {
            let mut shell = start.clone();
            let (printed, status) = shell.answer(&format!("openssl {line} < /dev/null"));
            assert!(
                status == 0 || !printed.is_empty() || shell.0.notices.len() > start.0.notices.len(),
                "{line}"
            );
        }
    }
}
