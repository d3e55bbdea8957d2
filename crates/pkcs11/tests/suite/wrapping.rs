//! Wrapping, unwrapping, and deriving keys.

use dojo_cluster::hsm::{HsmType, Opcode};
use dojo_pkcs11::{
    Code, ObjectHandle, Result,
    attribute::{Attribute, AttributeType as A, KeyType, ObjectClass, Value},
    config::option,
    mechanism::{KdfInput, Mechanism, MechanismType as M, Oaep, PaddingHash, Parameter},
};

use crate::support::{App, NIST_KEY, P256, allow, assert_fails, hex, secret_key};

fn unwrap(
    app: &mut App,
    mechanism: &Mechanism,
    key: ObjectHandle,
    wrapped: &[u8],
    extra: &[Attribute],
) -> Result<ObjectHandle> {
    let template = [&secret_key(KeyType::AES), extra].concat();
    app.library
        .unwrap_key(app.session, mechanism, key, wrapped, &template)
}

#[test]
fn the_vendor_key_wrap_matches_rfc_3394_and_the_standard_one_is_rejected() {
    let mut app = App::fips();
    let wrapping_key = app.import(KeyType::AES, &Vec::from_iter(0..16), &[A::WRAP]);
    let key = app.import(KeyType::AES, &hex("00112233445566778899aabbccddeeff"), &[]);
    let wrapped = app.wrap(&M::CLOUDHSM_AES_KEY_WRAP_NO_PAD.into(), wrapping_key, key);
    assert_eq!(
        wrapped,
        Ok(hex("1fa68b0a8112b447aef34bd8fb5a7b829d3e862371d2cfe5"))
    );
    assert_fails(
        app.wrap(&M::AES_KEY_WRAP.into(), wrapping_key, key),
        Code::MECHANISM_INVALID,
        "_NO_PAD",
    );
}

#[test]
fn every_mechanism_unwraps_what_it_wrapped() {
    let mut app = App::non_fips();
    let aes = app.generate_aes(&allow(&[A::WRAP, A::UNWRAP])).unwrap();
    let rsa = app.generate_rsa(2048).unwrap();
    let key = app.import(KeyType::AES, &hex(NIST_KEY), &[]);
    let oaep = Oaep {
        padding: PaddingHash {
            hash: M::SHA256,
            mgf: 2,
        },
        has_label: false,
    };
    let gcm = Parameter::Gcm {
        iv: Vec::new(),
        aad: b"header".to_vec(),
        tag_bits: 96,
    };
    for (kind, parameter, [wrapping_key, unwrapping_key]) in [
        (M::CLOUDHSM_AES_KEY_WRAP_NO_PAD, Parameter::None, [aes; 2]),
        (
            M::CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD,
            Parameter::None,
            [aes; 2],
        ),
        (M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD, Parameter::None, [aes; 2]),
        (M::CLOUDHSM_AES_GCM, gcm, [aes; 2]),
        (M::RSA_PKCS, Parameter::None, rsa),
        (M::RSA_PKCS_OAEP, Parameter::Oaep(oaep), rsa),
        (M::RSA_AES_KEY_WRAP, Parameter::RsaAes(256, oaep), rsa),
    ] {
        let mechanism = Mechanism { kind, parameter };
        let wrapped = app.wrap(&mechanism, wrapping_key, key).unwrap();
        unwrap(&mut app, &mechanism, unwrapping_key, &wrapped, &[]).unwrap();
        assert_eq!(app.newest_secret(), hex(NIST_KEY), "{kind}");
        let truncated = unwrap(&mut app, &mechanism, unwrapping_key, &wrapped[1..], &[]);
        assert_fails(truncated, Code::WRAPPED_KEY_INVALID, "");
    }
}

#[test]
fn a_private_key_still_signs_after_a_round_trip() {
    let mut app = App::fips();
    let aes = app.generate_aes(&allow(&[A::WRAP, A::UNWRAP])).unwrap();
    let [public, private] = app.generate_ec(P256, &[]).unwrap();
    let mechanism = M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD.into();
    let wrapped = app.wrap(&mechanism, aes, private).unwrap();
    let template = [
        Attribute::new(A::CLASS, ObjectClass::PRIVATE_KEY),
        Attribute::new(A::KEY_TYPE, KeyType::EC),
        Attribute::new(A::SIGN, true),
    ];
    let copy = app
        .library
        .unwrap_key(app.session, &mechanism, aes, &wrapped, &template)
        .unwrap();
    let signature = app.sign(&M::ECDSA_SHA256.into(), copy, b"data").unwrap();
    app.verify(&M::ECDSA_SHA256.into(), public, b"data", &signature)
        .unwrap();
}

