//! Digests, signing, and verification.

use dojo_pkcs11::{ObjectHandle, Operation, SessionHandle};
use pkcs11_sys::{
    CK_BYTE_PTR, CK_MECHANISM_PTR, CK_OBJECT_HANDLE, CK_RV, CK_SESSION_HANDLE, CK_ULONG,
    CK_ULONG_PTR,
};

use crate::{
    instance::{advance, call},
    mechanisms,
    memory::{self, Buffer},
};

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DigestInit(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
) -> CK_RV {
    call("C_DigestInit", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        library.digest_init(SessionHandle(session), &mechanism)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Digest(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_Digest", session, Operation::Digest, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.digest(SessionHandle(session), data, output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DigestUpdate(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
) -> CK_RV {
    advance("C_DigestUpdate", session, Operation::Digest, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        library.digest_update(SessionHandle(session), data)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DigestFinal(
    session: CK_SESSION_HANDLE,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_DigestFinal", session, Operation::Digest, |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.digest(SessionHandle(session), &[], output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_SignInit(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    key: CK_OBJECT_HANDLE,
) -> CK_RV {
    call("C_SignInit", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        library.sign_init(SessionHandle(session), &mechanism, ObjectHandle(key))
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Sign(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_Sign", session, Operation::Sign, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.sign(SessionHandle(session), data, output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_SignUpdate(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
) -> CK_RV {
    advance("C_SignUpdate", session, Operation::Sign, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        library.sign_update(SessionHandle(session), data)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_SignFinal(
    session: CK_SESSION_HANDLE,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_SignFinal", session, Operation::Sign, |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.sign(SessionHandle(session), &[], output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_VerifyInit(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    key: CK_OBJECT_HANDLE,
) -> CK_RV {
    call("C_VerifyInit", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        library.verify_init(SessionHandle(session), &mechanism, ObjectHandle(key))
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Verify(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    signature: CK_BYTE_PTR,
    signature_len: CK_ULONG,
) -> CK_RV {
    advance("C_Verify", session, Operation::Verify, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let signature = unsafe { memory::bytes(signature, signature_len)? };
        library.verify(SessionHandle(session), data, signature)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_VerifyUpdate(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
) -> CK_RV {
    advance("C_VerifyUpdate", session, Operation::Verify, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        library.verify_update(SessionHandle(session), data)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_VerifyFinal(
    session: CK_SESSION_HANDLE,
    signature: CK_BYTE_PTR,
    signature_len: CK_ULONG,
) -> CK_RV {
    advance("C_VerifyFinal", session, Operation::Verify, |library| {
        // SAFETY: See the calling convention.
        let signature = unsafe { memory::bytes(signature, signature_len)? };
        library.verify(SessionHandle(session), &[], signature)
    })
}
