//! Exchanges signatures and wrapped keys between the simulated HSMs and a real OpenSSL.

use std::fs;

use base64::{Engine, prelude::BASE64_STANDARD};
use dojo_base::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::keys::{Algorithm, ImportFormat, KeyMaterial, Message, Scheme, Task, TaskOutput},
};
use dojo_e2e::real_programs;
use dojo_world::keys::sample_material;
use serde_json::Value;
use tempfile::TempDir;

use crate::support::{aws_shell::Shell, run_job};

const SIGN_AND_VERIFY: &str = "--public-attributes verify=true --private-attributes sign=true";

/// A lab running CloudHSM CLI, paired with a temporary directory for the real OpenSSL. Both have
/// the same `data` file to sign and verify.
struct Fixture {
    shell: Shell,
    directory: TempDir,
}

impl Fixture {
    fn new() -> Self {
        let mut fixture = Self {
            shell: Shell::non_fips(),
            directory: tempfile::tempdir().unwrap(),
        };
        fixture.shell.upload_file("data", "Pay 100 EUR.\n");
        fixture.put("data", b"Pay 100 EUR.\n");
        fixture
    }

    fn put(&self, name: &str, bytes: &[u8]) {
        fs::write(self.directory.path().join(name), bytes).unwrap();
    }

