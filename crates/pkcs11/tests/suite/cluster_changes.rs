//! What a running application sees when HSMs fail, leave, and join.

use dojo_base::clock::LabTime;
use dojo_cluster::{
    cloud::Node,
    hsm::{Card, HsmType, UserType},
    secret::{Salt, Secret},
};
use dojo_pkcs11::{
    Code, ObjectHandle, Result, attribute::AttributeType as A, config::option,
    mechanism::MechanismType as M,
};

use crate::support::{ADDRESSES, App, allow, assert_fails};

pub(crate) fn with_token_key(hsm_count: usize, options: &[&str]) -> (App, ObjectHandle) {
    let mut app = App::with(HsmType::Hsm2m, hsm_count, options);
    let key = app.generate_aes(&allow(&[A::TOKEN])).unwrap();
    (app, key)
}

pub(crate) fn sign(app: &mut App, key: ObjectHandle) -> Result<Vec<u8>> {
    app.sign(&M::AES_CMAC.into(), key, b"data")
}

#[test]
fn one_hsm_allows_session_keys_but_no_token_keys() {
    let mut app = App::with(HsmType::Hsm2m, 1, &[]);
    app.generate_aes(&[]).unwrap();
    assert_fails(
        app.generate_aes(&allow(&[A::TOKEN])),
        Code::FUNCTION_FAILED,
        "two reachable HSMs",
    );

    let (mut app, key) = with_token_key(1, &[option::SKIP_AVAILABILITY_CHECK]);
    sign(&mut app, key).unwrap();
}

#[test]
fn three_hsms_survive_the_loss_of_any_one() {
    for (index, address) in ADDRESSES.into_iter().enumerate() {
        let (mut app, key) = with_token_key(3, &[]);
        app.set_fault(index, "drops sign");
        for _ in ADDRESSES {
            sign(&mut app, key).unwrap();
        }
        assert!(app.cluster().faults(address).unwrap().is_healthy());
        assert!(app.cluster().remove(address));
        sign(&mut app, key).unwrap();
    }
}

#[test]
fn a_scheduled_fault_on_any_hsm_fails_exactly_one_call() {
    for index in 0..2 {
        let (mut app, key) = with_token_key(2, &[]);
        app.set_fault(index, "fails sign 1 invalid-input");
        let failures = (0..4).filter_map(|_| sign(&mut app, key).err());
        let codes: Vec<_> = failures.map(|error| error.code).collect();
        assert_eq!(codes, [Code::FUNCTION_FAILED]);
    }
}

#[test]
fn losing_every_hsm_is_a_device_error_until_one_returns() {
    let (mut app, key) = with_token_key(1, &[option::SKIP_AVAILABILITY_CHECK]);
    let session_key = app.generate_aes(&[]).unwrap();
    app.set_fault(0, "unreachable");
    assert_fails(sign(&mut app, key), Code::DEVICE_ERROR, "retry");

    app.set_fault(0, "healthy");
    sign(&mut app, key).unwrap();
    assert_fails(
        sign(&mut app, session_key),
        Code::KEY_HANDLE_INVALID,
        "its HSM",
    );
}

#[test]
fn the_library_logs_in_on_a_replacement_hsm() {
    let (mut app, key) = with_token_key(2, &[]);
    app.cluster().remove(ADDRESSES[0]);
    let found = app.find(&[])[0];
    assert_fails(sign(&mut app, found), Code::FUNCTION_FAILED, "availability");

    let source = app.cluster().clone_source().unwrap();
    let hsm = source.restored("hsm-new".to_owned(), Card::default(), LabTime::default());
    app.cluster()
        .add(Node::new(ADDRESSES[2], "us-west-2c", hsm));
    sign(&mut app, found).unwrap();
    sign(&mut app, key).unwrap();
}

#[test]
fn reconnecting_with_an_old_password_does_not_lock_the_user_out() {
    let (mut app, key) = with_token_key(3, &[]);
    app.set_fault(2, "unreachable");
    sign(&mut app, key).unwrap();
    let changed = Secret::new(&Salt::from_seed(1), "password2");
    app.cluster().update_hsm(ADDRESSES[2], |hsm| {
        hsm.set_user_password(UserType::Cu, "alice", changed)
    });

    app.set_fault(2, "healthy");
    for _ in 0..10 {
        sign(&mut app, key).unwrap();
    }
    let hsm = app.cluster().hsm_at(ADDRESSES[2]).unwrap();
    assert_eq!(hsm.user(UserType::Cu, "alice").unwrap().login_failures(), 1);
}

#[test]
fn a_fault_during_a_reconnection_does_not_exclude_the_hsm() {
    let (mut app, _) = with_token_key(2, &[]);
    app.set_fault(1, "unreachable");
    let key = app.find(&[])[0];
    assert!(sign(&mut app, key).is_err());
    app.set_fault(1, "healthy");
    app.set_fault(1, "fails 1 invalid-input");
    assert!(sign(&mut app, key).is_err());
    sign(&mut app, key).unwrap();
}

#[test]
fn a_key_becomes_usable_once_the_cluster_has_synchronized_it() {
    let mut app = App::with(HsmType::Hsm2m, 3, &[]);
    app.set_fault(2, "unreachable");
    app.generate_aes(&allow(&[A::TOKEN])).unwrap();
    app.set_fault(2, "healthy");
    app.set_fault(1, "unreachable");
    let key = app.find(&[])[0];
    assert!(sign(&mut app, key).is_err());

    let clock = &mut app.library.0.clock;
    *clock = clock.plus_micros(3_600_000_000);
    sign(&mut app, key).unwrap();
}
