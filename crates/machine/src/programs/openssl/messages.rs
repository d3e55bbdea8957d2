//! The messages of the library behind `openssl`. Numbers, files and lines are those of OpenSSL 1.0.2k
//! (`docs/reference/host.md` 7 and 19).

use crate::{files::FileError, support::wording};

/// The number in front of each message: that of the thread. A real one differs from run to run.
pub(super) const THREAD: &str = "140271926343568";

/// A new passphrase could not be read.
pub(super) const NO_NEW_PASSPHRASE: &str =
    "0906906F:PEM routines:PEM_ASN1_write_bio:read key:pem_lib.c:385:";
/// The passphrase of a key could not be read.
pub(super) const NO_PASSPHRASE: &str =
    "0906A068:PEM routines:PEM_do_header:bad password read:pem_lib.c:463:";
/// The library itself has asked for a passphrase in vain.
pub(super) const NOT_ASKED: &str =
    "0906406D:PEM routines:PEM_def_callback:problems getting password:pem_lib.c:116:";
/// A passphrase has the wrong length; the greatest one follows.
pub(super) const LENGTH: &str =
    "28069065:lib(40):UI_set_result:result too small:ui_lib.c:831:You must type in 4 to ";
/// The key has another kind.
pub(super) const NO_RSA_KEY: &str =
    "0607907F:digital envelope routines:EVP_PKEY_get1_RSA:expecting an rsa key:p_lib.c:287:";
/// What was to be signed is no digest of that kind.
pub(super) const DIGEST_LENGTH: &str =
    "0408E08F:rsa routines:PKEY_RSA_SIGN:invalid digest length:rsa_pmeth.c:228:";
/// What was to be signed is too long.
pub(super) const TOO_LONG: &str =
    "0406C06E:rsa routines:RSA_padding_add_PKCS1_type_1:data too large for key size:rsa_pk1.c:74:";
/// The key is too small for a signature over such a digest.
pub(super) const KEY_TOO_SMALL: &str =
    "04075070:rsa routines:RSA_sign:digest too big for rsa key:rsa_sign.c:122:";
/// A folder cannot be read as a file.
pub(super) const READ_FOLDER: [&str; 2] = [
    "0200B015:system library:fread:Is a directory:bss_file.c:255:",
    "20082002:BIO routines:FILE_READ:system lib:bss_file.c:256:",
];
/// There is no such digest.
pub(super) const NO_DIGEST: &str =
    "06096098:digital envelope routines:EVP_PKEY_CTX_ctrl_str:invalid digest:pmeth_lib.c:397:";
/// There is no such curve.
pub(super) const NO_CURVE: &str =
    "100C608D:elliptic curve routines:PKEY_EC_CTRL_STR:invalid curve:ec_pmeth.c:422:";
/// No curve was named.
pub(super) const CURVE_MISSING: &str =
    "100C708B:elliptic curve routines:PKEY_EC_KEYGEN:no parameters set:ec_pmeth.c:476:";
/// An RSA key cannot have so few bits.
pub(super) const KEY_BITS: [&str; 2] = [
    "0408F091:rsa routines:PKEY_RSA_CTRL:invalid keybits:rsa_pmeth.c:520:",
    "06089093:digital envelope routines:EVP_PKEY_CTX_ctrl:command not supported:pmeth_lib.c:381:",
];

/// A certificate and a key do not belong together.
pub(super) const MISMATCH: &str =
    "0B080074:x509 certificate routines:X509_check_private_key:key values mismatch:x509_cmp.c:340:";
/// The passphrase is not that of the key, which is protected in the traditional way.
const BAD_DECRYPT: [&str; 2] = [
    "06065064:digital envelope routines:EVP_DecryptFinal_ex:bad decrypt:evp_enc.c:529:",
    "0906A065:PEM routines:PEM_do_header:bad decrypt:pem_lib.c:488:",
];
/// The same for a key that is protected in the way of PKCS#8.
const BAD_DECRYPT_PKCS8: [&str; 4] = [
    BAD_DECRYPT[0],
    "23077074:PKCS12 routines:PKCS12_pbe_crypt:pkcs12 cipherfinal error:p12_decr.c:107:",
    "2306A075:PKCS12 routines:PKCS12_item_decrypt_d2i:pkcs12 pbe crypt error:p12_decr.c:138:",
    "0907B00D:PEM routines:PEM_READ_BIO_PRIVATEKEY:ASN1 lib:pem_pkey.c:141:",
];

