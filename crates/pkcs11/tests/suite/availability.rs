//! Which keys a running application can still use when they're left on one HSM.

use dojo_cluster::hsm::HsmType;
use dojo_pkcs11::{
    Code, Direction, ObjectHandle,
    attribute::{Attribute, AttributeType as A, KeyType},
    config::option,
    mechanism::{Mechanism, MechanismType as M, Parameter},
};

use crate::{
    cluster_changes::{sign, with_token_key},
    support::{App, P256, allow, assert_fails, secret_key},
    warnings::take_warning_count,
};

/// Invalidates the application's handles, and finds its only key again.
fn log_in_again(app: &mut App) -> ObjectHandle {
    app.library.logout(app.session).unwrap();
    app.login("alice:password1").unwrap();
    app.find(&[])[0]
}

#[test]
fn a_held_key_signs_verifies_encrypts_and_decrypts_on_either_hsm() {
    for lost in 0..2 {
        let mut app = App::fips();
        let usages = allow(&[A::TOKEN, A::ENCRYPT, A::DECRYPT]);
        let key = app.generate_aes(&usages).unwrap();
        app.set_fault(lost, "unreachable");

        let mac = sign(&mut app, key).unwrap();
        app.verify(&M::AES_CMAC.into(), key, b"data", &mac).unwrap();
        let ecb = M::AES_ECB.into();
        let ciphertext = app.cipher(Direction::Encrypt, &ecb, key, &[7; 16]).unwrap();
        let plaintext = app.cipher(Direction::Decrypt, &ecb, key, &ciphertext);
        assert_eq!(plaintext.unwrap(), [7; 16]);
    }
}

#[test]
fn a_held_key_wraps_and_unwraps_but_not_into_a_token_key() {
    let (mut app, payload) = with_token_key(2, &[]);
    let key = app
        .generate_aes(&allow(&[A::TOKEN, A::WRAP, A::UNWRAP]))
        .unwrap();
    app.set_fault(1, "unreachable");

    let mechanism = M::CLOUDHSM_AES_KEY_WRAP_NO_PAD.into();
    let wrapped = app.wrap(&mechanism, key, payload).unwrap();
    let mut unwrap = |extra: &[A]| {
        let template = [secret_key(KeyType::AES), allow(extra)].concat();
        app.library
            .unwrap_key(app.session, &mechanism, key, &wrapped, &template)
    };
    assert_fails(unwrap(&[A::TOKEN]), Code::FUNCTION_FAILED, "availability");
    let copy = unwrap(&[A::SIGN]).unwrap();
    assert_eq!(
        sign(&mut app, copy).unwrap(),
        sign(&mut app, payload).unwrap()
    );

    let found = app.find(&[])[0];
    assert_fails(
        app.wrap(&mechanism, key, found),
        Code::FUNCTION_FAILED,
        "availability",
    );
}

#[test]
fn a_held_key_derives_session_keys_but_not_token_keys() {
    let mut app = App::with(HsmType::Hsm2m, 2, &[option::ECDH_WITHOUT_KDF]);
    let [public, private] = app.generate_ec(P256, &allow(&[A::TOKEN])).unwrap();
    app.set_fault(1, "unreachable");

    let mechanism = Mechanism {
        kind: M::ECDH1_DERIVE,
        parameter: Parameter::Ecdh {
            kdf: 1,
            has_shared_data: false,
            peer: app.get_bytes(public, A::EC_POINT),
        },
    };
    let mut derive = |extra: &[A]| {
        let length = vec![Attribute::new(A::VALUE_LEN, 32)];
        let template = [secret_key(KeyType::AES), length, allow(extra)].concat();
        app.library
            .derive_key(app.session, &mechanism, private, &template)
    };
    derive(&[]).unwrap();
    assert_fails(derive(&[A::TOKEN]), Code::FUNCTION_FAILED, "availability");
}

#[test]
fn a_key_is_held_from_the_search_that_found_it() {
    let (mut app, _) = with_token_key(2, &[]);
    let key = log_in_again(&mut app);
    assert_eq!(app.find(&[]), [key]);
    app.set_fault(1, "unreachable");
    sign(&mut app, key).unwrap();
}

#[test]
fn a_search_during_an_outage_returns_an_unusable_handle_and_leaves_the_held_one_alone() {
    let (mut app, key) = with_token_key(2, &[]);
    app.set_fault(1, "unreachable");
    let found = app.find(&[])[0];
    assert_eq!(app.find(&[]), [found]);
    let error = sign(&mut app, found).unwrap_err();
    assert_eq!(error.code, Code::FUNCTION_FAILED);
    let reason = error.reason.unwrap().text;
    assert!(reason.starts_with("Key 6 does not meet the availability requirements"));
    sign(&mut app, key).unwrap();

    app.set_fault(1, "healthy");
    sign(&mut app, found).unwrap();
    app.set_fault(0, "unreachable");
    sign(&mut app, found).unwrap();
}

#[test]
fn holding_a_key_does_not_help_after_a_logout_or_with_a_new_key() {
    let (mut app, key) = with_token_key(2, &[]);
    app.set_fault(1, "unreachable");
    sign(&mut app, key).unwrap();
    let generated = app.generate_aes(&allow(&[A::TOKEN]));
    assert_fails(generated, Code::FUNCTION_FAILED, "availability");

    let found = log_in_again(&mut app);
    assert_fails(sign(&mut app, key), Code::KEY_HANDLE_INVALID, "log out");
    assert_fails(sign(&mut app, found), Code::FUNCTION_FAILED, "availability");
}

#[test]
fn a_held_key_stops_working_when_it_is_deleted() {
    let (mut app, key) = with_token_key(2, &[]);
    app.set_fault(1, "unreachable");
    let found = app.find(&[])[0];
    app.library.destroy_object(app.session, found).unwrap();
    assert_fails(sign(&mut app, key), Code::KEY_HANDLE_INVALID, "deleted");
}

#[test]
fn a_held_key_needs_a_reachable_copy() {
    let mut app = App::with(HsmType::Hsm2m, 3, &[]);
    app.set_fault(2, "unreachable");
    let key = app.generate_aes(&allow(&[A::TOKEN])).unwrap();
    app.set_fault(2, "healthy");
    app.set_fault(1, "unreachable");
    sign(&mut app, key).unwrap();
    app.set_fault(0, "unreachable");
    assert_fails(sign(&mut app, key), Code::KEY_HANDLE_INVALID, "look it up");
}

#[test]
fn the_log_warns_about_a_restart_once_in_each_outage() {
    let (mut app, first) = with_token_key(2, &[]);
    let second = app.generate_aes(&allow(&[A::TOKEN])).unwrap();
    for (fault, warnings) in [("unreachable", 1), ("healthy", 0), ("unreachable", 1)] {
        app.set_fault(1, fault);
        for key in [first, second, first] {
            sign(&mut app, key).unwrap();
        }
        assert_eq!(take_warning_count(&mut app), warnings);
    }
}

#[test]
fn there_is_no_warning_if_a_restart_would_work() {
    for (hsm_count, options) in [(3, &[][..]), (2, &[option::SKIP_AVAILABILITY_CHECK])] {
        let (mut app, key) = with_token_key(hsm_count, options);
        app.set_fault(1, "unreachable");
        sign(&mut app, key).unwrap();
        assert_eq!(take_warning_count(&mut app), 0);
    }
}
