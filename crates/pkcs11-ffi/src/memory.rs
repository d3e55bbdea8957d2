//! Checked access to the application's memory.
//!
//! Each `unsafe fn` here requires what the [calling convention](crate#safety) guarantees: a pointer
//! that isn't null must be valid for as long as the result is in use.

use std::{ptr::NonNull, slice};

use dojo_pkcs11::{Capacity, Code, Error, Output, Result};
use pkcs11_sys::CK_ULONG;

fn null_pointer() -> Error {
    Code::ARGUMENTS_BAD.because("A required pointer is null. Check the arguments.")
}

/// Converts a number of `T`s to a `usize`, unless no array could be that large.
pub fn checked_len<T>(count: CK_ULONG) -> Result<usize> {
    let limit = isize::MAX.unsigned_abs() / size_of::<T>();
    let count = usize::try_from(count).ok().filter(|count| *count <= limit);
    count.ok_or_else(|| {
        Code::ARGUMENTS_BAD
            .because("A length is impossibly large. It may be negative or uninitialized.")
    })
}

/// Borrows the application's bytes. The pointer can be null if the length is 0.
pub unsafe fn bytes<'a, T>(pointer: *const T, length: CK_ULONG) -> Result<&'a [u8]> {
    match checked_len::<u8>(length)? {
        0 => Ok(&[]),
        _ if pointer.is_null() => Err(null_pointer()),
        // SAFETY: The pointer isn't null, and the caller guarantees that it has this many bytes.
        length => Ok(unsafe { slice::from_raw_parts(pointer.cast(), length) }),
    }
}

/// Copies one of the application's structures.
pub unsafe fn read<T: Copy>(pointer: *const T) -> Result<T> {
    if pointer.is_null() {
        return Err(null_pointer());
    }
    // SAFETY: The pointer isn't null, and the caller guarantees that it points to a `T`.
    Ok(unsafe { pointer.read_unaligned() })
}

/// Copies an array of structures, such as a template. The pointer can be null if the count is 0.
pub unsafe fn read_array<T: Copy>(pointer: *const T, count: CK_ULONG) -> Result<Vec<T>> {
    const COUNT_MAX: usize = 1024;
    let count = checked_len::<T>(count)?;
    if count > COUNT_MAX {
        return Err(Code::ARGUMENTS_BAD.because(format!(
            "A list has {count} entries, but the limit is {COUNT_MAX}. Check that you passed the \
             number of entries and not the size in bytes."
        )));
    }
    if count > 0 && pointer.is_null() {
        return Err(null_pointer());
    }
    // SAFETY: The pointer isn't null, and the caller guarantees that it has `count` elements.
    Ok((0..count)
        .map(|index| unsafe { pointer.add(index).read_unaligned() })
        .collect())
}

/// A place for one result. Create it before doing anything, so that a null pointer has no effect.
pub struct Out<T>(NonNull<T>);

impl<T> Out<T> {
    pub unsafe fn new(pointer: *mut T) -> Result<Self> {
        NonNull::new(pointer).map(Self).ok_or_else(null_pointer)
    }

    pub fn write(&self, value: T) {
        // SAFETY: The caller of `new` guaranteed that the pointer is valid.
        unsafe { self.0.write_unaligned(value) }
    }
}

/// An array for results.
pub struct OutArray<T> {
    pointer: NonNull<T>,
    pub capacity: usize,
}

impl<T: Copy> OutArray<T> {
    /// The pointer can be null if the capacity is 0.
    pub unsafe fn new(pointer: *mut T, capacity: CK_ULONG) -> Result<Self> {
        let capacity = checked_len::<T>(capacity)?;
        let pointer = match NonNull::new(pointer) {
            Some(pointer) => pointer,
            None if capacity == 0 => NonNull::dangling(),
            None => return Err(null_pointer()),
        };
        Ok(Self { pointer, capacity })
    }

    /// Copies `values` into the array, starting at the element `offset`.
    pub fn write_at(&self, offset: usize, values: &[T]) -> Result<()> {
        if offset.saturating_add(values.len()) > self.capacity {
            return Err(too_small());
        }
        // SAFETY: The range was just checked against the capacity that the caller of `new`
        // guaranteed. `values` is in the library's own memory, so the two can't overlap.
        unsafe {
            let target = self.pointer.add(offset).cast::<u8>();
            target
                .as_ptr()
                .copy_from_nonoverlapping(values.as_ptr().cast(), size_of_val(values));
        }
        Ok(())
    }
}

/// An array and its length, which follow the PKCS #11 convention for variable-length results: the
/// length is always updated, and a null array asks for nothing else.
pub struct Buffer<T> {
    array: Option<OutArray<T>>,
    length: Out<CK_ULONG>,
}

impl<T: Copy> Buffer<T> {
    pub unsafe fn new(pointer: *mut T, length: *mut CK_ULONG) -> Result<Self> {
        // SAFETY: The caller guarantees that `length` is valid, and that it holds the capacity of
        // `pointer` unless that's null.
        unsafe {
            let array = (!pointer.is_null()).then(|| OutArray::new(pointer, read(length)?));
            Ok(Self {
                array: array.transpose()?,
                length: Out::new(length)?,
            })
        }
    }

    pub fn capacity(&self) -> Capacity {
        self.array.as_ref().map(|array| array.capacity)
    }

    pub fn fill(&self, values: &[T]) -> Result<()> {
        self.length.write(values.len() as CK_ULONG);
        self.array
            .as_ref()
            .map_or(Ok(()), |array| array.write_at(0, values))
    }
}

impl Buffer<u8> {
    pub fn finish(&self, output: Output) -> Result<()> {
        match output {
            Output::Data(data) => self.fill(&data),
            Output::Length(length) => {
                self.length.write(length as CK_ULONG);
                self.array.as_ref().map_or(Ok(()), |_| Err(too_small()))
            }
        }
    }
}

pub fn too_small() -> Error {
    Code::BUFFER_TOO_SMALL
        .because("The buffer is too small. Pass a null pointer to get the size that's needed.")
}
