//! Converts a `CK_MECHANISM` and its parameter structure to the token's form.
//!
//! The safety requirements are the same as in [`memory`](crate::memory), and they extend to the
//! pointers inside each structure.

use std::ffi::c_void;

use dojo_pkcs11::{
    Code, GeneratedIv, Result,
    mechanism::{KdfInput, Mechanism, MechanismType, Oaep, PaddingHash, Parameter, ParameterShape},
};
use pkcs11_sys::{
    CK_AES_CTR_PARAMS, CK_ECDH1_DERIVE_PARAMS, CK_EDDSA_PARAMS, CK_GCM_PARAMS, CK_MECHANISM,
    CK_RSA_AES_KEY_WRAP_PARAMS, CK_RSA_PKCS_OAEP_PARAMS, CK_RSA_PKCS_PSS_PARAMS, CK_ULONG,
};

use crate::memory::{self, OutArray};

/// More than an HSM accepts in any parameter. It keeps a wrong length from causing a huge copy.
const DATA_MAX: CK_ULONG = 64 << 10;

/// CloudHSM's `CK_SP800_108_KDF_PARAMS` (`docs/reference/pkcs11.md` §7.3).
#[derive(Clone, Copy)]
#[repr(C)]
struct KdfParameters {
    prf: CK_ULONG,
    count: CK_ULONG,
    inputs: *const RawKdfInput,
}

/// CloudHSM's `CK_PRF_DATA_PARAM`.
#[derive(Clone, Copy)]
#[repr(C)]
struct RawKdfInput {
    kind: CK_ULONG,
    value: *const c_void,
    length: CK_ULONG,
}

/// Copies the mechanism that the application passed in.
pub unsafe fn read(mechanism: *const CK_MECHANISM) -> Result<Mechanism> {
    // SAFETY: The caller guarantees that the mechanism is valid.
    let raw = unsafe { memory::read(mechanism)? };
    let kind = MechanismType(raw.mechanism);
    if raw.pParameter.is_null() || raw.ulParameterLen == 0 {
        return Ok(kind.into());
    }
    // SAFETY: `pParameter` has `ulParameterLen` bytes.
    let parameter =
        unsafe { parameter(kind.parameter_shape(), raw.pParameter, raw.ulParameterLen) };
    let parameter = parameter.ok_or_else(|| {
        Code::MECHANISM_PARAM_INVALID.because(format!(
            "{kind}'s parameter has the wrong size, a null pointer, or an oversized field. \
             Check that you passed the structure that this mechanism takes."
        ))
    })?;
    Ok(Mechanism { kind, parameter })
}

/// Copies an IV that the HSM generated to the `pIv` in a mechanism that [`read`] has accepted.
pub unsafe fn return_iv(mechanism: *const CK_MECHANISM, iv: GeneratedIv) -> Result<()> {
    let Some(iv) = iv else { return Ok(()) };
    // SAFETY: The token generates an IV only for `CK_GCM_PARAMS`, whose `pIv` has `ulIvLen` bytes.
    // CloudHSM's documentation requires those bytes to be writable.
    let target = unsafe {
        let gcm = memory::read(memory::read(mechanism)?.pParameter.cast::<CK_GCM_PARAMS>())?;
        OutArray::new(gcm.pIv, gcm.ulIvLen)?
    };
    target.write_at(0, &iv)
}

/// Copies a `T`, provided that `length` is its size.
unsafe fn structure<T: Copy>(pointer: *const c_void, length: CK_ULONG) -> Option<T> {
    if length != size_of::<T>() as CK_ULONG {
        return None;
    }
    // SAFETY: The caller guarantees `length` bytes, and every `T` here is valid for any bytes.
    unsafe { memory::read(pointer.cast()).ok() }
}

unsafe fn data<T>(pointer: *const T, length: CK_ULONG) -> Option<Vec<u8>> {
    if length > DATA_MAX {
        return None;
    }
    // SAFETY: The caller guarantees `length` bytes.
    Some(unsafe { memory::bytes(pointer, length) }.ok()?.to_vec())
}

