//! Random sequences of calls with null pointers, short buffers, and stale handles.
//!
//! No call may panic or write outside its buffer, and the library must still work afterward.

use std::{cell::RefCell, collections::BTreeSet, ptr::null_mut};

use dojo_pkcs11::{attribute::AttributeType, mechanism::MechanismType};
use pkcs11_sys::*;
use proptest::{collection::vec, prelude::*, sample::select, test_runner::TestRunner};

use super::{Application, READ_WRITE, SLOT, attribute, call, log_in, mechanism};
use crate::effort;

/// Fills the bytes after an output buffer, so that an overflow shows.
const GUARD: u8 = 0xa5;
const GUARD_LEN: usize = 32;
const P256: &[u8] = b"\x06\x08\x2a\x86\x48\xce\x3d\x03\x01\x07";
const FUNCTION_COUNT: usize = 36;

/// The raw material for one call. Each function uses the fields that it needs.
#[derive(Clone, Debug)]
struct Call {
    function: usize,
    session: CK_SESSION_HANDLE,
    objects: [CK_OBJECT_HANDLE; 2],
    mechanism: CK_MECHANISM_TYPE,
    attributes: Vec<(CK_ATTRIBUTE_TYPE, Vec<u8>)>,
    input: Vec<u8>,
    capacity: usize,
    /// Which of the pointer arguments is null, if it's less than the number of pointers.
    null: usize,
}

fn any_call() -> impl Strategy<Value = Call> {
    // Most calls get plausible arguments, so that operations start and reach their later steps.
    let session = prop_oneof![8 => Just(1), 1 => 0..4_u64];
    let likely = [
        CKM_AES_CBC_PAD,
        CKM_AES_ECB,
        CKM_AES_CMAC,
        CKM_AES_KEY_GEN,
        CKM_SHA256,
        CKM_ECDSA,
        0x8000_216f,
    ];
    let known = select(MechanismType::ALL).prop_map(|kind| kind.0);
    let mechanism = prop_oneof![4 => select(likely.to_vec()), 2 => known, 1 => any::<u64>()];
    let value = prop_oneof![
        vec(0..2_u8, 1),
        (0..33_u64).prop_map(|number| number.to_ne_bytes().to_vec()),
        vec(any::<u8>(), 0..20),
    ];
    // A nested template holds pointers, which random bytes can't stand in for.
    let kinds = AttributeType::ALL
        .iter()
        .map(|kind| kind.0)
        .filter(|kind| kind & CKF_ARRAY_ATTRIBUTE == 0);
    let attributes = vec((select(kinds.collect::<Vec<_>>()), value), 0..3);
    let input = prop_oneof![vec(any::<u8>(), 0..50), vec(any::<u8>(), 32)];
    (
        0..FUNCTION_COUNT,
        session,
        [0..6_u64, 0..6_u64],
        mechanism,
        attributes,
        input,
        0..80_usize,
        0..24_usize,
    )
        .prop_map(
            |(function, session, objects, mechanism, attributes, input, capacity, null)| Call {
                function,
                session,
                objects,
                mechanism,
                attributes,
                input,
                capacity,
                null,
            },
        )
}

impl Call {
    fn nullable<T>(&self, position: usize, pointer: *mut T) -> *mut T {
        if self.null == position {
            null_mut()
        } else {
            pointer
        }
    }

    fn run(&self) -> CK_RV {
        let mut buffer = vec![GUARD; self.capacity + GUARD_LEN];
        let result = self.run_with(self.nullable(0, buffer.as_mut_ptr()));
        assert_eq!(
            buffer[self.capacity..],
            [GUARD; GUARD_LEN],
            "{self:?} overflowed"
        );
        result
    }

