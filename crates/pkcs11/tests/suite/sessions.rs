//! Initialization, slots, sessions, and logins.

use dojo_base::clock::LabTime;
use dojo_cluster::{client::log::Level, cloud::Fault, hsm::HsmType};
use dojo_pkcs11::{
    Code, FIRST_SLOT, SESSIONS_MAX, SessionRequest, SlotId, UserKind,
    attribute::AttributeType as A,
    log::Entry,
    mechanism::{MechanismType as M, flags},
};

use crate::support::{ADDRESSES, App, allow, assert_fails, initialize, library};

#[test]
fn initialization_fails_if_no_configured_hsm_responds() {
    let mut library = library(HsmType::Hsm2m, 2);
    library
        .0
        .clusters
        .current_mut()
        .set_fault(ADDRESSES[0], Fault::Unreachable);
    assert_fails(
        initialize(&mut library, &[]),
        Code::GENERAL_ERROR,
        "configure-pkcs11 -a",
    );
    assert!(library.0.clusters.current().clients().is_empty());
}

#[test]
fn finalizing_closes_every_hsm_session() {
    let mut app = App::fips();
    app.generate_aes(&[]).unwrap();
    app.library.finalize().unwrap();
    assert!(app.cluster().clients().is_empty());
    assert!(!app.cluster().has_keys());
}

#[test]
fn the_token_reports_the_measured_values() {
    let mut app = App::fips();
    assert_eq!(
        app.library.slots(),
        Ok(vec![SlotId(2_305_843_009_213_693_953)])
    );
    let info = app.library.token_info(FIRST_SLOT).unwrap();
    assert_eq!((info.label, info.model, info.flags), ("hsm1", "LS2", 0x405));

    assert_eq!(app.library.mechanisms(FIRST_SLOT).unwrap().len(), 51);
    let mut flags_of = |kind| app.library.mechanism_info(FIRST_SLOT, kind).unwrap().flags;
    assert_eq!(flags_of(M::SHA256), 0);
    assert_eq!(flags_of(M::SHA256_HMAC), flags::HARDWARE | flags::SIGN);
    assert!(M::ALL.iter().all(|kind| kind.info().is_some()));
}

#[test]
fn a_truncated_slot_id_is_logged_as_the_real_library_logs_it() {
    let error = App::fips()
        .library
        .open_session(SlotId(1), SessionRequest::READ_WRITE)
        .unwrap_err();
    let at = LabTime::from_unix_seconds(1_707_742_307).plus_micros(364_000);
    let lines: Vec<_> = Entry::failure("C_OpenSession", &error)
        .iter()
        .map(|entry| entry.format(at, 7, 3))
        .collect();
    let prefix = "2024-02-12T12:51:47.364Z ERROR [7] ThreadId(3)";
    assert_eq!(
        lines[..2],
        [
            format!(
                "{prefix} [cloudhsm_pkcs11::slots::slot_manager][][] BP000: Invalid slot id 1\n"
            ),
            format!(
                "{prefix} [cloudhsm_pkcs11::session::C_OpenSession][][] C_OpenSession failed, \
                 returning 0x00000003\n"
            ),
        ]
    );
    assert!(lines[2].contains("[hsm-dojo][][] C_OpenSession returned CKR_SLOT_ID_INVALID."));
}

#[test]
fn sessions_are_limited_and_cannot_have_callbacks() {
    let mut app = App::fips();
    let with_callback = SessionRequest {
        has_callback: true,
        ..SessionRequest::READ_WRITE
    };
    assert_fails(
        app.library.open_session(FIRST_SLOT, with_callback),
        Code::ARGUMENTS_BAD,
        "no-session-callbacks",
    );

    let mut open = || {
        app.library
            .open_session(FIRST_SLOT, SessionRequest::READ_WRITE)
    };
    for _ in 1..SESSIONS_MAX {
        open().unwrap();
    }
    assert_fails(open(), Code::SESSION_COUNT, "1024");
}

