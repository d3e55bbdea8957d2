//! A real OpenSSL checks what the HSMs make, and the HSMs check what it makes.

use std::fs;

use base64::{Engine, prelude::BASE64_STANDARD};
use hsm_dojo::{
    bytes::{Bytes, from_hex, to_hex},
    crypto::keys::{Algorithm, Answer, Reading, Task},
    host::keys::numbers,
};
use tempfile::TempDir;

use crate::support::{aws_shell::Shell, real_programs, run_job};

const USES: &str = "--public-attributes verify=true --private-attributes sign=true";

/// CloudHSM CLI, and a folder of the real machine. Both have the file `data`.
struct Both(Shell, TempDir);

impl Both {
    fn new() -> Self {
        let mut both = Self(Shell::non_fips(), tempfile::tempdir().unwrap());
        both.0.put_text("data", "Pay 100 EUR.\n");
        both.put("data", b"Pay 100 EUR.\n");
        both
    }

    fn put(&self, name: &str, bytes: &[u8]) {
        fs::write(self.1.path().join(name), bytes).unwrap();
    }

    #[track_caller]
    fn openssl(&self, line: &str) -> Vec<u8> {
        let output = real_programs::openssl(self.1.path(), &line.split(' ').collect::<Vec<_>>());
        assert!(
            output.status.success(),
            "{line}: {}",
            String::from_utf8_lossy(&output.stderr)
        );
        output.stdout
    }

    /// Makes a pair with the labels `NAME` and `NAME.pub`, and gives the real machine its public key as `pub`.
    fn generate(&mut self, name: &str, how: &str) {
        self.0.data(&format!(
            "key generate-asymmetric-pair {how} --private-label {name} --public-label {name}.pub"
        ));
        self.0.data(&format!(
            "key generate-file --encoding pem --path pub --filter attr.label={name}.pub"
        ));
        self.put("pub", &self.0.file("pub"));
    }

    /// Lets OpenSSL make the key `own`, and imports its public key under this label.
    fn import(&mut self, label: &str, how: &str, class: &str) {
        self.openssl(&format!("genpkey -out own -algorithm {how}"));
        self.0.put_text(
            "own.pub",
            &String::from_utf8(self.openssl("pkey -in own -pubout")).unwrap(),
        );
        self.0.data(&format!(
            "key import pem --path own.pub --label {label} --key-type-class {class} --attributes verify=true wrap=true"
        ));
    }

    fn bytes(&mut self, line: &str, member: &str) -> Vec<u8> {
        BASE64_STANDARD
            .decode(self.0.data(line)[member].as_str().unwrap())
            .unwrap()
    }

    /// Checks that the HSMs take a signature, and refuse it with one bit changed.
    #[track_caller]
    fn verify(&mut self, command: &str, mut signature: Vec<u8>) {
        // The larger signatures of ML-DSA are too long for a line of a terminal.
        let line = |both: &mut Self, signature: &[u8]| {
            if signature.len() < 2_500 {
                return format!(
                    "crypto verify {command} --signature {}",
                    BASE64_STANDARD.encode(signature)
                );
            }
            both.0
                .put_text("long.b64", &BASE64_STANDARD.encode(signature));
            both.0.beside(&["base64 -d long.b64 > long.sig"]);
            format!("crypto verify {command} --signature-path long.sig")
        };
        let right = line(self, &signature);
        self.0.data(&right);
        signature[9] ^= 1;
        let wrong = line(self, &signature);
        assert_eq!(self.0.error(&wrong), "Signature verification failed");
    }
}