    fn run_with(&self, out: *mut u8) -> CK_RV {
        let Self {
            session,
            objects: [key, other],
            ..
        } = *self;
        let capacity = self.capacity as CK_ULONG;
        let [mut length, mut handle] = [capacity, 0];
        let length = self.nullable(1, &raw mut length);
        let handle = self.nullable(2, &raw mut handle);
        let data = self.nullable(3, self.input.as_ptr().cast_mut());
        let size = self.input.len() as CK_ULONG;

        // Zeros are a valid IV, and null pointers in any structure that happens to have their size.
        let parameter = vec![0_u8; [16, 16, 16, 0, 24, 40, 48][self.capacity % 7]];
        let mut mechanism = mechanism(self.mechanism, &parameter[..]);
        let mechanism = self.nullable(4, &raw mut mechanism);
        let mut template = vec![
            attribute(CKA_CLASS, &CKO_SECRET_KEY),
            attribute::<CK_ULONG>(CKA_VALUE_LEN, &16),
        ];
        template.extend(
            self.attributes
                .iter()
                .map(|(kind, value)| attribute(*kind, &value[..])),
        );
        template[1].pValue = self.nullable(5, template[1].pValue);
        let count = template.len() as CK_ULONG;
        let mut query = CK_ATTRIBUTE {
            type_: template[template.len() - 1].type_,
            pValue: out.cast(),
            ulValueLen: capacity,
        };
        let template = self.nullable(6, template.as_mut_ptr());

        match self.function {
            0 => call!(C_OpenSession(SLOT, READ_WRITE, null_mut(), None, handle)),
            1 => call!(C_CloseSession(session + 2)),
            2 => call!(C_Login(session, CKU_USER, data, size)),
            3 if self.capacity < 8 => call!(C_Logout(session)),
            3 => log_in(session),
            4 => call!(C_CreateObject(session, template, count, handle)),
            5 => call!(C_DestroyObject(session, key + 3)),
            6 => call!(C_GetAttributeValue(
                session,
                key,
                self.nullable(7, &raw mut query),
                1
            )),
            7 => call!(C_SetAttributeValue(session, key, template, count)),
            8 => call!(C_FindObjectsInit(session, template, count - 2)),
            9 => call!(C_FindObjects(session, out.cast(), capacity / 8, length)),
            10 => call!(C_FindObjectsFinal(session)),
            11 => call!(C_EncryptInit(session, mechanism, key)),
            12 => call!(C_Encrypt(session, data, size, out, length)),
            13 => call!(C_EncryptUpdate(session, data, size, out, length)),
            14 => call!(C_EncryptFinal(session, out, length)),
            15 => call!(C_DecryptInit(session, mechanism, key)),
            16 => call!(C_Decrypt(session, data, size, out, length)),
            17 => call!(C_DecryptUpdate(session, data, size, out, length)),
            18 => call!(C_DecryptFinal(session, out, length)),
            19 => call!(C_DigestInit(session, mechanism)),
            20 => call!(C_Digest(session, data, size, out, length)),
            21 => call!(C_DigestUpdate(session, data, size)),
            22 => call!(C_DigestFinal(session, out, length)),
            23 => call!(C_SignInit(session, mechanism, key)),
            24 => call!(C_Sign(session, data, size, out, length)),
            25 => call!(C_SignUpdate(session, data, size)),
            26 => call!(C_SignFinal(session, out, length)),
            27 => call!(C_VerifyInit(session, mechanism, key)),
            28 => call!(C_Verify(session, data, size, out, capacity)),
            29 => call!(C_VerifyFinal(session, data, size)),
            30 => call!(C_GenerateKey(session, mechanism, template, count, handle)),
            31 => call!(C_GenerateKeyPair(
                session, mechanism, template, count, template, count, handle, length
            )),
            32 => call!(C_WrapKey(session, mechanism, key, other, out, length)),
            33 => call!(C_UnwrapKey(
                session, mechanism, key, data, size, template, count, handle
            )),
            34 => call!(C_DeriveKey(
                session, mechanism, key, template, count, handle
            )),
            _ => call!(C_GenerateRandom(session, out, capacity)),
        }
    }
}

fn generate_pair(session: CK_SESSION_HANDLE) -> CK_RV {
    let public = &mut [
        attribute(CKA_EC_PARAMS, P256),
        attribute(CKA_VERIFY, &CK_TRUE),
    ];
    let private = &mut attribute(CKA_SIGN, &CK_TRUE);
    let mechanism = &mut mechanism(CKM_EC_KEY_PAIR_GEN, &());
    call!(C_GenerateKeyPair(
        session,
        mechanism,
        public.as_mut_ptr(),
        2,
        private,
        1,
        &mut 0,
        &mut 0
    ))
}

#[test]
fn no_sequence_of_calls_panics_or_overflows_a_buffer() {
    let results = RefCell::new(BTreeSet::new());
    let mut runner = TestRunner::new(effort::slow_proptest_config(30, 100));
    let outcome = runner.run(&vec(any_call(), 400), |calls| {
        let app = Application::start();
        app.generate_key(&[]);
        app.generate_key(&[]);
        prop_assert_eq!(generate_pair(app.session), CKR_OK);
        for call in calls {
            let result = call.run();
            // Only a panic causes the first of these, and only a broken state file the second.
            prop_assert!(
                ![CKR_GENERAL_ERROR, CKR_DEVICE_ERROR].contains(&result),
                "{call:?}"
            );
            results.borrow_mut().insert(result);
        }
        log_in(app.session);
        app.generate_key(&[]);
        Ok(())
    });
    outcome.unwrap();

    for expected in [
        CKR_OK,
        CKR_ARGUMENTS_BAD,
        CKR_BUFFER_TOO_SMALL,
        CKR_KEY_HANDLE_INVALID,
        CKR_SESSION_HANDLE_INVALID,
    ] {
        assert!(
            results.borrow().contains(&expected),
            "no call returned {expected:#x}"
        );
    }
}
