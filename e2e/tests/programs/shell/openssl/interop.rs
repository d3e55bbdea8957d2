//! Checks that the emulated `openssl` and the real one on this computer accept each other's keys
//! and signatures.

use std::fs;

use dojo_base::{
    bytes::Bytes,
    crypto::{Job, JobOutput, KeyKind},
};
use dojo_e2e::real_programs;
use dojo_lab::Input;
use dojo_machine::MachineId;
use dojo_world::Preset;
use tempfile::TempDir;

use crate::support::{
    Terminal,
    openssl::{exit_status, transcript},
};

/// A test fixture that runs the emulated OpenSSL in a lab and the real one in a temporary
/// directory.
struct Interop {
    terminal: Terminal,
    directory: TempDir,
}

impl Interop {
    fn new() -> Self {
        Self {
            terminal: Terminal::sandbox(Preset::Activation),
            directory: tempfile::tempdir().unwrap(),
        }
    }

    /// Runs the real OpenSSL with space-separated `args`. Returns `true` if it succeeds.
    fn run_real(&self, args: &str) -> bool {
        let run = |args: &str| {
            real_programs::openssl(
                self.directory.path(),
                &args.split(' ').collect::<Vec<&str>>(),
            )
        };
        // OpenSSL 1.1.1 writes the traditional format by default and rejects `-traditional`.
        let output =
            if args.contains(" -traditional") && run("version").stdout.starts_with(b"OpenSSL 1.") {
                run(&args.replace(" -traditional", ""))
            } else {
                run(args)
            };
        output.status.success()
    }

    fn run_emulated(&mut self, args: &str) -> bool {
        transcript(&mut self.terminal, &[&format!("openssl {args}")]);
        exit_status(&mut self.terminal) == "0"
    }

    fn read_real_file(&self, name: &str) -> Vec<u8> {
        fs::read(self.directory.path().join(name)).unwrap()
    }

    fn copy_from_lab(&self, names: &[&str]) {
        let machine = &self.terminal.lab.world().instance;
        for name in names {
            let bytes = machine
                .files
                .read(&machine.home.join(name), "root")
                .unwrap();
            fs::write(self.directory.path().join(name), bytes).unwrap();
        }
    }

    /// Copies files into the lab as Base64, because [`Input::PutFile`] accepts only text.
    fn copy_to_lab(&mut self, names: &[&str]) {
        for name in names {
            assert!(self.run_real(&format!("base64 -A -in {name} -out letters")));
            let text = String::from_utf8(self.read_real_file("letters")).unwrap();
            let path = "/home/ec2-user/letters".to_owned();
            self.terminal.apply(Input::PutFile {
                machine: MachineId::Instance,
                path,
                text: Some(text),
            });
            self.terminal.notices.clear();
            transcript(
                &mut self.terminal,
                &[&format!("base64 -d letters > {name}")],
            );
        }
    }
}