#[test]
fn attributes_and_templates_limit_what_can_be_wrapped_and_unwrapped() {
    let mut app = App::fips();
    let mechanism = M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD.into();
    let not_extractable = Attribute::new(A::EXTRACTABLE, false);
    let templates = vec![
        Attribute::new(A::WRAP_TEMPLATE, Value::Template(allow(&[A::ENCRYPT]))),
        Attribute::new(
            A::UNWRAP_TEMPLATE,
            Value::Template(vec![not_extractable.clone()]),
        ),
    ];
    let guard = app
        .generate_aes(&[allow(&[A::WRAP, A::UNWRAP]), templates].concat())
        .unwrap();
    assert_eq!(
        app.get(guard, A::WRAP_TEMPLATE),
        Ok(Value::Template(allow(&[A::ENCRYPT])))
    );

    for (template, code) in [
        (vec![not_extractable], Code::KEY_UNEXTRACTABLE),
        (
            allow(&[A::ENCRYPT, A::WRAP_WITH_TRUSTED]),
            Code::KEY_NOT_WRAPPABLE,
        ),
        (allow(&[A::DECRYPT]), Code::KEY_HANDLE_INVALID),
    ] {
        let key = app.generate_aes(&template).unwrap();
        assert_fails(app.wrap(&mechanism, guard, key), code, "");
    }

    let key = app.generate_aes(&allow(&[A::ENCRYPT])).unwrap();
    let wrapped = app.wrap(&mechanism, guard, key).unwrap();
    let mut unwrap = |extra: &[Attribute]| unwrap(&mut app, &mechanism, guard, &wrapped, extra);
    assert_fails(
        unwrap(&allow(&[A::EXTRACTABLE])),
        Code::TEMPLATE_INCONSISTENT,
        "CKA_EXTRACTABLE",
    );
    assert_fails(
        unwrap(&[Attribute::new(A::VALUE_LEN, 32)]),
        Code::ATTRIBUTE_TYPE_INVALID,
        "CKA_VALUE_LEN",
    );
    let copy = unwrap(&[]).unwrap();
    assert_eq!(app.get(copy, A::EXTRACTABLE), Ok(false.into()));
}

#[test]
fn unwrapping_cannot_create_a_key_that_generating_could_not() {
    let mut app = App::fips();
    for kind in [A::SENSITIVE, A::PRIVATE] {
        let template = Value::Template(vec![Attribute::new(kind, false)]);
        assert_fails(
            app.generate_aes(&[Attribute::new(A::UNWRAP_TEMPLATE, template)]),
            Code::ATTRIBUTE_VALUE_INVALID,
            "can't be false",
        );
    }

    // A wrapped RSA private key is longer than any generic secret.
    let mechanism = M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD.into();
    let guard = app.generate_aes(&allow(&[A::WRAP, A::UNWRAP])).unwrap();
    let [_, private] = app.generate_rsa(2048).unwrap();
    let wrapped = app.wrap(&mechanism, guard, private).unwrap();
    let template = secret_key(KeyType::GENERIC_SECRET);
    assert_fails(
        app.library
            .unwrap_key(app.session, &mechanism, guard, &wrapped, &template),
        Code::ATTRIBUTE_VALUE_INVALID,
        "1 to 800",
    );
}

fn derive(
    app: &mut App,
    mechanism: &Mechanism,
    base_key: ObjectHandle,
    length: usize,
) -> Result<Vec<u8>> {
    let template = [
        secret_key(KeyType::GENERIC_SECRET),
        vec![Attribute::new(A::VALUE_LEN, length)],
    ];
    app.library
        .derive_key(app.session, mechanism, base_key, &template.concat())?;
    Ok(app.newest_secret())
}

/// The expected keys come from `openssl kdf KBKDF`.
#[test]
fn the_counter_kdf_matches_openssl() {
    use KdfInput::{Bytes, Context, Counter, Label, Length};
    let mut app = App::fips();
    let key = app.import(KeyType::AES, &hex(NIST_KEY), &[A::DERIVE]);
    let kdf = |prf, inputs| Mechanism {
        kind: M::CLOUDHSM_SP800_108_COUNTER_KDF,
        parameter: Parameter::CounterKdf(prf, inputs),
    };
    let length = |bits| Length { method: 1, bits };

    let hmac = kdf(
        M::SHA256_HMAC,
        vec![
            Counter(32),
            length(32),
            Label("label".into()),
            Context("context".into()),
        ],
    );
    let expected =
        "f1a8edaf61548f316cb63fbbf52baf20f3cd4dbc81b7c00d8e0cec08956c32f9013677637de26793";
    assert_eq!(derive(&mut app, &hmac, key, 40), Ok(hex(expected)));

    let cmac = kdf(
        M::AES_CMAC,
        vec![Counter(32), Bytes("label\0context".into()), length(32)],
    );
    let expected =
        "a300fcb765b39d16a5b4b1e32f812765bbd0ebc9f403627dec52879d8bd3d7346c88d24ac7f0ab30";
    assert_eq!(derive(&mut app, &cmac, key, 40), Ok(hex(expected)));
    let mut logs = app
        .cluster()
        .nodes()
        .iter()
        .map(|node| node.hsm().audit_log());
    assert!(logs.any(|log| log.iter().any(|event| event.opcode == Opcode::DeriveKey)));

    for inputs in [
        vec![length(32)],
        vec![Counter(8)],
        vec![Counter(16), length(8)],
    ] {
        assert_fails(
            derive(&mut app, &kdf(M::AES_CMAC, inputs), key, 40),
            Code::MECHANISM_PARAM_INVALID,
            "",
        );
    }
}

