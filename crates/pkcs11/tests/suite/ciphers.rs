//! Encryption and decryption.

use dojo_pkcs11::{
    Code,
    Direction::{self, Decrypt, Encrypt},
    ObjectHandle, Output,
    attribute::{AttributeType as A, KeyType},
    mechanism::{Mechanism, MechanismType as M, Oaep, PaddingHash, Parameter},
};

use crate::support::{App, NIST_KEY, ROOMY, assert_fails, data, hex};

const NIST_PLAINTEXT: &str = "6bc1bee22e409f96e93d7e117393172aae2d8a571e03ac9c9eb76fac45af8e51";

fn with_nist_key() -> (App, ObjectHandle) {
    let mut app = App::fips();
    let key = app.import(KeyType::AES, &hex(NIST_KEY), &[A::ENCRYPT, A::DECRYPT]);
    (app, key)
}

fn cbc(kind: M, block_len: u8) -> Mechanism {
    Mechanism {
        kind,
        parameter: Parameter::Iv((0..block_len).collect()),
    }
}

fn ctr(counter_bits: u64) -> Mechanism {
    let block = std::array::from_fn(|index| 0xf0 + index as u8);
    Mechanism {
        kind: M::AES_CTR,
        parameter: Parameter::Ctr {
            counter_bits,
            block,
        },
    }
}

pub(crate) fn gcm(kind: M, iv: &[u8], aad: &str) -> Mechanism {
    Mechanism {
        kind,
        parameter: Parameter::Gcm {
            iv: iv.to_vec(),
            aad: aad.into(),
            tag_bits: 128,
        },
    }
}

/// Processes `input` in parts of `size` bytes, trying an empty buffer first each time.
fn in_parts(
    app: &mut App,
    direction: Direction,
    mechanism: &Mechanism,
    key: ObjectHandle,
    input: &[u8],
    size: usize,
) -> Vec<u8> {
    let App { library, session } = app;
    library
        .cipher_init(*session, direction, mechanism, key)
        .unwrap();
    let mut output = Vec::new();
    for part in input.chunks(size).map(Some).chain([None]) {
        let mut call = |capacity| match part {
            Some(part) => library.cipher_update(*session, direction, part, Some(capacity)),
            None => library.cipher_final(*session, direction, Some(capacity)),
        };
        output.extend(match call(0).unwrap() {
            Output::Length(length) => data(call(length).unwrap()),
            Output::Data(data) => data,
        });
    }
    output
}

#[test]
fn the_aes_modes_match_nist_examples_however_the_data_is_split() {
    let (mut app, key) = with_nist_key();
    let plaintext = hex(NIST_PLAINTEXT);
    for (mechanism, expected) in [
        (
            M::AES_ECB.into(),
            "3ad77bb40d7a3660a89ecaf32466ef97f5d3d58503b9699de785895a96fdbaaf",
        ),
        (
            cbc(M::AES_CBC, 16),
            "7649abac8119b246cee98e9b12e9197d5086cb9b507219ee95db113a917678b2",
        ),
        (
            ctr(32),
            "874d6191b620e3261bef6864990db6ce9806f66b7970fdff8617187bb9fffdff",
        ),
    ] {
        let ciphertext = hex(expected);
        assert_eq!(
            app.cipher(Encrypt, &mechanism, key, &plaintext).unwrap(),
            ciphertext
        );
        for size in [1, 7, 16, 17, 32] {
            assert_eq!(
                in_parts(&mut app, Encrypt, &mechanism, key, &plaintext, size),
                ciphertext
            );
            assert_eq!(
                in_parts(&mut app, Decrypt, &mechanism, key, &ciphertext, size),
                plaintext
            );
        }
    }
}

#[test]
fn padding_is_added_and_removed_for_every_length() {
    let (mut app, key) = with_nist_key();
    let padded = cbc(M::AES_CBC_PAD, 16);
    for length in 0..=33 {
        let plaintext = vec![7; length];
        let ciphertext = in_parts(&mut app, Encrypt, &padded, key, &plaintext, 5);
        let padding = 16 - length % 16;
        let unpadded = app
            .cipher(Decrypt, &cbc(M::AES_CBC, 16), key, &ciphertext)
            .unwrap();
        assert_eq!(
            unpadded,
            [&plaintext[..], &vec![padding as u8; padding]].concat()
        );
        assert_eq!(
            app.cipher(Decrypt, &padded, key, &ciphertext).unwrap(),
            plaintext
        );
        assert_eq!(
            in_parts(&mut app, Decrypt, &padded, key, &ciphertext, 16),
            plaintext
        );
    }
    assert_fails(
        app.cipher(Decrypt, &padded, key, &[0; 16]),
        Code::ENCRYPTED_DATA_INVALID,
        "padding",
    );
    assert_fails(
        app.cipher(Decrypt, &padded, key, &[]),
        Code::ENCRYPTED_DATA_LEN_RANGE,
        "",
    );
}