    #[track_caller]
    fn openssl(&self, line: &str) -> Vec<u8> {
        let output =
            real_programs::openssl(self.directory.path(), &line.split(' ').collect::<Vec<_>>());
        assert!(
            output.status.success(),
            "{line}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        output.stdout
    }

    /// Generates a key pair in the HSM, labeled `{name}` (private) and `{name}.pub` (public).
    /// Exports the public key to a file named `pub` in OpenSSL's directory.
    fn generate(&mut self, name: &str, options: &str) {
        self.shell.data(&format!(
            "key generate-asymmetric-pair {options} --private-label {name} \
             --public-label {name}.pub"
        ));
        self.shell.data(&format!(
            "key generate-file --encoding pem --path pub --filter attr.label={name}.pub"
        ));
        self.put("pub", &self.shell.read_file("pub"));
    }

    /// Generates a key pair with OpenSSL, saves the private key to a file named `own`, and imports
    /// the public key into the HSM.
    fn import(&mut self, label: &str, algorithm: &str, class: &str) {
        self.openssl(&format!("genpkey -out own -algorithm {algorithm}"));
        self.shell.upload_file(
            "own.pub",
            &String::from_utf8(self.openssl("pkey -in own -pubout")).unwrap(),
        );
        self.shell.data(&format!(
            "key import pem --path own.pub --label {label} --key-type-class {class} \
             --attributes verify=true wrap=true"
        ));
    }

    /// Runs a CloudHSM CLI command and decodes the Base64 field `member` from its response.
    fn bytes(&mut self, line: &str, member: &str) -> Vec<u8> {
        BASE64_STANDARD
            .decode(self.shell.data(line)[member].as_str().unwrap())
            .unwrap()
    }

    /// Checks that the HSMs accept `signature` but reject a copy with one bit flipped.
    #[track_caller]
    fn verify(&mut self, command: &str, mut signature: Vec<u8>) {
        let valid = self.verify_command(command, &signature);
        self.shell.data(&valid);

        signature[9] ^= 1;
        let corrupted = self.verify_command(command, &signature);
        assert_eq!(
            self.shell.error(&corrupted),
            "Signature verification failed"
        );
    }

    /// Returns the command that verifies `signature`. The larger ML-DSA signatures don't fit on a
    /// terminal line, so they're passed in a file.
    fn verify_command(&mut self, command: &str, signature: &[u8]) -> String {
        const MAX_INLINE_BYTES: usize = 2_500;

        let encoded = BASE64_STANDARD.encode(signature);
        if signature.len() < MAX_INLINE_BYTES {
            return format!("crypto verify {command} --signature {encoded}");
        }
        self.shell.upload_file("long.b64", &encoded);
        self.shell
            .run_in_second_terminal(&["base64 -d long.b64 > long.sig"]);
        format!("crypto verify {command} --signature-path long.sig")
    }

    /// Unwraps `wrapped` into a new key called `label` and returns its key check value (KCV).
    fn unwrap_key(
        &mut self,
        mechanism: &str,
        unwrapping_label: &str,
        label: &str,
        class: &str,
        wrapped: &[u8],
    ) -> Value {
        let data = BASE64_STANDARD.encode(wrapped);
        let uses = if class == "aes" {
            "wrap=true unwrap=true"
        } else {
            "sign=true"
        };
        let line = format!(
            "key unwrap {mechanism} --filter attr.label={unwrapping_label} --label {label} \
             --key-type-class {class} --data {data} --attributes {uses}"
        );
        self.shell.data(&line)["key"]["attributes"]["check-value"].take()
    }

    /// Encrypts a file with OpenSSL, using the public key that `generate` exported.
    fn rsa_encrypt(&self, file: &str, options: &str) -> Vec<u8> {
        self.openssl(&format!(
            "pkeyutl -encrypt -pubin -inkey pub -in {file}{options}"
        ))
    }
}

#[test]
fn rsa_signatures_interoperate() {
    let mut fixture = Fixture::new();
    fixture.generate(
        "rsa",
        &format!("rsa --modulus-size-bits 2304 --public-exponent 65541 {SIGN_AND_VERIFY}"),
    );
    let text = String::from_utf8(fixture.openssl("pkey -pubin -in pub -text -noout")).unwrap();
    assert!(text.contains("(2304 bit)"), "{text}");
    assert!(text.contains("Exponent: 65541"), "{text}");

    fixture.import("theirs", "RSA", "rsa-public");
    for hash in ["sha1", "sha224", "sha256", "sha384", "sha512"] {
        let pss = (
            format!("rsa-pkcs-pss --mgf mgf1-{hash} --salt-length 10"),
            " -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:10",
        );
        for (mechanism, options) in [("rsa-pkcs".to_owned(), ""), pss] {
            let command =
                format!("{mechanism} --hash-function {hash} --data-path data --key-filter");
            let signature = fixture.bytes(
                &format!("crypto sign {command} attr.label=rsa"),
                "signature",
            );
            fixture.put("sig", &signature);
            fixture.openssl(&format!(
                "dgst -{hash}{options} -verify pub -signature sig data"
            ));
            fixture.verify(
                &format!("{command} attr.label=theirs"),
                fixture.openssl(&format!("dgst -{hash}{options} -sign own data")),
            );
        }
    }

    // To sign a digest with PKCS #1 v1.5, the caller has to wrap it in a `DigestInfo`.
    let digest_info_prefix = from_hex("3031300d060960864801650304020105000420").unwrap();
    let digest = fixture.openssl("dgst -sha256 -binary data");
    let digest_info = [&digest_info_prefix[..], &digest].concat();
    let sign = |bytes: &[u8]| {
        let data = BASE64_STANDARD.encode(bytes);
        format!(
            "crypto sign rsa-pkcs --hash-function sha256 --key-filter attr.label=rsa \
             --data-type digest --data {data}"
        )
    };
    let signature = fixture.bytes(&sign(&digest_info), "signature");
    fixture.put("sig", &signature);
    fixture.openssl("dgst -sha256 -verify pub -signature sig data");
    fixture.shell.error(&sign(&digest));

    fixture
        .shell
        .data("key generate-file --encoding reference-pem --path fake --filter attr.label=rsa");
    fixture.put("fake", &fixture.shell.read_file("fake"));
    assert_eq!(
        fixture.openssl("pkey -in fake -pubout"),
        fixture.shell.read_file("pub")
    );
}

#[test]
fn real_openssl_verifies_what_the_provider_and_engine_sign() {
    let mut fixture = Fixture::new();
    for module in ["openssl-provider", "dyn"] {
        let file = format!("cloudhsm-{module}-latest.amzn2023.x86_64.rpm");
        fixture.shell.run_in_second_terminal(&[
            &format!(
                "wget https://s3.amazonaws.com/cloudhsmv2-software/CloudHsmClient/Amzn2023/{file}"
            ),
            &format!("sudo yum install -y ./{file}"),
            &format!("sudo /opt/cloudhsm/bin/configure-{module} -a 10.0.1.10"),
        ]);
    }
    for (name, options) in [
        (
            "rsa",
            "rsa --public-exponent 65537 --modulus-size-bits 2048",
        ),
        ("ec", "ec --curve prime256v1"),
    ] {
        fixture.generate(name, &format!("{options} --private-attributes sign=true"));
        fixture.shell.data(&format!(
            "key generate-file --encoding reference-pem --path web.key --filter attr.label={name}"
        ));
        for module in [
            "-provider cloudhsm -provider default -sha256",
            "-engine cloudhsm",
        ] {
            fixture.shell.run_in_second_terminal(&[
                "rm -f csr crt sig; export CLOUDHSM_PIN=alice:password1",
                &format!("openssl req {module} -new -key web.key -subj /CN=example.com -out csr"),
                &format!("openssl x509 {module} -req -days 365 -in csr -signkey web.key -out crt"),
                &format!("openssl dgst {module} -sign web.key -out sig data"),
            ]);
            for file in ["csr", "crt", "sig"] {
                fixture.put(file, &fixture.shell.read_file(file));
            }
            // `req -verify` exits with 0 either way, but `x509 -req` rejects a bad signature.
            fixture.openssl("ecparam -name prime256v1 -genkey -noout -out ca.key");
            fixture.openssl("x509 -req -in csr -signkey ca.key");
            fixture.openssl("verify -no_check_time -check_ss_sig -CAfile crt crt");
            fixture.openssl("dgst -sha256 -verify pub -signature sig data");
            assert_eq!(
                fixture.openssl("x509 -in crt -noout -pubkey"),
                fixture.shell.read_file("pub")
            );
        }
    }
}

const DER_INTEGER: u8 = 0x02;
const DER_SEQUENCE: u8 = 0x30;
/// The DER prefix that introduces a one-byte length in long form (128 to 255).
const DER_LONG_LENGTH: u8 = 0x81;

/// Converts an ECDSA signature from the HSM's format, `r` followed by `s`, to DER.
fn to_der(signature: &[u8]) -> Vec<u8> {
    let mut contents = Vec::new();
    for half in signature.chunks(signature.len() / 2) {
        let start = half.iter().position(|byte| *byte != 0).unwrap();
        let mut digits = half[start..].to_vec();
        // DER integers are signed, so add a leading zero if the top bit is set.
        if digits[0] > 127 {
            digits.insert(0, 0);
        }
        contents.extend([DER_INTEGER, digits.len() as u8]);
        contents.extend(digits);
    }

    let mut der = vec![DER_SEQUENCE];
    if contents.len() > 127 {
        der.push(DER_LONG_LENGTH);
    }
    der.push(contents.len() as u8);
    der.extend(contents);
    der
}

/// Converts an ECDSA signature from DER to `r` followed by `s`, each padded to `length` bytes.
fn from_der(der: &[u8], length: usize) -> Vec<u8> {
    let header_length = if der[1] == DER_LONG_LENGTH { 3 } else { 2 };
    let r = &der[header_length..];
    let s = &r[2 + usize::from(r[1])..];
    let fixed_width = |integer: &[u8]| {
        let digits = &integer[2..2 + usize::from(integer[1])];
        let padded = [&vec![0; length][..], digits].concat();
        padded[padded.len() - length..].to_vec()
    };
    [fixed_width(r), fixed_width(s)].concat()
}

#[test]
fn signatures_interoperate_on_every_curve() {
    let mut fixture = Fixture::new();
    for (curve, length) in [
        ("secp224r1", 28),
        ("prime256v1", 32),
        ("secp256k1", 32),
        ("secp384r1", 48),
        ("secp521r1", 66),
    ] {
        fixture.generate(curve, &format!("ec --curve {curve} {SIGN_AND_VERIFY}"));
        fixture.import(
            &format!("{curve}.own"),
            &format!("EC -pkeyopt ec_paramgen_curve:{curve}"),
            "ec-public",
        );
        for hash in ["sha1", "sha256", "sha512"] {
            let command = format!(
                "ecdsa --hash-function {hash} --data-path data --key-filter attr.label={curve}"
            );
            let signature = fixture.bytes(&format!("crypto sign {command}"), "signature");
            assert_eq!(signature.len(), 2 * length);
            fixture.put("sig", &to_der(&signature));
            fixture.openssl(&format!("dgst -{hash} -verify pub -signature sig data"));
            fixture.verify(
                &format!("{command}.own"),
                from_der(
                    &fixture.openssl(&format!("dgst -{hash} -sign own data")),
                    length,
                ),
            );
        }
    }

    fixture.generate("ed", &format!("ec --curve ed25519 {SIGN_AND_VERIFY}"));
    let signature = fixture.bytes(
        "crypto sign ed25519 --data-path data --key-filter attr.label=ed",
        "signature",
    );
    fixture.put("sig", &signature);
    fixture.openssl("pkeyutl -verify -pubin -inkey pub -rawin -in data -sigfile sig");
    fixture.import("ed.own", "ed25519", "ec-public");
    fixture.verify(
        "ed25519 --data-path data --key-filter attr.label=ed.own",
        fixture.openssl("pkeyutl -sign -inkey own -rawin -in data"),
    );
}

/// Uses signatures recorded with a recent OpenSSL, because the installed version often lacks
/// Ed25519ph or ML-DSA. Also checks that the HSMs can verify their own signatures.
#[test]
fn ed25519ph_and_ml_dsa_agree_with_recorded_signatures() {
    let mut fixture = Fixture::new();
    let recorded: Value = serde_json::from_str(include_str!("newer_signatures.json")).unwrap();
    let decoded = |scheme: &str, member: &str| {
        BASE64_STANDARD
            .decode(recorded[scheme][member].as_str().unwrap())
            .unwrap()
    };

    fixture.put("own.der", &decoded("ed25519ph", "public"));
    fixture.shell.upload_file(
        "own.pub",
        &String::from_utf8(fixture.openssl("pkey -pubin -inform DER -in own.der")).unwrap(),
    );
    fixture.shell.data(
        "key import pem --path own.pub --label ed.own --key-type-class ec-public \
         --attributes verify=true",
    );
    let digest = BASE64_STANDARD.encode(fixture.openssl("dgst -sha512 -binary data"));
    let raw = "--data-type raw --data-path data";
    let hashed = format!("--data-type digest --data {digest}");
    fixture.generate("ed", &format!("ec --curve ed25519 {SIGN_AND_VERIFY}"));
    let hsm_signature = fixture.bytes(
        &format!(
            "crypto sign ed25519ph --hash-function sha512 {hashed} --key-filter attr.label=ed"
        ),
        "signature",
    );
    for (data, label, signature) in [
        (raw, "ed.own", decoded("ed25519ph", "signature")),
        (&hashed, "ed.own", decoded("ed25519ph", "signature")),
        (raw, "ed.pub", hsm_signature),
    ] {
        fixture.verify(
            &format!("ed25519ph --hash-function sha512 {data} --key-filter attr.label={label}"),
            signature,
        );
    }

    // ML-DSA public keys can't be imported, so run the verification job directly.
    let key = KeyMaterial {
        algorithm: Algorithm::MlDsa(44),
        public: Bytes(decoded("ml-dsa-44", "public")),
        ..sample_material("ec-1").unwrap()
    };
    let message = Message {
        scheme: Scheme::MlDsa,
        data: Bytes(fixture.shell.read_file("data")),
        is_digest: false,
    };
    let task = Task::Verify(key, message, Bytes(decoded("ml-dsa-44", "signature")));
    assert_eq!(
        TaskOutput::from(&run_job(&(&task).into())),
        TaskOutput::Verified(true)
    );

    for (set, public_length, private_length, signature_length) in [
        (44, 1_312, 2_560, 2_420),
        (65, 1_952, 4_032, 3_309),
        (87, 2_592, 4_896, 4_627),
    ] {
        fixture.generate(
            &format!("m{set}"),
            &format!("ml-dsa --mldsa-algorithm ML-DSA-{set} {SIGN_AND_VERIFY}"),
        );
        let lengths = [".pub", ""].map(|half| {
            let mut key = fixture.shell.describe_key(&format!("m{set}{half}"));
            key["attributes"]["key-length-bytes"].take()
        });
        assert_eq!(lengths, [public_length, private_length]);

        let der = pem::parse(fixture.shell.read_file("pub"))
            .unwrap()
            .into_contents();
        fixture.put("bits", &der[der.len() - public_length..]);
        fixture.put(
            "hashed",
            &[
                fixture.openssl("dgst -shake256 -xoflen 64 -binary bits"),
                vec![0, 0],
                fixture.shell.read_file("data"),
            ]
            .concat(),
        );
        let mu =
            BASE64_STANDARD.encode(fixture.openssl("dgst -shake256 -xoflen 64 -binary hashed"));
        let command = format!("ml-dsa --hash-function shake256 --key-filter attr.label=m{set}");
        let signature = fixture.bytes(
            &format!("crypto sign {command} --data-type external-mu --data {mu}"),
            "signature",
        );
        assert_eq!(signature.len(), signature_length);
        fixture.verify(&format!("{command}.pub {raw}"), signature);
    }
}

/// The key-encryption key for the wrapping tests.
const KEK: [u8; 32] = [7; 32];
const PAYLOAD: [u8; 24] = [9; 24];
const OPENSSL_OAEP: &str = " -pkeyopt rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256";
const CLI_OAEP: &str = "--hash-function sha256 --mgf mgf1-sha256";

/// Returns the OpenSSL command for AES key wrap with the standard IV: RFC 5649 if `is_padded` is
/// set, or RFC 3394 otherwise.
fn aes_wrap_command(key: &[u8], is_padded: bool) -> String {
    let (name, iv) = if is_padded {
        ("wrap-pad", "A65959A6")
    } else {
        ("wrap", "A6A6A6A6A6A6A6A6")
    };
    format!("enc -id-aes256-{name} -K {} -iv {iv}", to_hex(key))
}

fn wrap_command(mechanism: &str, payload_label: &str, wrapping_label: &str) -> String {
    format!(
        "key wrap {mechanism} --payload-filter attr.label={payload_label} \
         --wrapping-filter attr.label={wrapping_label}"
    )
}

#[test]
fn wrapped_keys_interoperate() {
    let mut fixture = Fixture::new();
    fixture.generate(
        "rsa",
        "rsa --modulus-size-bits 2048 --public-exponent 65537 --private-attributes unwrap=true",
    );
    fixture.import("theirs", "RSA", "rsa-public");
    fixture.put("kek", &KEK);
    fixture.put("payload", &PAYLOAD);
    fixture.put("padded", &[&PAYLOAD[..], &[8; 8]].concat());
    fixture.put("zeros", &[0; 16]);

    let wrapped_kek = fixture.rsa_encrypt("kek", OPENSSL_OAEP);
    fixture.unwrap_key(
        &format!("rsa-oaep {CLI_OAEP}"),
        "rsa",
        "kek",
        "aes",
        &wrapped_kek,
    );

    // An AES key's check value is the first three bytes of the ciphertext for an all-zero block.
    let encrypted_zeros = fixture.openssl(&format!(
        "enc -aes-192-ecb -K {} -in zeros",
        to_hex(&PAYLOAD)
    ));
    let check_value = format!("0x{}", to_hex(&encrypted_zeros[..3]));

    // The order matters, because the later checks use keys that the first check unwraps.
    check_secret_key_wrapping(&mut fixture, &check_value);
    check_private_key_wrapping(&mut fixture);
    check_gcm_wrapping(&mut fixture, &check_value);
}

/// Transfers the `PAYLOAD` key between the HSM and OpenSSL using the AES key wrap and RSA
/// mechanisms. For each AES mechanism, leaves a copy in the HSM labeled with the mechanism's name.
fn check_secret_key_wrapping(fixture: &mut Fixture, check_value: &str) {
    let unpadded = aes_wrap_command(&KEK, false);
    let padded = aes_wrap_command(&KEK, true);
    let no_pad = fixture.openssl(&format!("{unpadded} -in payload"));
    let pkcs5_pad = fixture.openssl(&format!("{unpadded} -in padded"));
    let zero_pad = fixture.openssl(&format!("{padded} -in payload"));
    for (mechanism, wrapped) in [
        ("aes-no-pad", &no_pad),
        ("aes-pkcs5-pad", &pkcs5_pad),
        ("aes-zero-pad", &zero_pad),
    ] {
        assert_eq!(
            fixture.unwrap_key(mechanism, "kek", mechanism, "aes", wrapped),
            check_value
        );
        let line = format!(
            "key wrap {mechanism} --payload-filter attr.label={mechanism} \
             --wrapping-filter attr.label=kek"
        );
        assert_eq!(&fixture.bytes(&line, "wrapped_key_data"), wrapped);
    }

    let rsa_aes = [fixture.rsa_encrypt("kek", OPENSSL_OAEP), zero_pad].concat();
    for (mechanism, wrapped) in [
        ("rsa-pkcs".to_owned(), fixture.rsa_encrypt("payload", "")),
        (format!("rsa-aes {CLI_OAEP}"), rsa_aes),
    ] {
        assert_eq!(
            fixture.unwrap_key(&mechanism, "rsa", "more", "aes", &wrapped),
            check_value
        );
    }

    for (mechanism, options) in [
        ("rsa-pkcs".to_owned(), ""),
        (format!("rsa-oaep {CLI_OAEP}"), OPENSSL_OAEP),
    ] {
        fixture.shell.data(&format!(
            "{} --path out",
            wrap_command(&mechanism, "aes-no-pad", "theirs")
        ));
        fixture.put("out", &fixture.shell.read_file("out"));
        assert_eq!(
            fixture.openssl(&format!("pkeyutl -decrypt -inkey own -in out{options}")),
            PAYLOAD
        );
    }
}

fn check_private_key_wrapping(fixture: &mut Fixture) {
    // Export a private key with `rsa-aes` and check that OpenSSL derives the right public key.
    let wrapped = fixture.bytes(
        &wrap_command(&format!("rsa-aes {CLI_OAEP}"), "rsa", "theirs"),
        "wrapped_key_data",
    );
    fixture.put("first", &wrapped[..256]);
    fixture.put("rest", &wrapped[256..]);
    let ephemeral_key = fixture.openssl(&format!(
        "pkeyutl -decrypt -inkey own -in first{OPENSSL_OAEP}"
    ));
    fixture.openssl(&format!(
        "{} -d -in rest -out left",
        aes_wrap_command(&ephemeral_key, true)
    ));
    assert_eq!(
        fixture.openssl("pkey -inform DER -in left -pubout"),
        fixture.shell.read_file("pub")
    );

    // Import a private key from OpenSSL and sign with it.
    fixture.openssl("genpkey -out ec -algorithm EC -pkeyopt ec_paramgen_curve:secp384r1");
    fixture.openssl("pkcs8 -topk8 -nocrypt -in ec -outform DER -out ec.der");
    let wrapped = fixture.openssl(&format!("{} -in ec.der", aes_wrap_command(&KEK, true)));
    fixture.unwrap_key("aes-zero-pad", "kek", "ec", "ec-private", &wrapped);
    let signature = fixture.bytes(
        "crypto sign ecdsa --hash-function sha384 --data-path data --key-filter attr.label=ec",
        "signature",
    );
    fixture.put("sig", &to_der(&signature));
    fixture.openssl("dgst -sha384 -prverify ec -signature sig data");
}

/// Checks AES-GCM key wrapping. `openssl enc` doesn't support GCM, so the ciphertext is compared
/// with CTR output starting at counter 2, which is how GCM encrypts. The authentication tag is
/// checked by unwrapping the key again.
fn check_gcm_wrapping(fixture: &mut Fixture, check_value: &str) {
    let gcm = "cloudhsm-aes-gcm --tag-length-bits 96 --aad 0x10";
    let mut wrapped = fixture.bytes(&wrap_command(gcm, "aes-no-pad", "kek"), "wrapped_key_data");
    assert_eq!(wrapped.len(), 48);

    let iv = &wrapped[..12];
    let ciphertext = &wrapped[12..36];
    let ctr_command = format!(
        "enc -aes-256-ctr -K {} -iv {}00000002 -in payload",
        to_hex(&KEK),
        to_hex(iv)
    );
    assert_eq!(ciphertext, fixture.openssl(&ctr_command));
    assert_eq!(
        fixture.unwrap_key(gcm, "kek", "back", "aes", &wrapped),
        check_value
    );

    // Unwrapping fails with different additional data or a corrupted tag.
    let unwrap_command = |mechanism: &str, bytes: &[u8]| {
        format!(
            "key unwrap {mechanism} --filter attr.label=kek --label no --key-type-class aes \
             --data {}",
            BASE64_STANDARD.encode(bytes)
        )
    };
    fixture
        .shell
        .error(&unwrap_command(&gcm.replace("0x10", "0x11"), &wrapped));
    wrapped[47] ^= 1;
    fixture.shell.error(&unwrap_command(gcm, &wrapped));
}

#[test]
fn pregenerated_key_material_is_valid() {
    for name in [
        "aes-1", "aes-2", "aes-3", "secret-1", "rsa-1", "ec-1", "ec-2",
    ] {
        let key = sample_material(name).unwrap();
        let reading = match key.algorithm {
            Algorithm::Rsa => ImportFormat::RsaPrivate,
            Algorithm::Ec(_) => ImportFormat::EcPrivate,
            other => ImportFormat::Secret(other),
        };
        assert_eq!(
            TaskOutput::from(&run_job(&(&Task::Read(reading, key.secret.clone())).into())),
            TaskOutput::Key(key)
        );
    }
}
