//! Tests signing through the OpenSSL provider and engine. The diagnosis tests cover their errors.

use dojo_lesson::{ReviewCheck, ReviewStatus};
use dojo_machine::Flavour;
use dojo_test_support::review_check;
use dojo_world::{Preset, keys};

use crate::support::{Terminal, assert_contains, aws_shell::Shell};

const CLI: &str = "/opt/cloudhsm/bin/cloudhsm-cli";
const PROVIDER: &str = "-provider cloudhsm -provider default -sha256";
const ENGINE: &str = "-engine cloudhsm";
const PACKAGES: &str = "https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023";

/// Returns a shell that has both modules, and `alice`'s key `web` with its reference file.
fn shell() -> Shell {
    let mut shell = Shell(Terminal::before("get-a-certificate", "request"));
    shell.ok(&format!(
        "wget -q {PACKAGES}/cloudhsm-dyn-latest.amzn2023.x86_64.rpm && \
         sudo yum install -y ./cloudhsm-dyn-*.rpm && \
         sudo /opt/cloudhsm/bin/configure-dyn -a 10.0.1.10"
    ));
    shell
}

fn sign(shell: &mut Shell, prefix: &str, module: &str) -> (String, i32) {
    shell.run_with_status(&format!(
        "{prefix} openssl dgst {module} -sign web.key -out sig ca.crt"
    ))
}

#[test]
fn both_tests_print_what_aws_shows() {
    let mut shell = shell();
    assert_eq!(
        shell.ok("openssl engine -t cloudhsm"),
        "(cloudhsm) CloudHSM OpenSSL Engine\n     [ available ]\n"
    );
    assert_contains(
        &shell.ok("openssl list -providers -provider cloudhsm"),
        "  cloudhsm\n    name: AWS CloudHSM OpenSSL Provider\n    version: 5.18.1\n",
    );
    assert_contains(
        &shell.run("CLOUDHSM_PIN= openssl engine -t cloudhsm"),
        "[ unavailable ]",
    );
}

#[test]
fn longer_published_tests_run() {
    let mut shell = shell();
    assert_eq!(
        shell.ok("openssl engine -t -c cloudhsm"),
        "(cloudhsm) CloudHSM OpenSSL Engine\n [RSA, EC]\n     [ available ]\n"
    );
    let path = "-provider-path /opt/cloudhsm/lib";
    assert_eq!(
        shell.ok(&format!(
            "openssl list -providers {path} -provider cloudhsm"
        )),
        shell.ok("openssl list -providers -provider cloudhsm")
    );
    assert_eq!(sign(&mut shell, "", &format!("{path}/ {PROVIDER}")).1, 0);
}

#[test]
fn key_that_needs_no_digest_gets_a_notice_instead_of_an_error() {
    let mut shell = Shell::new(Preset::NonFipsCluster, Flavour::Linux);
    shell.ok(&format!(
        "sudo yum install -y {PACKAGES}/cloudhsm-openssl-provider-latest.amzn2023.x86_64.rpm && \
         sudo /opt/cloudhsm/bin/configure-openssl-provider -a 10.0.1.10 && \
         export CLOUDHSM_ROLE=crypto-user CLOUDHSM_PIN=alice:password1 && \
         {CLI} key generate-asymmetric-pair ec --curve ed25519 --public-label a --private-label b \
         --private-attributes sign=true && \
         {CLI} key generate-file --encoding cloudhsm-reference-pem --path b.key --filter attr.label=b"
    ));
    let request = "openssl req -provider cloudhsm -new -subj /CN=x -key b.key";
    assert_eq!(shell.run_with_status(request), (String::new(), 127));
    assert_contains(&shell.0.notices.concat(), "doesn't simulate");
}

#[test]
fn each_wrong_pin_counts_once_toward_a_lockout() {
    let mut shell = shell();
    let failures = |shell: &Shell| -> u32 {
        let users = shell
            .0
            .cluster()
            .nodes()
            .iter()
            .flat_map(|it| it.hsm().users());
        users.map(|user| user.login_failures()).sum()
    };
    for (count, module) in (1..).zip([PROVIDER, ENGINE]) {
        assert_eq!(
            sign(&mut shell, "CLOUDHSM_PIN=alice:wrong-one", module).1,
            1
        );
        assert_eq!(failures(&shell), count);
    }
}

#[test]
fn only_the_engine_accepts_the_old_pin_variable() {
    let mut shell = shell();
    shell.ok("unset CLOUDHSM_PIN; export n3fips_password=alice:password1");
    assert_eq!(
        sign(&mut shell, "", ENGINE),
        ("Engine \"cloudhsm\" set.\n".to_owned(), 0)
    );
    assert_eq!(sign(&mut shell, "", PROVIDER).1, 1);
}

#[test]
fn shared_user_can_sign() {
    let mut shell = shell();
    assert_eq!(
        sign(&mut shell, "CLOUDHSM_PIN=bob:password1", PROVIDER).1,
        1
    );
    shell.ok(&format!(
        "{CLI} key share --filter attr.label=web --username bob --role crypto-user"
    ));
    assert_eq!(
        sign(&mut shell, "CLOUDHSM_PIN=bob:password1", PROVIDER).1,
        0
    );
}