#[test]
fn real_openssl_accepts_emulated_keys_and_signatures() {
    let mut interop = Interop::new();
    for line in [
        "genrsa -out plain.key 2048",
        "genrsa -aes256 -passout pass:kiyomizu -out protected.key 1024",
        "genpkey -algorithm RSA -pkeyopt rsa_keygen_bits:2048 -out pkcs8.key",
        "genpkey -algorithm RSA -aes256 -pass pass:kiyomizu -out protected8.key",
        "ecparam -genkey -name prime256v1 -out ec.key",
        "rsa -in plain.key -outform DER -out plain.der",
        "rsa -in plain.key -pubout -out plain.pub",
        "pkey -in ec.key -pubout -out ec.pub",
        "dgst -sha256 -sign plain.key -out plain.sig plain.pub",
        "dgst -sha512 -sign protected8.key -passin pass:kiyomizu -out protected.sig plain.pub",
        "dgst -sha224 -sign plain.key -out short.sig plain.pub",
        "dgst -sha256 -sign ec.key -out ec.sig plain.pub",
        "dgst -sha256 -binary -out digest plain.pub",
        "pkeyutl -sign -inkey plain.key -in digest -pkeyopt digest:sha256 -out digest.sig",
        "pkeyutl -sign -inkey plain.key -in digest -out unmarked.sig",
    ] {
        assert!(interop.run_emulated(line), "{line}");
    }

    interop.copy_from_lab(&[
        "plain.key",
        "protected.key",
        "pkcs8.key",
        "protected8.key",
        "ec.key",
        "plain.der",
        "plain.pub",
        "ec.pub",
        "plain.sig",
        "protected.sig",
        "ec.sig",
        "short.sig",
        "digest",
        "digest.sig",
        "unmarked.sig",
    ]);
    for line in [
        "rsa -check -noout -in plain.key",
        "rsa -check -noout -in protected.key -passin pass:kiyomizu",
        "rsa -check -noout -in pkcs8.key",
        "rsa -check -noout -in protected8.key -passin pass:kiyomizu",
        "rsa -check -noout -inform DER -in plain.der",
        "ec -check -noout -in ec.key",
        "dgst -sha256 -verify plain.pub -signature plain.sig plain.pub",
        "dgst -sha512 -prverify protected8.key -passin pass:kiyomizu \
         -signature protected.sig plain.pub",
        "dgst -sha224 -verify plain.pub -signature short.sig plain.pub",
        "dgst -sha256 -verify ec.pub -signature ec.sig plain.pub",
        "pkeyutl -verify -pubin -inkey plain.pub -in digest -sigfile digest.sig \
         -pkeyopt digest:sha256",
        "pkeyutl -verify -pubin -inkey plain.pub -in digest -sigfile unmarked.sig",
    ] {
        assert!(interop.run_real(line), "{line}");
    }

    assert!(!interop.run_real("rsa -noout -in protected.key -passin pass:kiyomizo"));
    assert!(!interop.run_real(
        "pkeyutl -verify -pubin -inkey plain.pub -in digest -sigfile unmarked.sig \
         -pkeyopt digest:sha256"
    ));
}

#[test]
fn emulated_openssl_accepts_real_keys_and_signatures_unless_altered() {
    let mut interop = Interop::new();
    fs::write(
        interop.directory.path().join("data"),
        "token to be signed\n",
    )
    .unwrap();
    // Each step uses files that the earlier steps created.
    check_private_key_formats(&mut interop);
    check_signatures(&mut interop);
    check_unusable_keys(&mut interop);
}

fn check_private_key_formats(interop: &mut Interop) {
    let keys = [
        ("old.key", "genrsa -traditional -out old.key 2048"),
        (
            "old-256.key",
            "rsa -traditional -aes256 -passout pass:kiyomizu -in old.key -out old-256.key",
        ),
        (
            "old-128.key",
            "rsa -traditional -aes128 -passout pass:kiyomizu -in old.key -out old-128.key",
        ),
        (
            "old-192.key",
            "rsa -traditional -aes192 -passout pass:kiyomizu -in old.key -out old-192.key",
        ),
        ("new.key", "pkey -in old.key -out new.key"),
        (
            "new-256.key",
            "pkey -in old.key -aes256 -passout pass:kiyomizu -out new-256.key",
        ),
        (
            "sha1.key",
            "pkcs8 -topk8 -v2 aes256 -v2prf hmacWithSHA1 -passout pass:kiyomizu -in old.key \
             -out sha1.key",
        ),
    ];
    for (name, line) in keys {
        assert!(interop.run_real(line), "{line}");
        interop.copy_to_lab(&[name]);
        assert!(
            interop.run_emulated(&format!(
                "rsa -check -noout -in {name} -passin pass:kiyomizu"
            )),
            "{name}"
        );
    }
}

