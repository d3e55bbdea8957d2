//! Initialization, and information about the library, slots, and mechanisms.

use dojo_pkcs11::{Code, Result, SESSIONS_MAX, SlotId, mechanism::MechanismType};
use pkcs11_sys::{
    CK_BBOOL, CK_C_INITIALIZE_ARGS, CK_INFO, CK_INFO_PTR, CK_MECHANISM_INFO, CK_MECHANISM_INFO_PTR,
    CK_MECHANISM_TYPE, CK_MECHANISM_TYPE_PTR, CK_RV, CK_SLOT_ID, CK_SLOT_ID_PTR, CK_SLOT_INFO,
    CK_SLOT_INFO_PTR, CK_TOKEN_INFO, CK_TOKEN_INFO_PTR, CK_ULONG, CK_ULONG_PTR,
    CK_UNAVAILABLE_INFORMATION, CK_VERSION, CK_VOID_PTR, CKF_OS_LOCKING_OK,
};

use crate::{
    instance::{call, call_module, library_path},
    memory::{self, Buffer, Out},
};

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Initialize(arguments: CK_VOID_PTR) -> CK_RV {
    call_module("C_Initialize", |module| {
        if !arguments.is_null() {
            // SAFETY: See the calling convention.
            check_arguments(unsafe { memory::read(arguments.cast())? })?;
        }
        module.initialize(library_path().as_deref())
    })
}

fn check_arguments(arguments: CK_C_INITIALIZE_ARGS) -> Result<()> {
    let callbacks = [
        arguments.CreateMutex.is_some(),
        arguments.DestroyMutex.is_some(),
        arguments.LockMutex.is_some(),
        arguments.UnlockMutex.is_some(),
    ];
    let has_callbacks = callbacks.contains(&true);
    if !arguments.pReserved.is_null() || (has_callbacks && callbacks.contains(&false)) {
        return Err(Code::ARGUMENTS_BAD.because(
            "In CK_C_INITIALIZE_ARGS, pReserved must be null, and the four mutex functions must be \
             either all set or all null.",
        ));
    }
    if has_callbacks && arguments.flags & CKF_OS_LOCKING_OK == 0 {
        return Err(Code::CANT_LOCK.because(
            "The library can't use the application's mutex functions. Set CKF_OS_LOCKING_OK.",
        ));
    }
    Ok(())
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_Finalize(reserved: CK_VOID_PTR) -> CK_RV {
    call_module("C_Finalize", |module| {
        if !reserved.is_null() {
            return Err(Code::ARGUMENTS_BAD.because("The argument to C_Finalize must be null."));
        }
        module.finalize()
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetInfo(output: CK_INFO_PTR) -> CK_RV {
    call("C_GetInfo", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        let info = library.info()?;
        output.write(CK_INFO {
            cryptokiVersion: version(info.cryptoki_version),
            manufacturerID: padded(info.manufacturer),
            flags: 0,
            libraryDescription: padded(info.description),
            libraryVersion: version(info.version),
        });
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetSlotList(
    _token_present: CK_BBOOL,
    output: CK_SLOT_ID_PTR,
    count: CK_ULONG_PTR,
) -> CK_RV {
    call("C_GetSlotList", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, count)? };
        let slots: Vec<_> = library.slots()?.iter().map(|slot| slot.0).collect();
        output.fill(&slots)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetSlotInfo(slot: CK_SLOT_ID, output: CK_SLOT_INFO_PTR) -> CK_RV {
    call("C_GetSlotInfo", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        let info = library.slot_info(SlotId(slot))?;
        output.write(CK_SLOT_INFO {
            slotDescription: padded(info.description),
            manufacturerID: padded(info.manufacturer),
            flags: info.flags,
            hardwareVersion: CK_VERSION::default(),
            firmwareVersion: CK_VERSION::default(),
        });
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetTokenInfo(slot: CK_SLOT_ID, output: CK_TOKEN_INFO_PTR) -> CK_RV {
    call("C_GetTokenInfo", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        let info = library.token_info(SlotId(slot))?;
        let [pin_min, pin_max] = info.pin_lengths;
        output.write(CK_TOKEN_INFO {
            label: padded(info.label),
            manufacturerID: padded(info.manufacturer),
            model: padded(info.model),
            serialNumber: padded(info.serial_number),
            flags: info.flags,
            ulMaxSessionCount: SESSIONS_MAX as CK_ULONG,
            ulSessionCount: info.sessions as CK_ULONG,
            ulMaxRwSessionCount: SESSIONS_MAX as CK_ULONG,
            ulRwSessionCount: info.writable_sessions as CK_ULONG,
            ulMaxPinLen: pin_max,
            ulMinPinLen: pin_min,
            ulTotalPublicMemory: CK_UNAVAILABLE_INFORMATION,
            ulFreePublicMemory: CK_UNAVAILABLE_INFORMATION,
            ulTotalPrivateMemory: CK_UNAVAILABLE_INFORMATION,
            ulFreePrivateMemory: CK_UNAVAILABLE_INFORMATION,
            hardwareVersion: version(info.hardware_version),
            firmwareVersion: version(info.firmware_version),
            utcTime: padded(""),
        });
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetMechanismList(
    slot: CK_SLOT_ID,
    output: CK_MECHANISM_TYPE_PTR,
    count: CK_ULONG_PTR,
) -> CK_RV {
    call("C_GetMechanismList", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, count)? };
        let mechanisms = library.mechanisms(SlotId(slot))?;
        output.fill(&mechanisms.iter().map(|kind| kind.0).collect::<Vec<_>>())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetMechanismInfo(
    slot: CK_SLOT_ID,
    mechanism: CK_MECHANISM_TYPE,
    output: CK_MECHANISM_INFO_PTR,
) -> CK_RV {
    call("C_GetMechanismInfo", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        let info = library.mechanism_info(SlotId(slot), MechanismType(mechanism))?;
        let [smallest, largest] = info.key_sizes;
        output.write(CK_MECHANISM_INFO {
            ulMinKeySize: smallest,
            ulMaxKeySize: largest,
            flags: info.flags,
        });
        Ok(())
    })
}

fn version([major, minor]: [u8; 2]) -> CK_VERSION {
    CK_VERSION { major, minor }
}

/// Fits ASCII text into a fixed-size field, which PKCS #11 pads with spaces.
fn padded<const N: usize>(text: &str) -> [u8; N] {
    std::array::from_fn(|index| *text.as_bytes().get(index).unwrap_or(&b' '))
}
