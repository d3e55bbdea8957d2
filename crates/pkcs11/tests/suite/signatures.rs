//! Digests, signatures, and message authentication codes. The workspace's tests check signatures
//! with OpenSSL.

use dojo_base::crypto::keys::Hash;
use dojo_cluster::hsm::HsmType;
use dojo_pkcs11::{
    Code, Output,
    attribute::{Attribute, AttributeType as A, KeyType, ObjectClass},
    config::option,
    mechanism::{Mechanism, MechanismType as M, PaddingHash, Parameter},
};

use crate::support::{App, NIST_KEY, P256, ROOMY, allow, assert_fails, data, hex};

fn pss(kind: M, hash: M, mgf: u64, salt_len: u64) -> Mechanism {
    Mechanism {
        kind,
        parameter: Parameter::Pss(PaddingHash { hash, mgf }, salt_len),
    }
}

#[test]
fn a_digest_survives_a_short_buffer() {
    let App {
        mut library,
        session,
    } = App::logged_out(HsmType::Hsm2m, 1, &[]);
    library.digest_init(session, &M::SHA256.into()).unwrap();
    assert_fails(
        library.digest_init(session, &M::SHA256.into()),
        Code::OPERATION_ACTIVE,
        "C_DigestInit",
    );
    library.digest_update(session, b"a").unwrap();
    assert_eq!(
        library.digest(session, b"bc", Some(31)),
        Ok(Output::Length(32))
    );
    assert_eq!(
        data(library.digest(session, b"bc", Some(32)).unwrap())[..4],
        hex("ba7816bf")
    );
    assert_fails(
        library.digest(session, b"", ROOMY),
        Code::OPERATION_NOT_INITIALIZED,
        "C_DigestInit",
    );
}

#[test]
fn macs_match_the_examples_in_rfc_4231_and_4493() {
    let mut app = App::fips();
    let secret = app.import(KeyType::GENERIC_SECRET, &[0x0b; 20], &[A::SIGN, A::VERIFY]);
    let hmac = app
        .sign(&M::SHA256_HMAC.into(), secret, b"Hi There")
        .unwrap();
    assert_eq!(
        hmac,
        hex("b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7")
    );
    app.verify(&M::SHA256_HMAC.into(), secret, b"Hi There", &hmac)
        .unwrap();
    assert_fails(
        app.verify(&M::SHA256_HMAC.into(), secret, b"Hi there", &hmac),
        Code::SIGNATURE_INVALID,
        "",
    );
    app.sign(&M::SHA256_HMAC.into(), secret, &[0; 16_288])
        .unwrap();
    assert_fails(
        app.sign(&M::SHA256_HMAC.into(), secret, &[0; 16_289]),
        Code::DATA_LEN_RANGE,
        "16288",
    );

    let aes = app.import(KeyType::AES, &hex(NIST_KEY), &[A::SIGN]);
    let cmac = app.sign(
        &M::AES_CMAC.into(),
        aes,
        &hex("6bc1bee22e409f96e93d7e117393172a"),
    );
    assert_eq!(cmac, Ok(hex("070a16b46b4d4144f79bdd9dd04a287c")));
}

#[test]
fn ecdsa_works_on_every_curve_in_parts_and_on_a_digest() {
    let mut app = App::fips();
    let secg = |number: u8| [&b"\x06\x05\x2b\x81\x04\x00"[..], &[number]].concat();
    for curve in [
        P256.to_vec(),
        secg(0x21),
        secg(0x22),
        secg(0x23),
        secg(0x0a),
    ] {
        let [public, private] = app.generate_ec(&curve, &[]).unwrap();
        app.library
            .sign_init(app.session, &M::ECDSA_SHA512.into(), private)
            .unwrap();
        app.library.sign_update(app.session, b"in ").unwrap();
        app.library.sign_update(app.session, b"parts").unwrap();
        let signature = data(app.library.sign(app.session, &[], ROOMY).unwrap());

        // Verify with an imported copy of the public key, to check its encoding too.
        let copy = [
            Attribute::new(A::CLASS, ObjectClass::PUBLIC_KEY),
            Attribute::new(A::KEY_TYPE, KeyType::EC),
            Attribute::new(A::VERIFY, true),
            Attribute::new(A::EC_PARAMS, &curve[..]),
            Attribute::new(A::EC_POINT, &app.get_bytes(public, A::EC_POINT)[..]),
        ];
        let copy = app.library.create_object(app.session, &copy).unwrap();
        let digest = Hash::Sha512.digest(b"in parts");
        app.verify(&M::ECDSA.into(), copy, &digest, &signature)
            .unwrap();
        assert_fails(
            app.verify(&M::ECDSA.into(), copy, &digest, &signature[1..]),
            Code::SIGNATURE_LEN_RANGE,
            "DER",
        );
    }
}

#[test]
fn only_fips_mode_rejects_a_weak_hash() {
    let sign = |mut app: App| {
        let [_, private] = app.generate_ec(P256, &[]).unwrap();
        app.sign(&M::ECDSA_SHA1.into(), private, b"data")
    };
    assert_fails(sign(App::fips()), Code::FUNCTION_FAILED, "stronger hash");
    sign(App::non_fips()).unwrap();
    sign(App::with(HsmType::Hsm2m, 2, &[option::WEAK_HASHES])).unwrap();
}