#[test]
fn signatures_of_rsa_go_both_ways() {
    let mut both = Both::new();
    both.generate(
        "rsa",
        &format!("rsa --modulus-size-bits 2304 --public-exponent 65541 {USES}"),
    );
    let text = String::from_utf8(both.openssl("pkey -pubin -in pub -text -noout")).unwrap();
    assert!(
        text.contains("(2304 bit)") && text.contains("Exponent: 65541"),
        "{text}"
    );
    both.import("theirs", "RSA", "rsa-public");
    for hash in ["sha1", "sha224", "sha256", "sha384", "sha512"] {
        let pss = (
            format!("rsa-pkcs-pss --mgf mgf1-{hash} --salt-length 10"),
            " -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:10",
        );
        for (mechanism, options) in [("rsa-pkcs".to_owned(), ""), pss] {
            let command =
                format!("{mechanism} --hash-function {hash} --data-path data --key-filter");
            let signature = both.bytes(
                &format!("crypto sign {command} attr.label=rsa"),
                "signature",
            );
            both.put("sig", &signature);
            both.openssl(&format!(
                "dgst -{hash}{options} -verify pub -signature sig data"
            ));
            both.verify(
                &format!("{command} attr.label=theirs"),
                both.openssl(&format!("dgst -{hash}{options} -sign own data")),
            );
        }
    }
    let info = [
        from_hex("3031300d060960864801650304020105000420").unwrap(),
        both.openssl("dgst -sha256 -binary data"),
    ];
    let sign = |bytes: &[u8]| {
        let data = BASE64_STANDARD.encode(bytes);
        format!(
            "crypto sign rsa-pkcs --hash-function sha256 --key-filter attr.label=rsa --data-type digest --data {data}"
        )
    };
    let signature = both.bytes(&sign(&info.concat()), "signature");
    both.put("sig", &signature);
    both.openssl("dgst -sha256 -verify pub -signature sig data");
    both.0.error(&sign(&info[1]));
    both.0
        .data("key generate-file --encoding reference-pem --path fake --filter attr.label=rsa");
    both.put("fake", &both.0.file("fake"));
    assert_eq!(both.openssl("pkey -in fake -pubout"), both.0.file("pub"));
}

/// Returns r and s as DER has them.
fn in_der(signature: &[u8]) -> Vec<u8> {
    let integer = |half: &[u8]| {
        let digits = &half[half.iter().position(|byte| *byte != 0).unwrap()..];
        let sign = vec![0; usize::from(digits[0] > 127)];
        [&[2, (sign.len() + digits.len()) as u8], &sign[..], digits].concat()
    };
    let both: Vec<u8> = signature
        .chunks(signature.len() / 2)
        .flat_map(integer)
        .collect();
    [
        &[0x30],
        &vec![0x81; usize::from(both.len() > 127)][..],
        &[both.len() as u8],
        &both,
    ]
    .concat()
}

/// Returns r and s of DER, each with so many bytes.
fn from_der(der: &[u8], length: usize) -> Vec<u8> {
    let r = &der[if der[1] == 0x81 { 3 } else { 2 }..];
    let s = &r[2 + usize::from(r[1])..];
    let half = |integer: &[u8]| {
        let padded = [
            &vec![0; length][..],
            &integer[2..2 + usize::from(integer[1])],
        ]
        .concat();
        padded[padded.len() - length..].to_vec()
    };
    [half(r), half(s)].concat()
}

#[test]
fn signatures_on_every_curve_go_both_ways() {
    let mut both = Both::new();
    for (curve, length) in [
        ("secp224r1", 28),
        ("prime256v1", 32),
        ("secp256k1", 32),
        ("secp384r1", 48),
        ("secp521r1", 66),
    ] {
        both.generate(curve, &format!("ec --curve {curve} {USES}"));
        both.import(
            &format!("{curve}.own"),
            &format!("EC -pkeyopt ec_paramgen_curve:{curve}"),
            "ec-public",
        );
        for hash in ["sha1", "sha256", "sha512"] {
            let command = format!(
                "ecdsa --hash-function {hash} --data-path data --key-filter attr.label={curve}"
            );
            let signature = both.bytes(&format!("crypto sign {command}"), "signature");
            assert_eq!(signature.len(), 2 * length);
            both.put("sig", &in_der(&signature));
            both.openssl(&format!("dgst -{hash} -verify pub -signature sig data"));
            both.verify(
                &format!("{command}.own"),
                from_der(
                    &both.openssl(&format!("dgst -{hash} -sign own data")),
                    length,
                ),
            );
        }
    }
    both.generate("ed", &format!("ec --curve ed25519 {USES}"));
    let signature = both.bytes(
        "crypto sign ed25519 --data-path data --key-filter attr.label=ed",
        "signature",
    );
    both.put("sig", &signature);
    both.openssl("pkeyutl -verify -pubin -inkey pub -rawin -in data -sigfile sig");
    both.import("ed.own", "ed25519", "ec-public");
    both.verify(
        "ed25519 --data-path data --key-filter attr.label=ed.own",
        both.openssl("pkeyutl -sign -inkey own -rawin -in data"),
    );
}