unsafe fn parameter(
    shape: ParameterShape,
    pointer: *const c_void,
    length: CK_ULONG,
) -> Option<Parameter> {
    // SAFETY: The caller guarantees `length` bytes at `pointer`. Each pointer inside a structure is
    // read with the length or type that PKCS #11 gives it.
    Some(unsafe {
        match shape {
            ParameterShape::None => Parameter::None,
            ParameterShape::Iv => Parameter::Iv(data(pointer, length)?),
            ParameterShape::Ctr => {
                let ctr: CK_AES_CTR_PARAMS = structure(pointer, length)?;
                Parameter::Ctr {
                    counter_bits: ctr.ulCounterBits,
                    block: ctr.cb,
                }
            }
            ParameterShape::Gcm => {
                let gcm: CK_GCM_PARAMS = structure(pointer, length)?;
                Parameter::Gcm {
                    // `CKM_CLOUDHSM_AES_GCM` takes a null IV, and applications may leave its length set.
                    iv: if gcm.pIv.is_null() {
                        Vec::new()
                    } else {
                        data(gcm.pIv, gcm.ulIvLen)?
                    },
                    aad: data(gcm.pAAD, gcm.ulAADLen)?,
                    tag_bits: gcm.ulTagBits,
                }
            }
            ParameterShape::Oaep => Parameter::Oaep(oaep(structure(pointer, length)?)),
            ParameterShape::Pss => {
                let pss: CK_RSA_PKCS_PSS_PARAMS = structure(pointer, length)?;
                Parameter::Pss(
                    PaddingHash {
                        hash: MechanismType(pss.hashAlg),
                        mgf: pss.mgf,
                    },
                    pss.sLen,
                )
            }
            ParameterShape::RsaAes => {
                let wrap: CK_RSA_AES_KEY_WRAP_PARAMS = structure(pointer, length)?;
                Parameter::RsaAes(
                    wrap.ulAESKeyBits,
                    oaep(memory::read(wrap.pOAEPParams).ok()?),
                )
            }
            ParameterShape::Ecdh => {
                let ecdh: CK_ECDH1_DERIVE_PARAMS = structure(pointer, length)?;
                Parameter::Ecdh {
                    kdf: ecdh.kdf,
                    has_shared_data: ecdh.ulSharedDataLen != 0,
                    peer: data(ecdh.pPublicData, ecdh.ulPublicDataLen)?,
                }
            }
            ParameterShape::Eddsa => {
                let eddsa: CK_EDDSA_PARAMS = structure(pointer, length)?;
                Parameter::Eddsa {
                    prehash: eddsa.phFlag != 0,
                    has_context: eddsa.ulContextDataLen != 0,
                }
            }
            ParameterShape::CounterKdf => {
                let kdf: KdfParameters = structure(pointer, length)?;
                let inputs = memory::read_array(kdf.inputs, kdf.count).ok()?.into_iter();
                let inputs = inputs
                    .map(|input| kdf_input(input))
                    .collect::<Option<_>>()?;
                Parameter::CounterKdf(MechanismType(kdf.prf), inputs)
            }
        }
    })
}

fn oaep(raw: CK_RSA_PKCS_OAEP_PARAMS) -> Oaep {
    Oaep {
        padding: PaddingHash {
            hash: MechanismType(raw.hashAlg),
            mgf: raw.mgf,
        },
        has_label: raw.ulSourceDataLen != 0 || !raw.pSourceData.is_null(),
    }
}

unsafe fn kdf_input(
    RawKdfInput {
        kind,
        value,
        length,
    }: RawKdfInput,
) -> Option<KdfInput> {
    // The first number in each pair is for CMAC, and the second is for HMAC.
    const COUNTER: [CK_ULONG; 2] = [1, 4];
    const LENGTH: [CK_ULONG; 2] = [2, 7];
    const BYTES: [CK_ULONG; 2] = [3, 8];
    const LABEL: CK_ULONG = 5;
    const CONTEXT: CK_ULONG = 6;

    // SAFETY: The caller guarantees `length` bytes at `value`.
    Some(unsafe {
        match kind {
            LABEL => KdfInput::Label(data(value, length)?),
            CONTEXT => KdfInput::Context(data(value, length)?),
            _ if BYTES.contains(&kind) => KdfInput::Bytes(data(value, length)?),
            _ if COUNTER.contains(&kind) => KdfInput::Counter(structure(value, length)?),
            _ if LENGTH.contains(&kind) => {
                let [method, bits] = structure(value, length)?;
                KdfInput::Length { method, bits }
            }
            _ => return None,
        }
    })
}
