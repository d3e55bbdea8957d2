//! The library's state in the current process, and the boundary that stops panics.
//!
//! The state is tagged with the process ID, so a forked child starts with new state and never
//! touches the parent's locks. A panic becomes `CKR_GENERAL_ERROR`.

use std::{
    ffi::{CStr, OsStr},
    mem::MaybeUninit,
    os::unix::ffi::OsStrExt,
    panic::{self, AssertUnwindSafe},
    path::PathBuf,
    process, ptr,
    sync::{
        Mutex, PoisonError,
        atomic::{AtomicPtr, Ordering},
    },
};

use dojo_pkcs11::{Code, Library, Operation, Result, SessionHandle};
use dojo_pkcs11_host::{Backend, BackendLock, Caller, Module};
use pkcs11_sys::{CK_RV, CK_SESSION_HANDLE, CKR_OK};

use crate::fork;

/// Lets threads take turns with a [`Backend`], which isn't `Send` because it contains `Rc`s.
#[derive(Default)]
pub struct SharedBackend(Mutex<Option<Backend>>);

// SAFETY: Sharing `Rc`s is sound as long as all clones of each one are behind the same mutex. The
// backend is reachable only through `with`, whose closure and result are `Send`, so neither can
// carry an `Rc` in or out. The simulator keeps no `Rc` in a thread-local variable.
unsafe impl Sync for SharedBackend {}

impl BackendLock for SharedBackend {
    fn with<T: Send>(&self, action: impl FnOnce(&mut Option<Backend>) -> T + Send) -> T {
        let _fork = fork::postpone();
        action(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

struct Instance {
    process_id: u32,
    module: Module<SharedBackend>,
}

/// Either null or a leaked `Box<Instance>`.
static INSTANCE: AtomicPtr<Instance> = AtomicPtr::new(ptr::null_mut());

/// Returns the state for this process.
///
/// After `fork`, the child starts over and must call `C_Initialize`, as PKCS #11 requires. It never
/// touches the parent's instance, whose locks may be held by threads that don't exist in the child.
fn module() -> &'static Module<SharedBackend> {
    let process_id = process::id();
    loop {
        let current = INSTANCE.load(Ordering::Acquire);
        // SAFETY: An instance is never freed or moved once it's been stored in `INSTANCE`.
        if let Some(instance) = unsafe { current.as_ref() }
            && instance.process_id == process_id
        {
            return &instance.module;
        }

        let module = Module::default();
        let new = Box::into_raw(Box::new(Instance { process_id, module }));
        if INSTANCE
            .compare_exchange(current, new, Ordering::AcqRel, Ordering::Acquire)
            .is_err()
        {
            // SAFETY: Another thread got there first, so nothing else has seen this box.
            drop(unsafe { Box::from_raw(new) });
        }
    }
}

/// Runs the PKCS #11 function `name`, logs any failure, and returns the value for the application.
pub fn call_module(
    name: &str,
    function: impl FnOnce(&'static Module<SharedBackend>) -> Result<()>,
) -> CK_RV {
    let run = || {
        let module = module();
        module.logged(name, || catch_panic(|| function(module)))
    };
    // The outer boundary covers the logging.
    match catch_panic(run) {
        Ok(()) => CKR_OK,
        Err(error) => error.code.0,
    }
}

/// Like [`call_module`], for a function that needs the library to be initialized.
pub fn call(
    name: &str,
    function: impl FnOnce(&mut Library<Caller<SharedBackend>>) -> Result<()>,
) -> CK_RV {
    call_module(name, |module| function(&mut module.library()?))
}

/// Like [`call`], for a step of an operation. The token ends the operation if the step fails, but it
/// never sees a call whose pointers are invalid, so that case is handled here.
pub fn advance(
    name: &str,
    session: CK_SESSION_HANDLE,
    operation: Operation,
    function: impl FnOnce(&mut Library<Caller<SharedBackend>>) -> Result<()>,
) -> CK_RV {
    call(name, |library| {
        function(library).inspect_err(|error| {
            if error.code == Code::ARGUMENTS_BAD {
                // This fails only if there's no such session, and then there's nothing to end.
                _ = library.cancel(SessionHandle(session), operation);
            }
        })
    })
}

fn catch_panic(function: impl FnOnce() -> Result<()>) -> Result<()> {
    panic::catch_unwind(AssertUnwindSafe(function)).unwrap_or_else(|_| {
        Err(Code::GENERAL_ERROR.because(
            "HSM Dojo hit an internal error. Please report it, along with the message on the \
             application's standard error.",
        ))
    })
}

/// Returns the path that the application loaded this library from, with any links unresolved.
pub fn library_path() -> Option<PathBuf> {
    let mut info = MaybeUninit::<libc::Dl_info>::zeroed();
    // SAFETY: The address belongs to this library, and `info` is valid for writing. All zeros is a
    // valid `Dl_info`, so it's initialized even if the call fails.
    let info = unsafe {
        libc::dladdr((&raw const INSTANCE).cast(), info.as_mut_ptr());
        info.assume_init()
    };
    if info.dli_fname.is_null() {
        return None;
    }
    // SAFETY: The dynamic linker keeps this C string for as long as the library is loaded.
    let name = unsafe { CStr::from_ptr(info.dli_fname) };
    Some(OsStr::from_bytes(name.to_bytes()).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panic_becomes_a_general_error_and_leaves_the_lock_usable() {
        let backend = SharedBackend::default();
        let result = catch_panic(|| backend.with(|_| panic!("a bug")));
        assert_eq!(result.unwrap_err().code, Code::GENERAL_ERROR);
        assert!(backend.with(|backend| backend.is_none()));
        assert_eq!(
            call_module("C_Test", |_| panic!("a bug")),
            Code::GENERAL_ERROR.0
        );
    }
}