/// The OpenSSL of many systems has neither Ed25519ph nor ML-DSA. So these are signatures of a newer one, and the
/// schemes are compared with themselves.
#[test]
fn the_newest_schemes_agree_with_recorded_signatures() {
    let mut both = Both::new();
    let recorded: serde_json::Value =
        serde_json::from_str(include_str!("newer_signatures.json")).unwrap();
    let decoded = |scheme: &str, member: &str| {
        BASE64_STANDARD
            .decode(recorded[scheme][member].as_str().unwrap())
            .unwrap()
    };
    both.put("own.der", &decoded("ed25519ph", "public"));
    both.0.put_text(
        "own.pub",
        &String::from_utf8(both.openssl("pkey -pubin -inform DER -in own.der")).unwrap(),
    );
    both.0.data("key import pem --path own.pub --label ed.own --key-type-class ec-public --attributes verify=true");
    let digest = BASE64_STANDARD.encode(both.openssl("dgst -sha512 -binary data"));
    let (raw, hashed) = (
        "--data-type raw --data-path data",
        format!("--data-type digest --data {digest}"),
    );
    both.generate("ed", &format!("ec --curve ed25519 {USES}"));
    let own = both.bytes(
        &format!(
            "crypto sign ed25519ph --hash-function sha512 {hashed} --key-filter attr.label=ed"
        ),
        "signature",
    );
    for (data, label, signature) in [
        (raw, "ed.own", decoded("ed25519ph", "signature")),
        (&hashed, "ed.own", decoded("ed25519ph", "signature")),
        (raw, "ed.pub", own),
    ] {
        both.verify(
            &format!("ed25519ph --hash-function sha512 {data} --key-filter attr.label={label}"),
            signature,
        );
    }
    // A public key of ML-DSA cannot be imported, so the job is asked.
    let key = hsm_dojo::crypto::keys::Material {
        algorithm: Algorithm::MlDsa(44),
        public: Bytes(decoded("ml-dsa-44", "public")),
        ..numbers("ec-1").unwrap()
    };
    let message = hsm_dojo::crypto::keys::Message {
        scheme: hsm_dojo::crypto::keys::Scheme::MlDsa,
        data: Bytes(both.0.file("data")),
        is_digest: false,
    };
    let task = Task::Verify(key, message, Bytes(decoded("ml-dsa-44", "signature")));
    assert_eq!(
        Answer::from(&run_job(&(&task).into())),
        Answer::Verified(true)
    );
    for (set, public, private, signed) in [
        (44, 1_312, 2_560, 2_420),
        (65, 1_952, 4_032, 3_309),
        (87, 2_592, 4_896, 4_627),
    ] {
        both.generate(
            &format!("m{set}"),
            &format!("ml-dsa --mldsa-algorithm ML-DSA-{set} {USES}"),
        );
        let lengths = [".pub", ""].map(|half| {
            both.0.shown(&format!("m{set}{half}"))["attributes"]["key-length-bytes"].take()
        });
        assert_eq!(lengths, [public, private]);
        let der = pem::parse(both.0.file("pub")).unwrap().into_contents();
        both.put("bits", &der[der.len() - public..]);
        both.put(
            "hashed",
            &[
                both.openssl("dgst -shake256 -xoflen 64 -binary bits"),
                vec![0, 0],
                both.0.file("data"),
            ]
            .concat(),
        );
        let mu = BASE64_STANDARD.encode(both.openssl("dgst -shake256 -xoflen 64 -binary hashed"));
        let command = format!("ml-dsa --hash-function shake256 --key-filter attr.label=m{set}");
        let signature = both.bytes(
            &format!("crypto sign {command} --data-type external-mu --data {mu}"),
            "signature",
        );
        assert_eq!(signature.len(), signed);
        both.verify(&format!("{command}.pub {raw}"), signature);
    }
}