#[test]
fn a_read_only_session_cannot_create_even_a_session_key() {
    let mut app = App::fips();
    let read_only = SessionRequest {
        is_writable: false,
        ..SessionRequest::READ_WRITE
    };
    app.session = app.library.open_session(FIRST_SLOT, read_only).unwrap();
    assert_fails(
        app.generate_aes(&[]),
        Code::SESSION_READ_ONLY,
        "CKF_RW_SESSION",
    );
}

#[test]
fn a_login_lasts_until_the_last_session_closes() {
    let mut app = App::fips();
    let second = app
        .library
        .open_session(FIRST_SLOT, SessionRequest::READ_WRITE)
        .unwrap();
    assert_fails(app.login("bob:password1"), Code::USER_ALREADY_LOGGED_IN, "");
    app.library.close_session(app.session).unwrap();
    assert!(app.library.session_info(second).unwrap().is_logged_in);

    app.library.close_session(second).unwrap();
    app.session = app
        .library
        .open_session(FIRST_SLOT, SessionRequest::READ_WRITE)
        .unwrap();
    assert_fails(app.generate_aes(&[]), Code::USER_NOT_LOGGED_IN, "C_Login");
    app.login("bob:password1").unwrap();
}

#[test]
fn each_kind_of_bad_login_has_its_own_explanation() {
    let mut app = App::logged_out(HsmType::Hsm2m, 2, &[]);
    for (pin, advice) in [
        ("password1", "USER:PASSWORD"),
        ("alice:wrong-one", "is wrong"),
        ("nobody:password1", "is wrong"),
        ("admin:password1", "names an admin"),
    ] {
        assert_fails(app.login(pin), Code::PIN_INCORRECT, advice);
    }
    let as_officer = app
        .library
        .login(app.session, UserKind::Other, b"admin:password1");
    assert_fails(as_officer, Code::USER_TYPE_INVALID, "CKU_USER");
}

#[test]
fn the_sixth_wrong_pin_locks_the_user_out() {
    let mut app = App::logged_out(HsmType::Hsm2m, 1, &[]);
    for _ in 0..5 {
        assert_fails(app.login("alice:wrong-one"), Code::PIN_INCORRECT, "");
    }
    assert_fails(app.login("alice:wrong-one"), Code::PIN_LOCKED, "");
    assert_fails(
        app.login("alice:password1"),
        Code::PIN_LOCKED,
        "change-password",
    );
}

#[test]
fn a_session_key_ends_with_the_session_that_created_it() {
    let mut app = App::fips();
    let first = app.session;
    let session_key = app.generate_aes(&[]).unwrap();
    let token_key = app.generate_aes(&allow(&[A::TOKEN])).unwrap();
    app.session = app
        .library
        .open_session(FIRST_SLOT, SessionRequest::READ_WRITE)
        .unwrap();
    app.sign(&M::AES_CMAC.into(), session_key, b"data").unwrap();

    app.library.close_session(first).unwrap();
    assert_fails(
        app.sign(&M::AES_CMAC.into(), session_key, b"data"),
        Code::KEY_HANDLE_INVALID,
        "C_FindObjects",
    );
    assert_eq!(app.find(&[]), [token_key]);
}

#[test]
fn a_probe_that_clients_recover_from_is_not_logged_as_an_error() {
    let mut app = App::fips();
    app.library.logout(app.session).unwrap();
    let logged_out = app.library.generate_random(app.session, &mut [0; 8]);
    let logged_out = logged_out.unwrap_err();
    let unsupported = Code::FUNCTION_NOT_SUPPORTED.because("");
    for (function, error, level) in [
        ("C_GenerateRandom", &logged_out, Level::Warn),
        ("C_Sign", &logged_out, Level::Error),
        ("C_GetOperationState", &unsupported, Level::Debug),
        ("C_SetPIN", &unsupported, Level::Error),
    ] {
        for entry in Entry::failure(function, error) {
            assert_eq!(entry.level, level, "{function}");
        }
    }
}
