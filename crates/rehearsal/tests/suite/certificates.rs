//! Rehearses the key and certificate commands of AWS's two OpenSSL tutorials.

use dojo_rehearsal::{Rehearsal, Report, Verdict};

use crate::{
    finish, set,
    starting::{infer, runbook},
    transcript,
};

const KEYS: [&str; 2] = [
    "rsa --public-exponent 65537 --modulus-size-bits 2048",
    "ec --curve prime256v1",
];

/// Each module's name in its package and configure tool, and the options that load it.
const MODULES: [(&str, &str); 2] = [
    (
        "openssl-provider",
        "-provider cloudhsm -provider default -sha256",
    ),
    ("dyn", "-engine cloudhsm"),
];

fn rehearse(setup: &str, key: &str, options: &str) -> Rehearsal {
    let mut rehearsal = infer(&runbook(&format!(
        "@cli interactive
        login --username <user name> --role crypto-user
        key generate-asymmetric-pair {key} --public-label pub --private-label tls \
            --private-attributes sign=true
        key generate-file --encoding reference-pem --path <web_server_fake_pem.key> \
            --filter attr.label=tls
        quit
        {setup}
        export CLOUDHSM_PIN=<username>:<password>
        openssl req {options} -new -key <web_server_fake_pem.key> -out <web_server.csr>
        openssl x509 {options} -req -days 365 -in <web_server.csr> \
            -signkey <web_server_fake_pem.key> -out <web_server.crt>"
    )));
    set(&mut rehearsal, "password", "Made-up-1");
    finish(rehearsal)
}

fn install(name: &str) -> String {
    let file = format!("cloudhsm-{name}-latest.amzn2023.x86_64.rpm");
    format!("wget @s3/Amzn2023/{file}\nsudo yum install ./{file}")
}

fn verdict(rehearsal: &Rehearsal) -> Verdict {
    Report::of(rehearsal).verdict().0
}

#[test]
fn tutorials_pass_whether_or_not_they_install_the_module() {
    for (name, options) in MODULES {
        let installed = format!(
            "{}\nsudo @bin/configure-{name} -a <HSM IP addresses>",
            install(name)
        );
        for (key, setup) in KEYS.into_iter().zip([&*installed, "pwd"]) {
            let rehearsal = rehearse(setup, key, options);
            assert_eq!(
                verdict(&rehearsal),
                Verdict::Succeeded,
                "{}",
                transcript(&rehearsal)
            );
        }
    }
}

#[test]
fn forgetting_to_configure_or_load_the_module_fails() {
    let (name, options) = MODULES[0];
    for (setup, options) in [(&*install(name), options), ("pwd", "-sha256")] {
        let rehearsal = rehearse(setup, KEYS[1], options);
        assert_eq!(
            verdict(&rehearsal),
            Verdict::Failed,
            "{}",
            transcript(&rehearsal)
        );
    }
}