#[test]
fn both_sides_of_ecdh_agree_once_it_is_enabled() {
    let exchange = |app: &mut App, kdf| {
        let pairs = [(); 2].map(|()| app.generate_ec(P256, &[]).unwrap());
        [(0, 1), (1, 0)].map(|(own, other)| {
            let peer = app.get_bytes(pairs[other][0], A::EC_POINT);
            let parameter = Parameter::Ecdh {
                kdf,
                has_shared_data: false,
                peer,
            };
            derive(
                app,
                &Mechanism {
                    kind: M::ECDH1_DERIVE,
                    parameter,
                },
                pairs[own][1],
                32,
            )
        })
    };
    let [disabled, _] = exchange(&mut App::fips(), 1);
    assert_fails(
        disabled,
        Code::MECHANISM_PARAM_INVALID,
        "--enable-ecdh-without-kdf",
    );

    let mut app = App::with(HsmType::Hsm2m, 2, &[option::ECDH_WITHOUT_KDF]);
    let [first, second] = exchange(&mut app, 1);
    assert_eq!(first.unwrap(), second.unwrap());
    let [vendor_defined, _] = exchange(&mut app, 0x8000_0001);
    assert!(vendor_defined.unwrap_err().is_not_simulated);
}

#[test]
fn key_wrap_accepts_only_its_default_iv() {
    let mut app = App::fips();
    let wrapping_key = app.generate_aes(&allow(&[A::WRAP, A::UNWRAP])).unwrap();
    let key = app.import(KeyType::AES, &hex(NIST_KEY), &[]);
    for (kind, accepts_default) in [
        (M::CLOUDHSM_AES_KEY_WRAP_NO_PAD, true),
        (M::CLOUDHSM_AES_KEY_WRAP_PKCS5_PAD, true),
        (M::CLOUDHSM_AES_KEY_WRAP_ZERO_PAD, false),
    ] {
        let with_iv = |iv: &[u8]| Mechanism {
            kind,
            parameter: Parameter::Iv(iv.to_vec()),
        };
        let wrapped = app.wrap(&kind.into(), wrapping_key, key).unwrap();
        assert_eq!(
            app.wrap(&with_iv(&[0xa6; 8]), wrapping_key, key).is_ok(),
            accepts_default
        );
        assert_fails(
            app.wrap(&with_iv(b"12345678"), wrapping_key, key),
            Code::MECHANISM_PARAM_INVALID,
            "IV",
        );
        assert_fails(
            unwrap(&mut app, &with_iv(&[0xa6; 3]), wrapping_key, &wrapped, &[]),
            Code::MECHANISM_PARAM_INVALID,
            "IV",
        );
    }
}

#[test]
fn an_ecdh_key_can_be_sensitive_but_must_be_extractable() {
    let mut app = App::with(HsmType::Hsm2m, 2, &[option::ECDH_WITHOUT_KDF]);
    let [public, private] = app.generate_ec(P256, &[]).unwrap();
    let mechanism = Mechanism {
        kind: M::ECDH1_DERIVE,
        parameter: Parameter::Ecdh {
            kdf: 1,
            has_shared_data: false,
            peer: app.get_bytes(public, A::EC_POINT),
        },
    };
    let mut derive_with = |extra| {
        let template = [
            secret_key(KeyType::AES),
            vec![Attribute::new(A::VALUE_LEN, 32), extra],
        ];
        app.library
            .derive_key(app.session, &mechanism, private, &template.concat())
    };
    derive_with(Attribute::new(A::SENSITIVE, true)).unwrap();
    assert_fails(
        derive_with(Attribute::new(A::EXTRACTABLE, false)),
        Code::ATTRIBUTE_VALUE_INVALID,
        "CKA_EXTRACTABLE",
    );
}
