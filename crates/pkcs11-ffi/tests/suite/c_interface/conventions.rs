//! The calling conventions in section 5 of PKCS #11, and CloudHSM's own structures.

use std::ptr::null_mut;

use pkcs11_sys::*;

use super::{Application, attribute, call, mechanism};

fn query(kind: CK_ATTRIBUTE_TYPE, buffer: &mut [u8]) -> CK_ATTRIBUTE {
    CK_ATTRIBUTE {
        type_: kind,
        pValue: if buffer.is_empty() {
            null_mut()
        } else {
            buffer.as_mut_ptr().cast()
        },
        ulValueLen: buffer.len() as CK_ULONG,
    }
}

#[test]
fn the_library_must_be_initialized_exactly_once() {
    let app = Application::start();
    assert_eq!(
        call!(C_Initialize(null_mut())),
        CKR_CRYPTOKI_ALREADY_INITIALIZED
    );
    assert_eq!(
        call!(C_SeedRandom(app.session, null_mut(), 0)),
        CKR_FUNCTION_NOT_SUPPORTED
    );
    assert_eq!(call!(C_Finalize(null_mut())), CKR_OK);
    assert_eq!(call!(C_Logout(app.session)), CKR_CRYPTOKI_NOT_INITIALIZED);
    assert_eq!(call!(C_Finalize(null_mut())), CKR_CRYPTOKI_NOT_INITIALIZED);
}

#[test]
fn bad_arguments_end_the_operation() {
    let app = Application::start();
    let sha256 = &mut mechanism(CKM_SHA256, &());
    assert_eq!(call!(C_DigestInit(app.session, sha256)), CKR_OK);
    assert_eq!(
        call!(C_DigestFinal(app.session, null_mut(), null_mut())),
        CKR_ARGUMENTS_BAD
    );
    assert_eq!(call!(C_DigestInit(app.session, sha256)), CKR_OK);
}

#[test]
fn one_bad_attribute_does_not_stop_the_others_from_being_read() {
    let app = Application::start();
    let key = app.generate_key(&[attribute(CKA_LABEL, "orders")]);
    let mut label = [0; 8];
    let mut short = [0; 5];
    let mut template = [
        query(CKA_VALUE, &mut []),
        query(CKA_LABEL, &mut label),
        query(CKA_LABEL, &mut []),
        query(CKA_LABEL, &mut short),
    ];
    let result = call!(C_GetAttributeValue(
        app.session,
        key,
        template.as_mut_ptr(),
        4
    ));
    assert_eq!(result, CKR_ATTRIBUTE_SENSITIVE);
    assert_eq!(
        template.map(|attribute| attribute.ulValueLen),
        [CK_UNAVAILABLE_INFORMATION, 6, 6, CK_UNAVAILABLE_INFORMATION]
    );
    assert_eq!(&label, b"orders\0\0");
    assert_eq!(short, [0; 5]);
}

#[test]
fn a_wrap_template_can_be_read_back() {
    let app = Application::start();
    let required = [attribute(CKA_ENCRYPT, &CK_TRUE)];
    let key = app.generate_key(&[attribute(CKA_WRAP_TEMPLATE, &required)]);
    let mut flag = [0];
    let mut inner = query(0, &mut flag);
    let mut outer = CK_ATTRIBUTE {
        pValue: (&raw mut inner).cast(),
        ..attribute(CKA_WRAP_TEMPLATE, &required)
    };
    assert_eq!(
        call!(C_GetAttributeValue(app.session, key, &raw mut outer, 1)),
        CKR_OK
    );
    assert_eq!((inner.type_, flag), (CKA_ENCRYPT, [CK_TRUE]));
}

#[test]
fn gcm_returns_its_iv_and_can_work_in_place() {
    let app = Application::start();
    let key = app.generate_key(&[]);
    let mut iv = [0; 12];
    let parameters = CK_GCM_PARAMS {
        pIv: iv.as_mut_ptr(),
        ulIvLen: 12,
        ulIvBits: 0,
        pAAD: null_mut(),
        ulAADLen: 0,
        ulTagBits: 128,
    };
    let gcm = &mut mechanism(CKM_AES_GCM, &parameters);
    let mut buffer = *b"data................";
    let data = buffer.as_mut_ptr();

    let mut length = 19;
    assert_eq!(call!(C_EncryptInit(app.session, gcm, key)), CKR_OK);
    assert_eq!(
        call!(C_Encrypt(app.session, data, 4, data, &raw mut length)),
        CKR_BUFFER_TOO_SMALL
    );
    assert_eq!(length, 20);
    assert_eq!(
        call!(C_Encrypt(app.session, data, 4, data, &raw mut length)),
        CKR_OK
    );
    assert_eq!(call!(C_DecryptInit(app.session, gcm, key)), CKR_OK);
    assert_eq!(
        call!(C_Decrypt(app.session, data, 20, data, &raw mut length)),
        CKR_OK
    );
    assert_eq!(&buffer[..length as usize], b"data");
    assert_ne!(iv, [0; 12]);
}