fn check_signatures(interop: &mut Interop) {
    for line in [
        "rsa -in old.key -outform DER -out key.der",
        "rsa -in old.key -pubout -out key.pub",
        "rsa -in old.key -pubout -outform DER -out pub.der",
        "ecparam -genkey -name prime256v1 -noout -out ec.key",
        "pkey -in ec.key -pubout -out ec.pub",
        "dgst -sha256 -sign old.key -out sig data",
        "dgst -sha256 -sign ec.key -out ec.sig data",
        "dgst -sha256 -binary -out digest data",
    ] {
        assert!(interop.run_real(line), "{line}");
    }

    let mut signature = interop.read_real_file("sig");
    fs::write(interop.directory.path().join("short"), &signature[..255]).unwrap();
    signature[100] ^= 1;
    fs::write(interop.directory.path().join("altered"), &signature).unwrap();
    interop.copy_to_lab(&[
        "data", "key.der", "key.pub", "pub.der", "ec.key", "ec.pub", "sig", "ec.sig", "digest",
        "short", "altered",
    ]);

    for line in [
        "rsa -check -noout -inform DER -in key.der",
        "rsa -noout -pubin -inform DER -in pub.der",
        "pkey -noout -in ec.key",
        "dgst -sha256 -verify key.pub -signature sig data",
        "dgst -sha256 -verify ec.pub -signature ec.sig data",
    ] {
        assert!(interop.run_emulated(line), "{line}");
    }

    let verifies = |signature_file: &str| {
        let job = Job::Verify {
            key: Bytes(interop.read_real_file("key.pub")),
            digest: Bytes(interop.read_real_file("digest")),
            signature: Bytes(interop.read_real_file(signature_file)),
        };
        match dojo_jobs::run(&job) {
            JobOutput::Verified {
                kind: KeyKind::Rsa(2_048),
                is_valid,
            } => is_valid,
            other => panic!("{other:?}"),
        }
    };
    assert!(verifies("sig"));
    assert!(!verifies("short"));
    assert!(!verifies("altered"));
    assert!(!interop.run_emulated("dgst -sha256 -verify key.pub -signature altered data"));
    assert!(!interop.run_emulated("dgst -sha256 -verify key.pub -signature short data"));
}

fn check_unusable_keys(interop: &mut Interop) {
    // The passphrase is wrong.
    assert!(!interop.run_emulated("rsa -noout -in old-256.key -passin pass:kiyomizo"));
    assert!(!interop.run_emulated("rsa -noout -in new-256.key -passin pass:kiyomizo"));

    // The key is too small for the digest.
    assert!(interop.run_real("genrsa -traditional -out small.key 512"));
    interop.copy_to_lab(&["small.key"]);
    let output = transcript(
        &mut interop.terminal,
        &["openssl dgst -sha512 -sign small.key data"],
    );
    assert!(
        output.contains("RSA_sign:digest too big for rsa key"),
        "{output}"
    );

    // The simulator rejects this key because 200,000 key derivation iterations would take too long.
    assert!(
        interop
            .run_real("pkcs8 -topk8 -iter 200000 -passout pass:kiyomizu -in old.key -out slow.key")
    );
    interop.copy_to_lab(&["slow.key"]);
    assert!(!interop.run_emulated("rsa -noout -in slow.key -passin pass:kiyomizu"));
}

#[test]
fn real_openssl_shows_the_names_in_a_certificate_for_an_hsm_key() {
    let mut interop = Interop {
        terminal: Terminal::before("get-a-certificate", "request"),
        ..Interop::new()
    };
    interop.terminal.notices.clear();
    let issue = "x509 -req -in web.csr -CA ca.crt -CAkey ca.key";
    for line in [
        "req -provider cloudhsm -sha256 -new -key web.key -subj /CN=x -out web.csr \
         -addext subjectAltName=DNS:a.example,IP:10.0.0.1,IP:2001:db8::1",
        &format!("{issue} -copy_extensions copy -out copied.crt"),
        &format!("{issue} -extfile web.ext -out listed.crt"),
    ] {
        assert!(interop.run_emulated(line), "{line}");
    }
    interop.copy_from_lab(&["ca.crt", "web.csr", "copied.crt", "listed.crt"]);

    let names = |text: &str| -> Vec<String> {
        let lines = text
            .lines()
            .skip_while(|line| !line.contains("Alternative"));
        lines.take(2).map(|line| line.trim().to_owned()).collect()
    };
    let requested = "DNS:a.example, IP Address:10.0.0.1, IP Address:2001:DB8:0:0:0:0:0:1";
    for (command, file, expected) in [
        ("req", "web.csr", requested),
        ("x509", "copied.crt", requested),
        ("x509", "listed.crt", "DNS:www.example.com"),
    ] {
        let args = [command, "-in", file, "-noout", "-text"];
        let real = real_programs::openssl(interop.directory.path(), &args).stdout;
        let real = names(&String::from_utf8(real).unwrap());
        assert_eq!(real, ["X509v3 Subject Alternative Name:", expected]);
        let line = format!("openssl {}", args.join(" "));
        assert_eq!(names(&transcript(&mut interop.terminal, &[&line])), real);
    }
    assert!(interop.run_real(
        "verify -no_check_time -CAfile ca.crt -verify_hostname a.example -verify_ip 10.0.0.1 \
         copied.crt"
    ));
}
