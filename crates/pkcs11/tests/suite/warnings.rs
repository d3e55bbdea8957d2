//! Calls that succeed here but are logged because they might not work on CloudHSM.

use dojo_cluster::{client::log::Level, hsm::HsmType};
use dojo_pkcs11::{
    Direction, attribute::AttributeType as A, config::option, mechanism::MechanismType as M,
};

use crate::{
    ciphers::gcm,
    support::{App, P256, ROOMY, allow},
};

pub(crate) fn take_warning_count(app: &mut App) -> usize {
    app.library
        .0
        .log
        .drain(..)
        .filter(|entry| entry.level == Level::Warn)
        .count()
}

#[test]
fn a_single_part_call_after_an_update_is_logged() {
    let mut app = App::fips();
    let [_, key] = app.generate_ec(P256, &[]).unwrap();
    for (has_update, last, warnings) in [(true, "b", 1), (true, "", 0), (false, "b", 0)] {
        app.library
            .sign_init(app.session, &M::ECDSA_SHA256.into(), key)
            .unwrap();
        if has_update {
            app.library.sign_update(app.session, b"a").unwrap();
        }
        app.library
            .sign(app.session, last.as_bytes(), ROOMY)
            .unwrap();
        assert_eq!(take_warning_count(&mut app), warnings);
    }
}

#[test]
fn raw_ecdsa_on_something_other_than_a_digest_is_logged() {
    let mut app = App::fips();
    let [_, key] = app.generate_ec(P256, &[]).unwrap();
    for (length, warnings) in [(15, 1), (32, 0), (200, 1)] {
        app.sign(&M::ECDSA.into(), key, &vec![1; length]).unwrap();
        assert_eq!(take_warning_count(&mut app), warnings);
    }
}

#[test]
fn a_weak_digest_is_logged_once_if_a_hashing_mechanism_would_reject_it() {
    const P384: &[u8] = b"\x06\x05\x2b\x81\x04\x00\x22";
    let allows_weak = App::with(HsmType::Hsm2m, 2, &[option::WEAK_HASHES]);
    for (mut app, curve, length, warnings) in [
        (App::fips(), P256, 20, 1),
        (App::fips(), P256, 32, 0),
        (App::fips(), P384, 32, 1),
        (App::fips(), P384, 48, 0),
        (App::non_fips(), P384, 32, 0),
        (allows_weak, P384, 32, 0),
    ] {
        let [_, key] = app.generate_ec(curve, &[]).unwrap();
        for _ in 0..2 {
            app.sign(&M::ECDSA.into(), key, &vec![1; length]).unwrap();
        }
        assert_eq!(take_warning_count(&mut app), warnings);
    }
}

#[test]
fn a_search_before_login_is_logged() {
    for (mut app, warnings) in [
        (App::logged_out(HsmType::Hsm2m, 2, &[]), 1),
        (App::fips(), 0),
    ] {
        assert_eq!(app.find(&[]), []);
        assert_eq!(take_warning_count(&mut app), warnings);
    }
}

#[test]
fn the_timing_of_a_gcm_iv_is_logged_once() {
    let mut app = App::fips();
    let key = app.generate_aes(&allow(&[A::ENCRYPT])).unwrap();
    for warnings in [1, 0] {
        app.cipher(
            Direction::Encrypt,
            &gcm(M::AES_GCM, &[0; 12], ""),
            key,
            b"a",
        )
        .unwrap();
        assert_eq!(take_warning_count(&mut app), warnings);
    }
}
