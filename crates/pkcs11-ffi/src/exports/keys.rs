//! Key generation, wrapping, and derivation, and random numbers.

use dojo_pkcs11::{ObjectHandle, SessionHandle};
use pkcs11_sys::{
    CK_ATTRIBUTE_PTR, CK_BYTE_PTR, CK_MECHANISM_PTR, CK_OBJECT_HANDLE, CK_OBJECT_HANDLE_PTR, CK_RV,
    CK_SESSION_HANDLE, CK_ULONG, CK_ULONG_PTR,
};

use crate::{
    instance::call,
    mechanisms,
    memory::{self, Buffer, Out, OutArray},
    templates,
};

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GenerateKey(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
    new_key: CK_OBJECT_HANDLE_PTR,
) -> CK_RV {
    call("C_GenerateKey", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        // SAFETY: See the calling convention.
        let template = unsafe { templates::read(template, count)? };
        // SAFETY: See the calling convention.
        let new_key = unsafe { Out::new(new_key)? };
        new_key.write(
            library
                .generate_key(SessionHandle(session), &mechanism, &template)?
                .0,
        );
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GenerateKeyPair(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    public_template: CK_ATTRIBUTE_PTR,
    public_count: CK_ULONG,
    private_template: CK_ATTRIBUTE_PTR,
    private_count: CK_ULONG,
    public_key: CK_OBJECT_HANDLE_PTR,
    private_key: CK_OBJECT_HANDLE_PTR,
) -> CK_RV {
    call("C_GenerateKeyPair", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        // SAFETY: See the calling convention.
        let public_template = unsafe { templates::read(public_template, public_count)? };
        // SAFETY: See the calling convention.
        let private_template = unsafe { templates::read(private_template, private_count)? };
        // SAFETY: See the calling convention.
        let public_key = unsafe { Out::new(public_key)? };
        // SAFETY: See the calling convention.
        let private_key = unsafe { Out::new(private_key)? };
        let [public, private] = library.generate_key_pair(
            SessionHandle(session),
            &mechanism,
            &public_template,
            &private_template,
        )?;
        public_key.write(public.0);
        private_key.write(private.0);
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_WrapKey(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    wrapping_key: CK_OBJECT_HANDLE,
    key: CK_OBJECT_HANDLE,
    output: CK_BYTE_PTR,
    output_len: CK_ULONG_PTR,
) -> CK_RV {
    call("C_WrapKey", |library| {
        // SAFETY: See the calling convention.
        let parsed = unsafe { mechanisms::read(mechanism)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Buffer::new(output, output_len)? };
        let (wrapped, iv) = library.wrap_key(
            SessionHandle(session),
            &parsed,
            ObjectHandle(wrapping_key),
            ObjectHandle(key),
            output.capacity(),
        )?;
        // SAFETY: This is the mechanism that the IV was generated for.
        unsafe { mechanisms::return_iv(mechanism, iv)? };
        output.finish(wrapped)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_UnwrapKey(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    key: CK_OBJECT_HANDLE,
    data: CK_BYTE_PTR,
    data_len: CK_ULONG,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
    new_key: CK_OBJECT_HANDLE_PTR,
) -> CK_RV {
    call("C_UnwrapKey", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        // SAFETY: See the calling convention.
        let data = unsafe { memory::bytes(data, data_len)? };
        // SAFETY: See the calling convention.
        let template = unsafe { templates::read(template, count)? };
        // SAFETY: See the calling convention.
        let new_key = unsafe { Out::new(new_key)? };
        let unwrapped = library.unwrap_key(
            SessionHandle(session),
            &mechanism,
            ObjectHandle(key),
            data,
            &template,
        )?;
        new_key.write(unwrapped.0);
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DeriveKey(
    session: CK_SESSION_HANDLE,
    mechanism: CK_MECHANISM_PTR,
    key: CK_OBJECT_HANDLE,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
    new_key: CK_OBJECT_HANDLE_PTR,
) -> CK_RV {
    call("C_DeriveKey", |library| {
        // SAFETY: See the calling convention.
        let mechanism = unsafe { mechanisms::read(mechanism)? };
        // SAFETY: See the calling convention.
        let template = unsafe { templates::read(template, count)? };
        // SAFETY: See the calling convention.
        let new_key = unsafe { Out::new(new_key)? };
        let derived = library.derive_key(
            SessionHandle(session),
            &mechanism,
            ObjectHandle(key),
            &template,
        )?;
        new_key.write(derived.0);
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GenerateRandom(
    session: CK_SESSION_HANDLE,
    output: CK_BYTE_PTR,
    length: CK_ULONG,
) -> CK_RV {
    call("C_GenerateRandom", |library| {
        // SAFETY: See the calling convention.
        let output = unsafe { OutArray::new(output, length)? };
        // Filling the output in parts avoids allocating as much memory as the application asks for.
        const PART_MAX: usize = 64 << 10;
        for offset in (0..output.capacity.max(1)).step_by(PART_MAX) {
            let mut part = vec![0; PART_MAX.min(output.capacity - offset)];
            library.generate_random(SessionHandle(session), &mut part)?;
            output.write_at(offset, &part)?;
        }
        Ok(())
    })
}
