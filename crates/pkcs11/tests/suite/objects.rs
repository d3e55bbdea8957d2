//! Templates, defaults, searches, and certificates.

use dojo_cluster::{cloud::CERTIFICATES_MAX, hsm::HsmType};
use dojo_pkcs11::{
    Code,
    attribute::{Attribute, AttributeType as A, KeyType, ObjectClass, Value},
    config::option,
    mechanism::MechanismType as M,
};

use crate::support::{App, P256, allow, assert_fails, hex, secret_key};

#[test]
fn keys_get_the_documented_defaults() {
    let mut app = App::fips();
    let generated = app.generate_aes(&[]).unwrap();
    let imported = app.import(KeyType::AES, &[0; 16], &[]);
    for (attribute, if_generated, if_imported) in [
        (A::TOKEN, false, false),
        (A::PRIVATE, true, true),
        (A::SENSITIVE, true, true),
        (A::EXTRACTABLE, true, true),
        (A::ENCRYPT, false, false),
        (A::SIGN, true, false),
        (A::LOCAL, true, false),
    ] {
        assert_eq!(
            app.get(generated, attribute),
            Ok(if_generated.into()),
            "{attribute}"
        );
        assert_eq!(
            app.get(imported, attribute),
            Ok(if_imported.into()),
            "{attribute}"
        );
    }
    assert_eq!(app.get_bytes(imported, A::CHECK_VALUE), hex("66e94b"));
    assert_fails(
        app.get(generated, A::VALUE),
        Code::ATTRIBUTE_SENSITIVE,
        "C_WrapKey",
    );
    assert_fails(
        app.get(generated, A::KEY_GEN_MECHANISM),
        Code::ATTRIBUTE_TYPE_INVALID,
        "CKA_KEY_GEN_MECHANISM",
    );
}

#[test]
fn a_rejected_template_names_the_attribute_and_creates_nothing() {
    let mut app = App::fips();
    let long = "x".repeat(128);
    for (attribute, value, code) in [
        (A::PRIVATE, false.into(), Code::ATTRIBUTE_VALUE_INVALID),
        (A::SENSITIVE, false.into(), Code::ATTRIBUTE_VALUE_INVALID),
        (
            A::LABEL,
            long.as_str().into(),
            Code::ATTRIBUTE_VALUE_INVALID,
        ),
        (
            A::LABEL,
            Value::Bytes(vec![0xff]),
            Code::ATTRIBUTE_VALUE_INVALID,
        ),
        (
            A::TOKEN,
            Value::Bytes(vec![1, 0, 0, 0]),
            Code::ATTRIBUTE_VALUE_INVALID,
        ),
        (A::TRUSTED, true.into(), Code::ATTRIBUTE_READ_ONLY),
        (A::LOCAL, true.into(), Code::ATTRIBUTE_READ_ONLY),
        (
            A::ALLOWED_MECHANISMS,
            "".into(),
            Code::ATTRIBUTE_TYPE_INVALID,
        ),
        (
            A::KEY_TYPE,
            KeyType::DES3.into(),
            Code::TEMPLATE_INCONSISTENT,
        ),
        (A::VALUE_LEN, 16.into(), Code::TEMPLATE_INCONSISTENT),
    ] {
        let result = app.generate_aes(&[Attribute {
            kind: attribute,
            value,
        }]);
        assert_fails(result, code, &attribute.to_string());
    }
    assert!(!app.cluster().has_keys());
}

#[test]
fn unsupported_sizes_and_types_fail_with_the_measured_codes() {
    let mut app = App::fips();
    for (mechanism, length, code) in [
        (M::AES_KEY_GEN, Some(48), Code::ATTRIBUTE_VALUE_INVALID),
        (M::AES_KEY_GEN, None, Code::TEMPLATE_INCOMPLETE),
        (M::GENERIC_SECRET_KEY_GEN, Some(1), Code::FUNCTION_FAILED),
        (
            M::GENERIC_SECRET_KEY_GEN,
            Some(1024),
            Code::ATTRIBUTE_VALUE_INVALID,
        ),
        (M::DES3_KEY_GEN, None, Code::FUNCTION_FAILED),
    ] {
        let template = Vec::from_iter(length.map(|length| Attribute::new(A::VALUE_LEN, length)));
        assert_fails(
            app.library
                .generate_key(app.session, &mechanism.into(), &template),
            code,
            "",
        );
    }
    assert_fails(
        app.generate_rsa(1024),
        Code::ATTRIBUTE_VALUE_INVALID,
        "2048 to 4096",
    );
    assert_fails(
        app.generate_ec(b"\x06\x03\x2b\x65\x70", &[]),
        Code::ATTRIBUTE_VALUE_INVALID,
        "non-FIPS",
    );
    let data_object = [Attribute::new(A::CLASS, ObjectClass::DATA)];
    assert_fails(
        app.library.create_object(app.session, &data_object),
        Code::TEMPLATE_INCOMPLETE,
        "CKO_DATA",
    );

    let ml_dsa = M::CLOUDHSM_ML_DSA_KEY_PAIR_GEN.into();
    let error = app
        .library
        .generate_key_pair(app.session, &ml_dsa, &[], &[])
        .unwrap_err();
    assert!(error.is_not_simulated);
}

