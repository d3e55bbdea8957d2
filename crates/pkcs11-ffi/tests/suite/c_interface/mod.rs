//! Loads the library's function list and logs in, one test at a time.

mod conventions;
mod random_calls;

use std::{
    env,
    ptr::{self, null_mut},
    sync::{Mutex, MutexGuard, PoisonError},
};

use dojo_store::{Origin, SharedWorld, State, StateFile};
use dojo_world::Preset;
use pkcs11_sys::*;
use tempfile::TempDir;

const SLOT: CK_SLOT_ID = dojo_pkcs11::FIRST_SLOT.0;
const PIN: &[u8] = b"alice:password1";
const READ_WRITE: CK_FLAGS = CKF_SERIAL_SESSION | CKF_RW_SESSION;

/// Calls a function from the function list.
macro_rules! call {
    ($name:ident($($argument:expr),*)) => {{
        let function = $crate::c_interface::functions().$name.unwrap();
        // SAFETY: The tests pass only null pointers, or valid ones with their true lengths.
        unsafe { function($($argument),*) }
    }};
}
use call;

fn functions() -> &'static CK_FUNCTION_LIST {
    let mut list = null_mut();
    // SAFETY: The pointer is valid, and the list that it receives is static.
    unsafe {
        assert_eq!(cloudhsm_pkcs11::C_GetFunctionList(&raw mut list), CKR_OK);
        &*list
    }
}

/// An initialized library with a new state file and a logged-in session.
struct Application {
    session: CK_SESSION_HANDLE,
    _directory: TempDir,
    _turn: MutexGuard<'static, ()>,
}

impl Application {
    fn start() -> Self {
        static TURN: Mutex<()> = Mutex::new(());
        let turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("state.json");
        let origin = Origin {
            preset: Preset::ActiveCluster,
            ..Origin::default()
        };
        let state = State::World(Box::new(SharedWorld::new(origin.world(), Some(origin))));
        StateFile::open(&path)
            .unwrap()
            .lock()
            .unwrap()
            .replace(&state)
            .unwrap();
        // SAFETY: This program reads its environment only through `std`, which takes a lock.
        unsafe { env::set_var("HSM_DOJO_STATE", path) };

        let mut session = 0;
        assert_eq!(call!(C_Initialize(null_mut())), CKR_OK);
        assert_eq!(
            call!(C_OpenSession(
                SLOT,
                READ_WRITE,
                null_mut(),
                None,
                &raw mut session
            )),
            CKR_OK
        );
        assert_eq!(log_in(session), CKR_OK);
        Self {
            session,
            _directory: directory,
            _turn: turn,
        }
    }

    /// Generates an AES key that can do everything, and returns its handle.
    fn generate_key(&self, extra: &[CK_ATTRIBUTE]) -> CK_OBJECT_HANDLE {
        let usages = [CKA_ENCRYPT, CKA_DECRYPT, CKA_WRAP, CKA_UNWRAP, CKA_DERIVE];
        let mut template = usages.map(|usage| attribute(usage, &CK_TRUE)).to_vec();
        template.push(attribute::<CK_ULONG>(CKA_VALUE_LEN, &32));
        template.extend(extra);
        let mut key = 0;
        let result = call!(C_GenerateKey(
            self.session,
            &mut mechanism(CKM_AES_KEY_GEN, &()),
            template.as_mut_ptr(),
            template.len() as CK_ULONG,
            &raw mut key
        ));
        assert_eq!(result, CKR_OK);
        key
    }
}

impl Drop for Application {
    fn drop(&mut self) {
        call!(C_Finalize(null_mut()));
    }
}

fn log_in(session: CK_SESSION_HANDLE) -> CK_RV {
    call!(C_Login(
        session,
        CKU_USER,
        PIN.as_ptr().cast_mut(),
        PIN.len() as CK_ULONG
    ))
}

/// Builds an attribute that the library only reads.
fn attribute<T: ?Sized>(kind: CK_ATTRIBUTE_TYPE, value: &T) -> CK_ATTRIBUTE {
    CK_ATTRIBUTE {
        type_: kind,
        pValue: ptr::from_ref(value).cast_mut().cast(),
        ulValueLen: size_of_val(value) as CK_ULONG,
    }
}

fn mechanism<T: ?Sized>(kind: CK_MECHANISM_TYPE, parameter: &T) -> CK_MECHANISM {
    CK_MECHANISM {
        mechanism: kind,
        pParameter: ptr::from_ref(parameter).cast_mut().cast(),
        ulParameterLen: size_of_val(parameter) as CK_ULONG,
    }
}