#[test]
fn wrapped_keys_go_both_ways() {
    let mut both = Both::new();
    let (kek, payload) = ([7_u8; 32], [9_u8; 24]);
    both.generate(
        "rsa",
        "rsa --modulus-size-bits 2048 --public-exponent 65537 --private-attributes unwrap=true",
    );
    both.import("theirs", "RSA", "rsa-public");
    both.put("kek", &kek);
    both.put("payload", &payload);
    both.put("padded", &[&payload[..], &[8; 8]].concat());
    both.put("zeros", &[0; 16]);
    let oaep = " -pkeyopt rsa_padding_mode:oaep -pkeyopt rsa_oaep_md:sha256";
    let encrypted = |both: &Both, file, options| {
        both.openssl(&format!(
            "pkeyutl -encrypt -pubin -inkey pub -in {file}{options}"
        ))
    };
    let unwrap = |both: &mut Both,
                  how: &str,
                  with: &str,
                  label: &str,
                  class: &str,
                  bytes: &[u8]| {
        let (data, uses) = (
            BASE64_STANDARD.encode(bytes),
            if class == "aes" {
                "wrap=true unwrap=true"
            } else {
                "sign=true"
            },
        );
        let line = format!(
            "key unwrap {how} --filter attr.label={with} --label {label} --key-type-class {class} --data {data} --attributes {uses}"
        );
        both.0.data(&line)["key"]["attributes"]["check-value"].take()
    };
    let hashes = "--hash-function sha256 --mgf mgf1-sha256";
    let bytes = encrypted(&both, "kek", oaep);
    unwrap(
        &mut both,
        &format!("rsa-oaep {hashes}"),
        "rsa",
        "kek",
        "aes",
        &bytes,
    );
    let cipher = |key: &[u8], pad| {
        let (name, iv) = if pad {
            ("wrap-pad", "A65959A6")
        } else {
            ("wrap", "A6A6A6A6A6A6A6A6")
        };
        format!("enc -id-aes256-{name} -K {} -iv {iv}", to_hex(key))
    };
    let check = format!(
        "0x{}",
        to_hex(
            &both.openssl(&format!(
                "enc -aes-192-ecb -K {} -in zeros",
                to_hex(&payload)
            ))[..3]
        )
    );
    let (plain, padded) = (cipher(&kek, false), cipher(&kek, true));
    let with_aes = [
        ("aes-no-pad", both.openssl(&format!("{plain} -in payload"))),
        (
            "aes-pkcs5-pad",
            both.openssl(&format!("{plain} -in padded")),
        ),
        (
            "aes-zero-pad",
            both.openssl(&format!("{padded} -in payload")),
        ),
    ];
    for (how, wrapped) in &with_aes {
        assert_eq!(unwrap(&mut both, how, "kek", how, "aes", wrapped), check);
        let line = format!(
            "key wrap {how} --payload-filter attr.label={how} --wrapping-filter attr.label=kek"
        );
        assert_eq!(&both.bytes(&line, "wrapped_key_data"), wrapped);
    }
    let in_two = [encrypted(&both, "kek", oaep), with_aes[2].1.clone()].concat();
    for (how, bytes) in [
        ("rsa-pkcs".to_owned(), encrypted(&both, "payload", "")),
        (format!("rsa-aes {hashes}"), in_two),
    ] {
        assert_eq!(unwrap(&mut both, &how, "rsa", "more", "aes", &bytes), check);
    }
    let wrap = |how: &str, label: &str, with: &str| {
        format!(
            "key wrap {how} --payload-filter attr.label={label} --wrapping-filter attr.label={with}"
        )
    };
    for (how, options) in [
        ("rsa-pkcs".to_owned(), ""),
        (format!("rsa-oaep {hashes}"), oaep),
    ] {
        both.0.data(&format!(
            "{} --path out",
            wrap(&how, "aes-no-pad", "theirs")
        ));
        both.put("out", &both.0.file("out"));
        assert_eq!(
            both.openssl(&format!("pkeyutl -decrypt -inkey own -in out{options}")),
            payload
        );
    }
    // A private key leaves under RSA and AES, and OpenSSL finds the public key of the pair in it.
    let wrapped = both.bytes(
        &wrap(&format!("rsa-aes {hashes}"), "rsa", "theirs"),
        "wrapped_key_data",
    );
    both.put("first", &wrapped[..256]);
    both.put("rest", &wrapped[256..]);
    let once = both.openssl(&format!("pkeyutl -decrypt -inkey own -in first{oaep}"));
    both.openssl(&format!("{} -d -in rest -out left", cipher(&once, true)));
    assert_eq!(
        both.openssl("pkey -inform DER -in left -pubout"),
        both.0.file("pub")
    );
    // A private key of OpenSSL comes in, and signs.
    both.openssl("genpkey -out ec -algorithm EC -pkeyopt ec_paramgen_curve:secp384r1");
    both.openssl("pkcs8 -topk8 -nocrypt -in ec -outform DER -out ec.der");
    let bytes = both.openssl(&format!("{padded} -in ec.der"));
    unwrap(&mut both, "aes-zero-pad", "kek", "ec", "ec-private", &bytes);
    let signature = both.bytes(
        "crypto sign ecdsa --hash-function sha384 --data-path data --key-filter attr.label=ec",
        "signature",
    );
    both.put("sig", &in_der(&signature));
    both.openssl("dgst -sha384 -prverify ec -signature sig data");
    // `openssl enc` has no GCM. Its ciphertext is that of counter mode from the block 2, and the tag comes back.
    let gcm = "cloudhsm-aes-gcm --tag-length-bits 96 --aad 0x10";
    let mut wrapped = both.bytes(&wrap(gcm, "aes-no-pad", "kek"), "wrapped_key_data");
    let counter = format!(
        "enc -aes-256-ctr -K {} -iv {}00000002 -in payload",
        to_hex(&kek),
        to_hex(&wrapped[..12])
    );
    assert_eq!(
        (&wrapped[12..36], wrapped.len()),
        (&*both.openssl(&counter), 48)
    );
    assert_eq!(
        unwrap(&mut both, gcm, "kek", "back", "aes", &wrapped),
        check
    );
    let line = |how: &str, bytes: &[u8]| {
        format!(
            "key unwrap {how} --filter attr.label=kek --label no --key-type-class aes --data {}",
            BASE64_STANDARD.encode(bytes)
        )
    };
    both.0.error(&line(&gcm.replace("0x10", "0x11"), &wrapped));
    wrapped[47] ^= 1;
    both.0.error(&line(gcm, &wrapped));
}

#[test]
fn the_numbers_that_are_made_ahead_are_keys() {
    for name in [
        "aes-1", "aes-2", "aes-3", "secret-1", "rsa-1", "ec-1", "ec-2",
    ] {
        let key = numbers(name).unwrap();
        let reading = match key.algorithm {
            Algorithm::Rsa => Reading::RsaPrivate,
            Algorithm::Ec(_) => Reading::EcPrivate,
            other => Reading::Secret(other),
        };
        assert_eq!(
            Answer::from(&run_job(&(&Task::Read(reading, key.secret.clone())).into())),
            Answer::Key(key)
        );
    }
}