#[test]
fn the_counter_kdf_reads_the_vendor_structure() {
    let app = Application::start();
    let key = app.generate_key(&[]);
    let counter: CK_ULONG = 32;
    let length: [CK_ULONG; 2] = [1, 32];
    let template = &mut [
        attribute(CKA_CLASS, &CKO_SECRET_KEY),
        attribute(CKA_KEY_TYPE, &CKK_AES),
        attribute::<CK_ULONG>(CKA_VALUE_LEN, &16),
    ];
    // An input has the same layout as an attribute.
    let derive = |inputs: &[CK_ATTRIBUTE], template: &mut [CK_ATTRIBUTE]| {
        let parameters = [
            CKM_SHA256_HMAC,
            inputs.len() as CK_ULONG,
            inputs.as_ptr().expose_provenance() as CK_ULONG,
        ];
        let kdf = &mut mechanism(0x8000_0001, &parameters);
        call!(C_DeriveKey(
            app.session,
            kdf,
            key,
            template.as_mut_ptr(),
            3,
            &mut 0
        ))
    };
    assert_eq!(
        derive(
            &[
                attribute(4, &counter),
                attribute(7, &length),
                attribute(5, "label")
            ],
            template
        ),
        CKR_OK
    );
    assert_eq!(
        derive(&[attribute(4, &length)], template),
        CKR_MECHANISM_PARAM_INVALID
    );
}

#[test]
fn impossible_lengths_are_rejected_before_any_memory_is_touched() {
    let app = Application::start();
    let mut byte = 0;
    let mut huge = CK_ATTRIBUTE {
        ulValueLen: 1 << 40,
        ..attribute(CKA_LABEL, &byte)
    };
    assert_eq!(
        call!(C_FindObjectsInit(app.session, &raw mut huge, 1)),
        CKR_ATTRIBUTE_VALUE_INVALID
    );
    assert_eq!(
        call!(C_FindObjectsInit(app.session, &raw mut huge, 1 << 40)),
        CKR_ARGUMENTS_BAD
    );
    assert_eq!(
        call!(C_GenerateRandom(app.session, &raw mut byte, CK_ULONG::MAX)),
        CKR_ARGUMENTS_BAD
    );
    assert_eq!(
        call!(C_Login(app.session, CKU_USER, &raw mut byte, CK_ULONG::MAX)),
        CKR_ARGUMENTS_BAD
    );
}

#[test]
fn an_empty_oaep_label_must_be_null() {
    let app = Application::start();
    let mut template = [
        attribute::<CK_ULONG>(CKA_MODULUS_BITS, &2_048),
        attribute(CKA_PUBLIC_EXPONENT, &[1_u8, 0, 1]),
        attribute(CKA_ENCRYPT, &CK_TRUE),
    ];
    let (mut public, mut private) = (0, 0);
    let generated = call!(C_GenerateKeyPair(
        app.session,
        &mut mechanism(CKM_RSA_PKCS_KEY_PAIR_GEN, &()),
        template.as_mut_ptr(),
        3,
        null_mut(),
        0,
        &raw mut public,
        &raw mut private
    ));
    assert_eq!(generated, CKR_OK);

    let mut label = [0_u8];
    for (source, expected) in [
        (label.as_mut_ptr(), CKR_MECHANISM_PARAM_INVALID),
        (null_mut(), CKR_OK),
    ] {
        let parameters = CK_RSA_PKCS_OAEP_PARAMS {
            hashAlg: CKM_SHA256,
            mgf: CKG_MGF1_SHA256,
            source: CKZ_DATA_SPECIFIED,
            pSourceData: source.cast(),
            ulSourceDataLen: 0,
        };
        let oaep = &mut mechanism(CKM_RSA_PKCS_OAEP, &parameters);
        assert_eq!(call!(C_EncryptInit(app.session, oaep, public)), expected);
    }
}