#[test]
fn the_rsa_mechanisms_agree_with_each_other() {
    let mut app = App::fips();
    let [public, private] = app.generate_rsa(2048).unwrap();
    let digest = Hash::Sha256.digest(b"data");
    let digest_info = Hash::Sha256.digest_info(&digest);
    let padded = [&[0, 1], &[0xff; 202][..], &[0], &digest_info].concat();
    let signature = app
        .sign(&M::SHA256_RSA_PKCS.into(), private, b"data")
        .unwrap();
    for (mechanism, input) in [(M::RSA_PKCS, &digest_info), (M::RSA_X_509, &padded)] {
        assert_eq!(
            app.sign(&mechanism.into(), private, input).unwrap(),
            signature
        );
        app.verify(&mechanism.into(), public, input, &signature)
            .unwrap();
    }
    assert_fails(
        app.sign(&M::RSA_X_509.into(), private, &[0xff; 256]),
        Code::DATA_INVALID,
        "modulus",
    );

    let signature = app
        .sign(
            &pss(M::SHA256_RSA_PKCS_PSS, M::SHA256, 2, 32),
            private,
            b"data",
        )
        .unwrap();
    let on_digest = pss(M::RSA_PKCS_PSS, M::SHA256, 2, 32);
    app.verify(&on_digest, public, &digest, &signature).unwrap();
    assert_fails(
        app.sign(&on_digest, private, b"data"),
        Code::DATA_LEN_RANGE,
        "32 bytes",
    );
    for bad in [
        pss(M::RSA_PKCS_PSS, M::SHA256, 1, 32),
        pss(M::RSA_PKCS_PSS, M::SHA256, 2, 223),
        pss(M::SHA384_RSA_PKCS_PSS, M::SHA256, 2, 32),
    ] {
        assert_fails(
            app.sign(&bad, private, &digest),
            Code::MECHANISM_PARAM_INVALID,
            "",
        );
    }

    app.library
        .sign_init(app.session, &M::RSA_PKCS.into(), private)
        .unwrap();
    assert_fails(
        app.library.sign_update(app.session, b"a"),
        Code::MECHANISM_INVALID,
        "one call",
    );
    assert_fails(
        app.sign(&M::RSA_PKCS.into(), public, b"a"),
        Code::KEY_TYPE_INCONSISTENT,
        "wrong half",
    );
    assert_fails(
        app.sign(&M::ECDSA.into(), private, b"a"),
        Code::KEY_TYPE_INCONSISTENT,
        "RSA keys",
    );
}

#[test]
fn ed25519_has_a_pure_and_a_prehashed_form() {
    let mut app = App::non_fips();
    let [public, private] = app.generate_ec(b"\x06\x03\x2b\x65\x70", &[]).unwrap();
    assert_eq!(app.get_bytes(public, A::EC_POINT).len(), 44);
    let pure = Mechanism::from(M::CLOUDHSM_EDDSA);
    let prehashed = Mechanism {
        parameter: Parameter::Eddsa {
            prehash: true,
            has_context: false,
        },
        ..pure
    };
    for (mechanism, other) in [(&pure, &prehashed), (&prehashed, &pure)] {
        let signature = app.sign(mechanism, private, b"data").unwrap();
        app.verify(mechanism, public, b"data", &signature).unwrap();
        assert_fails(
            app.verify(other, public, b"data", &signature),
            Code::SIGNATURE_INVALID,
            "",
        );
    }
}

#[test]
fn the_configuration_decides_when_an_unusable_key_is_rejected() {
    for (options, init_fails) in [
        (&[][..], true),
        (&[option::SKIP_VALIDATION_AT_INIT][..], false),
    ] {
        let mut app = App::with(HsmType::Hsm2m, 2, options);
        let key = app.import(KeyType::AES, &[1; 16], &[]);
        let init = app.library.sign_init(app.session, &M::AES_CMAC.into(), key);
        assert_eq!(init.is_err(), init_fails);
        let result = init.and_then(|()| app.library.sign(app.session, b"data", ROOMY));
        assert_fails(result, Code::KEY_FUNCTION_NOT_PERMITTED, "CKA_SIGN");
    }
}

#[test]
fn an_imported_ec_key_matches_the_example_in_rfc_6979() {
    let mut app = App::fips();
    let mut import = |class, usage, attribute, value: &str| {
        let template = vec![
            Attribute::new(A::CLASS, class),
            Attribute::new(A::KEY_TYPE, KeyType::EC),
            Attribute::new(A::EC_PARAMS, P256),
            Attribute::new(attribute, &hex(value)[..]),
        ];
        app.library
            .create_object(app.session, &[template, allow(&[usage])].concat())
            .unwrap()
    };
    let scalar = "00c9afa9d845ba75166b5c215767b1d6934e50c3db36e89b127b8a622b120f6721";
    let point = "0460fed4ba255a9d31c961eb74c6356d68c049b8923b61fa6ce669622e60f29fb6\
                 7903fe1008b8bc99a41ae9e95628bc64f2f1b20c2d7e9f5177a3c294d4462299";
    let private = import(ObjectClass::PRIVATE_KEY, A::SIGN, A::VALUE, scalar);
    let public = import(ObjectClass::PUBLIC_KEY, A::VERIFY, A::EC_POINT, point);
    let signature = app
        .sign(&M::ECDSA_SHA256.into(), private, b"sample")
        .unwrap();
    app.verify(&M::ECDSA_SHA256.into(), public, b"sample", &signature)
        .unwrap();
}

#[test]
fn secp256k1_signatures_are_not_normalized() {
    let mut app = App::fips();
    let [public, private] = app.generate_ec(&hex("06052b8104000a"), &[]).unwrap();
    let mut high = 0;
    for number in 1..=20 {
        let digest = [number; 32];
        let signature = app.sign(&M::ECDSA.into(), private, &digest).unwrap();
        app.verify(&M::ECDSA.into(), public, &digest, &signature)
            .unwrap();
        high += usize::from(signature[32] >= 0x80);
    }
    assert!((4..=16).contains(&high), "{high}");
}
