//! Creating, finding, reading, and destroying objects.

use dojo_pkcs11::{ObjectHandle, SessionHandle};
use pkcs11_sys::{
    CK_ATTRIBUTE_PTR, CK_OBJECT_HANDLE, CK_OBJECT_HANDLE_PTR, CK_RV, CK_SESSION_HANDLE, CK_ULONG,
    CK_ULONG_PTR,
};

use crate::{
    instance::call,
    memory::{Out, OutArray},
    templates,
};

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_CreateObject(
    session: CK_SESSION_HANDLE,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
    output: CK_OBJECT_HANDLE_PTR,
) -> CK_RV {
    call("C_CreateObject", |library| {
        // SAFETY: See the calling convention.
        let template = unsafe { templates::read(template, count)? };
        // SAFETY: See the calling convention.
        let output = unsafe { Out::new(output)? };
        output.write(library.create_object(SessionHandle(session), &template)?.0);
        Ok(())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_DestroyObject(
    session: CK_SESSION_HANDLE,
    object: CK_OBJECT_HANDLE,
) -> CK_RV {
    call("C_DestroyObject", |library| {
        library.destroy_object(SessionHandle(session), ObjectHandle(object))
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_GetAttributeValue(
    session: CK_SESSION_HANDLE,
    object: CK_OBJECT_HANDLE,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
) -> CK_RV {
    call("C_GetAttributeValue", |library| {
        // SAFETY: See the calling convention.
        let requested = unsafe { templates::requested(template, count)? };
        let values =
            library.attribute_values(SessionHandle(session), ObjectHandle(object), &requested)?;
        // SAFETY: There's one value for each attribute in the template.
        unsafe { templates::fill(template, values) }
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_SetAttributeValue(
    session: CK_SESSION_HANDLE,
    object: CK_OBJECT_HANDLE,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
) -> CK_RV {
    call("C_SetAttributeValue", |library| {
        // SAFETY: See the calling convention.
        let template = unsafe { templates::read(template, count)? };
        library.set_attribute_values(SessionHandle(session), ObjectHandle(object), &template)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_FindObjectsInit(
    session: CK_SESSION_HANDLE,
    template: CK_ATTRIBUTE_PTR,
    count: CK_ULONG,
) -> CK_RV {
    call("C_FindObjectsInit", |library| {
        // SAFETY: See the calling convention.
        let template = unsafe { templates::read(template, count)? };
        library.find_objects_init(SessionHandle(session), &template)
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_FindObjects(
    session: CK_SESSION_HANDLE,
    output: CK_OBJECT_HANDLE_PTR,
    capacity: CK_ULONG,
    count: CK_ULONG_PTR,
) -> CK_RV {
    call("C_FindObjects", |library| {
        // SAFETY: See the calling convention.
        let count = unsafe { Out::new(count)? };
        if output.is_null() {
            let limit = capacity.try_into().unwrap_or(usize::MAX);
            count.write(library.count_objects(SessionHandle(session), limit)? as CK_ULONG);
            return Ok(());
        }
        // SAFETY: See the calling convention.
        let output = unsafe { OutArray::new(output, capacity)? };
        let found = library.find_objects(SessionHandle(session), output.capacity)?;
        count.write(found.len() as CK_ULONG);
        output.write_at(0, &found.iter().map(|object| object.0).collect::<Vec<_>>())
    })
}

#[unsafe(no_mangle)]
pub unsafe extern "C" fn C_FindObjectsFinal(session: CK_SESSION_HANDLE) -> CK_RV {
    call("C_FindObjectsFinal", |library| {
        library.find_objects_final(SessionHandle(session))
    })
}
