//! Sessions and logins.

use dojo_pkcs11::{SessionHandle, SessionRequest, SlotId, UserKind};
use pkcs11_sys::{
    CK_FLAGS, CK_NOTIFY, CK_RV, CK_SESSION_HANDLE, CK_SESSION_HANDLE_PTR, CK_SESSION_INFO,
    CK_SESSION_INFO_PTR, CK_SLOT_ID, CK_ULONG, CK_USER_TYPE, CK_UTF8CHAR_PTR, CK_VOID_PTR,
    CKF_RW_SESSION, CKF_SERIAL_SESSION, CKS_RO_PUBLIC_SESSION, CKS_RO_USER_FUNCTIONS,
    CKS_RW_PUBLIC_SESSION, CKS_RW_USER_FUNCTIONS, CKU_USER,
};

use crate::{
    instance::call,
    memory::{self, Out},
};

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_OpenSession(
    slot: CK_SLOT_ID,
    flags: CK_FLAGS,
    application: CK_VOID_PTR,
    notify: CK_NOTIFY,
    output: CK_SESSION_HANDLE_PTR,
) -> CK_RV {
    call("C_OpenSession", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        let request = SessionRequest {
            is_writable: flags & CKF_RW_SESSION != 0,
            is_serial: flags & CKF_SERIAL_SESSION != 0,
            has_callback: !application.is_null() || notify.is_some(),
        };
        output.write(library.open_session(SlotId(slot), request)?.0);
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_CloseSession(session: CK_SESSION_HANDLE) -> CK_RV {
    call("C_CloseSession", |library| {
        library.close_session(SessionHandle(session))
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_CloseAllSessions(slot: CK_SLOT_ID) -> CK_RV {
    call("C_CloseAllSessions", |library| {
        library.close_all_sessions(SlotId(slot))
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetSessionInfo(
    session: CK_SESSION_HANDLE,
    output: CK_SESSION_INFO_PTR,
) -> CK_RV {
    call("C_GetSessionInfo", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        let info = library.session_info(SessionHandle(session))?;
        output.write(CK_SESSION_INFO {
            slotID: info.slot.0,
            state: match (info.is_writable, info.is_logged_in) {
                (false, false) => CKS_RO_PUBLIC_SESSION,
                (false, true) => CKS_RO_USER_FUNCTIONS,
                (true, false) => CKS_RW_PUBLIC_SESSION,
                (true, true) => CKS_RW_USER_FUNCTIONS,
            },
            flags: CKF_SERIAL_SESSION | if info.is_writable { CKF_RW_SESSION } else { 0 },
            ulDeviceError: 0,
        });
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Login(
    session: CK_SESSION_HANDLE,
    user_type: CK_USER_TYPE,
    pin: CK_UTF8CHAR_PTR,
    pin_len: CK_ULONG,
) -> CK_RV {
    call("C_Login", |library| {
        // SAFETY: See the calling convention.
        let pin = unsafe { memory::bytes(pin, pin_len)? };
        let kind = if user_type == CKU_USER {
            UserKind::User
        } else {
            UserKind::Other
        };
        library.login(SessionHandle(session), kind, pin)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Logout(session: CK_SESSION_HANDLE) -> CK_RV {
    call("C_Logout", |library| library.logout(SessionHandle(session)))
}