#[test]
fn each_module_needs_its_own_client_certificate_and_the_review_says_so() {
    let mut shell = shell();
    let configure = |tool: &str| {
        format!(
            "sudo /opt/cloudhsm/bin/configure-{tool} --client-cert-hsm-tls-file ~/me.crt \
             --client-key-hsm-tls-file ~/me.key"
        )
    };
    let admin = format!("CLOUDHSM_ROLE=admin CLOUDHSM_PIN=admin:co12345 {CLI} cluster mtls");
    for line in [
        "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=me -keyout me.key \
         | openssl x509 -req -CA ca.crt -CAkey ca.key -out me.crt",
        &format!("{admin} register-trust-anchor --path ca.crt"),
        &configure("cli"),
        &configure("dyn"),
        &format!("{admin} set-enforcement --level cluster"),
    ] {
        shell.ok(line);
    }
    assert_eq!(sign(&mut shell, "", ENGINE).1, 0);
    assert_contains(&sign(&mut shell, "", PROVIDER).0, "HSM is disconnected");
    let finding = review_check(ReviewCheck::ClientsConnect, shell.0.lab.world());
    assert_eq!(finding.status, ReviewStatus::MustFix);
    assert_contains(&finding.risk, "the OpenSSL provider");

    shell.ok(&configure("openssl-provider"));
    assert_eq!(sign(&mut shell, "", PROVIDER).1, 0);
}

#[test]
fn key_in_the_hsm_can_be_a_ca_but_only_for_its_own_certificate() {
    let mut shell = shell();
    shell.ok(&format!(
        "openssl req {PROVIDER} -x509 -key web.key -subj /CN=root -out root.crt"
    ));
    shell.ok("openssl req -new -key ca.key -subj /CN=leaf -out leaf.csr");
    let issue = |ca: &str| {
        format!("openssl x509 {PROVIDER} -req -in leaf.csr -CA {ca} -CAkey web.key -out leaf.crt")
    };
    assert_contains(&shell.run(&issue("ca.crt")), "do not match");
    shell.ok(&issue("root.crt"));
    shell.ok("openssl verify -CAfile root.crt leaf.crt");
}

#[test]
fn request_can_be_saved_at_a_prompt_and_finished_later() {
    let mut shell = shell();
    shell.0.play(&[
        format!("openssl req {ENGINE} -new -key web.key -out web.csr"),
        "US".to_owned(),
    ]);
    shell.0.save_and_reload();
    shell
        .0
        .play(&["", "", "", "", "www.example.com", "", "", ""]);
    let hsm = shell.0.cluster().nodes()[0].hsm();
    assert!(keys::has_private_key_for(
        hsm,
        "web",
        &shell.read_file("web.csr")
    ));
    assert!(!keys::has_private_key_for(
        hsm,
        "web",
        &shell.read_file("ca.crt")
    ));
    assert_eq!(
        shell.0.screen.matches("Engine \"cloudhsm\" set.").count(),
        1
    );
}

#[test]
fn anything_else_gets_a_notice_and_never_reveals_the_key() {
    let mut shell = shell();
    shell.ok(&format!(
        "{CLI} key generate-asymmetric-pair ec --curve secp521r1 --public-label a --private-label big \
         --private-attributes sign=true && \
         {CLI} key generate-file --encoding reference-pem --path big.key --filter attr.label=big"
    ));
    for line in [
        "openssl pkey -in web.key",
        "openssl pkey -provider cloudhsm -in web.key",
        "openssl genrsa -engine cloudhsm 2048",
        "openssl pkeyutl -sign -inkey web.key -in ca.crt",
        "openssl req -engine cloudhsm -new -subj /CN=x",
        "openssl req -engine pkcs11 -new -key web.key",
        "openssl req -provider fips -new -key web.key",
        "openssl dgst -engine cloudhsm -sha512 -sign big.key ca.crt",
        "OPENSSL_CONF=x.cnf openssl req -new -key web.key",
        "openssl list -digest-algorithms",
        "openssl list -providers -verbose",
        "openssl list -providers -provider-path /tmp -provider cloudhsm",
        "openssl engine",
    ] {
        shell.0.notices.clear();
        let (output, status) = shell.run_with_status(line);
        assert_eq!(status, 127, "{line}: {output}");
        assert!(!output.contains("PRIVATE"), "{line}");
        assert_contains(&shell.0.notices.concat(), "doesn't simulate");
    }
}

#[test]
fn openssl_1_has_no_providers_and_no_simulated_engine() {
    let mut shell = Shell::new(Preset::Single, Flavour::Linux);
    assert_contains(
        &shell.run("openssl req -provider cloudhsm"),
        "unknown option -provider",
    );
    assert_eq!(shell.run_with_status("openssl req -engine cloudhsm").1, 127);
}

#[test]
fn what_openssl_3_has_gets_a_notice_instead_of_an_invented_error() {
    for arguments in [
        "genpkey -algorithm RSA-PSS",
        "genpkey -algorithm ed25519",
        "genpkey -algorithm EC -pkeyopt group:P-256",
        "genpkey -algorithm RSA -pkeyopt rsa_keygen_primes:3",
        "ecparam -genkey -name brainpoolP256r1",
    ] {
        let mut shell = Shell::new(Preset::ActiveCluster, Flavour::Linux);
        let result = shell.run_with_status(&format!("openssl {arguments}"));
        assert_eq!(result, (String::new(), 127), "{arguments}");
        assert_contains(&shell.0.notices.concat(), "doesn't simulate");
    }
}
