//! The exported functions, with the names and signatures that PKCS #11 2.40 gives them.

#![allow(non_snake_case, reason = "PKCS #11 defines the names")]

mod ciphers;
mod general;
mod keys;
mod objects;
mod sessions;
mod signatures;
mod unsupported;

use dojo_pkcs11::LIBRARY_INFO;
use pkcs11_sys::{CK_FUNCTION_LIST, CK_FUNCTION_LIST_PTR_PTR, CK_RV, CK_VERSION};

use crate::{instance::call_module, memory::Out};

/// Returns the table of functions, which is how applications find all the others.
///
/// # Safety
///
/// `output` must be null or valid for writing. The table must not be modified.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetFunctionList(output: CK_FUNCTION_LIST_PTR_PTR) -> CK_RV {
    call_module("C_GetFunctionList", |_| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        output.write((&raw const FUNCTIONS).cast_mut());
        Ok(())
    })
}

static FUNCTIONS: CK_FUNCTION_LIST = CK_FUNCTION_LIST {
    version: CK_VERSION {
        major: LIBRARY_INFO.cryptoki_version[0],
        minor: LIBRARY_INFO.cryptoki_version[1],
    },
    C_Initialize: Some(general::C_Initialize),
    C_Finalize: Some(general::C_Finalize),
    C_GetInfo: Some(general::C_GetInfo),
    C_GetFunctionList: Some(C_GetFunctionList),
    C_GetSlotList: Some(general::C_GetSlotList),
    C_GetSlotInfo: Some(general::C_GetSlotInfo),
    C_GetTokenInfo: Some(general::C_GetTokenInfo),
    C_GetMechanismList: Some(general::C_GetMechanismList),
    C_GetMechanismInfo: Some(general::C_GetMechanismInfo),
    C_InitToken: Some(unsupported::C_InitToken),
    C_InitPIN: Some(unsupported::C_InitPIN),
    C_SetPIN: Some(unsupported::C_SetPIN),
    C_OpenSession: Some(sessions::C_OpenSession),
    C_CloseSession: Some(sessions::C_CloseSession),
    C_CloseAllSessions: Some(sessions::C_CloseAllSessions),
    C_GetSessionInfo: Some(sessions::C_GetSessionInfo),
    C_GetOperationState: Some(unsupported::C_GetOperationState),
    C_SetOperationState: Some(unsupported::C_SetOperationState),
    C_Login: Some(sessions::C_Login),
    C_Logout: Some(sessions::C_Logout),
    C_CreateObject: Some(objects::C_CreateObject),
    C_CopyObject: Some(unsupported::C_CopyObject),
    C_DestroyObject: Some(objects::C_DestroyObject),
    C_GetObjectSize: Some(unsupported::C_GetObjectSize),
    C_GetAttributeValue: Some(objects::C_GetAttributeValue),
    C_SetAttributeValue: Some(objects::C_SetAttributeValue),
    C_FindObjectsInit: Some(objects::C_FindObjectsInit),
    C_FindObjects: Some(objects::C_FindObjects),
    C_FindObjectsFinal: Some(objects::C_FindObjectsFinal),
    C_EncryptInit: Some(ciphers::C_EncryptInit),
    C_Encrypt: Some(ciphers::C_Encrypt),
    C_EncryptUpdate: Some(ciphers::C_EncryptUpdate),
    C_EncryptFinal: Some(ciphers::C_EncryptFinal),
    C_DecryptInit: Some(ciphers::C_DecryptInit),
    C_Decrypt: Some(ciphers::C_Decrypt),
    C_DecryptUpdate: Some(ciphers::C_DecryptUpdate),
    C_DecryptFinal: Some(ciphers::C_DecryptFinal),
    C_DigestInit: Some(signatures::C_DigestInit),
    C_Digest: Some(signatures::C_Digest),
    C_DigestUpdate: Some(signatures::C_DigestUpdate),
    C_DigestKey: Some(unsupported::C_DigestKey),
    C_DigestFinal: Some(signatures::C_DigestFinal),
    C_SignInit: Some(signatures::C_SignInit),
    C_Sign: Some(signatures::C_Sign),
    C_SignUpdate: Some(signatures::C_SignUpdate),
    C_SignFinal: Some(signatures::C_SignFinal),
    C_SignRecoverInit: Some(unsupported::C_SignRecoverInit),
    C_SignRecover: Some(unsupported::C_SignRecover),
    C_VerifyInit: Some(signatures::C_VerifyInit),
    C_Verify: Some(signatures::C_Verify),
    C_VerifyUpdate: Some(signatures::C_VerifyUpdate),
    C_VerifyFinal: Some(signatures::C_VerifyFinal),
    C_VerifyRecoverInit: Some(unsupported::C_VerifyRecoverInit),
    C_VerifyRecover: Some(unsupported::C_VerifyRecover),
    C_DigestEncryptUpdate: Some(unsupported::C_DigestEncryptUpdate),
    C_DecryptDigestUpdate: Some(unsupported::C_DecryptDigestUpdate),
    C_SignEncryptUpdate: Some(unsupported::C_SignEncryptUpdate),
    C_DecryptVerifyUpdate: Some(unsupported::C_DecryptVerifyUpdate),
    C_GenerateKey: Some(keys::C_GenerateKey),
    C_GenerateKeyPair: Some(keys::C_GenerateKeyPair),
    C_WrapKey: Some(keys::C_WrapKey),
    C_UnwrapKey: Some(keys::C_UnwrapKey),
    C_DeriveKey: Some(keys::C_DeriveKey),
    C_SeedRandom: Some(unsupported::C_SeedRandom),
    C_GenerateRandom: Some(keys::C_GenerateRandom),
    C_GetFunctionStatus: Some(unsupported::C_GetFunctionStatus),
    C_CancelFunction: Some(unsupported::C_CancelFunction),
    C_WaitForSlotEvent: Some(unsupported::C_WaitForSlotEvent),
};