/// Returns messages, one on each line.
pub(super) fn messages(texts: &[&str]) -> String {
    let lines: Vec<String> = texts
        .iter()
        .map(|text| format!("{THREAD}:error:{text}"))
        .collect();
    lines.join("\n")
}

/// Returns why a passphrase does not open the key in a file.
pub(super) fn bad_decrypt(file: &[u8]) -> String {
    let is_pkcs8 = String::from_utf8_lossy(file).contains("BEGIN ENCRYPTED PRIVATE KEY");
    messages(if is_pkcs8 {
        &BAD_DECRYPT_PKCS8
    } else {
        &BAD_DECRYPT
    })
}

/// Returns true if a file has the first line of a key in PEM.
pub(super) fn has_start(file: &[u8], is_public: bool) -> bool {
    let end = if is_public {
        "PUBLIC KEY-----"
    } else {
        "PRIVATE KEY-----"
    };
    let text = String::from_utf8_lossy(file);
    text.lines()
        .any(|line| line.starts_with("-----BEGIN ") && line.trim_end().ends_with(end))
}

/// Returns why a file is no key.
pub(super) fn no_key(file: &[u8], is_der: bool, is_public: bool) -> String {
    let (expected, kind) = if is_public {
        ("PUBLIC KEY", "X509_PUBKEY")
    } else {
        ("ANY PRIVATE KEY", "PKCS8_PRIV_KEY_INFO")
    };
    let read = "PEM routines:PEM_read_bio";
    match () {
        () if is_der => messages(&[
            "0D0680A8:asn1 encoding routines:ASN1_CHECK_TLEN:wrong tag:tasn_dec.c:1239:",
            &format!(
                "0D07803A:asn1 encoding routines:ASN1_ITEM_EX_D2I:nested asn1 error:tasn_dec.c:405:Type={kind}"
            ),
        ]),
        () if !has_start(file, is_public) => no_start(expected),
        () if !String::from_utf8_lossy(file).contains("-----END ") => {
            messages(&[&format!("0906D066:{read}:bad end line:pem_lib.c:815:")])
        }
        () => messages(&[&format!("0906D064:{read}:bad base64 decode:pem_lib.c:824:")]),
    }
}

/// Returns what is said of a file without the PEM block that is expected.
pub(super) fn no_start(expected: &str) -> String {
    messages(&[&format!(
        "0906D06C:PEM routines:PEM_read_bio:no start line:pem_lib.c:707:Expecting: {expected}"
    )])
}

/// Returns what is said of a file of trusted certificates that cannot be opened.
pub(super) fn not_loaded(file: &str, error: FileError) -> String {
    let why = messages(&[
        "0B084002:x509 certificate routines:X509_load_cert_crl_file:system lib:by_file.c:253:",
    ]);
    format!("{}\n{why}", not_opened_new(file, "r", error))
}

/// Returns the same as [`not_opened`], after the words of the system.
pub(super) fn not_opened_in_words(file: &str, how: &str, error: FileError) -> String {
    format!(
        "{file}: {}\n{}",
        wording::linux(error),
        not_opened(file, how, error)
    )
}

/// Returns what is said of a file that cannot be opened in this way (`r`, `w`).
pub(super) fn not_opened(file: &str, how: &str, error: FileError) -> String {
    messages(&[
        &fopen(file, how, error, 402),
        "20074002:BIO routines:FILE_CTRL:system lib:bss_file.c:404:",
    ])
}

/// Returns the same for a file that is opened in the other of two ways (`rb`, `wb`).
pub(super) fn not_opened_new(file: &str, how: &str, error: FileError) -> String {
    let new_file = match error {
        FileError::Missing => "2006D080:BIO routines:BIO_new_file:no such file:bss_file.c:182:",
        _ => "2006D002:BIO routines:BIO_new_file:system lib:bss_file.c:184:",
    };
    messages(&[&fopen(file, how, error, 175), new_file])
}

fn fopen(file: &str, how: &str, error: FileError, line: u32) -> String {
    let number = match error {
        FileError::Missing => 2,
        FileError::Denied => 13,
        FileError::NotAFolder => 20,
        FileError::IsAFolder => 21,
        FileError::Full => 28,
    };
    let why = wording::linux(error);
    format!(
        "02001{number:03X}:system library:fopen:{why}:bss_file.c:{line}:fopen('{file}','{how}')"
    )
}