#[test]
fn only_the_halves_of_a_pair_can_share_an_id() {
    let mut app = App::fips();
    let id = [Attribute::new(A::ID, "1")];
    let pair = app.generate_ec(P256, &id).unwrap();
    assert_eq!(app.find(&id), pair);
    assert_fails(
        app.generate_ec(P256, &id),
        Code::ATTRIBUTE_VALUE_INVALID,
        "unique",
    );
    assert_fails(
        app.generate_aes(&id),
        Code::ATTRIBUTE_VALUE_INVALID,
        "unique",
    );
}

#[test]
fn a_search_finds_only_what_the_user_can_see() {
    let mut app = App::fips();
    let [public, private] = app.generate_ec(P256, &allow(&[A::TOKEN])).unwrap();
    assert_eq!(
        app.find(&[Attribute::new(A::CLASS, ObjectClass::PRIVATE_KEY)]),
        [private]
    );
    assert_eq!(app.find(&secret_key(KeyType::AES)), []);
    app.library.find_objects_init(app.session, &[]).unwrap();
    assert_eq!(app.library.count_objects(app.session, 5), Ok(2));
    assert_eq!(app.library.find_objects(app.session, 1), Ok(vec![public]));
    app.library.find_objects_final(app.session).unwrap();

    app.library.logout(app.session).unwrap();
    assert_eq!(app.find(&[]), []);
    app.login("bob:password1").unwrap();
    assert_fails(
        app.get(public, A::CLASS),
        Code::OBJECT_HANDLE_INVALID,
        "log out",
    );
    let [visible] = app.find(&[])[..] else {
        panic!("bob should see only the public key");
    };
    assert_eq!(
        app.get(visible, A::CLASS),
        Ok(ObjectClass::PUBLIC_KEY.into())
    );
    assert_fails(
        app.library.destroy_object(app.session, visible),
        Code::FUNCTION_FAILED,
        "owner",
    );
}

#[test]
fn a_key_can_be_destroyed_but_not_changed() {
    let mut app = App::fips();
    let key = app.generate_aes(&allow(&[A::TOKEN])).unwrap();
    let change = app
        .library
        .set_attribute_values(app.session, key, &[Attribute::new(A::ID, "1")]);
    assert_fails(change, Code::FUNCTION_NOT_SUPPORTED, "key set-attribute");
    app.library.destroy_object(app.session, key).unwrap();
    assert!(!app.cluster().has_keys());

    let permanent = app
        .generate_aes(&[Attribute::new(A::DESTROYABLE, false)])
        .unwrap();
    assert_fails(
        app.library.destroy_object(app.session, permanent),
        Code::ACTION_PROHIBITED,
        "CKA_DESTROYABLE",
    );
}

fn certificate() -> Vec<Attribute> {
    vec![
        Attribute::new(A::CLASS, ObjectClass::CERTIFICATE),
        Attribute::new(A::CERTIFICATE_TYPE, 0),
        Attribute::new(A::SUBJECT, "subject"),
        Attribute::new(A::VALUE, "abc"),
    ]
}

#[test]
fn certificates_need_their_option_and_a_current_hsm_type() {
    for mut app in [
        App::fips(),
        App::with(HsmType::Hsm1, 2, &[option::CERTIFICATE_STORAGE]),
    ] {
        let result = app.library.create_object(app.session, &certificate());
        assert_fails(
            result,
            Code::FUNCTION_FAILED,
            "--enable-certificate-storage",
        );
    }
}

#[test]
fn certificates_are_public_modifiable_and_limited() {
    let mut app = App::logged_out(HsmType::Hsm2m, 2, &[option::CERTIFICATE_STORAGE]);
    let handle = app
        .library
        .create_object(app.session, &certificate())
        .unwrap();
    assert_eq!(app.get_bytes(handle, A::CHECK_VALUE), hex("a9993e"));
    let label = [Attribute::new(A::LABEL, "web")];
    app.library
        .set_attribute_values(app.session, handle, &label)
        .unwrap();
    assert_eq!(app.find(&label), [handle]);

    for _ in 1..CERTIFICATES_MAX {
        app.library
            .create_object(app.session, &certificate())
            .unwrap();
    }
    assert_fails(
        app.library.create_object(app.session, &certificate()),
        Code::FUNCTION_FAILED,
        "60",
    );
    app.library.destroy_object(app.session, handle).unwrap();
    assert_ne!(
        app.library
            .create_object(app.session, &certificate())
            .unwrap(),
        handle
    );
    assert_eq!(app.find(&label), []);
}