#[test]
fn data_of_the_wrong_length_is_rejected() {
    let (mut app, key) = with_nist_key();
    // This counter starts at its largest value, so it has room for only one block.
    app.cipher(Encrypt, &ctr(8), key, &[0; 16]).unwrap();
    for (mechanism, length) in [
        (ctr(8), 17),
        (M::AES_ECB.into(), 15),
        (cbc(M::AES_CBC, 16), 16_288),
        (gcm(M::AES_GCM, &[0; 12], ""), 16_225),
    ] {
        assert_fails(
            app.cipher(Encrypt, &mechanism, key, &vec![0; length]),
            Code::DATA_LEN_RANGE,
            "",
        );
    }
}

#[test]
fn the_hsm_chooses_the_gcm_iv() {
    let (mut app, key) = with_nist_key();
    let own_iv = app.cipher(Encrypt, &gcm(M::AES_GCM, &[1; 12], ""), key, b"data");
    assert_fails(own_iv, Code::MECHANISM_PARAM_INVALID, "12 zero bytes");

    let zeros = gcm(M::AES_GCM, &[0; 12], "header");
    let iv = app
        .library
        .cipher_init(app.session, Encrypt, &zeros, key)
        .unwrap()
        .unwrap();
    let ciphertext = data(
        app.library
            .cipher(app.session, Encrypt, b"data", ROOMY)
            .unwrap(),
    );
    assert_eq!(
        app.cipher(Decrypt, &gcm(M::AES_GCM, &iv, "header"), key, &ciphertext)
            .unwrap(),
        b"data"
    );
    for wrong in [zeros.clone(), gcm(M::AES_GCM, &iv, "other")] {
        assert_fails(
            app.cipher(Decrypt, &wrong, key, &ciphertext),
            Code::ENCRYPTED_DATA_INVALID,
            "IV",
        );
    }

    let prefixed = gcm(M::CLOUDHSM_AES_GCM, &[], "header");
    assert_eq!(
        app.cipher(Decrypt, &prefixed, key, &[&iv, &ciphertext[..]].concat())
            .unwrap(),
        b"data"
    );
    let again = app.cipher(Encrypt, &prefixed, key, b"data").unwrap();
    assert_ne!(again[..12], iv);
    assert_eq!(
        app.cipher(Decrypt, &prefixed, key, &again).unwrap(),
        b"data"
    );

    app.library
        .cipher_init(app.session, Encrypt, &zeros, key)
        .unwrap();
    assert_fails(
        app.library.cipher_update(app.session, Encrypt, b"a", ROOMY),
        Code::MECHANISM_INVALID,
        "one call",
    );
}

#[test]
fn fips_mode_can_decrypt_with_triple_des_but_not_encrypt() {
    let mechanism = cbc(M::DES3_CBC_PAD, 8);
    let run = |mut app: App, direction, input: &[u8]| {
        let key = app.import(
            KeyType::DES3,
            &Vec::from_iter(0..24),
            &[A::ENCRYPT, A::DECRYPT],
        );
        app.cipher(direction, &mechanism, key, input)
    };
    let ciphertext = run(App::non_fips(), Encrypt, b"old records").unwrap();
    assert_eq!(
        run(App::fips(), Decrypt, &ciphertext).unwrap(),
        b"old records"
    );
    assert_fails(
        run(App::fips(), Encrypt, b"new"),
        Code::FUNCTION_FAILED,
        "FIPS",
    );
}

#[test]
fn fips_mode_encrypts_with_oaep_but_not_pkcs1_padding() {
    let mut app = App::fips();
    let [public, private] = app.generate_rsa(2048).unwrap();
    let oaep = |has_label| Mechanism {
        kind: M::RSA_PKCS_OAEP,
        parameter: Parameter::Oaep(Oaep {
            padding: PaddingHash {
                hash: M::SHA256,
                mgf: 2,
            },
            has_label,
        }),
    };
    let ciphertext = app
        .cipher(Encrypt, &oaep(false), public, &[9; 190])
        .unwrap();
    assert_eq!(
        app.cipher(Decrypt, &oaep(false), private, &ciphertext)
            .unwrap(),
        [9; 190]
    );
    assert_fails(
        app.cipher(Encrypt, &oaep(false), public, &[9; 191]),
        Code::DATA_LEN_RANGE,
        "190",
    );
    assert_fails(
        app.cipher(Encrypt, &oaep(true), public, b"a"),
        Code::MECHANISM_PARAM_INVALID,
        "label",
    );

    assert_fails(
        app.cipher(Encrypt, &M::RSA_PKCS.into(), public, b"a"),
        Code::FUNCTION_FAILED,
        "FIPS",
    );
    assert_fails(
        app.cipher(Decrypt, &M::RSA_PKCS.into(), private, &ciphertext),
        Code::ENCRYPTED_DATA_INVALID,
        "FIPS",
    );
}

#[test]
fn a_generated_triple_des_key_has_odd_parity() {
    let mut app = App::non_fips();
    app.library
        .generate_key(app.session, &M::DES3_KEY_GEN.into(), &[])
        .unwrap();
    let odd = app
        .newest_secret()
        .into_iter()
        .filter(|byte| byte.count_ones() % 2 == 1);
    assert_eq!(odd.count(), 24);
}
