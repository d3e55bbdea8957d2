//! Encryption and decryption.

use dojo_pkcs11::{
    Direction::{Decrypt, Encrypt},
    ObjectHandle, Operation, SessionHandle,
};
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
pub unsafe extern "C" fn C_EncryptInit(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    key: CK_OBJECT_HANDLE,
) -> CK_RV {
    call("C_EncryptInit", |library| {
        // SAFETY: See the calling convention.
        let parsed = unsafe { mechanisms::read(mechanism)? };
        let iv =
            library.cipher_init(SessionHandle(session), Encrypt, &parsed, ObjectHandle(key))?;
        // SAFETY: This is the mechanism that the IV was generated for.
        unsafe { mechanisms::return_iv(mechanism, iv) }
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Encrypt(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_Encrypt", session, Operation::Encrypt, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.cipher(SessionHandle(session), Encrypt, data, output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_EncryptUpdate(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_EncryptUpdate", session, Operation::Encrypt, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.cipher_update(
            SessionHandle(session),
            Encrypt,
            data,
            output.capacity(),
        )?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_EncryptFinal(
    session: CK_SESSION_HANDLE,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_EncryptFinal", session, Operation::Encrypt, |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.cipher_final(SessionHandle(session), Encrypt, output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DecryptInit(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    key: CK_OBJECT_HANDLE,
) -> CK_RV {
    call("C_DecryptInit", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        library
            .cipher_init(
                SessionHandle(session),
                Decrypt,
                &mechanism,
                ObjectHandle(key),
            )
            .map(drop)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Decrypt(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_Decrypt", session, Operation::Decrypt, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.cipher(SessionHandle(session), Decrypt, data, output.capacity())?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DecryptUpdate(
    session: CK_SESSION_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_DecryptUpdate", session, Operation::Decrypt, |library| {
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.cipher_update(
            SessionHandle(session),
            Decrypt,
            data,
            output.capacity(),
        )?)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DecryptFinal(
    session: CK_SESSION_HANDLE,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    advance("C_DecryptFinal", session, Operation::Decrypt, |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        output.finish(library.cipher_final(SessionHandle(session), Decrypt, output.capacity())?)
    })
}
