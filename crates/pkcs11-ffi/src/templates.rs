//! Converts between arrays of `CK_ATTRIBUTE` and the token's attributes.
//!
//! The safety requirements are the same as in [`memory`](crate::memory), and they extend to the
//! pointers inside each attribute.

use dojo_pkcs11::{
    Code, Result,
    attribute::{Attribute, AttributeType, Shape, Value},
};
use pkcs11_sys::{CK_ATTRIBUTE, CK_ULONG, CK_UNAVAILABLE_INFORMATION};

use crate::memory::{self, Buffer, Out};

/// More than any valid attribute needs. It keeps a wrong length from causing a huge copy.
const VALUE_MAX: CK_ULONG = 1 << 20;

const ATTRIBUTE_SIZE: CK_ULONG = size_of::<CK_ATTRIBUTE>() as CK_ULONG;

/// Copies a template that the application passed in.
pub unsafe fn read(template: *const CK_ATTRIBUTE, count: CK_ULONG) -> Result<Vec<Attribute>> {
    // SAFETY: The caller's guarantee is passed on.
    unsafe { read_nested(template, count, true) }
}

unsafe fn read_nested(
    template: *const CK_ATTRIBUTE,
    count: CK_ULONG,
    is_outermost: bool,
) -> Result<Vec<Attribute>> {
    let convert = |raw: CK_ATTRIBUTE| {
        let kind = AttributeType(raw.type_);
        if raw.ulValueLen > VALUE_MAX {
            return Err(Code::ATTRIBUTE_VALUE_INVALID.because(format!(
                "The value of {kind} is {} bytes long, which is too large. Check its ulValueLen.",
                raw.ulValueLen
            )));
        }
        let is_template =
            kind.shape() == Shape::Template && raw.ulValueLen.is_multiple_of(ATTRIBUTE_SIZE);
        if is_template && is_outermost {
            // SAFETY: The value of this attribute is an array of attributes.
            let entries =
                unsafe { read_nested(raw.pValue.cast(), raw.ulValueLen / ATTRIBUTE_SIZE, false)? };
            return Ok(Attribute::new(kind, Value::Template(entries)));
        }

        // SAFETY: `pValue` has `ulValueLen` bytes.
        let bytes = unsafe { memory::bytes(raw.pValue, raw.ulValueLen)? };
        let value = match (kind.shape(), bytes, bytes.try_into()) {
            (Shape::Bool, [flag], _) => Value::Bool(*flag != 0),
            (Shape::Number, _, Ok(digits)) => Value::Number(CK_ULONG::from_ne_bytes(digits)),
            _ => bytes.into(),
        };
        Ok(Attribute { kind, value })
    };
    // SAFETY: The caller guarantees that the array has `count` attributes.
    let attributes = unsafe { memory::read_array(template, count)? };
    attributes.into_iter().map(convert).collect()
}

/// Returns the attributes that a template for `C_GetAttributeValue` asks for.
pub unsafe fn requested(
    template: *const CK_ATTRIBUTE,
    count: CK_ULONG,
) -> Result<Vec<AttributeType>> {
    // SAFETY: The caller guarantees that the array has `count` attributes.
    let attributes = unsafe { memory::read_array(template, count)? };
    Ok(attributes
        .iter()
        .map(|raw| AttributeType(raw.type_))
        .collect())
}

/// Fills in a template that has one attribute for each of the `values`. An attribute that fails is
/// marked as unavailable, and the first error is returned after the others have been filled in.
pub unsafe fn fill(
    template: *mut CK_ATTRIBUTE,
    values: impl IntoIterator<Item = Result<Value>>,
) -> Result<()> {
    let mut outcome = Ok(());
    for (index, value) in values.into_iter().enumerate() {
        // SAFETY: The caller guarantees that the template has this element.
        unsafe {
            let attribute = template.add(index);
            let result = value.and_then(|value| fill_one(attribute, value));
            if result.is_err() {
                Out::new(&raw mut (*attribute).ulValueLen)?.write(CK_UNAVAILABLE_INFORMATION);
            }
            outcome = outcome.and(result);
        }
    }
    outcome
}

unsafe fn fill_one(attribute: *mut CK_ATTRIBUTE, value: Value) -> Result<()> {
    let bytes = match value {
        Value::Bool(flag) => vec![flag.into()],
        Value::Number(number) => number.to_ne_bytes().to_vec(),
        Value::Bytes(bytes) => bytes,
        // SAFETY: The caller's guarantee is passed on.
        Value::Template(entries) => return unsafe { fill_nested(attribute, entries) },
    };
    // SAFETY: `attribute` is valid, and its `pValue` is null or has `ulValueLen` bytes.
    let buffer = unsafe {
        Buffer::new(
            memory::read(attribute)?.pValue.cast(),
            &raw mut (*attribute).ulValueLen,
        )?
    };
    buffer.fill(&bytes)
}

/// Fills in an attribute whose value is an array of attributes, each with a buffer of its own.
unsafe fn fill_nested(attribute: *mut CK_ATTRIBUTE, entries: Vec<Attribute>) -> Result<()> {
    let size = entries.len() as CK_ULONG * ATTRIBUTE_SIZE;
    // SAFETY: `attribute` is valid. Its `pValue` is used only after checking that it isn't null and
    // has room for every entry.
    unsafe {
        let raw = memory::read(attribute)?;
        let array = raw.pValue.cast::<CK_ATTRIBUTE>();
        if !array.is_null() && raw.ulValueLen < size {
            return Err(memory::too_small());
        }
        Out::new(&raw mut (*attribute).ulValueLen)?.write(size);
        if array.is_null() {
            return Ok(());
        }
        for (index, entry) in entries.iter().enumerate() {
            Out::new(&raw mut (*array.add(index)).type_)?.write(entry.kind.0);
        }
        fill(array, entries.into_iter().map(|entry| Ok(entry.value)))
    }
}
